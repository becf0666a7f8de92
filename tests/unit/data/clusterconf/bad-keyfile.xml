<cluster name="c" config_version="1">
<totem keyfile="key"/>
</cluster>
