package output

import (
	"slices"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
)

// diagnoseSchema is the version of the JSON of `novatui diagnose -o json`.
const diagnoseSchema = "novatui/diagnose/v1"

// Diagnosis is the JSON of `novatui diagnose`: the contract in docs/reference/scripting.md. Texts are
// in the chosen language; everything that a program decides by is not.
type Diagnosis struct {
	Schema      string `json:"schema"`
	Cluster     string `json:"cluster"`
	Environment string `json:"environment"`
	CollectedAt string `json:"collected_at"`
	TookMillis  int64  `json:"took_ms"`
	// Bundle is present if the facts were read from one.
	Bundle *BundleInfo `json:"bundle,omitempty"`
	// at is when the facts were complete.
	at time.Time
	// Platform is how etcd is run there; Look are the commands with which one looks at
	// an etcd that novatui does not judge.
	Platform string   `json:"platform"`
	Look     []string `json:"look,omitempty"`
	// Datastore is where K3s, RKE2 or k0s keeps its data: etcd, sqlite or external.
	Datastore string `json:"datastore,omitempty"`
	// undiagnosed means that etcd could not be read on this platform, and withoutEtcd that the platform runs none.
	undiagnosed, withoutEtcd bool
	// lookCommands are those of Look that apply to this cluster.
	lookCommands []string
	// VendorsWay is how its vendor brings such an etcd back.
	VendorsWay []vendorStepJSON `json:"vendors_way,omitempty"`
	// Operators are those of OpenShift, with the state of its encryption at rest.
	Operators etcdops.OperatorFacts `json:"operators,omitzero"`
	// OtherEtcd are the units of further etcd on the machines: --unit chooses one.
	OtherEtcd []string       `json:"other_etcd,omitempty"`
	State     string         `json:"state"`
	Headline  string         `json:"headline"`
	Impact    string         `json:"impact"` // what users of Kubernetes notice
	Quorum    etcdops.Quorum `json:"quorum"`
	// Kubernetes holds the claims from which Headline and Impact are rendered.
	Kubernetes etcdops.KubernetesVerdict `json:"kubernetes"`
	// StarVault is present where it was found on a node.
	StarVault *starVaultJSON `json:"starvault,omitempty"`
	// Auth is present where etcd has authentication on, and Usage where its quota is reached or near.
	Auth  etcdops.AuthFacts  `json:"auth,omitzero"`
	Usage etcdops.UsageFacts `json:"usage,omitzero"`
	// NoWritesSince is since when nothing can be written, where that is known.
	NoWritesSince time.Time `json:"no_writes_since,omitzero"`
	// Uninspected is present where database files on the nodes were not read.
	Uninspected *uninspectedJSON `json:"uninspected,omitempty"`
	// PotentialLoss is present while there is a quorum.
	PotentialLoss *potentialLossJSON `json:"potential_loss,omitempty"`
	// Risks are what will hurt although it does not yet, and Threats the texts of those that stand beside a diagnosis.
	Risks       []Risk           `json:"risks"`
	Threats     []string         `json:"threats"`
	Members     []memberJSON     `json:"members"`
	Nodes       []nodeJSON       `json:"nodes"`
	Causes      []nodeCauseJSON  `json:"causes"`
	Recommended recommendedJSON  `json:"recommended"`
	Procedures  []procedureJSON  `json:"procedures"`
	Snapshots   []snapshotOnNode `json:"snapshots"`
	Holder      *Holder          `json:"holder,omitempty"` // of the lease, while a run works
	// Runs are those of this cluster that are under way or did not end, the ones under
	// way first.
	Runs []Run `json:"runs,omitempty"`
	// Unfinished are the same runs for the text, as workflows.JudgeRuns orders them.
	Unfinished []engine.RunInfo `json:"-"`
	// causes are Causes for the text.
	causes []etcdops.Cause
	// heldNodes are those on which a run keeps etcd stopped.
	heldNodes []string
	// backups are Snapshots and what this machine remembers having saved, for the text.
	backups []snapshotOnNode
	// next is what `novatui repair` would do, and fixLoss says what the recommended fix loses.
	next    workflows.Next
	fixLoss string
	// noSnapshot says why Snapshots is empty.
	noSnapshot msg.Msg
	// RunNames name them in the commands of the table.
	RunNames RunNames `json:"-"`
	// Origin leads the commands of the table to the same cluster.
	Origin engine.Origin `json:"-"`
}

// BundleInfo describes the bundle that a diagnosis was made from.
type BundleInfo struct {
	// Version is that of the novatui that saved it. Differs means that it concluded otherwise.
	Version    string `json:"version"`
	Differs    bool   `json:"differs"`
	Anonymized bool   `json:"anonymized"`
}

// NewDiagnosis puts facts, verdict and the assessment of the procedures together.
func NewDiagnosis(f etcdops.Facts, v etcdops.Verdict, assessed []workflows.Assessed, pr *msg.Printer) Diagnosis {
	d := Diagnosis{
		Schema: diagnoseSchema, Cluster: f.Config.Cluster, Environment: f.Config.Environment,
		CollectedAt: f.CollectedAt.UTC().Format(time.RFC3339), TookMillis: int64(f.Took),
		Platform: string(f.Platform()), Look: f.Platform().Traits().Look,
		VendorsWay: encodeVendorSteps(f.Platform(), pr),
		OtherEtcd:  f.OtherEtcd(), Operators: f.Kubernetes.Operators,
		State: string(v.State), Headline: pr.S(v.Headline), Impact: pr.S(workflows.Impact(f, v)), Quorum: v.Quorum,
		Kubernetes: v.Kubernetes, Auth: f.Auth, Usage: f.Usage, StarVault: encodeStarVault(f.StarVault, v.StarVault, pr),
		Risks: EncodeRisks(v.Risks, engine.Origin{}, pr), Threats: translateAll(pr, v.Risks.ListWarnings()),
		NoWritesSince: v.NoWritesSince, Uninspected: encodeUninspected(f, v.Uninspected, pr),
		Members: encodeMembers(f, v, pr), Nodes: encodeNodes(f), Causes: encodeNodeCauses(v.Causes, pr), causes: v.Causes,
		Recommended: recommendedJSON{
			Procedure: string(v.Recommended.Procedure), Nodes: v.Recommended.Nodes,
			Why: pr.S(v.Recommended.Why), Unsafe: v.Recommended.Unsafe, Snapshot: v.Recommended.Snapshot, Recovery: v.Recommended.Recovery,
		},
		Procedures: []procedureJSON{}, noSnapshot: f.ExplainNoSnapshot(),
		Snapshots: encodeSnapshots(f.Snapshots(), pr), backups: encodeSnapshots(v.PotentialLoss.ListSnapshots(f), pr),
		PotentialLoss: encodePotentialLoss(v.PotentialLoss, pr),
	}
	d.at = f.CollectedAt.Add(time.Duration(f.Took) * time.Millisecond)
	d.undiagnosed, d.lookCommands = !f.Diagnosed(), f.ListLookCommands()
	for _, n := range f.Nodes {
		if n.Service.HeldByUs {
			d.heldNodes = append(d.heldNodes, n.Node)
		}
		if d.Datastore == "" || n.Distro.HasMember() {
			d.Datastore = string(n.Distro.Datastore)
		}
	}
	d.withoutEtcd = d.undiagnosed && d.Datastore != ""
	if second := pr.S(v.Second); second != "" {
		d.Headline += "\n" + second
	}
	if d.Recommended.Nodes == nil {
		d.Recommended.Nodes = []string{}
	}
	d.next = workflows.ChooseNext(v, assessed)
	if v.Recommended.Recovery != "" { // What it gets back is known only once it is planned.
		snapshot := ShortenSource(v.Recommended.Snapshot)
		d.fixLoss = pr.T("cmd.status.recovers", "replay", v.Recommended.Recovery == etcdops.RecoveryReplay, "snapshot", snapshot, "lacks", v.Recommended.LacksSnapshot)
	}
	for _, a := range assessed {
		if a.Procedure == v.Recommended.Procedure && a.Loss.Kind != "" && d.fixLoss == "" {
			d.fixLoss = pr.S(a.Loss.DescribeBriefly())
		}
		d.Procedures = append(d.Procedures, procedureJSON{
			Name: string(a.Procedure), Verdict: a.Verdict, Runbook: a.Runbook, Nodes: a.Nodes, Gone: a.Gone, Why: pr.S(a.Why),
			Guards: encodeGuards(a.Guards, pr), Loss: encodeLoss(a.Loss, pr),
		})
	}
	return d
}

func (d Diagnosis) findProcedure(name string) procedureJSON {
	if i := slices.IndexFunc(d.Procedures, func(p procedureJSON) bool { return p.Name == name }); i >= 0 {
		return d.Procedures[i]
	}
	return procedureJSON{}
}

type uninspectedJSON struct {
	Nodes []string `json:"nodes"`
	// Question is what the verdict cannot tell without the files; absent where it does not depend on them.
	Question   etcdops.OpenQuestion `json:"question,omitempty"`
	Why        string               `json:"why"`
	Namespaces []etcdops.Namespace  `json:"namespaces,omitempty"`
}

func encodeUninspected(f etcdops.Facts, u etcdops.Uninspected, pr *msg.Printer) *uninspectedJSON {
	if u.Note.Zero() {
		return nil
	}
	return &uninspectedJSON{Nodes: u.Nodes, Question: u.Question, Why: pr.S(u.Note), Namespaces: f.Namespaces}
}

type memberJSON struct {
	Name         string `json:"name"`
	Node         string `json:"node"`
	ID           string `json:"id"`
	State        string `json:"state"`
	Why          string `json:"why"`
	CrashLoop    bool   `json:"crash_loop,omitempty"` // State is starting, after exits that nobody asked for.
	Healthy      bool   `json:"healthy"`
	Leader       bool   `json:"leader"`
	Learner      bool   `json:"learner"`
	Version      string `json:"version"`
	Revision     int64  `json:"revision"`
	RaftTerm     uint64 `json:"raft_term"`
	RaftIndex    uint64 `json:"raft_index"`
	RaftApplied  uint64 `json:"raft_applied_index"`
	DBSizeBytes  int64  `json:"db_size_bytes"`
	DBInUseBytes int64  `json:"db_size_in_use_bytes"`
	Hash         string `json:"hash"`
	HashRevision int64  `json:"hash_revision"`
	Error        string `json:"error"`
	ClusterID    string `json:"cluster_id"`
	Lag          int64  `json:"lag"`
	// alarm is why a healthy member refuses writes. Only the table shows it.
	alarm string
}

type nodeJSON struct {
	Name      string `json:"name"`
	Address   string `json:"address"`
	Reachable bool   `json:"reachable"`
	ErrorKind string `json:"error_kind,omitempty"`
	Error     string `json:"error,omitempty"`
	Unit      string `json:"unit,omitempty"`
	Active    string `json:"active,omitempty"`
	Sub       string `json:"sub,omitempty"`
	Restarts  int    `json:"restarts"`
	FreeBytes int64  `json:"free_bytes"`
	SkewMS    int64  `json:"skew_ms"`
}

type recommendedJSON struct {
	Procedure string   `json:"procedure"`
	Nodes     []string `json:"nodes"`
	Why       string   `json:"why"`
	Unsafe    bool     `json:"unsafe"`
	// Snapshot is what to restore from, as NODE:PATH.
	Snapshot string `json:"snapshot,omitempty"`
	// Recovery is the flag of `plan restore` that gets back what no snapshot has.
	Recovery etcdops.Recovery `json:"recovery,omitempty"`
}

type procedureJSON struct {
	Name    string `json:"name"`
	Verdict string `json:"verdict"`
	// Runbook is the verdict for performing the procedure by hand, where novatui only prints its commands.
	Runbook string      `json:"runbook,omitempty"`
	Nodes   []string    `json:"nodes"`
	Gone    []string    `json:"gone,omitempty"`
	Why     string      `json:"why"`
	Guards  []guardJSON `json:"guards"`
	Loss    lossJSON    `json:"loss,omitzero"`
}

type guardJSON struct {
	ID       string `json:"id"`
	Result   string `json:"result"`
	Reason   string `json:"reason"`
	Fact     string `json:"fact,omitempty"`
	Override string `json:"override,omitempty"`
}

// snapshotOnNode is a snapshot file as it was found; what is in it is looked at
// when a plan is made.
type snapshotOnNode struct {
	Node      string `json:"node"`
	Path      string `json:"path"`
	SizeBytes int64  `json:"size_bytes"`
	// Taken is what its name says, else when the file was last written.
	Taken time.Time `json:"taken"`
	// Doubt says why somebody else could have written it; empty where nobody could.
	Doubt string `json:"doubt,omitempty"`
	// Kind is snapshot, data (of a member that is down) or aside. Condition is whole where it was read
	// to its end, or torn, damaged or growing: then it is no copy to restore from.
	Kind      string `json:"kind,omitempty"`
	Condition string `json:"condition,omitempty"`
	Revision  int64  `json:"revision,omitempty"`
	// Lacks is how many changes of the newest data are not in it, as far as they were compared.
	Lacks   int64          `json:"lacks,omitempty"`
	Descent etcddb.Descent `json:"descent,omitempty"`
	// saved is when the file was last written.
	saved time.Time
}

// findAlarm returns a member's own alarm, or NOSPACE if any member of its cluster has raised it: all of them refuse writes.
func findAlarm(f etcdops.Facts, e nodeops.EndpointFacts) string {
	const quotaAlarm = "NOSPACE"
	if len(e.Alarms) > 0 {
		return e.Alarms[0]
	}
	for _, n := range f.Nodes {
		if n.Endpoint.ClusterID == e.ClusterID && slices.Contains(n.Endpoint.Alarms, quotaAlarm) {
			return quotaAlarm
		}
	}
	return ""
}

// encodeMembers joins verdict and facts, member by member.
func encodeMembers(f etcdops.Facts, v etcdops.Verdict, pr *msg.Printer) []memberJSON {
	members := make([]memberJSON, 0, len(v.Members))
	for _, m := range v.Members {
		j := memberJSON{
			Name: m.Member.Name, Node: m.Node, ID: m.Member.ID,
			State: string(m.State), Why: pr.S(m.Why),
			Healthy: m.Healthy, Leader: m.Leader, Learner: m.Member.Learner,
			Lag: m.Lag,
		}
		if n, ok := f.NodeByName(m.Node); ok {
			e := n.Endpoint
			if j.Name == "" {
				j.Name = n.Env.Name()
			}
			j.Version, j.ClusterID = e.Version, e.ClusterID
			if j.Version == "" {
				j.Version = n.Versions.Etcd
			}
			j.Revision, j.RaftTerm, j.RaftIndex, j.RaftApplied = e.Revision, e.RaftTerm, e.RaftIndex, e.Applied
			j.DBSizeBytes, j.DBInUseBytes = e.DBSize, e.DBSizeInUse
			j.Hash = e.Hash
			if j.Hash != "" {
				j.HashRevision = f.HashRevision
			}
			j.Error = memberError(n)
			j.CrashLoop = m.State == nodeops.StateStarting && n.Service.FailsAgainAndAgain()
			if m.State == nodeops.StateHealthy {
				j.alarm = findAlarm(f, e)
			}
		}
		members = append(members, j)
	}
	return members
}

// memberError is the first thing that went wrong on the way to a member.
func memberError(n nodeops.NodeFacts) string {
	for _, e := range []string{n.Error, n.Endpoint.Error, n.Endpoint.HealthError} {
		if e != "" {
			return remote.OneLine(e)
		}
	}
	return ""
}

func encodeNodes(f etcdops.Facts) []nodeJSON {
	nodes := make([]nodeJSON, 0, len(f.Nodes))
	for _, n := range f.Nodes {
		nodes = append(nodes, nodeJSON{
			Name: n.Node, Address: n.Address, Reachable: n.Reachable,
			ErrorKind: string(n.ErrorKind), Error: remote.OneLine(n.Error),
			Unit: n.Service.Name, Active: n.Service.Active, Sub: n.Service.Sub, Restarts: n.Service.Restarts,
			FreeBytes: n.Data.FreeBytes, SkewMS: n.Host.SkewMillis,
		})
	}
	return nodes
}

func encodeGuards(findings []engine.Finding, pr *msg.Printer) []guardJSON {
	out := make([]guardJSON, 0, len(findings))
	for _, g := range findings {
		out = append(out, guardJSON{
			ID: g.ID, Result: string(g.Result), Reason: pr.S(g.Reason),
			Fact: remote.OneLine(g.Fact), Override: g.Override,
		})
	}
	return out
}

// encodeSnapshots lists the snapshots of all nodes in the order in which they are offered.
func encodeSnapshots(snapshots []nodeops.Snapshot, pr *msg.Printer) []snapshotOnNode {
	out := []snapshotOnNode{}
	for _, s := range snapshots {
		out = append(out, snapshotOnNode{Node: s.Node, Path: s.Path, SizeBytes: s.SizeBytes, Taken: s.Time(), Doubt: pr.S(s.Doubt.Message()),
			Kind: string(s.Kind), Condition: string(s.Condition), Revision: s.Revision, Lacks: s.Lacks.Changes, Descent: s.Descent, saved: s.Modified})
	}
	return out
}

// translateAll returns messages in one language; never nil, so that JSON has a list.
func translateAll(pr *msg.Printer, messages []msg.Msg) []string {
	out := make([]string, 0, len(messages))
	for _, m := range messages {
		out = append(out, pr.S(m))
	}
	return out
}

type vendorStepJSON struct {
	On       string   `json:"on"`
	Commands []string `json:"commands"`
}

func encodeVendorSteps(p nodeops.Platform, pr *msg.Printer) []vendorStepJSON {
	var way []vendorStepJSON
	for _, s := range p.VendorsWay() {
		way = append(way, vendorStepJSON{On: pr.S(s.On), Commands: s.Commands})
	}
	return way
}
