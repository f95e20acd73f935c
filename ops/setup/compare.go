package setup

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/party/ceremony"
	"example.org/hotline/ops/setup/internal/parcel"
)

// This file decides which root keys a party believes. Mail proves nothing, and neither does the
// drafter. A key counts if people have compared it by telephone, or if a signed version names it.

func namesKey(c *hotline.Convention, k *ceremony.PublicKey) bool {
	m := c.Member(hotline.Party(k.Name))
	return m != nil && m.Root == k.Signing
}

// isSignedKey reports whether any signed version names k. An amendment may replace such a key.
func (x *exchange) isSignedKey(k *ceremony.PublicKey) bool {
	return slices.ContainsFunc(x.docs.Conventions, func(v *hotline.SignedConvention) bool { return namesKey(&v.Convention, k) })
}

// rootKeys returns the keys in our public folder, in the order of their parties.
func (x *exchange) rootKeys() []*ceremony.PublicKey {
	return slices.SortedFunc(maps.Values(x.roots), func(a, b *ceremony.PublicKey) int { return cmp.Compare(a.Name, b.Name) })
}

func (x *exchange) otherRootKeys() []*ceremony.PublicKey {
	return slices.DeleteFunc(x.rootKeys(), func(k *ceremony.PublicKey) bool { return k.Name == string(x.party) })
}

func (x *exchange) receivedKeys() (list []*ceremony.PublicKey) {
	for _, p := range x.parcels {
		list = append(list, p.Roots...)
	}
	return list
}

// takeRootKeys saves the keys that have arrived. At a terminal only the drafter of a new convention
// needs them, because all others compare the draft's hash.
func (x *exchange) takeRootKeys() error {
	nobodyDrafts := x.draft == nil && (x.notes.Drafter == x.party ||
		!slices.ContainsFunc(x.parcels, func(p *parcel.Parcel) bool { return len(p.Drafts) > 0 }))
	founds := x.docs.Convention() == nil && (nobodyDrafts || x.drafter == x.party)
	for _, k := range x.receivedKeys() {
		var err error
		switch held := x.roots[hotline.Party(k.Name)]; {
		case held == nil && !x.asksBriefly() && x.isTooLate(k):
			err = fault.Refuse(fault.CodeStopped,
				"to complete that draft, leave the file of "+k.Name+" out of --from; for a new draft, call the other "+
					"parties, and remove "+x.draftPath(),
				"the key of %s has come after the draft that %s has signed", k.Name, x.party)
		case held == nil && (founds || !x.asksBriefly()):
			err = x.takeRootKey(k)
		case held == nil || held.Signing == k.Signing || x.isSignedKey(k):
		case x.draft == nil || !x.isSignedKey(held) || !namesKey(&x.draft.Convention, k):
			err = x.otherKeyError("what has arrived", held)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// isTooLate reports whether people must choose between a key and our signed founding draft.
func (x *exchange) isTooLate(k *ceremony.PublicKey) bool {
	isFounder := x.docs.Convention() == nil && x.draft != nil && x.drafter == x.party
	return isFounder && !isUnsigned(x.draft) && !namesKey(&x.draft.Convention, k)
}

func (x *exchange) takeRootKey(k *ceremony.PublicKey) error {
	if err := x.compareKey(hotline.Party(k.Name), k.Signing); err != nil {
		return err
	}
	x.roots[hotline.Party(k.Name)] = k
	return x.writePublicKeyFile(k.Name+ceremony.PublicExt, k)
}

// compareKey has people compare a fingerprint with its owner, unless they have done so before.
func (x *exchange) compareKey(owner hotline.Party, root keys.Public) error {
	if x.asksBriefly() && slices.Contains(x.notes.ComparedKeys, ownedKey(owner, root)) {
		return nil
	}
	x.People.Tell("\n    This has arrived as the root key of %[1]s:\n\n        %[2]s\n\n"+
		"    Call %[1]s at a number that you had before, and let them read theirs to you.", owner, fingerprintOnOneLine(root))
	if err := x.confirmComparison("Are all groups the same?"); err != nil || x.asksNothing() {
		return err
	}
	x.notes.ComparedKeys = append(x.notes.ComparedKeys, ownedKey(owner, root))
	return x.saveNotes()
}

func (x *exchange) confirmComparison(question string) error {
	same, err := x.People.Agree(question)
	if err != nil || same {
		return err
	}
	return fault.Refuse(fault.CodeStopped, "if you have not called yet, run the same command during the call; "+
		"if anything differs, the file is old or was changed: tell the others, and ask for it again",
		"not confirmed, so nothing is signed")
}

// checkRootKeys refuses a version that names another key for a party than a key file does, here or
// in a parcel.
func (x *exchange) checkRootKeys(c *hotline.Convention) error {
	for _, k := range append(x.rootKeys(), x.receivedKeys()...) {
		if c.Member(hotline.Party(k.Name)) != nil && !namesKey(c, k) && !x.isSignedKey(k) {
			return x.otherKeyError(fmt.Sprintf("version %d of the convention", c.Version), k)
		}
	}
	return nil
}

func (x *exchange) otherKeyError(source string, k *ceremony.PublicKey) error {
	hint := "sign nothing, and call " + k.Name + "; if a file is only old, leave it out"
	switch {
	case k.Name == string(x.party):
		hint = "sign nothing, and tell the other parties; if you have two folders, use the one whose key you sent"
	case k == x.roots[hotline.Party(k.Name)]:
		hint += "; if " + k.Name + " has made new keys, remove " + x.pathInFolder(PublicDir, k.Name+ceremony.PublicExt) +
			" and any draft beside it"
	}
	return fault.Refuse(hotline.CodeDocument, hint, "%s has another root key for %s than %s", source, k.Name, k.Fingerprint())
}

// omittedFrom returns the parties that a draft should name, and does not. A founding draft should
// name all whose keys we have. An amendment should name us if we wait to join.
func (x *exchange) omittedFrom(c *hotline.Convention) (omitted []hotline.Party) {
	for _, p := range slices.Sorted(maps.Keys(x.roots)) {
		if c.Member(p) == nil && (c.Version == 1 || p == x.party && !x.isMember()) {
			omitted = append(omitted, p)
		}
	}
	return omitted
}

// checkDraft must pass before a draft's hash is shown, because whoever reads out the hash vouches
// for its own key in the draft. It returns the documents as they will be with that draft.
func (x *exchange) checkDraft(d *ceremony.ConventionDraft) (*ceremony.Documents, error) {
	if err := x.checkRootKeys(&d.Convention); err != nil {
		return nil, err
	}
	if d.Convention.Member(x.party) != nil && !namesKey(&d.Convention, x.roots[x.party]) {
		return nil, fault.Refuse(hotline.CodeDocument,
			"if you did not ask for that, call the other parties at once; otherwise follow KEYS.md, Root key",
			"the draft replaces the root key of %s", x.party)
	}
	isOurs := d == x.draft && x.drafter == x.party
	if omitted := x.omittedFrom(&d.Convention); len(omitted) > 0 && !isOurs && !x.hasSigned(d) {
		hint := "send your keys to the drafter, and ask for a new draft"
		if !slices.Contains(omitted, x.party) {
			hint = "ask the drafter for a new one; if all have agreed on this, remove " +
				x.pathInFolder(PublicDir, string(omitted[0])+ceremony.PublicExt)
		}
		return nil, fault.Refuse(hotline.CodeDocument, hint, "the draft leaves out %s", listParties(omitted))
	}
	return x.docs.IfSigned(d)
}

// compareDraft leads people at a terminal through the comparisons before a signature. The drafter
// compares each new key. All others compare the hash, and the new keys of an amendment.
func (x *exchange) compareDraft() error {
	d := x.draft
	if x.drafter == "" && !x.arrived && isUnsigned(d) {
		if wrote, err := x.People.Agree(fmt.Sprintf("Has %s written this draft itself?", x.party)); err != nil {
			return err
		} else if wrote {
			x.drafter = x.party
		}
	}
	isOurs := x.drafter == x.party && isUnsigned(d)
	before := x.docs.Convention()
	for _, m := range d.Convention.Parties {
		if m.Root != x.roots[x.party].Signing && before.Demands(m) && (isOurs || before != nil) {
			if err := x.compareKey(m.Party, m.Root); err != nil {
				return err
			}
		}
	}
	if isOurs {
		return nil
	}
	return x.compareHash()
}

func (x *exchange) compareHash() error {
	if v := x.docs.Convention(); v != nil {
		x.People.Tell("\n    The convention has this id:\n\n        %s\n",
			inGroups(v.ID))
	}
	if x.docs.Convention() != nil && !x.isMember() {
		if err := x.confirmComparison("Is that the id which they have published, or read out to you?"); err != nil {
			return err
		}
	}
	x.People.Tell("\n    The draft has this hash:\n\n        %s\n\n"+
		"    Hold one call with all parties below, on numbers that you had before. Each reads out the whole hash "+
		"from its own screen, and so do you. A party with Hotline 0.8 or older also reads out its root key.\n",
		inGroups(hashOf(x.draft)))
	var readers []hotline.Party
	for _, s := range x.draft.Signers {
		if s.Party != x.party {
			x.People.Tell("        %s  %s", s.Party, fingerprintOnOneLine(s.Root))
			readers = append(readers, s.Party)
		}
	}
	x.People.Tell("")
	if err := x.confirmComparison("Did you hear the same hash from " + listParties(slices.Compact(readers)) + "?"); err != nil {
		return err
	}
	for _, s := range x.draft.Signers {
		if key := ownedKey(s.Party, s.Root); !slices.Contains(x.notes.ComparedByHash, key) {
			x.notes.ComparedByHash = append(x.notes.ComparedByHash, key)
		}
	}
	return nil
}

// inGroups writes a hash for reading aloud.
func inGroups(hash hotline.ID) string {
	return string(bytes.Join(slices.Collect(slices.Chunk([]byte(hash.String()), 8)), []byte(" ")))
}

func listParties(list []hotline.Party) string { return strings.Join(hotline.Strings(list), ", ") }
