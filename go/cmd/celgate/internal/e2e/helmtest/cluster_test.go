package helmtest

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"path"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/rest"

	"github.com/celgate/celgate/go/testing/testserver"
)

// The policies of testdata ignore exemptUser, so a case need not wait for the server to load or drop them.
const (
	checkedUser = "kubernetes-admin"
	exemptUser  = "exempt"
)

// cluster is a kube-apiserver with upstream's engine and without controllers.
type cluster struct {
	server *testserver.Server
	host   string
	client *http.Client
	// groups are the API groups without any chart.
	groups any
}

// start returns when the policies deny the user a ConfigMap of the legacy tier.
func (c *cluster) start(dir, policies, user string) {
	c.server = must(testserver.StartIsolated(context.Background(), os.Getenv("CELGATE_KUBE_APISERVER"), os.Getenv("CELGATE_ETCD"), dir))
	config := must(c.server.Config(""))
	config.DisableCompression = true
	c.host = config.Host
	c.client = must(rest.HTTPClientFor(config))
	for _, namespace := range []string{"default", "kube-system", "kube-public", "kube-node-lease"} {
		waitFor(namespace, func() bool { return c.get("/api/v1/namespaces/"+namespace) != nil })
		c.addDefaultAccount(namespace)
	}
	for _, policy := range parseObjects(policies) {
		must(c.send(exemptUser, http.MethodPost, collectionOf(policy), policy))
	}
	waitFor("the policies", func() bool {
		_, err := c.send(user, http.MethodPost, "/api/v1/namespaces/default/configmaps?dryRun=All",
			json.RawMessage(`{"metadata": {"name": "probe", "labels": {"tier": "legacy"}}}`))
		return err != nil && strings.Contains(err.Error(), "is forbidden: Validating")
	})
	c.groups = c.get("/apis").Object["groups"]
}

func (c *cluster) stop() {
	if c.server != nil {
		c.server.Stop()
		c.server = nil
	}
}

func impersonate(request *http.Request, user string) {
	request.Header.Set("Impersonate-User", user)
	request.Header.Set("Impersonate-Group", "system:masters")
}

// send returns the server's response, or its message as an error.
func (c *cluster) send(user, method, path string, body any) (*object, error) {
	var content []byte
	if body != nil {
		content = must(json.Marshal(body))
	}
	request := must(http.NewRequest(method, c.host+path, bytes.NewReader(content)))
	impersonate(request, user)
	if method == http.MethodPatch {
		request.Header.Set("Content-Type", "application/merge-patch+json")
	}
	response := must(c.client.Do(request))
	defer response.Body.Close()
	result := &object{}
	err := json.Unmarshal(must(io.ReadAll(response.Body)), &result.Object)
	if err != nil || response.StatusCode >= 300 {
		return nil, fmt.Errorf("%v", result.Object["message"])
	}
	return result, nil
}

// get returns nil if the object does not exist.
func (c *cluster) get(path string) *object {
	found, _ := c.send(exemptUser, http.MethodGet, path, nil)
	return found
}

func collectionOf(o *object) string {
	resource, _ := meta.UnsafeGuessKindToResource(o.GroupVersionKind())
	prefix := "/apis/" + o.GetAPIVersion()
	if resource.Group == "" {
		prefix = "/api/v1"
	}
	if o.GetNamespace() != "" {
		prefix += "/namespaces/" + o.GetNamespace()
	}
	return path.Join(prefix, resource.Resource)
}

func pathOf(o *object) string { return collectionOf(o) + "/" + o.GetName() }

func waitFor(what string, isDone func() bool) {
	for began := time.Now(); !isDone(); time.Sleep(10*time.Millisecond + time.Since(began)/4) {
		if time.Since(began) > 2*time.Minute {
			panic("timeout while waiting for " + what)
		}
	}
}

func (c *cluster) addDefaultAccount(namespace string) {
	must(c.send(exemptUser, http.MethodPost, "/api/v1/namespaces/"+namespace+"/serviceaccounts", json.RawMessage(`{"metadata": {"name": "default"}}`)))
}

// waitUntilServed keeps Helm from racing with the server's controllers for CRDs.
func (c *cluster) waitUntilServed(crd *object) {
	spec := crd.Object["spec"].(map[string]any)
	plural, group, _ := strings.Cut(crd.GetName(), ".")
	for _, version := range spec["versions"].([]any) {
		if version := version.(map[string]any); version["served"] == true {
			waitFor(crd.GetName(), func() bool {
				list := c.get(fmt.Sprint("/apis/", group, "/", version["name"]))
				return list != nil && slices.ContainsFunc(list.Object["resources"].([]any), func(r any) bool { return r.(map[string]any)["name"] == plural })
			})
		}
	}
	if crd.GetGeneration() > 1 {
		time.Sleep(100 * time.Millisecond) // nothing shows when a changed schema is in use
	}
}

// runJob completes a Job if the server admits its Pod. Otherwise it fails the Job and returns the denial.
func (c *cluster) runJob(user, path string, job *object) error {
	pod := &object{}
	pod.Object, _, _ = unstructured.NestedMap(job.Object, "spec", "template")
	pod.SetName("")
	pod.SetNamespace(job.GetNamespace())
	pod.SetGenerateName(job.GetName() + "-")
	_, denial := c.send(user, http.MethodPost, "/api/v1/namespaces/"+job.GetNamespace()+"/pods?dryRun=All", pod.Object)
	status := `{"status": {"startTime": %[1]q, "completionTime": %[1]q, "succeeded": 1,
		"conditions": [{"type": "SuccessCriteriaMet", "status": "True"}, {"type": "Complete", "status": "True"}]}}`
	if denial != nil {
		status = `{"status": {"startTime": %q, "conditions": [{"type": "FailureTarget", "status": "True"}, {"type": "Failed", "status": "True"}]}}`
	}
	must(c.send(exemptUser, http.MethodPatch, path+"/status", json.RawMessage(fmt.Sprintf(status, time.Now().UTC().Format(time.RFC3339)))))
	return denial
}

var noFinalizers = json.RawMessage(`{"metadata": {"finalizers": null}}`)

func isCRD(path string) bool { return strings.Contains(path, "/customresourcedefinitions/") }

// finalize does what controllers do to an object that is being deleted. The server finalizes CRDs itself.
func (c *cluster) finalize(path string) {
	if isCRD(path) {
		return
	}
	o := c.get(path)
	if o == nil {
		return
	}
	if o.GetKind() == "Namespace" {
		_, _ = c.send(exemptUser, http.MethodDelete, path+"/serviceaccounts/default", nil) // a chart may have deleted it
		delete(o.Object, "spec")
		must(c.send(exemptUser, http.MethodPut, path+"/finalize", o))
	}
	if len(o.GetFinalizers()) > 0 {
		must(c.send(exemptUser, http.MethodPatch, path, noFinalizers))
	}
}

func (c *cluster) removeReleases(namespace string) {
	must(c.send(exemptUser, http.MethodDelete, "/api/v1/namespaces/"+namespace+"/secrets?labelSelector=owner%3Dhelm", nil))
}

// removeAll deletes the objects of a case.
func (c *cluster) removeAll(paths []string) {
	for _, path := range slices.Backward(paths) {
		if _, err := c.send(exemptUser, http.MethodDelete, path+"?propagationPolicy=Background", nil); err == nil {
			c.finalize(path)
		}
		if isCRD(path) {
			// Its objects are gone already, and the server's own finalizer can take minutes.
			_, _ = c.send(exemptUser, http.MethodPatch, path, noFinalizers)
		}
	}
	for _, path := range paths {
		waitFor("the deletion of "+path, func() bool { return c.get(path) == nil })
	}
}
