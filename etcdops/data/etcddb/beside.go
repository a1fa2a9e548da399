package etcddb

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"time"
)

// Beside is what lies beside a snapshot that was saved with it. etcd has neither the certificates and settings of
// the masters, nor what StarVault keeps.
type Beside struct {
	Masters   int  `json:"masters,omitempty"` // archives of their files
	StarVault bool `json:"starvault,omitempty"`
}

// The names that Nova's backup job gives, OpenShift's script, and `novatui snapshot save --full`.
var (
	ofSnapshot  = regexp.MustCompile(`^(?:etcd_)?snapshot_.*?(\d{4}-\d\d-\d\d_\d{6})(?:__POSSIBLY_DIRTY__)?\.db`)
	ofMaster    = regexp.MustCompile(`^(?:.+_kube[a-z]+|master_files_.+?)_(\d{4}-\d\d-\d\d_\d{6})(?:_.+)?\.tar\.gz$`)
	ofStarVault = regexp.MustCompile(`^starvault_snapshot_.*?(\d{4}-\d\d-\d\d_\d{6})\d?\.db`)
)

const (
	// apart is how far the parts of one backup are apart: each master writes its own.
	apart = 10 * time.Minute
	// mostBeside bounds how many names of a folder are looked at.
	mostBeside = 20_000
)

// NamedLikeSnapshot reports whether a backup job has named a file as its snapshot of etcd.
func NamedLikeSnapshot(name string) bool { return ofSnapshot.MatchString(name) }

// MatchPart reports whether a file is named as a part of the same backup as a snapshot, and how far apart their times
// are. owner is the name of a node's archive without its time, and empty for StarVault's snapshot.
func MatchPart(snapshot, name string) (owner string, offset time.Duration, ok bool) {
	at, named := nameTime(ofSnapshot, snapshot)
	t, ok := nameTime(ofStarVault, name)
	if !ok {
		t, ok = nameTime(ofMaster, name)
		owner = strings.Replace(name, t.Format("2006-01-02_150405"), "", 1)
	}
	offset = t.Sub(at).Abs()
	return owner, offset, ok && named && offset < apart
}

// besides looks what lies beside snapshots, each folder once. Only names are read.
func besides(copies []Copy) map[string]Beside {
	names, all := map[string][]string{}, map[string]Beside{}
	for _, c := range copies {
		at, named := nameTime(ofSnapshot, c.Path)
		if c.Kind != Snapshot || !named {
			continue
		}
		dir := filepath.Dir(c.Path)
		if _, read := names[dir]; !read {
			names[dir] = companions(dir)
		}
		var b Beside
		for _, name := range names[dir] {
			if t, is := nameTime(ofMaster, name); is && t.Sub(at).Abs() < apart {
				b.Masters++
			}
			if t, is := nameTime(ofStarVault, name); is && t.Sub(at).Abs() < apart {
				b.StarVault = true
			}
		}
		all[c.Path] = b
	}
	return all
}

// companions are the names in a folder that may be of files saved with a snapshot.
func companions(dir string) []string {
	d, err := os.Open(dir)
	if err != nil {
		return nil
	}
	defer func() { _ = d.Close() }()
	names, _ := d.Readdirnames(mostBeside) // what was read until an error counts
	var some []string
	for _, name := range names {
		if ofMaster.MatchString(name) || ofStarVault.MatchString(name) {
			some = append(some, name)
		}
	}
	return some
}

// nameTime is the time that stands in a file's name.
func nameTime(form *regexp.Regexp, path string) (time.Time, bool) {
	m := form.FindStringSubmatch(filepath.Base(path))
	if m == nil {
		return time.Time{}, false
	}
	t, err := time.Parse("2006-01-02_150405", m[1])
	return t, err == nil
}
