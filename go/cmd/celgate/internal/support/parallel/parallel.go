// Package parallel spreads work over cores without changing the order of its results.
package parallel

import (
	"context"
	"iter"
	"runtime"
	"sync"
)

// ahead is how many results wait for each call that runs. One chart can take as long as ten others.
const ahead = 8

// Map calls do for each input, up to width at a time, and returns the results in the order of the inputs. It works only
// a bounded number of results ahead. If the caller stops early, Map cancels the context and waits for the running calls.
func Map[In, Out any](ctx context.Context, inputs iter.Seq[In], width int, do func(context.Context, In) Out) iter.Seq[Out] {
	return func(yield func(Out) bool) {
		var running sync.WaitGroup
		defer running.Wait()
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		stopped := make(chan struct{})
		defer close(stopped)
		pending := make(chan chan Out, ahead*width)
		slots := make(chan struct{}, width)
		running.Go(func() {
			defer close(pending)
			for input := range inputs {
				result := make(chan Out, 1)
				select {
				case pending <- result:
				case <-stopped:
					return
				}
				slots <- struct{}{}
				running.Go(func() {
					result <- do(ctx, input)
					<-slots
				})
			}
		})
		for result := range pending {
			if !yield(<-result) {
				return
			}
		}
	}
}

// maxWidth bounds the builds and the clusters that run at once. Each takes some 100 MB.
const maxWidth = 8

// Width returns how many builds or clusters run at once.
func Width() int { return min(runtime.GOMAXPROCS(0), maxWidth) }
