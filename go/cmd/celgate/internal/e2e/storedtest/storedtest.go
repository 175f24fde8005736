// Package storedtest compares the objects of `celgate check -o yaml` with those of a real server. Only tests import it.
package storedtest

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"
)

type object = unstructured.Unstructured

// Parse decodes YAML documents.
func Parse(text string) (objects []*object, err error) {
	for document := range strings.SplitSeq("\n"+strings.TrimSuffix(text, "\n"), "\n---\n") {
		if strings.TrimSpace(document) == "" {
			continue
		}
		o := &object{}
		if err := yaml.Unmarshal([]byte(document+"\n"), o); err != nil {
			return nil, err
		}
		objects = append(objects, o)
	}
	return objects, nil
}

// stableName replaces the suffix that the server adds to generateName, as celgate does.
func stableName(o *object) string {
	if prefix := o.GetGenerateName(); prefix != "" && len(o.GetName()) == len(prefix)+5 {
		return prefix + "xxxxx"
	}
	return o.GetName()
}

// ID has the kind, the namespace and the name.
func ID(o *object) string { return o.GetKind() + " " + o.GetNamespace() + "/" + stableName(o) }

var (
	tokenVolume = regexp.MustCompile(`kube-api-access-\w{5}`)
	allocated   = regexp.MustCompile(`^\.spec\.(clusterIP|clusterIPs\[\d]|ports\[\d+]\.nodePort|healthCheckNodePort)$`)
	// unprinted are the fields that -o yaml leaves out.
	unprinted = regexp.MustCompile(`^\.(metadata\.(uid|resourceVersion|creationTimestamp|managedFields)|status\..*\.last\w*Time)$`)
)

// fields has the values of an object by their paths. Each line of a string is a value, so that a random line hides no other.
type fields map[string]string

func (f fields) add(path string, value any) {
	if !strings.HasPrefix(path, ".spec") && unprinted.MatchString(path) {
		return
	}
	switch value := value.(type) {
	case map[string]any:
		if len(value) == 0 {
			f[path] = "{}"
		}
		for key, inner := range value {
			f.add(path+"."+key, inner)
		}
	case []any:
		if len(value) == 0 {
			f[path] = "[]"
		}
		for i, element := range value {
			f.add(fmt.Sprintf("%s[%d]", path, i), element)
		}
	case string:
		lines := strings.Split(value, "\n")
		f[path] = `"` + lines[0] + `"`
		for i, line := range lines[1:] {
			f[fmt.Sprint(path, ":", i+2)] = `"` + line + `"`
		}
	default:
		f[path] = fmt.Sprint(value)
	}
}

func fieldsOf(o *object) fields {
	f := fields{}
	f.add("", o.Object)
	return f
}

// Differences compares celgate's object with the server's. repeated is the server's object in a second run, which shows
// random values, or else expected. An address or port of a Service that the text requests lacks was allocated. counts gets
// the numbers of equal and normalized values.
func Differences(stored, expected, repeated *object, requests string, counts map[string]int) (found []string) {
	got := fieldsOf(stored)
	want := fieldsOf(expected)
	again := want
	if repeated != expected {
		again = fieldsOf(repeated)
	}
	all := maps.Clone(want)
	maps.Copy(all, got)
	for path := range all {
		if got[path] == want[path] {
			counts["values equal"]++
		} else if reason := normalization(expected, requests, path, got[path], want[path], again[path]); reason != "" {
			counts["values normalized: "+reason]++
		} else {
			found = append(found, fmt.Sprintf("%s: %s is %.200s, want %.200s", ID(expected), path, cmp.Or(got[path], "absent"), cmp.Or(want[path], "absent")))
		}
	}
	slices.Sort(found)
	return found
}

// normalization returns why a field of the server's object may have another value in celgate's, or "".
func normalization(o *object, requests, path, got, want, again string) string {
	placeholders := strings.NewReplacer(string(o.GetUID()), "00000000-0000-0000-0000-000000000000", o.GetName(), stableName(o))
	switch {
	case o.GetKind() == "APIService" && strings.HasPrefix(path, ".status"):
		return "availability of an APIService, which depends on running Pods"
	case got == "" || want == "":
		return ""
	case got == tokenVolume.ReplaceAllString(placeholders.Replace(want), "kube-api-access-xxxxx"):
		return "uid or generated name"
	case o.GetKind() == "Secret" && regexp.MustCompile("^"+strings.ReplaceAll(regexp.QuoteMeta(got), `\(not shown\)`, ".*")+"$").MatchString(want):
		return "hidden value of a Secret"
	case o.GetKind() == "Service" && allocated.MatchString(path) && got != `"None"` && !strings.Contains(requests, want):
		return "allocated address or port"
	case want != again:
		return "differs between two runs"
	}
	return ""
}
