package officer

import (
	"context"
	"net/netip"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/internal/check"
	"example.org/hotline/ops/officer/internal/history"
	"example.org/hotline/ops/officer/view"
	"example.org/hotline/ops/strict"
)

// Check is the result of the check that comes before every signature. A nil Check has found
// nothing.
type Check struct {
	found     check.Result
	label     hotline.TLP      // the widest label of the statements
	retracts  []*history.Entry // what a correction retracts
	elsewhere []*history.Entry // our statements that go on naming what it takes back
	waiting   []hotline.ID     // drafted reports that a new one does not build on
	outdated  error            // why a draft cannot be released
	ordered   bool             // the draft is one that a correction can overtake
	relisted  []string         // values that we have taken back as wrong
}

// Addresses returns the victims' addresses that other parties would read, or all that may be such
// in a case that the officer cannot read. The signer refuses to sign unless the officer has allowed
// each; see [Signer.Allowing].
func (c *Check) Addresses() (list []netip.Addr) {
	if c == nil {
		return nil
	}
	for _, x := range c.found.Victims {
		list = append(list, x.Addr)
	}
	if c.found.CaseUnread {
		list = append(list, c.found.Unchecked...)
	}
	return list
}

// maxCautioned limits the values that one caution quotes. Victims' addresses are all named, because
// the officer answers for each.
const maxCautioned = 5

// Cautions returns what the officer must read before signing.
func (c *Check) Cautions(b *codebook.Book) (list []string) {
	if c == nil {
		return nil
	}
	say := func(name codebook.Key, args ...string) { list = append(list, b.Text(name, args...)) }
	if c.outdated != nil {
		what, _, _ := Explain(c.outdated).In(b)
		list = append(list, codebook.Sentence(what))
	}
	for _, id := range c.waiting {
		say("write.check-waiting", "id", id.Short())
	}
	for _, group := range groupByOwners(c.found.Victims) {
		name := codebook.Key("write.check-victim")
		if group.owners == "" {
			name = "write.check-victim-unknown"
		}
		say(name, "list", strings.Join(group.addresses, ", "), "parties", group.owners)
	}
	for _, group := range groupByOwners(c.found.Foreign) {
		say("write.check-foreign", "list", quoteSome(group.addresses), "parties", group.owners)
	}
	if c.found.Label != 0 {
		say("write.check-stricter", "list", quoteSome(c.found.Stricter), "source", c.found.Label.String(), "tlp", c.label.String())
	}
	if c.found.PassedBack != 0 {
		say("write.check-passed-back", "source", c.found.PassedBack.String())
	}
	for _, x := range c.found.Further {
		list = append(list, describeFurtherAnswer(b, x))
	}
	if c.found.Assessed != 0 {
		say("write.check-slower", "precedence", c.found.Assessed.String())
	}
	for _, e := range c.retracts {
		say("write.check-retracts", "kind", b.Kind(e.Kind), "id", e.ID.Short())
	}
	if len(c.retracts) > 0 {
		say("write.check-restates")
	}
	for _, e := range c.elsewhere {
		list = append(list, codebook.Sentence(b.Say("wrong-elsewhere", "id", e.ID.Short(), "parties", view.JoinParties(e.To))))
	}
	if len(c.relisted) > 0 {
		say("write.check-relisted", "list", quoteSome(c.relisted))
	}
	var unchecked []string
	for _, addr := range c.found.Unchecked {
		unchecked = append(unchecked, addr.String())
	}
	if unchecked != nil {
		say("write.check-unchecked", "list", strings.Join(unchecked, ", "))
	} else if c.found.Partial {
		say("write.check-partial")
	}
	return list
}

func describeFurtherAnswer(b *codebook.Book, x check.FurtherAnswer) string {
	outcome := view.OutcomesAsText(b, []hotline.Outcome{{Request: x.Request, Result: x.Result}}, 0)
	sentences := []string{b.Text("write.check-further", "party", string(x.Party), "outcome", outcome)}
	if x.Ground != "" {
		sentences = append(sentences, b.Word("ground", x.Ground))
	}
	if x.Unsaid {
		sentences = append(sentences, b.Text("write.check-further-unsaid"))
	}
	return strings.Join(sentences, " ")
}

type ownedAddresses struct {
	owners    string
	addresses []string
}

func groupByOwners(list []check.Address) (groups []ownedAddresses) {
	for _, x := range list {
		owners := view.JoinParties(x.Owners)
		i := slices.IndexFunc(groups, func(g ownedAddresses) bool { return g.owners == owners })
		if i < 0 {
			i, groups = len(groups), append(groups, ownedAddresses{owners: owners})
		}
		groups[i].addresses = append(groups[i].addresses, x.Addr.String())
	}
	return groups
}

func quoteSome(values []string) string {
	var list []string
	for _, value := range values[:min(len(values), maxCautioned)] {
		list = append(list, view.Cut(view.OneLine(value), 50))
	}
	if len(values) > maxCautioned {
		list = append(list, "…")
	}
	return strings.Join(list, ", ")
}

// Allowing returns a signer that also signs statements which show these victims' addresses to other
// parties. Call it only with addresses that the officer has seen or named.
func (s *Signer) Allowing(addresses ...netip.Addr) *Signer {
	allowing := *s
	allowing.allowed = slices.Concat(s.allowed, addresses)
	return &allowing
}

// Admit refuses a statement with a victim's address that the officer has not allowed. Signing does
// so too.
func (s *Signer) Admit(c *Check) error {
	var refused []string
	for _, addr := range c.Addresses() {
		if !slices.Contains(s.allowed, addr) {
			refused = append(refused, addr.String())
		}
	}
	if refused == nil {
		return nil
	}
	err := SayWrong("", "victim-address", "list", strings.Join(refused, ", "))
	if c.found.CaseUnread {
		err = SayWrong("", "unchecked-address", "list", strings.Join(refused, ", "))
	}
	return withHint(err, "leave it out, or send it on purpose with --allow-address "+strict.Shell(strings.Join(refused, ",")))
}

// Check returns what the check before signing has found in the statement and its further parts.
func (u *Unsigned) Check() *Check { return u.check }

// Check compares a message with its case, and returns what the officer must see before signing. It
// narrows a default label to that of the strictest value in the message. Prepare calls it too.
func (s *Composer) Check(ctx context.Context, m *Message) (*Check, error) {
	if !m.saysSomethingAbroad() {
		return nil, nil
	}
	parts := m.splitByAddressees()
	var bodies []hotline.Body
	for _, part := range parts {
		bodies = append(bodies, part.Body)
	}
	known, err := s.survey(ctx, m, bodies...)
	if err != nil {
		return nil, err
	}
	if err := checkAnswerIsOwed(known.Case, m); err != nil {
		return nil, err
	}
	if m.TLP == m.defaultTLP {
		m.setDefaultTLP(known.Label(m.TLP, bodies...))
	}
	c := &Check{label: m.TLP, retracts: m.correction.Retract, elsewhere: m.correction.Elsewhere,
		waiting: s.waitingReports(ctx, m)}
	for _, part := range parts {
		h := part.Header()
		h.TLP = m.TLP
		c.compare(known, &h, part.Body)
	}
	return c, nil
}

// compare adds what the check finds in one statement.
func (c *Check) compare(known *check.Known, h *hotline.Header, body hotline.Body) {
	known.Statement(&c.found, h, body)
	if casefile.IsReport(h.Kind) || h.Kind == hotline.KindInquiry {
		again := takenBack(known.Trail()...).ListedIn(&hotline.Statement{Header: *h}, body)
		c.relisted = slices.Compact(slices.Sorted(slices.Values(append(c.relisted, again...))))
	}
}

// saysSomethingAbroad reports whether a message has readers in other parties and anything to check.
// An acknowledgement without a note has nothing, and so never waits for the case to be fetched.
func (m *Message) saysSomethingAbroad() bool {
	return len(m.To)+len(m.Notify) > 0 && m.Kind != hotline.KindNetworks &&
		(m.Kind != hotline.KindAcknowledgement || view.TextOf(m.Body) != "")
}

// CheckDraft runs the check before signing on a draft and its further parts, for the officer who
// releases it. For a draft that is out of date it returns an error, and a Check that says so.
func (s *Composer) CheckDraft(ctx context.Context, d *view.Draft) (*Check, error) {
	h := &d.Statement.Header
	m := &Message{Kind: h.Kind, To: d.Whole().Header.To, Case: h.Case, Re: h.Re, Body: d.Body}
	if !m.saysSomethingAbroad() {
		return nil, nil
	}
	known, err := s.survey(ctx, m, d.Body)
	if err != nil {
		return nil, err
	}
	var drafts []view.Draft
	ordered := h.Case != nil && known.Case.MayOutdate(h.Kind, m.To)
	if ordered {
		if drafts, err = s.reader.Drafts(ctx); err != nil {
			return nil, err
		}
	}
	if err := checkTurn(known.Case, d, drafts); err != nil {
		return &Check{outdated: err}, err
	}
	if err := s.verifyCorrection(m, d); err != nil {
		return nil, err
	}
	if err := s.searchLinkedCases(ctx, m); err != nil {
		return nil, err
	}
	c := &Check{label: h.TLP, retracts: m.correction.Retract, elsewhere: m.correction.Elsewhere, ordered: ordered}
	for _, part := range append([]*view.Draft{d}, d.Further...) {
		if !belongsToCorrection(d, part) {
			c.compare(known, &part.Statement.Header, part.Body)
		}
	}
	return c, nil
}

// caseOf returns the history of a message's case. It is fetched once for each message.
func (s *Composer) caseOf(ctx context.Context, m *Message) (*history.Case, error) {
	if m.Case == nil {
		if m.known == nil || m.known.Case.ID != (hotline.CaseID{}) || m.known.Case.Hit != m.Hit {
			m.known = &check.Known{Case: history.OfHit(s.Party(), m.Hit)}
		}
		return m.known.Case, nil
	}
	if m.known != nil && m.known.Case.ID == *m.Case {
		return m.known.Case, nil
	}
	c := s.fetched
	if c == nil || c.ID != *m.Case {
		var err error
		if c, err = s.reader.history(ctx, *m.Case); isSingleStatementError(err) {
			// A warning without the earlier rows is better than none. The check says what it
			// lacked.
			c = history.New(*m.Case, s.Party(), nil)
			c.Partial = true
		} else if err != nil {
			return nil, err
		}
	}
	m.known = &check.Known{Case: c}
	return c, nil
}

// survey fetches what the bodies of a message must be compared with. The lists of networks and
// other cases are needed only if the bodies hold addresses.
func (s *Composer) survey(ctx context.Context, m *Message, bodies ...hotline.Body) (*check.Known, error) {
	c, err := s.caseOf(ctx, m)
	if err != nil {
		return nil, err
	}
	if err := s.linkTrail(ctx, m); err != nil {
		return nil, err
	}
	known, rows, mentions := m.known, c.Rows(), false
	known.Blind = !(&desk.Officer{Roles: s.Self.Roles}).MayRead()
	var addresses []netip.Addr
	for _, b := range bodies {
		more, networks := history.Mentions(b)
		addresses, rows = append(addresses, more...), append(rows, view.TrafficOf(b).Rows...)
		mentions = mentions || len(more)+len(networks) > 0
	}
	if !mentions {
		return known, nil
	}
	if known.Owners == nil {
		if known.Owners, err = s.reader.readAddressOwners(ctx); isSingleStatementError(err) {
			known.Owners, known.Partial = new(history.Owners), true
		} else if err != nil {
			return nil, err
		}
	}
	observed := slices.Concat(c.Sources(), history.Targets(c.Hit, c.Rows()))
	for _, row := range rows {
		observed = append(observed, history.Addr(row.Source))
	}
	newInquiry := m.Case == nil && m.Re == nil && m.Kind == hotline.KindInquiry
	if newInquiry {
		observed = c.Sources() // typed rows may come out of another case, with its label
	}
	if !known.HasRecent && slices.ContainsFunc(addresses, func(addr netip.Addr) bool {
		return !slices.Contains(observed, addr) && !known.Owners.Only(addr, s.Party())
	}) {
		// Other cases are a second line of defence, which must not hold up a warning.
		ctx, cancel := context.WithTimeout(ctx, advisoryTimeout)
		defer cancel()
		recent, err := s.reader.recentCases(ctx, c.ID, newInquiry)
		known.Link(recent...)
		known.HasRecent, known.Partial = true, known.Partial || err != nil
	}
	return known, nil
}

// linkTrail adds to what is known of a message the case whose inquiry it passes on, and the cases
// that pass on an inquiry of its addressees.
func (s *Composer) linkTrail(ctx context.Context, m *Message) error {
	known := m.known
	if known.HasTrail {
		return nil
	}
	var ids []hotline.ID
	if origin := known.Case.Origin(); origin != nil {
		ids = append(ids, *origin)
	} else if m.Case == nil && m.Kind == hotline.KindInquiry && m.Re != nil {
		ids = append(ids, *m.Re)
	}
	looked := 0
	for _, e := range slices.Backward(known.Case.Entries) {
		if e.Kind != hotline.KindInquiry || !slices.Contains(m.To, e.From) || looked == maxRequestSteps {
			continue
		}
		looked++
		further, err := s.reader.findOnwardInquiries(ctx, &e.InboxItem)
		if err != nil {
			return err
		}
		for _, it := range further[:min(len(further), maxRequestSteps)] {
			ids = append(ids, it.ID)
		}
	}
	for _, id := range ids {
		if q, err := s.reader.readInquiry(ctx, id); err == nil {
			known.LinkTrail(q.in)
		} else if known.Partial = true; !isSingleStatementError(err) {
			return err
		}
	}
	known.HasTrail = true
	return nil
}
