package collect

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"testing"

	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
)

// changesOnlyThese: a member that joins, or that is restored, is told so where the value in force stands, and
// of the host's other settings none changes. What a unit says is overruled by a drop-in; then, and where etcd
// has a configuration file, a restore writes nothing. n is what was seen of the host, whose files lie in root.
func changesOnlyThese(t *testing.T, way hostWay, root string, n nodeops.NodeFacts) {
	t.Helper()
	unit, where := way.Instances[0].Unit, way.Instances[0].Settings["initial_cluster"]
	h := nodeops.Host{Facts: n, Config: nodeops.Config{Unit: unit}}
	const cluster = "x=https://10.9.9.9:2380"
	joining := n.Env.Joining(cluster)
	if way.Kind != "static-pod" && (where.From == "flag" || where.From == "environment") {
		_, err := h.Settings().Set(joining, "tag")
		if err != nil || h.Settings().File() != root+"/etc/systemd/system/"+unit+".d/"+nodeops.FirstStartDropIn || !h.Settings().TakeFlags() || !n.Env.StartsElsewhere() {
			t.Errorf("it is said in %s, %v; flags %t", h.Settings().File(), err, h.Settings().TakeFlags())
		}
		return
	}
	file := root + "/" + where.File
	if way.Kind == "static-pod" { // where it lies while the pod is held
		file = root + "/etc/kubernetes/novatui/etcd.yaml"
		if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o755), os.Rename(root+"/"+where.File, file)); err != nil {
			t.Fatal(err)
		}
	}
	if h.Settings().File() != file || n.Env.StartsElsewhere() != (where.From == "config-file") {
		t.Fatalf("it is said in %s, want %s", h.Settings().File(), file)
	}
	before := n.Env.Values
	told := []map[string]string{joining}
	if !n.Env.StartsElsewhere() {
		told = append(told, etcdconf.Founding(cluster, "fresh"))
	}
	for i, values := range told {
		set, err := h.Settings().Set(values, fmt.Sprint("tag", i))
		if err != nil {
			t.Fatal(err)
		}
		if _, errOut, status := runScript([]string{"sh"}, "", "set-env.sh", set.Argv[4:]...); status != 0 {
			t.Fatalf("status %d, %s", status, errOut)
		}
		now := lookAtHost(t, root, unit).Env.Values
		want := maps.Clone(before)
		maps.Copy(want, values)
		for _, settings := range []map[string]string{want, now} { // an empty one is none
			maps.DeleteFunc(settings, func(_, value string) bool { return value == "" })
		}
		if !maps.Equal(now, want) {
			t.Errorf("after %v the settings are\n%v, want\n%v", values, now, want)
		}
		before = now
	}
}
