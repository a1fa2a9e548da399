//go:build e2e && linux

package e2e_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/test/hosts"
	"github.com/novatui/novatui/test/suite"
)

// TestForms: etcd as people run it on their hosts, in one cluster for each release. The cluster file says
// nothing of it. It is found healthy, each member is repaired, and then all data are lost. Afterwards
// each unit, with its drop-ins, is what it was. Unless everything is asked for, every second member is
// repaired: the restore stops, reconfigures and starts them all.
func TestForms(t *testing.T) {
	aheadOfOthers(t)
	for name, o := range map[string]hosts.Options{
		"packages": {
			Versions: []string{hosts.DebianVersion}, EtcdUser: true,
			Forms: []hosts.Form{hosts.DebianPackage, hosts.RHELPackage, hosts.Contrib},
		},
		"by hand": {
			Nodes: 5, EtcdUser: true, Sudo: true, SecurePath: true, SmallTmp: true, NoisyShell: true,
			Forms: []hosts.Form{hosts.OnlyFlags, hosts.ConfigFile, hosts.TemplateUnit, hosts.Kubespray, hosts.Container},
		},
	} {
		t.Run(name, func(t *testing.T) {
			h := start(t, o)
			if d := suite.Diagnose(t, h); d.State != "healthy" || len(d.Causes) > 0 {
				t.Fatalf("%s: %+v", d.State, d.Causes)
			}
			before := units(t, h)
			for i, form := range o.Forms {
				if !full && i%2 == 0 {
					continue
				}
				c := named(t, "corrupt-db")
				c.Nodes, c.On = []int{i}, []int{i}
				suite.Run(t, h, c)
				t.Logf("%s: rejoined", form)
			}
			suite.Run(t, h, named(t, "lose-all"))
			if now := units(t, h); !slices.Equal(now, before) {
				t.Errorf("the units are\n%s\nand were\n%s", strings.Join(now, "\n"), strings.Join(before, "\n"))
			}
		})
	}
}

// units is what systemd reads of etcd on each node, file by file: it has an order of its own for the files,
// which is another one the next time.
func units(t *testing.T, h *hosts.Hosts) []string {
	t.Helper()
	var all []string
	for _, node := range h.Nodes() {
		text, err := h.Exec(t.Context(), node, "systemctl", "cat", "etcd*")
		if err != nil {
			t.Fatal(err)
		}
		files := strings.Split("\n"+strings.TrimSpace(text), "\n# /")
		for i, file := range files {
			files[i] = strings.TrimSpace(file)
		}
		slices.Sort(files)
		all = append(all, strings.Join(files, "\n# /"))
	}
	return all
}
