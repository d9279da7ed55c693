# Alert rules for Prometheus. Every node serves the whole cluster's metrics, so each rule drops the label `instance` and fires once.
# The label `cause` comes from the diagnosis; `weir job NAME` and `weir nodes` print the full message.
groups:
  - name: weir
    rules:
      - alert: WeirUnreachable
        expr: absent(weir_build_info)
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: No Weir node serves the cluster's metrics. The cluster is down, has no leader, or rejects the token.

      - alert: WeirJobFailed
        expr: max without (instance) (weir_job_health{level="failed"})
        labels: {severity: critical}
        annotations:
          summary: "Job {{ $labels.job_name }} has failed ({{ $labels.cause }})."

      # Drops `cause`, so that a change of cause does not restart the waiting period.
      - alert: WeirJobStuck
        expr: max without (instance, cause) (weir_job_health{level="stuck"})
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "Job {{ $labels.job_name }} is stuck; 'weir job' names the cause."

      - alert: WeirJobSlow
        expr: max without (instance) (weir_job_health{level="slow"})
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Job {{ $labels.job_name }} cannot keep up with its input ({{ $labels.cause }})."

      - alert: WeirJobAtRisk
        expr: max without (instance) (weir_job_health{level="warning"})
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Job {{ $labels.job_name }} needs attention ({{ $labels.cause }})."

      - alert: WeirJobLagging
        expr: max without (instance) (weir_job_lag_seconds) > 300
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Job {{ $labels.job_name }} lags by {{ $value | humanizeDuration }}."

      - alert: WeirCheckpointOld
        expr: max without (instance) (time() - weir_job_checkpoint_timestamp_seconds > 3 * weir_job_checkpoint_interval_seconds + 300)
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The latest checkpoint of job {{ $labels.job_name }} is {{ $value | humanizeDuration }} old."

      - alert: WeirBackupFailing
        expr: max without (instance) (weir_backup_failing) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: The cluster cannot write to its checkpoint directory; 'weir jobs' and the leader's log name the cause.

      - alert: WeirUploadLagging
        expr: max without (instance) (weir_job_upload_lag_seconds) > 600
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The uploaded checkpoint of job {{ $labels.job_name }} is {{ $value | humanizeDuration }} behind."

      # Full CPU usage is not a failure. A job that it slows down raises its own alert.
      - alert: WeirNodeProblem
        expr: max without (instance) (weir_node_problem{cause!="no_free_cores"})
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.node_name }} has a problem ({{ $labels.cause }})."

      # Each node reports the following about itself, also without a leader.
      - alert: WeirNodeWithoutLeader
        expr: max without (instance) (weir_local_has_leader) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Node {{ $labels.node_name }} reaches no leader; 'weir nodes --local' shows its view."

      - alert: WeirRaftFailed
        expr: max without (instance) (weir_local_raft_failed > 0 or weir_local_raft_pending_sync_seconds > 10)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Node {{ $labels.node_name }} cannot write its Raft log."

      - alert: WeirRaftSlow
        expr: max without (instance) (rate(weir_local_raft_sync_seconds_total[5m]) / rate(weir_local_raft_syncs_total[5m])) > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.node_name }} takes {{ $value | humanizeDuration }} to sync its Raft log."
