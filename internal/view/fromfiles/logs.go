package fromfiles

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"io"
	"slices"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/explain"
	"github.com/novatui/novatui/etcdops/logrules"
	"github.com/novatui/novatui/remote"
)

// recent is how long an error of a running member counts. etcd repeats one that lasts every few seconds.
const recent = 10 * time.Minute

// nameSeries returns what the files of one log have in common.
func (f *logFile) nameSeries() string {
	for _, layout := range podLayouts {
		if at := layout.FindStringIndex("/" + f.Name); at != nil {
			return f.Name[:at[0]] + "/" + f.pod
		}
	}
	return f.namespace + "/" + cmp.Or(f.pod, rotation.ReplaceAllString(f.Name, "$1"))
}

func (f *logFile) findEnd() time.Time {
	end := f.end
	advanceTime(&end, f.begin) // journalctl -r
	return end
}

// assignLogs gives each series of files to the member that has written its end.
func (r *reader) assignLogs(logs []*logFile) {
	byEnd := func(a, b *logFile) int {
		return cmp.Or(a.findEnd(), a.Modified).Compare(cmp.Or(b.findEnd(), b.Modified))
	}
	slices.SortStableFunc(logs, byEnd)
	series := map[string][]*logFile{}
	var newestFirst []string
	for _, f := range slices.Backward(logs) {
		name := f.nameSeries()
		if series[name] = append(series[name], f); len(series[name]) == 1 {
			newestFirst = append(newestFirst, name)
		}
	}
	for _, name := range newestFirst {
		var writer logFile
		for _, f := range series[name] {
			if writer.pod = f.pod; !f.mixed {
				writer.id, writer.name, writer.version = cmp.Or(writer.id, f.id), cmp.Or(writer.name, f.name), cmp.Or(writer.version, f.version)
				writer.host = cmp.Or(writer.host, f.host)
			}
		}
		m := r.findWriter(&writer)
		m.ID, m.Name, m.Version = cmp.Or(m.ID, writer.id), cmp.Or(m.Name, writer.name, writer.pod, writer.host), cmp.Or(m.Version, writer.version)
		m.logs = append(m.logs, series[name]...)
	}
	for _, m := range r.Members {
		slices.Reverse(m.logs)
		slices.SortStableFunc(m.logs, byEnd)
		for _, f := range m.logs {
			m.Logs = append(m.Logs, f.Name)
			advanceTime(&m.LogEnd, f.findEnd())
		}
		advanceTime(&r.AsOf, m.LogEnd)
	}
}

// findWriter goes by the name where a member has failed before it knew its ID.
func (r *reader) findWriter(f *logFile) *Member {
	return r.ensureMember(func(m *Member) bool {
		// Unrelated members with the default config have the same name and ID.
		if slices.ContainsFunc(m.logs, func(other *logFile) bool { return other.host != f.host && other.host != "" && f.host != "" }) {
			return false
		}
		if f.id != "" && m.ID != "" {
			return f.id == m.ID
		}
		return m.Name != "" && (slices.Contains([]string{f.name, f.pod, f.host}, m.Name) || f.pod == "etcd-"+m.Name)
	})
}

// findPresent returns lines, counted through all files. What precedes settled is old, or a peer has connected since.
// From first on the member has also had its last leader. kept are the lines that tell its runs apart.
func (m *Member) findPresent() (settled, first int, kept map[int]bool) {
	offset, running := 0, true // A rotated log begins within a run.
	kept = map[int]bool{}
	for _, f := range m.logs {
		if f.mixed || f.begin.After(f.end) {
			return 0, 0, nil
		}
		wasOld := false
		for _, l := range f.landmarks {
			running = l.serves || running && !l.starts && !l.exits
			isOld := !l.time.IsZero() && m.LogEnd.Sub(l.time) > recent
			switch {
			case !running:
			case l.reconnects, isOld, wasOld:
				settled = offset + l.line
			case l.serves, l.elects:
				first = offset + l.line
			}
			kept[offset+l.line], wasOld = l.starts || l.serves, isOld
		}
		offset += f.lines
	}
	return settled, max(first, settled), kept
}

func (r *reader) judgeLogs(ctx context.Context, m *Member) {
	if len(m.logs) == 0 {
		return
	}
	settled, first, kept := m.findPresent()
	disarmed := r.isDisarmed(m)
	present, found := r.explainLogs(ctx, m, selectLines(first, kept, disarmed))
	if !found && settled < first { // An election fixes neither a slow disk, nor a member that has bootstrapped alone.
		present, found = r.explainLogs(ctx, m, selectLines(settled, kept, disarmed))
		found = found && present.isNotable()
	}
	if found {
		r.Findings = addFinding(r.Findings, present)
	}
	if first == 0 && !disarmed || found && !present.IsSymptom() {
		return
	}
	if f, found := r.explainLogs(ctx, m, selectLines(0, nil, false)); found && (f.isNotable() || f.Causes[0].ID == "host-crash") {
		f.Causes, f.Remedy, f.Unexplained = f.Causes[:1], "", nil
		dropAdvice(f.Causes)
		r.Earlier = addFinding(r.Earlier, f)
	}
}

// isDisarmed reports whether a file from after the end of a member's log shows no alarm.
func (r *reader) isDisarmed(m *Member) bool {
	if r.tools.noAlarm || r.unalarmed == nil || m.LogEnd.IsZero() {
		return r.tools.noAlarm
	}
	at := r.unalarmed.Database.Kubernetes.AsOf
	if r.unalarmed == m.Data { // Copying renews a file's time, and another member may have stopped long before.
		at = m.Data.Database.Moment()
	}
	return !at.Before(m.LogEnd)
}

// isNotable leaves out what any start logs: a moment without a leader or a peer.
func (f Finding) isNotable() bool {
	return !f.IsSymptom() && f.Causes[0].Confidence != etcdops.Possible && f.Remedy != logrules.None
}

func selectLines(first int, kept map[int]bool, disarmed bool) func(n int, line []byte) bool {
	return func(n int, line []byte) bool {
		return (n >= first || kept[n]) && (!disarmed || !containsAny(string(line), "NOSPACE", "database space exceeded", `etcdserver: no space"`))
	}
}

// explainLogs gives explain a member's files as one text, so that it sees which start came last.
func (r *reader) explainLogs(ctx context.Context, m *Member, counts func(n int, line []byte) bool) (Finding, bool) {
	text, pipe := io.Pipe()
	in := r.describeCluster(m)
	in.Log = []explain.Text{{Name: m.Logs[len(m.Logs)-1], R: text}}
	var answer explain.Answer
	write := func() error {
		defer pipe.CloseWithError(io.ErrUnexpectedEOF) // It counts only after a panic.
		return pipe.CloseWithError(m.writeLogs(ctx, pipe, counts))
	}
	read := func() (err error) {
		defer text.Close() // It ends the writer.
		answer, err = explain.Texts(in)
		return err
	}
	err := errors.Join(remote.Each([]func() error{write, read}, func(_ int, run func() error) error { return run() })...)
	r.noteFailure(in.Log[0].Name, err)
	f, found := makeFinding(answer)
	if f.Members = []string{m.Name}; found {
		r.fitAdvice(&f, in.Down > 0)
		fitCommands(&f.Causes[0], in.Log[0].Name)
	}
	m.locateEvidence(f.Unexplained)
	for _, c := range f.Causes {
		m.locateEvidence(c.Evidence)
	}
	return f, found
}

// fitCommands drops explain's commands, which are for kubeadm, if the file is from OpenShift.
func fitCommands(c *explain.Cause, file string) {
	if containsAny(file, "openshift-etcd", "etcd_info/") {
		c.Commands = nil
		c.Do = slices.DeleteFunc(c.Do, func(do msg.Msg) bool { return do.ID == "explain.do.assumed-kubeadm" })
	}
}

// fitAdvice makes a rejoin conditional unless etcdctl has seen a quorum. explain may infer one from a single log, while a
// majority has the same fault.
func (r *reader) fitAdvice(f *Finding, hasQuorum bool) {
	c := &f.Causes[0]
	if f.Remedy == logrules.Rejoin && !hasQuorum {
		f.Remedy, c.Do, c.Commands = logrules.UnsafeToAct, r.adviseByQuorum(), nil
	}
	if i := slices.IndexFunc(c.Do, func(do msg.Msg) bool { return do.ID == "explain.next.quorum-not-known" }); i >= 0 {
		c.Do = slices.Replace(c.Do, i, i+1, r.adviseByQuorum()...) // It names flags of explain.
	}
}

func (r *reader) adviseByQuorum() []msg.Msg {
	how := r.Recover
	if how.Zero() {
		how = msg.M("files.recover.copy")
	}
	return []msg.Msg{msg.M("files.do.rejoin"), msg.M("files.do.recover", "how", how)}
}

// writeLogs leaves a line that does not count blank, which keeps the numbers of the others.
func (m *Member) writeLogs(ctx context.Context, to io.Writer, counts func(n int, line []byte) bool) error {
	w, offset := bufio.NewWriterSize(to, lineBytes), 0
	for _, f := range m.logs {
		err := readLines(ctx, f.File, func(n int, line []byte) (err error) {
			if n > f.lines {
				return nil
			}
			if n > f.skipped && counts(offset+n, line) {
				_, err = w.Write(line)
			} else if len(line) > 0 && line[len(line)-1] == '\n' {
				err = w.WriteByte('\n')
			}
			return err //nolint:wrapcheck // It only means that explain has stopped reading.
		})
		if err != nil {
			return err
		}
		offset += f.lines
	}
	return w.Flush() //nolint:wrapcheck // As above.
}

// locateEvidence turns the line numbers of the joined text into those of its files.
func (m *Member) locateEvidence(evidence []explain.Evidence) {
	for i := range evidence {
		e := &evidence[i]
		for _, f := range m.logs {
			if e.Line <= 0 {
				break
			}
			if e.Line <= f.lines {
				if e.File = f.Name; e.LastLine > f.lines || e.LastLine < 0 {
					e.LastLine, e.Count = 0, 0
				}
				break
			}
			e.Line, e.LastLine = e.Line-f.lines, e.LastLine-f.lines
		}
	}
}

// makeFinding reports whether an answer shows a fault.
func makeFinding(answer explain.Answer) (Finding, bool) {
	if len(answer.Causes) == 0 {
		return Finding{}, false
	}
	head := answer.Causes[0]
	isSilent := head.ID == "unknown" && head.Confidence == etcdops.Possible && !head.Symptom && len(answer.Unexplained) == 0
	dropAdvice(answer.Causes[1:]) // explain checks only the first cause's against the quorum.
	return Finding{Causes: answer.Causes, Remedy: answer.Remedy, Unexplained: answer.Unexplained}, head.ID != "healthy" && !isSilent
}

func dropAdvice(causes []explain.Cause) {
	for i := range causes {
		causes[i].Do, causes[i].DoNot, causes[i].Commands = nil, nil, nil
	}
}
