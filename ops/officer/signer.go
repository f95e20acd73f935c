package officer

import (
	"context"
	"crypto/sha256"
	"net/netip"
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/internal/draft"
	"example.org/hotline/ops/officer/internal/history"
	"example.org/hotline/ops/officer/internal/query"
	"example.org/hotline/ops/officer/internal/sign"
	"example.org/hotline/ops/officer/view"
	"example.org/hotline/ops/sensor"
)

// Signer takes messages and drafts through their check, and then to package sign.
type Signer struct {
	Profile
	signing

	sign     *sign.Signer
	log      *query.Log
	composer Composer
	clock    func() time.Time
}

type signing interface {
	Admit(c *Check) error
	Note(ctx context.Context, n NewNote) (*view.Notebook, error)
	ResubmitPending(ctx context.Context) (logPositions []*desk.SubmitView, statementsTried int, err error)
	ResubmitPendingWarnings(ctx context.Context) error
	Send(ctx context.Context, raw []byte, adoptedHitKey string) (*view.Sent, error)
	SendAll(ctx context.Context, signed [][]byte, adoptedHitKey string) (first *view.Sent, err error)
	Sign(u *Unsigned) ([]byte, error)
	SignAll(u *Unsigned) (signed [][]byte, err error)
	WithdrawDraft(ctx context.Context, draftID string) (withdrawn hotline.ID, err error)
}

// Signer returns the part that signs and submits statements.
func (s *Session) Signer() *Signer {
	key := &sign.Signer{Log: s.Log(), Key: s.Key, Courier: s.courier()}
	return &Signer{*s.Profile(), key, key, key.Log, *s.Composer(), s.Now}
}

// Allowing returns a signer that also signs statements which show these victims' addresses to other
// parties. Call it only with addresses that the officer has seen or named.
func (s *Signer) Allowing(addresses ...netip.Addr) *Signer {
	allowing, key := *s, *s.sign
	key.Allowed = slices.Concat(key.Allowed, addresses)
	allowing.sign, allowing.signing = &key, &key
	return &allowing
}

// PrepareAndSign prepares and signs a message to at most MaxAddressees parties. The result is a
// draft if the message names a cosigner.
func (s *Signer) PrepareAndSign(ctx context.Context, m *Message) (signed []byte, err error) {
	if err := s.sign.Courier.SendFile(ctx, m); err != nil {
		return nil, err
	}
	u, err := s.composer.Prepare(ctx, m)
	if err != nil {
		return nil, err
	}
	return s.Sign(u)
}

// Deliver composes a message and sends the statement.
func (s *Signer) Deliver(ctx context.Context, m *Message) (*view.Sent, error) {
	if err := s.sign.Courier.SendFile(ctx, m); err != nil {
		return nil, err
	}
	u, err := s.composer.Prepare(ctx, m)
	if err != nil {
		return nil, err
	}
	signed, err := s.SignAll(u)
	if err != nil {
		return nil, err
	}
	hit := ""
	if m.Hit != nil {
		hit = m.Hit.Key
	}
	return s.SendAll(ctx, signed, hit)
}

// Release adds this officer's signature to a draft and sends the statement, with all its parts. It
// refuses a draft that was withdrawn while this officer read it. The same release again, after a
// lost answer, returns the log index of the statement.
func (s *Signer) Release(ctx context.Context, d *view.Draft) (*view.Sent, error) {
	signed, err := s.signToRelease(ctx, d)
	if err != nil {
		return nil, err
	}
	return s.sendReleased(ctx, d, signed)
}

// ReleaseAll releases drafts that the officer has reviewed together, and returns for each what was
// sent or why it was not. A refusal of one holds up no other. Lists of sources leave last, and not
// without their requests.
func (s *Signer) ReleaseAll(ctx context.Context, drafts []*view.Draft) (sent []*view.Sent, failed []error) {
	sent, failed = make([]*view.Sent, len(drafts)), make([]error, len(drafts))
	signed := s.signAhead(ctx, drafts, failed)
	unsent := map[hotline.ID]error{}
	var outage sign.Outage
	for _, lists := range []bool{false, true} {
		for i, d := range drafts {
			if draft.IsList(d) != lists {
				continue
			}
			if lists && failed[i] == nil {
				failed[i] = unsent[*d.Statement.Header.Re]
			}
			if failed[i] == nil {
				failed[i] = outage.Try(func() (err error) {
					if signed[i] == nil {
						sent[i], err = s.Release(ctx, d)
					} else {
						sent[i], err = s.sendReleased(ctx, d, signed[i])
					}
					return err
				})
			}
			unsent[d.Statement.ID] = failed[i]
		}
	}
	return sent, failed
}

// signAhead checks and signs the requests and lists among drafts before any is sent, because each
// submission makes the desk forget what it has read. Reports are left for their turn, since a
// correction may overtake them.
func (s *Signer) signAhead(ctx context.Context, drafts []*view.Draft, failed []error) (signed [][][]byte) {
	signed = make([][][]byte, len(drafts))
	mayGoAhead := func(d *view.Draft) bool {
		return d.Statement.Header.Kind == hotline.KindInquiry && d.Further == nil || draft.IsList(d)
	}
	if len(drafts) < 2 || !slices.ContainsFunc(drafts, mayGoAhead) {
		return signed
	}
	ctx, act := desk.BeginAct(ctx)
	defer act.End()
	ctx, _, err := query.TakeSnapshot(ctx, s.log)
	if err != nil {
		return signed // each release then meets the failure itself
	}
	for i, d := range drafts {
		if mayGoAhead(d) {
			signed[i], failed[i] = s.signToRelease(ctx, d)
		}
	}
	return signed
}

// signToRelease signs a draft that still waits, or that has left without an answer.
func (s *Signer) signToRelease(ctx context.Context, d *view.Draft) (signed [][]byte, err error) {
	n := NeedsToSign(&d.Statement.Header, d.Body)
	n.Status, n.Recent = false, nil // only cautions read these
	s.log.Expect(ctx, n)
	if _, err := s.log.FindDraft(ctx, d.Statement.ID.String()); err != nil &&
		Explain(err).Code != string(hotline.CodeDuplicate) {
		return nil, err
	}
	return s.countersign(ctx, d)
}

func (s *Signer) sendReleased(ctx context.Context, d *view.Draft, signed [][]byte) (*view.Sent, error) {
	sent, err := s.SendAll(ctx, signed, "")
	if err != nil && Explain(err).Code == string(hotline.CodeConvention) &&
		d.Statement.Header.ConventionVersion < s.Convention().Version {
		id := d.Statement.ID.Short()
		return sent, Say(hotline.CodeConvention, "hotline withdraw "+id+" removes it", "draft-before-amendment", "id", id)
	}
	if err != nil && Explain(err).Code == string(hotline.CodeCase) && draft.IsList(d) {
		id := d.Statement.Header.Re.Short()
		return sent, Say(hotline.CodeCase, "hotline release "+id+" releases both", "list-before-request", "id", id)
	}
	// Only a request that names networks can be about a hit.
	if q, asks := d.Body.(*hotline.Inquiry); err == nil && asks && len(q.Networks) > 0 && s.MayTriage() {
		s.sign.DismissHitsAskedAbout(ctx, d)
	}
	return sent, err
}

// CountersignAll signs a draft, and the same content for its further addressees.
func (s *Signer) CountersignAll(d *view.Draft) (signed [][]byte, err error) {
	// The client limits the wait for each request of the check.
	return s.countersign(context.Background(), d)
}

// countersign checks a draft as Sign does a new statement, and signs it with all its parts.
func (s *Signer) countersign(ctx context.Context, d *view.Draft) (signed [][]byte, err error) {
	found, ordered, err := s.composer.checkDraft(ctx, messageOfDraft(d), d)
	if err != nil {
		return nil, err
	}
	if ordered {
		if err := s.log.CheckTurnAgain(ctx, d); err != nil {
			return nil, err
		}
	}
	return s.sign.Countersign(d, found)
}

// SubmitDetectionOnce enters a detection, unless the log has one with the same ticket and status.
// The leader decides that, so it holds for concurrent calls and for different officers. If the
// ticket is known, the result names the earlier detection, has Place.Existing set, and m is not
// logged.
func (s *Signer) SubmitDetectionOnce(ctx context.Context, m *Message, ticket string) (*view.Sent, error) {
	given, ok := m.Body.(*hotline.Detection)
	if !ok || m.Hit != nil {
		return nil, Wrong("key", "only a detection without a sensor's hit has a key")
	}
	if s.Offline() {
		return nil, Wrong("key", "%s has no nodes, which would remember the key: leave it out", s.Party())
	}
	d, keyed := *given, *m
	if err := d.SetTicket(strings.TrimSpace(ticket)); err != nil {
		return nil, Wrong("key", "%s", Explain(err).Text)
	}
	keyed.Body = &d
	raw, err := s.PrepareAndSign(ctx, &keyed)
	if err != nil {
		return nil, err
	}
	return s.sign.SendOnce(ctx, raw)
}

// SendContacts tells parties how to reach our party by voice. to may be Everybody.
func (s *Signer) SendContacts(ctx context.Context, points []hotline.ContactPoint,
	to []hotline.Party) (*view.Sent, error) {
	return s.Deliver(ctx, s.composer.compose(history.Material{}).NewRoutinePrecedenceMessage(hotline.KindContacts, to,
		&hotline.Contacts{Points: points}))
}

// SendNetworks tells parties the networks of our party, with as many statements as the list takes.
// to may be Everybody.
func (s *Signer) SendNetworks(ctx context.Context, list []netip.Prefix,
	to []hotline.Party) (all *view.Sent, err error) {
	parts, id := splitNetworkList(sensor.Summarise(list))
	if len(parts) == 0 || len(parts) > hotline.MaxNetworkParts {
		return nil, SayWrong("", "networks-size", "count", len(list), "most", hotline.MaxNetworkParts)
	}
	for i, text := range parts {
		body := &hotline.Networks{List: id, Part: uint64(i + 1), Parts: uint64(len(parts)), Networks: text}
		sent, err := s.Deliver(ctx, s.composer.compose(history.Material{}).NewRoutinePrecedenceMessage(hotline.KindNetworks, to, body))
		if err != nil {
			return nil, err
		}
		all = mergeSentResults(all, sent)
	}
	return all, nil
}

// splitNetworkList splits a list of networks into texts that each fit in a statement. id is the
// hash of the whole list.
func splitNetworkList(list []netip.Prefix) (parts []hotline.NetworkText, id hotline.ID) {
	var text strings.Builder
	whole := sha256.New()
	for _, p := range list {
		line := p.String() + "\n"
		whole.Write([]byte(line))
		if text.Len()+len(line) > hotline.MaxText {
			parts = append(parts, hotline.NetworkText(text.String()))
			text.Reset()
		}
		text.WriteString(line)
	}
	if text.Len() > 0 {
		parts = append(parts, hotline.NetworkText(text.String()))
	}
	return parts, hotline.ID(whole.Sum(nil))
}

// ResendContactsAndNetworks sends our newest lists of contacts and networks again, to the given
// parties. It reads the lists from the log, so it works on any liaison's machine.
func (s *Signer) ResendContactsAndNetworks(ctx context.Context, to []hotline.Party) (*view.Sent, error) {
	if !s.Self.Has(hotline.Liaison, hotline.Authority) {
		// Only these roles may both read and sign lists of contacts and of networks.
		return nil, Say(hotline.CodeRole, "hotline documents lists the roles", "resend-role")
	}
	contacts, _, err := s.log.ContactsByParty(ctx)
	if err != nil {
		return nil, err
	}
	networks, _, err := s.log.NetworksByParty(ctx)
	if err != nil {
		return nil, err
	}
	var all *view.Sent
	if own := contacts[s.Party()]; own != nil {
		if all, err = s.SendContacts(ctx, own.Points, to); err != nil {
			return nil, err
		}
	}
	if own := networks[s.Party()]; own != nil {
		list, err := own.Networks.Prefixes()
		if err != nil {
			return nil, err
		}
		sent, err := s.SendNetworks(ctx, list, to)
		if err != nil {
			return nil, err
		}
		all = mergeSentResults(all, sent)
	}
	if all == nil {
		return nil, Say(hotline.CodeNotFound, "hotline contacts send and hotline networks send do so", "no-lists")
	}
	return all, nil
}

// mergeSentResults appends the statements of sent to those of all, which may be nil.
func mergeSentResults(all, sent *view.Sent) *view.Sent {
	if all == nil {
		return sent
	}
	further := sent.Further
	sent.Further = nil
	all.Further = append(append(all.Further, sent), further...)
	return all
}
