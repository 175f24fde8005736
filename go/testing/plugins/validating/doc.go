// Package validating tests the plugin for ValidatingAdmissionPolicies in a simulated cluster. It has only tests.
package validating
