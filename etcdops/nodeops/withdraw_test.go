package nodeops

import (
	"maps"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/novatui/novatui/remote/script"
)

// TestWithdrawTakesOnlyWhatWasPrepared: a member's data, what was set aside, and what other runs have prepared stay.
func TestWithdrawTakesOnlyWhatWasPrepared(t *testing.T) {
	const tag, other = "20261103-140315", "20261103-140316"
	files := map[string]string{
		"etcd/member/snap/db": "data", "etcd.novatui-" + other + "/member/snap/db": "old data",
		"etcd.novatui-" + other + ".new/member/snap/db": "theirs", "runs/" + other + "/snapshot.db": "theirs",
	}
	prepared := maps.Clone(files)
	maps.Copy(prepared, map[string]string{
		"etcd.novatui-" + tag + ".new/member/snap/db": "new", "etcd.novatui-" + tag + ".new.ok": "",
		"etcd.novatui-" + tag + ".new.failed-1/member/snap/db": "half", "runs/" + tag + "/snapshot.db": "copy",
	})
	withdraw := func(dir, tag string, staging ...string) error {
		argv := []string{"-c", script.Text("withdraw.sh"), "novatui", filepath.Join(dir, "runs"), tag}
		for _, s := range staging {
			argv = append(argv, filepath.Join(dir, s))
		}
		return exec.Command("sh", argv...).Run()
	}
	dir := tree(t, prepared)
	for range 2 { // the second time there is nothing left
		if err := withdraw(dir, tag, "etcd.novatui-"+tag+".new"); err != nil {
			t.Fatal(err)
		}
	}
	if left, want := listing(t, dir), listing(t, tree(t, files)); !maps.Equal(left, want) {
		t.Errorf("left is %v, want %v", left, want)
	}
	for name, refused := range map[string]struct {
		tag, staging string
		also         map[string]string
	}{
		"the data":         {tag, "etcd", nil},
		"another run's":    {tag, "etcd.novatui-" + other + ".new", nil},
		"a folder above":   {"..", "etcd.novatui-...new", nil},
		"data set aside":   {tag, "etcd.novatui-" + tag, nil},
		"it went further":  {tag, "etcd.novatui-" + tag + ".new", map[string]string{"etcd.novatui-" + tag + "/member/snap/db": "old"}},
		"no tag":           {"", "etcd.novatui-.new", nil},
		"a path for a tag": {other + "/../" + tag, "etcd", nil},
	} {
		all := maps.Clone(prepared)
		maps.Copy(all, refused.also)
		dir := tree(t, all)
		before := listing(t, dir)
		if err := withdraw(dir, refused.tag, refused.staging); err == nil || !maps.Equal(listing(t, dir), before) {
			t.Errorf("%s: %v, left is %v", name, err, listing(t, dir))
		}
	}
}
