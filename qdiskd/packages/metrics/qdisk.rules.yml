# SPDX-License-Identifier: BSD-3-Clause
# Prometheus alerting rules for the metrics of `qdisk-tool metrics`. Add this file to `rule_files`
# in the Prometheus configuration. Each summary ends with a command to run on the affected node.
groups:
  - name: qdisk
    rules:
      - alert: QuorumDiskDaemonDown
        expr: ha_cluster_qdisk_up == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "qdiskd does not respond on {{ $labels.instance }}. Run 'systemctl status qdiskd'."
      - alert: QuorumDiskMetricsOld
        expr: time() - node_textfile_mtime_seconds{file=~".*qdisk.prom"} > 300
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The quorum disk metrics of {{ $labels.instance }} are out of date. Run 'systemctl status qdisk-metrics.timer'."
      - alert: QuorumLost
        expr: ha_cluster_qdisk_quorate == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has no quorum. Run 'qdisk-tool status'."
      - alert: NodeAboutToBeFenced
        expr: ha_cluster_qdisk_problem{problem="timeout"} == 1
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} reports that a timeout threatens a node with fencing or a reset. Run 'qdisk-tool status'."
      - alert: FenceDeviceFalseSuccess
        expr: ha_cluster_qdisk_problem{problem="false-success"} == 1
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} reports that a node has outlived its fencing, so shared data is not protected. Run 'qdisk-tool status'."
      - alert: QuorumAtRisk
        expr: >
          ha_cluster_qdisk_safe == 0 and ha_cluster_qdisk_quorate == 1
          and ha_cluster_qdisk_maintenance_seconds == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} reports that the cluster may not survive the next failure. Run 'qdisk-tool status'."
      - alert: QuorumDiskProblem
        expr: ha_cluster_qdisk_problem{problem!~"corosync|timeout|quorum|false-success|next-failure|no-recovery"} == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "qdiskd on {{ $labels.instance }} reports the problem {{ $labels.problem }}. Run 'qdisk-tool status'."
      - alert: NodeFenced
        expr: increase(ha_cluster_qdisk_fence_operations_total{result="success"}[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has fenced a node. Run 'qdisk-tool why'."
      - alert: FencingFails
        expr: increase(ha_cluster_qdisk_fence_operations_total{result!="success"}[15m]) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has failed to fence a node, which may block the recovery of its services. Run 'qdisk-tool status'."
      - alert: QuorumDiskSlow
        expr: >
          histogram_quantile(0.99, sum without (io) (rate(ha_cluster_qdisk_io_seconds_bucket[15m])))
          > on (instance) ha_cluster_qdisk_interval_seconds / 2
          unless on (instance) ha_cluster_qdisk_maintenance_seconds > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The quorum disk latency on {{ $labels.instance }} exceeds half the heartbeat interval. Run 'qdisk-tool status -v'."
