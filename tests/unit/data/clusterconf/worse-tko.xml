<cluster name="c" config_version="1">
<quorumd label="l" tko="2"/>
</cluster>
