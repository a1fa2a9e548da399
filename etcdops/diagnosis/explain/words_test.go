package explain

import (
	"strings"
	"testing"

	"github.com/novatui/novatui/assets/msg"
)

func TestUnknownCountIsNotShown(t *testing.T) {
	t.Parallel()
	log := strings.NewReader(`{"level":"fatal","msg":"failed to read WAL","error":"wal: file not found"}`)
	a, err := Texts(Input{Log: []Text{{"log", log}}, Members: 1, Down: Unknown})
	if err != nil || a.Why.ID != "explain.why.restore-own.alone" {
		t.Fatalf("got %v, %v", a.Why, err)
	}
	hasWords(t, a)
}

func TestLastWordsKeepTheirOrder(t *testing.T) {
	t.Parallel()
	if e := explainPaste(t, "oak\nelm\nash\n").Causes[0].Evidence; len(e) != 3 || e[0].Line != 1 || e[2].Line != 3 {
		t.Errorf("got %v", e)
	}
}

func TestWarningsAllowTheStepsBesideThem(t *testing.T) {
	t.Parallel()
	for id, phrase := range map[string]string{"diagnosis.dont.renew-same-names": "renew", "explain.why.symptom": "Do not change"} {
		if text := msg.New("en").S(msg.M(id)); strings.Contains(text, phrase) {
			t.Errorf("%s: %s", id, text)
		}
	}
}
