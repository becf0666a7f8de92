<cluster name="c" config_version="1">
<fencedevices><fencedevice name="d"/></fencedevices>
</cluster>
