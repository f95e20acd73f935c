package config

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
)

// knownKeys returns every table, and every key with its table, such as "keys.dir".
func knownKeys(path string, table reflect.Type) []string {
	var keys []string
	for field := range table.Fields() {
		key, _, _ := strings.Cut(field.Tag.Get("toml"), ",")
		name, inner := path+key, field.Type
		keys = append(keys, name)
		if inner.Kind() == reflect.Slice {
			inner = inner.Elem()
		}
		if inner.Kind() == reflect.Struct && inner != reflect.TypeFor[Duration]() {
			keys = append(keys, knownKeys(name+".", inner)...)
		}
	}
	return keys
}

// suggestKey returns the advice for an unknown key: the same key of another table, or a key with a
// similar spelling.
func suggestKey(unknown string) string {
	best, least := "", len(unknown)/3+1
	last := unknown[strings.LastIndexByte(unknown, '.')+1:]
	keys := knownKeys("", reflect.TypeFor[Config]())
	for _, key := range keys {
		if d := editDistance(unknown, key); d <= least && (best == "" || d < least) {
			best, least = key, d
		}
	}
	if best == "" {
		if i := slices.IndexFunc(keys, func(key string) bool {
			return key[strings.LastIndexByte(key, '.')+1:] == last
		}); i >= 0 {
			best = keys[i]
		}
	}
	if best == "" {
		return "remove it, or see the example file for the keys there are"
	}
	return fmt.Sprintf("did you mean %q?", best)
}

// editDistance returns the number of letters to insert, remove or replace to turn a into b
// (Levenshtein).
func editDistance(a, b string) int {
	row := make([]int, len(b)+1)
	for j := range row {
		row[j] = j
	}
	for i := range len(a) {
		before := row[0]
		row[0] = i + 1
		for j := range len(b) {
			cost := before
			if a[i] != b[j] {
				cost++
			}
			before = row[j+1]
			row[j+1] = min(cost, before+1, row[j]+1)
		}
	}
	return row[len(b)]
}
