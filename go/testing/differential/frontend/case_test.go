package frontend

import "encoding/hex"

// testCase is an expression with the variables that it may use.
type testCase struct {
	params, authorizer bool
	expression         string
	variables          []variable
}

type variable struct{ name, expression string }

// String returns the line that rust/k8s/examples/check_dump.rs reads: flags, the expression and the policy's variables
// (name=expression), with expressions in hexadecimal. The flags tell whether there are params (p) and an authorizer
// (a).
func (c testCase) String() string {
	flags := "-"
	if c.params {
		flags += "p"
	}
	if c.authorizer {
		flags += "a"
	}
	line := flags + " " + hex.EncodeToString([]byte(c.expression))
	for _, v := range c.variables {
		line += " " + v.name + "=" + hex.EncodeToString([]byte(v.expression))
	}
	return line
}
