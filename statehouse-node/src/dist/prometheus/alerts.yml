# Alert rules. Each says what is wrong and what to do; the names are explained in docs/monitoring.md.
# The job that collects from the nodes must be called statehouse, or nobody hears of a node that is down.
groups:
  - name: statehouse
    rules:
      - alert: StatehouseNodeDown
        expr: up{job="statehouse"} == 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} does not answer"
          action: "Start it. If its disk is lost: statehousectl cluster replace. One more down of three stops writes."
      - alert: StatehouseNoLeader
        # A node that only starts says NaN, which no sum survives.
        expr: absent(statehouse_raft_role{role="LEADER"} == 1)
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "No node leads: nothing can be written"
          action: "Start the members that are down; statehousectl doctor says what else is wrong."
      - alert: StatehouseNotReady
        expr: max by (instance, reason) (statehouse_not_ready{reason!~"STARTING|STOPPING"}) > 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} does not serve: {{ $labels.reason }}"
          action: "Its /readyz and statehousectl doctor say more; docs/operations.md has what to do for each reason."
      - alert: StatehouseStartHangs
        expr: max by (instance) (statehouse_not_ready{reason="STARTING"}) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has been starting for 10 minutes, or its start was refused"
          action: "Its log says what it waits for, or what to do. The cluster bears one failure less meanwhile."
      - alert: StatehouseElectionsRepeat
        expr: sum(increase(statehouse_raft_elections_total[10m])) > 5
        labels: { severity: warning }
        annotations:
          summary: "Leadership changes again and again"
          action: "Look for a slow disk or network: statehouse_raft_log_flush_recent_seconds, and election lines in the logs."
      - alert: StatehouseFollowerBehind
        expr: max by (member) (statehouse_raft_follower_lag_entries) > 10000
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.member }} is more than 10,000 log entries behind"
          action: "See whether it runs and is reachable; the cluster bears one failure less meanwhile."
      - alert: StatehouseApplyBehind
        expr: statehouse_apply_lag_entries > 10000
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} applies more slowly than the cluster commits"
          action: "Look at its processor and at statehouse_rocksdb_write_stopped."
      - alert: StatehouseDiskSlow
        expr: statehouse_raft_log_flush_recent_seconds{quantile="0.99"} > 0.5
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Forcing the log to {{ $labels.instance }}'s disk takes over half a second"
          action: "Look for other load on that disk; commits wait for a majority of disks."
      - alert: StatehouseDiskNearlyFull
        expr: statehouse_disk_free_bytes < 0.1 * statehouse_disk_total_bytes
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Less than 10 % is free on {{ $labels.instance }}'s disk"
          action: "Set a retention policy (statehousectl retention), or give the node a larger disk."
      - alert: StatehouseNoRoomForCompaction
        expr: statehouse_disk_total_bytes > 0 and statehouse_disk_free_bytes < statehouse_disk_reserve_bytes + statehouse_rocksdb_compaction_room_bytes
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has less free disk space than its largest compaction needs"
          action: "Give the node a larger disk, or delete data and set a retention policy now: reclaiming space takes a compaction too."
      - alert: StatehouseDiskFull
        expr: statehouse_disk_total_bytes > 0 and statehouse_disk_free_bytes < statehouse_disk_reserve_bytes
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} takes only deletes when it leads: less than the reserve is free"
          action: "Set a retention policy (statehousectl retention), or give the node a larger disk."
      - alert: StatehouseWritesStopped
        expr: statehouse_rocksdb_write_stopped > 0 or statehouse_rocksdb_delayed_write_bytes_per_second > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "RocksDB slows writes down on {{ $labels.instance }}"
          action: "Its disk does not keep up with compaction; look at statehouse_rocksdb_compaction_pending_bytes."
      - alert: StatehouseCallsFail
        expr: sum by (instance) (rate(statehouse_rpc_ended_total{status=~"INTERNAL|UNKNOWN|DATA_LOSS"}[5m])) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Calls fail on {{ $labels.instance }} by its own fault"
          action: "Its log has a line 'a call failed' with the trace of each."
      - alert: StatehouseOverloaded
        expr: sum by (instance) (rate(statehouse_rpc_ended_total{status="RESOURCE_EXHAUSTED"}[5m])) > 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} refuses calls because it is at a limit"
          action: "The errors name the limit; statehouse_calls_in_flight and statehouse_staged_bytes show how near it is."
      - alert: StatehouseQuotaNearlyFull
        expr: max by (namespace) (statehouse_namespace_bytes / statehouse_namespace_quota_bytes) > 0.9 or max by (namespace) (statehouse_namespace_agents / statehouse_namespace_quota_agents) > 0.9
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The namespace {{ $labels.namespace }} has taken more than 90 % of its quota"
          action: "Delete there what is not needed, or raise the quota: statehousectl quota set."
      - alert: StatehouseCertificateEnds
        expr: statehouse_certificate_end_timestamp_seconds - time() < 14 * 86400
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "A certificate of {{ $labels.instance }} ({{ $labels.setting }}) ends within 14 days, or the new one cannot be used"
          action: "Put a new one and its key in its place; the node takes them up by itself, or its log says why not."
