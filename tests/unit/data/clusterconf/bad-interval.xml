<cluster name="c" config_version="1">
<quorumd label="l" interval="often"/>
</cluster>
