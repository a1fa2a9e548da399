package inventory

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	yaml "go.yaml.in/yaml/v3"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote"
)

// maxFile bounds a cluster file, in bytes: hundreds of nodes fit many times.
const maxFile = 1 << 20

// maxList bounds the output of ansible-inventory --list, which repeats all variables for each host.
const maxList = 128 << 20

// maxProblems is how many errors, and how many warnings, are listed. More than that are one mistake, such as a wrong file.
const maxProblems = 20

var errTooLarge = errors.New("too large")

// Load reads and checks a cluster file, an Ansible inventory or a kubeconfig, which are told
// by their content. The problems returned beside a nil
// error are warnings; an error is a Problem (the file cannot be read) or
// Problems (all that is wrong with it).
func Load(path string) (Cluster, []Problem, error) {
	return load(path, func(string) bool { return true })
}

// LoadOwn is Load for a file that nobody has named. One in which a stranger has a say is a
// *StrangerError, whatever it holds, unless it still has the digest sum that it had when it was
// named once: then it counts as it did.
func LoadOwn(path, sum string) (Cluster, []Problem, error) {
	c, warnings, err := load(path, func(now string) bool { return sum != "" && sum == now })
	c.Stranger = nil
	return c, warnings, err
}

// load reads a file. known is asked about the digest of one in which a stranger has a say.
func load(path string, known func(sum string) bool) (Cluster, []Problem, error) {
	abs, err := filepath.Abs(path)
	if err != nil {
		return Cluster{}, nil, fmt.Errorf("finding %s: %w", path, err)
	}
	data, theirs, err := read(path)
	if theirs != nil && !known(sumOf(data)) {
		return Cluster{}, nil, &StrangerError{*theirs}
	}
	if err != nil {
		text := msg.M("inventory.cannot-read", "error", msg.Raw(reason(err)))
		if errors.Is(err, fs.ErrNotExist) {
			text = msg.M("inventory.no-such-file")
		} else if errors.Is(err, errTooLarge) {
			text = msg.M("inventory.too-large", "file", maxFile>>20, "list", maxList>>20)
		}
		return Cluster{}, nil, Problem{File: path, Text: text}
	}
	home, err := os.UserHomeDir()
	if err != nil {
		home = "" // Only a path with ~ needs it, and says so then.
	}
	c, warnings, err := parseAny(data, path, filepath.Dir(abs), abs, home)
	c.Stranger = theirs
	return c, warnings, err
}

// parseAny reads the text of a cluster file, or of another file that describes a cluster.
func parseAny(data []byte, shown, dir, abs, home string) (Cluster, []Problem, error) {
	data, err := decoded(data)
	if why, refused := errors.AsType[msg.Error](err); refused {
		return Cluster{}, nil, Problems{{File: shown, Text: why.Msg}}
	}
	data = replaceSurrogates(data)
	kind := recognise(data)
	if kind == clusterFile {
		return parse(data, shown, dir, abs, home)
	}
	p := &parser{file: shown, dir: dir, home: home}
	c := defaults()
	c.SnapshotDirs = []string{DefaultSnapshotDir}
	if kind == kubeconfig {
		if c.Server = p.server(data); len(p.errors) > 0 {
			return Cluster{}, p.warnings, p.errors
		}
		named, err := FromNodes(c.Server)
		c.Name, c.Nodes = named.Name, named.Nodes
		return c, p.warnings, err
	}
	a := newAnsible(p)
	a.readFile(kind, data)
	a.cluster(&c)
	if kind != ansibleList { // Ansible has applied them to that.
		a.warnOfVarsFiles(c.Nodes)
	}
	c.Path, c.Name = abs, nameOf(abs, c)
	return p.done(c)
}

// read returns the text of a regular file, and who else has a say in it; a FIFO
// or a device under the name of a cluster file must not hang the start.
func read(path string) ([]byte, *Stranger, error) {
	f, theirs, err := open(path)
	if err != nil {
		return nil, theirs, err
	}
	defer f.Close() //nolint:errcheck // only read
	info, err := f.Stat()
	if err != nil {
		return nil, theirs, err
	}
	if !info.Mode().IsRegular() {
		return nil, theirs, errors.New("not a regular file")
	}
	data, err := io.ReadAll(io.LimitReader(f, maxList+1))
	if err != nil {
		return nil, theirs, err
	}
	if len(data) <= maxFile {
		return data, theirs, nil
	}
	text, _ := decoded(data) // A text that is refused is no list.
	if pruned, ok := pruneList(text); ok && len(data) <= maxList {
		return pruned, theirs, nil
	}
	return nil, theirs, errTooLarge
}

// reason is an error of the file system without the path, which the problem
// already names.
func reason(err error) string {
	if pathErr, ok := errors.AsType[*fs.PathError](err); ok {
		return pathErr.Err.Error()
	}
	return err.Error()
}

// parse reads the text of a cluster file. shown is the file's name in
// problems, dir what relative paths start from.
func parse(data []byte, shown, dir, abs, home string) (Cluster, []Problem, error) {
	p := &parser{file: shown, dir: dir, home: home}
	c := defaults()
	c.Path = abs
	if root := p.document(data); root != nil {
		p.cluster(root, &c)
	}
	return p.done(c)
}

// done is the cluster, or all that is wrong with it, by line.
func (p *parser) done(c Cluster) (Cluster, []Problem, error) {
	byLine := func(a, b Problem) int { return a.Line - b.Line }
	slices.SortStableFunc(p.errors, byLine)
	slices.SortStableFunc(p.warnings, byLine)
	p.errors, p.warnings = p.abridge(once(p.errors)), p.abridge(once(p.warnings))
	if len(p.errors) > 0 {
		return Cluster{}, p.warnings, p.errors
	}
	return c, p.warnings, nil
}

// abridge replaces the end of a long list by its length.
func (p *parser) abridge(problems []Problem) []Problem {
	if len(problems) <= maxProblems+1 {
		return problems
	}
	rest := Problem{File: p.file, Line: problems[maxProblems].Line, Text: msg.M("inventory.more-problems", "n", len(problems)-maxProblems)}
	return append(problems[:maxProblems], rest)
}

// once leaves out what was said before: a line of an inventory is read for every host of its group.
func once(problems []Problem) []Problem {
	seen := map[string]bool{}
	return slices.DeleteFunc(problems, func(p Problem) bool {
		again := seen[p.Error()]
		seen[p.Error()] = true
		return again
	})
}

var yamlLine = regexp.MustCompile(`^yaml: (?:line (\d+): )?(.*)$`)

// document is the one mapping that the file must be.
func (p *parser) document(data []byte) *yaml.Node {
	decoder := yaml.NewDecoder(strings.NewReader(string(data)))
	var doc yaml.Node
	if err := decoder.Decode(&doc); err != nil {
		if errors.Is(err, io.EOF) {
			p.fail(1, msg.M("inventory.empty"))
			return nil
		}
		p.syntax(err, data)
		return nil
	}
	var more yaml.Node
	if err := decoder.Decode(&more); err == nil {
		p.fail(more.Line, msg.M("inventory.second-document"))
		return nil
	} else if !errors.Is(err, io.EOF) {
		p.syntax(err, data)
		return nil
	}
	if len(doc.Content) != 1 || doc.Content[0].Tag == "!!null" {
		p.fail(1, msg.M("inventory.empty"))
		return nil
	}
	return doc.Content[0]
}

func (p *parser) syntax(err error, data []byte) {
	line, text := 1, err.Error()
	if m := yamlLine.FindStringSubmatch(text); m != nil {
		if n, err := strconv.Atoi(m[1]); err == nil {
			line = n
		}
		text = m[2]
	}
	// YAML speaks of "any token" there, on the line of the tab or the one before.
	lines := strings.Split(string(data), "\n")
	for n := line; n <= min(line+1, len(lines)); n++ {
		if indent := lines[n-1][:len(lines[n-1])-len(strings.TrimLeft(lines[n-1], " \t"))]; strings.Contains(indent, "\t") {
			p.fail(n, msg.M("inventory.tab"))
			return
		}
	}
	p.fail(line, msg.M("inventory.not-yaml", "error", remote.Clean(text)))
}

func (p *parser) cluster(root *yaml.Node, c *Cluster) {
	top, ok := p.mapping(root, msg.M("inventory.top"), topKeys)
	if !ok {
		return
	}
	if n := top["cluster"]; n != nil {
		c.Name = p.name(n, "cluster")
	} else {
		p.fail(root.Line, msg.M("inventory.no-cluster"))
	}
	p.choice(top["environment"], "environment", &c.Environment, environments...)
	p.choice(top["platform"], "platform", &c.Platform, platforms...)
	p.choice(top["language"], "language", &c.Language, languages...)
	if n := top["etcd"]; n != nil {
		p.etcd(n, &c.Etcd)
	}
	p.snapshots(top["snapshots"], c)
	if n := top["kubernetes"]; n != nil {
		if m, ok := p.mapping(n, msg.Raw("kubernetes"), listKeys[kubernetesFormat]()); ok && m["readyz"] != nil {
			c.Readyz = p.url(m["readyz"], "kubernetes.readyz")
		}
	}
	if n := top["starvault"]; n != nil {
		c.StarVault = p.parseStarVault(n)
	}
	var common sshSettings
	if n := top["ssh"]; n != nil {
		common = p.ssh(n, sshSettings{})
	}
	if n := top["nodes"]; n != nil {
		c.Nodes, c.Members = p.nodes(n, common), p.members
	} else {
		p.fail(root.Line, msg.M("inventory.no-nodes"))
	}
}

func (p *parser) etcd(n *yaml.Node, e *Etcd) {
	m, ok := p.mapping(n, msg.Raw("etcd"), etcdKeys)
	if !ok {
		return
	}
	if n := m["unit"]; n != nil {
		e.Unit = p.unit(n)
	}
	if n := m["env_file"]; n != nil {
		e.EnvFile = p.absolute(n, "etcd.env_file")
	}
	if n := m["bin_dir"]; n != nil {
		e.BinDir = p.absolute(n, "etcd.bin_dir")
	}
}

func (p *parser) parseStarVault(n *yaml.Node) (s StarVault) {
	m, _ := p.mapping(n, msg.Raw("starvault"), listKeys[starVaultFormat]())
	if n := m["address"]; n != nil {
		s.Address = p.url(n, "starvault.address")
	}
	if n := m["ca_file"]; n != nil {
		s.CAFile = p.absolute(n, "starvault.ca_file")
	}
	return s
}

func (p *parser) snapshots(n *yaml.Node, c *Cluster) {
	if n != nil {
		for _, item := range p.list(n, "snapshots") {
			m, ok := p.mapping(item, msg.Raw("snapshots"), listKeys[snapshotFormat]())
			if !ok {
				continue
			}
			if m["dir"] == nil {
				p.fail(item.Line, msg.M("inventory.no-dir"))
				continue
			}
			dir := p.absolute(m["dir"], "snapshots.dir")
			if slices.Contains(c.SnapshotDirs, dir) {
				p.warn(m["dir"].Line, msg.M("inventory.dir-twice", "dir", dir))
				continue
			}
			c.SnapshotDirs = append(c.SnapshotDirs, dir)
		}
	}
	if len(c.SnapshotDirs) == 0 {
		c.SnapshotDirs = []string{DefaultSnapshotDir}
	}
}
