package setup

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strings"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/ceremony"
	"example.org/hotline/ops/strict"
)

// agreeOnConvention signs the open draft of the convention, or starts one with all parties whose
// root keys we have. The step is complete when a signed version names our party.
func (x *exchange) agreeOnConvention() error {
	if err := x.refuseUsedKeys(); err != nil {
		return err
	}
	path := x.pathInFolder(PublicDir, DraftFile)
	draft, err := x.openDraft()
	if err != nil {
		return err
	}
	if draft != nil {
		if err := x.checkConventionFlags(&draft.Convention); err != nil {
			return err
		}
		return x.signDraft(draft, path)
	}
	v := x.docs.Convention()
	if v == nil {
		return x.draftFirstConvention(path)
	}
	if err := x.checkConventionFlags(&v.Convention); err != nil {
		return err
	}
	own, err := ceremony.LoadPublicKey(x.pathInFolder("root"+ceremony.PublicExt), keys.PurposeRoot)
	if err != nil {
		return err
	}
	if m := v.Member(x.party); m == nil || m.Root != own.Signing {
		return x.awaitingPartiesError(fmt.Sprintf("The convention of %s does not name %s yet: one of them drafts an amendment with %s.pub and puts it into the folder that you get (CONVENTION.md, Join).",
			strings.Join(memberCodes(v.Parties), ", "), x.party, x.party))
	}
	x.People.Tell("    %s, version %d, of %s\n    id %s", v.Name, v.Version,
		strings.Join(memberCodes(v.Parties), ", "), v.ID)
	return nil
}

// memberCodes returns the members' codes for display, with advisers marked as such.
func memberCodes(members []hotline.Member) (list []string) {
	for _, m := range members {
		if m.Adviser {
			m.Party += " (adviser)"
		}
		list = append(list, string(m.Party))
	}
	return list
}

// whoDrafts takes our party, its public folder, and the command that imports another's.
const whoDrafts = `Give the folder %[2]s to the other party: on a USB stick or by mail; it holds no secret.
Only one party drafts the convention: the one that first runs setup with --from. Agree which party that is.
If %[1]s drafts, wait for the public folders of all other parties, and give --from once for each.
If another party drafts, wait until its public folder holds the file ` + DraftFile + `.
In both cases, go on with:

    %[3]s`

// draftFirstConvention drafts version 1 of a convention with all parties whose root keys we have.
func (x *exchange) draftFirstConvention(path string) error {
	roots, err := x.otherRootKeys()
	if err != nil {
		return err
	}
	if len(roots) == 0 {
		x.People.Tell("    To practise without another party, open a second terminal and run: testnet partner %s",
			x.pathInFolder(PublicDir))
		return waiting{"A convention needs another party: its root key, or its draft, is not here yet.",
			fmt.Sprintf(whoDrafts, x.party, x.pathInFolder(PublicDir), x.commandToGoOn())}
	}
	x.People.Tell("    No draft has arrived, so %s drafts the convention now. Only one party may draft it.", x.party)
	p := ceremony.Proposal{Suite: x.chooseProtocolSuite(roots)}
	if p.Name, err = x.givenAnswerOrAsk(x.Given.Name,
		Question{Flag: "name", Usual: "Early warning", Text: "Name of the new convention"}); err != nil {
		return err
	}
	if p.Profile, err = x.givenAnswerOrAsk(x.Given.Profile,
		Question{Flag: "profile", Usual: "crisis", Check: checkTermsProfileName,
			Text: "Its deadlines: crisis counts in minutes, standard in hours"}); err != nil {
		return err
	}
	own, err := ceremony.LoadPartyRoot(string(x.party) + "=" +
		x.pathInFolder(PublicDir, string(x.party)+ceremony.PublicExt))
	if err != nil {
		return err
	}
	p.Parties = []ceremony.PartyRoot{own}
	for _, r := range roots {
		p.Parties = append(p.Parties, ceremony.PartyRoot{Party: hotline.Party(r.Name), Root: r.Signing})
	}
	for _, code := range x.Given.Advisers {
		p.Advisers, p.Suite = append(p.Advisers, hotline.Party(code)), cmp.Or(x.Given.Suite, hotline.Suite3)
	}
	p.Begin(nil, x.currentTime())
	version, err := p.Version(nil)
	if err != nil {
		return err
	}
	draft, err := ceremony.DraftConvention(version, nil, nil, x.currentTime())
	if err != nil {
		return err
	}
	if err := draft.Save(path, ceremony.WriteDraft); err != nil {
		return err
	}
	return x.signDraft(draft, path)
}

func checkTermsProfileName(name string) error {
	if _, ok := hotline.Profile(name); !ok {
		return fmt.Errorf("%q is not crisis or standard", name)
	}
	return nil
}

// signDraft shows the draft, signs it, and makes the document when every party has signed.
func (x *exchange) signDraft(d *ceremony.ConventionDraft, path string) error {
	hash, err := d.Hash()
	if err != nil {
		return err
	}
	x.People.Tell("    %s, version %d, of %s, valid from %s\n    hash %s\n    Read the terms with: hotline convention show %s",
		d.Convention.Name, d.Convention.Version,
		strings.Join(memberCodes(d.Convention.Parties), ", "), formatTime(d.Convention.ValidFrom), hash, strict.Shell(path))
	if a := ceremony.UnverifiedAmendment(x.docs.Conventions, &d.Convention, d.SigningKeys()); a != nil {
		x.People.Tell("    %s", strings.Join(a.Changes(codebook.Open(codebook.English)), "\n    "))
	}
	if err := x.warnOfOmittedParties(&d.Convention); err != nil {
		return err
	}
	if slices.Contains(d.WaitsFor(), string(x.party)) {
		if err := x.requireConsent(fmt.Sprintf("Does every party read the same hash, and does %s sign this convention?",
			x.party)); err != nil {
			return err
		}
		root, err := x.signer.openRootKey()
		if err != nil {
			return err
		}
		if err := ceremony.SignConvention(d, root); err != nil {
			return err
		}
		if err := d.Save(path, ceremony.ReplaceDraft); err != nil {
			return err
		}
	}
	if missing := d.WaitsFor(); len(missing) > 0 {
		return x.awaitingPartiesError("The convention waits for the signature of "+strings.Join(missing, ", ")+".",
			missing...)
	}
	signed, err := d.Finish(x.docs.Convention())
	if err != nil {
		return err
	}
	if err := x.storeDocument(signed.Raw); err != nil {
		return err
	}
	x.People.Tell("    All signatures are there. Id of the convention: %s", signed.ID)
	return os.Remove(path)
}

// warnOfOmittedParties names the parties whose root keys we have, but which the first draft lacks.
// That happens when a party's folder arrives after the draft was written.
func (x *exchange) warnOfOmittedParties(draft *hotline.Convention) error {
	if draft.Version > 1 {
		return nil
	}
	roots, err := x.otherRootKeys()
	if err != nil {
		return err
	}
	known := []string{string(x.party)}
	for _, r := range roots {
		known = append(known, r.Name)
	}
	omitted := slices.DeleteFunc(known, func(p string) bool { return draft.Member(hotline.Party(p)) != nil })
	if len(omitted) > 0 {
		x.People.Tell("    WARNING: this draft leaves out %s. If that is a mistake, do not sign it or pass it on.\n"+
			"    Every party removes the file %s from its folder %s, and from each copy of that folder.\n"+
			"    Then the drafting party runs setup again. After the last signature, only an amendment can add a party.",
			strings.Join(omitted, ", "), DraftFile, PublicDir)
	}
	return nil
}

// stepsToJoin says what remains to do for a party that an amendment admitted, or returns "". The
// other parties' nodes accept nothing from it until one of them has imported its documents.
func (x *exchange) stepsToJoin() (string, error) {
	d := x.ourDirectory()
	i := slices.IndexFunc(x.docs.Conventions,
		func(v *hotline.SignedConvention) bool { return v.Member(x.party) != nil })
	if i <= 0 || d.Number > 1 {
		return "", nil
	}
	v := x.docs.Conventions[i]
	convention, errConvention := ceremony.DocumentName(v.Raw)
	directory, err := ceremony.DocumentName(d.Raw)
	return fmt.Sprintf("The others know %[1]s only when one of them has imported its documents.\n"+
		"Unless that is done, give the folder %[2]s to a party with nodes. Its technician runs, in that folder:\n\n"+
		"    hotline --home HOME documents import %[3]s %[4]s\n\n%[1]s takes part from %[5]s.\n",
		x.party, x.pathInFolder(PublicDir), convention, directory, formatTime(v.ValidFrom)), cmp.Or(errConvention, err)
}
