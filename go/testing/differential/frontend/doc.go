// Package frontend compares the core's parser and type checker with cel-go's: trees, types, references and errors of
// the same expressions. It has only tests, which `make test-differential` runs.
package frontend
