<cluster name="c" config_version="1">
<cman two_node="1" two_node="1"/>
</cluster>
