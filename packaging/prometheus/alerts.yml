# What can go wrong with a cluster. `docs` is the heading in docs/how-to/runbooks.md that says what to do.
#
# severity: page   wake somebody
#           ticket  tomorrow is soon enough
groups:
  - name: namingo
    rules:
      # --- nodes and leadership

      - alert: NoNodeAnswers
        expr: absent(namingo_ready)
        for: 1m
        labels: { severity: page }
        annotations:
          summary: No node answers, so no other alert can tell what is wrong.
          docs: A majority is gone

      - alert: NodeDown
        # A node that repairs its state answers, but has no consensus.
        expr: up{job=~"namingo.*"} == 0 or (namingo_ready == 0 unless namingo_raft_is_leader)
        for: 1m
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} does not answer. Its process, its machine or the network is gone, or it is repairing its state."
          docs: A node died

      - alert: MetricsWithheld
        expr: max by (job) (namingo_metrics_withheld) == 1
        labels: { severity: ticket }
        annotations:
          summary: Prometheus gets only some metrics, so the alerts about cases, duties and name servers can't fire. List it in access.metrics.
          docs: Metrics are withheld

      - alert: NobodyLeads
        expr: max by (job) (namingo_raft_is_leader) == 0
        for: 10s
        labels: { severity: page }
        annotations:
          summary: No node leads. Nobody can write.
          docs: A majority is gone

      - alert: NodeBehind
        # while nobody leads, all nodes are behind, and NobodyLeads says so
        expr: |
          timestamp(namingo_state_time_seconds) - namingo_state_time_seconds > 10
          and on (job) max by (job) (namingo_raft_is_leader) == 1
        for: 1m
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} answers with data that is {{ $value | humanizeDuration }} old."
          docs: A node is behind

      - alert: VoterOverdue
        # NodeDown covers a voter that doesn't answer.
        expr: namingo_voter_overdue_seconds > 10 and on (job, node) namingo_node_info
        for: 1m
        labels: { severity: page }
        annotations:
          summary: Node {{ $labels.node }} answers, but has lacked an entry on disk for {{ $value | humanizeDuration }}. Stop no other voter.
          docs: A node is behind

      - alert: LinkStuck
        expr: namingo_link_stuck == 1
        for: 1m
        labels: { severity: page }
        annotations:
          summary: Large messages from {{ $labels.instance }} to node {{ $labels.node }} are lost. Small ones arrive, so check the MTU.
          docs: A link is stuck

      - alert: LogConflict
        expr: namingo_log_conflict == 1
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} has refused a leader. The voters went back in time, or a copy of one is running. Keep its files."
          docs: The voters went back in time

      - alert: WritesStalled
        # A leader that steps aside ends its stall, and the next one may stall again.
        expr: max by (job) (max_over_time(namingo_writes_stalled[30s])) == 1
        for: 1m
        labels: { severity: page }
        annotations:
          summary: A node leads, but its writes don't complete. `namingo-admin cluster status` names the cause.
          docs: Writes don't complete

      - alert: LeaderSteppedAside
        expr: increase(namingo_raft_step_asides_total[1h]) > 0
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} has stepped aside as the leader, because its writes didn't complete."
          docs: Writes don't complete

      - alert: NodeNotServing
        expr: namingo_serving == 0 unless namingo_drained == 1
        for: 15m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} doesn't answer the public well. Its /servingz says why."
          docs: A node is not serving

      - alert: NodeDrained
        expr: namingo_drained == 1
        for: 1d
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} has been drained for a day."
          docs: A node is not serving

      - alert: NodeAwaited
        expr: max by (job) (namingo_nodes_awaited and namingo_raft_is_leader == 1) > 0
        for: 2h
        labels: { severity: ticket }
        annotations:
          summary: "{{ $value }} nodes have a number, but have not joined."
          docs: A node is not serving

      - alert: LeaderChangesOften
        expr: max by (job) (changes(namingo_raft_leader_id[1h])) > 10
        labels: { severity: ticket }
        annotations:
          summary: The leader has changed {{ $value }} times within an hour. Each time, writes stop for a moment.
          docs: The leader changes often

      - alert: StatesDiffer
        expr: namingo_nodes_differing > 0
        labels: { severity: page }
        annotations:
          summary: "{{ $value }} nodes have another state than the rest."
          docs: A node's state differs

      - alert: StateRepaired
        expr: time() - namingo_state_repaired_timestamp_seconds < 86400
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} has repaired a damaged state file. Check its disk."
          docs: A state file is damaged

      - alert: ClockWrong
        expr: namingo_clock_wrong == 1
        for: 1m
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} can't lead because of its clock."
          docs: A clock is wrong

      # --- edges that follow several clusters

      - alert: PartitionUnavailable
        expr: namingo_partition_state{state="ready"} == 0
        for: 1m
        labels: { severity: page }
        annotations:
          summary: The partition {{ $labels.partition }} at {{ $labels.instance }} is down or behind. None of its names is reported as free.
          docs: A partition is unavailable

      - alert: TldNotServed
        expr: namingo_partition_tld_problems{problem=~"missing|disputed"} > 0
        for: 5m
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} doesn't answer for a TLD of {{ $labels.partition }} ({{ $labels.problem }})."
          docs: An edge's list of TLDs is wrong

      - alert: TldListOutdated
        expr: namingo_partition_tld_problems{problem=~"unlisted|duplicate"} > 0
        for: 1h
        labels: { severity: ticket }
        annotations:
          summary: The partition {{ $labels.partition }} has a TLD that {{ $labels.instance }} doesn't list for it ({{ $labels.problem }}).
          docs: An edge's list of TLDs is wrong

      # --- memory and disks

      - alert: MemoryAlmostFull
        expr: namingo_resident_memory_bytes / (namingo_machine_memory_bytes > 0) > 0.9
        for: 5m
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} holds {{ $value | humanizePercentage }} of the memory of its machine or container."
          docs: Memory runs out

      - alert: DiskFull
        expr: namingo_disk_full == 1
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} can't write, because its disk is full."
          docs: A disk is full

      - alert: DiskAlmostFull
        expr: namingo_disk_free_bytes / namingo_disk_size_bytes < 0.1
        for: 10m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanizePercentage }} of its disk left."
          docs: A disk is full

      - alert: DiskStalled
        expr: namingo_disk_stalled == 1
        for: 30s
        labels: { severity: page }
        annotations:
          summary: The disk of {{ $labels.instance }} completes no writes, so the node is not ready.
          docs: A disk is stalled

      - alert: DiskSlow
        expr: histogram_quantile(0.99, rate(namingo_log_fsync_seconds_bucket[5m])) > 0.1
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: "The disk of {{ $labels.instance }} needs {{ $value | humanizeDuration }} for a durable write."
          docs: A disk is slow

      - alert: StateFileBehind
        expr: namingo_raft_applied_index - namingo_raft_drained_index > 500000
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} can't write its state file as fast as commands come."
          docs: A disk is slow

      # --- what registrars and the public notice

      - alert: CommandsFail
        expr: sum by (job, instance) (rate(namingo_epp_commands_total{code="2400"}[1m])) > 0
        for: 3m
        labels: { severity: page }
        annotations:
          summary: Registrars get 2400 from {{ $labels.instance }} again and again.
          docs: Registrars get 2400

      - alert: TooManyWrites
        expr: sum by (job, instance, reason) (rate(namingo_writes_refused_total[1m])) > 0
        for: 3m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} refuses writes: too much waits ({{ $labels.reason }})."
          docs: Registrars get 2400

      - alert: CommandsSlow
        # Logins wait for their hash, and writes wait while a registrar is at the limit of its budget.
        expr: |
          histogram_quantile(0.9, sum by (job, instance, verb, le) (rate(namingo_epp_command_seconds_bucket{verb!="login"}[5m]))) > 2
          unless on (job, instance, verb) (
            namingo_epp_command_seconds_count{verb!~".*:(check|info)"}
            and on (job, instance) rate(namingo_registrar_writes_throttled_total[5m]) > 0
          )
        for: 10m
        labels: { severity: ticket }
        annotations:
          summary: One {{ $labels.verb }} in ten takes over {{ $value | humanizeDuration }} at {{ $labels.instance }}.
          docs: Responses are slow

      - alert: QueriesSlow
        expr: histogram_quantile(0.95, sum by (job, instance, service, le) (rate(namingo_query_seconds_bucket{service=~"whois|das|rdap"}[5m]))) > 0.5
        for: 10m
        labels: { severity: ticket }
        annotations:
          summary: One {{ $labels.service }} query in twenty takes over {{ $value | humanizeDuration }} at {{ $labels.instance }}.
          docs: Responses are slow

      - alert: QueriesFail
        expr: |
          sum by (job, instance, service) (rate(namingo_queries_total{answer="error"}[1m]))
          / sum by (job, instance, service) (rate(namingo_queries_total[1m])) > 0.01
        for: 3m
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} answers {{ $value | humanizePercentage }} of its {{ $labels.service }} queries with an error."
          docs: Queries fail

      - alert: ServiceFull
        expr: increase(namingo_connections_waited_total[5m]) > 0
        labels: { severity: ticket }
        annotations:
          summary: "All connections of {{ $labels.service }} at {{ $labels.instance }} are taken. New clients wait."
          docs: A service is full

      - alert: Defect
        expr: max by (job, action, object) (namingo_defect) > 0
        labels: { severity: page }
        annotations:
          summary: "The registry met a defect in {{ $labels.object }} ({{ $labels.action }})."
          docs: A defect

      - alert: LogLinesLost
        expr: increase(namingo_log_lines_lost_total[10m]) > 0
        labels: { severity: ticket }
        annotations:
          summary: Lines of the log of {{ $labels.instance }} are lost, because nobody reads it fast enough.
          docs: The log has gaps

      - alert: JobOverdue
        expr: namingo_job_overdue == 1
        for: 1m
        labels: { severity: page }
        annotations:
          summary: The job {{ $labels.name }} on {{ $labels.instance }} fails or hangs. `namingo-admin jobs status` shows its last error.
          docs: A job is overdue

      # A restart sets the metric to 0, and a node that is less than a week old can't be late.
      - alert: ScrubOverdue
        expr: >
          time() - max_over_time(namingo_state_scrub_completed_timestamp_seconds[7d]) > 7 * 86400
          and namingo_state_scrub_completed_timestamp_seconds
          and namingo_state_scrub_completed_timestamp_seconds offset 7d
        for: 1m
        labels: { severity: ticket }
        annotations:
          summary: The state file of {{ $labels.instance }} has not been scrubbed for a week.
          docs: A job is overdue

      # --- zones

      - alert: ZoneStopped
        expr: max by (job, zone) (namingo_zone_held) == 1
        for: 1m
        labels: { severity: page }
        annotations:
          summary: A check has stopped the zone {{ $labels.zone }}, or withholds mass removals from it.
          docs: A zone is broken

      - alert: MassChanges
        expr: max by (job) (namingo_mass_changes_open) > 0
        labels: { severity: page }
        annotations:
          summary: Unusually many domains of a registrar have changed or left. Its password may be stolen.
          docs: A registrar's password is stolen

      - alert: ZoneFrozen
        expr: max by (job, zone) (namingo_zone_frozen) == 1
        for: 1d
        labels: { severity: ticket }
        annotations:
          summary: The zone {{ $labels.zone }} has been frozen for a day. Was it forgotten?
          docs: A zone is broken

      - alert: ZoneBogus
        expr: max by (job, zone, problem) (namingo_dnssec_problem{problem=~"ds_mismatch|signature_invalid"}) == 1
        for: 0m
        labels: { severity: page }
        annotations:
          summary: Validating resolvers fail for the zone {{ $labels.zone }} ({{ $labels.problem }}).
          docs: Resolvers reject a signed zone

      - alert: SignaturesExpiring
        expr: max by (job, zone, problem) (namingo_dnssec_problem{problem="signature_expiring"}) == 1
        for: 5m
        labels: { severity: page }
        annotations:
          summary: Signatures of the zone {{ $labels.zone }} expire soon and have not been renewed.
          docs: The signer has stopped

      - alert: SignerDown
        expr: min by (job, zone, problem) (namingo_dnssec_problem{problem="signer_down"}) == 1
        for: 5m
        labels: { severity: page }
        annotations:
          summary: The signer does not answer for the zone {{ $labels.zone }}. Changes are not published, and signatures are not renewed.
          docs: The signer has stopped

      - alert: DsMatchesNoKey
        expr: max by (job, zone, problem) (namingo_dnssec_problem{problem="ds_stray"}) == 1
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: The parent has a DS record for the zone {{ $labels.zone }} that matches no key.
          docs: The parent has the wrong DS records

      - alert: DsChangeNeeded
        expr: max by (job, zone) (namingo_dnssec_ds_change_needed) == 1
        for: 1h
        labels: { severity: ticket }
        annotations:
          summary: The parent must change the DS records of the zone {{ $labels.zone }}.
          docs: The parent has the wrong DS records

      - alert: SignedServerFails
        expr: min by (job, zone, problem) (namingo_dnssec_problem{problem=~"server_down|server_unsigned|server_behind|parent_unknown|algorithm_unsupported"}) == 1
        for: 15m
        labels: { severity: ticket }
        annotations:
          summary: A server of the signed zone {{ $labels.zone }} or of its parent fails a check ({{ $labels.problem }}).
          docs: A server of a signed zone fails

      - alert: NameServerFails
        expr: min by (job, zone, provider, server) (namingo_secondary_failing) == 1
        for: 5m
        labels: { severity: page }
        annotations:
          summary: The name server {{ $labels.server }} of {{ $labels.provider }} refuses {{ $labels.zone }}, is silent or has wrong data.
          docs: A name server fails

      - alert: NameServerBehind
        expr: min by (job, zone, provider, server) (namingo_secondary_lag_seconds) > 60
        for: 1m
        labels: { severity: page }
        annotations:
          summary: The name server {{ $labels.server }} of {{ $labels.provider }} serves an old zone {{ $labels.zone }}.
          docs: A name server fails

      - alert: JobsHeld
        expr: max by (job) (namingo_jobs_held) == 1
        for: 1h
        labels: { severity: ticket }
        annotations:
          summary: Since the restore nothing goes out to name servers, and no backups are made. `namingo-admin restore-hold status` shows what waits.
          docs: The site is gone

      - alert: NoMail
        expr: max by (job) (namingo_mail_server_closed_seconds) > 600
        labels: { severity: page }
        annotations:
          summary: The mail server has taken nothing for {{ $value | humanizeDuration }}. Holders get no mail.
          docs: Mail is stuck

      - alert: MailStuck
        expr: max by (job) (namingo_mail_oldest_seconds) > 3600 unless max by (job) (namingo_mail_enabled) == 0
        labels: { severity: page }
        annotations:
          summary: The oldest mail has not been tried for {{ $value | humanizeDuration }}. `namingo-admin mail status` shows why.
          docs: Mail is stuck

      - alert: MailRefused
        expr: max by (job) (namingo_mail_refused) > 0
        for: 30m
        labels: { severity: ticket }
        annotations:
          summary: At least {{ $value }} mails wait for another try. `namingo-admin mail status` shows their errors.
          docs: Mail is stuck

      - alert: PendingCreatesDue
        expr: max by (job) (namingo_pending_creates{deadline="within_a_day"}) > 0
        labels: { severity: ticket }
        annotations:
          summary: "{{ $value }} registrations are rejected within a day unless staff approve them. `namingo-admin domain pending` lists them."
          docs: Registrations wait for approval

      - alert: UrsOrderWaits
        expr: max by (job) (namingo_urs_orders_urgent) > 0
        labels: { severity: page }
        annotations:
          summary: "{{ $value }} URS orders are due in 12 hours or less. `namingo-admin case list --category urs` shows them."
          docs: A case is due

      - alert: CasesOverdue
        expr: max by (job) (namingo_cases_overdue) > 0
        labels: { severity: ticket }
        annotations:
          summary: "{{ $value }} cases have passed the deadline of staff. `namingo-admin case list` shows them first."
          docs: A case is due

      - alert: InvoicesWait
        expr: max by (job) (namingo_invoices_waiting) > 0
        labels: { severity: ticket }
        annotations:
          summary: "{{ $value }} invoices need attention. `billing reconcile` with their month says what they lack."
          docs: Prices and invoices

      # --- certificates and backups

      - alert: CertificateEnds
        # The second line is for the certificates `node` and `authority`, which have no time of renewal.
        expr: >
          (namingo_certificate_expiry_seconds - time() and namingo_certificate_renewal_due_seconds < time())
          or (namingo_certificate_expiry_seconds - time() < 14 * 86400 unless namingo_certificate_renewal_due_seconds)
        for: 30m
        labels: { severity: ticket }
        annotations:
          summary: "The certificate `{{ $labels.certificate }}` of {{ $labels.instance }} is overdue for renewal, and ends in {{ $value | humanizeDuration }}."
          docs: A certificate ends

      - alert: DepositKeyExpires
        expr: max by (job, tld, destination, key) (namingo_deposit_key_expiry_seconds) - time() < 30 * 86400
        labels: { severity: ticket }
        annotations:
          summary: The {{ $labels.key }} key for {{ $labels.destination }} of {{ $labels.tld }} expires in {{ $value | humanizeDuration }}.
          docs: A deposit or report is at risk

      - alert: DutyAtRisk
        expr: max by (job, tld, kind) (namingo_duties_at_risk) > 0
        for: 15m
        labels: { severity: page }
        annotations:
          summary: The {{ $labels.kind }} of {{ $labels.tld }} fails, was rejected or is nearly due. `namingo-admin duty list` says more.
          docs: A deposit or report is at risk

      - alert: DepositHasWarnings
        expr: max by (job, tld, kind) (namingo_deposit_warnings) > 0
        for: 15m
        labels: { severity: ticket }
        annotations:
          summary: The newest {{ $labels.kind }} of {{ $labels.tld }} was delivered with warnings. `namingo-admin duty list` shows them.
          docs: A deposit or report is at risk

      - alert: BackupFails
        expr: max by (job, what) (namingo_backup_failing) == 1
        for: 10m
        labels: { severity: page }
        annotations:
          summary: The job backup-{{ $labels.what }} fails. `namingo-admin jobs status` shows its last error.
          docs: No new backup

      - alert: BackupOld
        expr: time() - max by (job) (namingo_backup_time_seconds{what="log"}) > 900
        labels: { severity: page }
        annotations:
          summary: If all nodes were lost now, the last {{ $value | humanizeDuration }} would be lost with them.
          docs: No new backup

      - alert: BackupLogGap
        expr: time() - max by (job) (namingo_backup_last_gap_seconds) < 3600
        labels: { severity: ticket }
        annotations:
          summary: The archived log has lost files, so the leader makes a full backup. `namingo-admin backup verify` shows what can be restored.
          docs: No new backup

      - alert: BackupForked
        expr: max by (job) (namingo_backup_forked) == 1
        labels: { severity: page }
        annotations:
          summary: The backups have a second history or cluster, because a machine was copied, was rolled back or has returned. `namingo-admin doctor` says more.
          docs: The backups have forked

      - alert: FullBackupOld
        expr: >-
          time() - max by (job) (namingo_backup_time_seconds{what="state"})
          > 1.25 * max by (job) (namingo_backup_interval_seconds) + 3600
        for: 30m
        labels: { severity: page }
        annotations:
          summary: The newest backup of the whole state is {{ $value | humanizeDuration }} old.
          docs: No new backup

      - alert: DoctorFindings
        expr: max by (job, check, status) (namingo_doctor_findings{status=~"failure|warning|unknown"}) > 0
        for: 30m
        labels: { severity: ticket }
        annotations:
          summary: The check {{ $labels.check }} has the status {{ $labels.status }}. `namingo-admin doctor` shows the remedy.
          docs: The registry is not ready
