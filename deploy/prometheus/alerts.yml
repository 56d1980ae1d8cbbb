groups:
  - name: balsa
    rules:
      - alert: BalsaGone
        expr: absent(up{job="balsa"} == 1)
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: no member can be scraped
          description: >-
            The whole cluster is down, or Prometheus does not find it. Members that are missing in
            service discovery raise no other alert.
      - alert: BalsaNoMajority
        # Learners do not count. A member that is down has the role that it last reported.
        expr: >-
          2 * sum by (job) (up{job="balsa"} unless last_over_time(balsa_is_learner[7d]) == 1)
          <= count by (job) (up{job="balsa"} unless last_over_time(balsa_is_learner[7d]) == 1)
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: quorum is lost, at least half of the voters are down
          description: Writes are rejected until quorum is restored. Start the voters that are down.
      - alert: BalsaMemberDown
        expr: up{job="balsa"} == 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} cannot be scraped"
          description: Check the last line of its log for the cause.
      - alert: BalsaMemberUnreachable
        expr: min by (job, member) (balsa_member_reachable) == 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "the leader cannot reach member {{ $labels.member }}"
          description: >-
            It is down or disconnected; /v1/members has its name. If it does not come back, remove it;
            a managed cluster only needs a spare instance.
      - alert: BalsaMemberImpaired
        expr: max by (job) (balsa_warning{warning="member-impaired"}) == 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: a member answers, but does not store the log
          description: It is no redundancy. The warning in /v1/status names the member, the cause and the cure.
      - alert: BalsaVotersShareNode
        expr: max by (job) (balsa_warning{warning="voters-share-node"}) == 1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: the loss of one node would end the quorum
          description: Run instances on at least three nodes. The warning in /v1/status names the node.
      - alert: BalsaNoQuorum
        expr: max by (job) (balsa_warning{warning="no-quorum"}) == 1 unless max by (job) (balsa_is_leader) == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: a managed cluster has no quorum, and cannot replace its voters
          description: Start the voters that are down. If they are lost, the warning no-quorum in /v1/status says how to recover.
      - alert: BalsaMemberWaiting
        expr: balsa_warning{warning="waiting"} == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is waiting to found or join a cluster"
          description: Its /readyz says why, and what to do.
      - alert: BalsaNotManaged
        expr: max by (job) (balsa_warning{warning="not-managed"}) == 1
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: some members run in managed mode, but the cluster replaces no voters
          description: Finish the conversion. The warning in /v1/status says what is missing.
      - alert: BalsaForeignCluster
        expr: max by (job) (balsa_warning{warning="foreign-cluster"}) == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: members of another cluster are in contact with this one
          description: >-
            The two share neither data nor locks, and clients may use both. Diagnose the cluster for the steps.
      - alert: BalsaCopyVoted
        expr: max by (job) (balsa_warning{warning="copy-voted"}) == 1
        labels:
          severity: critical
        annotations:
          summary: a copy of a data directory has voted, so acknowledged writes may be lost
          description: Compare the data with a backup. The warning in /v1/status has the time.
      - alert: BalsaMemberSilent
        expr: balsa_answers == 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} serves HTTP, but its replica does not respond"
          description: It is starting, overloaded or stuck. Check its log and CPU usage.
      - alert: BalsaNoLeader
        # A member that waits to join has an alert of its own.
        expr: balsa_has_leader == 0 unless on (job, instance) balsa_warning{warning="waiting"} == 1
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has no leader"
          description: If all members report this, writes fail. If one does, it cannot reach the others.
      - alert: BalsaTwoLeaders
        expr: sum by (job) (balsa_is_leader) > 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: more than one member claims to be the leader
          description: >-
            Members follow only the leader with the higher term, and the other steps down within an
            election timeout. If it does not, two clusters are scraped as one job, or there is a bug.
      - alert: BalsaLeaderChangesOften
        expr: max by (job) (increase(balsa_leader_changes_total[15m])) > 4
        labels:
          severity: warning
        annotations:
          summary: "the leader changed {{ $value | humanize }} times in 15 minutes"
          description: Check the leader for a slow disk, CPU saturation and packet loss.
      - alert: BalsaMemberNotReady
        # A learner without max-voters is never ready, and may stay a learner.
        expr: balsa_ready == 0 unless (balsa_is_learner == 1 and max_over_time(balsa_ready[1d]) == 0)
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is not ready"
          description: Its /readyz lists the reasons.
      - alert: BalsaMemberNotLive
        expr: balsa_live == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} is not live"
          description: Its /livez lists the reasons. It will not recover by itself.
      - alert: BalsaMemberBehind
        # The leader's own view: indexes of two members are never scraped at the same moment.
        expr: max by (job, member) (balsa_member_entries_behind and balsa_member_reachable == 1) > 10000
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "member {{ $labels.member }} is {{ $value | humanize }} entries behind"
          description: >-
            Its disk or network is slower than its peers'; /v1/members has its name.
      - alert: BalsaMemberDiverged
        expr: balsa_hash_diverged_index > 0
        labels:
          severity: critical
        annotations:
          summary: >-
            the state of {{ $labels.instance }} differs from the majority's since index {{ printf "%.0f" $value }}
          description: >-
            It rejects client requests. Remove it from the cluster, move its data directory aside and add it as a new
            member. Diagnose the cluster for the steps.
      - alert: BalsaHashesDiffer
        expr: max by (job) (balsa_hash_undecided) == 1
        labels:
          severity: critical
        annotations:
          summary: the members' state hashes differ, and no majority agrees on one
          description: >-
            Clients may get different results from different members. Diagnose the cluster for the steps.
      - alert: BalsaDiskFull
        expr: balsa_warning{warning="disk-full"} == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} rejects writes because its disk is full"
          description: >-
            Reads still work. Free or add space for the data directory, and the member accepts
            writes again.
      - alert: BalsaFsyncSlow
        expr: balsa_warning{warning="fsync-slow"} == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has a WAL fsync latency above 50 ms"
          description: >-
            Every write waits for this. Use a faster or less busy disk for the data
            directory.
      - alert: BalsaStoreNearQuota
        expr: balsa_store_live_bytes > 0.8 * balsa_store_quota_bytes
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has used more than 80% of its quota"
          description: >-
            Above the quota, puts are rejected. Delete keys, or raise quota-backend-bytes and the heap on
            all members.
      - alert: BalsaStoreFull
        expr: balsa_warning{warning="over-quota"} == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} rejects puts because the quota is exhausted"
          description: >-
            Delete keys, or raise quota-backend-bytes and the heap on all members.
      - alert: BalsaHeapSmall
        expr: balsa_warning{warning="heap-small"} == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "the index of {{ $labels.instance }} uses more than 80% of its memory limit"
          description: >-
            Delete keys and compact, or raise -Xmx, and memory-budget-bytes where it is set, on all members.
      - alert: BalsaHeapFull
        expr: balsa_warning{warning="heap-full"} == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} rejects puts because the index has reached its memory limit"
          description: >-
            Delete keys and compact, or raise -Xmx, and memory-budget-bytes where it is set, on all members.
      - alert: BalsaCertificateEnds
        expr: balsa_warning{warning="certificate-ends"} == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "a certificate of {{ $labels.instance }} expires within two weeks"
          description: >-
            balsa_certificate_expiry_seconds says which. Replace its files; the member
            reloads them automatically.
      - alert: BalsaCertificateEnded
        expr: balsa_warning{warning="certificate-ended"} == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "a certificate of {{ $labels.instance }} has expired"
          description: >-
            Clients or other members cannot connect. Replace its files; the member reloads
            them automatically.
      - alert: BalsaPeersInsecure
        # A change to the secret takes a few rolling restarts.
        expr: max by (job) (balsa_warning{warning="peers-insecure"}) == 1
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: a peer port accepts connections without authentication
          description: >-
            Anyone who reaches it can pose as a member. Give all members a cluster-secret or peer certificates, and finish the rollout.
      - alert: BalsaBackupOverdue
        expr: max by (job) (balsa_warning{warning="backup-overdue"}) == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: the scheduled backup is overdue, or backup-dir keeps failing
          description: >-
            A total loss could lose more than an interval of writes. The warning in /v1/status says why; check backup-dir.
      - alert: BalsaBackupLocal
        expr: max by (job) (balsa_warning{warning="backup-local"}) == 1
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: backups lie only on their writer's own disk
          description: >-
            They would be lost with it. Set backup-dir to a shared volume, or copy them elsewhere.
      - alert: BalsaRolledBack
        expr: max by (job) (balsa_warning{warning="rolled-back"}) == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: the cluster was rolled back, and lacks writes that a backup has
          description: Fencing tokens may repeat. See the warning rolled-back in the runbook.
      - alert: BalsaClocksApart
        # Both members report the skew, and so may a third.
        expr: max by (job) (balsa_warning{warning="clocks-apart"}) == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: the clock skew between two members exceeds 5 seconds
          description: >-
            Certificates and signed tokens may be rejected, and log timestamps do not line up. Check the
            NTP service on the hosts; balsa_clock_offset_seconds says how far each clock is ahead.
      - alert: BalsaNoDiscovery
        expr: balsa_warning{warning="no-discovery"} == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} runs without discovery"
          description: New members may not find it. It keeps retrying; its log says why Hazelcast fails.
      - alert: BalsaMachineStuck
        expr: balsa_warning{warning="machine-stuck"} == 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "a state machine's code does not return on {{ $labels.instance }}"
          description: >-
            It was refused, but keeps a thread. At cluster version 3 a command blocks all writes instead.
            Diagnose the cluster for the steps.
      - alert: BalsaMachineMissing
        expr: balsa_warning{warning="machine-missing"} == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} lacks the code of an active state machine"
          description: It cannot run the machine's commands or queries. Install the machine, or remove it.
      - alert: BalsaMachineOverloaded
        expr: balsa_warning{warning="machine-overloaded"} == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "a state machine on {{ $labels.instance }} refuses calls"
          description: It cannot run them in time. Shorten them, send fewer, or split the machine.
      - alert: BalsaMachineNewer
        expr: balsa_warning{warning="machine-newer"} == 1
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} runs a newer version of a state machine than the active one"
          description: The versions take turns until every member has the new one. Finish the deployment.
      - alert: BalsaMachineClockAhead
        expr: balsa_warning{warning="machine-clock-ahead"} == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "a state machine's time is ahead of the clock of {{ $labels.instance }}"
          description: That clock is behind, or an earlier leader's was ahead. Check the clocks.
      - alert: BalsaTimersParked
        # Every member reports the same timers.
        expr: max by (job) (balsa_warning{warning="timers-parked"}) == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: a state machine has timers that failed
          description: They wait to be retried or dropped. Diagnose the cluster for the steps.
      - alert: BalsaValueBad
        expr: balsa_warning{warning="bad-value"} == 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "the application of {{ $labels.instance }} cannot read a typed value"
          description: No instance can start until the value is corrected. The member's status names the key.
      - alert: BalsaProposalsPending
        expr: min_over_time(balsa_proposals_pending[2m]) > 1000
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has had more than 1000 pending proposals for 2 minutes"
          description: Writes arrive faster than a quorum can store them, or quorum is lost.
      - alert: BalsaProposalsFailed
        expr: rate(balsa_proposals_failed_total[5m]) > 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} rejects {{ $value | humanize }} writes per second"
          description: Check for a missing leader, a full store or a full disk.
      - alert: BalsaServerErrors
        # Excludes gRPC streams, locks and elections, which clients cancel with their own deadlines.
        expr: >-
          sum by (job) (rate(balsa_http_requests_seconds_count{status=~"5..",route!~"/livez|/readyz|/health"}[5m]))
          > 0.01 * sum by (job) (rate(balsa_http_requests_seconds_count[5m]))
          or sum by (job) (rate(grpc_server_handled_total{job="balsa",grpc_type="unary",grpc_service=~"etcdserverpb.*",grpc_code=~"Unavailable|Internal|DataLoss|DeadlineExceeded|ResourceExhausted"}[5m]))
          > 0.01 * sum by (job) (rate(grpc_server_handled_total{job="balsa",grpc_type="unary",grpc_service=~"etcdserverpb.*"}[5m]))
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: more than 1% of the HTTP requests or of the gRPC calls fail with a server error
          description: The responses say whether the request was refused or its outcome is unknown.
      - alert: BalsaRequestsSlow
        expr: >-
          histogram_quantile(0.99, sum by (job, le) (rate(balsa_http_requests_seconds_bucket{route=~"/v1/kv.*|/v1/txn"}[5m])))
          > 1
          or histogram_quantile(0.99, sum by (job, le) (rate(grpc_server_handling_seconds_bucket{job="balsa",grpc_service="etcdserverpb.KV",grpc_method!="Compact"}[5m])))
          > 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "the p99 request latency is {{ $value | humanizeDuration }}"
          description: Compare with the WAL fsync latency and CPU usage.
      - alert: BalsaWatchesCutOff
        expr: increase(balsa_watches_cut_off_total[10m]) > 0
        labels:
          severity: info
        annotations:
          summary: "{{ $labels.instance }} cancelled {{ $value | humanize }} slow watches"
          description: They can resume from the last revision that they saw.
      - alert: BalsaSnapshotsInstalledOften
        expr: increase(balsa_snapshots_installed_total[1h]) > 3
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} needed {{ $value | humanize }} snapshots within an hour"
          description: It keeps falling behind. Check its disk, CPU and network.
