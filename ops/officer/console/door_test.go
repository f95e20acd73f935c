package console

import (
	"encoding/json"
	"fmt"
	"html"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/testnet/quick"
)

var (
	controlTag = regexp.MustCompile(`(?s)<input [^>]*>|<textarea [^>]*>.*?</textarea>|<select .*?</select>`)
	selected   = regexp.MustCompile(`<option value="([^"]*)"[^>]* selected`)
)

func attribute(tag, name string) string {
	tag, _, _ = strings.Cut(tag, ">")
	_, value, _ := strings.Cut(tag, " "+name+`="`)
	value, _, _ = strings.Cut(value, `"`)
	return html.UnescapeString(value)
}

// submit posts the form of a page as a browser does, with some values changed or added.
func (x *browser) submit(s *shown, changes ...string) *shown {
	x.Helper()
	_, form, found := strings.Cut(s.Text, ` id="form"`)
	if !found {
		x.Fatalf("%s has no form:\n%s", s.Path, s.Text)
	}
	form, _, _ = strings.Cut(form, "</form>")
	values := url.Values{}
	for _, tag := range controlTag.FindAllString(form, -1) {
		name, kind := attribute(tag, "name"), attribute(tag, "type")
		switch _, text, _ := strings.Cut(tag, ">"); {
		case strings.HasPrefix(tag, "<textarea"):
			values.Add(name, html.UnescapeString(strings.TrimSuffix(text, "</textarea>")))
		case strings.HasPrefix(tag, "<select"):
			values.Add(name, strings.Join(append(selected.FindStringSubmatch(tag), "", "")[1:2], ""))
		case strings.Contains(tag, " disabled"), (kind == "radio" || kind == "checkbox") && !strings.Contains(tag, " checked"):
		default:
			values.Add(name, attribute(tag, "value"))
		}
	}
	for pair := range slices.Chunk(changes, 2) {
		values.Set(pair[0], pair[1])
	}
	r, err := x.Client.PostForm(x.base+attribute(form, "action"), values)
	return x.read(r, err)
}

// press presses the button of a form that has an id.
func (x *browser) press(s *shown, id string) *shown {
	x.Helper()
	tag := regexp.MustCompile(`<button [^>]*id="` + id + `"[^>]*>`).FindString(s.Text)
	if tag == "" {
		x.Fatalf("%s has no button %s:\n%s", s.Path, id, s.Text)
	}
	return x.submit(s, attribute(tag, "name"), attribute(tag, "value"))
}

// hosts has an address in the networks of each party.
var hosts = map[hotline.Party]string{"XA": "198.51.100.23", "XB": "203.0.113.88", "XC": "192.0.2.44"}

// newDoorBed starts an operator's desk among three parties, with or without lists of networks.
func newDoorBed(t *testing.T, lists bool) *bed {
	xc := hotlinetest.NewParty("XC", "console")
	b := newParties(t, hotline.Suite3, xc)
	if lists {
		b.profile = "prefixes = ['198.51.100.0/24']\n"
	}
	b.open("O1", false, "hotline")
	for _, p := range []*hotlinetest.Party{b.XB, xc} {
		if !lists {
			break
		}
		b.receiveNetworks(p, hosts[p.Code])
	}
	return b
}

func sensorLine(rule, class, protocol, from, to string) string {
	at := time.UnixMilli(int64(hotlinetest.Epoch)).UTC().Format("01/02/2006-15:04:05.000000")
	return fmt.Sprintf("%s  [**] [1:9000417:2] %s [**] [Classification: %s] [Priority: 1] {%s} %s -> %s",
		at, rule, class, protocol, from, to)
}

// sighting is a sensor's line about two ends. near is the attacker's, or the harmless one.
type sighting struct {
	name, answer string // answer is the true one to the question about the ends, or ""
	line         func(near, victim string) string
}

var sightings = []sighting{
	{"scan", "", func(near, victim string) string {
		return sensorLine("LOCAL SCAN ssh", "Attempted Information Leak", "TCP", near+":50731", victim+":22")
	}},
	{"flood", "", func(near, victim string) string {
		return sensorLine("LOCAL DOS flood", "Attempted Denial of Service", "UDP", near+":50731", victim+":443")
	}},
	{"control server", "control", func(near, victim string) string {
		return sensorLine("LOCAL implant", "Malware Command and Control Activity Detected", "TCP", victim+":50731", near+":443")
	}},
	{"download", "malware", func(near, victim string) string {
		return sensorLine("LOCAL MALWARE payload request", "Potentially Bad Traffic", "TCP", victim+":50731", near+":80")
	}},
	{"sinkhole", "neither", func(near, victim string) string {
		return sensorLine("LOCAL connection to a sinkhole", "Misc activity", "TCP", victim+":50731", near+":80")
	}},
	{"resolver", "neither", func(near, victim string) string {
		return sensorLine("LOCAL lookup of a bad name", "A Network Trojan was detected", "UDP", victim+":50731", near+":53")
	}},
}

// Promise: an officer who takes every proposal and answers every question truly ends in the right
// statement. No export of it blocks a victim, a sinkhole or a resolver, and no screen calls the
// origin the victim.
func TestDoorLeadsToTheRightStatement(t *testing.T) {
	quick.Omit(t, "36 ways through the forms")
	for _, lists := range []bool{true, false} {
		t.Run(fmt.Sprint("lists=", lists), func(t *testing.T) {
			t.Parallel()
			b := newDoorBed(t, lists)
			for _, we := range []struct {
				origin, victim hotline.Party
				act            hotline.Kind
			}{{"XA", "XB", hotline.KindAlert}, {"XB", "XA", hotline.KindInquiry}, {"XB", "XC", hotline.KindThirdPartyReport}} {
				for _, seen := range sightings {
					t.Logf("%s from %s on %s", seen.name, we.origin, we.victim)
					near, victim := hosts[we.origin], hosts[we.victim]
					page := b.Browser.submit(b.Browser.Get("/report"), "observation", seen.line(near, victim))
					page = b.throughTheDoor(page, seen, near, victim, we.act, lists)
					st, body := b.signForm(page, we.act, we.origin, we.victim)
					checkExports(t, st, body, seen, near, victim)
				}
			}
		})
	}
}

// throughTheDoor answers the door's questions, and returns the form that it leads to.
func (b *bed) throughTheDoor(page *shown, seen sighting, near, victim string, act hotline.Kind, lists bool) *shown {
	b.Helper()
	if seen.answer == "neither" {
		page.Has("may be a sinkhole or a resolver")
	}
	if seen.answer != "" {
		page = b.Browser.press(page.Lacks(`name="begin"`, "who-attacks"), "ends-"+seen.answer)
	}
	if proposes := strings.Contains(page.Text, "data-proposed"); proposes != (lists && seen.answer != "neither") {
		b.Errorf("the door proposes an act: %t", proposes)
	} else if proposes {
		page.Has(`value="` + act.String() + `" data-proposed`)
	}
	form := b.Browser.press(page, "begin-"+act.String())
	for _, s := range []*shown{page, form} {
		s.Has(" on "+victim+" in ").Lacks(" on "+near, `id="q-ends"`)
	}
	return form
}

// signForm answers what a form still asks, signs, and returns the statement for the other party.
func (b *bed) signForm(page *shown, act hotline.Kind, origin, victim hotline.Party) (*hotline.Statement, hotline.Body) {
	b.Helper()
	to := map[bool]hotline.Party{true: origin, false: victim}[act == hotline.KindInquiry]
	page = b.Browser.submit(page, "to", string(to))
	answers := []string{"do", "review", "releaser", "XA-R1", "title", fmt.Sprint("Event ", len(b.Group.Statements()), len(b.Group.Drafts()))}
	switch act {
	case hotline.KindAlert:
		answers = slices.Concat(answers, allYes, []string{"text", answers[5]})
		if strings.Contains(page.Text, `type="radio" name="target"`) {
			answers = append(answers, "target", hosts[victim])
		}
	case hotline.KindThirdPartyReport:
		answers = append(answers, "state", "ongoing", "concerned", string(origin))
	}
	sheet := b.Browser.submit(page, answers...)
	sheet.Lacks(`data-code="attacker-end"`, `data-code="we-are-`, `data-code="not-blocked"`)
	b.Browser.Post(sheet.Link("/sheet/"))
	s := b.Console.site.Sessions.Current()[0]
	if act == hotline.KindThirdPartyReport {
		_, st, body, err := s.Reader().Read(b.Context(), b.Group.Signed()[0].ID.String())
		b.must(err)
		return st, body
	}
	drafts, _, err := s.Reader().StoredDrafts(b.Context())
	b.must(err)
	if len(drafts) != 1 || drafts[0].Statement.Header.Kind != act || !slices.Equal(drafts[0].Statement.Header.To, []hotline.Party{to}) {
		b.Fatalf("want one %s to %s, got %+v", act, to, drafts)
	}
	_, err = s.Signer().WithdrawDraft(b.Context(), drafts[0].Statement.ID.String())
	b.must(err)
	return drafts[0].Statement, drafts[0].Body
}

// checkExports checks the exports that the reader of a statement would make.
func checkExports(t *testing.T, st *hotline.Statement, body hotline.Body, seen sighting, near, victim string) {
	t.Helper()
	r := indicators.Of(st, history.IncidentFactsOf(body), "", "")
	r.Traffic, r.Reporter = history.TrafficOf(body), "Team <abuse@cert.example>"
	var blocked, accused []string
	for _, format := range []string{indicators.MISP, indicators.STIX} {
		data, err := indicators.Write(format, r)
		var file any
		if err != nil || json.Unmarshal(data, &file) != nil {
			t.Fatal(err)
		}
		blocked = append(blocked, blockedIn(file)...)
	}
	if data, err := indicators.Write(indicators.XARF, r); err == nil {
		accused = regexp.MustCompile(`"source_identifier":"(.*?)"`).FindStringSubmatch(string(data))[1:]
	}
	want := map[string][]string{"": {"ip-src " + near, "[ipv4-addr:value = '" + near + "']"},
		"control": {"ip-dst " + near, "ip-src " + near, "[ipv4-addr:value = '" + near + "']"}}
	want["malware"] = want["control"]
	slices.Sort(blocked)
	if !slices.Equal(blocked, slices.Sorted(slices.Values(want[seen.answer]))) || slices.Contains(accused, victim) ||
		slices.Contains(accused, near) != (seen.answer != "neither") {
		t.Errorf("the exports block %q and accuse %q", blocked, accused)
	}
	if rows := r.Traffic.Rows; len(rows) != 1 || rows[0].Target != victim {
		t.Errorf("the rows are %v, and the victim is %s", rows, victim)
	}
}

// blockedIn returns what a file of MISP or STIX tells a tool to block.
func blockedIn(v any) (list []string) {
	switch v := v.(type) {
	case []any:
		for _, x := range v {
			list = append(list, blockedIn(x)...)
		}
	case map[string]any:
		if v["to_ids"] == true {
			list = append(list, fmt.Sprint(v["type"], " ", v["value"]))
		} else if pattern, ok := v["pattern"].(string); ok {
			list = append(list, pattern)
		}
		for _, x := range v {
			list = append(list, blockedIn(x)...)
		}
	}
	return list
}

// Promise: a warning whose rows show an attack on us is not signed without a question, and the
// answer "we are attacked" loses nothing.
func TestWarningAboutUsAsks(t *testing.T) {
	t.Parallel()
	b := newDoorBed(t, true)
	answers := append([]string{"observation", sightings[0].line(hosts["XB"], hosts["XA"]), "to", "XB", "text", "Our words."}, allYes...)
	form := b.Browser.submit(b.Browser.Get("/warn"), append(answers, "do", "review")...).Has(`id="q-ends"`).Lacks(`id="sign"`, "/sheet/")
	b.Browser.submit(b.Browser.press(form, "from-us"), "do", "review").Has(`data-code="we-are-attacked"`, "/sheet/")
	b.Browser.press(form, "begin-inquiry").Has("Our words.", `value="stop" checked`, `value="XB" checked`, hosts["XB"]+":50731")
	if left := b.Console.site.Unsent.SavedNewestFirst(); len(left) != 1 {
		t.Errorf("%d forms are left open", len(left))
	}
}

// Promise: a hit takes the same way as a pasted line. With a control server of ours, each victim's
// state gets the server and its own victim.
func TestDoorTurnsAHit(t *testing.T) {
	t.Parallel()
	b, hit := newDoorBed(t, true), seenFromXB()
	hit.From, hit.FromTotal, hit.To, hit.Hint = []string{hosts["XC"], hosts["XB"]}, 2, []string{hosts["XA"]}, nil
	hit.Signatures = []string{"LOCAL implant calls home"}
	var rows []hotline.TrafficRow
	for _, victim := range hit.From {
		rows = append(rows, hotline.TrafficRow{First: hotlinetest.Epoch, Source: victim, SourcePort: 50731, Target: hosts["XA"], TargetPort: 443})
	}
	b.must(hit.SetTraffic(hotline.Traffic{Rows: rows}))
	b.Group.Report(hit)
	door := b.Browser.press(b.Browser.Get(b.Browser.Get("/hits").Link("/report/")), "ends-control").Has("Warn XB, XC")
	sheet := b.Browser.submit(b.Browser.press(door, "begin-alert"), append([]string{"do", "review"}, allYes...)...)
	b.Browser.Post(sheet.Link("/sheet/"))
	drafts, _, err := b.Console.site.Sessions.Current()[0].Reader().StoredDrafts(b.Context())
	b.must(err)
	var told []string
	for _, d := range drafts {
		for _, part := range append([]*history.Draft{&d}, d.Further...) {
			rows, to := history.TrafficOf(part.Body).Rows, part.Statement.Header.To[0]
			if len(rows) != 1 || rows[0].Source != hosts["XA"] || rows[0].Target != hosts[to] ||
				!slices.Equal(history.FactsOf(part.Body).Networks, []string{hosts["XA"] + "/32"}) {
				t.Errorf("%s gets %v and %v", to, rows, history.FactsOf(part.Body).Networks)
			}
			told = append(told, string(to))
		}
	}
	if slices.Sort(told); !slices.Equal(slices.Compact(told), []string{"XB", "XC"}) {
		t.Errorf("%v are warned", told)
	}
}

// Promise: our networks never decide both who attacks and what we do. The door names who can do
// what the officer cannot, and forgets what was said about an earlier text.
func TestDoorAsksWhatItCannotKnow(t *testing.T) {
	t.Parallel()
	b := newDoorBed(t, true)
	door := b.Browser.Get("/report")
	for _, text := range []string{hosts["XB"], hosts["XA"] + " " + hosts["XB"] + " TCP", "100.30.0.7 -> " + hosts["XA"]} {
		b.Browser.submit(door, "observation", text).Has(`id="q-act"`).Lacks("data-proposed")
	}
	door = b.Browser.press(b.Browser.submit(door, "observation", sightings[2].line(hosts["XB"], hosts["XA"])), "ends-control")
	b.Browser.submit(door.Has("c2-server"), "observation", "100.30.0.7 -> "+hosts["XA"]).Lacks("ends-undo", `value="c2-server"`)
	b.Colleague("L1").Browser.Get("/report").Has("XA-O1").Lacks(`name="begin"`)
}

// Promise: a line that only says that our computer called out is not taken for an attack by us.
func TestDoorAsksAboutACallOut(t *testing.T) {
	t.Parallel()
	b := newDoorBed(t, true)
	ends := strings.NewReplacer("OURS", hosts["XA"], "THEIRS", hosts["XB"])
	for _, line := range []string{
		"2026-01-01T00:00:00Z fw1 kernel: ACCEPT IN=eth1 OUT=eth0 SRC=OURS DST=THEIRS PROTO=TCP SPT=50112 DPT=443",
		"1767225600.123 210 OURS TCP_MISS/200 512 POST http://THEIRS/gate.php - HIER_DIRECT/THEIRS text/html",
		"2026-01-01T00:00:00Z %ASA-6-302013: Built outbound TCP connection 7 for outside:THEIRS/443 (THEIRS/443) " +
			"to inside:OURS/50112 (OURS/50112)",
	} {
		door := b.Browser.submit(b.Browser.Get("/report"), "observation", ends.Replace(line)).Lacks("data-proposed")
		b.Browser.press(door, "ends-control").Has(`value="inquiry" data-proposed`)
		door = b.Browser.press(b.Browser.submit(door, "observation", ends.Replace(line)), "ends-caller")
		b.Browser.press(door.Has(`value="alert" data-proposed`), "begin-alert").Lacks(`id="q-ends"`)
	}
}

// Promise: a reply is one choice for each request. None is filled in, each shows only its own
// fields, and the reply is as urgent as the request.
func TestReplyIsAChoice(t *testing.T) {
	t.Parallel()
	b := newDoorBed(t, false)
	h := b.XB.Header(hotline.KindInquiry, hotlinetest.Epoch, hotlinetest.To("XA"))
	h.Precedence, h.Requests = hotline.Flash, []hotline.Request{hotline.RequestStop, hotline.RequestTrace}
	asked := b.XB.By(h, &hotline.Inquiry{Questions: []string{"Yours?"}}, "O1", "R1")
	b.Group.Take(asked)
	details := []string{`name="ground"`, `name="leads-to"`, `name="preserved-until"`, `name="disposition"`}
	form := b.Browser.Get("/write/hotline/reply?about=" + asked.ID.String()).Has(`value="FLASH" checked`).Lacks(details...)
	if regexp.MustCompile(`name="outcome-\w+" value="[\w-]+" checked`).MatchString(form.Text) {
		t.Error("a choice is filled in")
	}
	b.Browser.submit(form, "do", "review", "outcome-stop", "done", "releaser", "XA-R1").Lacks("/sheet/")
	form = b.Browser.submit(form, "outcome-stop", "refused").Has(details[0]).Lacks(details[1:]...)
	sheet := b.Browser.submit(form, "do", "review", "ground", "law-forbids", "outcome-stop", "done", "outcome-trace", "working",
		"releaser", "XA-R1")
	b.Browser.Post(sheet.Link("/sheet/"))
	st, err := hotline.Parse(b.Group.Drafts()[0].Raw)
	b.must(err)
	if h := st.Header; h.Precedence != hotline.Flash || h.Disposition != hotline.Interim ||
		!slices.Equal(h.Outcomes, []hotline.Outcome{{Request: hotline.RequestStop, Result: hotline.ResultDone}}) {
		t.Errorf("the reply is %+v", h)
	}
}

// Promise: the desk shows our names for the states, and signs codes alone.
func TestNamesAreShownAndNotSigned(t *testing.T) {
	t.Parallel()
	b := newBed(t, "L1")
	alert := b.alert()
	b.Group.Take(alert)
	home := b.TempDir()
	b.must(os.WriteFile(filepath.Join(home, "names.toml"), []byte("[names]\nXB = 'Second <State>'"), 0o600))
	c, err := Open(Options{Home: home, Sessions: []*officer.Session{b.session(b.Group, "L1")}, Language: b.Console.Language,
		Lock: time.Hour, Now: b.Now, Warn: b.Console.Warn})
	b.must(err)
	b.Console = c
	b.serve(c)
	b.Browser = b.enter()
	const name = "Second &lt;State&gt; (XB)"
	for _, path := range []string{"/", "/states", casePathOf(alert), "/print/hotline/" + alert.InCase().Key()} {
		b.Until(path, name)
	}
	signed := regexp.MustCompile(`(?s)<textarea.*?</textarea>`).FindString(b.Until("/shift", name).Text)
	if strings.Contains(signed, name) || !strings.Contains(signed, "XB") {
		t.Errorf("the proposed handover is %s", signed)
	}
}

// Promise: the form of each act reads a pasted text as the door has shown it.
func TestCorrectionsOutliveTheDoor(t *testing.T) {
	t.Parallel()
	b := newDoorBed(t, true)
	alert := b.advisingAlert(b.XA, "XB")
	b.Group.Take(alert)
	for _, button := range [][]string{{"begin", hotline.KindAlert.String()}, {"begin", hotline.KindInquiry.String()},
		{"begin", hotline.KindThirdPartyReport.String()}, {"add", alert.ID.String()}} {
		door := b.Browser.submit(b.Browser.Get("/report"), "observation",
			"2020-01-31 12:00:00 SRC="+hosts["XA"]+" DST="+hosts["XB"]+" PROTO=TCP SPT=51877 DPT=502")
		door = b.Browser.submit(door, "rows-zone", "+05:00").Has("2020-01-31 07:00:00")
		b.Browser.submit(door, button...).Has("2020-01-31 07:00:00").Lacks(`id="way"`)
	}
}
