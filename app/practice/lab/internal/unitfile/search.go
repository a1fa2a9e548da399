package unitfile

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// searchPath lists the directories that systemd reads units from, by precedence (systemd.unit(5), "Unit File Search
// Path", without those that nothing writes to here). They are relative to a node's root directory.
var searchPath = []string{
	"/etc/systemd/system", "/run/systemd/system", "/usr/local/lib/systemd/system", "/usr/lib/systemd/system",
}

// findFile returns the path of a unit's file, or else of its template, or "" if there is neither.
func findFile(root, name string) string {
	for _, file := range slices.Compact([]string{name, trimInstance(name)}) {
		for _, folder := range searchPath {
			path := filepath.Join(root, folder, file)
			if _, err := os.Lstat(path); err == nil {
				return path
			}
		}
	}
	return ""
}

// trimInstance returns the template of an instance ("a@b.service"), and any other name unchanged.
func trimInstance(name string) string {
	if prefix, _, ok := strings.Cut(name, "@"); ok {
		return prefix + "@" + filepath.Ext(name)
	}
	return name
}

// readSpecifiers returns a replacer for the specifiers that units of etcd use (systemd.unit(5), "Specifiers").
func readSpecifiers(root, name string) *strings.Replacer {
	line := func(file string) string {
		b, err := os.ReadFile(filepath.Join(root, file))
		if err != nil {
			return ""
		}
		return strings.TrimSpace(string(b))
	}
	whole := strings.TrimSuffix(name, filepath.Ext(name))
	prefix, instance, _ := strings.Cut(whole, "@")
	host := line("etc/hostname")
	short, _, _ := strings.Cut(host, ".")
	return strings.NewReplacer("%%", "%", "%n", name, "%N", whole, "%p", prefix, "%i", instance,
		"%H", host, "%l", short, "%m", line("etc/machine-id"))
}

// IsMask reports whether a path is a link to /dev/null.
func IsMask(path string) bool {
	target, err := os.Readlink(path)
	return err == nil && target == "/dev/null"
}

// listDropIns returns NAME.d/*.conf of the whole search path, sorted by file name. A file hides one of the same name
// later in the search path, and an instance's file hides its template's.
func listDropIns(root, name string) []string {
	found := map[string]string{}
	for _, of := range slices.Compact([]string{name, trimInstance(name)}) {
		for _, folder := range searchPath {
			paths, err := filepath.Glob(filepath.Join(root, folder, of+".d", "*.conf"))
			if err != nil {
				continue
			}
			for _, p := range paths {
				if _, hidden := found[filepath.Base(p)]; !hidden {
					found[filepath.Base(p)] = p
				}
			}
		}
	}
	return slices.SortedFunc(maps.Values(found), func(a, b string) int { return strings.Compare(filepath.Base(a), filepath.Base(b)) })
}

// CompleteName adds .service to a name without a type, as systemctl does.
func CompleteName(s string) string {
	for _, suffix := range []string{".service", ".socket", ".target", ".timer", ".mount", ".scope", ".slice", ".path"} {
		if strings.HasSuffix(s, suffix) {
			return s
		}
	}
	return s + ".service"
}

// ReadState returns what systemctl is-enabled prints, or "" if there is no such unit.
func ReadState(root, name string) string {
	c, _ := Load(root, name)
	switch {
	case c.Load == "not-found":
		return ""
	case c.Load == "masked" && strings.HasPrefix(c.Fragment, filepath.Join(root, "/run")+"/"):
		return "masked-runtime"
	case c.Load == "masked":
		return "masked"
	}
	for folder, state := range map[string]string{"/etc/systemd/system": "enabled", "/run/systemd/system": "enabled-runtime"} {
		links, err := filepath.Glob(filepath.Join(root, folder, "*.wants", name))
		if err == nil && len(links) > 0 {
			return state
		}
	}
	if len(c.WantedBy) == 0 {
		return "static"
	}
	return "disabled"
}
