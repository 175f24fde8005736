package apiserver

import "testing"

func TestEachProviderBuildsItsGroup(t *testing.T) {
	server, err := New()
	if err != nil {
		t.Fatal(err)
	}
	defer server.Close()
	for name := range server.providers() {
		group, err := server.group(name)
		if err != nil {
			t.Fatal(err)
		}
		if built := group.PrioritizedVersions[0].Group; built != name {
			t.Errorf("the provider of %q builds %q", name, built)
		}
	}
}
