package helmtest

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

func parseObjects(text string) (objects []*object) {
	for document := range strings.SplitSeq("\n"+strings.TrimSuffix(text, "\n"), "\n---\n") {
		if strings.TrimSpace(document) != "" {
			o := &object{}
			check(o.UnmarshalJSON(must(yaml.YAMLToJSON([]byte(document + "\n")))))
			objects = append(objects, o)
		}
	}
	return objects
}

func hookEvents(o *object) string { return o.GetAnnotations()["helm.sh/hook"] }

// stableName replaces the suffix that the server adds to generateName, as celgate does.
func stableName(o *object) string {
	if prefix := o.GetGenerateName(); prefix != "" && len(o.GetName()) == len(prefix)+5 {
		return prefix + "xxxxx"
	}
	return o.GetName()
}

func idOf(o *object) string { return o.GetKind() + " " + o.GetNamespace() + "/" + stableName(o) }

func sortedByID(objects []*object) []*object {
	return slices.SortedStableFunc(slices.Values(objects), func(a, b *object) int { return cmp.Compare(idOf(a), idOf(b)) })
}

// expectedObjects returns Helm's writes. Client-side apply sends no empty patch; if celgate prints such an object, it must
// be the server's, too.
func (r *recording) expectedObjects(printed []*object) (objects []*object) {
	for _, w := range r.Writes {
		objects = append(objects, w.Object)
	}
	for _, o := range printed {
		if untouched := r.Untouched[idOf(o)]; untouched != nil && r.Error == "" {
			objects = append(objects, untouched)
		}
	}
	return sortedByID(objects)
}

var (
	uid         = regexp.MustCompile(`[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}`)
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

func (r *recording) fieldDifferences(stored, expected, repeated *object, counts map[string]int) (found []string) {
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
		} else if reason := r.normalization(expected, path, got[path], want[path], again[path]); reason != "" {
			counts["values normalized: "+reason]++
		} else {
			found = append(found, fmt.Sprintf("%s: %s is %.200s, want %.200s", idOf(expected), path, cmp.Or(got[path], "absent"), cmp.Or(want[path], "absent")))
		}
	}
	slices.Sort(found)
	return found
}

// normalization returns why a field of Helm's object may have another value in celgate's, or "".
func (r *recording) normalization(o *object, path, got, want, again string) string {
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
	case o.GetKind() == "Service" && allocated.MatchString(path) && got != `"None"` && !strings.Contains(r.ServiceRequests, want):
		return "allocated address or port"
	case want != again:
		return "differs between two runs of Helm"
	}
	return ""
}
