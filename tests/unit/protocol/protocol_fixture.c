/* Drives the protocol for the unit tests, and simulates the disk, the peers and corosync. The
 * interface is described in protocol_scene.h.
 *
 * Every step is checked against these invariants: only a master writes to a peer's slot, and
 * only an eviction; a step writes the node's own slot at most once; all blocks are valid; and
 * votes name the current ring ID. */
#include "protocol_scene.h"

struct rules m;

void forget(void)
{
	memset(m.noted, 0, sizeof(m.noted));
	memset(m.note, 0, sizeof(m.note));
	m.votes[0] = m.votes[1] = m.words[0] = m.words[1] = 0;
	m.cast = m.self_fence = m.exit = -1;
	m.evicted = m.killed = m.fenced = 0;
	m.evictions = m.kills = m.fences = m.pets = m.own_writes = m.unregisters = 0;
	m.express = false;
}

static uint32_t quorum_of(const struct qd_params *p) { return (p->node_count + p->votes) / 2 + 1; }

/* Simulate votequorum: recompute whether the membership is quorate. */
static void quorate_update(void)
{
	struct qd_corosync *cs = &m.in.cs;
	uint32_t votes = node_votes(&m.s.p, cs->members);

	if (cs->polled_accepted && cs->polled_cast && qd_ring_equal(cs->polled_ring, cs->ring))
		votes += m.s.p.votes;
	if (!m.stays_quorate)
		cs->quorate = votes >= cs->quorum;
	cs->polled_quorate = cs->quorate;
}

void cluster_of(uint32_t me, uint32_t nodes)
{
	struct qd_params p = params_of(me, nodes);

	memset(&m, 0, sizeof(m));
	for (uint32_t id = 1; id <= nodes; id++) {
		m.slot[id - 1].block = (struct qd_block){
			.node_id = id,
			.writer_id = id,
			.wall_s = 1000,
			.online = qd_bit(me) | qd_bit(id),
			.has_ext = true,
			.incarnation = PEER_LIFE(id),
			.ext = { .beat = 1, .interval_ms = I, .tko = K },
		};
	}
	for (uint32_t id = nodes + 1; id <= QD_NODE_MAX; id++)
		m.slot[id - 1].result = QD_SLOT_CORRUPT; /* unconfigured slots hold garbage */
	m.tick_ms = 1000000;
	m.in.random = NEXT_LIFE;
	m.in.score = m.in.score_max = 1;
	m.in.cs.connected = m.in.cs.registered = true;
	m.in.cs.quorum = quorum_of(&p);
	qd_state_init(&m.s, &p, LIFE, m.tick_ms);
	ring(1, p.nodes);
	forget();
}

void times_known(void)
{
	const struct qd_params *p = &m.s.p;

	promise_take(&m.s);
	for (uint32_t id = 1; id <= p->node_count; id++) {
		m.slot[id - 1].block.ext.tko = p->t.tko;
		m.slot[id - 1].block.ext.death_ms = p->death_ms;
	}
}

/* ---- Peers ---- */

struct qd_block *peer(uint32_t id)
{
	return &m.slot[id - 1].block;
}

void peers_are(qd_mask peers, enum qd_node_state state)
{
	for_each_node(id, peers) peer(id)->state = state;
	m.beating |= peers;
	m.following |= peers;
}

void peer_is_master(uint32_t id, qd_mask mask)
{
	peers_are(qd_bit(id), QD_STATE_MASTER);
	peer(id)->master_mask = mask;
}

void peer_is_legacy(uint32_t id)
{
	struct qd_block *b = peer(id);

	b->has_ext = false;
	memset(&b->ext, 0, sizeof(b->ext));
	b->incarnation = LEGACY_LIFE(id);
	m.s.member[id - 1].block.has_ext = false; /* otherwise the block would count as torn */
}

void peer_votes(uint32_t id, qd_mask view)
{
	peer(id)->ext.flags |= QD_EXT_VOTING;
	peer(id)->ext.view = view;
}

void peer_ring(uint32_t id, uint64_t seq, qd_mask members)
{
	m.following &= ~qd_bit(id);
	peer(id)->ext.ring = (struct qd_ring){ qd_lowest(members), seq };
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
	const struct qd_block *own = &m.slot[m.s.p.node_id - 1].block;

	for_each_node(id, m.beating & ~qd_bit(m.s.p.node_id))
	{
		struct qd_block *b = peer(id);

		if (tick)
			b->wall_s++;
		if (tick && b->has_ext)
			b->ext.beat++;
		if (qd_has(m.following, id) && b->has_ext) {
			b->ext.ring = m.in.cs.ring;
			b->ext.members = m.in.cs.members;
		}
		if (qd_has(m.acking, id) && b->state == QD_STATE_RUN) {
			bool bid = own->message == QD_MSG_BID;

			b->message = bid ? QD_MSG_ACK : QD_MSG_NONE;
			b->argument = bid ? m.s.p.node_id : 0;
			b->sequence = own->sequence;
		}
	}
}

void ring(uint64_t seq, qd_mask members)
{
	struct qd_corosync *cs = &m.in.cs;

	cs->ring = (struct qd_ring){ qd_lowest(members), seq };
	cs->members = cs->view = members;
	cs->in_sync = false;
	quorate_update();
}

/* ---- Steps ---- */

/* Record a vote request, and let the simulated corosync accept it unless it is stuck. */
static void hand_vote(const struct qd_action *a)
{
	struct qd_corosync *cs = &m.in.cs;

	assert_true(qd_ring_equal(a->vote.ring, cs->ring));
	assert_true(a->vote.seq > m.vote.vote.seq);
	m.vote = *a;
	m.votes[a->vote.cast]++;
	m.cast = a->vote.cast;
	if (m.hand_stuck)
		return;
	cs->polled_seq = a->vote.seq;
	cs->polled_accepted = true;
	cs->polled_cast = a->vote.cast;
	cs->polled_ring = a->vote.ring;
	quorate_update();
}

static void eviction_done(const struct qd_action *a)
{
	assert_int_equal(a->block.state, QD_STATE_EVICTED);
	assert_int_equal(m.s.role, QD_STATE_MASTER);
	assert_true(qd_has(m.s.p.nodes, a->node));
	m.evictions++;
	m.evicted |= qd_bit(a->node);
	m.eviction = a->block;
	if (m.evictions_lost)
		return;
	m.slot[a->node - 1].result = QD_SLOT_OK;
	m.slot[a->node - 1].block = a->block;
}

static void action_done(const struct qd_action *a)
{
	switch (a->type) {
	case QD_ACT_NOTE:
		assert_in_range(a->note.id, 0, QD_NOTE_COUNT - 1);
		m.noted[a->note.id]++;
		m.note[a->note.id] = a->note;
		break;
	case QD_ACT_WRITE:
		assert_true(qd_block_valid(&a->block));
		assert_int_equal(a->block.node_id, a->node);
		assert_int_equal(a->block.writer_id, m.s.p.node_id);
		if (a->node == m.s.p.node_id)
			m.own_writes++;
		else
			eviction_done(a);
		break;
	case QD_ACT_VOTE:
		hand_vote(a);
		break;
	case QD_ACT_END_COROSYNC:
		m.ended_corosyncs++;
		break;
	case QD_ACT_UNREGISTER:
		m.unregisters++;
		m.in.cs.registered = m.unregister_stuck;
		break;
	case QD_ACT_KILL:
		m.kills++;
		m.killed |= qd_bit(a->node);
		break;
	case QD_ACT_FENCE:
		m.fences++;
		m.fenced |= qd_bit(a->node);
		m.fenced_incarnation = a->incarnation;
		break;
	case QD_ACT_PET:
		m.pets++;
		break;
	case QD_ACT_SAY:
		m.words[a->say.lun_dead]++;
		m.says = a->say;
		break;
	case QD_ACT_SELF_FENCE:
		m.self_fence = (int)a->reason;
		break;
	case QD_ACT_EXIT:
		m.exit = a->status;
		break;
	}
}

static void step(enum qd_event event, uint64_t after_ms)
{
	unsigned before = m.own_writes;

	m.in.event = event;
	m.in.now_ms = m.tick_ms + after_ms;
	m.in.wall_s = m.in.now_ms / 1000;
	m.in.slots = m.slot;
	qd_step(&m.s, &m.in, &m.out);
	assert_in_range(m.out.count, 0, QD_ACTIONS_MAX);
	for (uint32_t i = 0; i < m.out.count; i++)
		action_done(&m.out.action[i]);
	assert_in_range(m.own_writes - before, 0, event == QD_EV_CYCLE);
	m.express = m.express || m.out.want_express;
}

void read_done(bool tick, uint64_t after_ms)
{
	m.in.read = QD_IO_OK;
	m.in.tick = tick;
	m.in.cycle_start_ms = m.tick_ms + after_ms;
	step(QD_EV_CYCLE, after_ms);
}

void read_fails(enum qd_io io)
{
	tick();
	m.in.read = io;
	m.in.tick = true;
	if (io != QD_IO_LATE)
		m.in.cycle_start_ms = m.tick_ms;
	step(QD_EV_CYCLE, 0);
}

static void read_that_began_at_the_tick(bool tick, uint64_t after_ms)
{
	m.in.read = QD_IO_OK;
	m.in.tick = tick;
	m.in.cycle_start_ms = m.tick_ms;
	step(QD_EV_CYCLE, after_ms);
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
		m.slot[m.s.p.node_id - 1] = (struct qd_slot){ QD_SLOT_OK, m.s.own.block };
	step(QD_EV_WRITTEN, after_ms);
}

void write_done(uint64_t after_ms)
{
	written_is(QD_IO_OK, after_ms);
}

void write_fails(uint64_t after_ms)
{
	written_is(QD_IO_ERROR, after_ms);
}

void event(enum qd_event event, uint64_t after_ms)
{
	step(event, after_ms);
}

void fencing_ends(uint32_t node, uint64_t incarnation, enum qd_fence_result result)
{
	m.in.fenced_node = node;
	m.in.fenced_incarnation = incarnation;
	m.in.fenced = result;
	step(QD_EV_FENCED, 50);
}

void tick(void)
{
	m.tick_ms += I;
	peers_write(/* tick */ true);
}

static void rest_of_cycle(bool tick, uint64_t after_ms)
{
	unsigned before = m.own_writes;

	read_done(tick, after_ms);
	if (m.own_writes > before && !m.s.finished)
		write_done(after_ms + 10);
}

void look(void)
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

void express(uint64_t after_ms)
{
	peers_write(/* tick */ false);
	rest_of_cycle(/* tick */ false, after_ms);
}

void until_it_runs(void)
{
	for (unsigned i = 0; i < 2 * K && m.s.role != QD_STATE_RUN; i++)
		cycle();
	assert_int_equal(m.s.role, QD_STATE_RUN);
}
