package dataloss

import (
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
)

// ConvertEarlier returns the statement of a plan or a report from an earlier version, which has only sentences. It
// keeps them all, and claims no more than they did.
func ConvertEarlier(lost []msg.Msg) Statement {
	if len(lost) == 0 {
		return Statement{Bounds: Bounds{Kind: None}}
	}
	s := Statement{Bounds: Bounds{Kind: Unknown}, Summary: lost[0], Details: lost[1:]}
	unbounded := false
	for _, m := range lost {
		switch strings.TrimSuffix(m.ID, ".done") {
		case "replay.lost":
			if len(lost) == 1 {
				return Statement{Bounds: Bounds{Kind: None}, Reason: m}
			}
		case "restore.lost", "restore.lost.counted", "salvage.lost":
			s.Kind = AtMost
			s.AfterRevision = parseRevision(m.Args["revision"])
			s.After, _ = time.Parse(time.DateTime+" MST", fmt.Sprint(m.Args["time"])) // A salvage has none.
		case "rescue.lost", "lost.foreign":
			unbounded = true
		}
	}
	if unbounded {
		s.Kind, s.AfterRevision = Unknown, 0
	}
	return s
}

// parseRevision returns 0 for anything but a whole number. An argument's Go type depends on whether it was stored.
func parseRevision(arg any) int64 {
	text, err := json.Marshal(arg)
	if err != nil {
		return 0
	}
	revision, _ := strconv.ParseInt(string(text), 10, 64)
	return revision
}
