package main

import (
	"errors"
	"iter"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/charmbracelet/x/ansi"

	"github.com/novatui/novatui/test/testkit/labtest"
)

// manualStep runs the example of a page whose command begins with "novatui " and command.
type manualStep struct {
	page, command string
	// earlier is the command in the manual of the last release, if that had another.
	earlier string
	// prepare brings the lab into the state that the page describes.
	prepare func(*archiveLab)
	status  int
	// dialogue is that of runOnTerminal.
	dialogue []string
}

// manualScenario has the examples in an order in which one lab can show them all.
var manualScenario = []manualStep{
	{page: "what-can-go-wrong.md", command: "explain"},
	{page: "incident/explain.md", command: "explain"},
	{page: "practice/drills.md", command: "drill list"},

	{page: "incident/first-steps.md", command: "status", prepare: injectFault("corrupt-db")},
	{page: "reference/diagnosis.md", command: "diagnose"},
	{page: "reference/procedures.md", command: "diagnose"},
	{page: "reference/scripting.md", command: "diagnose"},
	{page: "incident/bundles.md", command: "diagnose"},
	{page: "incident/members.md", command: "rejoin"},
	{page: "incident/first-steps.md", command: "plan"},
	{page: "incident/first-steps.md", command: "apply"},
	{page: "incident/runs.md", command: "history"},

	{page: "backups/nightly.md", command: "--batch", prepare: createPrices},
	{page: "setup/audit-events.md", command: "events"},
	{page: "snapshots.md", command: "snapshot verify"},
	{page: "backups/rehearse.md", command: "rehearse"},
	{page: "backups/nightly.md", prepare: deletePricesUnderFollower, command: "status", earlier: "diagnose"},
	{page: "recovery/deleted-objects.md", command: "undelete"},
	{page: "recovery/deleted-objects.md", command: "snapshot get"},
	{page: "recovery/deleted-objects.md", command: "snapshot diff"},
	{page: "reference/procedures.md", command: "restore", status: 3},

	{page: "incident/replay.md", command: "restore /backup", prepare: injectFault("lose-databases")},
	{page: "incident/replay.md", command: "restore --rescue"},
	{page: "recovery/data-directory.md", command: "snapshot recover", prepare: copyDataDirs},
	{page: "incident/restore.md", command: "restore", dialogue: []string{"Type the cluster name", "nova-lab\n"}},
	{page: "backups/fetch.md", command: "snapshot put"},

	{page: "incident/quota.md", command: "diagnose", prepare: injectFault("nospace")},
	{page: "incident/quota.md", command: "defrag", dialogue: []string{"Type yes", "yes\n"}},
	{page: "incident/restore.md", command: "salvage", prepare: injectFault("lose-quorum")},
}

// unrunExamples need what a lab lacks, so their commands are only parsed.
var unrunExamples = []manualStep{
	{page: "backups/nightly.md", command: "snapshot install-timer"},         // For root, it writes to this machine's /etc.
	{page: "backups/monitoring.md", command: "status", earlier: "diagnose"}, // an installed timer
	{page: "backups/readiness.md", command: "status --all"},                 // several clusters
	{page: "incident/repair.md", command: "repair"},                         // kubeadm's control plane
	{page: "incident/changes.md", command: "changes"},                       // likewise
	{page: "recovery/who.md", command: "who"},                               // an API server's audit log
}

func (s manualStep) selects(e manualExample) bool {
	return e.page == "docs/"+s.page && (strings.HasPrefix(e.command, "novatui "+s.command) || e.command == "novatui "+s.earlier)
}

func listAllExamples(t *testing.T, root string) (all []manualExample) {
	t.Helper()
	for page, text := range readManual(t, root) {
		examples, _ := listExamples(page, text)
		all = append(all, examples...)
	}
	return all
}

func TestManualExamplesHaveSteps(t *testing.T) {
	examples := listAllExamples(t, thisManual)
	for _, step := range slices.Concat(manualScenario, unrunExamples) {
		i := slices.IndexFunc(examples, step.selects)
		if i < 0 {
			t.Errorf("%s has no example of %s", step.page, step.command)
			continue
		}
		examples = slices.Delete(examples, i, i+1)
	}
	for _, e := range examples {
		t.Errorf("%s: %s is not in manualScenario", e.page, e.command)
	}
}

func TestManualExamplesShowRealOutput(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	for e, output := range runExamples(t, thisManual) {
		if part, found := findMisquote(e.output, output); found {
			t.Errorf("%s: the output of %s, above, does not have this in its place:\n%s", e.page, e.command, part)
		}
	}
}

// TestManualOfTheLastReleaseStillRuns requires the prompts and the exit status of each example. Its text may change.
func TestManualOfTheLastReleaseStillRuns(t *testing.T) {
	labtest.OnlyFull(t)
	t.Parallel()
	root := exportLastManual(t)
	left := listAllExamples(t, root)
	for e := range runExamples(t, root) {
		left = slices.DeleteFunc(left, func(other manualExample) bool { return other == e })
	}
	for _, e := range left {
		if !slices.ContainsFunc(unrunExamples, func(s manualStep) bool { return s.selects(e) }) {
			t.Errorf("%s: %s is not in manualScenario", e.page, e.command)
		}
	}
}

// runExamples plays manualScenario in a lab, and yields each example that a manual has for it, with its real output.
func runExamples(t *testing.T, root string) iter.Seq2[manualExample, string] {
	return func(yield func(manualExample, string) bool) {
		a, examples := newArchiveLab(t, 3), listAllExamples(t, root)
		for _, step := range manualScenario {
			if step.prepare != nil {
				step.prepare(a)
			}
			i := slices.IndexFunc(examples, step.selects)
			if i < 0 { // An earlier manual may lack it.
				continue
			}
			calls, err := listCalls(a.insertLabPaths(examples[i].command))
			a.check(err)
			if !yield(examples[i], a.removeLabPaths(ansi.Strip(a.runOnTerminal(step.status, calls[0], step.dialogue...)))) {
				return
			}
		}
	}
}

var manualSnapshot = regexp.MustCompile(`/backup/etcd_snapshot_\S+\.db`)

// insertLabPaths returns a command with the lab's backup in place of the manual's.
func (a *archiveLab) insertLabPaths(command string) string {
	if saved, _ := filepath.Glob(filepath.Join(a.dir, "*.db")); len(saved) > 0 {
		command = manualSnapshot.ReplaceAllLiteralString(command, "/backup/"+filepath.Base(saved[0]))
	}
	return strings.ReplaceAll(command, " /backup", " "+a.dir)
}

// removeLabPaths returns an output with the paths of an ordinary cluster, whose file novatui finds by itself.
func (a *archiveLab) removeLabPaths(output string) string {
	pairs := []string{" --cluster " + a.ClusterFile(), "", a.dir, "/backup"}
	for _, node := range a.NodeNames() {
		pairs = append(pairs, a.NodeRoot(node), "")
	}
	return strings.NewReplacer(pairs...).Replace(output)
}

func injectFault(name string) func(*archiveLab) {
	return func(a *archiveLab) { a.check(a.Break(a.t.Context(), name)) }
}

const pricesKey = "/registry/configmaps/shop/prices"

func createPrices(a *archiveLab) {
	_, err := a.etcd.Put(a.t.Context(), pricesKey,
		`{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"prices","namespace":"shop"},"data":{"apple":"3","pear":"4"}}`)
	a.check(err)
}

// deletePricesUnderFollower leaves a deletion in the WAL archive, and ends the follower.
func deletePricesUnderFollower(a *archiveLab) {
	a.follow("--interval", "1s")
	_, err := a.etcd.Delete(a.t.Context(), pricesKey)
	a.check(err)
	a.awaitCopy()
	a.check(errors.Join(a.follower.Process.Signal(syscall.SIGTERM), a.follower.Wait()))
}

// copyDataDirs copies the members' data directories to m1, m2 and m3 in the working directory.
func copyDataDirs(a *archiveLab) {
	for _, node := range a.NodeNames() {
		to := filepath.Join(a.home, strings.Replace(node, "master-", "m", 1))
		a.check(os.CopyFS(to, os.DirFS(filepath.Join(a.NodeRoot(node), "var/lib/etcd"))))
	}
}
