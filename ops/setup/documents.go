package setup

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/ceremony"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/strict"
)

// agreeOnConvention signs the open draft of the convention, or starts one with all parties whose
// root keys we have. The step is complete when a signed version names our party.
func (c *Ceremony) agreeOnConvention() error {
	if err := c.refuseUsedKeys(); err != nil {
		return err
	}
	path := c.pathInFolder(PublicDir, DraftFile)
	draft, err := c.openDraft()
	if err != nil {
		return err
	}
	if draft != nil {
		if err := c.checkConventionFlags(&draft.Convention); err != nil {
			return err
		}
		return c.signDraft(draft, path)
	}
	v := c.docs.Convention()
	if v == nil {
		return c.draftFirstConvention(path)
	}
	if err := c.checkConventionFlags(&v.Convention); err != nil {
		return err
	}
	own, err := ceremony.LoadPublicKey(c.pathInFolder("root"+ceremony.PublicExt), keys.PurposeRoot)
	if err != nil {
		return err
	}
	if m := v.Member(c.party); m == nil || m.Root != own.Signing {
		return c.awaitingPartiesError(fmt.Sprintf("The convention of %s does not name %s yet: one of them drafts an amendment with %s.pub and puts it into the folder that you get (CONVENTION.md, Join).",
			strings.Join(memberCodes(v.Parties), ", "), c.party, c.party))
	}
	c.People.Tell("    %s, version %d, of %s\n    id %s", v.Name, v.Version,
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
func (c *Ceremony) draftFirstConvention(path string) error {
	roots, err := c.otherRootKeys()
	if err != nil {
		return err
	}
	if len(roots) == 0 {
		c.People.Tell("    To practise without another party, open a second terminal and run: testnet partner %s",
			c.pathInFolder(PublicDir))
		return waiting{"A convention needs another party: its root key, or its draft, is not here yet.",
			fmt.Sprintf(whoDrafts, c.party, c.pathInFolder(PublicDir), c.commandToGoOn())}
	}
	c.People.Tell("    No draft has arrived, so %s drafts the convention now. Only one party may draft it.", c.party)
	p := ceremony.Proposal{Suite: c.chooseProtocolSuite(roots)}
	if p.Name, err = c.givenAnswerOrAsk(c.Given.Name,
		Question{Flag: "name", Usual: "Early warning", Text: "Name of the new convention"}); err != nil {
		return err
	}
	if p.Profile, err = c.givenAnswerOrAsk(c.Given.Profile,
		Question{Flag: "profile", Usual: "crisis", Check: checkTermsProfileName,
			Text: "Its deadlines: crisis counts in minutes, standard in hours"}); err != nil {
		return err
	}
	own, err := ceremony.LoadPartyRoot(string(c.party) + "=" +
		c.pathInFolder(PublicDir, string(c.party)+ceremony.PublicExt))
	if err != nil {
		return err
	}
	p.Parties = []ceremony.PartyRoot{own}
	for _, r := range roots {
		p.Parties = append(p.Parties, ceremony.PartyRoot{Party: hotline.Party(r.Name), Root: r.Signing})
	}
	for _, code := range c.Given.Advisers {
		p.Advisers, p.Suite = append(p.Advisers, hotline.Party(code)), cmp.Or(c.Given.Suite, hotline.Suite3)
	}
	p.Begin(nil, c.currentTime())
	version, err := p.Version(nil)
	if err != nil {
		return err
	}
	draft, err := ceremony.DraftConvention(version, nil, nil, c.currentTime())
	if err != nil {
		return err
	}
	if err := draft.Save(path, ceremony.WriteDraft); err != nil {
		return err
	}
	return c.signDraft(draft, path)
}

func checkTermsProfileName(name string) error {
	if _, ok := hotline.Profile(name); !ok {
		return fmt.Errorf("%q is not crisis or standard", name)
	}
	return nil
}

// signDraft shows the draft, signs it, and makes the document when every party has signed.
func (c *Ceremony) signDraft(d *ceremony.ConventionDraft, path string) error {
	hash, err := d.Hash()
	if err != nil {
		return err
	}
	c.People.Tell("    %s, version %d, of %s, valid from %s\n    hash %s\n    Read the terms with: hotline convention show %s",
		d.Convention.Name, d.Convention.Version,
		strings.Join(memberCodes(d.Convention.Parties), ", "), formatTime(d.Convention.ValidFrom), hash, strict.Shell(path))
	if a := ceremony.UnverifiedAmendment(c.docs.Conventions, &d.Convention, d.SigningKeys()); a != nil {
		c.People.Tell("    %s", strings.Join(a.Changes(codebook.Open(codebook.English)), "\n    "))
	}
	if err := c.warnOfOmittedParties(&d.Convention); err != nil {
		return err
	}
	if slices.Contains(d.WaitsFor(), string(c.party)) {
		if err := c.requireConsent(fmt.Sprintf("Does every party read the same hash, and does %s sign this convention?",
			c.party)); err != nil {
			return err
		}
		root, err := c.openRootKey()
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
		return c.awaitingPartiesError("The convention waits for the signature of "+strings.Join(missing, ", ")+".",
			missing...)
	}
	signed, err := d.Finish(c.docs.Convention())
	if err != nil {
		return err
	}
	if err := c.storeDocument(signed.Raw); err != nil {
		return err
	}
	c.People.Tell("    All signatures are there. Id of the convention: %s", signed.ID)
	return os.Remove(path)
}

// warnOfOmittedParties names the parties whose root keys we have, but which the first draft lacks.
// That happens when a party's folder arrives after the draft was written.
func (c *Ceremony) warnOfOmittedParties(draft *hotline.Convention) error {
	if draft.Version > 1 {
		return nil
	}
	roots, err := c.otherRootKeys()
	if err != nil {
		return err
	}
	known := []string{string(c.party)}
	for _, r := range roots {
		known = append(known, r.Name)
	}
	omitted := slices.DeleteFunc(known, func(p string) bool { return draft.Member(hotline.Party(p)) != nil })
	if len(omitted) > 0 {
		c.People.Tell("    WARNING: this draft leaves out %s. If that is a mistake, do not sign it or pass it on.\n"+
			"    Every party removes the file %s from its folder %s, and from each copy of that folder.\n"+
			"    Then the drafting party runs setup again. After the last signature, only an amendment can add a party.",
			strings.Join(omitted, ", "), DraftFile, PublicDir)
	}
	return nil
}

// stepsToJoin says what remains to do for a party that an amendment admitted, or returns "". The
// other parties' nodes accept nothing from it until one of them has imported its documents.
func (c *Ceremony) stepsToJoin() (string, error) {
	d := c.ourDirectory()
	i := slices.IndexFunc(c.docs.Conventions,
		func(v *hotline.SignedConvention) bool { return v.Member(c.party) != nil })
	if i <= 0 || d.Number > 1 {
		return "", nil
	}
	v := c.docs.Conventions[i]
	convention, errConvention := ceremony.DocumentName(v.Raw)
	directory, err := ceremony.DocumentName(d.Raw)
	return fmt.Sprintf("The others know %[1]s only when one of them has imported its documents.\n"+
		"Unless that is done, give the folder %[2]s to a party with nodes. Its technician runs, in that folder:\n\n"+
		"    hotline --home HOME documents import %[3]s %[4]s\n\n%[1]s takes part from %[5]s.\n",
		c.party, c.pathInFolder(PublicDir), convention, directory, formatTime(v.ValidFrom)), cmp.Or(errConvention, err)
}

func formatTime(t hotline.Time) string {
	return time.UnixMilli(int64(t)).UTC().Format("2006-01-02 15:04 UTC")
}

// signDirectory signs the directory that party.toml describes, if its number is above the newest
// signed one.
func (c *Ceremony) signDirectory() error {
	held := c.ourDirectory()
	if held != nil && held.Number == c.directoryFile.Number {
		if err := c.rejectEditWithOldNumber(held); err != nil {
			return err
		}
	}
	if held == nil || held.Number < c.directoryFile.Number {
		signed, err := c.confirmAndSign()
		if err != nil {
			return err
		}
		if err := c.storeDocument(signed.Raw); err != nil {
			return err
		}
	}
	c.People.Tell("    directory %d of %s is signed", c.ourDirectory().Number, c.party)
	return c.markKeysUsed()
}

// draftDirectory returns the directory that c.directoryFile describes at a time.
func (c *Ceremony) draftDirectory(now hotline.Time) (*hotline.Directory, error) {
	d, err := ceremony.DraftNextDirectory(c.ourDirectory(), c.directoryFile, now)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", c.pathInFolder(PageFile), err)
	}
	c.applyNewAddresses(d)
	return d, nil
}

// confirmAndSign drafts the directory of c.directoryFile, shows what it changes, and signs it.
func (c *Ceremony) confirmAndSign() (*hotline.SignedDirectory, error) {
	held := c.ourDirectory()
	d, err := c.draftDirectory(c.currentTime())
	if err != nil {
		return nil, err
	}
	preview := c.docs.Preview(d, c.currentTime())
	c.People.Tell("    Directory %d of %s. This machine's clock says %s.\n%s", d.Number, c.party,
		formatTime(c.currentTime()), preview)
	if err := preview.Err(); err != nil && !c.Given.LockOut {
		return nil, err
	}
	if held != nil && held.Issued > c.currentTime() {
		c.People.Tell("    WARNING: directory %d was issued later, on %s: check this clock.",
			held.Number, formatTime(held.Issued))
	}
	for _, k := range d.ListedKeys() {
		if held == nil || len(held.Uses()[k.Key.ID()]) == 0 {
			c.People.Tell("    %s\n        %s", k.Place, fingerprintOnOneLine(k.Key))
		}
	}
	for _, holder := range ceremony.ReturningKeys(c.docs.Of(c.party), d) {
		c.People.Tell("    WARNING: this brings back a key that was taken out of use: %s.", holder)
	}
	if fault := ceremony.Warning(d); fault != "" {
		c.People.Tell("    WARNING: %s.", fault)
	}
	if err := c.requireConsent(fmt.Sprintf("These are the keys of directory %d. Does %s sign it?", d.Number,
		c.party)); err != nil {
		return nil, err
	}
	root, err := c.openRootKey()
	if err != nil {
		return nil, err
	}
	signed, err := ceremony.SignDirectory(d, c.docs, root)
	if r, ok := errors.AsType[*hotline.Refusal](err); ok && r.Code == hotline.CodeExtraAuthor {
		return nil, officer.Refuse(r.Code, "name the right key with --root-key", "%s: %s", c.rootKeyPath(), r.Text)
	}
	return signed, err
}

// rejectEditWithOldNumber refuses a party.toml that was edited without raising its number, since
// the edit would never take effect.
func (c *Ceremony) rejectEditWithOldNumber(held *hotline.SignedDirectory) error {
	page, err := c.draftDirectory(held.Issued)
	if err != nil {
		return err
	}
	if slices.Equal(describeNodesAndOfficers(page), describeNodesAndOfficers(&held.Directory)) {
		return nil
	}
	return officer.Refuse(hotline.CodeOldNumber,
		fmt.Sprintf("write number = %d in the file, and run the same command again", held.Number+1),
		"%s was changed, but directory %d is signed already", c.pathInFolder(PageFile), held.Number)
}

// describeNodesAndOfficers returns a line for each node and officer of a directory, with the fields
// that people edit in party.toml.
func describeNodesAndOfficers(d *hotline.Directory) (list []string) {
	for _, n := range d.Nodes {
		list = append(list, fmt.Sprint(n.Name, n.Addr, n.Key.ID()))
	}
	for _, o := range d.Officers {
		list = append(list, fmt.Sprint(o.Name, o.Key.ID(), o.Roles, o.Seat, o.From, o.Until, o.Revoked))
	}
	return append(list, d.Post)
}

// documentName returns the file name of a verified document, which always has one.
func documentName(raw []byte) string {
	name, _ := ceremony.DocumentName(raw)
	return name
}
