# Prometheus alert rules for API servers with celgate. docs/server/operations.md says what to do for each alert.
#
# increase() misses what a counter had counted before its first scrape. The rules for rare events add that with `unless ... offset`.
groups:
- name: celgate
  rules:
  - alert: CelgateCoreFailures
    expr: |
      increase(celgate_core_failures_total[15m]) > 0
      or (celgate_core_failures_total > 0 unless celgate_core_failures_total offset 15m)
    labels: {severity: critical}
    annotations:
      summary: A bug in celgate left the decision to a policy's failurePolicy on {{ $labels.instance }}.
      runbook_url: https://github.com/celgate/celgate/blob/main/docs/server/operations.md#celgatecorefailures

  - alert: CelgateWebhookCoreFailures
    expr: |
      increase(celgate_webhook_core_failures_total[15m]) > 0
      or (celgate_webhook_core_failures_total > 0 unless celgate_webhook_core_failures_total offset 15m)
    labels: {severity: warning}
    annotations:
      summary: celgate failed to match webhooks because of a bug on {{ $labels.instance }}.
      runbook_url: https://github.com/celgate/celgate/blob/main/docs/server/operations.md#celgatewebhookcorefailures

  - alert: CelgateLimitHits
    expr: |
      increase(celgate_limit_hits_total[15m]) > 0
      or (celgate_limit_hits_total > 0 unless celgate_limit_hits_total offset 15m)
    labels: {severity: warning}
    annotations:
      summary: A limit that upstream does not have ended an evaluation on {{ $labels.instance }}.
      runbook_url: https://github.com/celgate/celgate/blob/main/docs/server/operations.md#celgatelimithits

  - alert: CelgateCostlyPolicy
    expr: rate(celgate_policy_seconds_total[5m]) > 0.25
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: The {{ $labels.kind }} {{ $labels.policy }} takes {{ $value | humanizePercentage }} of a processor on {{ $labels.instance }}.
      runbook_url: https://github.com/celgate/celgate/blob/main/docs/server/operations.md#celgatecostlypolicy

  - alert: CelgateCoreMemoryHigh
    expr: celgate_core_memory_bytes > 2^30
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: celgate's core holds {{ $value | humanize1024 }}B on {{ $labels.instance }}.
      runbook_url: https://github.com/celgate/celgate/blob/main/docs/server/operations.md#celgatecorememoryhigh

  - alert: CelgatePlainMode
    expr: celgate_mode_info{mode="plain"}
    for: 1d
    labels: {severity: info}
    annotations:
      summary: celgate has run without its optimizations for a day on {{ $labels.instance }}.
      runbook_url: https://github.com/celgate/celgate/blob/main/docs/server/operations.md#celgateplainmode

# Each kind of policy has its own metrics in verify mode, and so its own rules.
- name: celgate-verify-mode
  rules:
  # One difference is a reason not to switch, however long ago it was. So these fire until the server restarts.
  - alert: CelgateVerifyDifferences
    expr: celgate_verify_requests_total{result=~"different|failed"} > 0
    labels: {severity: warning, kind: ValidatingAdmissionPolicy}
    annotations: &differences
      summary: Verify mode has the result {{ $labels.result }} on {{ $labels.instance }}.
      runbook_url: https://github.com/celgate/celgate/blob/main/docs/server/operations.md#celgateverifydifferences
  - alert: CelgateVerifyDifferences
    expr: celgate_verify_mutating_requests_total{result=~"different|failed"} > 0
    labels: {severity: warning, kind: MutatingAdmissionPolicy}
    annotations: *differences

  # These, too, fire until the server restarts: upstream's order may have become celgate's by chance.
  - alert: CelgateVerifyOrderChangesVerdict
    expr: celgate_verify_order_verdicts_total > 0
    labels: {severity: warning, kind: ValidatingAdmissionPolicy}
    annotations: &verdict
      summary: Because of its order, {{ $labels.denied_by }} denies requests that the other engine admits on {{ $labels.instance }}.
      runbook_url: https://github.com/celgate/celgate/blob/main/docs/server/operations.md#celgateverifyorderchangesverdict
  - alert: CelgateVerifyOrderChangesVerdict
    expr: celgate_verify_mutating_order_verdicts_total > 0
    labels: {severity: warning, kind: MutatingAdmissionPolicy}
    annotations: *verdict

  # increase() alone would stay above 0 for an hour after the server has left verify mode.
  - alert: CelgateVerifyOrder
    expr: |
      (celgate_verify_requests_total{result="order"} > 0 and increase(celgate_verify_requests_total{result="order"}[1h]) > 0)
      or (celgate_verify_requests_total{result="order"} > 0 unless celgate_verify_requests_total{result="order"} offset 1h)
    labels: {severity: info, kind: ValidatingAdmissionPolicy}
    annotations: &order
      summary: Answers on {{ $labels.instance }} depend on upstream's random order, and can change with the switch to celgate.
      runbook_url: https://github.com/celgate/celgate/blob/main/docs/server/operations.md#celgateverifyorder
  - alert: CelgateVerifyOrder
    expr: |
      (celgate_verify_mutating_requests_total{result="order"} > 0 and increase(celgate_verify_mutating_requests_total{result="order"}[1h]) > 0)
      or (celgate_verify_mutating_requests_total{result="order"} > 0 unless celgate_verify_mutating_requests_total{result="order"} offset 1h)
    labels: {severity: info, kind: MutatingAdmissionPolicy}
    annotations: *order

  # Unmatched requests are left out of the share: they are most of a cluster's requests, and would hide the others.
  - alert: CelgateVerifyIncomplete
    expr: |
      sum without (result) (rate(celgate_verify_requests_total{result=~"out_of_sync|skipped|not_ready"}[10m]))
      / sum without (result) (rate(celgate_verify_requests_total{result!="unmatched"}[10m])) > 0.1
    for: 30m
    labels: {severity: info, kind: ValidatingAdmissionPolicy}
    annotations: &incomplete
      summary: Verify mode cannot judge {{ $value | humanizePercentage }} of the requests on {{ $labels.instance }}.
      runbook_url: https://github.com/celgate/celgate/blob/main/docs/server/operations.md#celgateverifyincomplete
  - alert: CelgateVerifyIncomplete
    expr: |
      sum without (result) (rate(celgate_verify_mutating_requests_total{result=~"out_of_sync|skipped|not_ready"}[10m]))
      / sum without (result) (rate(celgate_verify_mutating_requests_total{result!="unmatched"}[10m])) > 0.1
    for: 30m
    labels: {severity: info, kind: MutatingAdmissionPolicy}
    annotations: *incomplete

  - alert: CelgateVerifyNothingMatched
    expr: celgate_policies > 0 and sum without (result) (celgate_verify_requests_total{result=~"same|order|different"}) == 0
    for: 1h
    labels: {severity: info, kind: ValidatingAdmissionPolicy}
    annotations: &nothingMatched
      summary: Verify mode has compared no request to which a policy applied on {{ $labels.instance }}.
      runbook_url: https://github.com/celgate/celgate/blob/main/docs/server/operations.md#celgateverifynothingmatched
  - alert: CelgateVerifyNothingMatched
    expr: celgate_mutating_policies > 0 and sum without (result) (celgate_verify_mutating_requests_total{result=~"same|order|different"}) == 0
    for: 1h
    labels: {severity: info, kind: MutatingAdmissionPolicy}
    annotations: *nothingMatched
