package render

import (
	"html/template"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/codebook"
)

// translator renders the texts of an HTML report in one language.
type translator struct {
	book      *codebook.Book
	inDossier bool // see clocks.go
}

func (w translator) templateFuncs() template.FuncMap {
	return template.FuncMap{
		"say": w.translateAuditText, "word": w.translateCode, "mark": w.statusBadge, "span": w.renderDuration,
		"bound": w.renderDurationRoundedUp, "list": w.renderPartyList,
		"text": formatValueTruncated, "id": shortID, "instant": formatRFC3339,
		"date": audit.FormatDay, "clock": timeOfDay, "fixed": w.book.Fixed,
		"label": w.book.Label, "plain": w.renderCode,
		"delay": w.renderDelay, "notice": escapeCodebookText, "question": w.renderUnprovenTiming,
		"limit": func(l caveatRow) template.HTML {
			return w.translateText("limit", string(l.Question), "parties", w.renderParties(l.Parties))
		},
		"heading": w.articleHeading, "delays": w.renderDelays, "grounds": w.renderLatenessReasons, "outcomes": w.renderOutcomes,
		"fields":        func(s audit.DisclosedBody) []Field { return disclosedFields(w.book, &s) },
		"sentences":     func(list []string) template.HTML { return escapeCodebookText(w.joinSentences(list...)) },
		"requestBadges": requestBadges, "unknown": unknownParties, "second": audit.FormatSecond,
		"shortening": w.describeShortening,
		"add":        func(a uint64, b int) uint64 { return a + uint64(b) },
		"witnesses": func(l audit.Log) (list []hotline.Party) {
			for _, w := range l.Witnesses {
				if w.Independent {
					list = append(list, w.Party)
				}
			}
			return list
		},
	}
}

func (w translator) renderUnprovenTiming(q unprovenTiming) template.HTML {
	return w.translateAuditText(q.Text, "party", q.Party, "log", q.Log, "duty", w.renderCode("duty", q.Duty),
		"count", q.Count)
}

// translateAuditText renders a text of the codebook's group "audit". slots alternate between names
// and values, as for Book.Text, but a value may be of any type.
func (w translator) translateAuditText(name string, slots ...any) template.HTML {
	return w.translateText("audit", name, slots...)
}

func (w translator) translateText(group, name string, slots ...any) template.HTML {
	args := make([]string, len(slots))
	for i, v := range slots {
		if known, ok := v.(rendered); ok {
			args[i] = string(known)
			continue
		}
		args[i] = hotline.Printable(formatValueTruncated(v))
	}
	return escapeCodebookText(w.book.Text(codebook.Key(group+"."+name), args...))
}

// translateCode renders the translation of a code in a codebook group.
func (w translator) translateCode(group string, code any) template.HTML {
	return escapeCodebookText(w.book.Word(codebook.Group(group), hotline.Printable(formatValueTruncated(code))))
}

// bidi replaces the codebook's Unicode direction isolates, which are meant for terminals, with bdi
// elements.
var bidi = strings.NewReplacer("\u2068", "<bdi>", "\u2069", "</bdi>")

// escapeCodebookText escapes a codebook text as HTML. Values in it must have passed
// hotline.Printable, so that every direction isolate comes from the codebook.
func escapeCodebookText(text string) template.HTML {
	return template.HTML(bidi.Replace(template.HTMLEscapeString(text))) //nolint:gosec // the text is escaped
}

// statusBadge returns the mark of a status. An absent or unknown status has a class of its own.
func (w translator) statusBadge(status string) statusMark {
	s := hotline.StatusByName(status)
	if s == 0 {
		return statusMark{"-", "none"}
	}
	return statusMark{w.book.Status(s), codebook.MarkOf(s).Colour}
}

// renderDuration formats a duration in the report's language.
func (w translator) renderDuration(t hotline.Time) rendered {
	return rendered(noIsolates.Replace(w.book.Length(time.Duration(t) * time.Millisecond)))
}

// renderDurationRoundedUp formats an upper bound on a duration, rounded up to whole seconds.
func (w translator) renderDurationRoundedUp(t hotline.Time) rendered {
	return w.renderDuration((max(t, 1) + 999) / 1000 * 1000)
}

// renderPartyList returns party codes as HTML, joined with the list separator of the report's
// language.
func (w translator) renderPartyList(parties []hotline.Party) template.HTML {
	return escapeCodebookText(string(w.renderParties(parties)))
}

func (w translator) renderParties(parties []hotline.Party) rendered {
	var list []string
	for _, p := range parties {
		list = append(list, w.book.Isolate(hotline.Printable(formatValueTruncated(p))))
	}
	return rendered(w.book.List(list))
}

// joinAsList returns translated texts as HTML, joined with the list separator of the report's
// language.
func (w translator) joinAsList(texts ...rendered) template.HTML {
	return escapeCodebookText(w.book.List(hotline.Strings(texts)))
}

// rendered is text that is already translated and printable, so translateText inserts it into a
// sentence unchanged.
type rendered string

var noIsolates = strings.NewReplacer("\u2068", "", "\u2069", "")

// renderCode translates a code, for use as a value in a sentence of the codebook.
func (w translator) renderCode(group codebook.Group, code any) rendered {
	return rendered(noIsolates.Replace(w.book.Word(group, hotline.Printable(formatValueTruncated(code)))))
}

// timeOfDay returns the UTC time of day.
func timeOfDay(t hotline.Time) string { return t.Std().Format(time.TimeOnly) }
