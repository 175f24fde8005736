package helmclient

import (
	"math/rand/v2"
	"testing"

	"helm.sh/helm/v4/pkg/chart/common"
	chart "helm.sh/helm/v4/pkg/chart/v2"
	release "helm.sh/helm/v4/pkg/release/v1"
)

func TestRecordHasFilesIfItsSizeMatters(t *testing.T) {
	for _, c := range []struct {
		size             int
		isSeen, hasFiles bool
	}{{10_000, false, false}, {10_000, true, true}, {700_000, false, false}, {800_000, false, true}} {
		noise := make([]byte, c.size)
		_, _ = rand.NewChaCha8([32]byte{}).Read(noise)
		record, err := encodeRecord(&release.Release{Chart: &chart.Chart{Files: []*common.File{{Data: noise}}}}, c.isSeen)
		if err != nil || len(record) > c.size != c.hasFiles {
			t.Errorf("%+v: got %d bytes and %v", c, len(record), err)
		}
	}
}
