package main

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/assets/msg"
)

// synonyms are the words that other tools use for our commands. They are suggested and never run: a guess must not
// start a repair.
var synonyms = []struct{ command, words string }{
	{"repair", "fix heal recover"},
	{"status", "health check doctor members"},
	{"backup", "save dump create take"},
	{"restore", "recover recovery rescue import"},
	{"undelete", "recover recovery undo"},
	{"salvage", "recover recovery force-new-cluster reset"},
	{"rollback", "undo revert"},
	{"defrag", "compact compaction defragment shrink disarm"},
	{"rehearse", "test-restore test"},
	{"rejoin", "replace replace-member"},
	{"join", "add add-member"},
	{"remove", "remove-member"},
	{"readdress", "update-peer-urls move"},
	{"relieve", "free-disk sync-clock cleanup"},
	{"renew", "certs certificates rotate"},
	{"restart", "start"},
	{"resume", "continue retry"},
	{"history", "log logs list ls"},
	{"drill", "practice practise demo tutorial"},
	{"snapshot list", "backups snapshots ls"},
	{"snapshot save", "backup dump create take"},
	{"snapshot verify", "check validate status"},
	{"snapshot show", "inspect"},
	{"snapshot diff", "compare"},
	{"lab up", "start create"},
	{"lab down", "stop destroy delete remove"},
}

// findCommand returns the visible subcommand with a name, or nil.
func findCommand(parent *cobra.Command, name string) *cobra.Command {
	for _, c := range parent.Commands() {
		if c.Name() == name && !c.Hidden {
			return c
		}
	}
	return nil
}

// listMeanings returns the paths of the commands that have a word as their name or synonym.
func listMeanings(root *cobra.Command, word string) (paths []string) {
	word = strings.ToLower(word)
	if findCommand(root, word) != nil {
		paths = append(paths, word)
	}
	for _, s := range synonyms {
		if slices.Contains(strings.Fields(s.words), word) {
			paths = append(paths, s.command)
		}
	}
	for _, group := range root.Commands() {
		if findCommand(group, word) != nil {
			paths = append(paths, group.Name()+" "+word)
		}
	}
	return paths
}

// suggestCommand returns the hint for a word that is no subcommand of parent.
func suggestCommand(parent *cobra.Command, word string, otherwise msg.Msg) msg.Msg {
	prefix := strings.TrimPrefix(parent.CommandPath()+" ", "novatui ")
	return suggestName(listMeanings(parent.Root(), word), prefix, subcommands(parent), near(word, subcommands(parent), otherwise))
}

func suggestProcedure(root *cobra.Command, word string) msg.Msg {
	return suggestName(listMeanings(root, word), "", planned, near(word, planned, oneOf(planned)))
}

// suggestName prefers the meanings that are valid where the word was typed. Others are given as entire commands.
func suggestName(meanings []string, prefix string, valid []string, otherwise msg.Msg) msg.Msg {
	var here, elsewhere []string
	for _, path := range meanings {
		rest, below := strings.CutPrefix(path, prefix)
		if first, _, _ := strings.Cut(rest, " "); below && slices.Contains(valid, first) {
			here = append(here, rest)
		} else {
			elsewhere = append(elsewhere, "novatui "+path)
		}
	}
	switch {
	case len(here) > 0:
		return msg.M("usage.hint.near", "commands", here)
	case len(elsewhere) > 0:
		return msg.M("usage.hint.near", "commands", elsewhere)
	}
	return otherwise
}
