package main

import (
	"log/slog"
	"path/filepath"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/remote/debuglog"
)

// debugLog is the log of --debug.
type debugLog struct {
	enabled bool
	file    *debuglog.File
}

// open starts the log. It names the flags without their values, one of which may hold a password.
func (l *debugLog) open(cmd *cobra.Command, dir session.StateDir) (err error) {
	if !l.enabled {
		return nil
	}
	if l.file, err = debuglog.Create(filepath.Join(string(dir), "debug")); err != nil {
		return err
	}
	var flags []string
	cmd.Flags().Visit(func(f *pflag.Flag) { flags = append(flags, f.Name) })
	l.file.Info("start", "command", cmd.CommandPath(), "flags", flags, "build", currentVersion())
	return nil
}

// logger returns nil without --debug.
func (l *debugLog) logger() *slog.Logger {
	if l.file == nil {
		return nil
	}
	return l.file.Logger
}

func (l *debugLog) close(term *terminal, status int) {
	if l.file == nil {
		return
	}
	l.file.Info("exit", "status", status)
	if err := l.file.Close(); err != nil {
		term.printf("novatui: %s", err)
	}
	term.printLine("cmd.debug.written", "path", l.file.Path())
}
