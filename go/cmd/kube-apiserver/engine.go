package main

import (
	"fmt"
	"os"
	"slices"

	celgate "github.com/celgate/celgate/go"
	"github.com/celgate/celgate/go/admission/policy/validating"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/admission/plugin/namespace/lifecycle"
	mutatingpolicy "k8s.io/apiserver/pkg/admission/plugin/policy/mutating"
	upstream "k8s.io/apiserver/pkg/admission/plugin/policy/validating"
	mutatingwebhook "k8s.io/apiserver/pkg/admission/plugin/webhook/mutating"
	validatingwebhook "k8s.io/apiserver/pkg/admission/plugin/webhook/validating"
	kubeoptions "k8s.io/kubernetes/pkg/kubeapiserver/options"

	"github.com/celgate/celgate/go/internal/plainmode"
)

// engine is the implementation of the plugins ValidatingAdmissionPolicy, MutatingAdmissionPolicy and
// ValidatingAdmissionWebhook. It is a pflag.Value.
type engine string

const (
	engineCelgate engine = "celgate"
	// enginePlain is celgate's engine in plain mode.
	enginePlain    engine = "plain"
	engineUpstream engine = "upstream"
	// engineVerify is upstream's engine. celgate's also evaluates policies, and its answers are compared. Webhooks are
	// upstream's alone, as they must not be called twice.
	engineVerify engine = "verify"
)

var engines = []engine{engineCelgate, enginePlain, engineUpstream, engineVerify}

func (e *engine) String() string { return string(*e) }

// Type returns the name of the value's type in --help.
func (e *engine) Type() string { return "string" }

// Set selects an engine by name.
func (e *engine) Set(name string) error {
	if !slices.Contains(engines, engine(name)) {
		return fmt.Errorf("unknown engine: use %s, %s, %s or %s", engineCelgate, enginePlain, engineUpstream, engineVerify)
	}
	*e = engine(name)
	return nil
}

func (e *engine) usage() string {
	return fmt.Sprintf("The engine for ValidatingAdmissionPolicy, "+
		"MutatingAdmissionPolicy and ValidatingAdmissionWebhook: %s, %s (celgate's without its optimizations), "+
		"%s (the one built into Kubernetes) or %s "+
		"(upstream's decides, and celgate's answers about policies are compared with it; "+
		"celgate_verify_requests_total and celgate_verify_mutating_requests_total count them, and differences are logged).",
		engineCelgate, enginePlain, engineUpstream, engineVerify)
}

// evaluator describes the engine in the announcement.
func (e engine) evaluator() string {
	switch e {
	case enginePlain:
		return "celgate in plain mode"
	case engineVerify:
		return "upstream, with celgate's answers compared"
	}
	return string(e)
}

// syncMode makes the engine agree with the environment, from which the plugins read their mode. Either can select the plain mode.
func (e *engine) syncMode() error {
	switch *e {
	case enginePlain:
		return os.Setenv(plainmode.Variable, plainmode.Plain)
	case engineCelgate:
		enabled, err := plainmode.Enabled()
		if enabled {
			*e = enginePlain
		}
		return err
	}
	return nil
}

// check returns an error if this binary does not have the engine. A build without cgo has no celgate engine, and must
// not start with it.
func (e *engine) check() error {
	if *e == engineUpstream {
		return nil
	}
	if _, err := validating.NewPlugin(nil); err != nil {
		return fmt.Errorf("--admission-engine=%s: %w", *e, err)
	}
	return nil
}

// plugins returns upstream's admission plugins with the engine's implementations. Upstream's own set cannot be changed,
// as a name can be registered only once. A test compares the names with upstream's.
func (e *engine) plugins() *admission.Plugins {
	var plugins *admission.Plugins
	switch *e {
	case engineCelgate, enginePlain:
		plugins = celgate.NewPlugins()
	case engineVerify:
		plugins = celgate.NewVerifyingPlugins()
	case engineUpstream:
		plugins = admission.NewPlugins()
		lifecycle.Register(plugins)
		mutatingpolicy.Register(plugins)
		mutatingwebhook.Register(plugins)
		upstream.Register(plugins)
		validatingwebhook.Register(plugins)
	}
	kubeoptions.RegisterAllAdmissionPlugins(plugins)
	return plugins
}
