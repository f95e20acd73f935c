package web

import (
	"fmt"
	"html/template"
	"io/fs"
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/console/internal/planner"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/words"
)

// textTables names the table of the codebook from which each of these functions takes its texts.
// After the key come the names and values of the text's placeholders.
var textTables = map[string]string{
	"say":       "console",
	"attention": "attention",
	"exercise":  "exercise",
	"notes":     "notes",
	"write":     "write",
	"rota":      "rota",
	"sheet":     "say",
	"fixed":     "fixed",
}

// templateFuncs returns the functions of the templates, in the language of a codebook. They only
// put values into words: what a page shows is decided by the Go code that fills its data.
func (s *Site) templateFuncs(b *codebook.Book) template.FuncMap {
	format := &words.Formatter{Book: b}
	funcs := template.FuncMap{
		// The names of codes.
		"word":       func(group, code string) string { return b.Word(codebook.Group(group), code) },
		"party":      format.PartyName,
		"parties":    format.PartyNames,
		"kind":       format.KindName,
		"status":     b.Status,
		"precedence": b.Precedence,
		"tlp":        b.TLP,
		"duty":       func(d hotline.Duty) string { return session.DutyName(format, d) },
		"seat":       func(s hotline.Seats) string { return b.Word(codebook.Seats, s.String()) },
		"caseMarks":  format.Marks,
		"line":       func(state desk.LinkState) string { return prose.Line(b, state) },
		"lines":      func(g words.LineGroup) prose.LineGroup { return prose.Lines(b, g.Link, len(g.Parties)) },
		"class":      func(code fmt.Stringer) string { return strings.ToLower(code.String()) },

		// Texts.
		"sentence":    codebook.Sentence,
		"heading":     func(sentence string) string { return strings.TrimRight(sentence, ".。") },
		"remedy":      func(list []Finding) string { return adviceForWorstFinding(b, list) },
		"join":        func(list []string) string { return strings.Join(list, " ") },
		"translation": func(w Words) string { return prose.Translate(b, w.Text) },
		"direction":   func(text string) string { return prose.Direction(text, "") },
		"explain":     func(f *fault.Failure) translatedError { return translateError(b, f) },
		"exactTime":   newExactTime,
		"betweenTabs": func(text string) []string { return strings.Split(text, "\t") },
		"hasIPv6":     hasIPv6,
		"day":         func(t time.Time) string { return formatDay(b, t) },
		"rotaCaution": func(c planner.Caution) string { return formatRotaCaution(b, c) },

		// What depends on the desk.
		"clock":              func(t hotline.Time) clockTime { return newClockTime(t, s.GroupTime()) },
		"countdown":          func(t hotline.Time) countdown { return newCountdown(format, t, s.GroupTime()) },
		"severalConventions": s.HasSeveralConventions,
		"closedConventions":  s.ClosedNames,
		"language":           func() codebook.Language { return b.Language() },
		"assets":             assetPaths,
	}
	for name, table := range textTables {
		funcs[name] = func(key string, args ...any) string {
			return b.Text(codebook.Key(table+"."+key), toStrings(args)...)
		}
	}
	return funcs
}

// toStrings formats the arguments that a template passes to a function as strings.
func toStrings(args []any) []string {
	list := make([]string, len(args))
	for i, a := range args {
		list[i] = fmt.Sprint(a)
	}
	return list
}

// assetPaths returns the paths of all style sheets or scripts, console.EXTENSION first. Every page
// loads them all, because the script moves between views without loading a new document.
func assetPaths(extension string) ([]string, error) {
	first := "files/console." + extension
	names, err := fs.Glob(Files, "files/*."+extension)
	return append([]string{first}, slices.DeleteFunc(names, func(name string) bool { return name == first })...), err
}

// translatedError is an error message with its hint, in the officer's display language.
type translatedError struct {
	Field, Text, Next string
	Detail            string // technical detail in English, or ""
}

func translateError(b *codebook.Book, f *fault.Failure) translatedError {
	x := translatedError{Field: f.Field}
	x.Text, x.Next, x.Detail = f.In(b)
	return x
}
