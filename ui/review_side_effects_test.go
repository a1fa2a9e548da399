package ui

import (
	"testing"

	"github.com/novatui/novatui/internal/sideeffect"
)

func TestReviewAndConfirmationShowSideEffects(t *testing.T) {
	plan := buildLabPlan(t, "rejoin")
	plan.SideEffects = []sideeffect.Effect{sideeffect.New(sideeffect.MemberList, "master-2", "add-member")}
	const said = "master-2 becomes a member"
	d := openReview(t, "en", plan, 120, 40)
	d.shows(said)
	d.press("enter").shows("Type the cluster name", said)
}
