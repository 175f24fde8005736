# The results were recorded from ApplicationSetReconciler.Reconcile of Argo CD v3.6.7, with its own generators and repo server,
# and a fake cluster in which every project and destination exists. Do not replace them with celgate's output.
files:
  teams/press/config.yaml: "team: press\nsize: {cpu: 2, bytes: 10000000, spare: null}\nzones: [a, b]\nlive: yes\nparts: [{part: ram}, {part: die}]\n"
  teams/Oil_Store/config.yaml: "team: oil\nsize: {cpu: 0.5}\nparts: []\n"
  teams/press/night/config.yaml: "- {team: early, parts: []}\n- {team: late, path: own, parts: []}\n"
  teams/.draft/config.json: "{\"team\": \"draft\"}\n"
  teams/config.yaml: ""
  notes/list.txt: "plain text\n"
  top.json: "{\"team\": \"top\", \"values\": {\"own\": \"x\"}}\n"
clusters:
- {name: East_1, server: 'https://east.example.com', project: mill, labels: {stage: live, team: press, argocd.argoproj.io/secret-type: cluster}, annotations: {example.com/zone: a, argocd.argoproj.io/tracking-id: hidden}}
- {name: west, server: 'https://west.example.com', labels: {stage: test, argocd.argoproj.io/secret-type: cluster}}
cases:

- name: unknown parameters stay in default templates
  spec:
    generators: [{list: {elements: [{id: a, values: {v: '{{id}}'}}], elementsYaml: '[{id: b, count: 1}]'}}]
    template: {metadata: {name: '{{ id }}', annotations: {shown: '{{values.v}} {{count}} {{ .id }} {{}}'}}, spec: {project: default, destination: {name: west}}}
  applications:
  - {metadata: {name: a, annotations: {shown: '{{id}} {{count}} {{ .id }} {{}}'}, finalizers: [resources-finalizer.argocd.argoproj.io]}, spec: {destination: {name: west}, project: default}}
  - {metadata: {name: b, annotations: {shown: '{{values.v}} {{count}} {{ .id }} {{}}'}, finalizers: [resources-finalizer.argocd.argoproj.io]}, spec: {destination: {name: west}, project: default}}

- name: an open tag fails after a closed one
  spec:
    generators: [{list: {elements: [{id: a}]}}]
    template: {metadata: {name: a, annotations: {shown: '{{id}} {{'}}, spec: {project: default, destination: {name: west}}}
  isRefused: true

- name: a tag across lines is text
  spec:
    generators: [{list: {elements: [{id: a}]}}]
    template: {metadata: {name: a, annotations: {shown: "{{\nid}}"}}, spec: {project: default, destination: {name: west}}}
  applications:
  - {metadata: {name: a, annotations: {shown: "{{\nid}}"}, finalizers: [resources-finalizer.argocd.argoproj.io]}, spec: {destination: {name: west}, project: default}}

- name: list elements must be strings
  spec:
    generators: [{list: {elements: [{id: 1}]}}]
    template: {metadata: {name: a}, spec: {project: default, destination: {name: west}}}
  isRefused: true

- name: numbers are floats
  spec:
    generators: [{list: {elements: [{count: 10000000}]}}]
    template: {metadata: {name: a, annotations: {shown: '{{.count}} {{kindOf .count}} {{.missing}}'}}, spec: {project: default, destination: {name: west}}}
    goTemplate: true
  applications:
  - {metadata: {name: a, annotations: {shown: 1e+07 float64 <no value>}, finalizers: [resources-finalizer.argocd.argoproj.io]}, spec: {destination: {name: west}, project: default}}

- name: an empty element renders nothing
  spec:
    generators: [{list: {elements: [{}]}}]
    template: {metadata: {name: a, annotations: {shown: '{{ toJson . }}'}}, spec: {project: default, destination: {name: west}}}
    goTemplate: true
  applications:
  - {metadata: {name: a, annotations: {shown: '{{ toJson . }}'}}, spec: {destination: {name: west}, project: default}}

- name: a missing key fails on request
  spec:
    generators: [{list: {elements: [{id: a}]}}]
    template: {metadata: {name: '{{.id}}', annotations: {shown: '{{.missing}}'}}, spec: {project: default, destination: {name: west}}}
    goTemplate: true
    goTemplateOptions: [missingkey=error]
  isRefused: true

- name: an unknown option fails
  spec:
    generators: [{list: {elements: [{id: a}]}}]
    template: {metadata: {name: '{{.id}}'}, spec: {project: default, destination: {name: west}}}
    goTemplate: true
    goTemplateOptions: [missingkey=never]
  isRefused: true

- name: the environment is hidden
  spec:
    generators: [{list: {elements: [{id: a}]}}]
    template: {metadata: {name: '{{.id}}', annotations: {shown: '{{env "HOME"}}'}}, spec: {project: default, destination: {name: west}}}
    goTemplate: true
  isRefused: true

- name: names are normalized
  spec:
    generators: [{list: {elements: [{id: a}]}}]
    template: {metadata: {name: '{{.id}}', annotations: {shown: '{{normalize "-Öl_Mill.v2."}} {{slugify "a..b/C"}} {{slugify 7 "oil-press-two"}} {{slugify 7 false "oil--press"}} {{slugify 2 "press"}} {{slugify 0 "a b"}}'}}, spec: {project: default, destination: {name: west}}}
    goTemplate: true
  applications:
  - {metadata: {name: a, annotations: {shown: l-mill.v2 a-b-c oil oil-pr pr a-b}, finalizers: [resources-finalizer.argocd.argoproj.io]}, spec: {destination: {name: west}, project: default}}

- name: YAML is converted
  spec:
    generators: [{list: {elements: [{id: a}]}}]
    template: {metadata: {name: '{{.id}}', annotations: {shown: '{{toYaml .}} {{(fromYaml "a: yes").a}} {{fromYamlArray "[1, b]"}} {{fromYaml "" | toJson}}'}}, spec: {project: default, destination: {name: west}}}
    goTemplate: true
  applications:
  - {metadata: {name: a, annotations: {shown: 'id: a true [1 b] {}'}, finalizers: [resources-finalizer.argocd.argoproj.io]}, spec: {destination: {name: west}, project: default}}

- name: tpl drops missing values
  spec:
    generators: [{list: {elements: [{id: a}]}}]
    template: {metadata: {name: '{{.id}}', annotations: {shown: '{{tpl "{{.id}}{{.missing}}" .}}'}}, spec: {project: default, destination: {name: west}}}
    goTemplate: true
  applications:
  - {metadata: {name: a, annotations: {shown: a}, finalizers: [resources-finalizer.argocd.argoproj.io]}, spec: {destination: {name: west}, project: default}}

- name: tpl does not recurse
  spec:
    generators: [{list: {elements: [{t: '{{tpl .t .}}'}]}}]
    template: {metadata: {name: '{{tpl .t .}}', annotations: {shown: '{{ toJson . }}'}}, spec: {project: default, destination: {name: west}}}
    goTemplate: true
  isRefused: true

- name: later fields see changed parameters
  spec:
    generators: [{list: {elements: [{id: a}]}}]
    template: {metadata: {name: '{{$_ := set . "id" "b"}}a', annotations: {shown: '{{ toJson . }}'}}, spec: {project: default, destination: {name: west}}}
    goTemplate: true
  applications:
  - {metadata: {name: a, annotations: {shown: '{"id":"b"}'}, finalizers: [resources-finalizer.argocd.argoproj.io]}, spec: {destination: {name: west}, project: default}}

- name: valuesObject loses nulls
  spec:
    generators: [{list: {elements: [{id: a}]}}]
    template: {metadata: {name: '{{.id}}'}, spec: {project: default, destination: {name: west}, source: {repoURL: r, path: p, helm: {valueFiles: [a], valuesObject: {a: 1, gone: null, deep: {'{{.id}}': [null, '{{.id}}']}}}}}}
    goTemplate: true
  applications:
  - {metadata: {name: a, finalizers: [resources-finalizer.argocd.argoproj.io]}, spec: {source: {repoURL: r, path: p, helm: {valueFiles: [a], valuesObject: {a: 1, deep: {a: [null, a]}}}}, destination: {name: west}, project: default}}

- name: empty options are removed
  spec:
    generators: [{list: {elements: [{id: a}]}}]
    template: {metadata: {name: '{{.id}}'}, spec: {project: default, destination: {name: west}, syncPolicy: {syncOptions: []}, source: {repoURL: r, helm: {values: '{{print}}'}, kustomize: {forceCommonLabels: true}, directory: {jsonnet: {libs: []}}}}}
    goTemplate: true
  applications:
  - {metadata: {name: a, finalizers: [resources-finalizer.argocd.argoproj.io]}, spec: {source: {repoURL: r}, destination: {name: west}, project: default}}

- name: patches of kustomize stay as they are
  spec:
    generators: [{list: {elements: [{id: a}]}}]
    template: {metadata: {name: '{{.id}}'}, spec: {project: default, destination: {name: west}, source: {repoURL: r, kustomize: {patches: [{patch: '[]', target: {name: '{{.id}}'}, options: {allowNameChange: false}}]}}}}
    goTemplate: true
  applications:
  - {metadata: {name: a, finalizers: [resources-finalizer.argocd.argoproj.io]}, spec: {source: {repoURL: r, kustomize: {patches: [{patch: '[]', target: {name: a}, options: {allowNameChange: false}}]}}, destination: {name: west}, project: default}}

- name: a git generator needs the project
  spec:
    generators: [{git: {repoURL: 'https://git.example.com/mill.git', revision: HEAD, directories: [{path: none}]}}]
    template: {metadata: {name: a}, spec: {project: "", destination: {name: west}}}
  isRefused: true

- name: new globbing keeps a star within a directory
  spec:
    generators: [{git: {repoURL: 'https://git.example.com/mill.git', revision: HEAD, files: [{path: 'teams/*/config.{yaml,json}'}]}}]
    template: {metadata: {name: 't-{{team}}', annotations: {shown: '{{path}}'}}, spec: {project: default, destination: {name: west}}}
  installation: {newGlobbing: true}
  applications:
  - {metadata: {name: t-draft, annotations: {shown: teams/.draft}, finalizers: [resources-finalizer.argocd.argoproj.io]}, spec: {destination: {name: west}, project: default}}
  - {metadata: {name: t-oil, annotations: {shown: teams/Oil_Store}, finalizers: [resources-finalizer.argocd.argoproj.io]}, spec: {destination: {name: west}, project: default}}
  - {metadata: {name: t-press, annotations: {shown: teams/press}, finalizers: [resources-finalizer.argocd.argoproj.io]}, spec: {destination: {name: west}, project: default}}

- name: new globbing refuses directories
  spec:
    generators: [{git: {repoURL: 'https://git.example.com/mill.git', revision: HEAD, files: [{path: teams/*}]}}]
    template: {metadata: {name: 't-{{team}}', annotations: {shown: '{{path}}'}}, spec: {project: default, destination: {name: west}}}
  installation: {newGlobbing: true}
  isRefused: true

- name: own finalizers replace the default
  spec:
    generators: [{list: {elements: [{id: a}]}}]
    template: {metadata: {name: '{{.id}}', namespace: other, finalizers: ['example.com/{{.id}}'], labels: {'{{.id}}': x}}, spec: {project: default, destination: {name: west}}}
    goTemplate: true
  applications:
  - {metadata: {name: a, labels: {a: x}, finalizers: [example.com/a]}, spec: {destination: {name: west}, project: default}}

- name: preserved resources need no finalizer
  spec:
    generators: [{list: {elements: [{id: a}]}}]
    template: {metadata: {name: '{{.id}}'}, spec: {project: default, destination: {name: west}}}
    goTemplate: true
    syncPolicy: {preserveResourcesOnDeletion: true}
  applications:
  - {metadata: {name: a}, spec: {destination: {name: west}, project: default}}

- name: the template of a generator comes first
  spec:
    generators: [{list: {elements: [{id: a}], template: {metadata: {labels: {a: own, b: ""}}, spec: {project: "", destination: {namespace: own}, syncPolicy: {automated: {prune: false}}, source: {repoURL: "", helm: {valuesObject: {own: 1}}}}}}}]
    template: {metadata: {name: a, labels: {a: base, b: base, c: base}}, spec: {project: default, destination: {name: west}, syncPolicy: {automated: {prune: true}}, source: {repoURL: r, path: p, helm: {valueFiles: [a], valuesObject: {a: 1, gone: null, deep: {'{{.id}}': [null, '{{.id}}']}}}}}}
    goTemplate: true
  applications:
  - {metadata: {name: a, labels: {a: own, b: base, c: base}, finalizers: [resources-finalizer.argocd.argoproj.io]}, spec: {source: {repoURL: r, path: p, helm: {valueFiles: [a], valuesObject: {own: 1}}}, destination: {namespace: own, name: west}, project: default, syncPolicy: {automated: {prune: true}}}}

- name: a patch replaces lists and keeps the project
  spec:
    generators: [{list: {elements: [{id: a}]}}]
    template: {metadata: {name: '{{.id}}'}, spec: {project: default, destination: {name: west}, source: {repoURL: r, path: p, helm: {valueFiles: [a], valuesObject: {a: 1, gone: null, deep: {'{{.id}}': [null, '{{.id}}']}}}}}}
    goTemplate: true
    templatePatch: "metadata: {name: \"b{{.id}}\", generateName: x, finalizers: [example.com/own]}\nspec: {project: other, source: {path: null, helm: {valueFiles: [b], valuesObject: {b: 2}}}}\n"
  applications:
  - {metadata: {name: ba, finalizers: [example.com/own, resources-finalizer.argocd.argoproj.io]}, spec: {source: {repoURL: r, helm: {valueFiles: [b], valuesObject: {a: 1, b: 2, deep: {a: [null, a]}}}}, destination: {name: west}, project: default}}

- name: a patch meets nested values
  spec:
    generators: [{list: {elements: [{id: a}]}}]
    template: {metadata: {name: '{{.id}}'}, spec: {project: default, destination: {name: west}, source: {repoURL: r, path: p, helm: {valueFiles: [a], valuesObject: {a: 1, gone: null, deep: {'{{.id}}': [null, '{{.id}}']}}}}}}
    goTemplate: true
    templatePatch: 'spec: {source: {helm: {valuesObject: {deep: {b: 2}}}}}'
  isRefused: true

- name: a patch may be empty
  spec:
    generators: [{list: {elements: [{id: a}]}}]
    template: {metadata: {name: '{{.id}}'}, spec: {project: default, destination: {name: west}}}
    goTemplate: true
    templatePatch: '{{if false}}a{{end}}'
  applications:
  - {metadata: {name: a, finalizers: [resources-finalizer.argocd.argoproj.io]}, spec: {destination: {name: west}, project: default}}

- name: a patch must have the right types
  spec:
    generators: [{list: {elements: [{id: a}]}}]
    template: {metadata: {name: '{{.id}}'}, spec: {project: default, destination: {name: west}}}
    goTemplate: true
    templatePatch: 'metadata: {labels: {a: 1}}'
  isRefused: true

- name: a patch in braces must be JSON
  spec:
    generators: [{list: {elements: [{id: a}]}}]
    template: {metadata: {name: '{{.id}}'}, spec: {project: default, destination: {name: west}}}
    goTemplate: true
    templatePatch: '{spec: {}}'
  isRefused: true

- name: namesakes are refused
  spec:
    generators: [{list: {elements: [{id: a}, {id: b}, {id: a}, {id: ""}]}}]
    template: {metadata: {name: '{{id}}'}, spec: {project: default, destination: {name: west}}}
  isRefused: true
  applications:
  - {metadata: {name: b, finalizers: [resources-finalizer.argocd.argoproj.io]}, spec: {destination: {name: west}, project: default}}

- name: a destination has a name or a server
  spec:
    generators: [{list: {elements: [{id: a}]}}]
    template: {metadata: {name: '{{.id}}'}, spec: {project: default, destination: {name: a, server: b}}}
    goTemplate: true
  isRefused: true

- name: a project is required
  spec:
    generators: [{list: {elements: [{id: a}]}}]
    template: {metadata: {name: '{{.id}}'}, spec: {project: "", destination: {name: west}}}
    goTemplate: true
  isRefused: true

- name: one failing generator stops all
  spec:
    generators: [{list: {elements: [{id: a}]}}, {matrix: {generators: [{list: {elements: [{id: a}]}}]}}]
    template: {metadata: {name: a}, spec: {project: default, destination: {name: west}}}
  isRefused: true

- name: directories are excluded in any order
  spec:
    generators: [{git: {repoURL: 'https://git.example.com/mill.git', revision: HEAD, directories: [{path: '*/press', exclude: true}, {path: teams/**}, {path: '*/*/*'}, {path: ./notes}], pathParamPrefix: p, values: {v: '{{p.path[1]}}'}}}]
    template: {metadata: {name: '{{p.path.basenameNormalized}}', annotations: {shown: '{{p.path}} {{p.path.basename}} {{values.v}}'}}, spec: {project: default, destination: {name: west}}}
  applications:
  - {metadata: {name: night, annotations: {shown: teams/press/night night press}, finalizers: [resources-finalizer.argocd.argoproj.io]}, spec: {destination: {name: west}, project: default}}
  - {metadata: {name: oil-store, annotations: {shown: teams/Oil_Store Oil_Store Oil_Store}, finalizers: [resources-finalizer.argocd.argoproj.io]}, spec: {destination: {name: west}, project: default}}

- name: directories in Go templates
  spec:
    generators: [{git: {repoURL: 'https://git.example.com/mill.git', revision: HEAD, directories: [{path: teams/O*}], values: {v: '{{.path.basename}}'}}}]
    template: {metadata: {name: a, annotations: {shown: '{{ toJson . }}'}}, spec: {project: default, destination: {name: west}}}
    goTemplate: true
  applications:
  - {metadata: {name: a, annotations: {shown: '{"path":{"basename":"Oil_Store","basenameNormalized":"oil-store","path":"teams/Oil_Store","segments":["teams","Oil_Store"]},"values":{"v":"Oil_Store"}}'}, finalizers: [resources-finalizer.argocd.argoproj.io]}, spec: {destination: {name: west}, project: default}}

- name: files are flattened
  spec:
    generators: [{git: {repoURL: 'https://git.example.com/mill.git', revision: HEAD, files: [{path: teams/press/config.yaml}]}}]
    template: {metadata: {name: '{{team}}', annotations: {shown: '{{size.cpu}} {{size.bytes}} {{size.spare}} {{zones.1}} {{live}} {{path.filename}}'}}, spec: {project: default, destination: {name: west}}}
  applications:
  - {metadata: {name: press, annotations: {shown: 2 1e+07 <nil> b true config.yaml}, finalizers: [resources-finalizer.argocd.argoproj.io]}, spec: {destination: {name: west}, project: default}}

- name: files in Go templates
  spec:
    generators: [{git: {repoURL: 'https://git.example.com/mill.git', revision: HEAD, files: [{path: '*.json'}], pathParamPrefix: p, values: {v: '{{.team}}'}}}]
    template: {metadata: {name: '{{.team}}', annotations: {shown: '{{ toJson . }}'}}, spec: {project: default, destination: {name: west}}}
    goTemplate: true
  applications:
  - {metadata: {name: draft, annotations: {shown: '{"p":{"path":{"basename":".draft","basenameNormalized":"draft","filename":"config.json","filenameNormalized":"config.json","path":"teams/.draft","segments":["teams",".draft"]}},"team":"draft","values":{"v":"draft"}}'}, finalizers: [resources-finalizer.argocd.argoproj.io]}, spec: {destination: {name: west}, project: default}}
  - {metadata: {name: top, annotations: {shown: '{"p":{"path":{"basename":".","basenameNormalized":"","filename":"top.json","filenameNormalized":"top.json","path":".","segments":["."]}},"team":"top","values":{"v":"top"}}'}, finalizers: [resources-finalizer.argocd.argoproj.io]}, spec: {destination: {name: west}, project: default}}

- name: a star matches slashes
  spec:
    generators: [{git: {repoURL: 'https://git.example.com/mill.git', revision: HEAD, files: [{path: teams/*/config.yaml}, {path: 'teams/[!p]*', exclude: true}]}}]
    template: {metadata: {name: 't-{{team}}', annotations: {shown: '{{path}}'}}, spec: {project: default, destination: {name: west}}}
  applications:
  - {metadata: {name: t-early, annotations: {shown: teams/press/night}, finalizers: [resources-finalizer.argocd.argoproj.io]}, spec: {destination: {name: west}, project: default}}
  - {metadata: {name: t-late, annotations: {shown: teams/press/night}, finalizers: [resources-finalizer.argocd.argoproj.io]}, spec: {destination: {name: west}, project: default}}
  - {metadata: {name: t-press, annotations: {shown: teams/press}, finalizers: [resources-finalizer.argocd.argoproj.io]}, spec: {destination: {name: west}, project: default}}

- name: two stars need a directory
  spec:
    generators: [{git: {repoURL: 'https://git.example.com/mill.git', revision: HEAD, files: [{path: teams/press/**/config.yaml}]}}]
    template: {metadata: {name: 't-{{team}}', annotations: {shown: '{{path}}'}}, spec: {project: default, destination: {name: west}}}
  applications:
  - {metadata: {name: t-early, annotations: {shown: teams/press/night}, finalizers: [resources-finalizer.argocd.argoproj.io]}, spec: {destination: {name: west}, project: default}}
  - {metadata: {name: t-late, annotations: {shown: teams/press/night}, finalizers: [resources-finalizer.argocd.argoproj.io]}, spec: {destination: {name: west}, project: default}}

- name: a directory selects its files
  spec:
    generators: [{git: {repoURL: 'https://git.example.com/mill.git', revision: HEAD, files: [{path: ./teams/Oil_Store/}, {path: teams/config.yaml}]}}]
    template: {metadata: {name: 't-{{team}}', annotations: {shown: '{{path}}'}}, spec: {project: default, destination: {name: west}}}
  applications:
  - {metadata: {name: t-oil, annotations: {shown: teams/Oil_Store}, finalizers: [resources-finalizer.argocd.argoproj.io]}, spec: {destination: {name: west}, project: default}}
  - {metadata: {name: 't-{{team}}', annotations: {shown: teams}, finalizers: [resources-finalizer.argocd.argoproj.io]}, spec: {destination: {name: west}, project: default}}

- name: a file must have objects
  spec:
    generators: [{git: {repoURL: 'https://git.example.com/mill.git', revision: HEAD, files: [{path: notes}]}}]
    template: {metadata: {name: 't-{{team}}', annotations: {shown: '{{path}}'}}, spec: {project: default, destination: {name: west}}}
  isRefused: true

- name: all clusters include the local one
  spec:
    generators: [{clusters: {values: {v: '{{.name}}'}}}]
    template: {metadata: {name: '{{.nameNormalized}}', annotations: {shown: '{{ toJson . }}'}}, spec: {project: default, destination: {name: west}}}
    goTemplate: true
  applications:
  - {metadata: {name: east-1, annotations: {shown: '{"metadata":{"annotations":{"example.com/zone":"a"},"labels":{"argocd.argoproj.io/secret-type":"cluster","stage":"live","team":"press"}},"name":"East_1","nameNormalized":"east-1","project":"mill","server":"https://east.example.com","values":{"v":"East_1"}}'}, finalizers: [resources-finalizer.argocd.argoproj.io]}, spec: {destination: {name: west}, project: default}}
  - {metadata: {name: in-cluster, annotations: {shown: '{"name":"in-cluster","nameNormalized":"in-cluster","project":"","server":"https://kubernetes.default.svc","values":{"v":"in-cluster"}}'}, finalizers: [resources-finalizer.argocd.argoproj.io]}, spec: {destination: {name: west}, project: default}}
  - {metadata: {name: west, annotations: {shown: '{"metadata":{"labels":{"argocd.argoproj.io/secret-type":"cluster","stage":"test"}},"name":"west","nameNormalized":"west","project":"","server":"https://west.example.com","values":{"v":"west"}}'}, finalizers: [resources-finalizer.argocd.argoproj.io]}, spec: {destination: {name: west}, project: default}}

- name: a selector leaves out the local cluster
  spec:
    generators: [{clusters: {selector: {matchExpressions: [{key: stage, operator: NotIn, values: [test]}]}}}]
    template: {metadata: {name: '{{nameNormalized}}', annotations: {shown: '{{project}} {{metadata.labels.stage}} {{metadata.annotations.example.com/zone}}'}}, spec: {project: default, destination: {name: west}}}
  applications:
  - {metadata: {name: east-1, annotations: {shown: mill live a}, finalizers: [resources-finalizer.argocd.argoproj.io]}, spec: {destination: {name: west}, project: default}}

- name: a flat list is one result
  spec:
    generators: [{clusters: {flatList: true, selector: {matchLabels: {stage: test}}}}]
    template: {metadata: {name: a, annotations: {shown: '{{ toJson . }}'}}, spec: {project: default, destination: {name: west}}}
    goTemplate: true
  applications:
  - {metadata: {name: a, annotations: {shown: '{"clusters":[{"metadata":{"labels":{"argocd.argoproj.io/secret-type":"cluster","stage":"test"}},"name":"west","nameNormalized":"west","project":"","server":"https://west.example.com"}]}'}, finalizers: [resources-finalizer.argocd.argoproj.io]}, spec: {destination: {name: west}, project: default}}

- name: post selectors see nested keys and any value
  spec:
    generators: [{clusters: {}, selector: {matchLabels: {server: 'https://west.example.com'}, matchExpressions: [{key: metadata.labels.stage, operator: Exists}]}}]
    template: {metadata: {name: '{{.name}}'}, spec: {project: default, destination: {name: west}}}
    goTemplate: true
  applications:
  - {metadata: {name: west, finalizers: [resources-finalizer.argocd.argoproj.io]}, spec: {destination: {name: west}, project: default}}

- name: a post selector needs valid keys
  spec:
    generators: [{list: {elements: [{id: a}]}, selector: {matchLabels: {'path[0]': a}}}]
    template: {metadata: {name: a}, spec: {project: default, destination: {name: west}}}
  isRefused: true

- name: the first generator of a matrix wins
  spec:
    generators: [{matrix: {generators: [{list: {elements: [{a: "", deep: {a: 1}}]}}, {list: {elements: [{a: b, deep: {a: 2, b: 2}}]}}]}}]
    template: {metadata: {name: a, annotations: {shown: '{{ toJson . }}'}}, spec: {project: default, destination: {name: west}}}
    goTemplate: true
  applications:
  - {metadata: {name: a, annotations: {shown: '{"a":"","deep":{"a":1,"b":2}}'}, finalizers: [resources-finalizer.argocd.argoproj.io]}, spec: {destination: {name: west}, project: default}}

- name: a default matrix refuses different values
  spec:
    generators: [{matrix: {generators: [{list: {elements: [{id: a}]}}, {list: {elements: [{id: b}]}}]}}]
    template: {metadata: {name: a}, spec: {project: default, destination: {name: west}}}
  isRefused: true

- name: the second generator is a template
  spec:
    generators: [{matrix: {generators: [{git: {repoURL: 'https://git.example.com/mill.git', revision: HEAD, files: [{path: teams/*/config.yaml}]}}, {list: {elements: [], elementsYaml: '{{toJson .parts}}'}}]}}]
    template: {metadata: {name: '{{.team}}-{{.part}}'}, spec: {project: default, destination: {name: west}}}
    goTemplate: true
  applications:
  - {metadata: {name: press-die, finalizers: [resources-finalizer.argocd.argoproj.io]}, spec: {destination: {name: west}, project: default}}
  - {metadata: {name: press-ram, finalizers: [resources-finalizer.argocd.argoproj.io]}, spec: {destination: {name: west}, project: default}}

- name: values see one generator or the other
  spec:
    generators: [{matrix: {generators: [{list: {elements: [{s: test}]}}, {clusters: {selector: {matchLabels: {stage: '{{.s}}'}}, values: {outer: '{{.s}}', inner: '{{.name}}', both: '{{.s}}{{.name}}'}}}]}}]
    template: {metadata: {name: a, annotations: {shown: '{{.values}}'}}, spec: {project: default, destination: {name: west}}}
    goTemplate: true
  applications:
  - {metadata: {name: a, annotations: {shown: 'map[both:<no value>west inner:west outer:test]'}, finalizers: [resources-finalizer.argocd.argoproj.io]}, spec: {destination: {name: west}, project: default}}

- name: a merge overrides and adds no results
  spec:
    generators: [{merge: {mergeKeys: [name], generators: [{clusters: {values: {v: base, w: base}}}, {list: {elements: [{name: west, values.v: own}, {name: north}]}}]}}]
    template: {metadata: {name: '{{nameNormalized}}', annotations: {shown: '{{values.v}} {{values.w}}'}}, spec: {project: default, destination: {name: west}}}
  applications:
  - {metadata: {name: east-1, annotations: {shown: base base}, finalizers: [resources-finalizer.argocd.argoproj.io]}, spec: {destination: {name: west}, project: default}}
  - {metadata: {name: in-cluster, annotations: {shown: base base}, finalizers: [resources-finalizer.argocd.argoproj.io]}, spec: {destination: {name: west}, project: default}}
  - {metadata: {name: west, annotations: {shown: own base}, finalizers: [resources-finalizer.argocd.argoproj.io]}, spec: {destination: {name: west}, project: default}}

- name: a merge combines nested values
  spec:
    generators: [{merge: {mergeKeys: [name], generators: [{clusters: {values: {v: base, w: base}}}, {clusters: {selector: {matchLabels: {stage: live}}, values: {v: live}}}]}}]
    template: {metadata: {name: '{{.nameNormalized}}', annotations: {shown: '{{.values}}'}}, spec: {project: default, destination: {name: west}}}
    goTemplate: true
  applications:
  - {metadata: {name: east-1, annotations: {shown: 'map[v:live w:base]'}, finalizers: [resources-finalizer.argocd.argoproj.io]}, spec: {destination: {name: west}, project: default}}
  - {metadata: {name: in-cluster, annotations: {shown: 'map[v:base w:base]'}, finalizers: [resources-finalizer.argocd.argoproj.io]}, spec: {destination: {name: west}, project: default}}
  - {metadata: {name: west, annotations: {shown: 'map[v:base w:base]'}, finalizers: [resources-finalizer.argocd.argoproj.io]}, spec: {destination: {name: west}, project: default}}

- name: a list cannot override the values of clusters
  spec:
    generators: [{merge: {mergeKeys: [name], generators: [{clusters: {values: {v: base}}}, {list: {elements: [{name: west, values: {v: own}}]}}]}}]
    template: {metadata: {name: '{{.nameNormalized}}', annotations: {shown: '{{ toJson . }}'}}, spec: {project: default, destination: {name: west}}}
    goTemplate: true
  isRefused: true

- name: merge keys are not nested
  spec:
    generators: [{merge: {mergeKeys: [path.basename], generators: [{git: {repoURL: 'https://git.example.com/mill.git', revision: HEAD, directories: [{path: teams/*}]}}, {list: {elements: [{id: a}]}}]}}]
    template: {metadata: {name: a, annotations: {shown: '{{ toJson . }}'}}, spec: {project: default, destination: {name: west}}}
    goTemplate: true
  isRefused: true

- name: a merge within a matrix
  spec:
    generators: [{matrix: {generators: [{list: {elements: [{id: a}]}}, {merge: {mergeKeys: [k], generators: [{list: {elements: [{k: '{{id}}'}, {k: b}]}, selector: {matchLabels: {k: '{{id}}'}}}, {list: {elements: [{k: a, v: own}]}}]}}]}}]
    template: {metadata: {name: '{{k}}-{{v}}'}, spec: {project: default, destination: {name: west}}}
  applications:
  - {metadata: {name: a-own, finalizers: [resources-finalizer.argocd.argoproj.io]}, spec: {destination: {name: west}, project: default}}

- name: generators nest only once
  spec:
    generators: [{matrix: {generators: [{list: {elements: [{id: a}]}}, {matrix: {generators: [{list: {elements: [{id: a}]}}, {matrix: {generators: [{list: {elements: [{id: a}]}}, {list: {elements: [{id: a}]}}]}}]}}]}}]
    template: {metadata: {name: a}, spec: {project: default, destination: {name: west}}}
  isRefused: true
