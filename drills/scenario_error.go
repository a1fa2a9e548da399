package drills

import (
	"errors"
	"io"
	"regexp"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/text/yamlerror"
)

var yamlUnknownField = regexp.MustCompile(`^field (.+) not found in type`)

// describeYAMLError rewords an error of the YAML library, which speaks of Go types and tokens.
func describeYAMLError(err error, text []byte) msg.Msg {
	if errors.Is(err, io.EOF) {
		return msg.M("scenario-file.empty")
	}
	p := yamlerror.Locate(err, text)
	switch field := yamlUnknownField.FindStringSubmatch(p.Message); {
	case field != nil:
		return msg.M("scenario-file.unknown-field", "line", p.Line, "field", field[1])
	case strings.HasPrefix(p.Message, "cannot construct"):
		return msg.M("scenario-file.wrong-type", "line", p.Line)
	case p.IsTab:
		return msg.M("scenario-file.tab", "line", p.Line)
	}
	return msg.M("scenario-file.syntax", "line", p.Line, "error", p.Message)
}

// inFile adds the name of the file to an error, and keeps it translatable.
func inFile(file string, err error) error {
	why := msg.Error{Msg: msg.Raw(err.Error())}
	errors.As(err, &why)
	return msg.Error{Msg: msg.M("scenario-file.invalid", "path", file, "why", why.Msg)}
}
