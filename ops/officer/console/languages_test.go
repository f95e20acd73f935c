package console

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/input/reading/values"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/terminal"
	"example.org/hotline/ops/officer/words"
)

// deskLine is a line that a desk puts into a statement, and what a reader must get for it.
type deskLine struct{ signed, read string }

// deskLines returns every such line, as a desk in one language signs it.
func deskLines(writer, reader *codebook.Book) (list []deskLine) {
	const at = "2026-01-31T03:31:00.000Z"
	args := []string{"first", at, "last", at, "time", at, "count", "2", "sources", "3", "traffic", "udp", "listed", "1",
		"total", "4", "values", "198.51.100.7", "party", "XC", "rows", "1", "id", "0123456789ab"}
	text := func(b *codebook.Book, k codebook.Key) string { return codebook.WithoutIsolates(b.Text(k, args...)) }
	for _, k := range []codebook.Key{"write.seen-question", "write.seen-some", "write.onward-question",
		"write.onward-goes-on", "write.stop-question", "write.adds-traffic", "write.passes-sources", "write.final-words",
		"write.replaces-ours", "write.warn-rows-unread", "write.refused-by", "write.refused-further",
		"write.disowned-further", "write.not-found-further", "write.reason-not-passed", "write.flood-forged",
		"write.flood-sample"} {
		list = append(list, deskLine{text(writer, k), text(reader, k)})
	}
	inEnglish := []codebook.Key{"write.wrongly-lists", "write.asks-permission", "write.passes-back", "write.flood-list",
		"write.lists-again", "write.restatement", "console.word-warns", "console.word-source", "console.word-leads-to",
		prose.NotAllFit, prose.LineTest, prose.OtherTime, "write.passes-part",
		"exercise.says-join", "exercise.says-stop", "exercise.says-end", "exercise.closes"}
	for _, k := range append(append(inEnglish, prose.Attendances...), prose.Phrases...) {
		list = append(list, deskLine{text(codebook.Open(codebook.English), k), text(reader, k)})
	}

	detected := hotline.Time(1769830260000)
	events := compose.EventCount{Count: 2, Nature: hotline.HitAttack, First: detected}
	outcome := []hotline.Outcome{{Request: hotline.RequestStop, Result: hotline.ResultDone}}
	return append(list,
		deskLine{values.UndatedNote(detected), text(reader, "write.note-undated")},
		deskLine{values.UndatedNote(detected) + " in row 1 of 2", text(reader, "write.note-undated-rows")},
		deskLine{values.AnswerNote, text(reader, "write.note-answer")},
		deskLine{values.SampleNote, text(reader, "write.note-sample")},
		deskLine{events.String(), codebook.WithoutIsolates(reader.Text("write.note-events", "count", "2",
			"nature", reader.Word(codebook.HitNatures, "attack"), "time", prose.Clock(detected)))},
		deskLine{prose.OutcomesAsText(writer, outcome, 0), prose.OutcomesAsText(reader, outcome, 0)},
		deskLine{writer.Fact("confirmation", 1), reader.Fact("confirmation", 1)},
		deskLine{writer.Fact("ground", 1), reader.Fact("ground", 1)})
}

// Promise: what a desk writes into a statement is read in the reader's language on every screen,
// whatever the writer's language, and also beside an officer's own words.
func TestDeskTextsAreReadInTheReadersLanguage(t *testing.T) {
	for _, from := range codebook.Languages {
		for _, to := range codebook.Languages {
			writer, reader := codebook.Open(from), codebook.Open(to)
			for _, x := range deskLines(writer, reader) {
				if got := prose.AsRead(reader, x.signed+"\nOur words."); got != x.read+"\nOur words." {
					t.Errorf("%q reads in %s as %q", x.signed, to, got)
				}
			}
			for n, option := range prose.UsualOptions(writer) {
				if got := prose.Option(reader, option); got != prose.UsualOptions(reader)[n] {
					t.Errorf("%q reads in %s as %q", option, to, got)
				}
			}
		}
	}

	t.Parallel()
	arabic, russian := codebook.Open(codebook.Arabic), codebook.Open(codebook.Russian)
	m := newParties(t, hotline.Suite3).withMobile("L1", "")
	phone := m.pair()
	var signed, all []string
	for _, x := range deskLines(arabic, russian) {
		signed, all = append(signed, x.signed), append(all, x.read)
	}
	alert := m.alert()
	message := m.XB.Text(m.Time(), "XA", strings.Join(append(signed, "Our words."), "\n"),
		hotlinetest.Precedence(hotline.Flash), hotlinetest.In(*alert.InCase()))
	asks := &hotline.Question{Matter: 4, Text: "Do we act?", Options: prose.UsualOptions(arabic),
		Closes: m.Time() + hour, Share: hotline.Share{Num: 1, Den: 2}}
	question := m.XB.By(m.XB.Header(hotline.KindQuestion, m.Time(), hotlinetest.To("XA")), asks, "A1")
	m.Group.Take(alert, m.XA.Acknowledgement(m.Time(), alert), message, question)
	m.catchUp()
	m.Until("/", message.ID.String())
	m.Browser.Post("/language", "language", "ru")

	page := func(path string) string { return m.Browser.Get(path).plain().Text }
	printed := func(in *hotline.Statement) string {
		return page(strings.Replace(casePathOf(in), "/case/", "/print/", 1))
	}
	shown := func(st *hotline.Statement, body hotline.Body) string {
		var out strings.Builder
		for _, row := range terminal.NewSheet(&out, russian).Formatter().Fields().AddSaid(&st.Header, body).Rows {
			out.WriteString(row.Value + "\n")
		}
		return codebook.WithoutIsolates(out.String())
	}
	phone.open()
	task := phone.view("list").attribute(`data-screen="(` + message.ID.String() + `[^"]+)"`)
	onPhone := phone.post("/view?language=ru", object{"screen": task})
	markup := regexp.MustCompile(`<[^>]*>`)
	note := &hotline.Note{Text: strings.Join(signed, "\n")}
	beginning, yes := strings.Join(strings.Fields(all[0])[:2], " "), "«"+prose.UsualOptions(russian)[0]+"»"
	for name, screen := range map[string]struct {
		text  string
		wants []string
	}{
		"case":               {page(casePathOf(alert)), all},
		"statement":          {page("/statement/hotline/" + message.ID.String()), all},
		"report":             {printed(alert), all},
		"telephone":          {onPhone.plain().Text, all},
		"show":               {shown(message, note), all},
		"inbox":              {(&words.Formatter{Book: russian}).FirstWords(note), []string{beginning}},
		"Now":                {page("/"), []string{beginning, yes}},
		"Shift":              {page("/shift"), []string{beginning, yes}},
		"handover":           {wordsOf(page("/shift"), `<textarea.*?</textarea>`), []string{beginning, yes}},
		"case of the vote":   {page(casePathOf(question)), []string{yes}},
		"report of the vote": {printed(question), []string{yes}},
		"show of the vote":   {shown(question, asks), prose.UsualOptions(russian)},
	} {
		text := strings.Join(strings.Fields(markup.ReplaceAllString(screen.text, "")), " ")
		for _, want := range screen.wants {
			if !strings.Contains(text, strings.Join(strings.Fields(want), " ")) {
				t.Errorf("%s lacks %q", name, want)
			}
		}
	}
}

// Promise: the table and the conversation say which request an interim reply still works on.
func TestInterimReplyShowsWhatIsStillOpen(t *testing.T) {
	after(t, func(*play) {}, nil, func(p *play) {
		xa, xb := p.desks["XA"], p.desks["XB"]
		request := xb.send(hotline.KindInquiry, nil, "to=XA", "request=stop", "request=trace", "question=Stop it.",
			"observation="+rowFrom(firstHost))
		time.Sleep(time.Second)
		xa.send(hotline.KindReply, request, "outcome=stop=done", "outcome=trace=working", "text=So far.")
		time.Sleep(time.Second)
		working := prose.English("write.reply-working")
		for _, path := range []string{"/", "/shift", strings.Replace(casePathOf(request), "/case/", "/print/", 1)} {
			xb.refreshed().shows(path, working)
		}
		points := xb.open(casePathOf(request), nil).all("class=points")
		if !strings.Contains(points[len(points)-1].text(), working) {
			p.Error("the reply does not say that the trace goes on")
		}

		xa.send(hotline.KindReply, request, "outcome=stop=done", "outcome=trace=done")
		time.Sleep(time.Second)
		xb.refreshed().shows("/", "!"+working)
	})
}
