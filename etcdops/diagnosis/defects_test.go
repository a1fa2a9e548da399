package diagnosis_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/diagnosis"
	"github.com/novatui/novatui/etcdops/diagnosis/explain"
	"github.com/novatui/novatui/etcdops/logs/logrules"
	"github.com/novatui/novatui/etcdops/nodeops"
)

const (
	tornLog      = `{"level":"fatal","caller":"etcdmain/etcd.go:204","msg":"discovery failed","error":"wal: max entry size limit exceeded, recBytes: 634, fileSize(62275584) - offset(62274968) - padBytes(6) = entryLimit(610)"}`
	tornLater    = `{"level":"fatal","caller":"etcdserver/storage.go:97","msg":"failed to read WAL, cannot be repaired","error":"unexpected EOF: [wal] max entry size limit exceeded when decoding \"0000000000000007-0000000000051a2c.wal\", recBytes: 634, fileSize(62275584) - offset(62274968) - padBytes(6) = entryLimit(610)"}`
	largeRecord  = `{"level":"fatal","caller":"etcdserver/storage.go:95","msg":"failed to read WAL, cannot be repaired","error":"wal: max entry size limit exceeded"}`
	tooManyLearn = `{"level":"fatal","caller":"etcdmain/etcd.go:186","msg":"discovery failed","error":"membership: too many learner members in cluster"}`
	onlyInV3     = `{"level":"info","caller":"membership/cluster.go:605","msg":"Detected member only in v3store but missing in v2store","member":"{ID:bb73a937071ba271}"}`
	zombieIn35   = `{"level":"error","caller":"etcdserver/server.go:1365","msg":"Failed to sync learner promotion for v3store","error":"detected member only in v3store but missing in v2store, member: {ID:bb73a937071ba271}"}`
	snapMissing  = `{"level":"panic","caller":"etcdserver/server.go:515","msg":"failed to recover v3 backend from snapshot","error":"failed to find database snapshot file (snap: snapshot file doesn't exist)"}`
	dbBehind     = `{"level":"fatal","caller":"etcdmain/etcd.go:186","msg":"discovery failed","error":"database file (/d/member/snap/db index 12026) does not match with snapshot (index 20002)"}`
	unknownUser  = `{"level":"error","caller":"auth/range_perm_cache.go:114","msg":"user doesn't exist","user-name":"kube"}`
	hashDiffers  = `{"level":"fatal","caller":"etcdmain/etcd.go:204","msg":"discovery failed","error":"etcdserver: 9ee2775b3501cebb found data inconsistency with peers"}`
	outOfMemory  = `kernel: Out of memory: Killed process 2411 (etcd) total-vm:11203456kB, anon-rss:3871232kB`
	votesAlready = `error execution phase control-plane-join/etcd: error creating local etcd static pod manifest file: etcdserver: can only promote a learner member`
	notInSync    = `error execution phase control-plane-join/etcd: etcdserver: can only promote a learner member which is in sync with leader`
)

// said is everything that an answer says, without what it advises against.
func said(p *msg.Printer, x explain.Answer) string {
	text := p.S(x.Verdict) + "\n" + p.S(x.Why)
	for _, c := range x.Causes {
		text += "\n" + p.S(c.Title) + "\n" + p.S(c.Why)
		for _, m := range c.Do {
			text += "\n" + p.S(m)
		}
	}
	return text
}

// TestExplainDefects: what is said of a line depends on the release and on who else has the
// data, and names the release that helps.
func TestExplainDefects(t *testing.T) {
	for _, c := range []struct {
		name, line, version string
		members, down       int
		cause               string
		remedy              logrules.Remedy
		says, not           string
	}{
		{"torn log of the only member", tornLog, "", 1, 1, "known-bug", logrules.FixCause, "Since 3.5.7", "snapshot"},
		{"torn log of one of three", tornLog, "3.5.6", 3, 1, "known-bug", logrules.FixCause, "Since 3.5.7", "rejoin this member"},
		{"what a later release could not repair", tornLater, "3.5.9", 3, 1, "wal-corrupt", logrules.Rejoin, "", "known bug"},
		{"record of 10 MB", largeRecord, "3.4.30", 1, 1, "wal-corrupt", logrules.UnsafeToAct, "etcd 3.5.7 or later on the copy", "restore"},
		{"promotions that 3.5 did not keep", tooManyLearn, "3.6.4", 3, 1, "known-bug", logrules.FixCause, "3.5.26 or a later 3.5 on all members", "Install a fixed release"},
		{"a change of the membership in 3.6", onlyInV3, "3.6.4", 3, 0, "healthy", logrules.None, "", "bug"},
		{"removed members in 3.5", zombieIn35, "3.5.25", 3, 0, "known-bug", logrules.FixCause, "member remove", "data is intact"},
		{"raft's snapshot ahead, only member", snapMissing, "", 1, 1, "snap-missing", logrules.Restore, "from its own database, not from an old snapshot", "newest snapshot"},
		{"a database that is behind, only member", dbBehind, "", 1, 1, "snap-missing", logrules.Restore, "from its own database", "newest snapshot"},
		{"index behind, only member", snapMissing, "3.5.4", 1, 1, "snap-missing", logrules.Restore, "loses nothing from the database", "newest snapshot"},
		{"index behind, one of three", snapMissing, "3.5.4", 3, 1, "snap-missing", logrules.Rejoin, "3.5.5 prevents this", "plan restore"},
		{"the same in another release", snapMissing, "3.5.9", 3, 1, "snap-missing", logrules.Rejoin, "", "3.5.5"},
		{"users not known", unknownUser, "3.5.5", 3, 0, "known-bug", logrules.FixCause, "3.5.6 or later", "Keep the data"},
		{"data parted", hashDiffers, "3.5.1", 3, 1, "data-inconsistent", logrules.Rejoin, "3.5.3 or later", "sign of corruption"},
		{"data differ in a release without that defect", hashDiffers, "3.5.9", 3, 1, "data-inconsistent", logrules.Rejoin, "", "3.5.3"},
		{"memory that watches keep", outOfMemory, "3.5.16", 3, 1, "oom-killed", logrules.FixCause, "3.5.17 or later", ""},
		{"memory, and no such defect", outOfMemory, "3.5.17", 3, 1, "oom-killed", logrules.FixCause, "", "watch"},
		{"promoted twice", votesAlready, "", 3, 0, "known-bug", logrules.None, "mark-control-plane", "Wait until"},
		{"a learner that is behind", "Error: " + notInSync[strings.Index(notInSync, "etcdserver: "):], "", 3, 0, "learner-behind", logrules.Wait, "Wait until", "mark-control-plane"},
		{"kubeadm has given up on it", notInSync, "", 3, 0, "learner-behind", logrules.UnsafeToAct, "Remove the learner", "mark-control-plane"},
	} {
		t.Run(c.name, func(t *testing.T) {
			x, err := explain.Texts(explain.Input{Log: []explain.Text{{Name: "log", R: strings.NewReader(c.line)}}, Members: c.members, Down: c.down, Version: c.version})
			if err != nil {
				t.Fatal(err)
			}
			text := said(msg.New("en"), x)
			if x.Causes[0].ID != c.cause || x.Remedy != c.remedy || !strings.Contains(text, c.says) || c.not != "" && strings.Contains(text, c.not) {
				t.Errorf("%s, %s; it should say %q and not %q:\n%s", x.Causes[0].ID, x.Remedy, c.says, c.not, text)
			}
		})
	}
}

// TestDiagnoseDefects: the same with facts beside the log. Nothing that destroys data is
// recommended where a release, or the member's own database, brings them back.
func TestDiagnoseDefects(t *testing.T) {
	for _, c := range []struct {
		name, line, version string
		members             int
		cause               string
		procedure           nodeops.Procedure
		says                string
	}{
		{"torn log of the only member", tornLog, "3.5.6", 1, "known-bug", nodeops.ProcedureFixCause, "Since 3.5.7"},
		{"torn log of one of three", tornLog, "3.5.6", 3, "known-bug", nodeops.ProcedureFixCause, "Since 3.5.7"},
		{"record of 10 MB", largeRecord, "3.4.30", 1, "wal-corrupt", nodeops.ProcedureNone, "on the copy"},
		{"promotions that 3.5 did not keep", tooManyLearn, "3.6.4", 3, "known-bug", nodeops.ProcedureFixCause, "3.5.26"},
		{"raft's snapshot ahead, only member", snapMissing, "3.7.3", 1, "snap-missing", nodeops.ProcedureNone, "novatui plan restore --snapshot"},
		{"index behind, one of three", snapMissing, "3.5.4", 3, "snap-missing", nodeops.ProcedureRejoin, "3.5.5 prevents this"},
	} {
		t.Run(c.name, func(t *testing.T) {
			f := diagnosis.Cluster(c.members)
			n := diagnosis.Crashing(&f, min(c.members, 2))
			n.Versions.Etcd = c.version
			n.Journal = []nodeops.LogLine{{N: 1, Text: c.line}}
			v := diagnosis.Diagnose(f)
			p := msg.New("en")
			text := p.S(v.Recommended.Why)
			at := slices.IndexFunc(v.Causes, func(o etcdops.Cause) bool { return o.ID == c.cause && o.Node == n.Node })
			if at >= 0 {
				text += "\n" + p.S(v.Causes[at].Why)
				for _, m := range v.Causes[at].Do {
					text += "\n" + p.S(m)
				}
			}
			rejoins := strings.Contains(text, "replace "+n.Env.Name()) // nobody else has the data of the only member
			if at < 0 || v.Recommended.Procedure != c.procedure || !strings.Contains(text, c.says) || rejoins && c.members == 1 {
				t.Errorf("%s; it should say %q:\n%s\n%s", v.Recommended.Procedure, c.says, text, diagnosis.Describe(v))
			}
		})
	}
}
