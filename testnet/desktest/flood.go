package desktest

import (
	"context"
	"slices"
	"sync"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer"
)

// Flood is a node of XA with statements that wait for an acknowledgement.
type Flood struct {
	parties map[hotline.Party]*hotlinetest.Party

	mu      sync.Mutex
	waiting []*desk.ShowView
	issued  hotline.Time
}

// Flooded returns a session with one FLASH of XC, and then more of XB than a status holds.
func Flooded(t *testing.T) (*officer.Session, *Flood) {
	f := &Flood{parties: map[hotline.Party]*hotlinetest.Party{}, issued: hotlinetest.Epoch}
	for _, code := range []hotline.Party{"XA", "XB", "XC"} {
		f.parties[code] = hotlinetest.NewParty(code, "seat")
	}
	Convene(hotline.Suite2, f.parties["XA"], f.parties["XB"], f.parties["XC"])
	f.Arrive("XC", "A worm.")
	for range hotline.MaxDeskDuties + 10 {
		f.Arrive("XB", "Again.")
	}
	return Session(t, Host(f.handle), "XC"), f
}

// Arrive adds a FLASH text, and returns what the node shows of it.
func (f *Flood) Arrive(from hotline.Party, text string) *desk.ShowView {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.issued++
	st := f.parties[from].Text(f.issued, "XA", text, hotlinetest.Precedence(hotline.Flash))
	blind, body, _ := st.OpenSealed(f.parties["XA"].Sealing)
	v := &desk.ShowView{Raw: st.Raw, Body: body, Blind: blind[:], Scope: hotline.Common(),
		Item: desk.InboxItem{Time: f.issued, ID: st.ID, Kind: st.Header.Kind, From: from, Status: hotline.Actual,
			Precedence: hotline.Flash, Direction: desk.Received, Ack: &desk.AckView{}}}
	f.waiting = append(f.waiting, v)
	return v
}

// Waiting returns the statements that are not acknowledged, oldest first.
func (f *Flood) Waiting() []*desk.ShowView {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.Clone(f.waiting)
}

// Clear removes all statements.
func (f *Flood) Clear() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.waiting = nil
}

func (f *Flood) handle(_ context.Context, r *desk.Request, send func(*desk.Reply) error) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	var duties []desk.DutyView
	for _, v := range f.waiting {
		if r.Show != nil && r.Show.ID == v.Item.ID.String() {
			return send(&desk.Reply{Show: v})
		}
		duties = append(duties, desk.DutyView{Class: hotline.DutyAcknowledge, Subject: v.Item.ID, Peer: v.Item.From,
			Status: hotline.Actual, Precedence: hotline.Flash, Opened: v.Item.Time})
	}
	switch {
	case r.Status != nil:
		v := &desk.StatusView{Party: "XA"}
		v.SetDuties(duties)
		return send(&desk.Reply{Status: v})
	case r.Duties != nil:
		return r.Duties.Answer(duties, send)
	case r.Submit != nil:
		st, err := hotline.Parse(r.Submit.Statement)
		if err != nil {
			return err
		}
		f.waiting = slices.DeleteFunc(f.waiting, func(v *desk.ShowView) bool { return v.Item.ID == *st.Header.Re })
		return send(&desk.Reply{Submit: &desk.SubmitView{ID: st.ID}})
	}
	return hotline.Refuse(hotline.CodeMalformed, "not strict cbor")
}
