package draft

import "github.com/novatui/novatui/assets/msg"

// JoinSentences puts sentences one after the other.
func JoinSentences(list ...msg.Msg) msg.Msg {
	var all msg.Msg
	for _, m := range list {
		switch {
		case m.Zero():
		case all.Zero():
			all = m
		default:
			all = msg.M("incident.sentences", "first", all, "then", m)
		}
	}
	return all
}
