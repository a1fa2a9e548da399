//go:build unix

package auditlog

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/novatui/novatui/etcdops/data/kubeobject"
	"github.com/novatui/novatui/remote"
)

func measureOwnCPU() time.Duration {
	var usage syscall.Rusage
	syscall.Getrusage(syscall.RUSAGE_SELF, &usage)
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

// BenchmarkSearch compares the search, decoding included, with `grep -F NAME` on a log of NOVATUI_BENCH_AUDIT_MB
// megabytes (default 100). The target is a ratio below 2 at 1000.
func BenchmarkSearch(b *testing.B) {
	megabytes, err := strconv.Atoi(cmp.Or(os.Getenv("NOVATUI_BENCH_AUDIT_MB"), "100"))
	if err != nil {
		b.Fatal(err)
	}
	log := writeLargeLog(b, megabytes)
	for _, c := range []struct {
		name, grep string
		filter     filter
	}{
		{"namespaced", "plain", newObjectFilter(newSubject("cm", "shop/plain"), time.Time{})},
		{"kube-system", "coredns", newObjectFilter(newSubject("cm", "kube-system/coredns"), time.Time{})},
		{"cluster-scoped", "doomed", newObjectFilter(subject{Object: kubeobject.Object{Kind: "Namespace", Name: "doomed"}}, time.Time{})},
		{"custom", "first", newObjectFilter(newSubject("widgets.example.com", "shop/first"), time.Time{})},
		{"people", "alice", newPeopleFilter(time.Time{})},
	} {
		b.Run(c.name, func(b *testing.B) {
			var grep, search localConn
			var grepWall, searchWall time.Duration
			for b.Loop() {
				began := time.Now()
				// With /dev/null as its output, GNU grep would stop at the first match.
				grep.Run(b.Context(), remote.Command{Argv: []string{"grep", "-F", c.grep, log}, Env: []string{"LC_ALL=C"}}, remote.Streams{Stdout: &bytes.Buffer{}})
				grepWall += time.Since(began)

				began, cpu := time.Now(), measureOwnCPU()
				found, events := searchLog(b.Context(), &search, log, c.filter)
				searchWall, search.cpu = searchWall+time.Since(began), search.cpu+measureOwnCPU()-cpu
				if found.State != Searched || (len(events) == 0) != (c.name == "kube-system" || c.name == "custom") {
					b.Fatalf("%d events, %+v", len(events), found)
				}
			}
			b.ReportMetric(search.cpu.Seconds()/float64(b.N), "cpu-s/op")
			b.ReportMetric(search.cpu.Seconds()/grep.cpu.Seconds(), "cpu/grep")
			b.ReportMetric(searchWall.Seconds()/grepWall.Seconds(), "wall/grep")
		})
	}
}

// writeLargeLog repeats recorded lines, rewritten into the traffic of a cluster: mostly reads and lease updates, a
// fifth of it in kube-system and a hundredth in shop. The fixture is at its end.
func writeLargeLog(b *testing.B, megabytes int) string {
	var block bytes.Buffer
	random := rand.New(rand.NewPCG(1, 2))
	recorded := []string{findLine(b, "configmaps/plain", "RequestReceived"), findLine(b, "configmaps/plain", "ResponseComplete")}
	for i := 0; block.Len() < 1e6; i++ {
		namespace, verb := fmt.Sprint("team-", random.IntN(50)), []string{"get", "get", "list", "watch", "update", "update"}[random.IntN(6)]
		if share := random.IntN(100); share == 0 {
			namespace = "shop"
		} else if share <= 20 {
			namespace = "kube-system"
		}
		if random.IntN(500) == 0 {
			verb = "delete"
		}
		replacer := strings.NewReplacer("shop", namespace, "plain", fmt.Sprintf("app-%x", random.Uint32()), `"delete"`, strconv.Quote(verb),
			"configmaps", "leases", "alice", "system:serviceaccount:"+namespace+":controller")
		block.WriteString(replacer.Replace(recorded[i%2]))
	}
	file, err := os.Create(filepath.Join(b.TempDir(), "audit.log"))
	if err != nil {
		b.Fatal(err)
	}
	for range megabytes {
		file.Write(block.Bytes())
	}
	if _, err := file.Write(readFixture(b)); errors.Join(err, file.Close()) != nil {
		b.Fatal("the log could not be written")
	}
	return file.Name()
}
