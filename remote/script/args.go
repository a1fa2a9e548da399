package script

import (
	"errors"
	"fmt"
	"path"
	"strings"
	"unicode"
)

// IsSlot reports whether a value holds a slot @{name} that the engine fills
// later, so that it cannot be checked yet.
func IsSlot(s string) bool {
	_, after, ok := strings.Cut(s, "@{")
	return ok && strings.Contains(after, "}")
}

// CheckPath checks what every path among the arguments of a command must be: absolute,
// clean, without control characters, and shorter than PATH_MAX. It must hold no slot:
// what the engine fills in later could not be checked here.
func CheckPath(p string) error {
	switch {
	case p == "":
		return errors.New("the path is empty")
	case !path.IsAbs(p):
		return fmt.Errorf("%q is not absolute", p)
	case path.Clean(p) != p:
		return fmt.Errorf("%q is not a clean path (%q)", p, path.Clean(p))
	case strings.ContainsFunc(p, unicode.IsControl):
		return fmt.Errorf("%q contains control characters", p)
	case len(p) > 4000:
		return errors.New("the path is longer than 4000 bytes")
	case IsSlot(p):
		return fmt.Errorf("%q contains a placeholder", p)
	}
	return nil
}

// CheckTag checks a plan's tag, which becomes part of file names.
func CheckTag(tag string) error {
	ok := tag != "" && len(tag) <= 64 && strings.IndexFunc(tag, func(r rune) bool {
		return (r < '0' || r > '9') && (r < 'a' || r > 'z') && (r < 'A' || r > 'Z') && r != '-' && r != '_'
	}) < 0
	if !ok {
		return fmt.Errorf("%q is not a valid tag: use only letters, digits, - and _", tag)
	}
	return nil
}

// CheckSHA256 checks a sha256 sum in hexadecimal, or a slot.
func CheckSHA256(sum string) error {
	if IsSlot(sum) {
		return nil
	}
	if len(sum) != 64 || strings.Trim(sum, "0123456789abcdef") != "" {
		return fmt.Errorf("%q is not a sha256 sum in lower-case hexadecimal", sum)
	}
	return nil
}
