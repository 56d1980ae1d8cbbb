# promtool test rules alerts-test.yml
rule_files:
  - alerts.yml

evaluation_interval: 15s

tests:
  # Healthy: 1,000 writes per second, and n3 is scraped 13 s later than n1. The values take more of
  # the disk than the quota, which counts the newest ones only. n4 is a learner.
  - interval: 15s
    input_series:
      - series: up{job="balsa",instance="n1"}
        values: 1x80
      - series: up{job="balsa",instance="n3"}
        values: 1x80
      - series: balsa_answers{job="balsa",instance="n1"}
        values: 1x80
      - series: balsa_has_leader{job="balsa",instance="n1"}
        values: 1x80
      - series: balsa_is_leader{job="balsa",instance="n1"}
        values: 1x80
      - series: balsa_is_leader{job="balsa",instance="n3"}
        values: 0x80
      - series: balsa_live{job="balsa",instance="n1"}
        values: 1x80
      - series: balsa_ready{job="balsa",instance="n1"}
        values: 1x80
      - series: balsa_ready{job="balsa",instance="n4"}
        values: 0x80
      - series: balsa_is_learner{job="balsa",instance="n1"}
        values: 0x80
      - series: balsa_is_learner{job="balsa",instance="n4"}
        values: 1x80
      - series: balsa_applied_index{job="balsa",instance="n1"}
        values: 0+15000x80
      - series: balsa_applied_index{job="balsa",instance="n3"}
        values: 13000+15000x80
      - series: balsa_member_reachable{job="balsa",instance="n1",member="a3"}
        values: 1x80
      - series: balsa_member_entries_behind{job="balsa",instance="n1",member="a3"}
        values: 120x80
      - series: balsa_store_bytes{job="balsa",instance="n1"}
        values: 1200x80
      - series: balsa_store_live_bytes{job="balsa",instance="n1"}
        values: 300x80
      - series: balsa_store_quota_bytes{job="balsa",instance="n1"}
        values: 1000x80
      - series: balsa_leader_changes_total{job="balsa",instance="n1"}
        values: 2x80
      - series: balsa_warning{job="balsa",instance="n1",warning="no-quorum"}
        values: 0x80
      - series: balsa_warning{job="balsa",instance="n1",warning="waiting"}
        values: 0x80
      - series: balsa_warning{job="balsa",instance="n1",warning="not-managed"}
        values: 0x80
      - series: balsa_warning{job="balsa",instance="n1",warning="disk-full"}
        values: 0x80
      - series: balsa_warning{job="balsa",instance="n1",warning="fsync-slow"}
        values: 0x80
      - series: balsa_warning{job="balsa",instance="n1",warning="over-quota"}
        values: 0x80
      - series: balsa_hash_diverged_index{job="balsa",instance="n1"}
        values: 0x80
      - series: balsa_hash_undecided{job="balsa",instance="n1"}
        values: 0x80
      - series: balsa_warning{job="balsa",instance="n1",warning="heap-full"}
        values: 0x80
      - series: balsa_warning{job="balsa",instance="n1",warning="heap-small"}
        values: 0x80
      - series: balsa_warning{job="balsa",instance="n1",warning="certificate-ends"}
        values: 0x80
      - series: balsa_warning{job="balsa",instance="n1",warning="certificate-ended"}
        values: 0x80
      - series: balsa_warning{job="balsa",instance="n1",warning="peers-insecure"}
        values: 0x80
      - series: balsa_warning{job="balsa",instance="n1",warning="backup-overdue"}
        values: 0x80
      - series: balsa_warning{job="balsa",instance="n1",warning="backup-local"}
        values: 0x80
      - series: balsa_warning{job="balsa",instance="n1",warning="rolled-back"}
        values: 0x80
      - series: balsa_warning{job="balsa",instance="n1",warning="clocks-apart"}
        values: 0x80
      - series: balsa_warning{job="balsa",instance="n1",warning="foreign-cluster"}
        values: 0x80
      - series: balsa_warning{job="balsa",instance="n1",warning="no-discovery"}
        values: 0x80
      - series: balsa_warning{job="balsa",instance="n1",warning="machine-stuck"}
        values: 0x80
      - series: balsa_warning{job="balsa",instance="n1",warning="machine-missing"}
        values: 0x80
      - series: balsa_warning{job="balsa",instance="n1",warning="machine-overloaded"}
        values: 0x80
      - series: balsa_warning{job="balsa",instance="n1",warning="machine-newer"}
        values: 0x80
      - series: balsa_warning{job="balsa",instance="n1",warning="machine-clock-ahead"}
        values: 0x80
      - series: balsa_warning{job="balsa",instance="n1",warning="timers-parked"}
        values: 0x80
      - series: balsa_warning{job="balsa",instance="n1",warning="bad-value"}
        values: 0x80
      - series: balsa_proposals_pending{job="balsa",instance="n1"}
        values: 300x80
      - series: balsa_proposals_failed_total{job="balsa",instance="n1"}
        values: 5x80
      - series: balsa_http_requests_seconds_count{job="balsa",instance="n1",route="/v1/kv/{key}",status="200"}
        values: 0+15000x80
      - series: balsa_http_requests_seconds_count{job="balsa",instance="n1",route="/v1/kv/{key}",status="503"}
        values: 0+1x80
      - series: balsa_http_requests_seconds_bucket{job="balsa",instance="n1",route="/v1/kv/{key}",status="200",le="0.01"}
        values: 0+15000x80
      - series: balsa_http_requests_seconds_bucket{job="balsa",instance="n1",route="/v1/kv/{key}",status="200",le="+Inf"}
        values: 0+15000x80
      - series: grpc_server_handled_total{job="balsa",instance="n1",grpc_type="unary",grpc_service="etcdserverpb.KV",grpc_method="Put",grpc_code="OK"}
        values: 0+100x80
      - series: grpc_server_handled_total{job="balsa",instance="n1",grpc_type="unary",grpc_service="etcdserverpb.KV",grpc_method="Put",grpc_code="InvalidArgument"}
        values: 0+10x80
      - series: grpc_server_handled_total{job="balsa",instance="n1",grpc_type="unary",grpc_service="v3lockpb.Lock",grpc_method="Lock",grpc_code="DeadlineExceeded"}
        values: 0+10x80
      - series: grpc_server_handling_seconds_bucket{job="balsa",instance="n1",grpc_type="unary",grpc_service="etcdserverpb.KV",grpc_method="Put",le="0.01"}
        values: 0+110x80
      - series: grpc_server_handling_seconds_bucket{job="balsa",instance="n1",grpc_type="unary",grpc_service="etcdserverpb.KV",grpc_method="Put",le="+Inf"}
        values: 0+110x80
      - series: grpc_server_handling_seconds_bucket{job="balsa",instance="n1",grpc_type="unary",grpc_service="v3lockpb.Lock",grpc_method="Lock",le="0.01"}
        values: 0x80
      - series: grpc_server_handling_seconds_bucket{job="balsa",instance="n1",grpc_type="unary",grpc_service="v3lockpb.Lock",grpc_method="Lock",le="10.0"}
        values: 0+10x80
      - series: grpc_server_handling_seconds_bucket{job="balsa",instance="n1",grpc_type="unary",grpc_service="v3lockpb.Lock",grpc_method="Lock",le="+Inf"}
        values: 0+10x80
      - series: balsa_watches_cut_off_total{job="balsa",instance="n1"}
        values: 1x80
      - series: balsa_snapshots_installed_total{job="balsa",instance="n1"}
        values: 1x80
    alert_rule_test:
      - eval_time: 20m
        alertname: BalsaGone
        exp_alerts: []
      - eval_time: 20m
        alertname: BalsaNoMajority
        exp_alerts: []
      - eval_time: 20m
        alertname: BalsaMemberDown
        exp_alerts: []
      - eval_time: 20m
        alertname: BalsaMemberUnreachable
        exp_alerts: []
      - eval_time: 20m
        alertname: BalsaMemberSilent
        exp_alerts: []
      - eval_time: 20m
        alertname: BalsaNoLeader
        exp_alerts: []
      - eval_time: 20m
        alertname: BalsaTwoLeaders
        exp_alerts: []
      - eval_time: 20m
        alertname: BalsaLeaderChangesOften
        exp_alerts: []
      - eval_time: 20m
        alertname: BalsaMemberNotReady
        exp_alerts: []
      - eval_time: 20m
        alertname: BalsaMemberNotLive
        exp_alerts: []
      - eval_time: 20m
        alertname: BalsaMemberBehind
        exp_alerts: []
      - eval_time: 20m
        alertname: BalsaFsyncSlow
        exp_alerts: []
      - eval_time: 20m
        alertname: BalsaDiskFull
        exp_alerts: []
      - eval_time: 20m
        alertname: BalsaStoreFull
        exp_alerts: []
      - eval_time: 20m
        alertname: BalsaMemberDiverged
        exp_alerts: []
      - eval_time: 20m
        alertname: BalsaHashesDiffer
        exp_alerts: []
      - eval_time: 20m
        alertname: BalsaHeapFull
        exp_alerts: []
      - eval_time: 20m
        alertname: BalsaHeapSmall
        exp_alerts: []
      - eval_time: 20m
        alertname: BalsaCertificateEnds
        exp_alerts: []
      - eval_time: 20m
        alertname: BalsaCertificateEnded
        exp_alerts: []
      - eval_time: 20m
        alertname: BalsaPeersInsecure
        exp_alerts: []
      - eval_time: 20m
        alertname: BalsaBackupOverdue
        exp_alerts: []
      - eval_time: 20m
        alertname: BalsaBackupLocal
        exp_alerts: []
      - eval_time: 20m
        alertname: BalsaRolledBack
        exp_alerts: []
      - eval_time: 20m
        alertname: BalsaClocksApart
        exp_alerts: []
      - eval_time: 20m
        alertname: BalsaStoreNearQuota
        exp_alerts: []
      - eval_time: 20m
        alertname: BalsaForeignCluster
        exp_alerts: []
      - eval_time: 20m
        alertname: BalsaCopyVoted
        exp_alerts: []
      - eval_time: 20m
        alertname: BalsaMemberImpaired
        exp_alerts: []
      - eval_time: 20m
        alertname: BalsaVotersShareNode
        exp_alerts: []
      - eval_time: 20m
        alertname: BalsaNoQuorum
        exp_alerts: []
      - eval_time: 20m
        alertname: BalsaMemberWaiting
        exp_alerts: []
      - eval_time: 20m
        alertname: BalsaNotManaged
        exp_alerts: []
      - eval_time: 20m
        alertname: BalsaNoDiscovery
        exp_alerts: []
      - eval_time: 20m
        alertname: BalsaMachineStuck
        exp_alerts: []
      - eval_time: 20m
        alertname: BalsaMachineMissing
        exp_alerts: []
      - eval_time: 20m
        alertname: BalsaMachineOverloaded
        exp_alerts: []
      - eval_time: 35m
        alertname: BalsaMachineNewer
        exp_alerts: []
      - eval_time: 20m
        alertname: BalsaMachineClockAhead
        exp_alerts: []
      - eval_time: 20m
        alertname: BalsaTimersParked
        exp_alerts: []
      - eval_time: 20m
        alertname: BalsaValueBad
        exp_alerts: []
      - eval_time: 20m
        alertname: BalsaProposalsPending
        exp_alerts: []
      - eval_time: 20m
        alertname: BalsaProposalsFailed
        exp_alerts: []
      - eval_time: 20m
        alertname: BalsaServerErrors
        exp_alerts: []
      - eval_time: 20m
        alertname: BalsaRequestsSlow
        exp_alerts: []
      - eval_time: 20m
        alertname: BalsaWatchesCutOff
        exp_alerts: []
      - eval_time: 20m
        alertname: BalsaSnapshotsInstalledOften
        exp_alerts: []

  # Dead: with service discovery the series of a member end with its pod. The last one goes after
  # 5 minutes.
  - interval: 15s
    input_series:
      - series: up{job="balsa",instance="10.0.0.1"}
        values: 1x20 stale
      - series: up{job="balsa",instance="10.0.0.2"}
        values: 1x8 stale
      - series: balsa_has_leader{job="balsa",instance="10.0.0.1"}
        values: 1x8 0x12 stale
    alert_rule_test:
      - eval_time: 4m
        alertname: BalsaNoLeader
        exp_alerts:
          - exp_labels: {severity: critical, job: balsa, instance: 10.0.0.1}
            exp_annotations:
              summary: 10.0.0.1 has no leader
              description: If all members report this, writes fail. If one does, it cannot reach the others.
      - eval_time: 4m
        alertname: BalsaGone
        exp_alerts: []
      - eval_time: 7m
        alertname: BalsaGone
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: no member can be scraped
              description: >-
                The whole cluster is down, or Prometheus does not find it. Members that are
                missing in service discovery raise no other alert.

  # Dead as well, with a fixed list of targets.
  - interval: 15s
    input_series:
      - series: up{job="balsa",instance="n1"}
        values: 0x40
    alert_rule_test:
      - eval_time: 2m
        alertname: BalsaGone
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: no member can be scraped
              description: >-
                The whole cluster is down, or Prometheus does not find it. Members that are
                missing in service discovery raise no other alert.

  # n3 goes down, then n2.
  - interval: 15s
    input_series:
      - series: up{job="balsa",instance="n1"}
        values: 1x40
      - series: up{job="balsa",instance="n2"}
        values: 1x20 0x20
      - series: up{job="balsa",instance="n3"}
        values: 1x4 0x36
    alert_rule_test:
      - eval_time: 4m
        alertname: BalsaMemberDown
        exp_alerts:
          - exp_labels: {severity: warning, job: balsa, instance: n3}
            exp_annotations:
              summary: n3 cannot be scraped
              description: Check the last line of its log for the cause.
      - eval_time: 4m
        alertname: BalsaNoMajority
        exp_alerts: []
      - eval_time: 6m
        alertname: BalsaNoMajority
        exp_alerts:
          - exp_labels: {severity: critical, job: balsa}
            exp_annotations:
              summary: quorum is lost, at least half of the voters are down
              description: Writes are rejected until quorum is restored. Start the voters that are down.

  # n1 is the only voter. Two learners go down, and n4, a learner with max-voters, stops being ready.
  - interval: 15s
    input_series:
      - series: up{job="balsa",instance="n1"}
        values: 1x60
      - series: up{job="balsa",instance="n2"}
        values: 1x4 0x56
      - series: up{job="balsa",instance="n3"}
        values: 1x4 0x56
      - series: balsa_is_learner{job="balsa",instance="n2"}
        values: 1x4 stale
      - series: balsa_is_learner{job="balsa",instance="n3"}
        values: 1x4 stale
      - series: balsa_is_learner{job="balsa",instance="n4"}
        values: 1x60
      - series: balsa_ready{job="balsa",instance="n4"}
        values: 1x4 0x56
    alert_rule_test:
      - eval_time: 15m
        alertname: BalsaNoMajority
        exp_alerts: []
      - eval_time: 15m
        alertname: BalsaMemberNotReady
        exp_alerts:
          - exp_labels: {severity: warning, job: balsa, instance: n4}
            exp_annotations:
              summary: n4 is not ready
              description: Its /readyz lists the reasons.

  # Sick: a3 falls behind, a2 is down, and the store nears its quota.
  - interval: 15s
    input_series:
      - series: balsa_member_entries_behind{job="balsa",instance="n1",member="a2"}
        values: 0+1000x40
      - series: balsa_member_entries_behind{job="balsa",instance="n1",member="a3"}
        values: 0+1000x40
      - series: balsa_member_reachable{job="balsa",instance="n1",member="a2"}
        values: 1x4 0x36
      - series: balsa_member_reachable{job="balsa",instance="n1",member="a3"}
        values: 1x40
      - series: balsa_store_live_bytes{job="balsa",instance="n2"}
        values: 900x40
      - series: balsa_store_quota_bytes{job="balsa",instance="n2"}
        values: 1000x40
    alert_rule_test:
      - eval_time: 10m
        alertname: BalsaMemberBehind
        exp_alerts:
          - exp_labels: {severity: warning, job: balsa, member: a3}
            exp_annotations:
              summary: member a3 is 40k entries behind
              description: >-
                Its disk or network is slower than its peers'; /v1/members has its name.
      - eval_time: 10m
        alertname: BalsaMemberUnreachable
        exp_alerts:
          - exp_labels: {severity: warning, job: balsa, member: a2}
            exp_annotations:
              summary: the leader cannot reach member a2
              description: >-
                It is down or disconnected; /v1/members has its name. If it does not come back,
                remove it; a managed cluster only needs a spare instance.
      - eval_time: 4m
        alertname: BalsaStoreNearQuota
        exp_alerts: []
      - eval_time: 6m
        alertname: BalsaStoreNearQuota
        exp_alerts:
          - exp_labels: {severity: warning, job: balsa, instance: n2}
            exp_annotations:
              summary: n2 has used more than 80% of its quota
              description: Above the quota, puts are rejected. Delete keys, or raise quota-backend-bytes and the heap on all members.

  # Sick: n2 has every warning from the third minute on, for two scrapes before that, and n3 sees its clock
  # too.
  - interval: 15s
    input_series:
      - series: balsa_warning{job="balsa",instance="n2",warning="disk-full"}
        values: 0x3 1x1 0x5 1x60
      - series: balsa_warning{job="balsa",instance="n2",warning="fsync-slow"}
        values: 0x3 1x1 0x5 1x60
      - series: balsa_warning{job="balsa",instance="n2",warning="over-quota"}
        values: 0x3 1x1 0x5 1x60
      - series: balsa_hash_diverged_index{job="balsa",instance="n2"}
        values: 0x11 41200345x60
      - series: balsa_hash_undecided{job="balsa",instance="n2"}
        values: 0x11 1x60
      - series: balsa_warning{job="balsa",instance="n2",warning="heap-full"}
        values: 0x3 1x1 0x5 1x60
      - series: balsa_warning{job="balsa",instance="n2",warning="heap-small"}
        values: 0x3 1x1 0x5 1x60
      - series: balsa_warning{job="balsa",instance="n2",warning="certificate-ends"}
        values: 0x3 1x1 0x5 1x60
      - series: balsa_warning{job="balsa",instance="n2",warning="certificate-ended"}
        values: 0x3 1x1 0x5 1x60
      - series: balsa_warning{job="balsa",instance="n2",warning="machine-stuck"}
        values: 0x3 1x1 0x5 1x60
      - series: balsa_warning{job="balsa",instance="n2",warning="machine-missing"}
        values: 0x3 1x1 0x5 1x60
      - series: balsa_warning{job="balsa",instance="n2",warning="machine-overloaded"}
        values: 0x3 1x1 0x5 1x160
      - series: balsa_warning{job="balsa",instance="n2",warning="machine-newer"}
        values: 0x3 1x1 0x5 1x160
      - series: balsa_warning{job="balsa",instance="n2",warning="machine-clock-ahead"}
        values: 0x3 1x1 0x5 1x160
      - series: balsa_warning{job="balsa",instance="n2",warning="timers-parked"}
        values: 0x3 1x1 0x5 1x60
      - series: balsa_warning{job="balsa",instance="n3",warning="timers-parked"}
        values: 0x3 1x1 0x5 1x60
      - series: balsa_warning{job="balsa",instance="n2",warning="bad-value"}
        values: 0x3 1x1 0x5 1x60
      - series: balsa_warning{job="balsa",instance="n2",warning="clocks-apart"}
        values: 0x3 1x1 0x5 1x60
      - series: balsa_warning{job="balsa",instance="n3",warning="clocks-apart"}
        values: 0x11 1x60
    alert_rule_test:
      - eval_time: 2m
        alertname: BalsaDiskFull
        exp_alerts: []
      - eval_time: 10m
        alertname: BalsaDiskFull
        exp_alerts:
          - exp_labels: {severity: critical, job: balsa, instance: n2, warning: disk-full}
            exp_annotations:
              summary: n2 rejects writes because its disk is full
              description: >-
                Reads still work. Free or add space for the data directory, and the
                member accepts writes again.
      - eval_time: 2m
        alertname: BalsaFsyncSlow
        exp_alerts: []
      - eval_time: 10m
        alertname: BalsaFsyncSlow
        exp_alerts:
          - exp_labels: {severity: warning, job: balsa, instance: n2, warning: fsync-slow}
            exp_annotations:
              summary: n2 has a WAL fsync latency above 50 ms
              description: >-
                Every write waits for this. Use a faster or less busy disk for the
                data directory.
      - eval_time: 2m
        alertname: BalsaStoreFull
        exp_alerts: []
      - eval_time: 10m
        alertname: BalsaStoreFull
        exp_alerts:
          - exp_labels: {severity: critical, job: balsa, instance: n2, warning: over-quota}
            exp_annotations:
              summary: n2 rejects puts because the quota is exhausted
              description: >-
                Delete keys, or raise quota-backend-bytes and the heap on all
                members.
      - eval_time: 2m
        alertname: BalsaHeapSmall
        exp_alerts: []
      - eval_time: 10m
        alertname: BalsaHeapSmall
        exp_alerts:
          - exp_labels: {severity: warning, job: balsa, instance: n2, warning: heap-small}
            exp_annotations:
              summary: the index of n2 uses more than 80% of its memory limit
              description: >-
                Delete keys and compact, or raise -Xmx, and memory-budget-bytes where it is set, on all members.
      - eval_time: 10m
        alertname: BalsaHeapFull
        exp_alerts:
          - exp_labels: {severity: critical, job: balsa, instance: n2, warning: heap-full}
            exp_annotations:
              summary: n2 rejects puts because the index has reached its memory limit
              description: >-
                Delete keys and compact, or raise -Xmx, and memory-budget-bytes where it is set, on all members.
      - eval_time: 10m
        alertname: BalsaMemberDiverged
        exp_alerts:
          - exp_labels: {severity: critical, job: balsa, instance: n2}
            exp_annotations:
              summary: the state of n2 differs from the majority's since index 41200345
              description: >-
                It rejects client requests. Remove it from the cluster, move its data directory aside and add it as a new
                member. Diagnose the cluster for the steps.
      - eval_time: 10m
        alertname: BalsaHashesDiffer
        exp_alerts:
          - exp_labels: {severity: critical, job: balsa}
            exp_annotations:
              summary: the members' state hashes differ, and no majority agrees on one
              description: >-
                Clients may get different results from different members. Diagnose the cluster for the steps.
      - eval_time: 2m
        alertname: BalsaCertificateEnds
        exp_alerts: []
      - eval_time: 10m
        alertname: BalsaCertificateEnds
        exp_alerts:
          - exp_labels: {severity: warning, job: balsa, instance: n2, warning: certificate-ends}
            exp_annotations:
              summary: a certificate of n2 expires within two weeks
              description: >-
                balsa_certificate_expiry_seconds says which. Replace its files; the
                member reloads them automatically.
      - eval_time: 2m
        alertname: BalsaCertificateEnded
        exp_alerts: []
      - eval_time: 10m
        alertname: BalsaCertificateEnded
        exp_alerts:
          - exp_labels: {severity: critical, job: balsa, instance: n2, warning: certificate-ended}
            exp_annotations:
              summary: a certificate of n2 has expired
              description: >-
                Clients or other members cannot connect. Replace its files; the
                member reloads them automatically.
      - eval_time: 2m
        alertname: BalsaMachineStuck
        exp_alerts: []
      - eval_time: 10m
        alertname: BalsaMachineStuck
        exp_alerts:
          - exp_labels: {severity: warning, job: balsa, instance: n2, warning: machine-stuck}
            exp_annotations:
              summary: a state machine's code does not return on n2
              description: >-
                It was refused, but keeps a thread. At cluster version 3 a command blocks all writes
                instead. Diagnose the cluster for the steps.
      - eval_time: 2m
        alertname: BalsaMachineMissing
        exp_alerts: []
      - eval_time: 10m
        alertname: BalsaMachineMissing
        exp_alerts:
          - exp_labels: {severity: warning, job: balsa, instance: n2, warning: machine-missing}
            exp_annotations:
              summary: n2 lacks the code of an active state machine
              description: It cannot run the machine's commands or queries. Install the machine, or remove it.
      - eval_time: 2m
        alertname: BalsaMachineOverloaded
        exp_alerts: []
      - eval_time: 10m
        alertname: BalsaMachineOverloaded
        exp_alerts:
          - exp_labels: {severity: warning, job: balsa, instance: n2, warning: machine-overloaded}
            exp_annotations:
              summary: a state machine on n2 refuses calls
              description: It cannot run them in time. Shorten them, send fewer, or split the machine.
      - eval_time: 2m
        alertname: BalsaMachineNewer
        exp_alerts: []
      - eval_time: 35m
        alertname: BalsaMachineNewer
        exp_alerts:
          - exp_labels: {severity: warning, job: balsa, instance: n2, warning: machine-newer}
            exp_annotations:
              summary: n2 runs a newer version of a state machine than the active one
              description: The versions take turns until every member has the new one. Finish the deployment.
      - eval_time: 2m
        alertname: BalsaMachineClockAhead
        exp_alerts: []
      - eval_time: 10m
        alertname: BalsaMachineClockAhead
        exp_alerts:
          - exp_labels: {severity: warning, job: balsa, instance: n2, warning: machine-clock-ahead}
            exp_annotations:
              summary: a state machine's time is ahead of the clock of n2
              description: That clock is behind, or an earlier leader's was ahead. Check the clocks.
      - eval_time: 2m
        alertname: BalsaTimersParked
        exp_alerts: []
      - eval_time: 10m
        alertname: BalsaTimersParked
        exp_alerts:
          - exp_labels: {severity: warning, job: balsa}
            exp_annotations:
              summary: a state machine has timers that failed
              description: They wait to be retried or dropped. Diagnose the cluster for the steps.
      - eval_time: 2m
        alertname: BalsaValueBad
        exp_alerts: []
      - eval_time: 10m
        alertname: BalsaValueBad
        exp_alerts:
          - exp_labels: {severity: warning, job: balsa, instance: n2, warning: bad-value}
            exp_annotations:
              summary: the application of n2 cannot read a typed value
              description: No instance can start until the value is corrected. The member's status names the key.
      - eval_time: 2m
        alertname: BalsaClocksApart
        exp_alerts: []
      - eval_time: 10m
        alertname: BalsaClocksApart
        exp_alerts:
          - exp_labels: {severity: warning, job: balsa}
            exp_annotations:
              summary: the clock skew between two members exceeds 5 seconds
              description: >-
                Certificates and signed tokens may be rejected, and log timestamps do not line up. Check
                the NTP service on the hosts; balsa_clock_offset_seconds says how far each clock is
                ahead.

  # Two members are in contact with another cluster. In the other job, one was for half a minute.
  - interval: 15s
    input_series:
      - series: balsa_warning{job="balsa",instance="n2",warning="foreign-cluster"}
        values: 1x20
      - series: balsa_warning{job="balsa",instance="n3",warning="foreign-cluster"}
        values: 1x20
      - series: balsa_warning{job="quiet",instance="q1",warning="foreign-cluster"}
        values: 0x6 1x2 0x12
    alert_rule_test:
      - eval_time: 2m
        alertname: BalsaForeignCluster
        exp_alerts:
          - exp_labels: {severity: critical, job: balsa}
            exp_annotations:
              summary: members of another cluster are in contact with this one
              description: >-
                The two share neither data nor locks, and clients may use both. Diagnose the cluster for the steps.

  # One request in fifty fails; probes that say no do not count.
  - interval: 15s
    input_series:
      - series: balsa_http_requests_seconds_count{job="balsa",instance="n1",route="/v1/kv/{key}",status="200"}
        values: 0+49x60
      - series: balsa_http_requests_seconds_count{job="balsa",instance="n1",route="/v1/kv/{key}",status="503"}
        values: 0+1x60
      - series: balsa_http_requests_seconds_count{job="quiet",instance="q1",route="/readyz",status="503"}
        values: 0+9x60
      - series: balsa_http_requests_seconds_count{job="quiet",instance="q1",route="/v1/kv/{key}",status="503"}
        values: 0x60
    alert_rule_test:
      - eval_time: 14m
        alertname: BalsaServerErrors
        exp_alerts:
          - exp_labels: {severity: warning, job: balsa}
            exp_annotations:
              summary: more than 1% of the HTTP requests or of the gRPC calls fail with a server error
              description: The responses say whether the request was refused or its outcome is unknown.

  # All clients use gRPC: one call in fifty fails, and all are slow.
  - interval: 15s
    input_series:
      - series: grpc_server_handled_total{job="balsa",instance="n1",grpc_type="unary",grpc_service="etcdserverpb.KV",grpc_method="Put",grpc_code="OK"}
        values: 0+49x60
      - series: grpc_server_handled_total{job="balsa",instance="n1",grpc_type="unary",grpc_service="etcdserverpb.KV",grpc_method="Put",grpc_code="Unavailable"}
        values: 0+1x60
      - series: grpc_server_handling_seconds_bucket{job="balsa",instance="n1",grpc_type="unary",grpc_service="etcdserverpb.KV",grpc_method="Put",le="2.5"}
        values: 0x60
      - series: grpc_server_handling_seconds_bucket{job="balsa",instance="n1",grpc_type="unary",grpc_service="etcdserverpb.KV",grpc_method="Put",le="5.0"}
        values: 0+50x60
      - series: grpc_server_handling_seconds_bucket{job="balsa",instance="n1",grpc_type="unary",grpc_service="etcdserverpb.KV",grpc_method="Put",le="+Inf"}
        values: 0+50x60
    alert_rule_test:
      - eval_time: 14m
        alertname: BalsaServerErrors
        exp_alerts:
          - exp_labels: {severity: warning, job: balsa}
            exp_annotations:
              summary: more than 1% of the HTTP requests or of the gRPC calls fail with a server error
              description: The responses say whether the request was refused or its outcome is unknown.
      - eval_time: 14m
        alertname: BalsaRequestsSlow
        exp_alerts:
          - exp_labels: {severity: warning, job: balsa}
            exp_annotations:
              summary: the p99 request latency is 4.975s
              description: Compare with the WAL fsync latency and CPU usage.

  # Managed: n1 is cut off for 10 minutes while n2 leads, and then no leader is left. n4 waits to
  # join, and the conversion of another cluster is stuck.
  - interval: 1m
    input_series:
      - series: balsa_warning{job="balsa",instance="n1",warning="no-quorum"}
        values: 1x70
      - series: balsa_is_leader{job="balsa",instance="n2"}
        values: 1x10 0x59
      - series: balsa_warning{job="balsa",instance="n4",warning="waiting"}
        values: 1x70
      - series: balsa_has_leader{job="balsa",instance="n4"}
        values: 0x70
      - series: balsa_warning{job="other",instance="o1",warning="not-managed"}
        values: 1x70
    alert_rule_test:
      - eval_time: 9m
        alertname: BalsaNoQuorum
        exp_alerts: []
      - eval_time: 14m
        alertname: BalsaNoQuorum
        exp_alerts:
          - exp_labels: {severity: critical, job: balsa}
            exp_annotations:
              summary: a managed cluster has no quorum, and cannot replace its voters
              description: Start the voters that are down. If they are lost, the warning no-quorum in /v1/status says how to recover.
      - eval_time: 6m
        alertname: BalsaNoLeader
        exp_alerts: []
      - eval_time: 6m
        alertname: BalsaMemberWaiting
        exp_alerts:
          - exp_labels: {severity: warning, job: balsa, instance: n4, warning: waiting}
            exp_annotations:
              summary: n4 is waiting to found or join a cluster
              description: Its /readyz says why, and what to do.
      - eval_time: 30m
        alertname: BalsaNotManaged
        exp_alerts: []
      - eval_time: 65m
        alertname: BalsaNotManaged
        exp_alerts:
          - exp_labels: {severity: warning, job: other}
            exp_annotations:
              summary: some members run in managed mode, but the cluster replaces no voters
              description: Finish the conversion. The warning in /v1/status says what is missing.

  # Unprotected: two members warn of their peer ports and of the backups, which gives one alert each.
  - interval: 1m
    input_series:
      - series: balsa_warning{job="balsa",instance="n1",warning="peers-insecure"}
        values: 1x70
      - series: balsa_warning{job="balsa",instance="n2",warning="peers-insecure"}
        values: 1x70
      - series: balsa_warning{job="balsa",instance="n1",warning="backup-overdue"}
        values: 1x70
      - series: balsa_warning{job="balsa",instance="n2",warning="backup-overdue"}
        values: 1x70
      - series: balsa_warning{job="balsa",instance="n1",warning="backup-local"}
        values: 1x70
      - series: balsa_warning{job="balsa",instance="n2",warning="backup-local"}
        values: 1x70
      - series: balsa_warning{job="balsa",instance="n1",warning="rolled-back"}
        values: 1x70
    alert_rule_test:
      - eval_time: 2m
        alertname: BalsaRolledBack
        exp_alerts:
          - exp_labels: {severity: critical, job: balsa}
            exp_annotations:
              summary: the cluster was rolled back, and lacks writes that a backup has
              description: Fencing tokens may repeat. See the warning rolled-back in the runbook.
      - eval_time: 30m
        alertname: BalsaPeersInsecure
        exp_alerts: []
      - eval_time: 65m
        alertname: BalsaPeersInsecure
        exp_alerts:
          - exp_labels: {severity: warning, job: balsa}
            exp_annotations:
              summary: a peer port accepts connections without authentication
              description: Anyone who reaches it can pose as a member. Give all members a cluster-secret or peer certificates, and finish the rollout.
      - eval_time: 4m
        alertname: BalsaBackupOverdue
        exp_alerts: []
      - eval_time: 6m
        alertname: BalsaBackupOverdue
        exp_alerts:
          - exp_labels: {severity: warning, job: balsa}
            exp_annotations:
              summary: the scheduled backup is overdue, or backup-dir keeps failing
              description: A total loss could lose more than an interval of writes. The warning in /v1/status says why; check backup-dir.
      - eval_time: 30m
        alertname: BalsaBackupLocal
        exp_alerts: []
      - eval_time: 65m
        alertname: BalsaBackupLocal
        exp_alerts:
          - exp_labels: {severity: warning, job: balsa}
            exp_annotations:
              summary: backups lie only on their writer's own disk
              description: They would be lost with it. Set backup-dir to a shared volume, or copy them elsewhere.

  # Less redundancy than it seems: two members report each cause, which gives one alert each.
  - interval: 1m
    input_series:
      - series: balsa_warning{job="balsa",instance="n1",warning="member-impaired"}
        values: 1x20
      - series: balsa_warning{job="balsa",instance="n2",warning="member-impaired"}
        values: 1x20
      - series: balsa_warning{job="balsa",instance="n1",warning="voters-share-node"}
        values: 1x20
      - series: balsa_warning{job="balsa",instance="n2",warning="voters-share-node"}
        values: 1x20
    alert_rule_test:
      - eval_time: 2m
        alertname: BalsaMemberImpaired
        exp_alerts:
          - exp_labels: {severity: warning, job: balsa}
            exp_annotations:
              summary: a member answers, but does not store the log
              description: It is no redundancy. The warning in /v1/status names the member, the cause and the cure.
      - eval_time: 10m
        alertname: BalsaVotersShareNode
        exp_alerts: []
      - eval_time: 16m
        alertname: BalsaVotersShareNode
        exp_alerts:
          - exp_labels: {severity: warning, job: balsa}
            exp_annotations:
              summary: the loss of one node would end the quorum
              description: Run instances on at least three nodes. The warning in /v1/status names the node.

  # A copy has voted.
  - interval: 1m
    input_series:
      - series: balsa_warning{job="balsa",instance="n1",warning="copy-voted"}
        values: 0 0 1 1
    alert_rule_test:
      - eval_time: 1m
        alertname: BalsaCopyVoted
        exp_alerts: []
      - eval_time: 2m
        alertname: BalsaCopyVoted
        exp_alerts:
          - exp_labels: {job: balsa, severity: critical}
            exp_annotations:
              summary: a copy of a data directory has voted, so acknowledged writes may be lost
              description: Compare the data with a backup. The warning in /v1/status has the time.
