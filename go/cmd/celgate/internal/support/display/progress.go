package display

import (
	"fmt"
	"io"
	"sync"
	"time"
)

// Progress reports the progress of a long command: in a single updating line on a terminal, and otherwise in periodic lines.
type Progress struct {
	out      io.Writer
	terminal bool

	lock sync.Mutex
	// next is the earliest time of the next update.
	next time.Time
	open bool
	// pending is the step that timer shows at that time, or "".
	pending string
	timer   *time.Timer
}

// pause is the interval between lines if the output is not a terminal.
const pause = 10 * time.Second

// NewProgress returns a Progress that writes to out.
func NewProgress(out io.Writer, terminal bool) *Progress {
	p := &Progress{out: out, terminal: terminal, next: time.Now().Add(time.Second)}
	if terminal {
		p.timer = time.AfterFunc(time.Until(p.next), p.show)
	} else {
		p.next = p.next.Add(pause)
	}
	return p
}

// Say announces a step on a terminal, once the command has run for a second.
func (p *Progress) Say(text string) {
	if !p.terminal {
		return
	}
	p.lock.Lock()
	defer p.lock.Unlock()
	p.pending = text
	p.timer.Reset(time.Until(p.next))
}

// lineWidth keeps the line from wrapping, after which it could not be replaced.
const lineWidth = 79

func (p *Progress) show() {
	p.lock.Lock()
	defer p.lock.Unlock()
	if p.pending != "" {
		fmt.Fprintf(p.out, "\r\x1b[K%s", Shorten(Printable(p.pending), lineWidth))
		p.pending = ""
		p.open = true
		p.next = time.Now().Add(100 * time.Millisecond)
	}
}

// Objects reports how many objects of source have been checked. total is 0 if it is unknown.
func (p *Progress) Objects(source string, done, total int64) {
	text := source + ": " + Count(int(done), "object", "objects")
	if total > done {
		text = fmt.Sprintf("%s: %d of %d objects", source, done, total)
	}
	p.Say(text)
	if p.terminal || time.Now().Before(p.next) {
		return
	}
	if done > 0 {
		fmt.Fprintln(p.out, Printable(text))
	}
	p.next = time.Now().Add(pause)
}

// End clears the line.
func (p *Progress) End() {
	p.lock.Lock()
	defer p.lock.Unlock()
	p.pending = ""
	if p.open {
		fmt.Fprint(p.out, "\r\x1b[K")
		p.open = false
	}
}
