package main

import (
	"bytes"
	"path/filepath"
	"strings"
	"testing"
)

func TestDiagnoseFrom(t *testing.T) {
	const saved, log = "../../app/bundle/testdata/corrupt-member.json.gz", "../../etcdops/diagnosis/testdata/corrupt-wal.log"
	dir := t.TempDir()
	copied := filepath.Join(dir, "bundle.json")
	for _, c := range []struct {
		args   []string
		status int
		want   string
	}{
		{[]string{"--from", saved}, 0, "OFFLINE: cluster1 as of"},
		{[]string{"--from", saved, "-o", "chat"}, 0, "OFFLINE"},
		{[]string{"--from", saved, "--lang", "ru", "--save", copied}, 0, "узлов: 3"},
		{[]string{"--from", copied}, 0, "rejoin on node2"},
		{[]string{"--from", log}, 0, "wal-corrupt"},
		{[]string{"--save", copied}, 2, "already exists"},
		{[]string{"--save", "--anonymize"}, 2, "needs a file name"},
		{[]string{saved}, 2, "novatui diagnose --from"},
		{[]string{"--anonymize"}, 2, "needs --save"},
		{[]string{"--from", ""}, 2, "--from"},
		{[]string{"--from", saved, "--cluster", "prod.yaml"}, 2, "selects a live cluster"},
		{[]string{"--from", log, saved}, 2, "cannot be combined"},
		{[]string{"--from", log, "--save", copied + ".gz"}, 2, "is not a bundle"},
	} {
		var out bytes.Buffer
		p := &program{term: terminal{stdout: &out, stderr: &out, env: []string{"XDG_STATE_HOME=" + dir, "HOME=" + dir}}}
		status := p.run(append([]string{"diagnose"}, c.args...))
		if status != c.status || !strings.Contains(strings.Join(strings.Fields(out.String()), " "), c.want) {
			t.Errorf("%q: status %d, want %d and %q:\n%s", c.args, status, c.status, c.want, &out)
		}
	}
}
