package inventory

import (
	"cmp"
	"maps"
	"net"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote"
)

// etcdGroups are the groups that may run etcd, the surest first: those of kubespray, of rke2-ansible, and of k3s-ansible
// and its forks.
var etcdGroups = []string{"etcd", "kube_control_plane", "kube-master", "rke2_servers", "k3s_server", "server", "master", "masters"}

// What an inventory may hold: a range of a few letters can name millions of hosts. No etcd
// has as many members as maxMembers.
const (
	maxHosts   = 5000
	maxGroups  = 1000
	maxMembers = 50
	// maxWork bounds how often a group or a host is read: in YAML, with aliases, a small file
	// can say the same endlessly often.
	maxWork = 20000
)

// ansible is an Ansible inventory, as far as it says where machines are and how to log in.
type ansible struct {
	p      *parser
	groups map[string]*group
	hosts  map[string]vars
	lines  map[string]int // where each host is first named
	// parents and depth are of groups: how many groups lie around one at most.
	parents  map[string][]string
	depth    map[string]int
	work     int // see maxWork
	mappings mappings
}

// group is a group of an inventory.
type group struct {
	hosts    []string
	has      map[string]bool
	children []string
	vars     vars
	priority int
	line     int
}

// vars are the variables that matter here.
type vars map[string]value

type value struct {
	text string
	line int
}

// The variables that are read. Of two that mean the same the later one counts, as for
// Ansible.
var (
	hostVars = []string{"ansible_host", "ansible_ssh_host"}
	portVars = []string{"ansible_port", "ansible_ssh_port"}
	userVars = []string{"ansible_user", "ansible_ssh_user"}
	keyVars  = []string{"ansible_private_key_file", "ansible_ssh_private_key_file"}
	argsVars = []string{"ansible_ssh_args", commonArgs, "ansible_ssh_extra_args"} // as ssh gets them
	howVars  = []string{"ansible_connection"}

	knownVars = slices.Concat(hostVars, portVars, userVars, keyVars, argsVars, howVars)
)

func newAnsible(p *parser) *ansible {
	return &ansible{p: p, groups: map[string]*group{}, hosts: map[string]vars{}, lines: map[string]int{},
		parents: map[string][]string{}, depth: map[string]int{}, mappings: newMappings(p)}
}

func (a *ansible) readFile(kind source, data []byte) {
	switch kind {
	case ansibleINI:
		a.readINI(data)
	case ansibleDynamic:
		a.p.fail(1, msg.M("source.dynamic", "path", remote.Quote(a.p.file)))
	default:
		switch root := a.p.document(data); {
		case root == nil:
		case kind == ansibleList:
			a.readList(root)
		default:
			a.readYAML(root)
		}
	}
}

func (a *ansible) group(name string, line int) *group {
	g := a.groups[name]
	if g == nil {
		g = &group{has: map[string]bool{}, vars: vars{}, priority: 1, line: line}
		a.groups[name] = g
	}
	return g
}

// add puts the hosts that a pattern names into a group. A port may stand behind it.
func (a *ansible) add(g *group, pattern string, line int, own vars) {
	if a.work > maxWork {
		return // cluster says so
	}
	pattern, port := cutPort(pattern)
	names, err := expand(pattern, maxHosts)
	if !err.Zero() {
		a.p.fail(line, err)
		return
	}
	a.work += len(names)
	for _, name := range names {
		if a.hosts[name] == nil {
			a.hosts[name], a.lines[name] = vars{}, line
			if port != "" { // Ansible takes it only where a host is first named.
				a.set(a.hosts[name], portVars[0], port, line)
			}
		}
		maps.Copy(a.hosts[name], own)
		if !g.has[name] {
			g.hosts, g.has[name] = append(g.hosts, name), true
		}
	}
}

// set keeps a variable if it is one of those that matter. Ansible tells capitals from small
// letters, so one that differs by them alone is said, and not taken.
func (a *ansible) set(v vars, name, text string, line int) {
	if slices.Contains(knownVars, name) {
		v[name] = value{text, line}
	} else if low := strings.ToLower(name); slices.Contains(knownVars, low) {
		a.p.warn(line, msg.M("source.capitals", "key", shown(name), "near", low))
	}
}

// setOnGroup is set for a group, which may also have a priority.
func (a *ansible) setOnGroup(g *group, name, text string, line int) {
	if name != "ansible_group_priority" {
		a.set(g.vars, name, text, line)
		return
	}
	var err error
	if g.priority, err = strconv.Atoi(text); err != nil {
		a.p.fail(line, msg.M("source.line", "value", shown(name+"="+text)))
	}
}

// cluster makes a cluster of the machines that run etcd.
func (a *ansible) cluster(c *Cluster) {
	if a.work > maxWork || a.mappings.work > maxPairs || len(a.groups) > maxGroups {
		a.p.fail(1, msg.M("source.too-large"))
	}
	if len(a.p.errors) == 0 {
		a.checkChildren()
	}
	if len(a.p.errors) > 0 {
		return
	}
	var names []string
	for _, g := range etcdGroups {
		if names = a.members(g); len(names) > 0 {
			break
		}
	}
	switch {
	case len(names) == 0:
		a.p.fail(1, msg.M("source.no-group", "groups", etcdGroups))
		return
	case len(names) > maxMembers:
		a.p.fail(1, msg.M("source.too-many", "hosts", len(names)))
		return
	}
	bastion := a.bastion()
	for _, name := range names {
		c.Nodes = append(c.Nodes, a.node(name, bastion))
	}
	a.nameAddresses(c.Nodes)
	for i, n := range c.Nodes {
		for k, o := range c.Nodes[:i] {
			if place(o) == place(n) {
				a.p.fail(a.lines[names[i]], msg.M("inventory.address-twice", "address", shown(n.Address), "line", a.lines[names[k]]))
			}
		}
	}
}

// checkChildren refuses groups that contain themselves, and learns how deep each one lies.
func (a *ansible) checkChildren() {
	names := slices.Sorted(maps.Keys(a.groups))
	for _, name := range names {
		for _, child := range a.groups[name].children {
			if name != "all" && !slices.Contains(a.parents[child], name) {
				a.parents[child] = append(a.parents[child], name)
			}
		}
	}
	const open = -1
	var measure func(name string) bool
	measure = func(name string) bool {
		if a.depth[name] != 0 {
			return a.depth[name] != open
		}
		a.depth[name] = open
		deepest := 0
		for _, parent := range a.parents[name] {
			if !measure(parent) {
				return false
			}
			deepest = max(deepest, a.depth[parent])
		}
		a.depth[name] = deepest + 1
		return true
	}
	for _, name := range names {
		if !measure(name) {
			a.p.fail(a.groups[name].line, msg.M("source.loop", "group", shown(name)))
			return
		}
	}
}

// members are the hosts of a group and of its children.
func (a *ansible) members(name string) []string {
	var names []string
	groups, hosts := map[string]bool{}, map[string]bool{}
	var walk func(string)
	walk = func(name string) {
		g := a.groups[name]
		if g == nil || groups[name] {
			return
		}
		groups[name] = true
		for _, h := range g.hosts {
			if !hosts[h] {
				names, hosts[h] = append(names, h), true
			}
		}
		for _, child := range g.children {
			walk(child)
		}
	}
	walk(name)
	return names
}

// listGroups returns the groups of a host in the order in which Ansible applies their variables: all, and then by depth,
// priority and name.
func (a *ansible) listGroups(host string) []string {
	around := map[string]bool{}
	var climb func(name string)
	climb = func(name string) {
		if !around[name] {
			around[name] = true
			for _, parent := range a.parents[name] {
				climb(parent)
			}
		}
	}
	for name, g := range a.groups {
		if g.has[host] {
			climb(name)
		}
	}
	delete(around, "all")
	delete(around, "ungrouped") // A host leaves it when it joins another group.
	return append([]string{"all"}, slices.SortedFunc(maps.Keys(around), func(x, y string) int {
		return cmp.Or(cmp.Compare(a.depth[x], a.depth[y]), cmp.Compare(a.groups[x].priority, a.groups[y].priority), cmp.Compare(x, y))
	})...)
}

// varsOf returns the variables of a host, whose own override those of its groups.
func (a *ansible) varsOf(host string) vars {
	all := vars{}
	for _, name := range a.listGroups(host) {
		if g := a.groups[name]; g != nil {
			maps.Copy(all, g.vars)
		}
	}
	maps.Copy(all, a.hosts[host])
	return all
}

// pick is the value of a variable of several names.
func (a *ansible) pick(v vars, names []string) (value, bool) {
	var found value
	ok := false
	for _, name := range names {
		if x, set := v[name]; set && x.text != "" {
			found, ok = x, true
		}
	}
	switch {
	case !ok:
		return value{}, false
	case strings.ContainsRune(found.text, '\ufffd'):
		a.p.fail(found.line, msg.M("inventory.not-utf8", "key", names[0], "value", shown(found.text)))
		return value{}, false
	case strings.Contains(found.text, " #"):
		a.p.fail(found.line, msg.M("source.comment", "value", shown(found.text)))
		return value{}, false
	case strings.Contains(found.text, "{{") || !printable(found.text):
		a.p.fail(found.line, msg.M("source.template", "value", shown(found.text)))
		return value{}, false
	}
	return found, true
}

// node is a host as a node of the cluster, by the rules of the cluster file.
func (a *ansible) node(name string, bastion *bastion) remote.Node {
	v := a.varsOf(name)
	n := a.login(name, v)
	if !IsName(name) && net.ParseIP(name) == nil { // an address gets a name from nameAddresses
		a.p.fail(a.lines[name], msg.M("inventory.bad-name", "key", "host", "value", shown(name)))
	}
	if how, ok := a.pick(v, howVars); ok && how.text == "local" {
		return n // Ansible asks no ssh there, and so no jump host
	}
	a.sshArgs(&n, v, bastion)
	if x, set := v[commonArgs]; n.Jump == "" && !(set && x.text == "") {
		a.throughBastion(&n, name, bastion)
	}
	return n
}

// login is where a host is and as whom one logs in to it, without the way there.
func (a *ansible) login(name string, v vars) remote.Node {
	p, line := a.p, a.lines[name]
	n := remote.Node{Name: name, Address: name, Sudo: "auto"}
	if how, ok := a.pick(v, howVars); ok && how.text == "local" {
		n.Address = "127.0.0.1" // whoever runs Ansible there is on the node
	}
	if host, ok := a.pick(v, hostVars); ok {
		n.Address, line = host.text, host.line
	}
	n.Address = p.checkAddress(line, n.Address)
	if port, ok := a.pick(v, portVars); ok {
		n.Port = p.checkPort(port.line, portVars[0], port.text)
	}
	if user, ok := a.pick(v, userVars); ok {
		n.User = p.checkUser(user.line, user.text)
	}
	if key, ok := a.pick(v, keyVars); ok {
		file := p.local(key.line, keyVars[1], key.text)
		if _, err := os.Stat(file); err != nil {
			p.warn(key.line, msg.M("source.no-key", "path", remote.Clean(file)))
		}
		n.IdentityFiles = []string{file}
	}
	return n
}

// nameAddresses gives a simple name to each node that the inventory calls by an IPv6 address:
// a node's name is typed and names folders.
func (a *ansible) nameAddresses(nodes []remote.Node) {
	next := 1
	for i := range nodes {
		if IsName(nodes[i].Name) || net.ParseIP(nodes[i].Name) == nil {
			continue
		}
		name := func() string { return "node-" + strconv.Itoa(next) }
		for next = max(next, i+1); a.hosts[name()] != nil; next++ {
		}
		nodes[i].Name = name()
		next++
	}
}
