package cluster

import (
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/policyset"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// unknownValue is a string that is replaced before an object is deployed: SOPS has encrypted it, or it has variables.
type unknownValue struct {
	// path begins with a variable of CEL, such as "object".
	path policyset.Path
	// variables is empty for an encrypted value.
	variables []string
	// literal is true if nothing is known to substitute variables. They may then be those of a shell script.
	literal bool
	// text is the value as it is written. It is empty for a field of manifests.Derived.
	text string
}

func (u *unknownValue) field() string {
	return strings.TrimPrefix(strings.Join(u.path, "."), "object.")
}

// placeholder replaces an encrypted value of a Secret. Some types of Secrets need JSON. It differs for each ciphertext, or a
// changed Secret would seem unchanged.
func placeholder(ciphertext string) string {
	return fmt.Sprintf(`{"%x":{}}`, sha256.Sum256([]byte(ciphertext)))
}

// withPlaceholders returns a copy of a document's object as far as it is known, and the values that are not.
func withPlaceholders(d *manifests.Document) (object *unstructured.Unstructured, unknown []unknownValue) {
	object = d.Object.DeepCopy()
	encrypted := isEncrypted(object)
	isSecret := object.GetAPIVersion() == "v1" && object.GetKind() == "Secret"
	if encrypted {
		delete(object.Object, "sops")
	}
	replaceStrings(object.Object, policyset.Path{"object"}, func(path policyset.Path, text string) any {
		variables := slices.DeleteFunc(manifests.VariablesIn(text), func(name string) bool { return d.Substituted && !slices.Contains(d.Unresolved, name) })
		isData := isSecret && len(path) == 3 && (path[1] == "data" || path[1] == "stringData")
		hidden := encrypted && strings.HasPrefix(text, manifests.Encrypted) || isData && path[1] == "data" && isEncryptedFile(text)
		if !hidden && len(variables) == 0 {
			return text
		}
		value := unknownValue{slices.Clone(path), variables, !hidden && !d.Substituted, text}
		if isData {
			value.path[1] = "data"
		}
		unknown = append(unknown, value)
		switch {
		case hidden && isData && path[1] == "data":
			return base64.StdEncoding.EncodeToString([]byte(placeholder(text)))
		case hidden && isData:
			return placeholder(text)
		}
		return text
	})
	unknown = append(unknown, derivedValues(d)...)
	slices.SortFunc(unknown, func(a, b unknownValue) int { return slices.Compare(a.path, b.path) })
	return object, unknown
}

// derivedValues returns the fields of d.Derived. The objects that controllers make have those of their workload's template.
func derivedValues(d *manifests.Document) (unknown []unknownValue) {
	if d.Derived == nil {
		return nil
	}
	for _, field := range d.Derived.Fields {
		switch d.Object.GetKind() {
		case "Pod":
			field = field[slices.Index(field, "template")+1:]
		case "Job":
			field = field[slices.Index(field, "jobTemplate")+1:]
		}
		unknown = append(unknown, unknownValue{path: append(policyset.Path{"object"}, field...), variables: d.Derived.Variables})
	}
	return unknown
}

// without removes unknown values from an object.
func without(object *unstructured.Unstructured, omitted []unknownValue) *unstructured.Unstructured {
	replaceStrings(object.Object, policyset.Path{"object"}, func(path policyset.Path, text string) any {
		if slices.ContainsFunc(omitted, func(u unknownValue) bool { return (u.text == text || u.text == "") && slices.Equal(u.path, path) }) {
			return nil
		}
		return text
	})
	return object
}

func replaceStrings(value any, path policyset.Path, replace func(policyset.Path, string) any) any {
	switch value := value.(type) {
	case string:
		if strings.Contains(value, "${") || strings.HasPrefix(value, manifests.Encrypted) || len(path) == 3 {
			return replace(path, value)
		}
	case map[string]any:
		for key, inner := range value {
			if strings.Contains(key, "${") {
				replace(path, key) // it is reported, but stays
			}
			value[key] = replaceStrings(inner, append(path, key), replace)
		}
	case []any:
		for i, element := range value {
			value[i] = replaceStrings(element, path, replace)
		}
	}
	return value
}

// checkUnknownValues makes a response undecided if it depends on unknown values of its object.
func (c *Cluster) checkUnknownValues(v *Response, unknown []unknownValue, resend resendObject) error {
	if slices.ContainsFunc(unknown, func(u unknownValue) bool { return u.field() == "data.tls.crt" || u.field() == "data.tls.key" }) {
		v.Warnings = slices.DeleteFunc(v.Warnings, func(warning string) bool { return strings.HasPrefix(warning, "tls: ") }) // about a placeholder
	}
	denial, byPolicy := v.Denial()
	if v.Decision == Denied && !byPolicy {
		causes, err := rejectedValues(v, unknown, resend)
		if len(causes) > 0 {
			v.setUnknownValues(causes, "the server validates")
		}
		return err
	}
	for _, e := range v.Evaluated.Trace.Evaluations {
		if byPolicy && e.Policy != denial.Policy && !e.Mutating {
			continue
		}
		read := slices.DeleteFunc(slices.Clone(unknown), func(u unknownValue) bool { return !c.server.ReadsOf(e).Includes(u.path) })
		switch {
		case len(read) == 0:
		case slices.ContainsFunc(read, func(u unknownValue) bool { return !u.literal }):
			v.setUnknownValues(read, "policy "+e.Policy+" reads")
			return nil
		case byPolicy && e.Policy == denial.Policy:
			v.Hint = fmt.Sprintf("The policy reads %s, which has ${%s}. If that is substituted, %s", read[0].field(), read[0].variables[0], giveValues)
		}
	}
	for _, u := range unknown {
		for _, name := range u.variables {
			if !u.literal {
				v.Assumptions = append(v.Assumptions, apiserver.Assumption{
					Fact: "these variables have valid values", Subject: name, Advice: "To check that, " + giveValues,
				})
			}
		}
	}
	return nil
}

const giveValues = "give values under `variables` in celgate.yaml"

var listIndex = regexp.MustCompile(`\[\d+\]`)

// maxRetries is the number of unknown values up to which each is tried by itself.
const maxRetries = 16

// rejectedValues returns the unknown values for which the server itself may have rejected an object.
func rejectedValues(v *Response, unknown []unknownValue, resend resendObject) (rejected []unknownValue, err error) {
	rejected = lists.Filter(unknown, func(u unknownValue) bool { return u.isNamedBy(v) })
	if len(rejected) > 0 || !isUndecodable(v) {
		return rejected, nil
	}
	retry := func(omitted []unknownValue) (*Response, error) {
		object, _ := withPlaceholders(v.Entry.Document)
		return resend(without(object, omitted))
	}
	// Errors of decoding have no causes. A value is to blame if the answer changes when it is the only unknown one.
	withoutAll, err := retry(unknown)
	if err != nil || withoutAll.Message == v.Message {
		return nil, err
	}
	for i := 0; i < len(unknown) && len(unknown) <= maxRetries; i++ {
		withOne, err := retry(slices.Concat(unknown[:i], unknown[i+1:]))
		if err != nil {
			return nil, err
		}
		if isUndecodable(withOne) && withOne.Message != withoutAll.Message {
			rejected = append(rejected, unknown[i])
		}
	}
	if len(rejected) == 0 {
		return unknown, nil
	}
	return rejected, nil
}

func isUndecodable(v *Response) bool {
	return v.Status != nil && (v.Status.Code == http.StatusBadRequest || v.Status.Code == http.StatusInternalServerError)
}

var readByPodSecurity = regexp.MustCompile(`\.(securityContext|host[A-Z])|^spec\.(volumes|containers|initContainers)$`)

// isNamedBy reports whether a denial is about the value's field, or quotes the value. A Status has rejected values only in its text.
func (u *unknownValue) isNamedBy(v *Response) bool {
	isAboutField := func(detail metav1.StatusCause) bool {
		field := listIndex.ReplaceAllString(detail.Field, "")
		isImmutable := detail.Type == metav1.CauseTypeForbidden && v.Operation == settings.Update // it names a whole map or struct
		isInside := u.text == "" && strings.HasPrefix(field, u.field()+".")
		isEntry := strings.NewReplacer("[", ".", "]", "").Replace(field) == u.field()
		return isEntry || isInside || isImmutable && strings.HasPrefix(u.field(), field+".")
	}
	if !u.literal && slices.ContainsFunc(v.Causes(), isAboutField) {
		return true
	}
	if u.text == "" {
		return v.Evaluated.DeniedByPodSecurity && readByPodSecurity.MatchString(u.field()) ||
			strings.Contains(v.Message, "${") || isUndecodable(v) && strings.Contains(v.Message, "."+u.path[len(u.path)-1])
	}
	quoted := manifests.VariablesIn(v.Message)
	return strings.Contains(v.Message, u.text) || slices.ContainsFunc(u.variables, func(name string) bool { return slices.Contains(quoted, name) })
}

// setUnknownValues makes a response undecided. reader completes "which …".
func (v *Response) setUnknownValues(values []unknownValue, reader string) {
	var fields []string
	for _, u := range values {
		fields = append(fields, u.field())
		v.Variables = append(v.Variables, u.variables...)
	}
	v.Variables = slices.Compact(slices.Sorted(slices.Values(v.Variables)))
	where := fmt.Sprintf("%s, which %s", display.Names(slices.Compact(fields)), reader)
	why := &undecidable{cause.Encrypted, "unknown: " + where + ". SOPS has encrypted it"}
	if len(v.Variables) > 0 {
		why.cause = cause.UnknownVariable
		why.text = fmt.Sprintf("unknown: the value of ${%s} in %s. To decide, %s", strings.Join(v.Variables, "}, ${"), where, giveValues)
		if v.Decision == Denied {
			why.text += "\nAs it is written: " + v.Message
		}
	}
	v.setUndecided(why)
	v.Reason = ""
	v.Hint = ""
	v.Warnings = nil
}
