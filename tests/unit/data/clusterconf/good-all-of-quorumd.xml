<cluster name="c" config_version="1">
<quorumd interval="200ms" tko="8" tko_up="2" upgrade_wait="2" master_wait="3" votes="1" device="/dev/sdb" label="l" cman_label="n" min_score="1" reboot="yes" allow_kill="on" master_wins="0" paranoid="No" io_timeout="OFF" max_error_cycles="5" stop_cman="0" scheduler="rr" priority="1" status_file="-" fence="none" watchdog="/dev/watchdog" use_uptime="1" log_level="7" log_facility="local4">
<heuristic program="true" score="2" interval="0.5" tko="3" timeout="1"/>
</quorumd>
</cluster>
