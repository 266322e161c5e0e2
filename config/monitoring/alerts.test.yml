# Each alert is quiet for nine minutes, and has fired at the end of an hour.
rule_files: [alerts.yml]
tests:
  - interval: 1m
    input_series:
      - {series: 'up{job="vsd", instance="a"}', values: '1x9 0x60'}
    alert_rule_test:
      - {alertname: VsdUnreachable, eval_time: 9m}
      - alertname: VsdUnreachable
        eval_time: 60m
        exp_alerts:
          - exp_labels: {job: vsd, instance: a, severity: page}
            exp_annotations:
              summary: "A node does not answer Prometheus."
              runbook: "Run `systemctl status vsd` there; if it runs, the token may have expired."
  - interval: 1m
    input_series:
      - {series: 'vsd_raft_has_leader{job="vsd", instance="a"}', values: '1x9 0x60'}
    alert_rule_test:
      - {alertname: VsdNoLeader, eval_time: 9m}
      - alertname: VsdNoLeader
        eval_time: 60m
        exp_alerts:
          - exp_labels: {job: vsd, severity: page}
            exp_annotations:
              summary: "The cluster has no quorum: videos play, and nothing can be changed."
              runbook: "Start the nodes that are missing from `vsctl cluster status --stale`."
  - interval: 1m
    input_series:
      - {series: 'vsd_cluster_nodes{job="vsd", instance="a", state="down"}', values: '0x9 1x60'}
    alert_rule_test:
      - {alertname: VsdNodeDown, eval_time: 9m}
      - alertname: VsdNodeDown
        eval_time: 60m
        exp_alerts:
          - exp_labels: {job: vsd, severity: page}
            exp_annotations:
              summary: "A node is down."
              runbook: "`vsctl node ls` names it. Start it, or replace it with `vsctl node rm`."
  - interval: 1m
    input_series:
      - {series: 'vsd_cluster_chunks{job="vsd", instance="a", state="missing"}', values: '0x9 3x60'}
    alert_rule_test:
      - {alertname: VsdChunksMissing, eval_time: 9m}
      - alertname: VsdChunksMissing
        eval_time: 60m
        exp_alerts:
          - exp_labels: {job: vsd, severity: page}
            exp_annotations:
              summary: "Parts of videos cannot be read."
              runbook: "Start nodes and mount disks that `vsctl status` names; else `vsctl backup restore`."
  - interval: 1m
    input_series:
      - {series: 'vsd_cluster_chunks{job="vsd", instance="a", state="degraded"}', values: '0x9 3x60'}
    alert_rule_test:
      - {alertname: VsdChunksDegraded, eval_time: 9m}
      - alertname: VsdChunksDegraded
        eval_time: 60m
        exp_alerts:
          - exp_labels: {job: vsd, severity: page}
            exp_annotations:
              summary: "Chunks have been missing a copy for half an hour."
              runbook: "`vsctl repair status` says what repair waits for."
  - interval: 1m
    input_series:
      - {series: 'vsd_cluster_paused{job="vsd", instance="a", work="repair"}', values: '0x9 1x60'}
    alert_rule_test:
      - {alertname: VsdRepairPaused, eval_time: 9m}
      - alertname: VsdRepairPaused
        eval_time: 60m
        exp_alerts:
          - exp_labels: {job: vsd, severity: page}
            exp_annotations:
              summary: "Repair is paused."
              runbook: "Run `vsctl repair resume`."
  - interval: 1m
    input_series:
      - {series: 'vsd_cluster_disk_left_seconds{job="vsd", instance="a"}', values: '9000000x9 86400x60'}
    alert_rule_test:
      - {alertname: VsdDisksFillUp, eval_time: 9m}
      - alertname: VsdDisksFillUp
        eval_time: 60m
        exp_alerts:
          - exp_labels: {job: vsd, severity: page}
            exp_annotations:
              summary: "The disks are full within a week."
              runbook: "Add a disk or a node; `vsctl df` shows what the trash holds."
  - interval: 1m
    input_series:
      - {series: 'vsd_dir_disk_free_bytes{job="vsd", instance="a"}', values: '50x9 10x60'}
      - {series: 'vsd_dir_disk_bytes{job="vsd", instance="a"}', values: '100x70'}
    alert_rule_test:
      - {alertname: VsdDiskNearlyFull, eval_time: 9m}
      - alertname: VsdDiskNearlyFull
        eval_time: 60m
        exp_alerts:
          - exp_labels: {job: vsd, instance: a, severity: ticket}
            exp_annotations:
              summary: "A disk is 85 % full."
              runbook: "Add a disk or a node; `vsctl df` shows what the trash holds."
  - interval: 1m
    input_series:
      - {series: 'vsd_dirs_lost{job="vsd", instance="a"}', values: '0x70'}
      - {series: 'vsd_dir_writable{job="vsd", instance="a"}', values: '1x9 0x60'}
      - {series: 'vsd_dir_slow{job="vsd", instance="a"}', values: '0x70'}
    alert_rule_test:
      - {alertname: VsdDiskUnusable, eval_time: 9m}
      - alertname: VsdDiskUnusable
        eval_time: 60m
        exp_alerts:
          - exp_labels: {job: vsd, instance: a, severity: page}
            exp_annotations:
              summary: "A disk is missing, read-only or stalled."
              runbook: "`vsctl doctor` names it, and the remedy."
  - interval: 1m
    input_series:
      - {series: 'vsd_corrupt_reads_total{job="vsd", instance="a"}', values: '0x9 1+1x60'}
    alert_rule_test:
      - {alertname: VsdDiskRots, eval_time: 9m}
      - alertname: VsdDiskRots
        eval_time: 60m
        exp_alerts:
          - exp_labels: {job: vsd, instance: a, severity: ticket}
            exp_annotations:
              summary: "A disk has returned damaged chunks."
              runbook: "Repair replaces them from other nodes; a single node needs `vsctl backup restore`. If it goes on, replace the disk, in a cluster after `vsctl node drain`."
  - interval: 1m
    input_series:
      - {series: 'vsd_dir_scrub_ended_timestamp_seconds{job="vsd", instance="a"}', values: '0x9 -4000000x60'}
    alert_rule_test:
      - {alertname: VsdScrubOverdue, eval_time: 9m}
      - alertname: VsdScrubOverdue
        eval_time: 60m
        exp_alerts:
          - exp_labels: {job: vsd, instance: a, severity: ticket}
            exp_annotations:
              summary: "Chunks have not been checked for 35 days."
              runbook: "Run `vsctl scrub start --node NODE`."
  - interval: 1m
    input_series:
      - {series: 'vsd_cluster_backup_timestamp_seconds{job="vsd", instance="a"}', values: '0x9 -800000x60'}
    alert_rule_test:
      - {alertname: VsdBackupOld, eval_time: 9m}
      - alertname: VsdBackupOld
        eval_time: 60m
        exp_alerts:
          - exp_labels: {job: vsd, severity: ticket}
            exp_annotations:
              summary: "No backup was completed for 8 days."
              runbook: "Run `vsctl backup create DIR`, and look at its timer."
  - interval: 1m
    input_series:
      - {series: 'vsd_raft_elections_total{job="vsd", instance="a"}', values: '1x9 2+1x60'}
    alert_rule_test:
      - {alertname: VsdLeaderChangesOften, eval_time: 9m}
      - alertname: VsdLeaderChangesOften
        eval_time: 60m
        exp_alerts:
          - exp_labels: {job: vsd, severity: ticket}
            exp_annotations:
              summary: "The leader changes again and again."
              runbook: "Look at disk-sync and election-timing in `vsctl doctor -o wide`."
  - interval: 1m
    input_series:
      - {series: 'vsd_request_duration_seconds_count{job="vsd", kind="prompt", outcome="failed"}', values: '0x9 1+10x60'}
      - {series: 'vsd_request_duration_seconds_count{job="vsd", kind="prompt", outcome="ok"}', values: '0+10x70'}
    alert_rule_test:
      - {alertname: VsdRequestsFail, eval_time: 9m}
      - alertname: VsdRequestsFail
        eval_time: 60m
        exp_alerts:
          - exp_labels: {job: vsd, severity: ticket}
            exp_annotations:
              summary: "More than 5 % of the requests fail."
              runbook: "Read `vsctl logs`."
  - interval: 1m
    input_series:
      - {series: 'vsd_logins_total{job="vsd", instance="a", outcome="failed"}', values: '0x9 5+5x60'}
    alert_rule_test:
      - {alertname: VsdPasswordsGuessed, eval_time: 9m}
      - alertname: VsdPasswordsGuessed
        eval_time: 60m
        exp_alerts:
          - exp_labels: {job: vsd, severity: ticket}
            exp_annotations:
              summary: "Many log-ins have failed."
              runbook: "`vsctl audit ls --refused` shows from where."
  - interval: 1m
    input_series:
      - {series: 'vsd_certificate_expiry_timestamp_seconds{job="vsd", instance="a"}', values: '9000000x9 90000x60'}
    alert_rule_test:
      - {alertname: VsdCertificateExpires, eval_time: 9m}
      - alertname: VsdCertificateExpires
        eval_time: 60m
        exp_alerts:
          - exp_labels: {job: vsd, instance: a, severity: ticket}
            exp_annotations:
              summary: "gateway.certificate expires within two weeks."
              runbook: "Renew it; vsd reads the new files by itself."
  - interval: 1m
    input_series:
      - {series: 'vsd_sink_lag_seconds{job="vsd", instance="a", sink="hook"}', values: '0x9 60+60x60'}
    alert_rule_test:
      - {alertname: VsdSinkBehind, eval_time: 9m}
      - alertname: VsdSinkBehind
        eval_time: 60m
        exp_alerts:
          - exp_labels: {job: vsd, sink: hook, severity: ticket}
            exp_annotations:
              summary: "A sink fails, or is more than five minutes behind."
              runbook: "`vsctl sink ls` shows its last error."
  - interval: 1m
    input_series:
      - {series: 'vsd_sink_skipped_total{job="vsd", instance="a", sink="hook"}', values: '0x9 7x60'}
    alert_rule_test:
      - {alertname: VsdSinkSkippedEvents, eval_time: 9m}
      - alertname: VsdSinkSkippedEvents
        eval_time: 60m
        exp_alerts:
          - exp_labels: {job: vsd, sink: hook, severity: ticket}
            exp_annotations:
              summary: "Events were deleted before a sink had delivered them."
              runbook: "Have its consumer read the library again, and raise events.keep or events.max."
  - interval: 1m
    input_series:
      - {series: 'vsd_journal_failing{job="vsd", instance="a"}', values: '0x9 1x60'}
    alert_rule_test:
      - {alertname: VsdJournalFailing, eval_time: 9m}
      - alertname: VsdJournalFailing
        eval_time: 60m
        exp_alerts:
          - exp_labels: {job: vsd, instance: a, severity: page}
            exp_annotations:
              summary: "The metadata journal cannot be written, so an only voter reports no upload as stored."
              runbook: "`vsctl doctor` says what is wrong with the disks."
  - interval: 1m
    input_series:
      - {series: 'vsd_tier_up{job="vsd", instance="a", tier="cold"}', values: '1x9 0x60'}
    alert_rule_test:
      - {alertname: VsdTierDown, eval_time: 9m}
      - alertname: VsdTierDown
        eval_time: 60m
        exp_alerts:
          - exp_labels: {job: vsd, tier: cold, severity: ticket}
            exp_annotations:
              summary: "A tier cannot be used."
              runbook: "`vsctl status` says why."
  - interval: 1m
    input_series:
      - {series: 'vsd_cluster_videos_at_risk{job="vsd", instance="a"}', values: '0x9 3x60'}
    alert_rule_test:
      - {alertname: VsdVideosAtRisk, eval_time: 39m}
      - alertname: VsdVideosAtRisk
        eval_time: 60m
        exp_alerts:
          - exp_labels: {job: vsd, severity: page}
            exp_annotations:
              summary: "Videos survive fewer losses of nodes than their scheme promises."
              runbook: "`vsctl status` names the command."
  - interval: 1m
    input_series:
      - {series: 'vsd_cluster_nightly_backup_late{job="vsd", instance="a"}', values: '0x9 1x60'}
    alert_rule_test:
      - {alertname: VsdNightlyBackupLate, eval_time: 9m}
      - alertname: VsdNightlyBackupLate
        eval_time: 60m
        exp_alerts:
          - exp_labels: {job: vsd, severity: ticket}
            exp_annotations:
              summary: "The nightly backup has failed, or none has ended for two days."
              runbook: "`vsctl backup schedule` shows its last error."
  - interval: 1m
    input_series:
      - {series: 'vsd_encode_backlog_seconds{job="vsd", instance="a"}', values: '7200x800'}
    alert_rule_test:
      - {alertname: VsdEncodingBacklog, eval_time: 11h}
      - alertname: VsdEncodingBacklog
        eval_time: 13h
        exp_alerts:
          - exp_labels: {job: vsd, severity: ticket}
            exp_annotations:
              summary: "Renditions have been more than an hour behind for twelve hours."
              runbook: "`vsctl job ls` shows the jobs. Add a worker, or turn renditions.background off."
  # 4 % are slow for half an hour, and then 6 %. Uploads do not count.
  - interval: 1m
    input_series:
      - {series: 'vsd_request_duration_seconds_bucket{job="vsd", kind="prompt", le="1.0"}', values: '0+96x30 2974+94x40'}
      - {series: 'vsd_request_duration_seconds_bucket{job="vsd", kind="prompt", le="2.5"}', values: '0+100x70'}
      - {series: 'vsd_request_duration_seconds_bucket{job="vsd", kind="prompt", le="+Inf"}', values: '0+100x70'}
      - {series: 'vsd_request_duration_seconds_bucket{job="vsd", kind="long", le="1.0"}', values: '0x70'}
      - {series: 'vsd_request_duration_seconds_bucket{job="vsd", kind="long", le="2.5"}', values: '0+100x70'}
      - {series: 'vsd_request_duration_seconds_bucket{job="vsd", kind="long", le="+Inf"}', values: '0+100x70'}
    alert_rule_test:
      - {alertname: VsdAnswersSlow, eval_time: 35m}
      - alertname: VsdAnswersSlow
        eval_time: 60m
        exp_alerts:
          - exp_labels: {job: vsd, severity: ticket}
            exp_annotations:
              summary: "More than 5 % of the answers have taken over a second for ten minutes."
              runbook: "Look at disk-sync in `vsctl doctor -o wide`, and at how long players wait for pieces."
  # 0.05 % fail for half an hour, and then 0.3 %. Heartbeats do not hide that.
  - interval: 1m
    input_series:
      - {series: 'vsd_request_duration_seconds_count{job="vsd", kind="prompt", outcome="failed"}', values: '0+1x30 36+6x40'}
      - {series: 'vsd_request_duration_seconds_count{job="vsd", kind="prompt", outcome="ok"}', values: '0+2000x70'}
      - {series: 'vsd_request_duration_seconds_count{job="vsd", kind="internal", outcome="ok"}', values: '0+90000x70'}
    alert_rule_test:
      - {alertname: VsdAvailabilityLow, eval_time: 35m}
      - alertname: VsdAvailabilityLow
        eval_time: 60m
        exp_alerts:
          - exp_labels: {job: vsd, severity: ticket}
            exp_annotations:
              summary: "Less than 99.9 % of the requests of the last day were served."
              runbook: "`vsctl events --type node,disk,chunks` shows what has happened."
