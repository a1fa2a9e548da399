package logrules

import (
	"fmt"
	"regexp"
	"regexp/syntax"
	"slices"
	"strings"
	"sync"

	yaml "go.yaml.in/yaml/v3"
)

// expression is a regular expression that ignores case. It is compiled and run only for a text that has its literal
// parts: hundreds of them would otherwise take seconds on a long log.
type expression struct {
	tree     *syntax.Regexp
	compiled func() *regexp.Regexp
}

// UnmarshalYAML parses the expression.
func (e *expression) UnmarshalYAML(n *yaml.Node) (err error) {
	text := n.Value
	if n.Kind != yaml.ScalarNode {
		return fmt.Errorf("line %d: a regular expression must be a string", n.Line)
	}
	if e.tree, err = syntax.Parse(text, syntax.Perl); err != nil {
		return fmt.Errorf("line %d: %w", n.Line, err)
	}
	e.compiled = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`(?i)` + text) })
	return nil
}

func (e *expression) matches(lower string) bool {
	return hasLiterals(lower, e.tree) && e.compiled().MatchString(lower)
}

// hasLiterals reports whether a text has the literals without which an expression cannot match.
func hasLiterals(lower string, re *syntax.Regexp) bool {
	switch re.Op {
	case syntax.OpLiteral:
		return strings.Contains(lower, strings.ToLower(string(re.Rune)))
	case syntax.OpConcat:
		return all(re.Sub, func(part *syntax.Regexp) bool { return hasLiterals(lower, part) })
	case syntax.OpAlternate:
		return slices.ContainsFunc(re.Sub, func(part *syntax.Regexp) bool { return hasLiterals(lower, part) })
	default:
		return true
	}
}
