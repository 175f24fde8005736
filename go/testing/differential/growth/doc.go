// Package growth compares how the work of each CEL function, operator and macro grows with its arguments, in the core and in
// cel-go. It also checks that the core's own limits end no evaluation that cel-go finishes in a second.
// tests/cases/growth/README.md has the calls and the rules.
package growth
