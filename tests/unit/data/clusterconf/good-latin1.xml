<?xml version="1.0" encoding="ISO-8859-1"?>
<cluster name="café" config_version="1"/>
