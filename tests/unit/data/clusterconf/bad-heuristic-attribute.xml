<cluster name="c" config_version="1">
<quorumd label="l"><heuristic program="x" weight="1"/></quorumd>
</cluster>
