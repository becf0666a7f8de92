# shellcheck shell=bash
# SPDX-License-Identifier: BSD-3-Clause
# pacemaker.sh: configure, run and query Pacemaker inside the nodes. Source this file after rig.sh.
# For example:
#
#	{ fence_device; primitive vip ocf:heartbeat:IPaddr2 ip=10.77.0.100 monitor=2
#		prefers vip 1; } | pacemaker_configure stonith-timeout=20s
#	corosync_start 1 2; qdiskd_start 1 2; pacemaker_start 1 2
#	await 60 pacemaker_online 1 2
#	await 60 resource_runs vip 1
#
# The CIB is installed on the nodes before Pacemaker starts. Settings that affect startup, such as
# dc-deadtime, therefore apply immediately, and all nodes start with the same configuration.
# Pacemaker logs to nN/pacemaker.log, and the output of pacemakerd goes to nN/pacemakerd.out.

# shellcheck disable=SC2154	# CONF_...: conf.sh

# pacemaker_needed PROGRAM...: skip the test if Pacemaker or one of these is not installed.
pacemaker_needed() {
	local tool
	for tool in pacemakerd crm_mon cibadmin "$@"; do
		command -v "$tool" > /dev/null || skip_all "$tool is not installed"
	done
}

# node_name NODE: print the node's name in corosync.conf, which Pacemaker uses too.
node_name() { echo "$CONF_name$1"; }

# --- functions that print parts of the CIB as XML

# nvpairs ID name=value...: print the <nvpair> elements of an attribute set. If a name is given
# twice, the last value is used.
nvpairs() {
	local id=$1 pair name
	local -A value=()
	shift
	for pair; do value[${pair%%=*}]=${pair#*=}; done
	for name in "${!value[@]}"; do echo "<nvpair id='$id-$name' name='$name' value='${value[$name]}'/>"; done
}

# primitive ID AGENT [name=value...]: print one resource. AGENT has the form ocf:heartbeat:IPaddr2
# or stonith:fence_rig. monitor=SECONDS sets the monitor interval, timeout=SECONDS the timeout of
# all operations, and meta_NAME=VALUE a meta attribute. All other arguments are agent parameters.
primitive() {
	local id=$1 agent=$2 pair type class provider='' every=0 limit=20 params=() meta=()
	shift 2
	class=${agent%%:*}
	type=${agent##*:}
	[ "$agent" = "$class:$type" ] || { provider=${agent#*:}; provider="provider='${provider%:*}'"; }
	for pair; do
		case $pair in
		monitor=*) every=${pair#*=} ;;
		timeout=*) limit=${pair#*=} ;;
		meta_*) meta+=("${pair#meta_}") ;;
		*) params+=("$pair") ;;
		esac
	done
	echo "<primitive id='$id' class='$class' $provider type='$type'>
		<meta_attributes id='$id-meta'>$(nvpairs "$id-meta" "${meta[@]}")</meta_attributes>
		<instance_attributes id='$id-params'>$(nvpairs "$id-params" "${params[@]}")</instance_attributes>
		<operations>"
	for op in start stop; do echo "<op id='$id-$op' name='$op' interval='0' timeout='${limit}s'/>"; done
	echo "<op id='$id-monitor' name='monitor' interval='${every}s' timeout='${limit}s'/></operations>
	</primitive>"
}

# fence_device [name=value...]: print a fence device that uses the rig's power controller.
fence_device() {
	local n map=
	for n in $(seq "$RIG_N"); do map="$map$(node_name "$n"):n$n;"; done
	primitive fence stonith:fence_rig sock="$RIG_ST/power.sock" pcmk_host_map="$map" "$@"
}

# fencing_level NODE INDEX DEVICES: print a fencing level. DEVICES are separated by commas.
fencing_level() { echo "<fencing-level id='level-$1-$2' target='$(node_name "$1")' index='$2' devices='$3'/>"; }

# prefers RESOURCE NODE [SCORE]: print a location constraint.
prefers() { echo "<rsc_location id='$1-on-$2' rsc='$1' node='$(node_name "$2")' score='${3:-100}'/>"; }

# group ID, clone ID [name=value...]: wrap the primitives on stdin in a group or a clone. The
# arguments of clone are meta attributes.
group() { echo "<group id='$1'>$(cat)</group>"; }
clone() {
	local id=$1
	shift
	echo "<clone id='$id'><meta_attributes id='$id-meta'>$(nvpairs "$id-meta" "$@")</meta_attributes>$(cat)</clone>"
}

# pacemaker_configure [property=value...]: install a CIB on every node, with the resources,
# constraints and fencing levels from stdin. Each constraint and each level must be on its own line.
# Pacemaker must not be running.
pacemaker_configure() {
	local n schema levels
	# Use the newest schema, as a new cluster would. With an older one, every Pacemaker tool
	# would try all later schemas in turn.
	schema=$(find /usr/share/pacemaker -name 'pacemaker-[0-9]*.rng' | sort -V | tail -n 1)
	schema=$(basename "$schema" .rng)
	cat > "$RIG_ST/resources"
	levels=$(sed -n '/^<fencing-level/p' "$RIG_ST/resources")
	echo "<cib crm_feature_set='3.0.0' validate-with='$schema' epoch='1' num_updates='0' admin_epoch='1'>
	<configuration>
	<crm_config><cluster_property_set id='cib-bootstrap-options'>
	$(nvpairs opt stonith-enabled=true dc-deadtime=2s stonith-timeout=20s "$@")
	</cluster_property_set></crm_config>
	<nodes>" > "$RIG_ST/cib.xml"
	for n in $(seq "$RIG_N"); do echo "<node id='$n' uname='$(node_name "$n")'/>"; done >> "$RIG_ST/cib.xml"
	echo "</nodes><resources>$(grep -v '^<rsc_\|^<fencing-level' "$RIG_ST/resources")</resources>
	<constraints>$(sed -n '/^<rsc_/p' "$RIG_ST/resources")</constraints>
	${levels:+<fencing-topology>$levels</fencing-topology>}</configuration><status/></cib>" >> "$RIG_ST/cib.xml"
	for n in $(seq "$RIG_N"); do
		node_exec "$n" sh -c "rm -f /var/lib/pacemaker/cib/*"
		node_exec "$n" install -o hacluster -g haclient -m 600 "$RIG_ST/cib.xml" /var/lib/pacemaker/cib/cib.xml || return 1
	done
}

# --- starting and stopping Pacemaker

pacemaker_start() {
	local n
	for n; do
		mark "n$n pacemaker start"
		service_start pacemakerd "$n" env PCMK_logfile="$RIG_ST/n$n/pacemaker.log" PCMK_logfacility=none pacemakerd || return 1
	done
}

# Stop Pacemaker cleanly, with its resources.
pacemaker_stop() {
	local n
	for n; do service_signal pacemakerd "$n" TERM; done
	for n; do
		await 180 service_ended pacemakerd "$n" || return
		[ "$(service_status pacemakerd "$n")" = 0 ] ||
			{ diag "n$n: pacemakerd ended with $(service_status pacemakerd "$n")"; return 1; }
	done
}

# pacemaker_signal NODE SIGNAL: send the signal to all Pacemaker daemons. STOP makes them hang.
pacemaker_signal() {
	mark "n$1 pacemaker SIG$2"
	node_exec "$1" pkill "-$2" '^pacemaker[d-]'
}

# --- querying Pacemaker

# crm_mon_of NODE [OPTION...]: run "crm_mon -1" on the node, with a timeout in case Pacemaker hangs.
crm_mon_of() {
	local n=$1
	shift
	node_exec "$n" timeout 10 crm_mon -1 "$@" 2> /dev/null
}

# pacemaker_online NODE...: succeed if each node reports exactly these nodes as online and not
# pending.
pacemaker_online() {
	local n want
	want=$(for n; do node_name "$n"; done | sort | tr '\n' ' ')
	for n; do
		[ "$(crm_mon_of "$n" --output-as=xml | sed -n 's/.*<node name="\([^"]*\)".* online="true".* pending="false".*/\1/p' |
			sort | tr '\n' ' ')" = "$want" ] || return 1
	done
}

# resource_nodes RESOURCE [NODE]: print the names of the nodes that run the resource, as reported by
# NODE. The default is the first node on which Pacemaker is running.
resource_nodes() {
	local n=${2:-}
	[ -n "$n" ] || for n in $(seq "$RIG_N"); do ! service_pid pacemakerd "$n" > /dev/null || break; done
	node_exec "$n" timeout 10 crm_resource --resource "$1" --locate 2> /dev/null |
		sed -n 's/^resource .* is running on: \([^ ]*\).*/\1/p'
}

# resource_runs RESOURCE NODE [SEEN_BY]: succeed if the resource runs on NODE and nowhere else.
resource_runs() { [ "$(resource_nodes "$1" "${3:-$2}")" = "$(node_name "$2")" ]; }

# stonith_history NODE VICTIM: print Pacemaker's fencing history for VICTIM, as reported by NODE.
stonith_history() { node_exec "$1" timeout 10 stonith_admin --history "$(node_name "$2")" --verbose; }
