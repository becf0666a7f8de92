<cluster name="c" config_version="1">
<fencedevices><fencedevice name="d" agent="x"/>
<fencedevice name="d" agent="x"/></fencedevices>
</cluster>
