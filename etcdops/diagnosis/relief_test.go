package diagnosis

import (
	"strings"
	"testing"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
)

const relieve = nodeops.ProcedureRelieve

// full fills the disk of a node; spare is how much of it nobody needs.
func full(f *etcdops.Facts, i int, spare int64) *nodeops.NodeFacts {
	n := &f.Nodes[i-1]
	n.Data.TotalBytes, n.Data.FreeBytes = 20<<30, 0
	n.Room = nodeops.RoomFacts{Looked: true, Mount: "/var", PackageManager: "dnf", PackageBytes: spare, Uses: []nodeops.UseFacts{
		{Kind: nodeops.UseOther, Path: "/srv/it's a dump", Bytes: 9e9},
		{Kind: nodeops.UseDeleted, Path: "/var/log/app.log", Bytes: 4e9, PID: 4711, Process: "java", Unit: "app.service"},
		{Kind: nodeops.UseImages, Path: "/var/lib/containerd", Bytes: 3e9},
	}}
	return n
}

// TestReliefIsRecommended where novatui can do enough; elsewhere a person has to.
func TestReliefIsRecommended(t *testing.T) {
	for _, c := range []verdictCase{
		{"a full disk, and enough to clean up", brokenBy(3, func(f *etcdops.Facts) {
			journal(crashing(f, 2), 77, saysRunning, saysNoSpace)
			full(f, 2, 300<<20)
		}), degraded, "disk-full master-2", relieve, "master-2", false},
		{"a full disk, and little to clean up", brokenBy(3, func(f *etcdops.Facts) {
			journal(crashing(f, 2), 77, saysRunning, saysNoSpace)
			full(f, 2, 30<<20)
		}), degraded, "disk-full master-2", fixCause, "master-2", false},
		{"a full disk, and a member that is up between two crashes", brokenBy(3, func(f *etcdops.Facts) {
			n := full(f, 2, 300<<20)
			n.Service.Restarts, n.Service.SinceSeconds = 3, 1
			n.Endpoint.Healthy, n.Endpoint.HealthError, n.Endpoint.LeaderID, n.Endpoint.Hash = false, "context deadline exceeded", "", ""
		}), degraded, "disk-full master-2", relieve, "master-2", false},
		{"a full disk, and a member without a leader that was restarted long ago", brokenBy(3, func(f *etcdops.Facts) {
			n := full(f, 2, 300<<20)
			n.Service.Restarts, n.Service.SinceSeconds = 3, 86400
			n.Endpoint.Healthy, n.Endpoint.HealthError, n.Endpoint.LeaderID, n.Endpoint.Hash = false, "context deadline exceeded", "", ""
		}), degraded, "disk-full master-2", none, "", true},
		{"two full disks, no quorum", brokenBy(3, func(f *etcdops.Facts) {
			for _, i := range []int{1, 2} {
				journal(crashing(f, i), 77, saysRunning, saysNoSpace)
				full(f, i, 300<<20)
			}
			noLeader(f)
		}), lost, "disk-full master-1", relieve, "master-1 master-2", false},
		{"a disk that is full soon, under a healthy member", brokenBy(3, func(f *etcdops.Facts) {
			full(f, 2, 300<<20).Data.FreeBytes = 32 << 20
		}), healthy, "disk-full master-2", relieve, "master-2", false},
		{"a wrong clock, and a service that could set it", brokenBy(3, func(f *etcdops.Facts) {
			f.Nodes[2].Host.SkewMillis = 90_000
			f.Nodes[2].Time = nodeops.TimeFacts{Service: "chrony.service"}
		}), healthy, "clock-skew master-3", relieve, "master-3", false},
		{"a wrong clock, and no service", brokenBy(3, func(f *etcdops.Facts) { f.Nodes[2].Host.SkewMillis = 90_000 }),
			healthy, "clock-skew master-3", none, "", false},
		{"a run was interrupted there", brokenBy(3, func(f *etcdops.Facts) {
			full(f, 2, 300<<20)
			held(stopped(f, 2))
		}), degraded, "disk-full master-2", fixCause, "master-2", false},
	} {
		t.Run(c.name, func(t *testing.T) { check(t, c) })
	}
}

// TestCausesNameWhatIsThere: what is large, who writes and what a clock needs, each with its
// command, in both languages.
func TestCausesNameWhatIsThere(t *testing.T) {
	for name, c := range map[string]struct {
		ail    func(f *etcdops.Facts)
		cause  string
		says   []string
		denies string
	}{
		"full disk": {func(f *etcdops.Facts) { full(f, 2, 300<<20) }, "disk-full", []string{
			"novatui plan relieve --node master-2", `ls -la '/srv/it'\''s a dump'`, "systemctl restart app.service", "crictl rmi --prune",
		}, ""},
		"somebody writes": {func(f *etcdops.Facts) {
			journal(&f.Nodes[1], 1002, saysRunning, saysSlowDisk)
			f.Nodes[1].Load = nodeops.LoadFacts{Millis: 1000, Disk: "sda", Kind: "iscsi", BusyMillis: 990, Writers: []nodeops.WriterFacts{
				{PID: 12, Process: "rsync", Bytes: 90e6}, {PID: 13, Process: "etcd", Bytes: 1e6},
			}}
		}, "slow-disk", []string{"rsync", "systemctl status 12", "iscsi"}, "iostat"},
		"nobody writes": {func(f *etcdops.Facts) {
			journal(&f.Nodes[1], 1002, saysRunning, saysSlowDisk)
			f.Nodes[1].Load = nodeops.LoadFacts{Millis: 1000, Disk: "sda", Writers: []nodeops.WriterFacts{{PID: 13, Process: "etcd", Bytes: 1e6}, {PID: 14, Process: "sshd", Bytes: 4096}}}
		}, "slow-disk", []string{"iostat"}, "sshd"},
		"clock": {func(f *etcdops.Facts) {
			f.Nodes[1].Host.SkewMillis = -90_000
			f.Nodes[1].Time = nodeops.TimeFacts{Service: "chrony.service"}
		}, "clock-skew", []string{"systemctl enable --now chrony.service && ", "chronyc makestep"}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			f := cluster(3)
			c.ail(&f)
			v := Diagnose(f)
			for _, lang := range msg.Languages {
				said := ""
				for _, cause := range v.CausesOn("master-2") {
					for _, do := range cause.Do {
						if cause.ID == c.cause {
							said += msg.New(lang).S(do) + "\n"
						}
					}
				}
				for _, part := range c.says {
					if !strings.Contains(said, part) {
						t.Errorf("%s: %q is not in:\n%s", lang, part, said)
					}
				}
				if c.denies != "" && strings.Contains(said, c.denies) {
					t.Errorf("%s: %q is in:\n%s", lang, c.denies, said)
				}
			}
		})
	}
}
