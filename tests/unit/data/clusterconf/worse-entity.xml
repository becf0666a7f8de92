<!DOCTYPE cluster [<!ENTITY e "c">]>
<cluster name="&e;" config_version="1"/>
