package console

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer"
)

// TestNewDocumentsNeedNoRestart: a running console knows an officer of a directory that was
// published after its start, and asks the nodes of this directory. It offers the desk to no officer
// with a revoked key.
func TestNewDocumentsNeedNoRestart(t *testing.T) {
	t.Parallel()
	b := newBed(t, "L1")
	page := b.XA.Page(2)
	late := b.XA.Key(keys.Ed25519, "XA-L9")
	page.Officers = append(page.Officers,
		hotline.Officer{Name: "XA-L9", Key: late.Public(), Roles: []hotline.Role{hotline.Liaison},
			From: hotlinetest.Epoch, Until: hotlinetest.Expiry})
	revoked := slices.IndexFunc(page.Officers, func(o hotline.Officer) bool { return o.Name == "XA-L2" })
	page.Officers[revoked].Revoked = hotlinetest.Epoch
	slices.SortFunc(page.Officers, func(x, y hotline.Officer) int { return strings.Compare(x.Name, y.Name) })
	moved := b.Group.startRelay("XA-1")
	page.Nodes = page.Nodes[:1]
	page.Nodes[0].Addr = moved.addr
	b.Group.Ask(&desk.Request{Publish: &desk.PublishRequest{Document: b.XA.SignDirectory(page)}})
	if shift := b.Until("/shift", "<option>XA-L9</option>"); strings.Contains(shift.Text, "<option>XA-L2</option>") {
		t.Error("an officer with a revoked key is offered the desk")
	}
	i := b.Console.site.Sessions.Current()[0]
	moved.Refuse(func(r *desk.Request) error {
		if r.Status == nil { // the console may still be fetching documents
			return nil
		}
		return hotline.Refuse(hotline.CodeDenied, "at the new address")
	})
	if _, err := i.Connection().Status(t.Context()); err == nil || !strings.Contains(err.Error(), "at the new address") {
		t.Errorf("the old address answers: %v", err)
	}
}

// TestOneBoardForSeveralInstruments: the alarms of two conventions have one order of urgency, each
// thing names its instrument, and the signature goes to the group of the alarm.
func TestOneBoardForSeveralInstruments(t *testing.T) {
	t.Parallel()
	b := newBedOf(t, "L1", "cyber", "nuclear")
	at := hotlinetest.Epoch + 30_000
	b.Group.Take(b.XB.Text(at, "XA", "How are you?", hotlinetest.Precedence(hotline.Routine)))
	alert := b.alert()
	b.Second.Take(alert)
	b.Until("/board", "How are you?")
	b.Until("/board", "Use of ICTs").Has(`<span class="tag">cyber</span>`, `<span class="tag">nuclear</span>`, "How are you?")
	alarm := b.Until("/", "XB warns").Has("nuclear")
	sheet := b.Browser.Get(alarm.Link("/acknowledge/nuclear/")).Has("nuclear")
	b.Browser.Post(sheet.Link("/sheet/"))
	if len(b.Group.Signed()) != 0 || len(b.Second.Signed()) != 1 {
		t.Errorf("%d and %d statements sent", len(b.Group.Signed()), len(b.Second.Signed()))
	}
	b.Until("/", "Message from XB").Has("cyber")
}

// TestOneSilentInstrumentHidesNoOther: a view that gathers from several conventions names the one
// that does not answer, and the one that was not opened, and shows the others.
func TestOneSilentInstrumentHidesNoOther(t *testing.T) {
	t.Parallel()
	b := newFaultyBed(t, "R1", "cyber", "nuclear")
	b.Second.Refuse(func(r *desk.Request) error {
		if r.Inbox != nil {
			return hotline.Refuse(hotline.CodeDenied, "this group does not know the request")
		}
		return nil
	})
	b.closed = []error{&officer.Closed{Name: "space", Err: errors.New("no profile")}}
	var open []*officer.Session
	for _, i := range b.Console.site.Sessions.Current() {
		open = append(open, i.Session)
	}
	b.run(open...)
	view := b.Browser.Get("/picture").Has(`<span class="tag">cyber</span>`, `<span class="tag">nuclear</span>`, "does not know the request", "nothing of space", "no profile")
	if strings.Count(view.Text, "sent nothing") != 2 {
		t.Errorf("the picture of cyber is not whole:\n%s", view.Text)
	}
}
