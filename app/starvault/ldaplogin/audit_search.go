package ldaplogin

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
)

const (
	auditTimeout = 30 * time.Second
	// maxLine bounds a line of the server's log or audit log, in bytes. A login takes about 2 kB.
	maxLine = 1 << 20
	// A node sends the newest maxPerFile logins of each file, and maxPerNode are kept.
	maxPerFile = 5000
	maxPerNode = 50_000
)

// auditDevice is an entry of sys/audit.
type auditDevice struct {
	Type    string
	Options struct {
		Path   string `json:"file_path"`
		Format string `json:"format"`
		Prefix string `json:"prefix"`
	}
}

// chooseAuditFile returns the first device that writes JSON to a file. Every device gets every request.
func chooseAuditFile(devices map[string]auditDevice) (auditDevice, bool) {
	for _, name := range slices.Sorted(maps.Keys(devices)) {
		d := devices[name]
		isFile := d.Type == "file" && strings.HasPrefix(d.Options.Path, "/") && !strings.HasPrefix(d.Options.Path, "/dev/")
		if isFile && (d.Options.Format == "" || d.Options.Format == "json") {
			return d, true
		}
	}
	return auditDevice{}, false
}

// attempt is one login in the audit log.
type attempt struct {
	id string
	at time.Time
	// user is in lower case. It is never printed: people type their password in its place.
	user      string
	succeeded bool
}

// auditSearch is the search of one node's files. As an io.Writer it reads the output of starvault-audit.sh.
type auditSearch struct {
	device    auditDevice
	loginPath string // auth/MOUNT/login/
	since     time.Time

	node     string
	attempts []attempt
	// begins is the time of the oldest entry in the files, also in those that are too old to be searched.
	begins    time.Time
	hasFiles  bool
	truncated bool
	skipped   int // lines that were cut or too long
	err       error

	line         []byte // unfinished
	tooLong      bool
	linesInFile  int
	sawOlderLine bool // in this file, so that none of the period was dropped
	ended        bool
}

func (s *auditSearch) run(ctx context.Context, conn remote.Conn) error {
	quoted, _ := json.Marshal(s.loginPath) // a string always encodes
	command := script.Command("starvault-audit.sh", remote.Read, auditTimeout, msg.M("ldap.audit.command"), s.device.Options.Path,
		strconv.FormatInt(s.since.Unix(), 10), `"path":`+strings.TrimSuffix(string(quoted), `"`), strconv.Itoa(maxPerFile))
	ctx, cancel := context.WithTimeout(ctx, command.Timeout)
	defer cancel()
	switch result, err := conn.Run(ctx, command, remote.Streams{Stdout: s}); {
	case err != nil:
		return fmt.Errorf("searching the audit log: %w", err)
	case len(result.Stderr) > 0:
		return errors.New(string(result.Stderr))
	case !s.ended:
		return fmt.Errorf("incomplete output, exit status %d", result.Exit)
	}
	return nil
}

func (s *auditSearch) Write(p []byte) (int, error) {
	for part := range bytes.Lines(p) {
		if s.tooLong = s.tooLong || len(s.line)+len(part) > maxLine; !s.tooLong {
			s.line = append(s.line, part...)
		}
		if part[len(part)-1] != '\n' {
			break
		}
		if s.tooLong {
			s.skipped++
		} else {
			s.readLine(string(bytes.TrimSpace(s.line)))
		}
		s.line, s.tooLong = s.line[:0], false
	}
	return len(p), nil
}

func (s *auditSearch) readLine(line string) {
	if entry, ok := strings.CutPrefix(line, "|"); ok {
		s.addEntry(strings.TrimPrefix(entry, s.device.Options.Prefix))
		s.linesInFile++
		s.truncated = s.truncated || s.linesInFile >= maxPerFile && !s.sawOlderLine
		return
	}
	switch word, value, _ := strings.Cut(line, " "); word {
	case "@file":
		s.linesInFile, s.sawOlderLine = 0, false
	case "@end":
		s.ended = true
	case "@time":
		s.hasFiles = true
		if at, err := time.Parse(time.RFC3339Nano, value); err == nil && (s.begins.IsZero() || at.Before(s.begins)) {
			s.begins = at
		}
	}
}

func (s *auditSearch) addEntry(line string) {
	var entry struct {
		Time        time.Time
		Type, Error string
		Request     struct{ ID, Path string }
		Response    struct {
			Auth    *struct{}
			Wrapped *struct{} `json:"wrap_info"`
		}
	}
	if json.Unmarshal([]byte(line), &entry) != nil {
		s.skipped++
		return
	}
	user, isLogin := strings.CutPrefix(entry.Request.Path, s.loginPath)
	switch {
	case !isLogin || entry.Type != "response":
	case entry.Time.Before(s.since):
		s.sawOlderLine = true
	case len(s.attempts) >= maxPerNode:
		s.truncated = true
	default:
		// The field error is empty when the directory is down, so only a token in the response means success.
		succeeded := entry.Error == "" && (entry.Response.Auth != nil || entry.Response.Wrapped != nil)
		s.attempts = append(s.attempts, attempt{id: shorten(entry.Request.ID), at: entry.Time, user: foldName(user), succeeded: succeeded})
	}
}

func foldName(name string) string { return shorten(strings.ToLower(name)) }

// shorten bounds the memory that an attempt keeps.
func shorten(s string) string { return strings.Clone(s[:min(len(s), 256)]) }
