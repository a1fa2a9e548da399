package main

import (
	"cmp"
	"context"
	"net"
	"regexp"
	"slices"
	"strconv"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/cmd/novatui/internal/output"
	"github.com/novatui/novatui/cmd/novatui/internal/training/classroom"
	"github.com/novatui/novatui/cmd/novatui/internal/training/drill"
	"github.com/novatui/novatui/drills"
	"github.com/novatui/novatui/ui/text"
)

// mostTrainees is how many a session has.
const mostTrainees = 16

// hostName is a name or an address, as ssh takes one behind the user's.
var hostName = regexp.MustCompile(`^[A-Za-z0-9:][A-Za-z0-9._:%-]*$`)

type hostFlags struct {
	trainees int
	listen   string
	address  string
	platform string
	folder   string // of scenarios
}

func newDrillHost(p *program, parent *drillFlags) *cobra.Command {
	var f hostFlags
	cmd := &cobra.Command{
		Use: "host [NAME]",
		Example: `  novatui drill host lose-quorum
  novatui drill host stop --trainees 12 --lang ru
  novatui drill host --listen 10.0.0.5:2222
  novatui drill host stop -o json >results.json`,
		Args:              atMost(1),
		ValidArgsFunction: parent.completeNames,
		PreRunE:           p.offerFormats("table", "json"),
		RunE: func(cmd *cobra.Command, args []string) error {
			f.folder = parent.folder
			return p.hostDrill(cmd.Context(), args, f)
		},
	}
	cmd.Flags().IntVar(&f.trainees, "trainees", 4, "help.flag.trainees")
	cmd.Flags().StringVar(&f.listen, "listen", ":2222", "help.flag.listen")
	cmd.Flags().StringVar(&f.address, "address", "", "help.flag.address")
	labPlatform(cmd, &f.platform)
	cmd.AddCommand(&cobra.Command{ // what a trainee's key starts; nobody types it, so it has no texts
		Use: "seat DIR", Hidden: true, Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error { return p.sit(cmd.Context(), args[0]) },
	})
	return cmd
}

// hostDrill gives a class the same drill, a lab each, and shows the trainer how they do.
func (p *program) hostDrill(ctx context.Context, args []string, f hostFlags) error {
	s, host, port, err := p.checkHost(args, f)
	if err != nil {
		return err
	}
	sshd, err := classroom.FindSSHD()
	if err != nil {
		return err
	}
	screen := *p // where the results go into a file, the table is shown on the other stream
	if !onTerminal(p.stdout) {
		screen.stdout = p.stderr
	}
	if err := screen.needsTerminal(); err != nil {
		return err
	}
	if err := p.checkMachine(ctx, f); err != nil {
		return err
	}
	o := classroom.Options{
		Scenario: s, Folder: f.folder, Platform: f.platform, Trainees: f.trainees, StateDir: string(p.stateDir()),
		SSHD: sshd, Host: host, Port: port, Address: f.address, JSON: p.wantsJSON(),
		Lang: p.flags.lang, Locale: cmp.Or(p.getenv("LC_ALL"), p.getenv("LC_MESSAGES"), p.getenv("LANG")),
	}
	return classroom.Host(ctx, p.console(), screen.screen(), o)
}

// checkHost reads the command line.
func (p *program) checkHost(args []string, f hostFlags) (s drills.Scenario, host, port string, err error) {
	if p.flags.cluster != "" || p.flags.nodes != "" {
		return s, "", "", wrongUsage(msg.M("usage.drill-cluster"), msg.M("usage.hint.leave-out", "flags", "--cluster, --nodes"))
	}
	if f.trainees < 1 || f.trainees > mostTrainees {
		return s, "", "", wrongUsage(msg.M("usage.bad-value", "flag", "--trainees", "given", strconv.Itoa(f.trainees)), msg.M("host.hint.trainees", "most", mostTrainees))
	}
	host, port, err = net.SplitHostPort(f.listen)
	if n, errPort := strconv.Atoi(port); err != nil || errPort != nil || n < 1 || n > 65535 || host != "" && net.ParseIP(host) == nil {
		return s, "", "", wrongUsage(msg.M("usage.bad-value", "flag", "--listen", "given", f.listen), msg.M("host.hint.listen"))
	}
	if f.address != "" && !hostName.MatchString(f.address) {
		return s, "", "", wrongUsage(msg.M("usage.bad-value", "flag", "--address", "given", f.address), msg.M("host.hint.address"))
	}
	s, err = p.chooseHostedDrill(args, f.folder)
	return s, host, port, err
}

// chooseHostedDrill leaves out the tasks, whose shell would be one on the trainer's machine, and the drills with a
// control plane, which need several times classroom.MemoryPerTrainee.
func (p *program) chooseHostedDrill(args []string, folder string) (drills.Scenario, error) {
	all, err := drill.LoadScenarios(folder)
	if err != nil {
		return drills.Scenario{}, err
	}
	if hostable := slices.DeleteFunc(slices.Clone(all), func(s drills.Scenario) bool { return s.Task != "" || drill.HasControlPlane(s) }); len(args) == 0 && len(hostable) > 0 {
		all = hostable
	}
	s, err := p.chooseAmong(all, args)
	if err == nil && s.Task != "" {
		return s, wrongUsage(msg.M("task.not-hosted", "name", s.Name), msg.M("task.hint.not-hosted", "name", s.Name))
	}
	if err == nil && drill.HasControlPlane(s) {
		return s, wrongUsage(msg.M("drill.plane.not-hosted", "name", s.Name), msg.M("task.hint.not-hosted", "name", s.Name))
	}
	return s, err
}

// checkMachine refuses a session that could not be held here, and asks about one that has too little memory.
func (p *program) checkMachine(ctx context.Context, f hostFlags) error {
	if err := classroom.CheckTerminals(); err != nil {
		return err
	}
	if err := classroom.CheckPort(ctx, f.listen); err != nil {
		return err
	}
	free, known := classroom.ReadFreeMemory()
	need := int64(f.trainees) * classroom.MemoryPerTrainee
	if !known || free >= need {
		return nil
	}
	pr := text.New(p.msgs().Lang())
	p.say("%s", output.WrapSentence(p.t("host.memory", "n", f.trainees, "need", pr.Bytes(need), "free", pr.Bytes(free)), ""))
	return p.agreed(ctx, msg.M("host.memory.ask"), msg.M("host.hint.memory", "n", max(1, free/classroom.MemoryPerTrainee)))
}
