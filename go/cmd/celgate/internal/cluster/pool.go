package cluster

import (
	"sync"
)

// Pool has copies of a cluster, which are made when all others are busy. The original must not change meanwhile.
type Pool struct {
	Original *Cluster
	idle     []*Cluster
}

// poolLock is for all pools, as starting a server touches upstream's global state.
var poolLock sync.Mutex

// Fill makes the pool ready for up to n users at once, of which one gets the original.
func (p *Pool) Fill(n int) error {
	poolLock.Lock()
	defer poolLock.Unlock()
	p.idle = []*Cluster{p.Original}
	for len(p.idle) < n {
		c, err := p.Original.Clone()
		if err != nil {
			return err
		}
		p.idle = append(p.idle, c)
	}
	return nil
}

// Use calls do with a copy, and then undoes its changes. It is safe for concurrent use.
func (p *Pool) Use(do func(*Cluster) error) error {
	c, err := p.take()
	if err != nil {
		return err
	}
	defer p.put(c)
	rollback := c.Checkpoint()
	defer rollback()
	return do(c)
}

func (p *Pool) take() (*Cluster, error) {
	poolLock.Lock()
	defer poolLock.Unlock()
	if len(p.idle) == 0 {
		return p.Original.Clone()
	}
	c := p.idle[0]
	p.idle = p.idle[1:]
	return c, nil
}

func (p *Pool) put(c *Cluster) {
	poolLock.Lock()
	defer poolLock.Unlock()
	p.idle = append(p.idle, c)
}

// Close frees the copies.
func (p *Pool) Close() {
	for _, c := range p.idle {
		if c != p.Original {
			c.Close()
		}
	}
}
