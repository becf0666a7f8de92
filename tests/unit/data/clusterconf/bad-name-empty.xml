<cluster name="" config_version="1"/>
