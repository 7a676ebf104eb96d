rule_files:
  - ../../../../packaging/distribution/src/dist/prometheus/muster-alerts.yml
evaluation_interval: 5s
tests:
  - name: a quiet cluster raises nothing
    interval: 5s
    input_series:
      - {series: 'muster_controller_active{job="a",instance="1"}', values: '1x400'}
      - {series: 'muster_controller_active{job="a",instance="2"}', values: '0x400'}
      - {series: 'muster_ownership_overlap_total{job="a",instance="1"}', values: '0x400'}
      - {series: 'muster_partitions{job="a",instance="1",state="leaderless"}', values: '0x400'}
      - {series: 'muster_raft_high_watermark{job="a",instance="1"}', values: '5000x400'}
      - {series: 'muster_raft_high_watermark{job="a",instance="2"}', values: '4990x10 5000x390'}
    alert_rule_test:
      - {eval_time: 20m, alertname: MusterNoController, exp_alerts: []}
      - {eval_time: 20m, alertname: MusterSeveralControllers, exp_alerts: []}
      - {eval_time: 20m, alertname: MusterOwnershipOverlap, exp_alerts: []}
      - {eval_time: 20m, alertname: MusterPartitionsLeaderless, exp_alerts: []}
      - {eval_time: 20m, alertname: MusterVoterBehind, exp_alerts: []}
  - name: an unclean election alerts for an hour
    interval: 1m
    input_series:
      - {series: 'muster_unclean_elections_total{job="a",instance="1"}', values: '0x5 3x80'}
    promql_expr_test:
      - {expr: 'ALERTS{alertname="MusterUncleanElection",alertstate="firing"}', eval_time: 4m, exp_samples: []}
      - {expr: 'ALERTS{alertname="MusterUncleanElection",alertstate="firing"}', eval_time: 60m, exp_samples: [{labels: 'ALERTS{alertname="MusterUncleanElection",alertstate="firing",job="a",severity="warning"}', value: 1}]}
      - {expr: 'ALERTS{alertname="MusterUncleanElection",alertstate="firing"}', eval_time: 70m, exp_samples: []}
  - name: one of two clusters has no controller
    interval: 5s
    input_series:
      - {series: 'muster_controller_active{job="a",instance="1"}', values: '1x100'}
      - {series: 'muster_controller_active{job="b",instance="2"}', values: '0x100'}
    promql_expr_test:
      - {expr: 'ALERTS{alertname="MusterNoController",alertstate="firing"}', eval_time: 1m, exp_samples: [{labels: 'ALERTS{alertname="MusterNoController",alertstate="firing",job="b",severity="critical"}', value: 1}]}
  - name: all nodes of one of two clusters are down
    interval: 5s
    input_series:
      - {series: 'muster_controller_active{job="a",instance="1"}', values: '1x100'}
      - {series: 'muster_controller_active{job="b",instance="2"}', values: '1x20 stale'}
      - {series: 'muster_controller_active{job="b",instance="3"}', values: '0x20 stale'}
    promql_expr_test:
      - {expr: 'ALERTS{alertname="MusterNoController",alertstate="firing"}', eval_time: 100s, exp_samples: []}
      - {expr: 'ALERTS{alertname="MusterNoController",alertstate="firing"}', eval_time: 3m, exp_samples: [{labels: 'ALERTS{alertname="MusterNoController",alertstate="firing",job="b",severity="critical"}', value: 1}]}
  - name: an outage of all nodes alerts until they return
    interval: 1m
    input_series:
      - {series: 'up{job="a",instance="1"}', values: '1x2 0x70 1x10'}
      - {series: 'muster_info{job="a",instance="1"}', values: '1x2 stale _x70 1x10'}
      - {series: 'muster_controller_active{job="a",instance="1"}', values: '1x2 stale _x70 1x10'}
      - {series: 'up{job="not-muster",instance="1"}', values: '0x90'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 70m, exp_samples: [{labels: '{alertname="MusterNoController"}', value: 1}, {labels: '{alertname="MusterNodeDown"}', value: 1}]}
      - {expr: 'ALERTS', eval_time: 80m, exp_samples: []}
  - name: what a follower's image shows counts only on the controller
    interval: 5s
    input_series:
      - {series: 'muster_controller_active{job="a",instance="1"}', values: '1x100'}
      - {series: 'muster_controller_active{job="a",instance="2"}', values: '0x100'}
      - {series: 'muster_partitions{job="a",instance="1",state="leaderless"}', values: '3x100'}
      - {series: 'muster_partitions{job="a",instance="2",state="leaderless"}', values: '3x100'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="MusterPartitionsLeaderless",alertstate="firing"})', eval_time: 2m, exp_samples: [{labels: '{}', value: 1}]}
  - name: refused writes alert before a missing follower does
    interval: 5s
    input_series:
      - {series: 'muster_controller_active{job="a",instance="1"}', values: '1x100'}
      - {series: 'muster_partitions{job="a",instance="1",state="under_replicated"}', values: '3x100'}
      - {series: 'muster_partitions{job="a",instance="1",state="below_min_ready"}', values: '1x100'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 2m, exp_samples: [{labels: '{alertname="MusterBelowMinReady"}', value: 1}]}
      - {expr: 'count(ALERTS{alertname="MusterUnderReplicated",alertstate="firing"})', eval_time: 6m, exp_samples: [{labels: '{}', value: 1}]}
  - name: one overlap is enough
    interval: 5s
    input_series:
      - {series: 'muster_ownership_overlap_total{job="a",instance="1"}', values: '0x10 1x100'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="MusterOwnershipOverlap",alertstate="firing"})', eval_time: 2m, exp_samples: [{labels: '{}', value: 1}]}
  - name: a voter that lags
    interval: 5s
    input_series:
      - {series: 'muster_raft_high_watermark{job="a",instance="1"}', values: '0+100x100'}
      - {series: 'muster_raft_high_watermark{job="a",instance="2"}', values: '0x100'}
    promql_expr_test:
      - {expr: 'ALERTS{alertname="MusterVoterBehind",alertstate="firing"}', eval_time: 5m, exp_samples: [{labels: 'ALERTS{alertname="MusterVoterBehind",alertstate="firing",job="a",instance="2",severity="warning"}', value: 1}]}
  - name: a voter that is stuck in a quiet cluster
    interval: 5s
    input_series:
      - {series: 'muster_raft_high_watermark{job="a",instance="1"}', values: '12x100'}
      - {series: 'muster_raft_high_watermark{job="a",instance="2"}', values: '10x100'}
      - {series: 'muster_raft_high_watermark{job="busy",instance="3"}', values: '12+5x100'}
      - {series: 'muster_raft_high_watermark{job="busy",instance="4"}', values: '10+5x100'}
    promql_expr_test:
      - {expr: 'count by (instance) (ALERTS{alertname="MusterVoterBehind",alertstate="firing"})', eval_time: 5m, exp_samples: [{labels: '{instance="2"}', value: 1}]}
  - name: dead voters
    interval: 5s
    input_series:
      - {series: 'muster_raft_voters{job="0of1",instance="1"}', values: '1x100'}
      - {series: 'muster_raft_voters_down{job="0of1",instance="1"}', values: '0x100'}
      - {series: 'muster_raft_voters{job="1of3",instance="1"}', values: '3x100'}
      - {series: 'muster_raft_voters_down{job="1of3",instance="1"}', values: '1x100'}
      - {series: 'muster_raft_voters{job="1of5",instance="1"}', values: '5x100'}
      - {series: 'muster_raft_voters_down{job="1of5",instance="1"}', values: '1x100'}
      - {series: 'muster_raft_voters{job="2of5",instance="1"}', values: '5x100'}
      - {series: 'muster_raft_voters_down{job="2of5",instance="1"}', values: '2x100'}
    promql_expr_test:
      - {expr: 'count by (job) (ALERTS{alertname="MusterVotersDown",alertstate="firing"})', eval_time: 6m, exp_samples: [{labels: '{job="1of3"}', value: 1}, {labels: '{job="1of5"}', value: 1}, {labels: '{job="2of5"}', value: 1}]}
      - {expr: 'count by (job) (ALERTS{alertname="MusterQuorumAtRisk",alertstate="firing"})', eval_time: 6m, exp_samples: [{labels: '{job="1of3"}', value: 1}, {labels: '{job="2of5"}', value: 1}]}
  - name: a node that has vanished, and a full disk
    interval: 5s
    input_series:
      - {series: 'muster_info{job="a",instance="1"}', values: '1x100'}
      - {series: 'up{job="a",instance="1"}', values: '1x100'}
      - {series: 'up{job="a",instance="2"}', values: '0x100'}
      - {series: 'up{job="not-muster",instance="1"}', values: '0x100'}
      - {series: 'muster_disk_free_bytes{job="a",instance="1"}', values: '9x100'}
      - {series: 'muster_disk_size_bytes{job="a",instance="1"}', values: '100x100'}
      - {series: 'muster_disk_free_bytes{job="b",instance="1"}', values: '11x100'}
      - {series: 'muster_disk_size_bytes{job="b",instance="1"}', values: '100x100'}
    promql_expr_test:
      - {expr: 'count by (job) (ALERTS{alertname="MusterNodeDown",alertstate="firing"})', eval_time: 6m, exp_samples: [{labels: '{job="a"}', value: 1}]}
      - {expr: 'count by (job) (ALERTS{alertname="MusterDiskFull",alertstate="firing"})', eval_time: 6m, exp_samples: [{labels: '{job="a"}', value: 1}]}
  - name: metadata near its quota
    interval: 5s
    input_series:
      - {series: 'muster_controller_active{job="full",instance="1"}', values: '1x40'}
      - {series: 'muster_metadata_size_bytes{job="full",instance="1"}', values: '81x40'}
      - {series: 'muster_metadata_quota_bytes{job="full",instance="1"}', values: '100x40'}
      - {series: 'muster_controller_active{job="roomy",instance="1"}', values: '1x40'}
      - {series: 'muster_metadata_size_bytes{job="roomy",instance="1"}', values: '79x40'}
      - {series: 'muster_metadata_quota_bytes{job="roomy",instance="1"}', values: '100x40'}
      - {series: 'muster_controller_active{job="follower",instance="1"}', values: '0x40'}
      - {series: 'muster_metadata_size_bytes{job="follower",instance="1"}', values: '81x40'}
      - {series: 'muster_metadata_quota_bytes{job="follower",instance="1"}', values: '100x40'}
    promql_expr_test:
      - {expr: 'count by (job) (ALERTS{alertname="MusterMetadataQuota",alertstate="firing"})', eval_time: 2m, exp_samples: [{labels: '{job="full"}', value: 1}]}
  - name: checkpoints near their quota
    interval: 5s
    input_series:
      - {series: 'muster_controller_active{job="full",instance="1"}', values: '1x40'}
      - {series: 'muster_checkpoints_size_bytes{job="full",instance="1"}', values: '81x40'}
      - {series: 'muster_checkpoints_quota_bytes{job="full",instance="1"}', values: '100x40'}
      - {series: 'muster_controller_active{job="roomy",instance="1"}', values: '1x40'}
      - {series: 'muster_checkpoints_size_bytes{job="roomy",instance="1"}', values: '79x40'}
      - {series: 'muster_checkpoints_quota_bytes{job="roomy",instance="1"}', values: '100x40'}
      - {series: 'muster_controller_active{job="follower",instance="1"}', values: '0x40'}
      - {series: 'muster_checkpoints_size_bytes{job="follower",instance="1"}', values: '81x40'}
      - {series: 'muster_checkpoints_quota_bytes{job="follower",instance="1"}', values: '100x40'}
    promql_expr_test:
      - {expr: 'count by (job) (ALERTS{alertname="MusterCheckpointQuota",alertstate="firing"})', eval_time: 2m, exp_samples: [{labels: '{job="full"}', value: 1}]}
  - name: a failing job is one alert while it moves, and only a job that stays overdue is another
    interval: 1m
    input_series:
      - {series: 'muster_agent_jobs_failing{job="a",instance="1"}', values: '1 1 1 0 0 0'}
      - {series: 'muster_agent_jobs_failing{job="a",instance="2"}', values: '0 0 0 1 1 0'}
      - {series: 'muster_agent_job_overdue_seconds{job="a",instance="1",resource="hung"}', values: '0+60x20'}
      - {series: 'muster_agent_job_overdue_seconds{job="a",instance="1",resource="made-up"}', values: '0x11 90000 0x8'}
    promql_expr_test:
      - {expr: 'count by (job) (ALERTS{alertname="MusterJobsFail",alertstate="firing"})', eval_time: 3m, exp_samples: [{labels: '{job="a"}', value: 1}]}
      - {expr: 'ALERTS{alertname="MusterJobsFail"}', eval_time: 5m, exp_samples: []}
      - {expr: 'ALERTS{alertname="MusterJobsOverdue"}', eval_time: 10m, exp_samples: []}
      - {expr: 'count by (resource) (ALERTS{alertname="MusterJobsOverdue",alertstate="firing"})', eval_time: 12m, exp_samples: [{labels: '{resource="hung"}', value: 1}]}
  - name: rejected saves raise one alert for an hour
    interval: 1m
    input_series:
      - {series: 'muster_agent_saves_rejected_total{job="a",instance="1"}', values: '0x5 1x80'}
      - {series: 'muster_agent_saves_rejected_total{job="a",instance="2"}', values: '0x5 7x80'}
      - {series: 'muster_agent_saves_rejected_total{job="restarted",instance="1"}', values: '3x5 0x80'}
    promql_expr_test:
      - {expr: 'ALERTS{alertname="MusterCheckpointsRejected",alertstate="firing"}', eval_time: 4m, exp_samples: []}
      - {expr: 'count by (job) (ALERTS{alertname="MusterCheckpointsRejected",alertstate="firing"})', eval_time: 60m, exp_samples: [{labels: '{job="a"}', value: 1}]}
      - {expr: 'ALERTS{alertname="MusterCheckpointsRejected",alertstate="firing"}', eval_time: 70m, exp_samples: []}
  - name: partitions that have a leader and are not served
    interval: 5s
    input_series:
      - {series: 'muster_controller_active{job="failing",instance="1"}', values: '1x40'}
      - {series: 'muster_partitions{job="failing",instance="1",state="unserved"}', values: '12x40'}
      - {series: 'muster_partitions{job="failing",instance="1",state="leaderless"}', values: '0x40'}
      - {series: 'muster_controller_active{job="leaderless",instance="1"}', values: '1x40'}
      - {series: 'muster_partitions{job="leaderless",instance="1",state="unserved"}', values: '3x40'}
      - {series: 'muster_partitions{job="leaderless",instance="1",state="leaderless"}', values: '3x40'}
      - {series: 'muster_controller_active{job="brief",instance="1"}', values: '1x40'}
      - {series: 'muster_partitions{job="brief",instance="1",state="unserved"}', values: '0x20 5x20'}
      - {series: 'muster_partitions{job="brief",instance="1",state="leaderless"}', values: '0x40'}
      - {series: 'muster_controller_active{job="follower",instance="1"}', values: '0x40'}
      - {series: 'muster_partitions{job="follower",instance="1",state="unserved"}', values: '12x40'}
      - {series: 'muster_partitions{job="follower",instance="1",state="leaderless"}', values: '0x40'}
    promql_expr_test:
      - {expr: 'count by (job) (ALERTS{alertname="MusterPartitionsUnserved",alertstate="firing"})', eval_time: 2m, exp_samples: [{labels: '{job="failing"}', value: 1}]}
  - name: silent and fenced brokers
    interval: 5s
    input_series:
      - {series: 'muster_controller_active{job="silent",instance="1"}', values: '1x80'}
      - {series: 'muster_brokers{job="silent",instance="1",state="fenced"}', values: '0x80'}
      - {series: 'muster_brokers{job="silent",instance="1",state="unfenced"}', values: '6x80'}
      - {series: 'muster_brokers_up{job="silent",instance="1"}', values: '2x80'}
      - {series: 'muster_controller_active{job="fenced",instance="1"}', values: '1x80'}
      - {series: 'muster_brokers{job="fenced",instance="1",state="fenced"}', values: '1x80'}
      - {series: 'muster_brokers{job="fenced",instance="1",state="unfenced"}', values: '6x80'}
      - {series: 'muster_brokers_up{job="fenced",instance="1"}', values: '6x80'}
      - {series: 'muster_brokers_departed{job="fenced",instance="1"}', values: '0x80'}
      - {series: 'muster_controller_active{job="scaled-down",instance="1"}', values: '1x80'}
      - {series: 'muster_brokers{job="scaled-down",instance="1",state="fenced"}', values: '2x80'}
      - {series: 'muster_brokers_departed{job="scaled-down",instance="1"}', values: '2x80'}
      - {series: 'muster_controller_active{job="healthy",instance="1"}', values: '1x80'}
      - {series: 'muster_brokers{job="healthy",instance="1",state="fenced"}', values: '0x80'}
      - {series: 'muster_brokers{job="healthy",instance="1",state="unfenced"}', values: '6x80'}
      - {series: 'muster_brokers_up{job="healthy",instance="1"}', values: '6x80'}
      - {series: 'muster_controller_active{job="follower",instance="1"}', values: '0x80'}
      - {series: 'muster_brokers{job="follower",instance="1",state="fenced"}', values: '0x80'}
      - {series: 'muster_brokers{job="follower",instance="1",state="unfenced"}', values: '6x80'}
      - {series: 'muster_brokers_up{job="follower",instance="1"}', values: '0x80'}
    promql_expr_test:
      - {expr: 'count by (job) (ALERTS{alertname="MusterBrokersFenced",alertstate="firing"})', eval_time: 6m, exp_samples: [{labels: '{job="silent"}', value: 1}, {labels: '{job="fenced"}', value: 1}]}
    alert_rule_test:
      - eval_time: 6m
        alertname: MusterBrokersFenced
        exp_alerts:
          - exp_labels: {job: silent, instance: '1', severity: warning}
            exp_annotations:
              summary: 4 brokers of silent are silent
              description: These brokers get no lease. They are down, unreachable, unhealthy, or fenced by an operator.
              runbook: docs/runbooks/MusterBrokersFenced.md
          - exp_labels: {job: fenced, instance: '1', severity: warning, state: fenced}
            exp_annotations:
              summary: 1 brokers of fenced are fenced
              description: These brokers get no lease. They are down, unreachable, unhealthy, or fenced by an operator.
              runbook: docs/runbooks/MusterBrokersFenced.md
  - name: a broker that is rejected once
    interval: 5s
    input_series:
      - {series: 'muster_controller_active{job="a",instance="1"}', values: '1x100'}
      - {series: 'muster_brokers_refused{job="a",instance="1"}', values: '1x12 0x88'}
    promql_expr_test:
      - {expr: 'count by (job) (ALERTS{alertname="MusterBrokersRefused",alertstate="firing"})', eval_time: 4m, exp_samples: [{labels: '{job="a"}', value: 1}]}
      - {expr: 'count by (job) (ALERTS{alertname="MusterBrokersRefused",alertstate="firing"})', eval_time: 7m, exp_samples: []}
  - name: faults between running nodes, and a voter that merely restarts
    interval: 5s
    input_series:
      - {series: 'muster_lease_links_broken{job="broken",instance="1"}', values: '1x60'}
      - {series: 'muster_lease_reports_missing{job="broken",instance="1"}', values: '1x60'}
      - {series: 'muster_lease_links_broken{job="restart",instance="1"}', values: '0x30 9x10 0x20'}
      - {series: 'muster_lease_reports_missing{job="restart",instance="1"}', values: '0x30 1x10 0x20'}
    promql_expr_test:
      - {expr: 'count by (job) (ALERTS{alertname=~"MusterLinksBroken|MusterVoterReportsMissing",alertstate="firing"})', eval_time: 3m, exp_samples: [{labels: '{job="broken"}', value: 2}]}
  - name: a commit that never completes
    interval: 5s
    input_series:
      - {series: 'muster_commit_wait_seconds{job="a",instance="1"}', values: '0+5x80'}
    promql_expr_test:
      - {expr: 'count by (job) (ALERTS{alertname="MusterCommitsSlow",alertstate="firing"})', eval_time: 6m, exp_samples: [{labels: '{job="a"}', value: 1}]}
