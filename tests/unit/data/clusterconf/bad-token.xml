<cluster name="c" config_version="1">
<totem token="10"/>
</cluster>
