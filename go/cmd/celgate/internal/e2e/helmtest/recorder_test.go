package helmtest

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes/scheme"

	"github.com/celgate/celgate/go/cmd/celgate/internal/e2e/storedtest"
)

// recording is what Helm has done in a case.
type recording struct {
	// Existing is an export of the objects that precede the release.
	Existing []*object
	// OldError is Helm's error for the old chart, and Error that for the new chart.
	OldError, Error string
	// Denials are the server's messages that have made Helm fail.
	Denials []string
	Writes  []write
	// Deleted has the IDs of deleted objects, except hooks.
	Deleted []string
	// Untouched are the objects that Helm has read, but neither written nor deleted, by ID.
	Untouched map[string]*object
	// ServiceRequests has the request bodies for Services. An address or port that is not in them was allocated.
	ServiceRequests string
}

// write is the server's response to an admitted request.
type write struct {
	Operation string
	Object    *object
}

// recorder is a proxy between a tool and the server. It acts as the controllers before the tool gets a response.
type recorder struct {
	*cluster
	lock sync.Mutex
	recording
	user string
	// rejections are the messages of all failed writes. Helm ignores some of them.
	rejections []string
	// created and the keys of the maps are URL paths.
	created []string
	known   map[string]*object
	traces  map[string]*trace
}

// trace is what a tool has done to an object. It is empty if the tool has only read it.
type trace struct {
	Written *object
	// IsDeleted is also true if the deletion is denied.
	IsDeleted bool
	Denial    string
}

func newRecorder(c *cluster) *recorder {
	r := &recorder{cluster: c, user: exemptUser, known: map[string]*object{}, traces: map[string]*trace{}}
	r.Untouched = map[string]*object{}
	return r
}

func (r *recorder) traceOf(path string) *trace {
	if r.traces[path] == nil {
		r.traces[path] = &trace{}
	}
	return r.traces[path]
}

const serviceRange = "/apis/networking.k8s.io/v1/servicecidrs/kubernetes"

// record runs Helm on the files of a case in dir, and leaves the cluster as it was. No other case may use it meanwhile.
func (c *cluster) record(tc *testCase, dir string) *recording {
	r := newRecorder(c)
	r.Existing = []*object{c.get(serviceRange)}
	for _, o := range parseObjects(tc.Existing) {
		stored := must(c.send(exemptUser, http.MethodPost, collectionOf(o)+"?fieldManager=other", o))
		r.Existing = append(r.Existing, stored)
		r.written(pathOf(o), stored, true)
	}
	if tc.IsUpgrade {
		r.OldError = r.helm(dir, tc.helmArgs(dir, "install", "old"))
	}
	r.Writes = nil
	r.Deleted = nil
	r.rejections = nil
	clear(r.Untouched)
	if tc.HasPolicies {
		r.user = checkedUser
	}
	if r.OldError == "" {
		r.Error = r.helm(dir, tc.helmArgs(dir, tc.action(), "new"))
	}
	for _, message := range r.rejections {
		if strings.Contains(r.Error, strings.TrimSpace(message)) {
			r.Denials = append(r.Denials, message)
		}
	}
	for _, w := range r.Writes {
		delete(r.Untouched, storedtest.ID(w.Object))
	}
	for _, id := range r.Deleted {
		delete(r.Untouched, id)
	}
	c.removeReleases(tc.Release.Namespace)
	c.removeAll(r.created)
	waitFor("the removal of API groups", func() bool { return fmt.Sprint(c.get("/apis").Object["groups"]) == fmt.Sprint(c.groups) })
	return &r.recording
}

// runTool runs helm or kubectl through the proxy.
func (r *recorder) runTool(program, dir string, args []string) output {
	proxy := httptest.NewServer(&httputil.ReverseProxy{
		Transport: r.client.Transport, Rewrite: r.rewrite, ModifyResponse: r.observe, ErrorLog: log.New(io.Discard, "", 0),
	})
	defer proxy.Close()
	home := must(os.MkdirTemp("", "helm")) // without a discovery cache
	defer os.RemoveAll(home)
	writeFile(filepath.Join(home, ".kube", "config"), fmt.Sprintf(
		"clusters: [{name: c, cluster: {server: %q}}]\ncontexts: [{name: c, context: {cluster: c}}]\ncurrent-context: c", proxy.URL))
	return execute(program, dir, []string{"HOME=" + home, "GOGC=400", "GOMAXPROCS=1", "HELM_QPS=1000", "HELM_BURST_LIMIT=1000"}, args)
}

// helm returns the program's error message, or "".
func (r *recorder) helm(dir string, args []string) string {
	result := r.runTool(os.Getenv("CELGATE_HELM"), dir, args)
	if result.status == 0 {
		return ""
	}
	_, message, found := strings.Cut("\n"+result.stderr, "\nError: ")
	if !found {
		panic("helm has crashed: " + result.stderr)
	}
	return strings.TrimSpace(message)
}

// nameHeader passes the name in the body of a POST from rewrite to observe.
const nameHeader = "Object-Name"

func (r *recorder) rewrite(request *httputil.ProxyRequest) {
	r.lock.Lock()
	defer r.lock.Unlock()
	request.SetURL(must(url.Parse(r.host)))
	request.Out.Header.Del("Accept-Encoding")
	impersonate(request.Out, r.user)
	if o := new(object); request.In.Method == http.MethodPost && o.UnmarshalJSON(peek(&request.Out.Body)) == nil {
		request.Out.Header.Set(nameHeader, o.GetName())
	}
	if strings.Contains(request.In.URL.Path, "/services") && request.Out.Body != nil {
		r.ServiceRequests += string(peek(&request.Out.Body))
	}
}

func peek(body *io.ReadCloser) []byte {
	content, _ := io.ReadAll(*body) // Helm may cancel a request
	_ = (*body).Close()
	*body = io.NopCloser(bytes.NewReader(content))
	return content
}

func (r *recorder) observe(response *http.Response) error {
	request := response.Request
	path := request.URL.Path
	if query := request.URL.Query(); query.Has("watch") || query.Has("dryRun") || !strings.HasPrefix(path, "/api") {
		return nil
	}
	body := peek(&response.Body)
	r.lock.Lock()
	defer r.lock.Unlock()
	o := &object{}
	switch {
	case response.StatusCode >= 300:
		var status metav1.Status
		if _, _, err := scheme.Codecs.UniversalDeserializer().Decode(body, nil, &status); err == nil && request.Method != http.MethodGet {
			r.rejected(request, status)
		}
	case request.Method == http.MethodDelete:
		if deleted := r.known[path]; deleted != nil && hookEvents(deleted) == "" {
			r.Deleted = append(r.Deleted, storedtest.ID(deleted))
		}
		r.traceOf(path).IsDeleted = true
		r.finalize(path)
	case o.UnmarshalJSON(body) != nil || o.GetName() == "" || o.Object["type"] == "helm.sh/release.v1":
		// Discovery, a list, or the release's Secret, which is the only write in protobuf.
	case request.Method == http.MethodGet:
		r.Untouched[storedtest.ID(o)] = o
		r.traceOf(path)
	case request.Method == http.MethodPost:
		r.written(path+"/"+o.GetName(), o, true)
	default:
		r.written(path, o, response.StatusCode == http.StatusCreated)
	}
	return nil
}

func (r *recorder) rejected(request *http.Request, status metav1.Status) {
	r.rejections = append(r.rejections, status.Message)
	isDeletion := request.Method == http.MethodDelete
	if isDeletion && status.Reason == metav1.StatusReasonNotFound {
		return
	}
	t := r.traceOf(filepath.Join(request.URL.Path, request.Header.Get(nameHeader)))
	t.Denial = status.Message
	t.IsDeleted = t.IsDeleted || isDeletion
}

func (r *recorder) written(path string, o *object, isNew bool) {
	r.known[path] = o
	r.traceOf(path).Written = o
	if o.GetKind() == "CustomResourceDefinition" {
		r.waitUntilServed(o)
	}
	if !isNew {
		r.Writes = append(r.Writes, write{"UPDATE", o})
		return
	}
	r.Writes = append(r.Writes, write{"CREATE", o})
	r.created = append(r.created, path)
	switch {
	case o.GetKind() == "Namespace":
		r.addDefaultAccount(o.GetName())
	case o.GetKind() == "Pod" && hookEvents(o) != "":
		must(r.send(exemptUser, http.MethodPatch, path+"/status", json.RawMessage(`{"status": {"phase": "Succeeded"}}`)))
	case o.GetKind() == "Job" && hookEvents(o) != "":
		if denial := r.runJob(r.user, path, o); denial != nil {
			_, cause, _ := strings.Cut(denial.Error(), `" is `) // after the Pod's random name
			r.Denials = append(r.Denials, "is "+cause)
		}
	}
}
