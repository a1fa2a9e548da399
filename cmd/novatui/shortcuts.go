package main

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/assets/msg"
)

// makeShortcut turns a new instance of the command at path into a common command with another name.
func makeShortcut(cmd *cobra.Command, path, name string) *cobra.Command {
	cmd.Use = name + strings.TrimPrefix(cmd.Use, cmd.Name())
	cmd.Example = strings.ReplaceAll(cmd.Example, path, name)
	cmd.GroupID, cmd.Annotations = groupCommon, map[string]string{sharedHelp: strings.ReplaceAll(path, " ", ".")}
	return cmd
}

func newStatus(term *terminal, sessions *connector) *cobra.Command {
	o := &diagnoseOptions{term: term, sessions: sessions, isBrief: true}
	cmd := makeShortcut(newDiagnose(o), "diagnose", "status")
	cmd.Annotations, cmd.PreRunE = nil, term.offerFormats("table", "json", "chat", "wide", "prometheus")
	cmd.Example = `  novatui status
  novatui status --nodes ops@m1
  novatui status -o wide
  novatui status --all
  novatui status --all --check -o prometheus`
	cmd.Flags().BoolVar(&o.all, "all", false, "help.flag.all-clusters")
	cmd.Flags().BoolVar(&o.check, "check", false, "help.flag.check")
	return cmd
}

func newBackup(term *terminal, sessions *connector) *cobra.Command {
	cmd := makeShortcut(newSnapshotSave(term, sessions), "snapshot save", "backup")
	cmd.Args = cobra.MatchAll(refuseSubcommand, cmd.Args)
	return cmd
}

// refuseSubcommand keeps "backup list" from saving every Secret to a file named list.
func refuseSubcommand(cmd *cobra.Command, args []string) error {
	if len(args) == 0 {
		return nil
	}
	known := findCommand(findCommand(cmd.Root(), "snapshot"), args[0]) != nil
	if !known && !slices.Contains([]string{"create", "ls", "restore", "status", "help"}, args[0]) {
		return nil
	}
	hint := helpHint(cmd)
	if known {
		hint = msg.M("usage.hint.near", "commands", "novatui snapshot "+args[0])
	} else if findCommand(cmd.Root(), args[0]) != nil {
		hint = msg.M("usage.hint.near", "commands", "novatui "+args[0])
	}
	return wrongUsage(msg.M("usage.no-subcommand", "command", cmd.CommandPath(), "given", args[0]), msg.M("usage.hint.as-file", "more", hint, "given", args[0]))
}
