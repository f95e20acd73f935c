package codebook

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"example.org/hotline/hotline"
)

// This file puts a convention into numbered sentences, and says which of them an amendment changes.
// Signers and auditors share it, so that both read the same words.

// Article is one numbered term of a convention, in words. A number means the same subject in every
// convention and language, so that states can cite it.
type Article struct {
	Number string `json:"number"` // such as 7; an item of a list is 2.XA or 5.1
	Text   string `json:"text"`
}

// Articles returns all that a version agrees, in the language of b, except what ConventionHeading
// says. ChangedArticles compares these texts, so every signed field must show in them, and exactly.
func Articles(b *Book, c *hotline.Convention) []Article {
	w, t := &articleWriter{book: b}, &c.Terms
	w.add("name", "name", c.Name, "suite", fmt.Sprint(c.Suite), "profile", t.Profile)
	w.add("members")
	for i := range c.Parties {
		w.addItem(string(c.Parties[i].Party), w.member(&c.Parties[i]))
	}
	w.add("clocks")
	w.add("assess", "span", w.span(t.Assess))
	if t.Threshold == 0 {
		w.add("questions-open")
	} else {
		w.add("questions", "count", w.count(t.Threshold))
	}
	w.addAgreedTexts(c, c.Questions, func(t *hotline.Translation) []string { return t.Questions })
	w.add("always")
	w.addAgreedTexts(c, c.Always, func(t *hotline.Translation) []string { return t.Always })
	w.add("alert", "span", w.spans(t.Alert))
	w.add("alert-cap", "span", w.span(t.AlertCap))
	w.add("automatic", "answer", w.answer(t.Automatic))
	w.add("one-officer", "answer", w.answer(t.OneOfficer), "span", w.span(t.Ratify))
	w.add("first-attempt", "span", w.spans(t.FirstAttempt))
	w.add("next-path", "span", w.spans(t.NextPath))
	w.add("non-delivery", "span", w.spans(t.NonDelivery))
	w.add("acknowledge", "span", w.spans(t.Acknowledge))
	w.add("supplement", "span", w.span(t.Supplement))
	w.add("progress", "span", w.spans(t.Progress))
	w.add("final", "span", w.span(t.Final))
	w.add("reply", "span", w.spans(t.Reply))
	w.add("assist", "span", w.spans(t.Assist))
	w.add("consult", "span", w.span(t.Consult))
	w.add("line-test", "span", w.span(t.LineTest), "reply", w.span(t.LineReply), "count", w.count(t.LineAlarm))
	w.add("watch-test", "span", w.span(t.WatchTest))
	w.add("contacts", "span", w.span(t.Contacts))
	w.add("witnesses", "count", fmt.Sprint(c.Witnesses))
	w.add("amend", "share", fmt.Sprintf("%d/%d", c.Amend.Num, c.Amend.Den))
	w.add("overlap", "span", w.span(c.Overlap))
	w.add("depositary", "party", cmp.Or(string(c.Depositary), w.text("none")))
	return w.list
}

// ConventionHeading says which version c is, and from when it is in force.
func ConventionHeading(b *Book, c *hotline.Convention) string {
	var validFrom time.Time // a draft may have none yet
	if c.ValidFrom != 0 {
		validFrom = c.ValidFrom.Std()
	}
	return b.Text("convention.heading", "version", fmt.Sprint(c.Version),
		"time", validFrom.Format("2006-01-02 15:04:05 UTC"))
}

// ChangedArticles returns a sentence for each article that differs between two versions, or one
// which says that none does.
func ChangedArticles(b *Book, previous, next *hotline.Convention) (list []string) {
	w, before := &articleWriter{book: b}, Articles(b, previous)
	say := func(name string, x Article) { list = append(list, w.text(name, "number", x.Number, "text", x.Text)) }
	for _, x := range Articles(b, next) {
		i := slices.IndexFunc(before, func(y Article) bool { return y.Number == x.Number })
		if i < 0 {
			say("added", x)
			continue
		}
		if before[i] != x {
			say("was", before[i])
			say("becomes", x)
		}
		before = slices.Delete(before, i, i+1)
	}
	for _, x := range before {
		say("removed", x)
	}
	if list == nil {
		return []string{w.text("unchanged")}
	}
	return list
}

// articleWriter numbers articles as they are added.
type articleWriter struct {
	book   *Book
	number int
	list   []Article
}

func (w *articleWriter) text(name string, args ...string) string {
	return w.book.Text(Key("convention."+name), args...)
}

func (w *articleWriter) add(name string, args ...string) {
	w.number++
	w.list = append(w.list, Article{strconv.Itoa(w.number), onOneLine(w.text(name, args...))})
}

// addItem adds an item to the list of the last article.
func (w *articleWriter) addItem(name, text string) {
	w.list = append(w.list, Article{fmt.Sprintf("%d.%s", w.number, name), onOneLine(text)})
}

// onOneLine keeps a text of the drafter from looking like a further article.
func onOneLine(text string) string {
	return strings.NewReplacer("\n", " ⏎ ", "\u2028", " ⏎ ", "\u2029", " ⏎ ").Replace(text)
}

// addAgreedTexts adds the questions or the always-notifiable items as they are signed, each
// followed by its signed translations, or else by the codebook's.
func (w *articleWriter) addAgreedTexts(c *hotline.Convention, texts []string,
	translated func(*hotline.Translation) []string) {
	for i, text := range texts {
		line := w.book.Isolate(text)
		if usual := w.book.DefaultInstrument(text); usual != text && c.Translate(text, string(w.book.Language())) == "" {
			line = usual + " (" + line + ")"
		}
		w.addItem(strconv.Itoa(i+1), line)
		for _, t := range c.Translations {
			if list := translated(&t); i < len(list) {
				w.addItem(fmt.Sprintf("%d.%s", i+1, t.Language), w.book.Isolate(list[i]))
			}
		}
	}
}

// memberTexts names the sentence for each type of member.
var memberTexts = map[hotline.MemberType]string{hotline.FullParty: "party", hotline.AccededParty: "acceded",
	hotline.ObserverMember: "observer", hotline.SecretariatBody: "secretariat", hotline.TechnicalBody: "technical",
	hotline.AdviserBody: "adviser"}

func (w *articleWriter) member(m *hotline.Member) string {
	key := strings.ReplaceAll(m.Root.Fingerprint(), "\n", " ")
	text := w.text(memberTexts[m.Type()], "party", string(m.Party), "key", key)
	for _, r := range m.Reservations {
		text += " " + w.text("reserves-"+r)
	}
	return text
}

func (w *articleWriter) answer(yes bool) string {
	if yes {
		return w.text("yes")
	}
	return w.text("no")
}

func (w *articleWriter) count(n uint64) string {
	if n == 0 {
		return w.text("none")
	}
	return fmt.Sprint(n)
}

// span writes a term to the millisecond. Book.Length would round it.
func (w *articleWriter) span(ms int64) string {
	if ms == 0 {
		return w.text("none")
	}
	var parts []string
	for _, u := range []struct {
		key Key
		ms  int64
	}{{"unit.day", 86_400_000}, {"unit.hour", 3_600_000}, {"unit.minute", 60_000}} {
		if ms >= u.ms {
			parts, ms = append(parts, w.book.Text(u.key, "n", fmt.Sprint(ms/u.ms))), ms%u.ms
		}
	}
	if ms > 0 {
		parts = append(parts, w.book.Text("unit.second", "n", fmt.Sprint(float64(ms)/1000)))
	}
	return strings.Join(parts, " ")
}

// spans writes a term that depends on the precedence.
func (w *articleWriter) spans(d hotline.Durations) string {
	if slices.Min(d[:]) == slices.Max(d[:]) {
		return w.span(d[0])
	}
	var parts []string
	for i, ms := range d {
		parts = append(parts, w.book.Precedence(hotline.Precedence(i+1))+" "+w.span(ms))
	}
	return w.book.List(parts)
}
