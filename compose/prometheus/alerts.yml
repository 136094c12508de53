groups:
  - name: restreplicas
    rules:
      - alert: NoWrites
        # Checked for each cluster. A replica that does not answer counts as not leading.
        expr: sum by (job) (restreplicas_serving or 0 * up{job=~"restreplicas.*"}) == 0
        for: 15s
        annotations:
          summary: "No replica of {{ $labels.job }} leads. Writes wait, and are refused after their time limit."

      - alert: ReplicaDown
        expr: up{job=~"restreplicas.*"} == 0
        for: 1m
        annotations:
          summary: "{{ $labels.instance }} does not answer. GET /cluster on another one says how many more may fail."

      - alert: ReplicaNotReady
        # A replica that has reached no leader since its start has no staleness, so ReplicaBehind does not see it.
        expr: restreplicas_ready == 0
        for: 5m
        annotations:
          summary: "{{ $labels.instance }} runs, but is not ready for reads. 'restreplicas cluster status' or GET /cluster says why."

      - alert: NoSpareVoter
        # One or two voters can never lose one. After a restore, only the settings still name all voters.
        # The restarts of a rolling upgrade may follow each other without a scrape in between, so the delay covers them all.
        expr: min by (job) (restreplicas_voters_spare and (restreplicas_voters >= 3 or restreplicas_voters_configured >= 3)) == 0
        for: 10m
        annotations:
          summary: "Writes to {{ $labels.job }} stop if one more voter fails. 'restreplicas cluster status' or GET /cluster shows which node is missing."

      - alert: ReplicaWarning
        expr: restreplicas_warning == 1
        for: 15m
        annotations:
          summary: "{{ $labels.instance }} has a lasting warning ({{ $labels.topic }}). 'restreplicas cluster status' or GET /cluster says what to do."

      - alert: DiskFillingUp
        expr: restreplicas_warning{topic="space"} == 1
        for: 2m
        annotations:
          summary: "{{ $labels.instance }} will soon have no room for a backup or a snapshot. Enlarge its disk, or delete documents and run 'restreplicas cluster compact'."

      - alert: ReplicaInTrouble
        expr: restreplicas_trouble == 1
        annotations:
          summary: "{{ $labels.instance }}: {{ $labels.trouble }}. GET /cluster says more."

      - alert: ReplicaSlow
        # If another replica is much faster, it takes over the leadership, and the slow one stays a follower.
        expr: restreplicas_delay_seconds > 0.04
        for: 2m
        annotations:
          summary: "{{ $labels.instance }} waits {{ $value | humanizeDuration }} for its {{ $labels.resource }}. Look at its volume's limits, and at what else runs there."

      - alert: ReplicaBehind
        expr: restreplicas_staleness_seconds > 10
        for: 1m
        annotations:
          summary: "{{ $labels.instance }} is {{ $value | humanizeDuration }} behind."

      - alert: LeadsWithoutLease
        expr: restreplicas_lease{lease="failsafe"} == 1
        for: 1m
        annotations:
          summary: "{{ $labels.instance }} leads without a valid Redis lease. No data is at risk; the next election takes longer."

      - alert: CertificateExpires
        expr: restreplicas_certificate_remaining_seconds < 7 * 86400
        annotations:
          summary: "{{ $labels.instance }}: the certificate for {{ $labels.certificate }} expires in {{ $value | humanizeDuration }}. Replace its file; no restart is needed. In a cluster's folder, 'restreplicas cluster renew' issues the nodes' certificates."

      - alert: BackupOverdue
        expr: time() - restreplicas_backup_success_timestamp_seconds > 2 * restreplicas_backup_interval_seconds
        for: 15m
        annotations:
          summary: "{{ $labels.instance }} knows of no backup from the last two periods. GET /cluster says why."

      - alert: LogOverdue
        # The leader backs up the log every ten seconds (Backups:LogEvery). If it cannot, another replica does.
        # The age is taken at the scrape: time() would add up to a scrape interval.
        expr: min by (job) (timestamp(restreplicas_backup_restorable_timestamp_seconds) - restreplicas_backup_restorable_timestamp_seconds) > 60
        for: 1m
        annotations:
          summary: "A disaster would cost {{ $labels.job }} what was written in the last {{ $value | humanizeDuration }}. GET /cluster says why."

      - alert: RestoreUntried
        # Only the node that makes the backups tests a restore; the others report 0. The limit assumes the default of Backups:CheckEvery, a week.
        expr: time() - max by (job) (restreplicas_backup_check_timestamp_seconds) > 21 * 86400 + 2 * max by (job) (restreplicas_backup_interval_seconds)
        for: 1d
        annotations:
          summary: "No replica of {{ $labels.job }} has read a backup back for three weeks. GET /cluster says why."
