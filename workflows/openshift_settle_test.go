package workflows

import (
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows/planning"
)

// TestPodmanIsCheckedFirst: the vendor's scripts need it when etcd is already stopped.
func TestPodmanIsCheckedFirst(t *testing.T) {
	restore := planning.Request{Procedure: nodeops.ProcedureRestore}
	_, p := onOpenShift(t, restore)
	text := planText(p)
	if check := strings.Index(text, "check-podman.sh"); check < 0 || check > strings.Index(text, "hold-pod.sh") {
		t.Errorf("podman is not checked before the first pod is stopped:\n%s", text)
	}
	noPodman := func(c *shift) { c.each(func(n *nodeops.NodeFacts) { n.OpenShift.NoPodman = true }) }
	for name, c := range map[string]struct {
		request planning.Request
		spoils  []spoil
		want    []string
	}{
		"the restore script": {restore, []spoil{noPodman}, []string{"vendor-way"}},
		"the backup script":  {planning.Request{Procedure: nodeops.ProcedureBackup}, []spoil{noPodman}, []string{"backup-source"}},
		"no script":          {restore, []spoil{noPodman, until417}, nil},
	} {
		_, p := onOpenShift(t, c.request, c.spoils...)
		if final, _ := blocks(p); !slices.Equal(final, c.want) {
			t.Errorf("%s: blocked by %v", name, final)
		}
	}
}
