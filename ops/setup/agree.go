package setup

import (
	"errors"
	"fmt"
	"os"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/chain"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/party/ceremony"
)

// receivedDraftFile holds a draft that people may read, but have not yet compared. Setup never
// reads it back.
const receivedDraftFile = "received-draft.toml"

// agreeOnConvention drafts, signs or completes the next version, as far as the folder allows. The
// step is complete when a signed version names our party, and no draft is open.
func (x *exchange) agreeOnConvention() error {
	if err := x.refuseUsedKeys(); err != nil {
		return err
	}
	if err := x.writeDraftIfDue(); err != nil {
		return err
	}
	if x.draft != nil {
		if err := x.advanceDraft(); err != nil {
			return err
		}
	}
	v := x.docs.Convention()
	if v == nil {
		x.People.Tell("    To practise without another party, open a second terminal and run: testnet partner %s",
			x.pathInFolder(PublicDir))
		return waiting("A convention needs another party: its root key, or its draft, is not here yet.")
	}
	if err := x.checkConventionFlags(&v.Convention); err != nil {
		return err
	}
	members := strings.Join(memberCodes(v.Parties), ", ")
	if !x.isMember() && x.ourDirectory() != nil {
		return waiting(fmt.Sprintf("Version %d of the convention no longer names this root key of %s.", v.Version, x.party))
	}
	if !x.isMember() {
		return waiting(fmt.Sprintf("The convention of %s does not name %s yet: one of them drafts an amendment.", members, x.party))
	}
	x.People.Tell("    %q, version %d, of %s\n    id %s", v.Name, v.Version, members, v.ID)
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

// advanceDraft shows the draft, signs it, and makes the document when every party has signed.
func (x *exchange) advanceDraft() error {
	d := x.draft
	if err := x.checkConventionFlags(&d.Convention); err != nil {
		return err
	}
	future, err := x.checkDraft(d)
	if err != nil {
		return err
	}
	if err := x.showDraft(); err != nil {
		return err
	}
	if x.mustSign(d) {
		if err := x.signDraft(future); err != nil {
			return err
		}
	}
	if missing := d.WaitsFor(); len(missing) > 0 {
		return waiting("The convention waits for the signature of " + strings.Join(missing, ", ") + ".")
	}
	signed, err := d.Finish(x.docs.Convention())
	if err != nil {
		return err
	}
	if err := x.docs.Add(signed.Raw); err != nil {
		return err
	}
	x.draft = nil
	x.People.Tell("    All signatures are there. Id of the convention: %s", signed.ID)
	return x.save()
}

func (x *exchange) showDraft() error {
	d, c := x.draft, &x.draft.Convention
	x.People.Tell("    %q, version %d, of %s, valid from %s", c.Name, c.Version, strings.Join(memberCodes(c.Parties), ", "),
		formatTime(c.ValidFrom))
	if omitted := x.omittedFrom(c); len(omitted) > 0 {
		x.People.Tell("    WARNING: this draft leaves out %s. If that is a mistake, do not sign it or pass it on "+
			"(CONVENTION.md, Two drafts).", listParties(omitted))
	}
	path := x.draftPath()
	switch {
	case !x.asksBriefly():
		x.People.Tell("    hash %s", hashOf(d))
	case !x.mustSign(d):
		return nil
	case x.arrived:
		path = x.pathInFolder(receivedDraftFile)
		if err := d.Save(path, ceremony.ReplaceDraft); err != nil {
			return err
		}
	}
	x.People.Tell("    Read all articles in a second terminal:\n        hotline convention show %s", strict.Shell(path))
	if !x.mustSign(d) {
		x.showChanges()
	}
	return nil
}

// showChanges says what the draft changes, if it is an amendment.
func (x *exchange) showChanges() {
	if a := ceremony.UnverifiedAmendment(x.docs.Conventions, &x.draft.Convention, x.draft.SigningKeys()); a != nil {
		for _, change := range a.Changes(codebook.Open(codebook.English)) {
			x.People.Tell("    %s", prose.OneLine(change))
		}
	}
}

// dateConfirmer is implemented by People who check from when a draft is valid, as they do before
// hotline convention sign. givenDay is the value of --valid-from.
type dateConfirmer interface {
	ConfirmDate(c *hotline.Convention, givenDay string) error
}

// signDraft signs the draft and, in the same sitting, the party's first directory. future holds the
// documents as they will be when the draft is complete.
func (x *exchange) signDraft(future *ceremony.Documents) error {
	d := x.draft
	if x.notes.signedAnother(d.Convention.Version, hashOf(d)) {
		x.People.Tell("    WARNING: %s has signed another draft of version %d. A signature cannot be withdrawn, so others can "+
			"still complete that draft. If you sign this one, this folder will refuse the other.", x.party, d.Convention.Version)
	}
	if p, ok := x.People.(dateConfirmer); ok {
		if err := p.ConfirmDate(&d.Convention, x.Given.ValidFrom); err != nil {
			return err
		}
	}
	if x.asksBriefly() {
		if err := x.signer.checkRootKeyIsHere(); err != nil { // before people call each other
			return err
		}
		if err := x.compareDraft(); err != nil {
			return err
		}
	}
	directory, err := x.draftEarlyDirectory(future)
	if err != nil {
		return err
	}
	x.showTerms()
	x.showChanges() // last, so that they are on the screen with the question
	if err := x.askToSign(directory != nil); err != nil {
		return err
	}
	root, err := x.signer.openRootKey()
	if err != nil {
		return err
	}
	if err := ceremony.SignConvention(d, root); err != nil {
		return err
	}
	if directory != nil {
		if err := x.signEarlyDirectory(directory, future); err != nil {
			return err
		}
	}
	x.signed = true
	return errors.Join(x.save(), os.RemoveAll(x.pathInFolder(receivedDraftFile)))
}

// asideTeller is implemented by People that can show text outside their normal output. So an
// operator still sees it if a script captures that output.
type asideTeller interface{ TellAside(text string) }

// showTerms sums up the draft that the root key is about to sign.
func (x *exchange) showTerms() {
	var text string
	for _, line := range ceremony.SummaryOfTerms(codebook.Open(codebook.English), &x.draft.Convention) {
		text += "\n    " + hotline.Printable(line)
	}
	if p, ok := x.People.(asideTeller); ok && !x.asksBriefly() {
		p.TellAside(text)
		return
	}
	x.People.Tell("%s\n", text)
}

func (x *exchange) askToSign(withDirectory bool) error {
	if !x.asksBriefly() {
		if x.drafter == x.party { // nobody else has the draft yet
			return x.requireConsent(fmt.Sprintf("Does %s sign this convention?", x.party))
		}
		return x.requireConsent(fmt.Sprintf("Does every party read the same hash, and does %s sign this convention?", x.party))
	}
	what := "the convention of " + strings.Join(memberCodes(x.draft.Convention.Parties), ", ")
	if withDirectory {
		what += ", and this directory"
	}
	hint := "run the same command again to go on from here"
	if x.drafter == x.party {
		x.People.Tell("    Answer no if a party is still missing, or to change the terms.")
		hint = "run setup again, with --from for each further party; you can edit or remove " + x.draftPath()
	}
	yes, err := x.People.Agree(fmt.Sprintf("Does %s sign %s?", x.party, what))
	if err == nil && !yes {
		return fault.Refuse(fault.CodeStopped, hint, "nothing is signed")
	}
	return err
}

// draftEarlyDirectory shows the directory to sign together with the draft, or returns nil. Answers
// through a pipe go by position, so they get the directory's question where it has always been.
func (x *exchange) draftEarlyDirectory(future *ceremony.Documents) (*hotline.Directory, error) {
	if !x.asksBriefly() && !x.asksNothing() {
		return nil, nil
	}
	addFirstDirectories(future, x.pending)
	if future.Directory(x.party) != nil {
		return nil, nil
	}
	return x.signer.previewDirectory(future)
}

func (x *exchange) signEarlyDirectory(d *hotline.Directory, future *ceremony.Documents) error {
	signed, err := x.signer.sign(d, future)
	if err != nil {
		return err
	}
	st, err := hotline.Parse(signed.Raw)
	if err != nil {
		return err
	}
	x.pending = append(x.pending, chain.File{Statement: st})
	x.notes.SignedEarly = true
	return nil
}
