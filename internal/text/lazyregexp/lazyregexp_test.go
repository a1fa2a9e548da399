package lazyregexp

import "testing"

func TestInvalidExpressionPanicsBeforeItsUse(t *testing.T) {
	defer func() {
		if recover() == nil {
			t.Error("no panic")
		}
	}()
	MustParse(`a{1,5000}`)
}

func TestExpressionIsCompiledOnce(t *testing.T) {
	word := MustParse(`^a{1,3}$`)
	if first := word(); first != word() || !first.MatchString("aaa") || first.MatchString("aaaa") {
		t.Errorf("got %v, then %v", first, word())
	}
}
