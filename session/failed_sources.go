package session

import (
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
)

// listFailedSources returns the sources that etcd found corrupt in this machine's runs on the cluster.
func (s *Session) listFailedSources() []etcdops.FailedSource {
	var failed []etcdops.FailedSource
	for _, run := range s.ownRuns(func(r engine.RunInfo) bool { return r.Outcome != engine.OutcomeDone && !r.Active }) {
		plan, state, err := s.Load(run.ID)
		if err != nil {
			continue
		}
		opened, err := workflows.Open(plan)
		if err != nil {
			continue
		}
		failed = append(failed, opened.FailedSources(state)...)
	}
	return failed
}
