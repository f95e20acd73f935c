package main

import (
	"context"
	"fmt"
	"io"
	"regexp"
	"strings"
	"testing"
	"time"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/cmd/hotline/internal/signing"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/ops/officer/terminal"
)

// queue is a node with three texts that wait for an acknowledgement: an overdue one, a new FLASH,
// and a FLASH of an exercise. It tells the duties by their deadline and the statements by their
// place in the log.
func queue(t *testing.T) (s *cli.Session, overdue, flash, exercise *hotline.Statement) {
	t.Helper()
	a, b := hotlinetest.NewParty("XA", "seat"), hotlinetest.NewParty("XB", "seat")
	hotlinetest.Convention(hotlinetest.Terms("crisis"), a, b)
	overdue = b.Text(hotlinetest.Epoch, "XA", "Taken back.", hotlinetest.Precedence(hotline.Priority))
	exercise = b.Text(hotlinetest.Epoch+1, "XA", "Only an exercise.", hotlinetest.Precedence(hotline.Flash),
		hotlinetest.Status(hotline.Exercise))
	flash = b.Text(hotlinetest.Epoch+2, "XA", "A worm.", hotlinetest.Precedence(hotline.Flash))
	all := []*hotline.Statement{overdue, exercise, flash}
	item := func(i int) desk.InboxItem {
		h := &all[i].Header
		return desk.InboxItem{Index: uint64(i + 1), ID: all[i].ID, Kind: h.Kind, From: "XB",
			Precedence: h.Precedence, Status: h.Status, Direction: desk.Received, Ack: &desk.AckView{}}
	}
	s = sessionAt(t, hostFunc(func(_ context.Context, r *desk.Request, send func(*desk.Reply) error) error {
		switch {
		case r.Status != nil:
			v := &desk.StatusView{Party: "XA"}
			for i, st := range all {
				v.Duties = append(v.Duties,
					desk.DutyView{Class: hotline.DutyAcknowledge, Subject: st.ID, Peer: "XB", Precedence: st.Header.Precedence,
						Status: st.Header.Status, Opened: st.Header.Issued, Deadline: hotlinetest.Epoch + hotline.Time(i)})
			}
			return send(&desk.Reply{Status: v})
		case r.Show != nil:
			for i, st := range all {
				if strings.HasPrefix(st.ID.String(), r.Show.ID) {
					return send(&desk.Reply{Show: &desk.ShowView{Item: item(i), Raw: st.Raw, Scope: hotline.Common()}})
				}
			}
		}
		return hotline.Refuse(hotline.CodeNotFound, "not there")
	}))
	return s, overdue, flash, exercise
}

// TestWatchNamesWhatIsMostUrgent: while a new FLASH rings, the watch names the FLASH, not an older
// statement that is overdue.
func TestWatchNamesWhatIsMostUrgent(t *testing.T) {
	s, overdue, flash, _ := queue(t)
	w := signing.NewWatch(s)
	w.Refresh(t.Context())
	w.RingIfDue()
	if line := fmt.Sprint(s.Out); !strings.Contains(line, "hotline ack "+flash.ID.Short()) || strings.Contains(line, overdue.ID.Short()) {
		t.Error(line)
	}
}

// TestInboxBeginsWithWhatIsMostUrgent: statements that wait for a person stand first, even if they
// are older than the rest of the list.
func TestInboxBeginsWithWhatIsMostUrgent(t *testing.T) {
	s, overdue, flash, exercise := queue(t)
	page := []desk.InboxItem{{ID: hotline.ID{9}}, {ID: exercise.ID}, {ID: hotline.ID{8}}}
	got, err := s.Reader().UrgentFirst(t.Context(), page, 10)
	if err != nil {
		t.Fatal(err)
	}
	var ids []string
	for _, it := range got {
		ids = append(ids, it.ID.Short())
	}
	want := []string{flash.ID.Short(), overdue.ID.Short(), exercise.ID.Short(), hotline.ID{9}.Short(), hotline.ID{8}.Short()}
	if strings.Join(ids, " ") != strings.Join(want, " ") {
		t.Errorf("got  %v\nwant %v", ids, want)
	}
}

// TestAckWithoutIDAsksAboutTheMostUrgent: the officer reads the most urgent statement and says yes
// before the signature.
func TestAckWithoutIDAsksAboutTheMostUrgent(t *testing.T) {
	s, _, flash, _ := queue(t)
	var shown strings.Builder
	s.Err, s.In, s.Self = &shown, strings.NewReader("no\n"), &hotline.Officer{Name: "XA-L1"}
	if err := runAt(t.Context(), s, "ack"); err == nil ||
		fault.Explain(err).Code != string(fault.CodeStopped) {
		t.Errorf("a no is answered with %v", err)
	}
	if !strings.Contains(shown.String(), flash.ID.String()) || !strings.Contains(shown.String(), "acknowledgement as XA-L1? [y/N]") {
		t.Errorf("shown: %q", shown.String())
	}
}

// TestTitleSaysWhatAStatementIs: one line with kind, sender and first words.
func TestTitleSaysWhatAStatementIs(t *testing.T) {
	s, _, flash, _ := queue(t)
	says := &hotline.Note{Text: "A worm writes to controllers of your water works,\nand nothing stops the worm on its way to you."}
	want := "[!] ACTUAL FLASH text from XB: A worm writes to controllers of your water works, and…"
	if got := s.NewPrinter(io.Discard).Title(&flash.Header, says); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

// TestVerbThatDidNothingFails: a command without any effect never ends like a successful one.
func TestVerbThatDidNothingFails(t *testing.T) {
	s := sessionAt(t, hostFunc(func(_ context.Context, _ *desk.Request, _ func(*desk.Reply) error) error {
		return hotline.Refuse(hotline.CodeNotFound, "")
	}))
	s.Settings = &home.Settings{Prefixes: []string{"198.51.100.0/24"}}
	for feed, want := range map[string]string{
		strings.Repeat("<no json>\n", 206): "206 of 206 lines cannot be read as suricata; line 1: ",
		"":                                 "",
		// the sensor still writes the last line
		"{\"event_type\":\"stats\",\"timestamp\":\"2026-12-01T12:00:00.000000+0000\"}\n{\"event_ty": "",
	} {
		s.In = strings.NewReader(feed)
		err := runAt(t.Context(), s, "detect", "--from", "suricata", "-")
		if want == "" && err != nil ||
			want != "" && (err == nil || !strings.Contains(err.Error(), want) || fault.Explain(err).Effect != fault.Refused) {
			t.Errorf("%.40q: %v, want %q", feed, err, want)
		}
	}
	err := runAt(t.Context(), s, "send", "supplement", "01234567", "--file", "body.json", "--text", "Not said.",
		"--precedence", "FLASH")
	if err == nil || fault.Explain(err).Effect != fault.Invalid || !strings.Contains(err.Error(), "leave out --text ") {
		t.Errorf("--file and --text: %v", err)
	}
	if err := runAt(t.Context(), s, "release", "--yes"); err == nil || fault.Explain(err).Effect != fault.Invalid {
		t.Errorf("release --yes without an id: %v", err)
	}
}

// Promise: on a terminal, a statement has the officer's local time beside each time in UTC. Piped
// output has UTC alone, as programs read it.
func TestShownTimesAreLocalToo(t *testing.T) {
	s, _, flash, _ := queue(t)
	v, st, err := s.Connection().Find(t.Context(), flash.ID.String())
	if err != nil {
		t.Fatal(err)
	}
	v.Item.Time, v.Item.Ack.Deadline = hotlinetest.Epoch+1, hotlinetest.Epoch+2
	utc := regexp.MustCompile(`\d\d:\d\d:\d\dZ`)
	for _, zone := range []*time.Location{nil, time.FixedZone("DESK", 3600)} {
		var out strings.Builder
		p := terminal.NewSheet(&out, s.ReaderCodebook())
		p.Zone = zone
		p.WriteEntry(s.Documents, v, st, nil)
		times, local := len(utc.FindAllString(out.String(), -1)), strings.Count(out.String(), " DESK)")
		if want := map[bool]int{true: times}[zone != nil]; times < 3 || local != want {
			t.Errorf("%d times, %d of them local too, want %d:\n%s", times, local, want, out.String())
		}
	}
}
