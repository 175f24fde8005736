{apiVersion: example.com/v1, kind: Widget, metadata: {name: good, namespace: shop}, size: 1}
---
{apiVersion: example.com/v1, kind: Widget, metadata: {name: defaulted, namespace: shop}}
---
{apiVersion: example.com/v1, kind: Widget, metadata: {name: negative, namespace: shop}, size: -1}
---
{apiVersion: example.com/v1, kind: Widget, metadata: {name: mutated, namespace: shop, labels: {grow: "yes"}}, size: 1}
---
{apiVersion: example.com/v1, kind: Widget, metadata: {name: without-params, namespace: default}, size: 1}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: lost, namespace: gone}}
---
{apiVersion: v1, kind: Pod, metadata: {name: good, namespace: shop}, spec: {serviceAccountName: web, priorityClassName: high, containers: [{name: a, image: a}]}}
---
{apiVersion: v1, kind: Pod, metadata: {name: account, namespace: shop}, spec: {serviceAccountName: gone, containers: [{name: a, image: a}]}}
---
{apiVersion: v1, kind: Pod, metadata: {name: class, namespace: shop}, spec: {serviceAccountName: web, priorityClassName: gone, containers: [{name: a, image: a}]}}
---
{apiVersion: v1, kind: Pod, metadata: {name: host, namespace: shop}, spec: {serviceAccountName: web, hostPID: true, containers: [{name: a, image: a}]}}
---
{apiVersion: v1, kind: Pod, metadata: {name: large, namespace: shop}, spec: {serviceAccountName: web, containers: [{name: a, image: a, resources: {limits: {memory: 2Gi}}}]}}
