package member

import (
	"context"
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/collect"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/stepkit"
)

// setUp gives a machine everything that etcd needs there, as a healthy member has it, and
// proves that it could start.
func (sb joinSteps) setUp(node string, like nodeops.NodeFacts) []engine.Step {
	var steps []engine.Step
	if user := like.Service.User; user != "" && user != "root" {
		steps = append(steps, sb.makeUser(node, user))
	}
	dir := stepkit.Data(sb).MakeDir(node)
	dir.Title, dir.Why = msg.M("step.data-dir.title", "path", sb.In.Node(node).Data.Path), msg.M("step.data-dir.why", "like", like.Node)
	steps = append(steps, sb.programs(node, like), sb.unitAndAuthority(node, like), sb.ownSettings(node, like), dir)
	return append(append(steps, sb.certificates(node, like)...), sb.canStart(node))
}

// canStart proves on fresh facts that etcd could start on the machine: nobody is at its ports or
// in its directory, and its settings and certificates are right. What follows changes the
// cluster.
func (sb joinSteps) canStart(node string) engine.Step {
	s := stepkit.Service(sb).VerifyStopped(node)
	free, lacks := s.Commands[0].Command, sb.Host(node).Installer().UnitLacks()
	s.Commands = append(s.Commands, sb.On(node, lacks, nil))
	s.ID = planning.StepID("ready", node)
	s.Title, s.Why, s.IfItFails = msg.M("step.ready.title", "node", node), msg.M("step.ready.why"), msg.M("step.set-up.fail")
	s.Do = func(ctx context.Context, x *engine.Exec) error {
		if _, err := x.Run(ctx, node, free); err != nil {
			return err
		}
		r, err := x.Try(ctx, node, lacks)
		if err == nil && r.Exit == script.Differs {
			err = msg.Error{Msg: msg.M("join.unit-lacks", "node", node, "files", strings.Fields(string(r.Stdout)))}
		}
		if err == nil {
			err = r.Check(node, lacks)
		}
		if err != nil {
			return err
		}
		if err := x.Refresh(ctx); err != nil {
			return err
		}
		f, v := sb.Live.Latest()
		nodes := []string{node}
		for _, r := range []guard.Rule{sb.In.RequireIdentity(nodes), guard.RequireEnvEffective(nodes), guard.RequireValidCerts(nodes)} {
			if said := r.Evaluate(f, v); said.Status == engine.Block {
				return msg.Error{Msg: said.Reason}
			}
		}
		return nil
	}
	return s
}

// certificates makes those that the machine needs: as the other member's, for its own names.
func (sb joinSteps) certificates(node string, like nodeops.NodeFacts) []engine.Step {
	will, env := sb.In.Node(node), sb.In.Node(node).Env
	words := map[string]string{
		like.Node: node, like.Host.Hostname: will.Host.Hostname, like.Env.Name(): env.Name(), like.Address: will.Address,
	}
	for _, pair := range etcdops.HostsInPlace(like.Env, env) {
		words[pair[0]] = pair[1]
	}
	authorities := authorityFiles(like.Env, env)
	owner := nodeops.Owner{User: will.Data.Owner, Group: will.Data.Group}
	var steps []engine.Step
	var made []string
	for _, c := range []struct {
		use string
		own etcdconf.CertPaths
	}{{"server", env.ServerCert()}, {"peer", env.PeerCert()}, {"client", env.ClientCert()}} {
		s, known := sb.Host(like.Node).Certs().Of(c.use)
		if !known || slices.Contains(made, c.own.Cert) {
			continue // one file may serve several purposes
		}
		made = append(made, c.own.Cert)
		s = s.Renamed(words)
		at := slices.IndexFunc(authorities, func(pair [2]string) bool { return pair[0] == s.CA })
		if at >= 0 {
			s.CA = authorities[at][1]
		}
		s.Path, s.Key, s.Owner, s.KeyOwner = c.own.Cert, c.own.Key, owner, owner
		s.Owner.Mode, s.KeyOwner.Mode = "0644", "0600"
		step := sb.signedByHand(node, s)
		if signer, a, ok := sb.In.Facts.AuthorityFor(like.Node, c.use); ok {
			step = stepkit.Certs(sb).Issue(node, s, signer, a)
			step.Title = msg.M("step.first-cert.title", "path", s.Path, "node", node)
			step.Why, step.IfItFails = msg.M("step.first-cert.why"), msg.M("step.set-up.fail")
		}
		step.Guards = nil // the machine is none of the cluster's yet
		steps = append(steps, step)
	}
	return steps
}

// signedByHand is a certificate whose authority keeps its private key elsewhere: the machine
// makes the request, and the run goes on when the answer lies in its place.
func (sb joinSteps) signedByHand(node string, s nodeops.CertSpec) engine.Step {
	h := sb.Host(node)
	request, err := h.Certs().Request(s, sb.In.Request.Tag)
	step := stepkit.Certs(sb).NewStep("new-cert", node, s)
	step.Commands = []engine.NodeCommand{sb.On(node, request, err)}
	step.Do = func(ctx context.Context, x *engine.Exec) error {
		if _, err := x.Run(ctx, node, request); err != nil {
			return err
		}
		file := path.Join(h.Certs().Dir(sb.In.Request.Tag), s.RequestFile())
		return msg.Error{Msg: msg.M("join.cert.missing", "node", node, "path", s.Path, "request", file)}
	}
	return step
}

func (sb joinSteps) makeUser(node, user string) engine.Step {
	h := sb.Host(node)
	add, err := h.Installer().MakeUser(user)
	has := h.Installer().HasUser(user)
	return engine.Step{
		ID: planning.StepID("user", node), Node: node, Effect: remote.Change,
		Title: msg.M("step.user.title", "user", user, "node", node), Why: msg.M("step.user.why"), IfItFails: msg.M("step.set-up.fail"),
		Commands: []engine.NodeCommand{sb.On(node, add, err)},
		Checks:   []engine.NodeCommand{sb.On(node, has, nil)},
		Probe: func(ctx context.Context, x *engine.Exec) (engine.Probed, error) {
			r, err := x.Try(ctx, node, has)
			return stepkit.DoneIf(r.Exit == 0, err)
		},
	}
}

// brought is a file that a machine gets from another one.
type brought struct {
	name     string // begins the names of its slots
	from, to string // what the other one calls it, and where it is put
	// sums tells its size and sha256, read writes it; install takes it in.
	sums, read, install remote.Command
}

// slots are the places for size and sha256 of the file.
func (b brought) slots() (size, sum string) { return b.name + "-size", b.name + "-sha256" }

// file is one that is taken over as it is.
func (sb joinSteps) file(name string, like nodeops.NodeFacts, from, node, to, mode string) brought {
	b := brought{name: name, from: from, to: to}
	other, h := sb.Host(like.Node), sb.Host(node)
	var err, readErr, installErr error
	b.sums, err = other.FileSHA256(from)
	b.read, readErr = other.CatFile(from)
	size, sum := b.slots()
	b.install, installErr = h.Installer().File(to, "@{"+size+"}", "@{"+sum+"}", nodeops.Owner{Mode: mode}, sb.In.Request.Tag)
	for _, e := range []error{err, readErr, installErr} {
		sb.Fail(e)
	}
	b.sums.Quiet = true
	return b
}

// bring makes sure that a machine has files of another one, whole. What is there already is not
// sent again; what is there with other content is kept beside it.
func (sb joinSteps) bring(id planning.StepKind, node, like string, files []brought) engine.Step {
	paths := make([]string, len(files))
	for i, b := range files {
		paths[i] = b.to
	}
	there, err := sb.Host(node).FileSHA256(paths...)
	there.Quiet = true
	s := engine.Step{
		ID: planning.StepID(id, node), Node: node, Effect: remote.Change,
		Title: msg.M("step."+string(id)+".title", "node", node), Why: msg.M("step."+string(id)+".why", "like", like), IfItFails: msg.M("step.set-up.fail"),
		Checks: []engine.NodeCommand{sb.On(node, there, err)},
	}
	for _, b := range files {
		s.Commands = append(s.Commands, sb.On(like, b.read, nil), sb.On(node, b.install, nil))
		s.Checks = append(s.Checks, sb.On(like, b.sums, nil))
	}
	// missing are the files that the machine does not have as the other one has them.
	missing := func(ctx context.Context, x *engine.Exec) ([]brought, error) {
		have, err := sumsBy(ctx, x, node, there)
		if err != nil {
			return nil, err
		}
		var left []brought
		for _, b := range files {
			if err := measure(ctx, x, like, b); err != nil {
				return nil, err
			}
			_, sum := b.slots()
			if want, _ := x.Value(sum); have[b.to].SHA256 != want {
				left = append(left, b)
			}
		}
		return left, nil
	}
	s.Probe = func(ctx context.Context, x *engine.Exec) (engine.Probed, error) {
		left, err := missing(ctx, x)
		return stepkit.DoneIf(len(left) == 0, err)
	}
	s.Do = func(ctx context.Context, x *engine.Exec) error {
		left, err := missing(ctx, x)
		if err != nil {
			return err
		}
		for _, b := range left {
			if err := send(ctx, x, like, node, b); err != nil {
				return err
			}
		}
		return nil
	}
	return s
}

// measure fills the slots of a file with what it is on the other machine, once a run: whatever
// arrives is compared with them.
func measure(ctx context.Context, x *engine.Exec, like string, b brought) error {
	size, sum := b.slots()
	if _, known := x.Value(sum); known {
		return nil
	}
	sums, err := sumsBy(ctx, x, like, b.sums)
	if err != nil {
		return err
	}
	found, ok := sums[b.from]
	if !ok {
		return msg.Error{Msg: msg.M("join.no-file", "node", like, "path", b.from)}
	}
	return stepkit.SetAll(x, map[string]string{size: strconv.FormatInt(found.SizeBytes, 10), sum: found.SHA256})
}

func send(ctx context.Context, x *engine.Exec, like, node string, b brought) error {
	size, _ := b.slots()
	text, _ := x.Value(size)
	n, err := strconv.ParseInt(text, 10, 64)
	if err != nil {
		return fmt.Errorf("the size of %s: %w", b.from, err)
	}
	return x.Copy(ctx, like, b.read, node, b.install, n)
}

func sumsBy(ctx context.Context, x *engine.Exec, node string, sums remote.Command) (map[string]nodeops.Sum, error) {
	return stepkit.RunAndParse(ctx, x, node, sums, nodeops.ParseSums, "reading the checksums of")
}

// programs brings etcd and its tools, and proves that they run there.
func (sb joinSteps) programs(node string, like nodeops.NodeFacts) engine.Step {
	own, v := sb.In.Node(node).Versions, like.Versions
	var files []brought
	var names []string
	for _, tool := range []struct{ name, from, to string }{
		{"etcd", v.EtcdPath, own.EtcdPath}, {"etcdctl", v.EtcdctlPath, own.EtcdctlPath}, {"etcdutl", v.EtcdutlPath, own.EtcdutlPath},
	} {
		if tool.from != "" {
			files, names = append(files, sb.file(tool.name, like, tool.from, node, tool.to, "0755")), append(names, tool.name)
		}
	}
	s := sb.bring("programs", node, like.Node, files)
	h, there := sb.Host(node), s.Probe
	want := map[string]string{"etcd": v.Etcd, "etcdctl": v.Etcdctl, "etcdutl": v.Etcdutl}
	for _, name := range names {
		s.Checks = append(s.Checks, sb.On(node, h.Installer().ToolVersion(name), nil))
	}
	s.Verify = func(ctx context.Context, x *engine.Exec) error {
		switch p, err := there(ctx, x); {
		case err != nil:
			return err
		case p != engine.Done:
			return msg.Error{Msg: msg.M("join.not-whole", "node", node)}
		}
		for _, name := range names {
			r, err := x.Run(ctx, node, h.Installer().ToolVersion(name))
			if err != nil {
				return err
			}
			if got, err := collect.ReadToolVersion(r.Stdout); err != nil || want[name] != "" && got != want[name] {
				return msg.Error{Msg: msg.M("join.version", "node", node, "tool", name, "got", got, "want", want[name])}
			}
		}
		return nil
	}
	return s
}

// unitAndAuthority brings the unit, and the certificates of those who sign for the members.
func (sb joinSteps) unitAndAuthority(node string, like nodeops.NodeFacts) engine.Step {
	h, other := sb.Host(node), sb.Host(like.Node)
	unit := brought{name: "unit", from: other.Unit(), to: h.Installer().UnitFile(), sums: other.Installer().UnitSums(h), read: other.Installer().UnitText(h)}
	size, sum := unit.slots()
	install, err := h.Installer().File(unit.to, "@{"+size+"}", "@{"+sum+"}", nodeops.Owner{Mode: "0644"}, sb.In.Request.Tag)
	sb.Fail(err)
	unit.install = install
	files := []brought{unit}
	for _, pair := range authorityFiles(like.Env, sb.In.Node(node).Env) {
		files = append(files, sb.file("ca"+strconv.Itoa(len(files)), like, pair[0], node, pair[1], "0644"))
	}
	s := sb.bring("unit-file", node, like.Node, files)
	reload, show := h.Installer().ReloadUnits(), stepkit.Quiet(h.Service().Show())
	s.Commands = append(s.Commands, sb.On(node, reload, nil))
	s.Checks = append(s.Checks, sb.On(node, show, nil))
	laid, lay := s.Probe, s.Do
	s.Probe = func(ctx context.Context, x *engine.Exec) (engine.Probed, error) {
		if p, err := laid(ctx, x); err != nil || p != engine.Done {
			return p, err
		}
		now, err := stepkit.Service(sb).ReadState(ctx, x, node, show)
		return stepkit.DoneIf(now.Installed(), err)
	}
	s.Do = func(ctx context.Context, x *engine.Exec) error {
		if err := lay(ctx, x); err != nil {
			return err
		}
		_, err := x.Run(ctx, node, reload)
		return err
	}
	return s
}

// authorityFiles are the files of authorities that the settings name, each with its place on the
// new machine.
func authorityFiles(from, to etcdconf.EnvFacts) [][2]string {
	var files [][2]string
	for _, pair := range [][2]string{
		{from.Values["ETCD_TRUSTED_CA_FILE"], to.Values["ETCD_TRUSTED_CA_FILE"]},
		{from.PeerCert().CA, to.PeerCert().CA}, {from.ClientCert().CA, to.ClientCert().CA},
	} {
		if pair[0] != "" && !slices.Contains(files, pair) {
			files = append(files, pair)
		}
	}
	return files
}

// ownSettings brings the env file, in which the machine's own names, addresses and paths take the
// place of the other's before it gets its name.
func (sb joinSteps) ownSettings(node string, like nodeops.NodeFacts) engine.Step {
	h := sb.Host(node)
	changes := sb.In.Node(node).Env.Changes(like.Env)
	b := sb.file("settings", like, like.Env.Path, node, h.Settings().File(), "0640")
	size, sum := b.slots()
	install, err := h.Installer().OwnSettings("@{"+size+"}", "@{"+sum+"}", nodeops.Owner{Mode: "0640"}, sb.In.Request.Tag, changes)
	b.install = install
	check, checkErr := h.Settings().Check(changes)
	return engine.Step{
		ID: planning.StepID("settings", node), Node: node, Effect: remote.Change,
		Title: msg.M("step.settings.title", "path", h.Settings().File()), Why: msg.M("step.settings.why", "like", like.Node), IfItFails: msg.M("step.set-up.fail"),
		Commands: []engine.NodeCommand{sb.On(like.Node, b.read, nil), sb.On(node, install, err)},
		Checks:   []engine.NodeCommand{sb.On(like.Node, b.sums, nil), sb.On(node, check, checkErr)},
		Probe: func(ctx context.Context, x *engine.Exec) (engine.Probed, error) {
			r, err := x.Try(ctx, node, check)
			if err == nil && r.Exit != 0 && r.Exit != script.Differs && r.Exit != script.Refused {
				err = r.Check(node, check)
			}
			return stepkit.DoneIf(r.Exit == 0, err)
		},
		Do: func(ctx context.Context, x *engine.Exec) error {
			if err := measure(ctx, x, like.Node, b); err != nil {
				return err
			}
			return send(ctx, x, like.Node, node, b)
		},
	}
}
