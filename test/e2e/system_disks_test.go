//go:build e2e && linux

package e2e_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/novatui/novatui/test/hosts"
	"github.com/novatui/novatui/test/suite"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// TestDisksBack: two machines of three come back with an earlier state of their disks, and serve it.
// Whoever only does what the screen says gets the newest data back, which only the third one has.
func TestDisksBack(t *testing.T) {
	besideOthers(t)
	labtest.OnlyFull(t) // in the lab it is tried each time
	h := start(t, hosts.Options{})
	newest := h.Nodes()[2]
	c, err := h.Client(newest)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = c.Close() }()
	for i := range 40 {
		if _, err := c.Put(t.Context(), fmt.Sprintf("%sconfigmaps/shop/order-%d", h.Prefix(), i), "paid"); err != nil {
			t.Fatal(err)
		}
	}
	before, err := h.Keys(t.Context(), newest)
	if err != nil {
		t.Fatal(err)
	}
	if err := h.Break(t.Context(), "disks-back"); err != nil {
		t.Fatal(err)
	}
	old, err := h.Keys(t.Context(), h.Nodes()[0])
	if err != nil {
		t.Fatal(err)
	}
	if _, there := old[h.Prefix()+"configmaps/shop/order-0"]; there {
		t.Fatal("the others have the newest data too")
	}
	said := suite.Follow(t, h)
	if !strings.Contains(said, "order-") {
		t.Errorf("nothing names what only %s has:\n%s", newest, said)
	}
	suite.Case{Name: "disks-back"}.Proved(t, h, before)
}
