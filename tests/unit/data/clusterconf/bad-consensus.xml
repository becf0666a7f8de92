<cluster name="c" config_version="1">
<totem consensus="x"/>
</cluster>
