# shellcheck shell=bash
# SPDX-License-Identifier: BSD-3-Clause
# scheduler.sh: ask Pacemaker's scheduler whether an edit of a CIB file would interrupt a service.

xml_values() { "$RIG_BUILD/qdisk-setup-helper" xpath "$@"; }

# scheduler_run CIB [OPTION...]: write the planned actions to CIB.graph.
scheduler_run() {
	CIB_shadow_dir=${1%/*} crm_simulate --xml-file "$1" --run \
		--save-graph "$1.graph" "${@:2}" > "$1.log" 2>&1 ||
		{ sed 's/^/# /' "$1.log" >&2; return 1; }
}

# interruptions CIB: print "ACTION NODE" for each interruption of a resource that is no fence
# device. A move and a restart each include a stop.
interruptions() {
	local action="//action_set/rsc_op[@operation='stop' or @operation='demote']"
	action+="[primitive/@class!='stonith']"
	scheduler_run "$1" || return 1
	paste -d ' ' <(xml_values "$1.graph" "$action/@operation_key") \
		<(xml_values "$1.graph" "$action/@on_node") | sort
}

# Add a service that runs on every node, because many CIBs of the tests have only fence devices.
witness_add() {
	CIB_file=$1 cibadmin --create --scope resources --xml-text '<clone id="witnesses">
		<primitive id="witness" class="ocf" provider="pacemaker" type="Dummy"/></clone>'
}

# simulated_start CIB RESULT: start all nodes and resources. crm_simulate does not record an
# unfencing, and without that record the scheduler would restart the services even without an edit.
simulated_start() {
	local id digests up
	mapfile -t up < <(xml_values "$1" //nodes/node/@uname)
	scheduler_run "$1" "${up[@]/#/--node-up=}" --simulate --save-output "$2" || return 1
	for id in $(xml_values "$1.graph" "//*[*/@CRM_meta_stonith_action='on']/@on_node_uuid"); do
		digests=$(xml_values "$1.graph" "//*[@on_node_uuid='$id']/*/@CRM_meta_digests_all")
		CIB_file=$2 cibadmin --modify --scope status --xml-text "<node_state id='$id'>
			<transient_attributes id='$id'><instance_attributes id='status-$id'>
			<nvpair id='unfenced-$id' name='#node-unfenced' value='1'/>
			<nvpair id='digests-$id' name='#digests-all' value='$digests'/>
			</instance_attributes></transient_attributes></node_state>" || return 1
	done
}

# edit_disturbs_no_service DIR OLD NEW: start a simulated cluster with the CIB OLD, and fail if NEW
# causes an interruption that OLD does not. DIR receives the working files.
edit_disturbs_no_service() {
	local dir=$1
	mkdir -p "$dir" && cat "$2" > "$dir/old" && cat "$3" > "$dir/new" &&
		sed -i 's/<cib /&have-quorum="1" /' "$dir/old" "$dir/new" &&
		witness_add "$dir/old" && witness_add "$dir/new" &&
		simulated_start "$dir/old" "$dir/running" &&
		interruptions "$dir/running" > "$dir/before" || return 1
	{
		sed '/<\/configuration>/q' "$dir/new"
		sed '1,/<\/configuration>/d' "$dir/running"
	} > "$dir/edited"
	interruptions "$dir/edited" > "$dir/after" || return 1
	! comm -13 "$dir/before" "$dir/after" | sed 's/^/# the edit of the CIB causes /' | grep .
}
