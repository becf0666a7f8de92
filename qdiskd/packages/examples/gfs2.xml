<!-- DLM and GFS2 on every node; see qdisk-storage(7). Put in your own device. -->
<clone id="shared-clone">
 <meta_attributes id="shared-meta">
  <nvpair id="shared-interleave" name="interleave" value="true"/>
 </meta_attributes>
 <group id="shared">
  <primitive id="dlm" class="ocf" provider="pacemaker" type="controld">
   <operations>
    <op id="dlm-start" name="start" interval="0" timeout="90s"/>
    <op id="dlm-stop" name="stop" interval="0" timeout="100s"/>
    <op id="dlm-monitor" name="monitor" interval="60s" timeout="60s"
        on-fail="fence"/>
   </operations>
  </primitive>
  <primitive id="fs" class="ocf" provider="heartbeat" type="Filesystem">
   <instance_attributes id="fs-params">
    <nvpair id="fs-device" name="device" value="/dev/disk/by-id/DATA"/>
    <nvpair id="fs-directory" name="directory" value="/srv/shared"/>
    <nvpair id="fs-fstype" name="fstype" value="gfs2"/>
    <nvpair id="fs-options" name="options" value="norgrplvb"/>
   </instance_attributes>
   <operations>
    <op id="fs-start" name="start" interval="0" timeout="90s"/>
    <op id="fs-stop" name="stop" interval="0" timeout="100s"/>
    <op id="fs-monitor" name="monitor" interval="60s" timeout="60s"
        on-fail="fence"/>
   </operations>
  </primitive>
 </group>
</clone>
