//go:build e2e && linux

package samples

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/novatui/novatui/app/practice/lab/etcdnode"
	"github.com/novatui/novatui/test/testkit"
)

var routineStories = []story{
	{name: "first-start-1", nodes: 1, how: "one member is started", play: (*recording).startCluster},
	{name: "first-start-3", how: "three members are started, each once the last has missed its peers", play: startMembersApart},
	{name: "rolling-restart", how: "each member is restarted in turn", play: restartMembers},
	{name: "member-replaced", nodes: 4, how: "a learner is added and promoted, and another member is removed", play: replaceMember},
	{name: "upgrade", isUpgraded: true, how: "each member is upgraded in turn from the previous minor version", play: upgradeMembers},
	{name: "defragmentation", how: "the history is compacted, and each member is defragmented", play: maintainMembers},
}

var repairStories = []story{
	{name: "peer-down", how: "a follower is killed, missed and started again", play: repairPeer},
	{name: "quorum-lost", how: "two members are killed, missed and started again", play: repairQuorum},
	{name: "nospace", how: "the quota is exceeded; compaction, defragmentation and disarming follow", play: repairQuota},
	{name: "wal-corrupt", how: "a member crashes three times on a corrupt WAL, and is removed, wiped and added", play: repairWAL},
	{name: "db-corrupt", how: "a member crashes three times on a corrupt database, and is removed, wiped and added", play: repairDatabase},
	{name: "cert-expired", how: "a member runs with an expired certificate, and then with a valid one", play: repairCertificate},
	{name: "wrong-flag", how: "a member fails three times on a misspelled flag, which is then removed", play: repairFlag},
	{name: "port-in-use", how: "a member fails three times on a peer port that is in use, which is then freed", play: repairPort},
	{name: "restore", how: "two members lose their data, and all three are restored from a snapshot", play: restoreSnapshot},
}

func startMembersApart(r *recording) {
	for _, m := range r.members[:2] {
		m.start()
		m.awaitProber(0)
	}
	r.members[2].start()
}

func restartMembers(r *recording) {
	r.startCluster()
	r.restartEach(func(*member) {})
}

func (r *recording) restartEach(change func(m *member)) {
	for _, m := range r.members {
		m.stop()
		change(m)
		r.others(m)[0].awaitAnswer("OK", "put", "/restarting", m.name)
		m.start()
		r.awaitHealth()
	}
}

func upgradeMembers(r *recording) {
	r.startCluster()
	r.restartEach(func(m *member) { m.bin = binaries(r.t, r.version) })
	want := fmt.Sprintf(`"etcdcluster":"3.%d.`, r.minor())
	for _, m := range r.members {
		testkit.WaitFor(r.t, wait, "the cluster's version is raised", func() error {
			version, err := m.fetchPage("/version")
			return testkit.Expect(strings.Contains(version, want), "%s %v", version, err)
		})
	}
}

func replaceMember(r *recording) {
	r.startCluster()
	asked, leaving := r.members[0], r.members[1]
	r.addMember(r.spare, "--learner")
	r.spare.says("published local member", "published {Name")
	asked.awaitAnswer("promoted in cluster", "member", "promote", fmt.Sprintf("%x", r.spare.id(asked)))
	r.awaitHealth()
	r.removeMember(leaving)
	leaving.ended()
}

func (r *recording) addMember(m *member, flags ...string) {
	r.members[0].awaitAnswer(" to cluster ", append([]string{"member", "add", m.name, "--peer-urls=" + m.peerURL()}, flags...)...)
	r.members = append(r.members, m)
	m.flags["initial-cluster"], m.flags["initial-cluster-state"] = r.initial(r.members...), "existing"
	m.start()
}

func (r *recording) removeMember(m *member) {
	r.members = r.others(m)
	m.remove(r.members[0])
}

func maintainMembers(r *recording) {
	r.startCluster()
	for range 3 {
		r.members[0].put(100, 20000)
	}
	r.reclaimSpace()
}

func (r *recording) reclaimSpace() {
	first := r.members[0]
	_, answer, _ := strings.Cut(first.ctl("get", "/health", "-w", "json"), "\n")
	var got struct{ Header struct{ Revision int } }
	must(r.t, json.Unmarshal([]byte(answer), &got))
	first.awaitAnswer("compacted revision", "compaction", "--physical", strconv.Itoa(got.Header.Revision))
	for _, m := range r.members {
		m.says("finished scheduled compaction")
		m.awaitAnswer("Finished defragmenting", "defrag", "--command-timeout=15s")
	}
}

func repairPeer(r *recording) {
	r.startCluster()
	leader := r.leader()
	down, mark := r.others(leader)[0], leader.mark()
	down.crash()
	leader.put(60, 300)
	leader.awaitProber(mark)
	r.keepFault(leader)
	down.start()
}

func repairQuorum(r *recording) {
	r.startCluster()
	for _, m := range r.loseQuorum() {
		m.start()
	}
}

// loseQuorum kills all members but the first, and returns them.
func (r *recording) loseQuorum() []*member {
	survivor := r.members[0]
	mark := survivor.mark()
	for _, m := range r.others(survivor) {
		m.crash()
	}
	survivor.awaitAnswer("Error", "put", "/refused", "1")
	survivor.awaitLines(mark, 3, "is starting a new election")
	survivor.awaitProber(mark)
	r.keepFault(survivor)
	return r.others(survivor)
}

func repairQuota(r *recording) {
	for _, m := range r.members {
		m.flags["quota-backend-bytes"] = strconv.Itoa(8 << 20)
	}
	r.startCluster()
	first := r.members[0]
	testkit.WaitFor(r.t, wait, "the quota is exceeded", func() error {
		err := first.tryPut(10, 100000)
		return testkit.Expect(err != nil && strings.Contains(err.Error(), "database space exceeded"), "the writes ended with %v", err)
	})
	first.awaitAnswer("NOSPACE", "alarm", "list")
	// etcd 3.6 may log nothing of the alarm until a probe asks for its health.
	_, err := first.fetchPage("/health")
	must(r.t, err)
	first.says("NOSPACE")
	r.keepFault(first)
	r.reclaimSpace()
	first.awaitAnswer("NOSPACE", "alarm", "disarm")
}

// loopCrashes stops the second member, breaks it, and starts it three times, as a supervisor would.
func (r *recording) loopCrashes(damage func(m *member)) *member {
	r.startCluster()
	m := r.members[1]
	m.stop()
	damage(m)
	for range 3 {
		m.start()
		m.ended()
	}
	r.keepFault(m)
	return m
}

func (r *recording) rejoinMember(m *member) {
	r.removeMember(m)
	r.removeAll(m.path("member"))
	r.addMember(m)
}

func repairWAL(r *recording) {
	r.rejoinMember(r.loopCrashes(func(m *member) { must(r.t, etcdnode.CorruptWAL(m.path("member", "wal"))) }))
}

func repairDatabase(r *recording) {
	r.rejoinMember(r.loopCrashes(func(m *member) { r.overwrite(m.db(), 0, rubbish(8<<10)) }))
}

func repairFlag(r *recording) {
	const misspelled = "quota-backend-byes"
	m := r.loopCrashes(func(m *member) { m.flags[misspelled] = "8589934592" })
	delete(m.flags, misspelled)
	m.start()
}

func repairPort(r *recording) {
	var free func() error
	m := r.loopCrashes(func(m *member) { free = listen(r.t, m.space(), m.ip+":2380").Close })
	must(r.t, free())
	m.start()
}

func repairCertificate(r *recording) {
	r.startCluster()
	m := r.members[1]
	m.stop()
	m.secure(r.ca.issue(m.name, wish{from: -400 * time.Hour, until: -time.Hour, addresses: m.addresses()}))
	mark := m.mark()
	m.start()
	m.awaitProber(mark)
	// Only the peers say what is wrong with the certificate.
	r.members[0].says("certificate has expired")
	r.keepFault(r.members[0])
	r.keepFault(m)
	m.stop()
	m.secure(r.ca.issue(m.name, wish{addresses: m.addresses()}))
	m.start()
}

func restoreSnapshot(r *recording) {
	r.startCluster()
	file := filepath.Join(r.dir, "snapshot.db")
	r.members[0].awaitAnswer("Snapshot saved", "snapshot", "save", file)
	r.loseQuorum()
	r.members[0].stop()
	for _, m := range r.members {
		r.removeAll(m.dir)
		out := r.program(m.bin, r.utl(), "snapshot", "restore", file, "--data-dir="+m.dir, "--name="+m.name, "--initial-cluster-token=restored",
			"--initial-cluster="+r.initial(r.members...), "--initial-advertise-peer-urls="+m.peerURL())
		must(r.t, testkit.Expect(strings.Contains(out, "restored snapshot"), "%s", out))
	}
	r.startAll()
	r.members[0].awaitAnswer("p00059", "get", "/registry/pods/default/p00059", "--keys-only")
}
