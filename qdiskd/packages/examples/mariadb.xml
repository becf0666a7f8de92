<!-- MariaDB with a replica; see qdisk-setup(7). Put in your own address and password. Before it is
     promoted, a replica applies its backlog during a notification, so the timeout of "notify" must exceed
     the longest lag. -->
<configuration>
 <resources>
  <clone id="db">
   <meta_attributes id="db-meta">
    <nvpair id="db-promotable" name="promotable" value="true"/>
    <nvpair id="db-notify" name="notify" value="true"/>
   </meta_attributes>
   <primitive id="db-server" class="ocf" provider="heartbeat" type="mysql">
    <meta_attributes id="db-server-meta">
     <nvpair id="db-server-threshold" name="migration-threshold" value="1"/>
    </meta_attributes>
    <instance_attributes id="db-server-params">
     <nvpair id="db-server-binary" name="binary" value="/usr/sbin/mariadbd"/>
     <nvpair id="db-server-client" name="client_binary" value="mariadb"/>
     <nvpair id="db-server-user" name="replication_user" value="replica"/>
     <nvpair id="db-server-password" name="replication_passwd" value="secret"/>
    </instance_attributes>
    <operations>
     <op id="db-server-start" name="start" interval="0" timeout="600s"/>
     <op id="db-server-stop" name="stop" interval="0" timeout="120s"/>
     <op id="db-server-promote" name="promote" interval="0" timeout="120s"/>
     <op id="db-server-demote" name="demote" interval="0" timeout="120s"/>
     <op id="db-server-notify" name="notify" interval="0" timeout="600s"/>
     <op id="db-server-monitor" name="monitor" interval="6s" timeout="60s" role="Unpromoted"/>
     <op id="db-server-monitor-primary" name="monitor" interval="5s" timeout="60s" role="Promoted"/>
    </operations>
   </primitive>
  </clone>
  <primitive id="db-address" class="ocf" provider="heartbeat" type="IPaddr2">
   <instance_attributes id="db-address-params">
    <nvpair id="db-address-ip" name="ip" value="192.0.2.100"/>
   </instance_attributes>
   <operations>
    <op id="db-address-monitor" name="monitor" interval="10s" timeout="20s"/>
   </operations>
  </primitive>
 </resources>
 <constraints>
  <rsc_colocation id="db-with" rsc="db-address" with-rsc="db" with-rsc-role="Promoted" score="INFINITY"/>
  <rsc_order id="db-after" first="db" first-action="promote" then="db-address" then-action="start"/>
 </constraints>
</configuration>
