package lab

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"regexp"
	"slices"
	"strings"
	"text/tabwriter"
	"text/template"
	"time"

	"github.com/spf13/pflag"
)

// crictl answers one command line of crictl on a node: what an operator of static pods, and
// novatui, need of it.
type crictl struct {
	node *node
	out  io.Writer

	all, quiet       bool
	force            bool // -f; for logs: follow
	labels           []string
	name, state      string
	output, template string
	grace            int64 // seconds
	tail             int   // lines; -1: all
}

func runCrictl(ctx context.Context, n *node, args []string, stdout, stderr io.Writer) int {
	if n.runtime == nil {
		fmt.Fprintln(stderr, "crictl: command not found")
		return 127
	}
	c := &crictl{node: n, out: stdout}
	flags := pflag.NewFlagSet("crictl", pflag.ContinueOnError)
	flags.SetOutput(io.Discard)
	flags.BoolVarP(&c.all, "all", "a", false, "")
	flags.BoolVarP(&c.quiet, "quiet", "q", false, "")
	flags.BoolVarP(&c.force, "force", "f", false, "")
	flags.StringArrayVar(&c.labels, "label", nil, "")
	flags.StringVar(&c.name, "name", "", "")
	flags.StringVarP(&c.state, "state", "s", "", "")
	flags.StringVarP(&c.output, "output", "o", "", "")
	flags.StringVar(&c.template, "template", "", "")
	flags.Int64VarP(&c.grace, "timeout", "t", 0, "")
	flags.IntVar(&c.tail, "tail", -1, "")
	flags.StringP("runtime-endpoint", "r", "", "") // there is one only
	err := flags.Parse(args)
	words := flags.Args()
	if err == nil && len(words) == 0 {
		err = errors.New("no command: ps, pods, inspect, inspecti, inspectp, logs, stop, rm or rmp")
	}
	if err == nil {
		err = c.run(ctx, words[0], words[1:])
	}
	if err != nil {
		fmt.Fprintf(stderr, "E%s %7d log.go:32] %v\n", time.Now().Format("0102 15:04:05.000000"), os.Getpid(), err)
		return exitFailure
	}
	return 0
}

func (c *crictl) run(ctx context.Context, verb string, ids []string) error {
	each := map[string]func(context.Context, string) error{
		"inspect": c.inspect, "inspecti": c.inspectImage, "inspectp": c.inspectPod, "logs": c.logs, "stop": c.stop, "rm": c.remove, "rmp": c.removePod,
	}
	switch verb {
	case "ps":
		return c.ps()
	case "pods":
		return c.pods()
	}
	if each[verb] == nil {
		return fmt.Errorf("unknown command %q", verb)
	}
	if len(ids) == 0 {
		return errors.New("ID cannot be empty")
	}
	if slices.Contains([]string{"stop", "rm", "rmp"}, verb) {
		c.node.operatorActed()
	}
	for _, id := range ids {
		if err := each[verb](ctx, id); err != nil {
			return err
		}
	}
	return nil
}

// fits reports whether the filters let something through that has a name and labels.
func (c *crictl) fits(name string, labels map[string]string) (bool, error) {
	for _, l := range c.labels {
		key, value, _ := strings.Cut(l, "=")
		if labels[key] != value {
			return false, nil
		}
	}
	if c.name == "" {
		return true, nil
	}
	pattern, err := regexp.Compile(c.name)
	if err != nil {
		return false, fmt.Errorf("invalid name %q: %w", c.name, err)
	}
	return pattern.MatchString(name), nil
}

// table prints rows, or only their first words.
func (c *crictl) table(header string, rows [][]string) error {
	if c.quiet {
		for _, r := range rows {
			if _, err := fmt.Fprintln(c.out, r[0]); err != nil {
				return err
			}
		}
		return nil
	}
	t := tabwriter.NewWriter(c.out, 20, 1, 3, ' ', 0)
	fmt.Fprintln(t, header)
	for _, r := range rows {
		r[0] = r[0][:13]
		fmt.Fprintln(t, strings.Join(r, "\t"))
	}
	return t.Flush()
}

// createdAgo is a time as crictl has it in its tables.
func createdAgo(t time.Time) string {
	d := time.Since(t)
	switch {
	case d < time.Minute:
		return fmt.Sprintf("%d seconds ago", int(d.Seconds()))
	case d < time.Hour:
		return fmt.Sprintf("%d minutes ago", int(d.Minutes()))
	}
	return fmt.Sprintf("%d hours ago", int(d.Hours()))
}

// containerLabels are those that the kubelet gives a container.
func containerLabels(s *sandbox, c *container) map[string]string {
	return map[string]string{
		"io.kubernetes.container.name": c.Spec.Name, "io.kubernetes.pod.name": s.Manifest.Metadata.Name,
		"io.kubernetes.pod.namespace": s.Manifest.Metadata.Namespace, "io.kubernetes.pod.uid": s.Manifest.uid,
	}
}

func podLabels(s *sandbox) map[string]string {
	labels := map[string]string{
		"io.kubernetes.pod.name": s.Manifest.Metadata.Name, "io.kubernetes.pod.uid": s.Manifest.uid,
		"io.kubernetes.pod.namespace": s.Manifest.Metadata.Namespace,
	}
	for k, v := range s.Manifest.Metadata.Labels {
		labels[k] = v
	}
	return labels
}

func (c *crictl) ps() (err error) {
	var rows [][]string
	c.node.runtime.look(func() {
		for _, s := range c.node.runtime.pods {
			for _, one := range s.Containers {
				state := strings.ToLower(strings.TrimPrefix(one.State(), "CONTAINER_"))
				fits, wrong := c.fits(one.Spec.Name, containerLabels(s, one))
				err = errors.Join(err, wrong)
				if !fits || c.state != "" && !strings.EqualFold(c.state, state) || c.state == "" && !c.all && !one.Runs() {
					continue
				}
				rows = append(rows, []string{one.ID, one.Spec.Image, createdAgo(one.Started), strings.ToUpper(state[:1]) + state[1:], one.Spec.Name,
					fmt.Sprint(one.Attempt), s.ID[:13], s.Manifest.Metadata.Name, s.Manifest.Metadata.Namespace})
			}
		}
	})
	if err != nil {
		return err
	}
	slices.Reverse(rows) // the newest first
	return c.table("CONTAINER\tIMAGE\tCREATED\tSTATE\tNAME\tATTEMPT\tPOD ID\tPOD\tNAMESPACE", rows)
}

func (c *crictl) pods() (err error) {
	var rows [][]string
	c.node.runtime.look(func() {
		for _, s := range c.node.runtime.pods {
			state := "NotReady"
			if s.Ready {
				state = "Ready"
			}
			fits, wrong := c.fits(s.Manifest.Metadata.Name, podLabels(s))
			err = errors.Join(err, wrong)
			if !fits || c.state != "" && !strings.EqualFold(c.state, state) {
				continue
			}
			rows = append(rows, []string{s.ID, createdAgo(s.Created), state, s.Manifest.Metadata.Name, s.Manifest.Metadata.Namespace, "0", "(default)"})
		}
	})
	if err != nil {
		return err
	}
	slices.Reverse(rows)
	return c.table("POD ID\tCREATED\tSTATE\tNAME\tNAMESPACE\tATTEMPT\tRUNTIME", rows)
}

// show prints what is known of something, by a template or as JSON.
func (c *crictl) show(what map[string]any) error {
	if c.output == "go-template" {
		t, err := template.New("").Parse(c.template)
		if err != nil {
			return fmt.Errorf("reading the template: %w", err)
		}
		if err := t.Execute(c.out, what); err != nil {
			return fmt.Errorf("executing the template: %w", err)
		}
		_, err = fmt.Fprintln(c.out)
		return err
	}
	enc := json.NewEncoder(c.out)
	enc.SetIndent("", "  ")
	return enc.Encode(what)
}

// stamp is a time as the runtime tells it: what has not come yet is the beginning of time.
func stamp(t time.Time) string {
	if t.IsZero() {
		t = time.Unix(0, 0)
	}
	return t.UTC().Format(time.RFC3339Nano)
}

// container finds a container by the beginning of its id; the runtime's lock is held.
func (c *crictl) container(id string) (*sandbox, *container, error) {
	s, one := c.node.runtime.find(id)
	if one == nil {
		return nil, nil, fmt.Errorf("rpc error: code = NotFound desc = an error occurred when try to find container %q: not found", id)
	}
	return s, one, nil
}

func (c *crictl) inspect(_ context.Context, id string) error {
	var what map[string]any
	var err error
	c.node.runtime.look(func() {
		var s *sandbox
		var one *container
		if s, one, err = c.container(id); err != nil {
			return
		}
		what = map[string]any{
			"status": map[string]any{
				"id": one.ID, "metadata": map[string]any{"name": one.Spec.Name, "attempt": one.Attempt}, "state": one.State(),
				"createdAt": stamp(one.Started), "startedAt": stamp(one.Started), "finishedAt": stamp(one.Ended),
				"exitCode": one.Exit, "reason": one.Reason(), "image": map[string]any{"image": one.Spec.Image},
				"labels": containerLabels(s, one), "logPath": one.Log,
			},
			"info": map[string]any{"pid": one.PID, "sandboxID": s.ID},
		}
		if !one.Runs() {
			what["info"] = map[string]any{"pid": 0, "sandboxID": s.ID}
		}
	})
	if err != nil {
		return err
	}
	return c.show(what)
}

func (c *crictl) inspectPod(_ context.Context, id string) error {
	var what map[string]any
	c.node.runtime.look(func() {
		if s, one := c.node.runtime.find(id); s != nil && one == nil {
			state := "SANDBOX_NOTREADY"
			if s.Ready {
				state = "SANDBOX_READY"
			}
			what = map[string]any{"status": map[string]any{
				"id": s.ID, "state": state, "createdAt": stamp(s.Created), "labels": podLabels(s),
				"metadata": map[string]any{
					"name": s.Manifest.Metadata.Name, "namespace": s.Manifest.Metadata.Namespace, "uid": s.Manifest.uid, "attempt": 0,
				},
			}}
		}
	})
	if what == nil {
		return fmt.Errorf("rpc error: code = NotFound desc = an error occurred when try to find sandbox %q: not found", id)
	}
	return c.show(what)
}
