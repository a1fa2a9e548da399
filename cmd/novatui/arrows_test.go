package main

import (
	"encoding/json"
	"errors"
	"io"
	"os/exec"
	"slices"
	"strings"
	"testing"
)

const module = "github.com/novatui/novatui"

// arrows are the packages of ours that each package may import. docs/architecture.md gives
// the reasons. Programs (cmd, e2e, docs) may import everything.
// A folder stands for the packages below it too.
var arrows = map[string][]string{
	"session":              {"internal/dataloss", "internal/runbook", "internal/rollforward", "internal/monitor", "internal/runhistory", "internal/debuglog", "internal/agent/agentfile", "internal/agent/protocol", "ui/backend", "report", "workflows", "workflows/engine", "workflows/onnodes", "etcdops", "etcdops/diagnosis", "etcdops/history", "etcdops/objects", "inventory", "remote", "remote/ssh", "internal/encryption", "remote/script", "internal/fullbackup", "internal/walarchive"},
	"report":               {"internal/dataloss", "workflows", "workflows/engine", "etcdops", "inventory", "remote"},
	"drills":               {"internal/textfile"},
	"drills/staging":       {"drills", "etcdops", "remote", "remote/script"},
	"ui":                   {"internal/dataloss", "internal/runbook", "internal/wordwrap", "internal/monitor", "internal/runhistory", "ui", "drills", "report", "workflows", "workflows/engine", "etcdops", "etcdops/history", "etcdops/objects", "assets", "internal/snapshotview"},
	"workflows":            {"internal/dataloss", "workflows/internal/live", "workflows/internal/planning", "workflows/internal/stepkit", "workflows/internal/verify", "workflows/internal/guard", "workflows/internal/query", "workflows/engine", "etcdops", "etcdops/diagnosis", "etcdops/history", "etcdops/objects", "remote", "remote/script", "internal/encryption", "internal/planecheck", "workflows/internal/kubecerts", "workflows/internal/postrestore", "internal/fullbackup", "workflows/internal/rebuild", "internal/runbook", "workflows/internal/manual"},
	"workflows/engine":     {"internal/dataloss", "workflows/onnodes", "remote"},
	"workflows/onnodes":    {"remote", "remote/script"},
	"etcdops":              {"etcdops/internal/nodeops", "etcdops/internal/etcdconf", "internal/agent/protocol", "internal/starvault", "internal/controlplane", "internal/backupfile", "etcdops/history", "etcdops/objects", "remote", "remote/script", "internal/encryption"},
	"etcdops/history":      {"internal/leaseclock", "internal/backupfile", "remote"},
	"etcdops/objects":      {"etcdops/history", "internal/kubeobject"},
	"etcdops/kopia":        {"etcdops/history", "remote", "internal/textfile"},
	"etcdops/etcdlog":      {"etcdops", "internal/textfile"},
	"etcdops/logrules":     {"etcdops", "etcdops/etcdlog", "assets"},
	"etcdops/diagnosis":    {"internal/distro", "internal/controlplane", "internal/planecheck", "remote", "etcdops", "etcdops/etcdlog", "etcdops/history", "etcdops/logrules", "internal/kuberules", "internal/speaker"},
	"etcdops/explain":      {"etcdops", "etcdops/etcdlog", "etcdops/logrules", "etcdops/diagnosis", "internal/kuberules", "internal/speaker", "remote"},
	"internal/speaker":     {"etcdops/etcdlog"},
	"internal/kuberules":   {"etcdops", "etcdops/etcdlog", "etcdops/logrules", "internal/speaker", "assets"},
	"remote":               {},
	"remote/script":        {"remote", "assets"},
	"remote/ssh":           {"remote"},
	"remote/remotetest":    {"remote"},
	"inventory":            {"remote", "internal/textfile"},
	"assets":               {},
	"assets/msg":           {"assets"},
	"lab":                  {"internal/agent/etcdutlcmd", "lab/internal/dataset", "lab/internal/envfile", "lab/internal/journal", "lab/internal/kubeadm", "lab/internal/proc", "lab/internal/sshd", "lab/internal/unitfile", "assets", "lab/control", "lab/etcdnode"},
	"lab/control":          {},
	"lab/systemctl":        {"lab/control"},
	"lab/etcdnode":         {},
	"internal/backupfile":  {"remote"},
	"internal/shellscript": {},
	"internal/dataloss":    {},
	"internal/leaseclock":  {},
	"internal/timearg":     {},
	"internal/textfile":    {},
	"internal/wordwrap":    {},
	"internal/monitor":     {"internal/runbook", "etcdops", "etcdops/history"},
	"internal/runhistory":  {"report", "workflows", "workflows/engine"},
	"internal/debuglog":    {"remote", "remote/script"},
	"internal/trust":       {"session", "inventory", "remote"},
	"internal/undelete":    {"internal/output", "internal/clierr", "session", "etcdops/history", "etcdops/objects", "remote", "internal/keyring"},
	// The wizard's Snapshots tab: its interface, and the implementation.
	"internal/snapshotview":    {"etcdops", "etcdops/objects"},
	"internal/snapshotbrowser": {"internal/pointintime", "internal/replay", "internal/kubeobject", "internal/snapshotview", "internal/auditlog", "internal/backup", "internal/undelete", "session", "etcdops", "etcdops/history", "etcdops/objects", "remote", "internal/keyring"},
	// The control plane: its facts, and their evaluation.
	"internal/controlplane": {"etcdops/history", "internal/textfile", "remote", "remote/script"},
	"internal/planecheck":   {"internal/distro", "etcdops", "internal/controlplane", "internal/kuberules", "internal/speaker", "remote"},
	// What the commands do.
	"internal/output":     {"internal/dataloss", "internal/starvault", "internal/novabackup", "internal/wordwrap", "session", "ui/screens", "ui/text", "workflows", "workflows/engine", "etcdops", "etcdops/explain", "etcdops/history", "etcdops/objects", "internal/kuberules", "internal/speaker", "remote", "internal/clierr", "internal/distro", "internal/runbook"},
	"internal/planscript": {"internal/output", "workflows", "workflows/engine", "workflows/onnodes", "etcdops", "remote", "remote/script", "remote/ssh"},
	"internal/runner":     {"internal/output", "internal/clierr", "session", "report", "workflows", "workflows/engine", "etcdops", "remote"},
	"internal/clierr":     {},
	"internal/backup":     {"internal/starvault", "internal/vaultsnapshot", "internal/novabackup", "internal/output", "internal/clierr", "internal/backupfile", "session", "workflows/engine", "etcdops", "etcdops/history", "etcdops/kopia", "remote", "workflows", "internal/fullbackup", "internal/walarchive", "internal/distro"},
	"internal/rehearsal":  {"internal/backup", "internal/drill", "internal/output", "internal/clierr", "lab", "session", "workflows", "workflows/engine", "etcdops", "etcdops/history", "etcdops/objects", "internal/fullbackup"},
	"internal/drill":      {"internal/dataloss", "internal/runner", "inventory", "internal/output", "internal/clierr", "drills", "drills/staging", "lab", "session", "ui/backend", "workflows", "workflows/engine", "etcdops", "etcdops/objects", "remote", "assets", "internal/drilltask"},
	"internal/classroom":  {"internal/drill", "internal/output", "internal/clierr", "drills", "lab", "lab/etcdnode", "session", "ui", "ui/backend", "ui/text", "workflows/engine", "remote"},
	"internal/drilltask":  {"drills", "lab", "lab/control", "remote"},
	"internal/encryption": {"etcdops/history", "internal/backupfile", "internal/kubeobject", "internal/textfile"},
	"internal/keyring":    {"etcdops/history", "etcdops/objects", "internal/clierr", "internal/encryption", "remote", "session"},
	"internal/fullbackup": {"etcdops", "remote", "remote/script", "internal/distro"},
	// Replaying WALs.
	"internal/raftlog":         {},
	"internal/raftlog/waltest": {"internal/testkit"},
	"internal/lineage":         {"internal/raftlog", "etcdops/history"},
	"internal/walarchive":      {"internal/lineage", "internal/raftlog", "workflows/engine", "etcdops", "etcdops/history", "remote", "remote/script"},
	"internal/replay":          {"internal/leaseclock", "internal/lineage", "internal/raftlog", "internal/kubeobject", "etcdops/history"},
	"internal/boltpages":       {"internal/backupfile"},
	"internal/rescue":          {"internal/lineage", "internal/boltpages", "internal/raftlog", "internal/replay", "etcdops", "etcdops/history", "etcdops/objects", "remote"},
	"internal/pointintime":     {"internal/walarchive", "internal/clierr", "internal/replay", "internal/rollforward", "session", "etcdops", "etcdops/history"},
	"internal/rollforward":     {"internal/lineage", "internal/rescue", "etcdops/objects", "internal/raftlog", "internal/replay", "workflows", "workflows/engine", "etcdops", "etcdops/history", "remote", "remote/script", "internal/walarchive"},
	// K3s, RKE2 and k0s.
	"internal/distro": {"remote", "remote/script"},
	// Repairs by hand.
	"workflows/internal/manual": {"etcdops", "etcdops/history", "internal/distro", "internal/runbook", "remote", "workflows/internal/guard", "workflows/internal/planning", "workflows/internal/query"},
	"internal/runbook":          {"etcdops", "internal/distro", "remote"},
	// StarVault, and the audit trail.
	"internal/starvault":     {"internal/textfile", "remote", "remote/script"},
	"internal/vaultsnapshot": {"remote"},
	"internal/novabackup":    {"etcdops/history", "etcdops/objects", "remote"},
	"internal/ldaplogin":     {"internal/clierr", "internal/output", "internal/starvault", "internal/textfile", "remote", "remote/script"},
	"internal/runevents":     {"internal/textfile", "workflows/engine", "remote"},
	"internal/auditlog":      {"internal/output", "internal/kubeobject", "internal/textfile", "session", "etcdops", "etcdops/history", "etcdops/objects", "remote", "remote/script"},
	// The agent, with all that it may contain.
	"cmd/novatui-agent":         {"internal/agent"},
	"internal/agent":            {"internal/agent/etcdutlcmd", "internal/agent/protocol", "etcdops/history", "internal/backupfile", "internal/kubeobject", "remote", "internal/encryption"},
	"internal/agent/protocol":   {"etcdops/history", "internal/kubeobject", "internal/encryption"},
	"internal/kubeobject":       {"etcdops/history"},
	"internal/agent/agentfile":  {"remote"},
	"internal/agent/etcdutlcmd": {},
	// What only lab imports.
	"lab/internal/dataset":  {},
	"lab/internal/envfile":  {},
	"lab/internal/journal":  {"lab/internal/unitfile"},
	"lab/internal/kubeadm":  {"lab/etcdnode"},
	"lab/internal/proc":     {"lab/internal/envfile"},
	"lab/internal/sshd":     {"lab/internal/envfile", "lab/internal/proc"},
	"lab/internal/unitfile": {"lab/internal/envfile"},
	// What only etcdops imports.
	"etcdops/internal/nodeops":  {"internal/distro", "etcdops/internal/etcdconf", "internal/agent/protocol", "internal/backupfile", "etcdops/history", "remote", "remote/script"},
	"etcdops/internal/etcdconf": {"internal/shellscript", "remote", "remote/script"},
	// What only workflows imports.
	"workflows/internal/guard":       {"workflows/engine", "workflows/internal/query", "etcdops", "etcdops/diagnosis", "etcdops/history", "remote", "internal/encryption"},
	"workflows/internal/query":       {"etcdops", "etcdops/diagnosis"},
	"workflows/internal/planning":    {"etcdops/objects", "workflows/internal/guard", "workflows/internal/query", "etcdops", "etcdops/diagnosis", "internal/fullbackup"},
	"workflows/internal/live":        {"workflows/engine", "etcdops", "etcdops/diagnosis"},
	"workflows/internal/verify":      {"workflows/engine", "workflows/internal/live", "workflows/internal/planning", "workflows/internal/query", "etcdops", "remote"},
	"workflows/internal/stepkit":     {"workflows/engine", "workflows/internal/guard", "workflows/internal/live", "workflows/internal/planning", "workflows/internal/query", "workflows/internal/verify", "etcdops", "etcdops/history", "remote", "remote/script", "internal/encryption"},
	"workflows/internal/kubecerts":   {"etcdops", "internal/controlplane", "internal/planecheck", "remote", "remote/script", "workflows/engine", "workflows/internal/guard", "workflows/internal/live", "workflows/internal/planning", "workflows/internal/query", "workflows/internal/stepkit", "workflows/internal/verify"},
	"workflows/internal/postrestore": {"etcdops", "internal/controlplane", "remote", "remote/script", "workflows/engine", "workflows/internal/guard", "workflows/internal/live", "workflows/internal/planning", "workflows/internal/query", "workflows/internal/stepkit", "workflows/internal/verify"},
	"workflows/internal/rebuild":     {"etcdops", "internal/fullbackup", "remote", "remote/script", "workflows/engine", "workflows/internal/guard", "workflows/internal/planning", "workflows/internal/query", "workflows/internal/stepkit", "workflows/internal/verify"},
	// Tests only.
	"workflows/internal/guardtest":       {"etcdops", "internal/distro", "workflows/engine", "workflows/internal/guard"},
	"internal/encryption/encryptiontest": {"internal/testkit"},
	"internal/testkit":                   {},
	"internal/pinned":                    {},
	"lab/labtest":                        {"lab/control", "internal/agent/agentfile"},
	"etcdops/etcdlog/logtest":            {},
	"remote/script/scripttest":           {"remote/script", "lab/labtest"},
}

// leaf may be imported by everybody.
const leaf = "assets/msg"

type goPackage struct {
	ImportPath string
	Imports    []string
}

// TestArrows: no package imports one of ours that the architecture does not
// allow. Test files are free: tests run the real thing.
func TestArrows(t *testing.T) {
	seen := map[string]bool{}
	for _, pkg := range listPackages(t) {
		name := strings.TrimPrefix(strings.TrimPrefix(pkg.ImportPath, module), "/")
		owner, allowed, known := rule(name)
		seen[owner] = true
		if !known {
			free := []string{"cmd/", "e2e/", "docs/"} // programs and whole-cluster tests
			if !slices.ContainsFunc(free, func(dir string) bool { return strings.HasPrefix(name+"/", dir) }) {
				t.Errorf("%s is not in arrows: decide what it may import", name)
			}
			continue
		}
		for _, imported := range pkg.Imports {
			ours, ok := strings.CutPrefix(imported, module+"/")
			if !ok || ours == leaf {
				continue
			}
			if to, _, _ := rule(ours); !slices.Contains(allowed, ours) && !(to == "ui" && slices.Contains(allowed, to)) {
				t.Errorf("%s imports %s: the architecture allows only %v", name, ours, allowed)
			}
		}
	}
	for owner := range arrows {
		if !seen[owner] {
			t.Errorf("the table names %s, which has no package", owner)
		}
	}
}

// rule finds the table's row for a package: its own, or that of ui for what
// lies below ui.
func rule(name string) (owner string, allowed []string, known bool) {
	if strings.HasPrefix(name, "ui/") {
		name = "ui"
	}
	allowed, known = arrows[name]
	return name, allowed, known
}

// TestGoroutinesHaveOwners: ui and etcdops contain no go statement; see
// docs/architecture.md for where goroutines live.
func TestGoroutinesHaveOwners(t *testing.T) {
	for _, file := range goFiles(t, append([]string{"ui", "etcdops", "cmd/novatui-agent", "session", "workflows", "inventory", "assets"}, commandDirs...)...) {
		if strings.HasPrefix(file, "workflows/engine/") || strings.HasPrefix(file, "etcdops/history/") {
			continue
		}
		for _, line := range goStatements(t, file) {
			t.Errorf("%s:%d: a go statement has no place here", file, line)
		}
	}
}

func listPackages(t *testing.T) []goPackage {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "go", "list", "-json=ImportPath,Imports", "./...")
	cmd.Dir = "../.."
	out, err := cmd.Output()
	if err != nil {
		var exit *exec.ExitError
		if errors.As(err, &exit) {
			t.Fatalf("go list: %v\n%s", err, exit.Stderr)
		}
		t.Fatal(err)
	}
	var packages []goPackage
	dec := json.NewDecoder(strings.NewReader(string(out)))
	for {
		var p goPackage
		err := dec.Decode(&p)
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			t.Fatal(err)
		}
		packages = append(packages, p)
	}
	if len(packages) < len(arrows) {
		t.Fatalf("go list found %d packages only", len(packages))
	}
	return packages
}
