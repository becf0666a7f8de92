<cluster name="c" config_version="1">
<clusternodes><clusternode name="a"/></clusternodes>
</cluster>
