package node_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/party/config"
)

// gatewaySide is one end of a gateway.
type gatewaySide struct {
	t    *testing.T
	dir  string
	look func(context.Context) []string // polls the gateway and returns its alarms
}

func (p *party) gateway(t *testing.T) *gatewaySide {
	t.Helper()
	dir := t.TempDir()
	look, err := p.nodes[0].OpenGateway(config.Envelopes{Dir: dir, Again: config.Duration{Duration: time.Hour}})
	if err != nil {
		t.Fatal(err)
	}
	return &gatewaySide{t, dir, look}
}

func (s *gatewaySide) files(part string) []string {
	s.t.Helper()
	list, err := filepath.Glob(filepath.Join(s.dir, part, "*"))
	if err != nil {
		s.t.Fatal(err)
	}
	return list
}

// carry moves all outgoing envelopes to the other side, polls that side, and returns their number.
func (s *gatewaySide) carry(to *gatewaySide) int {
	s.t.Helper()
	files := s.files("out")
	for _, path := range files {
		if err := os.Rename(path, filepath.Join(to.dir, "in", filepath.Base(path))); err != nil {
			s.t.Fatal(err)
		}
	}
	to.look(s.t.Context())
	return len(files)
}

func (s *gatewaySide) put(part, name string, content []byte) {
	s.t.Helper()
	if err := os.WriteFile(filepath.Join(s.dir, part, name), content, 0o600); err != nil {
		s.t.Fatal(err)
	}
}

// enclose seals a delivery from XB in an envelope for this party.
func (p *party) enclose(t *testing.T, d *hotlinetest.Delivery) []byte {
	t.Helper()
	raw, err := hotline.SealEnvelope(hotline.EnvelopeHead{From: "XB", To: p.Code, Convention: p.Convention.ID,
		Precedence: hotline.Priority},
		&hotline.EnvelopeContent{Delivery: &hotline.Delivery{Statement: d.Statement.Raw, Sender: d.Sender, Tender: d.Tender}},
		p.Sealing.Public())
	if err != nil {
		t.Fatal(err)
	}
	return raw
}

// Promise: a statement, its acknowledgement and both receipts cross two one-way directories without
// human help. Each envelope is written once, even if the directory was full for a while, and
// deleted when the ledger has its content.
func TestGatewayExchangesEnvelopes(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := prepare(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		w.startBehindTunnels(new(atomic.Int64)) // blocks all datagrams
		w.ready()
		a, b := w.parties["XA"], w.parties["XB"]
		atA, atB := a.gateway(t), b.gateway(t)
		st := a.Text(now(), "XB", "through the gateway")
		a.submit(t, 0, st)
		atA.look(t.Context())
		atA.look(t.Context())
		if n := atA.carry(atB); n != 1 {
			t.Errorf("XA has written %d envelopes, want 1", n)
		}
		for i := range 1024 {
			atA.put("out", fmt.Sprintf("%04d.envelope", i), nil)
		}
		a.submit(t, 0, a.Text(now(), "XB", "no room yet", hotlinetest.Precedence(hotline.Flash)))
		if alarms := atA.look(t.Context()); len(alarms) != 1 || !strings.Contains(alarms[0], "must take them away") {
			t.Errorf("alarms %q", alarms)
		}
		for _, path := range atA.files("out") {
			if err := os.Remove(path); err != nil {
				t.Fatal(err)
			}
		}
		atA.look(t.Context())
		if n := atA.carry(atB); n != 1 {
			t.Errorf("XA has written %d envelopes after there was room, want 1", n)
		}
		b.submit(t, 0, b.Acknowledgement(now(), st))
		atB.look(t.Context())
		if n := atB.carry(atA); n != 3 {
			t.Errorf("XB has written %d envelopes, want two receipts and the acknowledgement", n)
		}
		atA.carry(atB)
		for _, p := range []*party{a, b} {
			peer := hotline.Party("XB")
			if p == b {
				peer = "XA"
			}
			if left := p.envelopes(t, desk.OutgoingRequest{To: peer, List: true}); len(left) != 0 {
				t.Errorf("%d statements of %s still wait for a receipt", len(left), p.Code)
			}
		}
		re, err := a.ask(t, 0, &desk.Request{Show: &desk.ShowRequest{ID: st.ID.String()}})
		if err != nil || re.Show.Item.Addressees[0].Stage != desk.StageAcknowledged {
			t.Errorf("%+v, %v", re, err)
		}
		for _, s := range []*gatewaySide{atA, atB} {
			if left := s.files("in"); len(left) != 0 {
				t.Errorf("files are left: %v", left)
			}
		}
	})
}

// Promise: a file that is still arriving raises no alarm. A thousand bad files stay where they are,
// and the status says why. Other files are imported at once, and a truncated file as soon as it is
// complete.
func TestGatewayLeavesBadFiles(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := prepare(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		a, b := w.parties["XA"], w.parties["XB"]
		later := new(atomic.Int64) // nanoseconds that the clock of XA is ahead
		a.nodes = append(a.nodes, w.startAt(a.cfgs[0], func() time.Time { return time.Now().Add(time.Duration(later.Load())) }))
		w.ready()
		s, journal := a.gateway(t), hotlinetest.NewJournal(b.Party, now())
		next := func() (hotline.ID, []byte) {
			d := journal.Send(b.Text(now(), "XA", "beside bad files"), now())
			return d.Statement.ID, a.enclose(t, d)
		}
		taken := func(id hotline.ID) {
			t.Helper()
			if _, err := a.ask(t, 0, &desk.Request{Show: &desk.ShowRequest{ID: id.String()}}); err != nil {
				t.Errorf("an envelope was not taken: %v", err)
			}
		}
		const bad = 1100
		half, whole := next()
		for i := range bad {
			s.put("in", fmt.Sprintf("%04d.envelope", i), whole[:len(whole)/2])
		}
		beside, raw := next()
		for _, name := range []string{"whole.ENVELOPE", ".under-way.envelope", "letter.txt", "renamed.envelope.txt"} {
			s.put("in", name, raw)
		}
		if err := os.Mkdir(filepath.Join(s.dir, "in", "folder.envelope"), 0o700); err != nil {
			t.Fatal(err)
		}
		for range 2 {
			if alarms := s.look(t.Context()); len(alarms) != 0 {
				t.Errorf("a file under way alarms: %q", alarms)
			}
		}
		taken(beside)
		later.Store(int64(2 * time.Minute))
		if alarms := s.look(t.Context()); len(alarms) != 1 || !strings.Contains(alarms[0], "1102 files") ||
			!strings.Contains(alarms[0], "0000.envelope: malformed: an envelope is incomplete") {
			t.Errorf("alarms %q", alarms)
		}
		if left := s.files("in"); len(left) != bad+4 {
			t.Errorf("%d files are left, want %d", len(left), bad+4)
		}
		s.put("in", "0500.envelope", whole)
		s.look(t.Context())
		taken(half)
	})
}

// Promise: neither incomplete files nor uncollected receipts delay the import of a new envelope.
func TestGatewayTakesNewEnvelopes(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := prepare(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		w.startBehindTunnels(new(atomic.Int64))
		w.ready()
		a, b := w.parties["XA"], w.parties["XB"]
		s, journal := a.gateway(t), hotlinetest.NewJournal(b.Party, now())
		next := func() (hotline.ID, []byte) {
			d := journal.Send(b.Text(now(), "XA", "new"), now())
			return d.Statement.ID, a.enclose(t, d)
		}
		taken := func(id hotline.ID) {
			t.Helper()
			for range 2 {
				s.look(t.Context())
			}
			if _, err := a.ask(t, 0, &desk.Request{Show: &desk.ShowRequest{ID: id.String()}}); err != nil {
				t.Errorf("a new envelope was not taken: %v", err)
			}
		}
		id, raw := next()
		for i := range 100 {
			s.put("in", fmt.Sprintf("a%02d.envelope", i), raw[:len(raw)/2])
		}
		s.put("in", "z.envelope", raw[:len(raw)/2])
		s.look(t.Context())
		s.look(t.Context())
		s.put("in", "z.envelope", raw) // the file has arrived
		taken(id)
		for i := range 1024 {
			s.put("out", fmt.Sprintf("%04d.envelope", i), nil)
		}
		for i := range 70 {
			s.put("in", fmt.Sprintf("b%02d.envelope", i), raw)
		}
		id, raw = next()
		s.put("in", "c.envelope", raw)
		taken(id)
	})
}
