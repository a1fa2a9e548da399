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
	"session":                                {"internal/dataloss", "internal/distro/runbook", "internal/recovery/rollforward", "internal/view/monitor", "internal/view/runhistory", "internal/debuglog", "internal/agent/agentfile", "internal/agent/protocol", "ui/backend", "report", "workflows", "workflows/engine", "workflows/onnodes", "etcdops", "etcdops/diagnosis", "etcdops/history", "etcdops/objects", "inventory", "remote", "remote/ssh", "internal/kube/encryption", "remote/script", "internal/fullbackup", "internal/recovery/walarchive"},
	"report":                                 {"internal/dataloss", "workflows", "workflows/engine", "etcdops", "inventory", "remote"},
	"drills":                                 {"internal/text/textfile"},
	"drills/staging":                         {"drills", "etcdops", "remote", "remote/script"},
	"ui":                                     {"internal/dataloss", "internal/distro/runbook", "internal/text/wordwrap", "internal/view/monitor", "internal/view/runhistory", "ui", "drills", "report", "workflows", "workflows/engine", "etcdops", "etcdops/history", "etcdops/objects", "assets", "internal/view/snapshotview"},
	"workflows":                              {"internal/dataloss", "workflows/internal/live", "workflows/internal/planning", "workflows/internal/stepkit", "workflows/internal/verify", "workflows/internal/guard", "workflows/internal/query", "workflows/engine", "etcdops", "etcdops/diagnosis", "etcdops/history", "etcdops/objects", "remote", "remote/script", "internal/kube/encryption", "internal/kube/planecheck", "workflows/internal/kubecerts", "workflows/internal/postrestore", "internal/fullbackup", "workflows/internal/rebuild", "internal/distro/runbook", "workflows/internal/manual"},
	"workflows/engine":                       {"internal/dataloss", "workflows/onnodes", "remote"},
	"workflows/onnodes":                      {"remote", "remote/script"},
	"etcdops":                                {"etcdops/internal/nodeops", "etcdops/internal/etcdconf", "internal/agent/protocol", "internal/starvault", "internal/kube/controlplane", "internal/format/backupfile", "etcdops/history", "etcdops/objects", "remote", "remote/script", "internal/kube/encryption"},
	"etcdops/history":                        {"internal/kube/leaseclock", "internal/format/backupfile", "remote"},
	"etcdops/objects":                        {"etcdops/history", "internal/kube/kubeobject"},
	"etcdops/kopia":                          {"etcdops/history", "remote", "internal/text/textfile"},
	"etcdops/etcdlog":                        {"etcdops", "internal/text/textfile"},
	"etcdops/logrules":                       {"etcdops", "etcdops/etcdlog", "assets"},
	"etcdops/diagnosis":                      {"internal/distro", "internal/kube/controlplane", "internal/kube/planecheck", "remote", "etcdops", "etcdops/etcdlog", "etcdops/history", "etcdops/logrules", "internal/kube/kuberules", "internal/kube/speaker"},
	"etcdops/explain":                        {"etcdops", "etcdops/etcdlog", "etcdops/logrules", "etcdops/diagnosis", "internal/kube/kuberules", "internal/kube/speaker", "remote"},
	"internal/kube/speaker":                  {"etcdops/etcdlog"},
	"internal/kube/kuberules":                {"etcdops", "etcdops/etcdlog", "etcdops/logrules", "internal/kube/speaker", "assets"},
	"remote":                                 {},
	"remote/script":                          {"remote", "assets"},
	"remote/ssh":                             {"remote"},
	"remote/remotetest":                      {"remote"},
	"inventory":                              {"remote", "internal/text/textfile"},
	"assets":                                 {},
	"assets/msg":                             {"assets"},
	"lab":                                    {"internal/agent/etcdutlcmd", "lab/internal/dataset", "lab/internal/envfile", "lab/internal/journal", "lab/internal/kubeadm", "lab/internal/proc", "lab/internal/sshd", "lab/internal/unitfile", "assets", "lab/control", "lab/etcdnode"},
	"lab/control":                            {},
	"lab/systemctl":                          {"lab/control"},
	"lab/etcdnode":                           {},
	"internal/format/backupfile":             {"remote"},
	"internal/text/shellscript":              {},
	"internal/dataloss":                      {},
	"internal/kube/leaseclock":               {},
	"cmd/novatui/internal/timearg":           {},
	"internal/text/textfile":                 {},
	"internal/text/wordwrap":                 {},
	"internal/view/monitor":                  {"internal/distro/runbook", "etcdops", "etcdops/history"},
	"internal/view/runhistory":               {"report", "workflows", "workflows/engine"},
	"internal/debuglog":                      {"remote", "remote/script"},
	"cmd/novatui/internal/trust":             {"session", "inventory", "remote"},
	"cmd/novatui/internal/snapshot/undelete": {"cmd/novatui/internal/output", "cmd/novatui/internal/clierr", "session", "etcdops/history", "etcdops/objects", "remote", "cmd/novatui/internal/snapshot/keyring"},
	// The wizard's Snapshots tab: its interface, and the implementation.
	"internal/view/snapshotview":                    {"etcdops", "etcdops/objects"},
	"cmd/novatui/internal/snapshot/snapshotbrowser": {"cmd/novatui/internal/snapshot/pointintime", "internal/recovery/replay", "internal/kube/kubeobject", "internal/view/snapshotview", "cmd/novatui/internal/audit/auditlog", "cmd/novatui/internal/snapshot/backup", "cmd/novatui/internal/snapshot/undelete", "session", "etcdops", "etcdops/history", "etcdops/objects", "remote", "cmd/novatui/internal/snapshot/keyring"},
	// The control plane: its facts, and their evaluation.
	"internal/kube/controlplane": {"etcdops/history", "internal/text/textfile", "remote", "remote/script"},
	"internal/kube/planecheck":   {"internal/distro", "etcdops", "internal/kube/controlplane", "internal/kube/kuberules", "internal/kube/speaker", "remote"},
	// What the commands do.
	"cmd/novatui/internal/output":             {"internal/dataloss", "internal/starvault", "cmd/novatui/internal/snapshot/novabackup", "internal/text/wordwrap", "session", "ui/screens", "ui/text", "workflows", "workflows/engine", "etcdops", "etcdops/explain", "etcdops/history", "etcdops/objects", "internal/kube/kuberules", "internal/kube/speaker", "remote", "cmd/novatui/internal/clierr", "internal/distro", "internal/distro/runbook"},
	"cmd/novatui/internal/planscript":         {"cmd/novatui/internal/output", "workflows", "workflows/engine", "workflows/onnodes", "etcdops", "remote", "remote/script", "remote/ssh"},
	"cmd/novatui/internal/runner":             {"cmd/novatui/internal/output", "cmd/novatui/internal/clierr", "session", "report", "workflows", "workflows/engine", "etcdops", "remote"},
	"cmd/novatui/internal/clierr":             {},
	"cmd/novatui/internal/snapshot/backup":    {"internal/starvault", "cmd/novatui/internal/vault/vaultsnapshot", "cmd/novatui/internal/snapshot/novabackup", "cmd/novatui/internal/output", "cmd/novatui/internal/clierr", "internal/format/backupfile", "session", "workflows/engine", "etcdops", "etcdops/history", "etcdops/kopia", "remote", "workflows", "internal/fullbackup", "internal/recovery/walarchive", "internal/distro"},
	"cmd/novatui/internal/snapshot/rehearsal": {"cmd/novatui/internal/snapshot/backup", "cmd/novatui/internal/training/drill", "cmd/novatui/internal/output", "cmd/novatui/internal/clierr", "lab", "session", "workflows", "workflows/engine", "etcdops", "etcdops/history", "etcdops/objects", "internal/fullbackup"},
	"cmd/novatui/internal/training/drill":     {"internal/dataloss", "cmd/novatui/internal/runner", "inventory", "cmd/novatui/internal/output", "cmd/novatui/internal/clierr", "drills", "drills/staging", "lab", "session", "ui/backend", "workflows", "workflows/engine", "etcdops", "etcdops/objects", "remote", "assets", "cmd/novatui/internal/training/drilltask"},
	"cmd/novatui/internal/training/classroom": {"cmd/novatui/internal/training/drill", "cmd/novatui/internal/output", "cmd/novatui/internal/clierr", "drills", "lab", "lab/etcdnode", "session", "ui", "ui/backend", "ui/text", "workflows/engine", "remote"},
	"cmd/novatui/internal/training/drilltask": {"drills", "lab", "lab/control", "remote"},
	"internal/kube/encryption":                {"etcdops/history", "internal/format/backupfile", "internal/kube/kubeobject", "internal/text/textfile"},
	"cmd/novatui/internal/snapshot/keyring":   {"etcdops/history", "etcdops/objects", "cmd/novatui/internal/clierr", "internal/kube/encryption", "remote", "session"},
	"internal/fullbackup":                     {"etcdops", "remote", "remote/script", "internal/distro"},
	// Replaying WALs.
	"internal/format/raftlog":                   {},
	"internal/format/raftlog/waltest":           {"internal/testkit"},
	"internal/recovery/lineage":                 {"internal/format/raftlog", "etcdops/history"},
	"internal/recovery/walarchive":              {"internal/recovery/lineage", "internal/format/raftlog", "workflows/engine", "etcdops", "etcdops/history", "remote", "remote/script"},
	"internal/recovery/replay":                  {"internal/kube/leaseclock", "internal/recovery/lineage", "internal/format/raftlog", "internal/kube/kubeobject", "etcdops/history"},
	"internal/format/boltpages":                 {"internal/format/backupfile"},
	"internal/recovery/rescue":                  {"internal/recovery/lineage", "internal/format/boltpages", "internal/format/raftlog", "internal/recovery/replay", "etcdops", "etcdops/history", "etcdops/objects", "remote"},
	"cmd/novatui/internal/snapshot/pointintime": {"internal/recovery/walarchive", "cmd/novatui/internal/clierr", "internal/recovery/replay", "internal/recovery/rollforward", "session", "etcdops", "etcdops/history"},
	"internal/recovery/rollforward":             {"internal/recovery/lineage", "internal/recovery/rescue", "etcdops/objects", "internal/format/raftlog", "internal/recovery/replay", "workflows", "workflows/engine", "etcdops", "etcdops/history", "remote", "remote/script", "internal/recovery/walarchive"},
	// K3s, RKE2 and k0s.
	"internal/distro": {"remote", "remote/script"},
	// Repairs by hand.
	"workflows/internal/manual": {"etcdops", "etcdops/history", "internal/distro", "internal/distro/runbook", "remote", "workflows/internal/guard", "workflows/internal/planning", "workflows/internal/query"},
	"internal/distro/runbook":   {"etcdops", "internal/distro", "remote"},
	// StarVault, and the audit trail.
	"internal/starvault":                       {"internal/text/textfile", "remote", "remote/script"},
	"cmd/novatui/internal/vault/vaultsnapshot": {"remote"},
	"cmd/novatui/internal/snapshot/novabackup": {"etcdops/history", "etcdops/objects", "remote"},
	"cmd/novatui/internal/vault/ldaplogin":     {"cmd/novatui/internal/clierr", "cmd/novatui/internal/output", "internal/starvault", "internal/text/textfile", "remote", "remote/script"},
	"cmd/novatui/internal/audit/runevents":     {"internal/text/textfile", "workflows/engine", "remote"},
	"cmd/novatui/internal/audit/auditlog":      {"cmd/novatui/internal/output", "internal/kube/kubeobject", "internal/text/textfile", "session", "etcdops", "etcdops/history", "etcdops/objects", "remote", "remote/script"},
	// The agent, with all that it may contain.
	"cmd/novatui-agent":         {"internal/agent"},
	"internal/agent":            {"internal/agent/etcdutlcmd", "internal/agent/protocol", "etcdops/history", "internal/format/backupfile", "internal/kube/kubeobject", "remote", "internal/kube/encryption"},
	"internal/agent/protocol":   {"etcdops/history", "internal/kube/kubeobject", "internal/kube/encryption"},
	"internal/kube/kubeobject":  {"etcdops/history"},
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
	"etcdops/internal/nodeops":  {"internal/distro", "etcdops/internal/etcdconf", "internal/agent/protocol", "internal/format/backupfile", "etcdops/history", "remote", "remote/script"},
	"etcdops/internal/etcdconf": {"internal/text/shellscript", "remote", "remote/script"},
	// What only workflows imports.
	"workflows/internal/guard":       {"workflows/engine", "workflows/internal/query", "etcdops", "etcdops/diagnosis", "etcdops/history", "remote", "internal/kube/encryption"},
	"workflows/internal/query":       {"etcdops", "etcdops/diagnosis"},
	"workflows/internal/planning":    {"etcdops/objects", "workflows/internal/guard", "workflows/internal/query", "etcdops", "etcdops/diagnosis", "internal/fullbackup"},
	"workflows/internal/live":        {"workflows/engine", "etcdops", "etcdops/diagnosis"},
	"workflows/internal/verify":      {"workflows/engine", "workflows/internal/live", "workflows/internal/planning", "workflows/internal/query", "etcdops", "remote"},
	"workflows/internal/stepkit":     {"workflows/engine", "workflows/internal/guard", "workflows/internal/live", "workflows/internal/planning", "workflows/internal/query", "workflows/internal/verify", "etcdops", "etcdops/history", "remote", "remote/script", "internal/kube/encryption"},
	"workflows/internal/kubecerts":   {"etcdops", "internal/kube/controlplane", "internal/kube/planecheck", "remote", "remote/script", "workflows/engine", "workflows/internal/guard", "workflows/internal/live", "workflows/internal/planning", "workflows/internal/query", "workflows/internal/stepkit", "workflows/internal/verify"},
	"workflows/internal/postrestore": {"etcdops", "internal/kube/controlplane", "remote", "remote/script", "workflows/engine", "workflows/internal/guard", "workflows/internal/live", "workflows/internal/planning", "workflows/internal/query", "workflows/internal/stepkit", "workflows/internal/verify"},
	"workflows/internal/rebuild":     {"etcdops", "internal/fullbackup", "remote", "remote/script", "workflows/engine", "workflows/internal/guard", "workflows/internal/planning", "workflows/internal/query", "workflows/internal/stepkit", "workflows/internal/verify"},
	// Tests only.
	"workflows/internal/guardtest":            {"etcdops", "internal/distro", "workflows/engine", "workflows/internal/guard"},
	"internal/kube/encryption/encryptiontest": {"internal/testkit"},
	"internal/testkit":                        {},
	"internal/testkit/pinned":                 {},
	"lab/labtest":                             {"lab/control", "internal/agent/agentfile"},
	"etcdops/etcdlog/logtest":                 {},
	"remote/script/scripttest":                {"remote/script", "lab/labtest"},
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
