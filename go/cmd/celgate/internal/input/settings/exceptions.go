package settings

import (
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	yamlv3 "go.yaml.in/yaml/v3"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// Exception makes findings not count. It applies to the findings for which all its fields hold.
type Exception struct {
	Reason string `json:"reason"`
	// Policy limits it to the violations of policies with this name. Policy, Namespace and Name may have wildcards.
	Policy string `json:"policy"`
	// Cause limits it to what is not checked for this cause.
	Cause     cause.Cause `json:"cause"`
	Kind      string      `json:"kind"`
	Namespace string      `json:"namespace"`
	Name      string      `json:"name"`
	// Path is a pattern for the object's file, kustomization or chart, and Files its parsed form.
	Path  string         `json:"path"`
	Files files.Patterns `json:"-"`
	// Empty are the fields that are written without a value. Unlike a missing field, such a field does not match everything.
	Empty []string `json:"-"`
	// Place is where the exception is written.
	Place manifests.Place `json:"-"`
}

// IsVoid reports whether an empty field keeps the exception from matching anything. An empty namespace matches cluster-scoped objects.
func (e *Exception) IsVoid() bool {
	return len(e.Empty) > 0 && !slices.Equal(e.Empty, []string{"namespace"})
}

// Exceptions are in the order of the file.
type Exceptions []*Exception

// Subject is what a finding is about.
type Subject struct {
	File, BuiltFrom, Namespace, Name string
	// Kinds has the object's kind. For a workload's Pod, it has both kinds.
	Kinds []schema.GroupVersionKind
}

// About returns the exceptions for a subject.
func (all Exceptions) About(s Subject) Exceptions {
	return lists.Filter(all, func(e *Exception) bool {
		if e.IsVoid() || len(e.Empty) > 0 && s.Namespace != "" {
			return false
		}
		hasKind := e.Kind == "" || slices.ContainsFunc(s.Kinds, func(kind schema.GroupVersionKind) bool { return NamesKind(e.Kind, kind) })
		return hasKind && matches(e.Namespace, s.Namespace) && matches(e.Name, s.Name) &&
			(e.Path == "" || e.Files.Match(s.File) || s.BuiltFrom != "" && e.Files.Match(s.BuiltFrom))
	})
}

// OfCause returns the exceptions that cover a cause. With "", it returns those that cover every finding.
func (all Exceptions) OfCause(c cause.Cause) Exceptions {
	return lists.Filter(all, func(e *Exception) bool { return e.Policy == "" && (e.Cause == "" || e.Cause == c) })
}

// OfPolicy returns the exceptions that name a policy.
func (all Exceptions) OfPolicy(name string) Exceptions {
	return lists.Filter(all, func(e *Exception) bool { return e.Policy != "" && matches(e.Policy, name) })
}

// Reasons returns the distinct reasons.
func (all Exceptions) Reasons() (reasons []string) {
	for _, e := range all {
		reasons = lists.AppendNew(reasons, e.Reason)
	}
	return reasons
}

func matches(pattern, name string) bool {
	matched, _ := path.Match(pattern, name) // parseException has checked the pattern
	return pattern == "" || matched
}

// NamesKind reports whether a name is Kind, Kind.group or apiVersion/Kind.
func NamesKind(name string, kind schema.GroupVersionKind) bool {
	return strings.EqualFold(name, kind.Kind) || strings.EqualFold(name, kind.GroupKind().String()) ||
		strings.EqualFold(name, kind.GroupVersion().String()+"/"+kind.Kind)
}

func (f *file) parseExceptions() error {
	var nodes []yamlv3.Node
	if err := f.decode("exceptions", &nodes); err != nil {
		return fmt.Errorf("exceptions: %w", err)
	}
	for i, e := range f.Exceptions {
		if e == nil || strings.TrimSpace(e.Reason) == "" {
			return fmt.Errorf("exceptions[%d] needs a reason", i)
		}
		if err := f.parseException(e, &nodes[i]); err != nil {
			return fmt.Errorf("exceptions[%d]: %w", i, err)
		}
	}
	return nil
}

func (f *file) parseException(e *Exception, node *yamlv3.Node) (err error) {
	e.Place = manifests.Place{File: f.name, Line: node.Line}
	var fields map[string]any
	if err := node.Decode(&fields); err != nil {
		return err
	}
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		if fields[name] == nil || fields[name] == "" {
			e.Empty = append(e.Empty, name)
		}
	}
	causes := lists.Map(slices.Concat(cause.All, cause.Mistakes), func(d cause.Description) string { return string(d.Cause) })
	switch {
	case len(fields)-len(e.Empty) == 1:
		return errors.New("it needs one of policy, cause, kind, namespace, name and path")
	case e.Cause != "" && e.Policy != "":
		return errors.New("it cannot have both a policy and a cause")
	case e.Cause != "" && !slices.Contains(causes, string(e.Cause)):
		return fmt.Errorf("cause is %q, but must be one of %s", e.Cause, strings.Join(causes, ", "))
	}
	for _, pattern := range []string{e.Policy, e.Namespace, e.Name} {
		if _, err := path.Match(pattern, ""); err != nil {
			return fmt.Errorf("%q is not a valid pattern", pattern)
		}
	}
	if e.Path != "" {
		e.Files, err = f.patterns(e.Path)
	}
	return err
}
