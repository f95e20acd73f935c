package main

import (
	"bytes"
	"math"
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// A shape is a CDDL rule. It checks the ranges and patterns that Go's types cannot express.
type shape func(v any) bool

type fields map[uint64]shape

const lastTime = 253402300799999 // CORE §11

// The words of CORE §1.
var (
	aParty    = pattern(`[A-Z][A-Z0-9]{1,7}`)
	aName     = pattern(`[A-Z0-9-]{3,32}`)
	aCode     = pattern(`[a-z0-9-]{1,32}`)
	aLanguage = both(text(1, 35), pattern(`[A-Za-z0-9]{1,8}(-[A-Za-z0-9]{1,8})*`))
	aTime     = between(1, math.MaxInt64)
	aDate     = between(1, lastTime)
	aNumber   = between(1, math.MaxUint64)
	aText     = text(1, 16384)
)

func (s shape) fits(raw []byte) bool {
	var v any
	return decode(raw, &v) == nil && s(v)
}

func where[T any](good func(T) bool) shape {
	return func(v any) bool { t, ok := v.(T); return ok && good(t) }
}

func anything(any) bool { return true }

func both(a, b shape) shape { return func(v any) bool { return a(v) && b(v) } }

func either(choices ...shape) shape {
	return func(v any) bool {
		return slices.ContainsFunc(choices, func(s shape) bool { return s(v) })
	}
}

func between(low, high uint64) shape {
	return where(func(n uint64) bool { return low <= n && n <= high })
}

func upTo(high uint64) shape { return between(1, high) }

func pattern(p string) shape { return where(regexp.MustCompile(`^(` + p + `)$`).MatchString) }

func octets(low, high int) shape {
	return where(func(b []byte) bool { return low <= len(b) && len(b) <= high })
}

func text(low, high int) shape {
	return where(func(s string) bool {
		return low <= len(s) && len(s) <= high && !strings.ContainsFunc(s, forbidden)
	})
}

// forbidden characters could rewrite the line that a reader sees (CORE §1).
func forbidden(r rune) bool {
	return unicode.IsControl(r) && r != '\t' && r != '\n' ||
		0x202a <= r && r <= 0x202e || 0x2066 <= r && r <= 0x2069
}

func list(low, high int, element shape) shape {
	return where(func(l []any) bool {
		return low <= len(l) && len(l) <= high && every(l, element)
	})
}

func tuple(elements ...shape) shape {
	return where(func(l []any) bool {
		return slices.EqualFunc(elements, l, func(s shape, v any) bool { return s(v) })
	})
}

// codes is a sorted set of the numbers from 1 to high.
func codes(high int) shape {
	return both(list(1, high, upTo(uint64(high))), where(func(l []any) bool {
		return ascending(l, encode)
	}))
}

// record is a map with all required fields, and no others than the optional ones.
func record(required, optional fields) shape {
	return both(both(ranges(required), ranges(optional)), where(func(m map[any]any) bool {
		missing := len(required)
		for key := range m {
			if k, _ := key.(uint64); required[k] != nil {
				missing--
			} else if optional[k] == nil {
				return false
			}
		}
		return missing == 0
	}))
}

// ranges checks only the named fields, if present. It suits a map that a struct has decoded.
func ranges(f fields) shape {
	return where(func(m map[any]any) bool {
		for k, good := range f {
			if v, ok := m[k]; ok && !good(v) {
				return false
			}
		}
		return true
	})
}

func every[T any](l []T, good func(T) bool) bool {
	return !slices.ContainsFunc(l, func(v T) bool { return !good(v) })
}

func subset[T comparable](part, whole []T) bool {
	return every(part, func(v T) bool { return slices.Contains(whole, v) })
}

// ascending means "sorted by bytes, without doubles".
func ascending[T any](l []T, key func(T) []byte) bool {
	for i := 1; i < len(l); i++ {
		if bytes.Compare(key(l[i-1]), key(l[i])) >= 0 {
			return false
		}
	}
	return true
}

func sorted(l []string) bool { return ascending(l, func(s string) []byte { return []byte(s) }) }

func distinct[T comparable](l []T) bool {
	for i, v := range l {
		if slices.Contains(l[:i], v) {
			return false
		}
	}
	return true
}
