package officer

import (
	"context"
	"fmt"
	"strings"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/officer/review"
	"example.org/hotline/ops/officer/words"
)

// Prepare returns the act of signing a form. subjectID and the answers are as in [Composer.Fill].
func (s *Session) Prepare(ctx context.Context, f *form.Form, subjectID string, answers form.Answers) (*Act, error) {
	m, err := s.Composer().Fill(ctx, f, subjectID, answers)
	if err != nil {
		return nil, err
	}
	return s.PrepareMessages(ctx, m)
}

// PrepareMessages returns the act of signing messages in turn. It stops at the first that fails. An
// attached file goes to our group at once, because the statement names its sealed form.
func (s *Session) PrepareMessages(ctx context.Context, list ...*compose.Message) (*Act, error) {
	a := s.newAct(newStatements{})
	for _, m := range list {
		if err := s.Courier().SendFile(ctx, m); err != nil {
			return nil, err
		}
		u, err := s.Composer().Seal(ctx, m)
		if err != nil {
			return nil, err
		}
		a.Parts = append(a.Parts, &Part{Message: m, Unsigned: u})
	}
	return a, nil
}

// PrepareDetection is Prepare for a detection that is logged only if the log has none with the same
// ticket and status. The leader decides that, so it holds for concurrent calls and for different
// officers. If the ticket is known, the result names the earlier detection, and has Place.Existing
// set.
func (s *Session) PrepareDetection(ctx context.Context, answers form.Answers, ticket string) (*Act, error) {
	m, err := s.Composer().Fill(ctx, form.Of(hotline.KindDetection), "", answers)
	if err != nil {
		return nil, err
	}
	if s.Profile().Offline() {
		return nil, fault.Wrong("key", "%s has no nodes, which would remember the key: leave it out", s.Party())
	}
	if err := m.Body.(*hotline.Detection).SetTicket(strings.TrimSpace(ticket)); err != nil {
		return nil, fault.Wrong("key", "%s", fault.Explain(err).Text)
	}

	a, err := s.PrepareMessages(ctx, m)
	if err == nil {
		a.steps = newStatements{once: true}
	}
	return a, err
}

// ReviewOfEarlier takes the place of the review if the ticket of [Session.PrepareDetection] was
// known. It says where the earlier detection is less urgent, or has a wider label.
func (a *Act) ReviewOfEarlier(b *codebook.Book) *review.Review {
	wanted, earlier := &a.Parts[0].Unsigned.Header, a.Sent().Statement
	id, r := earlier.ID.Short(), new(review.Review)
	say := func(signed, ignored fmt.Stringer, option string) {
		text := b.Text("write.detected-before", "id", id, "old", signed.String(), "new", ignored.String())
		r.Cautions = append(r.Cautions, review.Caution{Code: review.LeftOut, Text: text,
			Next: "tell an officer; hotline warn " + id + " --" + option + " gives it to the warning"})
	}
	if wanted.Precedence < earlier.Header.Precedence {
		say(earlier.Header.Precedence, wanted.Precedence, "precedence "+wanted.Precedence.String())
	}
	if wanted.TLP < earlier.Header.TLP {
		say(earlier.Header.TLP, wanted.TLP, "tlp "+strings.TrimPrefix(wanted.TLP.String(), "TLP:"))
	}
	return r
}

// PrepareList returns the act of signing the list of all rows of a sample, which may still be a
// draft. The file goes to our group at once.
func (s *Session) PrepareList(ctx context.Context, sample *hotline.Statement, rows []hotline.TrafficRow,
	cosigner *hotline.Officer, issued hotline.Time) (*Act, error) {
	u, err := (&Sealer{Log: s.Log()}).SealList(ctx, sample, rows, cosigner, issued)
	if err != nil {
		return nil, err
	}
	a := s.newAct(newStatements{}, &Part{Unsigned: u})
	a.review.Store(new(review.Review)) // that of the sample covers the list
	return a, nil
}

// Deliver signs and sends a message that a program has made, and that no person reviews. So every
// doubt stops it.
func (s *Signer) Deliver(ctx context.Context, m *compose.Message) (*words.Sent, error) {
	a, err := s.session.PrepareMessages(ctx, m)
	if err != nil {
		return nil, err
	}
	return a.signUnseen(ctx)
}

func (a *Act) signUnseen(ctx context.Context) (*words.Sent, error) {
	if err := a.Sign(ctx, review.Consent{}); err != nil {
		return nil, err
	}
	return a.Sent(), nil
}

// newStatements are the steps of an act that signs this officer's own statements.
type newStatements struct {
	once bool // see PrepareDetection
}

func (newStatements) expires(tried bool) bool { return !tried }

func (newStatements) review(ctx context.Context, a *Act, p *words.Formatter) (*review.Review, error) {
	c := a.session.Composer()
	var each []*review.Review
	for _, part := range a.Parts {
		r, err := c.reviewMessage(ctx, p, part.Message)
		if err != nil {
			return nil, err
		}
		each = append(each, r)
	}
	if len(each) == 1 {
		return each[0], nil
	}
	return review.Concat(&c.Profile, each), nil
}

func (x newStatements) sign(ctx context.Context, a *Act, r *review.Review, given review.Consent) error {
	if !a.tried { // before the first signature, so that a refusal leaves no half
		if err := r.Admit(given); err != nil {
			return err
		}
	}
	signer := a.session.Signer()
	for _, part := range a.Parts {
		if part.Sent != nil {
			continue
		}
		if part.Err = part.sign(signer, given); part.Err == nil {
			part.Sent, part.Err = x.send(ctx, signer, part)
		}
		if part.Err != nil {
			return part.Err
		}
	}
	return nil
}

// sign signs a new statement, unless an earlier attempt has.
func (p *Part) sign(by *Signer, given review.Consent) (err error) {
	if p.signed == nil {
		if p.signed, err = by.signParts(p.Unsigned, given); err != nil {
			return err
		}
	}
	bodies := []hotline.Body{p.Unsigned.Body}
	for _, u := range p.Unsigned.Further {
		bodies = append(bodies, u.Body)
	}
	by.remember(p.signed, bodies)
	return nil
}

func (x newStatements) send(ctx context.Context, by *Signer, p *Part) (*words.Sent, error) {
	if x.once {
		return by.sendOnce(ctx, p.signed[0])
	}
	var hitKey string
	if p.Message != nil && p.Message.Hit != nil {
		hitKey = p.Message.Hit.Key
	}
	return by.sendAll(ctx, p.signed, hitKey)
}

// reviewMessage reviews a message for its author.
func (s *Composer) reviewMessage(ctx context.Context, p *words.Formatter, m *compose.Message) (*review.Review, error) {
	found, err := s.check(ctx, m)
	if err != nil {
		return nil, err
	}
	h := m.Header()
	h.Authors = []keys.ID{s.Self.Key.ID()}
	if m.Cosigner != nil {
		h.Authors = append(h.Authors, m.Cosigner.Key.ID())
	}
	return reviewParts(ctx, &s.query, p, review.Part{Message: m, Header: h, Check: found}), nil
}

func reviewParts(ctx context.Context, g *query.Gatherer, p *words.Formatter, parts ...review.Part) *review.Review {
	for i := range parts {
		x := &parts[i]
		x.Around = g.Circumstances(ctx, compose.KnownOf(x.Message), &x.Header)
		x.Around.Announced = query.AnnouncedIn(ctx, g.Log, &x.Header, x.Body, x.Around.Owners)
		x.Around.OtherCases = query.OtherCasesOf(ctx, g.Log, &x.Header, x.Body, x.Around.Owners)
	}
	return review.Of(p, &g.Profile, parts...)
}
