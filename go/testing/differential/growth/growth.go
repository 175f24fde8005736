package growth

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/celgate/celgate/go/testing/differential"
)

const (
	// tolerance is by how much the core's work may grow more than upstream's, from one size to the next. It admits n log n.
	tolerance = 2
	// linear is the growth from one size to the next that a request has anyway, as it is decoded.
	linear = 10
	// Hash tables have random seeds, and allocators a history. So counts vary by some instructions, and by a share of all.
	noise, noiseShare = 2_000, 0.01
	attempts          = 3
)

// work is a number of instructions. uncertainty is by how much it can be off.
type work struct{ instructions, uncertainty float64 }

// measure returns the work of a program for a size. ok is false if one call exceeds the cost limit.
type measure func(p program, n int) (_ work, ok bool, _ error)

// whole measures an evaluation. In the core that includes checking the record, and the prefilter.
func (c *Counter) whole(p program, n int) (work, bool, error) { return c.rounds(p, n, 1) }

// further measures one more round of a repeated call. That shows a call that is linear in the core and constant upstream.
func (c *Counter) further(p program, n int) (work, bool, error) {
	first, ok, err := c.rounds(p, n, 1)
	if !ok {
		return work{}, false, err
	}
	// More rounds lift a cheap call above the noise.
	more := 1
	if first.instructions < 1e6 {
		more = 4
	}
	all, _, err := c.rounds(p, n, 1+more)
	return work{max(1, all.instructions-first.instructions) / float64(more), first.uncertainty / float64(more)}, err == nil, err
}

func (c *Counter) rounds(p program, n, rounds int) (work, bool, error) {
	run := p(n, rounds)
	var r result
	instructions, err := c.count(func() { r = run(context.Background()) })
	return work{instructions, noise + noiseShare*instructions}, err == nil && r.cost <= differential.CostLimit, err
}

// smallSizes serve for calls whose cost is quadratic, and for a first look at upstream, which is slow under callgrind.
var smallSizes = []int{50, 500}

// CheckGrowth fails if the instructions of a call grow faster in the core than upstream, from any size to the next.
func (e *Engines) CheckGrowth(counter *Counter, call Call, sizes []int) error {
	if !call.grows() {
		return nil
	}
	if call.Costly {
		sizes = smallSizes
	}
	if err := e.compare(call.inlined(), counter.whole, linear, sizes); err != nil {
		return fmt.Errorf("one evaluation: %w", err)
	}
	// Go's allocator sometimes adds thousands of instructions to a small count, which can hide upstream's growth. A fault stays.
	var err error
	for range attempts {
		if err = e.compare(call.repeated(), counter.further, 1, sizes); err == nil {
			return nil
		}
	}
	return fmt.Errorf("each further call: %w", err)
}

// compare measures upstream only if the core grows faster than allowed. Upstream's growth is allowed from then on.
func (e *Engines) compare(source string, measure measure, allowed float64, sizes []int) error {
	ours, free, err := e.compileOurs(source)
	if err != nil {
		return err
	}
	defer free()
	upstream := sync.OnceValues(func() (program, error) {
		compiled, err := e.compileUpstream(source, budget)
		if err == nil {
			warmUp(compiled)
		}
		return compiled, err
	})
	warmUp(ours)
	var our [2]work
	for i, n := range sizes {
		large, ok, err := measure(ours, n)
		if !ok {
			return err
		}
		if our = [2]work{our[1], large}; i == 0 {
			continue
		}
		var their [2]work
		for _, pair := range [][]int{smallSizes, sizes[i-1 : i+1]} {
			if !outgrows(our, allowed) {
				break
			}
			if their, err = measureBoth(upstream, measure, pair); err != nil {
				return err
			}
			allowed = max(allowed, growthOf(their))
		}
		// Upstream may only copy a short input, which shows at the next size.
		if outgrows(our, allowed) && allowed < linear && n == Sizes[1] {
			later, err := measureBoth(upstream, measure, Sizes[1:3])
			if err != nil {
				return err
			}
			allowed = growthOf(later)
		}
		// Upstream's larger constant can hide the same growth. Its work then still increases by as much.
		if outgrows(our, allowed) && increase(our) > tolerance*increase(their) {
			return fmt.Errorf("from n=%d to %d, celgate goes from %.0f to %.0f instructions, upstream from %.0f to %.0f",
				sizes[i-1], n, our[0].instructions, our[1].instructions, their[0].instructions, their[1].instructions)
		}
	}
	return nil
}

// warmUp lets a program fill its tables and caches.
func warmUp(p program) { p(smallSizes[0], 1)(context.Background()) }

func measureBoth(compile func() (program, error), measure measure, sizes []int) (both [2]work, _ error) {
	p, err := compile()
	for i := 0; i < len(both) && err == nil; i++ {
		both[i], _, err = measure(p, sizes[i])
	}
	return both, err
}

func increase(w [2]work) float64 { return w[1].instructions - w[0].instructions }

// growthOf returns the factor by which work grows. If it clearly increases, it is at least linear beside a constant.
func growthOf(w [2]work) float64 {
	if increase(w) <= w[0].uncertainty+w[1].uncertainty+w[0].instructions/20 {
		return 1
	}
	return max(linear, w[1].instructions/max(w[0].instructions, w[0].uncertainty))
}

// outgrows reports whether work certainly grows by more than a factor.
func outgrows(w [2]work, factor float64) bool {
	return w[1].instructions-w[1].uncertainty > tolerance*factor*(w[0].instructions+w[0].uncertainty)
}

// CheckEncoding fails if writing the record of an input takes more than linear work. It leaves out the first size, at which maps
// are not sorted yet.
func (e *Engines) CheckEncoding(counter *Counter, sizes []int) error {
	var errs []error
	for root := len(counters); root < len(e.values.variables) && len(sizes) > 2; root += len(copies) {
		var our [2]work
		for i, n := range sizes[1:] {
			e.values.object(root, n)
			instructions, err := counter.count(func() { e.values.encode([]int{root}, n) })
			if err != nil {
				return err
			}
			our = [2]work{our[1], {instructions, noise + noiseShare*instructions}}
			if i > 0 && outgrows(our, linear) {
				errs = append(errs, fmt.Errorf("encoding %s: from n=%d to %d, celgate goes from %.0f to %.0f instructions",
					e.values.variables[root].Name, sizes[i], n, our[0].instructions, our[1].instructions))
			}
		}
	}
	return errors.Join(errs...)
}
