package main

import (
	"cmp"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime"
)

// Gatekeeper generates a ValidatingAdmissionPolicy for each template, and a binding for each constraint. This file mirrors
// pkg/drivers/k8scel/transform/make_vap_objects.go for the default flags. Importing it would change the version of cel-go.

const (
	constraintGroup, constraintVersion = "constraints.gatekeeper.sh", "v1beta1"

	snippetsFile = "pkg/drivers/k8scel/transform/cel_snippets.go"
	webhooksFile = "deploy/gatekeeper.yaml"
	webhookName  = "validation.gatekeeper.sh"
)

// constraintList selects samples of Gatekeeper's library. sources.yaml describes the fields.
type constraintList struct {
	Samples []string `json:"samples"`
	Changes []string `json:"changes"`
}

func templateFile(sample string) string   { return path.Join(sample, "../../template.yaml") }
func constraintFile(sample string) string { return path.Join(sample, "constraint.yaml") }

// paths returns what must be downloaded.
func (l constraintList) paths() (paths []string) {
	for _, sample := range l.Samples {
		paths = append(paths, templateFile(sample), constraintFile(sample))
	}
	return paths
}

// template is the CEL of a ConstraintTemplate, with one constraint.
type template struct {
	name       string
	code       templateCode
	constraint *object
}

// templateCode is the source of the engine K8sNativeValidation.
type templateCode struct {
	FailurePolicy   string `json:"failurePolicy"`
	MatchConditions []any  `json:"matchConditions"`
	Variables       []any  `json:"variables"`
	Validations     []any  `json:"validations"`
}

// addConstraints reads the samples, for the versions of Gatekeeper that follow in sources.yaml.
func (c checkout) addConstraints(corpus *corpus) error {
	for _, sample := range c.Constraints.Samples {
		t, err := c.readTemplate(templateFile(sample))
		if err != nil {
			return err
		}
		if t.constraint, err = c.readChanged(constraintFile(sample), c.Constraints.Changes...); err != nil {
			return err
		}
		corpus.templates = append(corpus.templates, t)
	}
	corpus.templateOrigin = c.origin()
	return nil
}

func (c checkout) readTemplate(file string) (template, error) {
	o, err := c.readChanged(file)
	if err != nil {
		return template{}, err
	}
	var fields struct {
		Spec struct {
			Targets []struct {
				Code []struct {
					Engine string       `json:"engine"`
					Source templateCode `json:"source"`
				} `json:"code"`
			} `json:"targets"`
		} `json:"spec"`
	}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(o.Object, &fields); err != nil {
		return template{}, fmt.Errorf("%s: %w", file, err)
	}
	for _, target := range fields.Spec.Targets {
		for _, code := range target.Code {
			if code.Engine == "K8sNativeValidation" {
				return template{name: o.GetName(), code: code.Source}, nil
			}
		}
	}
	return template{}, fmt.Errorf("%s: the template has no code for the engine K8sNativeValidation", file)
}

// form is what a version of Gatekeeper adds to each template.
type form struct {
	matchConstraints      map[string]any
	conditions, variables []any
}

// addGatekeeper adds the directory of a version of Gatekeeper.
func (c checkout) addGatekeeper(corpus *corpus) error {
	if len(corpus.templates) == 0 {
		return fmt.Errorf("%s: a source with constraints must come before Gatekeeper", sourcesFile)
	}
	var f form
	var matchErr, snippetsErr error
	f.matchConstraints, matchErr = c.webhookMatch()
	f.conditions, f.variables, snippetsErr = c.readSnippets()
	if err := errors.Join(matchErr, snippetsErr); err != nil {
		return err
	}
	var crds, constraints, policies, bindings []*object
	for _, t := range corpus.templates {
		crds = append(crds, t.crd())
		constraints = append(constraints, t.constraint)
		policies = append(policies, t.policy(f))
		bindings = append(bindings, t.binding())
	}
	library := corpus.templateOrigin
	return errors.Join(
		corpus.add(path.Join(c.Gatekeeper, "crds.yaml"), library, crds),
		corpus.add(path.Join(c.Gatekeeper, "constraints.yaml"), library, constraints),
		corpus.add(path.Join(c.Gatekeeper, "policies.yaml"), library+c.origin(), slices.Concat(policies, bindings)),
		corpus.add(path.Join(c.Gatekeeper, "pods.yaml"), corpus.gatekeeperPods.origin, corpus.gatekeeperPods.objects))
}

// webhookMatch returns the matchConstraints that select the same requests as Gatekeeper's webhook.
func (c checkout) webhookMatch() (map[string]any, error) {
	objects, err := c.read(webhooksFile)
	if err != nil {
		return nil, err
	}
	for _, o := range objects {
		webhooks, _ := o.Object["webhooks"].([]any)
		for _, entry := range webhooks {
			if webhook, _ := entry.(map[string]any); webhook["name"] == webhookName {
				return map[string]any{"resourceRules": webhook["rules"], "matchPolicy": webhook["matchPolicy"], "namespaceSelector": webhook["namespaceSelector"]}, nil
			}
		}
	}
	return nil, fmt.Errorf("%s has no webhook %q", webhooksFile, webhookName)
}

// crd returns a CRD without a schema. The real one would only reject constraints.
func (t template) crd() *object {
	crd := newObject("apiextensions.k8s.io/v1", "CustomResourceDefinition", t.name+"."+constraintGroup)
	schema := map[string]any{"openAPIV3Schema": map[string]any{"type": "object", "x-kubernetes-preserve-unknown-fields": true}}
	crd.Object["spec"] = map[string]any{
		"group":    constraintGroup,
		"scope":    "Cluster",
		"names":    map[string]any{"kind": t.constraint.GetKind(), "plural": t.name},
		"versions": []any{map[string]any{"name": constraintVersion, "served": true, "storage": true, "schema": schema}},
	}
	return crd
}

func (t template) policyName() string { return "gatekeeper-" + t.name }

func (t template) policy(f form) *object {
	policy := newObject(admissionVersion, "ValidatingAdmissionPolicy", t.policyName())
	policy.Object["spec"] = map[string]any{
		"paramKind":        map[string]any{"apiVersion": constraintGroup + "/" + constraintVersion, "kind": t.constraint.GetKind()},
		"failurePolicy":    cmp.Or(t.code.FailurePolicy, "Fail"),
		"matchConstraints": f.matchConstraints,
		"matchConditions":  slices.Concat(t.code.MatchConditions, f.conditions),
		"variables":        slices.Concat(f.variables, t.code.Variables),
		"validations":      t.code.Validations,
	}
	return policy
}

// binding returns the binding of a constraint that denies and has no label selectors, as all samples are.
func (t template) binding() *object {
	name := t.constraint.GetName()
	binding := newObject(admissionVersion, "ValidatingAdmissionPolicyBinding", "gatekeeper-"+strings.ToLower(t.constraint.GetKind())+"-"+name)
	binding.Object["spec"] = map[string]any{
		"policyName":        t.policyName(),
		"validationActions": []any{"Deny"},
		"matchResources":    map[string]any{},
		"paramRef":          map[string]any{"name": name, "parameterNotFoundAction": "Allow"},
	}
	return binding
}
