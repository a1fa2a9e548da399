package main

import (
	"os/exec"
	"slices"
	"strings"
	"testing"
)

const module = "github.com/novatui/novatui"

// layers lists the program from top to bottom, as docs/dev/architecture.md draws it. A package imports from its own
// layer and from those below. A directory stands for all packages in it, and the longest match decides.
var layers = []struct {
	name string
	dirs []string
}{
	{"commands", []string{"cmd", "docs", "e2e"}},
	{"wizard", []string{"ui"}},
	{"session", []string{"session", "app/backend", "report", "internal/recovery", "internal/view"}},
	{"procedures", []string{"workflows", "drills", "lab"}},
	{"facts", []string{"etcdops", "etcdops/agent", "etcdops/distro", "etcdops/data/fullbackup", "internal/kube", "internal/logs", "etcdops/starvault"}},
	{"nodes", []string{"remote", "inventory", "remote/debuglog", "remote/download"}},
	{"base", []string{"assets", "internal/dataloss", "internal/format", "internal/majority", "internal/scratch", "internal/sideeffect", "test/testkit", "internal/text"}},
}

// forbidden lists what the layers would allow, and a package must still not depend on, directly or through others.
var forbidden = []struct {
	from, to []string
	// direct forbids only an import, where the dependency through other packages is needed.
	direct bool
	reason string
}{
	{
		from: []string{"ui"}, to: []string{"session", "remote/ssh"},
		reason: "the wizard reaches a cluster only through app/backend, so its screens can be tested without one",
	},
	{
		from: []string{"ui"}, to: []string{"etcdops/diagnosis", "etcdops/logs/logrules", "internal/kube"}, direct: true,
		reason: "the wizard shows a verdict and never makes one, so it cannot disagree with novatui diagnose",
	},
	{
		from: []string{"workflows", "etcdops", "drills", "inventory", "report", "internal"}, to: []string{"remote/ssh"},
		reason: "session opens the connections; everything below it gets a remote.Conn",
	},
	{
		from: []string{
			"ui", "session", "workflows", "drills", "report", "internal",
			"app/session/runner", "app/output", "app/backup",
		},
		to:     []string{"lab"},
		reason: "the lab injects faults, so the code that repairs or backs up a real cluster must not reach it",
	},
	{
		from: []string{"workflows/engine", "workflows/engine/onnodes"}, to: []string{"etcdops"},
		reason: "the engine runs any plan, and knows nothing about etcd",
	},
	{
		from: []string{"lab"}, to: []string{"etcdops", "workflows", "remote"},
		reason: "tests judge the probes, the diagnosis and the procedures against the lab, so it must not share their mistakes",
	},
	{
		from:   []string{"cmd/novatui-agent"},
		to:     []string{"lab", "remote", "workflows", "etcdops/data/objects", "etcdops/diagnosis", "internal/recovery"},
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
			t.Errorf("%s is in no layer: move it into the directory of one, or add it to layers", pkg.name)
			continue
		}
		for _, imported := range pkg.imports {
			if other := findLayer(imported); other >= 0 && other < own {
				t.Errorf("%s (layer %q) imports %s from the higher layer %q", pkg.name, layers[own].name, imported, layers[other].name)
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
				if isIn(pkg.name, rule.from...) && isIn(dep, rule.to...) {
					t.Errorf("%s depends on %s: %s", pkg.name, dep, rule.reason)
				}
			}
		}
	}
}

func TestOnlyTestsImportTestHelpers(t *testing.T) {
	for _, pkg := range listPackages(t) {
		if i := slices.IndexFunc(pkg.imports, isTestHelper); i >= 0 && !isIn(pkg.name, "e2e") {
			t.Errorf("%s imports %s, which is for tests", pkg.name, pkg.imports[i])
		}
	}
}

// TestGoroutinesHaveOwners checks that only the packages that docs/dev/architecture.md names start goroutines.
func TestGoroutinesHaveOwners(t *testing.T) {
	var dirs []string
	for _, layer := range layers {
		dirs = append(dirs, layer.dirs...)
	}
	for _, file := range goFiles(t, dirs...) {
		if isIn(file, "remote", "workflows/engine", "etcdops/data/etcddb", "lab", "e2e", "test/testkit") {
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

func isTestHelper(name string) bool {
	return strings.HasSuffix(name, "test") || isIn(name, "test/testkit")
}

// findLayer returns the index of a package's layer, or -1.
func findLayer(name string) int {
	found, longest := -1, 0
	for i, layer := range layers {
		for _, dir := range layer.dirs {
			if isIn(name, dir) && len(dir) > longest {
				found, longest = i, len(dir)
			}
		}
	}
	return found
}

// listPackages returns the module's packages, without the helpers of tests.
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
		if name := keepOurs(columns[0])[0]; !isTestHelper(name) {
			packages = append(packages, goPackage{name: name, imports: keepOurs(columns[1]), deps: keepOurs(columns[2])})
		}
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
