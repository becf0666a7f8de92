<cluster name="c" config_version="1">
<quorumd device="sdb"/>
</cluster>
