/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Fuzzes the consumers of a status reply (qdisk-tool's status and metrics, and check_qdisk),
 * because the server at the socket might not be qdiskd. They must display the reply or report it as
 * invalid, and must never pass control characters to the terminal.
 */
#include "fuzz.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "tools/tool/cmd_metrics.h"
#include "tools/agents/check_qdisk_output.h"
#include "tools/tool/cmd_status.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct fuzz f = { data, size };
	char *reply = fuzz_text(&f);
	struct fuzz_out out;
	struct screen screen;
	char line[2048];
	enum plugin_state state;
	int code = tool_status_show(reply, NULL, false), shown;

	MUST(code == TOOL_OK || code == TOOL_NO || code == TOOL_COROSYNC || code == -EBADMSG);
	fuzz_out_open(&out);
	screen = (struct screen){ .out = out.stream,
				  .width = SCREEN_WIDTH_MIN + (unsigned)(size % 100) };
	shown = tool_status_show(reply, &screen, true);
	MUST(shown == code);
	metrics_print(reply, out.stream);
	fuzz_out_check(&out);
	state = plugin_evaluate(reply, &(struct plugin_limits){ .warning_ms = 1 }, line,
				sizeof(line));
	MUST(state <= PLUGIN_UNKNOWN && (code >= 0 || state == PLUGIN_UNKNOWN));
	MUST(strnlen(line, sizeof(line)) < sizeof(line) && !strpbrk(line, "\n\033"));
	free(reply);
	return 0;
}
