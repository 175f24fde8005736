// Package api has the types of Argo CD 3.6, which cannot be imported. Pointers, omitted fields and the order of fields are
// as in its package v1alpha1, because they decide how templates are merged, patched and rendered.
package api

import (
	"cmp"
	"encoding/json"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Application deploys sources to a destination.
type Application struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata"`
	Spec              ApplicationSpec `json:"spec"`
	Status            map[string]any  `json:"status,omitempty"`
	Operation         map[string]any  `json:"operation,omitempty"`
}

// ApplicationSpec is the spec of an Application.
type ApplicationSpec struct {
	Source               *Source             `json:"source,omitempty"`
	Destination          Destination         `json:"destination"`
	Project              string              `json:"project"`
	SyncPolicy           *SyncPolicy         `json:"syncPolicy,omitempty"`
	IgnoreDifferences    []IgnoredDifference `json:"ignoreDifferences,omitempty"`
	Info                 []NamedValue        `json:"info,omitempty"`
	RevisionHistoryLimit *int64              `json:"revisionHistoryLimit,omitempty"`
	Sources              []Source            `json:"sources,omitempty"`
	SourceHydrator       *SourceHydrator     `json:"sourceHydrator,omitempty"`
}

// Destination has either the server or the name of a cluster.
type Destination struct {
	Server    string `json:"server,omitempty"`
	Namespace string `json:"namespace,omitempty"`
	Name      string `json:"name,omitempty"`
}

// SyncPolicy says when and how an Application is synced.
type SyncPolicy struct {
	Automated                *Automated         `json:"automated,omitempty"`
	SyncOptions              []string           `json:"syncOptions,omitempty"`
	Retry                    *Retry             `json:"retry,omitempty"`
	ManagedNamespaceMetadata *NamespaceMetadata `json:"managedNamespaceMetadata,omitempty"`
}

// Automated has the options of automatic syncs.
type Automated struct {
	Prune      *bool `json:"prune,omitempty"`
	SelfHeal   *bool `json:"selfHeal,omitempty"`
	AllowEmpty *bool `json:"allowEmpty,omitempty"`
	Enabled    *bool `json:"enabled,omitempty"`
}

// Retry says how failed syncs are repeated.
type Retry struct {
	Limit   int64    `json:"limit,omitempty"`
	Backoff *Backoff `json:"backoff,omitempty"`
	Refresh bool     `json:"refresh,omitempty"`
}

// Backoff is the time between retries.
type Backoff struct {
	Duration    string `json:"duration,omitempty"`
	Factor      *int64 `json:"factor,omitempty"`
	MaxDuration string `json:"maxDuration,omitempty"`
}

// NamespaceMetadata is for the namespace that CreateNamespace=true creates.
type NamespaceMetadata struct {
	Labels      map[string]string `json:"labels,omitempty"`
	Annotations map[string]string `json:"annotations,omitempty"`
}

// IgnoredDifference selects fields that are not compared with the live objects.
type IgnoredDifference struct {
	Group                 string   `json:"group,omitempty"`
	Kind                  string   `json:"kind"`
	Name                  string   `json:"name,omitempty"`
	Namespace             string   `json:"namespace,omitempty"`
	JSONPointers          []string `json:"jsonPointers,omitempty"`
	JQPathExpressions     []string `json:"jqPathExpressions,omitempty"`
	ManagedFieldsManagers []string `json:"managedFieldsManagers,omitempty"`
}

// NamedValue is an entry of info, or an environment variable.
type NamedValue struct {
	Name  string `json:"name"`
	Value string `json:"value"`
}

// SourceHydrator commits rendered manifests to a branch, from which they are synced.
type SourceHydrator struct {
	DrySource  DrySource  `json:"drySource"`
	SyncSource SyncSource `json:"syncSource"`
	HydrateTo  *HydrateTo `json:"hydrateTo,omitempty"`
}

// DrySource is what the hydrator renders.
type DrySource struct {
	RepoURL        string     `json:"repoURL"`
	TargetRevision string     `json:"targetRevision"`
	Path           string     `json:"path"`
	Helm           *Helm      `json:"helm,omitempty"`
	Kustomize      *Kustomize `json:"kustomize,omitempty"`
	Directory      *Directory `json:"directory,omitempty"`
	Plugin         *Plugin    `json:"plugin,omitempty"`
}

// SyncSource has the hydrator's output.
type SyncSource struct {
	TargetBranch string `json:"targetBranch"`
	Path         string `json:"path"`
	RepoURL      string `json:"repoURL,omitempty"`
}

// HydrateTo is a staging branch for the hydrator's output.
type HydrateTo struct {
	TargetBranch string `json:"targetBranch"`
}

// Normalize mirrors NormalizeApplicationSpec. It removes the options that have no effect, so that they select no tool.
func (s *ApplicationSpec) Normalize() {
	s.Project = cmp.Or(s.Project, "default")
	if isEmpty(s.SyncPolicy) {
		s.SyncPolicy = nil
	}
	for i := range s.Sources {
		s.Sources[i].normalize()
	}
	if len(s.Sources) == 0 && s.Source != nil {
		s.Source.normalize()
	}
}

func (s *Source) normalize() {
	if isEmpty(s.Helm) {
		s.Helm = nil
	}
	if isEmpty(s.Directory) {
		s.Directory = nil
	}
	if s.Kustomize != nil && s.Kustomize.hasOnlyModifiers() {
		s.Kustomize = nil
	}
}

func (k Kustomize) hasOnlyModifiers() bool {
	k.ForceCommonLabels = false
	k.ForceCommonAnnotations = false
	k.CommonAnnotationsEnvsubst = false
	k.LabelWithoutSelector = false
	k.LabelIncludeTemplates = false
	return isEmpty(k)
}

// IsZero also holds for empty lists.
func (j Jsonnet) IsZero() bool { return len(j.ExtVars)+len(j.TLAs)+len(j.Libs) == 0 }

func isEmpty(options any) bool {
	encoded, _ := json.Marshal(options) // they were decoded from JSON
	return string(encoded) == "{}"
}
