package nodeops

import (
	"cmp"
	"path"
	"strconv"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
)

// StagedLog returns the command that prints the WAL that RestoreSnapshot staged. ParseRestoredLog parses its output.
func (h Restorer) StagedLog(tag string) (remote.Command, error) {
	dir := h.stagedLogDir(tag)
	c := script.Command("log-end.sh", remote.Read, ProbeTimeout, msg.M("command.log-end", "path", dir), LogMark, dir, strconv.Itoa(logTail))
	c.Quiet, c.MaxOutput = true, 4*logTail
	return c, cmp.Or(script.CheckTag(tag), script.CheckPath(dir))
}

func (h Restorer) stagedLogDir(tag string) string {
	if h.SeparateWAL() {
		return StagingPath(h.Facts.WAL, tag)
	}
	return path.Join(StagingPath(h.Facts.Data, tag), h.innerWAL())
}

// WriteStagedLog returns the command that replaces the staged WAL. file and parts come from RestoredLog.Bury, or are
// slots. The command fails once etcd may have opened the WAL.
func (h Restorer) WriteStagedLog(tag, file string, parts ...string) (remote.Command, error) {
	dir := h.stagedLogDir(tag)
	c := script.Command("write-log.sh", remote.Change, fileTimeout, msg.M("command.write-log", "path", dir), append([]string{dir, file}, parts...)...)
	return c, cmp.Or(script.CheckTag(tag), h.ValidateDataDir(h.Facts.Data.Path), script.CheckPath(dir))
}

// LogFacts describes the end of a member's raft log on disk. When no member responds, it shows which one has the newest
// data, by raft's own election rule: the term of the last entry, then its index.
type LogFacts struct {
	Term  uint64 `json:"term"` // of the last entry
	Index uint64 `json:"index"`
	// Commit is the commit index that the member has persisted. A write can be acknowledged before that happens.
	Commit uint64 `json:"commit"`
	// ClusterID is the ID of the log's cluster, as etcdctl prints it.
	ClusterID string `json:"cluster_id"`
	// MemberID is that of the member whose log it is.
	MemberID string `json:"member_id,omitempty"`
	// SeenRevision is the highest mod revision that the last transactions compare with: the data had got that far.
	SeenRevision int64  `json:"seen_revision,omitempty"`
	Error        string `json:"error,omitempty"` // why it could not be read
}

// Known reports whether the end of the log was read.
func (l LogFacts) Known() bool { return l.ClusterID != "" && l.Error == "" }

// Unconfirmed returns the number of entries past the commit index.
func (l LogFacts) Unconfirmed() uint64 { return l.Index - min(l.Commit, l.Index) }

// Newer reports whether the log is more up to date than another log of the same cluster.
func (l LogFacts) Newer(than LogFacts) bool {
	return l.Term > than.Term || l.Term == than.Term && l.Index > than.Index
}

// LogMark starts each section of the output of log-end.sh. It cannot occur in the base64 data.
const LogMark = "novatui-raft-log"

// MaxLogFile limits the size of a WAL segment that is read. A segment is 64 MB plus at most one record.
const MaxLogFile = 256 << 20
