//go:build linux

package baseline

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	core "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/yaml"

	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/controlplane/action"
	"github.com/novatui/novatui/etcdops/controlplane/change"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
	"github.com/novatui/novatui/test/testkit"
)

const secret = "Zk9-hunter2"

// localConn runs commands on this machine.
type localConn struct{ remote.Conn }

func (localConn) Run(ctx context.Context, c remote.Command, _ remote.Streams) (remote.Result, error) {
	command := exec.CommandContext(ctx, c.Argv[0], c.Argv[1:]...) //nolint:gosec // The scripts are under test.
	command.Stdin = strings.NewReader(c.Stdin)
	out, err := command.Output()
	if failed, ok := errors.AsType[*exec.ExitError](err); ok {
		err = fmt.Errorf("%w: %s", err, failed.Stderr)
	}
	return remote.Result{Stdout: out}, err
}

// testNode is a directory with the manifests of a real node.
type testNode struct {
	*testing.T
	root      string
	manifests map[string]string
}

func newTestNode(t *testing.T) testNode {
	t.Helper()
	out, err := os.ReadFile("../testdata/healthy.txt")
	sections, splitErr := controlplane.SplitSections(out)
	testkit.Must(t, err, splitErr)
	n := testNode{t, t.TempDir(), map[string]string{}}
	for _, s := range sections {
		if content, _ := s.DecodeFile(); s.Name == "manifest" {
			n.manifests[strings.TrimSuffix(filepath.Base(s.Arg), ".yaml")] = string(content)
			n.write(s.Arg, string(content))
		}
	}
	return n
}

func (n testNode) write(file, text string) {
	testkit.Must(n, os.MkdirAll(filepath.Dir(n.root+file), 0o700), os.WriteFile(n.root+file, []byte(text), 0o600))
}

func (n testNode) read(file string) string {
	content, err := os.ReadFile(n.root + file)
	testkit.Must(n, err)
	return string(content)
}

func locateManifest(name string) string { return "/etc/kubernetes/manifests/" + name + ".yaml" }

// survey reads the node as if its programs had run for a minute, with the files as they are.
func (n testNode) survey(details controlplane.Details) *Survey {
	plane := controlplane.Node{Kubelet: controlplane.Unit{Name: "absent.service"}, Components: []controlplane.Component{{}}, Details: details}
	s, err := Read(n.Context(), localConn{}, Node{Host: nodeops.NodeFacts{Root: n.root}, Plane: plane})
	testkit.Must(n, err)
	for _, name := range append(controlplane.StaticPods(), controlplane.Kubelet) {
		s.started[name] = s.now
	}
	s.now = s.now.Add(time.Minute)
	return s
}

// undo has the real script undo all edits of a change.
func (n testNode) undo(c change.File) {
	u := action.Undoing{Basis: c.Basis, Edits: c.Edits}
	args := []string{"patch", n.TempDir(), c.Path, c.Basis.Sum, c.Basis.Reference, c.Basis.ReferenceSum, fmt.Sprint(os.Getuid()), "600"}
	_, err := localConn{}.Run(n.Context(), script.Command("fix-file.sh", remote.Change, time.Minute, c.Describe(), append(args, u.FormatPieces()...)...), remote.Streams{})
	testkit.Must(n, err)
}

// mirror returns a manifest's pod with what the kubelet and the API server add.
func mirror(t *testing.T, manifest string) MirrorPod {
	t.Helper()
	pod := decodePod(t, manifest)
	pod.Name, pod.UID, pod.Spec.NodeName, pod.Annotations = pod.Name+"-kube1", "5f", "kube1", map[string]string{"kubernetes.io/config.hash": "ab"}
	pod.Spec.DNSPolicy, pod.Spec.RestartPolicy, pod.Spec.SchedulerName = core.DNSClusterFirst, core.RestartPolicyAlways, "default-scheduler"
	pod.Spec.TerminationGracePeriodSeconds, pod.Spec.EnableServiceLinks = new(int64(30)), new(true)
	pod.Spec.Tolerations = []core.Toleration{{Effect: core.TaintEffectNoExecute, Operator: core.TolerationOpExists}}
	c := &pod.Spec.Containers[0]
	c.TerminationMessagePath, c.TerminationMessagePolicy = core.TerminationMessagePathDefault, core.TerminationMessageReadFile
	c.LivenessProbe.SuccessThreshold, c.StartupProbe.SuccessThreshold, c.Ports[0].HostPort = 1, 1, c.Ports[0].ContainerPort
	return MirrorPod{pod: pod}
}

func decodePod(t *testing.T, manifest string) (pod core.Pod) {
	t.Helper()
	testkit.Must(t, yaml.Unmarshal([]byte(manifest), &pod))
	return pod
}

// replaceOne replaces a random match of a pattern.
func replaceOne(r *rand.Rand, text, pattern, with string) string {
	form := regexp.MustCompile("(?m)" + pattern)
	all := form.FindAllStringIndex(text, -1)
	if len(all) == 0 {
		return text
	}
	at := all[r.IntN(len(all))]
	return text[:at[0]] + form.ReplaceAllString(text[at[0]:at[1]], with) + text[at[1]:]
}

// handEdits are a pattern and its replacement each.
var handEdits = [][2]string{
	{`^    - --.*\n`, "${0}    - --oidc-client-secret=" + secret + "\n"},
	{`^    - --.*\n`, ""},
	{`^(    - --.*)=.*\n`, "$1=other\n"},
	{`^(    - --.).(.*)\n`, "$1$2\n"},
	{`^    image: .*\n`, "    env:\n    - name: HTTPS_PROXY\n      value: http://ops:" + secret + "@proxy:3128\n    - {name: A, value: " + secret + "}\n$0"},
	{`^(    image: .*)\n`, "$1-1.1\n"},
	{`^  volumes:\n`, "$0  - name: own\n    hostPath: {path: /srv}\n"},
	{`^    - mountPath: .*\n      name: .*\n(      readOnly: true\n)?`, ""},
	{`^      periodSeconds: .*\n`, "      periodSeconds: 77\n"},
	{`^  hostNetwork: true\n`, ""},
	{`^    [a-z].*\n`, " $0"},
	{`^    - --.*\n`, "$0    # the password is " + secret + "\n"},
}

func TestUndoingAllEditsGivesThePodThatServed(t *testing.T) {
	t.Parallel()
	n := newTestNode(t)
	testkit.Must(t, n.survey(controlplane.Details{}).Record(t.Context(), localConn{}))
	bare := newTestNode(t)
	for seed := range uint64(12) {
		r, node, other := rand.New(rand.NewPCG(seed, 1)), n, Elsewhere{} //nolint:gosec // It is meant to repeat.
		if seed%2 == 1 {
			node, other.Pods = bare, map[string]MirrorPod{}
		}
		for _, name := range controlplane.StaticPods() {
			edited := node.manifests[name]
			for range 1 + r.IntN(4) {
				e := handEdits[r.IntN(len(handEdits))]
				edited = replaceOne(r, edited, e[0], e[1])
			}
			if node.write(locateManifest(name), edited); other.Pods != nil {
				other.Pods[name] = mirror(t, node.manifests[name])
			}
		}
		changes := node.survey(controlplane.Details{}).Compare(other, nil)
		if stored, _ := json.Marshal(changes); strings.Contains(string(stored), secret) {
			t.Fatalf("seed %d: the secret is in %s", seed, stored)
		}
		for _, c := range changes {
			node.undo(c)
		}
		for name, original := range node.manifests {
			if got := node.read(locateManifest(name)); !reflect.DeepEqual(decodePod(t, got).Spec, decodePod(t, original).Spec) {
				t.Fatalf("seed %d: %s became\n%s", seed, name, got)
			}
		}
	}
}

func TestTextThatMeansTheSameIsNoChange(t *testing.T) {
	t.Parallel()
	n, other := newTestNode(t), Elsewhere{Pods: map[string]MirrorPod{}}
	for name, text := range n.manifests {
		other.Pods[name] = mirror(t, text)
		n.write(locateManifest(name), "# Ours.\n"+strings.ReplaceAll(strings.Replace(text, "    imagePullPolicy: IfNotPresent\n", "", 1), "\n", "\r\n"))
	}
	if changes := n.survey(controlplane.Details{}).Compare(other, nil); len(changes) > 0 {
		t.Errorf("got %+v", changes)
	}
}

func TestFlagGoesWithItsVolumeAndTheRestKeepsItsText(t *testing.T) {
	t.Parallel()
	n, file := newTestNode(t), locateManifest(controlplane.APIServer)
	served := strings.Replace(n.manifests[controlplane.APIServer], "  volumes:\n", "  volumes:\n  # Ours.\n  - name: own\n    hostPath: {path: /srv}\n", 1)
	n.write(file, strings.NewReplacer(
		"    - kube-apiserver\n", "    - kube-apiserver\n    - --audit-policy-file=/audit/policy.yaml\n    - --profiling=false\n",
		"    volumeMounts:\n", "    volumeMounts:\n    - {name: audit, mountPath: /audit}\n",
		"status: {}\n", "  - {name: audit, hostPath: {path: /etc/audit}}\nstatus: {}\n",
	).Replace(served))
	c := n.survey(controlplane.Details{}).Compare(Elsewhere{Pods: map[string]MirrorPod{controlplane.APIServer: mirror(t, served)}}, nil)[0]
	c.Edits = slices.DeleteFunc(c.Edits, func(e change.Edit) bool { return !slices.Contains(e.Settings, "--audit-policy-file") })
	n.undo(c)
	if want := strings.Replace(served, "    - kube-apiserver\n", "    - kube-apiserver\n    - --profiling=false\n", 1); n.read(file) != want {
		t.Errorf("after undoing %+v:\n%s", c.Edits, n.read(file))
	}
}

func TestRecordHasOnlyWhatHasWorked(t *testing.T) {
	t.Parallel()
	const config = "/var/lib/kubelet/config.yaml"
	n := newTestNode(t)
	n.write(config, "maxPods: 110\n")
	n.write(locateManifest(controlplane.Etcd), "-----BEGIN PRIVATE KEY-----\n"+secret)
	testkit.Must(t, n.survey(controlplane.Details{}).Record(t.Context(), localConn{}))
	n.write(config, "maxPods: many\n")
	s := n.survey(controlplane.Details{})
	s.started[controlplane.Kubelet] = s.now.Add(-time.Hour)
	testkit.Must(t, s.Record(t.Context(), localConn{}))
	changes := s.Compare(Elsewhere{}, nil)
	if len(changes) != 1 || !changes[0].Unread || !slices.Equal(changes[0].Summarize(), []string{"- maxPods: 110", "+ maxPods: many"}) {
		t.Fatalf("got %+v", changes)
	}
	if n.undo(n.survey(controlplane.Details{}).Compare(Elsewhere{}, nil)[0]); n.read(config) != "maxPods: 110\n" {
		t.Errorf("the record has given back %q", n.read(config))
	}
	copies, _ := filepath.Glob(n.root + "/var/lib/novatui/baseline/files/*")
	for _, file := range copies {
		info, err := os.Stat(file)
		if testkit.Must(t, err); strings.Contains(n.read(strings.TrimPrefix(file, n.root)), secret) || info.Mode().Perm() != 0o600 {
			t.Errorf("%s has the key, or the mode %v", file, info.Mode())
		}
	}
}

func TestProgramThatTheRecordLacksIsNamed(t *testing.T) {
	t.Parallel()
	n := newTestNode(t)
	n.write("/var/lib/kubelet/config.yaml", "maxPods: 110\n")
	for _, want := range [][]string{{controlplane.Kubelet}, nil} {
		s := n.survey(controlplane.Details{})
		if len(want) > 0 {
			s.started[controlplane.Kubelet] = s.now
		}
		testkit.Must(t, s.Record(t.Context(), localConn{}))
		if got := n.survey(controlplane.Details{}).Describe().Unrecorded; !slices.Equal(got, want) {
			t.Errorf("unrecorded are %q, want %q", got, want)
		}
	}
}

func TestUpgradeKeepsWhatWasAddedAndLosesWhatIsRejected(t *testing.T) {
	t.Parallel()
	n, file := newTestNode(t), locateManifest(controlplane.APIServer)
	generated := n.manifests[controlplane.APIServer]
	addFlag := func(text, flag string) string {
		return strings.Replace(text, "    - kube-apiserver\n", "    - kube-apiserver\n    - "+flag+"\n", 1)
	}
	n.write("/etc/kubernetes/tmp/kubeadm-backup-manifests-2027-01-01/kube-apiserver.yaml", addFlag(strings.ReplaceAll(generated, "v1.34.3", "v1.33.4"), "--own-token="+secret))
	n.write(file, addFlag(generated, "--feature-gates=Gone=true,Kept=true"))
	failure := controlplane.Attempt{Component: controlplane.APIServer, Log: []controlplane.LogLine{{Text: `"Gone=true,Kept=true": unrecognized feature gate: Gone`}}}
	changes := n.survey(controlplane.Details{Attempts: []controlplane.Attempt{failure}}).Compare(Elsewhere{}, []string{controlplane.APIServer})
	if stored, _ := json.Marshal(changes); strings.Contains(string(stored), secret) || changes[0].Source != change.FromUpgrade {
		t.Fatalf("got %s", stored)
	}
	n.undo(changes[0])
	got := decodePod(t, n.read(file)).Spec.Containers[0]
	if !slices.Contains(got.Command, "--own-token="+secret) || !slices.Contains(got.Command, "--feature-gates=Kept=true") || !strings.HasSuffix(got.Image, "v1.34.3") {
		t.Errorf("got %s with %q", got.Image, got.Command)
	}
}

func TestRecentDropInIsSuspectOnlyWhileItsUnitFails(t *testing.T) {
	t.Parallel()
	n := newTestNode(t)
	const dropIns = "/etc/systemd/system/kubelet.service.d/"
	n.write(dropIns+"10-kubeadm.conf", "[Service]\nRestart=always\n")
	n.write(dropIns+"20-own.conf", "[Service]\nEnvironment=TOKEN="+secret+"\n")
	for _, c := range []struct {
		state string
		age   time.Duration
		want  int
	}{{"failed", time.Hour, 1}, {"failed", 25 * time.Hour, 0}, {"active", time.Hour, 0}, {"inactive", time.Hour, 0}} {
		plane := controlplane.Node{Kubelet: controlplane.Unit{Name: "kubelet.service", Active: c.state}, Components: []controlplane.Component{{}}}
		s, err := Read(n.Context(), localConn{}, Node{Host: nodeops.NodeFacts{Root: n.root}, Plane: plane})
		testkit.Must(t, err)
		s.now = s.now.Add(c.age)
		changes := s.Compare(Elsewhere{}, []string{controlplane.Kubelet})
		if stored, _ := json.Marshal(changes); len(changes) != c.want || strings.Contains(string(stored), secret) || strings.Contains(string(stored), "10-kubeadm") {
			t.Errorf("%s after %s: got %s", c.state, c.age, stored)
		}
	}
}

func TestPodThatWasOnlyAStandbyHasNotServed(t *testing.T) {
	t.Parallel()
	const name = controlplane.ControllerManager
	n := newTestNode(t)
	edited := strings.Replace(n.manifests[name], "    - "+name+"\n", "    - "+name+"\n    - --cluster-cidr=192.0.2.0/24\n", 1)
	n.write(locateManifest(name), edited)
	crash := controlplane.Attempt{Component: name, Exited: true, Restarts: 2, Log: []controlplane.LogLine{{Text: "out of range"}}}
	for _, c := range []struct {
		attempt controlplane.Attempt
		age     time.Duration
		want    int
	}{{crash, time.Hour, 1}, {crash, 25 * time.Hour, 0}, {controlplane.Attempt{Component: name}, time.Hour, 0}} {
		s, pod := n.survey(controlplane.Details{Attempts: []controlplane.Attempt{c.attempt}}), mirror(t, edited)
		pod.earlier, pod.pod.CreationTimestamp.Time, s.node.Plane.Read.Status = new(mirror(t, n.manifests[name])), s.now.Add(-c.age), 200
		if changes := s.Compare(Elsewhere{Pods: map[string]MirrorPod{name: pod}}, nil); len(changes) != c.want || c.want > 0 && changes[0].IsLast {
			t.Errorf("%+v after %s: got %+v", c.attempt, c.age, changes)
		}
	}
}

func TestIssuingConfigHasNoOtherKeys(t *testing.T) {
	t.Parallel()
	const kept = "apiServer:\n  certSANs:\n  - api.example\napiVersion: kubeadm.k8s.io/v1beta4\ncontrolPlaneEndpoint: api.example:6443\n" +
		"etcd:\n  local: {}\nkind: ClusterConfiguration\nkubernetesVersion: v1.34.3\nnetworking:\n  dnsDomain: own.local\n"
	config := core.ConfigMap{Data: map[string]string{"ClusterConfiguration": kept + "scheduler: {extraArgs: [{name: a, value: " + secret + "}]}\n"}}
	raw, err := config.Marshal()
	stored, wrapErr := (&runtime.Unknown{Raw: raw}).Marshal()
	testkit.Must(t, err, wrapErr)
	if got := ParseIssuingConfig(append([]byte("k8s\x00"), stored...)); got != kept {
		t.Errorf("got:\n%s", got)
	}
}

func TestPatchRefusesAFileThatChangedSince(t *testing.T) {
	t.Parallel()
	n, file := newTestNode(t), locateManifest(controlplane.Scheduler)
	args := []string{"patch", t.TempDir(), n.root + file, emptySum, "", "", "0:0", "600", "t:x"}
	_, err := localConn{}.Run(t.Context(), script.Command("fix-file.sh", remote.Change, time.Minute, change.File{}.Describe(), args...), remote.Streams{})
	if err == nil || !strings.Contains(err.Error(), "was changed since") || n.read(file) != n.manifests[controlplane.Scheduler] {
		t.Errorf("got %v", err)
	}
}
