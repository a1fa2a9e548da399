package drill

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/app/output/clierr"
	"github.com/novatui/novatui/app/practice/drills"
	"github.com/novatui/novatui/app/practice/lab"
	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote/inventory"
)

// labIdle is how long the lab of a drill stays when nobody is in it.
const labIdle = time.Hour

// StartInLab breaks a new lab for a training, and records that as the open drill.
func (d Driver) StartInLab(ctx context.Context, t *Training, platform string) error {
	d.PrintWrapped(d.Printer.S(describeStart(t.Scenario)))
	l, err := d.breakLab(ctx, t.Scenario, lab.Options{Idle: labIdle, Platform: platform})
	if err != nil {
		return err
	}
	t.State.Lab, t.State.Attempt.At = l.Dir(), time.Now().UTC()
	if err := d.store().Save(t.State); err != nil {
		return errors.Join(err, StopLab(ctx, l))
	}
	return nil
}

// EndInLab takes the lab of the open drill down, and forgets the drill.
func (s Store) EndInLab(ctx context.Context, open State) error {
	l, err := lab.Open(open.Lab)
	if err == nil {
		err = StopLab(ctx, l)
	}
	if err != nil {
		return fmt.Errorf("ending the drill: %w", err)
	}
	return s.Forget()
}

// breakLab starts the lab of a scenario and injects its faults.
func (d Driver) breakLab(ctx context.Context, s drills.Scenario, o lab.Options) (*lab.Lab, error) {
	o.Cluster = NewClusterName()
	if s.Task != "" {
		return startTask(ctx, s, o)
	}
	if s.Platform != "" {
		o.Platform = s.Platform
	}
	if s.IsScripted() {
		o.Platform, o.Nodes, o.Keys = lab.PlatformKubeadm, s.Script.Nodes, 10
	}
	l, err := lab.Up(ctx, o)
	if err != nil {
		return nil, fmt.Errorf("starting the drill's lab: %w", WrapLabError(err))
	}
	if s.IsScripted() {
		err = d.breakControlPlane(ctx, l, s)
	} else {
		err = l.Animate(ctx)
	}
	if err != nil {
		return nil, errors.Join(err, StopLab(ctx, l))
	}
	for _, fault := range s.Faults {
		if fault.After != "" {
			continue // Training.InjectLateFaults does it
		}
		if err := l.Break(ctx, fault.Name, fault.Nodes...); err != nil {
			return nil, errors.Join(fmt.Errorf("injecting the fault into the lab: %w", WrapLabError(err)), StopLab(ctx, l))
		}
	}
	if s.Begun.Procedure != "" {
		if err := d.beginRepair(ctx, l, s); err != nil {
			return nil, errors.Join(fmt.Errorf("staging an interrupted repair: %w", err), StopLab(ctx, l))
		}
	}
	return l, nil
}

// StopLab takes a lab down, even if ctx has ended.
func StopLab(ctx context.Context, l *lab.Lab) error {
	down, cancel := context.WithTimeout(context.WithoutCancel(ctx), 30*time.Second)
	defer cancel()
	return l.Down(down)
}

// ConnectLab returns a session on the cluster of a lab. The caller closes it.
func (d Driver) ConnectLab(l *lab.Lab, t *Training) (*session.Session, error) {
	cluster, _, err := inventory.Load(l.ClusterFile())
	if err != nil {
		return nil, fmt.Errorf("reading the lab's cluster file: %w", err)
	}
	return d.NewSession(cluster, t), nil
}

// openLab is ConnectLab for a drill: its runs are marked with the scenario.
func (d Driver) openLab(l *lab.Lab, s drills.Scenario, t *Training) (*session.Desk, error) {
	own, err := d.ConnectLab(l, t)
	if err != nil {
		return nil, err
	}
	own.Led.Drill = s.Name
	return session.NewDesk(own, session.NewQuestions()), nil
}

// WrapLabError adds a hint to an error of a lab, and makes a usage error of what the operator named wrongly.
func WrapLabError(err error) error {
	switch {
	case errors.Is(err, lab.ErrNotRunning):
		return msg.WithHint(err, msg.M("usage.hint.lab-down"))
	case errors.Is(err, lab.ErrUnknownFault):
		return clierr.BadFile(err, msg.M("usage.hint.faults"))
	case errors.Is(err, lab.ErrNoMount):
		return msg.WithHint(err, msg.M("usage.hint.lab-mount"))
	case errors.Is(err, lab.ErrBadNodes):
		return clierr.BadFile(err, msg.M("usage.hint.lab-nodes"))
	case errors.Is(err, lab.ErrBadOptions), errors.Is(err, lab.ErrNoLab), errors.Is(err, lab.ErrNotEmpty), errors.Is(err, lab.ErrRunning):
		return clierr.BadFile(err, msg.M("usage.hint.lab-folder"))
	}
	return err
}

// WriteLabStatus prints a table of a lab's nodes, and the path of its cluster file.
func WriteLabStatus(c output.Console, s lab.Status) error {
	t := output.Table{Columns: []output.Column{
		{Title: c.T("cmd.col.node")},
		{Title: c.T("cmd.col.member"), Drop: 2},
		{Title: c.T("cmd.lab.col.unit"), Drop: 4},
		{Title: c.T("cmd.lab.col.etcd")},
		{Title: c.T("cmd.col.revision"), Right: true, Drop: 3},
		{Title: c.T("cmd.lab.col.faults"), CutTo: output.NameWidth},
		{Title: "SSH", Right: true, Drop: 1},
	}}
	for _, n := range s.Nodes {
		faults := ""
		for _, f := range n.Faults {
			faults += f.Name + " "
		}
		t.Add(n.Name, n.Member, n.Unit.Active+" ("+n.Unit.Sub+")", formatEtcdState(c, n.Etcd),
			strconv.FormatInt(n.Etcd.Revision, 10), faults, strconv.Itoa(n.SSHPort))
	}
	if err := c.WriteTable(t); err != nil {
		return err
	}
	return output.WriteText(c.Stdout, "the state of the lab", s.ClusterFile+"\n")
}

func formatEtcdState(c output.Console, e lab.EtcdStatus) string {
	switch {
	case e.Healthy && e.NoSpace:
		return c.T("ui.state.alarm", "alarm", "NOSPACE")
	case e.Healthy && e.Leader:
		return c.T("cmd.lab.leader")
	case e.Healthy:
		return c.T("state.healthy")
	case e.Learner:
		return c.T("state.learner")
	case e.Answers && !e.HasLeader:
		return c.T("state.no-quorum")
	}
	return c.T("state.not-answering")
}

// FaultList is the JSON of `novatui lab break --list -o json`.
type FaultList struct {
	Faults []faultJSON `json:"faults"`
	Schema string      `json:"schema"`
}

type faultJSON struct {
	Name        string   `json:"name"`
	Description string   `json:"description"`
	Nodes       []string `json:"nodes"`
}

// WriteFaults prints the faults that a lab can inject.
func WriteFaults(c output.Console, asJSON bool) error {
	var all []faultJSON
	t := output.Table{Columns: []output.Column{
		{Title: c.T("cmd.lab.col.fault")},
		{Title: c.T("cmd.lab.col.nodes"), Drop: 1},
		{Title: c.T("cmd.drill.col.what"), CutTo: descriptionWidth},
	}}
	for _, f := range lab.Faults() {
		text := c.Printer.S(f.Description)
		all = append(all, faultJSON{f.Name, text, f.Nodes})
		t.Add(f.Name, strings.Join(f.Nodes, ", "), text)
	}
	if asJSON {
		return output.WriteJSON(c.Stdout, FaultList{Schema: "novatui/faults/v1", Faults: all})
	}
	return c.WriteTable(t)
}
