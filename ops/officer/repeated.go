package officer

import (
	"context"
	"reflect"
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/view"
)

// Two officers may report one event at the same minute. The second one hears of the first report
// before the own one leaves, and may still send it.

const (
	repeatSpan  = hotline.SubmitWindow // an older statement repeats nothing
	mostReports = 64                   // statements that one search opens, the newest first
	sameMinutes = 10 * 60_000          // between two officers' detections of probably one event
	// for the group's answers: a slow node delays no warning for longer
	reportsWait = 3 * time.Second
)

// reports lists the kinds that begin or tell an event: a second one would pass for a second event.
var reports = []hotline.Kind{hotline.KindDetection, hotline.KindAlert, hotline.KindInquiry}

// Header returns the choices of a message as the header that Prepare completes.
func (m *Message) Header() hotline.Header {
	return hotline.Header{Kind: m.Kind, Status: m.Status, Precedence: m.Precedence, TLP: m.TLP,
		To: partySet(m.To), Notify: partySet(m.Notify), Case: m.Case, Re: m.Re,
		Detected: m.Detected, Verdict: m.Verdict, Answers: m.Answers, Always: m.Always, Reason: m.Reason,
		Disposition: m.Disposition, Seats: m.Seats}
}

// Reported returns a failure that names an earlier report of the same event, sent or drafted; nil:
// there is none. Only reports of status ACTUAL count. A log that cannot be read here stops no
// warning.
func (s *Reader) Reported(ctx context.Context, h *hotline.Header, body hotline.Body) error {
	if h.Status != hotline.Actual || !slices.Contains(reports, h.Kind) {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, reportsWait)
	defer cancel()
	same := func(x *hotline.Header, text hotline.Body) bool {
		return !reflect.DeepEqual(x, h) && meet(x, h) && s.sameEvent(x, text, h, body)
	}
	drafts, _ := s.Drafts(ctx)
	for i := range drafts {
		d := &drafts[i]
		if x := &d.Statement.Header; x.Kind == h.Kind && same(x, d.Body) {
			return repeated("hotline release lists the drafts that wait", h.Kind, d.Statement.ID, d.Since)
		}
	}
	return s.reported(ctx, h.Kind, same)
}

func repeated(next string, k hotline.Kind, id hotline.ID, t hotline.Time) error {
	return Say(CodeRepeated, next, "reported-already", "kind", k, "id", id.Short(), "time", view.Clock(t))
}

// meet reports whether two statements of one kind and status go to the same seats of a party, or
// both to none.
func meet(x, h *hotline.Header) bool {
	return x.Status == h.Status && x.Seats == h.Seats &&
		(len(h.To) == 0 || slices.ContainsFunc(x.To, func(p hotline.Party) bool { return slices.Contains(h.To, p) }))
}

// sameEvent reports whether h is probably a second report of the event of x: the same words or
// sensor's hit, an alert in the same case that is no more urgent, or an observation a few minutes
// after one of another officer.
func (s *Reader) sameEvent(x *hotline.Header, text hotline.Body, h *hotline.Header, body hotline.Body) bool {
	switch d := body.(type) {
	case *hotline.Alert:
		if reflect.DeepEqual(x.Case, h.Case) && x.Precedence <= h.Precedence {
			return true
		}
	case *hotline.Detection:
		if first, ok := text.(*hotline.Detection); ok && first.Hit != nil && d.Hit != nil {
			return first.Hit.Key == d.Hit.Key
		}
		if x.Authors[0] != s.Self.Key.ID() && s.Time()-x.Issued < sameMinutes {
			return true
		}
	}
	return reflect.DeepEqual(text, body)
}

// reported returns a failure that names the newest own statement of a kind for which same returns
// true.
func (s *Reader) reported(ctx context.Context, k hotline.Kind,
	same func(*hotline.Header, hotline.Body) bool) (found error) {
	opened, since := 0, s.Time()-hotline.Time(repeatSpan.Milliseconds())
	_ = s.conn.search(ctx, desk.InboxRequest{Kinds: []hotline.Kind{k}, Since: since},
		func(it *desk.InboxItem) (bool, error) {
			if it.Kind != k || it.From != s.Party() {
				return it.Time >= since, nil
			}
			opened++
			_, st, body, err := s.Read(ctx, it.ID.String())
			if err == nil && same(&st.Header, body) {
				found = repeated("hotline show "+it.ID.Short()+" shows the first one", k, it.ID, it.Time)
			}
			return found == nil && opened < mostReports && it.Time >= since, nil
		})
	return found
}

// adopted returns a failure that names the detection which adopted the hit with this key; nil:
// there is none.
func (s *Reader) adopted(ctx context.Context, key string) error {
	return s.reported(ctx, hotline.KindDetection, func(_ *hotline.Header, body hotline.Body) bool {
		d, ok := body.(*hotline.Detection)
		return ok && d.Hit != nil && strings.HasPrefix(d.Hit.Key, key)
	})
}
