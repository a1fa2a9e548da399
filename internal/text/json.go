package text

import (
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
)

// maxSummaryFields is how many values the summary of a JSON document has, beside those that tell of a failure.
const maxSummaryFields = 6

var jsonStart = regexp.MustCompile(`(?:^|\s)(\[?\{")`)

// SummarizeJSON replaces the JSON at the end of a line with its first values as name=value, and reports whether there
// was any. The JSON may be cut off, as long output is. A line of etcd's log is left to Compact.
func SummarizeJSON(line string) (string, bool) {
	at := jsonStart.FindStringSubmatchIndex(line)
	if at == nil || strings.HasPrefix(line[at[2]:], `{"level":"`) {
		return line, false
	}
	s := summarizer{decoder: json.NewDecoder(strings.NewReader(line[at[2]:]))}
	s.decoder.UseNumber()
	err := s.readValue("")
	if _, invalid := errors.AsType[*json.SyntaxError](err); invalid && len(s.fields) == 0 {
		return line, false
	}
	rest := Ellipsis
	if err == nil && !s.cut {
		rest = line[at[2]+int(s.decoder.InputOffset()):]
	}
	return strings.TrimSpace(line[:at[2]] + strings.Join(s.fields, " ") + " " + strings.TrimSpace(rest)), true
}

type summarizer struct {
	decoder *json.Decoder
	fields  []string
	cut     bool
}

// readValue adds the scalars of the next value, each under the name of its field.
func (s *summarizer) readValue(name string) error {
	if name == "members" { // After "member remove", the first of them would read as the one that was removed.
		var members []json.RawMessage
		if err := s.decoder.Decode(&members); err != nil {
			return err
		}
		s.addField(name, len(members))
		return nil
	}
	token, err := s.decoder.Token()
	if err != nil {
		return err
	}
	opening, nested := token.(json.Delim)
	if !nested {
		s.addField(name, token)
		return nil
	}
	for s.decoder.More() {
		if opening == '{' {
			if token, err = s.decoder.Token(); err != nil {
				return err
			}
			name = fmt.Sprint(token)
		}
		if err := s.readValue(name); err != nil {
			return err
		}
	}
	_, err = s.decoder.Token()
	return err
}

func (s *summarizer) addField(name string, token json.Token) {
	value := fmt.Sprint(token)
	switch id, err := strconv.ParseUint(value, 10, 64); {
	case name == "cluster_id", name == "member_id", name == "raft_term": // Every response of etcd begins with them.
		return
	case name == "error", name == "errors", name == "alarm", name == "health" && value == "false":
	case len(s.fields) >= maxSummaryFields:
		s.cut = true
		return
	case err == nil && (name == "ID" || name == "leader" || name == "memberID"): // as etcdctl's tables and commands have them
		value = strconv.FormatUint(id, 16)
	}
	s.fields = append(s.fields, name+"="+value)
}
