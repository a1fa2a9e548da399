package nodeops

import (
	"slices"
	"strings"
)

// Defect is a bug in some etcd releases that affects repairs. This file is the only source of the affected and fixed
// releases, for the diagnosis rules, the preflight checks and their messages.
type Defect string

// The known defects, each with its effect and upstream reference.
const (
	// DefectTornLog: etcd exits instead of truncating a torn last WAL record (etcd issue 15090, pull request 15069).
	DefectTornLog Defect = "torn-log"
	// DefectRecordSize: a WAL record must be smaller than 10 MB, although a request may be larger (etcd issues 14025
	// and 14114). 3.5.5 reads such a record, but has DefectTornLog.
	DefectRecordSize Defect = "record-size"
	// DefectIndexBehind: listing alarms advances the raft index but not the database's consistent index. An idle member
	// that is killed then finds its snapshot ahead of the database (etcd issue 14382).
	DefectIndexBehind Defect = "index-behind"
	// DefectDataPart: a member's data may diverge from the others' after it is killed (etcd issue 13766).
	DefectDataPart Defect = "data-part"
	// DefectMembership: the member list in the database is not kept in sync with the actual membership. 3.6 relies on
	// that list, so promoted members become learners again and removed members return. Only 3.5.26 and later repair the
	// list (etcd issues 19557, 20793 and 20967).
	DefectMembership Defect = "membership"
	// DefectNodeToMember: etcd fails to start after a member was promoted and then removed (etcd issue 20340).
	DefectNodeToMember Defect = "node-to-member"
	// DefectForceNew: --force-new-cluster leaves no voting member if there were learners, or leaves several members
	// (etcd issue 12285, changelogs of 3.5.22 and 3.6.1).
	DefectForceNew Defect = "force-new"
	// DefectPurgedLog: a WAL whose oldest files were purged is reported as corrupt (etcd issue 11918).
	DefectPurgedLog Defect = "purged-log"
	// DefectPreallocation: etcd exits on a file system that cannot preallocate space (etcd issue 3335).
	DefectPreallocation Defect = "preallocation"
	// DefectAuthCache: with authentication enabled, a member that received a snapshot from the leader does not know the
	// users and does not apply their writes (etcd issue 14571).
	DefectAuthCache Defect = "auth-cache"
	// DefectWatchLeak: closed watches leak memory (etcd pull request 18784).
	DefectWatchLeak Defect = "watch-leak"
	// DefectLeases: a leader that stalled on its disk revokes leases after a new one was elected (etcd issue 15247).
	DefectLeases Defect = "leases"
	// DefectDefragKilled: a member killed during defragmentation may restart with inconsistent data (etcd issue 14685).
	DefectDefragKilled Defect = "defrag-killed"
	// DefectDefragSnapshot: a member that receives a snapshot from the leader during defragmentation may corrupt its
	// data (etcd pull request 20553).
	DefectDefragSnapshot Defect = "defrag-snapshot"
	// DefectUpdatePromotes: `member update` wrongly records a learner as a voting member, after which it can never be
	// promoted (etcd issue 21694).
	DefectUpdatePromotes Defect = "update-promotes"
	// DefectAddBesideDown: etcd refuses to add a member while another is down, even if the rest form a quorum (etcd
	// pull request 21669).
	DefectAddBesideDown Defect = "add-beside-down"
)

// versionRange is the half-open range of releases [from, fixed).
type versionRange struct{ from, fixed Version }

var defects = map[Defect][]versionRange{
	DefectTornLog:        {{Version{3, 5, 5}, Version{3, 5, 7}}},
	DefectRecordSize:     {{Version{3, 3, 0}, Version{3, 5, 7}}},
	DefectIndexBehind:    {{Version{3, 5, 3}, Version{3, 5, 5}}},
	DefectDataPart:       {{Version{3, 5, 0}, Version{3, 5, 3}}},
	DefectMembership:     {{Version{3, 1, 0}, Version{3, 5, 26}}},
	DefectNodeToMember:   {{Version{3, 6, 0}, Version{3, 6, 4}}},
	DefectForceNew:       {{Version{3, 4, 0}, Version{3, 5, 22}}, {Version{3, 6, 0}, Version{3, 6, 1}}},
	DefectPurgedLog:      {{Version{3, 3, 21}, Version{3, 3, 22}}, {Version{3, 4, 8}, Version{3, 4, 9}}},
	DefectPreallocation:  {{Version{2, 0, 0}, Version{2, 2, 0}}},
	DefectAuthCache:      {{Version{3, 4, 21}, Version{3, 4, 22}}, {Version{3, 5, 5}, Version{3, 5, 6}}},
	DefectWatchLeak:      {{Version{3, 4, 0}, Version{3, 4, 35}}, {Version{3, 5, 0}, Version{3, 5, 17}}},
	DefectLeases:         {{Version{3, 4, 0}, Version{3, 4, 31}}, {Version{3, 5, 0}, Version{3, 5, 13}}},
	DefectDefragKilled:   {{Version{3, 5, 0}, Version{3, 5, 6}}},
	DefectDefragSnapshot: {{Version{3, 4, 0}, Version{3, 4, 38}}, {Version{3, 5, 0}, Version{3, 5, 23}}, {Version{3, 6, 0}, Version{3, 6, 5}}},
	DefectUpdatePromotes: {{Version{3, 4, 0}, Version{3, 5, 31}}, {Version{3, 6, 0}, Version{3, 6, 12}}},
	DefectAddBesideDown:  {{Version{3, 0, 0}, Version{3, 5, 30}}, {Version{3, 6, 0}, Version{3, 6, 11}}},
}

// Known reports whether the affected releases of the defect are listed.
func (d Defect) Known() bool { return len(defects[d]) > 0 }

// In reports whether a release has the defect.
func (d Defect) In(v Version) bool {
	return slices.ContainsFunc(defects[d], func(s versionRange) bool { return s.contains(v) })
}

func (s versionRange) contains(v Version) bool {
	return v.AtLeast(s.from.Major, s.from.Minor, s.from.Patch) && !v.AtLeast(s.fixed.Major, s.fixed.Minor, s.fixed.Patch)
}

// RepairedIn returns the first release that fixes the defect for users of v. If v is unaffected or unknown, it returns
// the fixed release of each affected range, separated by commas.
func (d Defect) RepairedIn(v Version) string {
	var all []string
	for _, s := range defects[d] {
		if s.contains(v) {
			return s.fixed.String()
		}
		all = append(all, s.fixed.String())
	}
	return strings.Join(all, ", ")
}
