/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Fuzzes the readers of Pacemaker's CIB and of the output of crm_mon and stonith_admin. Every name
 * that they return must be safe to log, and every mask must stand for nodes that the CIB has.
 */
#include "fuzz.h"

#include "io/pacemaker/output.h"

static void cib_check(const struct cib *cib)
{
	qd_mask all = 0;

	MUST(cib->timeout_ms <= QD_MS_MAX);
	MUST(cib_recovery_judge(cib) <= CIB_RECOVERY_LAST);
	MUST(cib->address_count <= CIB_ADDRESSES_MAX);
	for (uint32_t i = 0; i < cib->address_count; i++)
		MUST(cib->address[i].ss_family == AF_INET || cib->address[i].ss_family == AF_INET6);
	for (uint32_t i = 0; i < cib->node_count; i++) {
		MUST(fuzz_one_line(cib->node[i].name));
		MUST(cib_node_find(cib, cib->node[i].id, cib->node[i].name));
		all |= cib->node[i].bit;
	}
	for (uint32_t i = 0; i < cib->device_count; i++) {
		const struct cib_device *device = &cib->device[i];

		MUST(fuzz_one_line(device->id) && fuzz_one_line(device->agent));
		MUST(fuzz_one_line(device->address));
		MUST(!(device->targets & ~all));
	}
	for (uint32_t i = 0; i < cib->level_count; i++)
		MUST(fuzz_one_line(cib->level[i].devices) && !(cib->level[i].targets & ~all));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	static struct cib cib; /* large */
	const char *xml = (const char *)data;
	struct pacemaker_cluster cluster;
	char error[256] = "";
	const bool valid = cib_parse(xml, size, &cib, error, sizeof(error)) == 0;

	if (valid)
		cib_check(&cib);
	else
		MUST(error[0] && fuzz_one_line(error));
	(void)pacemaker_cluster_read(xml, size, valid ? &cib : NULL, &cluster);
	(void)pacemaker_history_pending(xml, size);
	cib_done(&cib);
	return 0;
}
