<cluster name="c" config_version="1">
<cman two_node="1" expected_votes="1" port="5405" cluster_id="1" hash_cluster_id="no" shutdown_timeout="0" transport="UDP" ccsd_poll="9" keyfile="/k"><multicast addr="239.0.0.1"/></cman>
<totem rrp_mode="none" consensus="4800" vsftype="none"><interface ringnumber="0" mcastport="5405"/></totem>
<clusternodes>
<clusternode name="a" nodeid="1"/>
<clusternode name="b" nodeid="2"/>
</clusternodes>
</cluster>
