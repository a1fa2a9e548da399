package inventory

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/novatui/novatui/test/testkit"
)

// generator writes a random inventory. Every value is unique, so a variable from the wrong place shows.
type generator struct {
	*rand.Rand
	// groups may have only later ones as children, which rules out loops.
	groups          []string
	target          string
	serial, anchors int
}

func newGenerator(seed int) *generator {
	g := &generator{Rand: rand.New(rand.NewPCG(uint64(seed), 1))}
	g.target = g.choose("etcd", "etcd", "kube_control_plane", "server", "master", "rke2_servers")
	g.groups = []string{g.target, "k3s_cluster", "cluster", "nodes", "Zone", "a_rack"}
	g.Shuffle(len(g.groups), func(i, j int) { g.groups[i], g.groups[j] = g.groups[j], g.groups[i] })
	if g.IntN(3) > 0 {
		g.groups = slices.Insert(g.groups, 0, "all")
	}
	return g
}

func (g *generator) choose(words ...string) string { return words[g.IntN(len(words))] }

// makeVars returns assignments, of which some repeat a name.
func (g *generator) makeVars(sign, null string, ofGroup bool) (all []string) {
	for range g.IntN(4) {
		g.serial++
		user, port := fmt.Sprint("u", g.serial), strconv.Itoa(2000+g.serial)
		all = append(all, g.choose(
			g.choose("ansible_user", "ansible_user", "ansible_ssh_user")+sign+g.choose(user, user, `"`+user+`"`, "'"+user+"'"),
			"ansible_user"+sign+g.choose(user, user, null, `""`),
			"ansible_port"+sign+g.choose(port, `"`+port+`"`),
			"ansible_ssh_extra_args"+sign+"'-J "+user+"@gate'",
		))
	}
	if ofGroup && g.IntN(2) == 0 {
		all = append(all, "ansible_group_priority"+sign+g.choose("-1", "0", "1", "2", "10", "'3'"))
	}
	return all
}

// makeHost returns a pattern, and perhaps an address for it.
func (g *generator) makeHost(sign string) (pattern string, vars []string) {
	g.serial++
	pattern = g.choose("m1", "m2", "m3", "m[1:3]", "m[1:3:2]", "n[08:10].example.com", "r-[a:b]", "s-[z:B]", "m[1:3:9223372036854775807]", "192.0.2.1")
	if !strings.Contains(pattern, "[") && g.IntN(2) == 0 {
		vars = []string{fmt.Sprint("ansible_host", sign, "h", g.serial)}
	}
	return pattern + g.choose("", "", fmt.Sprint(":", 2000+g.serial)), vars
}

func (g *generator) chooseChildren(group string) []string {
	later := slices.Clone(g.groups[slices.Index(g.groups, group)+1:])
	return slices.DeleteFunc(later, func(string) bool { return g.IntN(5) > 0 })
}

func (g *generator) writeINI() string {
	var lines []string
	for _, i := range g.Perm(len(g.groups)) {
		group := g.groups[i]
		lines = append(lines, "["+group+"]"+g.choose("", " # a group"))
		for range 1 + g.IntN(3) {
			pattern, address := g.makeHost("=")
			lines = append(lines, strings.Join(slices.Concat([]string{pattern}, address, g.makeHostVars()), g.choose(" ", "\t")))
		}
		lines = append(append(lines, "["+group+":children]"), g.chooseChildren(group)...)
		lines = append(append(lines, "["+group+":vars]"), g.makeVars(g.choose("=", " = "), "None", true)...)
	}
	return strings.Join(lines, "\n")
}

// makeHostVars leaves most hosts to their groups' variables.
func (g *generator) makeHostVars() []string {
	if g.IntN(4) > 0 {
		return nil
	}
	return g.makeVars("=", "None", false)
}

func formatMapping(entries ...string) string { return "{ " + strings.Join(entries, ", ") + " }" }

// writeVars returns a mapping with an anchor, which may merge earlier ones.
func (g *generator) writeVars(ofGroup bool) string {
	entries := g.makeVars(": ", "null", ofGroup)
	if g.anchors > 0 && g.IntN(2) == 0 {
		alias := func() string { return fmt.Sprintf("*v%d ", 1+g.IntN(g.anchors)) }
		entries = slices.Insert(entries, g.IntN(len(entries)+1), "<<: "+g.choose(alias(), "["+alias()+", "+alias()+"]"))
	}
	g.anchors++
	return fmt.Sprintf("&v%d %s", g.anchors, formatMapping(entries...))
}

func (g *generator) writeGroup(group string) string {
	var hosts, children []string
	for range 1 + g.IntN(3) {
		pattern, vars := g.makeHost(": ")
		if g.IntN(4) == 0 {
			vars = append(vars, "<<: "+g.writeVars(false))
		}
		hosts = append(hosts, strconv.Quote(pattern)+": "+formatMapping(vars...))
	}
	for _, child := range g.chooseChildren(group) {
		body := "null"
		if g.IntN(3) == 0 {
			body = g.writeGroup(child)
		}
		children = append(children, child+": "+body)
	}
	merge := func(entry string) string { return g.choose(entry, entry, "<<: "+formatMapping(entry)) }
	hosts[len(hosts)-1] = merge(hosts[len(hosts)-1])
	return formatMapping("hosts: "+formatMapping(hosts...), "children: "+formatMapping(children...), merge("vars: "+g.writeVars(true)))
}

func (g *generator) writeYAML() string {
	var lines []string
	if g.IntN(4) == 0 {
		lines = append(lines, "defaults: "+g.writeVars(false))
	}
	for _, i := range g.Perm(len(g.groups)) {
		lines = append(lines, g.groups[i]+": "+g.writeGroup(g.groups[i]))
	}
	return strings.Join(lines, "\n")
}

// listWithAnsible has ansible-inventory write FILE.list for each file. It connects to no host.
func listWithAnsible(t *testing.T, files []string) {
	program, err := exec.LookPath("ansible-inventory")
	if err != nil {
		t.Skip(err)
	}
	source, err := os.ReadFile(program)
	testkit.Must(t, err)
	python, _, _ := strings.Cut(strings.TrimPrefix(string(source), "#!"), "\n")
	args := slices.Concat(strings.Fields(python), []string{"testdata/list_inventories.py"}, files)
	command := exec.CommandContext(t.Context(), args[0], args[1:]...)
	command.Env = append(os.Environ(), "ANSIBLE_HOME="+t.TempDir(), "LC_ALL=C.UTF-8", "ANSIBLE_INVENTORY_UNPARSED_FAILED=1")
	if out, err := command.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
}

// readLogins returns how Ansible would log in to each host of a group, by the output of ansible-inventory.
func readLogins(t *testing.T, file, group string) map[string]string {
	var list map[string]struct {
		Hosts, Children []string
		Hostvars        map[string]struct {
			Host    string      `json:"ansible_host"`
			Port    json.Number `json:"ansible_port"`
			User    string      `json:"ansible_user"`
			SSHUser string      `json:"ansible_ssh_user"`
			Args    string      `json:"ansible_ssh_extra_args"`
		}
	}
	text, err := os.ReadFile(file)
	testkit.Must(t, err, json.Unmarshal(text, &list))
	logins := map[string]string{}
	for todo := []string{group}; len(todo) > 0; todo = append(todo[1:], list[todo[0]].Children...) {
		for _, host := range list[todo[0]].Hosts {
			v := list["_meta"].Hostvars[host]
			logins[host] = fmt.Sprintf("%s@%s:%s,%s", cmp.Or(v.SSHUser, v.User), cmp.Or(v.Host, host), cmp.Or(v.Port, "0"), strings.TrimPrefix(v.Args, "-J "))
		}
	}
	return logins
}

// TestAgainstAnsible reads generated inventories, and Ansible's own listing of each. NOVATUI_TEST_SEEDS says how many.
func TestAgainstAnsible(t *testing.T) {
	seeds, err := strconv.Atoi(cmp.Or(os.Getenv("NOVATUI_TEST_SEEDS"), "100"))
	testkit.Must(t, err)
	dir := t.TempDir()
	var files, texts, groups []string
	for seed := range seeds {
		g := newGenerator(seed)
		name, write := fmt.Sprint(seed, ".yml"), g.writeYAML
		if seed%3 == 0 {
			name, write = fmt.Sprint(seed, ".ini"), g.writeINI
		}
		files, texts, groups = append(files, filepath.Join(dir, name)), append(texts, write()), append(groups, g.target)
		testkit.Must(t, os.WriteFile(files[seed], []byte(texts[seed]), 0o600))
	}
	listWithAnsible(t, files)
	for seed, file := range files {
		want := readLogins(t, file+".list", groups[seed])
		for _, file := range []string{file, file + ".list"} {
			c, _, err := Load(file)
			got := map[string]string{}
			for _, n := range c.Nodes {
				got[n.Name] = fmt.Sprintf("%s@%s:%d,%s", n.User, n.Address, n.Port, n.Jump)
			}
			if err != nil || !maps.Equal(got, want) {
				t.Errorf("%s differs: %v\ngot  %v\nwant %v\n%s", filepath.Base(file), err, got, want, texts[seed])
			}
		}
	}
}

func TestWhatIsNotReadIsNamed(t *testing.T) {
	const valid = "etcd: { hosts: m }\n"
	for _, c := range []struct{ inventory, file, text, warning string }{
		{valid, "group_vars/all.yml", "ansible_user: ops", "group_vars/all.yml sets ansible_user"},
		{valid, "host_vars/m/ssh.json", `{"ansible_port": 23}`, "sets ansible_port"},
		{valid, "group_vars/etcd", "# ansible_user: ops\nowner: '{{ ansible_user }}'", ""},
		{valid + "bastion: { hosts: gate }", "host_vars/gate.yml", "ansible_user: ops", "sets ansible_user"},
		{valid, "host_vars/other.yml", "ansible_user: ops", ""},
		{`{"_meta": {"hostvars": {}}, "etcd": ["m"]}`, "group_vars/all.yml", "ansible_user: ops", ""},
		{valid + "all: { var: {} }", "other", "", `hosts:2: The key "var" is skipped`},
	} {
		dir := t.TempDir()
		file := filepath.Join(dir, c.file)
		testkit.Must(t, os.MkdirAll(filepath.Dir(file), 0o700), os.WriteFile(file, []byte(c.text), 0o600))
		_, warnings, err := parseAny([]byte(c.inventory), "hosts", dir, dir+"/hosts", "/home/me")
		if err != nil || (len(warnings) == 0) != (c.warning == "") || !strings.Contains(fmt.Sprint(warnings), c.warning) {
			t.Errorf("%+v: got %v, %v", c, warnings, err)
		}
	}
}

// Ansible refuses these too. Skipping the value would send novatui to another address.
func TestHostVariablesMustBeAMapping(t *testing.T) {
	for _, value := range []string{"ansible_host=192.0.2.1", "192.0.2.1", "[ansible_host: 192.0.2.1]"} {
		_, _, err := parseAny([]byte("etcd:\n  hosts:\n    m1: "+value), "hosts", t.TempDir(), "/hosts", "/home/me")
		if !strings.Contains(fmt.Sprint(err), "hosts:3") {
			t.Errorf("%s: %v", value, err)
		}
	}
}
