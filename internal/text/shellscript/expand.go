package shellscript

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"mvdan.cc/sh/v3/syntax"
)

// Package expand of mvdan.cc/sh is not used here: it has no bound on its output, and would cut Unknown out of a value.

var (
	escaped       = regexp.MustCompile(`(?s)\\(.)`)
	escapedQuoted = regexp.MustCompile("\\\\([\"\\\\`$])")
	// setByShell are variables that a shell has without being given them.
	setByShell = []string{"HOME", "HOST", "HOSTNAME", "LOGNAME", "PATH", "PWD", "RANDOM", "SHELL", "UID", "USER"}
)

// fields collects the arguments that one word becomes.
type fields struct {
	done    []string
	current strings.Builder
	begun   bool
}

func (f *fields) add(text string) {
	f.current.WriteString(text)
	f.begun = true
}

func (f *fields) end() {
	if f.begun {
		f.done = append(f.done, f.current.String())
	}
	f.current.Reset()
	f.begun = false
}

// addSplit adds an unquoted value, which is split at its blanks.
func (f *fields) addSplit(value string) {
	if strings.TrimLeft(value, " \t\n") != value {
		f.end()
	}
	for i, field := range strings.Fields(value) {
		if i > 0 {
			f.end()
		}
		f.add(field)
	}
	if strings.TrimRight(value, " \t\n") != value {
		f.end()
	}
}

func (r *reader) expandFields(word *syntax.Word) []string {
	var f fields
	for _, part := range word.Parts {
		switch part.(type) {
		case *syntax.ParamExp, *syntax.CmdSubst:
			f.addSplit(r.expandPart(part, escaped))
		default:
			if !isAllArguments(part) {
				f.add(r.expandPart(part, escaped))
				continue
			}
			for i, arg := range r.Words {
				if i > 0 {
					f.end()
				}
				f.add(r.count(arg))
			}
		}
	}
	f.end()
	return f.done
}

// isAllArguments reports whether a part is "$@".
func isAllArguments(part syntax.WordPart) bool {
	if quoted, ok := part.(*syntax.DblQuoted); ok && len(quoted.Parts) == 1 {
		source := printNode(quoted.Parts[0])
		return source == "$@" || source == "${@}"
	}
	return false
}

func (r *reader) expandAssigned(assign *syntax.Assign) string {
	value := ""
	switch {
	case assign.Array != nil, assign.Index != nil:
		return Unknown
	case assign.Append:
		value = r.count(r.vars[assign.Name.Value])
	}
	if assign.Value != nil {
		value += r.expandParts(assign.Value.Parts, escaped)
	}
	return value
}

func (r *reader) expandParts(parts []syntax.WordPart, escapes *regexp.Regexp) string {
	var text strings.Builder
	for _, part := range parts {
		text.WriteString(r.expandPart(part, escapes))
	}
	return text.String()
}

func (r *reader) expandPart(part syntax.WordPart, escapes *regexp.Regexp) string {
	switch part := part.(type) {
	case *syntax.Lit:
		return escapes.ReplaceAllString(part.Value, "$1")
	case *syntax.SglQuoted:
		if !part.Dollar {
			return part.Value
		}
	case *syntax.DblQuoted:
		return r.expandParts(part.Parts, escapedQuoted)
	case *syntax.ParamExp:
		return r.count(r.expandParameter(part))
	case *syntax.CmdSubst:
		if len(part.Stmts) == 1 {
			return r.predictOutput(printNode(part.Stmts[0]))
		}
	}
	return Unknown
}

// count gives up where too much is expanded.
func (r *reader) count(value string) string {
	if r.expanded += len(value) + 1; r.expanded > MaxExpanded {
		r.gaveUp = true
		return ""
	}
	return value
}

// expandParameter knows $NAME, $1, $@, ${NAME-DEFAULT} and ${NAME:-DEFAULT}.
func (r *reader) expandParameter(p *syntax.ParamExp) string {
	if p.Param == nil {
		return Unknown
	}
	name, source := p.Param.Value, printNode(p)
	value, isSet := r.lookUp(name)
	switch {
	case source == "$"+name, source == "${"+name+"}":
		return value
	case !strings.HasPrefix(source, "${"+name+"-") && !strings.HasPrefix(source, "${"+name+":-"), p.Exp == nil:
		return Unknown
	case isSet && (value != "" || p.Exp.Op == syntax.DefaultUnset):
		return value
	case p.Exp.Word == nil:
		return ""
	case strings.ContainsAny(printNode(p.Exp.Word), "$`\"'\\"):
		return Unknown
	}
	return p.Exp.Word.Lit()
}

func (r *reader) lookUp(name string) (value string, isSet bool) {
	position, _ := strconv.Atoi(name)
	switch value, isSet = r.vars[name]; {
	case name == "@", name == "*":
		return strings.Join(r.Words, " "), true
	case position > len(r.Words):
		return "", false
	case position > 0:
		return r.Words[position-1], true
	case !isSet && name == "HOSTNAME":
		return cmp.Or(r.Hostname, Unknown), true
	case !isSet && (slices.Contains(setByShell, name) || !syntax.ValidName(name)):
		return Unknown, true
	}
	return value, isSet
}

// predictOutput knows the commands that print the host name.
func (r *reader) predictOutput(command string) string {
	switch command {
	case "hostname", "uname -n":
		return cmp.Or(r.Hostname, Unknown)
	case "hostname -s":
		short, _, _ := strings.Cut(r.Hostname, ".")
		return cmp.Or(short, Unknown)
	}
	return Unknown
}

func printNode(node syntax.Node) string {
	var source strings.Builder
	_ = syntax.NewPrinter().Print(&source, node) // A node that cannot be printed matches nothing.
	return source.String()
}
