package main

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/celgate/celgate/go/cmd/kube-apiserver/internal/bootstrap"
)

func TestQuotedTextIsOneWord(t *testing.T) {
	for text, want := range map[string]string{
		"/tmp/a-b_c.d":   "/tmp/a-b_c.d",
		"":               "''",
		"C#":             "'C#'",
		"a b":            "'a b'",
		"no!":            "'no!'",
		"it's $HOME":     `'it'\''s $HOME'`,
		"büro":           "'büro'",
		"a\nb'\\":        `$'a\012b\'\\'`,
		"\x1b[31mred":    `$'\033[31mred'`,
		"\xff1":          `$'\3771'`,
		"soft\u00adhy\t": `$'soft\302\255hy\011'`,
	} {
		if got := quote(text); got != want {
			t.Errorf("%q: %s, not %s", text, got, want)
		}
		read, err := exec.Command("bash", "-c", "set -- "+quote(text)+`; printf '%s:%s' "$#" "$1"`).Output()
		if err != nil || string(read) != "1:"+text {
			t.Errorf("%q: a shell reads %q: %v", text, read, err)
		}
	}
}

func TestAnnouncement(t *testing.T) {
	text := func(e engine, dir string) string {
		in := &instance{engine: e, dataDir: dir, credentials: &credentials{kubeconfig: dir + "/kubeconfig", users: []bootstrap.User{
			{Name: "admin", Groups: []string{"system:masters"}}, {Name: "\x1b[2J", Groups: []string{"a", "b c"}}, {Name: "carol"},
		}}}
		return in.text("/my tools/kubectl")
	}
	for _, c := range []struct {
		text  string
		lines []string
	}{
		{text(engineCelgate, "/a b"), []string{
			"Admission engine: celgate\n",
			"  export KUBECONFIG='/a b/kubeconfig'\n  '/my tools/kubectl' get validatingadmissionpolicies\n",
			`The default user is admin (system:masters). Others (select one with --context): $'\033[2J' (a, 'b c'), carol` + "\n",
			"Data: '/a b' (delete",
		}},
		{text(enginePlain, "/d"), []string{"Admission engine: celgate in plain mode\n"}},
		{text(engineVerify, "/d"), []string{"Admission engine: upstream, with celgate's answers compared\n", "  export KUBECONFIG=/d/kubeconfig\n"}},
		// In KUBECONFIG, this path would be two files.
		{text(engineUpstream, "/a:b"),
			[]string{"Admission engine: upstream\n", "\n\n  '/my tools/kubectl' --kubeconfig=/a:b/kubeconfig get validatingadmissionpolicies\n"}},
	} {
		for _, line := range c.lines {
			if !strings.Contains(c.text, line) {
				t.Errorf("%q is not in %s", line, c.text)
			}
		}
	}
}
