package planecheck_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	cp "github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/diagnosis"
	"github.com/novatui/novatui/etcdops/nodeops"
)

func readFirstAdvice(v etcdops.Verdict) string {
	if len(v.Causes) == 0 || len(v.Causes[0].Do) == 0 {
		return ""
	}
	return msg.New("en").S(v.Causes[0].Do[0])
}

func (s scene) misindentEtcd() {
	*s.manifest(cp.Etcd) = cp.Manifest{Path: s.manifest(cp.Etcd).Path, Error: "yaml: line 16", Line: 17, Indent: 4}
}

// Whatever keeps etcd from starting is also all that keeps it from founding an empty cluster.
func TestNoFixStartsEtcdWithoutData(t *testing.T) {
	for name, fault := range map[string]func(scene){
		"indentation": scene.misindentEtcd,
		"image":       func(s scene) { s.Details.WithoutImage = []string{cp.Etcd} },
		"file":        func(s scene) { s.removeFile("etcd/peer.key") },
		"flag": func(s scene) {
			s.setFlag(cp.Etcd, "peer-key-file", cp.Flag{Name: "peer-key-fil"})
			s.Details.Attempts = append(s.Details.Attempts, cp.Attempt{Component: cp.Etcd, Exited: true, Log: lines("flag provided but not defined: -peer-key-fil")})
		},
	} {
		const warning = "First move etcd's manifest"
		s := newScene(t)
		s.stopAll()
		fault(s)
		if advice := readFirstAdvice(diagnosis.Diagnose(*s.Facts)); strings.Contains(advice, warning) {
			t.Errorf("%s, with data: %s", name, advice)
		}
		s.loseData()
		v := diagnosis.Diagnose(*s.Facts)
		if !strings.Contains(readFirstAdvice(v), warning) || listCommands(v) != "" {
			t.Errorf("%s, without data: %s\n%s", name, readFirstAdvice(v), listCommands(v))
		}
		checkTexts(t, v)
	}
}

func TestNoEditRestartsTheLastMemberThatResponds(t *testing.T) {
	s := newScene(t)
	s.Members = append(s.Members, nodeops.Member{ID: "a2", Name: "kube2"}, nodeops.Member{ID: "a3", Name: "kube3"})
	s.host.Endpoint.Healthy, s.host.Endpoint.LeaderID, s.MembersFrom = false, "", "env"
	s.misindentEtcd()
	if v := diagnosis.Diagnose(*s.Facts); !strings.Contains(readFirstAdvice(v), "cannot spare") || listCommands(v) != "" {
		t.Errorf("%s\n%s", readFirstAdvice(v), listCommands(v))
	}
}

func TestBlamedKeyIsBackedUpBeforeItIsReplaced(t *testing.T) {
	const key = "/etc/kubernetes/pki/sa.key"
	s := newScene(t)
	s.Files = append(s.Files, cp.File{Path: key, State: cp.FilePresent, Credentials: &cp.Credentials{}})
	if advice := readFirstAdvice(diagnosis.Diagnose(*s.Facts)); !strings.Contains(advice, "cp -p "+key+" "+key+".novatui-") {
		t.Errorf("advice: %s", advice)
	}
}

// A kubelet without an API server would leave the old process running, on the ports of the new one.
func TestEditStopsTheOldContainer(t *testing.T) {
	t.Parallel()
	for _, isRunning := range []bool{true, false} {
		s := newScene(t)
		s.setFlag(cp.APIServer, "etcd-servers", cp.Flag{Name: "etcd-servers", Value: "https://127.0.0.1:2739"})
		s.stop(cp.APIServer, "dial tcp 127.0.0.1:2739: connect: connection refused")
		s.Components[slices.IndexFunc(s.Components, func(c cp.Component) bool { return c.Name == cp.APIServer })].Running = isRunning
		commands := listCommands(diagnosis.Diagnose(*s.Facts))
		if !strings.Contains(commands, "sed ") || strings.Contains(commands, "crictl stop") != isRunning {
			t.Errorf("running: %t\n%s", isRunning, commands)
		}
	}
}
