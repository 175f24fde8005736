# Run with `make test-alerts`. Each test lists all alerts that fire at a time. The instance "quiet" is close to an alert, and must have none.
rule_files: [alerts.yaml]
evaluation_interval: 1m
tests:
- name: rare events
  interval: 1m
  input_series:
  - {series: 'celgate_core_failures_total{instance="a"}', values: 0x20 1x40}
  - {series: 'celgate_webhook_core_failures_total{instance="a"}', values: 0x20 1x40}
  - {series: 'celgate_limit_hits_total{instance="a"}', values: 0x20 1x40}
  - {series: 'celgate_core_failures_total{instance="first-scrape"}', values: _x21 1x40}
  - {series: 'celgate_webhook_core_failures_total{instance="first-scrape"}', values: _x21 1x40}
  - {series: 'celgate_limit_hits_total{instance="first-scrape"}', values: _x21 1x40}
  - {series: 'celgate_core_failures_total{instance="quiet"}', values: 0x60}
  # A restart resets the counter.
  - {series: 'celgate_limit_hits_total{instance="quiet"}', values: 5x20 0x40}
  promql_expr_test:
  - {expr: &firing 'count by (alertname, instance, kind, policy, result) (ALERTS{alertstate="firing"})', eval_time: 20m, exp_samples: []}
  - expr: *firing
    eval_time: 22m
    exp_samples:
    - {labels: '{alertname="CelgateCoreFailures", instance="a"}', value: 1}
    - {labels: '{alertname="CelgateWebhookCoreFailures", instance="a"}', value: 1}
    - {labels: '{alertname="CelgateLimitHits", instance="a"}', value: 1}
    - {labels: '{alertname="CelgateCoreFailures", instance="first-scrape"}', value: 1}
    - {labels: '{alertname="CelgateWebhookCoreFailures", instance="first-scrape"}', value: 1}
    - {labels: '{alertname="CelgateLimitHits", instance="first-scrape"}', value: 1}
  - {expr: *firing, eval_time: 40m, exp_samples: []}

- name: time and memory
  interval: 1m
  input_series:
  - {series: 'celgate_policy_seconds_total{instance="a", kind="MutatingAdmissionPolicy", policy="costly"}', values: 0+30x30}
  - {series: 'celgate_policy_seconds_total{instance="quiet", kind="ValidatingAdmissionPolicy", policy="steady"}', values: 0+12x30}
  - {series: 'celgate_policy_seconds_total{instance="quiet", kind="ValidatingAdmissionPolicy", policy="burst"}', values: 0x20 200x10}
  - {series: 'celgate_core_memory_bytes{instance="a"}', values: 2147483648x30}
  - {series: 'celgate_core_memory_bytes{instance="quiet"}', values: 1000000000x20 2147483648x10}
  promql_expr_test:
  - expr: *firing
    eval_time: 25m
    exp_samples:
    - {labels: '{alertname="CelgateCostlyPolicy", instance="a", kind="MutatingAdmissionPolicy", policy="costly"}', value: 1}
    - {labels: '{alertname="CelgateCoreMemoryHigh", instance="a"}', value: 1}
  # The query of docs/server/operations.md.
  - expr: topk(5, sum by (kind, policy) (rate(celgate_policy_seconds_total[5m])))
    eval_time: 15m
    exp_samples:
    - {labels: '{kind="MutatingAdmissionPolicy", policy="costly"}', value: 0.5}
    - {labels: '{kind="ValidatingAdmissionPolicy", policy="steady"}', value: 0.2}
    - {labels: '{kind="ValidatingAdmissionPolicy", policy="burst"}', value: 0}
  alert_rule_test:
  - alertname: CelgateCostlyPolicy
    eval_time: 25m
    exp_alerts:
    - exp_labels: {severity: warning, instance: a, kind: MutatingAdmissionPolicy, policy: costly}
      exp_annotations:
        summary: The MutatingAdmissionPolicy costly takes 50% of a processor on a.
        runbook_url: https://github.com/celgate/celgate/blob/main/docs/server/operations.md#celgatecostlypolicy
  - alertname: CelgateCoreMemoryHigh
    eval_time: 25m
    exp_alerts:
    - exp_labels: {severity: warning, instance: a}
      exp_annotations:
        summary: celgate's core holds 2GiB on a.
        runbook_url: https://github.com/celgate/celgate/blob/main/docs/server/operations.md#celgatecorememoryhigh

- name: plain mode
  interval: 4m
  input_series:
  - {series: 'celgate_mode_info{instance="a", mode="plain"}', values: 1x400}
  - {series: 'celgate_mode_info{instance="quiet", mode="normal"}', values: 1x400}
  - {series: 'celgate_build_info{instance="a", version="0.1.0", kubernetes="1.37"}', values: 1x400}
  - {series: 'celgate_build_info{instance="quiet", version="0.2.0", kubernetes="1.37"}', values: 1x400}
  promql_expr_test:
  # The query of docs/server/operations.md.
  - expr: count by (version, mode) (celgate_mode_info * ignoring (mode, version, kubernetes) group_left (version) celgate_build_info)
    eval_time: 1h
    exp_samples:
    - {labels: '{version="0.1.0", mode="plain"}', value: 1}
    - {labels: '{version="0.2.0", mode="normal"}', value: 1}
  - {expr: *firing, eval_time: 23h, exp_samples: []}
  - expr: *firing
    eval_time: 25h
    exp_samples:
    - {labels: '{alertname="CelgatePlainMode", instance="a"}', value: 1}

- name: differences and order
  interval: 1m
  input_series:
  - {series: 'celgate_verify_requests_total{instance="a", result="different"}', values: 0x5 1x90}
  - {series: 'celgate_verify_requests_total{instance="a", result="failed"}', values: 0x5 1x90}
  - {series: 'celgate_verify_requests_total{instance="a", result="order"}', values: 0x5 1x90}
  - {series: 'celgate_verify_mutating_requests_total{instance="a", result="different"}', values: 0x5 1x90}
  - {series: 'celgate_verify_mutating_requests_total{instance="a", result="failed"}', values: 0x5 1x90}
  - {series: 'celgate_verify_mutating_requests_total{instance="a", result="order"}', values: 0x5 1x90}
  - {series: 'celgate_verify_requests_total{instance="quiet", result="same"}', values: 0+10x95}
  - {series: 'celgate_verify_mutating_requests_total{instance="quiet", result="unmatched"}', values: 0+10x95}
  promql_expr_test:
  - {expr: *firing, eval_time: 5m, exp_samples: []}
  - expr: *firing
    eval_time: 10m
    exp_samples:
    - &a {labels: '{alertname="CelgateVerifyDifferences", instance="a", kind="ValidatingAdmissionPolicy", result="different"}', value: 1}
    - &b {labels: '{alertname="CelgateVerifyDifferences", instance="a", kind="ValidatingAdmissionPolicy", result="failed"}', value: 1}
    - &c {labels: '{alertname="CelgateVerifyDifferences", instance="a", kind="MutatingAdmissionPolicy", result="different"}', value: 1}
    - &d {labels: '{alertname="CelgateVerifyDifferences", instance="a", kind="MutatingAdmissionPolicy", result="failed"}', value: 1}
    - {labels: '{alertname="CelgateVerifyOrder", instance="a", kind="ValidatingAdmissionPolicy", result="order"}', value: 1}
    - {labels: '{alertname="CelgateVerifyOrder", instance="a", kind="MutatingAdmissionPolicy", result="order"}', value: 1}
  - {expr: *firing, eval_time: 90m, exp_samples: [*a, *b, *c, *d]}

- name: order before the first scrape, and after verify mode
  interval: 1m
  input_series:
  - {series: 'celgate_verify_requests_total{instance="first-scrape", result="order"}', values: 5x90}
  - {series: 'celgate_verify_mutating_requests_total{instance="first-scrape", result="order"}', values: 5x90}
  - {series: 'celgate_verify_requests_total{instance="late", result="order"}', values: 0x70 1x20}
  - {series: 'celgate_verify_mutating_requests_total{instance="late", result="order"}', values: 0x70 1x20}
  # This server leaves verify mode.
  - {series: 'celgate_verify_requests_total{instance="quiet", result="order"}', values: 0+1x8 stale}
  - {series: 'celgate_verify_mutating_requests_total{instance="quiet", result="order"}', values: 0+1x8 stale}
  - {series: 'celgate_verify_order_verdicts_total{instance="quiet", denied_by="celgate"}', values: 0+1x8 stale}
  - {series: 'celgate_verify_mutating_order_verdicts_total{instance="quiet", denied_by="celgate"}', values: 0+1x8 stale}
  promql_expr_test:
  - expr: *firing
    eval_time: 10m
    exp_samples:
    - {labels: '{alertname="CelgateVerifyOrder", instance="first-scrape", kind="ValidatingAdmissionPolicy", result="order"}', value: 1}
    - {labels: '{alertname="CelgateVerifyOrder", instance="first-scrape", kind="MutatingAdmissionPolicy", result="order"}', value: 1}
  - expr: *firing
    eval_time: 80m
    exp_samples:
    - {labels: '{alertname="CelgateVerifyOrder", instance="late", kind="ValidatingAdmissionPolicy", result="order"}', value: 1}
    - {labels: '{alertname="CelgateVerifyOrder", instance="late", kind="MutatingAdmissionPolicy", result="order"}', value: 1}

- name: order that changes the verdict
  interval: 1m
  input_series:
  - {series: 'celgate_verify_order_verdicts_total{instance="a", denied_by="upstream"}', values: 0x5 1x90}
  - {series: 'celgate_verify_mutating_order_verdicts_total{instance="a", denied_by="celgate"}', values: 5x95}
  - {series: 'celgate_verify_order_verdicts_total{instance="quiet", denied_by="celgate"}', values: 0x95}
  - {series: 'celgate_verify_mutating_order_verdicts_total{instance="quiet", denied_by="upstream"}', values: 0x95}
  promql_expr_test:
  - expr: *firing
    eval_time: 90m
    exp_samples:
    - {labels: '{alertname="CelgateVerifyOrderChangesVerdict", instance="a", kind="ValidatingAdmissionPolicy"}', value: 1}
    - {labels: '{alertname="CelgateVerifyOrderChangesVerdict", instance="a", kind="MutatingAdmissionPolicy"}', value: 1}
  alert_rule_test:
  - alertname: CelgateVerifyOrderChangesVerdict
    eval_time: 1m
    exp_alerts:
    - exp_labels: {severity: warning, instance: a, kind: MutatingAdmissionPolicy, denied_by: celgate}
      exp_annotations:
        summary: Because of its order, celgate denies requests that the other engine admits on a.
        runbook_url: https://github.com/celgate/celgate/blob/main/docs/server/operations.md#celgateverifyorderchangesverdict

- name: requests that are not judged
  interval: 1m
  input_series:
  - {series: 'celgate_verify_requests_total{instance="a", result="same"}', values: 0+80x60}
  - {series: 'celgate_verify_requests_total{instance="a", result="unmatched"}', values: 0+9000x60}
  - {series: 'celgate_verify_requests_total{instance="a", result="out_of_sync"}', values: 0+4x60}
  - {series: 'celgate_verify_requests_total{instance="a", result="skipped"}', values: 0+4x60}
  - {series: 'celgate_verify_requests_total{instance="a", result="not_ready"}', values: 0+4x60}
  - {series: 'celgate_verify_mutating_requests_total{instance="a", result="same"}', values: 0+80x60}
  - {series: 'celgate_verify_mutating_requests_total{instance="a", result="unmatched"}', values: 0+9000x60}
  - {series: 'celgate_verify_mutating_requests_total{instance="a", result="out_of_sync"}', values: 0+4x60}
  - {series: 'celgate_verify_mutating_requests_total{instance="a", result="skipped"}', values: 0+4x60}
  - {series: 'celgate_verify_mutating_requests_total{instance="a", result="not_ready"}', values: 0+4x60}
  # A change of policies, and a server without requests.
  - {series: 'celgate_verify_requests_total{instance="quiet", result="same"}', values: 0+80x60}
  - {series: 'celgate_verify_requests_total{instance="quiet", result="out_of_sync"}', values: 0x35 500x25}
  - {series: 'celgate_verify_mutating_requests_total{instance="quiet", result="skipped"}', values: 0x60}
  promql_expr_test:
  - expr: *firing
    eval_time: 40m
    exp_samples:
    - {labels: '{alertname="CelgateVerifyIncomplete", instance="a", kind="ValidatingAdmissionPolicy"}', value: 1}
    - {labels: '{alertname="CelgateVerifyIncomplete", instance="a", kind="MutatingAdmissionPolicy"}', value: 1}

- name: policies that no request matches
  interval: 1m
  input_series:
  - {series: 'celgate_policies{instance="a"}', values: 3x70}
  - {series: 'celgate_mutating_policies{instance="a"}', values: 3x70}
  - {series: 'celgate_verify_requests_total{instance="a", result="same"}', values: 0x70}
  - {series: 'celgate_verify_mutating_requests_total{instance="a", result="same"}', values: 0x70}
  - {series: 'celgate_policies{instance="quiet"}', values: 3x70}
  - {series: 'celgate_mutating_policies{instance="quiet"}', values: 0x70}
  - {series: 'celgate_verify_requests_total{instance="quiet", result="same"}', values: 0x30 1x40}
  - {series: 'celgate_verify_mutating_requests_total{instance="quiet", result="same"}', values: 0x70}
  - {series: 'celgate_policies{instance="not-verifying"}', values: 3x70}
  - {series: 'celgate_policies{instance="only-order"}', values: 3x70}
  - {series: 'celgate_mutating_policies{instance="only-order"}', values: 3x70}
  - {series: 'celgate_verify_requests_total{instance="only-order", result="same"}', values: 0x70}
  - {series: 'celgate_verify_requests_total{instance="only-order", result="order"}', values: 0+1x70}
  - {series: 'celgate_verify_mutating_requests_total{instance="only-order", result="same"}', values: 0x70}
  - {series: 'celgate_verify_mutating_requests_total{instance="only-order", result="order"}', values: 0+1x70}
  promql_expr_test:
  - expr: &withoutOrder count by (alertname, instance, kind) (ALERTS{alertstate="firing", alertname!="CelgateVerifyOrder"})
    eval_time: 50m
    exp_samples: []
  - expr: *withoutOrder
    eval_time: 65m
    exp_samples:
    - {labels: '{alertname="CelgateVerifyNothingMatched", instance="a", kind="ValidatingAdmissionPolicy"}', value: 1}
    - {labels: '{alertname="CelgateVerifyNothingMatched", instance="a", kind="MutatingAdmissionPolicy"}', value: 1}
