package main

import (
	"slices"
	"testing"
	"time"

	"github.com/novatui/novatui/remote"
)

// TestNodeFromTheWizard: the live log of a node, etcdctl's own tables and another command, on a real
// terminal; and the wizard leaves its result in the shell behind it.
func TestNodeFromTheWizard(t *testing.T) {
	f := newFaultLab(t)
	s, _, wait := wizardOn(t, f)
	s.sees(0, time.Minute, "HEALTHY", "3/3 healthy")
	s.types("l", "lines · ") // the foot of the log
	s.types("\x7f", "details")
	s.types("t", "PEER ADDRS", "STATUS")
	s.types("\x7f", "details")
	s.types(":history -o json\r", "Press any key")
	s.sees(0, time.Second, `"novatui/runs/v1"`)
	s.types(" ", "details")
	mark := s.mark()
	s.keys("q")
	if err := wait(); err != nil {
		t.Error(err)
	}
	s.sees(mark, time.Minute, "nova-lab: All 3 members are healthy")
}

// TestSSHLogsInAsTheClusterFileSays, and nothing in that file becomes an option.
func TestSSHLogsInAsTheClusterFileSays(t *testing.T) {
	got := sshArgs(remote.Node{Address: "-oProxyCommand=evil", Port: 2222, User: "ops", Jump: "none", IdentityFiles: []string{"/k"}, KnownHosts: []string{"/a b", "/c"}})
	want := []string{
		"-t", "-p", "2222", "-l", "ops", "-o", "ProxyJump=none", "-o", `IdentityFile="/k"`, "-o", "IdentitiesOnly=yes",
		"-o", `UserKnownHostsFile="/a b" "/c"`, "-o", "GlobalKnownHostsFile=/dev/null", "--", "-oProxyCommand=evil",
	}
	if !slices.Equal(got, want) {
		t.Errorf("ssh %q", got)
	}
}
