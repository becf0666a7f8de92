/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Tests of qdiskd/io/config/validate.c, which checks that every field of a struct qd_config is safe
 * to use and that the configuration names a quorum disk. Also tests copying and comparison.
 */
#include "config_fixture.h"

#define WRONG(field, bytes, what) { offsetof(struct qd_config, field), { bytes }, what }
#define BIG			  0xFD, 0xFF, 0xFF, 0xFF
#define UNSET			  0xFF, 0xFF, 0xFF, 0xFF

static const struct {
	size_t offset;
	unsigned char bytes[4];
	const char *what;
} fields[] = {
	WRONG(interval_ms, BIG, "interval"),
	WRONG(tko, BIG, "tko"),
	WRONG(tko_up, BIG, "tko_up"),
	WRONG(upgrade_wait, BIG, "upgrade_wait"),
	WRONG(master_wait, BIG, "master_wait"),
	WRONG(votes, BIG, "votes"),
	WRONG(min_score, BIG, "min_score"),
	WRONG(reboot, BIG, "reboot"),
	WRONG(wait_for_last, BIG, "wait_for_last"),
	WRONG(death_proofs, BIG, "death_proofs"),
	WRONG(self_fence_on_timeout, BIG, "io_timeout"),
	WRONG(fence, BIG, "fence"),
	WRONG(fence, UNSET, "fence"),
	WRONG(token_ms, BIG, "token"),
	WRONG(expected_votes, BIG, "expected_votes"),
	WRONG(two_node, BIG, "two_node"),
	WRONG(quorum_dev_poll_ms, BIG, "quorum_dev_poll"),
	WRONG(post_fail_delay_s, BIG, "post_fail_delay"),
	WRONG(post_join_delay_s, BIG, "post_join_delay"),
	WRONG(notice_count, BIG, "notice_count"),
	WRONG(heuristic_count, BIG, "heuristic_count"),
	WRONG(heuristic[0].score, BIG, "score"),
	WRONG(heuristic[0].score, UNSET, "score"),
	WRONG(heuristic[0].interval_ms, BIG, "interval"),
	WRONG(heuristic[0].tko, BIG, "tko"),
	WRONG(node_count, BIG, "node_count"),
	WRONG(node[0].node_id, BIG, "nodeid"),
	WRONG(node[0].node_id, UNSET, "nodeid"),
	WRONG(node[1].node_id, 0x01, "nodeid"),
	WRONG(node[0].votes, BIG, "votes"),
	WRONG(node[0].votes, UNSET, "votes"),
	WRONG(node[0].method_count, BIG, "method_count"),
	WRONG(node[0].method[0].name, BIG, "method"),
	WRONG(node[0].method[0].device_count, BIG, "method"),
	WRONG(node[0].method[0].device[0].name, BIG, "method"),
	WRONG(node[0].method[0].device[0].agent, BIG, "method"),
	WRONG(node[0].method[0].device[0].args, BIG, "method"),
	WRONG(node[0].unfence_count, BIG, "unfence"),
	WRONG(node[0].unfence[0].args, BIG, "unfence"),
	WRONG(pool_used, BIG, "pool"),
	WRONG(pool[0], 'x', "pool"),
	WRONG(pool[1], 0x1b, "byte in pool"),
	WRONG(log.to_syslog, 0x02, "to_syslog"),
	WRONG(log.to_logfile, 0xFF, "to_logfile"),
	WRONG(log.debug, 0x80, "debug"),
	WRONG(cluster, 0x00, "name"),
	WRONG(notice[0].corosync, 0x02, "notice"),
	WRONG(notice[0].mistake, 0x02, "notice"),
	WRONG(totem.transport, BIG, "transport"),
	WRONG(totem.secauth, BIG, "secauth"),
	WRONG(totem.keyfile, 'x', "keyfile"),
	WRONG(totem.log.debug, 0x02, "debug"),
	WRONG(totem.subsys_count, BIG, "subsys_count"),
	WRONG(totem.subsys[0].log.to_syslog, 0x02, "to_syslog"),
	WRONG(node[0].altname_count, BIG, "altname_count"),
	WRONG(node[0].altname[0], BIG, "altname"),
	WRONG(node[0].address, BIG, "name"),
	WRONG(device, 'x', "device"),
	WRONG(status_file, 'x', "status_file"),
};

TEST(config_with_one_wrong_field_is_invalid, good_parse)
{
	for (size_t i = 0; i < sizeof(fields) / sizeof(fields[0]); i++) {
		size_t size = fields[i].bytes[3] ? 4 : 1;
		const char *wrong;

		config = parsed;
		memcpy((char *)&config + fields[i].offset, fields[i].bytes, size);
		wrong = config_invalid(&config);
		if (!wrong || !strstr(wrong, fields[i].what))
			fail_msg("field %zu (%s): %s", i, fields[i].what, wrong ? wrong : "valid");
	}
}

TEST(config_with_unterminated_or_multiline_string_is_invalid, good_parse)
{
	static const struct {
		size_t offset, size;
	} texts[] = {
#define TEXT(field) { offsetof(struct qd_config, field), sizeof(parsed.field) }
		TEXT(file),	    TEXT(cluster),	  TEXT(device),
		TEXT(label),	    TEXT(cman_label),	  TEXT(status_file),
		TEXT(log.facility), TEXT(log.priority),	  TEXT(log.logfile_priority),
		TEXT(log.logfile),  TEXT(notice[0].text), TEXT(heuristic[0].program),
		TEXT(node[0].name), TEXT(node[1].name),
	};

	for (size_t i = 0; i < sizeof(texts) / sizeof(texts[0]); i++) {
		config = parsed;
		memset((char *)&config + texts[i].offset, '/', texts[i].size);
		assert_non_null(config_invalid(&config));
		((char *)&config)[texts[i].offset + texts[i].size - 1] = '\0';
		((char *)&config)[texts[i].offset + 1] = '\n';
		assert_non_null(config_invalid(&config));
	}
	config = parsed;
	config.pool[config.pool_used - 1] = 'x';
	assert_string_equal(config_invalid(&config), "pool");
}

TEST(config_limits_are_valid, good_parse)
{
	assert_null(config_invalid(&parsed));
	config = parsed;
	config.interval_ms = QD_INTERVAL_MS_MAX;
	config.tko = config.tko_up = config.master_wait = QD_CYCLES_MAX;
	config.node[0].node_id = QD_NODE_MAX;
	assert_null(config_invalid(&config));
	config.cluster[0] = '\0';
	config.corosync_conf_only = true;
	assert_null(config_invalid(&config));
	config.interval_ms = QD_INTERVAL_MS_MIN - 1;
	assert_string_equal(config_invalid(&config), "interval");
}

TEST(config_without_quorumd_or_device_is_reported, good_parse)
{
	assert_int_equal(config_names_device(&parsed, error, sizeof(error)), 0);
	config = parsed;
	config.label[0] = '\0';
	assert_int_equal(config_names_device(&config, error, sizeof(error)), -ENODEV);
	has(error, ":2: <quorumd> needs label= or device=");
	config.quorumd_line = 0;
	assert_int_equal(config_names_device(&config, error, sizeof(error)), -ENOENT);
	has(error, "there is no <quorumd> element");
}

TEST(config_comparison_ignores_unused_pool_space, good_parse)
{
	memset(&config, 0, sizeof(config));
	config_copy(&config, &parsed);
	config.pool[config.pool_used] = 'x'; /* left over from an earlier, longer configuration */
	assert_true(config_equal(&parsed, &config));
	config.pool[config.pool_used - 2] ^= 1;
	assert_false(config_equal(&parsed, &config));
	config_copy(&config, &parsed);
	config.heuristic[0].score++;
	assert_false(config_equal(&parsed, &config));
}
