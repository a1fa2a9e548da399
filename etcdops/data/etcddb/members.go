package etcddb

import (
	"encoding/json"
	"slices"
	"strconv"

	"github.com/novatui/novatui/internal/text/untrusted"
)

// ListedMember is an entry of a stored member list.
type ListedMember struct {
	ID         string   `json:"id"`             // hexadecimal, as etcdctl prints it
	Name       string   `json:"name,omitempty"` // empty if it has never started
	PeerURLs   []string `json:"peer_urls,omitempty"`
	ClientURLs []string `json:"client_urls,omitempty"`
	Learner    bool     `json:"learner,omitempty"`
}

// Descent is how a copy relates to the history that the members have run last. A restore begins a new history, whose
// members have new IDs. It is empty where nothing identifies one of the two.
type Descent string

// The values of Descent.
const (
	// OfCurrent is a copy of that history.
	OfCurrent Descent = "current"
	// OfAncestor is a copy whose writes were all carried into it by restores.
	OfAncestor Descent = "ancestor"
	// OfOther is neither: its history was abandoned, a restore went back to before it, or only other copies are linked.
	OfOther Descent = "other"
	// Undecided is a copy where none is linked to that history, or where the members and the records disagree on it.
	Undecided Descent = "undecided"
)

// enoughMembers bounds what is told of a file that anybody may have written.
const enoughMembers = 30

func (c *Copy) readMember(_, value []byte) error {
	var m struct {
		ID         uint64   `json:"id"`
		Name       string   `json:"name"`
		PeerURLs   []string `json:"peerURLs"`
		ClientURLs []string `json:"clientURLs"`
		Learner    bool     `json:"isLearner"`
	}
	if max(len(c.PeerURLs), len(c.Members)) >= enoughMembers || json.Unmarshal(value, &m) != nil {
		return nil //nolint:nilerr // The data is of use without its member list.
	}
	c.PeerURLs = append(c.PeerURLs, m.PeerURLs...)
	if m.ID != 0 {
		c.Members = append(c.Members, ListedMember{strconv.FormatUint(m.ID, 16), m.Name, m.PeerURLs, m.ClientURLs, m.Learner}.Clean())
	}
	return nil
}

// Clean returns the member with texts that are safe to print.
func (m ListedMember) Clean() ListedMember {
	m.ID, m.Name, m.PeerURLs, m.ClientURLs = untrusted.OneLine(m.ID), untrusted.OneLine(m.Name), slices.Clone(m.PeerURLs), slices.Clone(m.ClientURLs)
	for _, urls := range [][]string{m.PeerURLs, m.ClientURLs} {
		for i, url := range urls {
			urls[i] = untrusted.OneLine(url)
		}
	}
	return m
}
