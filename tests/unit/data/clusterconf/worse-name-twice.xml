<cluster name="c" config_version="1">
<clusternodes><clusternode name="a" nodeid="1"/>
<clusternode name="a" nodeid="2"/></clusternodes>
</cluster>
