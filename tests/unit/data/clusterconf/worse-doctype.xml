<!DOCTYPE cluster>
<cluster name="c" config_version="1"/>
