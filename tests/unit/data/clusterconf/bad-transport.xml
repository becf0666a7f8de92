<cluster name="c" config_version="1">
<cman transport="tcp"/>
</cluster>
