package onnodes

import (
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/test/testkit/scripttest"
)

// interruptions goes before a script. It counts down before and after each tool, and runs the rival's command at zero.
const interruptions = `
countdown=$1 rival_script=$2 rival_action=$3 rival_token=$4 rival_over=$5 rival_dir=$7
shift 5
count_down() {
	read -r remaining <"$countdown"
	echo "$((remaining - 1))" >"$countdown"
	[ "$remaining" != 0 ] || sh -c "$rival_script" novatui "$rival_action" "$rival_dir" "$rival_token" '{}' "$rival_over" >/dev/null
}
run_tool() {
	count_down
	command "$@"
	tool_status=$?
	count_down
	return "$tool_status"
}
for tool in mkdir rmdir mv rm ln readlink stat date; do eval "$tool() { run_tool $tool \"\$@\"; }"; done
`

const ownToken, rivalToken = "aa", "bb"

// leaseCall has the arguments of lease.sh.
type leaseCall struct{ action, token, over string }

// leaseRace is a command on a node's lease, during which a rival runs another.
type leaseRace struct {
	holder     string // at the start
	own, rival leaseCall
	// answers are the holders that the command reports if the two run one after the other, in either order.
	answers []string
}

func TestLeaseSurvivesARivalAtEveryPoint(t *testing.T) {
	t.Parallel()
	take, release := leaseCall{"take", ownToken, ""}, leaseCall{"release", ownToken, ""}
	rivalTake, rivalRelease := leaseCall{"take", rivalToken, ""}, leaseCall{"release", rivalToken, ""}
	for name, race := range map[string]leaseRace{
		"take while released":      {rivalToken, take, rivalRelease, []string{ownToken, rivalToken}},
		"take over while released": {rivalToken, leaseCall{"take", ownToken, rivalToken}, rivalRelease, []string{ownToken}},
		"look while released":      {rivalToken, leaseCall{action: "look"}, rivalRelease, []string{"", rivalToken}},
		"clean up while released":  {rivalToken, release, rivalRelease, []string{"", rivalToken}},
		"take while cleaned up":    {"", take, rivalRelease, []string{ownToken}},
		"take while taken":         {"", take, rivalTake, []string{ownToken, rivalToken}},
		"release while taken":      {ownToken, release, rivalTake, []string{"", rivalToken}},
		"release while taken over": {ownToken, release, leaseCall{"take", rivalToken, ownToken}, []string{"", rivalToken}},
		"release while unlocked":   {ownToken, release, release, []string{""}},
	} {
		t.Run(name, func(t *testing.T) {
			point := 0
			for race.checkPoint(t, point) {
				point++
			}
			if point == 0 {
				t.Error("the rival never ran")
			}
		})
	}
}

// checkPoint runs the race with the rival at one point, and reports whether the command has that many.
func (r leaseRace) checkPoint(t *testing.T, point int) bool {
	t.Helper()
	place := Place{remote.Node{Name: "n", Root: t.TempDir()}}
	if r.holder != "" {
		c, err := place.LeaseTake(r.holder, "{}", "")
		leaseAnswer(t, c, err)
	}
	countdown := filepath.Join(place.Root, "countdown")
	scripttest.Write(t, countdown, strconv.Itoa(point)+"\n")
	c := place.lease(remote.Change, r.own.action, r.own.token, "{}", r.own.over)
	text := c.Argv[2]
	c.Argv = slices.Insert(c.Argv, 4, countdown, text, r.rival.action, r.rival.token, r.rival.over)
	c.Argv[2] = interruptions + text

	out, exit := onHere(t, c, nil)
	seen, err := ParseLease([]byte(out))
	if exit != 0 || err != nil || !slices.Contains(r.answers, seen.Token) {
		t.Errorf("point %d: exit %d, answer %q, want one of %q", point, exit, out, r.answers)
	}
	link, err := os.Readlink(place.Path(script.Dir + "/lease"))
	if !os.IsNotExist(err) {
		testkit.Must(t, err)
	}
	if (seen.Token == ownToken) != (link == "lease."+ownToken) {
		t.Errorf("point %d: answer %q, but the link is %q", point, out, link)
	}
	return strings.HasPrefix(scripttest.Read(t, countdown), "-")
}
