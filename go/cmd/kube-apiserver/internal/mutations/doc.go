// Package mutations has the comparison of the mutating plugins with Kubernetes' own defaults, which only this module can import.
package mutations
