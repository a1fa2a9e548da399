package collect

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
)

// What the probe tells of how etcd is started, and of the files that have a say in it.

// fillElsewhere adds the settings that do not stand in the env file. It reports whether etcd is in a
// container, and whether its unit drives that as it would etcd itself.
func (o probeOutput) fillElsewhere(n *nodeops.NodeFacts) (contained, driven bool) {
	files := o.files()
	l, contained, known := o.launched(n, files)
	o.fillLaunched(n, l, files, contained, known)
	return contained, contained && known && nodeops.UnitControlsContainer(n, l)
}

// fillLaunched takes the settings from how etcd is started.
func (o probeOutput) fillLaunched(n *nodeops.NodeFacts, l etcdconf.Launch, files map[string][]byte, contained, known bool) {
	if contained && !known {
		n.Env.Values, n.Env.From = nil, nil
		n.Env.Error = "cannot parse the command that starts etcd in its container"
		return
	}
	s := etcdconf.NewInvocation(l)
	if name := s.FindConfigFile(); name != "" {
		o.fillConfigured(n, s, name)
		return
	}
	values, from, _ := s.ResolveSettings(nil) // only a configuration file can be wrong
	if text, sent := files[l.File]; sent && l.File != n.Env.Path {
		etcdconf.RecordSourceFile(&n.Env, l.File, text)
	} else if l.File == "" && len(values) > 0 { // one of that name was left, and etcd does not read it
		n.Env.Exists, n.Env.SHA256 = false, ""
	}
	if name := s.FindDynamicSetting(); name != "" && n.Env.Error == "" {
		n.Env.Error = name + " is only set when etcd starts"
	}
	if len(values)+len(s.File) == 0 {
		if !known && len(n.Service.Args) > 0 && n.Env.Error == "" {
			n.Env.Error = "cannot determine how " + nodeops.TruncateLine(n.Service.Args[0]) + " starts etcd"
		}
		return // nothing is known that could speak against the file
	}
	n.Env.Values = etcdconf.MaskEnv(s.File)
	if len(values) > 0 {
		maps.Copy(values, n.Env.Values)
		n.Env.Values, n.Env.From = etcdconf.MaskEnv(values), from
	}
}

// fillConfigured takes the settings from etcd's configuration file, beside which nothing else counts.
func (o probeOutput) fillConfigured(n *nodeops.NodeFacts, s etcdconf.Invocation, name string) {
	n.Env.Values = etcdconf.KeepPrefixed(n.Env.Values, "ETCDCTL_")
	if etcdconf.IsUnknown(name) {
		n.Env.Error = etcdconf.ConfigFileVariable + " is only set when etcd starts"
		return
	}
	n.Env.From = map[string]string{etcdconf.ConfigFileVariable: name}
	text, err := decode(o.find("env.config"))
	if err != nil {
		if asked, _, _ := strings.Cut(o.given, "\n"); asked == etcdconf.ConfigFileVariable+"="+name {
			n.Env.Error = remote.Clean(name) + " cannot be read"
		}
		return
	}
	etcdconf.RecordSourceFile(&n.Env, name, text)
	values, from, err := s.ResolveSettings(text)
	if err != nil {
		n.Env.Error = remote.Clean(err.Error())
		return
	}
	if len(values) > 0 {
		maps.Copy(values, n.Env.Values)
		n.Env.Values, n.Env.From = etcdconf.MaskEnv(values), from
	}
}

// files are those that the probe sent because they tell how etcd is started, by their paths.
func (o probeOutput) files() map[string][]byte {
	files := map[string][]byte{}
	add := func(name string, coded []byte) {
		if text, err := decode(coded); err == nil && name != "" {
			files[name] = text
		}
	}
	add(script.Answer(o.find("env"))["path"], o.find("env.text"))
	for i, p := range o.parts[:max(len(o.parts)-1, 0)] {
		if next := o.parts[i+1]; p.name == "file" && next.name == "file.text" {
			add(script.Answer(p.text)["path"], next.text)
		}
	}
	return files
}

// launched finds the command that starts etcd. Where none is found, known is false, and what is given
// back has only variables.
func (o probeOutput) launched(n *nodeops.NodeFacts, files map[string][]byte) (l etcdconf.Launch, contained, known bool) {
	l = o.unitGives(n, files)
	commands := [][]string{n.Service.Args}
	for _, before := range etcdconf.ParseExecCommands(o.find("unit"), "ExecStartPre") { // a container may be made there, and only watched then
		if len(before) > 0 && etcdconf.IsRuntime(before[0]) {
			commands = append(commands, before)
		}
	}
	for i, command := range commands {
		start := l
		start.Words = etcdconf.ExpandVariables(command, l.Vars)
		etcd, inside, ok := etcdconf.ResolveLaunch(start, files)
		contained = contained || inside
		if !ok {
			continue
		}
		if p, _, runs := o.runs(n.Root, inside); runs && slices.ContainsFunc(etcd.Words, etcdconf.IsUnknown) {
			etcd.Words = p.Argv
		}
		etcd.MonitorOnly = i > 0
		return etcd, contained, true
	}
	if etcd, inside, ok := o.others(files); ok && !n.Service.Installed() {
		return etcd, inside, true
	}
	if p, vars, ok := o.runs(n.Root, !n.Service.Installed()); ok {
		if vars == nil {
			vars = l.Vars
		}
		return etcdconf.Launch{Words: p.Argv, Vars: vars, File: l.File, FromFile: l.FromFile}, contained || p.Container, true
	}
	l.Words = nil
	return l, contained, false
}

// unitGives are the variables that the unit gives to what it starts. Of several env files later ones win,
// and all beat Environment=.
func (o probeOutput) unitGives(n *nodeops.NodeFacts, files map[string][]byte) etcdconf.Launch {
	l := etcdconf.Launch{Vars: map[string]string{}, Hostname: n.Host.Hostname}
	for _, word := range etcdconf.SplitQuoted(script.Answer(o.find("unit"))["Environment"]) {
		if name, value, ok := strings.Cut(word, "="); ok {
			l.Vars[name] = value
		}
	}
	var reads []string
	for line := range strings.Lines(string(o.find("env"))) {
		if name, ok := strings.CutPrefix(strings.TrimSuffix(line, "\n"), "reads="); ok {
			reads = append(reads, name)
		}
	}
	if !slices.Contains(reads, n.Env.Path) {
		// Nobody is seen to read it, and a unit that says etcd's settings itself does not.
		if says := slices.ContainsFunc(slices.Collect(maps.Keys(l.Vars)), etcdconf.IsSetting) || slices.ContainsFunc(n.Service.Args, etcdconf.IsFlag); !says {
			reads = append(reads, n.Env.Path)
		}
	}
	for _, name := range reads {
		values, err := etcdconf.ParseEnv(files[name])
		if err != nil {
			continue // systemd takes nothing of it
		}
		maps.Copy(l.Vars, values)
		if name == n.Env.Path {
			l.File, l.FromFile = name, values
		}
	}
	return l
}

// others are the ways without a unit of etcd's own: a pod, or a container that somebody has made.
func (o probeOutput) others(files map[string][]byte) (l etcdconf.Launch, contained, ok bool) {
	said := script.Answer(o.find("env"))
	if manifest, sent := files[said["manifest"]]; sent {
		if l, ok = etcdconf.ParsePodLaunch(manifest); ok {
			l, _, ok = etcdconf.ResolveLaunch(l, files)
		}
		return l, true, ok
	}
	text, err := decode(o.find("container"))
	if err != nil {
		return l, false, false
	}
	var found []struct {
		Path   string
		Args   []string
		Config struct{ Env []string }
	}
	if json.Unmarshal(text, &found) != nil || len(found) != 1 {
		return l, false, false
	}
	l = etcdconf.Launch{Words: append([]string{found[0].Path}, found[0].Args...), Vars: map[string]string{}}
	for _, e := range found[0].Config.Env {
		if name, value, ok := strings.Cut(e, "="); ok {
			l.Vars[name] = value
		}
	}
	l, _, ok = etcdconf.ResolveLaunch(l, nil)
	return l, true, ok
}

// runs is the etcd that runs on the node, with its variables where they were asked for. Beside the one
// of Kubernetes itself there may be another one for its events.
func (o probeOutput) runs(root string, inContainers bool) (found nodeops.ProcessFacts, vars map[string]string, ok bool) {
	all := map[int]map[string]string{}
	pid := 0
	for line := range strings.Lines(string(o.find("running.env"))) {
		key, value, _ := strings.Cut(strings.TrimSuffix(line, "\n"), "=")
		name, value, isVariable := strings.Cut(value, "=")
		switch {
		case key == "process":
			_, _ = fmt.Sscan(name, &pid)
			all[pid] = map[string]string{}
		case key == "env" && isVariable && all[pid] != nil:
			all[pid][name] = value
		}
	}
	var running []nodeops.ProcessFacts
	for _, p := range ownProcesses(parseProcesses(o.find("running")), root) {
		events := strings.Contains(all[p.PID]["ETCD_NAME"]+strings.Join(p.Argv, " "), "events")
		if (inContainers || !p.Container) && !events && etcdconf.TrimToEtcdCommand(p.Argv) != nil {
			running = append(running, p)
		}
	}
	if len(running) != 1 {
		return found, nil, false
	}
	return running[0], all[running[0].PID], true
}
