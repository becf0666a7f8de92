<cluster name="c" config_version="1">
<logging to_syslog="perhaps"/>
</cluster>
