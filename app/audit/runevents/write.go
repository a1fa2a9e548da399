package runevents

import (
	"bufio"
	_ "embed"
	"encoding/json"
	"fmt"
	"io"
)

// Template is the body of the index template. Without it OpenSearch maps strings as text, which term queries do not
// match and which cannot be sorted. Its priority keeps a site's catch-all template from making our indices data streams,
// which store an ID again after each rollover.
//
//go:embed template.json
var Template string

// WriteLines writes one JSON object per line.
func WriteLines(w io.Writer, documents []Document) error {
	buffered := bufio.NewWriter(w)
	encoder := json.NewEncoder(buffered)
	encoder.SetEscapeHTML(false)
	for _, d := range documents {
		if err := encoder.Encode(d); err != nil {
			return fmt.Errorf("writing event %s: %w", d.Event.ID, err)
		}
	}
	if err := buffered.Flush(); err != nil {
		return fmt.Errorf("writing events: %w", err)
	}
	return nil
}
