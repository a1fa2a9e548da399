package screens

import (
	"slices"
	"testing"

	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/ui/overlay"
)

func TestNodePickerConfirmsOnlyWhatWasSelected(t *testing.T) {
	var confirmed []string
	picker := newNodePicker(overlay.Kit{}, []string{"a", "b", "c"}, func(names []string) tea.Cmd {
		confirmed = names
		return nil
	})
	press := func(codes ...rune) (done bool) {
		for _, code := range codes {
			done, _ = picker.Press(tea.KeyPressMsg{Code: code})
		}
		return done
	}
	if press(tea.KeyEnter) || confirmed != nil {
		t.Fatalf("enter without a selection closed the picker, or confirmed %q", confirmed)
	}
	if done := press(tea.KeySpace, tea.KeySpace, tea.KeyDown, tea.KeyDown, tea.KeyDown, tea.KeySpace, tea.KeyEnter); !done || !slices.Equal(confirmed, []string{"c"}) {
		t.Errorf("done: %t, confirmed %q, want only c", done, confirmed)
	}
}
