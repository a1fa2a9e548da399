package ssh

import (
	"io/fs"
	"os/exec"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/assets"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
	"github.com/novatui/novatui/test/testkit"
)

// TestEveryScriptFitsEveryWayToRoot fails while a growing script still has room for its arguments.
func TestEveryScriptFitsEveryWayToRoot(t *testing.T) {
	t.Parallel()
	files, err := fs.Glob(assets.Scripts, "remote/*.sh")
	if err != nil || len(files) == 0 {
		t.Fatalf("%d scripts, %v", len(files), err)
	}
	arguments := strings.Repeat("x", 10<<10)
	for _, file := range files {
		command := remote.Command{Argv: []string{"/bin/sh", "-c", script.Text(path.Base(file)), arguments}}
		for _, way := range slices.Concat([]rootWay{{}, {program: "sudo", asks: true, tty: true, relayed: true}}, silentWays, askingWays) {
			text, err := commandScript(newMarker(), command, way, true)
			testkit.Must(t, err)
			if _, err := shellLine(text); err != nil {
				t.Errorf("%s by %+v: %v", file, way, err)
			}
		}
	}
}

func TestPassedArgumentsArriveAndLeaveNoVariable(t *testing.T) {
	t.Parallel()
	export, take := passArgs(hard)
	inner := take + `printf '%s\0' "$@";! env|grep NOVATUI_ARG`
	got, err := exec.CommandContext(t.Context(), "sh", "-c", export+"sh -c "+remote.Quote(inner)).Output()
	if want := strings.Join(hard, "\x00") + "\x00"; err != nil || string(got) != want {
		t.Errorf("got %q, %v", got, err)
	}
}
