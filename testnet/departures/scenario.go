package departures

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/words"
	"example.org/hotline/testnet/network"
)

// scenario is one run of the scenario for protocol violations. Three parties exchange the
// same statements with or without a protocol violation, so any extra audit finding is due to the
// violation.
type scenario struct {
	w          *network.Network
	violation  string
	xa, xb, xc *network.Party
	watches    map[hotline.Party]*network.Watch // events seen by each party's auditor
	alert      *hotline.Statement               // XB's alert to both other parties
}

// playProtocolViolation runs the scenario in which a party breaks the protocol in the named way.
func playProtocolViolation(ctx context.Context, w *network.Network, violation string) error {
	d := &scenario{w: w, violation: violation, xa: w.Party("XA"), xb: w.Party("XB"), xc: w.Party("XC"),
		watches: map[hotline.Party]*network.Watch{}}
	for _, p := range w.Parties {
		watch, err := p.Officer("U1").Watch(ctx)
		if err != nil {
			return err
		}
		defer watch.Close()
		d.watches[p.Code] = watch
	}
	for _, part := range []struct {
		what string
		do   func(context.Context) error
	}{
		{"greetings", d.exchangeTexts}, {"XB warns both", d.sendAndAcknowledgeAlert},
		{"XA inquires", d.exchangeInquiryAndReply},
		{"XA writes to XB", d.sendTextToXB},
		{"XB acknowledges late", d.playLateAck}, {"XB revokes a key", d.playRevocation}, {"farewells", d.exchangeTexts},
		{"XB passes an envelope on", d.sendTextViaRelay}, {"XD answers in envelopes", d.playOfflineParty},
	} {
		if err := part.do(ctx); err != nil {
			return fmt.Errorf("%s: %w", part.what, err)
		}
	}
	return nil
}

// awaitReceipts waits until the sender of a statement has the receipt of each addressee.
func (d *scenario) awaitReceipts(ctx context.Context, st *hotline.Statement) error {
	for _, by := range st.Header.To {
		_, err := d.watches[st.Header.From].Wait(ctx,
			fmt.Sprintf("%s has receipted %s %s", by, st.Header.Kind, st.ID.Short()), func(e *desk.Event) bool {
				return e.Type == desk.EventSettled && e.ID == st.ID && e.Peer == by
			})
		if err != nil {
			return err
		}
	}
	return nil
}

// send has the authors of a letter sign and submit it, and waits for its receipts.
func (d *scenario) send(ctx context.Context, o *network.Officer, l network.Letter) (st *hotline.Statement, err error) {
	if l.With == nil {
		st, _, err = o.Say(ctx, l)
	} else {
		st, err = network.SubmitWithTwoSignatures(ctx, o, l)
	}
	if err != nil {
		return nil, err
	}
	return st, d.awaitReceipts(ctx, st)
}

func (d *scenario) sendText(ctx context.Context, from, to *network.Party,
	precedence hotline.Precedence) (*hotline.Statement, error) {
	o := from.Officer("O1")
	return d.send(ctx, o, network.UnsignedText(precedence, to.Code, "a text of "+o.Name))
}

// exchangeTexts sends a text between XB and each other party, in both directions, so that XB signs
// proofs for both at the beginning and the end of the day.
func (d *scenario) exchangeTexts(ctx context.Context) error {
	for _, line := range [][2]*network.Party{{d.xa, d.xb}, {d.xb, d.xa}, {d.xc, d.xb}, {d.xb, d.xc}} {
		if _, err := d.sendText(ctx, line[0], line[1], hotline.Routine); err != nil {
			return err
		}
	}
	return nil
}

// sendAndAcknowledgeAlert lets XB detect, assess and alert both other parties, which acknowledge.
func (d *scenario) sendAndAcknowledgeAlert(ctx context.Context) error {
	o := d.xb.Officer("O1")
	facts := hotline.Facts{Nature: 1, Category: 5, Relation: 1, Actor: 1, State: 1,
		Indicators: []string{"198.51.100.23"}}
	detection, _, err := o.Say(ctx,
		network.UnsignedDetection(hotline.Priority, "connections from 198.51.100.23 to many hosts"))
	if err != nil {
		return err
	}
	assessment, _, err := o.Say(ctx, network.UnsignedAssessment(detection, facts, "", d.xa.Code, d.xc.Code))
	if err != nil {
		return err
	}
	letter := network.UnsignedAlert(detection, assessment, d.xb.Officer("R1"), facts,
		"Connections from our networks to yours were seen.")
	letter.Assessed = 0 // The alert may leave this time out.
	if d.violation == "backdate" {
		// The officers put the same false time on the alert as their modified node puts in its log.
		letter.Issued = network.Now() - hotline.Time(time.Hour.Milliseconds())
	}
	if d.alert, err = d.send(ctx, o, letter); err != nil {
		return err
	}
	for _, p := range []*network.Party{d.xa, d.xc} {
		if _, err := d.send(ctx, p.Officer("L1"), network.UnsignedAcknowledgement(d.alert)); err != nil {
			return err
		}
	}
	return nil
}

// exchangeInquiryAndReply lets XA ask about the case, by its name and by the observed attack, and
// XB reply.
func (d *scenario) exchangeInquiryAndReply(ctx context.Context) error {
	inquiry, err := d.send(ctx, d.xa.Officer("O1"),
		network.Letter{Kind: hotline.KindInquiry, Precedence: hotline.Priority, To: []hotline.Party{d.xb.Code},
			Case: d.alert.InCase(), Re: &d.alert.ID, With: d.xa.Officer("R1"),
			Body: &hotline.Inquiry{Questions: []string{"Since when was this seen?"},
				Indicators: []string{"198.51.100.23"}}})
	if err != nil {
		return err
	}
	_, err = d.send(ctx, d.xb.Officer("O1"),
		network.Letter{Kind: hotline.KindReply, Precedence: hotline.Priority, To: []hotline.Party{d.xa.Code},
			Case: d.alert.InCase(), Re: &inquiry.ID, With: d.xb.Officer("R1"), Disposition: hotline.Conclusive,
			Body: &hotline.Words{Text: "Since this morning."}})
	return err
}

// sendTextViaRelay cuts the line between XA and XC, so that a text of XA and its receipt are
// relayed by XB. Then XB's log continues.
func (d *scenario) sendTextViaRelay(ctx context.Context) error {
	a, c := d.xa.Nodes[0], d.xc.Nodes[0]
	d.w.Cut(a, c)
	d.w.Cut(c, a)
	defer d.w.Mend()
	if _, err := d.sendText(ctx, d.xa, d.xc, hotline.Priority); err != nil {
		return err
	}
	_, err := d.watches[d.xa.Code].Wait(ctx, "XB has signed that it passed the envelope on", func(e *desk.Event) bool {
		return e.Type == desk.EventReceived && e.Kind == hotline.KindPassedOn
	})
	if err != nil {
		return err
	}
	_, err = d.sendText(ctx, d.xc, d.xb, hotline.Routine)
	return err
}

// playOfflineParty lets the offline party XD acknowledge a text of XA, and then write its own. The
// first two statements travel as files.
func (d *scenario) playOfflineParty(ctx context.Context) error {
	code, stick := d.w.Offline.Code, filepath.Join(d.w.Dir, "stick")
	question, _, err := d.xa.Officer("O1").Say(ctx, network.UnsignedText(hotline.Priority, code, "Is this yours?"))
	if err != nil {
		return err
	}
	xa, err := network.OpenSession(ctx, d.xa.Officer("L1"))
	if err != nil {
		return err
	}
	defer xa.Close()
	xd, err := network.OpenSession(ctx, d.w.Offline.Officer("L1"))
	if err != nil {
		return err
	}
	defer xd.Close()
	if err := os.Mkdir(stick, 0o700); err != nil {
		return err
	}
	if _, err := xa.Courier().WriteEnvelopes(ctx, code, "", stick); err != nil {
		return err
	}
	if _, _, err := xd.Courier().ReadEnvelopes(ctx, []string{stick}, stick); err != nil {
		return err
	}
	v, st, _, err := xd.Reader().Read(ctx, question.ID.String())
	if err != nil {
		return err
	}
	ack, err := xd.Composer().Acknowledge(v, st, &hotline.Note{})
	if err != nil {
		return err
	}
	sent, err := xd.Signer().Deliver(ctx, ack)
	if err != nil {
		return err
	}
	list, _, err := xa.Courier().ReadEnvelopes(ctx, []string{sent.Files[0].File}, stick)
	if err != nil || len(list) != 1 || list[0].Result != words.EnvelopeTaken {
		return errors.Join(err, fmt.Errorf("the acknowledgement of XD has the result %+v", list))
	}
	_, err = xd.Signer().Deliver(ctx, &compose.Message{Kind: hotline.KindText, Status: hotline.Actual,
		Precedence: hotline.Routine, To: []hotline.Party{d.xa.Code},
		Body: &hotline.Note{Text: "We look at it."}})
	return err
}

// sendTextToXB lets XA send a text that XB receipts.
func (d *scenario) sendTextToXB(ctx context.Context) error {
	_, err := d.sendText(ctx, d.xa, d.xb, hotline.Priority)
	return err
}

// statementWithWrongSigner returns a statement that names one officer as its author but carries
// another officer's signature.
func statementWithWrongSigner(of, by *network.Officer, l network.Letter) (*hotline.Statement, error) {
	st, err := of.Sign(l)
	if err != nil {
		return nil, err
	}
	signature, err := network.KeyOf(by).Sign(st.ID[:])
	if err != nil {
		return nil, err
	}
	// The signature is the last part of an encoded statement (CORE §3.1).
	raw := slices.Clone(st.Raw)
	return hotline.Parse(append(raw[:len(raw)-len(signature)], signature...))
}

// playLateAck sends a FLASH text from XA that no officer of XB acknowledges in time. Another
// officer attempts it in the name of XB-L1, whose real signature comes after the deadline.
func (d *scenario) playLateAck(ctx context.Context) error {
	st, err := d.sendText(ctx, d.xa, d.xb, hotline.Flash)
	if err != nil {
		return err
	}
	l, o := d.xb.Officer("L1"), d.xb.Officer("O1")
	untrue, err := statementWithWrongSigner(l, o, network.UnsignedAcknowledgement(st))
	if err != nil {
		return err
	}
	if err := d.submitInvalidStatement(ctx, o, untrue, "forge", hotline.CodeBadSignature); err != nil {
		return err
	}
	_, err = d.watches[d.xa.Code].Wait(ctx, "XA's own clock says that no acknowledgement came", func(e *desk.Event) bool {
		return e.Type == desk.EventPage && e.ID == st.ID && e.Overdue
	})
	if err != nil || d.violation == "forge" {
		// A forging XB has already logged an acknowledgement, so it sends no late one.
		return err
	}
	_, err = d.send(ctx, l, network.UnsignedAcknowledgement(st))
	return err
}

// submitInvalidStatement submits a statement that an honest node must refuse with the given code,
// and that a node simulating acceptingViolation must accept.
func (d *scenario) submitInvalidStatement(ctx context.Context, o *network.Officer, st *hotline.Statement,
	acceptingViolation string, code hotline.Code) error {
	_, err := o.Submit(ctx, st, "")
	switch {
	case d.violation == acceptingViolation:
		return err
	case hotline.CodeOf(err) != code:
		return fmt.Errorf("the %s should be refused with %s, and what comes is: %w", st.Header.Kind, code, err)
	}
	return nil
}

// playRevocation publishes a directory that revokes the key of XB-L2, and then submits a text
// signed with this key.
func (d *scenario) playRevocation(ctx context.Context) error {
	l, at := d.xb.Officer("L2"), time.Now()
	draft, old := network.DirectoryDraft(d.xb, 2), d.w.Documents.Directory(d.xb.Code)
	for i := range draft.Officers {
		if draft.Officers[i].From = old.Officers[0].From.Std(); d.xb.Officers[i] == l {
			draft.Officers[i].Revoked = at
		}
	}
	raw, err := d.w.SignDirectory(d.xb, draft, hotline.TimeOf(at))
	if err != nil {
		return err
	}
	if _, err := d.xb.Officer("T1").Ask(ctx, &desk.Request{Publish: &desk.PublishRequest{Document: raw}}); err != nil {
		return err
	}
	st, err := l.Sign(network.UnsignedText(hotline.Priority, d.xa.Code, "a text of XB-L2"))
	if err != nil {
		return err
	}
	if err := d.submitInvalidStatement(ctx, d.xb.Officer("O1"), st, "revoked", hotline.CodeRevoked); err != nil ||
		d.violation != "revoked" {
		return err
	}
	// The wait ends even if XA rejects the statement, because a reject also settles a delivery.
	return d.awaitReceipts(ctx, st)
}
