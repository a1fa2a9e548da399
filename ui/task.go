package ui

import (
	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/app/backend/feature"
	"github.com/novatui/novatui/ui/internal/drillsview"
)

// newWizard returns the model for a backend. A drill with a task has its own screen, and connects to no node.
func newWizard(b backend.Backend, l look, w world) *model {
	features := feature.Resolve(b)
	task := features.Task
	if task == nil || b.Cluster().Drill == "" || task.Drill().Task == "" {
		return newModel(b, l, w)
	}
	m := newRoot(l, w)
	m.s.Back, m.s.Info, m.features = b, b.Cluster(), features
	m.first = drillsview.NewTask(m.s, task)
	return m
}
