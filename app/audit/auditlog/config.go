package auditlog

import (
	"cmp"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	core "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/text/textfile"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
)

// State says whether a node's audit log was searched, or why not.
type State string

// The states of a node.
const (
	Searched    State = "searched"
	Incomplete  State = "incomplete"
	Off         State = "off"
	NotInFile   State = "not-in-file" // the events go to stdout, to a webhook, or to a file inside the container
	NoFiles     State = "no-files"
	NoAPIServer State = "no-api-server"
	Unreachable State = "unreachable"
	Unreadable  State = "unreadable"
)

// config is where a node keeps its audit log and policy. The paths are the node's, not the container's.
type config struct {
	state       State
	log, policy string
}

const configTimeout = 30 * time.Second

// readConfig calls probe, which is slow, only if no running API server shows where the files are.
func readConfig(ctx context.Context, conn remote.Conn, probe func() nodeops.NodeFacts) (config, error) {
	answer, err := readFlagSources(ctx, conn, "")
	if err != nil {
		return config{}, err
	}
	c, err := parseConfig(answer, conn.Node())
	if answer["origin"] == "" || c.state == NoAPIServer {
		if n := probe(); n.Distro.HasAPIServer() {
			return readDistroConfig(ctx, conn, n)
		}
	}
	return c, err
}

func readFlagSources(ctx context.Context, conn remote.Conn, manifest string) (map[string]string, error) {
	command := script.Command("audit-config.sh", remote.Read, configTimeout, msg.M("who.command.config"), conn.Node().Root, manifest)
	result, err := conn.Run(ctx, command, remote.Streams{})
	if err != nil {
		return nil, fmt.Errorf("reading the API server's flags: %w", err)
	}
	answer := script.Answer(result.Stdout)
	if answer["end"] == "" {
		return nil, fmt.Errorf("reading the API server's flags: exit status %d: %s", result.Exit, cleanText(string(result.Stderr)))
	}
	return answer, nil
}

// readDistroConfig reads RKE2's manifest, which its killall script removes, or else the settings of K3s, RKE2 or k0s.
func readDistroConfig(ctx context.Context, conn remote.Conn, n nodeops.NodeFacts) (config, error) {
	layout := n.Platform.Traits().Distro
	if dir := n.Distro.Path(layout.ManifestDir); dir != "" {
		answer, err := readFlagSources(ctx, conn, path.Join(dir, "kube-apiserver.yaml"))
		if err != nil {
			return config{}, err
		}
		if answer["manifest"] != "" {
			return parseConfig(answer, conn.Node())
		}
	}
	c, err := locateFiles(parseFlags(layout.ListAuditFlags(n.Distro)), func(p string) string { return layout.LocateAPIServerFile(n.Distro, p) })
	if c.state != Searched && len(n.Distro.Unreadable) > 0 {
		return config{}, fmt.Errorf("%s could not be read or parsed", n.Distro.Unreadable[0])
	}
	return c, err
}

// parseConfig prefers the flags of the running process to those of a manifest or unit.
func parseConfig(answer map[string]string, node remote.Node) (config, error) {
	switch {
	case answer["openshift"] != "": // the flags are in a config file of the operator, which always uses this path
		return config{state: Searched, log: node.Path("/var/log/kube-apiserver/audit.log")}, nil
	case answer["origin"] == "unit":
		return locateFiles(parseFlags(strings.Fields(answer["process"])), path.Clean)
	case answer["manifest"] != "":
		pod, err := decodeManifest(answer["manifest"])
		if err != nil {
			return config{}, err
		}
		container := pod.Spec.Containers[0]
		words := strings.Join(slices.Concat(container.Command, container.Args), " ")
		if answer["origin"] != "" {
			words = answer["process"]
		}
		return locateFiles(parseFlags(strings.Fields(words)), func(p string) string { return mapToHost(pod, p) })
	case strings.Contains(answer["unit"], "--audit-log-path"): // without it, the flags may be in an environment file
		return locateFiles(parseFlags(strings.Fields(answer["unit"])), path.Clean)
	}
	return config{state: NoAPIServer}, nil
}

func decodeManifest(encoded string) (core.Pod, error) {
	var pod core.Pod
	content, err := base64.StdEncoding.DecodeString(encoded)
	// The cause is dropped because it can quote the file.
	if err != nil || yaml.Unmarshal(textfile.Decode(content), &pod) != nil || len(pod.Spec.Containers) == 0 {
		return pod, errors.New("the manifest of kube-apiserver is invalid")
	}
	return pod, nil
}

// parseFlags returns the audit flags by their names without "--audit-".
func parseFlags(words []string) map[string]string {
	flags := map[string]string{}
	for i, word := range words {
		if flag, ok := strings.CutPrefix(word, "--audit-"); ok {
			name, value, hasValue := strings.Cut(flag, "=")
			if !hasValue && i+1 < len(words) {
				value = words[i+1]
			}
			flags[name] = strings.Trim(value, `"'`)
		}
	}
	return flags
}

func locateFiles(flags map[string]string, toHost func(string) string) (config, error) {
	log := flags["log-path"]
	switch {
	case flags["policy-file"] == "", log == "" && flags["webhook-config-file"] == "":
		return config{state: Off}, nil
	case log == "", log == "-", toHost(log) == "":
		return config{state: NotInFile}, nil
	case cmp.Or(flags["log-format"], "json") != "json":
		return config{}, errors.New("--audit-log-format is not json")
	}
	c := config{state: Searched, log: toHost(log), policy: toHost(flags["policy-file"])}
	if err := script.CheckPath(c.log); err != nil {
		return config{}, fmt.Errorf("--audit-log-path: %w", err)
	}
	return c, nil
}

// mapToHost returns the node's path of a file in the pod's first container; empty if no hostPath volume has it.
func mapToHost(pod core.Pod, file string) string {
	file = path.Join("/", file)
	var mount core.VolumeMount
	for _, m := range pod.Spec.Containers[0].VolumeMounts {
		m.MountPath = path.Join("/", m.MountPath)
		if strings.HasPrefix(file+"/", strings.TrimSuffix(m.MountPath, "/")+"/") && len(m.MountPath) > len(mount.MountPath) {
			mount = m
		}
	}
	for _, v := range pod.Spec.Volumes {
		if v.Name == mount.Name && v.HostPath != nil {
			return path.Join(v.HostPath.Path, mount.SubPath, strings.TrimPrefix(file, mount.MountPath))
		}
	}
	return ""
}
