package manual

import (
	"cmp"
	"net"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/distro"
	"github.com/novatui/novatui/etcdops/distro/runbook"
)

// rancher is the vendor of K3s and RKE2. File names in its comments are those of k3s-io/k3s.
type rancher struct{}

const (
	// resetLogLine is the only sign of a complete reset: an interrupted one also exits with 0, and reset-flag is
	// written before etcd is started (pkg/etcd/etcd.go: Reset).
	resetLogLine = "cluster membership has been reset"
	// dropInName sorts after the usual drop-ins, and the last one wins (pkg/configfilearg/parser.go).
	dropInName = "zz-novatui.yaml"
)

func (rancher) waitHealthy(s server) chain {
	// An alarm stays until the member that raised it is restarted, which may be a later step.
	listen, _, _ := strings.Cut(s.Env.Values["ETCD_LISTEN_METRICS_URLS"], ",")
	return chain{waitUntil(command(curl+" -f -m 5 -o /dev/null", cmp.Or(listen, "http://127.0.0.1:2381")+"/health?exclude=NOSPACE"))}
}

// listReplaced returns the directories that a server fills from the datastore (pkg/cluster/bootstrap.go).
func (rancher) listReplaced(s server) []string {
	return []string{s.Distro.Path(s.layout.CertDir), s.Distro.Path("server/cred")}
}

func (r rancher) backUp(s server) chain {
	var c chain
	for _, dir := range r.listReplaced(s) {
		c = append(c, copyIfExists(dir, s.suffix))
	}
	return append(c, renameResetFlag(s))
}

func (r rancher) clearCredentials(s server, _ bool) chain {
	return append(r.renameCredentials(s), renameResetFlag(s))
}

// vendorFile matches what a server gets from the datastore (pkg/daemons/config/types.go: ControlRuntimeBootstrap), and
// the client certificates whose kubeconfig it writes only when it issues them (pkg/daemons/control/deps/deps.go).
var vendorFile = regexp.MustCompile(`^(etcd|(etcd/)?(server|client|peer|request-header)-ca\.(crt|key)|service\.key|passwd|ipsec\.psk|` +
	`encryption-state\.json|client-(admin|supervisor|controller|scheduler|kube-apiserver|\w+-cloud-controller)\.(crt|key))$`)

// renameCredentials makes a server fetch the cluster's keys and CAs. Only a reset overwrites newer ones: any other start
// exits on seeing them (pkg/cluster/bootstrap.go: ReconcileBootstrapData).
func (r rancher) renameCredentials(s server) chain {
	dirs := r.listReplaced(s)
	c := chain{command("for d in", dirs...) + "; do\n" +
		`  [ ! -e "$d" ] || [ -e "$d` + s.suffix + `" ] ||` + "\n" +
		`    mv -T "$d" "$d` + s.suffix + `" || exit 1; done`}
	managesKeys := s.layout.Hosting == distro.HostingPod || s.Distro.IsEnabled("secrets-encryption")
	for _, option := range s.Distro.Settings { // Nothing else would bring back the administrator's own files.
		file := path.Clean(option.Value[strings.IndexByte(option.Value, '=')+1:])
		for _, dir := range dirs {
			name, inside := strings.CutPrefix(file, dir+"/")
			if inside && !vendorFile.MatchString(name) && (!managesKeys || file != s.Distro.Path(s.layout.EncryptionConfig)) {
				old := path.Join(dir+s.suffix, name)
				c = append(c, command("mkdir -p -m 700", dir, path.Dir(file)), either(test("! -e", old), command("cp -aT", old, file)))
			}
		}
	}
	return c
}

// renameResetFlag clears the flag of an earlier or interrupted reset, which blocks one without a snapshot
// (pkg/cluster/managed.go).
func renameResetFlag(s server) string {
	flag := path.Base(s.layout.ResetFlag)
	return renameIfExists(flag, flag+".old")
}

// removeMember also clears the record of an earlier removal, on seeing which the controller would remove nothing
// (pkg/etcd/member_controller.go).
func (rancher) removeMember(helper, s server) string {
	prefix := "etcd." + s.layout.Program + ".cattle.io/"
	return run(append(s.layout.Kubectl(helper.Distro), "annotate", "--overwrite", "node", s.Distro.NodeName,
		prefix+"removed-node-name-", prefix+"remove=true")...)
}

func (rancher) reset(s server, snapshot string) chain {
	secrets, flags, _ := repeatUnit(s)
	// Flags override the config files and the environment, so an empty --server lifts that option wherever it is set,
	// and nothing has to be put back (pkg/configfilearg/parser.go: Parse).
	args := append([]string{s.Distro.Program, s.layout.Subcommand, "--cluster-reset", "--server=", "--etcd-s3=false"}, flags...)
	c := secrets
	if snapshot == "" {
		c = append(c, require(test("-d", s.data()+"/member/wal"), "no etcd data"), renameResetFlag(s))
	} else {
		c = append(c, command("mkdir -p -m 700", s.data())) // The restore renames it.
		args = append(args, "--cluster-reset-restore-path="+snapshot)
	}
	log := "reset" + s.suffix + ".log"
	return append(c, run(args...)+" 2>&1 |\n  "+command("tee", log), command("grep -q", resetLogLine, log))
}

// repeatUnit returns what gives a command typed by hand the options that the unit has from its flags and environment:
// commands that export secrets, and flags. missing are the secrets that could be passed only by showing them.
func repeatUnit(s server) (secrets chain, flags []string, missing []distro.Setting) {
	for i, option := range s.Distro.Settings {
		overridden := slices.ContainsFunc(s.Distro.Settings[i+1:], func(later distro.Setting) bool { return later.Name == option.Name })
		switch {
		case option.Origin == distro.OriginConfig, !isNeededForReset(option.Name):
		case overridden && (option.Secret || option.Origin == distro.OriginEnv): // A repeated flag is a list.
		case !option.Secret:
			flags = append(flags, "--"+option.Name+"="+option.Value)
		case strings.HasPrefix(option.Name, "kube-"): // The reset starts none of those components.
		case option.Name == "token" && s.Distro.TokenHash != "" && s.Distro.TokenHash == s.Distro.ConfiguredTokenHash:
			flags = append(flags, "--token-file="+s.Distro.Path(s.layout.TokenFile))
		case option.Origin == distro.OriginEnv && slices.Contains(s.Distro.EnvFiles, option.File):
			name := s.layout.EnvPrefix + strings.ToUpper(strings.ReplaceAll(option.Name, "-", "_"))
			secrets = append(secrets, name+"=$("+command(".", option.File)+" &&\n  printf %s \"$"+name+"\")", "export "+name)
		default:
			missing = append(missing, option)
		}
	}
	return secrets, flags, missing
}

func isNeededForReset(option string) bool {
	return option != "server" && option != "cluster-init" && !strings.HasPrefix(option, "etcd-s3")
}

// formatJoinURL returns the URL at which a server admits others.
func formatJoinURL(s server) string {
	port := strconv.Itoa(s.layout.SupervisorPort)
	if s.layout.Hosting == distro.HostingEmbedded { // K3s serves both on one port by default.
		port = cmp.Or(s.Distro.Value("supervisor-port"), s.Distro.Value("https-listen-port"), port)
	}
	host := s.Distro.NodeIP
	if bound := net.ParseIP(s.Distro.Value("bind-address")); bound.IsGlobalUnicast() { // It then listens at no other.
		host = bound.String()
	}
	return "https://" + net.JoinHostPort(host, port)
}

func locateDropIn(s server) string { return path.Join(s.Distro.ConfigFile+".d", dropInName) }

// hasOwnToken reports whether a token is configured elsewhere than in the drop-in, which is about to be rewritten.
// Without one K3s ignores the server option and starts on SQLite (pkg/cluster/managed.go: assignManagedDriver).
func hasOwnToken(s server) bool {
	return slices.ContainsFunc(s.Distro.Settings, func(option distro.Setting) bool {
		return option.File != locateDropIn(s) && (option.Name == "token" && option.Secret || option.Name == "token-file" && option.Value != "")
	})
}

func (rancher) prepareJoin(s, seed server, _ runbook.Access) (steps []runbook.Step, prepared chain) {
	url, dropIn := formatJoinURL(seed), locateDropIn(s)
	current, _ := s.Distro.Find(s.layout.JoinOption)
	if current.Value == url && hasOwnToken(s) {
		return nil, nil
	}
	lines := []string{"server: " + strconv.Quote(url)}
	if !hasOwnToken(s) {
		lines = append(lines, "token-file: "+strconv.Quote(s.Distro.Path(s.layout.TokenFile)))
	}
	c := chain{command("mkdir -p", path.Dir(dropIn)), writeLines(dropIn, lines)}
	prepared = chain{require(command("grep -qsF", url, dropIn), notPointed)}
	if current.Origin == distro.OriginFlag && current.Value != url { // A flag overrides the drop-in.
		inUnit := command("systemctl show -p ExecStart", s.unit()) + " |\n  " + command("grep -qF", url)
		replace := "s|" + regexp.QuoteMeta(current.Value) + "|" + url + "|"
		c = append(c, either(inUnit, command("sed -E", "-i"+s.suffix, replace, current.File)), "systemctl daemon-reload", inUnit)
		prepared = append(prepared, require(inUnit, notPointed))
	}
	step := s.newStep("point", msg.M("runbook.point", "seed", seed.Node), c...)
	step.Note, step.Verify = msg.M("runbook.point.note", "current", current.Value), msg.M("runbook.point.verify", "url", url)
	if current.Value != url {
		step.Effect = runbook.Effect{Kind: runbook.Pointed, Node: s.Node, URL: url}
	}
	return []runbook.Step{step}, prepared
}

// revertJoin returns the step that gives a server its own server option back, if it had one that the drop-in hides.
func (rancher) revertJoin(s, seed server) []runbook.Step {
	current, dropIn := s.Distro.Value(s.layout.JoinOption), locateDropIn(s)
	option, _ := s.Distro.Find(s.layout.JoinOption)
	if current == "" || current == formatJoinURL(seed) || option.File == dropIn || !hasOwnToken(s) {
		return nil
	}
	c := chain{renameIfExists(dropIn, dropIn+s.suffix)}
	if option.Origin == distro.OriginFlag {
		c = append(c, either(test("! -e", option.File+s.suffix), command("cp -p", option.File+s.suffix, option.File)), "systemctl daemon-reload")
	}
	step := s.newStep("point-back", msg.M("runbook.point-back"), c...)
	step.Note = msg.M("runbook.point-back.note", "url", current)
	return []runbook.Step{step}
}
