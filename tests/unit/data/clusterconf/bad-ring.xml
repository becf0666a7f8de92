<cluster name="c" config_version="1">
<totem><interface ringnumber="8"/></totem>
</cluster>
