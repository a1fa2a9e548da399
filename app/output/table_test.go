package output

import (
	"strings"
	"testing"

	"github.com/creack/pty"

	"github.com/novatui/novatui/assets/msg"
)

func newSampleTable() Table {
	t := Table{Columns: []Column{
		{Title: "NODE"},
		{Title: "PATH", CutTo: 20, KeepEnd: true},
		{Title: "KEYS", Right: true, WideOnly: true},
		{Title: "SIZE", Right: true, Drop: 2},
		{Title: "KEY", OmitEmpty: true},
		{Title: "NOTE", Drop: 1},
	}}
	t.Add("m1", "/var/backups/etcd/monday.db", "7", "5 MB", "", "a\nnote")
	t.Add("m2", "/b.db", "3000", "12 MB", "", "")
	return t
}

func TestTableLayout(t *testing.T) {
	const full = `NODE   PATH                           SIZE   NOTE
m1     /var/backups/etcd/monday.db    5 MB   a note
m2     /b.db                         12 MB   -
`
	for name, c := range map[string]struct {
		console Console
		want    string
	}{
		"pipe": {Console{}, full},
		"fits": {Console{Columns: 51}, full},
		"wide": {Console{Columns: 30, Wide: true}, `NODE   PATH                          KEYS    SIZE   NOTE
m1     /var/backups/etcd/monday.db      7    5 MB   a note
m2     /b.db                         3000   12 MB   -
`},
		"smaller gaps": {Console{Columns: 48}, `NODE  PATH                          SIZE  NOTE
m1    /var/backups/etcd/monday.db   5 MB  a note
m2    /b.db                        12 MB  -
`},
		"cut": {Console{Columns: 41}, `NODE  PATH                   SIZE  NOTE
m1    …kups/etcd/monday.db   5 MB  a note
m2    /b.db                 12 MB  -
Use -o wide for the full table.
`},
		"hidden": {Console{Columns: 40}, `NODE  PATH                          SIZE
m1    /var/backups/etcd/monday.db   5 MB
m2    /b.db                        12 MB
Hidden: NOTE. Use -o wide for the full
table.
`},
		"no table fits": {Console{Columns: 17}, `NODE  m1
PATH  /var/backups/etcd/monday.db
SIZE  5 MB
NOTE  a note

NODE  m2
PATH  /b.db
SIZE  12 MB
NOTE  -
`},
	} {
		c.console.Printer = msg.New("en")
		if got := c.console.formatTable(newSampleTable()); got != c.want {
			t.Errorf("%s: got\n%swant\n%s", name, got, c.want)
		}
	}
}

// TestNarrowTable: a table that is wider than the terminal hides columns in the order that was given, whatever
// that is; in a file, and in a terminal that reports no size, it keeps all.
func TestNarrowTable(t *testing.T) {
	own, tty, err := pty.Open()
	if err != nil {
		t.Fatal(err)
	}
	defer own.Close()
	defer tty.Close()
	for _, c := range []struct {
		width   uint16
		columns []int
		want    string
	}{
		{80, []int{1, 2}, "abcd"}, {17, []int{1, 2}, "acd"}, {12, []int{1, 2}, "ad"}, {0, []int{1, 2}, "abcd"},
		{7, []int{0, 1, 2}, "d"}, {7, []int{3, 2, 1}, "a"}, {7, []int{2, 0, 1}, "d"}, {7, []int{1, 2, 3}, "a"},
	} {
		if err := pty.Setsize(own, &pty.Winsize{Rows: 24, Cols: c.width}); err != nil {
			t.Fatal(err)
		}
		table := Table{Columns: []Column{{Title: "a"}, {Title: "b"}, {Title: "c", Right: true}, {Title: "d"}}}
		for order, column := range c.columns {
			table.Columns[column].Drop = order + 1
		}
		table.Add("aaa", "bbb", "ccc", "ddd")
		console := Console{Stdout: &strings.Builder{}, Printer: msg.New("en")}
		if got := console.formatTable(table); !strings.HasSuffix(got, "\naaa   bbb   ccc   ddd\n") {
			t.Errorf("outside of a terminal:\n%s", got)
		}
		console.Stdout = tty
		lines := strings.Split(console.formatTable(table), "\n")
		if strings.ReplaceAll(lines[0], " ", "") != c.want || !strings.HasPrefix(lines[1], strings.Repeat(c.want[:1], 3)) {
			t.Errorf("%d columns without %v: %q, want %s", c.width, c.columns, lines, c.want)
		}
	}
}

// TestCommandsStayWhole: half of a command, pasted, does something else.
func TestCommandsStayWhole(t *testing.T) {
	const command = "chown root: /var/lib/some/long/folder/opt/etcd /var/lib/some/long/folder/opt/etcd/etcdctl"
	said := msg.M("tool.refused.owner", "tool", "etcdctl", "who", "bin", "path", "/opt/etcd/etcdctl", "command", command)
	for _, language := range msg.Languages {
		text := msg.New(language).Marked().S(said)
		for name, lines := range map[string]string{"sentence": WrapSentence(text, "  "), "wrap": Wrap(text, "  ", 40)} {
			if !strings.Contains(lines, "\n    "+command) {
				t.Errorf("%s, %s: the command is broken:\n%s", language, name, lines)
			}
		}
	}
}
