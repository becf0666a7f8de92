<!-- PostgreSQL on a shared disk; see qdisk-setup(7). Put in your own device, address and version.
     The start has a long timeout because it includes the recovery after a failover. -->
<group id="db">
 <meta_attributes id="db-meta">
  <nvpair id="db-stickiness" name="resource-stickiness" value="100"/>
 </meta_attributes>
 <primitive id="db-files" class="ocf" provider="heartbeat" type="Filesystem">
  <instance_attributes id="db-files-params">
   <nvpair id="db-files-device" name="device" value="/dev/mapper/data"/>
   <nvpair id="db-files-directory" name="directory" value="/var/lib/db"/>
   <nvpair id="db-files-fstype" name="fstype" value="ext4"/>
  </instance_attributes>
  <operations>
   <op id="db-files-start" name="start" interval="0" timeout="60s"/>
   <op id="db-files-stop" name="stop" interval="0" timeout="60s"/>
   <op id="db-files-monitor" name="monitor" interval="20s" timeout="40s"/>
  </operations>
 </primitive>
 <primitive id="db-address" class="ocf" provider="heartbeat" type="IPaddr2">
  <instance_attributes id="db-address-params">
   <nvpair id="db-address-ip" name="ip" value="192.0.2.100"/>
  </instance_attributes>
  <operations>
   <op id="db-address-monitor" name="monitor" interval="10s" timeout="20s"/>
  </operations>
 </primitive>
 <primitive id="db-server" class="ocf" provider="heartbeat" type="pgsql">
  <instance_attributes id="db-server-params">
   <nvpair id="db-server-pgctl" name="pgctl" value="/usr/lib/postgresql/15/bin/pg_ctl"/>
   <nvpair id="db-server-pgdata" name="pgdata" value="/var/lib/db/data"/>
   <nvpair id="db-server-socketdir" name="socketdir" value="/var/run/postgresql"/>
   <nvpair id="db-server-listen" name="start_opt" value="-h 192.0.2.100"/>
   <nvpair id="db-server-logfile" name="logfile" value="/var/log/postgresql/db.log"/>
  </instance_attributes>
  <operations>
   <op id="db-server-start" name="start" interval="0" timeout="600s"/>
   <op id="db-server-stop" name="stop" interval="0" timeout="120s"/>
   <op id="db-server-monitor" name="monitor" interval="30s" timeout="30s"/>
  </operations>
 </primitive>
</group>
