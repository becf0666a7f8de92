<cluster name="c" config_version="1">
<logging syslog_priority="loud"/>
</cluster>
