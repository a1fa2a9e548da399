package feature

import (
	"reflect"
	"testing"

	"github.com/novatui/novatui/app/backend"
)

func TestCompleteBackendHasEveryFeature(t *testing.T) {
	type everything interface {
		Complete
		backend.Seated
		backend.Offline
	}
	set := reflect.ValueOf(Resolve(struct{ everything }{}))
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
