package staging

import (
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/novatui/novatui/app/practice/drills"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
)

// scriptLimit allows for a runtime that takes a minute to stop each pod.
const scriptLimit = 5 * time.Minute

// Site is the nodes of a cluster on which a drill's scripts run. It may be a lab.
type Site struct {
	on    Machines
	hosts []nodeops.Host
}

// NewSite takes the nodes that a diagnosis has reached.
func NewSite(on Machines, f etcdops.Facts) Site {
	site := Site{on: on}
	for _, n := range f.Nodes {
		if n.Reachable {
			site.hosts = append(site.hosts, nodeops.Host{Config: f.Config, Facts: n})
		}
	}
	return site
}

// runOnEach returns what a command has printed on all nodes together. build returns no command for a node that is left out.
func (s Site) runOnEach(ctx context.Context, build func(isLast bool, h nodeops.Host) []remote.Command) (string, error) {
	printed := make([]string, len(s.hosts))
	errs := remote.Each(s.hosts, func(i int, h nodeops.Host) (err error) {
		printed[i], err = run(ctx, s.on, h, build(i == len(s.hosts)-1, h))
		return err
	})
	return strings.Join(printed, ""), errors.Join(errs...)
}

func findRoot(h nodeops.Host) string { return strings.TrimSuffix(h.Path("/"), "/") }

func buildScript(h nodeops.Host, effect remote.Effect, brief msg.Msg, text string) []remote.Command {
	return []remote.Command{script.Command("drill.sh", effect, scriptLimit, brief, findRoot(h), text)}
}

// CheckFit fails where the incident could not be brought about, or not be undone.
func (s Site) CheckFit(ctx context.Context, incident drills.Script) error {
	_, err := s.runOnEach(ctx, func(_ bool, h nodeops.Host) []remote.Command {
		return buildScript(h, remote.Read, msg.M("drill.command.fit"), "check_undoable\n"+incident.Requires)
	})
	return err
}

// Inject brings the incident about.
func (s Site) Inject(ctx context.Context, incident drills.Script) error {
	_, err := s.runOnEach(ctx, func(isLast bool, h nodeops.Host) []remote.Command {
		if !isLast && !incident.Everywhere {
			return nil
		}
		return buildScript(h, remote.Change, msg.M("command.inject-fault"), incident.Inject)
	})
	return err
}

// Check fails unless Kubernetes works on every node, and the incident is over. It asks kubectl, and not the diagnosis.
func (s Site) Check(ctx context.Context, incident drills.Script) error {
	_, err := s.runOnEach(ctx, func(isLast bool, h nodeops.Host) []remote.Command {
		text := "check_node"
		if isLast || incident.Everywhere {
			text += "\n" + incident.Repaired
		}
		return buildScript(h, remote.Read, msg.M("drill.command.check"), text)
	})
	return err
}

func (s Site) runFiles(ctx context.Context, effect remote.Effect, what, tag string, args ...string) (string, error) {
	printed, err := s.runOnEach(ctx, func(_ bool, h nodeops.Host) []remote.Command {
		all := slices.Concat([]string{what, findRoot(h), path.Join(h.RunDir(tag), "drill")}, args, []string{h.WALFolder()})
		return []remote.Command{script.Command("drill-files.sh", effect, scriptLimit, msg.M("drill.command.files"), all...)}
	})
	if err != nil {
		return "", fmt.Errorf("the files of the drill %s: %w", tag, err)
	}
	return printed, nil
}

// KeepFiles copies the files of the control plane on each node, and has the node put them back by itself after a time.
// tag is that of the run that has prepared the drill.
func (s Site) KeepFiles(ctx context.Context, tag string, after time.Duration, incident drills.Script) error {
	_, err := s.runFiles(ctx, remote.Change, "keep", tag, tag, strconv.Itoa(int(after.Seconds())), script.Text("drill-files.sh"), incident.Undo)
	return err
}

// HasKeptFiles reports whether a node has files that PutFilesBack has not dealt with.
func (s Site) HasKeptFiles(ctx context.Context, tag string) (bool, error) {
	printed, err := s.runFiles(ctx, remote.Read, "look", tag)
	return printed != "", err
}

// PutFilesBack restores the kept files once, and reports whether that has restarted a control plane.
func (s Site) PutFilesBack(ctx context.Context, tag string) (bool, error) {
	printed, err := s.runFiles(ctx, remote.Change, "close", tag)
	return printed != "", err
}

// CancelTimers leaves the nodes' files as they are.
func (s Site) CancelTimers(ctx context.Context, tag string) error {
	_, err := s.runFiles(ctx, remote.Change, "cancel", tag)
	return err
}
