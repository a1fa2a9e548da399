package collect

import (
	"slices"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// UsePlanned spares the next probes and searches what a saved plan has read from files that are unchanged: the
// versions of etcd's tools, and the content of intact backups and how they differ. The nodes are still searched for new
// files, and the members' own databases are read. Pass nil to end that.
func (c *Collector) UsePlanned(planned *etcdops.Facts) { c.access.planned.Store(planned) }

// listPlannedTools returns the tools whose versions the plan has seen on a node.
func (a *nodeAccess) listPlannedTools(node string) toolsKnown {
	planned := a.planned.Load()
	if planned == nil {
		return nil
	}
	n, _ := planned.NodeByName(node)
	known := toolsKnown{}
	for _, tool := range listToolFields(&n.Versions) {
		if v, ok := nodeops.ParseVersion(*tool.version); ok {
			known[tool.name] = toolKnown{stamp: *tool.stamp, version: v.String()}
		}
	}
	return known
}

// knownFiles has the databases in each file of a node, by the file's stamp.
type knownFiles map[string][]etcddb.Copy

// listPlannedFiles returns the files of a node that the plan found intact. Any other is read again: the cause of a problem
// may lie outside the file, and guards know more of a file that this search has time for.
func (a *nodeAccess) listPlannedFiles(node string) knownFiles {
	planned := a.planned.Load()
	if planned == nil {
		return nil
	}
	known := knownFiles{}
	for _, c := range planned.Copies.List {
		if c.Node == node && !c.IsMemberData() {
			known[c.Stamp()] = append(known[c.Stamp()], c.Copy)
		}
	}
	for stamp, databases := range known {
		if slices.ContainsFunc(databases, func(c etcddb.Copy) bool { return c.Condition != etcddb.Whole }) {
			delete(known, stamp)
		}
	}
	return known
}

// fill puts the known databases in the place of the files that the agent has only listed. What can change while a
// file's stamp stays the same is taken from the listing.
func (k knownFiles) fill(listed []etcddb.Copy) (filled []etcddb.Copy) {
	for _, file := range listed {
		databases := k[file.Stamp()]
		if len(databases) == 0 || file.Kind == etcddb.Data || file.Condition != etcddb.Unread || file.Error != "" {
			filled = append(filled, file)
			continue
		}
		for _, db := range databases {
			db.Kind, db.Owner, db.Mode, db.Doubt, db.Beside = file.Kind, file.Owner, file.Mode, file.Doubt, file.Beside
			filled = append(filled, db)
		}
	}
	return filled
}

// markReadLate keeps Copy.ReadLate for the files that were taken from the plan.
func (a *nodeAccess) markReadLate(list []etcdops.Copy) {
	planned := a.planned.Load()
	if planned == nil {
		return
	}
	for _, before := range planned.Copies.List {
		if !before.ReadLate {
			continue
		}
		if at := slices.IndexFunc(list, func(c etcdops.Copy) bool { return isSameBackup(before, c) }); at >= 0 {
			list[at].ReadLate = true
		}
	}
}

// reuseComparisons fills in how backups compare with the reference, which is chosen first, where the plan has compared
// the same two files. It returns the reference and the copies that remain to be compared.
func (a *nodeAccess) reuseComparisons(list []etcdops.Copy, chosen []int) []int {
	planned := a.planned.Load()
	if planned == nil {
		return chosen
	}
	if reference, _ := planned.Copies.Reference(); !isSameBackup(list[chosen[0]], reference) {
		return chosen
	}
	remaining, before := []int{chosen[0]}, planned.Copies.List
	for _, i := range chosen[1:] {
		if at := slices.IndexFunc(before, func(c etcdops.Copy) bool { return isSameBackup(list[i], c) }); at >= 0 && before[at].To.Line != etcddb.Unknown {
			list[i].To, list[i].Instead = before[at].To, before[at].Instead
		} else {
			remaining = append(remaining, i)
		}
	}
	return remaining
}

// isSameBackup reports whether two searches have found the same in one unchanged file, which no member uses.
func isSameBackup(c etcdops.Copy, d etcdops.Copy) bool {
	return !c.IsMemberData() && !d.IsMemberData() && c.Node == d.Node && c.Path == d.Path && c.Stamp() == d.Stamp() &&
		c.Revision == d.Revision && c.Empty == d.Empty
}
