package feature

import (
	"reflect"
	"testing"

	"github.com/novatui/novatui/ui/backend"
)

func TestCompleteBackendHasEveryFeature(t *testing.T) {
	set := reflect.ValueOf(Resolve(struct {
		Complete
		backend.Seated
	}{}))
	for i := range set.NumField() {
		if set.Field(i).IsNil() {
			t.Errorf("Set.%s is nil, want it in both Resolve and Complete", set.Type().Field(i).Name)
		}
	}
}

func TestPlainBackendHasNoFeature(t *testing.T) {
	if got := Resolve(struct{ backend.Backend }{}); got != (Set{}) {
		t.Errorf("got %+v, want no feature", got)
	}
}
