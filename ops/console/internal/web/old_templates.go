package web

import (
	"fmt"
	"html/template"
	"io/fs"
	"path"
	"slices"
	"strings"
	"sync"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/console/internal/planner"
	"example.org/hotline/ops/console/internal/session"
	"example.org/hotline/ops/internal/hitrules"
	"example.org/hotline/ops/internal/prose"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/view"
)

// templates holds every view in one language, by name.
type templates map[string]*template.Template

// parsed maps each book to a function that returns its views. A console has one book a language.
var parsed sync.Map

// TemplatesOf returns the views in the words of a book. They are parsed on first use, because an
// officer needs one language and parsing all six would delay the start.
func TemplatesOf(b *codebook.Book) templates {
	views, _ := parsed.LoadOrStore(b, sync.OnceValue(func() templates { return parseOldTemplates(b) }))
	return views.(func() templates)()
}

func parseOldTemplates(b *codebook.Book) templates {
	base := template.Must(template.New("base.html").Funcs(oldTemplateFuncs(b)).ParseFS(Files, "html/parts*.html"))
	names, err := fs.Glob(Files, "html/*.html")
	if err != nil {
		panic("console: " + err.Error())
	}
	t := templates{}
	for _, name := range names {
		if short := strings.TrimSuffix(path.Base(name), ".html"); short != "layout" &&
			!strings.HasPrefix(short, "parts") {
			t[short] = template.Must(template.Must(base.Clone()).ParseFS(Files, name))
		}
	}
	return t
}

// oldTemplateFuncs returns the functions of the templates, in the language of a codebook.
func oldTemplateFuncs(b *codebook.Book) template.FuncMap {
	format := &view.Formatter{Book: b}
	textsOf := func(group string) func(string, ...any) string {
		return func(name string, args ...any) string { return b.Text(codebook.Key(group+"."+name), toStrings(args)...) }
	}
	return template.FuncMap{
		"party": format.PartyName, "parties": format.PartyNames,
		"headline": format.Headline, "tlp": b.TLP, "caseMarks": format.Marks,
		"class": func(code fmt.Stringer) string { return strings.ToLower(code.String()) },
		"cut": func(text string, columns int) string {
			if part := view.Cut(text, columns); part != text {
				return part + "…"
			}
			return text
		},
		// Some headings are also used as sentences, and lose their full stop here.
		"heading": func(sentence string) string { return strings.TrimRight(sentence, ".。") },
		"strike":  StrikeWrong, "has": func(list []string, s string) bool { return slices.Contains(list, s) },
		"traffic": newTrafficTable, "hasIPv6": hasIPv6, "rules": hitrules.Text,
		"remaining": func(until, now hotline.Time) string {
			return format.Remaining(time.Duration(until-now) * time.Millisecond)
		},
		"say": textsOf("console"), "attention": textsOf("attention"), "notes": textsOf("notes"), "write": textsOf("write"),
		"rota": textsOf("rota"), "inZone": planner.Local,
		"day":         func(t time.Time) string { return formatDay(b, t) },
		"rotaCaution": func(c planner.Caution) string { return formatRotaCaution(b, c) },
		"sheet":       func(name string, args ...any) string { return b.Say(name, toStrings(args)...) },
		"word":        func(group, code string) string { return b.Word(codebook.Group(group), code) },
		"kind":        format.KindName, "status": b.Status, "precedence": b.Precedence,
		"kindNamed": func(name string) string {
			k, _ := hotline.KindByName(name)
			return format.KindName(k)
		},
		"duty": func(d hotline.Duty) string { return session.DutyName(format, d) },
		"seat": func(s hotline.Seats) string { return b.Word(codebook.Seats, s.String()) }, "fixed": b.Fixed,
		"local": LocalTime, "utc": UTCTime, "iso": view.Clock,
		"span": func(until, now hotline.Time) string {
			return view.FormatDuration(time.Duration(max(until-now, now-until)) * time.Millisecond)
		},
		"remedy":  func(list []Finding) string { return adviceForWorstFinding(b, list) },
		"isWords": func(row view.Row) bool { return slices.Contains(wordsLabels, row.Label) },
		"contentRows": func(rows []view.Row) []view.Row {
			others := slices.Concat(wordsLabels, protocolLabels, []string{"title", "translation", "tlp"})
			return slices.DeleteFunc(slices.Clone(rows), func(row view.Row) bool {
				return row.Neutral || slices.Contains(others, row.Label)
			})
		},
		"protocolRows": func(rows []view.Row) []view.Row {
			return slices.DeleteFunc(slices.Clone(rows), func(row view.Row) bool {
				return !slices.Contains(protocolLabels, row.Label)
			})
		},
		"translation": func(text, tag string) string { return prose.Translate(b, text, tag) },
		"lower":       strings.ToLower,
		"betweenTabs": func(text string) []string { return strings.Split(text, "\t") },
		"explain": func(f *officer.Failure) (x translatedError) {
			x.Field = f.Field
			x.Text, x.Next, x.Detail = f.In(b)
			return x
		},
		"join":     func(list []string) string { return strings.Join(list, " ") },
		"sentence": codebook.Sentence,
		"list":     func(values ...any) []any { return values },
		"pieces":   splitTextAtTimestamps,
		"at":       func(t, now hotline.Time) moment { return moment{t, now} },
	}
}

// newTrafficTable lays out at most maxRows observations of a body or of a [hotline.Traffic].
func newTrafficTable(bodyOrTraffic any, maxRows int, now hotline.Time) view.TrafficTable {
	t, _ := bodyOrTraffic.(hotline.Traffic)
	if body, ok := bodyOrTraffic.(hotline.Body); ok {
		t = view.TrafficOf(body)
	}
	return view.NewTrafficTable(t, maxRows, now)
}

// moment is a time together with the current time, for the templates "clock" and "left".
type moment struct{ At, Now hotline.Time }
