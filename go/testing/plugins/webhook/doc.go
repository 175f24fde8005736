// Package webhook tests the plugin for validating webhooks beside upstream's, with a server that both call. It has only tests.
package webhook
