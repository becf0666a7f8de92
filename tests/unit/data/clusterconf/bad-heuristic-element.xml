<cluster name="c" config_version="1">
<quorumd label="l"><heuristic program="x"><x/></heuristic></quorumd>
</cluster>
