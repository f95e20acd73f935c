package review

import (
	"net/netip"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/seq"
	"example.org/hotline/ops/officer/words"
)

// A doubt is a caution that stops an act, because the statement would disclose, accuse, unblock or
// misdirect. A person passes it by signing a review that shows it. A script must name its code.
//
// Another state can provoke most doubts, by what it lists or by the labels that it gives. So no
// doubt stops a detection: its ladder wakes a person, who can sign the rest.

// alwaysDoubts lists the codes of which every caution is a doubt.
var alwaysDoubts = []Code{PassedOn, StricterValue, WiderLabel, WeAreAttacked, WeAreOrigin, NotBlocked, Relisted, UndoesList}

// Doubts lists the codes that can stop an act. The last ones do so only where their cautions are
// made with [cautions.doubtIf].
var Doubts = append(slices.Clip(alwaysDoubts), AttackerEnd, Misdirected, VictimNews, PassedBack, OtherSources)

// IsDoubt reports whether the caution stops an act until somebody passes it.
func (c Caution) IsDoubt() bool { return c.stops || slices.Contains(alwaysDoubts, c.Code) }

// doubtIf makes the newest caution a doubt, if stops is set.
func (c *cautions) doubtIf(stops bool) { c.list[len(c.list)-1].stops = stops }

// Consent is what a signer has agreed to. Its zero value passes nothing.
type Consent struct {
	// Shown is the review that a person has read before signing. It passes all that it shows.
	Shown *Review
	// Despite holds the codes of the doubts that are passed unseen.
	Despite []Code
	// Addresses may be read by other parties, whoever's victims or secrets they are.
	Addresses []netip.Addr
}

func (c Consent) passes(doubt Caution) bool {
	isShown := func(x Caution) bool { return x.Code == doubt.Code && x.IsDoubt() }
	return slices.Contains(c.Despite, doubt.Code) || c.Shown != nil && slices.ContainsFunc(c.Shown.Cautions, isShown)
}

// Asks reports whether a person should see the statement and agree before it is signed. What the
// command line has passed is worth no question.
func (r *Review) Asks(given Consent) bool {
	return r.Admit(given) != nil || slices.ContainsFunc(r.Cautions, func(c Caution) bool {
		return !slices.Contains(notes, c.Code) && !c.IsDoubt()
	})
}

// Admit refuses unless each doubt is passed, and each victim's address is allowed.
func (r *Review) Admit(given Consent) error {
	var checks []*Check
	for _, part := range r.parts {
		if part.Header.Kind != hotline.KindDetection {
			checks = append(checks, part.Check)
		}
	}
	if len(checks) == 0 {
		return nil
	}
	return admit(checks, r.Cautions, given)
}

// Admit is [Review.Admit] for what a check has found. The signer calls it, so that it also holds
// for what has come since the review.
func Admit(c *Check, given Consent) error {
	if c == nil || c.isDetection {
		return nil
	}
	found := newCautions(&words.Formatter{Book: codebook.Open(codebook.English)})
	c.addTo(found)
	return admit([]*Check{c}, found.list, given)
}

func admit(checks []*Check, list []Caution, given Consent) error {
	allowed := given.Addresses
	if given.Shown != nil {
		allowed = slices.Concat(allowed, given.Shown.Consent)
	}
	passesOnAllowed := true
	for _, c := range checks {
		if err := c.admitAddresses(allowed); err != nil {
			return err
		}
		passesOnAllowed = passesOnAllowed && c.passesOnOnly(given.Addresses)
	}

	var open []Caution
	for _, c := range list {
		isAllowed := c.Code == PassedOn && passesOnAllowed
		if c.IsDoubt() && !given.passes(c) && !isAllowed {
			open = append(open, c)
		}
	}
	if open == nil {
		return nil
	}
	return stopFor(open)
}

// stopFor returns the failure of an act with open doubts. It has the code of the first.
func stopFor(open []Caution) error {
	var texts, hints, codes []string
	for _, c := range open {
		texts = append(texts, strings.TrimSuffix(codebook.WithoutIsolates(c.Text), "."))
		hints = append(hints, c.Next)
		codes = append(codes, string(c.Code))
	}
	codes = seq.Unique(codes)
	hints = append(seq.Unique(seq.Without(hints, "")), "if it is right all the same, add --despite "+strings.Join(codes, ","))

	return fault.Stop(codes, strings.Join(texts, ". "), strings.Join(hints, "; "))
}

// admitAddresses refuses a statement with a victim's address that is not among those allowed.
func (c *Check) admitAddresses(allowed []netip.Addr) error {
	refused := seq.Map(seq.Without(c.Addresses(), allowed...), netip.Addr.String)
	if refused == nil {
		return nil
	}
	err := fault.SayWrong("", "victim-address", "list", strings.Join(refused, ", "))
	if c.found.CaseUnread {
		err = fault.SayWrong("", "unchecked-address", "list", strings.Join(refused, ", "))
	}
	return fault.WithHint(err, "leave it out, or send it on purpose with --allow-address "+strict.Shell(strings.Join(refused, ",")))
}

// passesOnOnly reports whether each value that c passes on against its label is an allowed address.
func (c *Check) passesOnOnly(allowed []netip.Addr) bool {
	if c == nil {
		return true
	}
	for _, w := range c.found.PassedOn {
		for _, x := range w.Found {
			if !history.IsAllowed(x.Value, allowed) {
				return false
			}
		}
	}
	return true
}
