// Package lazyregexp compiles a regular expression on its first use. It is for package variables with a long counted
// repetition, such as {1,253}: the compiler unrolls it, and every command would pay for that at its start.
package lazyregexp

import (
	"regexp"
	"regexp/syntax"
	"sync"
)

// MustParse returns a function that compiles the expression once. An invalid one panics at once, and not in a repair.
func MustParse(expression string) func() *regexp.Regexp {
	if _, err := syntax.Parse(expression, syntax.Perl); err != nil {
		panic(err)
	}
	return sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(expression) })
}
