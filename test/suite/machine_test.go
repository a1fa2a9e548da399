package suite_test

import (
	"os"
	"runtime"
	"strings"
	"testing"

	"github.com/novatui/novatui/test/suite"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// TestClock: a wrong clock is found beside healthy members, and set by the node's own time
// service. After that nothing more is recommended.
func TestClock(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	w := quick(t)
	suite.Run(t, w, suite.Clock)
	if d := suite.Diagnose(t, w); d.Recommended.Procedure != "none" || len(d.Causes) > 0 {
		t.Errorf("still recommended: %+v; causes %+v", d.Recommended, d.Causes)
	}
}

// TestFullDisk: what fills a disk is named, the part of it that nobody needs goes, and the member
// that has died of it comes up again. Nothing more is recommended then.
func TestFullDisk(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	if os.Geteuid() != 0 || runtime.GOOS != "linux" {
		t.Skip("only root on Linux can give a node a small disk")
	}
	for _, platform := range []string{"systemd", "kubeadm"} {
		t.Run(platform, func(t *testing.T) {
			if platform == "kubeadm" {
				labtest.OnlyFull(t)
			}
			t.Parallel()
			w := quickOf(t, platform)
			before := suite.DiskFull.Break(t, w)
			told := string(w.Novatui(t.Context(), nil, "diagnose").Stdout)
			for _, large := range []string{"/var/cache/apt", "somebody-elses.log"} {
				if !strings.Contains(told, large) {
					t.Errorf("%s is not named among what fills the disk:\n%s", large, told)
				}
			}
			suite.Apply(t, w, nil, suite.Plan(t, w, suite.Diagnose(t, w)))
			suite.DiskFull.Proved(t, w, before)
			if d := suite.Diagnose(t, w); d.Recommended.Procedure != "none" || len(d.Causes) > 0 {
				t.Errorf("still recommended: %+v; causes %+v", d.Recommended, d.Causes)
			}
		})
	}
}

// TestBesideAWriter: where quorum holds, whoever writes meanwhile loses nothing that was
// acknowledged, and never waits 5 s.
func TestBesideAWriter(t *testing.T) {
	labtest.OnlyFull(t)
	for _, c := range []suite.Case{
		named(t, "stop"), named(t, "corrupt-db"), named(t, "cert-expired"), suite.NewAddress, suite.Clock, suite.DiskFull,
	} {
		t.Run(c.Name, func(t *testing.T) {
			w := quick(t)
			suite.RunBeside(t, w, c, suite.Keys{Prefix: "/registry/", Dial: w.client})
		})
	}
}

// TestNewAddress: a member whose machine has another address comes back there with its data.
func TestNewAddress(t *testing.T) {
	t.Parallel()
	for _, platform := range []string{"systemd", "kubeadm"} {
		t.Run(platform, func(t *testing.T) {
			labtest.OnlyMore(t)
			if platform == "kubeadm" {
				labtest.OnlyFull(t)
			}
			t.Parallel()
			suite.Run(t, quickOf(t, platform), suite.NewAddress)
		})
	}
}

// TestAllAddressesNew: no member finds another one any more, and the cluster is built anew from
// the newest data.
func TestAllAddressesNew(t *testing.T) {
	labtest.OnlyFull(t)
	t.Parallel()
	suite.Run(t, quick(t), suite.Case{Name: "new-address of all", Fault: "new-address", Nodes: []int{0, 1, 2}, Procedure: "salvage"})
}
