package suite_test

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// Another operator has only the replicas of the runs on the nodes.
func TestRestoreUndoneByRestoreIsKnownElsewhere(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	w := quickWith(t, "--nodes", "1")
	restore := func(file string) {
		if a := w.restoreFrom(t, file, "restore-while-quorum", "newer-data-exists"); a.Exit != 0 {
			t.Fatalf("apply: exit %d\n%s", a.Exit, a.Stderr)
		}
	}
	old := w.saveOnFirstNode(t, "old.db")
	w.putKeys(t, "precious")
	good := w.saveOnFirstNode(t, "good.db")
	restore(old)
	w.putKeys(t, "abandoned")
	between := w.saveOnFirstNode(t, "between.db")
	restore(good)
	w.mustBreak(t, "lose-all", w.nodes...)
	for _, operator := range []*labWorld{w, w.elsewhere(t)} {
		for file, want := range map[string]string{between: "unknown", good: "at-most"} {
			var plan struct{ Loss struct{ Kind string } }
			args := []string{"plan", "restore", "--snapshot", w.nodes[0] + ":" + file, "-o", "json"}
			if file == between { // It lacks the precious key.
				operator.does(t, 3, args...)
				args = append(args, "--override", "newer-data-exists=newer-data-exists "+w.Cluster())
			}
			testkit.Must(t, json.Unmarshal(operator.does(t, 0, args...).Stdout, &plan))
			if plan.Loss.Kind != want {
				t.Errorf("the loss with %s is %s, want %s", filepath.Base(file), plan.Loss.Kind, want)
			}
		}
		if screen := string(operator.Novatui(t.Context(), nil, "diagnose", "-o", "json").Stdout); strings.Contains(screen, `"snapshot": "`+w.nodes[0]+":"+between) {
			t.Errorf("the abandoned snapshot is recommended:\n%s", screen)
		}
	}
}

func TestBackupWithoutQuorum(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	w := quick(t)
	w.putKeys(t, "last")
	w.mustBreak(t, "stop", w.nodes[1:]...)
	dir := t.TempDir()
	for _, from := range []string{"member", "files"} {
		if from == "files" {
			w.mustBreak(t, "stop", w.nodes[0])
		}
		file := filepath.Join(dir, from+".db")
		var saved struct {
			TakenFrom string `json:"taken_from"`
		}
		a := w.does(t, 0, "backup", file, "-o", "json")
		if err := json.Unmarshal(a.Stdout, &saved); err != nil || saved.TakenFrom != from || !strings.Contains(string(a.Stderr), "There is no quorum") {
			t.Errorf("want a snapshot from %s: %v\n%s\n%s", from, err, a.Stdout, a.Stderr)
		}
	}
	w.does(t, 1, "backup", dir, "--batch", "--keep", "7") // A scheduled run has to raise its alarm.
	if a := w.Novatui(t.Context(), nil, "restore", filepath.Join(dir, "files.db"), "--confirm", w.Cluster()); a.Exit != 0 {
		t.Fatalf("restore: exit %d\n%s\n%s", a.Exit, a.Stdout, a.Stderr)
	}
	if keys, err := w.Keys(t.Context(), w.nodes[1]); err != nil || keys["/registry/configmaps/default/last"] == "" {
		t.Errorf("the last write is missing: %v", err)
	}
}

// etcd's own list is the judge. Some of the changes are committed, and then refused.
func TestMembersOfStoppedClusterComeFromItsData(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	w := quickWith(t, "--nodes", "1")
	random := rand.New(rand.NewPCG(1, 0)) //nolint:gosec // It must repeat.
	for round := range 2 {                // The second begins with the raft snapshot that a restore writes.
		c, err := w.client(w.nodes[0])
		testkit.Must(t, err)
		want := changeLearners(t, c, random)
		w.putKeys(t, "committed")
		testkit.Must(t, c.Close())
		own := w.saveOnFirstNode(t, "own.db")
		w.mustBreak(t, "corrupt-db", w.nodes[0])
		var d struct {
			Members []struct {
				ID, Name string
				Learner  bool
			}
		}
		testkit.Must(t, json.Unmarshal(w.Novatui(t.Context(), nil, "diagnose", "-o", "json").Stdout, &d))
		var got []string
		for _, m := range d.Members {
			got = append(got, fmt.Sprint(m.ID, m.Name, m.Learner))
		}
		if slices.Sort(got); !slices.Equal(got, want) {
			t.Fatalf("got the members %q, want %q", got, want)
		}
		if round > 0 {
			break
		}
		if a := w.restoreFrom(t, own, "newer-data-exists", "old-majority-dead"); a.Exit != 0 {
			t.Fatalf("apply: exit %d\n%s", a.Exit, a.Stderr)
		}
	}
}

// changeLearners adds, moves and removes learners at random, and returns the members that are left.
func changeLearners(t *testing.T, c *clientv3.Client, random *rand.Rand) (members []string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	var learner uint64
	for i := range 20 {
		url := []string{fmt.Sprintf("https://127.0.0.1:%d", 1+i)}
		switch n := random.IntN(4); {
		case n == 0 && i < 19:
			_, _ = c.MemberRemove(ctx, learner) // The list below shows what has worked.
		case n == 1 && i < 19:
			_, _ = c.MemberUpdate(ctx, learner, url)
		default:
			if added, err := c.MemberAddAsLearner(ctx, url); err == nil {
				learner = added.Member.ID
			}
		}
	}
	list, err := c.MemberList(ctx)
	testkit.Must(t, err)
	for _, m := range list.Members {
		members = append(members, fmt.Sprint(fmt.Sprintf("%x", m.ID), m.Name, m.IsLearner))
	}
	if slices.Sort(members); len(members) != 2 {
		t.Fatalf("etcd has the members %q, want a learner too", members)
	}
	return members
}
