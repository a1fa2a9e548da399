package drills

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
)

// Task is an incident in which etcd is healthy. The lab runs other real servers for it, and the trainee solves it in a
// shell instead of with a procedure.
type Task string

// The tasks that a lab can set up.
const (
	NamespaceDeleted Task = "namespace-deleted"
	StarVaultSealed  Task = "starvault-sealed"
)

// quiz has the answers to a task's two questions, in the order in which they are offered.
type quiz struct{ causes, fixes []string }

var quizzes = map[Task]quiz{
	NamespaceDeleted: {
		causes: []string{"user-anna", "user-boris", "ci-cleanup", "ci-deploy", "namespace-controller", "etcd-lost-it"},
		fixes:  []string{"restore-etcd", "restart-etcd", "create-namespace", "get-objects"},
	},
	StarVaultSealed: {
		causes: []string{"etcd-lost-accounts", "vault-stopped", "vault-no-leader", "vault-sealed", "vault-audit", "vault-no-data"},
		fixes:  []string{"restart-etcd", "restore-etcd", "restart-vault", "unseal", "initialize-vault"},
	},
}

// Quiz returns the causes and the fixes that a trainee chooses between.
func (t Task) Quiz() (causes, fixes []string) {
	return slices.Clone(quizzes[t].causes), slices.Clone(quizzes[t].fixes)
}

// Describe returns an answer of the quiz in words. The empty one is "I don't know".
func (Task) Describe(answer string) msg.Msg { return titled("task.answer."+answer, answer) }

// checkTask returns what is wrong with a scenario that has a task.
func (s Scenario) checkTask() error {
	q, known := quizzes[s.Task]
	switch {
	case !known:
		return fmt.Errorf("task: %q is not one of %v", s.Task, slices.Sorted(maps.Keys(quizzes)))
	case len(s.Faults) > 0 || s.Begun != Begun{} || s.Platform != "":
		return errors.New("task: it cannot be combined with faults, begun or platform")
	case slices.ContainsFunc(s.Causes, func(c string) bool { return !slices.Contains(q.causes, c) }):
		return fmt.Errorf("causes: this task has %s", strings.Join(q.causes, ", "))
	case slices.ContainsFunc(s.Repairs, func(r string) bool { return !slices.Contains(q.fixes, r) }):
		return fmt.Errorf("repairs: this task has %s", strings.Join(q.fixes, ", "))
	}
	return nil
}

// judgeOutcome returns the repair's parts of a task. Losing data takes back what solving it has earned, so that such an
// attempt cannot pass.
func (t Task) judgeOutcome(a Attempt) []Part {
	solved := Part{What: msg.M("task.part.result"), Of: forProof, Why: msg.M("task.unsolved")}
	care := Part{What: msg.M("drill.part.care"), Of: forCare, Why: msg.M("task.unsolved")}
	if !a.Proved {
		return []Part{solved, care}
	}
	solved.Points, solved.Why = forProof, msg.M("task."+string(t)+".solved")
	if a.Restarted {
		care.Why = msg.M("task.restarted")
	} else if a.Lost > 0 {
		care.Why = msg.M("drill.care.wrong")
	} else {
		care.Points, care.Why = forCare, msg.M("drill.care.right")
	}
	if a.Lost == 0 {
		return []Part{solved, care}
	}
	return []Part{solved, care, {What: msg.M("task.part.loss"), Points: -forProof, Why: msg.M("task.lost", "n", a.Lost)}}
}
