<cluster config_version="1"/>
