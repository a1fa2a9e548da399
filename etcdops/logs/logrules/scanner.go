package logrules

import (
	"math/bits"
	"strings"
)

// maxLiterals bounds how many different literals the rules may look for.
const maxLiterals = 1024

// Literals is a set of the literals that a scanner looks for, by their number.
type Literals [maxLiterals / 64]uint64

func (s *Literals) add(n int) { s[n/64] |= 1 << (n % 64) }

// all yields the numbers of the literals in the set.
func (s *Literals) all(yield func(int) bool) {
	for i, word := range s {
		for ; word != 0; word &= word - 1 {
			if !yield(i*64 + bits.TrailingZeros64(word)) {
				return
			}
		}
	}
}

// Meets reports whether two sets have a literal in common.
func (s *Literals) Meets(o *Literals) bool {
	for i := range s {
		if s[i]&o[i] != 0 {
			return true
		}
	}
	return false
}

// Scanner finds which of many literals occur in a line, in one pass and
// ignoring the case of ASCII letters (Aho and Corasick, Communications of the
// ACM 18, 1975, as a table over classes of bytes). Nearly every line of a long
// journal says nothing to any rule; this is what makes that cheap to know.
type Scanner struct {
	numbers map[string]int // of the literals
	class   [256]uint8
	classes int
	// next is indexed by state + class. A state is the start of its row, so that a step is one addition and one load, and is
	// negated in a step to it if it accepts.
	next []int32
	out  [][]int // the literals that end in a state, by its row
}

// NewScanner makes a scanner that looks for literals, which must be in lower case.
func NewScanner(literals []string) *Scanner {
	s := &Scanner{numbers: map[string]int{}}
	s.classify(literals)
	size := 1
	for _, lit := range literals {
		size += len(lit)
	}
	// The table is first a trie, in which 0 stands for no child, since nothing leads back to the root.
	s.next, s.out = make([]int32, s.classes, size*s.classes), make([][]int, 1, size)
	for _, lit := range literals {
		if _, isRepeated := s.numbers[lit]; !isRepeated {
			s.insert(lit)
		}
	}
	s.linkFailures()
	return s
}

func (s *Scanner) insert(lit string) {
	n := len(s.numbers)
	if s.numbers[lit] = n; n == maxLiterals {
		panic("the diagnosis rules look for too many literals")
	}
	state := 0
	for i := range len(lit) {
		step := state + int(s.class[lit[i]])
		if s.next[step] == 0 {
			s.next[step] = int32(len(s.next)) //nolint:gosec // the literals have some ten thousand bytes
			s.next, s.out = s.next[:len(s.next)+s.classes], append(s.out, nil)
		}
		state = int(s.next[step])
	}
	s.out[state/s.classes] = append(s.out[state/s.classes], n)
}

// Set is the set of some of the literals that the scanner looks for.
func (s *Scanner) Set(literals ...string) (set Literals) {
	for _, lit := range literals {
		set.add(s.numbers[lit])
	}
	return set
}

// classify gives every byte that occurs in a literal a class, and one to all
// others together.
func (s *Scanner) classify(literals []string) {
	s.classes = 1
	for _, lit := range literals {
		for i := range len(lit) {
			c := lit[i]
			if s.class[c] != 0 {
				continue
			}
			s.class[c] = uint8(s.classes) //nolint:gosec // at most 230 different bytes: capitals are folded
			s.classes++
		}
	}
	for c := 'a'; c <= 'z'; c++ {
		s.class[c-'a'+'A'] = s.class[c]
	}
}

// linkFailures gives each state the steps and the literals of the one that it falls back to, and marks the steps to states
// that accept. Breadth first, that one is complete by then.
func (s *Scanner) linkFailures() {
	type link struct{ state, back int }
	queue := make([]link, 1, len(s.out))
	for i := 0; i < len(queue); i++ {
		at := queue[i]
		row, backRow := s.next[at.state:at.state+s.classes], s.next[at.back:at.back+s.classes]
		for c, child := range row {
			if child == 0 {
				row[c] = backRow[c]
				continue
			}
			back := 0
			if at.state != 0 {
				back = int(max(backRow[c], -backRow[c]))
			}
			out := &s.out[int(child)/s.classes]
			if *out = append(*out, s.out[back/s.classes]...); len(*out) > 0 {
				row[c] = -child
			}
			queue = append(queue, link{int(child), back})
		}
	}
}

// Scan adds the literals that occur in a text to a set, and reports whether there are any.
func (s *Scanner) Scan(b []byte, set *Literals) bool {
	state, next, found := int32(0), s.next, false
	for _, c := range b {
		if state = next[int(state)+int(s.class[c])]; state < 0 {
			state, found = -state, true
			for _, n := range s.out[int(state)/s.classes] {
				set.add(n)
			}
		}
	}
	return found
}

// literalOf is the longest part of a text that stands in a raw journal line as
// it is: a quotation mark is escaped inside JSON.
func literalOf(text string) string {
	best := ""
	text = strings.TrimSuffix(text, more)
	for _, part := range strings.FieldsFunc(text, func(r rune) bool { return strings.ContainsRune("\"\\\n\t<>&", r) }) {
		if len(part) > len(best) {
			best = part
		}
	}
	return best
}
