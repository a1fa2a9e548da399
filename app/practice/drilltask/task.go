// Package drilltask sets up the drills in which etcd is healthy, and observes how they end. The lab's nodes run a real
// kube-apiserver or Vault as units, and all files are in the lab's directory, so everything ends with the lab.
package drilltask

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/app/practice/drills"
	"github.com/novatui/novatui/app/practice/lab"
	"github.com/novatui/novatui/app/practice/lab/control"
	"github.com/novatui/novatui/assets/msg"
)

// The limits are for a machine under heavy load.
const (
	setUpTimeout   = 4 * time.Minute
	observeTimeout = time.Minute
)

// task is how one drills.Task is done.
type task struct {
	// programs must be in PATH; each under one of its names.
	programs [][]string
	// keys is lab.Options.Keys.
	keys  int
	setUp func(context.Context, site, *baseline) error
	// observe reports whether the task is solved, and what was seen.
	observe func(context.Context, site, baseline) (bool, msg.Msg, error)
	// solution is what a trainee who knows the answer types.
	solution string
}

var tasks = map[drills.Task]task{
	drills.NamespaceDeleted: {
		programs: [][]string{{apiServer}, {controllerManager}, {kubectl}}, keys: 10,
		setUp: setUpNamespace, observe: observeNamespace, solution: namespaceSolution,
	},
	drills.StarVaultSealed: {programs: [][]string{vaultNames}, setUp: setUpVault, observe: observeVault, solution: vaultSolution},
}

// baseline is the lab as the trainee got it.
type baseline struct {
	// Members are the process ids of etcd, and Keys those of the objects in it.
	Members []int    `json:"members"`
	Keys    []string `json:"keys"`
	// Deleted has a checksum of each deleted object, by KIND/NAME.
	Deleted map[string]string `json:"deleted,omitempty"`
	// Password is that of the user whose login is tried.
	Password string `json:"password,omitempty"`
	// Env is added to the environment of the trainee's shell.
	Env []string `json:"env,omitempty"`
}

func baselineFile(labDir string) string { return filepath.Join(labDir, control.StateDir, "task.json") }

func readBaseline(labDir string) (b baseline, err error) {
	data, err := os.ReadFile(baselineFile(labDir))
	if err == nil {
		err = json.Unmarshal(data, &b)
	}
	if err != nil {
		return b, fmt.Errorf("reading the state of the task: %w", err)
	}
	return b, nil
}

// ListFaultPrograms returns the programs of Kubernetes that the faults of a scenario run.
func ListFaultPrograms(s drills.Scenario) (programs []string) {
	if s.IsScripted() {
		return lab.ListKubernetesPrograms()
	}
	for _, info := range lab.Faults() {
		if slices.ContainsFunc(s.Faults, func(f drills.Fault) bool { return f.Name == info.Name }) {
			programs = append(programs, info.Programs...)
		}
	}
	return programs
}

// FindMissing returns the programs of a scenario's task or faults that are not in PATH.
func FindMissing(s drills.Scenario) (missing []string) {
	needed := slices.Clone(tasks[s.Task].programs)
	for _, program := range ListFaultPrograms(s) {
		needed = append(needed, []string{program})
	}
	for _, names := range needed {
		if _, err := findProgram(names...); err != nil {
			missing = append(missing, strings.Join(names, "/"))
		}
	}
	return missing
}

// findProgram returns the path of the first name that is in PATH.
func findProgram(names ...string) (path string, err error) {
	for _, name := range names {
		if path, err = exec.LookPath(name); err == nil {
			break
		}
	}
	return path, err
}

// AdjustOptions returns the options of a lab in which the task can be set up.
func AdjustOptions(t drills.Task, o lab.Options) lab.Options {
	o.Platform, o.Keys = lab.PlatformSystemd, tasks[t].keys
	return o
}

// SetUp starts the servers of a task in a new lab, and causes the incident.
func SetUp(ctx context.Context, l *lab.Lab, t drills.Task) error {
	ctx, cancel := context.WithTimeout(ctx, setUpTimeout)
	defer cancel()
	s, err := openSite(ctx, l)
	if err != nil {
		return err
	}
	if err := s.createHome(); err != nil {
		return fmt.Errorf("creating the trainee's directory: %w", err)
	}
	b := baseline{Members: s.listMemberPIDs()}
	if err := tasks[t].setUp(ctx, s, &b); err != nil {
		return err
	}
	if b.Keys, err = s.listObjectKeys(ctx); err != nil {
		return err
	}
	data, err := json.Marshal(b) //nolint:gosec // The file is private, and the password opens nothing but this lab.
	if err != nil {
		return fmt.Errorf("encoding the state of the task: %w", err)
	}
	return writeFiles("", map[string]string{baselineFile(s.Dir): string(data)})
}

// Observe returns the attempt with what the lab shows now, and the state of the task in words. It judges the result
// and not the commands, so any way to solve the task counts.
func Observe(ctx context.Context, l *lab.Lab, t drills.Task, a drills.Attempt) (drills.Attempt, msg.Msg, error) {
	ctx, cancel := context.WithTimeout(ctx, observeTimeout)
	defer cancel()
	a.Proved = false
	b, err := readBaseline(l.Dir())
	if err != nil {
		return a, msg.Msg{}, err
	}
	s, err := openSite(ctx, l)
	if err != nil {
		return a, msg.Msg{}, err
	}
	a.Restarted = !slices.Equal(b.Members, s.listMemberPIDs())
	if slices.ContainsFunc(s.Nodes, func(n lab.NodeStatus) bool { return !n.Etcd.Healthy }) {
		return a, msg.M("task.etcd-unhealthy"), nil
	}
	keys, err := s.listObjectKeys(ctx)
	if err != nil {
		return a, msg.Msg{}, err
	}
	a.Lost = len(slices.DeleteFunc(b.Keys, func(key string) bool {
		_, found := slices.BinarySearch(keys, key)
		return found
	}))
	var state msg.Msg
	a.Proved, state, err = tasks[t].observe(ctx, s, b)
	return a, state, err
}

// Solve runs the commands that solve a task, in the trainee's environment.
func Solve(ctx context.Context, l *lab.Lab, t drills.Task) error {
	ctx, cancel := context.WithTimeout(ctx, setUpTimeout)
	defer cancel()
	if _, err := runCommand(prepareCommand(ctx, l.Dir(), "/bin/sh", "-ec", tasks[t].solution)); err != nil {
		return fmt.Errorf("solving the task: %w", err)
	}
	return nil
}
