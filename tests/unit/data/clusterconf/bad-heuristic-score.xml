<cluster name="c" config_version="1">
<quorumd label="l"><heuristic program="x" score="0"/></quorumd>
</cluster>
