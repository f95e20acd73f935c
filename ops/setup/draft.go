package setup

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/party/ceremony"
)

// writeDraftIfDue drafts what is ours to draft: a new convention, the same again for a late party,
// or an amendment that admits a party.
func (x *exchange) writeDraftIfDue() error {
	switch {
	case x.isMember():
		return x.draftAdmission()
	case len(x.Given.Admit) > 0 || x.Given.ValidFrom != "" && x.draft == nil:
		return fault.Wrong("", "only a party of a complete convention admits another: leave out --admit and --valid-from")
	case x.docs.Convention() != nil:
		return nil
	case x.draft == nil && len(x.otherRootKeys()) > 0:
		return x.draftFirstVersion()
	case x.draft != nil && x.drafter == x.party && (isUnsigned(x.draft) || x.asksBriefly()): // see isTooLate
		return x.redraftForNewKeys()
	}
	return nil
}

func (x *exchange) draftFirstVersion() (err error) {
	x.People.Tell("    No draft has arrived, so %s drafts the convention now. Only one party may draft it.", x.party)
	p := x.proposeFounders()
	if p.Name, p.Profile, err = x.askNameAndProfile(); err != nil {
		return err
	}
	if err := x.askShare(&p); err != nil {
		return err
	}
	if err := x.askAboutWarnings(&p); err != nil {
		return err
	}
	return x.writeDraft(p, nil)
}

// proposeFounders proposes all parties whose root keys we have.
func (x *exchange) proposeFounders() ceremony.Proposal {
	p := ceremony.Proposal{Suite: x.chooseProtocolSuite(x.otherRootKeys())}
	for _, k := range x.rootKeys() {
		p.Parties = append(p.Parties, ceremony.PartyRoot{Party: hotline.Party(k.Name), Root: k.Signing})
	}
	for _, code := range x.Given.Advisers {
		p.Advisers = append(p.Advisers, hotline.Party(code))
		p.Suite = cmp.Or(x.Given.Suite, hotline.Suite3)
	}
	return p
}

func (x *exchange) askNameAndProfile() (name, profile string, err error) {
	nameQuestion := Question{Flag: "name", Usual: "Early warning", Text: "Name of the new convention"}
	profileQuestion := Question{Flag: "profile", Usual: "crisis", Check: checkTermsProfileName,
		Text: "Its deadlines: crisis counts in minutes, standard in hours"}
	name, profile = x.Given.Name, x.Given.Profile
	if x.asksBriefly() && name == "" && profile == "" {
		split := func(line string) (name, profile string) {
			name, changes := splitChanges(line)
			profile = strings.TrimPrefix(strings.ToLower(strings.Join(changes, " ")), "profile=")
			return cmp.Or(name, nameQuestion.Usual), cmp.Or(profile, profileQuestion.Usual)
		}
		both := nameQuestion
		both.Text += ". Its deadlines count in minutes; for hours, add profile=standard"
		both.Check = func(line string) error {
			_, profile := split(line)
			return checkTermsProfileName(profile)
		}
		line, err := x.People.Answer(both)
		name, profile = split(line)
		return name, profile, err
	}
	if name, err = x.givenAnswerOrAsk(name, nameQuestion); err == nil {
		profile, err = x.givenAnswerOrAsk(profile, profileQuestion)
	}
	return name, profile, err
}

func checkTermsProfileName(name string) error {
	if _, ok := hotline.Profile(name); !ok {
		return fmt.Errorf("%q is not crisis or standard", name)
	}
	return nil
}

// writeDraft drafts the next version, with the terms of model where p has none. It saves the draft
// unsigned, so that people can read and edit it.
func (x *exchange) writeDraft(p ceremony.Proposal, model *hotline.SignedConvention) error {
	before := x.docs.Convention()
	p.Begin(before, x.currentTime())
	version, err := p.Version(model)
	if err != nil {
		return err
	}
	d, err := ceremony.DraftConvention(version, before, nil, x.currentTime())
	if err != nil {
		return err
	}
	x.replaced, x.draft = x.draft, d
	x.drafter = x.party
	return x.save()
}

// redraftForNewKeys brings the keys that arrived after our founding draft into it.
func (x *exchange) redraftForNewKeys() error {
	candidates := x.receivedKeys()
	if isUnsigned(x.draft) {
		candidates = x.rootKeys()
	}
	var late []hotline.Party
	for _, k := range candidates {
		if party := hotline.Party(k.Name); !namesKey(&x.draft.Convention, k) && !slices.Contains(late, party) {
			late = append(late, party)
		}
	}
	if len(late) == 0 {
		return nil
	}
	if !isUnsigned(x.draft) {
		x.People.Tell("    The key of %s has come after our draft. All parties must compare and sign a new draft again. "+
			"Call them first: a party that has all signatures of the old draft cannot change any more. "+
			"In that case answer no, complete this convention, and admit the late party afterwards.", listParties(late))
		if again, err := x.People.Agree("Give up our draft, and write a new one?"); err != nil || !again {
			return err
		}
	}
	p := x.proposeFounders()
	p.ValidFrom = x.draft.Convention.ValidFrom
	p.Suite = min(p.Suite, x.draft.Convention.Suite)
	if len(x.draft.Convention.Voters()) < 3 { // so the drafter has not been asked yet
		if err := x.askShare(&p); err != nil {
			return err
		}
	}
	return x.writeDraft(p, &hotline.SignedConvention{Convention: x.draft.Convention})
}

// draftAdmission drafts an amendment for the parties that --admit names, or that people choose.
func (x *exchange) draftAdmission() error {
	newcomers, err := x.chooseNewcomers()
	if err != nil || len(newcomers) == 0 {
		return err
	}
	v := x.docs.Convention()
	x.People.Tell("    This folder has version %d of the convention. If hotline documents shows a later one at a desk, "+
		"leave with Ctrl-C, and add --from with that desk's folder documents.", v.Version)
	var p ceremony.Proposal
	for _, k := range newcomers {
		party := hotline.Party(k.Name)
		if x.roots[party] == nil {
			if err := x.takeRootKey(k); err != nil {
				return err
			}
		}
		p.Parties = append(p.Parties, ceremony.PartyRoot{Party: party, Root: k.Signing})
		if slices.Contains(normalizeRoleNames(x.Given.Advisers), k.Name) {
			p.Advisers = append(p.Advisers, party)
		}
	}
	p.Begin(v, x.currentTime())
	if p.ValidFrom, err = x.askFirstDay(p.ValidFrom); err != nil {
		return err
	}
	return x.writeDraft(p, v)
}

func (x *exchange) chooseNewcomers() (chosen []*ceremony.PublicKey, err error) {
	members := &x.docs.Convention().Convention
	if x.draft != nil {
		members = &x.draft.Convention
	}
	known := append(x.rootKeys(), x.receivedKeys()...)
	candidates := normalizeRoleNames(x.Given.Admit)
	asked := len(candidates) > 0
	if !asked {
		candidates = x.applicants()
	}
	for _, name := range candidates {
		i := slices.IndexFunc(known, func(k *ceremony.PublicKey) bool { return k.Name == name })
		admit := asked
		switch {
		case members.Member(hotline.Party(name)) != nil:
			continue
		case i < 0:
			return nil, fault.Wrong("admit", "the key of %s is not here: name its file with --from", name)
		case asked && x.draft != nil:
			return nil, fault.Refuse(hotline.CodeBusy, "complete that first (CONVENTION.md, Two drafts)",
				"%s cannot be admitted while version %d waits for signatures", name, members.Version)
		case !asked && x.asksBriefly() && x.wasSetUp && x.draft == nil: // an amendment would hold up our setup
			admit, err = x.People.Agree(fmt.Sprintf("%s is not in the convention. Does %s draft the amendment that admits it?", name, x.party))
		case !asked:
			x.People.Tell("    %[1]s is not in the convention. To admit it later, give its file again, with --admit %[1]s.", name)
		}
		if err != nil {
			return nil, err
		}
		if admit {
			chosen = append(chosen, known[i])
		}
	}
	return chosen, nil
}

// applicants returns the parties that have sent their own key, and have never been members with it.
func (x *exchange) applicants() (names []string) {
	for _, p := range x.parcels {
		for _, k := range p.Roots {
			if (p.Sender.Party == "" || k.Name == string(p.Sender.Party)) && !x.isSignedKey(k) {
				names = append(names, k.Name)
			}
		}
	}
	return normalizeRoleNames(names)
}

// askFirstDay asks from when an amendment is valid. A past time of today means now.
func (x *exchange) askFirstDay(usual hotline.Time) (hotline.Time, error) {
	earliest := max(x.currentTime(), x.docs.Convention().ValidFrom)
	day := func(t hotline.Time) string { return t.Std().Format(time.DateOnly) }
	answer, err := x.givenAnswerOrAsk(x.Given.ValidFrom, Question{Flag: "valid-from", Usual: day(usual),
		Text: "First day of the new party, in UTC. Allow time for all to sign, and for one to import the " +
			"amendment; today's date means as soon as it is imported. No later amendment can apply sooner",
		Check: func(answer string) error {
			t, err := ceremony.ParseTime(answer)
			if err == nil && day(t) < day(earliest) {
				return fmt.Errorf("%s is too early: write %s or later", answer, day(earliest))
			}
			return err
		}})
	if err != nil {
		return 0, err
	}
	t, err := ceremony.ParseTime(answer)
	return max(t, earliest), err
}
