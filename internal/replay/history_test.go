package replay

import "testing"

func TestAKeyAloneProvesNoHistory(t *testing.T) {
	older, newer := newPut([]byte("a"), []byte("1")), newPut([]byte("b"), []byte("2"))
	keepsValue := newPut([]byte("b"), nil)
	keepsValue.anyValue = true
	stored := []put{newer, older}
	if matchPuts(stored, []put{newPut([]byte("a"), []byte("other")), keepsValue}, 0) {
		t.Error("a put without a value has verified another history")
	}
	if !matchPuts(stored, []put{older, keepsValue}, 0) {
		t.Error("the snapshot's own history is refused")
	}
}
