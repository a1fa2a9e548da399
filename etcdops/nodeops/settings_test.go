package nodeops

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/novatui/novatui/remote/script"
)

func TestSetEnvKeepsEverythingElse(t *testing.T) {
	text := "# etcd of nova\nETCD_NAME=\"etcd2\"\n\n  ETCD_INITIAL_CLUSTER_STATE = \"new\"  \n" +
		"; old\n#ETCD_INITIAL_CLUSTER_STATE=new\nETCDCTL_PASSWORD='s e'\n"
	want := "# etcd of nova\nETCD_NAME=\"etcd2\"\n\n  ETCD_INITIAL_CLUSTER_STATE=existing\n" +
		"; old\n#ETCD_INITIAL_CLUSTER_STATE=new\nETCDCTL_PASSWORD='s e'\nETCD_INITIAL_CLUSTER_TOKEN=k8s_etcd\n"
	for _, shell := range shells(t) {
		file := filepath.Join(t.TempDir(), "etcd.env")
		write(t, file, text)
		if err := os.Chmod(file, 0o640); err != nil {
			t.Fatal(err)
		}
		args := []string{"ETCD_INITIAL_CLUSTER_STATE=existing", "ETCD_INITIAL_CLUSTER_TOKEN=k8s_etcd"}
		_, _, status := runScript(shell, "", "set-env.sh", append([]string{"check", file, "-"}, args...)...)
		if status != script.Differs || read(t, file) != text {
			t.Errorf("%v: check: status %d", shell, status)
		}
		if _, e, status := runScript(shell, "", "set-env.sh", append([]string{"set", file, "t"}, args...)...); status != 0 {
			t.Fatalf("%v: status %d: %s", shell, status, e)
		}
		if got := read(t, file); got != want {
			t.Errorf("%v: got\n%s\nwant\n%s", shell, got, want)
		}
		if info, err := os.Stat(file); err != nil || info.Mode().Perm() != 0o640 {
			t.Errorf("%v: mode %v, %v", shell, info.Mode(), err)
		}
		if _, e, status := runScript(shell, "", "set-env.sh", append([]string{"check", file, "-"}, args...)...); status != 0 {
			t.Errorf("%v: check afterwards: status %d: %s", shell, status, e)
		}
		if _, e, status := runScript(shell, "", "env-back.sh", file, "t", "u"); status != 0 || read(t, file) != text || read(t, file+".novatui-u") == text {
			t.Errorf("%v: restore-env: status %d: %s", shell, status, e)
		}
	}
}

// TestOddConfigFilesAreRefused: where a setting does not stand on a line of its own, nothing is changed.
func TestOddConfigFilesAreRefused(t *testing.T) {
	for i, text := range []string{
		"{name: a, initial-cluster-state: new}\n",
		`{"name": "a"}` + "\n",
		"initial-cluster-state: >\n  new\nname: a\n",
		"initial-cluster-state:\n  new\n",
		"name: a\n...\n",
	} {
		for _, shell := range shells(t) {
			file := filepath.Join(t.TempDir(), fmt.Sprintf("%d.yml", i))
			write(t, file, text)
			_, errOut, status := runScript(shell, "", "set-env.sh", "set-config", file, "tag", "ETCD_INITIAL_CLUSTER_STATE=existing")
			if status != script.Refused || read(t, file) != text {
				t.Errorf("%v: %q: status %d, %s", shell, text, status, errOut)
			}
		}
	}
}
