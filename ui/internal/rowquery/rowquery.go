// Package rowquery filters and sorts the rows of a table, with the same keys on every screen.
package rowquery

import (
	"cmp"
	"slices"
	"strings"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/x/ansi"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/keys"
	"github.com/novatui/novatui/ui/overlay"
	"github.com/novatui/novatui/ui/theme"
)

// Order is a column that rows can be sorted by.
type Order[T any] struct {
	// Title is the message ID of the column.
	Title   string
	Compare func(a, b T) int
}

// By returns the ascending order of a value.
func By[T any, V cmp.Ordered](title string, value func(T) V) Order[T] {
	return Order[T]{title, func(a, b T) int { return cmp.Compare(value(a), value(b)) }}
}

// Query is a filter and an order. A screen that embeds it is a screens.Typist.
type Query[T any] struct {
	describe func(T) string
	orders   []Order[T]

	filter overlay.Editor
	typing bool
	// order counts the orders from 1. With 0 the rows stay as they are given.
	order    int
	reversed bool
}

// New returns a query that shows all rows. The filter is matched with the text from describe, which may be styled.
func New[T any](describe func(T) string, orders ...Order[T]) *Query[T] {
	return &Query[T]{describe: describe, orders: orders}
}

// Bindings are the keys that HandleAction takes, beside Back.
var Bindings = keys.Map{
	{Action: keys.Search, Help: "ui.key.filter", Foot: true}, {Action: keys.Sort, Help: "ui.key.sort", Foot: true},
	{Action: keys.Reverse, Help: "ui.key.reverse"},
}

// HandleAction reports whether an action was the query's. Back is, while there is a filter to clear.
func (q *Query[T]) HandleAction(a keys.Action) bool {
	switch {
	case a == keys.Search:
		q.typing = true
	case a == keys.Sort:
		q.order, q.reversed = (q.order+1)%(len(q.orders)+1), false
	case a == keys.Reverse:
		q.reversed = !q.reversed
	case a == keys.Back && !q.filter.Blank():
		q.filter.Set("")
	default:
		return false
	}
	return true
}

// Typing reports whether keys go into the filter.
func (q *Query[T]) Typing() bool { return q.typing }

// Type edits the filter. Enter keeps it, and esc clears it.
func (q *Query[T]) Type(k tea.KeyPressMsg) tea.Cmd {
	switch k.Keystroke() {
	case "esc", "ctrl+c":
		q.filter.Set("")
		q.typing = false
	case "enter", "up", "down":
		q.typing = false
	default:
		q.filter.Press(k)
	}
	return nil
}

// Paste inserts text into the filter.
func (q *Query[T]) Paste(s string) { q.filter.Insert(s) }

// HasFilter reports whether Back would clear a filter.
func (q *Query[T]) HasFilter() bool { return !q.filter.Blank() }

// IsActive reports whether rows may be hidden or moved.
func (q *Query[T]) IsActive() bool { return q.typing || !q.filter.Blank() || q.order > 0 || q.reversed }

// SelectRows returns the rows that have every word of the filter, in the chosen order.
func (q *Query[T]) SelectRows(rows []T) []T {
	rows = slices.Clone(rows)
	if words := strings.Fields(strings.ToLower(q.filter.Value())); len(words) > 0 {
		rows = slices.DeleteFunc(rows, func(row T) bool {
			described := strings.ToLower(ansi.Strip(q.describe(row)))
			return slices.ContainsFunc(words, func(word string) bool { return !strings.Contains(described, word) })
		})
	}
	if q.order > 0 {
		slices.SortStableFunc(rows, q.orders[q.order-1].Compare)
	}
	if q.reversed {
		slices.Reverse(rows)
	}
	return rows
}

// FormatQuery returns the filter and the order to put behind a title; nothing if the query is not active.
func (q *Query[T]) FormatQuery(k overlay.Kit) string {
	const maxFilterWidth = 24
	state := ""
	if q.typing {
		state = "  /" + q.filter.View(k.T.Glyph(theme.Caret), maxFilterWidth)
	} else if !q.filter.Blank() {
		state = "  /" + text.Cut(text.Clean(q.filter.Value()), maxFilterWidth)
	}
	if q.order > 0 {
		state += "  " + k.P.T("ui.sorted", "column", msg.M(q.orders[q.order-1].Title))
	}
	if q.reversed {
		state += "  " + k.P.T("ui.reversed")
	}
	return k.T.S(theme.Accent, state)
}
