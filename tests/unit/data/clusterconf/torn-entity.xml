<cluster name="&e;" config_version="1"/>
