package logtest

import (
	"math/rand/v2"
	"slices"
)

// Mutations are ways in which evidence gets lost or mixed up on its way to us. noise are lines
// of a healthy member.
var Mutations = []struct {
	Name string
	Do   func(c *Case, rng *rand.Rand, noise []string)
}{
	{"lines dropped", func(c *Case, rng *rand.Rand, _ []string) {
		for _, list := range c.texts() {
			*list = slices.DeleteFunc(*list, func(string) bool { return rng.IntN(3) == 0 })
		}
	}},
	{"most lines dropped", func(c *Case, rng *rand.Rand, _ []string) {
		for _, list := range c.texts() {
			*list = slices.DeleteFunc(*list, func(string) bool { return rng.IntN(4) > 0 })
		}
	}},
	{"lines shuffled", func(c *Case, rng *rand.Rand, _ []string) {
		for _, list := range c.texts() {
			l := *list
			rng.Shuffle(len(l), func(i, k int) { l[i], l[k] = l[k], l[i] })
		}
	}},
	{"lines cut off at their end", func(c *Case, rng *rand.Rand, _ []string) {
		for _, list := range c.texts() {
			for i, s := range *list {
				if rng.IntN(3) == 0 && len(s) > 0 {
					(*list)[i] = s[:rng.IntN(len(s))] + ">"
				}
			}
		}
	}},
	{"a healthy member's lines mixed in", func(c *Case, rng *rand.Rand, noise []string) {
		for range 12 {
			at := rng.IntN(len(c.Log) + 1)
			c.Log = slices.Insert(c.Log, at, noise[rng.IntN(len(noise))])
		}
	}},
	{"a healthy start behind", func(c *Case, rng *rand.Rand, noise []string) {
		c.Log = append(c.Log, noise[:rng.IntN(len(noise))]...)
	}},
	{"only the first half", func(c *Case, _ *rand.Rand, _ []string) { c.Log = c.Log[:len(c.Log)/2] }},
	{"only the last half", func(c *Case, _ *rand.Rand, _ []string) { c.Log = c.Log[len(c.Log)/2:] }},
	{"other sources lost", func(c *Case, _ *rand.Rand, _ []string) { c.PeersLog, c.Etcdctl, c.UnitState = nil, nil, "" }},
	{"numbers lost", func(c *Case, rng *rand.Rand, _ []string) {
		if rng.IntN(2) == 0 {
			c.MembersDown = nil
		}
		c.MembersTotal = nil
	}},
	{"more members down", func(c *Case, rng *rand.Rand, _ []string) {
		if c.MembersDown != nil && c.MembersTotal != nil {
			down := *c.MembersDown + rng.IntN(*c.MembersTotal-*c.MembersDown+1)
			c.MembersDown = &down
		}
	}},
	{"another size of cluster", func(c *Case, rng *rand.Rand, _ []string) {
		// What was withheld because nothing told the numbers may be said when
		// something does; that is no mutation of the same evidence.
		if c.Remedy != "unsafe-to-act" {
			down := rng.IntN(4)
			total := down + rng.IntN(4) + 1
			c.MembersDown, c.MembersTotal = &down, &total
		}
	}},
}

func (c *Case) texts() []*[]string { return []*[]string{&c.Log, &c.PeersLog, &c.Etcdctl} }

// Clone copies a case, so that a mutation leaves the first one as it is.
func (c Case) Clone() Case {
	c.Log, c.PeersLog, c.Etcdctl = slices.Clone(c.Log), slices.Clone(c.PeersLog), slices.Clone(c.Etcdctl)
	return c
}
