package fullbackup

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/collect"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
)

// Survey is what a node has of the things that its archive needs.
type Survey struct {
	// Kubelet is the version of the kubelet; empty if it is not installed.
	Kubelet        string `json:"kubelet,omitempty"`
	KubeletEnabled bool   `json:"kubelet_enabled,omitempty"`
	KubeletActive  bool   `json:"kubelet_active,omitempty"`
	HasCrictl      bool   `json:"has_crictl,omitempty"`
	// Pods is how many pods run, or -1 if the container runtime does not respond.
	Pods int `json:"pods"`
	// Manifest is the name of a static pod's manifest that is there already.
	Manifest string `json:"manifest,omitempty"`
	HasSwap  bool   `json:"has_swap,omitempty"`
	// Ports are the TCP ports that are in use.
	Ports []string `json:"ports,omitempty"`
	// Etcdutl is the path of that tool in etcd's image, if the node has it.
	Etcdutl        string `json:"etcdutl,omitempty"`
	EtcdutlVersion string `json:"etcdutl_version,omitempty"`
	// Data and WAL are etcd's directories. WAL is zero unless it is configured.
	Data nodeops.DirFacts `json:"data"`
	WAL  nodeops.DirFacts `json:"wal,omitzero"`
	// Resolved has the addresses of the archive's host names.
	Resolved map[string][]string `json:"resolved,omitempty"`

	MissingImages []string `json:"missing_images,omitempty"`
	MissingFiles  []string `json:"missing_files,omitempty"`
	MissingUsers  []string `json:"missing_users,omitempty"`
	MissingGroups []string `json:"missing_groups,omitempty"`
}

const surveyTimeout = 2 * time.Minute

var errTruncated = errors.New("the output is truncated")

func runSurvey(ctx context.Context, conns collect.Conns, t Target, root string) (Survey, error) {
	conn, err := conns.Conn(ctx, t.Node)
	if err != nil {
		return Survey{}, err
	}
	c := script.Command("rebuild-survey.sh", remote.Read, surveyTimeout, msg.M("command.rebuild-survey"),
		append([]string{root, t.From.Runtime}, t.From.listSurveyItems()...)...)
	c.Quiet = true
	result, err := conn.Run(ctx, c, remote.Streams{})
	if err == nil {
		err = result.Check(t.Node, c)
	}
	answers := script.Answer(result.Stdout)
	if err == nil && answers["end"] == "" {
		err = errTruncated
	}
	if err != nil {
		return Survey{}, fmt.Errorf("inspecting %s: %w", t.Node, err)
	}
	return parseSurvey(answers, t.From, root), nil
}

func (n Node) listImages() []string { return sortUnique(slices.Collect(maps.Values(n.Images))) }

// listNames returns those of its hosts that are not IP addresses.
func (n Node) listNames() []string {
	return slices.DeleteFunc(slices.Clone(n.Hosts), func(host string) bool { _, err := netip.ParseAddr(host); return err == nil })
}

func (n Node) listSurveyItems() (items []string) {
	add := func(kind string, names ...string) {
		for _, name := range names {
			if name != "" {
				items = append(items, kind+":"+name)
			}
		}
	}
	add("etcd", n.Images["etcd"])
	add("image", n.listImages()...)
	add("host", n.listNames()...)
	add("file", n.Needs...)
	add("user", n.Users...)
	add("group", n.Groups...)
	add("dir", n.Env().DataDir(), n.Env().WALDir())
	return items
}

func parseSurvey(answers map[string]string, from Node, root string) Survey {
	for key, value := range answers {
		answers[key] = remote.OneLine(value)
	}
	listMissing := func(kind string, names []string) []string {
		return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return answers[kind+":"+name] == "yes" })
	}
	s := Survey{
		KubeletEnabled: answers["unit"] == "enabled", KubeletActive: strings.HasPrefix(answers["active"], "activ"),
		HasCrictl: answers["crictl"] == "yes", Manifest: answers["manifest"], HasSwap: strings.Trim(answers["swap"], "0") != "",
		Ports: sortUnique(strings.Fields(answers["ports"])), Resolved: map[string][]string{},
		Data: parseDir(answers, root, from.Env().DataDir()), WAL: parseDir(answers, root, from.Env().WALDir()),
		MissingImages: listMissing("image", from.listImages()), MissingFiles: listMissing("file", from.Needs),
		MissingUsers: listMissing("user", from.Users), MissingGroups: listMissing("group", from.Groups),
	}
	s.Kubelet = strings.TrimPrefix(answers["kubelet"], "Kubernetes ")
	var err error
	if s.Pods, err = strconv.Atoi(answers["pods"]); err != nil {
		s.Pods = -1
	}
	version, known := nodeops.ParseVersion(strings.TrimPrefix(answers["etcdutl-version"], "etcdutl version:"))
	if known && isPlainPath(answers["etcdutl"]) {
		s.Etcdutl, s.EtcdutlVersion = answers["etcdutl"], version.String()
	}
	for _, name := range from.listNames() {
		s.Resolved[name] = sortUnique(strings.Fields(answers["host:"+name]))
	}
	return s
}

func parseDir(answers map[string]string, root, dir string) nodeops.DirFacts {
	if dir == "" {
		return nodeops.DirFacts{}
	}
	key := "dir:" + dir
	state := answers[key]
	d := nodeops.DirFacts{Path: root + dir, Exists: state != "absent", MountPoint: answers[key+":mount"] == "yes", Empty: state == "empty", FreeInodes: -1}
	if resolved := answers[key+":real"]; resolved != path.Clean(d.Path) {
		d.Real = resolved
	}
	if kib, err := strconv.ParseUint(answers[key+":free"], 10, 50); err == nil {
		d.FreeBytes = int64(kib) << 10 //nolint:gosec // It has at most 50 bits.
	}
	return d
}
