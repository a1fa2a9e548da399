package nodeops

import (
	"errors"
	"strings"
	"testing"

	"github.com/novatui/novatui/remote"
)

func TestLabOfAnotherVersionIsNamed(t *testing.T) {
	for _, c := range []struct {
		lab, stderr string
		exit        int
		another     bool
	}{
		{"yes", "novatui: unknown flag --protocol\nnovatui on-node copies --help\n", 2, true},
		{"yes", "the agent has protocol 3 and novatui 4: install both from one release\n", 2, true},
		{"yes", "panic: index out of range\n\ngoroutine 1 [running]:\n", 2, false},
		{"yes", "no such file\n", 1, false},
		{"", "the agent has protocol 3 and novatui 4: install both from one release\n", 2, false},
	} {
		result := remote.Result{Exit: c.exit, Stdout: []byte("result=there\nstamp=1\nlab=" + c.lab + "\n\n"), Stderr: []byte(c.stderr)}
		_, err := Host{}.ReadProgram(ProgramFacts{}, remote.Command{}, result)
		if err == nil || errors.Is(err, ErrNoProgram) != c.another || strings.Contains(err.Error(), "another version") != c.another {
			t.Errorf("%+v: %v", c, err)
		}
	}
}
