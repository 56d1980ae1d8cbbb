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
        expr: 2 * sum by (job) (up{job="balsa"}) <= count by (job) (up{job="balsa"})
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: half of the members or more are down
          description: Writes are refused until a majority is back. Start the members that are down.
      - alert: BalsaMemberDown
        expr: up{job="balsa"} == 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} cannot be scraped"
          description: The last line of its log has the reason.
      - alert: BalsaMemberUnreachable
        expr: min by (job, member) (balsa_member_reachable) == 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "the leader does not hear from member {{ $labels.member }}"
          description: >-
            It is down or disconnected; "balsa status" shows its name. Remove it from the cluster if it
            does not come back.
      - alert: BalsaMemberSilent
        expr: balsa_answers == 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} serves HTTP, but its replica does not answer"
          description: It is starting, overloaded or stuck. Look at its log and its processor.
      - alert: BalsaNoLeader
        expr: balsa_has_leader == 0
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} knows no leader"
          description: If all members report this, writes fail. If one does, it cannot reach the others.
      - alert: BalsaTwoLeaders
        expr: sum by (job) (balsa_is_leader) > 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: more than one member believes that it leads
          description: >-
            Members obey only the leader with the higher term, and the other steps down within an
            election timeout. If it does not, two clusters are scraped as one job, or there is a bug.
      - alert: BalsaLeaderChangesOften
        expr: max by (job) (increase(balsa_leader_changes_total[15m])) > 4
        labels:
          severity: warning
        annotations:
          summary: "the leader changed {{ $value | humanize }} times in 15 minutes"
          description: Look for slow disks, busy processors and lost packets on the leader.
      - alert: BalsaMemberNotReady
        # A learner is never ready, and may stay one.
        expr: balsa_ready == 0 unless balsa_is_learner == 1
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
            Its disk or its network is slower than those of the others; "balsa status" shows its name.
      - alert: BalsaMemberDiverged
        expr: balsa_hash_diverged_index > 0
        labels:
          severity: critical
        annotations:
          summary: >-
            the state of {{ $labels.instance }} differs from the majority's since index {{ printf "%.0f" $value }}
          description: >-
            It refuses clients. Remove it from the cluster, move its data directory aside and add it as a new
            member; "balsa doctor" prints the commands.
      - alert: BalsaHashesDiffer
        expr: max by (job) (balsa_hash_undecided) == 1
        labels:
          severity: critical
        annotations:
          summary: the members' state hashes differ, and no majority agrees on one
          description: >-
            Clients may get different answers from different members. "balsa doctor" prints the steps.
      - alert: BalsaDiskFull
        expr: balsa_warning{warning="disk-full"} == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} refuses writes because its disk is full"
          description: >-
            Reads go on. Free or add space for the data directory, and the member takes
            writes again.
      - alert: BalsaFsyncSlow
        expr: balsa_warning{warning="fsync-slow"} == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} takes more than 50 ms to force its log"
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
            Above the quota, puts are refused. Delete keys, or raise --quota-backend-bytes and the heap on
            all members.
      - alert: BalsaStoreFull
        expr: balsa_warning{warning="over-quota"} == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} refuses puts because the quota is used up"
          description: >-
            Delete keys, or raise --quota-backend-bytes and the heap on all members.
      - alert: BalsaHeapSmall
        expr: balsa_warning{warning="heap-small"} == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "the index of {{ $labels.instance }} uses more than 80% of its memory limit"
          description: >-
            Delete keys and compact, or raise -Xmx, and --memory-budget-bytes where it is set, on all members.
      - alert: BalsaHeapFull
        expr: balsa_warning{warning="heap-full"} == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} refuses puts because the index has reached its memory limit"
          description: >-
            Delete keys and compact, or raise -Xmx, and --memory-budget-bytes where it is set, on all members.
      - alert: BalsaCertificateEnds
        expr: balsa_warning{warning="certificate-ends"} == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "a certificate of {{ $labels.instance }} ends within two weeks"
          description: >-
            balsa_certificate_expiry_seconds says which. Replace its files; the member
            reads them again by itself.
      - alert: BalsaCertificateEnded
        expr: balsa_warning{warning="certificate-ended"} == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "a certificate of {{ $labels.instance }} has ended"
          description: >-
            Clients or other members cannot connect. Replace its files; the member reads
            them again by itself.
      - alert: BalsaClocksApart
        # Of two members both report it, and a third one too.
        expr: max by (job) (balsa_warning{warning="clocks-apart"}) == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: the clocks of two members differ by more than 5 seconds
          description: >-
            Certificates and signed tokens may be refused, and the times in logs do not match. Check the
            time service of the machines; balsa_clock_offset_seconds says how far each clock is ahead.
      - alert: BalsaNoDiscovery
        expr: balsa_warning{warning="no-discovery"} == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} runs without discovery"
          description: New members may not find it. It keeps trying; its log says why Hazelcast fails.
      - alert: BalsaProposalsPending
        expr: min_over_time(balsa_proposals_pending[2m]) > 1000
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has had more than 1000 writes undecided for 2 minutes"
          description: Writes arrive faster than the majority stores them, or there is no majority.
      - alert: BalsaProposalsFailed
        expr: rate(balsa_proposals_failed_total[5m]) > 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} refuses {{ $value | humanize }} writes per second"
          description: Look for a missing leader, a full store or a full disk.
      - alert: BalsaServerErrors
        # Of gRPC, not streams, locks and elections, which clients end by deadlines of their own.
        expr: >-
          sum by (job) (rate(balsa_http_requests_seconds_count{status=~"5..",route!~"/livez|/readyz|/health"}[5m]))
          > 0.01 * sum by (job) (rate(balsa_http_requests_seconds_count[5m]))
          or sum by (job) (rate(grpc_server_handled_total{job="balsa",grpc_type="unary",grpc_service=~"etcdserverpb.*",grpc_code=~"Unavailable|Internal|DataLoss|DeadlineExceeded|ResourceExhausted"}[5m]))
          > 0.01 * sum by (job) (rate(grpc_server_handled_total{job="balsa",grpc_type="unary",grpc_service=~"etcdserverpb.*"}[5m]))
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: more than 1% of the HTTP requests or of the gRPC calls end with a server error
          description: Those answers say whether the request was refused or its outcome is unknown.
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
          summary: "one in a hundred requests takes longer than {{ $value | humanizeDuration }}"
          description: Compare with the time to force the log, and with the processor.
      - alert: BalsaWatchesCutOff
        expr: increase(balsa_watches_cut_off_total[10m]) > 0
        labels:
          severity: info
        annotations:
          summary: "{{ $labels.instance }} ended {{ $value | humanize }} watches that read too slowly"
          description: They can resume from the last revision that they saw.
      - alert: BalsaSnapshotsInstalledOften
        expr: increase(balsa_snapshots_installed_total[1h]) > 3
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} needed {{ $value | humanize }} snapshots within an hour"
          description: It falls behind again and again. Look at its disk, its processor and its network.
