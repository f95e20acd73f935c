package node_test

import (
	"context"
	"encoding/base64"
	"os"
	"path/filepath"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/party/config"
)

// shown returns a statement and what the group has recorded about it.
func (p *party) shown(t *testing.T, id hotline.ID) *desk.ShowView {
	t.Helper()
	re, err := p.ask(t, 0, &desk.Request{Show: &desk.ShowRequest{ID: id.String()}})
	if err != nil {
		t.Fatal(err)
	}
	return re.Show
}

// answersByMail checks that a gateway writes an envelope for d only once, even if the group cannot
// record the handover at that moment, imports the acknowledgement from a mail, and leaves a mail
// meant for a person unread.
func (p *party) answersByMail(t *testing.T, d *party) {
	t.Helper()
	dir := t.TempDir()
	for _, part := range []string{"new", "cur"} {
		if err := os.MkdirAll(filepath.Join(dir, "mail", part), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	look, err := p.nodes[0].OpenGateway(config.Envelopes{Dir: dir, Maildir: filepath.Join(dir, "mail"),
		Again: config.Duration{Duration: time.Hour}})
	if err != nil {
		t.Fatal(err)
	}
	text := p.Text(now(), "XD", "to be mailed")
	p.submit(t, 0, text)
	over, cancel := context.WithCancel(t.Context())
	cancel()
	look(over)
	out, err := filepath.Glob(filepath.Join(dir, "out", "*"))
	if err != nil || len(out) != 1 || len(p.shown(t, text.ID).Handed) > 0 {
		t.Fatalf("envelopes %v, %v", out, err)
	}
	if look(t.Context()); len(p.shown(t, text.ID).Handed) > 0 {
		t.Error("the log says that an envelope has left which still lies in out")
	}
	if err := os.Remove(out[0]); err != nil { // as a mail program would
		t.Fatal(err)
	}
	alarms := look(t.Context())
	if again, err := filepath.Glob(filepath.Join(dir, "out", "*")); err != nil || len(again) > 0 || len(alarms) > 0 {
		t.Errorf("envelopes %v, alarms %v, %v", again, alarms, err)
	}
	if v := p.shown(t, text.ID); len(v.Handed) != 1 || v.Handed[0].By != p.Name("1") {
		t.Errorf("handed over: %+v", v.Handed)
	}
	head := hotline.EnvelopeHead{From: "XD", To: "XA", Convention: p.Convention.ID, Precedence: hotline.Flash}
	raw, err := hotline.SealEnvelope(head, &hotline.EnvelopeContent{Statement: d.Acknowledgement(now(), text).Raw}, p.Sealing.Public())
	if err != nil {
		t.Fatal(err)
	}
	absent := "From: duty@xd.test\r\nSubject: out of office\r\nAuto-Submitted: auto-replied\r\n\r\nBack on Monday.\r\n"
	if err := os.WriteFile(filepath.Join(dir, "mail", "new", "0"), []byte(absent), 0o600); err != nil {
		t.Fatal(err)
	}
	mail := "Subject: Re: envelope\r\nMIME-Version: 1.0\r\nContent-Type: multipart/mixed; boundary=x\r\n\r\n--x\r\n\r\nHere it is.\r\n" +
		"--x\r\nContent-Type: application/octet-stream; name=scan.pdf\r\nContent-Transfer-Encoding: base64\r\n\r\n" +
		base64.StdEncoding.EncodeToString(raw) + "\r\n--x--\r\n"
	if err := os.WriteFile(filepath.Join(dir, "mail", "new", "1"), []byte(mail), 0o600); err != nil {
		t.Fatal(err)
	}
	alarms = look(t.Context())
	if v := p.shown(t, text.ID); v.Item.Addressees[0].Stage != desk.StageAcknowledged || len(alarms) > 0 {
		t.Errorf("after the mail the text is %s, alarms %v", v.Item.Addressees[0].Stage, alarms)
	}
	if left, err := os.ReadDir(filepath.Join(dir, "mail", "new")); err != nil || len(left) != 1 || left[0].Name() != "0" {
		t.Errorf("new mails %v, want the one for a person; %v", left, err)
	}
}

// Promise: a party with officers but no nodes can take part. One envelope brings it a statement,
// and another returns its officer's acknowledgement, which is logged once with the officer's name.
func TestPartyWithoutLogAnswersByEnvelope(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := prepareWithoutLog(t, hotlinetest.Terms("crisis"), "XA", "XD")
		w.startAll(w.parties["XA"])
		w.ready()
		a, d := w.parties["XA"], w.parties["XD"]
		text := a.Text(now(), "XD", "to be carried")
		a.submit(t, 0, text)
		out := a.envelopes(t, desk.OutgoingRequest{To: "XD"})
		if len(out) != 1 || out[0].Statement.ID != text.ID {
			t.Fatalf("envelopes for XD: %+v", out)
		}
		e, err := hotline.ParseEnvelope(out[0].Envelope)
		if err != nil {
			t.Fatal(err)
		}
		if c, err := e.Open(d.Sealing); err != nil || c.Delivery == nil || len(c.Documents) == 0 {
			t.Fatalf("the officers of XD get %+v, %v", c, err)
		}
		if v := a.shown(t, text.ID); len(v.Handed) > 0 {
			t.Error("the log says that an envelope has left before anybody wrote it to a file")
		}
		a.envelopes(t, desk.OutgoingRequest{To: "XD", ID: text.ID.String(), Left: true})
		handed := a.shown(t, text.ID)
		if len(handed.Handed) != 1 || handed.Handed[0].Party != "XD" || handed.Handed[0].By != a.Name("T1") ||
			handed.Item.Addressees[0].Stage != desk.StageHanded {
			t.Errorf("handed over: %+v, %+v", handed.Handed, handed.Item.Addressees)
		}
		ack := d.Acknowledgement(now(), text)
		head := hotline.EnvelopeHead{From: "XD", To: "XA", Convention: a.Convention.ID, Precedence: ack.Header.Precedence}
		raw, err := hotline.SealEnvelope(head, &hotline.EnvelopeContent{Statement: ack.Raw}, a.Sealing.Public())
		if err != nil {
			t.Fatal(err)
		}
		for _, known := range []bool{false, true} {
			if v, err := a.take(t, raw); err != nil || v.Statement.ID != ack.ID || v.Statement.Known != known || len(v.Receipt) > 0 {
				t.Errorf("known %v: %+v, %v", known, v, err)
			}
		}
		if v := a.shown(t, ack.ID); v.Item.Direction != desk.Received || v.Brought != a.Name("A1") {
			t.Errorf("the acknowledgement: %+v, brought by %q", v.Item, v.Brought)
		}
		if v := a.shown(t, text.ID); v.Item.Addressees[0].Stage != desk.StageAcknowledged {
			t.Errorf("the text is %s", v.Item.Addressees[0].Stage)
		}
		a.answersByMail(t, d)
		status, err := a.ask(t, 0, &desk.Request{Status: &desk.StatusRequest{}})
		if err != nil || len(status.Status.Peers) != 1 || status.Status.Peers[0].Link != desk.LinkNone || status.Status.Peers[0].Outbox != 0 {
			t.Errorf("status: %+v, %v", status.Status.Peers, err)
		}
	})
}
