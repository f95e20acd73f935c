package conform

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/chain"
	"example.org/hotline/ops/party/ceremony"
	"example.org/hotline/testnet/light"
)

// Durations in milliseconds.
const (
	second = 1000
	hour   = 3600 * second
)

// The tester's directory ends the keys of the officers at these posts.
const (
	expiredPost = "O2"
	revokedPost = "L2"
)

// onePerson holds two posts, an operator's and a releaser's.
var onePerson = []string{"O1", "R1"}

// newMember returns a member of the tester's, with a code that is free.
func (s *session) newMember(in *inbox) *light.Party {
	free := slices.DeleteFunc([]hotline.Party{"XZ", "XY", "XW", "XV"}, func(p hotline.Party) bool { return p == s.peer })
	p := light.New(free[len(s.members)], s.transport)
	p.Observe, s.members = in.observe, append(s.members, p)
	return p
}

func (s *session) path(name ...string) string { return filepath.Join(s.Dir, filepath.Join(name...)) }

func (s *session) rootKey(ctx context.Context) error {
	file := s.path("root" + ceremony.PublicExt)
	if err := s.operator.do(ctx, askRoot, file); err != nil {
		return err
	}
	key, err := ceremony.LoadPublicKey(file, keys.PurposeRoot)
	if err != nil {
		return expected("the public file of a root key", err)
	}
	s.peer, s.root = hotline.Party(key.Name), key.Signing
	s.us = s.newMember(s.inbox)
	return nil
}

// terms leave people the time of a crisis, and have machines retry and test within seconds. They
// ring no alarm for the tests that the tester leaves out.
func terms() hotline.Terms {
	t, _ := hotline.Profile("crisis")
	t.Profile = "conformance"
	t.FirstAttempt = hotline.Durations{second, second, second, second}
	t.NextPath = hotline.Durations{3 * second, 3 * second, 3 * second, 3 * second}
	t.LineTest, t.LineAlarm, t.WatchTest = 3*second, 0, 0
	return t
}

func (s *session) convention(ctx context.Context) error {
	c := hotline.Convention{Name: "Conformance test", ValidFrom: light.Now() - 2*hour, Overlap: hour,
		Suite: hotline.Suite3, Amend: hotline.Share{Num: 1, Den: 1}, Terms: terms(), Witnesses: 1,
		Parties: []hotline.Member{{Party: s.peer, Root: s.root}, {Party: s.us.Code, Root: s.us.Root().Public()}}}
	c.Questions, c.Always = hotline.Instrument()
	raw, err := s.signTogether(ctx, c, nil)
	if err != nil {
		return err
	}
	return s.publish(raw)
}

// publish adds a document to those with which the node starts.
func (s *session) publish(raw []byte) error {
	if err := s.documents.Add(raw); err != nil {
		return err
	}
	return s.documents.Store(s.path("documents"))
}

// signTogether returns the version that follows before, signed by the peer and then by our members.
// So the peer cannot have the document before the tester hands it over.
func (s *session) signTogether(ctx context.Context, c hotline.Convention, before *hotline.SignedConvention) ([]byte, error) {
	draft, err := ceremony.DraftConvention(c, before, nil, light.Now())
	if err != nil {
		return nil, err
	}
	file := s.path(fmt.Sprintf("convention-%d.toml", draft.Convention.Version))
	if err := draft.Save(file, ceremony.WriteDraft); err != nil {
		return nil, err
	}
	if err := s.operator.do(ctx, askSign, file); err != nil {
		return nil, err
	}
	if err := s.copySignature(draft, file); err != nil {
		return nil, expected("the draft with the signature of "+string(s.peer), err)
	}
	for _, p := range s.members {
		if err := ceremony.SignConvention(draft, p.Root()); err != nil {
			return nil, err
		}
	}
	signed, err := draft.Finish(before)
	if err != nil {
		return nil, err
	}
	return signed.Raw, nil
}

// copySignature takes nothing else from the file, so a peer cannot change the terms.
func (s *session) copySignature(draft *ceremony.ConventionDraft, file string) error {
	text, err := chain.ReadFile(file, ceremony.MaxDraft)
	if err != nil {
		return err
	}
	returned, err := ceremony.ParseConventionDraft(text)
	if err != nil {
		return err
	}
	isPeer := func(signer ceremony.ConventionSigner) bool { return signer.Party == s.peer }
	i := slices.IndexFunc(returned.Signers, isPeer)
	if i < 0 || len(returned.Signers[i].Signature) == 0 {
		return errors.New("a draft without it")
	}
	draft.Signers[slices.IndexFunc(draft.Signers, isPeer)].Signature = returned.Signers[i].Signature
	if draft.Check() != nil {
		return fmt.Errorf("a signature that does not verify; the payload to sign is %x", hotline.MustMarshal(&draft.Convention))
	}
	return nil
}

func (s *session) signedDirectory(ctx context.Context) error {
	file := s.path("directory" + chain.Ext)
	if err := s.operator.do(ctx, askDirectory, s.path("documents", "convention-1.cbor"), s.Peer, file); err != nil {
		return err
	}
	d, err := s.readDirectory(file)
	if err != nil {
		return expected("a directory, signed with the root key", err)
	}
	if _, err := d.Sealing.Seal(nil, nil); err != nil {
		return expected("a usable sealing key", err)
	}
	var listed []string
	for _, n := range d.Nodes {
		if n.Addr == s.Peer.String() {
			s.directory, s.node = d.Raw, n
			return nil
		}
		listed = append(listed, n.Addr)
	}
	return expected("a node at "+s.Peer.String(), fmt.Errorf("nodes at %v", listed))
}

// readDirectory verifies all but the proofs of possession, which have a check of their own.
func (s *session) readDirectory(file string) (*hotline.SignedDirectory, error) {
	raw, err := chain.ReadFile(file, hotline.MaxDocument)
	if err != nil {
		return nil, err
	}
	st, err := hotline.Parse(raw)
	if err != nil {
		return nil, err
	}
	if err := st.Verify(func(id keys.ID) (keys.Public, bool) { return s.root, id == s.root.ID() }); err != nil {
		return nil, err
	}
	return hotline.RereadDirectory(raw, s.documents.Convention())
}

func (s *session) possession(context.Context) error {
	return expected("a proof of possession for each key", s.publish(s.directory))
}

func (s *session) start(ctx context.Context) error {
	ours := s.us.SignDirectory(s.documents.Convention(), func(d *hotline.Directory) {
		d.Issued += hour
		d.OfficerByName(string(d.Party) + "-" + expiredPost).Until = d.Issued
		d.OfficerByName(string(d.Party) + "-" + revokedPost).Revoked = d.Issued
		for _, post := range onePerson {
			d.OfficerByName(string(d.Party) + "-" + post).Person = hotline.ID{1}
		}
	})
	if err := s.publish(ours); err != nil {
		return err
	}
	s.us.Join(&s.documents)
	s.us.LogDocuments()
	return s.operator.do(ctx, askStart, s.path("documents"))
}
