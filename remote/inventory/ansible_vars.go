package inventory

import (
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/text/untrusted"
	"github.com/novatui/novatui/remote"
)

var loginVariable = regexp.MustCompile(`(?m)^[{ ]*"?(` + strings.Join(knownVars, "|") + `)"? *:`)

// warnOfVarsFiles names the first file in group_vars or host_vars that sets how Ansible logs in to a node. Such files
// are not applied, because the check of who may have written a cluster's description covers one file.
func (a *ansible) warnOfVarsFiles(nodes []remote.Node) {
	hosts := a.members(bastionGroup)
	hosts = hosts[:min(len(hosts), 1)] // Only the first is used.
	for _, n := range nodes {
		hosts = append(hosts, n.Name)
	}
	applies := map[string]bool{}
	for _, host := range hosts {
		applies["host_vars/"+host] = true
		for _, group := range a.listGroups(host) {
			applies["group_vars/"+group] = true
		}
	}
	for _, pattern := range []string{"*_vars/*", "*_vars/*/*"} {
		files, _ := fs.Glob(os.DirFS(a.p.dir), pattern) // The patterns are valid.
		for _, file := range files {
			if !applies[file] && !applies[path.Dir(file)] && !applies[strings.TrimSuffix(file, path.Ext(file))] {
				continue
			}
			text, _, _ := read(filepath.Join(a.p.dir, file)) // What cannot be read gives no warning.
			if m := loginVariable.FindSubmatch(text); m != nil {
				a.p.warn(0, msg.M("source.vars-file", "file", shown(file), "key", string(m[1]), "path", untrusted.Quote(a.p.file)))
				return
			}
		}
	}
}
