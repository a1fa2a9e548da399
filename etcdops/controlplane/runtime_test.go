package controlplane

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/test/testkit/scripttest"
)

// fakeSystemctl shows the units for which there is a file beside it.
const fakeSystemctl = `#!/bin/sh
for unit; do
	case $unit in *.service) ;; *) continue ;; esac
	echo "Id=$unit"
	cat "${0%/*}/$unit" 2>/dev/null || printf 'LoadState=not-found\nActiveState=inactive\n'
	echo
done
`

func TestCRIDockerdIsFoundByEitherName(t *testing.T) {
	const (
		upstream, kubespray = "cri-docker.service", "cri-dockerd.service"
		running             = "ActiveState=active\nUnitFileState=disabled\n" // as when its socket has started it
		stopped             = "ActiveState=inactive\nUnitFileState=enabled\n"
		leftover            = "ActiveState=inactive\nUnitFileState=disabled\n"
	)
	root := scripttest.Tree(t, map[string]string{
		"etc/kubernetes/manifests/kube-apiserver.yaml": readSampleManifest(t),
		"var/lib/kubelet/config.yaml":                  "containerRuntimeEndpoint: unix:///var/run/cri-dockerd.sock\n",
	})
	for name, c := range map[string]struct {
		units map[string]string
		want  string
	}{
		"upstream":                      {map[string]string{upstream: stopped}, upstream},
		"Kubespray":                     {map[string]string{kubespray: stopped}, kubespray},
		"only the first runs":           {map[string]string{upstream: running, kubespray: stopped}, upstream},
		"only the second runs":          {map[string]string{upstream: stopped, kubespray: running}, kubespray},
		"upstream beside a leftover":    {map[string]string{upstream: stopped, kubespray: leftover}, upstream},
		"Kubespray's beside a leftover": {map[string]string{upstream: leftover, kubespray: stopped}, kubespray},
	} {
		t.Run(name, func(t *testing.T) {
			bin := scripttest.Tree(t, c.units)
			testkit.Must(t, os.WriteFile(filepath.Join(bin, "systemctl"), []byte(fakeSystemctl), 0o700)) //nolint:gosec // It is a program.
			t.Setenv("PATH", bin+":"+os.Getenv("PATH"))
			for _, shell := range scripttest.Shells(t) {
				out, stderr, _ := scripttest.Run(shell, "", "plane.sh", root)
				if n, _, err := parseProbe([]byte(out)); err != nil || n.Runtime.Name != c.want {
					t.Errorf("%v: got %+v, want %s: %v\n%s", shell, n.Runtime, c.want, err, stderr)
				}
			}
		})
	}
}
