<cluster name="gone" config_version="9">
  <cman transport="udpb" broadcast="yes"
        ccsd_poll="1000" startup_config_timeout="0" max_queued="128" disallowed="0" upgrading="no"
        debug_mask="0" disable_openais="0" nodename="n1">
    <multicast addr="239.192.1.1"/>
    <altmulticast addr="239.192.1.2"/>
  </cman>
  <totem rrp_mode="passive" secauth="0" rrp_problem_count_timeout="2000" version="2" threads="2">
    <interface ringnumber="0" bindnetaddr="192.0.2.0" mcastaddr="239.1.1.1" broadcast="yes"/>
  </totem>
  <clusternodes>
    <clusternode name="n1" nodeid="1"/>
  </clusternodes>
  <rm/>
</cluster>
