package ui

import (
	"strings"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/ui/overlay"
)

// copied runs what a key press asks for and gives the text for the clipboard.
func copied(t *testing.T, d *driver, k string) string {
	t.Helper()
	_, cmd := d.m.Update(key(k))
	if cmd == nil {
		t.Fatalf("%s copies nothing", k)
	}
	c, ok := cmd().(overlay.Copy)
	if !ok {
		t.Fatalf("%s copies nothing", k)
	}
	if _, cmd = d.m.Update(tea.Msg(c)); cmd == nil {
		t.Fatal("nothing goes to the terminal's clipboard")
	}
	return c.Text
}

// TestChatMessageIsCopiedAndShown: two lines for the incident chat, also on the
// screen, since not every terminal lets a program copy. What users of Kubernetes
// notice also stands in the Cause panel, where that is wide.
func TestChatMessageIsCopiedAndShown(t *testing.T) {
	for lang, want := range map[string][]string{
		"en": {"Deploys work. One more failure can stop all writes.", "Next step: Rejoin the member on master-2"},
		"ru": {"Деплои проходят. Ещё 1 отказ может остановить запись.", "Следующий шаг: Замените участника на master-2"},
	} {
		d := drive(t, lang, "one-down", 200, 50, nil)
		d.toDiagnose().shows(want[0])
		d.update(tea.WindowSizeMsg{Width: 80, Height: 24})
		text := copied(t, d, "y")
		if lines := strings.Split(text, "\n"); len(lines) != 2 || !strings.Contains(lines[0], want[0]) || !strings.Contains(lines[1], want[1]) {
			t.Errorf("copied:\n%s", text)
		}
		d.shows(strings.Fields(text)...)
		d.shows(want...)
	}
}

// TestChatTellsOfTheRepair that was just proved.
func TestChatTellsOfTheRepair(t *testing.T) {
	d := drive(t, "en", "one-down", 80, 24, nil)
	d.toExecute().pass(time.Second)
	if text := copied(t, d, "Y"); !strings.Contains(text, "Repair in progress: Rejoin etcd2 on master-2. About") {
		t.Errorf("copied during the run:\n%s", text)
	}
	d.press("esc")
	d.pass(15 * time.Second)
	d.press("esc")
	d.pass(2 * time.Second)
	if text := copied(t, d, "y"); !strings.Contains(text, "Repaired at") || !strings.Contains(text, "Rejoin etcd2 on master-2") {
		t.Errorf("copied:\n%s", text)
	}
}
