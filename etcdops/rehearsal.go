package etcdops

import (
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/risk"
	"github.com/novatui/novatui/remote"
)

const (
	// maxBackupAge lets a nightly backup be three hours late.
	maxBackupAge = 27 * time.Hour
	// maxRehearsalAge lets a weekly rehearsal be missed by three days.
	maxRehearsalAge = 10 * 24 * time.Hour
)

// Rehearsal is what a restore of a backup on the operator's machine has shown.
type Rehearsal struct {
	At   time.Time `json:"at"`
	Took Millis    `json:"took_ms"`
	// Restores says that the data came back, and LacksFiles that the archives of a full backup are not enough for a rebuild.
	Restores   bool `json:"restores"`
	LacksFiles bool `json:"lacks_files,omitempty"`
}

// HasPassed is false without a rehearsal.
func (r Rehearsal) HasPassed() bool { return r.Restores && !r.LacksFiles }

// HasFailed is false without a rehearsal.
func (r Rehearsal) HasFailed() bool { return !r.At.IsZero() && !r.HasPassed() }

// Duration is how long the replay and the restore took.
func (r Rehearsal) Duration() time.Duration { return time.Duration(r.Took) * time.Millisecond }

// WithRehearsal returns the estimates without those that a rehearsal has disproved.
func (p PotentialLoss) WithRehearsal(r Rehearsal) PotentialLoss {
	if p.Rehearsal = r; r.HasFailed() {
		p.DisksLost = LossEstimate{Source: LossSourceUnknown}
	}
	if r.HasFailed() && !r.Restores {
		p.DatabasesLost = p.DisksLost
	}
	return p
}

// Assess returns the risks in a cluster's backups; none without quorum, when they are not estimated.
func (p PotentialLoss) Assess(now time.Time) (risks risk.List) {
	for _, warning := range p.Warnings {
		risks = append(risks, risk.New(risk.Archive, warning))
	}
	dir, r := remote.Quote(p.Dir), p.Rehearsal
	rehearse := func(kind risk.Kind, text string) {
		risks = append(risks, risk.New(kind, msg.M(text, "time", msg.Stamp(r.At), "restores", r.Restores, "dir", dir)).FixedBy("rehearse "+dir))
	}
	switch {
	case p.BackedUp.IsZero() && p.DisksLost.Source == LossSourceUnknown:
		return append(risks, risk.New(risk.NoBackup, msg.M("threat.no-backup")))
	case p.BackedUp.IsZero():
		return risks
	case r.HasFailed():
		rehearse(risk.FailedRehearsal, "threat.rehearsal-failed")
	case now.Sub(r.At) > maxRehearsalAge:
		rehearse(risk.Unrehearsed, "threat.unrehearsed")
	}
	if p.IsPartial {
		risks = append(risks, risk.New(risk.PartialBackup, msg.M("threat.backup-partial", "dir", dir)).FixedBy("backup --full "+dir))
	}
	if now.Sub(p.BackedUp) > maxBackupAge {
		risks = append(risks, risk.New(risk.OldBackup, msg.M("threat.backup-old", "time", msg.Stamp(p.BackedUp), "dir", dir)).FixedBy("backup --full "+dir))
	}
	return risks
}

// FindFirstExpiry returns when the first certificate of etcd or of Kubernetes expires after a time; zero if none was read.
func (f Facts) FindFirstExpiry(after time.Time) (first time.Time) {
	consider := func(t time.Time) {
		if t.After(after) && (first.IsZero() || t.Before(first)) {
			first = t.UTC()
		}
	}
	for _, n := range f.Nodes {
		for _, c := range n.Certs {
			consider(c.NotAfter)
		}
	}
	for _, n := range f.ControlPlane.Nodes {
		for _, c := range n.Certs {
			consider(c.NotAfter)
		}
	}
	return first
}
