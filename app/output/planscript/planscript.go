// Package planscript writes a plan as a POSIX shell script.
package planscript

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/verify"
)

// writer prints a plan as a shell script: the steps on top, one a line; then
// what each does; then the functions that they use.
type writer struct {
	b     strings.Builder
	plan  engine.Plan
	facts etcdops.Facts
	nodes []remote.Node
	pr    *msg.Printer
	// helpers are the texts of the scripts that the steps run on nodes, by name.
	helpers map[string]string
}

// runnable are the procedures whose script can be run. The others hold values
// that only novatui can work out, such as where a log ends; their scripts are
// for reading, and say so.
var runnable = []string{"restart", "rejoin"}

// Write writes a plan as a shell script. Where the script could not reach etcd it writes nothing, and returns
// engine.ErrRefused.
func Write(w io.Writer, plan engine.Plan, facts etcdops.Facts, nodes []remote.Node, pr *msg.Printer) error {
	s := &writer{plan: plan, facts: facts, nodes: nodes, pr: pr, helpers: map[string]string{}}
	if plan.Manual {
		return s.writeRunbook(w)
	}
	// A shell cannot take novatui along to a node either, nor wait for operators.
	// And it would have to put etcd's password on a command line, and to find the leader for a promote.
	runs := slices.Contains(runnable, plan.Procedure) && !facts.Platform().Traits().Operated && !facts.Auth.Enabled &&
		!slices.ContainsFunc(plan.Stages, func(s engine.Stage) bool { return s.ID == "program" })
	s.writeHeader(runs)
	s.writeStepList()
	s.b.WriteString("\n")
	s.writeComment(pr.T("cmd.script.below"))
	for _, stage := range plan.Stages {
		for _, step := range stage.Steps {
			s.writeStep(step, runs)
		}
	}
	if runs {
		if err := s.writeLibrary(); err != nil {
			return err
		}
	}
	s.writeHelpers()
	if runs {
		s.writeLine("\ntrap ended EXIT\ntrap 'exit 130' HUP INT TERM PIPE\nclaim\nrepair")
	}
	return output.WriteText(w, "the plan", s.b.String())
}

func (s *writer) writeComment(text string) {
	s.b.WriteString(output.Wrap(remote.Clean(text), "# ", output.Width) + "\n")
}

func (s *writer) writeLine(format string, args ...any) { fmt.Fprintf(&s.b, format+"\n", args...) }

// writeHeader writes what the script is and how it is used.
func (s *writer) writeHeader(runs bool) {
	s.writeLine("#!/bin/sh")
	s.writeComment(s.pr.T("cmd.plan.head", "title", s.plan.Title, "cluster", s.plan.Cluster, "environment", s.plan.Environment))
	for _, m := range s.plan.Loss.Describe() {
		s.writeComment(s.pr.S(m))
	}
	if !s.plan.Kept.Zero() {
		s.writeComment(s.pr.S(s.plan.Kept))
	}
	if runs {
		s.writeComment(s.pr.T("cmd.script.how"))
		s.writeLine("set -eu")
		return
	}
	s.writeComment(s.pr.T("cmd.script.note"))
	s.writeLine("echo %s >&2\nexit 2", remote.Quote(s.pr.T("cmd.script.refusal")))
}

// writeStepList writes the steps, one a line.
func (s *writer) writeStepList() {
	width := 0
	for _, stage := range s.plan.Stages {
		for _, step := range stage.Steps {
			width = max(width, len(shellName(step.ID)))
		}
	}
	s.writeLine("\nrepair() {")
	for i, stage := range s.plan.Stages {
		if i+1 == s.plan.NoReturnAt() {
			for l := range strings.Lines(output.Wrap(remote.Clean(s.pr.T("cmd.script.no-return", "why", s.plan.NoReturn)), "# ", output.Width-8)) {
				s.writeLine("\t%s", strings.TrimRight(l, "\n"))
			}
		}
		for _, step := range stage.Steps {
			s.writeLine("\tstep %-*s %s", width, shellName(step.ID), remote.Quote(remote.OneLine(s.pr.S(step.Title))))
		}
	}
	s.writeLine("}")
}

// shellName makes a function's name of a step's or a node's.
func shellName(id string) string {
	return strings.Map(func(r rune) rune {
		if r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9' {
			return r
		}
		return '_'
	}, id)
}

// writeStep writes the function of one step, with the reason before it.
func (s *writer) writeStep(step engine.Step, runs bool) {
	s.b.WriteString("\n")
	if !step.Why.Zero() {
		s.writeComment(s.pr.S(step.Why))
	}
	s.writeLine("%s() {", shellName(step.ID))
	lines := s.formatCommands(step)
	if runs {
		lines = s.formatBody(step)
	}
	if len(lines) == 0 {
		lines = []string{":"}
	}
	for _, l := range lines {
		s.writeLine("\t%s", l)
	}
	s.writeLine("}")
}

// formatCommands returns a step's commands as they stand in the plan.
func (s *writer) formatCommands(step engine.Step) []string {
	var lines []string
	for _, c := range step.Commands {
		lines = append(lines, s.formatCommand(c))
	}
	return lines
}

// formatBody returns a step's commands with what a run looks at before and after them.
func (s *writer) formatBody(step engine.Step) []string {
	kind, node := planning.About(step.ID)
	own := "etcdctl_" + shellName(node)
	via := "etcdctl_" + shellName(step.Node)
	lines := s.formatCommands(step)
	switch kind {
	case planning.StepSnapshot:
		return append(lines, s.formatChecks(step, "status")...)
	case planning.StepCopy:
		return s.formatCopy(step)
	case planning.StepRestart:
		return append([]string{"if healthy " + node + "; then return 0; fi"}, lines...)
	case planning.StepWait:
		return []string{"insist 180 " + own + " endpoint health"}
	case planning.StepCaughtUp:
		return []string{"insist 900 " + own + " endpoint status"}
	case planning.StepStop:
		return slices.Concat([]string{"still_broken " + node}, s.formatHealthChecks(node), lines, s.formatChecks(step, "prove-stopped.sh"))
	case planning.StepRemove:
		id := slices.Index(step.Commands[0].Command.Argv, "remove") + 1
		return append(s.formatHealthChecks(node), "members=$("+via+" member list --command-timeout=30s)",
			"case $members in", "\t*"+step.Commands[0].Command.Argv[id]+"*) "+lines[0]+" ;;", "esac")
	case planning.StepAdd:
		return []string{"members=$(" + via + " member list --command-timeout=30s)",
			"case $members in", "\t*" + remote.Quote(s.peerURL(node)+",") + "*) ;;", "\t*) insist 45 " + lines[0] + " ;;", "esac"}
	case planning.StepEnv:
		return append([]string{"members=$(" + s.findHealthyEtcdctl(node) + " member list --command-timeout=30s)", "cluster=$(initial_cluster)"}, lines...)
	case planning.StepPromote:
		return []string{"members=$(" + via + " member list --command-timeout=30s)", "learner=$(learner_id)",
			`if [ -n "$learner" ]; then insist 900 ` + via + ` member promote "$learner"; fi`}
	case verify.StepID:
		return s.formatProof(step.Node)
	case planning.StepAddress, planning.StepAPIEtcd, planning.StepAPIOff, planning.StepAside, planning.StepCompact,
		planning.StepDefrag, planning.StepKube, planning.StepPlace, planning.StepReloadAPI, planning.StepStart, planning.StepTestWrite:
	}
	return lines
}

// formatHealthChecks returns the lines that make sure that the cluster can spare a member now.
func (s *writer) formatHealthChecks(node string) []string {
	var lines []string
	for _, n := range s.facts.Nodes {
		if n.Node != node && n.Endpoint.Healthy {
			lines = append(lines, "must_be_healthy "+n.Node)
		}
	}
	return lines
}

// findHealthyEtcdctl returns the etcdctl of a healthy member other than a node's.
func (s *writer) findHealthyEtcdctl(node string) string {
	for _, n := range s.facts.Nodes {
		if n.Node != node && n.Endpoint.Healthy {
			return "etcdctl_" + shellName(n.Node)
		}
	}
	return "etcdctl_" + shellName(node)
}

// peerURL is the first address at which a node's member speaks to its peers.
func (s *writer) peerURL(node string) string {
	n, _ := s.facts.NodeByName(node)
	return strings.Join(n.Env.PeerURLs()[:min(1, len(n.Env.PeerURLs()))], "")
}

// formatChecks returns those of a step's checks that have a word.
func (s *writer) formatChecks(step engine.Step, word string) []string {
	var lines []string
	for _, c := range step.Checks {
		if name, _, _ := script.Of(c.Command); name == word || slices.Contains(c.Command.Argv, word) {
			lines = append(lines, s.formatCommand(c))
		}
	}
	return lines
}

// formatCopy returns the lines that send a file through this machine. The step's commands are a folder, the
// reading of the file, and the writing.
func (s *writer) formatCopy(step engine.Step) []string {
	var lines []string
	from, file := "", ""
	for _, c := range step.Commands {
		name, args, _ := script.Of(c.Command)
		switch {
		case c.Command.Argv[0] == "cat":
			from, file = c.Node, c.Command.Argv[len(c.Command.Argv)-1]
		case name == "put-file.sh":
			s.formatCommand(c) // for its text
			lines = append(lines, strings.Join([]string{"copy", from, remote.Quote(file), c.Node, remote.Quote(args[0])}, " "))
		default:
			lines = append(lines, s.formatCommand(c))
		}
	}
	return lines
}

// formatProof asks the members that were repaired and those that answered before, and
// shows the table that an engineer knows. Who else is down stays another repair.
func (s *writer) formatProof(node string) []string {
	var lines []string
	for _, n := range s.facts.Nodes {
		if !n.Endpoint.Answers && !slices.Contains(s.listRepairedNodes(), n.Node) {
			continue
		}
		lines = append(lines, "insist 60 etcdctl_"+shellName(n.Node)+" endpoint health")
	}
	return append(lines, "etcdctl_"+shellName(node)+" endpoint status --cluster --write-out=table")
}

// listRepairedNodes returns the nodes whose etcd is stopped or restarted.
func (s *writer) listRepairedNodes() []string {
	var nodes []string
	for _, stage := range s.plan.Stages {
		for _, step := range stage.Steps {
			if kind, node := planning.About(step.ID); kind == planning.StepStop || kind == planning.StepRestart {
				nodes = append(nodes, node)
			}
		}
	}
	return nodes
}

// formatCommand returns one command of the plan as the script's functions take it.
func (s *writer) formatCommand(c engine.NodeCommand) string {
	words := []string{"on", c.Node}
	args := c.Command.Argv
	if name, rest, ok := script.Of(c.Command); ok {
		name = shellName(strings.TrimSuffix(name, ".sh"))
		s.helpers[name] = c.Command.Argv[2]
		words, args = []string{"helper", c.Node, name}, rest
	} else if env, tool, err := s.findEtcdctl(c.Node); err == nil && slices.Equal(env, c.Command.Env) && tool == args[0] {
		words = []string{"etcdctl_" + shellName(c.Node)}
		args = slices.DeleteFunc(slices.Clone(args[1:]), func(a string) bool { return a == "--write-out=json" })
	} else if len(c.Command.Env) > 0 {
		args = slices.Concat([]string{"env"}, c.Command.Env, args)
	}
	for _, a := range args {
		word := remote.Quote(remote.Clean(c.Command.Redact(a)))
		if before, ok := strings.CutSuffix(a, "@{initial-cluster}"); ok {
			word = remote.Quote(before) + `"$cluster"`
		}
		words = append(words, word)
	}
	return strings.Join(words, " ")
}

// findEtcdctl returns how a node's own etcdctl is called for its own member.
func (s *writer) findEtcdctl(node string) (env []string, tool string, err error) {
	h, err := s.facts.Host(node)
	if err != nil {
		return nil, "", err
	}
	c, err := h.Etcdctl().MemberList()
	if err != nil {
		return nil, "", err
	}
	return c.Env, c.Argv[0], nil
}

// writeHelpers prints the scripts that run on nodes, as functions that print them.
func (s *writer) writeHelpers() {
	if len(s.helpers) == 0 {
		return
	}
	s.b.WriteString("\n")
	s.writeComment(s.pr.T("cmd.script.helpers"))
	for _, name := range slices.Sorted(maps.Keys(s.helpers)) {
		s.writeLine("\ntext_of_%s() {\n\tcat <<'END_OF_%s'\n%s\nEND_OF_%s\n}", name, name, strings.TrimRight(s.helpers[name], "\n"), name)
	}
}
