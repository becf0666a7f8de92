<cluster name="c" config_version="1">
<cman two_node="maybe"/>
</cluster>
