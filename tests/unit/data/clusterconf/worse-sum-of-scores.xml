<cluster name="c" config_version="1">
<quorumd label="l"><heuristic program="a" score="65535"/>
<heuristic program="b" score="1"/></quorumd>
</cluster>
