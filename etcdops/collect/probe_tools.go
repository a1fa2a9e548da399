package collect

import (
	"fmt"
	"strings"

	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote/script"
)

// toolFields are the fields of ToolVersions for one tool. prefix begins the line in which it prints its version.
type toolFields struct {
	name, prefix         string
	version, path, stamp *string
}

func listToolFields(t *nodeops.ToolVersions) []toolFields {
	return []toolFields{
		{"etcd", "etcd Version:", &t.Etcd, &t.EtcdPath, &t.EtcdStamp},
		{"etcdctl", "etcdctl version:", &t.Etcdctl, &t.EtcdctlPath, &t.EtcdctlStamp},
		{"etcdutl", "etcdutl version:", &t.Etcdutl, &t.EtcdutlPath, &t.EtcdutlStamp},
	}
}

// fillVersions reads the tools' versions: what a tool said now or, where its
// file is the same, what it said before. What is known then is returned.
func (o probeOutput) fillVersions(t *nodeops.ToolVersions) toolsKnown {
	known := toolsKnown{}
	for _, tool := range listToolFields(t) {
		text := o.find("version." + tool.name)
		values := script.Answer(text)
		*tool.path = values["path"]
		if *tool.path == "" {
			t.CutOff = t.CutOff || !o.whole("version."+tool.name)
			t.Refused = append(t.Refused, parseToolDoubts(tool.name, text)...)
			continue
		}
		for line := range strings.Lines(string(text)) {
			if s, ok := strings.CutPrefix(line, tool.prefix); ok {
				if v, ok := nodeops.ParseVersion(s); ok {
					*tool.version = v.String()
				}
			}
		}
		before := o.known[tool.name]
		if *tool.version == "" && nodeops.IsStamp(values["stamp"]) && before.stamp == values["stamp"] {
			*tool.version = before.version
		}
		if *tool.version != "" {
			known[tool.name] = toolKnown{stamp: values["stamp"], version: *tool.version}
		}
		if nodeops.IsStamp(values["stamp"]) {
			*tool.stamp = values["stamp"]
		}
	}
	return known
}

// ReadToolVersion reads what a tool of etcd says of its version; an error where it says none.
func ReadToolVersion(answer []byte) (string, error) {
	for line := range strings.Lines(string(answer)) {
		name, said, ok := strings.Cut(line, "ersion:")
		if v, isVersion := nodeops.ParseVersion(said); ok && isVersion && strings.HasPrefix(name, "etcd") {
			return v.String(), nil
		}
	}
	return "", fmt.Errorf("no version in %q", nodeops.TruncateLine(firstOf(answer)))
}

func firstOf(text []byte) string {
	line, _, _ := strings.Cut(string(text), "\n")
	return line
}
