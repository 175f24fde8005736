package api

import (
	"cmp"
	"encoding/json"
)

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
