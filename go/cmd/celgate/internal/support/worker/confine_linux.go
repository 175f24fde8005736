package worker

import (
	"runtime"
	"syscall"

	seccomp "github.com/elastic/go-seccomp-bpf"
)

// unusedMappings allows for memory that a process maps but hardly touches, such as the stacks of threads.
const unusedMappings = 384 << 20

// confine lets the kernel enforce the limits, also on the programs that the worker starts.
func confine(limits Limits) {
	size := uint64(limits.Memory + unusedMappings)
	_ = syscall.Setrlimit(syscall.RLIMIT_DATA, &syscall.Rlimit{Cur: size, Max: size}) // it fails if the limit is lower already
	if limits.Network {
		return
	}
	runtime.LockOSThread() // no_new_privs is set for one thread, which must then load the filter
	defer runtime.UnlockOSThread()
	// Unlike a network namespace, a filter needs no privileges. Emulators lack seccomp, and are then like other systems.
	_ = seccomp.LoadFilter(seccomp.Filter{
		NoNewPrivs: true,
		Flag:       seccomp.FilterFlagTSync,
		Policy: seccomp.Policy{
			DefaultAction: seccomp.ActionAllow,
			Syscalls:      []seccomp.SyscallGroup{{Action: seccomp.ActionErrno, Names: []string{"socket"}}},
		},
	})
}
