package starvault

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote"
)

// replayCluster maps a node to the output of its starvault.sh. Other nodes are unreachable.
type replayCluster map[string]string

func (c replayCluster) Conn(_ context.Context, node string) (remote.Conn, error) {
	script, ok := c[node]
	if !ok {
		return nil, errors.New("unreachable")
	}
	return replayConn{name: node, script: script}, nil
}

// replayState serves the fields that Vault 1.19.0 returns in a state. "electing" has no leader at first, and
// "orphan" is a standby of a dead leader.
func replayState(t *testing.T, state string) string {
	t.Helper()
	if state == "electing" {
		return replayAfterElection(t, "active", 1)
	}
	return replayAfterElection(t, state, 0)
}

// replayAfterElection is replayState for a server that has no leader in its first checks.
func replayAfterElection(t *testing.T, state string, leaderlessChecks int32) string {
	t.Helper()
	var checks atomic.Int32
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.URL.Path == "/v1/sys/seal-status":
			fmt.Fprintf(w, `{"type":"shamir","initialized":%t,"sealed":%t,"t":2,"n":3}`, state != "empty", state == "sealed" || state == "empty")
		case r.URL.Path != "/v1/sys/leader" && state == "audit":
			http.Error(w, `{"errors":["internal error"]}`, http.StatusInternalServerError)
		case r.URL.Path != "/v1/sys/leader" && state == "orphan":
			w.WriteHeader(http.StatusTemporaryRedirect)
		case r.URL.Path != "/v1/sys/leader":
			io.WriteString(w, "{}")
		case state == "no-leader" || checks.Add(1) <= leaderlessChecks:
			io.WriteString(w, `{"ha_enabled":true,"is_self":false,"leader_address":""}`)
		default:
			fmt.Fprintf(w, `{"ha_enabled":true,"is_self":%t,"leader_address":"https://leader.test:8200"}`, state != "standby" && state != "orphan")
		}
	}))
	t.Cleanup(server.Close)
	return formatProcess(server)
}

func TestSurveyStatesOnlyWhatItSaw(t *testing.T) {
	var group sync.WaitGroup // The cases without a leader wait for their second check.
	defer group.Wait()
	for states, want := range map[string]struct {
		logins         Logins
		outage, advice string
	}{
		"active standby standby":         {LoginsWorking, "", ""},
		"active standby sealed":          {LoginsWorking, "", "sealed on m3"},
		"standby absent absent":          {LoginsWorking, "", ""},
		"electing absent absent":         {LoginsWorking, "", ""},
		"active standby empty":           {LoginsWorking, "", "Never initialize"},
		"no-leader sealed sealed":        {LoginsFailing, "StarVault is sealed on 2 of 3 nodes", "sealed on m2, m3"},
		"no-leader no-leader sealed":     {LoginsFailing, "StarVault has no leader", "m1, m2 saw no leader"},
		"orphan sealed unreachable":      {LoginsFailing, "sealed on 1 of 3 nodes", "state on m3 is unknown"},
		"stopped stopped stopped":        {LoginsFailing, "not running on 3 of 3 nodes", "systemctl start"},
		"audit standby standby":          {LoginsFailing, "audit log is unwritable", "On m1"},
		"sealed unreachable unreachable": {LoginsUnknown, "", "state on m2 is unknown"},
		"absent unreachable unreachable": {"", "", ""},
	} {
		nodes := replayCluster{}
		for i, state := range strings.Fields(states) {
			switch name := fmt.Sprint("m", i+1); state {
			case "unreachable":
			case "absent":
				nodes[name] = ""
			case "stopped":
				nodes[name] = "unit=starvault.service\n"
			default:
				nodes[name] = replayState(t, state)
			}
		}
		group.Go(func() {
			cluster := Survey(t.Context(), nodes, []string{"m1", "m2", "m3"}, Settings{}, 0)
			pr := msg.New("en")
			outage, advice := pr.S(cluster.ExplainOutage()), pr.T("starvault.list", "items", cluster.Advise())
			matches := func(got, want string) bool { return strings.Contains(got, want) && (got == "") == (want == "") }
			if cluster.Logins != want.logins || !matches(outage, want.outage) || !matches(advice, want.advice) {
				t.Errorf("%s: logins %q, outage %q, advice %q", states, cluster.Logins, outage, advice)
			}
		})
	}
}

func TestSurveyWaitsForFollowersAfterASlowElection(t *testing.T) {
	const election = int32(2 * followTime / pollInterval)
	nodes := replayCluster{"m1": replayAfterElection(t, "active", election), "m2": replayAfterElection(t, "standby", election+2)}
	synctest.Test(t, func(t *testing.T) {
		cluster := Survey(t.Context(), nodes, []string{"m1", "m2"}, Settings{}, ElectionTime)
		if len(cluster.NodesIn(Active, Standby)) != len(nodes) {
			t.Errorf("got %+v, want a leader and a standby", cluster.Servers)
		}
	})
}
