// Package serverversion says which Kubernetes the plugins decide for, and what that changes outside the core.
package serverversion

import (
	"k8s.io/apimachinery/pkg/util/version"
	baseversion "k8s.io/component-base/version"
)

// Built is the minor version of Kubernetes whose libraries this binary contains, such as 37.
var Built = uint32(version.MustParseGeneric(baseversion.DefaultKubeBinaryVersion).Minor())

// Minor is the minor version whose answers the plugins give. In a server it is Built, also if the server emulates an older
// version. The command changes it before it makes a plugin.
var Minor = Built

// HasTypedValues reports whether expressions read built-in objects by reflection, and params of custom resources through JSON.
// Otherwise they read what ToUnstructured returns.
func HasTypedValues() bool { return Minor >= 37 }

// AuditsAllFailures reports whether the audit annotation lists more than a request's first failed validation.
func AuditsAllFailures() bool { return Minor >= 37 }

// FetchesParams reports whether a param that its informer lacks is read from the API server.
func FetchesParams() bool { return Minor >= 37 }

// MergesDuplicateKeys reports whether an apply configuration can change an object in which a list has one key twice.
func MergesDuplicateKeys() bool { return Minor >= 35 }
