// Package home knows an officer's home directory: who the officer is, and what the settings and the
// documents there allow. Start at [Profile].
//
//	folders.go      finds the homes of an officer whose party is in several conventions
//	settings.go     reads the [Settings] of one
//	practice.go     tells a desk for practice from a real one
//	profile.go      the officer's identity and rights; members.go has those of a type of member
//	signers.go      finds the owners of keys in the signed directories, and verifies statements
//	sealing_key.go  seals the work that the home holds
package home

import (
	"cmp"
	"net/netip"
	"slices"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/party/ceremony"
	"example.org/hotline/ops/sensor"
)

// Profile says who the officer is and what the documents allow. It has neither key nor network.
type Profile struct {
	Settings  *Settings
	Documents *ceremony.Documents
	Self      *hotline.Officer
	now       func() time.Time
	warn      func(error)
}

// New returns the profile of the officer self. warn reports a problem that does not stop the
// operation, and ignores nil.
func New(s *Settings, d *ceremony.Documents, self *hotline.Officer, now func() time.Time, warn func(error)) Profile {
	return Profile{s, d, self, now, warn}
}

// Frozen returns p with a clock that stays at the present time.
func Frozen(p Profile) Profile {
	now := p.now()
	p.now = func() time.Time { return now }
	return p
}

// OnCall returns the officers that the group wakes, one after the other, for a warning that arrives
// now.
func (s *Profile) OnCall(l *hotline.Ladder, p hotline.Precedence) []desk.RungView {
	now := s.Time()
	return Rungs(l, now, now+hotline.Time(s.Convention().Terms.Acknowledge[p-1]))
}

// MayTriage reports whether this officer may read the hits of the sensors.
func (s *Profile) MayTriage() bool {
	return s.Self.Has(hotline.Operator, hotline.Releaser, hotline.Authority)
}

// Drift returns the time by which this machine's clock is behind that of the node that gave a
// status. Deadlines run by the clocks of the group.
func (s *Profile) Drift(v *desk.StatusView) hotline.Time { return s.DriftSince(s.Time(), v) }

// DriftSince is Drift for a status that was asked for at a known time. The node read its clock at
// some moment since then, so a slow answer or a machine that slept meanwhile is no drift.
func (s *Profile) DriftSince(asked hotline.Time, v *desk.StatusView) hotline.Time {
	nearest := min(max(v.Clock, asked), s.Time())
	if d := v.Clock - nearest; v.Clock != 0 && max(d, -d) >= minDrift {
		return d
	}
	return 0
}

// WaitingIn returns our duties to acknowledge received statements, one for each statement. Those of
// this officer's seat come first, and within that order the most urgent. Each duty's Seat holds all
// seats that still have to acknowledge.
func (s *Profile) WaitingIn(v *desk.StatusView) []desk.DutyView {
	var list []desk.DutyView
	for _, d := range v.Waiting() {
		if i := slices.IndexFunc(list, func(x desk.DutyView) bool {
			return x.Subject == d.Subject && x.Peer == d.Peer
		}); i >= 0 {
			list[i].Seat |= d.Seat
		} else {
			list = append(list, d)
		}
	}
	s.OwnSeatFirst(list)
	return list
}

// OwnSeatFirst sorts to the end of list the acknowledgements that are owed by a seat that this
// officer does not hold.
func (s *Profile) OwnSeatFirst(list []desk.DutyView) {
	slices.SortStableFunc(list, func(a, b desk.DutyView) int {
		return cmp.Compare(s.OwnSeatFirstRank(&a), s.OwnSeatFirstRank(&b))
	})
}

// OwnSeatFirstRank returns 1 if d is an acknowledgement owed by a seat that this officer does not
// hold, and otherwise 0. It serves as a sort key.
func (s *Profile) OwnSeatFirstRank(d *desk.DutyView) (rank int) {
	if d.Class == hotline.DutyAcknowledge && d.Seat != 0 && s.Self.Among(d.Seat) == 0 {
		return 1
	}
	return 0
}

// MaySign reports whether the convention allows a form's kind of statement, and this officer can be
// its first author.
func (s *Profile) MaySign(f *form.Form) bool {
	rules := f.Kind.Rules()
	c := s.Convention()
	return s.Self.Has(rules.Authors[0]...) && rules.Suite <= c.Suite &&
		c.Excludes(s.Party(), &hotline.Header{Kind: f.Kind, From: s.Party(), Case: &hotline.CaseID{}}) == "" &&
		(f.Kind != hotline.KindAdmission || len(s.AdviserChoices()) > 0) &&
		(!rules.OpensAck && !rules.Opens || leftWith(s, s.Party()) == nil)
}

// AddresseeChoices lists the parties to which a kind can go with a status, or with any if that is
// 0.
func (s *Profile) AddresseeChoices(k hotline.Kind, status hotline.Status) []form.Choice {
	list := []form.Choice{}
	c := s.Convention()
	for _, m := range c.Parties {
		h := &hotline.Header{Kind: k, Status: status, To: []hotline.Party{m.Party}}
		if m.Party != s.Party() && c.Excludes(m.Party, h) == "" {
			list = append(list, form.Choice{Answer: string(m.Party)})
		}
	}
	return list
}

// ReleaserChoices lists the officers who can sign after this one.
func (s *Profile) ReleaserChoices(rules *hotline.Rules) []form.Choice {
	list := []form.Choice{}
	now := s.Time()
	for _, o := range s.Directory().Officers {
		same := !rules.SameRole || slices.ContainsFunc(s.Self.Roles, func(r hotline.Role) bool {
			return o.Has(r) && slices.Contains(rules.Authors[1], r)
		})
		if o.Name != s.Self.Name && o.InForce(now) && same && o.Has(rules.Authors[1]...) {
			list = append(list, form.Choice{Answer: o.Name})
		}
	}
	return list
}

// Successors returns the officers that can take over the desk from this one.
func (s *Profile) Successors() []form.Choice { return s.ReleaserChoices(hotline.KindHandover.Rules()) }

// Adoptable reports whether a statement is another party's inquiry that this officer can turn into
// a detection of our own.
func (s *Profile) Adoptable(st *hotline.Statement) bool {
	return st.Header.Kind == hotline.KindInquiry && st.Header.From != s.Party() &&
		s.MaySign(form.Of(hotline.KindDetection))
}

// FilterAddressable filters a list of addressees to those that can still be addressed: current
// members that are not observers (SPEC §6.3 rule 12). If none is left, it returns the whole list,
// and Prepare then refuses it with the cause.
func (s *Profile) FilterAddressable(to []hotline.Party) []hotline.Party {
	c := s.Convention()
	left := slices.DeleteFunc(slices.Clone(to), func(p hotline.Party) bool { return !c.May(p, hotline.ActSpeak) })
	if len(left) == 0 {
		return to
	}
	return left
}

// HasPicture reports whether the convention in force includes the shared situation picture.
func (s *Profile) HasPicture() bool { return s.Convention().Suite >= hotline.KindPicture.Rules().Suite }

// MayShare reports whether this officer can sign a situation picture under the convention in force.
func (s *Profile) MayShare() bool {
	return s.MaySign(&form.Form{Kind: hotline.KindPicture}) && s.Exchanges(hotline.KindPicture, hotline.Actual)
}

// Party returns our party.
func (s *Profile) Party() hotline.Party { return hotline.Party(s.Settings.Party) }

// Directory returns our newest directory, or nil.
func (s *Profile) Directory() *hotline.SignedDirectory { return s.Documents.Directory(s.Party()) }

// Now returns this machine's clock.
func (s *Profile) Now() time.Time { return s.now() }

// Time returns this machine's clock in the unit of the protocol.
func (s *Profile) Time() hotline.Time { return hotline.TimeOf(s.now()) }

// Convention returns the version of the convention in force now.
func (s *Profile) Convention() *hotline.SignedConvention { return s.Documents.ConventionAt(s.Time()) }

// AuthorName returns the role name of the first officer who signed a statement, or the party's code
// for the group itself.
func (s *Profile) AuthorName(st *hotline.Statement) string {
	return s.OfficerName(st.Header.From, st.Header.Authors[0])
}

// OfficerName returns the role name of the officer who has a key, or else the party's code.
func (s *Profile) OfficerName(of hotline.Party, key keys.ID) string {
	if _, o := FindKey(s.Documents, of, key); o != nil {
		return o.Name
	}
	return string(of)
}

// KeyNamers returns the parties that have recently replaced the root key of a statement's sender
// without a signature by its former key. h may be nil.
func (s *Profile) KeyNamers(h *hotline.Header) []hotline.Party {
	return KeyNamers(s.Documents, h)
}

// SignatureStatus returns words.Verified, or why the signatures of a statement are invalid.
func (s *Profile) SignatureStatus(st *hotline.Statement) string {
	return VerificationText(s.Documents, st)
}

// Offline reports whether our party keeps no log. Requests are then answered from files on this
// machine, and every statement travels in an envelope.
func (s *Profile) Offline() bool { return !s.Directory().KeepsLog() }

// Verify checks the signatures of a statement, and of the assessment inside an automatic alert.
func (s *Profile) Verify(st *hotline.Statement) error {
	return verifyStatement(s.Documents, st)
}

// Author returns the name of a key's owner.
func (s *Profile) Author(b *codebook.Book, from hotline.Party, id keys.ID) string {
	return AuthorName(s.Documents, b, from, id)
}

// minDrift is the smallest clock difference worth reporting, in milliseconds. Network delay stays
// below it.
const minDrift = 10_000

// AdviserChoices lists the advisers of the convention.
func (s *Profile) AdviserChoices() []form.Choice {
	list := []form.Choice{}
	for _, p := range advisers(s) {
		list = append(list, form.Choice{Answer: string(p)})
	}
	return list
}

// MayAcknowledge reports whether this officer may acknowledge a statement for one of the seats that
// still owe it; 0 means the party as a whole.
func (s *Profile) MayAcknowledge(seats hotline.Seats) bool {
	return s.Self.Has(hotline.Liaison) && (seats == 0 || s.Self.Among(seats) != 0)
}

// MayTake reports whether this officer may say that a peer was telephoned.
func (s *Profile) MayTake() bool {
	return s.Self.Has(hotline.Operator, hotline.Releaser, hotline.Liaison, hotline.Authority)
}

// MayKeepNotes reports whether this officer may read and write notes. A party without nodes has no
// place for them.
func (s *Profile) MayKeepNotes() bool { return s.MayTake() && s.Directory().KeepsLog() }

// PossibleOwners returns the names of our officers who can own a case.
func (s *Profile) PossibleOwners() (names []string) {
	for _, o := range s.Directory().Officers {
		if o.Revoked == 0 && o.InForce(s.Time()) &&
			o.Has(hotline.Operator, hotline.Releaser, hotline.Liaison, hotline.Authority) {
			names = append(names, o.Name)
		}
	}
	return names
}

// Viewpoint returns our party's view of cases, now.
func (s *Profile) Viewpoint() casefile.Viewpoint {
	directories := func(p hotline.Party) []*hotline.SignedDirectory {
		if s.Documents.Newest(p) < 2 && s.Convention().May(p, hotline.ActSpeak) {
			return nil // a first directory shows no loss, and reading one costs a signature check
		}
		return s.Documents.Of(p)
	}
	return casefile.Viewpoint{Self: s.Party(), Now: s.Time(), Convention: s.Convention(), Directories: directories}
}

// SendsAutomaticAlerts reports whether our group sends an assessment by itself when no alert is
// released in time (CORE §4.8).
func (s *Profile) SendsAutomaticAlerts() bool {
	c := s.Convention()
	return !s.Offline() && c.Terms.Automatic && !c.Reserves(s.Party(), hotline.ReserveAutomaticAlert)
}

// AlertDeadline returns the deadline for the alert, if a case that was opened at the given time is
// assessed now.
func (s *Profile) AlertDeadline(p hotline.Precedence, opened hotline.Time) hotline.Time {
	terms := &s.Convention().Terms
	return min(s.Time()+hotline.Time(terms.Alert.At(p)), opened+hotline.Time(terms.AlertCap))
}

// CountSaid counts the positions on a question among statements of its case. It leaves out those
// without a valid signature.
func (s *Profile) CountSaid(st *hotline.Statement, asks *hotline.Question,
	said []hotline.Said) (*hotline.Count, error) {
	i := slices.IndexFunc(s.Documents.Conventions, func(c *hotline.SignedConvention) bool {
		return c.Version == st.Header.ConventionVersion
	})
	if i < 0 {
		return nil, fault.Say(hotline.CodeNeed, "hotline documents lists the versions", "no-version",
			"version", st.Header.ConventionVersion)
	}
	said = slices.DeleteFunc(slices.Clone(said), func(x hotline.Said) bool {
		if x.Statement.ID == st.ID {
			// Always keep the question itself. Its receipts show who received it; without them,
			// every addressee would count as having received it.
			return false
		}
		err := s.Verify(x.Statement)
		s.warn(fault.Skipped(x.Statement.Header.Kind, x.Statement.ID, x.Statement.Header.From, err))
		return err != nil
	})
	count := hotline.CountPositions(st, asks, &s.Documents.Conventions[i].Convention, said)
	ours := []hotline.Party{s.Party()}
	count.Basis.Logs, count.Basis.Complete, count.Basis.Until = ours, ours, s.Time()
	labels := map[string]hotline.TLP{}
	for _, x := range said {
		labels[x.Statement.ID.String()] = x.Statement.Label()
	}
	count.TLP = st.Label()
	for n := range count.Positions {
		x := &count.Positions[n]
		x.TLP = labels[x.Statement]
		count.TLP = hotline.StrictestTLP(count.TLP, x.TLP)
	}
	return count, nil
}

// LocateStatementInLogs pairs a statement with its index in each party's log, for counting
// positions. The tender gives the index in the sender's log, and the receipts give those in the
// receivers' logs.
func (s *Profile) LocateStatementInLogs(v *desk.ShowView, st *hotline.Statement, body hotline.Body) hotline.Said {
	x := hotline.Said{Statement: st, Body: body, AtSender: v.Item.Direction != desk.Received}
	if v.Tender != nil {
		x.Generation, x.Index = v.Tender.Generation, v.Tender.Index
	} else if v.Item.Direction != desk.Received {
		x.Generation, x.Index = s.Directory().Generation, v.Item.Index
	}
	for _, r := range v.Receipts {
		x.Seen = append(x.Seen, hotline.Sighting{Party: r.Party, Generation: r.Generation, Index: r.Index,
			Time: r.Time})
	}
	if v.Item.Direction == desk.Received {
		x.Seen = append(x.Seen, hotline.Sighting{Party: s.Party(), Generation: s.Directory().Generation,
			Index: v.Item.Index, Time: v.Item.Time})
	}
	return x
}

// OurNetworks returns our own networks. The settings were checked when they were read.
func (p *Profile) OurNetworks() (list []netip.Prefix) {
	for _, text := range p.Settings.Prefixes {
		if network, err := sensor.ParsePrefix(text); err == nil {
			list = append(list, network)
		}
	}
	return list
}

// IsOwnInquiry reports whether st, which may be nil, is an inquiry of our party.
func (s *Profile) IsOwnInquiry(st *hotline.Statement) bool {
	return st != nil && st.Header.Kind == hotline.KindInquiry && st.Header.From == s.Party()
}

// Rungs returns the officers that a ladder wakes, one after the other, between the arrival of a
// warning and its deadline.
func Rungs(l *hotline.Ladder, arrival, deadline hotline.Time) (list []desk.RungView) {
	for _, r := range l.Receiving {
		if r.Permille <= hotline.Deadline {
			due := arrival + (deadline-arrival)*hotline.Time(r.Permille)/1000
			list = append(list, desk.RungView{Due: due, Office: r.Office, Targets: l.OnCall(r.Targets, due)})
		}
	}
	return list
}
