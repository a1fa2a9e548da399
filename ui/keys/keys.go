// Package keys maps key presses to actions. Every letter works on a Cyrillic
// keyboard layout too, by its place on the keyboard. The answers to a question
// are the exception: they count by their meaning.
package keys

import (
	"slices"
	"strings"

	tea "charm.land/bubbletea/v2"
)

// Action is what a key asks for.
type Action string

// The actions.
const (
	Up       Action = "up"
	Down     Action = "down"
	Left     Action = "left"
	Right    Action = "right"
	PageUp   Action = "page-up"
	PageDown Action = "page-down"
	Home     Action = "home"
	End      Action = "end"
	Enter    Action = "enter"
	Back     Action = "back"
	NextPane Action = "next-pane"
	PrevPane Action = "prev-pane"
	Pick     Action = "pick" // a digit; see Press.Digit
	Help     Action = "help"
	Search   Action = "search"
	NextHit  Action = "next-hit"
	PrevHit  Action = "prev-hit"
	Palette  Action = "palette"
	Zoom     Action = "zoom"
	Follow   Action = "follow"
	RawLog   Action = "raw-log"
	Evidence Action = "evidence"
	Runbook  Action = "runbook"
	Guards   Action = "guards"
	SavePane Action = "save-pane"
	Copy     Action = "copy"
	Chat     Action = "chat" // the message for the incident chat
	Log      Action = "log"
	Shell    Action = "shell"
	Tables   Action = "tables"
	Toggle   Action = "toggle" // space
	Pause    Action = "pause"
	Stop     Action = "stop"
	Abort    Action = "abort"
	Again    Action = "again"
	More     Action = "more"
	Hint     Action = "hint"
	Backup   Action = "backup"
	Verify   Action = "verify"
	Restore  Action = "restore"
	Reveal   Action = "reveal" // the values of a Secret
	Who      Action = "who"    // deleted or changed an object
	Other    Action = "other"  // another etcd of the same machines
	Strike   Action = "strike"
	PauseAll Action = "pause-all"
	EndAll   Action = "end-all"
	Language Action = "language"
	Repaint  Action = "repaint"
	Suspend  Action = "suspend"
	Quit     Action = "quit"
	Defrag   Action = "defrag"
	Resume   Action = "resume"
	Rollback Action = "rollback"
	Watch    Action = "watch"
	Rehearse Action = "rehearse"
	Mouse    Action = "mouse"
	File     Action = "file"     // to restore from
	Versions Action = "versions" // of objects, from the WALs
	Fix      Action = "fix"
	Commands Action = "commands" // of a plan
	HostKeys Action = "host-keys"
	Sort     Action = "sort"
	Reverse  Action = "reverse" // the order
	Undelete Action = "undelete"

	ClusterTab   Action = "cluster-tab"
	SnapshotsTab Action = "snapshots-tab"
	SpaceTab     Action = "space-tab"
	HistoryTab   Action = "history-tab"
	DrillsTab    Action = "drills-tab"
	EventsTab    Action = "events-tab"
)

// Actions that no screen offers, and that have no key.
const ()

// strokes are the keys of each action, the one that is shown first. No two actions share a key, but for the digits,
// which select whatever the screen has numbered.
var strokes = map[Action][]string{
	Up:       {"up", "k"},
	Down:     {"down", "j"},
	Left:     {"left"},
	Right:    {"right"},
	PageUp:   {"pgup", "ctrl+b"},
	PageDown: {"pgdown", "ctrl+f"},
	Home:     {"home"},
	End:      {"end"},
	Enter:    {"enter"},
	Back:     {"esc", "backspace"},
	NextPane: {"tab"},
	PrevPane: {"shift+tab"},
	Pick:     {"1", "2", "3", "4", "5", "6", "7", "8", "9"},
	Help:     {"?"},
	Search:   {"/"},
	NextHit:  {"n"},
	PrevHit:  {"N"},
	Palette:  {":"},
	Zoom:     {"z"},
	Follow:   {"G"},
	RawLog:   {"V"},
	Evidence: {"e", "d"},
	Runbook:  {"r"},
	Guards:   {"g"},
	SavePane: {"w"},
	Copy:     {"y"},
	Chat:     {"Y"},
	Log:      {"l"},
	Shell:    {"!"},
	Tables:   {"t"},
	Toggle:   {"space"},
	Pause:    {"p"},
	Stop:     {"s"},
	Abort:    {"x"},
	Again:    {"a", "ctrl+r"},
	More:     {"m"},
	Hint:     {"i"},
	Backup:   {"b"},
	Verify:   {"v"},
	Restore:  {"R"},
	Reveal:   {"S"},
	Who:      {"u"},
	Other:    {"o"},
	Strike:   {"B"},
	PauseAll: {"P"},
	EndAll:   {"X"},
	Language: {"L"},
	Repaint:  {"ctrl+l"},
	Suspend:  {"ctrl+z"},
	Quit:     {"q", "ctrl+c"},
	Defrag:   {"D"},
	Resume:   {"C"},
	Rollback: {"U"},
	Watch:    {"W"},
	Rehearse: {"T"},
	Mouse:    {"M"},
	File:     {"F"},
	Versions: {"H"},
	Fix:      {"f"},
	Commands: {"c"},
	HostKeys: {"K"},
	Sort:     {"O"},
	Reverse:  {"I"},
	Undelete: {"Z"},

	ClusterTab:   {"1"},
	SnapshotsTab: {"2"},
	SpaceTab:     {"3"},
	HistoryTab:   {"4"},
	DrillsTab:    {"5"},
	EventsTab:    {"6"},
}

// Binding is an action that is possible now.
type Binding struct {
	Action Action
	// Help is the message id of what it does here.
	Help string
	// Foot puts it into the footer.
	Foot bool
	// Quiet keeps it out of the help and the palette (arrows and the like).
	Quiet bool
}

// Map is what is possible now, in the order in which it is shown.
type Map []Binding

// Label is how the keys of an action are shown: "enter", "1-9".
func Label(a Action) string {
	switch a {
	case Pick:
		return "1-9"
	case Up, Down:
		return "↑↓"
	case Left, Right:
		return "←→"
	}
	if len(strokes[a]) == 0 { // The letters of Yes and No depend on the language, see overlay.Kit.
		return string(a)
	}
	return strokes[a][0]
}

// All lists every key of an action, for the help.
func All(a Action) string {
	switch a {
	case Pick, Left, Right:
		return Label(a)
	case Up, Down:
		return Label(a) + ", " + strokes[Up][1] + ", " + strokes[Down][1]
	}
	return strings.Join(strokes[a], ", ")
}

// Movement are the keys that move through a list.
var Movement = Map{
	{Action: Up, Quiet: true}, {Action: Down, Quiet: true}, {Action: PageUp, Quiet: true},
	{Action: PageDown, Quiet: true}, {Action: Home, Quiet: true}, {Action: End, Quiet: true},
}

// MoveCursor returns the position among n rows after an action, and whether that is one of Movement.
func MoveCursor(a Action, at, n, page int) (int, bool) {
	step, moves := map[Action]int{Up: -1, Down: 1, PageUp: -max(1, page), PageDown: max(1, page), Home: -n, End: n}[a]
	return max(0, min(at+step, n-1)), moves
}

// ListShown returns the bindings that the footer, the help and the palette choose from: the first of each action.
func (m Map) ListShown() Map {
	var shown Map
	for _, b := range m {
		if !b.Quiet && !slices.ContainsFunc(shown, func(earlier Binding) bool { return earlier.Action == b.Action }) {
			shown = append(shown, b)
		}
	}
	return shown
}

// Press is a key press, brought to the names used here.
type Press struct {
	Action Action
	// Digit is 1 to 9 for Pick.
	Digit int
	// Raw is the press itself, for editors.
	Raw tea.KeyPressMsg
}

// Find gives the action that a key press asks for. Earlier bindings win; what
// was typed wins over what the same key means on a Latin layout.
func (m Map) Find(k tea.KeyPressMsg) (Press, bool) {
	for _, stroke := range candidates(k) {
		for _, b := range m {
			for i, s := range strokes[b.Action] {
				if s == stroke {
					p := Press{Action: b.Action, Raw: k}
					if b.Action == Pick {
						p.Digit = i + 1
					}
					return p, true
				}
			}
		}
	}
	return Press{Raw: k}, false
}
