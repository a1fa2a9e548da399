package main

import (
	"github.com/novatui/novatui/cmd/novatui/internal/audit/runevents"
	"github.com/novatui/novatui/cmd/novatui/internal/output"
	"github.com/novatui/novatui/cmd/novatui/internal/training/drill"
	"github.com/novatui/novatui/session"
	"github.com/novatui/novatui/workflows/engine"
)

// recordSecretAccess keeps for `novatui events` that a command handled secrets. s is nil if it read a local file.
// A failure to record is only a warning: a full disk on this machine must not stop a recovery.
func (p *program) recordSecretAccess(s *session.Session, action runevents.Action, completed bool) {
	r := runevents.Record{Action: action, Outcome: runevents.Failure}
	if completed {
		r.Outcome = runevents.Success
	}
	var sshUsers map[string]string
	if s != nil {
		r.Cluster, r.Environment, sshUsers = s.Inventory().Name, s.Inventory().Environment, s.ListSSHUsers()
		r.Drill = s.Led.Drill != "" || drill.IsPractice(engine.RunInfo{Cluster: r.Cluster, Environment: r.Environment})
	}
	r.Operator = engine.IdentifyOperator(sshUsers)
	if err := runevents.AppendRecord(string(p.stateDir()), r); err != nil {
		p.say("%s", output.WrapSentence(p.t("events.record.failed", "error", err.Error()), ""))
	}
}
