package cluster

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
)

func parse(text string) (documents []*manifests.Document) {
	for document, err := range manifests.Read("f", strings.NewReader(text), nil) {
		documents = append(documents, must(document, err))
	}
	return documents
}

// expect stores an object, and compares the beginning of the response's operation, decision and message.
func expect(t *testing.T, c *Cluster, operation settings.Operation, text, want string) {
	t.Helper()
	v := must(c.Send(t.Context(), parse(text)[0], Request{Request: settings.Request{Operation: operation}, Store: true}))
	if got := fmt.Sprintf("%s %s %s", string(v.Operation), v.Decision, v.Message); !strings.HasPrefix(got, want) {
		t.Errorf("%s: got %q, want %q", text, got, want)
	}
}

func completeCluster(t *testing.T) *Cluster {
	c := must(New(t.Context(), Description{Cluster: settings.Cluster{Complete: true}}))
	t.Cleanup(c.Close)
	return c
}

func TestLaterRequestsSeeStoredObjects(t *testing.T) {
	const first = "{apiVersion: v1, kind: ConfigMap, metadata: {name: a, namespace: shop}, immutable: true, data: {a: first}}"
	second := strings.Replace(first, "first", "second", 1)
	c := completeCluster(t)
	expect(t, c, settings.Apply, first, `CREATE denied namespaces "shop" not found`)
	expect(t, c, settings.Apply, "{apiVersion: v1, kind: Namespace, metadata: {name: shop}}", "CREATE admitted")
	expect(t, c, settings.Apply, first, "CREATE admitted")
	expect(t, c, settings.Apply, second, "UPDATE denied")

	clone := must(c.Clone())
	defer clone.Close()
	rollback := c.Checkpoint()
	expect(t, c, settings.Delete, first, "DELETE admitted")
	expect(t, c, settings.Apply, second, "CREATE admitted")
	expect(t, clone, settings.Apply, second, "UPDATE denied")
	rollback()
	expect(t, c, settings.Apply, second, "UPDATE denied")
}

func TestStoredCRDsTakeEffect(t *testing.T) {
	const crd = `{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: widgets.example.com},
spec: {group: example.com, names: {kind: Widget, plural: widgets}, scope: Cluster,
versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, properties: {size: {type: string}}}}}]}}`
	const widget = "{apiVersion: example.com/v1, kind: Widget, metadata: {name: w}, size: 1}"
	c := completeCluster(t)
	expect(t, c, settings.Apply, widget, " undecided")
	expect(t, c, settings.Apply, crd, "CREATE admitted")
	expect(t, c, settings.Apply, widget, "CREATE denied")
	expect(t, c, settings.Apply, strings.Replace(crd, "string", "integer", 1), "UPDATE admitted")
	expect(t, c, settings.Apply, widget, "CREATE admitted")
}

func TestTimeoutIsNoDenial(t *testing.T) {
	c := completeCluster(t)
	document := parse("{apiVersion: v1, kind: ConfigMap, metadata: {name: a}}")[0]
	timeout := apierrors.NewTimeoutError("request did not complete", 0)
	v := must(c.attempt(t.Context(), document, document.Object, &Request{}, func(a *attempt) error {
		a.session.Answers = append(a.session.Answers, &apiserver.Answer{Method: http.MethodPost, Status: &timeout.ErrStatus})
		a.refused = timeout
		return nil
	}))
	if v.Decision != Undecided {
		t.Errorf("got %s: %s", v.Decision, v.Message)
	}
}
