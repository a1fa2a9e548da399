package netprobe

import (
	"context"
	"errors"
	"net/netip"
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/etcdops/network/firewall"
	"github.com/novatui/novatui/remote"
)

func listTwoNodes(secondHost string) []Node {
	return []Node{
		{Name: "n1", Ports: []Port{{Peer, "10.9.0.1", 2380, true}}},
		{Name: "n2", Addresses: []netip.Addr{netip.MustParseAddr("10.9.0.2")}, Ports: []Port{{Peer, secondHost, 2380, true}}},
	}
}

func TestWhatSaysNothingOfTheNetworkIsNotTested(t *testing.T) {
	const timedOut = "link=0 10.9.0.2 10.9.0.1 eth0 124 \n"
	for _, c := range []struct {
		name, host, output string
		err                error
		want               Result
	}{
		{"a timeout", "n2.example", timedOut + "end=1\n", nil, Timeout},
		{"no bash", "10.9.0.2", "end=1\n", nil, NotTested},
		{"a bash without /dev/tcp", "10.9.0.2", "link=0 10.9.0.2 - - 1 /dev/tcp/10.9.0.2/2380: Permission denied\nend=1\n", nil, NotTested},
		{"truncated output", "10.9.0.2", timedOut, nil, NotTested},
		{"a lost connection", "10.9.0.2", timedOut + "end=1\n", errors.New("lost"), NotTested},
		{"another host's address", "10.9.0.7", timedOut + "end=1\n", nil, NotTested},
		{"a name of another host", "n2.example", "link=0 10.9.0.7 10.9.0.1 eth0 124 \nend=1\n", nil, NotTested},
		{"an option as a host", "-x", timedOut + "end=1\n", nil, NotTested},
	} {
		run := func(context.Context, string, remote.Command) ([]byte, error) { return []byte(c.output), c.err }
		if got := Measure(t.Context(), run, listTwoNodes(c.host)).Links[0].Result; got != c.want {
			t.Errorf("%s: %s, want %s", c.name, got, c.want)
		}
	}
}

func TestRefusalsThatNameNoRule(t *testing.T) {
	for _, c := range []struct {
		name      string
		listening bool
		block     firewall.Block
	}{
		{"no listener", false, firewall.Block{Rejects: true, Unsure: true}},
		{"a suspect", true, firewall.Block{Rejects: true, Unsure: true, Suspect: true}},
		{"a drop", true, firewall.Block{Unsure: true}},
	} {
		if got := chooseBlocks(Link{Result: Refused, Listening: c.listening}, []Block{{"n1", c.block}}); len(got) > 0 {
			t.Errorf("%s: %+v", c.name, got)
		}
	}
}

func FuzzMeasure(f *testing.F) {
	f.Add("link=0 10.9.0.2 10.9.0.1 eth0 1 bash: connect: No route to host\nroute=10.9.0.1 10.9.0.2 eth0\n" +
		"iptables=*filter\niptables=:INPUT DROP [0:0]\nread=iptables")
	f.Add("link=-1 a b c 0 \nlink=7 ::1 fe80::1%x - 0 \nlink=0\nroute=")
	f.Fuzz(func(t *testing.T, output string) {
		run := func(context.Context, string, remote.Command) ([]byte, error) {
			return []byte(output + "\nend=1\n"), nil
		}
		links := Measure(t.Context(), run, listTwoNodes("10.9.0.2")).Links
		if len(links) != 2 { // remote.Each turns a panic into missing links.
			t.Fatalf("%+v", links)
		}
		for _, l := range links {
			if !slices.Contains([]Result{Open, Refused, Rejected, Timeout, NotTested}, l.Result) || strings.Trim(l.Address+l.Source, "0123456789abcdef.:") != "" {
				t.Errorf("%+v", l)
			}
		}
	})
}
