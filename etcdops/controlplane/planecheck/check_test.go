package planecheck_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	cp "github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/controlplane/change"
	"github.com/novatui/novatui/etcdops/controlplane/planecheck"
	"github.com/novatui/novatui/etcdops/diagnosis"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/test/testkit"
)

// replay is a node that repeats what a real one printed.
type replay struct {
	remote.Conn
	out []byte
}

func (replay) Node() remote.Node { return remote.Node{Name: "kube1"} }
func (r replay) Run(context.Context, remote.Command, remote.Streams) (remote.Result, error) {
	return remote.Result{Stdout: r.out}, nil
}

func (replay) Dial(context.Context, string, string) (net.Conn, error) {
	return nil, errors.New("no network")
}

var now = time.Date(2026, 12, 26, 6, 10, 0, 0, time.UTC)

// scene is a healthy cluster of one kubeadm node, which a case then breaks.
type scene struct {
	*etcdops.Facts
	host *nodeops.NodeFacts
	*cp.Node
}

func newScene(t *testing.T) scene {
	t.Helper()
	out, err := os.ReadFile("../testdata/healthy.txt")
	if err != nil {
		t.Fatal(err)
	}
	probe, err := cp.Start(t.Context(), replay{out: out})
	if err != nil {
		t.Fatal(err)
	}
	n := probe.Node
	n.Ready, n.Read, n.Balancer = cp.Reply{Status: 200}, cp.Reply{Status: 200}, cp.Reply{URL: "https://api:6443", Status: 200}
	n.Write, n.Deploy = cp.DryRun{Kind: "ConfigMap", Reply: cp.Reply{Status: 201}}, cp.DryRun{Kind: "Pod", Reply: cp.Reply{Status: 201}}
	peer, client := "https://10.78.0.11:2380", "https://10.78.0.11:2379"
	pod := nodeops.ServiceFacts{Name: "static pod etcd", State: nodeops.ServiceRunning, SinceSeconds: 9000}
	f := &etcdops.Facts{
		CollectedAt: now, MembersFrom: "linearizable",
		Members: []nodeops.Member{{ID: "a1", Name: "kube1", Node: "kube1", PeerURLs: []string{peer}, ClientURLs: []string{client}}},
		Nodes: []nodeops.NodeFacts{{
			Node: "kube1", Reachable: true, Platform: nodeops.PlatformKubeadm, Service: pod, API: pod,
			Host: nodeops.HostFacts{Hostname: "kube1", Kubeadm: "/usr/bin/kubeadm"}, Running: []nodeops.ProcessFacts{{PID: 7}},
			Env: etcdconf.EnvFacts{Exists: true, Values: map[string]string{
				"ETCD_NAME": "kube1", "ETCD_INITIAL_ADVERTISE_PEER_URLS": peer, "ETCD_ADVERTISE_CLIENT_URLS": client,
				"ETCD_LISTEN_CLIENT_URLS": "https://127.0.0.1:2379," + client,
			}},
			Data: nodeops.DirFacts{Path: "/var/lib/etcd", Exists: true, HasMember: true, HasDB: true, Holders: []int{7}},
			WAL:  nodeops.DirFacts{Exists: true, HasWAL: true},
			Endpoint: nodeops.EndpointFacts{
				Asked: true, Answers: true, Healthy: true, ClusterID: "c1", MemberID: "a1", LeaderID: "a1", Revision: 9000, DBSize: 9 << 20,
			},
		}},
		ControlPlane: cp.Facts{Nodes: []cp.Node{n}, ReadAt: now, Leases: []cp.Lease{
			{Name: cp.ControllerManager, Host: "kube1", Renewed: now.Add(-time.Second)},
			{Name: cp.Scheduler, Host: "kube1", Renewed: now.Add(-time.Second)},
		}},
	}
	f.Nodes[0].Endpoint.Kubernetes.UID, f.Nodes[0].Endpoint.Kubernetes.Created = "5f0c", now.Add(-1000*time.Hour)
	return scene{f, &f.Nodes[0], &f.ControlPlane.Nodes[0]}
}

// stop ends a component's process, after it logged the given errors.
func (s scene) stop(name string, log ...string) {
	s.Components[slices.IndexFunc(s.Components, func(c cp.Component) bool { return c.Name == name })].Running = false
	s.Details.Attempts = append(s.Details.Attempts, cp.Attempt{Component: name, Exited: true, ExitCode: 1, Log: lines(log...)})
	if name == cp.APIServer {
		s.Ready, s.Write, s.Deploy = cp.Reply{Failure: cp.FailureRefused}, cp.DryRun{}, cp.DryRun{}
		s.Read, s.Balancer.Status, s.Balancer.Failure, s.host.API.State = s.Ready, 0, cp.FailureRefused, nodeops.ServiceRetrying
	}
}

// stopAll leaves the node as after a boot on which no static pod started.
func (s scene) stopAll() {
	for _, c := range s.Components {
		s.stop(c.Name)
	}
	s.host.Endpoint, s.host.Running, s.MembersFrom = nodeops.EndpointFacts{Asked: true}, nil, "env"
	s.host.Service.State, s.host.Service.Result = nodeops.ServiceFailed, nodeops.ResultSupervisorDown
	s.ControlPlane.Leases = nil
}

func (s scene) failKubelet(log ...string) {
	s.Kubelet.Active, s.Kubelet.Sub, s.Details.KubeletLog = "activating", "auto-restart", lines(log...)
	s.stopAll()
}

func (s scene) manifest(name string) *cp.Manifest {
	return &s.Manifests[slices.IndexFunc(s.Manifests, func(m cp.Manifest) bool { return m.NamedAfter(name) })]
}

func (s scene) setFlag(name, old string, flag cp.Flag) {
	flags := s.manifest(name).Flags
	i := slices.IndexFunc(flags, func(f cp.Flag) bool { return f.Name == old })
	flag.Line = flags[i].Line
	flags[i] = flag
}

func (s scene) expire(files ...string) {
	for i, c := range s.Certs {
		if slices.Contains(files, filepath.Base(c.Path)) {
			s.Certs[i].NotAfter = now.Add(-time.Hour)
		}
	}
}

// leaveKubeadm makes the platform one on which the procedure renew leaves Kubernetes' certificates to the operator.
func (s scene) leaveKubeadm() { s.host.Platform = nodeops.PlatformSystemd }

func (s scene) remove(name string) {
	s.Manifests = slices.DeleteFunc(s.Manifests, func(m cp.Manifest) bool { return m.NamedAfter(name) })
}

func (s scene) move(name, to string) {
	c := &s.Components[slices.IndexFunc(s.Components, func(c cp.Component) bool { return c.Name == name })]
	c.Away, c.Moved = to, new(*s.manifest(name))
	s.remove(name)
	s.stop(name)
}

func (s scene) removeFile(name string) {
	s.Files = append(s.Files, cp.File{Path: "/etc/kubernetes/pki/" + name, State: cp.FileMissing, Changed: now.Add(-time.Minute)})
}

func (s scene) copyEtcdManifest() {
	s.Manifests = append(s.Manifests, cp.Manifest{Path: "/etc/kubernetes/manifests/etcd.yaml.bak", Pod: "kube-system/etcd"})
}

func lines(texts ...string) []cp.LogLine {
	var log []cp.LogLine
	for _, text := range texts {
		log = append(log, cp.LogLine{Text: text})
	}
	return log
}

const (
	allWorks   = "working writes:working deploys:working api:working"
	stillWorks = "degraded writes:working deploys:working api:working"
	noDeploys  = "degraded writes:working deploys:failing api:working"
	down       = "down writes:failing deploys:failing api:failing"
)

type verdictCase struct {
	name  string
	cause func(scene)
	// claims and found ("LAYER CAUSE…") are the verdict. command is part of its commands; empty means that there are none.
	claims, found, command string
}

var cases = []verdictCase{
	{"healthy", func(scene) {}, allWorks, "", ""},
	{"clock an hour ahead", func(s scene) {
		s.host.Host.SkewMillis, s.ControlPlane.ReadAt = time.Hour.Milliseconds(), now.Add(-time.Hour)
	}, allWorks, "", ""},
	{"different cgroup drivers, no symptom", func(s scene) { s.KubeletConfig.CgroupDriver = "systemd" }, allWorks, "", ""},
	{"only super-admin.conf expired", func(s scene) { s.expire("super-admin.conf") }, allWorks, "", ""},
	{"leases not renewed", func(s scene) { s.ControlPlane.ReadAt = now.Add(time.Minute) }, "unknown writes:unknown deploys:unknown api:working", "", ""},
	{"not probed", func(s scene) { s.ControlPlane = cp.Facts{} }, "unknown writes:unknown deploys:unknown api:unknown", "", ""},
	{"external etcd with an idle kubelet", func(s scene) {
		*s.Node = cp.Node{Name: "kube1", Kubelet: cp.Unit{Name: "kubelet.service", Active: "inactive"}}
		s.host.Platform, s.host.Service.Name, s.host.API = nodeops.PlatformSystemd, "etcd.service", nodeops.ServiceFacts{}
	}, "absent writes:unknown deploys:unknown api:unknown", "", ""},
	{"port forwarding forbidden", func(s scene) {
		s.Ready = cp.Reply{Failure: cp.FailureTunnel}
		s.Read, s.Balancer, s.Write, s.Deploy = s.Ready, s.Ready, cp.DryRun{}, cp.DryRun{}
	}, "working writes:unknown deploys:unknown api:unknown", "", ""},

	{"kubelet stopped while it started", func(s scene) { s.Kubelet.Active = "failed" }, stillWorks, "kubelet kubelet-down", "systemctl start kubelet"},
	{"kubelet stopped, pods run", func(s scene) { s.Kubelet.Active = "inactive" }, stillWorks, "kubelet kubelet-down", "systemctl start kubelet"},
	{"kubelet disabled", func(s scene) { s.stopAll(); s.Kubelet.Active, s.Kubelet.File = "inactive", "disabled" },
		down, "kubelet kubelet-down", "systemctl enable --now kubelet"},
	{"containerd stopped", func(s scene) { s.failKubelet(); s.Runtime.Active, s.Runtime.File = "inactive", "enabled" },
		down, "runtime runtime-down", "systemctl start containerd"},
	{"swap", func(s scene) {
		s.failKubelet(`"command failed" err="failed to run Kubelet: running with swap on is not supported, please disable swap"`)
		s.Details.Swap = []string{"/swap.img"}
	}, down, "kubelet swap-on", "swapoff -a"},
	{"sandbox loop", func(s scene) {
		s.KubeletConfig.CgroupDriver = "systemd"
		s.stop(cp.APIServer)
		s.Details.Attempts[0] = cp.Attempt{Component: cp.APIServer, Exited: true, ExitCode: 137, Restarts: 9, Sandboxes: 2}
	}, down, "runtime cgroup-driver-mismatch", "SystemdCgroup = true"},
	{"runc rejects the cgroup path", func(s scene) {
		s.stopAll()
		s.SystemdCgroup = "true"
		s.Details.KubeletLog = lines(`"CreatePodSandbox for pod failed" err="runc create failed: expected cgroupsPath to be of format \"slice:prefix:name\"" pod="kube-system/kube-apiserver-kube1"`)
	}, down, "runtime cgroup-driver-mismatch", "SystemdCgroup = false"},
	{"no sandbox", func(s scene) {
		s.stopAll()
		s.Details.KubeletLog = lines(`"CreatePodSandbox for pod failed" err="open /etc/resolv.conf: no such file or directory" pod="kube-system/kube-scheduler-kube1"`)
	}, down, "runtime runtime-down", ""},
	{"CRI disabled", func(s scene) {
		s.failKubelet(`"command failed" err="failed to run Kubelet: rpc error: code = Unimplemented desc = unknown service runtime.v1.RuntimeService"`)
		s.Details.CRIDisabled = true
	}, down, "runtime runtime-down", "disabled_plugins"},
	{"removed flag of the kubelet", func(s scene) {
		s.failKubelet(`"command failed" err="failed to parse kubelet flag: unknown flag: --network-plugin"`)
		s.addFlag(cp.Kubelet, change.FromError, "--network-plugin=cni")
	}, down, "kubelet unknown-flag", planFix},
	{"kubelet certificate", func(s scene) { s.failKubelet(); s.expire("kubelet.conf"); s.leaveKubeadm() },
		down, "certificates kubelet-cert-expired", "--client-name system:node:kube1"},

	{"unknown flag", func(s scene) {
		s.setFlag(cp.APIServer, "authorization-mode", cp.Flag{Name: "rbac"})
		s.stop(cp.APIServer, "Error: unknown flag: --rbac")
	}, down, "manifest unknown-flag", ""},
	{"removed flag", func(s scene) {
		s.setFlag(cp.ControllerManager, "cluster-name", cp.Flag{Name: "pod-eviction-timeout"})
		s.stop(cp.ControllerManager, "Error: unknown flag: --pod-eviction-timeout")
		s.addFlag(cp.ControllerManager, change.FromError, "--pod-eviction-timeout=5m")
	}, noDeploys, "manifest unknown-flag", planFix},
	{"broken YAML after an unknown flag", func(s scene) {
		*s.manifest(cp.APIServer) = cp.Manifest{Path: s.manifest(cp.APIServer).Path, Error: "yaml: line 16", Line: 17, Indent: 4}
		s.stop(cp.APIServer, "Error: unknown flag: --authorisation-mode")
	}, down, "manifest manifest-invalid", "17s/^[[:space:]]*/    /"},
	{"pod that the kubelet rejects", func(s scene) {
		s.stop(cp.Scheduler)
		s.Details.KubeletLog = lines(`"Could not process manifest file" err="invalid pod" path="/etc/kubernetes/manifests/kube-scheduler.yaml"`)
	}, noDeploys, "manifest manifest-invalid", ""},
	{"manifest moved", func(s scene) { s.move(cp.Scheduler, "/root/s.yaml") },
		noDeploys, "manifest manifest-missing", "mv -n /root/s.yaml /etc/kubernetes/manifests/kube-scheduler.yaml"},
	{"manifest moved one directory up", func(s scene) { s.move(cp.Scheduler, "/etc/kubernetes/kube-scheduler.yaml") },
		noDeploys, "manifest manifest-missing", "mv -n /etc/kubernetes/kube-scheduler.yaml"},
	{"manifest that may be a backup", func(s scene) { s.move(cp.Scheduler, "/root/kube-scheduler.yaml") },
		noDeploys, "manifest manifest-missing", "novatui plan fix-cause"},
	{"manifest from before the encryption", func(s scene) {
		s.move(cp.APIServer, "/etc/kubernetes/kube-apiserver.yaml")
		s.ControlPlane.Keys = []string{"key1"}
	}, down, "manifest manifest-missing", ""},
	{"manifest deleted", func(s scene) { s.remove(cp.Scheduler); s.stop(cp.Scheduler) },
		noDeploys, "manifest manifest-missing", "kubeadm init phase control-plane scheduler --config"},
	{"copy of a manifest", scene.copyEtcdManifest, stillWorks, "manifest manifest-duplicate", "mv -n /etc/kubernetes/manifests/etcd.yaml.bak /etc/kubernetes/etcd.yaml.bak."},
	{"etcd runs from the copy", func(s scene) { s.copyEtcdManifest(); s.host.Data.Holders = nil }, stillWorks, "manifest manifest-duplicate", ""},

	{"admin.conf expired", func(s scene) {
		s.expire("admin.conf")
		s.leaveKubeadm()
		s.Ready.Status, s.Read.Status, s.host.Readyz.OK = 401, 401, true
		s.Write, s.Deploy = cp.DryRun{}, cp.DryRun{}
	},
		"degraded writes:unknown deploys:unknown api:failing", "certificates kube-cert-expired", "for c in admin.conf;"},
	{"expired without the CA's key", func(s scene) { s.expire("front-proxy-client.crt"); s.HasFrontProxyKey = false }, stillWorks, "certificates kube-cert-expired", ""},
	{"wrong etcd endpoint", func(s scene) {
		s.setFlag(cp.APIServer, "etcd-servers", cp.Flag{Name: "etcd-servers", Value: "https://127.0.0.1:2739"})
		s.stop(cp.APIServer)
		s.Details.EtcdDials = []cp.Reply{{Failure: cp.FailureRefused}}
	}, down, "apiserver apiserver-etcd-endpoint", "--etcd-servers=https://10.78.0.11:2379"},
	{"back-off after etcd was away", func(s scene) { s.stop(cp.APIServer, "error creating storage factory: context deadline exceeded") },
		down, "apiserver apiserver-down", "systemctl restart kubelet"},
	{"exits by itself", func(s scene) {
		s.stop(cp.APIServer, "error creating storage factory: context deadline exceeded")
		s.Details.Now, s.Details.Attempts[0].Created, s.Details.Attempts[0].ExitCode = now, now.Add(-time.Minute), 255
	}, down, "apiserver apiserver-down", ""},
	{"killed again and again", func(s scene) {
		s.stop(cp.APIServer)
		s.Details.Now = now
		s.Details.Attempts[0] = cp.Attempt{Component: cp.APIServer, Exited: true, ExitCode: 137, Restarts: 6, Created: now.Add(-time.Minute)}
	}, down, "apiserver apiserver-down", ""},
	{"anonymous probes", func(s scene) {
		s.setFlag(cp.APIServer, "allow-privileged", cp.Flag{Name: "anonymous-auth", Value: "false"})
	},
		stillWorks, "manifest probe-denied", ""},
	{"crash beside a certificate that cannot cause it", func(s scene) {
		s.expire("front-proxy-client.crt")
		s.HasFrontProxyKey = false
		s.stop(cp.APIServer, `Error: invalid CIDR for --service-cluster-ip-range`)
	}, down, "certificates kube-cert-expired apiserver-down", ""},
	{"image", func(s scene) { s.stop(cp.Scheduler); s.Details.WithoutImage = []string{cp.Scheduler} }, noDeploys, "manifest image-missing", ""},
	{"image of etcd", func(s scene) { s.stopAll(); s.Details.WithoutImage = []string{cp.Etcd} }, down, "manifest image-missing", ""},
	{"missing key", func(s scene) { s.stop(cp.APIServer); s.removeFile("sa.pub") }, down, "certificates file-missing", ""},
	{"missing key, not restarted yet", func(s scene) { s.removeFile("sa.pub") }, stillWorks, "certificates file-missing", ""},
	{"new leader", func(s scene) { s.ControlPlane.Leases[0].Acquired = now.Add(-5 * time.Second) }, "working writes:working deploys:unknown api:working", "", ""},
	{"no dry run", func(s scene) { s.Write, s.Deploy = cp.DryRun{}, cp.DryRun{} }, "working writes:unknown deploys:unknown api:working", "", ""},
	{"write refused", func(s scene) { s.Write.Reply, s.Deploy = cp.Reply{Status: 500, Text: "no"}, cp.DryRun{} },
		"degraded writes:failing deploys:unknown api:working", " write-refused", ""},
	{"write denied by a quota", func(s scene) {
		s.Write.Reply, s.Deploy = cp.Reply{Status: 403, Text: "forbidden: exceeded quota: none"}, cp.DryRun{}
	}, "working writes:unknown deploys:unknown api:working", "", ""},
	{"admission is not ready", func(s scene) {
		s.Write.Reply, s.Deploy = cp.Reply{Status: 403, Text: "forbidden: not yet ready to handle request"}, cp.DryRun{}
	}, "degraded writes:failing deploys:unknown api:working", " write-refused", ""},
	{"policy is broken", func(s scene) {
		s.Write.Reply, s.Deploy = cp.Reply{Status: 422, Text: "with binding 'b' denied request: failed to configure binding"}, cp.DryRun{}
	}, "degraded writes:failing deploys:unknown api:working", " write-refused", ""},
	{"write denied by a webhook that calls it an error", func(s scene) {
		s.Write.Reply, s.Deploy = cp.Reply{Status: 500, Text: `admission webhook "a" denied the request`}, cp.DryRun{}
	}, "working writes:unknown deploys:unknown api:working", "", ""},
	{"expired copy of admin.conf", func(s scene) { s.addHomeConfig("") }, "working writes:working deploys:working api:working", "", ""},
	{"write hangs", func(s scene) { s.Write.Reply, s.Deploy = cp.Reply{Failure: cp.FailureTimeout}, cp.DryRun{} },
		"unknown writes:unknown deploys:unknown api:working", " write-refused", ""},
	{"pod denied by a policy", func(s scene) { s.Deploy.Reply = cp.Reply{Status: 403, Text: "no"} }, "working writes:working deploys:unknown api:working", "", ""},
	{"encryption key", func(s scene) { s.ControlPlane.Keys = []string{"key1"} }, stillWorks, "apiserver encryption-key-missing", ""},
	{"encryption key, by the log", func(s scene) {
		s.Ready.Status = 500
		s.Details.Attempts = []cp.Attempt{{Component: cp.APIServer, Log: lines(`cacher (secrets): failed to list *core.Secret: unable to transform key "/registry/secrets/shop/db": invalid padding on input`)}}
	}, stillWorks, "apiserver encryption-key-missing", ""},
}

func listCommands(v etcdops.Verdict) string {
	var script string
	for _, c := range v.Causes {
		for _, command := range c.Commands {
			script += command.Line + "\n"
		}
	}
	return script
}

func TestLowestBrokenLayer(t *testing.T) { checkVerdicts(t, cases) }

func checkVerdicts(t *testing.T, cases []verdictCase) {
	t.Helper()
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			s := newScene(t)
			c.cause(s)
			v := diagnosis.Diagnose(*s.Facts)
			k, found := v.Kubernetes, string(v.Kubernetes.Nodes[0].BrokenLayer)
			for _, cause := range v.Causes {
				if cause.ID != "clock-skew" && cause.IsRoot() {
					found += " " + cause.ID
				}
			}
			if claims := fmt.Sprintf("%s writes:%s deploys:%s api:%s", k.State, k.Writes, k.Deploys, k.Nodes[0].API); claims != c.claims || found != c.found {
				t.Errorf("got  %s; %s\nwant %s; %s", claims, found, c.claims, c.found)
			}
			script := listCommands(v)
			if !strings.Contains(script, c.command) || c.command == "" && script != "" {
				t.Errorf("commands:\n%swant %q", script, c.command)
			}
			if out, err := exec.Command("sh", "-n", "-c", script).CombinedOutput(); err != nil {
				t.Errorf("%s%s", script, out)
			}
			if fixes := v.Recommended.Procedure == nodeops.ProcedureFixCause; fixes != (c.found != "") {
				t.Errorf("recommended %s", v.Recommended.Procedure)
			}
			checkTexts(t, v)
		})
	}
}

func checkTexts(t *testing.T, v etcdops.Verdict) {
	t.Helper()
	head := msg.New("en").S(v.Headline)
	if strings.Contains(head, "Writes work") != (v.Kubernetes.Writes == etcdops.ClaimWorking) ||
		v.Quorum.Holds && strings.HasPrefix(head, "Kubernetes is down") != (v.Kubernetes.State == etcdops.KubernetesDown) {
		t.Errorf("the headline %q does not follow from %+v", head, v.Kubernetes)
	}
	texts := []msg.Msg{v.Headline, v.Second, v.Recommended.Why}
	for _, c := range v.Causes {
		texts = slices.Concat(texts, []msg.Msg{c.Title, c.Why}, c.Do, c.DoNot)
	}
	for _, lang := range msg.Languages {
		for _, m := range texts {
			if text := msg.New(lang).S(m); strings.Contains(text, "<no value>") || !m.Zero() && !msg.Known(m.ID) {
				t.Errorf("%s: %s reads %q", lang, m.ID, text)
			}
		}
	}
}

// A lease outlives its holder's way to the API by some seconds.
func TestLeaderWithoutItsAPIServerIsNoProofOfDeploys(t *testing.T) {
	s := newScene(t)
	other, host := *s.Node, *s.host
	other.Name, other.Components, host.Node, host.Host.Hostname = "kube2", slices.Clone(other.Components), "kube2", "kube2"
	s.stop(cp.APIServer)
	s.ControlPlane.Nodes, s.Nodes = append(s.ControlPlane.Nodes, other), append(s.Nodes, host)
	k := planecheck.Check(*s.Facts, etcdops.Verdict{State: etcdops.ClusterHealthy}).Kubernetes
	if k.Writes != etcdops.ClaimWorking || k.Deploys != etcdops.ClaimUnknown || k.Nodes[0].Layers[etcdops.LayerScheduler] != etcdops.ClaimUnknown {
		t.Errorf("got %+v", k)
	}
}

func TestExpiredCopyOfAdminConfIsReplaced(t *testing.T) {
	s := newScene(t)
	s.addHomeConfig("")
	root := t.TempDir()
	admin, home := root+"/kubernetes/admin.conf", root+"/.kube/config"
	for i, c := range s.Certs {
		s.Certs[i].Path = cmp.Or(map[string]string{"admin.conf": admin, "config": home}[filepath.Base(c.Path)], c.Path)
	}
	for _, file := range []string{admin, home} {
		testkit.Must(t, os.Mkdir(filepath.Dir(file), 0o700), os.WriteFile(file, []byte(file), 0o600))
	}
	warnings := planecheck.Check(*s.Facts, etcdops.Verdict{State: etcdops.ClusterHealthy}).Risks.ListWarnings()
	if len(warnings) != 1 {
		t.Fatalf("got %v", warnings)
	}
	script := fmt.Sprint(warnings[0].Args["line"], " && cat ", home, " ", home, ".novatui-*")
	if got, err := exec.CommandContext(t.Context(), "sh", "-c", script).CombinedOutput(); string(got) != admin+home { //nolint:gosec // It is under test.
		t.Errorf("%s: %s, %v", script, got, err)
	}
}

// Nothing was compared in the sample, which has no keys.
func TestUnreadCredentialsAreNotCalledOK(t *testing.T) {
	if got := diagnosis.Diagnose(*newScene(t).Facts).Kubernetes.Nodes[0].Layers[etcdops.LayerCertificates]; got != etcdops.ClaimUnknown {
		t.Errorf("certificates: %s", got)
	}
}

// A kubelet that is started beside an empty data directory would found a new cluster.
func TestEtcdWithoutDataStaysDown(t *testing.T) {
	s := newScene(t)
	s.stopAll()
	s.Kubelet.Active, s.Kubelet.File = "inactive", "enabled"
	s.loseData()
	want := "mv -n /etc/kubernetes/manifests/etcd.yaml /etc/kubernetes/etcd.yaml\nsystemctl start kubelet\n"
	if got := listCommands(diagnosis.Diagnose(*s.Facts)); got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
}

// Kubernetes is down while etcd starts, which is no reason to look above etcd.
func TestStartingEtcdIsNotBlamedOnKubernetes(t *testing.T) {
	s := newScene(t)
	s.stopAll()
	s.host.Service = nodeops.ServiceFacts{Name: s.host.Service.Name, State: nodeops.ServiceStarting}
	if r := diagnosis.Diagnose(*s.Facts).Recommended; strings.HasPrefix(r.Why.ID, "plane.") {
		t.Errorf("recommended %+v", r)
	}
}

func TestUnseenMembersAreNotToBeRemoved(t *testing.T) {
	s := newScene(t)
	s.Members = append(s.Members, nodeops.Member{ID: "a2", Name: "kube2"}, nodeops.Member{ID: "a3", Name: "kube3"})
	if why := msg.New("en").S(diagnosis.Diagnose(*s.Facts).Recommended.Why); !strings.Contains(why, "Specify all cluster nodes") {
		t.Errorf("recommended: %s", why)
	}
	s.stop(cp.APIServer)
	if k := diagnosis.Diagnose(*s.Facts).Kubernetes; k.State != etcdops.KubernetesDegraded || k.Writes == etcdops.ClaimFailing {
		t.Errorf("one API server of three is down: %+v", k)
	}
}

// The printed command repairs a real file, and keeps the old one outside the manifest directory.
func TestEditKeepsTheOldManifest(t *testing.T) {
	const good = "apiVersion: v1\nkind: Pod\nmetadata: {name: kube-scheduler}\nspec:\n  containers:\n  - command:\n    - --a=1\n    - --b=2\n    - --c=3\n"
	bad := strings.Replace(good, "    - --b", "   - --b", 1)
	s := newScene(t)
	s.host.Root = filepath.Join(t.TempDir(), "it's a node")
	file := s.host.Root + "/etc/kubernetes/manifests/kube-scheduler.yaml"
	if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o700), os.WriteFile(file, []byte(bad), 0o600)); err != nil {
		t.Fatal(err)
	}
	*s.manifest(cp.Scheduler) = cp.ParseManifest(file, []byte(bad))
	edit := diagnosis.Diagnose(*s.Facts).Causes[0].Commands[0].Line
	if out, err := exec.Command("sh", "-ec", edit).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	fixed, _ := os.ReadFile(file)
	kept, _ := os.ReadFile(s.host.Root + "/etc/kubernetes/kube-scheduler.yaml.novatui-20261226-061000")
	if entries, _ := os.ReadDir(filepath.Dir(file)); string(fixed) != good || string(kept) != bad || len(entries) != 1 {
		t.Errorf("fixed:\n%skept:\n%sfiles: %v", fixed, kept, entries)
	}
}
