package runevents

import (
	"bufio"
	"bytes"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/workflows/engine"
)

// RecordsFile is the file in the state directory with one Record per line.
const RecordsFile = "secret-access.jsonl"

const (
	recordSchema = "novatui/secret-access/v1"
	maxRecord    = 1 << 20 // bytes
)

// Action names a command that handles secrets and has no journal.
type Action string

// The recorded commands.
const (
	Backup     Action = "backup"
	FullBackup Action = "full-backup"
	SecretRead Action = "secret-read"
	Unseal     Action = "unseal"
)

// Record says who ran such a command. It has no field for arguments, output or errors, which could hold the secrets.
type Record struct {
	Schema  string    `json:"schema"`
	ID      string    `json:"id"`
	Time    time.Time `json:"time"`
	Action  Action    `json:"action"`
	Outcome Outcome   `json:"outcome"`
	// Cluster is empty if the command read a local file.
	Cluster     string           `json:"cluster,omitempty"`
	Environment string           `json:"environment,omitempty"`
	Drill       bool             `json:"drill,omitempty"`
	Operator    *engine.Operator `json:"operator"`
}

// AppendRecord gives a record its schema, ID and time, and adds it to the file in a state directory.
func AppendRecord(stateDir string, r Record) error {
	r.Schema, r.ID, r.Time = recordSchema, rand.Text(), time.Now().UTC()
	line, err := json.Marshal(r)
	if err != nil {
		return fmt.Errorf("encoding the record: %w", err)
	}
	if err := os.MkdirAll(stateDir, 0o700); err != nil {
		return err
	}
	file, err := os.OpenFile(filepath.Join(stateDir, RecordsFile), os.O_RDWR|os.O_APPEND|os.O_CREATE|syscall.O_NOFOLLOW, 0o600)
	if err != nil {
		return err
	}
	if endsInsideLine(file) { // as after a full disk; it must not spoil this record too
		line = append([]byte("\n"), line...)
	}
	_, err = file.Write(append(line, '\n')) // one write, so that concurrent commands do not interleave
	return errors.Join(err, file.Sync(), file.Close())
}

func endsInsideLine(file *os.File) bool {
	info, err := file.Stat()
	if err != nil || info.Size() == 0 {
		return false
	}
	var last [1]byte
	_, err = file.ReadAt(last[:], info.Size()-1)
	return err == nil && last[0] != '\n'
}

// ReadRecords returns the records of a cluster, or all for an empty name, in the file's order. With an error it still
// returns those that are readable.
func ReadRecords(stateDir, cluster string) ([]Record, error) {
	path := filepath.Join(stateDir, RecordsFile)
	file, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	defer file.Close()
	var records []Record
	var corrupt error
	lines := bufio.NewScanner(file)
	lines.Buffer(nil, maxRecord)
	for number := 1; lines.Scan(); number++ {
		var r Record
		switch line := bytes.TrimSpace(lines.Bytes()); {
		case len(line) == 0:
		case json.Unmarshal(line, &r) != nil || r.Schema != recordSchema || r.ID == "" || r.Time.IsZero():
			if corrupt == nil {
				corrupt = msg.Error{Msg: msg.M("events.record.corrupt", "path", path, "line", number)}
			}
		case cluster == "" || r.Cluster == cluster:
			records = append(records, r)
		}
	}
	if err := lines.Err(); err != nil {
		return records, fmt.Errorf("reading %s: %w", path, err)
	}
	return records, corrupt
}

// MergeRecords puts the events of records among those of runs by time. Both keep their own order.
func MergeRecords(documents []Document, records []Record) []Document {
	english := msg.New("en")
	merged := make([]Document, 0, len(documents)+len(records))
	for _, r := range records {
		for len(documents) > 0 && !documents[0].Timestamp.After(r.Time) {
			merged, documents = append(merged, documents[0]), documents[1:]
		}
		merged = append(merged, convertRecord(r, english))
	}
	return append(merged, documents...)
}

func convertRecord(r Record, english *msg.Printer) Document {
	typ, title := Access, msg.Raw(string(r.Action)) // A later version may record other commands.
	switch r.Action {
	case Backup:
		title = msg.M("events.command.backup")
	case FullBackup:
		title = msg.M("events.command.full-backup")
	case SecretRead:
		title = msg.M("events.command.secret-read")
	case Unseal:
		typ, title = Change, msg.M("events.command.unseal")
	}
	if r.Outcome != Success && r.Outcome != Failure {
		r.Outcome = Unknown
	}
	d := Document{
		Timestamp: r.Time.UTC(),
		Message:   cleanField(english.T("events.command", "title", title, "completed", r.Outcome == Success)),
		Event: Event{
			ID: cleanText(r.ID, maxRunID), Action: engine.EventType(cleanField(r.Action)), Kind: "event",
			Category: []string{"configuration"}, Type: []Type{typ}, Outcome: r.Outcome, Dataset: dataset,
		},
		Orchestrator: Orchestrator{Named{cleanField(r.Cluster)}},
		Novatui:      Details{Schema: Schema, Environment: cleanField(r.Environment), Drill: r.Drill},
		ECS:          ECS{ecsVersion},
	}
	d.setOperator(r.Operator, "")
	return d
}
