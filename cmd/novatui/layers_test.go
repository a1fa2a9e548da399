package main

import (
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

const module = "github.com/novatui/novatui"

// layers lists the top-level directories as docs/dev/architecture.md does. Each imports only from those after it.
var layers = []string{"test", "docs", "cmd", "ui", "app", "workflows", "etcdops", "remote", "internal", "assets"}

// forbidden lists what the layers would allow, and a package must still not depend on, directly or through others.
var forbidden = []struct {
	from, to []string
	// except is a package in from to which the rule does not apply.
	except string
	// direct forbids only an import, where the dependency through other packages is needed.
	direct bool
	reason string
}{
	{
		from: []string{"ui"}, to: []string{"app/session", "remote/ssh"},
		reason: "the wizard reaches a cluster only through app/backend, so its screens can be tested without one",
	},
	{
		from: []string{"ui"}, to: []string{"etcdops/collect", "etcdops/diagnosis", "etcdops/logs", "etcdops/controlplane"}, direct: true,
		reason: "the wizard shows a verdict and never makes one, so it cannot disagree with novatui diagnose",
	},
	{
		from: []string{"workflows", "etcdops", "remote/inventory", "app/recovery/replay", "app/recovery/rescue"}, to: []string{"remote/ssh"},
		reason: "app/session opens the connections; everything below it gets a remote.Conn",
	},
	{
		from: []string{"ui", "app/session", "app/output", "app/recovery", "app/undelete", "app/practice/drills"}, to: []string{"app/practice/lab"},
		reason: "the lab injects faults, so the code that repairs or backs up a real cluster must not reach it",
	},
	{
		from: []string{"app/backup"}, except: "app/backup/rehearsal", to: []string{"app/practice/lab"},
		reason: "the lab injects faults, and only a rehearsal restores a backup there",
	},
	{
		from: []string{"workflows/engine"}, to: []string{"etcdops"},
		reason: "the engine runs any plan, and knows nothing about etcd",
	},
	{
		from: []string{"app/practice/lab"}, to: []string{"etcdops", "workflows", "remote"},
		reason: "tests judge the probes, the diagnosis and the procedures against the lab, so it must not share their mistakes",
	},
	{
		from:   []string{"cmd/novatui-agent"},
		to:     []string{"app", "workflows", "remote", "etcdops/data/objects", "etcdops/diagnosis"},
		reason: "the agent is uploaded and runs as root: it stays small, with no server, no fault injection and no connections",
	},
}

// goPackage is a package of ours, with those of ours that it needs. Its tests may import anything.
type goPackage struct {
	name          string
	imports, deps []string
}

func TestNoImportRunsUpward(t *testing.T) {
	for _, pkg := range listPackages(t) {
		own := findLayer(pkg.name)
		if own < 0 {
			t.Errorf("%s is in no layer: move it into one of %v", pkg.name, layers)
			continue
		}
		for _, imported := range pkg.imports {
			if other := findLayer(imported); other >= 0 && other < own {
				t.Errorf("%s imports %s, which is above it", pkg.name, imported)
			}
		}
	}
}

func TestForbiddenDependencies(t *testing.T) {
	packages := listPackages(t)
	for _, rule := range forbidden {
		for _, dir := range slices.Concat(rule.from, rule.to) {
			if !slices.ContainsFunc(packages, func(pkg goPackage) bool { return isIn(pkg.name, dir) }) {
				t.Errorf("a rule names %s, which has no package", dir)
			}
		}
		for _, pkg := range packages {
			deps := pkg.deps
			if rule.direct {
				deps = pkg.imports
			}
			for _, dep := range deps {
				if isIn(pkg.name, rule.from...) && pkg.name != rule.except && isIn(dep, rule.to...) {
					t.Errorf("%s depends on %s: %s", pkg.name, dep, rule.reason)
				}
			}
		}
	}
}

// TestGoroutinesHaveOwners checks that only the packages that docs/dev/architecture.md names start goroutines.
func TestGoroutinesHaveOwners(t *testing.T) {
	for _, file := range goFiles(t, layers...) {
		if filepath.Dir(file) == "remote" || isIn(file, "remote/ssh", "workflows/engine", "etcdops/data/etcddb", "app/practice/lab", "test") {
			continue
		}
		for _, line := range goStatements(t, file) {
			t.Errorf("%s:%d: a go statement has no place here", file, line)
		}
	}
}

func isIn(name string, dirs ...string) bool {
	return slices.ContainsFunc(dirs, func(dir string) bool { return strings.HasPrefix(name+"/", dir+"/") })
}

// findLayer returns the index of a package's layer, or -1.
func findLayer(name string) int {
	return slices.IndexFunc(layers, func(dir string) bool { return isIn(name, dir) })
}

// listPackages returns the module's packages.
func listPackages(t *testing.T) []goPackage {
	t.Helper()
	var stderr strings.Builder
	cmd := exec.CommandContext(t.Context(), "go", "list", "-f", `{{.ImportPath}}|{{join .Imports " "}}|{{join .Deps " "}}`, "./...")
	cmd.Dir, cmd.Stderr = "../..", &stderr
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("go list: %v\n%s", err, &stderr)
	}
	var packages []goPackage
	for line := range strings.Lines(string(out)) {
		columns := strings.Split(line, "|")
		packages = append(packages, goPackage{name: keepOurs(columns[0])[0], imports: keepOurs(columns[1]), deps: keepOurs(columns[2])})
	}
	if len(packages) == 0 {
		t.Fatal("go list found no package")
	}
	return packages
}

// keepOurs returns the module's packages in a list of import paths, relative to its root.
func keepOurs(paths string) []string {
	var ours []string
	for path := range strings.FieldsSeq(paths) {
		if name, ok := strings.CutPrefix(path, module+"/"); ok {
			ours = append(ours, name)
		}
	}
	return ours
}
