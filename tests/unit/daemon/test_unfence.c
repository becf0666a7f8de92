/* When a node that the storage has locked out is let in again: ports_fence.c. That a boot lies between is in
 * tests/cluster/135_fence_agents.sh. */
#include <string.h>
#include <unistd.h>

#include "../test.h"

#include "daemon/daemon.h"

static struct daemon d;
static bool may; /* the file that this boot's first daemon has made */
static unsigned unfenced;

int unlink(const char *path)
{
	bool was = may;

	assert_string_equal(path, MAY_UNFENCE);
	may = false;
	return was ? 0 : -1;
}

int fence_start(struct fence *f, uint32_t node_id, enum fence_means means,
		const struct fence_seen *seen)
{
	(void)f, (void)seen;
	assert_int_equal(node_id, 1);
	assert_int_equal(means, FENCE_UNFENCE);
	unfenced++;
	return 0;
}

/* Not called here. */
bool fence_busy(const struct fence *f, uint32_t node_id)
{
	return !f || !node_id;
}
void fence_cancel(struct fence *f, uint32_t node_id)
{
	(void)f, (void)node_id;
}
void fence_dispatch(struct fence *f, uint64_t now_ms)
{
	(void)f, (void)now_ms;
}
void fence_drop(struct fence *f, uint32_t node_id)
{
	(void)f, (void)node_id;
}
void rehearse_stop(struct daemon *daemon)
{
	(void)daemon;
}
void ports_status_renew(struct daemon *daemon)
{
	(void)daemon;
}
uint64_t daemon_now_ms(void)
{
	return 0;
}

/* A cycle of node 1, which has <unfence> devices. How often they have been run. */
static unsigned cycle(bool connected, bool quorate)
{
	struct qd_state *s = &d.engine.state;

	s->p.node_id = 1;
	s->p.nodes = 1;
	s->cs.connected = connected;
	s->cs.quorate = quorate;
	ports_fence_watch(&d, s, 1);
	return unfenced;
}

static void starts(void)
{
	memset(&d, 0, sizeof(d));
	d.unfence = true;
}

static void boots(void)
{
	starts();
	may = true;
	unfenced = 0;
}

CASE(node_is_unfenced_only_when_it_is_quorate, boots, is(cycle(true, false), 0),
     is(cycle(false, true), 0), is(cycle(true, true), 1))
CASE(node_is_unfenced_once_in_a_boot, boots, is(cycle(true, true), 1), is(cycle(true, true), 1),
     starts(), is(cycle(true, true), 1))
CASE(daemon_that_starts_again_before_the_first_quorum_unfences_too, boots,
     is(cycle(true, false), 0), starts(), is(cycle(true, true), 1))
