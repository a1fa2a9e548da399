package bundle

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/backupfile"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/text/textfile"
	"github.com/novatui/novatui/internal/text/untrusted"
	"github.com/novatui/novatui/workflows/engine"
)

// The limits of a bundle, which is held in memory.
const (
	maxBytes    = 64 << 20
	maxElements = 100_000
	maxValues   = 1_000_000
	maxDepth    = 64
	maxMembers  = 100
)

// ErrNotBundle says that a path is something else, such as a directory or a log.
var ErrNotBundle = errors.New("not a bundle")

// beginning matches a bundle, also one whose keys were sorted, and debugBeginning the log of --debug.
var (
	beginning      = regexp.MustCompile(`^\s*\{\s*"(?:schema":\s*"novatui/bundle/|anonymized":)`)
	debugBeginning = regexp.MustCompile(`^\{"time":"[^"]*","level":"INFO","msg":"start","command":"novatui`)
)

// Write stores a bundle that Redact has returned, for its owner alone to read. A name that ends in .gz compresses it.
func (b *Bundle) Write(path string) error {
	content, err := json.MarshalIndent(b, "", " ")
	if err != nil {
		return fmt.Errorf("encoding the bundle: %w", err)
	}
	content = append(content, '\n')
	if strings.HasSuffix(path, ".gz") {
		var packed bytes.Buffer
		w := gzip.NewWriter(&packed)
		_, err := w.Write(content)
		if err := errors.Join(err, w.Close()); err != nil {
			return fmt.Errorf("compressing the bundle: %w", err)
		}
		content = packed.Bytes()
	}
	return engine.WriteFile(path, content)
}

// Read returns the bundle in a file, or the last diagnosis in a log of --debug. Either may be packed as a backup is.
func Read(ctx context.Context, path string) (*Bundle, error) {
	content, err := unpack(ctx, path)
	var b *Bundle
	if err == nil {
		b, err = Decode(content)
	}
	if err == nil || errors.Is(err, ErrNotBundle) || ctx.Err() != nil {
		return b, cmp.Or(ctx.Err(), err)
	}
	why := msg.Error{Msg: msg.M("cmd.bundle.corrupt", "error", untrusted.OneLine(err.Error()))}
	errors.As(err, &why)
	return nil, msg.Error{Msg: msg.M("cmd.bundle.unreadable", "path", path, "why", why.Msg)}
}

func unpack(ctx context.Context, path string) (content []byte, err error) {
	info, err := os.Stat(path)
	if err != nil || !info.Mode().IsRegular() {
		return nil, ErrNotBundle
	}
	file, err := os.Open(path)
	if err != nil {
		return nil, ErrNotBundle
	}
	defer file.Close()
	limits, err := backupfile.LimitsFromEnv()
	if err != nil {
		return nil, msg.Error{Msg: msg.Raw(err.Error())}
	}
	limits.Bytes = min(limits.Bytes, maxBytes)
	found := 0
	err = backupfile.Walk(ctx, file, info.Size(), backupfile.Options{Limits: limits, Match: isBundle}, func(entry backupfile.Database) (err error) {
		found++
		content, err = io.ReadAll(io.LimitReader(entry, limits.Bytes+1))
		return err
	})
	switch {
	case found == 0:
		return nil, ErrNotBundle
	case found > 1:
		return nil, msg.Error{Msg: msg.M("cmd.bundle.several")}
	case int64(len(content)) > limits.Bytes || errors.As(err, new(*backupfile.LimitError)):
		return nil, msg.Error{Msg: msg.M("cmd.bundle.too-large", "limit", nodeops.SizeText(limits.Bytes))}
	}
	return content, err
}

// fence begins a text that was copied from a chat. Decode refuses such a bundle, which is better than to read it as a log.
var fence = regexp.MustCompile("^\\s*```.*\n")

func isBundle(head []byte) bool {
	head = fence.ReplaceAll([]byte(textfile.RemoveInvisible(string(textfile.Decode(head)))), nil)
	return beginning.Match(head) || debugBeginning.Match(head)
}

// Decode parses the text of a bundle or of a log of --debug. No text in the result can control a terminal.
func Decode(content []byte) (b *Bundle, err error) {
	content = textfile.Decode(content)
	if !json.Valid(content) {
		if content, err = textfile.Read(content); err != nil {
			return nil, err
		}
	}
	if debugBeginning.Match(content) {
		b, err = decodeDebugLog(content)
	} else {
		b, err = decodeBundle(content)
	}
	if err != nil {
		return nil, err
	}
	members := len(b.Facts.Nodes)
	visitAll(b, func(list *[]nodeops.Member) { members = max(members, len(*list)) })
	switch {
	case len(b.Facts.Nodes) == 0 || b.Facts.CollectedAt.IsZero():
		return nil, msg.Error{Msg: msg.M("cmd.bundle.empty")}
	case members > maxMembers:
		return nil, newComplexityError()
	}
	walk(reflect.ValueOf(b).Elem(), func(v reflect.Value) bool {
		if v.Kind() == reflect.String {
			v.SetString(untrusted.Clean(v.String()))
		}
		return true
	})
	if slices.ContainsFunc(b.Facts.Nodes, func(n nodeops.NodeFacts) bool { return n.Node == "" }) {
		return nil, msg.Error{Msg: msg.M("cmd.bundle.nameless")}
	}
	return b, nil
}

func decodeBundle(content []byte) (*Bundle, error) {
	if err := checkComplexity(content); err != nil {
		return nil, err
	}
	b := &Bundle{}
	err := json.Unmarshal(content, b)
	if b.Schema != Schema && (err == nil || b.Schema != "") {
		return nil, msg.Error{Msg: msg.M("cmd.bundle.schema", "schema", untrusted.Truncate(untrusted.OneLine(b.Schema), 40))}
	}
	return b, err
}

func decodeDebugLog(content []byte) (*Bundle, error) {
	var start struct {
		Build struct{ Version string }
	}
	if err := json.NewDecoder(bytes.NewReader(content)).Decode(&start); err != nil {
		return nil, err
	}
	last := []byte("{}")
	for line := range bytes.Lines(content) {
		if bytes.Contains(line, []byte(`"msg":"diagnosis"`)) {
			last = line
		}
	}
	if err := checkComplexity(last); err != nil {
		return nil, err
	}
	var logged struct {
		Facts etcdops.Facts
	}
	err := json.Unmarshal(last, &logged)
	return &Bundle{Schema: Schema, Version: start.Build.Version, Facts: logged.Facts}, err
}

// checkComplexity bounds what decoding allocates: "{}" or "0" in a list of nodes would become kilobytes.
func checkComplexity(content []byte) error {
	decoder := json.NewDecoder(bytes.NewReader(content))
	var open []json.Token
	for elements, values := 0, 0; elements <= maxElements && values <= maxValues && len(open) <= maxDepth; values++ {
		token, err := decoder.Token()
		if errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		if len(open) > 0 && open[len(open)-1] == json.Delim('[') {
			elements++
		}
		switch token {
		case json.Delim('{'), json.Delim('['):
			open = append(open, token)
		case json.Delim('}'), json.Delim(']'):
			open = open[:len(open)-1]
		}
	}
	return newComplexityError()
}

func newComplexityError() error {
	return msg.Error{Msg: msg.M("cmd.bundle.too-complex", "members", maxMembers, "entries", maxElements, "depth", maxDepth)}
}
