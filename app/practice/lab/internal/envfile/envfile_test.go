package envfile

import (
	"slices"
	"strings"
	"testing"
)

func TestEnvFile(t *testing.T) {
	got := Parse(strings.Join([]string{
		`# comment`, `; comment`, `A=1`, `  B = two words  `, `C="quoted # not a comment"`, `D='single \n'`,
		`E="a\"b\\c\$d\x"`, `F=one\`, `two`, `G=`, `H="x"y`, `not a variable`, `1BAD=x`, `I=a#b`, `A=2`, `export J=1`,
		`K="two`, `lines"`, `# continued \`, `L=hidden`, `M='`, `N=1`,
	}, "\n"))
	want := []string{
		"A=2", "B=two words", "C=quoted # not a comment", `D=single \n`, `E=a"b\c$d\x`, "F=onetwo", "G=", "H=xy",
		"I=a#b", "K=two\nlines", // L goes with the comment, until systemd 254
		"M=\nN=1",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got  %q\nwant %q", got, want)
	}
}
