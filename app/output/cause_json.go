package output

import (
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
)

// causeJSON is a cause in the JSON of every command, with its texts in one language.
type causeJSON struct {
	ID         string             `json:"id"`
	Title      string             `json:"title"`
	Confidence etcdops.Confidence `json:"confidence"`
	Evidence   []etcdops.Evidence `json:"evidence"`
	Why        string             `json:"why"`
	Do         []string           `json:"do"`
	DoNot      []string           `json:"do_not"`

	Commands    []etcdops.FixCommand `json:"commands,omitempty"`
	CommandsOn  string               `json:"commands_on,omitempty"`
	Symptom     bool                 `json:"symptom"`
	ExplainedBy etcdops.CauseRef     `json:"explained_by,omitzero"`
}

// nodeCauseJSON is a cause on a cluster, where an empty node means all of it.
type nodeCauseJSON struct {
	causeJSON
	Node string `json:"node"`
}

func encodeCause(c etcdops.Cause, pr *msg.Printer) causeJSON {
	return causeJSON{
		ID: c.ID, Title: pr.S(c.Title), Confidence: c.Confidence, Evidence: append([]etcdops.Evidence{}, c.Evidence...),
		Why: pr.S(c.Why), Do: translateAll(pr, c.Do), DoNot: translateAll(pr, c.DoNot),
		Commands: c.Commands, CommandsOn: pr.S(c.CommandsOn), Symptom: c.Symptom, ExplainedBy: c.ExplainedBy,
	}
}

func encodeCauses(causes []etcdops.Cause, pr *msg.Printer) []causeJSON {
	list := []causeJSON{}
	for _, c := range causes {
		list = append(list, encodeCause(c, pr))
	}
	return list
}

func encodeNodeCauses(causes []etcdops.Cause, pr *msg.Printer) []nodeCauseJSON {
	list := []nodeCauseJSON{}
	for _, c := range causes {
		list = append(list, nodeCauseJSON{encodeCause(c, pr), c.Node})
	}
	return list
}
