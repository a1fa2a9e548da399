package onnodes

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/novatui/novatui/remote"
)

func TestNewestReplicaDecidesWhetherANodeIsIdle(t *testing.T) {
	place := Place{remote.Node{Name: "n", Root: tree(t, nil)}}
	expectIdle := func(period time.Duration, want bool) {
		t.Helper()
		argv := place.QueryReplicaAge().Argv
		out, err := exec.CommandContext(t.Context(), argv[0], argv[1:]...).Output()
		if err != nil || IsIdleFor(out, period) != want {
			t.Errorf("idle for %s: want %t, got %q, %v", period, want, out, err)
		}
	}
	writeReplica := func(tag string, age time.Duration) {
		t.Helper()
		file := filepath.Join(place.RunDir(tag), "run", tag+"-restore-ab12", "journal.jsonl")
		at := time.Now().Add(-age)
		if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o700), os.WriteFile(file, nil, 0o600), os.Chtimes(file, at, at)); err != nil {
			t.Fatal(err)
		}
	}
	expectIdle(time.Hour, true)

	writeReplica("20261101-120000", 5*time.Hour)
	writeReplica("20261102-120000", 2*time.Hour) // An older run was resumed.
	writeReplica("20261103-120000", 4*time.Hour)
	expectIdle(time.Hour, true)
	expectIdle(3*time.Hour, false)

	writeReplica("20261104-120000", -5*time.Hour) // The node's clock was set back.
	expectIdle(time.Hour, false)
}

func TestUnclearReplicaAgeIsNotIdle(t *testing.T) {
	for _, out := range []string{"", "age=soon\n", "age=99999999999999\n", "age=3\n"} {
		if IsIdleFor([]byte(out), 2500*time.Millisecond) {
			t.Errorf("%q counts as idle", out)
		}
	}
}
