package collect

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/novatui/novatui/remote/script"
	"github.com/novatui/novatui/test/testkit/labtest"
)

func zipped(t testing.TB, b string) string {
	t.Helper()
	var out bytes.Buffer
	z := gzip.NewWriter(&out)
	if _, err := z.Write([]byte(b)); err != nil {
		t.Fatal(err)
	}
	if err := z.Close(); err != nil {
		t.Fatal(err)
	}
	return out.String()
}

type entry struct {
	name string
	kind byte
	text string
}

func archive(t testing.TB, file string, entries ...entry) {
	t.Helper()
	var b bytes.Buffer
	w := tar.NewWriter(&b)
	for _, e := range entries {
		h := &tar.Header{Name: e.name, Typeflag: e.kind, Mode: 0o644, Size: int64(len(e.text))}
		if e.kind == tar.TypeSymlink || e.kind == tar.TypeLink {
			h.Linkname = "/etc/passwd"
		}
		if err := w.WriteHeader(h); err != nil {
			t.Fatal(err)
		}
		if _, err := w.Write([]byte(e.text)); err != nil {
			t.Fatal(err)
		}
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	write(t, file, zipped(t, b.String()))
}

// TestUnpackTakes: where novatui's own program cannot run, gzip and tar unpack what others have packed, and
// nothing of what is in an archive chooses where it goes.
func TestUnpackTakes(t *testing.T) {
	labtest.OnlyMore(t)
	big := strings.Repeat("0123456789abcdef", 40000)
	for i, shell := range shells(t) {
		dir := tree(t, map[string]string{"x": ""})
		file, sparse := dir+"/a.db.tar.gz", dir+"/sparse.tar.gz"
		packed := func(entries ...entry) string {
			archive(t, file, entries...)
			return read(t, file)
		}
		usual := packed(entry{"opt/", tar.TypeDir, ""}, entry{"opt/a.db", tar.TypeReg, big})
		flipped := []byte(usual)
		flipped[len(flipped)-6] ^= 1 // in the checksum
		holes := big + strings.Repeat("\x00", 1<<20) + big
		write(t, dir+"/holes.db", holes)
		if out, err := exec.Command("tar", "-C", dir, "-Sczf", sparse, "holes.db").CombinedOutput(); err != nil { //nolint:gosec // the test's own
			t.Fatalf("%v: %s", err, out)
		}
		for what, c := range map[string]struct{ text, want, form string }{
			"as usual":       {usual, big, "tar"},
			"only gzip":      {zipped(t, big), big, "gz"},
			"two members":    {zipped(t, big[:1000]) + zipped(t, big[1000:]), big, "gz"},
			"padded":         {usual + strings.Repeat("\x00", 70000), big, "tar"},
			"a long name":    {packed(entry{strings.Repeat("etcd/", 40) + "a.db", tar.TypeReg, big}), big, "tar"},
			"sparse":         {read(t, sparse), holes, "tar"},
			"leads out":      {packed(entry{"../../a.db", tar.TypeReg, big}), "", "tar"},
			"checksum":       {string(flipped), "", "tar"},
			"cut by one":     {usual[:len(usual)-1], "", "tar"},
			"cut, only gzip": {zipped(t, big)[:1000], "", "gz"},
			"two files":      {packed(entry{"a.db", tar.TypeReg, "x"}, entry{"b.db", tar.TypeReg, "x"}), "", "tar"},
			"a link":         {packed(entry{"a.db", tar.TypeSymlink, ""}), "", "tar"},
			"nothing":        {packed(), "", "tar"},
			"no archive":     {"no archive", "", "tar"},
			"too large":      {packed(entry{"a.db", tar.TypeReg, strings.Repeat(big, 6)}), "", "tar"},
		} {
			if i > 0 && what != "as usual" && what != "only gzip" && what != "cut by one" {
				continue // what is in an archive is not for the shell to judge: one is enough
			}
			write(t, file, c.text)
			dest := fmt.Sprintf("%s/%s.db", dir, strings.ReplaceAll(what, " ", "-"))
			status := 0
			if c.want == "" {
				status = script.Refused
			}
			_, errOut, ended := runScript(shell, "", "unpack.sh", file, dest, "3000000", "", c.form)
			if got, err := os.ReadFile(dest); ended != status || (err == nil) != (status == 0) || string(got) != c.want {
				t.Errorf("%v: %s: status %d, %d bytes, %v, %s", shell, what, ended, len(got), err, errOut)
			}
		}
	}
}

// TestUnpackAgain: an archive may come on standard input; whole, or nothing gets
// the name. What has the name already is used when it has the sha256, and keeps
// its content under another name when it has not.
func TestUnpackAgain(t *testing.T) {
	labtest.OnlyMore(t)
	big := strings.Repeat("0123456789", 50000)
	raw := sha256.Sum256([]byte(big))
	sum := hex.EncodeToString(raw[:])
	for _, shell := range shells(t) {
		dir := tree(t, map[string]string{"x": ""})
		file, dest := dir+"/a.db.tar.gz", dir+"/out.db"
		archive(t, file, entry{"a.db", tar.TypeReg, big})
		packed := read(t, file)
		for i, step := range []struct {
			archive, stdin string
			status         int
			result         string
		}{
			{"-", packed[:len(packed)/2], script.Refused, ""},
			{"-", "no archive", script.Refused, ""},
			{"-", "", script.Refused, ""},
			{"-", packed, 0, "unpacked"},
			{"-", packed, 0, "already"},
			{file, "", 0, "already"},
		} {
			out, errOut, status := runScript(shell, step.stdin, "unpack.sh", step.archive, dest, "1000000", sum)
			if status != step.status || scriptResult(out) != step.result {
				t.Errorf("%v: %d: status %d, %s%s", shell, i, status, out, errOut)
			}
			if _, err := os.Stat(dest); (err == nil) != (step.status == 0) {
				t.Errorf("%v: %d: %v", shell, i, err)
			}
		}
		for i, torn := range []string{big[:1000], ""} {
			write(t, dest, torn)
			out, errOut, status := runScript(shell, "", "unpack.sh", file, dest, "1000000", sum)
			if status != 0 || scriptResult(out) != "unpacked" || read(t, dest) != big ||
				read(t, fmt.Sprintf("%s.failed-%d", dest, i+1)) != torn {
				t.Errorf("%v: torn: status %d, %s%s", shell, status, out, errOut)
			}
		}
	}
}
