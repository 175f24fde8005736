package dispatch

import "testing"

// Upstream's vectors are found: without them the plugin works, but slower.
func TestConditionVectors(t *testing.T) {
	if exclusions, seconds := conditionVectors(); exclusions == nil || seconds == nil {
		t.Error("upstream's metrics of match conditions are not found")
	}
}
