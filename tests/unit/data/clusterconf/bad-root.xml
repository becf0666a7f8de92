<clusters name="c" config_version="1"/>
