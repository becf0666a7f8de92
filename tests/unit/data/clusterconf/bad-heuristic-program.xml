<cluster name="c" config_version="1">
<quorumd label="l"><heuristic score="1"/></quorumd>
</cluster>
