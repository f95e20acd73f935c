# Alerts of Prometheus for the technicians of a party. MONITORING.md, Reference, lists their metrics. Each alert's "action" says what to do.
#
#   rule_files: [alerts.yml]
#   scrape_configs:
#     - job_name: hotlined
#       static_configs:
#         - targets: ["127.0.0.1:9470"]   # [metrics] listen; MONITORING.md shows the way to other machines
#     - job_name: alertmanager            # if pages go through it
#       static_configs:
#         - targets: ["127.0.0.1:9093"]
#
# Each node needs an instance label of its own. If every machine scrapes itself and sends to one server, set it there with "labels".
#
# severity critical: people may not be warned, or the record is in doubt. Wake a technician. severity warning: look today.
groups:
  - name: hotline
    rules:
      # The growth of each watched counter. increase() alone misses what a series holds when it is
      # first scraped: the first burst of a new peer or code, and events right after a restart. So
      # a series that is new, or whose node has restarted, counts with its whole value. After a gap
      # of over five minutes in the scrapes, old events may therefore alert once more.
      - record: hotline:time_unproven:growth15m
        expr: |
          hotline_time_unproven_total unless last_over_time(hotline_time_unproven_total[5m] offset 15m)
          or hotline_time_unproven_total and on (instance) changes(hotline_start_seconds[15m]) > 0
          or increase(hotline_time_unproven_total[15m])
      - record: hotline:sensor_lines:growth1h
        expr: |
          hotline_sensor_lines_total unless last_over_time(hotline_sensor_lines_total[5m] offset 1h)
          or hotline_sensor_lines_total and on (instance) changes(hotline_start_seconds[1h]) > 0
          or increase(hotline_sensor_lines_total[1h])
      - record: hotline:sensor_gaps:growth1h
        expr: |
          hotline_sensor_gaps_total unless last_over_time(hotline_sensor_gaps_total[5m] offset 1h)
          or hotline_sensor_gaps_total and on (instance) changes(hotline_start_seconds[1h]) > 0
          or increase(hotline_sensor_gaps_total[1h])
      - record: hotline:sensor_hits:growth1h
        expr: |
          hotline_sensor_hits_total unless last_over_time(hotline_sensor_hits_total[5m] offset 1h)
          or hotline_sensor_hits_total and on (instance) changes(hotline_start_seconds[1h]) > 0
          or increase(hotline_sensor_hits_total[1h])
      - record: hotline:cosignatures:growth2h
        expr: |
          hotline_cosignatures_total unless last_over_time(hotline_cosignatures_total[5m] offset 2h)
          or hotline_cosignatures_total and on (instance) changes(hotline_start_seconds[2h]) > 0
          or increase(hotline_cosignatures_total[2h])
      - record: hotline:record_requests:growth15m
        expr: |
          hotline_record_requests_total unless last_over_time(hotline_record_requests_total[5m] offset 15m)
          or hotline_record_requests_total and on (instance) changes(hotline_start_seconds[15m]) > 0
          or increase(hotline_record_requests_total[15m])
      - record: hotline:page_ends:growth15m
        expr: |
          hotline_page_ends_total unless last_over_time(hotline_page_ends_total[5m] offset 15m)
          or hotline_page_ends_total and on (instance) changes(hotline_start_seconds[15m]) > 0
          or increase(hotline_page_ends_total[15m])
      - record: hotline:link_events:growth15m
        expr: |
          hotline_link_events_total unless last_over_time(hotline_link_events_total[5m] offset 15m)
          or hotline_link_events_total and on (instance) changes(hotline_start_seconds[15m]) > 0
          or increase(hotline_link_events_total[15m])
      - record: hotline:refused:growth15m
        expr: |
          hotline_refused_total unless last_over_time(hotline_refused_total[5m] offset 15m)
          or hotline_refused_total and on (instance) changes(hotline_start_seconds[15m]) > 0
          or increase(hotline_refused_total[15m])

      - alert: HotlineNodeDown
        expr: up{job="hotlined"} == 0
        for: 2m
        labels: {severity: critical}
        annotations: {summary: "Node {{ $labels.instance }} does not answer", action: "Start the node, or read its log: journalctl -u 'hotlined@*'"}
      # A machine that sends its own metrics takes "up" with it when it dies.
      - alert: HotlineNodeAbsent
        expr: last_over_time(up{job="hotlined"}[1d]) unless on (instance) up{job="hotlined"} or absent(up{job="hotlined"})
        for: 2m
        labels: {severity: critical}
        annotations: {summary: "No metrics arrive from {{ or $labels.instance \"any node\" }}", action: "Check the machine and the job hotlined. For a node that was removed, silence this for a day"}
      - alert: HotlineNodeUnhealthy
        expr: hotline_healthy == 0
        for: 2m
        labels: {severity: critical}
        annotations: {summary: "Node {{ $labels.instance }} cannot serve", action: "Its /healthz names the reason"}
      - alert: HotlineNotReady
        expr: hotline_findings{severity="broken"} > 0
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "A warning would not work now: {{ $labels.instance }} finds {{ $labels.code }}", action: "hotline ready names the fix"}
      # hotline_alarms leaves out the finding peer-clock.
      - alert: HotlineStatusAlarm
        expr: hotline_alarms > 0
        for: 10m
        labels: {severity: warning}
        annotations: {summary: "The status of {{ $labels.instance }} shows {{ $value }} alarms", action: "hotline status names each"}
      - alert: HotlineGroupNodeSilent
        expr: hotline_group_node_up == 0
        for: 2m
        labels: {severity: critical}
        annotations: {summary: "{{ $labels.node }} does not answer the other nodes of its group", action: "Start the node, or read its log"}
      - alert: HotlineLineDown
        expr: hotline_line_up == 0
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.node }} of {{ $labels.peer }} cannot be reached", action: "hotline line shows every path; look at routes and filters"}
      - alert: HotlineLineAlarm
        expr: hotline_line_alarm == 1
        labels: {severity: critical}
        annotations: {summary: "Line tests with {{ $labels.peer }} fail in a row", action: "Take the outage card: hotline card {{ $labels.peer }}"}
      - alert: HotlineClockWrong
        expr: abs(hotline_line_clock_ahead_seconds) > 1
        for: 10m
        labels: {severity: warning}
        annotations: {summary: "The clocks of {{ $labels.instance }} and {{ $labels.node }} differ by {{ $value }} s", action: "Compare both with a third clock"}
      - alert: HotlineContactsOld
        expr: time() - hotline_contacts_confirmed_seconds > 182 * 86400 unless hotline_contacts_confirmed_seconds == 0
        labels: {severity: warning}
        annotations: {summary: "The contact data of {{ $labels.party }} are older than six months", action: "Try the contact points, and tell the party"}
      - alert: HotlineDutyOverdue
        # An older node does not count exercises apart.
        expr: (hotline_duties_overdue - hotline_exercise_duties_overdue or hotline_duties_overdue) > 0
        labels: {severity: critical}
        annotations: {summary: "{{ $value }} duties are late", action: "hotline status names them"}
      - alert: HotlineDeadlineNotRecorded
        expr: time() - hotline_next_clock_seconds > 60 unless hotline_next_clock_seconds == 0
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "The group of {{ $labels.instance }} records no deadlines", action: "Bring a majority of nodes back; compare their clocks"}
      - alert: HotlineTimeUnproven
        expr: hotline:time_unproven:growth15m > 0
        labels: {severity: warning}
        annotations: {summary: "No majority of the group backs the clock of {{ $labels.instance }}", action: "Compare the clocks of the nodes"}
      - alert: HotlineVerifiesTooSlowly
        expr: hotline_behind_entries > 1000
        for: 15m
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.instance }} has {{ $value }} committed entries to verify", action: "Give the node more processor time"}
      - alert: HotlineFilesNotReadAgain
        expr: time() - hotline_scrub_last_pass_seconds > 2 * 86400
        for: 2h
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.instance }} has not read its ledger files again for two days", action: "Read the log of the node"}
      - alert: HotlineBehindHead
        expr: hotline_behind_head == 1
        for: 2m
        labels: {severity: critical}
        annotations: {summary: "{{ $labels.instance }} signs nothing: a peer holds a newer head of its log", action: "hotline status names the peer"}
      # hotline status names a sensor whose file is missing.
      - alert: HotlineSensorSilent
        expr: sum by (instance, sensor) (hotline:sensor_lines:growth1h) == 0
        for: 1h
        labels: {severity: warning}
        annotations: {summary: "Sensor {{ $labels.sensor }} has written no line for an hour", action: "Look whether the sensor lives, and where its file lies"}
      - alert: HotlineSensorGap
        expr: hotline:sensor_gaps:growth1h > 0
        labels: {severity: warning}
        annotations: {summary: "Lines of sensor {{ $labels.sensor }} may be lost", action: "See \"A sensor's gap\" in SENSORS.md"}
      - alert: HotlineHitRefused
        expr: hotline:sensor_hits:growth1h{outcome="refused"} > 0
        labels: {severity: critical}
        annotations: {summary: "The group does not hold a hit of sensor {{ $labels.sensor }}", action: "The log of {{ $labels.instance }} has its key"}
      - alert: HotlineLadderEnds
        expr: hotline_ladder_until_seconds - time() < 14 * 86400 unless hotline_ladder_until_seconds == 0
        labels: {severity: warning}
        annotations: {summary: "The rotas of the ladder end within two weeks", action: "hotline ladder submit FILE, with new shifts"}
      # The witness's line is down, or it refuses. No warning waits for a cosignature.
      - alert: HotlineWitnessRefuses
        expr: |
          sum by (instance, witness) (hotline:cosignatures:growth2h) > 0
          unless sum by (instance, witness) (hotline:cosignatures:growth2h{outcome="done"}) > 0
        for: 1h
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.witness }} does not cosign", action: "Look at the line, and ask the party"}
      - alert: HotlineLogsDiffer
        expr: hotline_cosignatures_total{outcome="inconsistent"} > 0
        labels: {severity: critical}
        annotations: {summary: "The log differs from the one that {{ $labels.witness }} knows", action: "Tell the authority. Sign nothing before the cause is known"}
      - alert: HotlineNoWitness
        expr: hotline_leader == 1 and hotline_checkpoint_seconds != 0 and hotline_cosigned_witnesses == 0
        for: 1h
        labels: {severity: warning}
        annotations: {summary: "No witness cosigns since {{ $labels.instance }} leads", action: "hotline status --verbose names the last witnesses: ask their watch centres"}
      - alert: HotlineNotWitnessed
        expr: hotline_leader == 1 and hotline_ledger_entries - hotline_cosigned_entries > 2
        for: 30m
        labels: {severity: warning}
        annotations: {summary: "No witness has cosigned the newest entries", action: "hotline status --verbose names the last witnesses: ask their watch centres"}
      - alert: HotlineRecordCrowded
        expr: hotline:record_requests:growth15m{what="limited"} > 0
        labels: {severity: warning}
        annotations: {summary: "Strangers ask more of the record service than it gives", action: "Put a cache in front of it"}
      # A page or test has failed, and the channel has reached nobody since. A retry may end that soon.
      - alert: HotlinePageChannelFails
        expr: hotline_page_channel_failing == 1
        for: 2m
        labels: {severity: critical}
        annotations: {summary: "Channel {{ $labels.channel }} of {{ $labels.instance }} wakes no one", action: "The log names the reason at each attempt"}
      - alert: HotlinePageFailed
        expr: hotline:page_ends:growth15m{end="failed"} > 0
        labels: {severity: critical}
        annotations: {summary: "A rung reached no person", action: "Call the people that the log of {{ $labels.instance }} names"}
      # Alertmanager takes a page before it tries the receiver, so no node sees this failure.
      - alert: HotlineReceiverFails
        expr: increase(alertmanager_notifications_failed_total[15m]) > 0
        labels: {severity: critical}
        annotations: {summary: "Alertmanager {{ $labels.instance }} cannot reach a receiver ({{ $labels.integration }})", action: "Pages may be lost: call the officers on duty, then read Alertmanager's log"}
      - alert: HotlineCrowded
        expr: hotline:link_events:growth15m{event="crowded",peer=""} > 0
        labels: {severity: warning}
        annotations: {summary: "Strangers open more connections than {{ $labels.instance }} lets in", action: "Filter by source address"}
      - alert: HotlineStatementsRefused
        expr: sum by (instance, from) (hotline:refused:growth15m) > 10
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.from }} sends statements that are refused", action: "The log names code and peer"}
