/* SPDX-License-Identifier: BSD-3-Clause */
/* The texts that qdisk-tool prints for --help. See qdisk-tool(8). */
#include "help.h"

#include <stdio.h>
#include <string.h>

#define SOCKET_OPTION \
	"  -s, --socket PATH    contact qdiskd at PATH instead of its default socket\n"

static const char overview_help[] =
	"usage: qdisk-tool COMMAND [OPTION]...\n"
	"\n"
	"Set up, inspect and administer a cluster that uses a quorum disk.\n"
	"\n"
	"Setting up:\n"
	"  add-disk      add a quorum disk to an existing cluster\n"
	"\n"
	"Inspecting:\n"
	"  status        show current problems, and the effect of the next failure\n"
	"  why           explain the most recent incident\n"
	"  check         check the configuration for errors and risks\n"
	"  test-disk     test whether a device is suitable as a quorum disk\n"
	"  test-fence    query the fence devices, without fencing any node\n"
	"  metrics       print metrics for Prometheus\n"
	"  report        collect an archive for a support request\n"
	"\n"
	"Administering:\n"
	"  set           change settings on all nodes\n"
	"  replace-disk  move the cluster to another quorum disk\n"
	"  remove-disk   remove the quorum disk from the cluster\n"
	"  remove-node   remove a node from the cluster\n"
	"  drill         prove a fence device by really fencing its node\n"
	"  reload        make qdiskd reload its configuration\n"
	"  maintenance   suspend evictions during planned work\n"
	"  fence-ack     confirm that a node is off or stopped (manual fencing)\n"
	"\n"
	"Options:\n"
	"  -h, --help     print this help\n"
	"  -V, --version  print the version\n"
	"\n"
	"Run 'qdisk-tool COMMAND --help' for the options of a command.\n";

static const char status_help[] =
	"usage: qdisk-tool status [-v | --json | --get KEY...] [--watch]\n"
	"\n"
	"Show whether the cluster would survive the next failure, the current problems\n"
	"with their remedies, and the state of each node, as this node sees them.\n"
	"\n"
	"  -v, --verbose        also print all other values that qdiskd reports\n"
	"  -j, --json           print the status as JSON\n"
	"  -g, --get KEY        print one value, such as vote.state; may be repeated\n"
	"  -w, --watch          repeat every second until interrupted\n" SOCKET_OPTION "\n"
	"The exit status is 0 if this node is quorate, 1 if it is not, and 5 if qdiskd\n"
	"does not respond or is not connected to corosync.\n";

static const char why_help[] =
	"usage: qdisk-tool why [NODE] [OPTION]...\n"
	"\n"
	"Explain the most recent incident in the cluster, or the most recent one that\n"
	"involved NODE, from the events that the nodes have recorded.\n"
	"\n"
	"  -S, --since TIME     list all events since TIME, such as 30m, 03:00,\n"
	"                       yesterday or '2026-12-20 03:00'\n"
	"  -v, --verbose        add the events, and the last heartbeat cycles of NODE\n"
	"  -j, --json           print the explanation as JSON\n"
	"  -H, --html           print a self-contained HTML report\n"
	"  -c DEVICE|LABEL      read this quorum disk instead of the one qdiskd uses\n" SOCKET_OPTION;

static const char check_help[] =
	"usage: qdisk-tool check [-v] [--json] [-c FILE]\n"
	"\n"
	"Check the configuration of qdiskd, corosync, Pacemaker, the fence agents and\n"
	"the quorum disk, and print each finding with a remedy. The command changes\n"
	"nothing, and does not need a running qdiskd.\n"
	"\n"
	"  -v, --verbose        also print the timing table\n"
	"  -j, --json           print the result as JSON\n"
	"  -c FILE              check this cluster.conf instead of the installed one\n"
	"\n"
	"The exit status is 0 if no finding is an error, 1 if one is, and 3 if the\n"
	"configuration cannot be read.\n";

static const char test_disk_help[] =
	"usage: qdisk-tool test-disk DEVICE [NODE-ID] [--json] [-n SECONDS]\n"
	"\n"
	"Test whether DEVICE is suitable as a quorum disk. Run the command on all nodes\n"
	"at the same time to verify that they see each other's writes. NODE-ID is the\n"
	"ID of this node; you can omit it if corosync is running.\n"
	"\n"
	"Writes are tested only if mkqdisk has labeled DEVICE and no qdiskd is using it.\n"
	"\n"
	"  -n, --seconds SECONDS  duration of the test, from 5 to 86400 (default 60)\n"
	"  -j, --json             print the result as JSON\n"
	"\n"
	"The exit status is 0 if the device is suitable, 1 if it is not, and 4 if it\n"
	"cannot be accessed.\n";

static const char test_fence_help[] =
	"usage: qdisk-tool test-fence [NODE] [-c FILE]\n"
	"\n"
	"Ask the fence devices for the status of NODE, or of all other nodes. No node is\n"
	"fenced. The command tests Pacemaker's devices and those in cluster.conf. Run it\n"
	"on every node, because any node may have to fence another one.\n"
	"Only 'qdisk-tool drill' shows whether a device switches the right machine.\n"
	"\n"
	"  -c FILE              test only the devices in this cluster.conf\n";

static const char metrics_help[] =
	"usage: qdisk-tool metrics [--textfile PATH]\n"
	"\n"
	"Print this node's metrics in the Prometheus text format.\n"
	"\n"
	"  -o, --textfile PATH  write them to PATH atomically, for node_exporter\n" SOCKET_OPTION;

static const char reload_help[] =
	"usage: qdisk-tool reload\n"
	"\n"
	"Make qdiskd on this node reload its configuration, and wait for the result.\n"
	"If qdiskd rejects the new configuration, the old one stays in effect, and the\n"
	"command prints the reason and exits with status 1. Run it on every node.\n"
	"If a setting takes effect only at the next start, it prints \"restart required\".\n"
	"\n" SOCKET_OPTION;

static const char maintenance_help[] =
	"usage: qdisk-tool maintenance DURATION [REASON]\n"
	"       qdisk-tool maintenance end\n"
	"\n"
	"Start or end a maintenance window on all nodes. During the window, qdiskd\n"
	"evicts no node for missing heartbeats, and warnings are suppressed. Pacemaker\n"
	"can still fence nodes. Start the window while the quorum disk is available.\n"
	"\n"
	"DURATION is a time such as 90s, 30m or 2h, up to 24h. REASON is logged.\n"
	"\n" SOCKET_OPTION;

static const char fence_ack_help[] =
	"usage: qdisk-tool fence-ack [-y [-y]] NODE\n"
	"       qdisk-tool fence-ack --all\n"
	"\n"
	"Confirm to qdiskd and Pacemaker that NODE is off, or runs neither cluster\n"
	"software nor services, so that the cluster can go on without fencing it. NODE is\n"
	"a node name or ID. If NODE may have newer data, a further question asks whether\n"
	"to start without it.\n"
	"\n"
	"WARNING: verify that first. If the node is still active, two nodes can write to\n"
	"the same shared storage and corrupt it. A paused machine is not off.\n"
	"\n"
	"  -a, --all            confirm all nodes that this node is waiting for; you\n"
	"                       must type their names\n"
	"  -y, --yes            skip one of the two questions; not valid with --all\n" SOCKET_OPTION;

static const struct {
	const char *command, *text;
} helps[] = {
	{ "status", status_help },	   { "why", why_help },
	{ "check", check_help },	   { "test-disk", test_disk_help },
	{ "test-fence", test_fence_help }, { "metrics", metrics_help },
	{ "reload", reload_help },	   { "maintenance", maintenance_help },
	{ "fence-ack", fence_ack_help },
};

void help_print(const char *command)
{
	const char *text = overview_help;

	for (size_t i = 0; command && i < sizeof(helps) / sizeof(helps[0]); i++) {
		if (strcmp(helps[i].command, command) == 0)
			text = helps[i].text;
	}
	(void)printf("%s\nSee qdisk-tool(8) for details.\n", text);
}
