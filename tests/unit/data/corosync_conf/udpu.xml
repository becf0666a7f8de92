<cluster name="udpu" config_version="3">
  <cman transport="udpu" port="6809"/>
  <totem secauth="on" token="20000"/>
  <clusternodes>
    <clusternode name="n1" nodeid="1"><altname name="m1"/></clusternode>
    <clusternode name="n2" nodeid="2"><altname name="m2"/></clusternode>
    <clusternode name="n3" nodeid="3" votes="0"><altname name="m3"/></clusternode>
  </clusternodes>
</cluster>
