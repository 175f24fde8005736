//go:build cgo && (linux || celgate_pkgconfig)

package cabi

/*
#include <time.h>
#include "celgate.h"
static int64_t thread_time(void) {
	struct timespec now = {0};
	clock_gettime(CLOCK_THREAD_CPUTIME_ID, &now);
	return (int64_t)now.tv_sec * 1000000000 + now.tv_nsec;
}
*/
import "C"

import (
	"runtime"
	"time"
)

// Profile has the request measure its time for each policy. It must precede the first call of Evaluate.
func (s *Scratch) Profile() {
	s.clean = false
	C.celgate_scratch_profile(s.ptr)
	runtime.KeepAlive(s)
}

// AppendLaps moves what the request has measured so far to a list.
func (s *Scratch) AppendLaps(laps []Lap) []Lap {
	if s.laps == nil {
		s.laps = make([]C.celgate_lap, 128)
	}
	for {
		count := int(C.celgate_scratch_take_laps(s.ptr, &s.laps[0], C.size_t(len(s.laps))))
		runtime.KeepAlive(s)
		for _, lap := range s.laps[:count] {
			laps = append(laps, Lap{Hook: uint32(lap.hook), Time: time.Duration(lap.nanoseconds)})
		}
		if count < len(s.laps) {
			return laps
		}
	}
}

// ThreadTime returns the CPU time of the calling thread. The goroutine must stay locked to its thread between two readings.
func ThreadTime() time.Duration { return time.Duration(C.thread_time()) }
