# The results were recorded from GenerateManifests and NormalizeTargetObjects of Argo CD v3.6.7, with Helm 4.2.0 and kustomize 5.8.1,
# for an Application "a" with the destination namespace "mill". Do not replace them with celgate's output.
files:
  chart/Chart.yaml: "apiVersion: v2\nname: press\nversion: 1.0.0\n"
  chart/values.yaml: "a: 1\ndeep: {b: 2, c: [3]}\n"
  chart/templates/show.yaml: "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: \"{{ .Release.Name }}\"}\ndata:\n  values: {{ toJson .Values | quote }}\n"
  chart/values.schema.json: "{\"properties\": {\"bad\": {\"type\": \"string\"}}}\n"
  chart/env/a.yaml: "a: first\n"
  chart/env/b.yaml: "a: second\ndeep: {b: null}\n"
  chart/env/sub/mill.yaml: "a: third\n"
  shared/values.yaml: "deep: {d: shared}\n"
  shared/two.yaml: "a: 1\ne: 1\n---\na: 2\n"
  shared/empty.yaml: ""
  base/kustomization.yaml: "resources: [web.yaml]\n"
  base/web.yaml: "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web}\nspec:\n  selector: {matchLabels: {app: web}}\n  template:\n    metadata: {labels: {app: web}}\n    spec: {containers: [{name: a, image: \"web:1\"}, {name: b, image: \"host:5000/side:1\"}]}\n"
  overlay/kustomization.yml: "resources: [../base]\nnamePrefix: own-\nnameSuffix: -own\nnamespace: own\ncommonLabels: {own: a}\nlabels: [{pairs: {pair: a}}]\ncommonAnnotations: {own: a}\nimages: [{name: web, newName: own, newTag: \"2\"}]\nreplicas: [{name: web, count: 2}]\ncomponents: [../part]\n"
  overlay/patch.yaml: "[{op: add, path: /spec/paused, value: true}]\n"
  part/kustomization.yaml: "apiVersion: kustomize.config.k8s.io/v1alpha1\nkind: Component\ncommonAnnotations: {part: a}\n"
  plain/a.yaml: "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\n"
  plain/b.yml: "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: b, namespace: own}\n"
  plain/c.json: "{\"apiVersion\": \"v1\", \"kind\": \"ConfigMap\", \"metadata\": {\"name\": \"c\"}}\n"
  plain/d.txt: "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: d}\n"
  plain/sub/e.yaml: "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: e}\n"
  plain/.hidden/f.yaml: "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: f}\n"
  plain/skip.yaml: "# +argocd:skip-file-rendering\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: g}\n"
  plain/G.YAML: "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: upper}\n"
  jsonnet/main.jsonnet: "function(t=\"none\") [{apiVersion: \"v1\", kind: \"ConfigMap\", metadata: {name: \"j\"}, data: {t: std.toString(t), e: std.toString(std.extVar(\"e\")), l: import \"l.libsonnet\"}}]\n"
  shared/l.libsonnet: "\"lib\"\n"
  crds/a.yaml: "apiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\nmetadata: {name: dies.example.com}\nspec: {group: example.com, scope: Cluster, names: {kind: Die, plural: dies}, versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]}\n---\napiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\nmetadata: {namespace: own, name: dies.example.org}\nspec: {group: example.org, scope: Cluster, names: {kind: Die, plural: dies}, versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]}\n"
cases:

- source: {path: chart, helm: {valueFiles: [env/b.yaml, env/a.yaml]}}
  objects:
  - {apiVersion: v1, data: {values: '{"a":"first","deep":{"c":[3]}}'}, kind: ConfigMap, metadata: {annotations: {argocd.argoproj.io/tracking-id: 'a:/ConfigMap:mill/a'}, name: a, namespace: mill}}

- source: {path: chart, helm: {valueFiles: [env/*.yaml]}}
  objects:
  - {apiVersion: v1, data: {values: '{"a":"second","deep":{"c":[3]}}'}, kind: ConfigMap, metadata: {annotations: {argocd.argoproj.io/tracking-id: 'a:/ConfigMap:mill/a'}, name: a, namespace: mill}}

- source: {path: chart, helm: {valueFiles: [env/b.yaml, env/**/*.yaml]}}
  objects:
  - {apiVersion: v1, data: {values: '{"a":"third","deep":{"c":[3]}}'}, kind: ConfigMap, metadata: {annotations: {argocd.argoproj.io/tracking-id: 'a:/ConfigMap:mill/a'}, name: a, namespace: mill}}

- source: {path: chart, helm: {valueFiles: [../shared/values.yaml]}}
  objects:
  - {apiVersion: v1, data: {values: '{"a":1,"deep":{"b":2,"c":[3],"d":"shared"}}'}, kind: ConfigMap, metadata: {annotations: {argocd.argoproj.io/tracking-id: 'a:/ConfigMap:mill/a'}, name: a, namespace: mill}}

- source: {path: chart, helm: {valueFiles: [/shared/two.yaml, /shared/empty.yaml]}}
  objects:
  - {apiVersion: v1, data: {values: '{"a":2,"deep":{"b":2,"c":[3]},"e":1}'}, kind: ConfigMap, metadata: {annotations: {argocd.argoproj.io/tracking-id: 'a:/ConfigMap:mill/a'}, name: a, namespace: mill}}

- source: {path: chart, helm: {valueFiles: [none.yaml]}}
  isRefused: true

- source: {path: chart, helm: {valueFiles: [none/*.yaml]}}
  isRefused: true

- source: {path: chart, helm: {values: 'a: text'}}
  objects:
  - {apiVersion: v1, data: {values: '{"a":"text","deep":{"b":2,"c":[3]}}'}, kind: ConfigMap, metadata: {annotations: {argocd.argoproj.io/tracking-id: 'a:/ConfigMap:mill/a'}, name: a, namespace: mill}}

- source: {path: chart, helm: {values: 'deep: null'}}
  objects:
  - {apiVersion: v1, data: {values: '{"a":1}'}, kind: ConfigMap, metadata: {annotations: {argocd.argoproj.io/tracking-id: 'a:/ConfigMap:mill/a'}, name: a, namespace: mill}}

- source: {path: chart, helm: {values: 'bad: 1'}}
  isRefused: true

- source: {path: chart, helm: {valuesObject: {a: 10000000, deep: {c: null}}}}
  objects:
  - {apiVersion: v1, data: {values: '{"a":10000000,"deep":{"b":2}}'}, kind: ConfigMap, metadata: {annotations: {argocd.argoproj.io/tracking-id: 'a:/ConfigMap:mill/a'}, name: a, namespace: mill}}

- source: {path: chart, helm: {valuesObject: {}}}
  objects:
  - {apiVersion: v1, data: {values: '{"a":1,"deep":{"b":2,"c":[3]}}'}, kind: ConfigMap, metadata: {annotations: {argocd.argoproj.io/tracking-id: 'a:/ConfigMap:mill/a'}, name: a, namespace: mill}}

- source: {path: chart, helm: {valuesObject: {a: 'yes', version: true}}}
  objects:
  - {apiVersion: v1, data: {values: '{"a":"yes","deep":{"b":2,"c":[3]},"version":true}'}, kind: ConfigMap, metadata: {annotations: {argocd.argoproj.io/tracking-id: 'a:/ConfigMap:mill/a'}, name: a, namespace: mill}}

- source: {path: chart, helm: {parameters: [{name: a, value: '1'}]}}
  objects:
  - {apiVersion: v1, data: {values: '{"a":1,"deep":{"b":2,"c":[3]}}'}, kind: ConfigMap, metadata: {annotations: {argocd.argoproj.io/tracking-id: 'a:/ConfigMap:mill/a'}, name: a, namespace: mill}}

- source: {path: chart, helm: {parameters: [{name: a, value: '1', forceString: true}, {name: a, value: '2'}]}}
  objects:
  - {apiVersion: v1, data: {values: '{"a":"1","deep":{"b":2,"c":[3]}}'}, kind: ConfigMap, metadata: {annotations: {argocd.argoproj.io/tracking-id: 'a:/ConfigMap:mill/a'}, name: a, namespace: mill}}

- source: {path: chart, helm: {parameters: [{name: a, value: 'x,y'}]}}
  objects:
  - {apiVersion: v1, data: {values: '{"a":"x,y","deep":{"b":2,"c":[3]}}'}, kind: ConfigMap, metadata: {annotations: {argocd.argoproj.io/tracking-id: 'a:/ConfigMap:mill/a'}, name: a, namespace: mill}}

- source: {path: chart, helm: {parameters: [{name: a, value: '{x,y}'}]}}
  objects:
  - {apiVersion: v1, data: {values: '{"a":["x","y"],"deep":{"b":2,"c":[3]}}'}, kind: ConfigMap, metadata: {annotations: {argocd.argoproj.io/tracking-id: 'a:/ConfigMap:mill/a'}, name: a, namespace: mill}}

- source: {path: chart, helm: {parameters: [{name: a, value: 'x\,y,,z'}]}}
  objects:
  - {apiVersion: v1, data: {values: '{"a":"x,y,,z","deep":{"b":2,"c":[3]}}'}, kind: ConfigMap, metadata: {annotations: {argocd.argoproj.io/tracking-id: 'a:/ConfigMap:mill/a'}, name: a, namespace: mill}}

- source: {path: chart, helm: {parameters: [{name: a, value: ',x'}]}}
  objects:
  - {apiVersion: v1, data: {values: '{"a":",x","deep":{"b":2,"c":[3]}}'}, kind: ConfigMap, metadata: {annotations: {argocd.argoproj.io/tracking-id: 'a:/ConfigMap:mill/a'}, name: a, namespace: mill}}

- source: {path: chart, helm: {parameters: [{name: 'deep.c[1]', value: 'true'}]}}
  objects:
  - {apiVersion: v1, data: {values: '{"a":1,"deep":{"b":2,"c":[null,true]}}'}, kind: ConfigMap, metadata: {annotations: {argocd.argoproj.io/tracking-id: 'a:/ConfigMap:mill/a'}, name: a, namespace: mill}}

- source: {path: chart, helm: {fileParameters: [{name: a, path: env/a.yaml}]}}
  objects:
  - {apiVersion: v1, data: {values: '{"a":"a: first\n","deep":{"b":2,"c":[3]}}'}, kind: ConfigMap, metadata: {annotations: {argocd.argoproj.io/tracking-id: 'a:/ConfigMap:mill/a'}, name: a, namespace: mill}}

- source: {path: chart, helm: {fileParameters: [{name: f, path: /shared/values.yaml}]}}
  objects:
  - {apiVersion: v1, data: {values: '{"a":1,"deep":{"b":2,"c":[3]},"f":"deep: {d: shared}\n"}'}, kind: ConfigMap, metadata: {annotations: {argocd.argoproj.io/tracking-id: 'a:/ConfigMap:mill/a'}, name: a, namespace: mill}}

- source: {path: chart, helm: {fileParameters: [{name: f, path: none}]}}
  isRefused: true

- source: {path: chart, helm: {releaseName: own}}
  objects:
  - {apiVersion: v1, data: {values: '{"a":1,"deep":{"b":2,"c":[3]}}'}, kind: ConfigMap, metadata: {annotations: {argocd.argoproj.io/tracking-id: 'a:/ConfigMap:mill/own'}, name: own, namespace: mill}}

- source: {path: chart, helm: {releaseName: Bad_Name}}
  isRefused: true

- source: {path: chart, helm: {releaseName: aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa}}
  isRefused: true

- source: {path: chart, helm: {namespace: own}}
  objects:
  - {apiVersion: v1, data: {values: '{"a":1,"deep":{"b":2,"c":[3]}}'}, kind: ConfigMap, metadata: {annotations: {argocd.argoproj.io/tracking-id: 'a:/ConfigMap:mill/a'}, name: a, namespace: mill}}

- source: {path: chart, helm: {version: v3}}
  objects:
  - {apiVersion: v1, data: {values: '{"a":1,"deep":{"b":2,"c":[3]}}'}, kind: ConfigMap, metadata: {annotations: {argocd.argoproj.io/tracking-id: 'a:/ConfigMap:mill/a'}, name: a, namespace: mill}}

- source: {path: chart, helm: {version: v2}}
  isRefused: true

- source: {path: overlay, kustomize: {namePrefix: p-}}
  objects:
  - {apiVersion: apps/v1, kind: Deployment, metadata: {annotations: {argocd.argoproj.io/tracking-id: 'a:apps/Deployment:own/p-web-own', own: a, part: a}, labels: {own: a, pair: a}, name: p-web-own, namespace: own}, spec: {replicas: 2, selector: {matchLabels: {app: web, own: a}}, template: {metadata: {annotations: {own: a, part: a}, labels: {app: web, own: a}}, spec: {containers: [{image: 'own:2', name: a}, {image: 'host:5000/side:1', name: b}]}}}}

- source: {path: overlay, kustomize: {nameSuffix: -s}}
  objects:
  - {apiVersion: apps/v1, kind: Deployment, metadata: {annotations: {argocd.argoproj.io/tracking-id: 'a:apps/Deployment:own/own-web-s', own: a, part: a}, labels: {own: a, pair: a}, name: own-web-s, namespace: own}, spec: {replicas: 2, selector: {matchLabels: {app: web, own: a}}, template: {metadata: {annotations: {own: a, part: a}, labels: {app: web, own: a}}, spec: {containers: [{image: 'own:2', name: a}, {image: 'host:5000/side:1', name: b}]}}}}

- source: {path: overlay, kustomize: {namespace: other}}
  objects:
  - {apiVersion: apps/v1, kind: Deployment, metadata: {annotations: {argocd.argoproj.io/tracking-id: 'a:apps/Deployment:other/own-web-own', own: a, part: a}, labels: {own: a, pair: a}, name: own-web-own, namespace: other}, spec: {replicas: 2, selector: {matchLabels: {app: web, own: a}}, template: {metadata: {annotations: {own: a, part: a}, labels: {app: web, own: a}}, spec: {containers: [{image: 'own:2', name: a}, {image: 'host:5000/side:1', name: b}]}}}}

- source: {path: overlay, kustomize: {images: ['web:3']}}
  objects:
  - {apiVersion: apps/v1, kind: Deployment, metadata: {annotations: {argocd.argoproj.io/tracking-id: 'a:apps/Deployment:own/own-web-own', own: a, part: a}, labels: {own: a, pair: a}, name: own-web-own, namespace: own}, spec: {replicas: 2, selector: {matchLabels: {app: web, own: a}}, template: {metadata: {annotations: {own: a, part: a}, labels: {app: web, own: a}}, spec: {containers: [{image: 'web:3', name: a}, {image: 'host:5000/side:1', name: b}]}}}}

- source: {path: overlay, kustomize: {images: [web=new]}}
  objects:
  - {apiVersion: apps/v1, kind: Deployment, metadata: {annotations: {argocd.argoproj.io/tracking-id: 'a:apps/Deployment:own/own-web-own', own: a, part: a}, labels: {own: a, pair: a}, name: own-web-own, namespace: own}, spec: {replicas: 2, selector: {matchLabels: {app: web, own: a}}, template: {metadata: {annotations: {own: a, part: a}, labels: {app: web, own: a}}, spec: {containers: [{image: 'new:1', name: a}, {image: 'host:5000/side:1', name: b}]}}}}

- source: {path: overlay, kustomize: {images: ['web=new:3']}}
  objects:
  - {apiVersion: apps/v1, kind: Deployment, metadata: {annotations: {argocd.argoproj.io/tracking-id: 'a:apps/Deployment:own/own-web-own', own: a, part: a}, labels: {own: a, pair: a}, name: own-web-own, namespace: own}, spec: {replicas: 2, selector: {matchLabels: {app: web, own: a}}, template: {metadata: {annotations: {own: a, part: a}, labels: {app: web, own: a}}, spec: {containers: [{image: 'new:3', name: a}, {image: 'host:5000/side:1', name: b}]}}}}

- source: {path: overlay, kustomize: {images: ['web=*:3']}}
  objects:
  - {apiVersion: apps/v1, kind: Deployment, metadata: {annotations: {argocd.argoproj.io/tracking-id: 'a:apps/Deployment:own/own-web-own', own: a, part: a}, labels: {own: a, pair: a}, name: own-web-own, namespace: own}, spec: {replicas: 2, selector: {matchLabels: {app: web, own: a}}, template: {metadata: {annotations: {own: a, part: a}, labels: {app: web, own: a}}, spec: {containers: [{image: 'own:3', name: a}, {image: 'host:5000/side:1', name: b}]}}}}

- source: {path: overlay, kustomize: {images: ['web=new:*']}}
  objects:
  - {apiVersion: apps/v1, kind: Deployment, metadata: {annotations: {argocd.argoproj.io/tracking-id: 'a:apps/Deployment:own/own-web-own', own: a, part: a}, labels: {own: a, pair: a}, name: own-web-own, namespace: own}, spec: {replicas: 2, selector: {matchLabels: {app: web, own: a}}, template: {metadata: {annotations: {own: a, part: a}, labels: {app: web, own: a}}, spec: {containers: [{image: 'new:2', name: a}, {image: 'host:5000/side:1', name: b}]}}}}

- source: {path: overlay, kustomize: {images: ['web@sha256:abc']}}
  objects:
  - {apiVersion: apps/v1, kind: Deployment, metadata: {annotations: {argocd.argoproj.io/tracking-id: 'a:apps/Deployment:own/own-web-own', own: a, part: a}, labels: {own: a, pair: a}, name: own-web-own, namespace: own}, spec: {replicas: 2, selector: {matchLabels: {app: web, own: a}}, template: {metadata: {annotations: {own: a, part: a}, labels: {app: web, own: a}}, spec: {containers: [{image: 'web@sha256:abc', name: a}, {image: 'host:5000/side:1', name: b}]}}}}

- source: {path: overlay, kustomize: {images: ['web=new:3@sha256:abc']}}
  objects:
  - {apiVersion: apps/v1, kind: Deployment, metadata: {annotations: {argocd.argoproj.io/tracking-id: 'a:apps/Deployment:own/own-web-own', own: a, part: a}, labels: {own: a, pair: a}, name: own-web-own, namespace: own}, spec: {replicas: 2, selector: {matchLabels: {app: web, own: a}}, template: {metadata: {annotations: {own: a, part: a}, labels: {app: web, own: a}}, spec: {containers: [{image: 'new:3@sha256:abc', name: a}, {image: 'host:5000/side:1', name: b}]}}}}

- source: {path: overlay, kustomize: {replicas: [{name: web, count: 0}]}}
  objects:
  - {apiVersion: apps/v1, kind: Deployment, metadata: {annotations: {argocd.argoproj.io/tracking-id: 'a:apps/Deployment:own/own-web-own', own: a, part: a}, labels: {own: a, pair: a}, name: own-web-own, namespace: own}, spec: {replicas: 0, selector: {matchLabels: {app: web, own: a}}, template: {metadata: {annotations: {own: a, part: a}, labels: {app: web, own: a}}, spec: {containers: [{image: 'own:2', name: a}, {image: 'host:5000/side:1', name: b}]}}}}

- source: {path: overlay, kustomize: {replicas: [{name: web, count: '4'}]}}
  objects:
  - {apiVersion: apps/v1, kind: Deployment, metadata: {annotations: {argocd.argoproj.io/tracking-id: 'a:apps/Deployment:own/own-web-own', own: a, part: a}, labels: {own: a, pair: a}, name: own-web-own, namespace: own}, spec: {replicas: 4, selector: {matchLabels: {app: web, own: a}}, template: {metadata: {annotations: {own: a, part: a}, labels: {app: web, own: a}}, spec: {containers: [{image: 'own:2', name: a}, {image: 'host:5000/side:1', name: b}]}}}}

- source: {path: overlay, kustomize: {replicas: [{name: web, count: x}]}}
  isRefused: true

- source: {path: overlay, kustomize: {commonLabels: {own: b}}}
  isRefused: true

- source: {path: overlay, kustomize: {commonLabels: {pair: b}}}
  objects:
  - {apiVersion: apps/v1, kind: Deployment, metadata: {annotations: {argocd.argoproj.io/tracking-id: 'a:apps/Deployment:own/own-web-own', own: a, part: a}, labels: {own: a, pair: b}, name: own-web-own, namespace: own}, spec: {replicas: 2, selector: {matchLabels: {app: web, own: a, pair: b}}, template: {metadata: {annotations: {own: a, part: a}, labels: {app: web, own: a, pair: b}}, spec: {containers: [{image: 'own:2', name: a}, {image: 'host:5000/side:1', name: b}]}}}}

- source: {path: overlay, kustomize: {commonAnnotations: {own: b}}}
  isRefused: true

- source: {path: overlay, kustomize: {commonAnnotations: {a: 'x:y, z'}}}
  objects:
  - {apiVersion: apps/v1, kind: Deployment, metadata: {annotations: {a: 'x:y, z', argocd.argoproj.io/tracking-id: 'a:apps/Deployment:own/own-web-own', own: a, part: a}, labels: {own: a, pair: a}, name: own-web-own, namespace: own}, spec: {replicas: 2, selector: {matchLabels: {app: web, own: a}}, template: {metadata: {annotations: {a: 'x:y, z', own: a, part: a}, labels: {app: web, own: a}}, spec: {containers: [{image: 'own:2', name: a}, {image: 'host:5000/side:1', name: b}]}}}}

- source: {path: overlay, kustomize: {patches: [{path: patch.yaml, target: {kind: Deployment}}]}}
  isRefused: true

- source: {path: overlay, kustomize: {patches: [{patch: "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: renamed}\n", target: {name: web}, options: {allowNameChange: true}}]}}
  objects:
  - {apiVersion: apps/v1, kind: Deployment, metadata: {annotations: {argocd.argoproj.io/tracking-id: 'a:apps/Deployment:own/own-renamed-own', own: a, part: a}, labels: {own: a, pair: a}, name: own-renamed-own, namespace: own}, spec: {replicas: 2, selector: {matchLabels: {app: web, own: a}}, template: {metadata: {annotations: {own: a, part: a}, labels: {app: web, own: a}}, spec: {containers: [{image: 'own:2', name: a}, {image: 'host:5000/side:1', name: b}]}}}}

- source: {path: overlay, kustomize: {patches: [{patch: '- {op: remove, path: /none}', target: {labelSelector: a=b}}]}}
  objects:
  - {apiVersion: apps/v1, kind: Deployment, metadata: {annotations: {argocd.argoproj.io/tracking-id: 'a:apps/Deployment:own/own-web-own', own: a, part: a}, labels: {own: a, pair: a}, name: own-web-own, namespace: own}, spec: {replicas: 2, selector: {matchLabels: {app: web, own: a}}, template: {metadata: {annotations: {own: a, part: a}, labels: {app: web, own: a}}, spec: {containers: [{image: 'own:2', name: a}, {image: 'host:5000/side:1', name: b}]}}}}

- source: {path: overlay, kustomize: {components: [../part]}}
  objects:
  - {apiVersion: apps/v1, kind: Deployment, metadata: {annotations: {argocd.argoproj.io/tracking-id: 'a:apps/Deployment:own/own-web-own', own: a, part: a}, labels: {own: a, pair: a}, name: own-web-own, namespace: own}, spec: {replicas: 2, selector: {matchLabels: {app: web, own: a}}, template: {metadata: {annotations: {own: a, part: a}, labels: {app: web, own: a}}, spec: {containers: [{image: 'own:2', name: a}, {image: 'host:5000/side:1', name: b}]}}}}

- source: {path: overlay, kustomize: {components: [../none, ../part]}}
  isRefused: true

- source: {path: overlay, kustomize: {components: [../shared]}}
  isRefused: true

- source: {path: plain, directory: {include: '*.yaml', recurse: true}}
  objects:
  - {apiVersion: v1, kind: ConfigMap, metadata: {annotations: {argocd.argoproj.io/tracking-id: 'a:/ConfigMap:mill/a'}, name: a, namespace: mill}}
  - {apiVersion: v1, kind: ConfigMap, metadata: {annotations: {argocd.argoproj.io/tracking-id: 'a:/ConfigMap:mill/e'}, name: e, namespace: mill}}
  - {apiVersion: v1, kind: ConfigMap, metadata: {annotations: {argocd.argoproj.io/tracking-id: 'a:/ConfigMap:mill/f'}, name: f, namespace: mill}}

- source: {path: plain, directory: {include: '{a.yaml,sub/*}', recurse: true}}
  objects:
  - {apiVersion: v1, kind: ConfigMap, metadata: {annotations: {argocd.argoproj.io/tracking-id: 'a:/ConfigMap:mill/a'}, name: a, namespace: mill}}
  - {apiVersion: v1, kind: ConfigMap, metadata: {annotations: {argocd.argoproj.io/tracking-id: 'a:/ConfigMap:mill/e'}, name: e, namespace: mill}}

- source: {path: plain, directory: {include: '**/e.yaml', recurse: true}}
  objects:
  - {apiVersion: v1, kind: ConfigMap, metadata: {annotations: {argocd.argoproj.io/tracking-id: 'a:/ConfigMap:mill/e'}, name: e, namespace: mill}}

- source: {path: crds}
  objects:
  - {apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: dies.example.com}, spec: {group: example.com, names: {kind: Die, plural: dies}, scope: Cluster, versions: [{name: v1, schema: {openAPIV3Schema: {type: object}}, served: true, storage: true}]}}
  - {apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {annotations: {argocd.argoproj.io/tracking-id: 'a:apiextensions.k8s.io/CustomResourceDefinition:mill/dies.example.org'}, name: dies.example.org}, spec: {group: example.org, names: {kind: Die, plural: dies}, scope: Cluster, versions: [{name: v1, schema: {openAPIV3Schema: {type: object}}, served: true, storage: true}]}}

- source: {path: plain, directory: {disableExtensionFilter: true, exclude: '[a-c].*'}}
  objects:
  - {apiVersion: v1, kind: ConfigMap, metadata: {annotations: {argocd.argoproj.io/tracking-id: 'a:/ConfigMap:mill/d'}, name: d, namespace: mill}}
  - {apiVersion: v1, kind: ConfigMap, metadata: {annotations: {argocd.argoproj.io/tracking-id: 'a:/ConfigMap:mill/upper'}, name: upper, namespace: mill}}

- source: {path: chart, helm: {values: 'e: text', valuesObject: {a: object}}}
  objects:
  - {apiVersion: v1, data: {values: '{"a":"object","deep":{"b":2,"c":[3]}}'}, kind: ConfigMap, metadata: {annotations: {argocd.argoproj.io/tracking-id: 'a:/ConfigMap:mill/a'}, name: a, namespace: mill}}

- source: {path: chart, helm: {valueFiles: [env], ignoreMissingValueFiles: true}}
  isRefused: true

- source: {path: overlay, kustomize: {commonLabels: {pair: b}, forceCommonLabels: true, labelWithoutSelector: true, labelIncludeTemplates: true}}
  objects:
  - {apiVersion: apps/v1, kind: Deployment, metadata: {annotations: {argocd.argoproj.io/tracking-id: 'a:apps/Deployment:own/own-web-own', own: a, part: a}, labels: {own: a, pair: b}, name: own-web-own, namespace: own}, spec: {replicas: 2, selector: {matchLabels: {app: web, own: a}}, template: {metadata: {annotations: {own: a, part: a}, labels: {app: web, own: a, pair: b}}, spec: {containers: [{image: 'own:2', name: a}, {image: 'host:5000/side:1', name: b}]}}}}

- source: {path: jsonnet, directory: {jsonnet: {libs: [shared], extVars: [{name: e, value: 1+1}], tlas: [{name: t, value: 1+1, code: true}]}}}
  objects:
  - {apiVersion: v1, data: {e: 1+1, l: lib, t: '2'}, kind: ConfigMap, metadata: {annotations: {argocd.argoproj.io/tracking-id: 'a:/ConfigMap:mill/j'}, name: j, namespace: mill}}
