<cluster name="c" config_version="1">
<dlm log_debug="1"/><rm><service name="x"><ip address="1"/></service></rm><unknown><deep><er a="1"/></deep></unknown>
<clusternodes note="x"><clusternode name="a" nodeid="1" weight="1" color="red"/><!-- c --></clusternodes>
</cluster>
