package etcdops

import "github.com/novatui/novatui/assets/msg"

// OpenQuestion is what a verdict cannot tell without the database files on the nodes.
type OpenQuestion string

// The open questions. The empty one says that the verdict does not depend on the files.
const (
	// QuestionReplaced: is an empty Kubernetes served in place of the real one?
	QuestionReplaced OpenQuestion = "replaced"
	// QuestionNewerMember: does a member that is down have newer data than the quorum?
	QuestionNewerMember OpenQuestion = "newer-member"
	// QuestionNewestCopy: which database or backup is the newest intact one?
	QuestionNewestCopy OpenQuestion = "newest-copy"
)

// Uninspected says where database files were not read, and what that means for a verdict.
type Uninspected struct {
	Nodes    []string     `json:"nodes,omitempty"`
	Question OpenQuestion `json:"question,omitempty"`
	// Disputed are the nodes whose member is down, with data that is not proved useless. Only the files tell
	// whether it is newer than the quorum's.
	Disputed []string `json:"disputed,omitempty"`
	// Note says all this, with the reason; it is zero where nothing was left out.
	Note msg.Msg `json:"note,omitzero"`
}

// Namespace is a Kubernetes namespace that a member serves.
type Namespace struct {
	Name string `json:"name"`
	UID  string `json:"uid"`
}
