package parallel

import (
	"context"
	"slices"
	"sync/atomic"
	"testing"
)

func TestResultsKeepTheirOrder(t *testing.T) {
	lastIsDone := make(chan struct{})
	do := func(_ context.Context, i int) int {
		switch i {
		case 0:
			<-lastIsDone
		case 2:
			close(lastIsDone)
		}
		return i
	}
	if got := slices.Collect(Map(t.Context(), slices.Values([]int{0, 1, 2}), 2, do)); !slices.Equal(got, []int{0, 1, 2}) {
		t.Errorf("got %v", got)
	}
}

func TestStoppingEndsAllCalls(t *testing.T) {
	var started, ended atomic.Int32
	for range Map(t.Context(), slices.Values(append([]bool{true}, make([]bool, 1000)...)), 2, func(ctx context.Context, first bool) bool {
		started.Add(1)
		defer ended.Add(1)
		if !first {
			<-ctx.Done()
		}
		return first
	}) {
		break
	}
	if started.Load() != ended.Load() || started.Load() > 10 {
		t.Errorf("%d calls have started, and %d ended", started.Load(), ended.Load())
	}
}
