package node_test

import (
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/testnet/quick"
)

// Promise: an inquiry whose reply was retracted is on the list of both parties until another reply
// stands, although no duty runs.
func TestRetractedReplyIsListedOnBothSides(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := prepare(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		a, b := w.parties["XA"], w.parties["XB"]
		w.startAll(a)
		w.startAll(b)
		w.ready()
		q := a.By(a.Header(hotline.KindInquiry, now(), hotlinetest.To("XB")),
			&hotline.Inquiry{Questions: []string{"Whose?"}}, "O1", "R1")
		say := func(k hotline.Kind, re *hotline.Statement, text string, o hotlinetest.Option) *hotline.Statement {
			st := b.By(b.Header(k, now(), hotlinetest.To("XA"), hotlinetest.In(*q.InCase()), hotlinetest.Re(re.ID), o),
				&hotline.Words{Text: text}, "O1", "R1")
			b.submit(t, 0, st)
			return st
		}
		listed := func(want bool, cause desk.Cause, p *party, class hotline.Duty) {
			until(t, "the list of "+string(p.Code), func() bool {
				re, err := p.ask(t, 0, &desk.Request{Status: &desk.StatusRequest{Attention: true}})
				return err == nil && want == slices.ContainsFunc(re.Attention.Items, func(it desk.Item) bool {
					return it.Cause == cause && it.Duty.Subject == q.ID && it.Duty.Class == class
				})
			})
		}
		a.submit(t, 0, q)
		listed(true, desk.CauseDuty, b, hotline.DutyReply)
		reply := say(hotline.KindReply, q, "Ours.", hotlinetest.Disposes(hotline.Conclusive))
		say(hotline.KindRetract, reply, "Wrong.", hotlinetest.Reason("mistaken"))
		listed(true, "answer-retracted", b, hotline.DutyReply)
		listed(true, "answer-retracted", a, hotline.DutyAwaitReply)
		say(hotline.KindReply, q, "Not ours.", hotlinetest.Disposes(hotline.Conclusive))
		listed(false, "answer-retracted", b, hotline.DutyReply)
		listed(false, "answer-retracted", a, hotline.DutyAwaitReply)
	})
}

// Promise: a retraction does not overtake the less urgent alert that replaces its subject, on the
// line or through a third party. The addressee would await reports that the sender does not owe.
func TestRetractionFollowsItsReplacement(t *testing.T) {
	quick.Omit(t, "a long story of several nodes")
	t.Parallel()
	for _, parties := range [][]hotline.Party{{"XA", "XB"}, {"XA", "XB", "XC"}} {
		simulate(t, func(t *testing.T) {
			w, cut := prepare(t, hotlinetest.Terms("crisis"), 1, parties...), new(atomic.Bool)
			w.startWithoutLine(cut)
			w.ready()
			a, atB, to := w.parties["XA"], w.parties["XB"].watch(t, 0), parties[1:2]
			submit := func(st *hotline.Statement) *hotline.Statement {
				a.submit(t, 0, st)
				return st
			}
			arrival := func() desk.Event {
				return wait(t, atB, func(e desk.Event) bool {
					return e.Type == desk.EventReceived && (e.Kind == hotline.KindAlert || e.Kind == hotline.KindRetract)
				})
			}
			assessment := submit(a.Assessment(now(), submit(a.Detection(now())), to))
			wrong := submit(a.Alert(now(), assessment, to))
			arrival()

			cut.Store(true)
			right := submit(a.Alert(now(), assessment, to, hotlinetest.Precedence(hotline.Immediate)))
			retraction := submit(a.By(a.Header(hotline.KindRetract, now(), hotlinetest.To("XB"),
				hotlinetest.In(*wrong.InCase()), hotlinetest.Re(wrong.ID), hotlinetest.Reason("mistaken"),
				hotlinetest.Precedence(hotline.Flash)), &hotline.Words{Text: "Wrong."}, "O1", "R1"))
			if len(parties) == 2 {
				time.Sleep(2 * time.Minute)
				cut.Store(false)
			}
			if first, second := arrival(), arrival(); first.ID != right.ID || second.ID != retraction.ID {
				t.Errorf("%d parties: XB logged the %s before the %s", len(parties), first.Kind, second.Kind)
			}
		})
	}
}

// Promise: in envelopes too a retraction follows its replacement, in whichever order they are read.
// An envelope that was lost delays it only until its second reading.
func TestRetractionInAnEnvelopeWaitsOnce(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := prepare(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		w.startBehindTunnels(new(atomic.Int64))
		w.ready()
		a, b := w.parties["XA"], w.parties["XB"]
		send := func(st *hotline.Statement) []byte {
			a.submit(t, 0, st)
			return a.envelopes(t, desk.OutgoingRequest{To: "XB", ID: st.ID.String()})[0].Envelope
		}
		read := func(what string, envelope []byte, want hotline.Code) {
			t.Helper()
			if _, err := b.take(t, envelope); (err == nil) != (want == "") || err != nil && hotline.CodeOf(err) != want {
				t.Errorf("%s: %v, want %q", what, err, want)
			}
		}
		detection, to := a.Detection(now()), []hotline.Party{"XB"}
		assessment := a.Assessment(now(), detection, to)
		a.submit(t, 0, detection)
		a.submit(t, 0, assessment)
		retract := func(st *hotline.Statement) []byte {
			return send(a.By(a.Header(hotline.KindRetract, now(), hotlinetest.To("XB"), hotlinetest.In(*st.InCase()),
				hotlinetest.Re(st.ID), hotlinetest.Reason("mistaken")), &hotline.Words{Text: "Wrong."}, "O1", "R1"))
		}
		first, second := a.Alert(now(), assessment, to), a.Alert(now()+1, assessment, to)
		read("an alert", send(first), "")
		read("its replacement", send(second), "")
		read("a retraction in its turn", retract(first), "")

		send(a.Alert(now()+2, assessment, to))
		early := retract(second)
		read("a retraction before its turn", early, hotline.CodeBusy)
		read("the same again", early, "")
		read("a copy", early, "")
	})
}
