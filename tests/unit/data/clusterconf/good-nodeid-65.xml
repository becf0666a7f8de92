<cluster name="c" config_version="1">
<clusternodes><clusternode name="a" nodeid="65"/></clusternodes>
</cluster>
