<?xml version="1.0"?>
<cluster name="mycluster" config_version="5">
  <cman expected_votes="3" two_node="0" quorum_dev_poll="21000"/>
  <totem token="21000"/>
  <clusternodes>
    <clusternode name="n1" nodeid="1" votes="1"/>
    <clusternode name="n2" nodeid="2" votes="1"/>
  </clusternodes>
  <quorumd interval="1" tko="10" votes="1" label="myQDisk" min_score="1">
    <heuristic program="ping -c1 -w1 192.0.2.254" score="1" interval="2" tko="4"/>
  </quorumd>
</cluster>
