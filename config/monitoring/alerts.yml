# Each alert has a test in alerts.test.yml: promtool test rules alerts.test.yml
groups:
  - name: v-stack
    rules:
      - alert: VsdUnreachable
        expr: up{job="vsd"} == 0
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "A node does not answer Prometheus."
          runbook: "Run `systemctl status vsd` there; if it runs, the token may have expired."
      - alert: VsdNoLeader
        expr: max by (job) (vsd_raft_has_leader) == 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "The cluster has no quorum: videos play, and nothing can be changed."
          runbook: "Start the nodes that are missing from `vsctl cluster status --stale`."
      - alert: VsdNodeDown
        expr: max by (job) (vsd_cluster_nodes{state="down"}) > 0
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "A node is down."
          runbook: "`vsctl node ls` names it. Start it, or replace it with `vsctl node rm`."
      - alert: VsdChunksMissing
        expr: max by (job) (vsd_cluster_chunks{state="missing"}) > 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "Parts of videos cannot be read."
          runbook: "Start nodes and mount disks that `vsctl status` names; else `vsctl backup restore`."
      - alert: VsdChunksDegraded
        expr: max by (job) (vsd_cluster_chunks{state="degraded"}) > 0
        for: 30m
        labels: {severity: page}
        annotations:
          summary: "Chunks have been missing a copy for half an hour."
          runbook: "`vsctl repair status` says what repair waits for."
      - alert: VsdRepairPaused
        expr: max by (job) (vsd_cluster_paused{work="repair"}) == 1
        for: 30m
        labels: {severity: page}
        annotations:
          summary: "Repair is paused."
          runbook: "Run `vsctl repair resume`."
      - alert: VsdDisksFillUp
        expr: min by (job) (vsd_cluster_disk_left_seconds) < 7 * 86400
        for: 30m
        labels: {severity: page}
        annotations:
          summary: "The disks are full within a week."
          runbook: "Add a disk or a node; `vsctl df` shows what the trash holds."
      - alert: VsdDiskNearlyFull
        expr: vsd_dir_disk_free_bytes / vsd_dir_disk_bytes < 0.15
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "A disk is 85 % full."
          runbook: "Add a disk or a node; `vsctl df` shows what the trash holds."
      - alert: VsdDiskUnusable
        expr: vsd_dirs_lost > 0 or vsd_dir_writable == 0 or vsd_dir_slow == 1
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "A disk is missing, read-only or stalled."
          runbook: "`vsctl doctor` names it, and the remedy."
      - alert: VsdDiskRots
        expr: increase(vsd_corrupt_reads_total[1h]) > 0
        for: 1m
        labels: {severity: ticket}
        annotations:
          summary: "A disk has returned damaged chunks."
          runbook: "Repair replaces them from other nodes; a single node needs `vsctl backup restore`. If it goes on, replace the disk, in a cluster after `vsctl node drain`."
      - alert: VsdScrubOverdue
        expr: time() - vsd_dir_scrub_ended_timestamp_seconds > 35 * 86400
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "Chunks have not been checked for 35 days."
          runbook: "Run `vsctl scrub start --node NODE`."
      - alert: VsdBackupOld
        expr: time() - max by (job) (vsd_cluster_backup_timestamp_seconds) > 8 * 86400
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "No backup was completed for 8 days."
          runbook: "Run `vsctl backup create DIR`, and look at its timer."
      - alert: VsdLeaderChangesOften
        expr: max by (job) (increase(vsd_raft_elections_total[15m])) > 5
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "The leader changes again and again."
          runbook: "Look at disk-sync and election-timing in `vsctl doctor -o wide`."
      - alert: VsdRequestsFail
        expr: sum by (job) (rate(vsd_request_duration_seconds_count{kind!="internal", outcome="failed"}[10m])) / sum by (job) (rate(vsd_request_duration_seconds_count{kind!="internal"}[10m])) > 0.05
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "More than 5 % of the requests fail."
          runbook: "Read `vsctl logs`."
      - alert: VsdAnswersSlow
        expr: histogram_quantile(0.95, sum by (job, le) (rate(vsd_request_duration_seconds_bucket{kind="prompt"}[5m]))) > 1
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "More than 5 % of the answers have taken over a second for ten minutes."
          runbook: "Look at disk-sync in `vsctl doctor -o wide`, and at how long players wait for pieces."
      - alert: VsdAvailabilityLow
        expr: sum by (job) (rate(vsd_request_duration_seconds_count{kind!="internal", outcome="failed"}[1d])) / sum by (job) (rate(vsd_request_duration_seconds_count{kind!="internal"}[1d])) > 0.001
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "Less than 99.9 % of the requests of the last day were served."
          runbook: "`vsctl events --type node,disk,chunks` shows what has happened."
      - alert: VsdPasswordsGuessed
        expr: sum by (job) (increase(vsd_logins_total{outcome!="ok"}[10m])) > 20
        for: 1m
        labels: {severity: ticket}
        annotations:
          summary: "Many log-ins have failed."
          runbook: "`vsctl audit ls --refused` shows from where."
      - alert: VsdCertificateExpires
        expr: vsd_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "gateway.certificate expires within two weeks."
          runbook: "Renew it; vsd reads the new files by itself."
      - alert: VsdSinkBehind
        expr: min by (job, sink) (vsd_sink_lag_seconds > 300 unless vsd_sink_paused == 1) or min by (job, sink) (vsd_sink_failing) == 1
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "A sink fails, or is more than five minutes behind."
          runbook: "`vsctl sink ls` shows its last error."
      - alert: VsdSinkSkippedEvents
        expr: max by (job, sink) (increase(vsd_sink_skipped_total[1h])) > 0
        for: 1m
        labels: {severity: ticket}
        annotations:
          summary: "Events were deleted before a sink had delivered them."
          runbook: "Have its consumer read the library again, and raise events.keep or events.max."
      - alert: VsdVideosAtRisk
        expr: max by (job) (vsd_cluster_videos_at_risk) > 0 or max by (job) (vsd_cluster_files_at_risk) > 0
        for: 30m
        labels: {severity: page}
        annotations:
          summary: "Videos survive fewer losses of nodes than their scheme promises."
          runbook: "`vsctl status` names the command."
      - alert: VsdJournalFailing
        expr: vsd_journal_failing > 0
        for: 10m
        labels: {severity: page}
        annotations:
          summary: "The metadata journal cannot be written, so an only voter reports no upload as stored."
          runbook: "`vsctl doctor` says what is wrong with the disks."
      - alert: VsdTierDown
        expr: max by (job, tier) (vsd_tier_up) == 0
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "A tier cannot be used."
          runbook: "`vsctl status` says why."
      - alert: VsdNightlyBackupLate
        expr: max by (job) (vsd_cluster_nightly_backup_late) == 1
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "The nightly backup has failed, or none has ended for two days."
          runbook: "`vsctl backup schedule` shows its last error."
      - alert: VsdEncodingBacklog
        expr: max by (job) (vsd_encode_backlog_seconds) > 3600
        for: 12h
        labels: {severity: ticket}
        annotations:
          summary: "Renditions have been more than an hour behind for twelve hours."
          runbook: "`vsctl job ls` shows the jobs. Add a worker, or turn renditions.background off."
