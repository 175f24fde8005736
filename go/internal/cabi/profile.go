//go:build cgo

package cabi

/*
#include <stdint.h>
#include <time.h>
static int64_t thread_time(void) {
	struct timespec now = {0};
	clock_gettime(CLOCK_THREAD_CPUTIME_ID, &now);
	return (int64_t)now.tv_sec * 1000000000 + now.tv_nsec;
}
*/
import "C"

import "time"

// ThreadTime returns the CPU time of the calling thread. The goroutine must stay locked to its thread between two readings.
func ThreadTime() time.Duration { return time.Duration(C.thread_time()) }
