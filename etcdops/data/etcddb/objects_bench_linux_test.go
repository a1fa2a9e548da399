package etcddb

import (
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"
)

// BenchmarkMillionKeys runs `snapshot get` of one object (at most 2 s and 150 MB) and `snapshot show` (200 MB) on a snapshot
// of a million ConfigMaps. The memory is the kernel's peak, with the pages of the mapped file.
func BenchmarkMillionKeys(b *testing.B) {
	const program = "../../../bin/novatui"
	if _, err := os.Stat(program); err != nil {
		b.Skip("make build first: ", err)
	}
	s := openStore(b, b.TempDir()+"/db")
	s.kubernetes("8c1e")
	for i := range 1_000_000 {
		namespace, name := fmt.Sprintf("team-%d", i%500), fmt.Sprintf("settings-of-service-%d", i)
		s.put("/registry/configmaps/"+namespace+"/"+name, fmt.Sprintf(
			`{"apiVersion":"v1","kind":"ConfigMap","metadata":{"namespace":%q,"name":%q},"data":{"a":%q}}`, namespace, name, strings.Repeat("x", 300)))
	}
	file := snapshotFile(b, s)
	for name, c := range map[string]struct{ args, want string }{
		"get":       {"get " + file + " configmap team-7/settings-of-service-500007", "name: settings-of-service-500007"},
		"show":      {"show " + file, "1000000"},
		"show-json": {"show -o json " + file, `"name": "settings-of-service-999999"`},
	} {
		b.Run(name, func(b *testing.B) {
			peak := 0.0
			for b.Loop() {
				var out strings.Builder
				cmd := exec.CommandContext(b.Context(), program, strings.Fields("snapshot "+c.args)...)
				cmd.Stdout = &out
				peak = max(peak, watchMemory(b, cmd, "VmHWM:"))
				if !strings.Contains(out.String(), c.want) {
					b.Fatalf("no %s in %.500s", c.want, out.String())
				}
			}
			b.ReportMetric(peak, "peak-MB")
		})
	}
}
