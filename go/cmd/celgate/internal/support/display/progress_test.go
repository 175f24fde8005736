package display

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestProgressShowsOnlyTheLatestStep(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var out strings.Builder
		p := NewProgress(&out, true)
		p.Say("replaced")
		p.Say("first")
		time.Sleep(1050 * time.Millisecond)
		p.Say("too early")
		time.Sleep(10 * time.Millisecond)
		p.Say("second")
		time.Sleep(50 * time.Millisecond)
		p.Say("ended")
		p.End()
		time.Sleep(time.Minute)
		if got, want := out.String(), "\r\x1b[Kfirst\r\x1b[Ksecond\r\x1b[K"; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	})
}
