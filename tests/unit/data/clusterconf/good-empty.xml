<cluster name="c" config_version="1">

</cluster>
