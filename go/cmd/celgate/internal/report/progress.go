package report

import (
	"fmt"
	"io"
	"time"
)

// Progress reports the progress of a long command: in a single updating line on a terminal, and otherwise in periodic lines.
type Progress struct {
	out      io.Writer
	terminal bool
	// next is the earliest time of the next update.
	next time.Time
	open bool
}

// pause is the interval between lines if the output is not a terminal.
const pause = 10 * time.Second

// NewProgress returns a Progress that writes to out.
func NewProgress(out io.Writer, terminal bool) *Progress {
	p := &Progress{out: out, terminal: terminal, next: time.Now().Add(time.Second)}
	if !terminal {
		p.next = p.next.Add(pause)
	}
	return p
}

// Say announces a step.
func (p *Progress) Say(text string) {
	if p.terminal {
		fmt.Fprintf(p.out, "\r\x1b[K%s", Printable(text))
		p.open = true
	}
}

// Objects reports how many objects of source have been checked. total is 0 if it is unknown.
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
