package controlplane

import (
	"bytes"
	"encoding/base64"
	"errors"
	"strings"

	"github.com/novatui/novatui/remote"
)

var errCutOff = errors.New("the output is truncated")

// Section is a part of a script's output; see plane.sh.
type Section struct {
	Name, Arg string
	Lines     []string // written by the script
	Quoted    []string // copied from a file or a log
}

// SplitSections fails unless the script ran to its end.
func SplitSections(out []byte) ([]Section, error) {
	var all []Section
	for raw := range bytes.Lines(out) {
		line := strings.TrimRight(string(raw), "\r\n")
		switch {
		case line == "@begin":
			all = []Section{{}}
		case all == nil: // the login's own output
		case line == "@end":
			return all, nil
		case strings.HasPrefix(line, "@"):
			name, arg, _ := strings.Cut(line[1:], " ")
			all = append(all, Section{Name: name, Arg: remote.Clean(arg)})
		case strings.HasPrefix(line, "|"):
			all[len(all)-1].Quoted = append(all[len(all)-1].Quoted, line[1:])
		default:
			all[len(all)-1].Lines = append(all[len(all)-1].Lines, line)
		}
	}
	return nil, errCutOff
}

// DecodeFile returns the file that send_file has put into the section.
func (s Section) DecodeFile() ([]byte, bool) {
	content, err := base64.StdEncoding.DecodeString(strings.Join(s.Lines, ""))
	return content, err == nil
}
