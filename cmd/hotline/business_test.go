package main

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/testnet/long"
	"example.org/hotline/testnet/network"
	"example.org/hotline/testnet/quick"
)

// business returns the rows of business that the list has at a later time.
func (d *openDesk) business(after time.Duration) []listedItem {
	return slices.DeleteFunc(d.list(after), func(it listedItem) bool { return it.kind != "business" })
}

// Promise: open business stays on the list until a statement or its time ends it, and no longer.
func TestBusinessLeavesTheList(t *testing.T) {
	quick.Omit(t, "a network for each row")
	const day = 24 * time.Hour
	retract := func(d *openDesk, id string) {
		d.release("XB", "XA", "retract", id, "--reason", "mistaken", "--text", "No.")
	}
	notice := func(d *openDesk) string { return d.acknowledge("XA", d.notice("XB", "198.51.100.64/28")) }
	call := func(d *openDesk, more ...string) string {
		return d.acknowledge("XA", d.sign("XB-A1", append([]string{"send", "consult", "--to", "XA", "--text", "Meet."}, more...)...))
	}
	answered := func(more ...string) func(*openDesk) string {
		return func(d *openDesk) string {
			return d.release("XA", "XB", "reply", call(d, more...), "--disposition", "final", "--text", "Yes.")
		}
	}
	admission := func(d *openDesk) string {
		return d.arrives("XC", d.flashByTwo("admit", d.alert(), "--adviser", "XC")).ID.String()
	}
	for _, c := range []struct {
		name, at string
		begin    func(*openDesk) string
		end      func(*openDesk, string)
		lasts    time.Duration // if nothing ends it; 0 for ever
	}{
		{"a notice", "XA", notice, retract, day},
		{"a question", "XA", (*openDesk).question, retract, 7*day + time.Hour},
		{"a call that we must answer", "XA", func(d *openDesk) string { return call(d) }, retract, 0},
		{"an answered call", "XA", answered(), nil, 30 * day},
		{"an answered call with a time", "XA", answered("--proposed", inUTC(2*day)), nil, 2 * day},
		{"a call for which a state proposes another time", "XA", func(d *openDesk) string {
			return d.release("XA", "XB", "reply", call(d, "--proposed", inUTC(2*day)), "--disposition", "final",
				"--attendance", "another-time", "--text", "Later.")
		}, nil, 9 * day},
		{"help that we have promised", "XA", func(d *openDesk) string {
			request := d.acknowledge("XA", d.sign("XB-O1", "send", "assistance-request", "--to", "XA", "--form", "legal", "--text", "Help."))
			return d.acknowledge("XB", d.sign("XA-A1", "send", "assistance-response", request, "--disposition", "approved", "--text", "Yes."))
		}, nil, 7 * day},
		{"an admission", "XC", admission,
			func(d *openDesk, id string) { d.flash("XC-A1", "finding", id, "--confidence", "high") }, 30 * day},
		{"a suspension", "XA", func(d *openDesk) string { return d.acknowledge("XA", d.suspension("suspended")) },
			func(d *openDesk, _ string) { d.acknowledge("XA", d.suspension("resumed")) }, 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			d := newOpenDesk(t, withAdviser)
			id := c.begin(d)
			d.sitDown(c.at + "-A1")
			want := func(after time.Duration, rows int) {
				if got := len(d.business(after)); got != rows {
					t.Errorf("after %v: %d rows, want %d:\n%s", after, got, rows, d.status())
				}
			}
			if c.lasts == 0 {
				want(400*day, 1)
			} else {
				want(c.lasts-time.Hour, 1)
				want(c.lasts+time.Hour, 0)
			}
			if c.end == nil {
				return
			}
			hasRow := func(want bool) func() (string, bool) {
				return func() (string, bool) {
					page := d.now()
					return page, strings.Contains(page, `id="business-hotline-`+id) == want
				}
			}
			d.await("the row on Now", hasRow(true))
			c.end(d, id)
			want(0, 0)
			d.await("the row to leave Now", hasRow(false))
		})
	}
}

// Promise: one party's 1,000 notices, each for the whole internet and for ten years, hide no other
// party's business and keep no alarm off any screen. The screens say how many they did not read.
func TestManyNoticesHideNothing(t *testing.T) {
	long.Test(t, "sends 1,000 statements")
	t.Parallel()
	d := newOpenDesk(t, func(o *network.Options) { o.Parties = 3 })
	d.acknowledge("XA", d.notice("XC", "198.51.100.64/28"))
	var last *hotline.Statement
	for n := range 1000 {
		now := hotline.Time(time.Now().UnixMilli())
		st, err := d.net.Party("XB").Officer("O1").Sign(network.Letter{Kind: hotline.KindAdvanceNotice,
			Precedence: hotline.Routine, To: []hotline.Party{"XA"},
			Body: &hotline.AdvanceNotice{Activity: 1, From: now, Until: now + 3650*24*3600_000,
				Networks: []string{"0.0.0.0/0", "::/0"}, Text: fmt.Sprint("Cover ", n)}})
		d.must(err)
		_, err = d.net.Party("XB").Officer("O1").Submit(d.Context(), st, "")
		d.must(err)
		last = st
	}
	d.arrives("XA", last.ID.String())
	d.arrives("XA", d.flash("XC-L1", "send", "text", "--to", "XA"))
	d.sitDown("XA-L1")
	d.await("the alarm in watch, which leaves what does not fit to status", func() (string, bool) {
		frame := d.watch()
		return frame, strings.Contains(frame, "Call me now")
	})
	screens := map[string]func() string{onNow: d.now, inStatus: d.status, onShift: d.shift,
		atHandover: d.handover, inHandover: d.handoverText, inReport: d.report}
	for name, read := range screens {
		for _, want := range []string{"Call me now", "198.51.100.64/28", "not read: 980"} {
			d.await(name+" to show "+want, func() (string, bool) {
				text := read()
				return text, strings.Contains(text, want)
			})
		}
	}
}

// Promise: a row of business has the strictest label of all that it quotes, and a reader below that
// label sees none of its words.
func TestBusinessKeepsItsLabel(t *testing.T) {
	quick.Omit(t, "runs a network")
	t.Parallel()
	d := newOpenDesk(t, func(o *network.Options) { o.Reader = hotline.ReaderAmber })
	d.acknowledge("XA", d.notice("XB", "198.51.100.64/28", "--tlp", "RED"))
	d.acknowledge("XA", d.ask("XB", "XA", "--tlp", "RED"))
	d.acknowledge("XA", d.suspension("suspended", "--tlp", "RED"))
	call := d.acknowledge("XB", d.sign("XA-A1", "send", "consult", "--to", "XB", "--text", "Meet.", "--tlp", "GREEN"))
	d.release("XB", "XA", "reply", call, "--disposition", "final", "--text", "Zebra crossing", "--tlp", "RED")
	d.sitDown("XA-A1") // whose telephone lists the vote
	rows := d.business(0)
	if len(rows) != 4 || slices.ContainsFunc(rows, func(it listedItem) bool { return it.TLP != hotline.TLPRed }) {
		t.Errorf("want four RED rows: %+v", rows)
	}
	for name, read := range map[string]func() string{onNow: d.now, inStatus: d.status, onShift: d.shift} {
		d.await("four labels in "+name, func() (string, bool) {
			text := read()
			return text, strings.Count(text, "TLP:RED") >= 4
		})
	}
	handover := []string{"send", "handover", "--releaser", "XA-L2", "--tlp", "AMBER", "--text", "XB says: For now.", "--json"}
	if _, err := d.execute(d.Context(), "XA-L1", nil, handover...); !strings.Contains(fmt.Sprint(err), "stricter-value") {
		t.Errorf("a handover repeats RED words without a doubt: %v", err)
	}
	for name, text := range map[string]string{"a reader of AMBER": d.run("XA-P1", "inbox"), onTelephone: d.telephone()} {
		for _, secret := range []string{"Zebra crossing", "198.51.100.64", "For now"} {
			if strings.Contains(text, secret) {
				t.Errorf("%s sees %q:\n%s", name, secret, text)
			}
		}
	}
}
