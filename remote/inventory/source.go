package inventory

import (
	"bytes"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	yaml "go.yaml.in/yaml/v3"
)

// What a file that is given as a cluster file may be. It is told by its content: these
// files have no common names.
type source int

const (
	clusterFile source = iota
	ansibleINI
	ansibleYAML
	ansibleList    // the output of ansible-inventory --list
	ansibleDynamic // a script, or the config of an inventory plugin
	kubeconfig
)

// section is the header of a group in an INI inventory. Nothing in a cluster file looks
// like it.
var section = regexp.MustCompile(`(?m)^\[([^\[\]:\s,]+)(:[a-z]+)?\][ \t]*([#;].*)?\r?$`)

// recognise tells what a file is. What is none of the others is taken for a cluster file,
// so that its problems are explained as those of one.
func recognise(data []byte) source {
	var doc yaml.Node
	if err := yaml.Unmarshal(data, &doc); err != nil || len(doc.Content) != 1 || doc.Content[0].Kind != yaml.MappingNode {
		if section.Match(data) {
			return ansibleINI
		}
		if bytes.HasPrefix(data, []byte("#!")) {
			return ansibleDynamic
		}
		return clusterFile
	}
	return recogniseMapping(doc.Content[0])
}

func recogniseMapping(top *yaml.Node) source {
	m := newMappings(&parser{}) // Problems are reported when the file is read.
	keys, groups := map[string]bool{}, map[string]bool{}
	for _, x := range m.listPairs(top) {
		keys[x.key.Value] = true
		if slices.ContainsFunc(m.listPairs(x.value), isPartOfGroup) {
			groups[x.key.Value] = true
		}
	}
	switch {
	case keys[listMeta]:
		return ansibleList
	case keys["nodes"] && !groups["nodes"], keys["cluster"] && !groups["cluster"]: // A group may have either name.
		return clusterFile
	case keys["clusters"] && keys["contexts"]:
		return kubeconfig
	case keys["plugin"] && !groups["plugin"]:
		return ansibleDynamic
	case keys["all"] || len(groups) > 0:
		return ansibleYAML
	}
	return clusterFile
}

func isPartOfGroup(x pair) bool {
	return slices.Contains([]string{"hosts", "children", "vars"}, x.key.Value)
}

// nameOf is what a cluster is called whose description has no name for it: as the file, or
// as its folder where every file has that name, or else as its first node.
func nameOf(path string, c Cluster) string {
	base := strings.TrimSuffix(filepath.Base(path), filepath.Ext(path))
	if slices.Contains([]string{"hosts", "inventory", "hosts-all", "main"}, strings.ToLower(base)) {
		base = filepath.Base(filepath.Dir(path))
	}
	if !IsName(base) && len(c.Nodes) > 0 {
		return c.Nodes[0].Name
	}
	return base
}
