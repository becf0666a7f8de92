<cluster name="c" config_version="1">
<clusternodes><clusternode name="a" nodeid="1"><altname name="a2" port="5000" mcast="x"/><fence><method name="1"><device name="d" port="1" anything="goes"/></method></fence><unfence><device name="d" action="on"/></unfence></clusternode></clusternodes>
<fencedevices><fencedevice name="d" agent="fence_x" ip="192.0.2.1"/></fencedevices>
<fence_daemon post_join_delay="3" post_fail_delay="-1" clean_start="0"/>
</cluster>
