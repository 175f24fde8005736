package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"path"
	"path/filepath"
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

// workloadServer is a server in which realistic workloads are installed and uninstalled.
type workloadServer struct {
	engine string
	server *testserver.Server
	client kubernetes.Interface
	mapper *restmapper.DeferredDiscoveryRESTMapper
	// warnings are those of the last call of send, and metrics is the last scrape.
	warnings []string
	metrics  string
}

// startWorkloadServer starts a server without controllers. Its number selects its port and directory.
func startWorkloadServer(ctx context.Context, o *options, engine string, number int) (*workloadServer, error) {
	server, err := testserver.Start(ctx, testserver.Options{
		Binary: o.binary, Etcd: o.etcd, Engine: engine, Dir: filepath.Join(o.dir, fmt.Sprintf("%d-%s", number, engine)), Port: strconv.Itoa(o.port + number),
	})
	if err != nil {
		return nil, err
	}
	s := &workloadServer{engine: engine, server: server}
	if err := s.connect(); err != nil {
		server.Stop()
		return nil, err
	}
	return s, nil
}

func (s *workloadServer) connect() error {
	config, err := s.server.Config("")
	if err != nil {
		return err
	}
	config.WarningHandler = rest.NoWarnings{}
	if s.client, err = kubernetes.NewForConfig(config); err != nil {
		return err
	}
	s.mapper = restmapper.NewDeferredDiscoveryRESTMapper(memory.NewMemCacheClient(s.client.Discovery()))
	return nil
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

func (s *workloadServer) storeAll(ctx context.Context, objects []*realistic.Object) error {
	for _, object := range objects {
		if err := s.store(ctx, object); err != nil {
			return fmt.Errorf("%s %s: %w", object.GetKind(), object.GetName(), err)
		}
	}
	return nil
}

func (s *workloadServer) remove(ctx context.Context, object *realistic.Object) error {
	collection, err := s.collection(object)
	if err != nil {
		return err
	}
	return s.rest().Delete().AbsPath(collection, object.GetName()).Do(ctx).Error()
}

// errRefused is the error for a request that a server does not admit.
var errRefused = errors.New("the server refuses the request")

// dryRun prepares a request as a dry run.
func (s *workloadServer) dryRun(r realistic.Request) (*rest.Request, error) {
	collection, err := s.collection(r.Object)
	if err != nil {
		return nil, err
	}
	request, content := s.rest().Post().AbsPath(collection).SetHeader("Content-Type", "application/json"), r.Object.Object
	if r.Update != nil {
		request, content = s.rest().Patch(types.MergePatchType).AbsPath(collection, r.Object.GetName(), r.Subresource), r.Update
	}
	body, err := json.Marshal(content)
	return request.Param("dryRun", "All").Body(body), err
}

// send sends a request as a dry run, and returns the object or the denial. Other failures are errors. It is not for concurrent use.
func (s *workloadServer) send(ctx context.Context, r realistic.Request) ([]byte, error) {
	request, err := s.dryRun(r)
	if err != nil {
		return nil, err
	}
	result := request.Do(ctx)
	s.warnings = nil
	for _, warning := range result.Warnings() {
		s.warnings = append(s.warnings, warning.Text)
	}
	answer, err := result.Raw()
	if status, ok := errors.AsType[*apierrors.StatusError](err); ok {
		if status.ErrStatus.Code < http.StatusInternalServerError && strings.Contains(string(answer), "denied request") {
			return answer, nil
		}
		return nil, fmt.Errorf("%s %s: %w: %s", r.Object.GetKind(), r.Object.GetName(), errRefused, answer)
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

// wasViolated reports whether a request has ever violated a validating policy, as of the last call of totals. Upstream's
// counter of checks names only such policies. celgate's own metrics name others, too.
func (s *workloadServer) wasViolated(policy string) bool {
	for line := range strings.Lines(s.metrics) {
		if strings.HasPrefix(line, "apiserver_validating_admission_policy_check_total{") && strings.Contains(line, `,policy="`+policy+`"`) {
			return true
		}
	}
	return false
}
