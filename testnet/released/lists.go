package released

import (
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
)

// CheckList fails the test for each line of a released list that is not among the present ones.
// root is the way from the test's folder to the module's.
func CheckList(t *testing.T, root, name string, present []string) {
	t.Helper()
	file := filepath.Join(root, "testnet/released", name)
	listed := readList(t, file, func([]string) []string { return present })
	if len(listed) == 0 {
		t.Errorf("%s is empty", name)
	}
	for _, line := range listed {
		if !slices.Contains(present, line) {
			t.Errorf("%s: %s is gone", name, line)
		}
	}
}

// Keys returns the keys that a TOML file of type T may hold, such as "page.kind".
func Keys[T any]() []string { return keysBelow("", reflect.TypeFor[T]()) }

func keysBelow(prefix string, t reflect.Type) (keys []string) {
	switch t.Kind() {
	case reflect.Pointer, reflect.Slice:
		return keysBelow(prefix, t.Elem())
	case reflect.Map:
		return keysBelow(prefix+"*.", t.Elem())
	case reflect.Struct:
		for f := range t.Fields() {
			name, _, _ := strings.Cut(f.Tag.Get("toml"), ",")
			if name == "" && f.Anonymous {
				keys = append(keys, keysBelow(prefix, f.Type)...)
			} else if name != "" && name != "-" {
				keys = append(keys, prefix+name)
				keys = append(keys, keysBelow(prefix+name+".", f.Type)...)
			}
		}
	}
	return keys
}
