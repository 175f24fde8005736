package live

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/rest"
)

// listServer answers requests for the ConfigMaps a-0 to a-N, as an API server does.
type listServer struct {
	objects int
	// expire says whether a continue token is too old. Its answer has a new token if offer is set.
	expire func(token string) bool
	offer  bool
	limits []int
}

func (l *listServer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	token := r.URL.Query().Get("continue")
	start, _ := strconv.Atoi(strings.TrimPrefix(token, "new-"))
	limit, _ := strconv.Atoi(r.URL.Query().Get("limit"))
	l.limits = append(l.limits, limit)
	w.Header().Set("Content-Type", "application/json")
	if l.expire != nil && token != "" && l.expire(token) {
		status := metav1.Status{
			TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Status"}, Status: metav1.StatusFailure, Reason: metav1.StatusReasonExpired,
			Code: http.StatusGone,
		}
		if l.offer {
			status.Continue = "new-" + token
		}
		w.WriteHeader(http.StatusGone)
		_ = json.NewEncoder(w).Encode(status)
		return
	}
	end := min(start+limit, l.objects)
	list := map[string]any{"apiVersion": "v1", "kind": "ConfigMapList", "metadata": map[string]any{"remainingItemCount": l.objects - end}}
	if end < l.objects {
		list["metadata"].(map[string]any)["continue"] = strconv.Itoa(end)
	}
	items := []any{}
	for i := start; i < end; i++ {
		items = append(items, map[string]any{"metadata": map[string]any{"namespace": "default", "name": nameOf(i)}})
	}
	list["items"] = items
	_ = json.NewEncoder(w).Encode(list)
}

func nameOf(i int) string { return fmt.Sprintf("a-%06d", i) }

var configMaps = Resource{
	GroupVersionResource: schema.GroupVersionResource{Version: "v1", Resource: "configmaps"},
	Kind:                 schema.GroupVersionKind{Version: "v1", Kind: "ConfigMap"}, Namespaced: true,
}

func connect(t *testing.T, handler http.Handler) *Cluster {
	t.Helper()
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	cluster, err := New("test", &rest.Config{Host: server.URL})
	if err != nil {
		t.Fatal(err)
	}
	return cluster
}

func TestEachObjectIsReadOnce(t *testing.T) {
	expired := map[string]bool{}
	once := func(token string) bool {
		before := expired[token]
		expired[token] = true
		return !before && !strings.HasPrefix(token, "new-")
	}
	for name, server := range map[string]*listServer{
		"all tokens are valid":             {objects: 1234},
		"expired tokens get a new one":     {objects: 1234, expire: once, offer: true},
		"an expired token gets no new one": {objects: 1234, expire: func(token string) bool { return len(token) > 3 && once("") }},
		"there are no objects":             {},
	} {
		t.Run(name, func(t *testing.T) {
			clear(expired)
			cluster := connect(t, server)
			for _, typed := range []bool{true, false} {
				var names []string
				for page, err := range cluster.Pages(context.Background(), configMaps, Selection{}, typed) {
					if err != nil {
						t.Fatal(err)
					}
					for _, object := range page.Objects {
						names = append(names, strings.TrimPrefix(keyOf(object), "default/"))
					}
				}
				if len(names) != server.objects || !slices.IsSorted(names) || len(slices.Compact(names)) != server.objects {
					t.Errorf("%d objects were read, and the server has %d", len(names), server.objects)
				}
			}
			if largest := slices.Max(server.limits); largest > maxPage {
				t.Errorf("a page had %d objects", largest)
			}
		})
	}
}

func TestTokensThatAlwaysExpireEndTheList(t *testing.T) {
	cluster := connect(t, &listServer{objects: 1000, expire: func(string) bool { return true }})
	var last error
	for _, err := range cluster.Pages(context.Background(), configMaps, Selection{}, true) {
		last = err
	}
	if last == nil {
		t.Error("there is no error")
	}
}

func TestMissingPermissionsAreNamed(t *testing.T) {
	cluster := connect(t, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusForbidden) }))
	for _, resource := range []string{"configmaps", "secrets"} {
		for _, err := range cluster.Pages(context.Background(),
			Resource{GroupVersionResource: schema.GroupVersionResource{Version: "v1", Resource: resource}}, Selection{}, false) {
			cluster.Add(err)
		}
	}
	want := []string{`your user needs the verb "list" in all namespaces on configmaps, secrets`}
	if got := cluster.Problems(); !slices.Equal(got, want) {
		t.Errorf("%q\nwant\n%q", got, want)
	}
}

func TestNothingIsWritten(t *testing.T) {
	cluster := connect(t, http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { t.Errorf("the server got a %s", r.Method) }))
	for _, verb := range []string{http.MethodPost, http.MethodPut, http.MethodPatch, http.MethodDelete} {
		if cluster.client.Verb(verb).AbsPath("/api/v1/namespaces").Do(context.Background()).Error() == nil {
			t.Errorf("%s was sent", verb)
		}
	}
}
