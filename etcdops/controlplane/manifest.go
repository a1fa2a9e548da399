package controlplane

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	core "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"github.com/novatui/novatui/internal/lists"
	"github.com/novatui/novatui/internal/text/textfile"
)

// Manifest is a file in the kubelet's manifest directory.
type Manifest struct {
	Path string `json:"path"`
	// Pod is the NAMESPACE/NAME that it defines.
	Pod   string `json:"pod,omitempty"`
	Flags []Flag `json:"flags,omitempty"`
	// Image, Mounts and Probes are those of its first container.
	Image  string      `json:"image,omitempty"`
	Mounts []Mount     `json:"mounts,omitempty"`
	Probes []HTTPProbe `json:"probes,omitempty"`
	// Error says why the kubelet cannot run it, and Line where, if that is known.
	Error string `json:"error,omitempty"`
	Line  int    `json:"line,omitempty"`
	// Indent is the number of spaces before that line with which the manifest is valid; 0 if none is known.
	Indent int `json:"indent,omitempty"`
}

// Flag is a command-line flag in a manifest. Its value is kept only if it is known not to be a secret.
type Flag struct {
	Name  string `json:"name"`
	Value string `json:"value,omitempty"`
	Line  int    `json:"line,omitempty"`
}

// Mount is a volume in a container. HostPath is empty for other kinds of volume.
type Mount struct {
	Path     string `json:"path"`
	HostPath string `json:"host_path,omitempty"`
}

// HTTPProbe is where the kubelet checks a container. Without a host that is at the node's address.
type HTTPProbe struct {
	// Name is its key in the manifest, such as livenessProbe.
	Name string `json:"name"`
	Host string `json:"host,omitempty"`
	Port int    `json:"port"`
	// HasHeaders says that it may log in.
	HasHeaders bool `json:"has_headers,omitempty"`
}

// Flag returns the flag of that name, without dashes. Of a repeated flag the last one counts.
func (m Manifest) Flag(name string) (Flag, bool) {
	for _, f := range slices.Backward(m.Flags) {
		if f.Name == name {
			return f, true
		}
	}
	return Flag{}, false
}

// Value returns the value of a flag; empty if it is not set.
func (m Manifest) Value(name string) string {
	f, _ := m.Flag(name)
	return f.Value
}

// NamedAfter reports whether the file has the name that kubeadm or OpenShift gives a component's manifest.
func (m Manifest) NamedAfter(component string) bool {
	base := path.Base(m.Path)
	return base == component+".yaml" || base == component+"-pod.yaml"
}

const maxFlags = 200

var (
	errorLine = regexp.MustCompile(`\bline (\d+): `)
	flagLine  = regexp.MustCompile(`^([ \t]*)- +["']?--([\w.-]+)`)
	// quoted matches the pieces of the file that YAML errors quote.
	quoted = regexp.MustCompile("`[^`]*`")
)

// ParseManifest reads a manifest as the kubelet does.
func ParseManifest(file string, content []byte) Manifest {
	m := Manifest{Path: file}
	content = textfile.Decode(content)
	lines := strings.Split(string(content), "\n")
	pod, problem := decodePod(content)
	if problem != "" {
		if found := errorLine.FindStringSubmatch(problem); found != nil {
			m.Line, _ = strconv.Atoi(found[1])
		}
		m.Error = clip(quoted.ReplaceAllString(problem, "…"))
		if line, indent := findMisindented(lines); line > 0 {
			m.Line, m.Indent = line, indent
		}
		return m
	}
	m.Pod = clip(cmp.Or(pod.Namespace, "default") + "/" + pod.Name)
	c := pod.Spec.Containers[0]
	m.Flags, m.Image, m.Mounts, m.Probes = readFlags(c, lines), clip(c.Image), readMounts(c, pod.Spec.Volumes), readProbes(c)
	return m
}

// describeContainer returns the image and the flags of a container that no file defines; nil if it has no flags.
func describeContainer(c core.Container) *Manifest {
	if flags := readFlags(c, nil); len(flags) > 0 {
		return &Manifest{Flags: flags, Image: clip(c.Image)}
	}
	return nil
}

func readMounts(c core.Container, volumes []core.Volume) []Mount {
	var mounts []Mount
	for _, in := range c.VolumeMounts[:min(len(c.VolumeMounts), maxFlags)] {
		mount := Mount{Path: clip(path.Clean(in.MountPath))}
		if v, _ := lists.Find(volumes, func(v core.Volume) bool { return v.Name == in.Name }); v.HostPath != nil && in.SubPathExpr == "" {
			mount.HostPath = clip(path.Join(v.HostPath.Path, in.SubPath))
		}
		mounts = append(mounts, mount)
	}
	return mounts
}

func readProbes(c core.Container) []HTTPProbe {
	var probes []HTTPProbe
	add := func(name string, probe *core.Probe) {
		if probe == nil || probe.HTTPGet == nil {
			return
		}
		port := probe.HTTPGet.Port.IntValue()
		if named, ok := lists.Find(c.Ports, func(p core.ContainerPort) bool { return p.Name != "" && p.Name == probe.HTTPGet.Port.StrVal }); ok {
			port = int(named.ContainerPort)
		}
		if port > 0 {
			probes = append(probes, HTTPProbe{Name: name, Host: clip(probe.HTTPGet.Host), Port: port, HasHeaders: len(probe.HTTPGet.HTTPHeaders) > 0})
		}
	}
	add("startupProbe", c.StartupProbe)
	add("livenessProbe", c.LivenessProbe)
	add("readinessProbe", c.ReadinessProbe)
	return probes
}

// decodePod returns the pod, or what is wrong with it.
func decodePod(content []byte) (pod core.Pod, problem string) {
	if err := yaml.Unmarshal(content, &pod); err != nil {
		return pod, strings.TrimPrefix(err.Error(), "error converting YAML to JSON: ")
	}
	switch {
	case pod.Kind != "Pod" || pod.APIVersion != "v1":
		return pod, "not a Pod: apiVersion must be v1 and kind must be Pod"
	case pod.Name == "":
		return pod, "metadata.name: Required value"
	case len(pod.Spec.Containers) == 0:
		return pod, "spec.containers: Required value"
	}
	// A list item that is indented too far continues the one before it, which is valid YAML.
	if slices.ContainsFunc(pod.Spec.Containers[0].Command, func(word string) bool {
		return (strings.HasPrefix(word, "--") || strings.HasPrefix(word, "kube-")) && strings.Contains(word, " - --")
	}) {
		return pod, "two command items are parsed as one"
	}
	return pod, ""
}

func readFlags(c core.Container, lines []string) []Flag {
	linesOf := map[string][]int{}
	for i, line := range lines {
		if found := flagLine.FindStringSubmatch(line); found != nil {
			linesOf[found[2]] = append(linesOf[found[2]], i+1)
		}
	}
	var flags []Flag
	for _, word := range slices.Concat(c.Command, c.Args) {
		rest, isFlag := strings.CutPrefix(word, "--")
		name, value, _ := strings.Cut(rest, "=")
		name, _, _ = strings.Cut(name, " ")
		if !isFlag || len(flags) == maxFlags {
			continue
		}
		if !MayShow(name, value) {
			value = ""
		}
		flag := Flag{Name: clip(name), Value: clip(value)}
		if at := linesOf[name]; len(at) > 0 {
			flag.Line, linesOf[name] = at[0], at[1:]
		}
		flags = append(flags, flag)
	}
	return flags
}

// findMisindented returns the one flag that is not indented like the others, if aligning it makes the manifest valid.
func findMisindented(lines []string) (line, indent int) {
	byIndent := map[string][]int{}
	for i, text := range lines {
		if found := flagLine.FindStringSubmatch(text); found != nil {
			byIndent[found[1]] = append(byIndent[found[1]], i)
		}
	}
	var usual string
	odd := -1
	for prefix, at := range byIndent {
		if len(at) == 1 {
			odd = at[0]
		} else {
			usual = prefix
		}
	}
	if len(byIndent) != 2 || odd < 0 || usual == "" || strings.Contains(usual, "\t") {
		return 0, 0
	}
	aligned := slices.Clone(lines)
	aligned[odd] = usual + strings.TrimLeft(lines[odd], " \t")
	if _, problem := decodePod([]byte(strings.Join(aligned, "\n"))); problem != "" {
		return 0, 0
	}
	return odd + 1, len(usual)
}
