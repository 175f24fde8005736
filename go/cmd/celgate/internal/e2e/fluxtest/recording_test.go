package fluxtest

import (
	"bytes"
	"cmp"
	"encoding/json"
	"net"
	"net/http"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/celgate/celgate/go/cmd/celgate/internal/e2e/storedtest"
)

const fluxGroups = ".toolkit.fluxcd.io"

// entry is a line of a recording: the digest of the case, a unit with its error, an object before or after the run, or
// the effect of a second version on an object.
type entry struct {
	Digest   string  `json:"digest,omitempty"`
	Unit     string  `json:"unit,omitempty"`
	Error    string  `json:"error,omitempty"`
	Existing *object `json:"existing,omitempty"`
	Stored   *object `json:"stored,omitempty"`
	Object   string  `json:"object,omitempty"`
	Owner    string  `json:"owner,omitempty"`
	Effect   string  `json:"effect,omitempty"`
}

// record lets the controllers deploy a case to a new cluster.
func record(t *testing.T, tc *testCase) []entry {
	c := startCluster(t, tc.flags())
	server := &http.Server{Handler: newOrigin(tc)}
	go server.Serve(must(net.Listen("tcp", originHost)))
	defer server.Close()
	entries := []entry{{Digest: tc.digest}}
	for _, file := range glob(tc.dir, "existing.yaml") {
		for _, o := range c.createFile(file) {
			entries = append(entries, entry{Existing: o})
		}
	}
	git(tc.repository, "update-ref", "HEAD", firstTag)
	source := c.createFile(tc.fileOf("GitRepository", "flux-system"))[0]
	c.createFile(tc.fileOf("Kustomization", "flux-system"))
	if tc.hasBase {
		return append(entries, c.recordChange(tc, source)...)
	}
	return append(entries, c.results()...)
}

var temporaryPath = regexp.MustCompile(`[\w/.-]*/Test\w+/\d+(/[\w-]+\d{4,})?`)

func (c *cluster) results() (entries []entry) {
	conditions := c.settle()
	objects := c.list("")
	slices.SortFunc(objects, func(a, b *object) int { return cmp.Compare(storedtest.ID(a), storedtest.ID(b)) })
	for _, o := range objects {
		if isUnit(o.GetKind()) {
			unit := entry{Unit: storedtest.ID(o)}
			if ready := conditions[unit.Unit]; ready.Status != metav1.ConditionTrue {
				unit.Error = ready.Reason + ": " + temporaryPath.ReplaceAllString(ready.Message, "")
			}
			entries = append(entries, unit)
		}
		if isDeployed(o) && ownerOf(o) != rootUnit {
			entries = append(entries, entry{Stored: withoutState(o)})
		}
	}
	return entries
}

// isDeployed is false for what helm-controller creates for itself: the sources of charts, and Helm's records of releases.
func isDeployed(o *object) bool {
	if o.GetDeletionTimestamp() != nil { // no controller removes the finalizers of built-in kinds
		return false
	}
	if strings.Contains(o.GetAPIVersion(), fluxGroups) {
		return o.GetLabels()["kustomize"+fluxGroups+"/name"] != "" || o.GetAnnotations()["meta.helm.sh/release-name"] != ""
	}
	return o.Object["type"] != "helm.sh/release.v1" && slices.ContainsFunc(o.GetManagedFields(), func(e metav1.ManagedFieldsEntry) bool {
		return e.Manager == "kustomize-controller" || e.Manager == "helm-controller"
	})
}

// ownerOf returns the unit that an object's labels name, or "".
func ownerOf(o *object) string {
	for _, owner := range [][2]string{{"helm", "HelmRelease"}, {"kustomize", "Kustomization"}} {
		prefix := owner[0] + fluxGroups
		if labels := o.GetLabels(); labels[prefix+"/name"] != "" {
			return owner[1] + " " + labels[prefix+"/namespace"] + "/" + labels[prefix+"/name"]
		}
	}
	return ""
}

// withoutState removes what celgate does not print, and what controllers write after an object is stored.
func withoutState(o *object) *object {
	o.SetManagedFields(nil)
	o.SetResourceVersion("")
	o.SetCreationTimestamp(metav1.Time{})
	if o.GetKind() != "Job" { // whose labels have the UID
		o.SetUID("")
	}
	if strings.Contains(o.GetAPIVersion(), fluxGroups) || o.GetKind() == "CustomResourceDefinition" {
		delete(o.Object, "status")
		o.SetFinalizers(nil)
	}
	return o
}

func writeRecording(path string, entries []entry) {
	var text bytes.Buffer
	for _, e := range entries {
		check(json.NewEncoder(&text).Encode(e))
	}
	writeFile(path, text.Bytes())
}

func readRecording(path string) (entries []entry) {
	for line := range bytes.Lines(must(os.ReadFile(path))) {
		var e entry
		check(json.Unmarshal(line, &e))
		entries = append(entries, e)
	}
	return entries
}
