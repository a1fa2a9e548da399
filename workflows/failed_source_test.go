package workflows

import (
	"context"
	"fmt"
	"testing"

	"github.com/novatui/novatui/remote"
)

func TestOnlyCorruptDataBlamesTheSource(t *testing.T) {
	for stderr, want := range map[string]bool{
		"panic: freepages: failed to get all reachable pages (page 7: multiple references)":         true,
		`{"level":"fatal","msg":"discovery failed","error":"walpb: crc mismatch"}`:                  true,
		"Error: snapshot file integrity check failed. 2 errors found":                               true,
		"Error: write /var/lib/etcd/member/snap/db: no space left on device":                        false,
		`{"level":"panic","msg":"failed to commit tx","error":"write db: no space left on device"}`: false,
		`{"level":"panic","msg":"failed to open database","error":"open db: input/output error"}`:   false,
		"Error: expected sha256 [1 2], got [3 4]":                                                   false, // the copy, in transit
		"etcdutl ended with status 137":                                                             false,
	} {
		err := fmt.Errorf("restoring: %w", &remote.ExitError{Result: remote.Result{Exit: 1, Stderr: []byte(stderr)}})
		if got := blamesSource(err); got != want {
			t.Errorf("%s: blamed: %t", stderr, got)
		}
	}
	if blamesSource(context.DeadlineExceeded) {
		t.Error("a timeout is blamed on the source")
	}
}
