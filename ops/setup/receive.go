package setup

import (
	"bytes"
	"cmp"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/chain"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/party/ceremony"
	"example.org/hotline/ops/setup/internal/parcel"
)

// receive takes in what --from names. It verifies all documents before it saves any.
func (x *exchange) receive() error {
	if err := x.load(); err != nil {
		return err
	}
	for _, from := range x.Given.From {
		if err := x.findParcels(from); err != nil {
			return err
		}
	}
	if err := x.checkKeysHaveArrived(); err != nil {
		return err
	}
	if err := x.checkNoKeysInDoubt(); err != nil {
		return err
	}
	if err := x.takeDocuments(); err != nil {
		return err
	}
	if err := x.takeDraft(); err != nil {
		return err
	}
	if err := x.takeRootKeys(); err != nil {
		return err
	}
	for _, p := range x.parcels {
		x.pending = append(x.pending, p.Pending...)
		if err := x.savePeerProgram(p.Sender); err != nil {
			return err
		}
	}
	for _, k := range x.otherRootKeys() {
		x.People.Tell("    root key of %s: %s", k.Name, k.Fingerprint())
		x.printPeerProgram(hotline.Party(k.Name))
	}
	if x.awaitsComparison() {
		return nil
	}
	return x.save()
}

// awaitsComparison reports whether no signature of ours vouches for what has arrived.
func (x *exchange) awaitsComparison() bool {
	if x.draft == nil {
		return !x.isMember()
	}
	return x.arrived && x.mustSign(x.draft)
}

func (x *exchange) findParcels(from string) error {
	public := publicFolderOf(from)
	errOurs := hotline.Refuse(hotline.CodeDocument, "%s is what %s itself sends: name the file of another party", from, x.party)
	if isSameFile(x.pathInFolder(PublicDir), public) {
		return errOurs
	}
	own, err := os.Stat(x.Dir)
	if err != nil {
		return err
	}
	search := parcel.Search{Skip: func(info fs.FileInfo) bool { return os.SameFile(info, own) || info.Name() == kitDir }}
	// Of a party's whole folder, only the public one counts.
	whole, _ := exists(filepath.Join(from, PageFile))
	if info, err := os.Stat(public); err == nil && info.IsDir() && whole {
		if _, err := search.Folder(public); err != nil {
			return err
		}
	}
	if len(search.Found) == 0 {
		search = parcel.Search{Skip: search.Skip, Unattended: !x.asksBriefly()}
		if err := search.All(from); err != nil {
			return err
		}
		x.sortDeepParcels(&search)
		x.below = append(x.below, search.Found...)
	}
	x.warnOfSkipped(&search)
	if len(search.Found) == 0 {
		if len(search.Deep) > 0 {
			return errSetAside(search.Deep[0])
		}
		return fault.Refuse(hotline.CodeMalformed,
			"save the attachment of the mail, and name that ZIP file or its folder; unpack any other kind of archive first",
			"%s holds no file of another party", from)
	}
	if !slices.ContainsFunc(search.Found, func(p *parcel.Parcel) bool { return !x.isOurs(p) }) {
		return errOurs
	}
	for _, p := range search.Found {
		x.People.Tell("    read %s", p.Path)
	}
	x.parcels = append(x.parcels, search.Found...)
	return nil
}

// sortDeepParcels goes through the parcels that a search has set aside. It takes an archive that
// lies under its sender's code, such as XB/XB-keys.zip, and forgets copies of our own mail.
//
// If a subfolder of another name holds a new key, it changes nothing. In an inbox that is sorted by
// party, such a folder may hold what people have rejected.
func (x *exchange) sortDeepParcels(search *parcel.Search) {
	isNew := func(k *ceremony.PublicKey) bool {
		held := x.roots[hotline.Party(k.Name)]
		return held == nil || held.Signing != k.Signing
	}
	for _, p := range search.Found {
		if p.Subfolder != "" && !p.IsUnderItsCode() && slices.ContainsFunc(p.Roots, isNew) {
			return
		}
	}
	var rest []*parcel.Parcel
	for _, p := range search.Deep {
		switch {
		case x.isOurs(p):
		case p.IsUnderItsCode():
			search.Found = append(search.Found, p)
		default:
			rest = append(rest, p)
		}
	}
	search.Deep = rest
}

// warnOfSkipped says what a search has left out.
func (x *exchange) warnOfSkipped(search *parcel.Search) {
	for _, err := range search.Skipped {
		x.People.Tell("    WARNING: skipped %s", prose.OneLine(err.Error()))
	}
	if search.MoreSkipped > 0 {
		x.People.Tell("    WARNING: skipped %d more.", search.MoreSkipped)
	}
	// A party's whole folder has copies of its files for each node and officer.
	for _, p := range search.Deep {
		if slices.ContainsFunc(search.Found, func(found *parcel.Parcel) bool { return found.Covers(p) }) {
			continue
		}
		x.setAside = append(x.setAside, p)
		x.People.Tell("    WARNING: skipped %s, which lies deep in the folder. To use it, name it with --from.", p.Path)
	}
}

// checkKeysHaveArrived checks that each party whose first parcel has arrived has also given us its
// root key. A mail filter may have removed the key from the parcel.
func (x *exchange) checkKeysHaveArrived() error {
	for _, p := range x.parcels {
		sender := p.Sender.Party
		isSenders := func(k *ceremony.PublicKey) bool { return k.Name == string(sender) }
		if sender == "" || !p.HasOnlyKeys() || slices.ContainsFunc(append(x.rootKeys(), x.receivedKeys()...), isSenders) {
			continue
		}
		return fault.Refuse(hotline.CodeNeed,
			"name the ZIP file as it came; if that fails too, ask for the key on a stick, or renamed to end in .txt, "+
				"and add it with --from under its old name",
			"%s lacks %s%s, which a mail filter may have removed", p.Path, sender, ceremony.PublicExt)
	}
	return nil
}

// checkNoKeysInDoubt refuses the keys that a search has found, if it has also set a parcel aside.
// A script could otherwise sign a draft that lacks some of the intended parties, and a signature
// cannot be withdrawn.
func (x *exchange) checkNoKeysInDoubt() error {
	if len(x.setAside) > 0 && slices.ContainsFunc(x.below, (*parcel.Parcel).HasOnlyKeys) {
		return errSetAside(x.setAside[0])
	}
	return nil
}

func errSetAside(p *parcel.Parcel) error {
	return fault.Refuse(fault.CodeStopped, "name the file of each party with a --from of its own",
		"%s lies deep in the folder, and nobody can be asked whether it counts", p.Path)
}

// isOurs reports whether a parcel is one that this folder has sent.
func (x *exchange) isOurs(p *parcel.Parcel) bool {
	return p.Sender.Party == x.party && slices.ContainsFunc(p.Roots, func(k *ceremony.PublicKey) bool {
		return k.Signing == x.roots[x.party].Signing
	})
}

// publicFolderOf returns dir, or its public subfolder if the user has named a party's whole folder.
func publicFolderOf(dir string) string {
	if whole, err := exists(filepath.Join(dir, PublicDir)); err == nil && whole {
		return filepath.Join(dir, PublicDir)
	}
	return dir
}

// takeDocuments verifies our documents and those of the parcels as one chain.
func (x *exchange) takeDocuments() error {
	files, _, err := chain.ReadDir(x.pathInFolder(PublicDir)) // the folder has verified these
	if err != nil {
		return err
	}
	for _, p := range x.parcels {
		files = append(files, p.Documents...)
	}
	slices.SortStableFunc(files, func(a, b chain.File) int { return chain.Compare(a.Statement, b.Statement) })
	files = slices.CompactFunc(files, func(a, b chain.File) bool { return bytes.Equal(a.Statement.Raw, b.Statement.Raw) })
	all := new(ceremony.Documents)
	if v := x.docs.Convention(); v != nil {
		_ = all.Pin(v.ID) // only a set with another convention refuses
	}
	for _, f := range files {
		if err := all.Add(f.Statement.Raw); err != nil {
			return fmt.Errorf("%s: %w", f.Path, err)
		}
	}
	for _, v := range all.Conventions[len(x.docs.Conventions):] {
		// A newcomer has no say in an amendment that comes before its admission.
		beforeUs := v.Version > 1 && x.ourDirectory() == nil && v.Member(x.party) == nil
		if beforeUs || !x.notes.signedAnother(v.Version, v.Hash) {
			continue
		}
		return fault.Refuse(hotline.CodeConvention, "call the other parties (CONVENTION.md, Two drafts)",
			"version %d arrived complete with the hash %s, but the draft that %s signed last has %s",
			v.Version, v.Hash, x.party, x.notes.SignedHash)
	}
	for _, p := range all.Parties() {
		if x.wasSetUp && x.docs.Directory(p) == nil {
			x.lateDirectories = append(x.lateDirectories, documentName(all.Directory(p).Raw))
		}
	}
	isFirst := x.docs.Convention() == nil
	x.docs = all
	if x.draft != nil && x.isOvertaken(x.draft) {
		x.draft = nil
	}
	if isFirst && all.Convention() != nil {
		return x.checkRootKeys(&all.Convention().Convention)
	}
	return nil
}

// takeDraft adds the parcels' signatures to our draft, or takes the one other draft that they hold.
func (x *exchange) takeDraft() error {
	var other *ceremony.ConventionDraft
	var source *parcel.Parcel
	for _, p := range x.parcels {
		for _, d := range p.Drafts {
			var err error
			switch {
			case x.isOvertaken(d):
				err = x.checkOvertaken(d)
			case x.draft != nil && isSameDraft(d, x.draft):
				err = mergeSignatures(x.draft, d)
			case x.isGivenUp(p, d):
				x.People.Tell("    WARNING: skipped the draft in %s: it was given up for a later one.", p.Path)
			case other == nil:
				// A copy, because the parcel must go on showing which signatures its sender has.
				other, source = new(*d), p
				other.Signers = slices.Clone(d.Signers)
			case isSameDraft(d, other):
				err = mergeSignatures(other, d)
			default:
				return fault.Refuse(hotline.CodeDocument, "ask the drafter which one counts, and name only that file",
					"the drafts in %s and %s differ", source.Path, p.Path)
			}
			if err != nil {
				return fmt.Errorf("%s: %w", p.Path, err)
			}
		}
	}
	if other == nil {
		return nil
	}
	if err := x.checkMayReplaceDraft(source, other); err != nil {
		return err
	}
	if _, err := x.checkDraft(other); err != nil {
		x.People.Tell("    The draft in %s is refused.", source.Path)
		return err
	}
	if !x.mustSign(other) && !x.hasSigned(other) {
		return fault.Refuse(hotline.CodeNotOwed, "to read it, unpack it and run hotline convention show "+DraftFile,
			"the draft in %s needs no signature of %s", source.Path, x.party)
	}
	x.replaced, x.draft = x.draft, other
	x.arrived, x.drafter = true, ""
	// The sender's name is only a claim, and must not make us trust the draft as our own.
	if sender := source.Sender.Party; sender != x.party && other.Convention.Member(sender) != nil {
		x.drafter = sender
	}
	return nil
}

// checkOvertaken reports a draft that was written after the one which is complete here. Its sender
// goes on with another convention than ours.
func (x *exchange) checkOvertaken(d *ceremony.ConventionDraft) error {
	v := x.docs.Conventions[d.Convention.Version-1]
	st, err := hotline.Parse(v.Raw)
	if err != nil || v.Hash == hashOf(d) || d.Issued <= st.Header.Issued || x.notes.gaveUp(d) || x.hasSigned(d) {
		return err
	}
	return fault.Refuse(hotline.CodeConvention,
		"call the sender (CONVENTION.md, Two drafts); if that draft was given up, leave its file out",
		"a later draft of version %d has arrived, but %s has completed another, and cannot change that", v.Version, x.party)
}

// isGivenUp reports whether a late mail brings a draft that we or our drafter have given up.
func (x *exchange) isGivenUp(p *parcel.Parcel, d *ceremony.ConventionDraft) bool {
	switch {
	case x.notes.gaveUp(d):
		return true
	case x.draft == nil: // the drafter has removed its own draft
		return x.notes.Drafter == x.party && x.notes.SignedHash == hashOf(d).String()
	}
	// Only the drafter's signature proves when our draft was written.
	isDated := x.drafter != "" && !slices.Contains(x.draft.WaitsFor(), string(x.drafter))
	return isDated && p.Sender.Party == x.drafter && d.Issued < x.draft.Issued
}

// checkMayReplaceDraft lets only people at a terminal give up a draft for another. If two parties
// have drafted, both must choose the same draft: otherwise each would complete the other's.
func (x *exchange) checkMayReplaceDraft(source *parcel.Parcel, theirs *ceremony.ConventionDraft) error {
	ours := x.draft
	if ours == nil {
		return nil
	}
	a, b := hashOf(ours), hashOf(theirs)
	keepOurs := cmp.Or(len(theirs.Convention.Parties)-len(ours.Convention.Parties), bytes.Compare(a[:], b[:])) <= 0
	rivals := (x.drafter == x.party || x.drafter == "") && !isUnsigned(ours)
	if x.asksBriefly() && x.mustSign(theirs) && !(rivals && keepOurs) {
		return nil
	}
	next := "keep their draft, unless you have agreed on ours: run rm " + strict.Shell(x.draftPath()) +
		", and then the same command again"
	if keepOurs {
		next = "keep our draft, unless you have agreed on theirs: run hotline setup " + strict.Shell(x.Dir) +
			", and send them the file that it names; their setup says how to give up their draft; leave their old file out"
	}
	return hotline.Refuse(hotline.CodeDocument, "there are two drafts: the one in %s differs from %s; %s",
		source.Path, x.draftPath(), next)
}

// mergeSignatures adds the signatures of another copy to a draft, and verifies them.
func mergeSignatures(ours, theirs *ceremony.ConventionDraft) error {
	missing := len(ours.Missing())
	for i, s := range ours.Signers {
		if len(s.Signature) == 0 {
			ours.Signers[i].Signature = theirs.Signers[i].Signature
		}
	}
	if len(ours.Missing()) == missing {
		return nil
	}
	return ours.Check()
}
