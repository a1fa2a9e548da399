package kubeadm_test

import (
	"slices"
	"strings"
	"testing"
)

var sampleFiles = nodeFiles{
	manifestDir + "etcd.yaml": `    - --name=a
    - --cert-file=/pki/server.crt
    - --data-dir=/data
    - --listen-client-urls=https://127.0.0.1:2379,https://192.0.2.1:2379
    - --range=198.51.100.0/24
    image: registry.invalid/etcd:3.6.1-0
`,
	kubernetesDir + "kubelet.conf": "    server: https://192.0.2.1:6443\n    client-key: /kubelet/current.pem\n",
	kubeletConfig:                  "    clientCAFile: /pki/server.crt\n",

	"/pki/server.crt": "server", "/pki/peer.crt": "peer", "/pki/peer.key": "key", "/kubelet/current.pem": "pair", "/kubelet/dated.pem": "pair",
}

func TestDeriveFaults(t *testing.T) {
	// Each fault has a part of the new content, and a text that names it.
	want := map[string][2]string{
		"misspelled etcd-name":                {"--nae=a", "not defined: -nae"},
		"misspelled etcd-cert-file":           {"--cert-fie=/", "--cert-file is missing"},
		"misspelled etcd-data-dir":            {"--data-dr=/", "data-dr"},
		"misspelled etcd-listen-client-urls":  {"--listen-client-urs=", "`--listen-client-urs`"},
		"misspelled etcd-range":               {"--rane=", "--rane"},
		"path etcd-cert-file":                 {"=/pki/server2.crt\n", "--cert-file=/pki/server2.crt"},
		"path etcd-data-dir":                  {"=/data2\n", "--data-dir"},
		"port etcd-listen-client-urls":        {":2379,https://192.0.2.1:12379\n", "listen-client-urls"},
		"address etcd-listen-client-urls":     {"127.0.0.1:2379,https://192.0.2.250:2379\n", "listen-client-urls"},
		"image etcd":                          {"/etcd:3.6.1-09\n", "pull registry.invalid/etcd:3.6.1-09."},
		"port kubelet.conf-server":            {"192.0.2.1:16443\n", "/etc/kubernetes/kubelet.conf"},
		"address kubelet.conf-server":         {"192.0.2.250:6443\n", "/etc/kubernetes/kubelet.conf"},
		"path kubelet-clientCAFile":           {": /pki/server2.crt\n", "x509.clientCAFile"},
		"removed kubelet-current.pem":         {"", "open /kubelet/current.pem: no such file"},
		"emptied kubelet-current.pem":         {"", "/kubelet/current.pem"},
		"removed pki-server.crt":              {"", "/pki/server.crt"},
		"emptied pki-server.crt":              {"", "/pki/server.crt"},
		"swapped pki-server.crt-for-peer.crt": {"peer", "/pki/server.crt"},
	}
	const others = "the name in --peer-cert-file, /pki/server.crt.old, /etc/pki/server.crt or etcd:3.6.1-0"
	for _, f := range deriveFaults(sampleFiles, "192.0.2.250") {
		name := string(f.kind) + " " + f.subject
		w, ok := want[name]
		delete(want, name)
		if !ok || !strings.Contains(f.content, w[0]) || !f.mention.MatchString(w[1]) || f.mention.MatchString(others) {
			t.Errorf("%s: got %q named by %s, want %q (expected: %t)", name, f.content, f.mention, w, ok)
		}
		if f.file == "/pki/server.crt" && !slices.Equal(f.readers, []component{etcdPod, kubeletUnit}) {
			t.Errorf("%s: got the readers %s", name, f.readers)
		}
		if f.movesData != (name == "path etcd-data-dir") {
			t.Errorf("%s: movesData is %t", name, f.movesData)
		}
	}
	if len(want) > 0 {
		t.Errorf("not derived: %q", want)
	}
}

func TestDrawMutations(t *testing.T) {
	faults := deriveFaults(sampleFiles, "192.0.2.250")
	draw := func(seed uint64) (names []string, firstKinds map[faultKind]bool) {
		firstKinds = map[faultKind]bool{}
		for i, m := range drawMutations(map[string][]fault{"a": faults, "b": faults, "c": faults}, faultKinds, seed) {
			_, name, _ := strings.Cut(m.name, "-")
			if names = append(names, name); i < len(faultKinds) {
				firstKinds[m.first().kind] = true
			}
		}
		return names, firstKinds
	}
	names, firstKinds := draw(1)
	again, _ := draw(1)
	other, _ := draw(2)
	if !slices.Equal(names, again) || slices.Equal(names, other) {
		t.Error("the seed alone must decide the order")
	}
	if len(firstKinds) != len(faultKinds) {
		t.Errorf("the first mutations have only the kinds %v", firstKinds)
	}
	if distinct := slices.Compact(slices.Sorted(slices.Values(names))); len(distinct) != len(names) || len(names) != 4*len(faults) {
		t.Errorf("got %d mutations, %d of them distinct, want %d", len(names), len(distinct), 4*len(faults))
	}
}
