package session

import (
	"errors"
	"testing"

	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/inventory"
	"github.com/novatui/novatui/remote/ssh"
)

// TestEmptyAnswer: Enter alone answers a server that waits for it, and declines all else.
func TestEmptyAnswer(t *testing.T) {
	for kind, taken := range map[string]bool{"code": true, "password": false, "host-key": false} {
		d := NewQuestions()
		done := make(chan error, 1)
		go func() {
			_, err := d.Ask(t.Context(), remote.Question{Kind: kind, Node: "m1"})
			done <- err
		}()
		q, err := d.NextQuestion(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		q.Reply("", true)
		if err := <-done; (err == nil) != taken || !taken && !errors.Is(err, remote.ErrDeclined) || d.refused("m1") == taken {
			t.Errorf("%s: %v, refused %t", kind, err, d.refused("m1"))
		}
	}
}

// TestLooksDoNotAskAgain: a look at the cluster, which comes by itself, leaves out a node of
// which the operator declined a question; a node that failed otherwise is tried again.
func TestLooksDoNotAskAgain(t *testing.T) {
	c, err := inventory.FromNodes("m1,m2")
	if err != nil {
		t.Fatal(err)
	}
	questions := NewQuestions()
	s := New(c, Options{SSH: ssh.Options{Asker: questions}, Words: english})
	defer s.Close()
	no := errors.New("no")
	questions.setRefused("m1", true)
	s.conns.remember("m1", no)
	s.conns.remember("m2", no)
	if _, err := (looking{s.conns}).Conn(t.Context(), "m1"); !errors.Is(err, no) {
		t.Errorf("m1 was tried again: %v", err)
	}
	if s.conns.refused["m2"] != nil {
		t.Error("m2 is not tried again, although nobody declined anything")
	}
}
