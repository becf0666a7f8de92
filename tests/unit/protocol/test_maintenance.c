/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests which nodes must confirm a maintenance order (qdiskd/core/protocol/maintenance.c). */
#include "protocol_scene.h"

#define unconfirmed_by(nodes) is(qd_maintenance_unconfirmed(&m.s), nodes)

static void order(void)
{
	m.in.maintenance_s = 60;
	event(QD_INPUT_MAINTENANCE, 10);
}

static void confirms(uint32_t id)
{
	peer(id)->ext.maintenance_order = m.s.maintenance.order;
	cycle();
}

static void corosync_stops(void)
{
	m.in.cs = (struct qd_corosync){ .process_exited = true };
	cycle();
}

CASE(order_is_unconfirmed_until_each_peer_repeats_it, follower, order(),
     unconfirmed_by(qd_bit(1) | qd_bit(3)), confirms(1), unconfirmed_by(qd_bit(3)), confirms(3),
     unconfirmed_by(0))
CASE(order_is_not_confirmed_by_the_confirmation_of_an_earlier_one, follower, order(), confirms(1),
     confirms(3), order(), unconfirmed_by(qd_bit(1) | qd_bit(3)))
CASE(order_needs_members_that_are_not_active_on_the_disk, fresh, order(), is(m.s.up, 0),
     unconfirmed_by(m.s.params.nodes & ~qd_bit(m.s.params.node_id)))
CASE(order_needs_no_confirmation_on_the_only_running_node, fresh,
     set_membership(20, qd_bit(m.s.params.node_id)), cycle(), order(), unconfirmed_by(0))
CASE(order_without_corosync_needs_the_members_that_a_peer_records, follower, corosync_stops(),
     peer_ring(1, 20, 7 | qd_bit(4)), order(), confirms(1), confirms(3), unconfirmed_by(qd_bit(4)))
CASE(order_without_corosync_and_active_peers_needs_all_nodes, fresh, corosync_stops(), order(),
     unconfirmed_by(m.s.params.nodes & ~qd_bit(m.s.params.node_id)))
