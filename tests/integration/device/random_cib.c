/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Generate random configurations for Pacemaker. See random_cib.h.
 *
 * Each is a cluster of primitives, groups and clones, with everyday options and constraints. Half of
 * them also have one special setting, whose value may be harmless or not. Its place, and the way in
 * which it is written, are random too.
 */
#include "random_cib.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define COUNT(array) ((unsigned)(sizeof(array) / sizeof((array)[0])))
#define BOOLEANS     "true TRUE yes On y 1 false False no OFF n 0 #default default maybe"

enum { SERVICES_MAX = 5, WORD_SIZE = 32 };
enum scope { CLUSTER, NODE, RESOURCE, OPERATION };
enum kind { PRIMITIVE, GROUP, CLONE, CLONED_GROUP, KINDS };
enum way { PAIR, RULE, PARAMETER, ATTRIBUTE, SET_REFERENCE, PAIR_REFERENCE, RENAMED, WAYS };
enum place { DEFAULTS, TEMPLATE, TOP, MEMBER, DEVICE, PLACES };
enum oddity { NO_DEVICE, NOTIFY, MASTER, WATCHDOG, BUNDLE, REMOTE, PING_NODE, ODDITIES };

struct option {
	enum scope scope;
	const char *name, *values;
	bool late; /* it is set when the services are running */
};

static const struct option everyday[] = {
	{ CLUSTER, "no-quorum-policy", "stop freeze ignore demote suicide", false },
	{ CLUSTER, "priority-fencing-delay", "0 15s", false },
	{ CLUSTER, "startup-fencing", "true false", false },
	{ CLUSTER, "stonith-action", "reboot off", false },
	{ CLUSTER, "concurrent-fencing", "true false", false },
	{ CLUSTER, "start-failure-is-fatal", "true false", false },
	{ CLUSTER, "enable-startup-probes", "true false", false },
	{ CLUSTER, "symmetric-cluster", "true true false", false },
	{ CLUSTER, "node-health-strategy", "none migrate-on-red only-green progressive", false },
	{ NODE, "standby", "off off on", false },
	{ NODE, "#health-disk", "green green yellow red", false },
	{ NODE, "site", "a b", false },
	{ RESOURCE, "resource-stickiness", "0 1 100 INFINITY", false },
	{ RESOURCE, "priority", "1 10", false },
	{ RESOURCE, "target-role", "Started Started Stopped", false },
	{ RESOURCE, "migration-threshold", "1 3", false },
	{ RESOURCE, "allow-migrate", "true false", false },
	{ RESOURCE, "ordered", "true false", false },
	{ RESOURCE, "clone-max", "1 2 3", false },
	{ RESOURCE, "clone-min", "1 2", false },
	{ OPERATION, "record-pending", "true false", false },
	{ OPERATION, "on-fail", "ignore restart restart standby fence", false },
	{ OPERATION, "timeout", "20s 90s", false },
};

static const struct option special[] = {
	{ CLUSTER, "stonith-enabled", BOOLEANS, false },
	{ CLUSTER, "maintenance-mode", BOOLEANS, true },
	{ CLUSTER, "shutdown-lock", BOOLEANS, false },
	{ CLUSTER, "stop-all-resources", BOOLEANS, true },
	{ CLUSTER, "stop-orphan-resources", BOOLEANS, false },
	{ CLUSTER, "placement-strategy", "default utilization minimal balanced", false },
	{ NODE, "maintenance", BOOLEANS, true },
	{ RESOURCE, "is-managed", BOOLEANS, true },
	{ RESOURCE, "maintenance", BOOLEANS, true },
	{ RESOURCE, "notify", BOOLEANS, false },
	{ RESOURCE, "promotable", BOOLEANS, false },
	{ RESOURCE, "master-max", "1 2", false },
	{ RESOURCE, "requires", "nothing Quorum fencing unfencing #default", false },
	{ RESOURCE, "provides", "unfencing", false },
	{ RESOURCE, "multiple-active", "block stop_only stop_start stop_unexpected", false },
	{ RESOURCE, "restart-type", "restart ignore", false },
	{ RESOURCE, "critical", BOOLEANS, false },
	{ RESOURCE, "collocated", "true false", false },
	{ RESOURCE, "remote-node", "guest", false },
	{ OPERATION, "on-fail", "block ignore stop restart standby fence restart-container",
	  false },
};

struct generator {
	FILE *out;
	unsigned short random[3];
	unsigned ids, nodes, services;
	enum kind kind[SERVICES_MAX];
	enum oddity oddity; /* ODDITIES if there is none */
	bool has_health;
	struct {
		const struct option *option; /* NULL if there is none */
		const char *name;
		char value[WORD_SIZE];
		enum way way;
		enum place place;
		unsigned index; /* of its service or node */
	} special;
};

/* ---- Random choices and output ---- */

static unsigned below(struct generator *g, unsigned limit)
{
	return (unsigned)(nrand48(g->random) >> 8) % limit;
}

static bool one_in(struct generator *g, unsigned n)
{
	return below(g, n) == 0;
}

static void word_pick(struct generator *g, const char *words, char ret_word[WORD_SIZE])
{
	for (unsigned seen = 1; *words; words += strspn(words, " "), seen++) {
		const int size = (int)strcspn(words, " ");

		if (one_in(g, seen))
			(void)snprintf(ret_word, WORD_SIZE, "%.*s", size, words);
		words += size;
	}
}

__attribute__((format(printf, 2, 3))) static void put(struct generator *g, const char *format, ...)
{
	va_list ap;

	va_start(ap, format);
	(void)vfprintf(g->out, format, ap);
	va_end(ap);
}

/* Begin a start tag, with a new ID. */
static void tag_begin(struct generator *g, const char *name)
{
	put(g, "\n<%s id='i%u'", name, ++g->ids);
}

static void attribute_put(struct generator *g, const char *name, const char *values)
{
	char value[WORD_SIZE] = "";

	word_pick(g, values, value);
	put(g, " %s='%s'", name, value);
}

static void pair_put(struct generator *g, const char *name, const char *values)
{
	tag_begin(g, "nvpair");
	put(g, " name='%s'", name);
	attribute_put(g, "value", values);
	put(g, "/>");
}

/* Write a set with one pair. */
static void single_put(struct generator *g, const char *set, const char *name, const char *values)
{
	tag_begin(g, set);
	put(g, ">");
	pair_put(g, name, values);
	put(g, "</%s>", set);
}

/* ---- Options ---- */

static const char *set_of(enum scope scope)
{
	if (scope == CLUSTER)
		return "cluster_property_set";
	return scope == NODE ? "instance_attributes" : "meta_attributes";
}

static bool special_is_at(const struct generator *g, enum scope scope, enum place place,
			  unsigned index)
{
	return g->special.option && g->special.option->scope == scope &&
	       g->special.place == place &&
	       (place == DEFAULTS || place == TEMPLATE || place == DEVICE ||
		g->special.index == index);
}

/* End a start tag, which may get the special setting as an attribute. */
static void tag_end(struct generator *g, bool is_special)
{
	if (is_special && g->special.way == ATTRIBUTE)
		put(g, " %s='%s'", g->special.name, g->special.value);
	put(g, ">");
}

/* The references lead to donor_put(). */
static void special_put(struct generator *g, enum scope scope)
{
	const enum way way = g->special.way;
	const char *set = way == PARAMETER ? "instance_attributes" : set_of(scope);

	if (way == SET_REFERENCE) {
		put(g, "<%s id-ref='donor-set'/>", set);
		return;
	}
	tag_begin(g, set);
	put(g, ">");
	if (way == RULE)
		put(g, "<rule id='rule' score='0'><date_expression id='date' operation='gt' "
		       "start='2001-01-01'/></rule>");
	if (way == PAIR_REFERENCE)
		put(g, "<nvpair id-ref='donor-pair'/>");
	else if (way == RENAMED)
		put(g, "<nvpair id-ref='donor-pair' name='%s'/>", g->special.name);
	else if (way != ATTRIBUTE)
		pair_put(g, g->special.name, g->special.value);
	put(g, "</%s>", set);
}

/* Write a template that no resource uses, but to whose set or pair the special setting refers. */
static void donor_put(struct generator *g)
{
	if (!g->special.option || g->special.way < SET_REFERENCE)
		return;
	put(g,
	    "<template id='donor' class='ocf' provider='pacemaker' type='Dummy'>"
	    "<meta_attributes id='donor-set'><nvpair id='donor-pair' name='%s' value='%s'/>"
	    "</meta_attributes></template>",
	    g->special.way == RENAMED ? "other" : g->special.name, g->special.value);
}

static void options_put(struct generator *g, enum scope scope, bool is_special)
{
	if (is_special)
		special_put(g, scope);
	tag_begin(g, set_of(scope));
	put(g, ">");
	for (const struct option *o = everyday; o < everyday + COUNT(everyday); o++) {
		if (o->scope == scope && one_in(g, scope == RESOURCE ? 16 : 5))
			pair_put(g, o->name, o->values);
	}
	put(g, "</%s>", set_of(scope));
}

static void special_choose(struct generator *g, bool earlier)
{
	const struct option *option = &special[below(g, COUNT(special))];
	const bool is_inherited = option->scope == RESOURCE || option->scope == OPERATION;

	g->special.option = option;
	g->special.name = earlier && option->late ? "not-yet" : option->name;
	word_pick(g, option->values, g->special.value);
	g->special.way = (enum way)below(g, is_inherited ? WAYS : RULE + 1);
	g->special.place = is_inherited ? (enum place)below(g, PLACES) : TOP;
	g->special.index = option->scope == CLUSTER ? 0 : below(g, 2);
}

/* ---- Resources ---- */

static void utilization_put(struct generator *g, const char *amounts)
{
	if (!one_in(g, 4))
		single_put(g, "utilization", "cpu", amounts);
}

/* Write the rest of a primitive or template, from the end of its start tag up to its end tag. */
static void body_put(struct generator *g, enum place place, unsigned index)
{
	const bool in_resource = special_is_at(g, RESOURCE, place, index);
	const bool in_operation = special_is_at(g, OPERATION, place, index);

	tag_end(g, in_resource);
	options_put(g, RESOURCE, in_resource);
	put(g, "<operations>");
	tag_begin(g, "op");
	put(g, " name='monitor' interval='10s'");
	tag_end(g, in_operation);
	options_put(g, OPERATION, in_operation);
	put(g, "</op></operations>");
}

/* The first member of a group or clone has the suffix "a". */
static void primitive_put(struct generator *g, unsigned index, const char *suffix)
{
	put(g, "\n<primitive id='s%u%s'", index, suffix);
	if (one_in(g, 4)) {
		put(g, " template='common'>");
	} else {
		put(g, " class='ocf' provider='heartbeat'");
		attribute_put(g, "type", "Filesystem IPaddr2 LVM-activate pgsql VirtualDomain");
		body_put(g, suffix[0] ? MEMBER : TOP, suffix[0] > 'a' ? SERVICES_MAX : index);
	}
	if (one_in(g, 3))
		utilization_put(g, "1 2");
	put(g, "</primitive>");
}

static void members_put(struct generator *g, unsigned index)
{
	primitive_put(g, index, "a");
	primitive_put(g, index, "b");
	if (one_in(g, 2))
		primitive_put(g, index, "c");
}

static void service_put(struct generator *g, unsigned index)
{
	const enum kind kind = g->kind[index];
	const bool is_special = special_is_at(g, RESOURCE, TOP, index);
	const char *name = kind == GROUP ? "group" : g->oddity == MASTER ? "master" : "clone";

	if (kind == PRIMITIVE) {
		primitive_put(g, index, "");
		return;
	}
	put(g, "\n<%s id='s%u'", name, index);
	tag_end(g, is_special);
	options_put(g, RESOURCE, is_special);
	if (kind != GROUP && !one_in(g, 4))
		single_put(g, "meta_attributes", "interleave", "true true true false");
	if (kind != GROUP && (g->oddity == NOTIFY || (g->oddity == MASTER && one_in(g, 2))))
		single_put(g, "meta_attributes", "notify", "true");
	if (kind != GROUP && one_in(g, 8)) {
		single_put(g, "meta_attributes", "globally-unique", "true true false");
		single_put(g, "meta_attributes", "clone-node-max", "1 2");
	}
	if (kind == CLONED_GROUP)
		put(g, "<group id='s%ug'>", index);
	if (kind == CLONE)
		primitive_put(g, index, "a");
	else
		members_put(g, index);
	put(g, "%s</%s>", kind == CLONED_GROUP ? "</group>" : "", name);
}

static void resources_put(struct generator *g)
{
	put(g, "\n<resources><template id='common' class='ocf' provider='pacemaker' type='Dummy'");
	body_put(g, TEMPLATE, 0);
	put(g, "</template>");
	donor_put(g);
	if (g->oddity != NO_DEVICE && g->oddity != WATCHDOG) {
		put(g, "\n<primitive id='power' class='stonith' type='fence_ipmilan'");
		body_put(g, DEVICE, 0);
		put(g, "</primitive>");
	}
	for (unsigned i = 0; i < g->services; i++)
		service_put(g, i);
	if (g->has_health)
		put(g, "\n<clone id='health-clone'><primitive id='health' class='ocf' "
		       "provider='qdisk' type='health'/></clone>");
	if (g->oddity == REMOTE)
		put(g, "\n<primitive id='far' class='ocf' provider='pacemaker' type='remote'/>");
	if (g->oddity == BUNDLE)
		put(g,
		    "\n<bundle id='box'><podman image='x'/><network control-port='3121'/>"
		    "<primitive id='boxed' class='ocf' provider='pacemaker' type='Dummy'/></bundle>");
	put(g, "</resources>");
}

/* ---- Constraints ---- */

static void locations_put(struct generator *g, unsigned index)
{
	for (unsigned node = 1; node <= g->nodes; node++) {
		if (!one_in(g, 3))
			continue;
		tag_begin(g, "rsc_location");
		put(g, " rsc='s%u' node='n%u'", index, node);
		attribute_put(g, "score", "0 50 200 INFINITY -50 -INFINITY");
		put(g, "/>");
	}
	if (!g->has_health)
		return;
	tag_begin(g, "rsc_location");
	put(g, " rsc='s%u'>", index);
	tag_begin(g, "rule");
	put(g, " score='-INFINITY' boolean-op='or'>");
	tag_begin(g, "expression");
	put(g, " attribute='qdisk-health' operation='not_defined'/>");
	tag_begin(g, "expression");
	put(g, " attribute='qdisk-health' operation='eq' value='red'/></rule></rsc_location>");
}

static void set_put(struct generator *g, unsigned first, unsigned last)
{
	tag_begin(g, "resource_set");
	attribute_put(g, "sequential", "true false");
	if (one_in(g, 4))
		attribute_put(g, "require-all", "true false");
	if (one_in(g, 8))
		attribute_put(g, "action", "start start stop");
	put(g, ">");
	for (unsigned i = first; i <= last; i++)
		put(g, "<resource_ref id='s%u'/>", i);
	put(g, "</resource_set>");
}

/* A service depends only on earlier ones, so there are no loops. */
static void order_put(struct generator *g, unsigned first, unsigned then)
{
	tag_begin(g, "rsc_order");
	if (one_in(g, 3))
		attribute_put(g, "kind", "Mandatory Optional Serialize");
	if (one_in(g, 4))
		attribute_put(g, "symmetrical", "true false false");
	if (one_in(g, 5)) {
		put(g, ">");
		set_put(g, first, then - 1);
		set_put(g, then, then);
		put(g, "</rsc_order>");
		return;
	}
	if (one_in(g, 10))
		attribute_put(g, "first-action", "start stop");
	if (one_in(g, 10))
		attribute_put(g, "then-action", "start start stop");
	if (one_in(g, 10))
		attribute_put(g, "require-all", "true false");
	put(g, " first='s%u%s' then='s%u'/>", first,
	    g->kind[first] == GROUP && one_in(g, 4) ? "b" : "", then);
}

static void dependency_put(struct generator *g, unsigned first, unsigned then)
{
	const unsigned choice = below(g, 4);

	if (choice != 0)
		order_put(g, first, then);
	if (choice != 1) {
		tag_begin(g, "rsc_colocation");
		put(g, " rsc='s%u' with-rsc='s%u'", then, first);
		attribute_put(g, "score", "INFINITY INFINITY INFINITY 100 -100 -INFINITY");
		if (one_in(g, 16))
			attribute_put(g, "influence", "true false");
		put(g, "/>");
	}
}

static void constraints_put(struct generator *g)
{
	put(g, "\n<constraints>");
	for (unsigned i = 0; i < g->services; i++) {
		locations_put(g, i);
		for (unsigned first = 0; first < i; first++) {
			if (one_in(g, 3))
				dependency_put(g, first, i);
		}
		if (!one_in(g, 16))
			continue;
		tag_begin(g, "rsc_ticket");
		put(g, " rsc='s%u' ticket='site'", i);
		attribute_put(g, "loss-policy", "stop stop demote fence fence freeze");
		put(g, "/>");
	}
	put(g, "</constraints>");
}

/* ---- The document ---- */

static void nodes_put(struct generator *g)
{
	put(g, "\n<nodes>");
	for (unsigned i = 0; i < g->nodes; i++) {
		put(g, "\n<node id='%u' uname='n%u'%s>", i + 1, i + 1,
		    g->oddity == PING_NODE && i == 0 ? " type='ping'" : "");
		options_put(g, NODE, special_is_at(g, NODE, TOP, i));
		utilization_put(g, "2 4 16");
		put(g, "</node>");
	}
	put(g, "</nodes>");
}

static void status_put(struct generator *g)
{
	put(g, "\n<status>");
	for (unsigned id = 1; id <= g->nodes; id++) {
		put(g,
		    "\n<node_state id='%u' uname='n%u' in_ccm='true' crmd='online' join='member' "
		    "expected='member'><transient_attributes id='%u'>",
		    id, id, id);
		single_put(g, "instance_attributes", "qdisk-health", "green");
		single_put(g, "instance_attributes", "master-s0a", "5 10");
		single_put(g, "instance_attributes", "master-s1a", "5 10");
		put(g, "</transient_attributes></node_state>");
	}
	put(g, "<tickets><ticket_state id='site' granted='true'/></tickets></status>");
}

static void defaults_put(struct generator *g, const char *section, enum scope scope)
{
	const bool is_special = special_is_at(g, scope, DEFAULTS, 0);

	if (!is_special && !one_in(g, 3))
		return;
	put(g, "\n<%s>", section);
	options_put(g, scope, is_special);
	put(g, "</%s>", section);
}

/* Without a schema, Pacemaker accepts every way of writing a setting, and starts much faster. */
static void document_put(struct generator *g)
{
	put(g,
	    "<cib validate-with='none' epoch='1' num_updates='0' admin_epoch='0' have-quorum='1' "
	    "dc-uuid='1'><configuration><crm_config>");
	options_put(g, CLUSTER, special_is_at(g, CLUSTER, TOP, 0));
	if (g->oddity == WATCHDOG) {
		single_put(g, set_of(CLUSTER), "have-watchdog", "true true false");
		single_put(g, set_of(CLUSTER), "stonith-watchdog-timeout", "10s 10s 0");
	}
	put(g, "</crm_config>");
	nodes_put(g);
	resources_put(g);
	constraints_put(g);
	defaults_put(g, "rsc_defaults", RESOURCE);
	defaults_put(g, "op_defaults", OPERATION);
	put(g, "</configuration>");
	status_put(g);
	put(g, "</cib>\n");
}

char *random_cib(uint32_t seed, bool earlier)
{
	/* Without this, neighboring seeds would begin with related choices. */
	const uint64_t mixed = (seed ^ (uint64_t)seed * seed << 7) * 0x9e3779b97f4a7c15;
	struct generator g = { .random = { (unsigned short)(mixed >> 16),
					   (unsigned short)(mixed >> 32),
					   (unsigned short)(mixed >> 48) } };
	char *text = NULL;
	size_t size;

	g.nodes = one_in(&g, 2) ? 2 : 3 + below(&g, 2);
	g.services = one_in(&g, 20) ? 0 : 1 + below(&g, SERVICES_MAX);
	for (unsigned i = 0; i < g.services; i++)
		g.kind[i] = (enum kind)below(&g, KINDS);

	/* These take turns, so that even a short run has each of them. */
	g.oddity = seed % 7 == 0 ? (enum oddity)(seed / 7 % ODDITIES) : ODDITIES;
	if (g.oddity == NOTIFY || g.oddity == MASTER)
		g.kind[0] = CLONE;
	g.has_health = one_in(&g, 3);
	if (one_in(&g, 2))
		special_choose(&g, earlier);
	g.out = open_memstream(&text, &size);
	if (!g.out)
		abort();
	document_put(&g);
	if (fclose(g.out) != 0)
		abort();
	return text;
}
