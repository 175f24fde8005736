package soak

import (
	"io"
	"time"

	"github.com/celgate/celgate/go/testing/clustergen"
	"github.com/celgate/celgate/go/testing/harness"
)

// Options configures a run.
type Options struct {
	Duration time.Duration
	Seed     uint64
	// Workers is the number of goroutines that send requests.
	Workers int
	// Pace is the average number of requests between two changes.
	Pace int
	// Requests is the number of different requests in an episode, Changes the maximum number of changes.
	Requests, Changes int
	// Interval is the minimum length of a round. After each round, the clusters return to their first content, and
	// memory is measured.
	Interval time.Duration
	// Rounds is the minimum number of rounds. Fewer than five say nothing about memory.
	Rounds int
	// First ends the run after the first episode with a wrong answer. Then nothing is measured.
	First bool
	// End is how long the plugin may take to release its handles and goroutines after it has ended.
	End time.Duration
	// Corpus has public policies to choose from. It may be nil.
	Corpus   *clustergen.Corpus
	Progress io.Writer

	// wrap adds a fault to the plugin, for tests.
	wrap func(harness.Engine) harness.Engine
}

const (
	// One in measuredEvery episodes is measured. It has measuredPace times as many requests between changes.
	measuredEvery = 4
	measuredPace  = 5
	// stuckTime is how long a run may go on without an answer.
	stuckTime = 3 * time.Minute
	// progressInterval is the time between two lines of progress.
	progressInterval = 30 * time.Second
)
