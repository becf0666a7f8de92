<cluster name="c" config_version="1">
<clusternodes><clusternode name="a" nodeid="1"><altname name="x"/><altname name="x"/><altname name="x"/><altname name="x"/><altname name="x"/><altname name="x"/><altname name="x"/><altname name="x"/></clusternode></clusternodes>
</cluster>
