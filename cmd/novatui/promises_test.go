package main

import (
	"context"
	"fmt"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/novatui/novatui/app/audit/auditlog"
	"github.com/novatui/novatui/app/audit/runevents"
	"github.com/novatui/novatui/app/backup"
	"github.com/novatui/novatui/app/backup/rehearsal"
	"github.com/novatui/novatui/app/bundle"
	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/app/practice/classroom"
	"github.com/novatui/novatui/app/practice/drill"
	"github.com/novatui/novatui/app/practice/drills"
	"github.com/novatui/novatui/app/practice/lab"
	"github.com/novatui/novatui/app/recovery/recovered"
	"github.com/novatui/novatui/app/starvault/ldaplogin"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/logs/logplatform"
	"github.com/novatui/novatui/etcdops/logs/logrules"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/test/testkit/pinned"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/report"
)

// listCommands returns a command with its flags and subcommands, as far as the help shows them.
func listCommands(parent string, c *cobra.Command) []string {
	if c.Hidden {
		return nil
	}
	path := parent + c.Name()
	lines := []string{path}
	c.LocalFlags().VisitAll(func(f *pflag.Flag) {
		lines = append(lines, fmt.Sprintf("%s --%s %s", path, f.Name, f.Value.Type()))
		if f.Shorthand != "" {
			lines = append(lines, fmt.Sprintf("%s -%s is --%s", path, f.Shorthand, f.Name))
		}
	})
	for _, sub := range c.Commands() {
		lines = append(lines, listCommands(path+" ", sub)...)
	}
	return lines
}

func TestGoldenCommands(t *testing.T) {
	pinned.Check(t, "testdata/promised/commands.txt", listCommands("", newRoot(&program{})))
}

func TestGoldenExitStatuses(t *testing.T) {
	var lines []string
	for name, err := range map[string]error{
		"done": nil, "failed": errSilent, "usage": wrongUsage(helpHint(&cobra.Command{}), helpHint(&cobra.Command{})), "refused": engine.ErrRefused,
		"stopped": engine.ErrStopped, "locked": engine.ErrLocked, "unknown": engine.ErrUnknown, "interrupted": engine.ErrInterrupted,
		"needs-action": errNeedsAction,
	} {
		lines = append(lines, fmt.Sprint(exitStatus(context.Background(), err), " ", name))
	}
	pinned.Check(t, "testdata/promised/exit-statuses.txt", lines)
}

var schemaTypes = map[string]reflect.Type{
	"diagnose-files": reflect.TypeFor[output.FileDiagnosis](),
	"diagnose":       reflect.TypeFor[output.Diagnosis](), "explain": reflect.TypeFor[output.Explanation](), "runs": reflect.TypeFor[output.RunList](),
	"info": reflect.TypeFor[infoJSON](), "version": reflect.TypeFor[versionInfo](), "lease": reflect.TypeFor[output.Lease](),
	"plan": reflect.TypeFor[engine.Plan](), "event": reflect.TypeFor[engine.Event](), "origin": reflect.TypeFor[engine.Origin](),
	"report": reflect.TypeFor[report.Report](), "snapshots": reflect.TypeFor[output.SnapshotList](), "verify": reflect.TypeFor[backup.SaveResult](),
	"diff": reflect.TypeFor[output.Diff](), "rehearsal": reflect.TypeFor[rehearsal.Result](), "repository": reflect.TypeFor[backup.RepositoryList](),
	"lab": reflect.TypeFor[lab.Status](), "drill-result": reflect.TypeFor[drills.Result](), "drill-host": reflect.TypeFor[classroom.Results](),
	"objects": reflect.TypeFor[output.ObjectList](), "drills": reflect.TypeFor[drill.List](), "faults": reflect.TypeFor[drill.FaultList](),
	"who": reflect.TypeFor[auditlog.Report](), "audit": reflect.TypeFor[runevents.Document](), "unseal": reflect.TypeFor[unsealJSON](),
	"login": reflect.TypeFor[ldaplogin.Document](), "secret-access": reflect.TypeFor[runevents.Record](), "event-search": reflect.TypeFor[runevents.Timeline](),
	"recover": reflect.TypeFor[recovered.Document](), "bundle": reflect.TypeFor[bundle.Bundle](), "changes": reflect.TypeFor[output.Changes](),
	"readiness": reflect.TypeFor[output.Readiness](),
}

// storedSchemas are those of the files that a later version has to read.
var storedSchemas = []string{"bundle", "copies", "drill-host", "drill-result", "event", "lease-on-node", "origin", "plan", "report", "secret-access"}

// TestGoldenJSON pins all of a stored schema. Of the others it pins what the manual documents, which is listed by hand.
func TestGoldenJSON(t *testing.T) {
	lines := append(listJSONFields(t), listJSONValues(t)...)
	pinned.Require(t, "testdata/promised/documented-json.txt", lines)
	pinned.Check(t, "testdata/promised/stored-json.txt", slices.DeleteFunc(lines, func(line string) bool {
		schemas, _, _ := strings.Cut(line, " ")
		return !slices.ContainsFunc(strings.Split(schemas, ","), func(schema string) bool { return slices.Contains(storedSchemas, schema) })
	}))
}

func listJSONFields(t *testing.T) (lines []string) {
	for schema, typ := range schemaTypes {
		lines = append(lines, pinned.ListJSONFields(schema+" ", typ)...)
	}
	// `snapshot verify` prints the part of its schema that does not concern saving.
	verify := pinned.ListJSONFields("verify ", reflect.TypeFor[backup.VerifyResult]())
	want := append(pinned.ListJSONFields("verify .files", reflect.TypeOf(backup.SaveResult{}.Files)), "verify .schema string")
	want = append(want, pinned.ListJSONFields("verify .starvault", reflect.TypeOf(backup.SaveResult{}.StarVault))...)
	if !slices.Equal(verify, want) {
		t.Errorf("snapshot verify has the fields %q, want %q", verify, want)
	}
	lines = append(lines, pinned.ListJSONFields("copies .copies", reflect.TypeFor[[]etcddb.Copy]())...)
	return append(lines, pinned.ListJSONFields("lease-on-node ", reflect.TypeFor[engine.Holder]())...)
}

// listJSONValues returns the words that scripts compare a field with.
func listJSONValues(t *testing.T) (lines []string) {
	source := pinned.OpenSource(t, "../..")
	for schema, typ := range schemaTypes {
		lines = append(lines, source.ListJSONValues(schema+" ", typ)...)
	}
	for path, typ := range convertedFields {
		lines = append(lines, source.ListJSONValues(path, typ)...)
	}
	add := func(path string, values ...string) {
		for _, value := range values {
			lines = append(lines, fmt.Sprintf("%s %q", path, value))
		}
	}
	add("diagnose .procedures[].verdict", workflows.Allowed, workflows.Confirm, workflows.Blocked)
	add("diagnose,plan .guards[].id", listGuardIDs(t)...)
	add("plan .procedure", workflows.Plannable()...)
	for _, remedy := range logrules.Remedies {
		if remedy != logrules.ByQuorum {
			add("explain .remedy", string(remedy))
		}
	}
	for id := range logrules.Known().Causes {
		add("diagnose,explain .causes[].id", id)
	}
	for _, rule := range logrules.For(logrules.Kubernetes).List {
		id, _, _ := strings.Cut(rule.ID, "/")
		add("diagnose,explain .causes[].id", id)
	}
	return lines
}

// listGuardIDs finds the guards by their titles, which the guards' own tests require.
func listGuardIDs(t *testing.T) (ids []string) {
	title := regexp.MustCompile(`(?m)^guard\.([^.:]+)\.title:`)
	files, _ := filepath.Glob("../../assets/locales/en/*.yaml") // Without files, the pinned IDs are reported as gone.
	for _, file := range files {
		if filepath.Base(file) == "retired.yaml" {
			continue
		}
		for _, match := range title.FindAllStringSubmatch(read(t, file), -1) {
			ids = append(ids, match[1])
		}
	}
	return ids
}

// convertedFields are plain strings in their structs, and get their values from these types.
var convertedFields = map[string]reflect.Type{
	"diagnose .state":                        reflect.TypeFor[etcdops.ClusterState](),
	"diagnose .platform":                     reflect.TypeFor[nodeops.Platform](),
	"diagnose .members[].state":              reflect.TypeFor[nodeops.MemberState](),
	"diagnose .nodes[].error_kind":           reflect.TypeFor[remote.Failure](),
	"diagnose .recommended.procedure":        reflect.TypeFor[nodeops.Procedure](),
	"diagnose .procedures[].guards[].result": reflect.TypeFor[engine.GuardResult](),
	"diagnose .snapshots[].condition":        reflect.TypeFor[etcddb.Condition](),
	"diagnose .snapshots[].kind":             reflect.TypeFor[etcddb.Kind](),
	"diagnose,explain .causes[].confidence":  reflect.TypeFor[etcdops.Confidence](),
	"diagnose,runs .runs[].outcome":          reflect.TypeFor[engine.Outcome](),
	"explain .platform":                      reflect.TypeFor[logplatform.Platform](),
}

func TestEveryDocumentedSchemaIsPinned(t *testing.T) {
	fields := "\n" + read(t, "testdata/promised/documented-json.txt") + read(t, "testdata/promised/stored-json.txt")
	schemas := regexp.MustCompile(`novatui/([a-z-]+)/v1`).FindAllStringSubmatch(read(t, "../../docs/reference/scripting.md"), -1)
	if len(schemas) == 0 {
		t.Fatal("docs/reference/scripting.md names no schema")
	}
	for _, schema := range schemas {
		if !strings.Contains(fields, "\n"+schema[1]+" ") {
			t.Errorf("no field of %s is in testdata/promised", schema[0])
		}
	}
}
