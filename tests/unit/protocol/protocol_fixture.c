/* SPDX-License-Identifier: BSD-3-Clause */
/* Drives the protocol for the unit tests, and simulates the disk, the peers and corosync. The
 * interface is described in protocol_scene.h.
 *
 * Every step is checked against these invariants: only a master writes to a peer's slot, and
 * only to evict a CMAN peer; a step writes the node's own slot at most once; all blocks are valid;
 * and votes name the current ring ID. */
#include "protocol_scene.h"

struct rules m;

void reset_record(void)
{
	memset(m.orders, 0, sizeof(m.orders));
	memset(m.logged, 0, sizeof(m.logged));
	memset(m.logmsg, 0, sizeof(m.logmsg));
	m.votes[0] = m.votes[1] = m.liveness_msgs[0] = m.liveness_msgs[1] = 0;
	m.cast = m.self_fence = m.exit = -1;
	m.evicted = m.killed = m.fenced = 0;
	m.cman_evictions = 0;
	m.evictions = m.kills = m.fences = m.pets = m.own_writes = m.unregisters = 0;
	m.immediate_requested = false;
}

static uint32_t quorum_of(const struct qd_params *p)
{
	return (p->node_count + p->votes) / 2 + 1;
}

/* Simulate votequorum: recompute whether the membership is quorate. */
static void quorate_update(void)
{
	struct qd_corosync *cs = &m.in.cs;
	uint32_t votes = node_votes(&m.s.params, cs->members);

	if (cs->polled_accepted && cs->polled_cast && qd_ring_id_equal(cs->polled_ring, cs->ring))
		votes += m.s.params.votes;
	if (!m.stays_quorate)
		cs->quorate = votes >= cs->quorum;
	cs->polled_quorate = cs->quorate;
}

void cluster_of(uint32_t self_id, uint32_t nodes)
{
	struct qd_params p = params_of(self_id, nodes);

	memset(&m, 0, sizeof(m));
	for (uint32_t id = 1; id <= nodes; id++) {
		m.slot[id - 1].block = (struct qd_block){
			.node_id = id,
			.writer_id = id,
			.wall_s = 1000,
			.online = qd_bit(self_id) | qd_bit(id),
			.has_ext = true,
			.incarnation = PEER_INCARNATION(id),
			.ext = { .heartbeat_seq = 1, .interval_ms = INTERVAL, .tko = TKO },
		};
	}
	for (uint32_t id = nodes + 1; id <= QD_NODE_MAX; id++)
		m.slot[id - 1].result = QD_SLOT_CORRUPT; /* unconfigured slots hold garbage */
	m.tick_ms = 1000000;
	m.in.random = NEXT_INCARNATION;
	m.in.score = m.in.score_max = 1;
	m.in.cs.connected = m.in.cs.registered = true;
	m.in.cs.quorum = quorum_of(&p);
	qd_state_init(&m.s, &p, INCARNATION, m.tick_ms);
	set_membership(1, p.nodes);
	reset_record();
}

void timings_settle(void)
{
	const struct qd_params *p = &m.s.params;

	enforced_timeouts_reset(&m.s);
	for (uint32_t id = 1; id <= p->node_count; id++) {
		m.slot[id - 1].block.ext.tko = p->timings.tko;
		m.slot[id - 1].block.ext.eviction_timeout_ms = p->eviction_timeout_ms;
	}
}

/* ---- Peers ---- */

struct qd_block *peer(uint32_t id)
{
	return &m.slot[id - 1].block;
}

void peers_are(qd_mask peers, enum qd_node_state state)
{
	for_each_node (id, peers)
		peer(id)->state = state;
	m.heartbeating |= peers;
	m.following |= peers;
}

void peer_is_master(uint32_t id, qd_mask mask)
{
	peers_are(qd_bit(id), QD_STATE_MASTER);
	peer(id)->quorate_set = mask;
}

void peer_is_cman(uint32_t id)
{
	struct qd_block *b = peer(id);

	b->has_ext = false;
	memset(&b->ext, 0, sizeof(b->ext));
	b->incarnation = CMAN_INCARNATION(id);
	m.s.peer[id - 1].block.has_ext = false; /* otherwise the block would count as torn */
	m.s.guard.peer[id - 1] = (struct qd_guard_peer){ 0 };
}

void peer_votes(uint32_t id, qd_mask view)
{
	peer(id)->ext.flags |= QD_EXT_VOTING;
	peer(id)->ext.view = view;
	peer(id)->ext.heartbeat_seq++;
}

void peer_ring(uint32_t id, uint64_t seq, qd_mask members)
{
	m.following &= ~qd_bit(id);
	peer(id)->ext.ring = (struct qd_ring_id){ qd_lowest(members), seq };
	peer(id)->ext.members = members;
}

struct qd_block *peer_bids(uint32_t id, uint16_t sequence)
{
	peer(id)->message = sequence ? QD_MSG_BID : QD_MSG_NONE;
	peer(id)->sequence = sequence;
	peer(id)->argument = sequence ? id : 0;
	return peer(id);
}

/* Let the active peers update their blocks. They write a new heartbeat only at a tick. */
static void peers_write(bool tick)
{
	const struct qd_block *own = &m.slot[m.s.params.node_id - 1].block;

	for_each_node (id, m.heartbeating & ~qd_bit(m.s.params.node_id)) {
		struct qd_block *b = peer(id);

		if (tick)
			b->wall_s++;
		if (tick && b->has_ext)
			b->ext.heartbeat_seq++;
		if (qd_has(m.following, id) && b->has_ext) {
			b->ext.ring = m.in.cs.ring;
			b->ext.members = m.in.cs.members;
		}
		if (qd_has(m.acking, id) && b->state == QD_STATE_RUN) {
			bool bid = own->message == QD_MSG_BID;

			b->message = bid ? QD_MSG_ACK : QD_MSG_NONE;
			b->argument = bid ? m.s.params.node_id : 0;
			b->sequence = own->sequence;
		}
	}
}

void set_membership(uint64_t seq, qd_mask members)
{
	struct qd_corosync *cs = &m.in.cs;

	cs->ring = (struct qd_ring_id){ qd_lowest(members), seq };
	cs->members = cs->view = members;
	cs->syncing = false;
	quorate_update();
}

/* ---- Steps ---- */

/* Record a vote request, and let the simulated corosync accept it unless it is stuck. */
static void vote_done(const struct qd_action *a)
{
	struct qd_corosync *cs = &m.in.cs;

	assert_true(qd_ring_id_equal(a->vote.ring, cs->ring));
	assert_true(a->vote.seq > m.vote.vote.seq);
	m.vote = *a;
	m.votes[a->vote.cast]++;
	m.cast = a->vote.cast;
	if (m.votes_unanswered)
		return;
	cs->polled_seq = a->vote.seq;
	cs->polled_accepted = true;
	cs->polled_cast = a->vote.cast;
	cs->polled_ring = a->vote.ring;
	quorate_update();
}

/* The notices are stored at once, but they count only when the block that lists them has landed. */
static void own_write_started(const struct qd_action *a)
{
	const qd_mask listed_before = own()->ext.notices;

	m.own_writes++;
	for_each_node (victim, a->block.ext.notices) {
		const struct qd_eviction_notice notice = qd_peer_notice(&m.s, victim);

		if (!qd_notice_encode(&notice, m.slot_bytes[a->node - 1]) &&
		    qd_has(listed_before, victim))
			continue;
		m.evictions++;
		m.evicted |= qd_bit(victim);
		m.eviction = notice;
	}
}

static void cman_eviction_done(const struct qd_action *a)
{
	assert_int_equal(a->block.state, QD_STATE_EVICTED);
	assert_int_equal(m.s.role, QD_STATE_MASTER);
	assert_true(qd_has(m.s.params.nodes, a->node));
	assert_false(peer(a->node)->has_ext);
	m.cman_evictions++;
	if (m.evictions_lost)
		return;
	m.slot[a->node - 1].result = QD_SLOT_OK;
	m.slot[a->node - 1].block = a->block;
}

static void order_done(const struct qd_action *a)
{
	m.orders[a->fence.task]++;
	m.order = a->fence;
	if (a->fence.task != QD_TASK_METHODS && a->fence.task != QD_TASK_REQUEST)
		return;
	m.fences++;
	m.fenced |= qd_bit(a->node);
	m.fenced_incarnation = peer_state(a->node)->op.attempt.incarnation;
}

static void action_done(const struct qd_action *a)
{
	switch (a->type) {
	case QD_ACT_LOG:
		is_between(a->logmsg.id, 0, QD_LOGMSG_COUNT - 1);
		m.logged[a->logmsg.id]++;
		m.logmsg[a->logmsg.id] = a->logmsg;
		break;
	case QD_ACT_WRITE:
		assert_true(qd_block_valid(&a->block));
		assert_int_equal(a->block.node_id, a->node);
		assert_int_equal(a->block.writer_id, m.s.params.node_id);
		if (a->node == m.s.params.node_id)
			own_write_started(a);
		else
			cman_eviction_done(a);
		break;
	case QD_ACT_VOTE:
		vote_done(a);
		break;
	case QD_ACT_KILL_LOCAL_COROSYNC:
		m.local_corosync_kills++;
		break;
	case QD_ACT_UNREGISTER:
		m.unregisters++;
		m.in.cs.registered = m.unregister_stuck;
		break;
	case QD_ACT_KILL_PEER_COROSYNC:
		m.kills++;
		m.killed |= qd_bit(a->node);
		break;
	case QD_ACT_ASK_POWER:
		m.power_queries++;
		break;
	case QD_ACT_END_WAIT:
		m.wait_ends++;
		m.wait_end = *a;
		break;
	case QD_ACT_FENCE:
		order_done(a);
		break;
	case QD_ACT_PET:
		m.pets++;
		break;
	case QD_ACT_SEND_LIVENESS:
		m.liveness_msgs[a->liveness.disk_failed]++;
		m.liveness_msg = a->liveness;
		break;
	case QD_ACT_SELF_FENCE:
		m.self_fence = (int)a->reason;
		break;
	case QD_ACT_EXIT:
		m.exit = a->status;
		break;
	}
}

static void step(enum qd_input_type event, uint64_t after_ms)
{
	unsigned before = m.own_writes;

	m.in.event = event;
	m.in.tick = m.in.tick && event == QD_INPUT_CYCLE;
	m.in.now_ms = m.tick_ms + after_ms;
	m.in.wall_s = m.in.now_ms / 1000;
	m.in.cs.membership_count += !qd_ring_id_equal(m.in.cs.ring, m.s.cs.ring);
	m.in.slots = m.slot;
	m.in.disk_slots = m.s.params.nodes;
	qd_slots_apply_notices(m.slot_bytes, m.s.params.nodes, m.slot);
	qd_step(&m.s, &m.in, &m.out);
	is_between(m.out.count, 0, QD_ACTIONS_MAX);
	for (uint32_t i = 0; i < m.out.count; i++)
		action_done(&m.out.action[i]);
	is_between(m.own_writes - before, 0, event == QD_INPUT_CYCLE || event == QD_INPUT_NOTICE);
	m.immediate_requested = m.immediate_requested || m.out.want_immediate_cycle;
}

void read_done(bool tick, uint64_t after_ms)
{
	m.in.read = QD_IO_OK;
	m.in.tick = tick;
	m.in.cycle_start_ms = m.tick_ms + after_ms;
	step(QD_INPUT_CYCLE, after_ms);
}

void read_fails(enum qd_io io)
{
	tick();
	m.in.read = io;
	m.in.tick = true;
	if (io != QD_IO_LATE)
		m.in.cycle_start_ms = m.tick_ms;
	step(QD_INPUT_CYCLE, 0);
}

static void read_that_began_at_the_tick(bool tick, uint64_t after_ms)
{
	m.in.read = QD_IO_OK;
	m.in.tick = tick;
	m.in.cycle_start_ms = m.tick_ms;
	step(QD_INPUT_CYCLE, after_ms);
}

void read_late(uint64_t after_ms)
{
	read_that_began_at_the_tick(/* tick */ false, after_ms);
}

void read_slow(uint64_t after_ms)
{
	read_that_began_at_the_tick(/* tick */ true, after_ms);
}

/* Complete the write that the latest cycle requested. It counts as started with that cycle. */
static void written_is(enum qd_io io, uint64_t after_ms)
{
	m.in.wrote = io;
	m.in.write_start_ms = m.in.cycle_start_ms;
	if (io == QD_IO_OK)
		m.slot[m.s.params.node_id - 1] = (struct qd_slot){ .block = m.s.own.block };
	step(QD_INPUT_WRITTEN, after_ms);
}

void write_done(uint64_t after_ms)
{
	written_is(QD_IO_OK, after_ms);
}

void write_fails(uint64_t after_ms)
{
	written_is(QD_IO_ERROR, after_ms);
}

void event(enum qd_input_type event, uint64_t after_ms)
{
	step(event, after_ms);
}

void fencing_ends(uint32_t node, uint64_t incarnation, enum qd_fence_result result)
{
	struct qd_fence_op *op = &peer_state(node ? node : QD_NODE_MAX)->op;

	m.in.fence =
		(struct qd_fence_event){ .kind = op->task ? QD_FENCE_TASK_ENDED : QD_FENCE_REPORTED,
					 .node = node,
					 .result = result,
					 .began_ms = m.first_hand ? m.tick_ms : 0,
					 .incarnation = incarnation };
	if (m.confirmed)
		m.in.fence.kind = QD_FENCE_CONFIRMED;
	op->attempt.second_hand = !m.first_hand;
	step(QD_INPUT_FENCE_EVENT, 50);
}

void tick(void)
{
	m.tick_ms += INTERVAL;
	peers_write(/* tick */ true);
}

/* Read, and complete the write if the node requests one. Return true if it did. */
static bool read_and_write(bool tick, uint64_t read_ms, uint64_t written_ms)
{
	unsigned before = m.own_writes;

	read_done(tick, read_ms);
	if (m.own_writes == before || m.s.finished)
		return false;
	write_done(written_ms);
	return true;
}

/* Return true if the last step asked for an immediate cycle in order to obtain a grant. */
static bool grant_check_requested(void)
{
	if (!m.out.want_immediate_cycle || !vote_wanted(&m.s, m.in.now_ms))
		return false;
	return !qd_guard_granted(&m.s.guard, m.in.now_ms);
}

static void rest_of_cycle(bool tick, uint64_t after_ms)
{
	if (read_and_write(tick, after_ms, after_ms + 10) && grant_check_requested())
		(void)read_and_write(/* tick */ false, after_ms + 10, after_ms + 10);
}

void tick_and_read(void)
{
	tick();
	read_done(/* tick */ true, 0);
}

void cycle(void)
{
	tick();
	rest_of_cycle(/* tick */ true, 0);
}

void cycles(unsigned count)
{
	while (count--)
		cycle();
}

void immediate_cycle(uint64_t after_ms)
{
	peers_write(/* tick */ false);
	rest_of_cycle(/* tick */ false, after_ms);
}

void until_it_runs(void)
{
	for (unsigned i = 0; i < 2 * TKO && m.s.role != QD_STATE_RUN; i++)
		cycle();
	assert_int_equal(m.s.role, QD_STATE_RUN);
}
