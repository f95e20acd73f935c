package network

import (
	"errors"
	"path/filepath"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/party/ceremony"
)

// SignAmendment returns the next version, changed by edit, in force at once, and signed only by the
// root keys of signers.
func (w *Network) SignAmendment(edit func(*hotline.Convention), signers ...*Party) (*hotline.SignedConvention, error) {
	before := w.Documents.Convention()
	c := before.Convention
	c.Parties, c.ValidFrom, c.Overlap = slices.Clone(c.Parties), Now(), 0
	edit(&c)
	var voters []hotline.Party
	for _, p := range signers {
		if before.Member(p.Code).Root == p.root.Public() {
			voters = append(voters, p.Code)
		}
	}
	draft, err := ceremony.DraftConvention(c, before, voters, Now())
	if err != nil {
		return nil, err
	}
	for _, p := range signers {
		if err := ceremony.SignConvention(draft, p.root); err != nil {
			return nil, err
		}
	}
	return draft.Finish(before)
}

// Impostor has the signers name a new root key for victim. It returns a network in dir, not yet
// started, whose only party has that key and the victim's code. The caller closes it.
func (w *Network) Impostor(dir string, victim *Party, signers ...*Party) (*Network, error) {
	dir, err := EnsureEmptyDir(dir)
	if err != nil {
		return nil, err
	}
	ports, err := FreePorts(1)
	if err != nil {
		return nil, err
	}
	p := &Party{Code: victim.Code, territory: []string{}}
	x := &Network{Dir: dir, Parties: []*Party{p}, Documents: new(ceremony.Documents),
		passphraseFile: w.passphraseFile, program: w.program, failed: make(chan error, 1)}
	if err := x.makeParty(p, ports); err != nil {
		return nil, err
	}
	amendment, err := w.SignAmendment(func(c *hotline.Convention) { c.Member(p.Code).Root = p.root.Public() },
		append(slices.Clone(signers), p)...)
	if err != nil {
		return nil, err
	}
	for _, raw := range append(w.Documents.Raw(), amendment.Raw) {
		if !slices.Equal(raw, w.Documents.Directory(p.Code).Raw) {
			err = errors.Join(err, x.Documents.Add(raw))
		}
	}
	_, unsigned := x.SignDirectory(p, DirectoryDraft(p, 2), Now()-hotline.Time(backdated.Milliseconds()))
	if err := errors.Join(err, unsigned, x.Documents.Store(filepath.Join(dir, "documents"))); err != nil {
		return nil, err
	}
	if err := x.writeSettings(p); err != nil {
		return nil, err
	}
	x.starter = NewProcessStarter()
	return x, nil
}
