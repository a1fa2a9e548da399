package protocol

import (
	"fmt"
	"os"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/spf13/pflag"

	"github.com/novatui/novatui/etcdops/data/encryption"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/test/testkit/pinned"
)

func FuzzRequestsSurviveEncoding(f *testing.F) {
	f.Add("/var/backups/a b.db", `a,"b`, int64(7))
	f.Add("/x", "0", int64(0))
	f.Add("/x\xff", "--protocol=9", int64(-1))
	f.Fuzz(func(t *testing.T, file, text string, number int64) {
		file = "/" + file
		target, list := Target{File: file, Root: text}, []string{text, "", file}
		places := encryption.Places{Files: list, Snapshot: text, Dirs: list}
		for _, want := range []Request{
			&Ready{}, &Search{Copies{etcddb.Places{Root: text, Data: list, Dirs: list, Users: list, Known: list}}}, &Index{target}, &Inspect{Target: target},
			&Select{Target: target, Selection: etcddb.Selection{Prefixes: list, Suffixes: list, Contains: list}},
			&Sample{Target: target}, &CheckKeys{File: file}, &FindKeys{Places: places}, &Decrypt{Places: places},
			&Usage{File: file, Registry: text}, &Unpack{Stdin, etcddb.Delivery{Dest: file, Max: number, SHA256: text}, number},
		} {
			args := Encode(want, Options{Version: Version, Timeout: time.Minute})
			got, options, err := Decode(args)
			if err != nil || !reflect.DeepEqual(got, want) || options.Timeout != time.Minute {
				t.Errorf("%q became %+v, %+v, %v", args, got, options, err)
			}
		}
	})
}

func TestUnpackIsEncodedAsInStoredPlans(t *testing.T) {
	got := Encode(&Unpack{Stdin, etcddb.Delivery{Dest: "/d/db", Max: 9, SHA256: "ab"}, 5}, Options{})
	if want := "unpack - /d/db --max=9 --sha256=ab --size=5"; strings.Join(got, " ") != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestDecodeRefuses(t *testing.T) {
	for args, want := range map[string]string{
		"":                               "no request",
		"strike corrupt-db":              `unknown request "strike"`,
		"index":                          "takes 1 arguments, not 0",
		"copies --new":                   "unknown flag",
		"replay /x --new --protocol=999": "install both from one release",
	} {
		if _, _, err := Decode(strings.Fields(args)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", args, err, want)
		}
	}
}

// TestVersionIsPinned fails when a request or a response changes under the same Version.
func TestVersionIsPinned(t *testing.T) {
	var got strings.Builder
	for _, r := range listRequests() {
		flags := newFlagSet()
		name, positional := r.declare(flags)
		fmt.Fprintf(&got, "%s, %d arguments\n", name, len(positional))
		flags.VisitAll(func(f *pflag.Flag) { fmt.Fprintf(&got, "  --%s %s\n", f.Name, f.Value.Type()) })
		if read := reflect.ValueOf(r).MethodByName("ReadResponse"); read.IsValid() {
			fmt.Fprintln(&got, strings.Join(pinned.ListJSONFields("  response", read.Type().Out(0)), "\n"))
		}
	}
	path := fmt.Sprintf("testdata/v%d.txt", Version)
	if want, _ := os.ReadFile(path); got.String() != string(want) {
		t.Errorf("the protocol differs from %s. Raise Version, and rename that file to it with this content:\n%s", path, got.String())
	}
}
