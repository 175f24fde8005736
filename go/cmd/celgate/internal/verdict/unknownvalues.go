package verdict

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/celgate/celgate/go/cmd/celgate/internal/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/policyset"
)

// unknownValue is a string that is replaced before an object is deployed: SOPS has encrypted it, or it has variables.
type unknownValue struct {
	// path begins with "object".
	path policyset.Path
	// variables is empty for an encrypted value.
	variables []string
	// literal is true if nothing is known to substitute variables. They may then be those of a shell script.
	literal bool
}

func (u *unknownValue) field() string { return strings.Join(u.path[1:], ".") }

// isEncrypted reports whether SOPS has encrypted values of an object.
func isEncrypted(object *unstructured.Unstructured) bool {
	sops, _ := object.Object["sops"].(map[string]any)
	return sops["version"] != nil || sops["mac"] != nil
}

// placeholder stands for encrypted data. Some types of Secrets need JSON.
var placeholder = base64.StdEncoding.EncodeToString([]byte("{}"))

// withPlaceholders returns a copy of a document's object as far as it is known, and the values that are not.
func withPlaceholders(d *manifests.Document) (object *unstructured.Unstructured, unknown []unknownValue) {
	object = d.Object.DeepCopy()
	encrypted, isSecret := isEncrypted(object), object.GetAPIVersion() == "v1" && object.GetKind() == "Secret"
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
		value := unknownValue{slices.Clone(path), variables, !hidden && !d.Substituted}
		if isData {
			value.path[1] = "data"
		}
		switch unknown = append(unknown, value); {
		case hidden && isData && path[1] == "data":
			return placeholder
		case hidden && isData:
			return "{}"
		}
		return text
	})
	slices.SortFunc(unknown, func(a, b unknownValue) int { return slices.Compare(a.path, b.path) })
	return object, unknown
}

// isEncryptedFile reports whether a value is an encrypted file that kustomize has put into a Secret.
func isEncryptedFile(encoded string) bool {
	decoded, _ := base64.StdEncoding.DecodeString(encoded)
	return bytes.Contains(decoded, []byte(manifests.Encrypted))
}

// withoutVariables removes the strings that have variables.
func withoutVariables(object *unstructured.Unstructured) *unstructured.Unstructured {
	replaceStrings(object.Object, nil, func(_ policyset.Path, text string) any {
		if len(manifests.VariablesIn(text)) > 0 {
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
			value[key] = replaceStrings(inner, append(path, key), replace)
		}
	case []any:
		for i, element := range value {
			value[i] = replaceStrings(element, path, replace)
		}
	}
	return value
}

// weigh makes a verdict undecided if it depends on unknown values. retry sends the object without those that have variables.
func (c *Checker) weigh(v *Verdict, unknown []unknownValue, retry func() (*Verdict, error)) error {
	if slices.ContainsFunc(unknown, func(u unknownValue) bool { return u.field() == "data.tls.crt" || u.field() == "data.tls.key" }) {
		v.Warnings = slices.DeleteFunc(v.Warnings, func(warning string) bool { return strings.HasPrefix(warning, "tls: ") }) // about a placeholder
	}
	denial, byPolicy := v.Denial()
	if v.Decision == Denied && !byPolicy {
		causes, err := rejected(v, unknown, retry)
		if len(causes) > 0 {
			v.lacks(causes, "the server validates")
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
			v.lacks(read, "policy "+e.Policy+" reads")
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

// rejected returns the unknown values for which the server itself may have rejected an object.
func rejected(v *Verdict, unknown []unknownValue, retry func() (*Verdict, error)) ([]unknownValue, error) {
	named := slices.DeleteFunc(slices.Clone(unknown), func(u unknownValue) bool {
		inCause := v.status != nil && v.status.Details != nil && slices.ContainsFunc(v.status.Details.Causes, func(cause metav1.StatusCause) bool {
			return listIndex.ReplaceAllString(cause.Field, "") == u.field() && !u.literal
		})
		return !inCause && !slices.ContainsFunc(u.variables, func(name string) bool { return slices.Contains(manifests.VariablesIn(v.Message), name) })
	})
	if len(named) > 0 || v.status == nil || v.status.Code != http.StatusBadRequest && v.status.Code != http.StatusInternalServerError {
		return named, nil
	}
	// Errors of decoding quote no value, and may name no field.
	again, err := retry()
	if err != nil || again.Message == v.Message {
		return nil, err
	}
	inMessage := func(u unknownValue) bool { return strings.Contains(v.Message, "."+u.path[len(u.path)-1]+" ") }
	narrow := slices.ContainsFunc(unknown, inMessage)
	return slices.DeleteFunc(slices.Clone(unknown), func(u unknownValue) bool { return len(u.variables) == 0 || narrow && !inMessage(u) }), nil
}

// lacks makes a verdict undecided. reader completes "which …".
func (v *Verdict) lacks(values []unknownValue, reader string) {
	var fields []string
	for _, u := range values {
		fields, v.Variables = append(fields, u.field()), append(v.Variables, u.variables...)
	}
	v.Variables = slices.Compact(slices.Sorted(slices.Values(v.Variables)))
	where := fmt.Sprintf("%s, which %s", display.Names(slices.Compact(fields)), reader)
	message, cause := "unknown: "+where+". SOPS has encrypted it", encryptedData
	if len(v.Variables) > 0 {
		message, cause = fmt.Sprintf("unknown: the value of ${%s} in %s. To decide, %s", strings.Join(v.Variables, "}, ${"), where, giveValues), unsetVariables
		if v.Decision == Denied {
			message += "\nAs it is written: " + v.Message
		}
	}
	v.Decision, v.Message, v.cause, v.Reason, v.Hint, v.Warnings = Undecided, message, cause, "", "", nil
}
