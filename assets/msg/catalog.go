package msg

import (
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"sync"

	"github.com/nicksnyder/go-i18n/v2/i18n"
	yaml "go.yaml.in/yaml/v3"
	"golang.org/x/text/language"
)

// catalog has the texts of a language, and those of the first language to fall back on. A command prints a few dozen of
// several thousand, and parsing all of them would take longer than the rest of its start.
//
// A file that cannot be read or parsed is a defect of the build that this package's tests find, hence the panics.
type catalog struct {
	languages  []string  // the preferred one first
	sources    []sources // of each language
	empty      *i18n.Bundle
	mu         sync.Mutex
	localizers map[string]*i18n.Localizer // by message ID
}

// sources has the YAML of each message, by its ID.
type sources map[string]string

// catalogs are those that were opened, by language.
var catalogs = struct {
	sync.Mutex
	open map[string]*catalog
}{open: map[string]*catalog{}}

func openCatalog(locales fs.FS, lang string) *catalog {
	catalogs.Lock()
	defer catalogs.Unlock()
	if c, ok := catalogs.open[lang]; ok {
		return c
	}
	c := &catalog{
		languages: slices.Compact([]string{lang, Languages[0]}),
		empty:     i18n.NewBundle(language.English), localizers: map[string]*i18n.Localizer{},
	}
	for _, l := range c.languages {
		found, err := readSources(locales, l)
		if err != nil {
			panic("reading the catalog: " + err.Error())
		}
		c.sources = append(c.sources, found)
	}
	catalogs.open[lang] = c
	return c
}

// loadMessage returns a localizer for one message. Each has a bundle of its own, because a bundle must not grow while it
// is read, and a template cannot run under a lock: an argument may print a message itself.
func (c *catalog) loadMessage(id string) *i18n.Localizer {
	c.mu.Lock()
	defer c.mu.Unlock()
	if localizer, ok := c.localizers[id]; ok {
		return localizer
	}
	// NewBundle would build the plural rules of every language again. A copy shares only those: an empty bundle has no
	// map of messages yet.
	bundle := *c.empty
	localizer := i18n.NewLocalizer(&bundle, c.languages...)
	for i, lang := range c.languages {
		if source, ok := c.sources[i][id]; ok {
			bundle.MustParseMessageBytes(language.MustParse(lang), []byte(markCommands(source)), yaml.Unmarshal)
			c.localizers[id] = localizer // Unknown IDs may come from a node, and are not kept.
		}
	}
	return localizer
}

func readSources(locales fs.FS, lang string) (sources, error) {
	files, err := fs.Glob(locales, "locales/"+lang+"/*.yaml")
	if err != nil {
		return nil, fmt.Errorf("listing %s: %w", lang, err)
	}
	found := sources{}
	for _, file := range files {
		text, err := fs.ReadFile(locales, file)
		if err != nil {
			return nil, fmt.Errorf("reading %s: %w", file, err)
		}
		found.addFile(string(text))
	}
	return found, nil
}

// addFile cuts a file before each line that begins with an ID.
func (s sources) addFile(text string) {
	id, start, end := "", 0, 0
	for line := range strings.Lines(text) {
		if !strings.ContainsAny(line[:1], " #\r\n") {
			id, _, _ = strings.Cut(line, ":")
			start = end
		}
		end += len(line)
		if id != "" {
			s[id] = text[start:end]
		}
	}
}
