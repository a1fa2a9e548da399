package fromfiles

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/diagnosis/explain"
	"github.com/novatui/novatui/etcdops/logs/logread"
	"github.com/novatui/novatui/etcdops/logs/logrules"
)

// nameSeries returns what the files of one log have in common.
func (f *logFile) nameSeries() string {
	for _, layout := range podLayouts {
		if at := layout.FindStringIndex("/" + f.Name); at != nil {
			return f.Name[:at[0]] + "/" + f.Pod
		}
	}
	return f.Namespace + "/" + cmp.Or(f.Pod, rotation.ReplaceAllString(f.Name, "$1")) + "/" + f.Host
}

func compareEnds(a, b *logFile) int {
	return cmp.Or(a.end, a.Modified).Compare(cmp.Or(b.end, b.Modified))
}

// assignLogs gives each series of files to the member that has written its end.
func (r *reader) assignLogs(logs []*logFile) {
	slices.SortStableFunc(logs, compareEnds)
	series := map[string][]*logFile{}
	var newestFirst []string
	for _, f := range slices.Backward(logs) {
		name := f.nameSeries()
		if slices.ContainsFunc(series[name], func(o *logFile) bool { return o.Path == f.Path && o.Name == f.Name }) {
			name += "/" + f.Member.Name + "/" + f.Member.ID // The logs of several members were joined.
		}
		if series[name] = append(series[name], f); len(series[name]) == 1 {
			newestFirst = append(newestFirst, name)
		}
	}
	for _, name := range newestFirst {
		var who logread.Member
		for _, f := range series[name] {
			who = f.Member.Update(who)
		}
		f := series[name][0]
		m := r.findWriter(who, f)
		m.ID, m.Name, m.Version = cmp.Or(m.ID, who.ID), cmp.Or(m.Name, who.Name, f.Pod, f.Host), cmp.Or(m.Version, who.Version)
		m.logs = append(m.logs, series[name]...)
	}
	for _, m := range r.Members {
		slices.Reverse(m.logs)
		slices.SortStableFunc(m.logs, compareEnds)
		for _, f := range m.logs {
			m.Logs = append(m.Logs, f.Name)
			advanceTime(&m.LogEnd, f.end)
		}
		advanceTime(&r.AsOf, m.LogEnd)
	}
}

// findWriter goes by the name where a member has failed before it knew its ID.
func (r *reader) findWriter(who logread.Member, f *logFile) *Member {
	return r.ensureMember(func(m *Member) bool {
		// Unrelated members with the default config have the same name and ID.
		if slices.ContainsFunc(m.logs, func(other *logFile) bool { return other.Host != f.Host && other.Host != "" && f.Host != "" }) {
			return false
		}
		if who.ID != "" && m.ID != "" {
			return who.ID == m.ID
		}
		return m.Name != "" && (slices.Contains([]string{who.Name, f.Pod, f.Host}, m.Name) || f.Pod == "etcd-"+m.Name)
	})
}

// judgeLogs reads a member's files as one log, so that a later file can end the faults of an earlier one.
func (r *reader) judgeLogs(m *Member) {
	if len(m.logs) == 0 {
		return
	}
	var parts []*logread.Source
	for _, f := range m.logs {
		parts = append(parts, f.Source)
	}
	log, in := logread.Join(parts), r.describeCluster(m)
	if r.isDisarmed(m) {
		log.EndAlarms()
	}
	answer, err := explain.Sources(in, log)
	r.noteFailure(m.Logs[0], err)
	r.addAnswer(answer, []string{m.Name}, m.Logs[len(m.Logs)-1], in.Down > 0)
}

// judgeOthers explains the sources of a file that are no member's log. It reports whether they say anything.
func (r *reader) judgeOthers(file string, text *logread.Text) bool {
	others := slices.DeleteFunc(slices.Clone(text.Sources), func(s *logread.Source) bool { return s.HasEtcd() })
	if len(others) < len(text.Sources) {
		others = slices.DeleteFunc(others, func(s *logread.Source) bool { return s.IsUnrelated })
	}
	if len(others) == 0 || len(r.OtherLogs) >= maxLogs {
		return false
	}
	answer, err := explain.Sources(explain.Input{Members: explain.Unknown, Down: explain.Unknown}, others...)
	if r.noteFailure(file, err); err != nil || answer.IsBlank() && !slices.ContainsFunc(text.Speakers, isOfKubernetes) {
		return false
	}
	log := otherLog{file: file, answer: answer, isBesideEtcd: slices.ContainsFunc(text.Sources, (*logread.Source).HasEtcd)}
	for _, s := range others {
		advanceTime(&log.end, s.FindEnd())
	}
	advanceTime(&r.AsOf, log.end)
	r.OtherLogs, r.others = append(r.OtherLogs, file), append(r.others, log)
	return true
}

// otherLog is what a file says of other programs than etcd.
type otherLog struct {
	file         string
	end          time.Time
	answer       explain.Answer
	isBesideEtcd bool
}

// outdatedAfter is how long before the end of all files a log must end to be that of an earlier container.
const outdatedAfter = 10 * time.Minute

// addOthers adds the causes in the logs of other programs. A collection with etcd's logs also has those of
// containers that have exited long ago, so a file of its own counts there only if it names a cause and is recent.
func (r *reader) addOthers(hasEtcdLogs bool) {
	for _, log := range r.others {
		isOutdated := !log.end.IsZero() && r.AsOf.Sub(log.end) > outdatedAfter
		head := log.answer.Causes[0]
		isVague := head.Symptom || head.Confidence == etcdops.Possible || head.ID == "healthy" || log.end.IsZero()
		if log.isBesideEtcd || !isOutdated && (!hasEtcdLogs || !isVague) {
			r.addAnswer(log.answer, nil, log.file, false)
		}
	}
}

func (r *reader) addAnswer(answer explain.Answer, members []string, file string, hasQuorum bool) {
	if f, found := makeGroup(answer); found {
		f.Members = members
		r.fitAdvice(&f, hasQuorum)
		fitCommands(&f.Causes[0], file)
		r.Current = addGroup(r.Current, f)
	}
	for _, e := range answer.Earlier {
		r.Earlier = addGroup(r.Earlier, CauseGroup{Members: slices.Clone(members), Causes: []etcdops.Cause{e.Cause}, Episode: e})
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

// fitCommands drops explain's commands, which are for kubeadm, if the file is from OpenShift.
func fitCommands(c *etcdops.Cause, file string) {
	if strings.Contains(file, "openshift-") || strings.Contains(file, "etcd_info/") {
		c.Commands = nil
		c.Do = slices.DeleteFunc(c.Do, func(do msg.Msg) bool { return do.ID == "explain.do.assumed-kubeadm" })
	}
}

// fitAdvice makes a rejoin conditional unless etcdctl has seen a quorum. explain may infer one from a single log, while a
// majority has the same fault.
func (r *reader) fitAdvice(g *CauseGroup, hasQuorum bool) {
	c := &g.Causes[0]
	if g.Remedy == logrules.Rejoin && !hasQuorum {
		g.Remedy, c.Do, c.Commands = logrules.UnsafeToAct, r.adviseByQuorum(), nil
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

// makeGroup reports whether an answer shows a fault.
func makeGroup(answer explain.Answer) (CauseGroup, bool) {
	if len(answer.Causes) == 0 {
		return CauseGroup{}, false
	}
	dropAdvice(answer.Causes[1:]) // explain checks only the first cause's against the quorum.
	return CauseGroup{Causes: answer.Causes, Remedy: answer.Remedy, Unexplained: answer.Unexplained}, answer.Causes[0].ID != "healthy" && !answer.IsBlank()
}

func dropAdvice(causes []etcdops.Cause) {
	for i := range causes {
		causes[i].Fix = etcdops.Fix{}
	}
}
