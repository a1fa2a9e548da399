package etcdconf

import (
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
)

// ErrManifest marks a manifest that does not define etcd.
var ErrManifest = errors.New("not an etcd manifest")

// ParseManifest returns the flags and the environment of etcd in a static pod's manifest, keyed by variable name.
func ParseManifest(text []byte) (map[string]string, error) {
	var pod struct {
		Spec struct {
			Containers []struct {
				Name          string
				Command, Args []string
				Env           []struct{ Name, Value string }
			}
		}
	}
	if err := yaml.Unmarshal(text, &pod); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrManifest, err)
	}
	for _, c := range pod.Spec.Containers {
		if c.Name != "etcd" {
			continue
		}
		values := map[string]string{}
		for _, e := range c.Env {
			values[e.Name] = e.Value
		}
		for _, f := range parsePodFlags(append(c.Command, c.Args...)) {
			values[FlagToVariable(f.name)] = f.value
		}
		return values, nil
	}
	return nil, fmt.Errorf("%w: it has no container named etcd", ErrManifest)
}

// podFlag is a flag in a container's command or args.
type podFlag struct {
	name, value string
	split       bool // the value is the next list item
}

// parsePodFlags reads --flag=value, --flag followed by its value, and --flag alone, which is "true".
func parsePodFlags(words []string) (flags []podFlag) {
	for i, word := range words {
		name, value, joined := strings.Cut(strings.TrimPrefix(word, "--"), "=")
		switch {
		case !IsFlag(word) || name == "" || strings.Contains(name, " "):
		case joined:
			flags = append(flags, podFlag{name: name, value: value})
		case i+1 < len(words) && !strings.HasPrefix(words[i+1], "-"):
			flags = append(flags, podFlag{name: name, value: words[i+1], split: true})
		default:
			flags = append(flags, podFlag{name: name, value: "true"})
		}
	}
	return flags
}

// explainSplitFlag names the first two-item flag that a repair depends on, or returns "". pod.sh reads and edits only
// --flag=value: it would miss such a path, and the old value would override the one that it writes.
func explainSplitFlag(words []string) string {
	for _, f := range parsePodFlags(words) {
		edited := f.name == "name" || strings.HasPrefix(f.name, "initial-cluster") || strings.HasSuffix(f.name, "-urls")
		if f.split && (edited || slices.Contains(probed, FlagToVariable(f.name))) {
			return remote.OneLine(fmt.Sprintf("--%s and its value are two list items: write them as one, --%[1]s=VALUE", f.name))
		}
	}
	return ""
}

// DataVolume is the hostPath volume for etcd's data in a static pod.
type DataVolume struct {
	// DataDir is --data-dir as the manifest has it: a path in the container.
	DataDir   string `json:"data_dir"`
	MountPath string `json:"mount_path,omitempty"`
	HostPath  string `json:"host_path,omitempty"`
	// Unmounted means that no volume holds DataDir, so etcd writes into its container and loses that at a restart.
	Unmounted bool `json:"unmounted,omitempty"`
}

// kubeadmDataVolume is the name that kubeadm gives the volume.
const kubeadmDataVolume = "etcd-data"

// ReadStaticPod returns the settings in a static pod's manifest, with the directories translated to node paths.
func ReadStaticPod(e *EnvFacts, manifest []byte) (map[string]string, error) {
	values, err := ParseManifest(manifest)
	pod, ok := ParsePodLaunch(manifest)
	if why := explainSplitFlag(pod.Words); why != "" {
		e.Error = why
	}
	dir := values["ETCD_DATA_DIR"]
	if err != nil || !ok || len(pod.mounts) == 0 || script.CheckPath(dir) != nil {
		return values, err
	}
	volume, isMounted := pod.findMount(dir)
	for _, m := range pod.mounts {
		if !isMounted && m.name == kubeadmDataVolume {
			volume = m
		}
	}
	e.Volume = DataVolume{DataDir: dir, Unmounted: !isMounted}
	if script.CheckPath(volume.inside) == nil && script.CheckPath(volume.outside) == nil {
		e.Volume.MountPath, e.Volume.HostPath = volume.inside, volume.outside
	}
	for _, name := range []string{"ETCD_DATA_DIR", "ETCD_WAL_DIR"} {
		if m, ok := pod.findMount(values[name]); ok && m.outside != m.inside {
			values[name] = m.outside + strings.TrimPrefix(values[name], m.inside)
		}
	}
	return values, nil
}

// findMount returns the deepest mount that holds a path of the container.
func (l Launch) findMount(p string) (deepest mount, ok bool) {
	p = path.Clean(p)
	for _, m := range l.mounts {
		if (p == m.inside || strings.HasPrefix(p, strings.TrimSuffix(m.inside, "/")+"/")) && len(m.inside) > len(deepest.inside) {
			deepest, ok = m, true
		}
	}
	return deepest, ok
}

// ReadOpenShiftPod returns the settings, with node paths, from an OpenShift manifest, in which a script starts etcd.
func ReadOpenShiftPod(e *EnvFacts, manifest []byte) (map[string]string, error) {
	pod, ok := ParsePodLaunch(manifest)
	if !ok {
		return nil, fmt.Errorf("%w: it has no container named etcd", ErrManifest)
	}
	etcd, _, ok := ResolveLaunch(pod, nil)
	if !ok && len(pod.Words) > 0 {
		etcd, ok = readShell(extractStartScript(pod.Words[len(pod.Words)-1]), nil, pod, nil)
	}
	if !ok {
		return nil, fmt.Errorf("%w: cannot parse the script that starts etcd", ErrManifest)
	}
	values, _, err := NewInvocation(etcd).ResolveSettings(nil)
	for name, value := range values {
		if path.IsAbs(value) {
			values[name] = pod.resolveNodePath(value)
		}
	}
	var masters []string
	for _, name := range slices.Sorted(maps.Keys(pod.Vars)) {
		if node, ok := strings.CutSuffix(name, "_ETCD_URL_HOST"); ok {
			masters = append(masters, pod.Vars[node+"_ETCD_NAME"]+"=https://"+pod.Vars[name]+":2380")
		}
	}
	e.Mapped, e.Masters = true, remote.Clean(strings.Join(masters, ","))
	return values, err
}

// extractStartScript reduces one of the operator's scripts to the exports and the exec that configure etcd. The rest
// differs between releases, and must not make a member's config unreadable in the middle of a restore.
func extractStartScript(text string) string {
	before, command, _ := strings.Cut(text, "\nexec ")
	var kept strings.Builder
	for line := range strings.Lines(before) {
		if strings.HasPrefix(line, "export ") {
			kept.WriteString(line)
		}
	}
	return kept.String() + "\nexec " + command
}

// ParsePodLaunch returns the command of the etcd container in a pod's manifest, which may be a shell.
func ParsePodLaunch(manifest []byte) (Launch, bool) {
	var pod struct {
		Spec struct {
			Containers []struct {
				Name          string
				Command, Args []string
				Env           []struct{ Name, Value string }
				Mounts        []struct {
					Name string
					Path string `yaml:"mountPath"`
				} `yaml:"volumeMounts"`
			}
			Volumes []struct {
				Name string
				Host struct{ Path string } `yaml:"hostPath"`
			}
		}
	}
	if yaml.Unmarshal(manifest, &pod) != nil {
		return Launch{}, false
	}
	for _, c := range pod.Spec.Containers {
		if c.Name != "etcd" {
			continue
		}
		l := Launch{Words: append(c.Command, c.Args...), Vars: map[string]string{}}
		for _, e := range c.Env {
			l.Vars[e.Name] = e.Value
		}
		for _, m := range c.Mounts {
			for _, v := range pod.Spec.Volumes {
				if v.Name == m.Name && v.Host.Path != "" {
					l.mounts = append(l.mounts, mount{name: m.Name, outside: path.Clean(v.Host.Path), inside: path.Clean(m.Path)})
				}
			}
		}
		return l, true
	}
	return Launch{}, false
}
