<cluster name="c" config_version="1">
<quorumd label="l" tk0="5"/>
</cluster>
