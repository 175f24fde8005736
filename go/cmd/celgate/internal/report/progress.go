package report

import (
	"fmt"
	"io"
	"time"
)

// Progress tells people how far a long command is: in one line that changes on a terminal, and otherwise in a line now
// and then.
type Progress struct {
	out      io.Writer
	terminal bool
	// next is when there is something to say again.
	next time.Time
	open bool
}

// pause is the time between two lines where nobody watches.
const pause = 10 * time.Second

// NewProgress returns a progress that writes to out.
func NewProgress(out io.Writer, terminal bool) *Progress {
	p := &Progress{out: out, terminal: terminal, next: time.Now().Add(time.Second)}
	if !terminal {
		p.next = p.next.Add(pause)
	}
	return p
}

// Say tells what begins.
func (p *Progress) Say(text string) {
	if p.terminal {
		fmt.Fprintf(p.out, "\r\x1b[K%s", Printable(text))
		p.open = true
	}
}

// Objects tells how many objects are checked, and of what. Total may be 0 if it is unknown.
func (p *Progress) Objects(source string, done, total int64) {
	if time.Now().Before(p.next) {
		return
	}
	text := fmt.Sprintf("%s: %d objects", source, done)
	if total > done {
		text = fmt.Sprintf("%s: %d of %d objects", source, done, total)
	}
	if p.terminal {
		p.Say(text)
		p.next = time.Now().Add(100 * time.Millisecond)
		return
	}
	if done > 0 {
		fmt.Fprintln(p.out, Printable(text))
	}
	p.next = time.Now().Add(pause)
}

// End clears the line.
func (p *Progress) End() {
	if p.open {
		fmt.Fprint(p.out, "\r\x1b[K")
		p.open = false
	}
}
