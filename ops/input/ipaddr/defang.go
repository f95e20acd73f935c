package ipaddr

import (
	"regexp"
	"slices"
	"strings"

	"example.org/hotline/hotline/lazy"
)

// This file reads addresses, names and URLs that their author has defanged, so that no program
// makes a link of them: 198.51.100[.]7, hxxps://bad(dot)example. Every field, filter and reader of
// a desk takes the spellings from here.

const (
	open  = `[\[({]`
	shut  = `[\])}]`
	dot   = ` ?` + open + ` ?(?:\.|dot) ?` + shut + ` ?`
	at    = ` ?` + open + ` ?(?:@|at) ?` + shut + ` ?`
	inner = `(?:xx|xt|tx|\*\*|__|\[(?:tt|xx)\])` // in place of the "tt" in "http"
)

// AnyDot and AnyColon are regular expressions for a character, plain or defanged. They need the
// flag (?i).
const (
	AnyDot   = `(?:\\?\.|` + dot + `)`
	AnyColon = `(?::|` + open + `:` + shut + `)`
)

var spellings = []struct {
	pattern lazy.Pattern
	plain   string
	signs   string // each match has one of these, apart from spaces
}{
	{lazy.Regexp(`(?i)` + dot), ".", "[. (. {. [dot (dot {dot"},
	{lazy.Regexp(`(?i)` + at), "@", "[@ (@ {@ [at (at {at"},
	{lazy.Regexp(open + `(://|:|/)` + shut), "$1", "[: (: {: [/ (/ {/"},
	{lazy.Regexp(`(?i)\bh` + inner + `p(s?)://`), "http$1://", "hx htx h* h_ h["},
	{lazy.Regexp(`(?i)\bfxp(s?)://`), "ftp$1://", "fxp"},
	{lazy.Regexp(`\b\\\.\b`), ".", `\.`},
}

// Refang returns text with its defanged addresses, names and URLs in their usual form.
func Refang(text string) string {
	if !mayBeDefanged(text) {
		return text
	}
	tight := strings.ToLower(strings.ReplaceAll(text, " ", ""))
	has := func(sign string) bool { return strings.Contains(tight, sign) }
	for _, s := range spellings {
		if slices.ContainsFunc(strings.Fields(s.signs), has) {
			text = s.pattern().ReplaceAllString(text, s.plain)
		}
	}
	return text
}

// mayBeDefanged spares the ordinary lines of a log, which have brackets and URLs too, the search.
func mayBeDefanged(text string) bool {
	for i := range len(text) {
		switch text[i] {
		case '[', '(', '{':
			if next := strings.TrimPrefix(text[i+1:], " "); next != "" && strings.IndexByte(".@:/aAdD", next[0]) >= 0 {
				return true
			}
		case ':':
			if strings.HasPrefix(text[i:], "://") && !strings.HasSuffix(strings.TrimSuffix(text[:i], "s"), "http") {
				return true
			}
		}
	}
	return strings.Contains(text, `\.`)
}

const anySlash = `(?:/|` + open + `/` + shut + `)`

// widen works on a quoted text, in which a dot has a backslash before it.
var widen = strings.NewReplacer(
	`\.`, AnyDot,
	"@", `(?:@|`+at+`)`,
	"://", `(?:`+AnyColon+anySlash+anySlash+`|`+open+`://`+shut+`)`,
	":", AnyColon,
	"/", anySlash,
	"http", `h(?:tt|`+inner+`)p`,
	"ftp", "f[tx]p",
)

// DefangedPattern returns a regular expression that finds a value, however it is defanged and in
// any case.
func DefangedPattern(value string) (*regexp.Regexp, error) {
	return regexp.Compile("(?i)" + widen.Replace(regexp.QuoteMeta(value)))
}
