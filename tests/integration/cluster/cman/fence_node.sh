#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# fence_node.sh: check that fence_node has CMAN's output, exit codes and order of devices. The
# test also covers dual power supplies, unfencing and the masking of passwords. It needs Debian's
# fence-agents package.
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "$0")/../cluster.sh"
cluster_enter "$@"
[ -x /usr/sbin/fence_dummy ] || skip_all "fence-agents is not installed"

# Install a fence agent that appends its input to /run/told, one line per call. With "do=fail" it
# prints a password and fails.
agent_make() {
	node_exec 1 sh -c 'cat > /usr/sbin/fence_told && chmod 755 /usr/sbin/fence_told' << 'AGENT'
#!/bin/sh
# qdisk: standard fence agent
[ "$1" != -o ] || exec fence_rig "$@"
args=$(cat | tr '\n' ' ')
echo "$args" >> /run/told
ps -ef >> /run/processes
case $args in *do=fail*) echo "cannot log in as root with s3cret"; exit 1 ;; *do=hang*) sleep 100 ;; esac
exit 0
AGENT
	node_exec 1 mkdir -p /run/dummy
}

# nodes_are XML...: write a cluster.conf with these <clusternode> contents, n1 first.
nodes_are() {
	local n=0 xml
	{
		echo '<cluster name="rig" config_version="1"><clusternodes>'
		for xml; do
			n=$((n + 1))
			echo "<clusternode name='n$n' nodeid='$n'>$xml</clusternode>"
		done
		echo '</clusternodes><fencedevices>
			<fencedevice name="told" agent="fence_told" passwd="s3cret" login="root"/>
			<fencedevice name="dummy" agent="fence_dummy" type="file" status_file="/run/dummy/n2"/>
			<fencedevice name="missing" agent="fence_nobody"/>
			<fencedevice name="plain" agent="fence_plain"/>
			</fencedevices></cluster>'
	} > "$RIG_ST/fence.conf"
	node_exec 1 sh -c 'rm -f /run/told /run/processes'
}

# fence_node OPTION...: run fence_node on n1. Set $code to its exit status and $output to its stderr.
# Fails if it prints anything on stdout.
fence_node() {
	code=0
	output=$(node_exec 1 env COROSYNC_CLUSTER_CONFIG_FILE="$RIG_ST/fence.conf" timeout 30 \
		"$RIG_BUILD/fence_node" "$@" 2>&1 > "$RIG_ST/fence_node.stdout") || code=$?
	[ ! -s "$RIG_ST/fence_node.stdout" ]
}
output_is() { [ "$output" = "$1" ] || { diag "output: $output"; return 1; }; }
output_has() { [[ "$output" == *"$1"* ]] || { diag "output: $output"; return 1; }; }
told() { node_exec 1 cat /run/told; }
method() { echo "<method name='$1'>${*:2}</method>"; }

fence_node_fails_without_corosync() {
	nodes_are "" ""
	fence_node n2
	[ $code = 1 ]
	output_is "cannot connect to cman"
	corosync_start 1
}

fence_node_reports_undefined_without_methods() {
	nodes_are "" ""
	fence_node -v n2
	[ $code = 2 ]
	output_is "fence n2 dev 0.0 agent none result: error no method
fence n2 undefined"
	fence_node n9
	[ $code = 2 ]
	output_is "fence n9 undefined"
	fence_node -U
	[ $code = 2 ]
	output_is "unfence n1 undefined"
}

method_works() {
	nodes_are "" "<fence>$(method a "<device name='told' port='7'/>")</fence>"
	fence_node n2
	[ $code = 0 ]
	output_is "fence n2 success"
	[ "$(told)" = "port=7 nodename=n2 agent=fence_told passwd=s3cret login=root " ]
	fence_node -v n2
	output_is "fence n2 dev 0.0 agent fence_told result: success
fence n2 success"
}

# nodes_are_named NAME...: like nodes_are, with one method each. The last node also has an <altname>.
nodes_are_named() {
	local n=0 name fence=()
	for name; do fence+=("<fence>$(method a "<device name='told'/>")</fence>"); done
	fence[-1]+="<altname name='backup.example.com'/>"
	nodes_are "${fence[@]}"
	for name; do sed -i "s/clusternode name='n$((++n))'/clusternode name='$name'/" "$RIG_ST/fence.conf"; done
}
fences() { fence_node "$1" && output_is "fence $2 success" && [[ $(told | tail -n 1) = "nodename=$2 "* ]]; }

node_is_found_by_its_other_names() {
	nodes_are_named n1 n2.example.com
	fences n2 n2.example.com
	fences N2.Example.com n2.example.com
	fences backup n2.example.com
	fences n1.example.com n1
}

no_node_is_fenced_for_a_doubtful_name() {
	local name
	nodes_are_named 192.0.2.1 db.east.example db.west.example
	fence_node db
	[ $code = 1 ]
	output_has "db could mean db.east.example or db.west.example"
	for name in 192 192.0.2.2 d db.north.example; do
		fence_node "$name"
		output_is "fence $name undefined"
	done
	refute node_exec 1 test -e /run/told
}

# Both supplies must be off before one is switched on again. A query verifies each "on".
dual_power_supplies_are_off_off_on_on() {
	local device='' action
	for action in off off on on; do device="$device<device name='told' action='$action'/>"; done
	nodes_are "" "<fence>$(method power "$device")</fence>"
	fence_node n2
	[ $code = 0 ]
	[ "$(told | sed 's/.*action=//; s/ .*//' | tr '\n' ' ')" = "off off on status on status " ]
}

second_method_after_the_first_has_failed() {
	nodes_are "" "<fence>$(method a "<device name='told' do='fail'/>")$(method b "<device name='told' port='8'/>")</fence>"
	fence_node -v n2
	[ $code = 0 ]
	output_has "fence n2 dev 0.0 agent fence_told result: error from agent"
	output_has "fence n2 dev 1.0 agent fence_told result: success"
}

fence_node_reports_invalid_agents_and_methods() {
	local file
	nodes_are "" "<fence>$(method a)$(method b "<device name='missing'/>")$(method c "<device name='plain'/>")</fence>"
	node_exec 1 sh -c 'echo "#!/bin/sh" > /usr/sbin/fence_plain; chmod 644 /usr/sbin/fence_plain'
	fence_node -v n2
	[ $code = 1 ]
	output_has "fence n2 dev 0.0 agent none result: error no device"
	output_has "agent fence_nobody: exit status 127"
	output_has "fence_plain: Permission denied"
	output_has "fence n2 failed"
	output_has "error agent-missing: $RIG_ST/fence.conf:3: node n2, method b, device missing: agent fence_nobody is not in"
	output_has "error agent-missing: $RIG_ST/fence.conf:3: node n2, method c, device plain: agent fence_plain cannot be executed"
	file=$RIG_ST/fence.conf
	sed -i "s/name='missing'/name='unknown'/" "$file"
	fence_node n2
	[ $code = 1 ]
	output_has "no <fencedevice> has this name"
}

unfencing_tries_all_devices() {
	nodes_are "<unfence><device name='told' do='fail' action='on'/><device name='told' action='on'/></unfence>" \
		"<unfence><device name='told' action='on'/></unfence>"
	fence_node -U
	[ $code = 1 ]
	output_is "unfence n1 failed"
	[ "$(told | wc -l)" = 2 ]
	fence_node -U n2
	[ $code = 0 ]
	output_is "unfence n2 success"
}

# Pacemaker has a device with the same agent and would unfence the node itself. An explicit
# "fence_node -U" must run the agent nevertheless.
unfencing_on_request_is_not_left_to_pacemaker() {
	nodes_are "<unfence><device name='told' action='on'/></unfence>"
	node_exec 1 sh -c 'mkdir -p /var/lib/pacemaker/cib; cat > /var/lib/pacemaker/cib/cib.xml' \
		<<< '<cib><configuration><resources><primitive id="f" class="stonith" type="fence_told"/></resources></configuration></cib>'
	fence_node -v -U
	node_exec 1 rm /var/lib/pacemaker/cib/cib.xml
	[ $code = 0 ]
	output_has "agent fence_told result: success"
	node_exec 1 test -e /run/told
}

passwords_are_masked_everywhere() {
	nodes_are "" "<fence>$(method a "<device name='told' do='fail'/>")</fence>"
	fence_node -vv n2
	[ $code = 1 ]
	output_has "agent args: do=*** nodename=n2 agent=fence_told passwd=*** login=root"
	output_has "output: cannot log in as root with ***"
	[[ "$output" != *s3cret* ]]
	[ "$(node_exec 1 grep -c s3cret /run/processes)" = 0 ]
}

# fence_dummy stores the power state of its node in a file.
dummy_is_on() { [ "$(node_exec 1 cat /run/dummy/n2 2> /dev/null)" = on ]; }
fence_node_works_with_debian_agents() {
	nodes_are "" "<fence>$(method a "<device name='dummy' action='off'/>")</fence>
		<unfence><device name='dummy' action='on'/></unfence>"
	node_exec 1 sh -c 'printf on > /run/dummy/n2'
	fence_node -v n2
	diag "$output"
	[ $code = 0 ]
	refute dummy_is_on
	fence_node -U n2
	[ $code = 0 ]
	dummy_is_on
}

scenario_reset() { :; }	# no cluster runs here

rig_start 2 || { echo "Bail out! the rig does not start"; exit 99; }
agent_make
scenario fence_node_fails_without_corosync
scenario fence_node_reports_undefined_without_methods
scenario method_works
scenario node_is_found_by_its_other_names
scenario no_node_is_fenced_for_a_doubtful_name
scenario dual_power_supplies_are_off_off_on_on
scenario second_method_after_the_first_has_failed
scenario fence_node_reports_invalid_agents_and_methods
scenario unfencing_tries_all_devices
scenario unfencing_on_request_is_not_left_to_pacemaker
scenario passwords_are_masked_everywhere
scenario fence_node_works_with_debian_agents
tap_done
