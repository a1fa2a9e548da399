package rehearsal

import (
	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/etcdops/data/fullbackup"
)

// Rebuild says whether a full backup is enough to rebuild its cluster on blank nodes. The archives are only read.
type Rebuild struct {
	Enough bool     `json:"enough"`
	Nodes  []string `json:"nodes"`
	// Why is what the archives lack.
	Why []string `json:"why,omitempty"`
}

// assessRebuild returns nil where no archive is found beside the snapshot.
func assessRebuild(c output.Console, snapshot string, r Result) *Rebuild {
	backup, err := fullbackup.Read(snapshot)
	if err != nil || len(backup.Nodes) == 0 {
		return nil
	}
	assessed := &Rebuild{}
	for _, n := range backup.Nodes {
		assessed.Nodes = append(assessed.Nodes, n.Name)
	}
	for _, gap := range backup.ListGaps(r.File.PeerURLs, r.At) {
		assessed.Why = append(assessed.Why, c.Printer.S(gap))
	}
	assessed.Enough = r.OK && len(assessed.Why) == 0
	return assessed
}

func (r *Rebuild) format(c output.Console) []string {
	switch {
	case r == nil:
		return nil
	case r.Enough:
		return []string{c.T("rehearse.rebuild.enough", "nodes", r.Nodes)}
	}
	lines := []string{c.T("rehearse.rebuild.not-enough")}
	for _, why := range r.Why {
		lines = append(lines, "- "+why)
	}
	return lines
}
