package audit_test

import (
	"html"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
)

const fiveHours = 300 * minute

// uncertain is what follows a duration that a wrong clock may have changed.
var uncertain = inEnglish("audit.clocks-differed", "span", "")

// fastVictimStory has XB stop an attack within a minute, in which the clock of its victim XA jumps
// ahead. XA then warns XB.
func fastVictimStory(t *testing.T) (w *world, request *hotline.Statement) {
	w, victim, asked, _ := newTrio(t, terms())
	request = victim.askToStop("XB")
	asked.replyWith(request, hotline.ResultDone)
	w.pass(30 * second)
	var sent [2]*hotline.Statement
	w.withClockOffset(fiveHours, func() {
		h := victim.about(hotline.KindInformation, request, "XB")
		h.Confirms = hotline.TrafficEnded
		sent[0] = victim.submit(victim.By(h, &hotline.Information{Text: "It has ended."}, "O1"))
		sent[1] = victim.submit(victim.warn("XB", w.now))
	})
	for _, st := range sent {
		victim.deliver(st, "XB")
	}
	return w, request
}

// Promise: a wrong clock takes one dated sentence of the first screen. Its rows stand further down,
// and the exit code stays. The page of a dossier is as earlier releases wrote it.
func TestWrongClockTakesOneSentence(t *testing.T) {
	t.Parallel()
	w, request := fastVictimStory(t)
	dirs := w.exports()
	r := audited(t, dirs...)
	if r.ExitCode() != audit.ExitProtocol || len(r.Clocks) != 1 {
		t.Fatalf("exit code %d, clocks %+v", r.ExitCode(), r.Clocks)
	}
	dated, _, _ := strings.Cut(inEnglish("audit.lead-clocks", "first", "|"), "|")
	row := inEnglish("observation.time-contradiction")
	for _, text := range []string{conclusionOf(t, r), pageOf(t, r)} {
		top, rest, _ := strings.Cut(text, inEnglish("audit.stops"))
		wantText(t, top, dated)
		wantNoText(t, top, row)
		wantText(t, rest, row)
	}
	dir, _ := dossierOf(t, *request.InCase(), dirs)
	page := html.UnescapeString(string(mustRead(t, dir, "REPORT.en.html")))
	top, _, _ := strings.Cut(page, inEnglish("audit.stops"))
	wantText(t, top, row)
	wantNoText(t, page, dated, uncertain, inEnglish("audit.two-clocks"))
}

// Promise: each duration that a proven difference of clocks may have changed says so.
func TestDurationsSayThatClocksDiffered(t *testing.T) {
	t.Parallel()
	w, _ := fastVictimStory(t)
	r := audited(t, w.exports()...)
	texts := everyText(t, r)
	for _, text := range texts[:4] { // statistics have no such time
		_, time, _ := strings.Cut(text, inEnglish("audit.stops-time")+": ")
		time, _, _ = strings.Cut(time, "\n")
		wantText(t, time, "5 h", uncertain)
	}
	wantText(t, texts[1], "<td>"+inEnglish("audit.within", "span", "1 s"+uncertain),
		inEnglish("audit.got", "span", "1 s"+uncertain), " later"+uncertain)
	if got := reviewCell(t, r, "XB", "stop_to_end_uncertain"); got != "true" {
		t.Errorf("stop_to_end_uncertain is %q", got)
	}
}

// Promise: the age of an open attack ends with the newest entry of any log, so the wrong clock of a
// third state marks it. Durations between the other two have no mark.
func TestThirdStatesClockMarksOnlyWhatItTimes(t *testing.T) {
	t.Parallel()
	w, victim, asked, third := newTrio(t, terms())
	asked.stops(victim)
	victim.askToStop("XB")
	for _, text := range everyText(t, audited(t, victim.export(), asked.export())) {
		wantText(t, text, inEnglish("audit.two-clocks"))
		wantNoText(t, text, uncertain)
	}
	var st *hotline.Statement
	w.withClockOffset(fiveHours, func() { st = third.submit(third.Text(w.now, "XB", "Please call.")) })
	third.deliver(st, "XB")
	text := conclusionOf(t, audited(t, w.exports()...))
	wantText(t, text, inEnglish("audit.stops-oldest")+": 5 h"+uncertain)
	if n := strings.Count(text, uncertain); n != 1 {
		t.Errorf("%d durations are marked:\n%s", n, text)
	}
}

// Promise: a forwarded request begins by the clock of the state in the middle, and ends by the
// victim's. So its time to the end is marked if only the victim's clock is wrong.
func TestForwardedRequestIsTimedByTwoClocks(t *testing.T) {
	t.Parallel()
	w, victim, middle, source := newTrio(t, terms())
	request := victim.askToStop("XB")
	further := middle.say(middle.passOn(request, "XC"))
	source.replyWith(further, hotline.ResultDone)
	middle.replyWith(request, hotline.ResultDone)
	var end *hotline.Statement
	w.withClockOffset(fiveHours, func() {
		h := victim.about(hotline.KindInformation, request, "XB")
		h.Confirms = hotline.TrafficEnded
		end = victim.submit(victim.By(h, &hotline.Information{Text: "It has ended."}, "O1"))
	})
	victim.deliver(end, "XB")
	c := stopsOf(t, audited(t, w.exports()...), 0, hotline.LastTime, "XC").Period
	if c.LongestToEnd < fiveHours || !c.ToEndUncertain {
		t.Errorf("%+v", c)
	}
}

// Promise: a delay is marked if the clock of the late party jumped meanwhile.
func TestDelayByAWrongClockIsMarked(t *testing.T) {
	t.Parallel()
	w, a, b, _ := newTrio(t, terms())
	alert := a.say(a.warn("XB", w.now))
	var ack *hotline.Statement
	w.withClockOffset(fiveHours, func() {
		b.tickAndTell("XA")
		ack = b.submit(b.Acknowledgement(w.now, alert))
	})
	b.deliver(ack, "XA")
	r := audited(t, w.exports()...)
	wantText(t, conclusionOf(t, r), inEnglish("audit.conduct-delay-once", "span", "4 h 30 min"+uncertain))
	wantText(t, pageOf(t, r), ", 4 h 30 min"+uncertain+"</td>")
}

// Promise: no sentence dates a clock that contradicts only itself, so its first row stays on top.
func TestClockSetBackKeepsOneRowOnTop(t *testing.T) {
	t.Parallel()
	w, a, _, witness := newTrio(t, terms())
	w.pass(120 * minute)
	witness.say(witness.Text(w.now, "XA", "Please call."))
	var dirs []string
	for range 3 {
		w.pass(second)
		w.withClockOffset(-60*minute, func() {
			dirs = append(dirs, addCosigned(t, a.export(), a.cosignedBy(len(a.entries), "XC")))
		})
	}
	top, rest, _ := strings.Cut(pageOf(t, audited(t, dirs...)), inEnglish("audit.stops"))
	row := inEnglish("observation.time-contradiction")
	if strings.Count(top, row) != 1 || strings.Count(rest, row) != 2 {
		t.Errorf("%d rows on top, and %d below", strings.Count(top, row), strings.Count(rest, row))
	}
}
