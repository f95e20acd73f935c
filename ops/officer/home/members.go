package home

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
)

// This file says what the type of a member keeps a desk from offering. It has no rule of its own:
// each answer comes from hotline.Convention.Excludes, by which the ledger decides too.

// Exchanges reports whether the convention lets our party send a kind of statement with a status
// to anybody. A member that may send no lists or counts gets none either.
func (s *Profile) Exchanges(k hotline.Kind, status hotline.Status) bool {
	return s.Convention().Carries(k, status, s.Party(), s.Party())
}

// MayBegin is MaySign for a statement outside any case.
func (s *Profile) MayBegin(f *form.Form) bool {
	isHousekeeping := f.Kind.Rules().Act == hotline.ActSpeak
	return s.MaySign(f) && !s.NeedsInvitation(f.Kind) && (isHousekeeping || leftWith(s, s.Party()) == nil)
}

// NeedsInvitation reports whether our party may send a kind only in a case that another has opened.
func (s *Profile) NeedsInvitation(k hotline.Kind) bool {
	return s.Exchanges(k, 0) && s.Convention().Excludes(s.Party(), &hotline.Header{Kind: k, From: s.Party()}) != ""
}

// Reachable returns those of the parties to which our party may send a kind with a status.
func (s *Profile) Reachable(k hotline.Kind, status hotline.Status, parties ...hotline.Party) []hotline.Party {
	c := s.Convention()
	return slices.DeleteFunc(slices.Clone(parties), func(p hotline.Party) bool {
		return p == s.Party() || !c.Carries(k, status, s.Party(), p)
	})
}

// HasLostItsCase reports whether another party has lost the log in which it had opened a case by
// some time. Its new log rejects whatever is said in that case.
func (s *Profile) HasLostItsCase(in hotline.CaseID, openedBy hotline.Time) bool {
	v, opening := s.Viewpoint(), []*casefile.Statement{{From: in.Party, Time: openedBy}}
	return in.Party != s.Party() && v.AbsenceOf(in.Party, in, hotline.ID{}, slices.Values(opening)).HasLostLog()
}

// MaySignAbout is MaySign for the form of a kind about a statement, which must also reach somebody.
func (s *Profile) MaySignAbout(k hotline.Kind, about *desk.InboxItem) bool {
	return s.MaySign(form.Of(k)) && s.HasAddressee(form.Of(k), about, about.Time)
}

// HasAddressee reports whether the statement of a form could reach anybody, if it needs to. about
// is the form's subject, whose case was opened no later than openedBy.
func (s *Profile) HasAddressee(f *form.Form, about *desk.InboxItem, openedBy hotline.Time) bool {
	reachable := func(parties ...hotline.Party) []hotline.Party {
		return slices.DeleteFunc(s.Reachable(f.Kind, about.Status, parties...), func(p hotline.Party) bool {
			return about.Case != nil && p == about.Case.Party && s.HasLostItsCase(*about.Case, openedBy)
		})
	}
	switch {
	case f.To == form.OwnLog || f.To == form.Assessed:
		return true
	case f.To == form.Sender:
		return len(reachable(about.From)) > 0
	case f.To == form.Same: // only those that have left drop out, so each of the others must take it
		staying := s.FilterAddressable(about.To)
		return len(reachable(staying...)) == len(staying)
	case f.Kind == hotline.KindAdmission:
		return len(reachable(advisers(s)...)) > 0
	case f.To == form.Chosen && (about.Case == nil || about.Case.Party == s.Party()):
		return len(reachable(s.Convention().Speakers()...)) > 0 // only its opener brings a party into a case
	}
	return len(reachable(append([]hotline.Party{about.From}, about.To...)...)) > 0
}

func advisers(s *Profile) []hotline.Party {
	c := s.Convention()
	return slices.DeleteFunc(c.Speakers(), func(p hotline.Party) bool { return !c.IsAdviser(p) })
}

// Restriction returns the refusal that says what keeps a party from some statements: its type of
// membership, or that it has left. It returns nil for a state that takes part.
func (s *Profile) Restriction(p hotline.Party) error {
	c := s.Convention()
	if left := leftWith(s, p); left != nil {
		return fault.Say(hotline.CodeConvention, "telephone if it is urgent: hotline card has the numbers",
			"party-left", "party", p, "version", left.Version)
	}
	if c.Member(p) == nil {
		return nil
	}
	hint := func(toUs, aboutOther string) string {
		if p == s.Party() {
			return toUs
		}
		return aboutOther
	}
	switch t := c.Member(p).Type(); {
	case t == hotline.ObserverMember:
		return fault.Say(hotline.CodeObserver, hint("use another channel", "leave it out"),
			"party-observes", "party", p, "version", c.Version)
	case t == hotline.SecretariatBody:
		return fault.Say(hotline.CodeStatus, hint("send only an EXERCISE or a TEST, with --status if the command has it", "leave it out"),
			"party-secretariat", "party", p)
	case t == hotline.TechnicalBody && p == s.Party():
		return fault.Say(hotline.CodeNoPart, "name that information with --case", "party-uninvited", "party", p)
	case t == hotline.TechnicalBody:
		return fault.Say(hotline.CodeNoPart, "leave it out", "party-no-part", "party", p)
	case t == hotline.AdviserBody:
		return fault.Say(hotline.CodeNoPart,
			hint("send evidence or a finding in such a case", "hotline admit STATEMENT passes it on afterwards"),
			"party-adviser", "party", p)
	}
	return nil
}

// HasAnyLeft reports whether a party has left the convention, or has become an observer.
func (s *Profile) HasAnyLeft() bool {
	now := s.Convention()
	isSilent := func(p hotline.Party) bool { return !slices.Contains(now.Speakers(), p) }
	return slices.ContainsFunc(s.Documents.Conventions, func(c *hotline.SignedConvention) bool {
		return c.Version < now.Version && slices.ContainsFunc(c.Speakers(), isSilent)
	})
}

// leftWith returns the version of the convention with which a party has left, or nil.
func leftWith(s *Profile, p hotline.Party) *hotline.SignedConvention {
	at := hotline.LeavesAt(p, s.Documents.Conventions, s.Time())
	if at == 0 || at > s.Time() {
		return nil
	}
	return s.Documents.ConventionAt(at)
}
