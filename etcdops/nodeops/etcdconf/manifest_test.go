package etcdconf

import (
	"errors"
	"fmt"
	"strings"
	"testing"
)

// TestParseManifest: flags count more than the environment, as they do for etcd.
func TestParseManifest(t *testing.T) {
	const text = `apiVersion: v1
kind: Pod
metadata:
  labels:
    component: etcd
spec:
  containers:
  - command:
    - etcd
    - --data-dir=/var/lib/etcd
    - --initial-cluster=kube1=https://10.78.0.11:2380
    - "--name=kube1"
    env:
    - {name: ETCD_NAME, value: other}
    - {name: ETCD_QUOTA_BACKEND_BYTES, value: "8589934592"}
    name: etcd
`
	got, err := ParseManifest([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	want := map[string]string{
		"ETCD_DATA_DIR": "/var/lib/etcd", "ETCD_INITIAL_CLUSTER": "kube1=https://10.78.0.11:2380",
		"ETCD_NAME": "kube1", "ETCD_QUOTA_BACKEND_BYTES": "8589934592",
	}
	if len(got) != len(want) {
		t.Errorf("%v", got)
	}
	for name, value := range want {
		if got[name] != value {
			t.Errorf("%s is %q, want %q", name, got[name], value)
		}
	}
	for _, bad := range []string{"", "kind: Pod\n", "spec: [", "spec: {containers: [{name: web}]}"} {
		if _, err := ParseManifest([]byte(bad)); !errors.Is(err, ErrManifest) {
			t.Errorf("%q: %v", bad, err)
		}
	}
}

func TestDataDirOfAPodIsFoundThroughItsVolume(t *testing.T) {
	const manifest = `spec:
  containers:
  - name: etcd
    command: [etcd, --data-dir=%s]
    volumeMounts: [{name: etcd-data, mountPath: /var/lib/etcd}]
  volumes: [{name: etcd-data, hostPath: {path: %s}}]
`
	for _, c := range []struct {
		flag, host, onNode string
		unmounted          bool
	}{
		{"/var/lib/etcd", "/var/lib/etcd", "/var/lib/etcd", false},
		{"/var/lib/etcd", "/restored", "/restored", false},
		{"/var/lib/etcd/new", "/restored/", "/restored/new", false},
		{"/var/lib/etcd-restored", "/var/lib/etcd", "/var/lib/etcd-restored", true},
	} {
		for _, newline := range []string{"\n", "\r\n"} {
			var e EnvFacts
			values, err := ReadStaticPod(&e, []byte(strings.ReplaceAll(fmt.Sprintf(manifest, c.flag, c.host), "\n", newline)))
			if err != nil || values["ETCD_DATA_DIR"] != c.onNode || e.Volume.Unmounted != c.unmounted || e.Volume.MountPath != "/var/lib/etcd" {
				t.Errorf("%+v: %v, %+v, %v", c, values, e.Volume, err)
			}
		}
	}
}

func TestManifestFlagsInEveryForm(t *testing.T) {
	for container, want := range map[string]struct{ values, problem string }{
		"command: [etcd], args: [--name=a]":                      {"map[ETCD_NAME:a]", ""},
		"args: [--name=a, --name=b]":                             {"map[ETCD_NAME:b]", ""},
		"command: [etcd, --quota-backend-bytes, 9, --name=a]":    {"map[ETCD_NAME:a ETCD_QUOTA_BACKEND_BYTES:9]", ""},
		"command: [etcd, --force-new-cluster, --name=a]":         {"map[ETCD_FORCE_NEW_CLUSTER:true ETCD_NAME:a]", ""},
		"command: [etcd, --data-dir], args: [/d]":                {"map[ETCD_DATA_DIR:/d]", "--data-dir=VALUE"},
		"command: [etcd], args: [--initial-cluster, a=http://x]": {"map[ETCD_INITIAL_CLUSTER:a=http://x]", "--initial-cluster=VALUE"},
		"command: [etcd, '--name a', --]":                        {"map[]", ""},
	} {
		var e EnvFacts
		values, err := ReadStaticPod(&e, []byte("spec: {containers: [{name: etcd, "+container+"}]}"))
		if err != nil || fmt.Sprint(values) != want.values || !strings.Contains(e.Error, want.problem) || want.problem == "" && e.Error != "" {
			t.Errorf("%s: got %v, %q, %v", container, values, e.Error, err)
		}
	}
}
