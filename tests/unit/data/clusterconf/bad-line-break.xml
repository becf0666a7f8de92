<cluster name="c" config_version="1">
<quorumd label="a&#10;b"/>
</cluster>
