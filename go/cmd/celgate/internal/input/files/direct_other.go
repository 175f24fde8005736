//go:build !linux

package files

import "os"

func openDirect(string, int) *os.File { return nil }

func isDirect(string) bool { return false }
