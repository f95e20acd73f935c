package officer

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/ops/party/ceremony"
)

// shortLog is the log of a party in memory, the oldest statement first.
type shortLog struct {
	of     *hotlinetest.Party
	list   []*desk.ShowView
	duties []desk.DutyView
	hits   []hotline.Hit
}

// take logs a statement at a time, rejected if code is set.
func (l *shortLog) take(at hotline.Time, code hotline.Code, st *hotline.Statement) {
	v := &desk.ShowView{Raw: st.Raw,
		Item: desk.InboxItem{Index: uint64(len(l.list) + 1), Time: at, ID: st.ID, Kind: st.Header.Kind,
			From: st.Header.From, To: st.Header.To,
			Case: st.InCase(), Re: st.Header.Re, Status: st.Header.Status, Direction: desk.Received, Code: code}}
	if blind, body, err := st.OpenSealed(l.of.Sealing); err == nil {
		v.Blind, v.Body = blind[:], body
	}
	l.list = append(l.list, v)
}

// Handle answers questions about the log.
func (l *shortLog) Handle(_ context.Context, _ desk.Officer, r *desk.Request, send func(*desk.Reply) error) error {
	switch {
	case r.Status != nil:
		return send(&desk.Reply{Status: &desk.StatusView{Duties: l.duties}})
	case r.Notes != nil:
		return nil
	case r.Triage != nil:
		return send(&desk.Reply{Triage: &desk.TriageView{Hits: l.hits}})
	case r.Show != nil:
		for _, v := range l.list {
			if strings.HasPrefix(v.Item.ID.String(), r.Show.ID) {
				return send(&desk.Reply{Show: v})
			}
		}
		return hotline.Refuse(hotline.CodeNotFound, "no statement has this id")
	case r.Bodies != nil:
		return hotline.Refuse(hotline.CodeNotFound, "an archive has no such request")
	}
	v := &desk.InboxView{}
	for _, x := range slices.Backward(l.list) {
		if r.Inbox != nil && r.Inbox.Before != 0 && x.Item.Index >= r.Inbox.Before {
			continue
		}
		if r.Inbox != nil && uint64(len(v.Items)) == r.Inbox.Limit {
			v.More = true
			break
		}
		v.Items = append(v.Items, x.Item)
	}
	return send(&desk.Reply{Inbox: v})
}

// session returns an officer of XA over a log in memory, with XB and XC as other parties.
func (l *shortLog) session(t *testing.T) (s *Session, b, c *hotlinetest.Party) {
	t.Helper()
	l.of, b, c = hotlinetest.NewParty("XA", t.Name()), hotlinetest.NewParty("XB", t.Name()), hotlinetest.NewParty("XC", t.Name())
	draft := hotlinetest.Draft(hotlinetest.Terms("crisis"), l.of, b, c)
	draft.Suite = hotline.Suite2
	docs := new(ceremony.Documents)
	for _, raw := range [][]byte{hotlinetest.Amend(nil, draft, l.of, b, c).Raw, l.of.Directory(1).Raw,
		b.Directory(1).Raw, c.Directory(1).Raw} {
		if err := docs.Add(raw); err != nil {
			t.Fatal(err)
		}
	}
	s = &Session{Settings: &home.Settings{Party: "XA"}, Documents: docs, Now: func() time.Time {
		return time.UnixMilli(int64(hotlinetest.Epoch) + 3600_000)
	},
		Client: desk.Local(desk.Officer{Name: "XA-L1", Roles: hotline.Roles}, l)}
	t.Cleanup(s.Close)
	return s, b, c
}

// Promise: the newest numbers of a party are those that it signed last, in any order of arrival.
// Rejected numbers never count, and a statement without a valid signature hides no numbers of other
// parties.
func TestNewestNumbersCount(t *testing.T) {
	l := new(shortLog)
	s, b, c := l.session(t)
	at := hotlinetest.Epoch
	numbers := func(p *hotlinetest.Party, issued hotline.Time, number string) *hotline.Statement {
		return p.By(p.Header(hotline.KindContacts, issued, hotlinetest.To("XA")),
			&hotline.Contacts{Points: []hotline.ContactPoint{{Office: "desk", Number: number}}}, "L1")
	}
	l.take(at+2000, "", numbers(c, at+1000, "+00 3"))
	l.take(at+3000, "", numbers(b, at+2000, "+00 2"))
	l.take(at+4000, "", numbers(b, at+1000, "+00 1")) // a courier was slow
	l.take(at+5000, hotline.CodeRole, numbers(b, at+5000, "+00 9"))
	other := hotlinetest.NewParty("XC", "another network")
	hotlinetest.Convention(hotlinetest.Terms("crisis"), l.of, other)
	l.take(at+6000, "", numbers(other, at+6000, "+00 8"))
	found, err := s.Reader().Contacts(t.Context())
	if err != nil || len(found) != 2 || found["XB"].Points[0].Number != "+00 2" || found["XC"].Points[0].Number != "+00 3" {
		t.Errorf("%v, %+v", err, found)
	}
}

// Promise: the numbers of an exercise never replace real ones, in any order of arrival.
func TestExerciseReplacesNoNumbers(t *testing.T) {
	l := new(shortLog)
	s, b, c := l.session(t)
	at := hotlinetest.Epoch
	numbers := func(p *hotlinetest.Party, status hotline.Status, issued hotline.Time) *hotline.Statement {
		return p.By(p.Header(hotline.KindContacts, issued, hotlinetest.To("XA"), hotlinetest.Status(status)),
			&hotline.Contacts{Points: []hotline.ContactPoint{{Office: status.String(), Number: "+00 1"}}}, "L1")
	}
	l.take(at+1000, "", numbers(b, hotline.Actual, at))
	l.take(at+3000, "", numbers(b, hotline.Exercise, at+2000))
	l.take(at+3000, "", numbers(c, hotline.Test, at+2000))
	l.take(at+4000, "", numbers(c, hotline.Actual, at))
	found, err := s.Reader().Contacts(t.Context())
	if err != nil || len(found) != 2 || found["XB"].Points[0].Office != "ACTUAL" || found["XC"].Points[0].Office != "ACTUAL" {
		t.Errorf("%v, %+v, %+v", err, found["XB"], found["XC"])
	}
}

// Promise: one member that cannot be read hides no other member of a list, and the officer hears
// which one is missing.
func TestOneBadMemberHidesNoOther(t *testing.T) {
	l := new(shortLog)
	s, b, c := l.session(t)
	var said []string
	s.Warn = func(err error) { said = append(said, err.Error()) }
	at := hotlinetest.Epoch
	for _, p := range []*hotlinetest.Party{b, c} {
		l.take(at, "", p.By(p.Header(hotline.KindContacts, at, hotlinetest.To("XA")),
			&hotline.Contacts{Points: []hotline.ContactPoint{{Office: "desk", Number: "+00 1"}}}, "L1"))
		l.take(at, "", p.By(p.Header(hotline.KindQuestion, at, hotlinetest.To("XA")),
			&hotline.Question{Matter: 4, Text: "Do we meet?", Options: []string{"Yes", "No"},
				Closes: at + 1e9, Share: hotline.Share{Num: 1, Den: 2}}, "A1"))
	}
	for _, bad := range l.list[2:] { // of XC
		bad.Raw = []byte{1}
	}
	if found, err := s.Reader().Contacts(t.Context()); err != nil || len(found) != 1 {
		t.Errorf("contacts of %d parties, %v", len(found), err)
	}
	if list, err := s.Reader().Questions(t.Context(), 10); err != nil || len(list) != 1 {
		t.Errorf("%d questions, %v", len(list), err)
	}
	hit := hotline.Hit{Key: strings.Repeat("a", 64), Sensor: "edge", Source: "suricata", First: 1,
		Last: 1, Count: 1, Signatures: []string{"scan"}, From: []string{"203.0.113.7"}, FromTotal: 1,
		Protocol: "TCP", Direction: hotline.HitInbound, Evidence: hotline.HitObserved}
	l.hits = []hotline.Hit{{Key: strings.Repeat("b", 64)}, hit}
	if list, _, err := s.Reader().Hits(t.Context()); err != nil || len(list) != 1 {
		t.Errorf("%d hits, %v", len(list), err)
	}
	if len(said) != 3 {
		t.Errorf("the officer hears %q", said)
	}
	l.duties = []desk.DutyView{{Class: hotline.DutyAcknowledge, Subject: hotline.ID{1}, Peer: "XB"},
		{Class: hotline.DutyLineTest, Subject: hotline.ID{2}, Overdue: true}}
	if list, err := s.Reader().UrgentFirst(t.Context(), nil, 10); err != nil || len(list) != 1 || list[0].Ack == nil {
		t.Errorf("waiting: %+v, %v", list, err)
	}
	if _, err := s.Reader().Subjects(t.Context(), form.Of(hotline.KindLateReason)); err != nil {
		// a line test is no statement
		t.Error(err)
	}
}

// Promise: a position counts that came before its question, over another line.
func TestPositionBeforeItsQuestionCounts(t *testing.T) {
	l := new(shortLog)
	s, b, c := l.session(t)
	at := hotlinetest.Epoch
	alert := b.By(b.Header(hotline.KindInquiry, at, hotlinetest.To("XA", "XC")),
		&hotline.Inquiry{Questions: []string{"Is this yours?"}}, "O1", "R1")
	asks := &hotline.Question{Matter: 1, Text: "Is it the same attack?", Options: []string{"Yes", "No"},
		Closes: at + 1e6, Share: hotline.Share{Num: 1, Den: 3}}
	question := b.By(b.Header(hotline.KindQuestion, at+1000, hotlinetest.To("XA", "XC"), hotlinetest.In(*alert.InCase())), asks, "A1")
	position := c.By(c.Header(hotline.KindPosition, at+2000, hotlinetest.To("XA", "XB"),
		hotlinetest.In(*alert.InCase()), hotlinetest.Re(question.ID)), &hotline.Position{Choice: 1, Confidence: 3}, "A1")
	l.take(at+500, "", alert)
	l.take(at+3000, "", position)
	l.take(at+4000, "", question)
	_, _, _, n, err := s.Reader().CountQuestion(t.Context(), question.ID.String())
	if err != nil || n.For != 1 || !n.Reached {
		t.Errorf("%v, %+v", err, n)
	}
}
