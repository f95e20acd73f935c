package node_test

import (
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
)

// askAs sends a request to the party's first node as an officer with one role.
func (p *party) askAs(t *testing.T, role hotline.Role, r *desk.Request) (last *desk.Reply, err error) {
	who := desk.Officer{Name: p.Name("P1"), Roles: []hotline.Role{role}}
	err = p.nodes[0].Handle(t.Context(), who, r, func(re *desk.Reply) error { last = re; return nil })
	return last, err
}

// events returns the events after a cursor, as a role sees them.
func (p *party) events(t *testing.T, role hotline.Role, after string) (list []desk.Event) {
	t.Helper()
	for more := true; more; {
		re, err := p.askAs(t, role, &desk.Request{Events: &desk.EventsRequest{After: after}})
		if err != nil {
			t.Fatal(err)
		}
		list, after, more = append(list, re.Events.Events...), re.Events.Next, re.Events.More
	}
	return list
}

func TestInterfaceForPrograms(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := newNetwork(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		w.ready()
		a, b := w.parties["XA"], w.parties["XB"]
		seenA, seenB := a.watch(t, 0), b.watch(t, 0)
		alert := w.warn("XA", "XB")

		step(t, "a watch tells addressees, references and timers, in fields that released desks know", func(t *testing.T) {
			e := wait(t, seenB, func(e desk.Event) bool { return e.Type == desk.EventDue && e.ID == alert.ID })
			if e.Duty != hotline.DutyAcknowledge || e.Due == 0 || e.Status != hotline.Actual {
				t.Errorf("due: %+v", e)
			}
			b.submit(t, 0, b.Acknowledgement(now(), alert))
			e = wait(t, seenA, func(e desk.Event) bool { return e.Kind == hotline.KindAcknowledgement })
			if e.Re == nil || *e.Re != alert.ID || !slices.Equal(e.To, []hotline.Party{"XA"}) || e.Cursor != "" || e.TLP != 0 {
				t.Errorf("acknowledgement: %+v", e)
			}
		})
		red := a.Text(now(), "XB", "secret", hotlinetest.In(*alert.InCase()), func(h *hotline.Header) { h.TLP = hotline.TLPRed })
		a.submit(t, 0, red)
		wait(t, seenB, func(e desk.Event) bool { return e.Type == desk.EventPage && e.ID == red.ID })
		w.settled("XA", "XB")
		all := b.events(t, hotline.Auditor, "")

		step(t, "each cursor leads to exactly the later events", func(t *testing.T) {
			var types []string
			for i, e := range all {
				types = append(types, string(e.Type))
				rest := b.events(t, hotline.Auditor, e.Cursor)
				if want := all[i+1:]; len(rest) < len(want) || len(want) > 0 && !reflect.DeepEqual(rest[:len(want)], want) {
					t.Errorf("after %s: %+v, want %+v", e.Cursor, rest, want)
				}
			}
			for _, want := range []string{"published", "received", "due", "accepted", "settled"} {
				if !slices.Contains(types, want) {
					t.Errorf("no event %s among %v", want, types)
				}
			}
		})
		step(t, "a cursor that names no entry of this log is refused", func(t *testing.T) {
			good := all[0].Cursor
			for cursor, want := range map[string]hotline.Code{
				"42": hotline.CodeMalformed, good + "0": hotline.CodeMalformed, "XB.1.x.00000000": hotline.CodeMalformed,
				a.events(t, hotline.Auditor, "")[0].Cursor: hotline.CodeInconsistent,
				good[:len(good)-8] + "00000000":            hotline.CodeInconsistent,
				"XB.1.999999.00000000":                     hotline.CodeInconsistent,
				strings.Replace(good, "XB.1.", "XB.2.", 1): hotline.CodeInconsistent,
			} {
				_, err := b.askAs(t, hotline.Auditor, &desk.Request{Events: &desk.EventsRequest{After: cursor}})
				if hotline.CodeOf(err) != want {
					t.Errorf("%s: %v, want %s", cursor, err, want)
				}
			}
		})
		step(t, "a reader sees nothing above its ceiling", func(t *testing.T) {
			for role, visible := range map[hotline.Role][]hotline.ID{hotline.ReaderRed: {alert.ID, red.ID},
				hotline.ReaderAmberStrict: {alert.ID}, hotline.ReaderAmber: {alert.ID}, hotline.ReaderGreen: nil} {
				inbox, err := b.askAs(t, role, &desk.Request{Inbox: &desk.InboxRequest{Limit: 100}})
				if err != nil {
					t.Fatal(err)
				}
				for _, id := range []hotline.ID{alert.ID, red.ID} {
					show, err := b.askAs(t, role, &desk.Request{Show: &desk.ShowRequest{ID: id.String()}})
					read := err == nil && show.Show.Body != nil && show.Show.Case == nil
					listed := slices.ContainsFunc(inbox.Inbox.Items, func(it desk.InboxItem) bool { return it.ID == id })
					told := slices.ContainsFunc(b.events(t, role, ""), func(e desk.Event) bool { return e.ID == id })
					want := slices.Contains(visible, id)
					if read != want || listed != want || told != want || !want && hotline.CodeOf(err) != hotline.CodeDenied {
						t.Errorf("%s, %s: read %t (%v), listed %t, event %t; want %t", role, id.Short(), read, err, listed, told, want)
					}
				}
			}
			if !b.hasDuty(t, red.ID) {
				t.Error("reading ended the duty to acknowledge")
			}
		})
		step(t, "a reader learns of a stricter retraction", func(t *testing.T) { checkStricterRetraction(t, w, alert) })
		step(t, "gather shows what show does", func(t *testing.T) { checkGather(t, b, alert) })
		step(t, "a ticket opens one case", func(t *testing.T) { checkTicketOpensOneCase(t, w, a) })
	})
}

func checkStricterRetraction(t *testing.T, w *network, alert *hotline.Statement) {
	a, b := w.parties["XA"], w.parties["XB"]
	seen := b.watch(t, 0)
	st := a.By(a.Header(hotline.KindRetract, now(), hotlinetest.In(*alert.InCase()), func(h *hotline.Header) {
		h.To, h.Re, h.Reason, h.TLP = alert.Header.To, &alert.ID, "mistaken", hotline.TLPRed
	}), &hotline.Words{Text: "secret"}, "O1", "R1")
	a.submit(t, 0, st)
	wait(t, seen, func(e desk.Event) bool { return e.Type == desk.EventReceived && e.ID == st.ID })
	for role, want := range map[hotline.Role]bool{hotline.ReaderAmber: true, hotline.ReaderGreen: false} {
		told := slices.ContainsFunc(b.events(t, role, ""), func(e desk.Event) bool { return e.ID == st.ID })
		_, err := b.askAs(t, role, &desk.Request{Show: &desk.ShowRequest{ID: st.ID.String()}})
		if told != want || hotline.CodeOf(err) != hotline.CodeDenied {
			t.Errorf("%s: event %t, show %v", role, told, err)
		}
		r, err := b.askAs(t, role, &desk.Request{Inbox: &desk.InboxRequest{Limit: 100}})
		if err != nil || slices.ContainsFunc(r.Inbox.Items, func(it desk.InboxItem) bool { return it.ID == st.ID }) != want {
			t.Errorf("%s: the inbox is %+v, %v", role, r, err)
		}
	}
}

// checkGather needs a case with an AMBER alert and its RED retraction.
func checkGather(t *testing.T, p *party, alert *hotline.Statement) {
	shown := func(role hotline.Role, r *desk.GatherRequest) (kinds []hotline.Kind) {
		who := desk.Officer{Name: "XB-P1", Roles: []hotline.Role{role}}
		err := p.nodes[0].Handle(t.Context(), who, &desk.Request{Gather: r}, func(r *desk.Reply) error {
			if r.Show == nil {
				return nil
			}
			kinds = append(kinds, r.Show.Item.Kind)
			alone, err := p.askAs(t, role, &desk.Request{Show: &desk.ShowRequest{ID: r.Show.Item.ID.String()}})
			if err == nil && (!slices.Equal(alone.Show.Body, r.Show.Body) || (alone.Show.Case == nil) != (r.Show.Case == nil)) {
				t.Errorf("%s: gather gives %+v, show %+v", role, r.Show, alone.Show)
			}
			return err
		})
		if err != nil && hotline.CodeOf(err) != hotline.CodeDenied || err != nil && kinds != nil {
			t.Errorf("%s: %v", role, err)
		}
		return kinds
	}
	both := []hotline.Kind{hotline.KindAlert, hotline.KindRetract}
	for role, want := range map[hotline.Role][]hotline.Kind{hotline.Liaison: both, hotline.Auditor: both,
		hotline.ReaderRed: both, hotline.ReaderAmber: both[:1], hotline.ReaderGreen: nil} {
		got := shown(role, &desk.GatherRequest{ID: alert.ID.String()[:8]})
		got = slices.DeleteFunc(got, func(k hotline.Kind) bool { return !slices.Contains(both, k) })
		if !slices.Equal(got, want) {
			t.Errorf("%s is shown %v, want %v", role, got, want)
		}
	}
	list := &desk.InboxRequest{Limit: 1, Kinds: both, Case: alert.InCase()}
	for want, r := range []*desk.GatherRequest{{Inbox: list, Only: desk.OnlyOurs}, {Inbox: list, Most: 1}, {Inbox: list}} {
		if got := shown(hotline.Liaison, r); len(got) != want {
			t.Errorf("%+v shows %v, want %d", r, got, want)
		}
	}
}

func checkTicketOpensOneCase(t *testing.T, w *network, a *party) {
	detect := func(ticket string, status hotline.Status) desk.SubmitView {
		body := &hotline.Detection{Text: "scans"}
		if err := body.SetTicket(ticket); err != nil {
			t.Error(err)
		}
		st := a.By(a.Header(hotline.KindDetection, now(), hotlinetest.Detected(now()), hotlinetest.Status(status)), body, "O1")
		re, err := a.ask(t, 0, &desk.Request{Submit: &desk.SubmitRequest{Statement: st.Raw, Once: true}})
		if err != nil {
			t.Error(err)
			return desk.SubmitView{}
		}
		return *re.Submit
	}
	exercise := detect("RT-1", hotline.Exercise)
	views := make([]desk.SubmitView, 8)
	var wg sync.WaitGroup
	for i := range views {
		wg.Go(func() { views[i] = detect("RT-1", hotline.Actual) })
	}
	wg.Wait()
	opened := 0
	for _, v := range views {
		if v.ID != views[0].ID || v.ID == exercise.ID || v.Time == 0 {
			t.Errorf("%+v, want the case %s", v, views[0].ID.Short())
		}
		if !v.Existing {
			opened++
		}
	}
	if opened != 1 || detect("RT-11", hotline.Actual).Existing {
		t.Errorf("%d calls opened the case, or another ticket opened none", opened)
	}
	a.stop(t, 0)
	a.nodes = nil
	w.startAll(a)
	w.ready()
	if v := detect("RT-1", hotline.Actual); v.ID != views[0].ID || !v.Existing {
		t.Errorf("after a restart: %+v, want the case %s", v, views[0].ID.Short())
	}
}
