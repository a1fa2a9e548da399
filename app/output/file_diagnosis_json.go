package output

import (
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/diagnosis/fromfiles"
	"github.com/novatui/novatui/etcdops/logs/logrules"
)

const fileDiagnosisSchema = "novatui/diagnose-files/v1"

// FileDiagnosis is the JSON of a diagnosis from data directories and logs. What is unknown is absent.
type FileDiagnosis struct {
	Schema     string              `json:"schema"`
	AsOf       time.Time           `json:"as_of,omitzero"`
	ByFileTime bool                `json:"as_of_file_time,omitempty"`
	Headline   string              `json:"headline"`
	Members    []fileMemberJSON    `json:"members"`
	Histories  []fromfiles.History `json:"histories"`
	Causes     []fileCauseJSON     `json:"causes"`
	Earlier    []fileCauseJSON     `json:"earlier"`
	Etcdctl    []string            `json:"etcdctl,omitempty"`
	OtherLogs  []string            `json:"other_logs,omitempty"`
	Unknown    []string            `json:"unknown"`
	Skipped    []string            `json:"skipped"`
}

type fileMemberJSON struct {
	Name      string `json:"name"`
	ID        string `json:"id,omitempty"`
	ClusterID string `json:"cluster_id,omitempty"`
	Version   string `json:"version,omitempty"`
	Healthy   *bool  `json:"healthy,omitempty"`
	Error     string `json:"error,omitempty"`
	*fromfiles.Status
	DataDir  string            `json:"data_dir,omitempty"`
	Database *fileDatabaseJSON `json:"database,omitempty"`
	WAL      *fileWALJSON      `json:"wal,omitempty"`
	Logs     []string          `json:"logs,omitempty"`
	LogEnd   time.Time         `json:"log_end,omitzero"`
}

type fileDatabaseJSON struct {
	Path      string           `json:"path"`
	Condition etcddb.Condition `json:"condition"`
	Error     string           `json:"error,omitempty"`
	Alarms    []string         `json:"alarms,omitempty"`
	Revision  int64            `json:"revision,omitempty"`
	Keys      *int64           `json:"keys,omitempty"`
	Applied   uint64           `json:"raft_applied_index,omitempty"`
}

type fileWALJSON struct {
	Corrupt bool   `json:"corrupt"`
	Term    uint64 `json:"raft_term,omitempty"`
	Index   uint64 `json:"raft_index,omitempty"`
}

type fileCauseJSON struct {
	causeJSON
	episodeJSON
	Members     []string           `json:"members"`
	Remedy      logrules.Remedy    `json:"remedy,omitempty"`
	Related     []causeJSON        `json:"related,omitempty"`
	Unexplained []etcdops.Evidence `json:"unexplained,omitempty"`
}

// NewFileDiagnosis returns a diagnosis with its texts in the printer's language.
func NewFileDiagnosis(d fromfiles.Diagnosis, pr *msg.Printer) FileDiagnosis {
	j := FileDiagnosis{
		Schema: fileDiagnosisSchema, AsOf: d.AsOf.UTC(), ByFileTime: d.ByFileTime, Headline: pr.S(d.Headline),
		Members: []fileMemberJSON{}, Histories: append([]fromfiles.History{}, d.Histories...),
		Causes: encodeGroups(d.Current, pr), Earlier: encodeGroups(d.Earlier, pr),
		Etcdctl: d.Etcdctl, OtherLogs: d.OtherLogs, Unknown: translateAll(pr, d.Unknown), Skipped: translateAll(pr, d.Skipped),
	}
	for _, m := range d.Members {
		j.Members = append(j.Members, encodeFileMember(m))
	}
	return j
}

func encodeFileMember(m *fromfiles.Member) fileMemberJSON {
	j := fileMemberJSON{Name: m.Name, ID: m.ID, ClusterID: m.ClusterID, Version: m.Version, Status: m.Status, Logs: m.Logs, LogEnd: m.LogEnd.UTC()}
	if m.Health != nil {
		j.Healthy, j.Error = &m.Health.Healthy, m.Health.Error
	}
	if m.Data == nil {
		return j
	}
	if !m.Data.IsSnapshot {
		j.DataDir = m.Data.Path
	}
	if db := m.Data.Database; db != nil {
		j.Database = &fileDatabaseJSON{Path: db.Path, Condition: db.Condition, Error: db.Error, Alarms: m.Data.Alarms}
		if m.Data.IsIntact() {
			j.Database.Revision, j.Database.Keys, j.Database.Applied = db.Revision, &db.Keys, db.Applied
		}
	}
	if w := m.Data.WAL; w != nil {
		j.WAL = &fileWALJSON{w.Corrupt > 0, w.End().Term, w.End().Index}
	}
	return j
}

func encodeGroups(groups []fromfiles.CauseGroup, pr *msg.Printer) []fileCauseJSON {
	list := []fileCauseJSON{}
	for _, g := range groups {
		causes := encodeCauses(g.Causes, pr)
		causes[0].Symptom = g.IsSymptom()
		list = append(list, fileCauseJSON{causes[0], encodeEpisode(g.Episode), append([]string{}, g.Members...), g.Remedy, causes[1:], g.Unexplained})
	}
	return list
}
