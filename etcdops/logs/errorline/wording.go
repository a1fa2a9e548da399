package errorline

import (
	"regexp"
	"regexp/syntax"
	"slices"
	"strings"
	"sync"
)

// wording reports whether a text in lower case matches one of some regular expressions.
type wording func(lower string) bool

// words compiles its expressions on first use. Each runs only on a text that has its literal parts: hundreds of them
// would otherwise take seconds on a long log.
func words(alternatives ...string) wording {
	compile := sync.OnceValue(func() (list []wording) {
		for _, text := range alternatives {
			re := regexp.MustCompile(`(?i)` + text)
			tree, _ := syntax.Parse(text, syntax.Perl) // It has just compiled.
			list = append(list, func(lower string) bool { return hasLiterals(lower, tree) && re.MatchString(lower) })
		}
		return list
	})
	return func(lower string) bool {
		return slices.ContainsFunc(compile(), func(matches wording) bool { return matches(lower) })
	}
}

// hasLiterals reports whether a text has the literals without which an expression cannot match.
func hasLiterals(lower string, re *syntax.Regexp) bool {
	switch re.Op {
	case syntax.OpLiteral:
		return strings.Contains(lower, strings.ToLower(string(re.Rune)))
	case syntax.OpConcat:
		return !slices.ContainsFunc(re.Sub, func(part *syntax.Regexp) bool { return !hasLiterals(lower, part) })
	case syntax.OpAlternate:
		return slices.ContainsFunc(re.Sub, func(part *syntax.Regexp) bool { return hasLiterals(lower, part) })
	default:
		return true
	}
}
