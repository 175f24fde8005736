// Package differential compares the core's CEL with cel-go in kube-apiserver's environment, in one process. Both must
// accept the same expressions, with the same compile errors and static types. For each input they must give the same
// value, error and cost.
//
// Expressions come from case files, and from a generator that follows the declarations of cel-go's environment. A
// difference is reduced to a small expression and reported. Differences that docs/reference/differences.md lists are allowed:
// see differences.go.
package differential
