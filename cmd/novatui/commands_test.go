package main

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
)

// TestTextsWithCommandsGoThroughTheLayout: terminal.text, what prints with it, and Console.T drop the marks, and their
// commands would stay in their sentence.
func TestTextsWithCommandsGoThroughTheLayout(t *testing.T) {
	pr := msg.New("en").Marked()
	for _, file := range goFiles(t, "cmd/novatui", "app") {
		source, err := os.ReadFile(filepath.Join("../..", file))
		if err != nil {
			t.Fatal(err)
		}
		for _, call := range regexp.MustCompile(`(?:\.text|\.printLine|\.printWrapped|\b[cdr]\.T|[cC]onsole\.T)\("([a-z.-]+)"[,)]`).FindAllSubmatch(source, -1) {
			if slices.ContainsFunc(msg.Split(pr.T(string(call[1]))), func(b msg.Block) bool { return b.Command }) {
				t.Errorf("%s: %s has a command: print it with terminal.advise", file, call[1])
			}
		}
	}
}

func TestCommandsOfADiagnosisCanBePasted(t *testing.T) {
	pki := "/etc/kubernetes/pki/etcd/"
	f := etcdops.Facts{Nodes: []nodeops.NodeFacts{{
		Node: "kube1", Reachable: true, Platform: nodeops.PlatformKubeadm,
		Endpoint: nodeops.EndpointFacts{Healthy: true},
		Env: etcdconf.EnvFacts{Values: map[string]string{
			"ETCD_LISTEN_CLIENT_URLS": "https://127.0.0.1:2379", "ETCD_ADVERTISE_CLIENT_URLS": "https://127.0.0.1:2379",
			"ETCD_TRUSTED_CA_FILE": pki + "ca.crt", "ETCD_CERT_FILE": pki + "server.crt", "ETCD_KEY_FILE": pki + "server.key",
		}},
	}}}
	v := etcdops.Verdict{Causes: []etcdops.Cause{{
		ID: "new-machine", Node: "kube2", Confidence: etcdops.Certain,
		Do: []msg.Msg{
			msg.M("diagnosis.do.remove-old-member", f.WithEtcdctl("detail", "a2", "hostname", "kube2")...),
			msg.M("diagnosis.do.join", "node", "kube2"),
		},
		Commands: []etcdops.FixCommand{{Node: "kube2", Line: "sed -i 's/a  b/c/' /etc/fstab"}, {Node: "kube2", Line: "swapoff -a"}},
	}}}
	for _, lang := range msg.Languages {
		p := &program{term: terminal{printer: msg.New(lang)}}
		p.term.origin.Nodes = "root@kube1"
		var out bytes.Buffer
		p.term.stdout = &out
		if err := p.term.console().WriteDiagnosis(output.NewDiagnosis(f, v, nil, p.term.advicePrinter())); err != nil {
			t.Fatal(err)
		}
		lines := strings.Split(out.String(), "\n")
		for _, want := range []string{
			"crictl exec $(crictl ps -q --name '^etcd$') etcdctl --endpoints=https://127.0.0.1:2379 --cacert=" + pki + "ca.crt --cert=" + pki +
				"server.crt --key=" + pki + "server.key member remove a2",
			"kubectl --kubeconfig /etc/kubernetes/admin.conf delete node --ignore-not-found kube2",
			"novatui plan join --node kube2 --nodes root@kube1 --out join-plan.json",
		} {
			at := slices.IndexFunc(lines, func(line string) bool { return strings.TrimSpace(line) == want })
			if at < 0 {
				t.Fatalf("%s: no line %s in\n%s", lang, want, &out)
			}
			if said, err := exec.CommandContext(t.Context(), "sh", "-n", "-c", lines[at]).CombinedOutput(); err != nil {
				t.Errorf("%s: %s", lines[at], said)
			}
		}
		block := "\n" + p.term.text("advice.on-node", "node", "kube2") + "\n    sed -i 's/a  b/c/' /etc/fstab\n    swapoff -a\n"
		if !strings.Contains(out.String(), block) {
			t.Errorf("%s: no block %s in\n%s", lang, block, &out)
		}
	}
}
