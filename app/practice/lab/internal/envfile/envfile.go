// Package envfile parses systemd's environment files, and edits lists of NAME=value pairs.
package envfile

import (
	"strings"
	"unicode/utf8"
)

// Parse returns the variables of an EnvironmentFile= as systemd does (systemd 252,
// src/basic/env-file.c, parse_env_file_internal): comments at the start of a
// line only, single and double quotes, backslash escapes and continued lines,
// trailing blanks of unquoted values dropped, nothing expanded. Lines without
// an equals sign and names that are no variable names are ignored.
func Parse(text string) []string {
	p := parser{}
	for i := 0; i < len(text); i++ {
		p.readByte(text[i])
	}
	p.endLine()
	return p.out
}

type envState int

const (
	envPreKey envState = iota
	envKey
	envPreValue
	envValue
	envValueEscape
	envSingle
	envDouble
	envDoubleEscape
	envComment
	envCommentEscape
)

type parser struct {
	state envState
	key   strings.Builder
	value strings.Builder
	keep  int // length of value that trailing blanks must not shorten
	out   []string
}

func (p *parser) readByte(c byte) {
	newline := c == '\n' || c == '\r'
	blank := c == ' ' || c == '\t'
	switch p.state {
	case envPreKey:
		switch {
		case c == '#' || c == ';':
			p.state = envComment
		case !newline && !blank:
			p.state = envKey
			p.key.WriteByte(c)
		}
	case envKey:
		switch {
		case newline:
			p.reset()
		case c == '=':
			p.state = envPreValue
		default:
			p.key.WriteByte(c)
		}
	case envPreValue, envValue:
		p.readValueByte(c, newline, blank)
	case envValueEscape:
		p.state = envValue
		if !newline {
			p.appendKept(c)
		}
	case envSingle:
		if c == '\'' {
			p.state = envPreValue
		} else {
			p.appendKept(c)
		}
	case envDouble:
		switch c {
		case '"':
			p.state = envPreValue
		case '\\':
			p.state = envDoubleEscape
		default:
			p.appendKept(c)
		}
	case envDoubleEscape:
		p.state = envDouble
		switch {
		case strings.IndexByte("\"\\`$", c) >= 0:
			p.appendKept(c)
		case !newline:
			p.appendKept('\\')
			p.appendKept(c)
		}
	case envComment:
		switch {
		case c == '\\':
			p.state = envCommentEscape
		case newline:
			p.state = envPreKey
		}
	case envCommentEscape:
		p.state = envComment
	}
}

func (p *parser) readValueByte(c byte, newline, blank bool) {
	switch {
	case newline:
		p.endLine()
	case p.state == envPreValue && c == '\'':
		p.state = envSingle
	case p.state == envPreValue && c == '"':
		p.state = envDouble
	case c == '\\':
		p.state = envValueEscape
	case p.state == envPreValue && blank:
	case blank:
		p.value.WriteByte(c)
	default:
		p.state = envValue
		p.appendKept(c)
	}
}

// appendKept appends a character that no trimming may take away.
func (p *parser) appendKept(c byte) {
	p.value.WriteByte(c)
	p.keep = p.value.Len()
}

func (p *parser) endLine() {
	switch p.state {
	case envPreKey, envKey, envComment, envCommentEscape:
	default:
		key, value := strings.TrimRight(p.key.String(), " \t"), p.value.String()[:p.keep]
		if IsName(key) && utf8.ValidString(value) {
			p.out = Set(p.out, key, value)
		}
	}
	p.reset()
}

func (p *parser) reset() {
	p.key.Reset()
	p.value.Reset()
	p.keep = 0
	p.state = envPreKey
}

// IsName reports whether s can be the name of a variable.
func IsName(s string) bool {
	for i, r := range s {
		letter := r == '_' || r >= 'A' && r <= 'Z' || r >= 'a' && r <= 'z'
		if !letter && (i == 0 || r < '0' || r > '9') {
			return false
		}
	}
	return s != ""
}

// Set returns env with a variable replaced or added. It may change env in place.
func Set(env []string, name, value string) []string {
	for i, e := range env {
		if strings.HasPrefix(e, name+"=") {
			env[i] = name + "=" + value
			return env
		}
	}
	return append(env, name+"="+value)
}

// Get returns the value of a variable, or "" if env lacks it.
func Get(env []string, name string) string {
	for _, e := range env {
		if value, ok := strings.CutPrefix(e, name+"="); ok {
			return value
		}
	}
	return ""
}
