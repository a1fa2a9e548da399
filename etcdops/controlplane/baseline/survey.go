// Package baseline finds what a node's control plane looked like when it last served, and how its files differ from that.
// It reads the files into memory. Only masked differences leave the package, as the types of package change.
package baseline

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/controlplane/change"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
)

const (
	scriptTimeout = 20 * time.Second
	maxOutput     = 16 << 20
	// maxEntries bounds the files of a node, and so the size of its record.
	maxEntries = 200
)

// Survey is the state of a node's files, and of the earlier versions that lie on it. Its texts may have secrets.
type Survey struct {
	node Node
	// now and all other times in it are by the node's clock.
	now     time.Time
	started map[string]time.Time // by program
	entries []entry
	record  []recorded
	files   map[string]file
	// missing has when the directory of each such file has last changed.
	missing map[string]time.Time
	// copies has the path of the copy beside a file, and backup is kubeadm's directory of earlier manifests.
	copies map[string]string
	backup string
}

// file is one that exists. Any of its parts may be unknown.
type file struct {
	access  change.Access
	changed time.Time
	sum     string
	text    *string
}

// Read surveys a node.
func Read(ctx context.Context, conn remote.Conn, n Node) (*Survey, error) {
	args := []string{n.Host.Root, strings.Join(n.listUnits(), " ")}
	for _, e := range n.listEntries() {
		args = append(args, e.String())
	}
	c := script.Command("baseline.sh", remote.Read, scriptTimeout, msg.M("change.command.read"), args...)
	c.Quiet, c.MaxOutput = true, maxOutput
	result, err := conn.Run(ctx, c, remote.Streams{})
	if err != nil {
		return nil, fmt.Errorf("reading the control plane's files: %w", err)
	}
	return parseSurvey(result.Stdout, n)
}

func parseSurvey(out []byte, n Node) (*Survey, error) {
	sections, err := controlplane.SplitSections(out)
	if err != nil {
		return nil, fmt.Errorf("reading the control plane's files: %w", err)
	}
	s := &Survey{node: n, started: map[string]time.Time{}, files: map[string]file{}, missing: map[string]time.Time{}, copies: map[string]string{}}
	for _, section := range sections {
		s.addSection(section)
	}
	return s, nil
}

func (s *Survey) addSection(section controlplane.Section) {
	values := script.Answer([]byte(strings.Join(section.Lines, "\n")))
	switch section.Name {
	case "host":
		s.now = parseTime(values["now"])
	case "process":
		if age, err := strconv.ParseInt(strings.TrimSpace(values["age"]), 10, 32); err == nil {
			s.started[section.Arg] = parseTime(values["now"]).Add(-time.Duration(age) * time.Second)
		}
	case "backup":
		s.backup = section.Arg
	case "text":
		s.addText(section)
	}
	for _, line := range section.Quoted[:min(len(section.Quoted), 4*maxEntries)] {
		s.addLine(section, line)
	}
}

func (s *Survey) addLine(section controlplane.Section, line string) {
	switch section.Name {
	case "entries":
		if e, ok := parseEntry(line); ok && len(s.entries) < maxEntries && !slices.Contains(s.entries, e) {
			s.entries = append(s.entries, e)
		}
	case "record":
		if r, ok := parseRecorded(line); ok {
			s.record = append(s.record, r)
		}
	case "stat":
		if fields := strings.SplitN(line, " ", 5); len(fields) == 5 && validAccess.MatchString(fields[0]+" "+fields[1]) {
			f := s.files[fields[4]]
			f.access, f.changed = change.Access{Owner: fields[0], Mode: fields[1]}, parseTime(fields[2])
			s.files[fields[4]] = f
		}
	case "sums":
		if sum, name, _ := strings.Cut(line, "  "); validSum.MatchString(sum) {
			f := s.files[name]
			f.sum = sum
			s.files[name] = f
		}
	case "missing":
		changed, name, _ := strings.Cut(line, " ")
		s.missing[name] = parseTime(changed)
	case "copy":
		s.copies[section.Arg] = line
	}
}

// addText ignores a text that is not the one that was hashed: it is cut off, or was written in between.
func (s *Survey) addText(section controlplane.Section) {
	content, ok := section.DecodeFile()
	f, sum := s.files[section.Arg], sha256.Sum256(content)
	if digest := hex.EncodeToString(sum[:]); ok && (f.sum == "" || f.sum == digest) {
		f.sum, f.text = digest, new(string(content))
		s.files[section.Arg] = f
	}
}

func parseTime(seconds string) time.Time {
	n, err := strconv.ParseUint(seconds, 10, 34)
	if err != nil {
		return time.Time{}
	}
	return time.Unix(int64(n), 0).UTC()
}

// toOperatorTime converts a time of the node.
func (s *Survey) toOperatorTime(t time.Time) time.Time {
	if t.IsZero() {
		return t
	}
	return t.Add(-time.Duration(s.node.Host.Host.SkewMillis) * time.Millisecond).Round(time.Second)
}

// isUnread reports whether a program has run since before a file's last change. Both times are in whole seconds.
func (s *Survey) isUnread(program string, f file) bool {
	started, runs := s.started[program]
	return runs && f.changed.After(started.Add(time.Second))
}

// findText returns the text of a file on the node, if it was sent.
func (s *Survey) findText(name string) (version, bool) {
	f := s.files[name]
	if f.text == nil {
		return version{}, false
	}
	return version{text: *f.text, reference: name, referenceSum: f.sum, referenceText: *f.text}, true
}

// findBackup returns the manifest that kubeadm has replaced in the last upgrade.
func (s *Survey) findBackup(manifest string) (version, bool) {
	return s.findText(path.Join(s.backup, path.Base(manifest)))
}
