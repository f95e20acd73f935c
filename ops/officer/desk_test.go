package officer

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/guide"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/officer/review"
	"example.org/hotline/ops/officer/words"
)

// deskLog is a shortLog that answers in pages, as a node does, with an operator of XA at its desk.
type deskLog struct {
	shortLog
	*Session
	xa, xb *hotlinetest.Party
	peers  []desk.PeerView // if set, the status holds only these
}

var english = codebook.Open(codebook.English)

func newDeskLog(t *testing.T) *deskLog {
	t.Helper()
	l := new(deskLog)
	l.Session, l.xb, _ = l.session(t)
	l.xa = l.of
	l.Client.Close()
	l.Client = desk.Local(desk.Officer{Name: "XA-O1", Roles: hotline.Roles}, l)
	l.Key, l.Settings.Officer = l.xa.Officer("O1"), "XA-O1"
	if err := l.Identify(); err != nil {
		t.Fatal(err)
	}
	return l
}

func (l *deskLog) Handle(ctx context.Context, o desk.Officer, r *desk.Request, send func(*desk.Reply) error) error {
	if r.Status != nil && l.peers != nil {
		return send(&desk.Reply{Status: &desk.StatusView{Party: "XA", Peers: l.peers}})
	}
	if r.Inbox == nil {
		return l.shortLog.Handle(ctx, o, r, send)
	}
	v := new(desk.InboxView)
	for _, x := range slices.Backward(l.list) {
		if r.Inbox.Before != 0 && x.Item.Index >= r.Inbox.Before {
			continue
		}
		if v.More = uint64(len(v.Items)) == r.Inbox.Limit; v.More {
			break
		}
		v.Items = append(v.Items, x.Item)
	}
	return send(&desk.Reply{Inbox: v})
}

// add logs a statement at its time of issue.
func (l *deskLog) add(st *hotline.Statement) *hotline.Statement {
	l.take(st.Header.Issued, "", st)
	v := l.list[len(l.list)-1]
	v.Item.Verdict = st.Header.Verdict
	if in := st.InCase(); in != nil {
		i := slices.IndexFunc(l.list, func(x *desk.ShowView) bool { return x.Item.Case != nil && *x.Item.Case == *in })
		v.Case = &desk.CaseView{ID: *in, Opened: l.list[i].Item.Time}
	}
	return st
}

// Codes of the state of an event.
const ongoing, ended = 1, 3

var toXB = []hotline.Party{"XB"}

// warnXB logs a case of XA up to its alert.
func (l *deskLog) warnXB(at hotline.Time) (detection, alert *hotline.Statement) {
	detection = l.add(l.xa.Detection(at))
	return detection, l.add(l.xa.Alert(at, l.add(l.xa.Assessment(at, detection, toXB)), toXB))
}

// fill fills a form, and ends the test if that fails.
func (l *deskLog) fill(t *testing.T, k hotline.Kind, about string, a form.Answers) *compose.Message {
	t.Helper()
	m, err := l.Composer().Fill(t.Context(), form.Of(k), about, a)
	if err != nil {
		t.Fatalf("%s %v: %v", k, a, err)
	}
	return m
}

// log signs and logs a message.
func (l *deskLog) log(t *testing.T, m *compose.Message) *hotline.Statement {
	t.Helper()
	u, err := l.Composer().Seal(t.Context(), m)
	if err != nil {
		t.Fatal(err)
	}
	signed, err := l.Signer().signParts(u, review.Consent{Despite: review.Doubts})
	if err != nil {
		t.Fatal(err)
	}
	raw := signed[0]
	if m.Cosigner != nil {
		raw, err = hotline.Countersign(raw, l.xa.Officer("R1"))
	}
	if err != nil {
		t.Fatal(err)
	}
	st, err := hotline.Parse(raw)
	if err != nil {
		t.Fatal(err)
	}
	return l.add(st)
}

// Promise: for every kind that officers sign, the signer learns who may read the content, and when.
func TestEveryKindNamesItsReaders(t *testing.T) {
	l := newDeskLog(t)
	for _, r := range hotline.Kinds() {
		if r.Class != hotline.ByOfficers {
			continue
		}
		h := l.xa.Header(r.Kind, l.Time())
		h.Authors = append(h.Authors, l.Self.Key.ID())
		want := []string{"sent to no other party", "Our operators", "at once", "auditors too", "TLP:AMBER"}
		switch {
		case !r.Sealed:
			want = []string{"not sealed"}
		case r.Delivered && len(r.Authors) == 2:
			h.To, h.Authors = toXB, append(h.Authors, l.xa.Officer("R1").Public().ID())
			want[0] = "Officers of XB can read the content when it arrives. It leaves as soon as XA-R1"
		case r.Delivered:
			h.To = toXB
			want[0] = "Officers of XB can read the content when it arrives. It leaves as soon as you sign"
		}
		got := strings.Join(whoCanRead(t, l.Session, &h), " ")
		for _, part := range want {
			if !strings.Contains(got, part) {
				t.Errorf("%s: no %q in %q", r.Name, part, got)
			}
		}
	}
}

// Promise: whoever signs an urgent statement while its line is down is told to telephone.
func TestSignerLearnsThatTheLineIsDown(t *testing.T) {
	l := newDeskLog(t)
	for _, c := range []struct {
		link       desk.LinkState
		precedence hotline.Precedence
		want       bool
	}{
		{desk.LinkDown, hotline.Flash, true},
		{desk.LinkSilent, hotline.Immediate, true},
		{desk.LinkUp, hotline.Flash, false},
		{desk.LinkDown, hotline.Routine, false},
	} {
		l.peers = []desk.PeerView{{Party: "XB", Link: c.link}, {Party: "XC", Link: desk.LinkDown}}
		h := l.xa.Header(hotline.KindAlert, l.Time())
		h.To, h.Precedence = toXB, c.precedence
		got := strings.Join(whoCanRead(t, l.Session, &h), " ")
		if strings.Contains(got, "telephone XB") != c.want || strings.Contains(got, "XC") {
			t.Errorf("%s, line %s: %s", c.precedence, c.link, got)
		}
	}
}

// Promise: the signer of a NOTIFIABLE assessment learns which parties get its words, and when.
func TestAssessmentNamesItsLaterReaders(t *testing.T) {
	l := newDeskLog(t)
	terms, now := &l.Convention().Terms, l.Time()
	term, limit := hotline.Time(terms.Alert.At(hotline.Immediate)), hotline.Time(terms.AlertCap)
	for _, c := range []struct {
		opened    hotline.Time
		automatic bool
		want      string
	}{
		{now, true, "by about " + prose.Clock(now+term) + ", our group sends this assessment to XB"},
		{now - limit + 1000, true, "by about " + prose.Clock(now+1000)},
		{now - limit, true, "as soon as you sign, our group sends this assessment to XB"},
		{now, false, "No automatic warning sends this assessment. But XB can read"},
	} {
		terms.Automatic = c.automatic
		st := l.xa.Assessment(now, l.add(l.xa.Detection(c.opened)), toXB)
		if got := whoCanRead(t, l.Session, &st.Header)[0]; !strings.Contains(got, c.want) {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}

// Promise: the sheet of an assessment that takes several statements names the parties of all.
func TestWholeAssessmentNamesEveryParty(t *testing.T) {
	u := &Unsigned{Header: hotline.Header{Notify: toXB},
		Further: []*Unsigned{{Header: hotline.Header{Notify: []hotline.Party{"XC"}}}}}
	if got := prose.JoinParties(u.Whole().Header.Notify); got != "XB,XC" {
		t.Errorf("the sheet names %s", got)
	}
}

// Promise: in every form, every answer changes the message or is refused.
func TestEveryAnswerArrivesOrIsRefused(t *testing.T) {
	l := newDeskLog(t)
	at := hotlinetest.Epoch
	detection, alert := l.warnXB(at)
	l.list[len(l.list)-1].Late = []desk.LateView{{Subject: alert.ID}}
	question := l.add(l.xb.By(l.xb.Header(hotline.KindQuestion, at, hotlinetest.To("XA")),
		&hotline.Question{Matter: 1, Text: "Shall we?", Options: []string{"Yes", "No"}, Closes: at + 1,
			Share: hotline.Share{Num: 1, Den: 2}}, "A1"))
	past, soon, later := prose.Clock(at), prose.Clock(l.Time()+60_000), prose.Clock(l.Time()+120_000)
	// The first value makes a valid statement. The second one differs from it and from the default.
	values := map[string][2]string{"to": {"XB", "XC"}, "notify": {"XB", "XC"}, "concerned": {"XB", "XC"},
		"status": {"", "TEST"}, "precedence": {"", "FLASH"}, "tlp": {"", "RED"}, "seat": {"", "technical"},
		"case": {"", alert.ID.String()}, "re": {"", alert.ID.String()}, "releaser": {"XA-R1", "XA-L1"},
		"network": {"", "192.0.2.0/24"}, "share": {"1/2", "2/3"}, "choice": {"1", "2"}, "language": {"", "fr"},
		"attached": {"", "desk_test.go"}, "named": {"", "desk_test.go"}, "detected": {"", past},
		"began": {"", past}, "ended": {"", past}, "record": {"", past}, "begins": {past, soon},
		"until": {later, prose.Clock(l.Time() + 180_000)}, "closes": {soon, later}, "wanted": {"", soon},
		"nature": {"attack", "accident"}, "category": {"other", "cybercrime"}, "relation": {"origin", "transit"},
		"proposed": {"", soon}, "verdict": {"notifiable", "below-threshold"}}
	for i := range form.Forms {
		f := &form.Forms[i]
		if f.Kind == hotline.KindAdmission {
			continue // this convention has no adviser: see TestAdviserReadsOneCase in testnet
		}
		if f.Kind == hotline.KindTally {
			continue // needs a question to all: see TestManyPartiesAnswerOneQuestion in testnet
		}
		about := map[string]string{"CASE": detection.ID.String(), "ALERT": alert.ID.String(), "ADMISSION": alert.ID.String(),
			"STATEMENT": alert.ID.String(), "REQUEST": question.ID.String(), "QUESTION": question.ID.String()}[f.About]
		least, other := form.Answers{}, form.Answers{}
		for _, q := range l.Composer().Choices(f, nil) {
			v, ok := values[q.Name]
			if n := len(q.Choices); !ok && n > 0 {
				v = [2]string{q.Choices[0].Answer, q.Choices[n-1].Answer}
			} else if !ok {
				v = [2]string{"some words", "other words"}
			}
			if other[q.Name] = []string{v[1]}; q.Must || q.Name == "text" {
				least[q.Name] = []string{v[0]}
			}
		}
		switch f.Kind {
		case hotline.KindAssessment:
			n := len(l.Convention().Questions)
			least["answer"], other["answer"] = slices.Repeat([]string{"yes"}, n), slices.Repeat([]string{"no"}, n)
		case hotline.KindQuestion:
			least["option"], other["option"] = []string{"Yes", "No"}, []string{"Now", "Later"}
		}
		before := l.fill(t, f.Kind, about, least)
		for _, x := range f.Fields() {
			given := maps.Clone(least)
			if given[x.Name] = other[x.Name]; given[x.Name] == nil {
				given[x.Name] = []string{"other words"}
			}
			m, err := l.Composer().Fill(t.Context(), f, about, given)
			if err == nil && reflect.DeepEqual(m, before) {
				t.Errorf("%s discards --%s %s", f.Kind, x.Name, given[x.Name])
			}
		}
	}
}

// Promise: indicators need no coded fact but the state, and the state is never made up.
func TestFactsNeedAState(t *testing.T) {
	l := newDeskLog(t)
	given := form.Answers{"to": {"XB"}, "text": {"Block it."}, "indicator": {"bad.example.org"}}
	var wrong *fault.Failure
	_, err := l.Composer().Fill(t.Context(), form.Of(hotline.KindInformation), "", given)
	if !errors.As(err, &wrong) || wrong.Field != "state" {
		t.Errorf("without a state: %v", err)
	}
	given["state"] = []string{"ended"}
	got := history.FactsOf(l.fill(t, hotline.KindInformation, "", given).Body)
	if got.State != ended || !slices.Equal(got.Indicators, given["indicator"]) {
		t.Errorf("%+v", got)
	}
}

// Promise: a final report says "ongoing" only if its author does, and no report undoes a
// correction.
func TestReportsAssumeNothing(t *testing.T) {
	l := newDeskLog(t)
	_, alert := l.warnXB(hotlinetest.Epoch)
	about, past := alert.ID.String(), []string{prose.Clock(hotlinetest.Epoch)}
	with := func(a form.Answers) form.Answers {
		a["text"], a["releaser"] = []string{"News."}, []string{"XA-R1"}
		return a
	}
	for _, a := range []form.Answers{{}, {"state": {"ongoing"}, "ended": past}} {
		var wrong *fault.Failure
		_, err := l.Composer().Fill(t.Context(), form.Of(hotline.KindFinal), about, with(a))
		if !errors.As(err, &wrong) || wrong.Field != "state" {
			t.Errorf("%v: %v", a, err)
		}
	}
	g, err := l.Composer().Guide(t.Context(), form.Of(hotline.KindFinal), about, nil)
	if err != nil {
		t.Fatal(err)
	}
	if q := g.Questions[slices.IndexFunc(g.Questions, func(q guide.Question) bool { return q.Name == "state" })]; !q.Must || q.Usual != nil {
		t.Errorf("the form proposes %v, needed: %v", q.Usual, q.Must)
	}
	for want, a := range map[uint8]form.Answers{ongoing: {"state": {"ongoing"}}, ended: {"ended": past}} {
		if got := history.FactsOf(l.fill(t, hotline.KindFinal, about, with(a)).Body).State; got != want {
			t.Errorf("%v: state %d", a, got)
		}
	}
	l.log(t, l.fill(t, hotline.KindSupplement, about, with(form.Answers{"actor": {"non-state"}})))
	progress := l.log(t, l.fill(t, hotline.KindProgress, about, with(form.Answers{"state": {"contained"}})))
	for _, named := range []*hotline.Statement{alert, progress} {
		got := history.FactsOf(l.fill(t, hotline.KindFinal, named.ID.String(), with(form.Answers{})).Body)
		if got.State != 2 || got.Actor != 2 {
			t.Errorf("final report about the %s: %+v", named.Header.Kind, got)
		}
	}
}

// Promise: our statement takes neither the facts nor a wide label from that of another party. An
// adopted inquiry keeps its status and a strict label.
func TestAnswersToOtherPartiesAssumeNothing(t *testing.T) {
	l := newDeskLog(t)
	at := hotlinetest.Epoch
	label := func(x hotline.TLP) hotlinetest.Option { return func(h *hotline.Header) { h.TLP = x } }
	alert := l.add(l.xb.Alert(at, l.xb.Detection(at), []hotline.Party{"XA"}, label(hotline.TLPClear)))
	m := l.fill(t, hotline.KindEvidence, alert.ID.String(),
		form.Answers{"text": {"Not ours."}, "obtained": {"sensors"}, "state": {"ended"}, "releaser": {"XA-R1"}})
	if got := history.FactsOf(m.Body); got.Nature != 3 || m.TLP != hotline.TLPAmber {
		t.Errorf("%s, %+v", m.TLP, got)
	}
	h := l.xb.Header(hotline.KindInquiry, at, hotlinetest.To("XA"), hotlinetest.Status(hotline.Exercise), label(hotline.TLPRed))
	inquiry := l.add(l.xb.By(h, &hotline.Inquiry{Questions: []string{"Yours?"}, Networks: []string{"198.51.100.7/32"}}, "O1"))
	if m = l.fill(t, hotline.KindDetection, inquiry.ID.String(), form.Answers{}); m.Status != hotline.Exercise || m.TLP != hotline.TLPRed {
		t.Errorf("the detection is %s, %s", m.Status, m.TLP)
	}
}

// Promise: an inquiry, and the note proposed for an assessment, say that they list 16 of 20
// sources.
func TestCutListOfSourcesSaysSo(t *testing.T) {
	l := newDeskLog(t)
	h := hotline.Hit{Key: strings.Repeat("a", 64), Source: "suricata", First: 1, Last: 1, Count: 20, FromTotal: 20,
		Direction: hotline.HitOutbound, Protocol: "TCP", Signatures: []string{"scan"}, Evidence: hotline.HitObserved}
	for i := range hotline.MaxHitAddresses {
		h.From = append(h.From, fmt.Sprintf("203.0.113.%d", i+1))
	}
	l.hits = []hotline.Hit{h}
	m := l.fill(t, hotline.KindInquiry, h.Key,
		form.Answers{"to": {"XB"}, "question": {"Yours?"}, "network": compose.HostPrefixes(h.From), "releaser": {"XA-R1"}})
	proposed := form.Answers{}
	guide.AddHitDefaults(proposed, &h)
	for _, text := range []string{history.TextOf(m.Body), proposed.Text("note")} {
		if !strings.Contains(text, "it holds 16 of 20") {
			t.Errorf("%q", text)
		}
	}
}

// Promise: a form offers every statement that can still be referred to, however many statements
// followed it, and no retracted or forgotten one. So does the history of a case.
func TestFormsOfferEveryLiveStatement(t *testing.T) {
	l := newDeskLog(t)
	at, memory := hotlinetest.Epoch, hotline.Time(hotline.SettledMemory.Milliseconds())
	l.Now = func() time.Time { return time.UnixMilli(int64(hotlinetest.Epoch + 2*memory)) }
	l.warnXB(at) // old enough for the ledger to forget it
	_, owed := l.warnXB(at + 1)
	l.duties = []desk.DutyView{{Class: hotline.DutyAwaitReply, Subject: owed.ID, Case: owed.InCase()}}
	_, touched := l.warnXB(at + 2)
	at += 2 * memory
	text := l.add(l.xb.Text(at, "XA", "Any news?", hotlinetest.In(*touched.InCase())))
	_, fresh := l.warnXB(at)
	_, wrong := l.warnXB(at + 1)
	l.log(t, l.fill(t, hotline.KindRetract, wrong.ID.String(),
		form.Answers{"text": {"Sorry."}, "reason": {"mistaken"}, "releaser": {"XA-R1"}}))
	for range 3 * hotline.MaxDeskInbox {
		l.list = append(l.list, &desk.ShowView{Item: desk.InboxItem{Index: uint64(len(l.list) + 1), Time: at + 1,
			Kind: hotline.KindLineTest}})
	}
	subjects, err := l.Reader().Subjects(t.Context(), form.Of(hotline.KindSupplement))
	var got []hotline.ID
	for _, x := range subjects {
		got = append(got, x.ID)
	}
	if want := []hotline.ID{fresh.ID, touched.ID, owed.ID}; err != nil || !slices.Equal(got, want) {
		t.Errorf("offered %v, want %v, error %v", got, want, err)
	}
	v, _, err := l.Connection().Find(t.Context(), text.ID.String())
	if err != nil {
		t.Fatal(err)
	}
	if list, err := l.Reader().StatementsInCase(t.Context(), v); err != nil || len(list) != 4 {
		t.Errorf("the case has %d statements, error %v", len(list), err)
	}
}

// reviewOfHeader reviews a statement with the given authors, whose body does not matter.
func reviewOfHeader(t *testing.T, s *Session, h *hotline.Header) *review.Review {
	m := &compose.Message{Kind: h.Kind, To: h.To, Case: h.Case}
	if h.Case != nil && h.Kind != hotline.KindAcknowledgement {
		c, err := s.Log().History(t.Context(), *h.Case)
		if err != nil {
			c = history.Unread(*h.Case, s.Party())
		}
		compose.SetCase(m, c)
	}
	return reviewParts(t.Context(), &query.Gatherer{Log: s.Log()}, &words.Formatter{Book: english},
		review.Part{Message: m, Header: *h})
}

// whoCanRead returns what the review says of readers, and of lines that are down.
func whoCanRead(t *testing.T, s *Session, h *hotline.Header) []string {
	r := reviewOfHeader(t, s, h)
	return slices.Concat(r.Readers, r.Texts(review.LineDown))
}

// Promise: before signing, an officer learns which of our programs can read the statement.
func TestReadingProgramsAreNamed(t *testing.T) {
	l := newDeskLog(t)
	d := l.Directory()
	for name, role := range map[string]hotline.Role{"XA-P1": "reader-amber", "XA-P2": "reader-green", "XA-P3": "reader-red"} {
		o := hotline.Officer{Name: name, Roles: []hotline.Role{role}, From: hotlinetest.Epoch, Until: hotlinetest.Expiry}
		if name == "XA-P3" {
			o.Revoked = hotlinetest.Epoch
		}
		d.Officers = append(d.Officers, o)
	}
	for label, want := range map[hotline.TLP][]string{hotline.TLPRed: nil, hotline.TLPAmber: {"XA-P1"},
		hotline.TLPGreen: {"XA-P1", "XA-P2"}} {
		h := l.xa.Header(hotline.KindDetection, l.Time())
		h.TLP = label
		got := strings.Join(whoCanRead(t, l.Session, &h), " ")
		for _, name := range []string{"XA-P1", "XA-P2", "XA-P3"} {
			if strings.Contains(got, name) != slices.Contains(want, name) {
				t.Errorf("%s, want the programs %v: %s", label, want, got)
			}
		}
	}
}
