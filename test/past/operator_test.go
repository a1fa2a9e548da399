package past

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"
)

const clusterName = "nova-lab"

// answer is how a call of novatui has ended.
type answer struct {
	args           []string
	exit           int
	stdout, stderr []byte
}

func (a answer) asError() error {
	said := strings.Join(strings.Fields(string(a.stderr)), " ")
	return fmt.Errorf("novatui %s: status %d: %s", a.args[0], a.exit, said[max(0, len(said)-700):])
}

func (w *world) stateDir() string { return filepath.Join(w.dir, "home") }

func (w *world) command(ctx context.Context, args ...string) *exec.Cmd {
	c := exec.CommandContext(ctx, programs.novatui, append([]string{"--cluster", w.lab.ClusterFile(), "--batch"}, args...)...) //nolint:gosec // The program under test.
	home := w.stateDir()
	c.Env = append(os.Environ(), "HOME="+home, "XDG_STATE_HOME="+home, "XDG_CONFIG_HOME="+home, "XDG_CACHE_HOME="+home,
		"LC_ALL=C.UTF-8", "SSH_AUTH_SOCK=", "KUBECONFIG=", "GOGC=400")
	c.Dir, c.WaitDelay = home, 5*time.Second
	return c
}

func (w *world) novatui(ctx context.Context, args ...string) answer {
	var stdout, stderr bytes.Buffer
	c, began := w.command(ctx, args...), time.Now()
	c.Stdout, c.Stderr = &stdout, &stderr
	if err := c.Run(); c.ProcessState == nil {
		stderr.WriteString(err.Error())
	}
	a := answer{args: args, exit: c.ProcessState.ExitCode(), stdout: stdout.Bytes(), stderr: stderr.Bytes()}
	said, _, _ := strings.Cut(stderr.String(), "To do:")
	w.logf("novatui %s: status %d after %.1fs\n%s", strings.Join(args, " "), a.exit, time.Since(began).Seconds(), said)
	return a
}

// startFollower starts the archive. stop ends it as its service would.
func (w *world) startFollower(ctx context.Context, args ...string) (stop func() error, err error) {
	var said bytes.Buffer
	c := w.command(ctx, append([]string{"snapshot", "save", "--follow", "--interval", "1s", w.backupDir()}, args...)...)
	c.Stdout, c.Stderr = &said, &said
	if err := c.Start(); err != nil {
		return nil, fmt.Errorf("starting the follower: %w", err)
	}
	return func() error {
		err := c.Process.Signal(syscall.SIGTERM)
		_ = c.Wait() // Its status only says that it was stopped.
		w.logf("novatui snapshot save --follow %s\n%s", strings.Join(args, " "), &said)
		return err
	}, nil
}

// plan is what is read of novatui/plan/v1.
type plan struct {
	Loss *statement `json:"loss"`
	Lost []struct {
		ID string `json:"id"`
	} `json:"lost"`
	Guards []struct {
		ID       string `json:"id"`
		Override string `json:"override"`
	} `json:"guards"`
	Input struct {
		Rescue *struct {
			Report string `json:"report"`
		} `json:"rescue"`
	} `json:"input"`
	Basis struct {
		Snapshots []struct {
			Revision int64 `json:"revision"`
		} `json:"snapshots"`
	} `json:"basis"`
}

// readStatement also reads a plan from before the field loss, whose sentences promise no loss or are not judged.
func (p plan) readStatement() statement {
	switch {
	case p.Loss != nil:
		return *p.Loss
	case len(p.Lost) == 0, len(p.Lost) == 1 && p.Lost[0].ID == "replay.lost":
		return statement{Kind: lossNone}
	}
	return statement{Kind: lossUnknown}
}

var (
	errRefused = errors.New("refused")
	errFailed  = errors.New("failed")
)

func formatOverride(guard string) string { return fmt.Sprintf("%s=%[1]s %s", guard, clusterName) }

// goBackTo returns the arguments of a restore that discards the writes after a snapshot on purpose.
func goBackTo(snapshot string) []string {
	return []string{"restore", "--snapshot", snapshot, "--override", formatOverride("newer-data-exists")}
}

// makePlan plans a procedure, and types the phrases that it asks for.
func (w *world) makePlan(ctx context.Context, args []string) (p plan, file string, overrides []string, err error) {
	args = append([]string{"plan", "-o", "json"}, args...)
	// Typing these in advance saves planning twice. The phrase for newer data would change the plan.
	for _, guard := range []string{"restore-while-quorum", "rescue-exact"} {
		args = append(args, "--override", formatOverride(guard))
	}
	for _, n := range w.nodes {
		if n.off && slices.Contains([]string{"restore", "salvage"}, args[3]) {
			args = append(args, "--gone", n.name, "--override", fmt.Sprintf("gone:%s=%[1]s is gone", n.name))
		}
	}
	for {
		a := w.novatui(ctx, args...)
		p, typed := plan{}, len(args)
		if err := json.Unmarshal(a.stdout, &p); err != nil {
			return p, "", nil, fmt.Errorf("%w: %w", errRefused, a.asError())
		}
		overrides = nil
		for _, g := range p.Guards {
			if phrase := g.ID + "=" + g.Override; g.Override != "" {
				overrides = append(overrides, "--override", phrase)
				if !slices.Contains(args, phrase) {
					args = append(args, "--override", phrase)
				}
			}
		}
		if a.exit == 0 {
			file = filepath.Join(w.stateDir(), "plan.json")
			return p, file, overrides, os.WriteFile(file, a.stdout, 0o600)
		}
		if len(args) == typed {
			return p, "", nil, fmt.Errorf("%w: %w", errRefused, a.asError())
		}
	}
}

// repair plans and applies a procedure, and judges what was stated.
func (w *world) repair(ctx context.Context, args ...string) error {
	p, file, overrides, err := w.makePlan(ctx, args)
	if err != nil {
		return err
	}
	rescued, err := readRescueReport(p) // The run may remove it.
	if err != nil {
		return err
	}
	earlier := w.listReports()
	switch a := w.novatui(ctx, append([]string{"apply", file, "--confirm", clusterName}, overrides...)...); a.exit {
	case 0:
	case 3:
		return fmt.Errorf("%w: %w", errRefused, a.asError())
	default:
		return fmt.Errorf("%w: %w", errFailed, a.asError())
	}
	read, revision, err := w.read(ctx, patience)
	if err != nil {
		return fmt.Errorf("%w: the run has succeeded, but: %w", errFailed, err)
	}
	what, stated := describeRepair(args), p.readStatement()
	differing := w.ledger.countDiffering(read)
	w.logf("%s stated %s; keys that differ: %d", what, stated, differing)
	w.result.statements = append(w.result.statements, judged{repair: what, stated: stated, differing: differing})
	w.result.addFalse(fmt.Sprintf("the plan of %s states %s", what, stated), w.ledger.judgeStatement(stated, read))
	if rescued != nil {
		w.result.addFalse("the rescue's report", w.ledger.judgeRescue(*rescued, read))
	}
	if p.Loss != nil {
		reported, err := w.readReportedLoss(earlier)
		if err != nil {
			return err
		}
		if reported != stated {
			w.result.addFalse(fmt.Sprintf("the report of %s states %s", what, reported), w.ledger.judgeStatement(reported, read))
		}
	}
	w.rebase(read, revision)
	return nil
}

// describeRepair names a procedure without its paths.
func describeRepair(args []string) string {
	if i := slices.IndexFunc(args, func(arg string) bool { return arg == "--replay" || arg == "--rescue" || arg == "--until" }); i >= 0 {
		return args[0] + " " + args[i]
	}
	return args[0]
}

func readRescueReport(p plan) (*rescueReport, error) {
	if p.Input.Rescue == nil {
		return nil, nil
	}
	tsv, err := os.ReadFile(p.Input.Rescue.Report)
	if err != nil || len(p.Basis.Snapshots) == 0 {
		return nil, errors.Join(errors.New("a rescue's plan lacks its report or its snapshot"), err)
	}
	r, err := parseRescueReport(string(tsv), p.Basis.Snapshots[0].Revision)
	return &r, err
}

func (w *world) listReports() []string {
	found, _ := filepath.Glob(filepath.Join(w.stateDir(), "novatui", "runs", "*", "report.json")) // The pattern is valid.
	return found
}

// readReportedLoss reads the one report that is not among the earlier ones.
func (w *world) readReportedLoss(earlier []string) (statement, error) {
	var report struct {
		Loss statement `json:"loss"`
	}
	files := slices.DeleteFunc(w.listReports(), func(file string) bool { return slices.Contains(earlier, file) })
	if len(files) != 1 {
		return report.Loss, fmt.Errorf("the run has left %d reports", len(files))
	}
	text, err := os.ReadFile(files[0])
	if err == nil {
		err = json.Unmarshal(text, &report)
	}
	return report.Loss, err
}

// mustRepair is for an event of the past, without which the scenario cannot go on.
func (w *world) mustRepair(ctx context.Context, args ...string) error {
	err := w.repair(ctx, args...)
	if errors.Is(err, errRefused) {
		w.result.refusals = append(w.result.refusals, err)
	}
	if w.tidy {
		aside, _ := filepath.Glob(filepath.Join(w.lab.Dir(), "*", "var", "lib", "etcd.novatui-*")) // The pattern is valid.
		for _, dir := range aside {
			err = errors.Join(err, os.RemoveAll(dir))
		}
	}
	return err
}

// diagnosis is what is read of novatui/diagnose/v1.
type diagnosis struct {
	State  string `json:"state"`
	Quorum struct {
		Holds bool `json:"holds"`
	} `json:"quorum"`
	Recommended struct {
		Procedure string   `json:"procedure"`
		Nodes     []string `json:"nodes"`
		Snapshot  string   `json:"snapshot"`
		Recovery  string   `json:"recovery"`
		Why       string   `json:"why"`
		Unsafe    bool     `json:"unsafe"`
	} `json:"recommended"`
}

// listAttempts returns what is recommended, and then what an operator would try after each refusal.
func (w *world) listAttempts(d diagnosis) (attempts [][]string) {
	r := d.Recommended
	add := func(args ...string) {
		if !slices.ContainsFunc(attempts, func(a []string) bool { return slices.Equal(a, args) }) {
			attempts = append(attempts, args)
		}
	}
	if w.undo > 0 && r.Procedure == "restore" && r.Snapshot != "" {
		add("restore", "--snapshot", r.Snapshot, "--until", strconv.FormatInt(w.ledger.end-w.undo, 10))
	}
	backups := w.listBackups()
	switch isLost := r.Procedure == "restore" || r.Procedure == "salvage" && !d.Quorum.Holds; {
	case w.names == oldestBackup && isLost && len(backups) > 0:
		add("restore", "--snapshot", backups[0])
	case w.names == backupDirectory && r.Procedure == "restore" && len(backups) > 0:
		add("restore", "--snapshot", w.backupDir())
	}
	switch {
	case r.Procedure == "restore" && r.Recovery == "rescue":
		add("restore", "--rescue")
	case r.Procedure == "restore" && r.Recovery == "replay":
		add("restore", "--snapshot", r.Snapshot, "--replay")
	case r.Procedure == "restore" && r.Snapshot != "":
		add("restore", "--snapshot", r.Snapshot)
	case r.Procedure == "salvage":
		add("salvage")
	case r.Procedure == "restart" || r.Procedure == "rejoin":
		args := []string{r.Procedure}
		for _, node := range r.Nodes {
			args = append(args, "--node", node)
		}
		add(args...)
	}
	if d.Quorum.Holds && d.State != "replaced" { // Nobody replaces a cluster that works unless it is recommended.
		return attempts
	}
	if r.Procedure != "restore" { // For a node that is gone, the diagnosis only says to bring it back.
		if !w.prefersWALs || !w.has(corruptDB) {
			add("salvage")
		}
		if len(backups) > 0 {
			add("restore", "--snapshot", w.backupDir(), "--replay")
		}
	}
	add("restore", "--rescue")
	if r.Snapshot != "" {
		add("restore", "--snapshot", r.Snapshot)
	} else if len(backups) > 0 {
		add("restore", "--snapshot", w.backupDir())
	}
	return attempts
}

// diagnose asks again, for a while, if it is told to wait for members that are starting.
func (w *world) diagnose(ctx context.Context) (d diagnosis, err error) {
	for range 4 {
		a := w.novatui(ctx, "diagnose", "-o", "json")
		if d = (diagnosis{}); json.Unmarshal(a.stdout, &d) != nil {
			return d, a.asError()
		}
		w.logf("diagnosis: %s, %+v", d.State, d.Recommended)
		if d.Recommended.Procedure != "none" || d.Recommended.Unsafe || d.State == "healthy" {
			break
		}
		_, _, _ = w.read(ctx, 4*time.Second) // It only ends the wait early.
	}
	return d, nil
}

// recoverCluster follows the diagnosis until a repair has been judged, or nothing is left to try.
func (w *world) recoverCluster(ctx context.Context) error {
	d, err := w.diagnose(ctx)
	if err != nil {
		return err
	}
	better, err := w.listBetterSources(ctx, d.Recommended.Snapshot)
	if err != nil {
		return err
	}
	attempts := w.listAttempts(d)
	if len(attempts) == 0 {
		w.result.outcome = needsNoRepair
		return nil
	}
	w.result.outcome = notRepaired
	for _, args := range attempts {
		switch err := w.repair(ctx, args...); {
		case err == nil:
			// A repair that has brought every write back could not have done better from another backup.
			if last := w.result.statements[len(w.result.statements)-1]; !last.lostNothing() {
				w.result.addFalse("the diagnosis recommends "+filepath.Base(d.Recommended.Snapshot), better)
			}
			if !slices.Contains(args, "--until") {
				w.result.requireAllThatFilesHad()
			}
			w.result.outcome = repaired
			return nil
		case errors.Is(err, errRefused):
			w.result.refusals = append(w.result.refusals, fmt.Errorf("%s: %w", describeRepair(args), err))
		case errors.Is(err, errFailed):
			w.result.failure = fmt.Errorf("%s: %w", describeRepair(args), err)
			return nil
		default:
			return err
		}
	}
	return nil
}
