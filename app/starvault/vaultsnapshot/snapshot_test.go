package vaultsnapshot

import (
	"archive/tar"
	"bufio"
	"bytes"
	"compress/gzip"
	"encoding/hex"
	"errors"
	"io"
	"math/rand/v2"
	"os"
	"reflect"
	"strings"
	"testing"
	"testing/iotest"
)

// The snapshot is of a throwaway Vault 1.19.0 with 3 of 5 shares, and its sealed checksums are in another order than
// the plain ones. test/vaultbackup compares with Vault's own restore.
func loadRecorded(t testing.TB) (file []byte, shares [][]byte) {
	file, err := os.ReadFile("testdata/vault-1.19.0.snap")
	text, err2 := os.ReadFile("testdata/shares.txt")
	if err != nil || err2 != nil {
		t.Fatal(err, err2)
	}
	for line := range strings.FieldsSeq(string(text)) {
		share, _ := hex.DecodeString(line)
		shares = append(shares, share)
	}
	return file, shares
}

func mustRead(t testing.TB, file []byte) Snapshot {
	t.Helper()
	s, err := Read(t.Context(), bytes.NewReader(file), 1<<20)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestSharesOpenRecordedSnapshot(t *testing.T) {
	file, k := loadRecorded(t)
	s := mustRead(t, file)
	if s.Problem != "" || s.Seal != (Seal{Type: "shamir", Shares: 5, Threshold: 3}) || len(s.Members) != 1 || !s.IsSameCluster(s) {
		t.Fatalf("%+v", s)
	}
	wrong := bytes.Clone(k[0]) // It has the x coordinate of a real share.
	wrong[0]++
	for name, c := range map[string]struct {
		shares [][]byte
		want   Trial
	}{
		"enough":          {[][]byte{k[4], k[0], k[2]}, Trial{Opened, 3, nil}},
		"all":             {k, Trial{Opened, 5, nil}},
		"one twice":       {[][]byte{k[0], k[1], k[0]}, Trial{TooFew, 2, nil}},
		"one wrong":       {[][]byte{wrong, k[1], k[2]}, Trial{NotOpened, 3, nil}},
		"wrong and spare": {[][]byte{k[0], wrong, k[1], nil, k[3]}, Trial{Opened, 5, []int{2, 4}}},
	} {
		if got := s.TryShares(c.shares); !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s: %+v, want %+v", name, got, c.want)
		}
	}
}

func TestNoCutOrChangedFileIsIntact(t *testing.T) {
	file, _ := loadRecorded(t)
	random := rand.New(rand.NewPCG(1, 2))
	for i := range 150 {
		at := 1000 + random.IntN(len(file)-1020)
		if s := mustRead(t, file[:at]); s.Problem != Truncated {
			t.Errorf("cut at %d: %q", at, s.Problem)
		}
		if s := mustRead(t, file[:len(file)-1-i]); s.Problem != Truncated {
			t.Errorf("cut by %d: %q", i+1, s.Problem)
		}
		changed := bytes.Clone(file)
		changed[at] ^= 0xff
		if s := mustRead(t, changed); s.Problem == "" {
			t.Errorf("changed at %d: intact", at)
		}
	}
}

func TestWhatSaysNothingOfTheSnapshot(t *testing.T) {
	file, _ := loadRecorded(t)
	if s, err := Read(t.Context(), bytes.NewReader(file), 4096); s.Problem != TooLarge || err != nil {
		t.Errorf("over the limit: %q, %v", s.Problem, err)
	}
	failing := io.MultiReader(bytes.NewReader(file[:2000]), iotest.ErrReader(os.ErrPermission))
	if s, err := Read(t.Context(), failing, 1<<20); s.Problem != "" || !errors.Is(err, os.ErrPermission) {
		t.Errorf("unreadable: %q, %v", s.Problem, err)
	}
	var other bytes.Buffer
	zipped := gzip.NewWriter(&other)
	archive := tar.NewWriter(zipped)
	archive.WriteHeader(&tar.Header{Name: metaFile, Size: 2})
	archive.Write([]byte("{}"))
	archive.Close()
	zipped.Close()
	if _, err := Read(t.Context(), &other, 1<<20); !errors.Is(err, ErrOtherFormat) {
		t.Errorf("another archive: %v", err)
	}
}

func FuzzState(f *testing.F) {
	f.Add([]byte("\x16\x0a\x10core/seal-config\x12\x02{}"))
	f.Add([]byte("\xff\xff\xff\xff\x07\x0a"))
	f.Fuzz(func(t *testing.T, data []byte) {
		s := Snapshot{sums: []byte("sums"), sealedSums: data}
		s.scanState(bufio.NewReader(bytes.NewReader(data)))
		if s.TryShares([][]byte{data, make([]byte, keySize)}).Outcome == Opened {
			t.Error("opened")
		}
	})
}

// Vault 1.19.0 restores such a file.
func TestZeroPaddingIsIgnored(t *testing.T) {
	file, _ := loadRecorded(t)
	for _, zeros := range []int{1, 6000} {
		if s := mustRead(t, append(bytes.Clone(file), make([]byte, zeros)...)); s.Problem != "" {
			t.Errorf("%d zeros: %s: %s", zeros, s.Problem, s.Detail)
		}
	}
}
