package console

import (
	"bytes"
	"cmp"
	"encoding/json"
	"maps"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/party/config"
	"example.org/hotline/testnet/far"
	"example.org/hotline/testnet/long"
	"example.org/hotline/testnet/network"
)

// memberRow makes XC a member beside the states XA and XB, and gives it business with XA.
type memberRow struct {
	name    string
	member  hotline.Member // has the type
	arrange func(*meeting)
	// sends holds kinds that XC must be offered, so that a desk which offers nothing fails.
	sends []hotline.Kind
}

var memberRows = []memberRow{
	{"party", hotline.Member{}, (*meeting).quarrel, []hotline.Kind{hotline.KindAlert, hotline.KindReply, hotline.KindPicture}},
	{"secretariat", hotline.Member{Secretariat: true}, func(m *meeting) {
		m.status = hotline.Exercise
		m.quarrel()
	}, []hotline.Kind{hotline.KindAlert, hotline.KindText, hotline.KindAdvanceNotice}},
	{"uninvited team", hotline.Member{Technical: true}, func(m *meeting) {
		for _, path := range []string{"/write", "/report", "/warn", "/state/hotline/XA"} {
			if m.desks["XC-O1"].open(path, nil).first("data-restriction="+string(hotline.CodeNoPart)).Node == nil {
				m.Errorf("%s does not tell the team that it needs an invitation", path)
			}
		}
	}, nil},
	{"invited team", hotline.Member{Technical: true}, func(m *meeting) {
		invitation := m.say("XA-O1", hotline.KindInformation, nil, "to=XC", "text=Tell us what you see.")
		m.say("XC-O1", hotline.KindThirdPartyReport, nil, "to=XA", "case="+invitation.ID.String(), "concerned=XB",
			"precedence=FLASH", "state=ongoing", "text=Seen.", "observation=203.0.113.9 -> 198.51.100.7")
	}, []hotline.Kind{hotline.KindInformation, hotline.KindThirdPartyReport, hotline.KindEvidence}},
	{"adviser", hotline.Member{Adviser: true}, func(m *meeting) {
		request := m.say("XA-O1", hotline.KindInquiry, nil, "to=XB", "question=Why?")
		admission := m.say("XA-O1", hotline.KindAdmission, request, "adviser=XC", "text=Advise us.")
		m.acknowledge()
		if page := m.desks["XC-A1"].refreshed().open(casePathOf(admission), nil); page.first("id=move").Node == nil {
			m.Error("the adviser's case does not say that it is our turn")
		}
		m.say("XC-A1", hotline.KindFinding, admission, "confidence=high", "text=An accident.")
	}, []hotline.Kind{hotline.KindFinding, hotline.KindEvidence}},
	{"observer", hotline.Member{}, func(m *meeting) {
		m.quarrel()
		m.amend(func(c *hotline.Convention) { c.Parties[2].Observer = true })
	}, nil},
	{"party that has left", hotline.Member{}, func(m *meeting) {
		m.quarrel()
		m.amend(func(c *hotline.Convention) { c.Parties = c.Parties[:2] })
	}, nil},
	{"party that has lost its log", hotline.Member{}, func(m *meeting) {
		m.quarrel()
		m.acknowledge()
		status := m.desks["XC-L1"].refreshed().session().CurrentStatus().Status
		m.network.LoseLog(m.T, m.network.Party("XC"), hotline.ClosedLog{Size: status.Size, Root: status.Root})
	}, []hotline.Kind{hotline.KindAlert, hotline.KindText}},
}

// Promise: the ledgers accept each act that a desk offers to a member, or towards it, and whoever
// is paged finds the cause on their list. The acts come from the pages, so a new one is tried too.
func TestEveryMemberIsOfferedWhatLedgersAccept(t *testing.T) {
	for kind := range hotline.AdviserBody + 1 {
		// The observer's row begins with a party, since it needs operators. A party that acceded
		// exchanges what a party does, and no first version can have one.
		if kind != hotline.ObserverMember && kind != hotline.AccededParty &&
			!slices.ContainsFunc(memberRows, func(x memberRow) bool { return x.member.Type() == kind }) {
			t.Errorf("memberRows has no row for %s", kind)
		}
	}
	long.Test(t, "follows every offer for each kind of member")
	t.Parallel()
	for _, row := range memberRows {
		t.Run(row.name, func(t *testing.T) {
			t.Parallel()
			row.meet(t, func(m *meeting) {
				row.arrange(m)
				m.checkPages()
				before := m.refusals()
				closing := m.followOffers()
				for _, text := range m.refusals() {
					if !slices.Contains(before, text) {
						t.Error(text)
					}
				}
				for _, o := range closing {
					m.follow(o, "")
				}
				for _, kind := range row.sends {
					if !m.hasSentSince(kind) {
						t.Errorf("XC was offered no way to send %s", kind)
					}
				}
				m.checkPages()
			})
		})
	}
}

// Promise: nobody is told to ask a state that has left, and no other state is proposed in its
// place. The reporter can still be told of the end.
func TestReportedOriginHasLeft(t *testing.T) {
	t.Parallel()
	memberRow{}.meet(t, func(m *meeting) {
		report := m.say("XC-O1", hotline.KindThirdPartyReport, nil, "to=XA", "concerned=XB", "precedence=FLASH",
			"state=ongoing", "text=Seen.", "observation=203.0.113.9 -> 198.51.100.7")
		m.acknowledge()
		b, form := m.desks["XA-O1"], "/write/hotline/inquiry?about="+report.ID.String()
		offers := func() (asks, ends int) {
			for _, path := range []string{"/", casePathOf(report)} {
				page := b.refreshed().open(path, nil)
				asks += min(1, len(page.all("a", "class=button", "href="+form)))
				ends += min(1, len(page.all("value=ended")))
			}
			return asks, ends
		}
		if asks, ends := offers(); asks != 2 || ends != 2 {
			m.Fatalf("while XB takes part, %d pages offer to ask it, and %d to end the attack", asks, ends)
		}
		m.amend(func(c *hotline.Convention) { c.Parties = slices.Delete(slices.Clone(c.Parties), 1, 2) })
		m.network.Skip(m.T, 25*time.Hour)
		m.openDesks()
		b = m.desks["XA-O1"]
		if asks, ends := offers(); asks != 0 || ends != 2 {
			m.Errorf("%d pages offer to ask XB, and %d to end the attack", asks, ends)
		}
		if b.open(casePathOf(report), nil).first("id=move").Node != nil {
			m.Error("it is still our turn")
		}
		for _, path := range []string{form, "/write/hotline/inquiry", "/warn/hotline"} {
			if to := cmp.Or(b.open(path, nil).reviewButton().form().answers()["to"]...); to != "" {
				m.Errorf("%s proposes %s", path, to)
			}
		}
	})
}

// meeting is the network of a row, with the desks of XA and XC.
type meeting struct {
	*testing.T
	network *far.Network
	desks   map[string]*farBrowser // by officer
	status  hotline.Status         // of what is arranged
	pages   string                 // the file into which all nodes page
	began   hotline.Time           // when the first offer was followed
}

func (row memberRow) meet(t *testing.T, then func(*meeting)) {
	pages := filepath.Join(t.TempDir(), "pages")
	o := network.Options{Parties: 3, Nodes: 1,
		Members: func(list []hotline.Member) {
			row.member.Party, row.member.Root = list[2].Party, list[2].Root
			list[2] = row.member
		},
		Tune: func(c *config.Config) {
			c.Pages = []config.Page{{Name: "file", Kind: "command", Argv: []string{"/bin/sh", "-c", `cat >> "$0"`, pages}}}
		}}
	far.TestNear(t, o, func(t *testing.T, w *far.Network) {
		m := &meeting{T: t, network: w, desks: map[string]*farBrowser{}, status: hotline.Actual, pages: pages}
		m.openDesks()
		then(m)
	})
}

func (m *meeting) openDesks() {
	for _, b := range m.desks {
		b.session().Close()
	}
	for _, party := range []int{0, 2} {
		for _, post := range []string{"O1", "R1", "L1", "L2", "A1"} {
			b := openIdleConsole(m.T, m.network, party, post)
			b.refusable = true
			m.desks[b.session().Self.Name] = b
		}
	}
}

func (m *meeting) must(err error) { m.Helper(); m.desks["XA-O1"].must(err) }

// say sends a statement, with its releaser if it needs one.
func (m *meeting) say(by string, k hotline.Kind, about *hotline.Statement, answers ...string) *hotline.Statement {
	m.Helper()
	answers = append(answers, "status="+m.status.String())
	if len(k.Rules().Authors) == 1 {
		return m.desks[by].send(k, about, answers...)
	}
	st := m.desks[by].send(k, about, append(answers, "releaser="+by[:2]+"-R1")...)
	m.release(by[:2])
	return st
}

// quarrel has XA and XC warn each other, ask each other to stop, and put a question to a vote.
func (m *meeting) quarrel() {
	for _, pair := range [][2]string{{"XA", "XC"}, {"XC", "XA"}} {
		operator, to := pair[0]+"-O1", pair[1]
		seen := m.say(operator, hotline.KindDetection, nil, "text=Seen.", "precedence=FLASH")
		judged := m.say(operator, hotline.KindAssessment, seen, "verdict=notifiable", "notify="+to, "answer=yes",
			"answer=yes", "answer=yes", "answer=yes", "nature=attack", "category=other", "relation=origin", "state=ongoing")
		m.say(operator, hotline.KindAlert, judged, "text=A worm.", "indicator=worm.example")
		m.say(operator, hotline.KindInquiry, nil, "to="+to, "precedence=FLASH", "request=stop", "question=Stop it.",
			"observation=192.0.2.9 -> 203.0.113.7")
		m.say(pair[0]+"-A1", hotline.KindQuestion, nil, "to="+to, "matter=other", "text=Agreed?", "option=yes",
			"option=no", "share=1/2", "closes="+nextMonth)
	}
}

func (m *meeting) amend(edit func(*hotline.Convention)) {
	c, err := far.SignAmendment(m.network.Network, edit)
	m.must(err)
	_, err = m.desks["XC-A1"].session().Client.Do(m.Context(), &desk.Request{Publish: &desk.PublishRequest{Document: c.Raw}})
	m.must(err)
	rest()
}

// pressAll signs what each link on Now with a prefix leads to.
func (m *meeting) pressAll(name, prefix string) {
	b := m.desks[name]
	for _, link := range b.refreshed().open("/", nil).all("a", "href="+prefix) {
		if sign := b.press(link, nil).signButton(); sign.Node != nil {
			m.wantNoRefusal(name+" "+link.attr("href"), b.press(sign, nil))
		}
	}
}

func (m *meeting) release(party string) {
	drafts, err := m.desks[party+"-R1"].session().Reader().Drafts(m.Context())
	if m.must(err); len(drafts) > 0 {
		m.pressAll(party+"-R1", "/release/")
	}
	time.Sleep(100 * time.Millisecond)
}

func (m *meeting) acknowledge() {
	for _, name := range []string{"XA-L1", "XC-L1"} {
		m.pressAll(name, "/review/")
		m.pressAll(name, "/acknowledge/")
	}
}

func (m *meeting) wantNoRefusal(act string, page element) {
	m.Helper()
	if refusal := cmp.Or(page.first("class=trouble"), page.first("p", "class=error")); refusal.Node != nil {
		m.Errorf("%s: %s", act, strings.Join(strings.Fields(refusal.text()), " "))
	}
}

func (m *meeting) logOf(party string) []desk.InboxItem {
	v, err := m.desks[party+"-L1"].session().Connection().List(m.Context(), &query.Filter{}, 10_000, 0)
	m.must(err)
	return v.Items
}

// refusals describes the statements that the ledger of their addressee has rejected.
func (m *meeting) refusals() (list []string) {
	rest()
	for _, party := range []string{"XA", "XC"} {
		for _, it := range m.logOf(party) {
			if it.Code != "" && it.Kind.Rules().Class == hotline.ByOfficers {
				list = append(list, party+" rejects "+it.Kind.String()+" "+it.ID.Short()+": "+string(it.Code))
			}
		}
	}
	return list
}

func (m *meeting) hasSentSince(kind hotline.Kind) bool {
	return slices.ContainsFunc(m.logOf("XA"), func(it desk.InboxItem) bool {
		return it.From == "XC" && it.Kind == kind && it.Time >= m.began
	})
}

// checkPages lets the deadlines of a day pass, and looks for each page on the lists of its targets.
func (m *meeting) checkPages() {
	m.must(os.WriteFile(m.pages, nil, 0o600))
	m.network.Skip(m.T, 25*time.Hour)
	m.openDesks() // the old ones have locked themselves
	text, err := os.ReadFile(m.pages)
	m.must(err)
	lists := map[string][]board.Item{}
	for name, b := range m.desks {
		status := b.refreshed().session().CurrentStatus()
		l := status.OpenItems(m.network.Now())
		lists[name] = slices.Concat(l.Items, l.InRows)
	}
	count := 0
	for d := json.NewDecoder(bytes.NewReader(text)); d.More(); count++ {
		var p struct {
			Event, Summary, Status, Case, Peer string
			Targets                            []string
		}
		m.must(d.Decode(&p))
		isCause := func(it board.Item) bool {
			switch {
			case it.Case != nil && p.Case != "" && strings.HasPrefix(it.Case.Key(), p.Case):
				return true
			case it.Task != nil: // a row may stand for all duties towards one party
				return string(it.Task.Peer) == p.Peer && (p.Case == "" || it.Task.Count > 1)
			}
			return p.Case == "" && it.Notice != nil
		}
		for _, name := range p.Targets {
			if list, hasDesk := lists[name]; hasDesk && p.Event != "over" && !slices.ContainsFunc(list, isCause) {
				m.Errorf("%s is paged, and has no row for it: %+v", name, p)
			}
		}
	}
	m.Logf("%d pages", count)
}

// offer is a control that leads to a signature.
type offer struct {
	officer, page, control string
}

// controlName returns a name for an offer that stays the same when its page is read again, or "".
func controlName(e element) string {
	href := e.attr("href")
	switch {
	case e.Data == "a":
		isAct := strings.Contains(href, "write=") && !strings.Contains(href, "write=text") ||
			hasAnyPrefix(href, "/write/", "/warn", "/acknowledge/", "/review/", "/release/")
		return map[bool]string{true: href}[isAct]
	case e.Data != "button" || e.attr("type") == "button" || e.has("form"):
		return ""
	}
	form := e.form()
	if action := form.attr("action"); hasAnyPrefix(action, "/talk/", "/traffic/", "/test/", "/picture/", "/telephoned/") ||
		e.attr("name") == "begin" {
		return action + " " + e.attr("value") + " " + form.answers().Get("to")
	}
	return ""
}

func hasAnyPrefix(s string, prefixes ...string) bool {
	return slices.ContainsFunc(prefixes, func(p string) bool { return strings.HasPrefix(s, p) })
}

// findOffers reads each page of a desk that the navigation leads to.
func (m *meeting) findOffers(name string) (list []offer) {
	b := m.desks[name].refreshed()
	paths := []string{"/", "/write", "/states", "/cases", "/system", "/picture", "/report"}
	seen := map[string]bool{}
	for n := 0; n < len(paths); n++ {
		for _, e := range b.open(paths[n], nil).all() {
			path, _, _ := strings.Cut(e.attr("href"), "#")
			control := controlName(e)
			isList := strings.HasPrefix(control, "/write/") && !strings.Contains(control, "?") && formOfPath(control).About != ""
			switch key := control + map[bool]string{true: paths[n]}[e.Data == "button"]; {
			case strings.HasSuffix(path, "XB") || strings.Contains(control, " XB"): // it is a state
			case control == "/write/hotline/handover": // it stays within a party, and each has only one operator
			case isList || control == "" && hasAnyPrefix(path, "/case/", "/statement/", "/state/") && !strings.Contains(path, "?"):
				if !slices.Contains(paths, path) {
					paths = append(paths, path)
				}
			case control != "" && !seen[key]:
				seen[key] = true
				list = append(list, offer{name, paths[n], control})
			}
		}
	}
	return list
}

func formOfPath(path string) *form.Form {
	kind, _ := hotline.KindByName(filepath.Base(path))
	return form.Of(kind)
}

// followOffers follows all that the desks offer now. An offer that an earlier act has ended is left
// out, so retractions come last. It leaves to the caller what ends a duty or a row of our own
// towards a party that has lost the case: our ledger wants that, although the other rejects it.
func (m *meeting) followOffers() (closing []offer) {
	m.began = hotline.Time(m.network.Now().UnixMilli())
	var first, last []offer
	for _, name := range []string{"XC-O1", "XA-O1", "XC-A1", "XA-A1", "XC-L1", "XA-L1"} {
		for _, o := range m.findOffers(name) {
			switch has := func(word string) bool { return strings.Contains(o.control, word) }; {
			case m.network.Documents.Directory("XC").Generation > 1 && (has("/reply") || has(" ended ")):
				closing = append(closing, o)
			case has("retract"):
				last = append(last, o)
			default:
				first = append(first, o)
			}
		}
	}
	for _, o := range append(first, last...) {
		for _, status := range []string{"", hotline.Exercise.String()} {
			if !m.follow(o, status) {
				break
			}
		}
	}
	m.Logf("%d offers", len(first)+len(last)+len(closing))
	return closing
}

// follow presses a control, fills in its form and signs. It reports whether the form has offered XC
// with no other status than the one that it proposed.
func (m *meeting) follow(o offer, status string) (triesAnother bool) {
	b, act := m.desks[o.officer], o.officer+" on "+o.page+": "+o.control
	if o.page == "/" {
		b.refreshed()
	}
	other := map[string]string{"XA": "XC", "XC": "XA"}[o.officer[:2]]
	controls := b.open(o.page, nil).all()
	n := slices.IndexFunc(controls, func(e element) bool { return controlName(e) == o.control })
	if form, _, isAbout := strings.Cut(o.control, "about="); n < 0 && isAbout && strings.HasPrefix(o.page, "/case/") {
		// A case offers its forms about its newest statement.
		n = slices.IndexFunc(controls, func(e element) bool { return strings.HasPrefix(controlName(e), form) })
	}
	if n < 0 {
		return false
	}
	var typed url.Values
	if controls[n].attr("id") == "send" {
		typed = url.Values{"text": {"Greetings."}, "to": {cmp.Or(controls[n].form().answers().Get("to"), other)}}
	}
	page := b.press(controls[n], typed)
	for range 3 { // an answer may bring further questions
		review := page.reviewButton()
		if review.Node == nil || page.first("button", "name=sign", "id=sign").attrOrEmpty("value") != "" && typed != nil {
			break
		}
		if status != "" {
			page = b.press(review, url.Values{"status": {status}, "do": {"keep"}})
			review, status = page.reviewButton(), ""
		}
		form := review.form()
		if typed = answersFor(form, other); isForOthers(o, form, typed, other) {
			b.press(review, url.Values{"do": {"clear"}})
			return form.answers().Get("status") == hotline.Actual.String()
		}
		if typed.Has("text") { // or the desk would take it for an earlier act
			typed.Set("text", "Words at "+time.Now().Format(time.StampMilli))
		}
		page = b.press(review, typed)
	}
	if sign := cmp.Or(page.signButton(), page.first("button", "name=sign")); sign.Node != nil {
		page = b.press(sign, nil)
		if again := page.signButton(); again.Node != nil { // a caution against a repeated act
			page = b.press(again, nil)
		}
	} else if review := page.reviewButton(); review.Node != nil {
		m.Errorf("%s: the form leads to no review with %v", act, review.form().answers())
		defer b.press(review, url.Values{"do": {"clear"}})
	} else if !hasAnyPrefix(o.control, "/talk/", "/test/", "/telephoned/") { // these need no review
		m.Errorf("%s leads to nothing that can be signed: %s", act, page.first("h1").text())
	}
	m.wantNoRefusal(act, page)
	m.release(o.officer[:2])
	return false
}

func (e element) attrOrEmpty(name string) string {
	if e.Node == nil {
		return ""
	}
	return e.attr(name)
}

// isForOthers reports whether a form that is about no statement, or an assessment, does not offer
// the other party.
func isForOthers(o offer, form element, typed url.Values, other string) bool {
	if form.first("name=notify").Node != nil {
		return typed.Get("notify") != other
	}
	return other == "XC" && !strings.Contains(o.control, "about=") && !strings.Contains(o.control, "to=XC") &&
		typed.Get("to") != other && form.answers().Get("to") != other
}

// nextMonth is by the virtual clock.
const nextMonth = "2000-02-01T00:00:00Z"

// typedAnswers holds what an officer types into the empty fields that have no choices.
var typedAnswers = url.Values{"text": {"Some words."}, "question": {"Why?"}, "option": {"yes\nno"},
	"begins": {"2000-01-31T00:00:00Z"}, "until": {nextMonth}, "closes": {nextMonth}, "concerned": {"XB"}, "subject": {"A worm."},
	"share": {"1/2"}}

// answersFor answers the open questions of a form. It chooses the other party wherever it can.
func answersFor(form element, other string) url.Values {
	typed, proposed := url.Values{}, form.answers()
	choices := map[string][]string{}
	for _, e := range form.all("name=") {
		name := e.attr("name")
		switch kind := e.attr("type"); {
		case e.Data == "select":
			for _, option := range e.all("option") {
				choices[name] = append(choices[name], option.attr("value"))
			}
		case kind == "radio" || kind == "checkbox":
			choices[name] = append(choices[name], e.attr("value"))
		case kind != "hidden" && typedAnswers.Has(name) && proposed.Get(name) == "":
			typed[name] = typedAnswers[name]
		}
	}
	folded := form.first("details", "id=more").answers()
	for _, name := range slices.Sorted(maps.Keys(choices)) {
		switch {
		case (name == "to" || name == "notify") && slices.Contains(choices[name], other):
			typed.Set(name, other)
		case cmp.Or(proposed[name]...) == "" && !folded.Has(name) && name != "always":
			typed.Set(name, cmp.Or(choices[name]...))
		}
	}
	return typed
}
