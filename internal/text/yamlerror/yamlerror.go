// Package yamlerror says where and why a text is not the YAML that was expected.
package yamlerror

import (
	"errors"
	"strings"

	yaml "go.yaml.in/yaml/v4"
)

// Problem is the first thing that the YAML library has found wrong.
type Problem struct {
	// Line counts from 1, and is a line of the text.
	Line int
	// Message is the library's. It can quote the text, and thus a secret.
	Message string
	// IsTab means that Line is indented with a tab, which Message does not say.
	IsTab bool
}

// Locate returns the problem behind an error from decoding text.
func Locate(err error, text []byte) Problem {
	load, ok := errors.AsType[*yaml.LoadError](err)
	if !ok {
		return Problem{Line: 1, Message: err.Error()}
	}
	// The library puts the end of the text on a line of its own.
	lines := strings.Split(strings.TrimSuffix(string(text), "\n"), "\n")
	line := min(max(load.Mark.Line, 1), len(lines))
	isTab := load.Stage != yaml.ConstructorStage && strings.HasPrefix(strings.TrimLeft(lines[line-1], " "), "\t")
	return Problem{Line: line, Message: load.Message, IsTab: isTab}
}
