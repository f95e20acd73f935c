package query_test

import (
	"context"
	"crypto/sha256"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/party/ceremony"
)

const epoch = hotlinetest.Epoch

// memoryLog is XA's log of signed statements, and a node that answers from it without filters.
type memoryLog struct {
	*query.Log
	xa, xb, xc *hotlinetest.Party
	list       []*desk.ShowView
}

func newMemoryLog(t *testing.T) *memoryLog {
	party := func(code hotline.Party) *hotlinetest.Party { return hotlinetest.NewParty(code, "query") }
	l := &memoryLog{xa: party("XA"), xb: party("XB"), xc: party("XC")}
	draft := hotlinetest.Draft(hotlinetest.Terms("crisis"), l.xa, l.xb, l.xc)
	draft.Suite = hotline.Suite3
	docs := new(ceremony.Documents)
	for _, raw := range [][]byte{hotlinetest.Amend(nil, draft, l.xa, l.xb, l.xc).Raw, l.xa.Directory(1).Raw,
		l.xb.Directory(1).Raw, l.xc.Directory(1).Raw} {
		if err := docs.Add(raw); err != nil {
			t.Fatal(err)
		}
	}
	self, warn := &hotline.Officer{Name: "XA-O1", Roles: hotline.Roles}, func(error) {}
	now := func() time.Time { return time.UnixMilli(int64(epoch)).Add(time.Hour) }
	l.Log = &query.Log{Profile: home.New(&home.Settings{Party: "XA"}, docs, self, now, warn), Warn: warn,
		Conn: &query.Connection{Client: desk.Local(desk.Officer{Name: self.Name, Roles: self.Roles}, l), Warn: warn}}
	return l
}

func (l *memoryLog) add(st *hotline.Statement) *hotline.Statement {
	h, index := &st.Header, len(l.list)+1
	v := &desk.ShowView{Raw: st.Raw, Item: desk.InboxItem{Index: uint64(index), Time: epoch + hotline.Time(1000*index),
		ID: st.ID, Kind: h.Kind, From: h.From, To: h.To, Case: st.InCase(), Re: h.Re, Status: h.Status}}
	if h.From != "XA" {
		v.Item.Direction = desk.Received
	}
	if blind, body, err := st.OpenSealed(l.xa.Sealing); err == nil {
		v.Blind, v.Body = blind[:], body
	}
	l.list = append(l.list, v)
	return st
}

func (l *memoryLog) Handle(_ context.Context, _ desk.Officer, r *desk.Request, send func(*desk.Reply) error) error {
	all := new(desk.InboxView)
	for _, v := range slices.Backward(l.list) {
		if r.Show != nil && strings.HasPrefix(v.Item.ID.String(), r.Show.ID) {
			return send(&desk.Reply{Show: v})
		}
		all.Items = append(all.Items, v.Item)
	}
	if r.Inbox == nil {
		return hotline.Refuse(hotline.CodeNotFound, "not there")
	}
	return send(&desk.Reply{Inbox: all})
}

func codeOf(err error) hotline.Code {
	if err == nil {
		return ""
	}
	return hotline.Code(fault.Explain(err).Code)
}

// Promise: the victim finds a case by its id, although only the other party holds the detection.
func TestCaseIsFoundWithoutItsDetection(t *testing.T) {
	l, toXA := newMemoryLog(t), []hotline.Party{"XA"}
	detection := l.xb.Detection(epoch)
	alert := l.add(l.xb.Alert(epoch, l.xb.Assessment(epoch, detection, toXA), toXA))
	for _, name := range []string{alert.ID.Short(), detection.ID.Short(), "XB/" + detection.ID.String()} {
		if st, in, err := l.FindCase(t.Context(), name); err != nil || st.ID != alert.ID || in.ID != detection.ID {
			t.Errorf("%s: %v, %v", name, in, err)
		}
	}
	if _, _, err := l.FindCase(t.Context(), hotline.ID{1}.String()); codeOf(err) != hotline.CodeNotFound {
		t.Errorf("an unknown id: %v", err)
	}
}

// Promise: a follow-up that names only its case follows our alert. With two victims the officer
// must choose, since each alert may hold addresses that the other must not get.
func TestFollowUpNeverGuessesItsVictim(t *testing.T) {
	l := newMemoryLog(t)
	detection := l.add(l.xa.Detection(epoch))
	warn := func(victim ...hotline.Party) *hotline.Statement {
		return l.add(l.xa.Alert(epoch, l.add(l.xa.Assessment(epoch, detection, victim)), victim))
	}
	follows := func(named, want *hotline.Statement) {
		t.Helper()
		from, err := (&query.Gatherer{Log: l.Log}).ForQuestions(t.Context(), form.Of(hotline.KindSupplement),
			form.References{Subject: named.ID.Short()})
		if want == nil && codeOf(err) != hotline.CodeReference || want != nil && (err != nil || from.Subject.ID != want.ID) {
			t.Errorf("with %d statements: %v, %v", len(l.list), from.Subject, err)
		}
	}
	follows(detection, nil)
	first := warn("XB")
	follows(detection, first)
	second := warn("XC")
	follows(detection, nil)
	follows(second, second)
}

// Promise: a party's networks are those of its newest whole list. A party whose list cannot be read
// is known as such, and does not pass for one without networks.
func TestNewestWholeListOfNetworksCounts(t *testing.T) {
	l := newMemoryLog(t)
	send := func(p *hotlinetest.Party, part int, texts ...string) {
		l.add(p.By(p.Header(hotline.KindNetworks, epoch+hotline.Time(len(l.list)+1), hotlinetest.To("XA")),
			&hotline.Networks{List: sha256.Sum256([]byte(strings.Join(texts, ""))), Part: uint64(part),
				Parts: uint64(len(texts)), Networks: hotline.NetworkText(texts[part-1])}, "O1"))
	}
	expect := func(want string) {
		t.Helper()
		o, err := l.ReadAddressOwners(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprint(o.Of(netip.MustParseAddr("192.0.2.1")), o.Of(netip.MustParseAddr("203.0.113.1")), o.Unread); got != want {
			t.Errorf("with %d statements: %s, want %s", len(l.list), got, want)
		}
	}
	send(l.xb, 1, "192.0.2.0/24\n")
	send(l.xb, 2, "198.51.100.0/24\n", "203.0.113.0/24\n")
	expect("[XB] [] []")
	send(l.xb, 1, "198.51.100.0/24\n", "203.0.113.0/24\n")
	expect("[] [XB] []")
	send(l.xc, 1, "192.0.2.0/24\n")
	l.list[3].Body, l.list[3].Blind = nil, nil
	expect("[] [XB] [XC]")
}

// Promise: a retraction marks its statement in a list, and no other, even if it arrived first.
func TestListMarksWhatIsRetracted(t *testing.T) {
	l, toXA := newMemoryLog(t), []hotline.Party{"XA"}
	assessment := l.xb.Assessment(epoch, l.xb.Detection(epoch), toXA)
	wrong, right := l.xb.Alert(epoch, assessment, toXA), l.xb.Alert(epoch+1, assessment, toXA)
	l.add(l.xb.By(l.xb.Header(hotline.KindRetract, epoch+2, hotlinetest.To("XA"), hotlinetest.In(*wrong.InCase()),
		hotlinetest.Re(wrong.ID), hotlinetest.Reason("mistaken")), &hotline.Words{Text: "Wrong."}, "O1", "R1"))
	l.add(wrong)
	l.add(right)
	first, second := l.list[1].Item, l.list[2].Item
	if err := l.MarkRetracted(t.Context(), &first, &second); err != nil || first.Retracted == nil ||
		first.Retracted.Reason != "mistaken" || second.Retracted != nil {
		t.Errorf("%+v, %+v, %v", first.Retracted, second.Retracted, err)
	}
}
