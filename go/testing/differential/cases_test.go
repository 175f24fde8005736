package differential

import "testing"

func TestCaseFiles(t *testing.T) {
	text := `# Comment.
1 + 2
$x:
  a
  'b'

$y:
  [$x]
  {}
f($x, $x2, $x)
$y == '$z$x9'
'a\Nb'
@any 1u
@ints [1]
any
aBool

any
`
	cases, err := parseCases("f.txt", text)
	if err != nil {
		t.Fatal(err)
	}
	want := []string{
		"1 + 2", "f(a, a, a)", "f(a, 'b', a)", "f('b', a, 'b')", "f('b', 'b', 'b')",
		"[a] == '$za'", "[a] == '$z'b''", "['b'] == '$za'", "['b'] == '$z'b''", "{} == '$za'", "{} == '$z'b''",
		"'a\nb'", "any", "aBool", "any",
	}
	for i, c := range cases {
		if i >= len(want) || c.Expression != want[i] {
			t.Errorf("%d: %s", i, c.Expression)
		}
		if sets := len(c.with) == 2; sets != (i == 12 || i == 13) {
			t.Errorf("%s: sets %v", c.Expression, c.with)
		}
	}
	if len(cases) != len(want) {
		t.Errorf("%d cases", len(cases))
	}
	if got := cases[12].String(); got != "@any 1u\n@ints [1]\nany\n" {
		t.Errorf("%q", got)
	}
	for _, wrong := range []string{"  a", "$x:\n$x:", "@any"} {
		if _, err := parseCases("f.txt", wrong); err == nil {
			t.Errorf("%q must be an error", wrong)
		}
	}
}
