<cluster name="logging" config_version="4">
  <totem secauth="off" token="20000" token_retransmits_before_loss_const="20" join="60" fail_recv_const="2500"/>
  <logging to_syslog="yes" to_logfile="no" syslog_facility="daemon" syslog_priority="notice" debug="off">
    <logging_daemon name="corosync" logfile="/var/log/corosync.log" to_logfile="yes"/>
    <logging_daemon name="corosync" subsys="QUORUM" debug="on"/>
    <logging_daemon name="corosync" subsys="TOTEM" syslog_priority="error"/>
    <logging_daemon name="qdiskd" debug="on"/>
  </logging>
  <clusternodes>
    <clusternode name="n1" nodeid="1"/>
    <clusternode name="n2" nodeid="2"/>
    <clusternode name="n3" nodeid="3"/>
  </clusternodes>
  <quorumd device="/dev/mapper/qdisk" interval="1" tko="8"/>
</cluster>
