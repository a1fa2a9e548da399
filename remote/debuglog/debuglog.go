// Package debuglog writes the log of --debug, which is meant to be attached to a bug report. It records which
// commands ran and how they ended, never their input or output: those may hold keys, passwords and Secrets.
package debuglog

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"time"

	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
)

// File is an open log: JSON lines that only the user can read.
type File struct {
	*slog.Logger
	file *os.File
}

// Create starts a new log in a directory.
func Create(dir string) (*File, error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, fmt.Errorf("creating the debug log: %w", err)
	}
	file, err := os.CreateTemp(dir, time.Now().UTC().Format("20060102-150405")+"-*.jsonl")
	if err != nil {
		return nil, fmt.Errorf("creating the debug log: %w", err)
	}
	return &File{slog.New(slog.NewJSONHandler(file, nil)), file}, nil
}

// Path returns where the log is.
func (f *File) Path() string { return f.file.Name() }

// Close ends the log.
func (f *File) Close() error { return f.file.Close() }

// WrapConn returns a connection that logs its commands and tunnels, or conn itself without a log.
func WrapConn(conn remote.Conn, log *slog.Logger) remote.Conn {
	if conn == nil || log == nil {
		return conn
	}
	return loggedConn{conn, log.With("node", conn.Node().Name)}
}

type loggedConn struct {
	remote.Conn
	log *slog.Logger
}

// Run implements remote.Conn.
func (c loggedConn) Run(ctx context.Context, command remote.Command, streams remote.Streams) (remote.Result, error) {
	began := time.Now()
	result, err := c.Conn.Run(ctx, command, streams)
	attributes := []any{"program", nameProgram(command), "effect", command.Effect, "ms", time.Since(began).Milliseconds()}
	if err != nil {
		c.log.Warn("command", append(attributes, "error", command.Redact(err.Error()))...)
	} else {
		c.log.Info("command", append(attributes, "exit", result.Exit, "stdout_bytes", len(result.Stdout), "stderr_bytes", len(result.Stderr))...)
	}
	return result, err
}

// nameProgram leaves the arguments out: those of some scripts are a node's configuration.
func nameProgram(command remote.Command) string {
	if name, _, ok := script.Of(command); ok {
		return name
	}
	if len(command.Argv) == 0 {
		return ""
	}
	return filepath.Base(command.Argv[0])
}

// Dial implements remote.Conn.
func (c loggedConn) Dial(ctx context.Context, network, address string) (net.Conn, error) {
	began := time.Now()
	conn, err := c.Conn.Dial(ctx, network, address)
	if took := time.Since(began).Milliseconds(); err != nil {
		c.log.Warn("tunnel", "address", address, "ms", took, "error", err.Error())
	} else {
		c.log.Info("tunnel", "address", address, "ms", took)
	}
	return conn, err
}
