package main

import (
	"strings"
	"testing"
)

func TestWrongGuessesGetTheRightCommand(t *testing.T) {
	for typed, want := range map[string]string{
		"heal": "repair", "recover": "repair, restore, undelete, salvage, snapshot recover", "compact": "defrag",
		"undo": "undelete, rollback, drill undo", "test-restore": "rehearse", "undelte": "undelete", "verify": "snapshot verify",
		"plan replace": "rejoin", "plan salvge": "salvage", "plan rollback": "novatui rollback", "help compact": "defrag",
		"snapshot restore": "novatui restore", "snapshot ls": "list", "lab stop": "down", "backup list": "novatui snapshot list",
	} {
		out, said, status := invoke(t, t.TempDir(), t.TempDir(), strings.Fields(typed)...)
		if status != exitUsage || out != "" || !strings.Contains(said, "did you mean: "+want+"?") {
			t.Errorf("%s: exit status %d, %q; want %s", typed, status, said, want)
		}
	}
}

func TestSynonymsNameCommands(t *testing.T) {
	root := newRoot(&program{})
	for _, s := range synonyms {
		if cmd, _, err := root.Find(strings.Fields(s.command)); err != nil || cmd.CommandPath() != "novatui "+s.command {
			t.Errorf("%s is no command", s.command)
		}
	}
}
