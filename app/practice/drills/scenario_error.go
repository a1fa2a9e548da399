package drills

import (
	"errors"
	"io"
	"regexp"
	"strconv"
	"strings"

	yaml "go.yaml.in/yaml/v3"

	"github.com/novatui/novatui/assets/msg"
)

var (
	yamlLine         = regexp.MustCompile(`^(?:yaml: )?(?:line (\d+): )?(.*)`)
	yamlUnknownField = regexp.MustCompile(`^field (.+) not found in type`)
)

// describeYAMLError rewords an error of the YAML library, which speaks of Go types and tokens.
func describeYAMLError(err error, text []byte) msg.Msg {
	if errors.Is(err, io.EOF) {
		return msg.M("scenario-file.empty")
	}
	first := err.Error()
	if typeErr, ok := errors.AsType[*yaml.TypeError](err); ok && len(typeErr.Errors) > 0 {
		first = typeErr.Errors[0]
	}
	parts := yamlLine.FindStringSubmatch(first) // It matches any text.
	line, _ := strconv.Atoi(parts[1])           // The library leaves out line 1.
	line = max(line, 1)
	if field := yamlUnknownField.FindStringSubmatch(parts[2]); field != nil {
		return msg.M("scenario-file.unknown-field", "line", line, "field", field[1])
	}
	if strings.HasPrefix(parts[2], "cannot unmarshal") {
		return msg.M("scenario-file.wrong-type", "line", line)
	}
	// The library reports a tab on its own line or on the one before.
	lines := strings.Split(string(text), "\n")
	for n := line; n <= min(line+1, len(lines)); n++ {
		if strings.HasPrefix(strings.TrimLeft(lines[n-1], " "), "\t") {
			return msg.M("scenario-file.tab", "line", n)
		}
	}
	return msg.M("scenario-file.syntax", "line", line, "error", parts[2])
}

// inFile adds the name of the file to an error, and keeps it translatable.
func inFile(file string, err error) error {
	why := msg.Error{Msg: msg.Raw(err.Error())}
	errors.As(err, &why)
	return msg.Error{Msg: msg.M("scenario-file.invalid", "path", file, "why", why.Msg)}
}
