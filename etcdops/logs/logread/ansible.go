package logread

import (
	"encoding/json"
	"strings"

	"github.com/novatui/novatui/etcdops/logs/etcdlog"
)

// unwrapAnsible replaces the result of a failed task with the command and its output, as a terminal would show them.
// Left as it is, the record would have the rules read a grep pattern in the command as an error of etcd.
func unwrapAnsible(lines []etcdlog.Record) []etcdlog.Record {
	all := make([]etcdlog.Record, 0, len(lines))
	for _, l := range lines {
		var result struct {
			Cmd                 json.RawMessage
			Msg, Stdout, Stderr string
		}
		_, record, ok := strings.Cut(l.Text, "FAILED! => ")
		if !ok || json.NewDecoder(strings.NewReader(record)).Decode(&result) != nil {
			all = append(all, l)
			continue
		}
		words := []string{""}
		if json.Unmarshal(result.Cmd, &words[0]) == nil || json.Unmarshal(result.Cmd, &words) == nil {
			all = append(all, etcdlog.Record{N: l.N, Text: "$ " + strings.Join(strings.Fields(strings.Join(words, " ")), " ")})
		}
		for line := range strings.SplitSeq(result.Stdout+"\n"+result.Stderr+"\n"+result.Msg, "\n") {
			if line != "" && line != "non-zero return code" {
				all = append(all, etcdlog.Record{N: l.N, Text: line})
			}
		}
	}
	return all
}
