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
          summary: "qdiskd does not run on {{ $labels.instance }}: systemctl status qdiskd"
      - alert: QuorumDiskMetricsOld
        expr: time() - node_textfile_mtime_seconds{file=~".*qdisk.prom"} > 300
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Nobody writes the metrics on {{ $labels.instance }}: systemctl status qdisk-metrics.timer"
      - alert: QuorumLost
        expr: ha_cluster_qdisk_quorate == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has no quorum, and runs no services: qdisk-tool status"
      - alert: QuorumAtRisk
        expr: >
          ha_cluster_qdisk_safe == 0 and ha_cluster_qdisk_quorate == 1
          and ha_cluster_qdisk_maintenance_seconds == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The cluster would not survive the next failure, as {{ $labels.instance }} sees it: qdisk-tool status"
      - alert: QuorumDiskProblem
        expr: ha_cluster_qdisk_problem{problem!~"corosync|quorum|next-failure|no-recovery"} == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has the problem {{ $labels.problem }}: qdisk-tool status"
      - alert: NodeFenced
        expr: increase(ha_cluster_qdisk_fence_operations_total{result="success"}[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has fenced a node: journalctl -u qdiskd -p warning"
      - alert: FencingFails
        expr: increase(ha_cluster_qdisk_fence_operations_total{result!="success"}[15m]) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot fence a dead node, whose services wait: qdisk-tool status"
      - alert: QuorumDiskSlow
        expr: >
          histogram_quantile(0.99, sum without (io) (rate(ha_cluster_qdisk_io_seconds_bucket[15m])))
          > on (instance) ha_cluster_qdisk_interval_seconds / 2
          unless on (instance) ha_cluster_qdisk_maintenance_seconds > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The quorum disk is slow on {{ $labels.instance }}, and will cost votes: qdisk-tool status -v"
