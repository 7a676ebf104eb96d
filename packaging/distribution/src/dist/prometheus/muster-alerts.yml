# Alert rules for Muster. Load with rule_files in prometheus.yml; check a changed copy with `promtool check rules`.
#
# They assume that every node's http.listener is scraped, and that each cluster has its own job. Controller metrics are
# read only from the active controller (muster_controller_active == 1). Every alert has a runbook in docs/runbooks/.
groups:
  - name: muster-safety
    rules:
      - alert: MusterOwnershipOverlap
        expr: increase(muster_ownership_overlap_total[1h]) > 0
        labels:
          severity: critical
        annotations:
          summary: "Broker {{ $labels.instance }} saw one of its partitions granted to another broker before it had released it"
          description: "Two brokers owned one partition at the same time. For leased resources this must never happen."
          runbook: docs/runbooks/MusterOwnershipOverlap.md
      - alert: MusterSeveralControllers
        expr: sum by (job) (muster_controller_active) > 1
        for: 30s
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} nodes of {{ $labels.job }} report that they are the controller"
          description: "A deposed controller cannot commit anything, but it should notice within seconds that it no longer leads."
          runbook: docs/runbooks/MusterSeveralControllers.md

  - name: muster-quorum
    rules:
      - alert: MusterNoController
        # When every node is down, there is no series to sum. A cluster then counts as 0 for a day, and after that for as long as it has targets.
        expr: (sum by (job) (muster_controller_active) or 0 * sum by (job) (last_over_time(muster_controller_active[1d])) or 0 * sum by (job) (up and on (job) last_over_time(ALERTS{alertname="MusterNoController"}[1d]))) < 1
        for: 15s
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.job }} has no controller"
          description: "Nothing can change or fail over. Brokers keep serving only while a majority of the voters renews their leases."
          runbook: docs/runbooks/MusterNoController.md
      - alert: MusterVoterBehind
        expr: max by (job) (muster_raft_high_watermark) - on (job) group_right muster_raft_high_watermark > 1000 or (max by (job) (muster_raft_high_watermark) - on (job) group_right muster_raft_high_watermark > 0 and changes(muster_raft_high_watermark[2m]) == 0)
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "Voter {{ $labels.instance }} is {{ $value }} log entries behind"
          description: "If another voter fails now, the quorum may stop until this one has caught up."
          runbook: docs/runbooks/MusterVoterBehind.md
      - alert: MusterElectionsOften
        expr: max by (job) (changes(muster_raft_epoch[15m])) > 4
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.job }} changed its epoch {{ $value }} times in 15 minutes"
          description: "The quorum keeps changing its leader. Typical causes are pauses, a slow disk, or packet loss between voters."
          runbook: docs/runbooks/MusterElectionsOften.md
      - alert: MusterCommitsSlow
        expr: rate(muster_commit_seconds_sum[5m]) / rate(muster_commit_seconds_count[5m]) > 0.1 or muster_commit_wait_seconds > 3
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Commits on {{ $labels.instance }} take {{ $value | humanizeDuration }}"
          description: "Slow commits delay failover, hand-overs and every other change."
          runbook: docs/runbooks/MusterCommitsSlow.md
      - alert: MusterDecisionsWait
        expr: muster_event_queue_size > 500
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} commands are queued on the controller {{ $labels.instance }}"
          description: "The controller receives commands faster than it can process them."
          runbook: docs/runbooks/MusterDecisionsWait.md

  - name: muster-brokers
    rules:
      - alert: MusterFencingHeld
        expr: muster_fencing_held == 1
        for: 5s
        labels:
          severity: warning
        annotations:
          summary: "Controller {{ $labels.instance }} has a fencing hold, because too many brokers failed at the same time"
          description: "Their partitions fail over if a healthy broker is left. New copies and automatic unclean elections wait until the other brokers are stable."
          runbook: docs/runbooks/MusterFencingHeld.md
      - alert: MusterBrokersUnreachable
        expr: muster_brokers_unreachable > 0 and on (job, instance) muster_controller_active == 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} brokers of {{ $labels.job }} are not reachable at their advertised address"
          description: "They are running, but if one dies, failover takes the session timeout. 'muster brokers list' shows them."
          runbook: docs/runbooks/MusterBrokersUnreachable.md
      - alert: MusterBrokersFenced
        # Departed brokers do not count.
        expr: (muster_brokers{state="fenced"} - ignoring (state) group_left muster_brokers_departed > 0 or muster_brokers{state="unfenced"} - ignoring (state) muster_brokers_up > 0) and on (job, instance) muster_controller_active == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} brokers of {{ $labels.job }} are {{ or $labels.state `silent` }}"
          description: "These brokers get no lease. They are down, unreachable, unhealthy, or fenced by an operator."
          runbook: docs/runbooks/MusterBrokersFenced.md
      - alert: MusterBrokersRefused
        # A rejected broker may exit, and the gauge then counts it for only a minute.
        expr: max_over_time(muster_brokers_refused[5m]) > 0 and on (job, instance) muster_controller_active == 1
        labels:
          severity: warning
        annotations:
          summary: "The controller of {{ $labels.job }} rejected the registration of {{ $value }} brokers"
          description: "They cannot join the cluster. Their logs have the reason."
          runbook: docs/runbooks/MusterBrokersRefused.md
      - alert: MusterFencingsOften
        expr: sum by (job) (increase(muster_fencings_total[15m])) > 5
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.job }} fenced brokers {{ $value | humanize }} times in 15 minutes"
          description: "Brokers are flapping: they repeatedly lose their sessions and rejoin, and their partitions move each time."
          runbook: docs/runbooks/MusterFencingsOften.md
      - alert: MusterLeasesLapse
        expr: increase(muster_agent_lease_lapses_total[10m]) > 0 or increase(muster_agent_lease_suspensions_total[10m]) > 0
        labels:
          severity: warning
        annotations:
          summary: "The lease of broker {{ $labels.instance }} expired while it owned partitions"
          description: "The broker stopped acting as their owner. Typical causes are a process pause, a network failure, or the loss of a majority of the voters."
          runbook: docs/runbooks/MusterLeasesLapse.md
      - alert: MusterLeaseRenewalsSlow
        expr: rate(muster_agent_heartbeat_confirmation_seconds_sum[5m]) / rate(muster_agent_heartbeat_confirmation_seconds_count[5m]) > 0.5
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Lease renewals on {{ $labels.instance }} take {{ $value | humanizeDuration }}"
          description: "Renewal latency shortens the remaining lease, so the broker tolerates only shorter outages."
          runbook: docs/runbooks/MusterLeaseRenewalsSlow.md
      - alert: MusterFeedBehind
        expr: muster_agent_feed_lag > 100
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "Broker {{ $labels.instance }} is {{ $value }} batches behind the metadata log"
          description: "It sends heartbeats but does not apply the log, so it will be fenced."
          runbook: docs/runbooks/MusterFeedBehind.md

  - name: muster-work
    rules:
      - alert: MusterPartitionsUnserved
        # If all of them are leaderless, only MusterPartitionsLeaderless fires.
        expr: muster_partitions{state="unserved"} > ignoring (state) muster_partitions{state="leaderless"} and on (job, instance) muster_controller_active == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} partitions of {{ $labels.job }} are not served"
          description: "Their leaders are failing, stuck or without a lease. 'muster partitions list --unserved' shows the errors."
          runbook: docs/runbooks/MusterPartitionsUnserved.md
      - alert: MusterPartitionsLeaderless
        expr: muster_partitions{state="leaderless"} > 0 and on (job, instance) muster_controller_active == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} partitions of {{ $labels.job }} have no leader"
          description: "These partitions are not served."
          runbook: docs/runbooks/MusterPartitionsLeaderless.md
      - alert: MusterPartitionsParked
        expr: muster_partitions{state="parked"} > 0 and on (job, instance) muster_controller_active == 1
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} partitions of {{ $labels.job }} are parked"
          description: "Several consecutive owners died while taking them over. An operator must release them."
          runbook: docs/runbooks/MusterPartitionsParked.md
      - alert: MusterHandOversWaiting
        expr: muster_partitions{state="waiting"} > 0 and on (job, instance) muster_controller_active == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} partitions of {{ $labels.job }} wait for the work of their old owner"
          description: "They are not served until a guarded action or a release ends. 'muster health' shows its age."
          runbook: docs/runbooks/MusterHandOversWaiting.md
      - alert: MusterPartitionsUnsettled
        expr: muster_partitions{state="unsettled"} > 0 and on (job, instance) muster_controller_active == 1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} partitions of {{ $labels.job }} have been in a hand-over or move for 15 minutes"
          description: "The moves do not complete, because a replica does not become ready or no broker can host it."
          runbook: docs/runbooks/MusterPartitionsUnsettled.md
      - alert: MusterReplicasNotReady
        expr: muster_partitions{state="not_ready"} > 0 and on (job, instance) muster_controller_active == 1
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} partitions of {{ $labels.job }} have a replica that is not ready"
          description: "They have fewer standby replicas for a failover than configured."
          runbook: docs/runbooks/MusterReplicasNotReady.md
      - alert: MusterUnderReplicated
        expr: muster_partitions{state="under_replicated"} > 0 and on (job, instance) muster_controller_active == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} partitions of {{ $labels.job }} are under-replicated"
          description: "A replica is down, lags or is not prepared, so they have fewer copies than configured."
          runbook: docs/runbooks/MusterUnderReplicated.md
      - alert: MusterBelowMinReady
        expr: muster_partitions{state="below_min_ready"} > 0 and on (job, instance) muster_controller_active == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} replicated partitions of {{ $labels.job }} have too few ready replicas"
          description: "Their leaders acknowledge no writes."
          runbook: docs/runbooks/MusterBelowMinReady.md
      - alert: MusterUncleanElection
        expr: sum by (job) (increase(muster_unclean_elections_total[1h])) > 0
        labels:
          severity: warning
        annotations:
          summary: "Partitions of {{ $labels.job }} had an unclean election within the last hour"
          description: "They continue from copies that may lack acknowledged writes."
          runbook: docs/runbooks/MusterUncleanElection.md
      - alert: MusterCallbacksHung
        expr: muster_agent_callbacks_hung > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} application callbacks on {{ $labels.instance }} are hung"
          description: "Their partitions are not served. A hand-over waits up to five minutes for them."
          runbook: docs/runbooks/MusterCallbacksHung.md
      - alert: MusterPartitionsWaiting
        expr: muster_agent_partitions_waiting > 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "The application on {{ $labels.instance }} responds \"not yet\" for {{ $value }} partitions"
          description: "The partitions that it should lead are not served. After five minutes, another broker is tried."
          runbook: docs/runbooks/MusterPartitionsWaiting.md
      - alert: MusterCallbacksFail
        expr: muster_agent_partitions_failing > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} partitions on {{ $labels.instance }} fail to prepare or to lead"
          description: "Application callbacks throw exceptions. They are retried."
          runbook: docs/runbooks/MusterCallbacksFail.md
      # By cluster, so that a move of the job does not start the wait again.
      - alert: MusterJobsFail
        expr: sum by (job) (muster_agent_jobs_failing) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} periodic jobs of {{ $labels.job }} are failing"
          description: "A run has thrown an exception, and none has succeeded since. It is not retried before it is next due."
          runbook: docs/runbooks/MusterJobsFail.md
      - alert: MusterJobsOverdue
        expr: max by (job, resource) (muster_agent_job_overdue_seconds) > 600
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "The periodic job {{ $labels.resource }} is overdue by {{ $value | humanizeDuration }}"
          description: "Its run has not started, or takes much longer than its schedule allows."
          runbook: docs/runbooks/MusterJobsOverdue.md

  - name: muster-certificates
    rules:
      - alert: MusterCertificateExpires
        expr: muster_certificate_expiring > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "The certificate of {{ $labels.instance }}, or its CA certificate, expires soon"
          description: "After it expires, the other nodes reject this node."
          runbook: docs/runbooks/MusterCertificateExpires.md
      - alert: MusterCertificateReloadFailed
        expr: muster_certificate_reload_failed > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} failed to reload its certificates"
          description: "The old certificates stay in use. With the new ones, the node would fail to start or be rejected by its peers. See its log for the cause."
          runbook: docs/runbooks/MusterCertificateReloadFailed.md

  - name: muster-nodes
    rules:
      - alert: MusterVotersDown
        expr: muster_raft_voters_down > 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} voters of {{ $labels.job }} are not responding"
          description: "The quorum is available, but tolerates fewer failures than intended."
          runbook: docs/runbooks/MusterVotersDown.md
      - alert: MusterQuorumAtRisk
        expr: muster_raft_voters_down > 0 and 2 * (muster_raft_voters - muster_raft_voters_down - 1) <= muster_raft_voters
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.job }} loses its quorum if one more voter fails"
          description: "Without a majority, no lease is renewed and all work that requires a lease stops."
          runbook: docs/runbooks/MusterQuorumAtRisk.md
      - alert: MusterLinksBroken
        expr: muster_lease_links_broken > 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} links between brokers and voters of {{ $labels.job }} are broken"
          description: "These brokers tolerate fewer voter failures than intended. 'muster health' names both ends."
          runbook: docs/runbooks/MusterLinksBroken.md
      - alert: MusterVoterReportsMissing
        expr: muster_lease_reports_missing > 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "Controller {{ $labels.instance }} receives no lease reports from {{ $value }} running voters"
          description: "Without reports from a majority of the voters, a silent broker cannot fail over."
          runbook: docs/runbooks/MusterVoterReportsMissing.md
      - alert: MusterNodeDown
        # The alert itself identifies the job once no node reports any more.
        expr: up == 0 and on (job) (last_over_time(muster_info[1h]) or last_over_time(ALERTS{alertname="MusterNodeDown"}[1d]))
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} of {{ $labels.job }} cannot be scraped"
          description: "The node is down or unreachable, and none of its own alerts can fire."
          runbook: docs/runbooks/MusterNodeDown.md
      - alert: MusterDiskFull
        expr: muster_disk_free_bytes / muster_disk_size_bytes < 0.1 and muster_disk_free_bytes < 5000000000
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has less than 10 % free disk space"
          description: "A voter exits if it cannot write its log."
          runbook: docs/runbooks/MusterDiskFull.md
      - alert: MusterMetadataQuota
        expr: muster_metadata_size_bytes / muster_metadata_quota_bytes > 0.8 and on (job, instance) muster_controller_active == 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "The metadata takes {{ $value | humanizePercentage }} of its quota"
          description: "At the quota, new resources, partitions, replicas and properties are rejected."
          runbook: docs/runbooks/MusterMetadataQuota.md
      - alert: MusterCheckpointQuota
        expr: muster_checkpoints_size_bytes / muster_checkpoints_quota_bytes > 0.8 and on (job, instance) muster_controller_active == 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "Checkpoints take {{ $value | humanizePercentage }} of their quota"
          description: "At the quota, a partition's first checkpoint and a larger one are rejected."
          runbook: docs/runbooks/MusterCheckpointQuota.md
      - alert: MusterCheckpointsRejected
        expr: sum by (job) (increase(muster_agent_saves_rejected_total[1h])) > 0
        labels:
          severity: warning
        annotations:
          summary: "Saves of checkpoints were rejected in the last hour"
          description: "The next owners of those partitions repeat the work since the last stored checkpoint."
          runbook: docs/runbooks/MusterCheckpointsRejected.md
