# T10: The annotation validation_failure has at most 50 entries.
# Upstream: policy/validating/dispatcher.go, maxValidationFailures.
policies:
- metadata: {name: p}
  spec:
    matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [pods]}]}
    validations:
    - {expression: "1 == 0", message: "1"}
    - {expression: "2 == 0", message: "2"}
    - {expression: "3 == 0", message: "3"}
    - {expression: "4 == 0", message: "4"}
    - {expression: "5 == 0", message: "5"}
    - {expression: "6 == 0", message: "6"}
    - {expression: "7 == 0", message: "7"}
    - {expression: "8 == 0", message: "8"}
    - {expression: "9 == 0", message: "9"}
    - {expression: "10 == 0", message: "10"}
    - {expression: "11 == 0", message: "11"}
    - {expression: "12 == 0", message: "12"}
    - {expression: "13 == 0", message: "13"}
    - {expression: "14 == 0", message: "14"}
    - {expression: "15 == 0", message: "15"}
    - {expression: "16 == 0", message: "16"}
    - {expression: "17 == 0", message: "17"}
    - {expression: "18 == 0", message: "18"}
    - {expression: "19 == 0", message: "19"}
    - {expression: "20 == 0", message: "20"}
    - {expression: "21 == 0", message: "21"}
    - {expression: "22 == 0", message: "22"}
    - {expression: "23 == 0", message: "23"}
    - {expression: "24 == 0", message: "24"}
    - {expression: "25 == 0", message: "25"}
    - {expression: "26 == 0", message: "26"}
    - {expression: "27 == 0", message: "27"}
    - {expression: "28 == 0", message: "28"}
    - {expression: "29 == 0", message: "29"}
    - {expression: "30 == 0", message: "30"}
    - {expression: "31 == 0", message: "31"}
    - {expression: "32 == 0", message: "32"}
    - {expression: "33 == 0", message: "33"}
    - {expression: "34 == 0", message: "34"}
    - {expression: "35 == 0", message: "35"}
    - {expression: "36 == 0", message: "36"}
    - {expression: "37 == 0", message: "37"}
    - {expression: "38 == 0", message: "38"}
    - {expression: "39 == 0", message: "39"}
    - {expression: "40 == 0", message: "40"}
    - {expression: "41 == 0", message: "41"}
    - {expression: "42 == 0", message: "42"}
    - {expression: "43 == 0", message: "43"}
    - {expression: "44 == 0", message: "44"}
    - {expression: "45 == 0", message: "45"}
    - {expression: "46 == 0", message: "46"}
    - {expression: "47 == 0", message: "47"}
    - {expression: "48 == 0", message: "48"}
    - {expression: "49 == 0", message: "49"}
    - {expression: "50 == 0", message: "50"}
    - {expression: "51 == 0", message: "51"}
    - {expression: "52 == 0", message: "52"}
bindings:
- {metadata: {name: b}, spec: {policyName: p, validationActions: [Audit]}}
namespaces:
- metadata: {name: ns, labels: {env: prod}}
requests:
- name: create
  object: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: ns}}
  expect:
    verdict: allowed
    failures:
    - 'p/b 0 [Audit]: 1'
    - 'p/b 1 [Audit]: 2'
    - 'p/b 2 [Audit]: 3'
    - 'p/b 3 [Audit]: 4'
    - 'p/b 4 [Audit]: 5'
    - 'p/b 5 [Audit]: 6'
    - 'p/b 6 [Audit]: 7'
    - 'p/b 7 [Audit]: 8'
    - 'p/b 8 [Audit]: 9'
    - 'p/b 9 [Audit]: 10'
    - 'p/b 10 [Audit]: 11'
    - 'p/b 11 [Audit]: 12'
    - 'p/b 12 [Audit]: 13'
    - 'p/b 13 [Audit]: 14'
    - 'p/b 14 [Audit]: 15'
    - 'p/b 15 [Audit]: 16'
    - 'p/b 16 [Audit]: 17'
    - 'p/b 17 [Audit]: 18'
    - 'p/b 18 [Audit]: 19'
    - 'p/b 19 [Audit]: 20'
    - 'p/b 20 [Audit]: 21'
    - 'p/b 21 [Audit]: 22'
    - 'p/b 22 [Audit]: 23'
    - 'p/b 23 [Audit]: 24'
    - 'p/b 24 [Audit]: 25'
    - 'p/b 25 [Audit]: 26'
    - 'p/b 26 [Audit]: 27'
    - 'p/b 27 [Audit]: 28'
    - 'p/b 28 [Audit]: 29'
    - 'p/b 29 [Audit]: 30'
    - 'p/b 30 [Audit]: 31'
    - 'p/b 31 [Audit]: 32'
    - 'p/b 32 [Audit]: 33'
    - 'p/b 33 [Audit]: 34'
    - 'p/b 34 [Audit]: 35'
    - 'p/b 35 [Audit]: 36'
    - 'p/b 36 [Audit]: 37'
    - 'p/b 37 [Audit]: 38'
    - 'p/b 38 [Audit]: 39'
    - 'p/b 39 [Audit]: 40'
    - 'p/b 40 [Audit]: 41'
    - 'p/b 41 [Audit]: 42'
    - 'p/b 42 [Audit]: 43'
    - 'p/b 43 [Audit]: 44'
    - 'p/b 44 [Audit]: 45'
    - 'p/b 45 [Audit]: 46'
    - 'p/b 46 [Audit]: 47'
    - 'p/b 47 [Audit]: 48'
    - 'p/b 48 [Audit]: 49'
    - 'p/b 49 [Audit]: 50'
