<cluster name="c" config_version="1">
<logging logfile="log"/>
</cluster>
