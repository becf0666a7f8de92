<cluster name="c" config_version="1">
<cman port="70000"/>
</cluster>
