<cluster name="old" config_version="9">
  <cman cluster_id="77" hash_cluster_id="yes" shutdown_timeout="700"/>
  <totem secauth="0"/>
  <clusternodes>
    <clusternode name="n1" nodeid="1"/>
  </clusternodes>
</cluster>
