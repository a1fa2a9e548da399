package diagnosis

import (
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
)

// TestOtherPeerURL: a peer URL that only the settings have hurts nobody until the member gets its
// data anew, and never makes it a stranger.
func TestOtherPeerURL(t *testing.T) {
	peer := func(f *etcdops.Facts, url, listen string) {
		f.Nodes[1].Env.Values["ETCD_INITIAL_ADVERTISE_PEER_URLS"] = url
		f.Nodes[1].Env.Values["ETCD_LISTEN_PEER_URLS"] = listen
	}
	for _, c := range []struct {
		verdictCase
		threat bool
		do     string
	}{
		{verdictCase{"wrong in the settings", brokenBy(3, func(f *etcdops.Facts) {
			peer(f, "https://10.0.0.2:2999", "https://0.0.0.0:2380")
		}), healthy, "", none, "", false}, true, ""},
		{verdictCase{"wrong in the settings of one that is stopped", brokenBy(3, func(f *etcdops.Facts) {
			peer(f, "https://10.0.0.2:2999", "https://10.0.0.2:2380")
			stopped(f, 2)
		}), degraded, "stopped-by-supervisor master-2", restart, "master-2", false}, true, ""},
		{verdictCase{"wrong in the settings of one with a broken database", brokenBy(3, func(f *etcdops.Facts) {
			peer(f, "https://10.0.0.2:2999", "https://10.0.0.2:2380")
			badDB(f, 2)
		}), degraded, "db-corrupt master-2", fixCause, "master-2", false}, false, "set ETCD_INITIAL_ADVERTISE_PEER_URLS to https://10.0.0.2:2380"},
		{verdictCase{"old in the cluster", brokenBy(3, func(f *etcdops.Facts) {
			peer(f, "https://10.0.0.2:2999", "https://10.0.0.2:2999")
		}), healthy, "bad-config master-2", fixCause, "master-2", false}, false, "member update a002 --peer-urls=https://10.0.0.2:2999"},
	} {
		t.Run(c.name, func(t *testing.T) {
			check(t, c.verdictCase)
			v, en := Diagnose(c.facts()), msg.New("en")
			if warned := slices.ContainsFunc(v.Risks.ListWarnings(), func(m msg.Msg) bool { return m.ID == "threat.peer-url" }); warned != c.threat {
				t.Errorf("said as what will hurt: %t, want %t", warned, c.threat)
			}
			var do []string
			for _, cause := range v.Causes {
				for _, m := range cause.Do {
					do = append(do, en.S(m))
				}
			}
			if !strings.Contains(strings.Join(do, "\n"), c.do) {
				t.Errorf("%q is not among what is to be done: %q", c.do, do)
			}
			if says := en.S(v.Recommended.Why); strings.Contains(says, "data is not the cause") && strings.HasPrefix(c.cause, "db-corrupt") {
				t.Errorf("its database is broken, and the recommendation says: %s", says)
			}
		})
	}
}
