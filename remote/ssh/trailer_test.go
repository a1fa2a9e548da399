package ssh

import (
	"bytes"
	"errors"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/test/testkit"
)

func FuzzTrailerFilter(f *testing.F) {
	const trailer = "abab-end"
	for _, seed := range []string{"", "a", "line\n", "ababab-end\n\x00", "abab-enabab-endabab-end", "x\nabab-en"} {
		for size := range uint8(12) {
			f.Add(seed, size)
		}
	}
	f.Fuzz(func(t *testing.T, stream string, size uint8) {
		var got bytes.Buffer
		filter := trailerFilter{to: &got, trailer: []byte(trailer)}
		for chunk := range slices.Chunk([]byte(stream+"\n"), int(size)+1) {
			_, err := filter.Write(chunk)
			testkit.Must(t, err)
		}
		want, _, found := strings.Cut(stream+"\n", trailer)
		if got.String() != want || filter.arrived.Load() != found {
			t.Errorf("got %q and %t, want %q and %t", got.String(), filter.arrived.Load(), want, found)
		}
	})
}

func TestTrailerKeepsInputAndStatusInEveryShell(t *testing.T) {
	t.Parallel()
	for _, shell := range [][]string{{"dash"}, {"bash", "--posix"}, {"busybox", "sh"}} {
		t.Run(shell[0], func(t *testing.T) {
			t.Parallel()
			if _, err := exec.LookPath(shell[0]); err != nil {
				t.Skip(err)
			}
			m := newMarker()
			cmd := exec.CommandContext(t.Context(), shell[0], append(shell[1:], "-c", m.runWithTrailer(), "0", "sh", "-c", "cat;exit 7")...)
			cmd.Stdin = strings.NewReader("input")
			out, err := cmd.Output()
			got, padding, _ := strings.Cut(string(out), m.trailer())
			var exit *exec.ExitError
			if !errors.As(err, &exit) || exit.ExitCode() != 7 || got != "input" || len(padding) < 128<<10 {
				t.Errorf("got %.20q with %d bytes of padding: %v", got, len(padding), err)
			}
		})
	}
}
