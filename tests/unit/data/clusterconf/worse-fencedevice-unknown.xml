<cluster name="c" config_version="1">
<clusternodes><clusternode name="a" nodeid="1"><fence><method name="1"><device name="d"/></method></fence></clusternode></clusternodes>
</cluster>
