package runevents

import (
	"bytes"
	"context"
	_ "embed"
	"maps"
	"slices"

	"go.yaml.in/yaml/v3"

	"github.com/novatui/novatui/assets/msg"
)

// DefaultCatalog has the sources and kinds of security events that Nova's guide lists. Its comments describe the format.
//
//go:embed catalog.yaml
var DefaultCatalog string

// Catalog says how events are found and shown.
type Catalog struct {
	TimeField  string            `yaml:"time_field"`
	TextFields []string          `yaml:"text_fields"`
	Sources    map[string]Source `yaml:"sources"`
}

// Source is a program whose log is in OpenSearch.
type Source struct {
	Query               string
	User, Host, Summary []string
	// Kinds has a query for each name.
	Kinds map[string]string
}

// LoadCatalog reads a catalog from a file, or the default one if path is empty.
func LoadCatalog(ctx context.Context, path string) (c Catalog, err error) {
	text := []byte(DefaultCatalog)
	if path != "" {
		if text, err = readText(ctx, "--catalog", path); err != nil {
			return c, err
		}
	}
	c, why := parseCatalog(text)
	if !why.Zero() {
		return c, msg.Error{Msg: msg.M("events.search.bad-catalog", "path", path, "why", why)}
	}
	return c, nil
}

func parseCatalog(text []byte) (c Catalog, problem msg.Msg) {
	decoder := yaml.NewDecoder(bytes.NewReader(text))
	decoder.KnownFields(true)
	if err := decoder.Decode(&c); err != nil {
		return c, msg.Raw(cleanText(err.Error(), maxReason))
	}
	if c.TimeField == "" || len(c.Sources) == 0 {
		return c, msg.M("events.search.catalog.empty")
	}
	for _, name := range c.listSources() {
		s := c.Sources[name]
		if s.Query == "" || len(s.Summary) == 0 || len(s.Kinds) == 0 || slices.Contains(slices.Collect(maps.Values(s.Kinds)), "") {
			return c, msg.M("events.search.catalog.source", "name", name)
		}
	}
	return c, msg.Msg{}
}

func (c Catalog) listSources() []string { return slices.Sorted(maps.Keys(c.Sources)) }

// Narrow keeps only the named sources and kinds. An empty list keeps all.
func (c Catalog) Narrow(sources, kinds []string) error {
	if err := checkNames("--source", sources, c.listSources()); err != nil {
		return err
	}
	keepKeys(c.Sources, sources)
	var known []string
	for name, s := range c.Sources {
		known = slices.AppendSeq(known, maps.Keys(s.Kinds))
		if keepKeys(s.Kinds, kinds); len(s.Kinds) == 0 {
			delete(c.Sources, name)
		}
	}
	slices.Sort(known)
	return checkNames("--kind", kinds, slices.Compact(known))
}

func keepKeys[V any](m map[string]V, keys []string) {
	maps.DeleteFunc(m, func(key string, _ V) bool { return len(keys) > 0 && !slices.Contains(keys, key) })
}

func checkNames(flag string, given, known []string) error {
	for _, name := range given {
		if !slices.Contains(known, name) {
			return msg.Error{Msg: msg.M("events.search.unknown-name", "flag", flag, "given", name, "names", known)}
		}
	}
	return nil
}
