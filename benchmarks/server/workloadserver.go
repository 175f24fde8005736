package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"path"
	"slices"
	"strconv"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/discovery/cached/memory"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/restmapper"

	"github.com/celgate/celgate/go/benchmarks/realistic"
	"github.com/celgate/celgate/go/testing/testserver"
)

// workloadServer is a server that has one realistic workload after the other.
type workloadServer struct {
	client kubernetes.Interface
	mapper *restmapper.DeferredDiscoveryRESTMapper
	// installed are the current workload's policies, bindings and stored objects.
	installed []*realistic.Object
	// warnings are those of the last response, and metrics is the last scrape. Requests are sent one at a time.
	warnings []string
	metrics  string
	// probe tells whether the current workload's policies are in force. probes counts the workloads.
	probe  *realistic.Workload
	probes int
}

func newWorkloadServer(server *testserver.Server) (*workloadServer, error) {
	config, err := server.Config("")
	if err != nil {
		return nil, err
	}
	s := &workloadServer{}
	config.WarningHandler = s
	if s.client, err = kubernetes.NewForConfig(config); err != nil {
		return nil, err
	}
	s.mapper = restmapper.NewDeferredDiscoveryRESTMapper(memory.NewMemCacheClient(s.client.Discovery()))
	return s, nil
}

// HandleWarningHeader implements rest.WarningHandler.
func (s *workloadServer) HandleWarningHeader(_ int, _, text string) {
	s.warnings = append(s.warnings, text)
}

func (s *workloadServer) rest() rest.Interface { return s.client.Discovery().RESTClient() }

// collection returns the path of an object's resource.
func (s *workloadServer) collection(object *realistic.Object) (string, error) {
	kind := object.GroupVersionKind()
	mapping, err := s.mapper.RESTMapping(kind.GroupKind(), kind.Version)
	if err != nil {
		s.mapper.Reset()
		return "", err
	}
	prefix := path.Join("/apis", kind.Group, kind.Version)
	if kind.Group == "" {
		prefix = path.Join("/api", kind.Version)
	}
	if mapping.Scope.Name() == meta.RESTScopeNameNamespace {
		prefix = path.Join(prefix, "namespaces", object.GetNamespace())
	}
	return path.Join(prefix, mapping.Resource.Resource), nil
}

// store applies an object, with its status. It waits for the object's kind to be served.
func (s *workloadServer) store(ctx context.Context, object *realistic.Object) error {
	body, err := object.MarshalJSON()
	if err != nil {
		return err
	}
	return retry(ctx, func() error {
		collection, err := s.collection(object)
		apply := func(subresource string) error {
			return s.rest().Patch(types.ApplyPatchType).AbsPath(collection, object.GetName(), subresource).
				Param("fieldManager", "bench").Param("force", "true").Body(body).Do(ctx).Error()
		}
		if err == nil {
			err = apply("")
		}
		if status, _ := object.Object["status"].(map[string]any); err == nil && len(status) > 0 && object.GetKind() != "CustomResourceDefinition" {
			err = apply("status")
		}
		return err
	})
}

// install creates a workload's objects.
func (s *workloadServer) install(ctx context.Context, w *realistic.Workload) error {
	for _, request := range w.Requests {
		if request.Update != nil {
			s.installed = append(s.installed, request.Object)
		}
	}
	s.probes++
	s.probe = newProbe(fmt.Sprintf("probe-%d", s.probes), w.Mutating)
	s.installed = slices.Concat(s.installed, w.Policies, w.Bindings, s.probe.Policies, s.probe.Bindings)
	for _, object := range slices.Concat(w.Setup, s.installed) {
		if err := s.store(ctx, object); err != nil {
			return fmt.Errorf("%s %s: %w", object.GetKind(), object.GetName(), err)
		}
	}
	return nil
}

// awaitEnforcement waits until the policies are in force, or no longer are.
func (s *workloadServer) awaitEnforcement(ctx context.Context, want bool) error {
	return retry(ctx, func() error {
		answer, err := s.send(ctx, s.probe.Requests[0])
		if err == nil && strings.Contains(string(answer), "enforced") != want {
			err = errors.New("the server has not loaded the change of its policies")
		}
		return err
	})
}

// newProbe returns a policy that answers one request with the word "enforced". It is created and deleted after the other policies.
func newProbe(name string, mutating bool) *realistic.Workload {
	kind, spec, actions := "Validating", `"validations": [{"expression": "false", "message": "enforced"}]`, `, "validationActions": ["Deny"]`
	if mutating {
		kind, actions = "Mutating", ""
		spec = `"reinvocationPolicy": "Never", "mutations": [{"patchType": "JSONPatch",
			"jsonPatch": {"expression": "[JSONPatch{op: 'add', path: '/data', value: {'enforced': ''}}]"}}]`
	}
	object := func(apiVersion, kind, rest string) []*realistic.Object {
		object := &realistic.Object{}
		if err := object.UnmarshalJSON(fmt.Appendf(nil, `{"apiVersion": %q, "kind": %q, %s}`, apiVersion, kind, rest)); err != nil {
			panic(err)
		}
		object.SetName(name)
		return []*realistic.Object{object}
	}
	const version = "admissionregistration.k8s.io/v1"
	return &realistic.Workload{
		Policies: object(version, kind+"AdmissionPolicy", fmt.Sprintf(`"spec": {%s, "matchConstraints": {"resourceRules": [{"apiGroups": [""],
			"apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["configmaps"], "resourceNames": [%q]}]}}`, spec, name)),
		Bindings: object(version, kind+"AdmissionPolicyBinding", fmt.Sprintf(`"spec": {"policyName": %q%s}`, name, actions)),
		Requests: []realistic.Request{{Object: object("v1", "ConfigMap", `"metadata": {"namespace": "default"}`)[0]}},
	}
}

func (s *workloadServer) uninstall(ctx context.Context) error {
	for _, object := range s.installed {
		collection, err := s.collection(object)
		if err == nil {
			err = s.rest().Delete().AbsPath(collection, object.GetName()).Do(ctx).Error()
		}
		if err != nil {
			return err
		}
	}
	s.installed = nil
	return nil
}

// send sends a request as a dry run, and returns the object or the denial. Other failures are errors.
func (s *workloadServer) send(ctx context.Context, r realistic.Request) ([]byte, error) {
	collection, err := s.collection(r.Object)
	if err != nil {
		return nil, err
	}
	request, content := s.rest().Post().AbsPath(collection).SetHeader("Content-Type", "application/json"), r.Object.Object
	if r.Update != nil {
		request, content = s.rest().Patch(types.MergePatchType).AbsPath(collection, r.Object.GetName(), r.Subresource), r.Update
	}
	body, err := json.Marshal(content)
	if err != nil {
		return nil, err
	}
	s.warnings = nil
	answer, err := request.Param("dryRun", "All").Body(body).Do(ctx).Raw()
	if status, ok := errors.AsType[*apierrors.StatusError](err); ok {
		if status.ErrStatus.Code < http.StatusInternalServerError && strings.Contains(string(answer), "denied request") {
			return answer, nil
		}
		return nil, fmt.Errorf("%s %s: %s", r.Object.GetKind(), r.Object.GetName(), answer)
	}
	return answer, err
}

// pluginTotals are a server's counters since its start.
type pluginTotals struct{ seconds, fallbacks float64 }

// totals reads the time that the server has spent in a plugin.
func (s *workloadServer) totals(ctx context.Context, mutating bool) (totals pluginTotals, err error) {
	seconds := `apiserver_admission_controller_admission_duration_seconds_sum{name="ValidatingAdmissionPolicy"`
	if mutating {
		seconds = strings.Replace(seconds, "Validating", "Mutating", 1)
	}
	text, err := s.rest().Get().AbsPath("/metrics").DoRaw(ctx)
	if err != nil {
		return totals, err
	}
	s.metrics = string(text)
	for line := range strings.Lines(s.metrics) {
		sum := &totals.seconds
		if strings.HasPrefix(line, "celgate_mutation_fallbacks_total{") {
			sum = &totals.fallbacks
		} else if !strings.HasPrefix(line, seconds) {
			continue
		}
		value, err := strconv.ParseFloat(strings.TrimSpace(line[strings.LastIndexByte(line, ' '):]), 64)
		if err != nil {
			return totals, err
		}
		*sum += value
	}
	return totals, nil
}
