//go:build e2e && linux

package e2e_test

import (
	"context"
	"encoding/json"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/test/hosts"
	"github.com/novatui/novatui/test/suite"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// TestOpenShift and TestOpenShiftUntil417 run each procedure on the stand-in, in its two generations. Where everything is
// asked for, each run is killed in each stage and resumed. Otherwise one restore goes through. A sample has every case
// on 4.18. On 4.16 it has the restore, which differs most, and one other case.
func TestOpenShift(t *testing.T) {
	aheadOfOthers(t)
	shiftCases(t, "4.18", func(name string) string { return name })
}

func TestOpenShiftUntil417(t *testing.T) {
	labtest.OnlyFull(t)
	besideOthers(t)
	shiftCases(t, "4.16", func(name string) string { return strconv.FormatBool(name == "restore") })
}

func shiftCases(t *testing.T, version string, findTrait func(name string) string) {
	var cases []labtest.Case
	for _, c := range []struct {
		name string
		run  func(shift)
	}{
		{"restore", shift.restore}, {"rejoin", shift.rejoin}, {"salvage", shift.salvage}, {"rollback", shift.rollback},
		{"false-steps", shift.falseSteps}, {"encryption", shift.encryption}, {"gone", shift.gone},
		{"defrag", shift.defrag}, {"nospace", shift.noSpace},
	} {
		if !full && c.name != "restore" {
			continue
		}
		cases = append(cases, labtest.Case{Name: c.name, Traits: []string{findTrait(c.name)}, Run: func(t *testing.T) {
			h := start(t, hosts.Options{OpenShift: version})
			defer func() {
				if t.Failed() {
					t.Logf("the operators:\n%s\n%s", h.OpenShift.OperatorLog(), h.Novatui(t.Context(), nil, "diagnose").Stdout)
				}
			}()
			c.run(shift{standIn{t, h, version == "4.16"}})
		}})
	}
	labtest.RunCases(t, cases)
}

// shift is an administrator of the stand-in who has novatui.
type shift struct{ standIn }

func (s shift) novatui(env []string, args ...string) suite.Answer {
	return patient{s.h}.Novatui(s.t.Context(), env, args...)
}

// patient gives a call twice the suite's time: one stage of an encryption waits for six restarts of API servers.
type patient struct{ *hosts.Hosts }

func (p patient) Novatui(ctx context.Context, env []string, args ...string) suite.Answer {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 2*suite.Limit)
	defer cancel()
	return p.Hosts.Novatui(ctx, env, args...)
}

// typing runs a command with the phrases that it asks for, which has to end well.
func (s shift) typing(args ...string) (typed []string) {
	s.t.Helper()
	a, typed := suite.Typing(args, func(args ...string) suite.Answer { return s.novatui(nil, args...) })
	if a.Exit != 0 {
		s.t.Fatalf("%v: exit %d\n%s\n%s", args, a.Exit, a.Stdout[max(0, len(a.Stdout)-5000):], a.Stderr)
	}
	return typed
}

func (s shift) plan(args ...string) (file string, typed []string) {
	s.t.Helper()
	file = filepath.Join(s.t.TempDir(), "plan.json")
	return file, s.typing(slices.Concat([]string{"plan"}, args, []string{"--out", file})...)
}

// run plans a procedure and brings it to its end.
func (s shift) run(args ...string) {
	s.t.Helper()
	file, typed := s.plan(args...)
	if !full {
		s.typing(append([]string{"apply", file, "--confirm", s.h.Cluster()}, typed...)...)
		return
	}
	killed := suite.KillAtEachStage(s.t, patient{s.h}, file, typed...)
	s.t.Logf("%v %q: killed %d times in %d stages", args, typed, len(killed), len(suite.Stages(s.t, file)))
}

// until runs a procedure up to a point, where it is killed, and gives the run.
func (s shift) until(point string, args ...string) string {
	s.t.Helper()
	file, typed := s.plan(args...)
	a := s.novatui([]string{"NOVATUI_KILL_AT=" + point}, append([]string{"apply", file, "--confirm", s.h.Cluster(), "-o", "json"}, typed...)...)
	var first struct{ Run string }
	if err := json.NewDecoder(strings.NewReader(string(a.Stdout))).Decode(&first); err != nil || !a.WasKilled() {
		s.t.Fatalf("%s: exit %d, %v\n%s", point, a.Exit, err, a.Stderr)
	}
	return first.Run
}

// interrupted presses Ctrl-C when a run comes to a step.
func (s shift) interrupted(step string, args ...string) {
	s.t.Helper()
	file, typed := s.plan(args...)
	c := s.h.Command(s.t.Context(), nil, append([]string{"apply", file, "--confirm", s.h.Cluster(), "-o", "json"}, typed...)...)
	var said strings.Builder
	c.Stderr = &said
	out, err := c.StdoutPipe()
	s.must(err)
	s.must(c.Start())
	events, pressed := json.NewDecoder(out), false
	for e := (struct{ Step string }{}); events.Decode(&e) == nil; {
		if e.Step == step && !pressed {
			pressed = true
			s.must(c.Process.Signal(os.Interrupt))
		}
	}
	if err := c.Wait(); err == nil || !pressed {
		s.t.Fatalf("the run was not stopped at %s: %v\n%s", step, err, &said)
	}
}

func (s shift) refused(guard string, args ...string) {
	s.t.Helper()
	if a := s.novatui(nil, append([]string{"plan"}, args...)...); a.Exit != 3 || !strings.Contains(string(a.Stderr), " "+guard+":") {
		s.t.Errorf("%v is not refused by %s: exit %d\n%s", args, guard, a.Exit, a.Stderr)
	}
}

// breaks breaks the cluster, for which a procedure has to be recommended, and gives the keys of before.
func (s shift) breaks(fault, procedure string, nodes ...string) map[string]string {
	s.t.Helper()
	before := s.keys("master-1")
	s.must(s.h.Break(s.t.Context(), fault, nodes...))
	if d := suite.Diagnose(s.t, s.h); d.Recommended.Procedure != procedure {
		s.t.Fatalf("%s: %+v", fault, d)
	}
	return before
}

const guardIsOn = `[ -z "$(oc get etcd cluster -o 'jsonpath={.spec.unsupportedConfigOverrides}')" ]`

// mended judges without novatui, and without waiting for the operators.
func (s shift) mended(want map[string]string) {
	s.t.Helper()
	s.on("1", guardIsOn+`; condition etcd/cluster NodeInstallerProgressing AllNodesAtLatestRevision`)
	s.on("1 2 3", `running etcdctl; running kube-apiserver; running kube-scheduler; refused 'No such' ls /etc/kubernetes/novatui/*-pod.yaml`)
	s.whole(want)
}

var fromBackup = []string{"restore", "--snapshot", "master-1:" + hosts.OpenShiftBackup}

// restore meets both traps of the script, and loses nothing by them.
func (s shift) restore() {
	s.breaks("lose-all", "restore")
	s.on("1", `mkdir -p /var/lib/etcd/{member,lost+found} /var/lib/etcd-backup/member/original`)
	s.run(fromBackup...)
	s.mended(s.saved())
	s.on("1", `ls -d /var/lib/etcd-backup*/member/original /var/lib/etcd.novatui-*/lost+found; [ "$(revision)" -gt 1000000000 ]`)
	if s.old {
		s.on("1 2 3", `grep rebuilt /var/lib/ovn-ic/etc/ovnsb_db.db`)
	}
}

func (s shift) rejoin() {
	before := s.breaks("stop", "restart", "master-3")
	s.run("restart", "--node", "master-3")
	s.breaks("corrupt-db", "rejoin", "master-2")
	s.run("rejoin", "--node", "master-2")
	s.mended(before)
	s.on("2", `cd /etc/kubernetes/static-pod-resources; refused differ cmp etcd-{certs,pod-3}/secrets/etcd-all-certs/etcd-peer-master-2.crt`)

	s.breaks("wipe-data", "rejoin", "master-3")
	if !s.old {
		s.on("3", `soon '[ -f /var/lib/etcd/revision.json ]'`)
	}
	s.interrupted("secrets/master-3", "rejoin", "--node", "master-3")
	s.on("1", guardIsOn)
	s.typing("resume")
	s.mended(before)
}

func (s shift) salvage() {
	before := s.breaks("lose-quorum", "salvage")
	s.run("backup")
	s.on("1", `ls /var/lib/etcd-snapshots/*/{snapshot,static_kuberesources}_*__POSSIBLY_DIRTY__.*`)
	s.run("salvage")
	s.mended(before)
}

// rollback takes back a restore whose cluster runs already.
func (s shift) rollback() {
	before := s.keys("master-1")
	if maps.Equal(before, s.saved()) {
		s.t.Fatal("the backup has the same keys")
	}
	run := s.until("step-done:wait/master-1", fromBackup...)
	s.typing("rollback", run, "--confirm", s.h.Cluster())
	s.on("1", `soon 'oc get --raw /readyz'`)
	s.mended(before)
}

// falseSteps are refused, and change nothing. That with old keys is in encryption.
func (s shift) falseSteps() {
	before := s.keys("master-1")
	s.on("1", `cp -r $backup /root/two; cluster-backup.sh /root/two
mkdir /root/older /root/x; cp $backup/* /root/older; tar -C /root/x -xzf /root/older/*.tar.gz
sed -i 's/"image":"/&older-/' /root/x/*/*/*-pod.yaml; tar -C /root/x -czf /root/older/*.tar.gz static-pod-resources
mkdir -p /var/lib/etcd/lost+found /var/lib/etcd-backup/member; unguard`)
	s.refused("one-pair", "restore", "--snapshot", "master-1:/root/two")
	s.refused("same-release", "restore", "--snapshot", "master-1:/root/older")
	s.on("1", `cd /root/x; cp $backup/*.db snapshot_2026-01-01_000000.db`)
	for lang, want := range map[string]string{"en": "is incomplete", "ru": "Бэкап неполный"} {
		a := s.novatui(nil, "snapshot", "verify", "master-1:/root/x/snapshot_2026-01-01_000000.db", "--lang", lang)
		s.t.Logf("%s%s", a.Stdout, a.Stderr)
		if a.Exit != done || !strings.Contains(string(a.Stderr), want) {
			s.t.Errorf("verify of a snapshot without its archive: exit %d, and it should say %q", a.Exit, want)
		}
	}
	s.refused("restore-while-quorum", fromBackup...)
	alone := append([]string{"--gone", "master-2,master-3"}, fromBackup...)
	for _, guard := range []string{"gone:master-2", "only-etcd", "script-once"} {
		s.refused(guard, alone...)
	}
	s.refused("quorum-guard", "defrag")
	for _, theirs := range []string{"renew", "join", "readdress"} {
		s.refused("platform", theirs, "--node", "master-2")
	}
	for command, want := range map[string]string{"diagnose": "quorum guard", "snapshot list": hosts.OpenShiftBackup, "snapshot show live": "openshift-etcd"} {
		if a := s.novatui(nil, strings.Fields(command)...); !strings.Contains(string(a.Stdout), want) {
			s.t.Errorf("%s does not say %q:\n%s%s", command, want, a.Stdout, a.Stderr)
		}
	}
	s.whole(before)
}

// backup takes one, and tells where it is.
func (s shift) backup() string {
	s.run("backup")
	for _, node := range s.h.Nodes() {
		if found, _ := filepath.Glob(s.h.Path(node, "/var/lib/etcd-snapshots") + "/*"); len(found) == 1 {
			dir := "/var/lib/etcd-snapshots/" + filepath.Base(found[0])
			if a := s.novatui(nil, "report", "-o", "json"); !regexp.MustCompile(`"Path": *"` + dir + `"`).Match(a.Stdout) {
				s.t.Errorf("the report does not list %s among its files:\n%s%s", dir, a.Stdout, a.Stderr)
			}
			return node + ":" + dir
		}
	}
	s.t.Fatal("no master has the backup")
	return ""
}

func (s shift) encryption() {
	const stored = `ctl get /kubernetes.io/secrets/openshift-etcd/etcd-peer-master-1 | grep -ac `
	before := s.keys("master-1")
	s.run("encrypt", "--cipher", "aesgcm")
	s.on("1", stored+`k8s:enc:aesgcm:v1:1:`)
	backup := s.backup()
	if a := s.novatui(nil, "snapshot", "verify", backup); !strings.Contains(string(a.Stderr), backup+"/snapshot_") {
		s.t.Errorf("verify does not lead from the folder to its snapshot: %s", a.Stderr)
	}
	for range 2 {
		s.must(s.h.OpenShift.RotateKeys(s.t.Context()))
	}
	if s.old { // its script brings the old keys back
		s.run("restore", "--snapshot", backup)
		s.on("1 2 3", `oc get secret -n openshift-etcd etcd-peer-master-1`)
	} else {
		s.refused("encryption-keys", "restore", "--snapshot", backup)
	}
	s.run("decrypt")
	s.on("1", stored+`CERTIFICATE`)
	s.mended(before)
}

// gone loses one machine for good, and then a second one. The backup has two requests for certificates.
func (s shift) gone() {
	before := s.keys("master-1")
	s.on("1", `echo '{"apiVersion":"v1","kind":"Node","metadata":{"name":"worker-1"}}' | oc create --validate=false -f -`)
	known, err := s.h.OpenShift.PendingCSR(s.t.Context(), "worker-1")
	s.must(err)
	stranger, err := s.h.OpenShift.PendingCSR(s.t.Context(), "stranger")
	s.must(err)
	s.on("1", `cluster-backup.sh /root/backup`)
	s.must(s.h.Break(s.t.Context(), "dead-node", "master-3"))
	s.on("1", `soon 'oc get --raw /readyz'`)
	s.run("remove", "--node", "master-3")
	s.on("1", guardIsOn+`; [ "$(ctl member list | wc -l)" = 2 ]`)

	s.must(s.h.Workstation.ListMachines())
	s.must(s.h.PowerCut("master-2"))
	s.must(s.h.Network.CableOut(s.t.Context(), "master-2"))
	s.run("backup")
	s.run("restore", "--snapshot", "master-1:/root/backup", "--gone", "master-2,master-3")
	s.on("1", guardIsOn+`; running etcdctl; refused NotFound oc get node master-2; oc get csr `+stranger+` | grep Pending`)
	if s.old {
		s.on("1", `oc get csr `+known+` | grep Approved`)
	}
	suite.Kept(s.t, s.h, []string{"master-1"}, before)
}

func (s shift) defrag() {
	const paused = `oc get configmap -n openshift-etcd-operator etcd-disable-defrag`
	before, began := s.keys("master-1"), time.Now()
	s.until("step-done:defrag/master-2", "defrag")
	s.on("1", paused)
	s.typing("resume")
	s.on("1", `refused NotFound `+paused)
	if took := time.Since(began); took < 2*time.Minute {
		s.t.Errorf("three members in %s", took)
	}
	s.mended(before)
}

func (s shift) noSpace() {
	before := s.breaks("nospace", "defrag")
	s.run("defrag")
	s.on("1", `[ -z "$(ctl alarm list)" ]`)
	suite.Kept(s.t, s.h, s.h.Nodes(), before)
}
