package rollforward

import (
	"path/filepath"
	"reflect"
	"testing"

	"github.com/novatui/novatui/workflows"
)

func TestOnlyAnInexactRescueIsRecalled(t *testing.T) {
	for name, c := range map[string]struct {
		made workflows.Rescue
		want *workflows.Rescue
	}{
		"exact":   {made: workflows.Rescue{Exact: 5, Complete: true}},
		"inexact": {workflows.Rescue{Exact: 5, Lost: 1, Complete: true}, &workflows.Rescue{Exact: 5, Lost: 1}},
	} {
		result := Result{Path: filepath.Join(t.TempDir(), "rescued.db")}
		if err := writeSummary(result.Path, c.made); err != nil {
			t.Fatal(err)
		}
		if got, err := RecallRescue(result.BuildRequest(nil, nil)); err != nil || !reflect.DeepEqual(got.Rescue, c.want) {
			t.Errorf("%s: got %+v, %v; want %+v", name, got.Rescue, err, c.want)
		}
	}
}
