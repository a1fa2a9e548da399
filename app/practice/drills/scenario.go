// Package drills holds what a drill is: what breaks, what a trainee is told, and by what he is judged. The scenarios
// are data, a folder each. Nothing here starts a lab or knows a screen.
package drills

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	yaml "go.yaml.in/yaml/v3"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/text/textfile"
)

// File is the one that makes a folder a scenario.
const File = "drill.yaml"

// mostFile bounds what is read of a file.
const mostFile = 64 << 10

// ErrNone says that there is no such scenario.
var ErrNone = errors.New("no such drill")

// Scenario is one drill.
type Scenario struct {
	Name  string `yaml:"-"` // its folder's
	Level int    `yaml:"level"`
	// Platform is how the lab runs etcd; empty leaves it to whoever plays.
	Platform string  `yaml:"platform"`
	Faults   []Fault `yaml:"faults"`
	// Task takes the place of Faults. Causes and Repairs are then answers of its quiz.
	Task Task `yaml:"task"`
	// Script takes the place of Faults too.
	Script Script `yaml:"script"`
	// Missing are the programs that the task or the faults need and this machine lacks.
	Missing []string `yaml:"-"`
	// Begun is a repair that somebody has left half-way.
	Begun Begun `yaml:"begun"`
	// Causes are the names of the diagnosis of which each is right, and Repairs the procedures that are as good as the
	// best one.
	Causes  []string `yaml:"causes"`
	Repairs []string `yaml:"repairs"`
	// LoseNothing makes it a condition for passing that no write is lost.
	LoseNothing bool `yaml:"lose_nothing"`
	// Incident is the public report of what the drill is made from.
	Incident string          `yaml:"incident"`
	Text     map[string]Text `yaml:"text"` // by language
}

// Fault is one of a lab's, and the nodes that it strikes. Without nodes it strikes those that it belongs to.
type Fault struct {
	Name  string   `yaml:"name" json:"name"`
	Nodes []string `yaml:"nodes" json:"nodes,omitempty"`
	// After is the stage of the trainee's first repair behind which it strikes; empty: it is there from the beginning.
	After string `yaml:"after" json:"after,omitempty"`
}

// Begun is a run that stopped after one of its stages.
type Begun struct {
	Procedure string `yaml:"procedure"`
	Until     string `yaml:"until"`
}

// Text is what a trainee reads. Title and Story say what people noticed, and not what is broken.
type Text struct {
	Title   string `yaml:"title"`
	Goal    string `yaml:"goal"`
	Story   string `yaml:"story"` // a page of the incident's channel
	Debrief string `yaml:"debrief"`
}

// In is the text in a language, or in another one where there is none.
func (s Scenario) In(lang string) Text {
	for _, l := range []string{lang, "en"} {
		if t, ok := s.Text[l]; ok {
			return t
		}
	}
	for _, t := range s.Text {
		return t
	}
	return Text{}
}

var folder = regexp.MustCompile(`^[a-z0-9][a-z0-9-]{0,40}$`)

// Load reads the scenarios in a file system, which are folders with a file drill.yaml, or the one that lies at its top
// under the name given. The easier ones come first.
func Load(files fs.FS, top string) ([]Scenario, error) {
	if _, err := fs.Stat(files, File); err == nil {
		s, err := read(files, File, top)
		return []Scenario{s}, err
	}
	found, err := fs.Glob(files, "*/"+File)
	if err != nil || len(found) == 0 {
		return nil, errors.Join(fmt.Errorf("%w: no folder has a file %s", ErrNone, File), err)
	}
	all := make([]Scenario, 0, len(found))
	for _, file := range found {
		s, err := read(files, file, path.Dir(file))
		if err != nil {
			return nil, err
		}
		all = append(all, s)
	}
	slices.SortStableFunc(all, func(a, b Scenario) int { return a.Level - b.Level })
	return all, nil
}

func read(files fs.FS, file, name string) (s Scenario, err error) {
	f, err := files.Open(file)
	if err != nil {
		return s, fmt.Errorf("reading a drill: %w", err)
	}
	defer func() { _ = f.Close() }()
	b, err := io.ReadAll(io.LimitReader(f, mostFile+1))
	if err != nil {
		return s, fmt.Errorf("reading the drill %s: %w", file, err)
	}
	s, err = Parse(b)
	if s.Name = name; err == nil && !folder.MatchString(name) {
		err = fmt.Errorf("the folder's name %q may have small letters, digits and dashes", name)
	}
	if err != nil {
		return s, inFile(file, err)
	}
	return s, nil
}

// Parse reads what is in a file drill.yaml.
func Parse(b []byte) (Scenario, error) {
	var s Scenario
	if len(b) > mostFile {
		return s, fmt.Errorf("it is larger than %d KiB", mostFile>>10)
	}
	b, err := textfile.Read(b)
	if err != nil {
		return s, err
	}
	if line := textfile.FindInvalidLine(b); line > 0 {
		return s, msg.Error{Msg: msg.M("scenario-file.encoding", "line", line)}
	}
	d := yaml.NewDecoder(bytes.NewReader(b))
	d.KnownFields(true)
	if err := d.Decode(&s); err != nil {
		return s, msg.Error{Msg: describeYAMLError(err, b)}
	}
	return s, s.check()
}

// check says what is missing: whoever writes a scenario reads it.
func (s Scenario) check() error {
	switch {
	case s.Level < 1 || s.Level > 3:
		return fmt.Errorf("level: %d, and not 1 to 3", s.Level)
	case len(s.Causes) == 0:
		return errors.New("causes: none is named")
	case len(s.Repairs) == 0:
		return errors.New("repairs: none is named")
	case s.Incident != "" && !strings.HasPrefix(s.Incident, "https://"):
		return fmt.Errorf("incident: %q is no https:// address", s.Incident)
	case len(s.Text) == 0:
		return errors.New("text: there is none in any language")
	}
	for lang, t := range s.Text {
		if slices.Contains([]string{t.Title, t.Goal, t.Story, t.Debrief}, "") {
			return fmt.Errorf("text: %s lacks a title, goal, story or debrief", lang)
		}
	}
	if s.IsScripted() {
		return s.checkScript()
	}
	if s.Task != "" {
		return s.checkTask()
	}
	return s.checkFaults()
}

func (s Scenario) checkFaults() error {
	switch {
	case len(s.Faults) == 0:
		return errors.New("faults: none is named")
	case slices.ContainsFunc(s.Faults, func(f Fault) bool { return f.Name == "" }):
		return errors.New("faults: one has no name")
	case s.Faults[0].After != "":
		return errors.New("faults: the first one is there from the beginning")
	case (s.Begun.Procedure == "") != (s.Begun.Until == ""):
		return errors.New("begun: it needs a procedure, and until which stage it went")
	}
	return nil
}
