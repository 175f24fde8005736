package apiserver

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apiextensions-apiserver/pkg/controller/openapi/builder"
	"k8s.io/apimachinery/pkg/runtime/schema"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	genericapiserver "k8s.io/apiserver/pkg/server"
	"k8s.io/kube-aggregator/pkg/apis/apiregistration"
	"k8s.io/kube-openapi/pkg/handler3"
	"k8s.io/kube-openapi/pkg/spec3"
	openapiutil "k8s.io/kube-openapi/pkg/util"

	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
	"github.com/celgate/celgate/go/internal/trace"
)

// openAPIPath serves the schemas of all versions. The MutatingAdmissionPolicy plugin reads them.
const openAPIPath = "/openapi/v3"

func (s *Server) serveOpenAPI(w http.ResponseWriter, r *http.Request) {
	var answer any
	if path := strings.TrimPrefix(r.URL.Path, openAPIPath); path == "" {
		index := &handler3.OpenAPIV3Discovery{Paths: map[string]handler3.OpenAPIV3DiscoveryGroupVersion{}}
		add := func(version schema.GroupVersion, state string) {
			name := strings.TrimPrefix(root(version)+"/"+version.String(), "/")
			index.Paths[name] = handler3.OpenAPIV3DiscoveryGroupVersion{ServerRelativeURL: openAPIPath + "/" + name + state}
		}
		for version, enabled := range s.enabled.GroupVersionConfigs {
			if enabled {
				add(version, "")
			}
		}
		add(definitions.GroupVersion(), "")
		add(schema.GroupVersion{Group: apiregistration.GroupName, Version: "v1"}, "")
		for _, definition := range s.definedKinds() {
			for _, version := range definition.Spec.Versions {
				// Clients refetch the schemas when the URL changes.
				add(schema.GroupVersion{Group: definition.Spec.Group, Version: version.Name}, "?hash="+definition.ResourceVersion)
			}
		}
		answer = index
	} else {
		_, name, _ := strings.Cut(strings.TrimPrefix(path, "/"), "/")
		version, err := schema.ParseGroupVersion(name)
		if err == nil {
			answer, err = s.openAPIOf(version)
		}
		if err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}
	}
	w.Header().Set("Content-Type", "application/json")
	if err := json.NewEncoder(w).Encode(answer); err != nil {
		utilruntime.HandleError(err)
	}
}

func root(version schema.GroupVersion) string {
	if version.Group == "" {
		return genericapiserver.DefaultLegacyAPIPrefix
	}
	return genericapiserver.APIGroupPrefix
}

// openAPIOf returns the schemas of all kinds of a version.
func (s *Server) openAPIOf(version schema.GroupVersion) (*spec3.OpenAPI, error) {
	if custom, err := s.openAPIOfCustom(version); custom != nil || err != nil {
		return custom, err
	}
	group, err := s.group(version.Group)
	if err != nil || group == nil {
		return nil, errors.Join(errors.New("there is no such group"), err)
	}
	var names []string
	for _, r := range lists.Filter(group.resources, func(r apiResource) bool { return r.Version == version.Version }) {
		object, err := group.Scheme.New(r.kind)
		if err != nil {
			return nil, err
		}
		names = append(names, openapiutil.GetCanonicalTypeName(object))
	}
	schemas, err := schemasOf(version.Group, names...)
	if err != nil {
		return nil, err
	}
	return &spec3.OpenAPI{Version: "3.0.0", Components: &spec3.Components{Schemas: schemas}}, nil
}

// openAPIOfCustom returns the schemas of all custom resources of a version, nil if there are none.
func (s *Server) openAPIOfCustom(version schema.GroupVersion) (*spec3.OpenAPI, error) {
	var specs []*spec3.OpenAPI
	for _, definition := range s.definitionsBy(byGroup, version.Group) {
		if !slices.ContainsFunc(definition.Spec.Versions, func(v apiextensionsv1.CustomResourceDefinitionVersion) bool { return v.Name == version.Version }) {
			continue
		}
		built, err := builder.BuildOpenAPIV3(definition, version.Version, builder.Options{})
		if err != nil {
			return nil, err
		}
		specs = append(specs, built)
	}
	if len(specs) == 0 {
		return nil, nil
	}
	return builder.MergeSpecsV3(specs...)
}

// schemasMissed counts the requests that upstream's plugin handled before it had loaded the schemas. It loads them in
// the background, and only logs a miss.
var schemasMissed atomic.Int64

// maxTries limits the retries of a request while the plugin is still loading schemas.
const maxTries = 1000

// withSchemas retries do until it runs without a missing schema. All servers of the process count their misses together, so
// do reports whether its own mutations may have failed, and must undo its effects when it is called again.
func withSchemas(do func() (failed bool)) {
	for range maxTries {
		missed := schemasMissed.Load()
		failed := do()
		if !failed || missed == schemasMissed.Load() {
			return
		}
		time.Sleep(time.Millisecond)
	}
}

// hasFailedMutation reports whether a mutating policy has failed, even if its failurePolicy ignores that.
func (e *Evaluated) hasFailedMutation() bool {
	hasFailed := func(evaluation *trace.Evaluation) bool { return evaluation.Mutating && len(evaluation.Failures) > 0 }
	return e.DeniedByPolicy && !e.Validated || slices.ContainsFunc(e.Trace.Evaluations, hasFailed)
}

func init() {
	utilruntime.ErrorHandlers = append(utilruntime.ErrorHandlers, func(_ context.Context, err error, _ string, _ ...any) {
		if err != nil && strings.HasPrefix(err.Error(), "no schema for ") {
			schemasMissed.Add(1)
		}
	})
}
