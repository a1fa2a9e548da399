package bundle

import (
	"cmp"
	"crypto/rand"
	"encoding/hex"
	"reflect"
	"regexp"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/controlplane"
)

// walk calls visit for v and everything exported in it, map keys included. visit may change what it gets, and returns
// whether to descend. The facts have hundreds of fields, and gain more: a list of them would let a new one escape.
func walk(v reflect.Value, visit func(reflect.Value) bool) {
	if !v.CanSet() || !visit(v) {
		return
	}
	switch v.Kind() {
	case reflect.Pointer:
		walk(v.Elem(), visit)
	case reflect.Interface:
		if !v.IsNil() {
			v.Set(walkCopy(v.Elem(), visit))
		}
	case reflect.Struct:
		for i := range v.NumField() {
			walk(v.Field(i), visit)
		}
	case reflect.Slice:
		for i := range v.Len() {
			walk(v.Index(i), visit)
		}
	case reflect.Map:
		if v.IsNil() {
			return
		}
		changed := reflect.MakeMap(v.Type())
		for key, value := range v.Seq2() {
			changed.SetMapIndex(walkCopy(key, visit), walkCopy(value, visit))
		}
		v.Set(changed)
	default:
	}
}

func walkCopy(v reflect.Value, visit func(reflect.Value) bool) reflect.Value {
	copied := reflect.New(v.Type()).Elem()
	copied.Set(v)
	walk(copied, visit)
	return copied
}

// visitAll calls visit for each T in a bundle.
func visitAll[T any](b *Bundle, visit func(*T)) {
	walk(reflect.ValueOf(b).Elem(), func(v reflect.Value) bool {
		if found, ok := v.Addr().Interface().(*T); ok {
			visit(found)
		}
		return true
	})
}

// rewriteTexts replaces each text that may come from a cluster. Enumerations, and the IDs and argument names of
// messages, are the program's own.
func rewriteTexts(b *Bundle, rewrite func(string) string) {
	var visit func(reflect.Value) bool
	visit = func(v reflect.Value) bool {
		switch found := v.Addr().Interface().(type) {
		case *string:
			if found != &b.Schema && found != &b.Version {
				*found = rewrite(*found)
			}
		case *msg.Msg:
			for name, argument := range found.Args {
				walk(reflect.ValueOf(&argument).Elem(), visit)
				found.Args[name] = argument
			}
			return false
		}
		return true
	}
	walk(reflect.ValueOf(b).Elem(), visit)
}

// replaceIDs replaces hexadecimal IDs wherever they stand.
func replaceIDs(b *Bundle, replacements map[string]string) {
	id := regexp.MustCompile(`[0-9a-f]{12,}`)
	replace := func(old string) string { return cmp.Or(replacements[old], old) }
	rewriteTexts(b, func(text string) string { return id.ReplaceAllStringFunc(text, replace) })
	visitAll(b, func(key *controlplane.KeyID) { *key = controlplane.KeyID(replace(string(*key))) })
}

// randomizeIDs replaces hexadecimal IDs with random ones. Those that were equal stay so.
func randomizeIDs(b *Bundle, ids []string) {
	replacements := map[string]string{}
	for _, id := range ids {
		random := make([]byte, len(id))
		_, _ = rand.Read(random) // It never fails.
		replacements[id] = hex.EncodeToString(random)[:len(id)]
	}
	replaceIDs(b, replacements)
}
