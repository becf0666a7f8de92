<cluster name="c" config_version="1">
<totem token="20000"/>
<cman/>
<logging><logging_daemon name="dlm_controld" debug="perhaps"/></logging>
</cluster>
