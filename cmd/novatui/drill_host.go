package main

import (
	"cmp"
	"context"
	"net"
	"regexp"
	"slices"
	"strconv"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/app/practice/classroom"
	"github.com/novatui/novatui/app/practice/drill"
	"github.com/novatui/novatui/app/practice/drills"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/ui"
)

// mostTrainees is how many a session has.
const mostTrainees = 16

// hostName is a name or an address, as ssh takes one behind the user's.
var hostName = regexp.MustCompile(`^[A-Za-z0-9:][A-Za-z0-9._:%-]*$`)

type hostOptions struct {
	term *terminal

	trainees int
	listen   string
	address  string
	platform string
	folder   string // of scenarios
}

func newDrillHost(parent *drillOptions) *cobra.Command {
	o := &hostOptions{term: parent.term}
	cmd := &cobra.Command{
		Use: "host [NAME]",
		Example: `  novatui drill host lose-quorum
  novatui drill host stop --trainees 12 --lang ru
  novatui drill host --listen 10.0.0.5:2222
  novatui drill host stop -o json >results.json`,
		Args:              atMost(1),
		ValidArgsFunction: parent.completeNames,
		PreRunE:           o.term.offerFormats("table", "json"),
		RunE: func(cmd *cobra.Command, args []string) error {
			o.folder = parent.folder
			return o.run(cmd.Context(), args)
		},
	}
	cmd.Flags().IntVar(&o.trainees, "trainees", 4, "help.flag.trainees")
	cmd.Flags().StringVar(&o.listen, "listen", ":2222", "help.flag.listen")
	cmd.Flags().StringVar(&o.address, "address", "", "help.flag.address")
	labPlatform(cmd, &o.platform)
	cmd.AddCommand(&cobra.Command{ // what a trainee's key starts; nobody types it, so it has no texts
		Use: "seat DIR", Hidden: true, Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error { return parent.sit(cmd.Context(), args[0]) },
	})
	return cmd
}

// run gives a class the same drill, a lab each, and shows the trainer how they do.
func (o *hostOptions) run(ctx context.Context, args []string) error {
	s, host, port, err := o.checkHost(args)
	if err != nil {
		return err
	}
	sshd, err := classroom.FindSSHD()
	if err != nil {
		return err
	}
	screen := *o.term // where the results go into a file, the table is shown on the other stream
	if !onTerminal(o.term.stdout) {
		screen.stdout = o.term.stderr
	}
	if err := screen.needsTerminal(); err != nil {
		return err
	}
	if err := o.checkMachine(ctx); err != nil {
		return err
	}
	class := classroom.Options{
		Scenario: s, Folder: o.folder, Platform: o.platform, Trainees: o.trainees, StateDir: string(o.term.env.stateDir()),
		SSHD: sshd, Host: host, Port: port, Address: o.address, JSON: o.term.wantsJSON(),
		Lang: o.term.lang, Locale: cmp.Or(o.term.env.get("LC_ALL"), o.term.env.get("LC_MESSAGES"), o.term.env.get("LANG")),
	}
	show := func(ctx context.Context, c backend.Class) error { return ui.Host(ctx, c, screen.screen()) }
	return classroom.Host(ctx, o.term.console(), show, class)
}

// checkHost reads the command line.
func (o *hostOptions) checkHost(args []string) (s drills.Scenario, host, port string, err error) {
	if o.term.origin.ClusterFile+o.term.origin.Nodes != "" {
		return s, "", "", wrongUsage(msg.M("usage.drill-cluster"), msg.M("usage.hint.leave-out", "flags", "--cluster, --nodes"))
	}
	if o.trainees < 1 || o.trainees > mostTrainees {
		return s, "", "", wrongUsage(msg.M("usage.bad-value", "flag", "--trainees", "given", strconv.Itoa(o.trainees)), msg.M("host.hint.trainees", "most", mostTrainees))
	}
	host, port, err = net.SplitHostPort(o.listen)
	if n, errPort := strconv.Atoi(port); err != nil || errPort != nil || n < 1 || n > 65535 || host != "" && net.ParseIP(host) == nil {
		return s, "", "", wrongUsage(msg.M("usage.bad-value", "flag", "--listen", "given", o.listen), msg.M("host.hint.listen"))
	}
	if o.address != "" && !hostName.MatchString(o.address) {
		return s, "", "", wrongUsage(msg.M("usage.bad-value", "flag", "--address", "given", o.address), msg.M("host.hint.address"))
	}
	s, err = o.chooseHostedDrill(args)
	return s, host, port, err
}

// chooseHostedDrill leaves out the tasks, whose shell would be one on the trainer's machine, and the drills with a
// control plane, which need several times classroom.MemoryPerTrainee.
func (o *hostOptions) chooseHostedDrill(args []string) (drills.Scenario, error) {
	all, err := drill.LoadScenarios(o.folder)
	if err != nil {
		return drills.Scenario{}, err
	}
	if hostable := slices.DeleteFunc(slices.Clone(all), func(s drills.Scenario) bool { return s.Task != "" || drill.HasControlPlane(s) }); len(args) == 0 && len(hostable) > 0 {
		all = hostable
	}
	s, err := o.term.env.drillStore().Choose(all, args, false)
	if err == nil && s.Task != "" {
		return s, wrongUsage(msg.M("task.not-hosted", "name", s.Name), msg.M("task.hint.not-hosted", "name", s.Name))
	}
	if err == nil && drill.HasControlPlane(s) {
		return s, wrongUsage(msg.M("drill.plane.not-hosted", "name", s.Name), msg.M("task.hint.not-hosted", "name", s.Name))
	}
	return s, err
}

// checkMachine refuses a session that could not be held here, and asks about one that has too little memory.
func (o *hostOptions) checkMachine(ctx context.Context) error {
	if err := classroom.CheckTerminals(); err != nil {
		return err
	}
	if err := classroom.CheckPort(ctx, o.listen); err != nil {
		return err
	}
	free, known := classroom.ReadFreeMemory()
	need := int64(o.trainees) * classroom.MemoryPerTrainee
	if !known || free >= need {
		return nil
	}
	o.term.printWrapped("host.memory", "n", o.trainees, "need", o.term.console().FormatBytes(need), "free", o.term.console().FormatBytes(free))
	return o.term.agreed(ctx, msg.M("host.memory.ask"), msg.M("host.hint.memory", "n", max(1, free/classroom.MemoryPerTrainee)))
}
