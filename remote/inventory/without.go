package inventory

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"go.yaml.in/yaml/v3"

	"github.com/novatui/novatui/remote"
)

// Sum is the digest of a file that describes a cluster, by which TakeOut knows it again; empty
// where it cannot be read.
func Sum(path string) string {
	data, _, err := read(path)
	if err != nil {
		return ""
	}
	return sumOf(data)
}

func sumOf(data []byte) string {
	sum := sha256.Sum256(data)
	return hex.EncodeToString(sum[:])
}

// TakeOut takes nodes out of a cluster file, which keeps everything else: comments, order, mode
// and owner. The file of before is kept under another name. It is replaced in one step, and
// only where it still has the digest sum, is a plain file that may be written, and describes
// the other nodes as before. An error means that nothing was changed.
func TakeOut(path string, names []string, sum, keep string) error {
	info, err := os.Lstat(path)
	if err != nil {
		return fmt.Errorf("checking the cluster file: %w", err)
	}
	if !info.Mode().IsRegular() || info.Mode().Perm()&0o200 == 0 {
		return fmt.Errorf("%s is not a writable regular file", path)
	}
	data, _, err := read(path)
	if err != nil {
		return fmt.Errorf("reading the cluster file: %w", err)
	}
	left, err := without(data, LinesOf(path, names))
	if err != nil {
		return err
	}
	tmp, err := os.CreateTemp(filepath.Dir(path), ".novatui-*")
	if err != nil {
		return fmt.Errorf("rewriting the cluster file: %w", err)
	}
	defer func() { _ = os.Remove(tmp.Name()) }() // already renamed when all went well
	_, err = tmp.Write(left)
	if err := errors.Join(err, likeBefore(tmp, info), tmp.Sync(), tmp.Close(), sameBut(path, tmp.Name(), names)); err != nil {
		return fmt.Errorf("rewriting the cluster file: %w", err)
	}
	if Sum(path) != sum {
		return fmt.Errorf("%s was modified concurrently", path)
	}
	if err := os.Link(path, keep); err != nil && !errors.Is(err, fs.ErrExist) {
		return fmt.Errorf("backing up the cluster file: %w", err)
	}
	if Sum(keep) != sum { // an earlier try may have ended here
		return fmt.Errorf("%s already exists and is a different file", keep)
	}
	if err := os.Rename(tmp.Name(), path); err != nil {
		return fmt.Errorf("replacing the cluster file: %w", err)
	}
	return nil
}

// without leaves lines out of a text, which are told as LinesOf does.
func without(text []byte, ranges []string) ([]byte, error) {
	if len(ranges) == 0 {
		return nil, errors.New("the nodes are not on separate lines")
	}
	gone := map[int]bool{}
	for _, r := range ranges {
		first, last, _ := strings.Cut(r, ",")
		from, err := strconv.Atoi(first)
		to, errTo := strconv.Atoi(last)
		if err := errors.Join(err, errTo); err != nil {
			return nil, fmt.Errorf("lines %s: %w", r, err)
		}
		for ; from <= to; from++ {
			gone[from] = true
		}
	}
	var left []byte
	for i, line := range bytes.SplitAfter(text, []byte("\n")) {
		if !gone[i+1] {
			left = append(left, line...)
		}
	}
	return left, nil
}

// likeBefore gives a file mode, owner and group of another one.
func likeBefore(f *os.File, was fs.FileInfo) error {
	err := f.Chmod(was.Mode().Perm())
	if owner, ok := was.Sys().(*syscall.Stat_t); ok {
		err = errors.Join(err, f.Chown(int(owner.Uid), int(owner.Gid)))
	}
	return err
}

// sameBut reports how one file describes another cluster than a second one, except that it
// has more nodes.
func sameBut(path, without string, names []string) error {
	was, _, err := Load(path)
	now, _, errNow := Load(without)
	if err := errors.Join(err, errNow); err != nil {
		return err
	}
	was.Nodes = slices.DeleteFunc(was.Nodes, func(n remote.Node) bool { return slices.Contains(names, n.Name) })
	for _, name := range names {
		delete(was.Members, name)
	}
	if len(was.Members) == 0 {
		was.Members = now.Members
	}
	was.Path, now.Path = "", ""
	was.Stranger, now.Stranger = nil, nil
	if !reflect.DeepEqual(was, now) {
		return errors.New("the edit would change other nodes")
	}
	return nil
}

// LinesOf tells on which lines of a cluster file nodes are described, as sed takes them
// ("9,11"), so that somebody can take them out. It is empty for every other inventory, and
// where a node does not have its lines to itself.
func LinesOf(path string, names []string) []string {
	b, err := os.ReadFile(path)
	if err != nil {
		return nil
	}
	var doc yaml.Node
	if yaml.Unmarshal(b, &doc) != nil || len(doc.Content) == 0 || doc.Content[0].Kind != yaml.MappingNode {
		return nil
	}
	// YAML ends lines with other letters too, and then counts otherwise than sed does.
	if s := strings.ReplaceAll(string(b), "\r\n", "\n"); strings.ContainsAny(s, "\r\u0085\u2028\u2029") {
		return nil
	}
	text, root := strings.Split(string(b), "\n"), doc.Content[0].Content
	var found []string
	for i := 0; i+1 < len(root); i += 2 {
		if list := root[i+1]; root[i].Value == "nodes" && list.Kind == yaml.SequenceNode && list.Style != yaml.FlowStyle {
			end := len(text) + 1 // the line behind the list
			if i+2 < len(root) {
				end = root[i+2].Line
			}
			found = itemLines(list.Content, names, text, end)
		}
	}
	if len(found) != len(names) {
		return nil
	}
	return found
}

// itemLines gives the lines of those items whose name is wanted.
func itemLines(items []*yaml.Node, names, text []string, end int) []string {
	var found []string
	for i, item := range items {
		last := end - 1
		if i+1 < len(items) {
			last = items[i+1].Line - 1
		}
		// What stands between two items belongs to the second.
		for last > item.Line && (strings.TrimSpace(text[last-1]) == "" || strings.HasPrefix(strings.TrimSpace(text[last-1]), "#")) {
			last--
		}
		for k := 0; k+1 < len(item.Content); k += 2 {
			if item.Content[k].Value == "name" && slices.Contains(names, item.Content[k+1].Value) {
				found = append(found, fmt.Sprintf("%d,%d", item.Line, last))
			}
		}
	}
	return found
}
