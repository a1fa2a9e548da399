package inventory

import (
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote"
)

// TestSources: what other tools describe a cluster with is known by its content, and leads to
// the machines of etcd.
func TestSources(t *testing.T) {
	jump := "ops@203.0.113.4"
	for _, c := range []struct {
		file, name, server string
		nodes              []remote.Node
	}{
		{"kubespray/nova-prod/inventory.ini", "nova-prod", "", []remote.Node{
			{Name: "master-1", Address: "172.31.100.97", User: "ubuntu", Jump: jump, Sudo: "auto"},
			{Name: "master-2", Address: "172.31.100.105", User: "ubuntu", Jump: jump, Sudo: "auto"},
			{Name: "master-3", Address: "172.31.100.106", User: "ubuntu", Port: 2222, Jump: jump, Sudo: "auto"},
		}},
		{"kubespray/hosts.yaml", "kubespray", "", []remote.Node{
			{Name: "node1", Address: "10.3.0.1", User: "ubuntu", Jump: "ops@bastion.example.com", Sudo: "auto"},
			{Name: "node2", Address: "10.3.0.2", User: "ubuntu", Jump: "ops@bastion.example.com", Sudo: "auto"},
			{Name: "node3", Address: "10.3.0.3", User: "root", Jump: "ops@bastion.example.com", Sudo: "auto"},
		}},
		{"admin.conf", "172.31.100.90", "172.31.100.90", []remote.Node{{Name: "172.31.100.90", Address: "172.31.100.90", Sudo: "auto"}}},
	} {
		got, warnings, err := Load(filepath.Join("testdata", c.file))
		if err != nil || len(warnings) > 0 {
			t.Errorf("%s: %v, %v", c.file, warnings, err)
			continue
		}
		if got.Name != c.name || got.Server != c.server || got.Path == "" != (c.server != "") || !reflect.DeepEqual(got.Nodes, c.nodes) {
			t.Errorf("%s: %+v", c.file, got)
		}
		if again, _, written := again(t, got, "en"); !reflect.DeepEqual(again.Nodes, got.Nodes) {
			t.Errorf("%s is another cluster as a cluster file:\n%s", c.file, written)
		}
	}
}

// TestInventoryRules: how Ansible reads an inventory, where it matters here.
func TestInventoryRules(t *testing.T) {
	for text, want := range map[string]string{ // as --nodes would name them, with names and jump hosts
		"[etcd]\nm[1:3]":                                   "m1=m1 m2=m2 m3=m3",
		"[etcd]\nm[08:10] # three":                         "m08=m08 m09=m09 m10=m10",
		"[etcd]\nm-[a:c]x[1:2]":                            "m-ax1=m-ax1 m-ax2=m-ax2 m-bx1=m-bx1 m-bx2=m-bx2 m-cx1=m-cx1 m-cx2=m-cx2",
		"[etcd]\nm[1:5:2]":                                 "m1=m1 m3=m3 m5=m5",
		"[etcd]\nm1.example.com:2222":                      "m1.example.com=m1.example.com:2222",
		"[etcd]\nm[1:2]:23":                                "m1=m1:23 m2=m2:23",
		"[etcd]\nm ansible_ssh_host=10.0.0.1 x='a b # c' ": "m=10.0.0.1",
		"; no\r\n[etcd] ; yes\r\nm\r\n[etcd:vars]\r\nansible_user = \"u\" # who\r\n": "m=u@m",
		"[kube_node]\nw\n[kube_control_plane]\nm\n[etcd]":                            "m=m",
		"[kube_control_plane]\nm\n[etcd]\ne":                                         "e=e",
		"[a:children]\nb\n[b:children]\netcd\n[etcd]\nm\n[a:vars]\nansible_user=far\n[b:vars]\nansible_user=near\n[all:vars]\nansible_user=all\nansible_port=24": "m=near@m:24",
		"[b]\nm\n[c]\nm\n[b:vars]\nansible_user=b\n[c:vars]\nansible_user=c\n[etcd]\nm":                                                                          "m=c@m",
		"[etcd]\nm ansible_user=own\n[etcd:vars]\nansible_user=group":                                                                                            "m=own@m",
		"[etcd]\nm ansible_connection=local":                                                       "m=127.0.0.1",
		"[etcd]\nm ansible_ssh_common_args='-J a@b:22,c -o Compression=yes -q'":                    "m=m via a@b:22,c",
		"[etcd]\nm ansible_ssh_common_args='-o ProxyJump=b'":                                       "m=m via b",
		"[etcd]\nm ansible_ssh_common_args=-oProxyJump=b":                                          "m=m via b",
		`[etcd]` + "\n" + `m ansible_ssh_common_args='-o ProxyCommand="ssh -p 2222 -W %h:%p u@b"'`: "m=m via u@b:2222",
		// What stands behind a number or a quoted text is a comment; behind any other text it is a part of it.
		"[etcd]\nm\n[etcd:vars]\nansible_port=2222 # all of them\nansible_user='u' # it's \"u\"": "m=u@m:2222",
		"[etcd]\nm ansible_port=\"2200\" ansible_user=\"'u'\"":                                   "m=u@m:2200",
		// Addresses, with a port and without.
		"[etcd]\n[10.0.0.1]:23\n[fd00::1]:24\nfd00::2":        "10.0.0.1=10.0.0.1:23 node-2=[fd00::1]:24 node-3=fd00::2",
		"[etcd]\nnode-2\nfd00::1\nfd00::2":                    "node-2=node-2 node-3=fd00::1 node-4=fd00::2",
		"etcd: { hosts: { 'm[1:2]:23': , '[fd00::1]:24': } }": "m1=m1:23 m2=m2:23 node-3=[fd00::1]:24",
		"etcd: { hosts: m }":                                  "m=m",
		"all: { children: { kube_control_plane: { hosts: m }, etcd: { children: kube_control_plane } } }": "m=m",
		// Ansible marks what comes from a plugin as unsafe, which only means that it is no template.
		`{"_meta": {"hostvars": {"m": {"ansible_user": {"__ansible_unsafe": "u"}}}}, "etcd": {"hosts": ["m"]}}`: "m=u@m",
		"etcd: { hosts: { m: { ansible_user: !unsafe u } } }":                                                   "m=u@m",
		`{"_meta": {"hostvars": {"m": {"motd": "\ud83d\ude00"}}}, "etcd": ["m"]}`:                               "m=m",
		// The ways to a host: the first one counts, as for ssh.
		"[etcd]\nm ansible_ssh_extra_args='-J b'":                                                         "m=m via b",
		"[etcd]\nm ansible_ssh_extra_args='-J b' ansible_ssh_common_args='-o ProxyJump=a'":                "m=m via a",
		"[etcd]\nm ansible_ssh_args='-C -o ControlMaster=auto -J b'":                                      "m=m via b",
		`[etcd]` + "\n" + `m ansible_ssh_extra_args='-o ProxyCommand="ssh -F /dev/null -l u -W %h:%p b"'`: "m=m via u@b",
		// kubespray's bastion host leads to all others, unless they say another way.
		"[bastion]\nb ansible_host=1.2.3.4 ansible_port=24 ansible_user=u\n[etcd]\nm":                            "m=m via u@1.2.3.4:24",
		"[bastion]\nb ansible_host=fd00::1\n[etcd]\nm":                                                           "m=m via [fd00::1]",
		"[bastion]\nb\nc\n[etcd]\nb\nc\nm\nl ansible_connection=local\n[all:vars]\nansible_user=u":               "b=u@b c=u@c m=u@m via u@b l=u@127.0.0.1",
		"[bastion]\nb\n[etcd]\nm ansible_ssh_common_args='-o StrictHostKeyChecking=no'":                          "m=m via b",
		"[bastion]\nb\n[etcd]\nm ansible_ssh_extra_args='-F ./ssh-bastion.conf'":                                 "m=m via b",
		"[bastion]\nb\n[etcd]\nm ansible_ssh_extra_args='-J c'":                                                  "m=m via c",
		"[bastion]\nb\n[etcd]\nm1 ansible_ssh_common_args=''\nm2 ansible_ssh_common_args='-o ProxyCommand=none'": "m1=m1 m2=m2 via none",
		"etcd: { hosts: { m1: { ansible_port: 23 }, 'm[2:3]': } }":                                               "m1=m1:23 m2=m2 m3=m3",
		"all: { children: { etcd: { children: { x: { hosts: { m: } } } } }, vars: { ansible_user: u } }":         "m=u@m",
	} {
		c, _, err := parseAny([]byte(text), "hosts", "/dir", "/dir/hosts", "/home/me")
		if err != nil {
			t.Errorf("%q: %v", text, err)
			continue
		}
		var got []string
		for _, n := range c.Nodes {
			one := n.Name + "=" + List([]remote.Node{n})
			if n.Jump != "" {
				one += " via " + n.Jump
			}
			got = append(got, one)
		}
		if g := strings.Join(got, " "); g != want {
			t.Errorf("%q:\ngot  %s\nwant %s", text, g, want)
		}
	}
}

// TestSourcesAreStrict: what is not understood is named with its line, and nothing else of
// the file is.
func TestSourcesAreStrict(t *testing.T) {
	for text, want := range map[string]string{
		"[kube_node]\nw":                                                   "hosts:1: .*no hosts in the groups",
		"[etcd]\nm[3:1]":                                                   "hosts:2: .*range",
		"[etcd]\nm[1:999999999]":                                           "hosts:2: .*range",
		"[etcd]\nm[1:3":                                                    "hosts:2: .*range",
		"[etcd]\nm 'open":                                                  "hosts:2: .*Cannot parse",
		"[etcd]\nm alone":                                                  "hosts:2: .*Cannot parse",
		"[etcd:what]\nm":                                                   "hosts:1: .*Cannot parse",
		"[etcd]\nm\n[x:vars]\nnothing":                                     "hosts:4: .*Cannot parse",
		"[etcd:children]\na\n[a:children]\na":                              "hosts:\\d: .*contains itself",
		"[etcd]\nm ansible_host={{ip}}":                                    "hosts:2: .*Only Ansible",
		"[etcd]\nm ansible_host='a b'":                                     "hosts:2: .*not a hostname",
		"[etcd]\nm ansible_host=-oProxy=x":                                 "hosts:2: .*not a hostname",
		"[etcd]\nm\n[etcd:vars]\nansible_user=u # who":                     "hosts:4: .*comment to a separate line",
		"cluster: c\nnodes:\n- name: m\n\taddress: x":                      "hosts:4: .*indented with a tab",
		"cluster: c\n\tnodes: [ m ]":                                       "hosts:2: .*indented with a tab",
		"[etcd]\nm ansible_port=x":                                         "hosts:2: .*not a port",
		"[etcd]\nm ansible_user=$(id)":                                     "hosts:2: .*not a valid user name",
		"[etcd]\na ansible_host=m\nb ansible_host=M":                       "hosts:3: .*already on line 2",
		"[etcd]\nm ansible_ssh_common_args='-o ProxyCommand=\"nc %h %p\"'": "hosts:2: .*ProxyCommand=nc",
		"[etcd]\nm ansible_ssh_extra_args='-o ProxyCommand=\"sh -c id\"'":  "hosts:2: .*ProxyCommand=sh.* in ansible_ssh_extra_args",
		"[etcd]\nm ansible_ssh_extra_args='-o \"ProxyCommand ssh -W %h:%p b id\"'":           "hosts:2: .*in ansible_ssh_extra_args",
		"[etcd]\nm ansible_ssh_args='-o ProxyCommand=\"ssh -o ProxyCommand=id -W %h:%p b\"'": "hosts:2: .*in ansible_ssh_args",
		"[etcd]\nm ansible_ssh_extra_args='-F ssh-bastion.conf'":                             "hosts:2: .*ssh-bastion.conf",
		"[etcd]\nm ansible_ssh_extra_args='-o ProxyCommand=\"ssh -i k -W %h:%p b\"'":         "hosts:2: .*its own key, /dir/k",
		"[bastion]\nb ansible_ssh_private_key_file=k\n[etcd]\nm":                             "hosts:2: .*its own key, /dir/k",
		"[bastion]\nb ansible_user=$(id)\n[etcd]\nm":                                         "hosts:2: .*not a valid user name",
		"[etcd]\nm ansible_user=\xe8\xe2\xe0\xed":                                            "hosts:2: .*not valid UTF-8",
		"cluster: \xe8\nnodes: [ { name: m } ]":                                              "hosts:1: .*cluster is not valid UTF-8",
		"etcd: { hosts: [ m ] }":                                                             "hosts:1: .*hosts of an Ansible inventory group",
		"[etcd]\nm ansible_ssh_common_args='-F other'":                                       "hosts:2: .*ansible_ssh_common_args",
		"[etcd]\nm ansible_ssh_common_args='-J $(id)'":                                       "hosts:2: .*not a valid jump host",
		"[etcd]\n" + strings.Repeat("m", 70):                                                 "hosts:2: .*not a valid name",
		"[etcd]\nm[1:60]":                                                                    "hosts:1: .*too many for an etcd cluster",
		"etcd: { hosts: { m: { ansible_host: !vault x } } }":                                 "hosts:1: .*Only Ansible",
		"etcd: { hosts: { m: { <<: x } } }":                                                  "hosts:1: .*Cannot parse",
		"etcd: &a { hosts: m, <<: *a }":                                                      "hosts:1: .*Cannot parse",
		"[etcd]\nm\n[etcd:vars]\nansible_group_priority=high":                                "hosts:4: .*Cannot parse",
		"etcd: { hosts: { m: { ansible_user: { __ansible_vault: secret } } } }":              "hosts:1: .*Only Ansible",
		"web: { hosts: m }":                                                                  "hosts:1: .*no hosts in the groups",
		"plugin: amazon.aws.aws_ec2":                                                         "ansible-inventory -i hosts --list",
		"#!/bin/sh\necho {}":                                                                 "ansible-inventory -i hosts --list",
		"clusters: []\ncontexts: []\ncurrent-context: \"\"\n":                                "hosts:1: .*no cluster for its current context",
		"clusters: x\ncontexts: []\nusers: [ secret ]":                                       "hosts:1: .*looks like a kubeconfig",
		"contexts: []\nclusters:\n- cluster: { server: \"https://127.0.0.1\" }":              "hosts:3: .*a loopback address",
		"contexts: []\nclusters:\n- cluster: { server: nowhere }":                            "hosts:3: .*not a URL",
	} {
		_, _, err := parseAny([]byte(text), "hosts", "/dir", "/dir/hosts", "/home/me")
		if err == nil || !regexp.MustCompile(want).MatchString(err.Error()) || strings.Contains(err.Error(), "secret") {
			t.Errorf("%q:\ngot  %v\nwant %s", text, err, want)
		}
	}
}

// TestEncodings: a file is the same in whatever encoding Windows has saved it.
func TestEncodings(t *testing.T) {
	wide := func(s string) string {
		var b strings.Builder
		b.WriteString("\xff\xfe")
		for _, u := range utf16.Encode([]rune(s)) {
			b.Write([]byte{byte(u), byte(u >> 8)})
		}
		return b.String()
	}
	for name, text := range map[string]string{
		"inventory":    "[etcd]\r\nm1 ansible_host=10.0.0.1 # COMMENT\r\n# COMMENT\r\nm2\r\n",
		"cluster file": "cluster: c # COMMENT\r\nnodes:\r\n- { name: m1, address: 10.0.0.1 }\r\n# COMMENT\r\n- name: m2\r\n",
	} {
		said := strings.ReplaceAll(text, "COMMENT", "старый")
		for encoding, data := range map[string]string{
			"UTF-8": said, "UTF-8 with a mark": "\ufeff" + said, "UTF-16": wide(said),
			"Windows-1251": strings.ReplaceAll(text, "COMMENT", "\xf1\xf2\xe0\xf0\xfb\xe9"),
		} {
			c, _, err := parseAny([]byte(data), "hosts", "/dir", "/dir/hosts", "/home/me")
			if err != nil || len(c.Nodes) != 2 || c.Nodes[0].Address != "10.0.0.1" || c.Nodes[1].Name != "m2" {
				t.Errorf("%s in %s: %+v, %v", name, encoding, c.Nodes, err)
			}
		}
	}
}

// TestRetyped: what was copied out of a chat or a web page, or saved with the lines of an old
// Mac, is what was meant. A code fence is refused by its name.
func TestRetyped(t *testing.T) {
	for name, text := range map[string]string{
		"inventory":    "[etcd]\nm1 ansible_host=10.0.0.1\nm2\n",
		"cluster file": "cluster: c\nnodes:\n- { name: m1, address: 10.0.0.1 }\n- name: m2\n",
	} {
		for how, data := range map[string]string{
			"old Mac":     strings.ReplaceAll(text, "\n", "\r"),
			"hard spaces": strings.ReplaceAll(text, " ", "\u00a0"),
			"invisible":   strings.ReplaceAll(text, "m1", "m1\u200b"),
		} {
			c, _, err := parseAny([]byte(data), "hosts", "/dir", "/dir/hosts", "/home/me")
			if err != nil || len(c.Nodes) != 2 || c.Nodes[0].Address != "10.0.0.1" || c.Nodes[1].Name != "m2" {
				t.Errorf("%s, %s: %+v, %v", name, how, c.Nodes, err)
			}
		}
	}
	if _, _, err := parseAny([]byte("```\n[etcd]\nm1\n```"), "f", "/dir", "/dir/f", "/home/me"); err == nil || !strings.Contains(err.Error(), "Markdown") {
		t.Error(err)
	}
}

// TestCapitals: a variable that Ansible does not know is not taken, and not passed over in silence.
func TestCapitals(t *testing.T) {
	c, warnings, err := parseAny([]byte("[etcd]\nm\n[etcd:vars]\nAnsible_User=ops\n"), "hosts", "/dir", "/dir/hosts", "/home/me")
	if err != nil || c.Nodes[0].User != "" || len(warnings) != 1 || !strings.Contains(warnings[0].Error(), "hosts:4: Ansible does not recognize Ansible_User") {
		t.Errorf("%+v, %v, %v", c.Nodes, warnings, err)
	}
}

// TestBastionKey: the keys of a node hold for its jump host too, so both are offered.
func TestBastionKey(t *testing.T) {
	const text = "[bastion]\nb ansible_ssh_private_key_file=gate\n[etcd]\nm1 ansible_ssh_private_key_file=own\nm2 ansible_ssh_private_key_file=gate"
	c, warnings, err := parseAny([]byte(text), "hosts", "/dir", "/dir/hosts", "/home/me")
	if err != nil || len(warnings) != 3 { // each line's missing file once
		t.Fatalf("%v, %v", warnings, err)
	}
	if !reflect.DeepEqual(c.Nodes[0].IdentityFiles, []string{"/dir/own", "/dir/gate"}) || !reflect.DeepEqual(c.Nodes[1].IdentityFiles, []string{"/dir/gate"}) {
		t.Errorf("%+v", c.Nodes)
	}
}

// FuzzSources: whatever the file says, there is no panic and no endless work, every problem
// prints, and what is accepted is safe.
func FuzzSources(f *testing.F) {
	for _, file := range []string{"kubespray/nova-prod/inventory.ini", "kubespray/hosts.yaml", "admin.conf"} {
		b, err := os.ReadFile(filepath.Join("testdata", file))
		if err != nil {
			f.Fatal(err)
		}
		f.Add(string(b))
	}
	f.Add("[bastion]\n[fd00::1]:22\n[etcd]\n[10.0.0.1]:23 ansible_ssh_extra_args='-o ProxyCommand=\"ssh -i k -W %h:%p u@b\"'\n[etcd:vars]\nansible_port='22' # x")
	f.Add("x: &a { <<: [ *a, { hosts: m } ] }\netcd: { <<: *a }")
	f.Add(`{"_meta": {"hostvars": {"m": {"ansible_port": 23}}}, "etcd": {"hosts": ["m"], "children": ["a"]}, "a": ["n"]}`)
	f.Add("all: &a { children: { etcd: { hosts: { 'm[1:3]': }, children: *a } } }")
	f.Fuzz(func(t *testing.T, text string) {
		c, warnings, err := parseAny([]byte(text), "hosts", "/dir", "/dir/hosts", "/home/me")
		for _, w := range warnings {
			if said := msg.New("ru").S(w.Message()); remote.Clean(said) != said {
				t.Errorf("unsafe warning %q", said)
			}
		}
		if err != nil {
			if remote.Clean(err.Error()) != err.Error() {
				t.Errorf("unsafe error %q", err)
			}
			return
		}
		checkSafe(t, c)
	})
}
