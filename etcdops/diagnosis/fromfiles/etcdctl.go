package fromfiles

import (
	"bytes"
	"cmp"
	"encoding/json"
	"regexp"
	"slices"
	"strings"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/diagnosis/explain"
	"github.com/novatui/novatui/etcdops/logs/etcdlog"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/majority"
)

// Health is an entry of etcdctl endpoint health.
type Health struct {
	Healthy bool
	Error   string
}

// Status is an entry of etcdctl endpoint status.
type Status struct {
	Leader      bool   `json:"leader"`
	Revision    int64  `json:"revision"`
	Term        uint64 `json:"raft_term"`
	Index       uint64 `json:"raft_index"`
	DBSizeBytes uint64 `json:"db_size_bytes"`
}

// listedMember is a member as both etcdctl and the database encode it.
type listedMember struct {
	ID         uint64
	Name       string
	ClientURLs []string
	IsLearner  bool
}

type endpointJSON struct {
	Endpoint, Error string
	Health          *bool
	Status          *struct {
		Header struct {
			ClusterID uint64 `json:"cluster_id"`
			MemberID  uint64 `json:"member_id"`
			Revision  int64
		}
		Version                             string
		Leader, RaftTerm, RaftIndex, DBSize uint64
	}
}

// toolOutputs is what etcdctl has printed. A must-gather has its JSON in etcd_info.
type toolOutputs struct {
	members   []listedMember
	endpoints []endpointJSON
	texts     []toolText
	noAlarm   bool
}

type toolText struct{ name, text string }

// plainOutput matches etcdctl's member list, endpoint health, status and hashkv, and alarm list.
var plainOutput = regexp.MustCompile(`(?m)^(\|? *[0-9a-f]{13,16} *[,|] +(un)?started\b|\S+:\d+ is (un)?healthy: |\| +ENDPOINT +\||\S+:\d+, [0-9a-f]{8,16}\b|memberID:\d+ +alarm:)`)

// readTool reports whether a file is etcdctl's output.
func (r *reader) readTool(name string, content []byte) bool {
	var endpoints []endpointJSON
	var object struct {
		Header struct {
			ClusterID uint64 `json:"cluster_id"`
		}
		Members []listedMember
	}
	decode := func(into any) bool { return json.NewDecoder(bytes.NewReader(content)).Decode(into) == nil } // An error may follow.
	switch {
	case decode(&endpoints) && len(endpoints) > 0 && endpoints[0].Endpoint != "" && endpoints[0].isEtcdctls(content):
		r.tools.endpoints = append(r.tools.endpoints, endpoints[:min(len(endpoints), maxMembers)]...)
	case decode(&object) && object.Header.ClusterID != 0:
		if len(object.Members) > 0 {
			r.tools.members = object.Members[:min(len(object.Members), maxMembers)]
			return true
		}
		alarms, err := nodeops.ParseAlarms(content)
		r.addAlarms(alarms, etcdops.FromEtcdctl, name)
		isEmpty := err == nil && len(alarms) == 0 && strings.HasSuffix(name, "alarm_list.json") // Only its name tells.
		r.tools.noAlarm = r.tools.noAlarm || isEmpty
		return isEmpty || len(alarms) > 0
	case !plainOutput.Match(content):
		return false
	}
	r.tools.texts = append(r.tools.texts, toolText{name, string(content)})
	return true
}

func (e endpointJSON) isEtcdctls(content []byte) bool {
	return e.Health != nil || e.Status != nil && e.Status.Header.MemberID != 0 || bytes.Contains(content, []byte(`"HashKV"`))
}

// addAlarms has the rules judge alarms, in the words of etcdctl alarm list.
func (r *reader) addAlarms(alarms []string, source etcdops.EvidenceSource, file string) {
	for _, alarm := range slices.Compact(slices.Sorted(slices.Values(alarms[:min(len(alarms), maxMembers)]))) {
		if f, found := r.explainTools([]toolText{{file, "alarm:" + alarm}}); found {
			f.Causes[0].Evidence = []etcdops.Evidence{{Source: source, File: file, Text: "alarm " + alarm}}
			r.Current = addGroup(r.Current, f)
		}
	}
}

func (r *reader) explainTools(texts []toolText) (CauseGroup, bool) {
	in := explain.Input{Members: explain.Unknown, Down: explain.Unknown}
	for _, t := range texts {
		in.Etcdctl = append(in.Etcdctl, explain.Text{Name: t.name, R: strings.NewReader(t.text)})
	}
	answer, err := explain.Texts(in)
	r.noteFailure("etcdctl", err)
	f, found := makeGroup(answer)
	if found && len(texts) > 0 {
		fitCommands(&f.Causes[0], texts[0].name)
	}
	return f, found
}

func (r *reader) judgeTools() {
	f, found := r.explainTools(r.tools.texts)
	// One endpoint's timeout is no sign of a lost quorum while another commits a proposal.
	commits := slices.ContainsFunc(r.Members, func(m *Member) bool { return m.Health != nil && m.Health.Healthy })
	if found && (!commits || !f.IsSymptom()) {
		r.Current = addGroup(r.Current, f)
	}
}

// addListedMembers adds what etcdctl says about the members. Without its list, that of the freshest database counts.
func (r *reader) addListedMembers() {
	for _, m := range r.Members {
		if i := slices.IndexFunc(m.Data.members, func(l listedMember) bool { return formatID(l.ID) == m.ID }); i >= 0 {
			m.Name = etcdlog.Sanitize(m.Data.members[i].Name)
		}
	}
	if d := r.findFreshest(); len(r.tools.members) == 0 && d != nil && d.WAL != nil {
		r.tools.members = d.members
	}
	for _, listed := range r.tools.members {
		m := r.ensureMember(func(m *Member) bool { return m.ID == formatID(listed.ID) })
		m.ID, m.Name, m.urls, m.learner = formatID(listed.ID), etcdlog.Sanitize(listed.Name), listed.ClientURLs, listed.IsLearner
	}
	r.addEndpoints()
}

func (r *reader) addEndpoints() {
	for _, e := range r.tools.endpoints {
		if s := e.Status; s != nil {
			m := r.ensureMember(func(m *Member) bool { return m.ID == formatID(s.Header.MemberID) })
			m.ID, m.ClusterID, m.Version = formatID(s.Header.MemberID), formatID(s.Header.ClusterID), etcdlog.Sanitize(s.Version)
			m.urls, m.Status = append(m.urls, e.Endpoint), &Status{s.Leader == s.Header.MemberID, s.Header.Revision, s.RaftTerm, s.RaftIndex, s.DBSize}
		}
	}
	for _, e := range r.tools.endpoints {
		if e.Health != nil {
			m := r.ensureMember(func(m *Member) bool {
				return slices.ContainsFunc(m.urls, func(url string) bool { return url == e.Endpoint || strings.HasSuffix(url, "//"+e.Endpoint) })
			})
			m.Name, m.urls = cmp.Or(m.Name, etcdlog.Sanitize(e.Endpoint)), append(m.urls, e.Endpoint)
			m.Health = &Health{*e.Health, etcdlog.Sanitize(e.Error)}
		}
	}
}

// describeCluster returns what explain may assume when it reads a member's log. Failed health checks count only beside
// a healthy majority, because an alarm or the client's own certificate fails them too.
func (r *reader) describeCluster(of *Member) explain.Input {
	in := explain.Input{Members: explain.Unknown, Down: explain.Unknown, Version: of.Version}
	var voters, healthy, failed int
	for _, m := range r.Members {
		if m.learner || !slices.ContainsFunc(r.tools.members, func(l listedMember) bool { return formatID(l.ID) == m.ID }) {
			continue
		}
		if voters++; m.Health != nil && m.Health.Healthy {
			healthy++
		} else if m.Health != nil {
			failed++
		}
	}
	if of.Health != nil && healthy+failed == voters && majority.IsReached(healthy, voters) {
		if in.Members, in.Down = voters, failed; of.Health.Healthy {
			in.Down = 0 // explain takes a member that is down for the one whose log it reads.
		}
		if failed == 0 && of.Health.Healthy {
			in.Etcdctl = []explain.Text{{R: strings.NewReader(strings.Repeat("endpoint is healthy: \n", healthy))}}
		}
	}
	return in
}
