package drills

import (
	"errors"
	"fmt"
	"slices"

	"github.com/novatui/novatui/assets/msg"
)

// Script is an incident on the control plane of kubeadm. A lab, a staging cluster and the tests all run these texts, with
// the functions of assets/remote/drill.sh.
type Script struct {
	// Nodes is the size of the lab, 1 or 3. A staging cluster may have either.
	Nodes int `yaml:"nodes"`
	// Requires has to succeed on every node of a staging cluster before anything is changed there.
	Requires string `yaml:"requires"`
	// Inject runs on the last node, or with Everywhere on each.
	Inject     string `yaml:"inject"`
	Everywhere bool   `yaml:"everywhere"`
	// Repaired has to succeed wherever Inject has run, beside the checks of every drill.
	Repaired string `yaml:"repaired"`
	// Undo takes back what is neither a file of the control plane nor in etcd. It has none of the functions.
	Undo string `yaml:"undo"`
	// NeedsMachines means that it breaks what a lab only imitates, such as the container runtime.
	NeedsMachines bool `yaml:"needs_machines"`
	// Changed is the right answer to the quiz.
	Changed string `yaml:"changed"`
}

// changes are the answers to "What has changed?".
var changes = []string{
	"apiserver-manifest", "controller-manifest", "scheduler-manifest", "images", "kubelet-flags", "kubelet-config", "runtime-config",
	"host", "credentials", "object",
}

// IsScripted reports whether the drill is about the control plane, and has a Script in place of faults.
func (s Scenario) IsScripted() bool { return s.Script != Script{} }

// ListAnswers returns the right answers to the first question of the quiz, the best first.
func (s Scenario) ListAnswers() []string {
	if s.IsScripted() {
		return []string{s.Script.Changed}
	}
	return s.Causes
}

// DescribeAnswer returns the words for an answer to that question. "" stands for a trainee who does not know.
func (s Scenario) DescribeAnswer(id string) msg.Msg {
	switch {
	case s.Task != "":
		return s.Task.Describe(id)
	case s.IsScripted():
		return titled("drill.changed."+id, id)
	case id == "stopped-by-supervisor": // The diagnosis names the variant, and its plain title fits only one of them.
		return msg.M("drill.answer.stopped")
	}
	return titled("diagnosis."+id+".title", id)
}

func (s Scenario) checkScript() error {
	switch {
	case s.Task != "" || len(s.Faults) > 0 || s.Begun != Begun{} || s.Platform != "":
		return errors.New("script: it cannot be combined with faults, begun, platform or a task")
	case s.Script.Inject == "":
		return errors.New("script: inject is empty")
	case s.Script.Nodes != 1 && s.Script.Nodes != 3:
		return fmt.Errorf("script: nodes is %d, and not 1 or 3", s.Script.Nodes)
	case !slices.Contains(changes, s.Script.Changed):
		return fmt.Errorf("script: changed is %q, and not one of %v", s.Script.Changed, changes)
	}
	return nil
}
