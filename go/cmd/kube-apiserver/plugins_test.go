package main

import (
	"slices"
	"testing"

	"k8s.io/apiserver/pkg/admission"
	genericapiserver "k8s.io/apiserver/pkg/server"

	celgate "github.com/celgate/celgate/go"
	"github.com/celgate/celgate/go/internal/plainmode"
)

func TestFlagOrEnvironmentSelectsPlainMode(t *testing.T) {
	for _, c := range []struct {
		flag        engine
		environment string
		want        engine
	}{
		{engineCelgate, "", engineCelgate}, {enginePlain, "", enginePlain}, {enginePlain, "normal", enginePlain}, {engineCelgate, "plain", enginePlain},
	} {
		t.Setenv(plainmode.Variable, c.environment)
		got := c.flag
		if err := got.syncMode(); err != nil {
			t.Fatal(err)
		}
		if enabled, _ := plainmode.Enabled(); got != c.want || enabled != (c.want == enginePlain) {
			t.Errorf("%+v: the engine is %s, and the plugins' plain mode is %v", c, got, enabled)
		}
	}
}

// A server with celgate must have every plugin that it had before.
func TestPluginsHaveUpstreamsNames(t *testing.T) {
	upstream := admission.NewPlugins()
	genericapiserver.RegisterAllAdmissionPlugins(upstream)
	want := upstream.Registered()
	for _, plugins := range []*admission.Plugins{celgate.NewPlugins(), celgate.NewVerifyingPlugins()} {
		if got := plugins.Registered(); !slices.Equal(got, want) {
			t.Errorf("registered %v, upstream registers %v", got, want)
		}
	}
}
