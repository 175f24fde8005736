package e2e

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/runtime"
)

// settleTimeout covers the longest delays of upstream: 30 seconds until discovery is read, and a minute until an informer that has
// failed tries again. A busy machine needs more for the schemas of hundreds of CRDs.
const settleTimeout = 5 * time.Minute

// historyServers are celgate's server and upstream's, with the same manifests and webhooks.
type historyServers struct {
	t        *testing.T
	clusters [2]*cluster
	webhooks *historyWebhooks
	// dir has a directory of manifests for each plugin.
	dir string
	// markers is the number of markers so far.
	markers int
}

var (
	engineNames = [2]string{"celgate", "upstream"}
	// staticPlugins has the kind of each plugin's configuration.
	staticPlugins = map[string]string{
		"ValidatingAdmissionPolicy": "ValidatingAdmissionPolicyConfiguration", "MutatingAdmissionPolicy": "MutatingAdmissionPolicyConfiguration",
		"ValidatingAdmissionWebhook": "WebhookAdmissionConfiguration",
	}
)

// largeMetrics have a histogram for each resource. With hundreds of CRDs, a scrape would take seconds.
const largeMetrics = "apiserver_request_duration_seconds,apiserver_request_sli_duration_seconds,apiserver_request_slo_duration_seconds," +
	"apiserver_response_sizes,apiserver_request_body_size_bytes,apiserver_watch_events_sizes,apiserver_watch_list_duration_seconds," +
	"apiserver_watch_cache_read_wait_seconds,etcd_request_duration_seconds,apiserver_crd_conversion_webhook_duration_seconds"

func startHistoryServers(t *testing.T) *historyServers {
	s := &historyServers{t: t, webhooks: startHistoryWebhooks(t), dir: t.TempDir()}
	const version = "apiserver.config.k8s.io/v1"
	var plugins []fields
	for name, kind := range staticPlugins {
		dir := filepath.Join(s.dir, name)
		if err := os.Mkdir(dir, 0o700); err != nil {
			t.Fatal(err)
		}
		plugins = append(plugins, fields{"name": name, "configuration": fields{"apiVersion": version, "kind": kind, "staticManifestsDir": dir}})
	}
	s.writeFile("admission.json", fields{"apiVersion": version, "kind": "AdmissionConfiguration", "plugins": plugins})
	t.Setenv("GOGC", "200") // the servers spend a quarter of their time on collecting garbage otherwise
	for i, engine := range engineNames {
		c := newCluster(t, engine)
		c.http.Transport.(*http.Transport).DisableKeepAlives = false
		c.http.Transport.(*http.Transport).MaxIdleConnsPerHost = historyWorkers
		c.etcdFlags = append(c.etcdFlags, "--unsafe-no-fsync")
		c.flags = append(c.flags, "--admission-control-config-file="+filepath.Join(s.dir, "admission.json"),
			"--feature-gates=ManifestBasedAdmissionControlConfig=true", "--disabled-metrics="+largeMetrics)
		c.startEtcd(t)
		c.startServer(t)
		s.clusters[i] = c
	}
	for _, c := range s.clusters {
		c.waitReady(t.Context(), t)
	}
	// Until 1.37, upstream stops the informer of ConfigMaps for ever when the last policy with such params loses its binding.
	for _, plugin := range policyPlugins {
		spec := markerSpec(plugin, "anchor")
		spec["paramKind"] = fields{"apiVersion": "v1", "kind": "ConfigMap"}
		s.mustPut(boundPolicy(plugin, "anchor", "Warn", spec)...)
	}
	return s
}

// writeFile replaces a file in one step, so that the servers never read half of it.
func (s *historyServers) writeFile(name string, content fields) {
	text, err := json.Marshal(content)
	temporary := filepath.Join(s.dir, "temporary")
	if err == nil {
		err = os.WriteFile(temporary, text, 0o600)
	}
	if err == nil {
		err = os.Rename(temporary, filepath.Join(s.dir, name))
	}
	if err != nil {
		s.t.Fatal(err)
	}
}

// writeManifests replaces all manifests.
func (s *historyServers) writeManifests(objects []fields) {
	items := map[string][]fields{}
	for _, object := range objects {
		plugin := strings.TrimSuffix(fmt.Sprint(object["kind"]), "Binding")
		if plugin == "ValidatingWebhookConfiguration" {
			plugin = "ValidatingAdmissionWebhook"
		}
		items[plugin] = append(items[plugin], object)
	}
	for plugin := range staticPlugins {
		s.writeFile(filepath.Join(plugin, "all.json"), fields{"apiVersion": "v1", "kind": "List", "items": items[plugin]})
	}
}

// onBoth runs a function for both servers at once.
func (s *historyServers) onBoth(run func(i int, c *cluster)) {
	var both sync.WaitGroup
	for i, c := range s.clusters {
		both.Go(func() { run(i, c) })
	}
	both.Wait()
}

// change makes a change on both servers.
func (s *historyServers) change(change historyChange) error {
	var errs [2]error
	s.onBoth(func(i int, c *cluster) {
		if change.remove != nil {
			errs[i] = c.deleteAndWait(change.remove)
		}
		if change.put != nil && errs[i] == nil {
			errs[i] = c.write(change.put)
		}
	})
	for i, err := range errs {
		if err != nil {
			return fmt.Errorf("%s: %w", engineNames[i], err)
		}
	}
	return nil
}

func (s *historyServers) mustPut(objects ...*historyObject) {
	for _, object := range objects {
		if err := s.change(historyChange{put: object}); err != nil {
			s.t.Fatal(err)
		}
	}
}

// retry sends a request until the answer is accepted. Caches of CRDs and namespaces may be late, but an invalid object stays so.
func retry(request func() response, accept func(response) bool) error {
	deadline := time.Now().Add(settleTimeout)
	for got := request(); !accept(got); got = request() {
		if got.code == http.StatusUnprocessableEntity || time.Now().After(deadline) {
			return fmt.Errorf("unexpected answer: %v", got)
		}
		time.Sleep(250 * time.Millisecond)
	}
	return nil
}

// write creates or updates an object. For a CRD it waits for the reason of the condition Established.
func (c *cluster) write(object *historyObject) error {
	return retry(func() response {
		return c.call(http.MethodPatch, object.path+"?fieldManager=history&force=true", applyPatch, object.json())
	}, func(got response) bool {
		return succeeded(got) && (object.content["kind"] != "CustomResourceDefinition" || strings.Contains(got.body, "InitialNamesAccepted"))
	})
}

func (c *cluster) deleteAndWait(object *historyObject) error {
	err := retry(func() response { return c.call(http.MethodDelete, object.path, runtime.ContentTypeJSON, nil) }, succeeded)
	if err != nil {
		return err
	}
	return retry(func() response {
		got := c.call(http.MethodGet, object.path, "", nil)
		if object.content["kind"] == "Namespace" && succeeded(got) { // there is no controller that would do this
			finalized := bytes.Replace([]byte(got.body), []byte(`"finalizers":["kubernetes"]`), []byte(`"finalizers":[]`), 1)
			c.call(http.MethodPut, object.path+"/finalize", runtime.ContentTypeJSON, finalized)
		}
		return got
	}, func(got response) bool { return got.code == http.StatusNotFound })
}

// markerSpec returns a policy that shows its name in the answers about objects with the label marker=name.
func markerSpec(plugin, name string) fields {
	spec := fields{"matchConstraints": fields{"resourceRules": []fields{rule("*", "*", "*")}, "objectSelector": matchLabels("marker", name)}}
	if plugin == "Validating" {
		spec["validations"] = []fields{{"expression": "false", "message": "in force"}}
		return spec
	}
	spec["reinvocationPolicy"] = "Never"
	spec["mutations"] = []fields{applyConfiguration("Object{metadata: Object.metadata{annotations: {'mutated': 'yes'}}}")}
	return spec
}

// awaitConfiguration writes the manifests, and waits until they and all policies, bindings and webhooks so far are in force. It
// adds a marker to each source, as a source delivers changes in order.
func (s *historyServers) awaitConfiguration(manifests []fields) {
	s.markers++
	name := fmt.Sprint("marker-", s.markers)
	markers := func(name string) []*historyObject {
		match := fields{"rules": []fields{rule("", "v1", "configmaps")}, "objectSelector": matchLabels("marker", name)}
		objects := []*historyObject{s.webhooks.configuration(name, "/warn/marker", match)}
		for _, plugin := range policyPlugins {
			objects = append(objects, boundPolicy(plugin, name, "Warn", markerSpec(plugin, name))...)
		}
		return objects
	}
	s.mustPut(markers(name)...)
	for _, object := range markers(name + staticSuffix) {
		manifests = append(manifests, object.content)
	}
	s.writeManifests(manifests)
	for _, name := range []string{name, name + staticSuffix} {
		s.await(newObject("v1", "ConfigMap", "configmaps", "default", name, fields{}).labelled(fields{"marker": name}), 2)
	}
}

// awaitDiscovery waits until the plugins know all CRDs so far: the resources from discovery, and the schemas from OpenAPI. The
// marker is a new CRD, which is the paramKind of a policy that mutates its objects.
func (s *historyServers) awaitDiscovery() {
	s.markers++
	h := &history{name: fmt.Sprint("marker-", s.markers)}
	crd := &crdSpec{kind: "Marker", plural: "markers", served: map[string]bool{"v1": true}, storage: "v1"}
	spec := markerSpec("Mutating", h.name)
	spec["paramKind"] = fields{"apiVersion": h.group() + "/v1", "kind": crd.kind}
	object := newObject(h.group()+"/v1", crd.kind, crd.plural, "", h.name, fields{})
	s.mustPut(h.crdObject(crd))
	// The policy makes the server read discovery. If that came too early, the next time would be 30 seconds later.
	s.onBoth(func(i int, c *cluster) {
		if err := retry(func() response { return c.call(http.MethodGet, "/apis/"+h.group()+"/v1", "", nil) }, succeeded); err != nil {
			s.t.Errorf("%s does not serve a new CRD: %v", engineNames[i], err)
		}
	})
	s.mustPut(boundPolicy("Mutating", h.name, "", spec)...)
	s.await(object.labelled(fields{"marker": h.name}), 0)
}

// await waits until both servers mutate a marker's object, with a number of warnings.
func (s *historyServers) await(object *historyObject, warnings int) {
	probe := historyProbe{http.MethodPost, runtime.ContentTypeJSON, object}
	for i, c := range s.clusters {
		deadline := time.Now().Add(settleTimeout)
		for got := probe.send(c); !strings.Contains(got.body, `"mutated":"yes"`) || len(got.warnings) != warnings; got = probe.send(c) {
			if time.Now().After(deadline) {
				s.t.Fatalf("%s does not apply the marker %s: %v\n%s", engineNames[i], object.path, got, c.server.tail())
			}
			time.Sleep(200 * time.Millisecond)
		}
	}
}

var watchMetric = regexp.MustCompile(`^apiserver_longrunning_requests\{.*group="([^"]+)",resource="(\w+)".*verb="WATCH",version="(\w+)"\} ([1-9]\d*)`)

// watches returns the numbers of a server's open watches, by group and then by version/plural. Only the plugins watch the groups
// of histories.
func (c *cluster) watches() map[string]map[string]int {
	watches := map[string]map[string]int{}
	for line := range strings.Lines(c.call(http.MethodGet, "/metrics", "", nil).body) {
		if found := watchMetric.FindStringSubmatch(line); found != nil {
			if watches[found[1]] == nil {
				watches[found[1]] = map[string]int{}
			}
			watches[found[1]][found[3]+"/"+found[2]], _ = strconv.Atoi(found[4])
		}
	}
	return watches
}
