<cluster name="c" config_version="one"/>
