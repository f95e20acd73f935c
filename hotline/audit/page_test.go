package audit_test

import (
	"bytes"
	"encoding/xml"
	"errors"
	flags "flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/export"
	"example.org/hotline/hotline/audit/internal/spill"
	"example.org/hotline/hotline/audit/render"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/testnet/long"
)

var update = flags.Bool("update", false, "write the golden page anew")

// pageOf returns the English page of a report, and checks the promises of every page: in a long
// run in every language, and otherwise in English and Arabic.
func pageOf(t testing.TB, r *audit.Report) string {
	t.Helper()
	pages, languages := map[codebook.Language]string{}, []codebook.Language{codebook.English, codebook.Arabic}
	if long.Asked() {
		languages = codebook.Languages
	}
	for _, l := range languages {
		var b bytes.Buffer
		if err := render.WriteHTMLReport(r, &b, l); err != nil {
			t.Fatal(err)
		}
		pages[l] = b.String()
		checkPage(t, l, pages[l])
	}
	return pages[codebook.English]
}

// activeContent matches, in lower case, what would run or be fetched. One expression for all of it
// would have no fixed start, and search much more slowly.
var activeContent = []*regexp.Regexp{regexp.MustCompile(`<(script|link|iframe|object|img)`),
	regexp.MustCompile(`javascript:`), regexp.MustCompile(`https?://`), regexp.MustCompile(`src=`),
	regexp.MustCompile(`@import`), regexp.MustCompile(`url\(`), regexp.MustCompile(` on[a-z]+=`)}

var latinWord, shortID = regexp.MustCompile(`[a-z]{3,}`), regexp.MustCompile(`[0-9a-f]{12}`)

// checkPage fails unless a page is well-formed, without scripts or outside resources, with unique
// ids, working references, a header for each table column, a name for each table and region, and no
// English words in another script outside the marked ones.
func checkPage(t testing.TB, l codebook.Language, s string) {
	t.Helper()
	lower := strings.ToLower(s)
	for _, active := range activeContent {
		if found := active.FindString(lower); found != "" {
			t.Errorf("the page holds %q", found)
		}
	}
	otherScript := slices.Contains([]codebook.Language{codebook.Arabic, codebook.Chinese, codebook.Russian}, l)
	ids, wanted := map[string]bool{}, []string{}
	open, named := map[string]int{}, 0
	columns, cells := 0, 0
	foreign := 0 // nesting depth inside elements whose text is not translated
	d := xml.NewDecoder(strings.NewReader(s))
	for {
		token, err := d.Token()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			t.Fatalf("not well-formed: %v", err)
		}
		switch e := token.(type) {
		case xml.StartElement:
			open[e.Name.Local]++
			own := !slices.Contains([]string{"style", "code", "pre", "bdi", "time"}, e.Name.Local)
			for _, a := range e.Attr {
				switch a.Name.Local {
				case "id":
					if ids[a.Value] {
						t.Errorf("id %s stands twice", a.Value)
					}
					ids[a.Value] = true
				case "aria-labelledby":
					wanted = append(wanted, strings.Fields(a.Value)...)
					if e.Name.Local == "table" {
						named++
					}
				case "colspan":
					span, _ := strconv.Atoi(a.Value) // a wrong one makes the row too short
					cells += span - 1
				case "lang":
					own = own && a.Value == string(l)
				case "class":
					own = own && a.Value != "hash"
				case "dir":
					own = own && a.Value != "auto"
				}
			}
			if foreign > 0 || !own {
				foreign++
			}
			switch e.Name.Local {
			case "table":
				columns = 0
			case "tr":
				cells = 0
			case "th", "td":
				cells++
			}
		case xml.CharData:
			if foreign == 0 && otherScript && latinWord.Match(shortID.ReplaceAll(e, nil)) {
				t.Errorf("%s: %q is not in the language of the page", l, e)
			}
		case xml.EndElement:
			foreign = max(foreign-1, 0)
			if e.Name.Local == "tr" && columns == 0 {
				columns = cells
			} else if e.Name.Local == "tr" && cells != columns {
				t.Errorf("a row of %d cells in a table of %d columns", cells, columns)
			}
		}
	}
	for _, id := range wanted {
		if !ids[id] {
			t.Errorf("nothing has the id %q", id)
		}
	}
	if open["table"] != open["caption"]+named || open["table"] != open["thead"] || open["h1"] != 1 {
		t.Errorf("elements: %v", open)
	}
	if !strings.Contains(s, fmt.Sprintf("<html lang=%q dir=%q>", l, l.Direction())) ||
		l == codebook.English && !strings.Contains(s, render.Disclaimer) {
		t.Error("the page has no language or does not say what it is not")
	}
}

// normalizeIDs replaces ids and hashes by names in the order of their appearance, because sealing
// makes new ids in each run.
func normalizeIDs(s string) string {
	names := map[string]string{}
	return regexp.MustCompile(`\b(?:[0-9a-f]{64}|[0-9a-f]{12})\b`).ReplaceAllStringFunc(s, func(id string) string {
		if names[id[:12]] == "" {
			names[id[:12]] = fmt.Sprintf("id%d", len(names)+1)
		}
		return names[id[:12]]
	})
}

// Promise: the page of a small story equals the golden file except for its ids, and the same
// material gives the same bytes.
func TestGoldenPage(t *testing.T) {
	t.Parallel()
	w := mixedStory(t)
	dirs := []string{w.at("XA").export(), w.at("XB").export()}
	page := pageOf(t, audited(t, dirs...))
	if again := pageOf(t, audited(t, dirs[1], dirs[0])); again != page {
		t.Error("the same material makes another page")
	}
	golden(t, "page.html", normalizeIDs(page))
}

// golden fails unless got equals a file of testdata.
func golden(t *testing.T, file, got string) {
	t.Helper()
	name := filepath.Join("testdata", file)
	if *update {
		if err := os.WriteFile(name, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	if got != string(want) {
		t.Errorf("the page is another one; if that is meant, write it with -update and read it")
	}
}

// Promise: a page shows any part of the exports: one log alone, a pair export, tests of the line,
// nothing at all.
func TestPagesOfEveryKindOfMaterial(t *testing.T) {
	t.Parallel()
	w, l, none := mixedStory(t), lineOutageStory(t), newWorld(t, terms(), "XA", "XB")
	for name, dirs := range map[string][]string{
		"sender alone":   {w.at("XA").export()},
		"receiver alone": {w.at("XB").export()},
		"pair exports":   {w.at("XA").pair("XB"), w.at("XB").pair("XA")},
		"line":           {l.at("XA").export(), l.at("XB").export()},
		"nothing":        {none.at("XA").export()},
	} {
		t.Run(name, func(t *testing.T) {
			s := pageOf(t, audited(t, dirs...))
			if got := strings.Contains(s, "logged: not given here"); got != strings.HasSuffix(name, "alone") {
				t.Errorf("a log that is not given: %t", got)
			}
			if got := strings.Contains(s, ", 4 h"); got != (name == "line") {
				t.Errorf("an outage of a line: %t", got)
			}
		})
	}
}

// Promise: on a page an exercise never looks real. Each case and table with a status has the word
// and class of that status alone.
func TestPageMarksEachStatus(t *testing.T) {
	t.Parallel()
	for _, status := range []hotline.Status{hotline.Actual, hotline.Exercise} {
		w := newWorld(t, terms(), "XA", "XB")
		a := w.at("XA")
		of := hotlinetest.Status(status)
		d := a.submit(a.Detection(w.now, of))
		w.pass(120 * minute)
		a.tick()
		as := a.submit(a.Assessment(w.now, d, []hotline.Party{"XB"}, of))
		a.send(a.submit(a.Alert(w.now, as, []hotline.Party{"XB"}, of)), "XB")
		w.pass(60 * minute)
		w.at("XB").tick()
		s := pageOf(t, audited(t, a.export(), w.at("XB").export()))
		_, body, _ := strings.Cut(s, "</header>")
		for _, other := range []hotline.Status{hotline.Actual, hotline.Exercise, hotline.Test} {
			m := codebook.MarkOf(other)
			n := strings.Count(body, fmt.Sprintf(`<span class="mark %s">%s</span>`, m.Colour, other))
			if (n >= 5) != (other == status) || other != status && (n > 0 || strings.Contains(body, other.String())) {
				t.Errorf("the page of an %s marks %d times %s", status, n, other)
			}
		}
	}
}

// hostile holds texts that try to run as code, or to change the text around them.
var hostile = []string{
	`<script>alert(1)</script>`, `"><img src=x onerror=alert(1)>`, `</title></svg></style><script>`, `' onload='x`, `{{.Convention}}`, `]]>--><!--`,
	"\u202egnp.exe\u202c \u2066x\u2069", "a\u200bb\u0000c\u001bd\x7fe\ufeff", "\xff\xfe broken", "javascript:alert(1)", `&lt;b&gt;&#60;`,
	strings.Repeat("W", 5000), strings.Repeat("é", render.MaxPageText+5), "line\u2028line\u2029", "\U000e0041tag", "http://x.example/",
}

// Promise: texts from parties stay text on a page. They cannot run, hide, reverse other text or
// load anything.
func TestHostileTextIsText(t *testing.T) {
	t.Parallel()
	for i, bad := range hostile {
		r := hostileReport(t, bad)
		var b bytes.Buffer
		if err := render.WriteHTMLReport(r, &b, codebook.English); err != nil {
			t.Fatal(err)
		}
		s := b.String()
		if !strings.Contains(bad, "http") && !strings.Contains(bad, "javascript") &&
			!strings.Contains(bad, "src=") && !strings.Contains(bad, "onload") {
			checkPage(t, codebook.English, s)
		}
		d := xml.NewDecoder(strings.NewReader(s))
		for {
			token, err := d.Token()
			if errors.Is(err, io.EOF) {
				break
			}
			if err != nil {
				t.Fatalf("%d: not well-formed: %v", i, err)
			}
			e, ok := token.(xml.StartElement)
			if !ok {
				continue
			}
			if slices.Contains([]string{"script", "img", "b", "a"}, e.Name.Local) &&
				!(e.Name.Local == "a" && strings.HasPrefix(e.Attr[0].Value, "#")) {
				t.Errorf("%d makes an element %s", i, e.Name.Local)
			}
			for _, a := range e.Attr {
				if strings.HasPrefix(a.Name.Local, "on") || a.Name.Local == "src" {
					t.Errorf("%d makes an attribute %s", i, a.Name.Local)
				}
			}
		}
		if found := regexp.MustCompile("[\u200b\u202a-\u202e\u2066-\u2069\u2028\u2029\ufeff\u0000-\u0009\u000b-\u001f\u007f\U000e0041]").FindString(s); found != "" {
			t.Errorf("%d leaves %q in the page", i, found)
		}
		if n := longestText(s); n > 8*render.MaxPageText {
			t.Errorf("%d makes a text of %d characters", i, n)
		}
	}
}

// longestText returns the length of the longest text on a page, without style and numbers.
func longestText(s string) (n int) {
	_, body, _ := strings.Cut(s, "</style>")
	for text := range strings.SplitSeq(body, "<") {
		n = max(n, len([]rune(text)))
	}
	return n
}

// hostileReport returns a report with the same text in every field that a party could fill.
func hostileReport(t *testing.T, bad string) *audit.Report {
	t.Helper()
	dir := t.TempDir()
	p := hotline.Party(bad)
	r := audit.Streams{Dir: dir}
	logs := []audit.Log{{Dir: "/x/" + bad, Kind: export.Kind(bad), Party: p, With: p, Root: bad, First: 1,
		Last: 2, Witnesses: []audit.Witness{{Party: p}}}}
	observations := []audit.Observation{{Class: audit.Terms, Code: audit.Code(bad), Section: bad, Party: p, Status: bad, Text: bad}}
	at := hotlinetest.Epoch
	r.Events = []spill.Source[audit.Event]{spoolOf(t, dir, "e",
		audit.Event{Time: at, Party: p, Type: "sent", Kind: bad, Case: bad, Status: bad, Statement: bad, Text: bad},
		audit.Event{Time: at + 1, Party: p, Type: "overdue", Kind: bad, Case: bad, Status: "EXERCISE", Text: bad})}
	r.Statements = []spill.Source[audit.Statement]{spoolOf(t, dir, "s",
		audit.Statement{ID: bad, Kind: bad, Status: bad, Precedence: bad, Case: bad, From: p, To: p + "2",
			Tendered: at, Received: at + 5, Rejected: hotline.Code(bad)})}
	r.Rungs = []spill.Source[audit.Rung]{spoolOf(t, dir, "r",
		audit.Rung{Time: at, Party: p, Duty: bad, Subject: bad, Peer: p, Case: bad, Status: bad, Office: bad, Whom: bad, Page: bad})}
	r.Tests = []spill.Source[audit.LineTest]{spoolOf(t, dir, "t", audit.LineTest{From: p, To: p, Status: bad, Sent: at, Missed: true})}
	verdicts := spill.NewSorter(dir, "v", audit.CompareVerdicts)
	r.Verdicts = verdicts
	if err := verdicts.Add(&audit.Verdict{Party: p, Log: p, Peer: p, Case: bad, Due: at, Outcome: audit.Outcome(bad),
		Overdue: true, Reason: hotline.Code(bad), Awaited: &audit.Awaited{Party: p, Outcome: audit.Outcome(bad), Differs: true}}); err != nil {
		t.Fatal(err)
	}
	report := (*audit.Report)(audit.NewReport(r))
	report.Convention, report.NotJudged, report.Views = bad, []string{bad}, []audit.View{{Party: p, Text: bad}}
	report.Logs, report.Observations = logs, observations
	return report
}

func spoolOf[T any](t *testing.T, dir, name string, values ...T) *spill.Spool[T] {
	t.Helper()
	s := spill.NewSpool[T](dir, name)
	for i := range values {
		if err := s.Add(&values[i]); err != nil {
			t.Fatal(err)
		}
	}
	if err := s.Finish(); err != nil {
		t.Fatal(err)
	}
	return s
}

// Promise: the number of drawn parts is bounded, and the rest is counted and mentioned.
func TestPageIsBounded(t *testing.T) {
	t.Parallel()
	skipUnlessLong(t)
	dir := t.TempDir()
	at := hotlinetest.Epoch
	var events []audit.Event
	var tests []audit.LineTest
	var rungs []audit.Rung
	for i := range 3 * render.MaxPageCases {
		for k := range 5 {
			events = append(events, audit.Event{Time: at + hotline.Time(i), Party: "XA", Type: "sent",
				Kind: "alert", Case: fmt.Sprintf("XA/%d", i), Status: "ACTUAL", Entry: uint64(k)})
		}
	}
	overdue := events[len(events)-1].Case // the newest, which would otherwise be left out
	var statements []audit.Statement
	for i := range 2 * render.MaxCaseRows {
		events = append(events, audit.Event{Time: at + hotline.Time(1000+i), Party: hotline.Party(fmt.Sprintf("X%d", i%20)),
			Type: "overdue", Kind: "alert", Case: overdue, Status: "ACTUAL"})
		statements = append(statements, audit.Statement{ID: fmt.Sprint(i), Kind: "text", From: "XA",
			To: hotline.Party(fmt.Sprintf("X%d", i%20)), Case: overdue, Status: "ACTUAL", Tendered: at})
	}
	for i := range render.MaxPageGroups + 3 {
		tests = append(tests, audit.LineTest{From: "XA", To: hotline.Party(fmt.Sprintf("Y%d", i)), Status: "TEST", Sent: at, Missed: true})
	}
	for range 2 * render.MaxPageRungs {
		rungs = append(rungs, audit.Rung{Time: at, Party: "XA", Duty: "alert", Status: "ACTUAL"})
	}
	r := (*audit.Report)(audit.NewReport(audit.Streams{Dir: dir, Statements: []spill.Source[audit.Statement]{spoolOf(t, dir, "s", statements...)},
		Events: []spill.Source[audit.Event]{spoolOf(t, dir, "e", events...)},
		Tests:  []spill.Source[audit.LineTest]{spoolOf(t, dir, "t", tests...)}, Rungs: []spill.Source[audit.Rung]{spoolOf(t, dir, "r", rungs...)}}))
	r.MoreProtocol = 7
	s := pageOf(t, r)
	for what, want := range map[string]int{"broken rules": 7, "cases": 2 * render.MaxPageCases,
		"rows and parties of a case": render.MaxCaseRows + 21 - render.MaxLanes, "rungs": render.MaxPageRungs, "lines": 3} {
		if !strings.Contains(s, fmt.Sprintf("<strong>Not shown here: %d.", want)) {
			t.Errorf("%s: the page does not say that %d are not shown", what, want)
		}
	}
	_, first, _ := strings.Cut(s, `<h3 id="case-1">`)
	first, _, _ = strings.Cut(first, "</h3>")
	if strings.Count(s, "<article") != render.MaxPageCases || !strings.Contains(first, overdue) {
		t.Errorf("%d cases are shown; the first is %q, want %s", strings.Count(s, "<article"), first, overdue)
	}
}

// Promise: if one party causes many observations, a page still shows the first of each kind for
// every party, and broken rules before lapses.
func TestPageHidesNoObservationBehindMany(t *testing.T) {
	t.Parallel()
	r := (*audit.Report)(audit.NewReport(audit.Streams{Dir: t.TempDir()}))
	for i := range 2 * render.MaxPageBroken {
		r.Observations = append(r.Observations, audit.NewObservation(audit.TenderInvalid, "XA", uint64(i), "a wrong tender"))
	}
	r.Observations = append(r.Observations, audit.NewObservation(audit.TenderInvalid, "XB", 7, "a wrong tender"),
		audit.NewObservation(audit.Fork, "XC", 8, "two histories"), audit.NewObservation(audit.Fork, "XC", 9, "three histories"))
	s := pageOf(t, r)
	for _, want := range []string{"XB", "two histories", fmt.Sprintf("Not shown here: %d.", render.MaxPageBroken+3)} {
		if !strings.Contains(s, want) {
			t.Errorf("the page does not show %q", want)
		}
	}
}

// Promise: the summary calls a party late only by that party's own log or signature. The waiting
// party's word leaves lateness a question, and so is an act in time that no other party's signature
// confirms.
func TestSummarySaysNoMoreThanSignaturesShow(t *testing.T) {
	t.Parallel()
	w := mixedStory(t)
	a, b := w.at("XA").export(), w.at("XB").export()
	const late, open = `proved">XB missed the deadline to acknowledge`, "Whether XB was late: acknowledge (1). Only the log of XA says so."
	for name, c := range map[string]struct {
		dirs      []string
		has, lack string
	}{
		"both logs":       {[]string{a, b}, late, open},
		"the waiting one": {[]string{a}, late, open}, // XB signed its receipt and its late answer
		"its word alone":  {[]string{unacknowledgedStory(t, true).at("XA").export()}, open, late},
		"the late one":    {[]string{b}, late, open},
	} {
		s, _, _ := strings.Cut(pageOf(t, audited(t, c.dirs...)), `<section id="cases">`)
		if !strings.Contains(s, c.has) || strings.Contains(s, c.lack) {
			t.Errorf("%s: the summary must hold %q and not %q", name, c.has, c.lack)
		}
	}
	x := newWorld(t, terms(), "XA", "XB").at("XA")
	detection := x.submit(x.Detection(x.w.now))
	x.w.pass(minute)
	x.submit(x.Assessment(x.w.now, detection, []hotline.Party{"XB"}))
	if s, want := pageOf(t, audited(t, x.export())),
		"Whether XA was in time: assess (1). Only its own clock says so."; !strings.Contains(s, want) {
		t.Errorf("the summary must hold %q", want)
	}
}
