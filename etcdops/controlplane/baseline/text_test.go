package baseline

import (
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/controlplane/change"
)

func maskText(file, text string) string {
	lines := slices.Collect(strings.Lines(text))
	var masked []string
	for i := range lines {
		masked = append(masked, maskLine(entry{config, controlplane.Kubelet, file}, lines, i))
	}
	return strings.Join(masked, "\n")
}

func TestSecretsAreMaskedInEveryPlace(t *testing.T) {
	places := map[string][]string{
		"/pod.yaml": {
			"    - --oidc-client-secret=§", "    - --password\n    - §", "    - '--token=§'", "env:\n- name: A\n  value: §", "env:\n- name: A\n  vaule: §",
			"env:\n- {name: A, value: §}",
			"env:\n- name: A\n  value: |\n    §", "value: https://ops:§@proxy", "httpHeaders:\n- name: Authorization\n  value: Bearer §",
			"staticPodURLHeader:\n  X-Login:\n  - §", "# §", "maxPods: 5 # §", "command: [etcd, --root-password=§]", "token: §",
		},
		"/config.toml": {`password = "§"`, `  auth = "§"`, `identitytoken = '§'`, `password = "a §"`, `endpoint = ["https://ops:§@mirror"]`, `Authorization = "Basic §"`},
		"/unit.conf": {
			`Environment="HTTPS_PROXY=http://ops:§@proxy:3128"`, `Environment=API_KEY=§`, `ETCDCTL_USER=root:§`, `ETCD_DISCOVERY=https://discovery.etcd.io/§`,
			`KUBELET_EXTRA_ARGS=--manifest-url-header=Login:§`, `ExecStart=/bin/login --password §`, `export DB_PASSWORD='a §'`,
		},
	}
	for file, lines := range places {
		for _, line := range lines {
			for _, value := range []string{"hunter2", "/Zk9+aB3=", "c2VjcmV0", "1234567"} {
				if masked := maskText(file, strings.ReplaceAll(line, "§", value)); strings.Contains(masked, value) {
					t.Errorf("%s shows %s", file, masked)
				}
			}
		}
	}
}

func TestUsualLinesAreShown(t *testing.T) {
	for file, lines := range map[string][]string{
		"/pod.yaml":    {"    - --feature-gates=RemoveSelfLink=false", "    - --kube-api-qps=200", "cgroupDriver: systemd", "    image: k8s.example/etcd:3.6.4-0@sha256:0a"},
		"/config.toml": {"  SystemdCgroup = true", `[plugins."io.containerd.grpc.v1.cri"]`, `sandbox_image = "k8s.example/pause:3.10"`, `root = "/var/lib/containerd"`},
		"/unit.conf":   {`KUBELET_KUBEADM_ARGS="--node-ip=10.0.0.1 --max-pods=5"`, "ETCD_KEY_FILE=/etc/ssl/etcd/member-key.pem", "ETCD_NAME=etcd1", "[Service]"},
	} {
		for _, line := range lines {
			if masked := maskText(file, line); masked != line {
				t.Errorf("%s became %s", line, masked)
			}
		}
	}
}

func TestWhatAnErrorNamesIsTakenOut(t *testing.T) {
	for _, c := range []struct{ program, text, message, want string }{
		{controlplane.APIServer, "- --a=1\n- --gone=2\n", "Error: unknown flag: --gone", "- --a=1\n"},
		{controlplane.APIServer, "- --feature-gates=A=true\n", `invalid argument "A=true" for "--feature-gates" flag: unrecognized feature gate: A`, ""},
		{controlplane.APIServer, "- --enable-admission-plugins=NodeRestriction,Old\n", `plugin "Old" is unknown`, "- --enable-admission-plugins=NodeRestriction\n"},
		{controlplane.APIServer, "- --service-cluster-ip-range=x\n", `--service-cluster-ip-range is invalid`, "- --service-cluster-ip-range=x\n"},
		{controlplane.Kubelet, `ARGS="--network-plugin=cni --v=2"`, "unknown flag: --network-plugin", `ARGS=" --v=2"`},
		{controlplane.Kubelet, `ARGS="--confg=/c"`, "unknown flag: --confg", `ARGS="--config=/c"`},
		{controlplane.Kubelet, `ARGS="--config=/c --confg=/d"`, "unknown flag: --confg", `ARGS="--config=/c "`},
		{controlplane.APIServer, "- --authorisation-mode=RBAC\n", "unknown flag: --authorisation-mode", "- --authorization-mode=RBAC\n"},
		{"containerd", "SystemdCgroup = True\n", "failed to load TOML: /c.toml: (1, 17): no value", "SystemdCgroup = true\n"},
		{controlplane.Kubelet, `ARGS="--v=2"`, "Flag --v has been deprecated", `ARGS="--v=2"`},
		{controlplane.Kubelet, "featureGates:\n  Old: true\nOld: 1\n", "unrecognized feature gate: Old", "featureGates:\nOld: 1\n"},
	} {
		if got := takeOutRejected(entry{config, c.program, "/c.toml"}, c.text, []string{c.message}); got != c.want {
			t.Errorf("%q with %q became %q", c.text, c.message, got)
		}
	}
}

func TestSettingThatAnErrorNamesIsTakenOut(t *testing.T) {
	const toml = "version = 2\nroot = \"/srv/cri\"\n[plugins]\n  snapshotter = \"zfs\"\n  image = \"registry.example/pause:9\"\n  list = [\n  ]\n"
	const yaml = "staticPodPath: /etc/pods\nmaxPods: many\nevictionHard:\n  nodefs.available: 1\n"
	for _, c := range []struct{ program, file, text, message, gone string }{
		{"containerd", "/c.toml", toml, `failed to find snapshotter "zfs"`, "snapshotter"},
		{"containerd", "/c.toml", toml, `failed to get "registry.example/pause:9"`, "image"},
		{"containerd", "/c.toml", toml, "failed to load TOML: /c.toml: (4, 17): no value", "snapshotter"},
		{"containerd", "/c.toml", toml, "failed to unmarshal TOML at row 5 column 3", "image"},
		{"containerd", "/c.toml", toml, "failed to unmarshal TOML at row 6 column 3", ""},
		{"containerd", "/c.toml", toml, "skip loading plugin zfs", ""},
		{"containerd", "/c.toml", toml, "mkdir /srv/cri: read-only file system", ""},
		{controlplane.Kubelet, "/c.yaml", yaml, "cannot unmarshal string into KubeletConfiguration.maxPods of type int32", "maxPods"},
		{controlplane.Kubelet, "/c.yaml", yaml, "/other.yaml: yaml: line 2: did not find expected key", ""},
		{controlplane.Kubelet, "/c.yaml", yaml, "staticPodPath /etc/pods does not exist, and evictionHard is wrong", ""},
		{controlplane.Kubelet, "/c.yaml", "healthzBindAddress: 127.0.0.1\n", "dial 127.0.0.1:5000 from 127.0.0.1", ""},
		{controlplane.Kubelet, "/c.yaml", "crashLoopBackOff: {}\n", "failed to StartContainer with CrashLoopBackOff: back-off 10s", ""},
		{controlplane.APIServer, "/c.yaml", "failurePolicy: Denny\n", `failurePolicy: unsupported value "Denny"`, ""},
	} {
		want := slices.DeleteFunc(slices.Collect(strings.Lines(c.text)), func(line string) bool { return c.gone != "" && strings.Contains(line, c.gone) })
		if got := takeOutRejected(entry{config, c.program, c.file}, c.text, []string{c.message}); got != strings.Join(want, "") {
			t.Errorf("%q gave %q", c.message, got)
		}
	}
}

func TestSandboxImageBecomesOneThatTheNodeHas(t *testing.T) {
	const config = "[plugins]\n  sandbox_image = \"registry.example/pause:9\"\n"
	present := []string{"own.example/pause:3.10"}
	if got := usePresentSandbox(config, present, []string{`failed to get sandbox image \"registry.example/pause:9\"`}); !strings.HasSuffix(got, `= "own.example/pause:3.10"`+"\n") {
		t.Errorf("got %q", got)
	}
	if got := usePresentSandbox(config, present, []string{"failed to create a sandbox"}); got != config {
		t.Errorf("an error that does not name the image gave %q", got)
	}
}

// With the other version as the reference, every edit can be undone, and together they give that version.
func FuzzSplicesGiveTheOtherVersion(f *testing.F) {
	f.Add("A=1\nB=2\nC=3", "A=2\nB=3\n")
	f.Add("", "x: 1\n")
	f.Add("- --a\n- --b\r\n", "- --b\r\n- --c=1\n")
	f.Fuzz(func(t *testing.T, current, wanted string) {
		if slices.ContainsFunc(slices.Collect(strings.Lines(current+"\x00"+wanted)), isComment) || strings.ContainsAny(current+wanted, "#;") {
			t.Skip("a comment is no edit")
		}
		got := current
		for _, e := range slices.Backward(listEdits(entry{config, controlplane.Kubelet, "/env"}, current, version{text: wanted, referenceText: wanted})) {
			for _, s := range slices.Backward(e.Splices) {
				got = got[:s.Cut.Start] + wanted[s.Copy.Start:s.Copy.End] + s.Text + got[s.Cut.End:]
			}
		}
		if !slices.Equal(strings.Fields(got), strings.Fields(wanted)) {
			t.Errorf("%q became %q, want %q", current, got, wanted)
		}
	})
}

func FuzzSurvey(f *testing.F) {
	f.Add("@begin\n@host\nnow=5\n@entries\n|config etcd /manifests/etcd.yaml\n@record\n|1 - 0:0 600 binary etcd /e\n@stat\n|0:0 600 1 1 /e\n@text /manifests/etcd.yaml\nYQ==\n@end\n")
	f.Fuzz(func(t *testing.T, out string) {
		s, err := parseSurvey([]byte(out), Node{})
		if err != nil {
			return
		}
		for _, r := range s.buildIndex() {
			if again, ok := parseRecorded(r.String()); !ok || again.entry != r.entry {
				t.Errorf("the record's line %q cannot be read", r)
			}
		}
		if slices.ContainsFunc(s.Compare(Elsewhere{}, controlplane.StaticPods()), func(c change.File) bool { return strings.ContainsAny(c.Path, "\x1b\n") }) {
			t.Error("a path has a control character")
		}
	})
}
