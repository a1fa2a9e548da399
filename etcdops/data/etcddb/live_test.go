package etcddb

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestScanLiveOutlastsCommits(t *testing.T) {
	s := openStore(t, filepath.Join(t.TempDir(), "db"))
	const keys = 5000
	for i := range keys {
		s.put(fmt.Sprint("/registry/configmaps/default/", i), strings.Repeat("x", 700))
	}
	s.kv.Commit()
	seen := 0
	err := ScanLive(t.Context(), s.file, func(r Revision) {
		if strings.HasPrefix(string(r.Key), "/registry/configmaps/") {
			seen++
		}
		if seen%500 == 1 {
			s.put("/registry/leases/kube-system/a", "renewed")
			s.kv.Commit()
		}
	})
	if err != nil || seen > keys || seen < keys*99/100 {
		t.Errorf("saw %d of %d keys: %v", seen, keys, err)
	}
}

func TestScanLiveSurvivesDamage(t *testing.T) {
	s := openStore(t, filepath.Join(t.TempDir(), "db"))
	for i := range 300 {
		s.put(fmt.Sprint("key", i), strings.Repeat("x", 200))
	}
	intact, file := mustRead(t, s.copy()), filepath.Join(t.TempDir(), "damaged")
	random, refused := rand.New(rand.NewPCG(1, 2)), 0
	for range 300 {
		damaged := append([]byte(nil), intact...)
		page := os.Getpagesize()
		damaged[random.IntN(len(damaged)/page)*page+random.IntN(48)] ^= byte(1 + random.IntN(255))
		if err := os.WriteFile(file, damaged, 0o600); err != nil {
			t.Fatal(err)
		}
		seen := 0
		if err := ScanLive(t.Context(), file, func(Revision) { seen++ }); err != nil {
			refused++
		} else if seen > 300 {
			t.Fatalf("saw %d of 300 keys", seen)
		}
	}
	if refused == 0 {
		t.Error("no damage was noticed")
	}
}
