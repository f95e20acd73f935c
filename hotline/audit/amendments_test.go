package audit_test

import (
	"bytes"
	"fmt"
	"html"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/export"
	"example.org/hotline/hotline/audit/render"
	"example.org/hotline/hotline/audit/tally"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ledger"
)

// nextVersion returns a draft of the version after c that comes into force now.
func (w *world) nextVersion(c *hotline.SignedConvention) *hotline.Convention {
	next := c.Convention
	next.Version, next.Previous, next.ValidFrom = c.Version+1, c.Hash, w.now
	next.Parties = slices.Clone(next.Parties)
	return &next
}

// amend has some parties sign a change, and gives the new version to all.
func (w *world) amend(change func(*hotline.Convention), signers ...*peer) {
	w.t.Helper()
	w.pass(second)
	next := w.nextVersion(signers[0].Convention)
	change(next)
	var parties []*hotlinetest.Party
	for _, p := range signers {
		parties = append(parties, p.Party)
	}
	signed := hotlinetest.Amend(signers[0].Convention, next, parties...)
	for _, p := range w.parties {
		p.Convention = signed
		p.do(&ledger.Command{Type: ledger.Document, Document: signed.Raw})
	}
}

func removing(p hotline.Party) func(*hotline.Convention) {
	return func(c *hotline.Convention) {
		c.Parties = slices.DeleteFunc(c.Parties, func(m hotline.Member) bool { return m.Party == p })
	}
}

func acknowledgingFlashIn(term hotline.Time) func(*hotline.Convention) {
	return func(c *hotline.Convention) { c.Terms.Acknowledge[0] = int64(term) }
}

// termChange changes one term, and gives words by which a reader would recognise the new value.
type termChange struct {
	path   string
	change func(*hotline.Convention)
	want   string
}

// newMember is a further member, or a new root key of one.
func newMember(code hotline.Party) *hotlinetest.Party { return hotlinetest.NewParty(code, "later") }

func joining(m hotline.Member) func(*hotline.Convention) {
	m.Root = newMember(m.Party).Root.Public()
	return func(c *hotline.Convention) { c.Parties = append(c.Parties, m) }
}

// changesOfOtherTerms has a row for each field of a convention that is no duration. A later row
// builds on the earlier ones.
func changesOfOtherTerms() []termChange {
	type convention = hotline.Convention
	translating := func(t hotline.Translation) func(*convention) {
		return func(c *convention) { c.Translations = []hotline.Translation{t} }
	}
	newKey := newMember("XB").Root.Public()
	return []termChange{
		{"ValidFrom", func(c *convention) { c.ValidFrom = 4102444800000 }, "only on 2100-01-01"},
		{"Name", func(c *convention) { c.Name = "<b>Another\u200b name" }, "<b>Another⟨U+200B⟩ name"},
		{"Suite", func(c *convention) { c.Suite = hotline.Suite3 }, "suite 3"},
		{"Amend.Den", func(c *convention) { c.Amend.Den = 11 }, "/11"},
		{"Amend.Num", func(c *convention) { c.Amend.Num = 7 }, "7/11"},
		{"Terms.Profile", func(c *convention) { c.Terms.Profile = "ours" }, "“ours”"},
		{"Terms.OneOfficer", func(c *convention) { c.Terms.OneOfficer = false }, "highest precedence: no."},
		{"Terms.Automatic", func(c *convention) { c.Terms.Automatic = false }, "by itself: no."},
		{"Terms.Threshold", func(c *convention) { c.Terms.Threshold = 1 }, "notified: 1."},
		{"Terms.LineAlarm", func(c *convention) { c.Terms.LineAlarm = 13 }, "both sides: 13."},
		{"Questions", func(c *convention) { c.Questions = []string{"Is it grave?"} }, "Is it grave?"},
		{"Always", func(c *convention) { c.Always = []string{"a dam"} }, "a dam"},
		{"Translations.Questions", translating(hotline.Translation{Language: "fr", Questions: []string{"Grave ?"}}), "Grave ?"},
		{"Translations.Always", translating(hotline.Translation{Language: "fr", Always: []string{"barrage"}}), "barrage"},
		{"Translations.Language", translating(hotline.Translation{Language: "oc", Always: []string{"barrage"}}), "6.1.oc"},
		{"Witnesses", func(c *convention) { c.Witnesses = 14 }, "each log: 14."},
		{"Depositary", func(c *convention) { c.Depositary = "XA" }, "without a vote: XA."},
		{"Parties.Reservations", func(c *convention) { c.Parties[1].Reservations = []string{hotline.ReserveLineTest} },
			"its lines are not tested"},
		{"Parties.Root", func(c *convention) { c.Parties[1].Root = newKey }, strings.Fields(newKey.Fingerprint())[0]},
		{"Parties.Party", joining(hotline.Member{Party: "XD"}), "XD is a party with a vote"},
		{"Parties.Observer", joining(hotline.Member{Party: "XE", Observer: true}), "XE is an observer"},
		{"Parties.Secretariat", joining(hotline.Member{Party: "XF", Secretariat: true}), "XF is a secretariat"},
		{"Parties.Technical", joining(hotline.Member{Party: "XG", Technical: true}), "XG is a technical body"},
		{"Parties.Adviser", joining(hotline.Member{Party: "XH", Adviser: true}), "XH is an adviser"},
		{"Parties.Acceded", joining(hotline.Member{Party: "XI", Acceded: true}), "XI has acceded"},
	}
}

// changesOfAllTerms adds a row for each duration, and fails for any other field without a row.
func changesOfAllTerms(t *testing.T) []termChange {
	all := changesOfOtherTerms()
	addDuration := func(path string, field func(*hotline.Convention) reflect.Value) {
		ms := int64(40_001 + 10*len(all))
		all = append(all, termChange{path, func(c *hotline.Convention) { field(c).SetInt(ms) },
			fmt.Sprintf("%.3f s", float64(ms)/1000)})
	}
	var walk func(prefix string, typ reflect.Type, index []int)
	walk = func(prefix string, typ reflect.Type, index []int) {
		for f := range typ.Fields() {
			path, index := prefix+f.Name, slices.Concat(index, f.Index)
			field := func(c *hotline.Convention) reflect.Value { return reflect.ValueOf(c).Elem().FieldByIndex(index) }
			switch {
			case !f.IsExported() || path == "Version" || path == "Previous":
			case slices.ContainsFunc(all, func(x termChange) bool { return x.path == path }):
			case f.Type == reflect.TypeFor[int64]():
				addDuration(path, field)
			case f.Type == reflect.TypeFor[hotline.Durations]():
				for i := range f.Type.Len() {
					addDuration(fmt.Sprint(path, i), func(c *hotline.Convention) reflect.Value { return field(c).Index(i) })
				}
			case f.Type.Kind() == reflect.Struct:
				walk(path+".", f.Type, index)
			case f.Type.Kind() == reflect.Slice && f.Type.Elem().Kind() == reflect.Struct:
				walk(path+".", f.Type.Elem(), index)
			default:
				t.Errorf("no row of changesOfOtherTerms changes %s", path)
			}
		}
	}
	walk("", reflect.TypeFor[hotline.Convention](), nil)
	return all
}

// Promise: whichever term an amendment changes, the report gives the new value under that
// amendment, as text and as a page.
func TestReportShowsEveryChangedTerm(t *testing.T) {
	t.Parallel()
	var holders []*hotlinetest.Party
	w := newWorldUnder(t, func(all []*hotlinetest.Party) *hotline.SignedConvention {
		c := hotlinetest.Draft(terms(), all...)
		c.Suite, holders = hotline.Suite2, all
		return hotlinetest.Amend(nil, c, all...)
	}, "XA", "XB", "XC")
	for _, code := range []hotline.Party{"XB", "XD", "XE", "XF", "XG", "XH", "XI"} {
		holders = append(holders, newMember(code))
	}
	a, changes := w.at("XA"), changesOfAllTerms(t)
	last := a.Convention
	for _, x := range changes {
		next := w.nextVersion(last)
		next.ValidFrom = last.ValidFrom
		x.change(next)
		deciders, _ := last.Deciders(next)
		signers := slices.DeleteFunc(slices.Clone(holders), func(p *hotlinetest.Party) bool {
			m, old := next.Member(p.Code), last.Member(p.Code)
			isDemanded := m != nil && m.Root == p.Root.Public() && last.Demands(*m)
			return !isDemanded && !(slices.Contains(deciders, p.Code) && old.Root == p.Root.Public())
		})
		last = hotlinetest.Amend(last, next, signers...)
		a.do(&ledger.Command{Type: ledger.Document, Document: last.Raw})
	}
	r := audited(t, a.export())
	for name, report := range map[string]string{"text": conclusionOf(t, r), "page": html.UnescapeString(pageOf(t, r))} {
		report, _, _ = strings.Cut(report, `id="warnings"`)
		parts := strings.Split(report, "of the convention was signed by")[1:]
		if len(parts) != len(changes) {
			t.Fatalf("the %s has %d amendments, want %d", name, len(parts), len(changes))
		}
		for i, x := range changes {
			if !strings.Contains(parts[i], x.want) {
				t.Errorf("the %s lacks %q for a change of %s:\n%s", name, x.want, x.path, parts[i])
			}
		}
	}
	if got := conductIn(t, r, audit.Selection{}).Amendments; slices.ContainsFunc(got, func(a tally.Amendment) bool { return a.Outvoted != nil }) {
		t.Errorf("an accession, or a member without a vote, counts as outvoting: %+v", got)
	}
}

// shortenedIn returns what the findings about a party say of shortened deadlines.
func shortenedIn(c *tally.Conduct, p hotline.Party) (list []tally.ShortenedCount) {
	for _, x := range c.Parties {
		for _, f := range x.Findings {
			if x.Party == p {
				list = append(list, f.Shortened...)
			}
		}
	}
	return list
}

// Promise: a missed deadline says so if an amendment had shortened it, and whether its party signed
// that. A later amendment that gives a second back hides nothing. A dossier's rows stay as they
// are.
func TestMissedDeadlineNamesItsAmendment(t *testing.T) {
	t.Parallel()
	w, a, b, c := newTrio(t, terms())
	before := a.say(a.requestToStop("XC"))
	w.amend(acknowledgingFlashIn(2*second), a, b)
	c.acknowledgeLate(before, 7*second) // it began under the old term
	w.amend(acknowledgingFlashIn(3*second), a, b, c)
	var q *hotline.Statement
	for _, p := range []*peer{b, c} {
		q = a.say(a.requestToStop(p.Code))
		w.pass(5 * second)
		p.tickAndTell()
		p.acknowledge(q)
	}
	dirs := w.exports()
	r := audited(t, dirs...)
	conduct := conductIn(t, r, audit.Selection{})
	for p, signed := range map[hotline.Party]bool{"XB": true, "XC": false} {
		want := []tally.ShortenedCount{{Shortening: audit.Shortening{Version: 2, Before: 10 * minute, Term: 3 * second, Signed: signed}, Count: 1}}
		if got := shortenedIn(conduct, p); !slices.Equal(got, want) {
			t.Errorf("%s has %+v, want %+v", p, got, want)
		}
	}
	if got := fmt.Sprint(conduct.Amendments[0].Unsigned, conduct.Amendments[1].Unsigned); got != "[XC] []" || r.ExitCode() != audit.ExitTerms {
		t.Errorf("not signed by %s; exit code %d", got, r.ExitCode())
	}
	says := "(before: 10 min; after: 3 s). XC did not sign that version."
	var verdicts bytes.Buffer
	if err := render.WriteVerdicts(r, &verdicts, render.TextOptions{}, nil); err != nil {
		t.Fatal(err)
	}
	dossier, _ := dossierOf(t, *q.InCase(), dirs)
	for _, text := range []string{conclusionOf(t, r), pageOf(t, r), verdicts.String(), string(mustRead(t, dossier, "REPORT.en.html"))} {
		wantText(t, text, says)
	}
	if rows := mustRead(t, dossier, export.FileVerdicts); bytes.Contains(rows, []byte("shortened")) {
		t.Errorf("an earlier release would refuse these rows: %s", rows)
	}
}

// Promise: a version that reached a log only after its date is not blamed for the deadlines that
// began before.
func TestBackdatedAmendmentShortensNothingEarlier(t *testing.T) {
	t.Parallel()
	w, a, b, c := newTrio(t, terms())
	began := w.now
	w.pass(minute)
	c.acknowledgeLate(a.say(a.requestToStop("XC")), 7*second)
	w.amend(func(c *hotline.Convention) {
		acknowledgingFlashIn(2 * second)(c)
		c.ValidFrom = began
	}, a, b)
	if got := shortenedIn(conductIn(t, audited(t, w.exports()...), audit.Selection{}), "XC"); got != nil {
		t.Errorf("got %+v", got)
	}
}

// Promise: a party that has left is marked, and no duty between it and another is "not yet due".
func TestExpelledPartyIsMarked(t *testing.T) {
	t.Parallel()
	w, a, b, c := newTrio(t, terms())
	c.askToStop("XA")
	a.askToStop("XC")
	a.askToStop("XB")
	w.pass(minute)
	beforeLeaving := w.now
	w.amend(removing("XC"), a, b)
	r := audited(t, w.exports()...)
	got := map[hotline.Party]string{}
	for _, p := range conductIn(t, r, audit.Selection{}).Parties {
		f := p.Findings[slices.IndexFunc(p.Findings, func(f tally.Finding) bool { return f.Code == "no-outcome" })]
		got[p.Party] = fmt.Sprint(p.LeftIn, f.NotYetDue, f.AfterLeaving)
	}
	if want := (map[hotline.Party]string{"XA": "0 0 1", "XB": "0 1 0", "XC": "2 0 1"}); !maps.Equal(got, want) {
		t.Errorf("left in, not yet due, and after leaving are %v, want %v", got, want)
	}
	for v, err := range r.Verdicts() {
		if err != nil || v.Class == hotline.DutyReply && (v.Outcome == audit.Lifted) != (v.Peer == "XC") {
			t.Errorf("the reply of %s to %s is %s; %v", v.Party, v.Peer, v.Outcome, err)
		}
	}
	left := codebook.Open(codebook.English).Text("audit.left", "party", "XC", "version", "2")
	wantText(t, conclusionOf(t, r), "XC°", left, "Article 2.XC is removed")
	wantText(t, pageOf(t, r), "XC</bdi>°", left)
	if p := conductIn(t, r, audit.Selection{Until: beforeLeaving}).Parties[2]; p.LeftIn != 0 {
		t.Errorf("an earlier period has %+v", p)
	}
}

// Promise: the page and --terms give in full the versions that applied in the period, and no
// others.
func TestTermsThatApplied(t *testing.T) {
	t.Parallel()
	w, a, b, _ := newTrio(t, terms())
	w.amend(acknowledgingFlashIn(2*second), a, b)
	amended := w.now
	w.pass(minute)
	a.askToStop("XB")
	whole := audited(t, a.export())
	for s, want := range map[audit.Selection][2]bool{{}: {true, true}, {Until: amended}: {true, false}, {From: amended}: {false, true}} {
		r, err := whole.Selected(s)
		if err != nil {
			t.Fatal(err)
		}
		var text bytes.Buffer
		if err := render.WriteTerms(r, &text, codebook.English); err != nil {
			t.Fatal(err)
		}
		_, folded, _ := strings.Cut(pageOf(t, r), `<details id="terms">`)
		folded, _, _ = strings.Cut(folded, "</details>")
		for _, terms := range []string{text.String(), folded} {
			got := [2]bool{strings.Contains(terms, "accepts it: FLASH 10 min"), strings.Contains(terms, "accepts it: FLASH 2 s")}
			if got != want {
				t.Errorf("%+v shows the two versions: %v, want %v", s, got, want)
			}
		}
	}
}

// openingOf returns what a report says before its list of attacks.
func openingOf(t *testing.T, r *audit.Report) string {
	t.Helper()
	opening, _, _ := strings.Cut(conclusionOf(t, r), codebook.Open(codebook.English).Text("audit.attacks"))
	return opening
}

// Promise: a reply that was overdue stays "not done" when its asker leaves. So no party gets rid of
// its silence by expelling the victim.
func TestOverdueReplyStaysUndoneWhenTheAskerLeaves(t *testing.T) {
	t.Parallel()
	w, a, b, c := newTrio(t, terms())
	q := c.say(c.requestToStop("XA"))
	a.acknowledge(q)
	term := hotline.Time(a.Convention.Terms.Reply.At(q.Header.Precedence))
	w.pass(term + second)
	a.tick()
	w.amend(removing("XC"), a, b)
	w.pass(3 * term) // the ledger drops the duty at its next rung
	a.tick()
	a.askToStop("XB") // a replay sees that only with a later entry
	r := audited(t, w.exports()...)
	isLifted := false
	for v, err := range r.Verdicts() {
		isLifted = isLifted || err == nil && v.Class == hotline.DutyReply && v.Overdue && v.Outcome == audit.Lifted
	}
	isUndone := func(f tally.Finding) bool { return f.Code == "not-done" && f.Duty == hotline.DutyReply.String() }
	if got := conductIn(t, r, audit.Selection{}).Parties[0].Findings; !isLifted || !slices.ContainsFunc(got, isUndone) {
		t.Errorf("lifted: %v; XA has %+v", isLifted, got)
	}
}

// Promise: the opening says what an amendment has spared a party that does not answer, and does not
// tell of a future amendment as if it were in force.
func TestOpeningSaysWhatAnAmendmentSpared(t *testing.T) {
	t.Parallel()
	en := codebook.Open(codebook.English)
	for name, x := range map[string]struct {
		change     func(*hotline.Convention)
		want, lack string
	}{
		"the victim is expelled": {change: removing("XC"),
			want: en.Text("audit.stops-asker-left", "party", "XA", "others", "XC"), lack: "only on"},
		"the deadline is abolished": {change: func(c *hotline.Convention) { c.Terms.Reply[0] = 0 },
			want: "after: " + en.Text("convention.none") + ")", lack: "only on"},
		"the victim will be expelled": {change: func(c *hotline.Convention) {
			removing("XC")(c)
			c.ValidFrom = 4102444800000
		}, want: en.Text("audit.amendment-later", "day", "2100-01-01"), lack: "XC°"},
	} {
		t.Run(name, func(t *testing.T) {
			w, a, b, c := newTrio(t, terms())
			c.askToStop("XA")
			w.amend(x.change, a, b)
			if got := openingOf(t, audited(t, w.exports()...)); !strings.Contains(got, x.want) || strings.Contains(got, x.lack) {
				t.Errorf("want %q, and not %q, in:\n%s", x.want, x.lack, got)
			}
		})
	}
}

// Promise: a party that escapes its deadline by outvoting the victim is red on the first screen. A
// party whose victim chose to leave is not, nor is one that had no part in the amendment.
func TestExpellingTheVictimIsRed(t *testing.T) {
	t.Parallel()
	for name, x := range map[string]struct {
		signers []int
		isRed   bool
	}{"expels it": {[]int{0, 1}, true}, "it leaves": {[]int{0, 2}, false}, "others decide": {[]int{1, 2}, false}} {
		t.Run(name, func(t *testing.T) {
			w, a, b, c := newTrio(t, terms())
			c.askToStop("XA")
			all := []*peer{a, b, c}
			w.amend(removing("XC"), all[x.signers[0]], all[x.signers[1]])
			_, bars, _ := strings.Cut(pageOf(t, audited(t, w.exports()...)), `<section id="bars">`)
			bars, _, _ = strings.Cut(bars, "</section>")
			if strings.Contains(bars, `<li class="grave">`) != x.isRed {
				t.Errorf("the bars are:\n%s", bars)
			}
		})
	}
}

// Promise: a bar does not say "no word from the victim" if the victim has sent a sealed message.
func TestBarTellsOfASealedWord(t *testing.T) {
	t.Parallel()
	w, _, _, c := newTrio(t, terms())
	q := c.say(c.requestToStop("XA"))
	noWord := "1 " + codebook.Open(codebook.English).Text("audit.stops-no-word")
	wantText(t, openingOf(t, audited(t, w.exports()...)), noWord)
	w.pass(second)
	c.tell(c.about(hotline.KindInformation, q, "XA"), &hotline.Information{Text: "It continues."}, "O1")
	if got := openingOf(t, audited(t, w.exports()...)); strings.Contains(got, noWord) {
		t.Errorf("the report begins:\n%s", got)
	}
}
