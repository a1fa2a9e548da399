# Alert rules for the metrics of `novatui status --all -o prometheus`. They assume that it runs every five minutes.
groups:
  - name: novatui
    rules:
      - alert: NovatuiClusterDown
        expr: novatui_cluster_state{state="down"} == 1
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.etcd_cluster }} does not work. Run: novatui repair --cluster {{ $labels.etcd_cluster }}"
      - alert: NovatuiCriticalRisk
        expr: novatui_cluster_risks{severity="critical"} unless on (etcd_cluster) novatui_cluster_state{state="down"} == 1
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.etcd_cluster }} has the risk {{ $labels.id }}. Run: novatui status --cluster {{ $labels.etcd_cluster }}"
      - alert: NovatuiRisk
        expr: novatui_cluster_risks{severity="warning"}
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.etcd_cluster }} has the risk {{ $labels.id }}. Run: novatui status --cluster {{ $labels.etcd_cluster }}"
      - alert: NovatuiStatusStale
        expr: time() - novatui_cluster_checked_timestamp_seconds > 30 * 60 or absent(novatui_cluster_checked_timestamp_seconds)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "novatui status --all no longer writes its metrics."
