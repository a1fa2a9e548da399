package nodeops

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
)

// TestInstallFile: a file gets its name when it is whole, and what was there is kept.
func TestInstallFile(t *testing.T) {
	for _, shell := range shells(t) {
		dir := tree(t, map[string]string{"etc/etcd.env": "ETCD_NAME=mine\n"})
		file := filepath.Join(dir, "etc/etcd.env")
		text := "# settings\nETCD_NAME=etcd1\nETCDCTL_USER='a b'\n"
		sum := func(s string) string {
			write(t, filepath.Join(dir, "sum"), s)
			out, _, _ := runScript(shell, "", "sums.sh", filepath.Join(dir, "sum"))
			return strings.Fields(out)[0]
		}
		install := func(stdin, tag string, values ...string) (string, int) {
			_, errOut, status := runScript(shell, stdin, "install-file.sh",
				append([]string{file, strconv.Itoa(len(text)), sum(text), "", "", "0640", tag}, values...)...)
			return errOut, status
		}
		if errOut, status := install(text[:9], "t0"); status != 1 || read(t, file) != "ETCD_NAME=mine\n" {
			t.Errorf("%v: half a file: status %d, %s", shell, status, errOut)
		}
		if errOut, status := install(text, "t1", "ETCD_NAME=etcd4"); status != 0 {
			t.Fatalf("%v: status %d, %s", shell, status, errOut)
		}
		if got := read(t, file); got != "# settings\nETCD_NAME=etcd4\nETCDCTL_USER='a b'\n" {
			t.Errorf("%v: %q", shell, got)
		}
		if read(t, file+".novatui-t1") != "ETCD_NAME=mine\n" {
			t.Errorf("%v: the old file is not kept", shell)
		}
		if info, err := os.Stat(file); err != nil || info.Mode().Perm() != 0o640 {
			t.Errorf("%v: %v, %v", shell, info.Mode(), err)
		}
		write(t, file, "somebody else's")
		if errOut, status := install(text, "t1"); status != 3 || read(t, file) != "somebody else's" {
			t.Errorf("%v: changed meanwhile: status %d, %s", shell, status, errOut)
		}
	}
}
