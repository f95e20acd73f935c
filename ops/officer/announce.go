package officer

import (
	"context"
	"net/netip"
	"slices"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/party/ceremony"
	"example.org/hotline/ops/sensor"
)

// A new party has to send the others its telephone numbers, its networks, and a TEST on each line.
// Setup and any desk may send these, so only the party's log can say what was sent.

// LineTimeout is the timeout for connecting to one party and getting its receipt.
const LineTimeout = 10 * time.Second

// maxSearched limits the statements of one kind that SentOfKind looks at.
const maxSearched = 10_000

// SentOfKind returns our party's statements of a kind, newest first. all is false if there may be
// older ones.
func SentOfKind(ctx context.Context, s *Session, kind hotline.Kind) (ours []desk.InboxItem, all bool, err error) {
	v, err := s.Connection().List(ctx, &query.Filter{Kinds: []hotline.Kind{kind}}, maxSearched, 0)
	if err != nil {
		return nil, false, err
	}
	return slices.DeleteFunc(v.Items, func(it desk.InboxItem) bool { return it.From != s.Party() }), !v.More, nil
}

// MaySend reports whether the convention and the officer's roles allow a kind of statement.
func MaySend(s *Session, kind hotline.Kind) bool {
	return s.Profile().MaySign(&form.Form{Kind: kind})
}

// OwnLists holds a party's own lists. An empty one is not sent.
type OwnLists struct {
	Contacts []hotline.ContactPoint
	Networks []netip.Prefix
}

// OwnNetworks returns the party's networks by an officer's settings.
func OwnNetworks(s *home.Settings) (list []netip.Prefix) {
	for _, text := range s.Prefixes {
		p, _ := sensor.ParsePrefix(text) // checked when the settings were read
		list = append(list, p)
	}
	return list
}

// Unsent returns those of the lists that this officer may send, and that nobody has sent yet.
func (l OwnLists) Unsent(ctx context.Context, s *Session) (unsent OwnLists, err error) {
	for _, kind := range []hotline.Kind{hotline.KindContacts, hotline.KindNetworks} {
		if !MaySend(s, kind) || !s.Profile().Exchanges(kind, hotline.Actual) {
			continue
		}
		switch sent, all, err := SentOfKind(ctx, s, kind); {
		case err != nil:
			return OwnLists{}, err
		case len(sent) > 0 || !all:
		case kind == hotline.KindContacts:
			unsent.Contacts = l.Contacts
		default:
			unsent.Networks = sensor.Summarise(l.Networks)
		}
	}
	return unsent, nil
}

// Send sends the lists to all parties.
func (l OwnLists) Send(ctx context.Context, s *Session) (err error) {
	all := []hotline.Party{form.Everybody}
	if len(l.Contacts) > 0 {
		_, err = s.Signer().SendContacts(ctx, l.Contacts, all)
	}
	if err == nil && len(l.Networks) > 0 {
		_, err = s.Signer().SendNetworks(ctx, l.Networks, all)
	}
	return err
}

// AwaitedParties returns the other members whose signed directory has not arrived. Lists wait for
// them, because nothing can be sealed to such a member.
func AwaitedParties(docs *ceremony.Documents, self hotline.Party) []hotline.Member {
	return slices.DeleteFunc(slices.Clone(docs.Convention().Parties), func(m hotline.Member) bool {
		return m.Party == self || docs.Directory(m.Party) != nil
	})
}

// LinesToTest returns the parties to which a TEST can be sent.
func LinesToTest(docs *ceremony.Documents, self hotline.Party) []hotline.Party {
	v := docs.Convention()
	return slices.DeleteFunc(docs.Parties(), func(p hotline.Party) bool {
		return p == self || !docs.Directory(p).KeepsLog() || !v.Carries(hotline.KindText, hotline.Test, self, p)
	})
}

// TestLine sends a TEST to a party, and waits for its receipt until LineTimeout.
func TestLine(ctx context.Context, s *Session, to hotline.Party) (*Trial, error) {
	ctx, cancel := context.WithTimeout(ctx, LineTimeout)
	defer cancel()
	return s.Signer().TryLine(ctx, to)
}

// UntestedLines returns those of the LinesToTest on which none of our officers has sent a text, be
// it a TEST or not.
func UntestedLines(ctx context.Context, s *Session) ([]hotline.Party, error) {
	sent, all, err := SentOfKind(ctx, s, hotline.KindText)
	if err != nil || !all {
		return nil, err
	}
	return slices.DeleteFunc(LinesToTest(s.Documents, s.Party()), func(p hotline.Party) bool {
		return slices.ContainsFunc(sent, func(it desk.InboxItem) bool { return slices.Contains(it.To, p) })
	}), nil
}
