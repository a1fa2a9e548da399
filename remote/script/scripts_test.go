package script_test

import (
	"io/fs"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/assets"
	"github.com/novatui/novatui/remote/script"
	"github.com/novatui/novatui/test/testkit/labtest"
	"github.com/novatui/novatui/test/testkit/scripttest"
)

func allScripts(t testing.TB) []string {
	t.Helper()
	files, err := fs.Glob(assets.Scripts, "remote/*.sh")
	if err != nil || len(files) == 0 {
		t.Fatal(files, err)
	}
	var names []string
	for _, f := range files {
		names = append(names, path.Base(f))
	}
	return names
}

func TestScriptsPassShellcheck(t *testing.T) {
	labtest.OnlyMore(t)
	if _, err := exec.LookPath("shellcheck"); err != nil {
		t.Skip("no shellcheck here")
	}
	for _, name := range allScripts(t) {
		if slices.Contains([]string{"lib.sh", "env.sh", "probe-systemd.sh", "pod.sh"}, name) {
			continue // part of the others
		}
		file := filepath.Join(t.TempDir(), name)
		scripttest.Write(t, file, "#!/bin/sh\n"+script.Text(name))
		// 2317, 2034: not every script uses all of lib.sh. 2015: a && b || c
		// is meant where b cannot fail. 2012: names of files are only counted.
		// 2016: a script in quotes is for another shell. 1010: then is a name there.
		// 2154: a function sets it. 2059: the format is a record in octal numbers.
		// 2102: no range is meant. 3013: every shell has -ef, and POSIX since 2024.
		out, err := exec.Command("shellcheck", "-s", "sh",
			"-e", "SC2317,SC2034,SC2015,SC2012,SC2010,SC2016,SC1010,SC2154,SC2059,SC2102,SC3013", file).CombinedOutput()
		if err != nil {
			t.Errorf("%s: %v\n%s", name, err, out)
		}
	}
}

// TestScriptsDeleteNothing keeps the promise that no tool of ours removes data:
// the only thing that ever goes away is an empty directory (rmdir refuses any
// other), and the copy that was unpacked to look into an archive: a refused
// restore must leave nothing behind (TestDiscardTakesOnlyItsCopy, in etcdops); and a lease
// that is given back (TestLeaseTakesOnlyItsFiles, in workflows/engine/onnodes); and older versions of
// novatui's own program (TestNodeProgramTakesOnlyItsOwn, in etcdops); and what a restore prepared
// that nobody approved (TestWithdrawTakesOnlyWhatWasPrepared, in etcdops).
func TestScriptsDeleteNothing(t *testing.T) {
	for _, name := range allScripts(t) {
		if name == "discard.sh" || name == "lease.sh" || name == "node-program.sh" || name == "withdraw.sh" {
			continue
		}
		// What crictl removes is a container that has ended; etcd's data are not in it.
		text := strings.ReplaceAll(script.Text(name), "pod_crictl rm ", "")
		if name == "hold-pod.sh" {
			// The marker is novatui's own, and holds only the name of a run.
			text = strings.Replace(text, `rm -f -- "$ours/held-by"`+"\n", "", 1)
		}
		if name == "fix-file.sh" {
			// These are its own unfinished copies of the new file.
			text = strings.Replace(text, `rm -f -- "$new" "$keep/received" "$issued";`, "", 1)
		}
		if name == "baseline-record.sh" {
			// These are its own unfinished files, and the copies that the record no longer names.
			text = strings.NewReplacer(`rm -f -- "$new" "$part"`, "", `rm -f -- "$copy"`, "").Replace(text)
		}
		if name == "fix-logs.sh" {
			// These are rotated logs below /var/log, which the operator has accepted by a phrase.
			text = strings.Replace(text, `rm -f -- "$@"`, "", 1)
		}
		if name == "join-files.sh" {
			// That is its own working directory, with copies of a peer's files.
			text = strings.Replace(text, `rm -rf -- "$work";`, "", 1)
		}
		if name == "rebuild-files.sh" {
			// These are the run's copies of the backup's files, which have private keys.
			for _, own := range []string{`rm -rf -- "$dir/files.tar"`, `rm -f -- "$from"`, `rm -rf -- "$items"`, `rm -f -- "$f"`} {
				text = strings.Replace(text, own, "", 1)
			}
			text = strings.ReplaceAll(text, `fail "rm `, "")
		}
		if name == "join-keys.sh" {
			// These are the keys that a join has generated (TestRolledBackJoinLeavesNoKeys, in test/suite).
			text = strings.NewReplacer(`rm -f -- "$f"`, "", `fail "rm `, "").Replace(text)
		}
		if name == "inject-fault.sh" {
			// A drill corrupts a copy of the data (TestNothingIsInjectedWithoutTheOriginalData, in drills/staging).
			text = strings.Replace(text, "dd if=/dev/urandom ", "", 1)
		}
		for _, word := range []string{`\brm\b`, `\bunlink\b`, `-delete\b`, `\bshred\b`, `\btruncate\b`, `\bmkfs`, `\bdd\b`, `mv -f`} {
			if m := regexp.MustCompile(word).FindString(text); m != "" {
				t.Errorf("%s uses %q", name, m)
			}
		}
	}
}

func TestScriptsCarryNoHereDocument(t *testing.T) {
	for _, name := range allScripts(t) {
		if strings.Contains(script.Text(name), "<<") {
			t.Errorf("%s holds a here-document, for which some shells write a file: the disk may be full", name)
		}
	}
}
