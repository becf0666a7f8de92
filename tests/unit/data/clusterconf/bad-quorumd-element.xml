<cluster name="c" config_version="1">
<quorumd label="l"><heuristics/></quorumd>
</cluster>
