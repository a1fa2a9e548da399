package planecheck_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/etcdops"
	cp "github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/controlplane/planecheck"
	"github.com/novatui/novatui/etcdops/diagnosis"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
)

func TestChainsAndSymptoms(t *testing.T) {
	for want, cause := range map[string]func(scene){
		"file-missing, apiserver-down (symptom of file-missing), scheduler-down (symptom of apiserver-down)": func(s scene) {
			s.stop(cp.APIServer, "error creating storage factory: context deadline exceeded")
			s.stop(cp.Scheduler)
			s.removeFile("sa.pub")
		},
		"apiserver-down (symptom of )": func(s scene) { s.stop(cp.APIServer, "Error: something new") },
		"apiserver-down":               func(s scene) { s.stop(cp.APIServer, `Error: invalid CIDR for --service-cluster-ip-range`) },
	} {
		s := newScene(t)
		cause(s)
		var got []string
		for _, c := range diagnosis.Diagnose(*s.Facts).Causes {
			if c.Symptom {
				c.ID += " (symptom of " + c.ExplainedBy.ID + ")"
			}
			got = append(got, c.ID)
		}
		if strings.Join(got, ", ") != want {
			t.Errorf("got %q, want %s", got, want)
		}
	}
}

// loseData leaves the member's data directory empty, in a cluster that is known to have formed.
func (s scene) loseData() {
	s.host.Data, s.host.WAL, s.host.Asides = nodeops.DirFacts{Path: "/var/lib/etcd", Exists: true, Empty: true}, nodeops.DirFacts{}, []string{"/var/lib/etcd.old"}
}

func listRoots(v etcdops.Verdict) string {
	var ids []string
	for _, c := range v.Causes {
		if c.IsRoot() {
			ids = append(ids, c.ID)
		}
	}
	return strings.Join(ids, " ")
}

func TestUnmountedDataKeepsItsCommandsAndRecommendation(t *testing.T) {
	s := newScene(t)
	s.stopAll()
	s.loseData()
	s.setFlag(cp.Etcd, "data-dir", cp.Flag{Name: "data-dir", Value: "/var/lib/etcd-new"})
	s.host.Env.Path = s.manifest(cp.Etcd).Path
	s.host.Env.Volume = etcdconf.DataVolume{DataDir: "/var/lib/etcd-new", MountPath: "/var/lib/etcd", HostPath: "/var/lib/etcd", Unmounted: true}
	v := diagnosis.Diagnose(*s.Facts)
	if listRoots(v) != "data-dir-not-mounted" || strings.Count(listCommands(v), "--data-dir=") != 1 ||
		v.Recommended.Why.ID != "diagnosis.rec.mount" || v.Kubernetes.Nodes[0].BrokenLayer != etcdops.LayerManifest {
		t.Errorf("got %s, recommended %+v, with\n%s", listRoots(v), v.Recommended, listCommands(v))
	}
}

// Only a recent edit speaks for a wrong flag, and against a member that has lost its restored data.
func TestDataDirBesideTheData(t *testing.T) {
	for age, blamed := range map[time.Duration]bool{time.Minute: true, 48 * time.Hour: false} {
		s := newScene(t)
		s.stopAll()
		s.loseData()
		s.setFlag(cp.Etcd, "data-dir", cp.Flag{Name: "data-dir", Value: "/var/lib/etcd/new"})
		edit := etcdops.FileChange{Path: s.manifest(cp.Etcd).Path, Time: now.Add(-age)}
		s.Files = []cp.File{{Path: "/var/lib/etcd/member", State: cp.FileDirectory}, {Path: edit.Path, State: cp.FilePresent, Changed: edit.Time}}
		v := diagnosis.Diagnose(*s.Facts)
		if (listRoots(v) == "data-dir-wrong") != blamed || v.Kubernetes.Nodes[0].LastChange != edit {
			t.Errorf("edited %s ago: %s, last change %+v", age, listRoots(v), v.Kubernetes.Nodes[0].LastChange)
		}
	}
}

// A member that is asked at a wrong address seems down, but a read through the API server needs its quorum.
func TestReadOverrulesLostQuorum(t *testing.T) {
	for reads, want := range map[bool]etcdops.ClusterState{true: etcdops.ClusterUnknown, false: etcdops.ClusterQuorumLost} {
		s := newScene(t)
		s.setFlag(cp.Etcd, "advertise-client-urls", cp.Flag{Name: "advertise-client-urls", Value: "https://10.78.0.11:2397"})
		s.host.Endpoint, s.MembersFrom = nodeops.EndpointFacts{Asked: true}, "env"
		if !reads {
			s.stop(cp.APIServer)
		}
		if v := diagnosis.Diagnose(*s.Facts); v.State != want || listRoots(v) != "endpoint-wrong" {
			t.Errorf("reads %t: %s, because of %s", reads, v.State, listRoots(v))
		}
	}
}

func TestMissingImageExplainsTheLostQuorum(t *testing.T) {
	s := newScene(t)
	s.stopAll()
	s.Members = append(s.Members, nodeops.Member{ID: "a2", Name: "kube2", Node: "kube2"})
	s.host.Service = nodeops.ServiceFacts{Name: s.host.Service.Name, State: nodeops.ServiceStarting}
	s.Details.WithoutImage = []string{cp.Etcd}
	other := *s.host
	other.Node, other.Host.Hostname = "kube2", "kube2"
	s.Nodes = append(s.Nodes, other)
	causes := diagnosis.Diagnose(*s.Facts).CausesOn("")
	if len(causes) != 1 || causes[0].ID != "quorum-lost" || causes[0].ExplainedBy.ID != "image-missing" {
		t.Fatalf("got %+v", causes)
	}
	if do := causes[0].Do; len(do) > 0 && do[len(do)-1].ID == "diagnosis.do.bring-back-majority" {
		t.Errorf("general advice stands before the fix: %v", do)
	}
}

func TestLeaderOlderThanItsAPIServerIsNoProofOfDeploys(t *testing.T) {
	for _, c := range []struct {
		server, scheduler int64
		want              etcdops.Claim
	}{{70, 900, etcdops.ClaimUnknown}, {70, 72, etcdops.ClaimWorking}, {110, 900, etcdops.ClaimWorking}} {
		s := newScene(t)
		for i, component := range s.Components {
			if s.Components[i].AgeSeconds = c.server; component.Name == cp.Scheduler {
				s.Components[i].AgeSeconds = c.scheduler
			}
		}
		if k := diagnosis.Diagnose(*s.Facts).Kubernetes; k.Deploys != c.want || k.State != etcdops.KubernetesWorking {
			t.Errorf("%+v: deploys are %s, and Kubernetes is %s", c, k.Deploys, k.State)
		}
	}
}

func TestFixDoesNotRestartAMemberThatMustKeepRunning(t *testing.T) {
	for warning, breakIt := range map[string]func(scene){
		"plane.guard.needed": func(s scene) {
			s.copyEtcdManifest()
			s.Members = append(s.Members, nodeops.Member{ID: "a2", Name: "kube2"})
			s.host.Endpoint.Healthy, s.host.Endpoint.LeaderID = false, ""
		},
		"plane.guard.keep-running": func(s scene) {
			s.removeFile("etcd/peer.key")
			s.removeFile("etcd/ca.key")
			s.HasCAKey = false
			s.loseData()
		},
	} {
		s := newScene(t)
		breakIt(s)
		v := diagnosis.Diagnose(*s.Facts)
		warns := func(c etcdops.Cause) bool { return len(c.Do) > 0 && c.Do[0].ID == warning && len(c.Commands) == 0 }
		if !slices.ContainsFunc(v.Causes, warns) {
			t.Errorf("no %s in %+v", warning, v.Causes)
		}
	}
}

func TestKubeletIsNotStartedOverAnotherHistory(t *testing.T) {
	s := newScene(t)
	s.failKubelet()
	commands := planecheck.Check(*s.Facts, etcdops.Verdict{}, "kube1").Causes[0].Commands
	if len(commands) == 0 || !strings.HasPrefix(commands[0].Line, "mv -n /etc/kubernetes/manifests/etcd.yaml ") {
		t.Errorf("got %+v", commands)
	}
}

func TestSecondManifestStaysWhileAHungMemberHasTheOnlyFiles(t *testing.T) {
	s := newScene(t)
	s.copyEtcdManifest()
	s.loseData()
	s.host.Endpoint = nodeops.EndpointFacts{Asked: true, Error: "no response within 2s"}
	causes := diagnosis.Diagnose(*s.Facts).Causes
	if !slices.ContainsFunc(causes, func(c etcdops.Cause) bool { return c.ID == "manifest-duplicate" && len(c.Commands) == 0 }) {
		t.Errorf("got %+v", causes)
	}
}
