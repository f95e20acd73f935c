package ceremony

import (
	"cmp"
	"slices"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
)

// IfSigned checks a draft by all the rules that its document will have to keep, so that nobody
// signs in vain. It returns a copy of d in which the draft counts as the newest version. That copy
// can sign and verify directories, but cannot be stored.
func (d *Documents) IfSigned(draft *ConventionDraft) (*Documents, error) {
	if err := cmp.Or(d.runSkippedVerification(), draft.Check()); err != nil {
		return nil, err
	}
	version, err := draft.asSuccessorOf(d.Convention())
	if err != nil {
		return nil, err
	}
	next := d.clone()
	if err := cmp.Or(draft.checkSigners(d.Convention()), next.bounds.RegisterRoots(&draft.Convention)); err != nil {
		return nil, err
	}
	next.Conventions = append(next.Conventions, version)
	return next, nil
}

// asSuccessorOf returns the version that the draft will become, without its bytes. Package hotline
// applies its rules only to documents, so a dummy key signs one, and no signature is verified.
func (d *ConventionDraft) asSuccessorOf(before *hotline.SignedConvention) (*hotline.SignedConvention, error) {
	key, err := keys.FromSeed(keys.Ed25519, [keys.SeedSize]byte{})
	if err != nil {
		return nil, err
	}
	payload, err := hotline.Marshal(&d.Convention)
	if err != nil {
		return nil, err
	}
	header := hotline.ConventionHeader(&d.Convention, d.ID, []keys.Public{key.Public()}, d.Convention.Parties[0].Party, d.Issued)
	raw, err := hotline.Sign(header, payload, key)
	if err != nil {
		return nil, err
	}
	v, err := hotline.RereadConvention(raw, before)
	if err != nil {
		return nil, err
	}
	return &hotline.SignedConvention{Convention: v.Convention, ID: v.ID, Hash: v.Hash}, nil
}

// checkSigners refuses a draft that waits for too few keys, or for the wrong ones. The hash that
// people compare does not cover that list.
func (d *ConventionDraft) checkSigners(before *hotline.SignedConvention) error {
	waitsFor := func(p hotline.Party, root keys.Public) bool {
		return slices.ContainsFunc(d.Signers, func(s ConventionSigner) bool { return s.Party == p && s.Root == root })
	}
	var voters []hotline.Party
	if before != nil {
		deciders, _ := before.Deciders(&d.Convention)
		voters = slices.DeleteFunc(deciders, func(p hotline.Party) bool { return !waitsFor(p, before.Member(p).Root) })
	}
	needed, err := conventionSigners(&d.Convention, before, voters)
	if err != nil {
		return err
	}
	for _, s := range needed {
		if !waitsFor(s.Party, s.Root) {
			return hotline.Refuse(hotline.CodeMissingAuthor, "the root key of %s must sign, but the draft does not wait for it", s.Party)
		}
	}
	if len(d.Signers) > len(needed) {
		return hotline.Refuse(hotline.CodeExtraAuthor, "the draft waits for a key that may not sign this version")
	}
	return nil
}
