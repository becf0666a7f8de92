<cluster name="c" config_version="1">
<quorumd label="l" interval="61"/>
</cluster>
