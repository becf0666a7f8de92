<cluster name="c" config_version="1">
<cman expected_votes="0"/>
</cluster>
