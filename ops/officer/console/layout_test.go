package console

import (
	"slices"
	"strings"
)

// withoutLayout removes the line breaks that only lay out a page's templates, so that a test can
// look for markup and sentences as they would stand on one line. It leaves other files alone.
func withoutLayout(page string) string {
	if !strings.HasPrefix(page, "<!doctype html>") {
		return page
	}
	var b strings.Builder
	before := "" // the tag before the text
	for page != "" {
		text, rest, _ := strings.Cut(page, "<")
		tag, rest, found := strings.Cut(rest, ">")
		page = rest
		if !holdsOwnLines(before) && strings.Contains(text, "\n") {
			text = joinLines(text, isSpaceShownAfter(before), isSpaceShownBefore(tag))
		}
		b.WriteString(text)
		if found {
			b.WriteString("<" + joinAttributes(tag) + ">")
		}
		before = tag
	}
	return b.String()
}

func nameOfTag(tag string) string {
	end := strings.IndexAny(tag+" ", " \n")
	return strings.TrimPrefix(tag[:end], "/")
}

// holdsOwnLines reports whether the line breaks after a tag belong to somebody's text.
func holdsOwnLines(tag string) bool {
	isText := slices.Contains([]string{"textarea", "blockquote", "bdi", "q"}, nameOfTag(tag))
	return isText && !strings.HasPrefix(tag, "/") || strings.Contains(tag, `class="note-text"`)
}

func isInline(tag string) bool {
	return slices.Contains([]string{"a", "b", "bdi", "button", "del", "input", "label", "mark", "q", "select", "small",
		"span", "strong", "svg", "time"}, nameOfTag(tag))
}

func isSpaceShownAfter(tag string) bool {
	return isInline(tag) && (strings.HasPrefix(tag, "/") || nameOfTag(tag) == "input")
}

func isSpaceShownBefore(tag string) bool { return isInline(tag) && !strings.HasPrefix(tag, "/") }

// joinLines puts a text on one line. It keeps a space at an end only where a browser would.
func joinLines(text string, spaceFirst, spaceLast bool) string {
	isSpace := func(r rune) bool { return r == ' ' || r == '\n' }
	joined := strings.Join(strings.FieldsFunc(text, isSpace), " ")
	if joined == "" {
		if spaceFirst && spaceLast {
			return " "
		}
		return ""
	}
	if spaceFirst && isSpace(rune(text[0])) {
		joined = " " + joined
	}
	if spaceLast && isSpace(rune(text[len(text)-1])) {
		joined += " "
	}
	return joined
}

// joinAttributes puts a tag on one line. The values of its attributes keep their line breaks.
func joinAttributes(tag string) string {
	if !strings.Contains(tag, "\n") {
		return tag
	}
	pieces := strings.Split(tag, `"`)
	for n := 0; n < len(pieces); n += 2 {
		pieces[n] = joinLines(pieces[n], n > 0, n < len(pieces)-1)
	}
	return strings.Join(pieces, `"`)
}
