package kubeversion

import "testing"

func TestVersionsAsClustersReportThem(t *testing.T) {
	for text, want := range map[string]Minor{"1.36": 36, "v1.34.2": 34, "v1.36.2-eks-1234": 36, "v1.35.0+k3s1": 35, "1.33": 0, "2.36": 0, "36": 0} {
		var got Minor
		if err := got.UnmarshalText([]byte(text)); got != want || (err == nil) != (want != 0) {
			t.Errorf("%s: got %s, %v", text, got, err)
		}
	}
}
