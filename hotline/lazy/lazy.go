// Package lazy compiles regular expressions at their first use. If package variables held compiled
// expressions, a program would compile all of them at each start, although one command needs only a
// few. [Regexp] returns such an expression.
package lazy

import (
	"regexp"
	"sync"
)

// Pattern returns a compiled regular expression. It is safe for concurrent use.
type Pattern func() *regexp.Regexp

// Regexp is like regexp.MustCompile, but compiles, or panics, at the first use.
func Regexp(expr string) Pattern {
	return sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(expr) })
}
