package story

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/testnet/network"
)

// awaitOverdue waits until a duty of party p has reached each escalation step in turn, the last of
// them at the deadline. It returns the last page, and what the log records of the steps.
func awaitOverdue(ctx context.Context, p *network.Party, watch *network.Watch, subject hotline.ID, duty hotline.Duty,
	rungOffices ...string) (lastPage *desk.Event, logRecord string, err error) {
	var steps []string
	for _, office := range rungOffices {
		lastPage, err = watch.Wait(ctx, "the ladder reaches "+office, func(e *desk.Event) bool {
			return e.Type == desk.EventPage && e.ID == subject && e.Duty == duty && e.Office == office
		})
		if err != nil {
			return nil, "", err
		}
		steps = append(steps, fmt.Sprintf("%s at %s", office, FormatTime(lastPage.Time)))
	}
	if !lastPage.Overdue {
		return nil, "", fmt.Errorf("%s's director was woken before the deadline", p.Code)
	}
	return lastPage, fmt.Sprintf("%s; entry %d of %s: OVERDUE", strings.Join(steps, ", "), lastPage.Index, p.Code), nil
}

// playUnansweredAlert plays an alert that no officer of XB acknowledges.
func (s *scenario) playUnansweredAlert(ctx context.Context) error {
	m, _, err := s.submitDetection(ctx, hotline.Flash, nil,
		"A network operator reports by telephone that hosts in our territory flood a service of XB.")
	if err != nil {
		return err
	}
	if _, err := s.submitAssessment(ctx, m, ""); err != nil {
		return err
	}
	const text = "Hosts in our territory flood a service of yours. We shut them off."
	alert, v, err := s.draftAndReleaseAlert(ctx, m, text)
	if err != nil {
		return err
	}
	s.unread = alert
	s.addStep(s.xa, "a third case, reported by telephone: XA sends a FLASH alert",
		fmt.Sprintf("entry %d of XA: %s alert %s, signed by %s, number %d towards %s",
			v.Index, alert.Header.Precedence, alert.ID.Short(), s.xa.Officer("O1").Signers(alert),
			v.Sequences[0].N, v.Sequences[0].To), "what people report goes the same way as what sensors see")
	if err := s.awaitDelivery(ctx, alert, v.Time, text); err != nil {
		return err
	}
	_, rungs, err := awaitOverdue(ctx, s.xb, s.watchB, alert.ID, hotline.DutyAcknowledge, "desk", "deputy",
		"second-site", "director")
	if err != nil {
		return err
	}
	s.addStep(s.xb, "nobody answers; XB's ladder climbs to the director: OVERDUE", rungs,
		"XB's own nodes record XB's lapse, once and not before its time; nobody can switch that off quietly")
	e, err := s.watchA.Wait(ctx, "XB's escalation reaches XA", func(e *desk.Event) bool {
		return e.Type == desk.EventReceived && e.Kind == hotline.KindEscalation && m.matchesEvent(e)
	})
	if err != nil {
		return err
	}
	_, told, err := s.xa.Officer("U1").Show(ctx, e.ID)
	if err != nil {
		return err
	}
	s.addStep(s.xb, "XB's nodes tell XA that nobody answered",
		fmt.Sprintf("entry %d of XA: %s about %s, signed by %s", e.Index, e.Kind, told.Header.Re.Short(),
			s.xa.Officer("U1").Signers(told)),
		"both sides know; XA still proves that XB had the alert in time")
	return nil
}

// playUnreleasedAlert plays a case that needs an alert, which no officer of XA releases.
func (s *scenario) playUnreleasedAlert(ctx context.Context) error {
	m, _, err := s.submitDetection(ctx, hotline.Immediate, nil,
		"An operator of ours finds that a supplier's update server was used against clients in XB.")
	if err != nil {
		return err
	}
	m.facts = hotline.Facts{Nature: 1, Category: 3, Relation: 2, Sectors: []uint16{1}, Actor: 1,
		State: 1, Networks: []string{"198.51.100.0/24"}}
	v, err := s.submitAssessment(ctx, m, "Clients in XB load a changed update from this server. Block it.")
	if err != nil {
		return err
	}
	s.addStep(s.xa, "a fourth case: XB must be told, but no officer releases an alert",
		fmt.Sprintf("entry %d of XA: assessment %s", v.Index, v.ID.Short()),
		"XA owes an alert, by its own officer's signature")
	last, rungs, err := awaitOverdue(ctx, s.xa, s.watchA, m.assessment.ID, hotline.DutyAlert, "reminder",
		"deputy", "director")
	if err != nil {
		return err
	}
	s.addStep(s.xa, "XA's ladder climbs to the director: OVERDUE", rungs,
		"a party's own nodes record its own lapse")
	e, err := s.watchA.Wait(ctx, "the automatic alert goes out", func(e *desk.Event) bool {
		return e.Type == desk.EventAccepted && e.Kind == hotline.KindAutomaticAlert && m.matchesEvent(e)
	})
	if err != nil {
		return err
	}
	_, alert, err := s.xa.Officer("U1").Show(ctx, e.ID)
	if err != nil {
		return err
	}
	s.addStep(s.xa, "XA's nodes send the alert themselves",
		fmt.Sprintf("entry %d of XA: %s %s, signed by %s, %s after the deadline", e.Index, e.Kind, e.ID.Short(),
			s.xa.Officer("U1").Signers(alert), formatInterval(last.Due, e.Time)),
		"it carries the officer's signed assessment and nothing else: what was promised is enforced, and visibly no officer's word")
	if err := s.awaitDelivery(ctx, alert, e.Time, ""); err != nil {
		return err
	}
	return s.acknowledgeWhenPaged(ctx, alert)
}

// awaitLineTest waits for a line test and its reply, which prove that the quiet line works.
func (s *scenario) awaitLineTest(ctx context.Context) error {
	sent, err := s.watchA.Wait(ctx, "XA's group tests the line to XB", func(e *desk.Event) bool {
		return e.Type == desk.EventSettled && e.Kind == hotline.KindLineTest && e.Peer == s.xb.Code
	})
	if err != nil {
		return err
	}
	var reply *desk.ShowView
	_, err = s.watchA.Wait(ctx, "XB's group answers the line test", func(e *desk.Event) bool {
		if e.Type != desk.EventReceived || e.Kind != hotline.KindLineReply || e.From != s.xb.Code {
			return false
		}
		view, st, err := s.xa.Officer("U1").Show(ctx, e.ID)
		if err != nil || st.Header.Re == nil || *st.Header.Re != sent.ID {
			return false
		}
		reply = view
		return true
	})
	if err != nil {
		return err
	}
	v, err := s.xa.Officer("U1").Status(ctx)
	if err != nil {
		return err
	}
	var tested []string
	for _, p := range v.Peers {
		if p.Missed == 0 && p.Tested != 0 {
			tested = append(tested, string(p.Party))
		}
	}
	s.addStep(s.xa, fmt.Sprintf("a line test to XB is answered, as one is every %d s",
		s.w.Documents.Convention().Terms.LineTest/1000),
		fmt.Sprintf("entry %d of XA: line-reply; tested and not missed: %s", reply.Item.Index,
			strings.Join(tested, ", ")),
		"silence on this line means that nothing happened: signing, commit, delivery and receipt work in both directions")
	return nil
}

// acknowledgeLate acknowledges the unanswered alert after its deadline; the duty stays overdue.
func (s *scenario) acknowledgeLate(ctx context.Context) error {
	ack, v, err := s.xb.Officer("L2").Acknowledge(ctx, s.unread)
	if err != nil {
		return err
	}
	const logged = "the late acknowledgement is in both logs"
	if _, err := s.watchA.Wait(ctx, logged, network.EventMatcher(desk.EventReceived, ack.ID)); err != nil {
		return err
	}
	if _, err := s.watchB.Wait(ctx, logged, network.EventMatcher(desk.EventSettled, ack.ID)); err != nil {
		return err
	}
	stop, err := s.watchB.Wait(ctx, "the pages for the late alert stop",
		network.EventMatcher(desk.EventStop, s.unread.ID))
	if err != nil {
		return err
	}
	s.addStep(s.xb, "XB acknowledges the FLASH alert late; the lapse stays on record",
		fmt.Sprintf("entry %d of XB: acknowledgement; XB says at %s: %s %s", v.Index, FormatTime(stop.Time),
			stop.Type, stop.Duty),
		"doing it late ends the alarm and does not erase the lapse")
	return nil
}

// lapse is a missed deadline that the auditor is expected to find in the demonstration.
type lapse struct {
	class audit.Class
	code  audit.Code
	party hotline.Party
}

// auditLogs exports and audits all logs.
func (s *scenario) auditLogs(ctx context.Context) error {
	if err := exportAndReport(ctx, s.w, s.report); err != nil {
		return err
	}
	var sizes, got []string
	for _, p := range s.report.Parties {
		sizes = append(sizes, fmt.Sprintf("%s %d entries", p.Party, p.Size))
	}
	want := []lapse{{audit.Terms, audit.AlertOverdue, s.xa.Code}, {audit.Terms, audit.AcknowledgeOverdue, s.xb.Code}}
	var found []lapse
	for _, o := range s.report.Observations {
		found = append(found, lapse{o.Class, o.Code, o.Party})
		got = append(got, fmt.Sprintf("%s %s in entry %d of %s: %s", o.Class, o.Code, o.Entry, o.Party, o.Text))
	}
	if !slices.Equal(found, want) {
		return fmt.Errorf("the auditor should observe exactly the two lapses of the story, and observes: %s",
			strings.Join(got, "; "))
	}
	s.addStep(nil, "the auditor replays all logs: no broken rule, two missed deadlines",
		strings.Join(sizes, ", ")+"; "+strings.Join(got, "; "),
		"every signature verifies, every decision comes out the same when made again, the logs agree: exactly the lapses of the story, no broken rule")
	return nil
}
