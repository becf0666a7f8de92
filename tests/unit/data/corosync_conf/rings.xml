<cluster name="rings" config_version="2">
  <cman port="6809" keyfile="/etc/corosync/authkey" expected_votes="8"/>
  <totem token="30000" consensus="36000">
    <interface ringnumber="1" mcastport="7000" bindnetaddr="198.51.100.0"/>
  </totem>
  <clusternodes>
    <clusternode name="n1" nodeid="1" votes="2"><altname name="m1"/><altname name="l1" port="7100"/></clusternode>
    <clusternode name="n2" nodeid="2" votes="2"><altname name="m2" port="7001" mcast="239.1.1.1"/></clusternode>
    <clusternode name="n3" nodeid="7" address="198.51.100.3"><altname name="m3"/></clusternode>
  </clusternodes>
  <quorumd label="l" votes="3" interval="0.5" tko="10"/>
</cluster>
