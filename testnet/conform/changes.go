package conform

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/link"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/testnet/light"
)

// newKeys uses each new key: the log's in a tender, the service key in a line test, and the sealing
// key to open an acknowledgement. The retired keys no longer count under the new directory.
func (s *session) newKeys(ctx context.Context) error {
	old := s.us.Keys()
	if err := s.learns(ctx, "directory", func() ([]byte, error) { return s.us.NextDirectory(light.GroupKeys) }); err != nil {
		return err
	}
	if err := s.lineReply(ctx); err != nil {
		return err
	}
	if err := s.acknowledges(ctx, s.newAlert(hotline.Exercise, hotline.Routine)); err != nil {
		return err
	}
	return s.acceptsNone(ctx, []fault{
		{"a tender signed with the retired log key", aText, func(f *forgery) { f.prover.key = old.Log }},
		{"a service message signed with the retired key", aService, func(f *forgery) { f.signedBy(old.Service) }},
	})
}

// removalTime is how long a removed node may stay connected (CORE §9.1).
const removalTime = 5 * time.Second

func (s *session) removedNode(ctx context.Context) error {
	conn, err := s.connect(ctx)
	if err != nil {
		return err
	}
	conns, removed := s.us.Conns(s.peer), s.us.NodeKey()
	directory, err := s.us.NextDirectory(light.NodeKey)
	if err != nil {
		return err
	}
	err = s.retry(ctx, func(ctx context.Context) error {
		err := light.Done(light.AskOn(ctx, conn, &link.Question{Document: directory}))
		if conn.Context().Err() != nil { // closing may overtake the answer
			return nil
		}
		return err
	})
	if err != nil {
		return expected("an empty code for a directory with another key of the node", err)
	}
	err = expected("the end of each connection with the removed key", awaitEnd(ctx, removalTime+grace, conns...))
	if err == nil {
		err = expected("the end of a new connection with the removed key",
			s.refusesOpening(ctx, removed, s.us.Hello(s.peer), ""))
	}
	s.hangUp()
	return cmp.Or(err, s.listens(ctx))
}

func (s *session) hangUp() {
	for _, conn := range s.us.Conns(s.peer) {
		_ = conn.CloseWithError(link.CloseEnd, "") // an error means that it is closed already
	}
}

func (s *session) spread(ctx context.Context) error {
	_, err := s.await(ctx, "an offer of the node's directory", nil, offers(s.directory))
	return err
}

// directoryFault is one way to spoil the tester's next directory.
type directoryFault struct {
	what    string
	content func(*hotline.Directory)
	spoil   func(*forgery)
}

func (s *session) badDirectory(ctx context.Context) error {
	k := s.us.Keys()
	return s.refusesDirectories(ctx, []directoryFault{
		{what: "with a wrong signature", spoil: inSignature(0, flipFirstBit)},
		{what: "that a stranger signed", spoil: func(f *forgery) { f.signedBy(s.stranger()) }},
		{what: "that the log key signed", spoil: func(f *forgery) { f.signedBy(k.Log) }},
		{what: "of another convention", spoil: inHeader(func(h *hotline.Header) { h.Convention = otherConvention })},
		{what: "with a wrong proof of possession",
			content: func(d *hotline.Directory) { d.Possession[0] = flipFirstBit(d.Possession[0]) }},
		{what: "with a wrong proof for its ML-DSA key",
			content: func(d *hotline.Directory) { d.Possession[3] = flipFirstBit(d.Possession[3]) }},
		{what: "with a wrong proof for its last officer's key",
			content: func(d *hotline.Directory) { d.Possession[len(d.Possession)-1] = make([]byte, 64) }},
		{what: "with a key of small order", spoil: func(f *forgery) {
			// With the neutral point as key, that point and 0 are a signature of any message.
			neutral := append([]byte{1}, make([]byte, 63)...)
			key, proof := hotline.MustMarshal(k.Service.Public()), k.Possession(&s.us.Documents().Directory(s.us.Code).Directory)[1]
			f.payload = bytes.Replace(f.payload, key[len(key)-32:], neutral[:32], 1)
			f.payload = bytes.Replace(f.payload, proof, neutral, 1)
		}},
		{what: "that lacks a proof of possession",
			content: func(d *hotline.Directory) { d.Possession = d.Possession[:len(d.Possession)-1] }},
		{what: "with one key in two places", content: func(d *hotline.Directory) {
			d.Service = d.Log
			d.Possession = k.Possession(d)
		}},
	})
}

// takenKey lists keys of the tester's own members, since only a key's holder can prove possession.
// A wrong proof would hide that the peer does not compare the keys.
func (s *session) takenKey(ctx context.Context) error {
	if err := s.amendment(ctx); err != nil {
		return err
	}
	k, third := s.us.Keys(), s.third.Keys()
	listing := func(key *keys.Private) func(*hotline.Directory) {
		return func(d *hotline.Directory) {
			k.Hold(key)
			d.Officers = slices.Clone(d.Officers)
			d.Officers[0].Key = key.Public()
			d.Possession = k.Possession(d)
		}
	}
	return s.refusesDirectories(ctx, []directoryFault{
		{what: "with an officer's key of another party", content: listing(third.Officer("A1"))},
		{what: "with the log key of another party", content: listing(third.Log)},
		{what: "with the root key of another party", content: listing(third.Root)},
		{what: "with its own root key", content: listing(k.Root)},
	})
}

func (s *session) refusesDirectories(ctx context.Context, faults []directoryFault) error {
	k := s.us.Keys()
	for _, x := range faults {
		d := s.us.Documents().Directory(s.us.Code).Directory
		d.Number, d.Issued, d.Possession = d.Number+1, light.Now(), slices.Clone(d.Possession)
		change(x.content, &d)
		f := s.newForgery(hotline.DirectoryHeader(&d, k.Convention.ID, k.Convention.Version, k.Root.Public()),
			hotline.MustMarshal(&d))
		f.signedBy(k.Root)
		change(x.spoil, f)
		if err := s.expectRefusal(ctx, "a directory "+x.what, &link.Question{Document: f.sign().Raw}); err != nil {
			return err
		}
	}
	return nil
}

func (s *session) badAmendment(ctx context.Context) error {
	before, ours, stranger := s.us.Documents().Convention(), s.us.Root(), s.stranger()
	for _, x := range []struct {
		what    string
		root    keys.Public // of the peer in the new version
		authors []keys.Public
		signers []keys.Signer
	}{
		{"that the tester alone signed", s.root, []keys.Public{ours.Public()}, []keys.Signer{ours}},
		{"that lacks the peer's signature", s.root, []keys.Public{ours.Public(), s.root}, []keys.Signer{ours}},
		{"with a forged signature of the peer", s.root, []keys.Public{ours.Public(), s.root}, []keys.Signer{ours, stranger}},
		{"that gives the peer another root key", stranger.Public(), []keys.Public{ours.Public(), stranger.Public()},
			[]keys.Signer{ours, stranger}},
	} {
		c := before.Convention
		c.Version, c.Previous, c.ValidFrom, c.Parties = c.Version+1, before.Hash, light.Now(), slices.Clone(c.Parties)
		c.Member(s.peer).Root = x.root
		f := s.newForgery(hotline.ConventionHeader(&c, before.ID, x.authors, s.us.Code, c.ValidFrom), hotline.MustMarshal(&c))
		f.signers = x.signers
		if err := s.expectRefusal(ctx, "an amendment "+x.what, &link.Question{Document: f.sign().Raw}); err != nil {
			return err
		}
	}
	return nil
}

// amendment amends the convention once, whichever check needs that first: a released driver signs
// no second amendment.
func (s *session) amendment(ctx context.Context) error {
	if s.amended == nil {
		s.amended = sync.OnceValue(func() error { return s.amend(ctx) })
	}
	return s.amended()
}

// amend demands two officers for a FLASH, and adds a third party and an observer. They have the
// tester's address, so that the node dials no other. They answer no call there, and have no line
// tests.
func (s *session) amend(ctx context.Context) error {
	s.thirdInbox = newInbox(s.inbox.abort)
	s.third, s.observer = s.newMember(s.thirdInbox), s.newMember(s.thirdInbox)
	before, inFlight := s.us.Documents().Convention(), s.us.Tender(s.text())
	next := before.Convention
	next.Name, next.ValidFrom, next.Witnesses = next.Name+", amended", light.Now(), uint64(len(s.members))
	next.Terms.OneOfficer = false
	next.Overlap = 24 * hour // it runs while a person signs
	next.Parties = append(slices.Clone(next.Parties),
		hotline.Member{Party: s.third.Code, Root: s.third.Root().Public(), Reservations: []string{"line-test"}},
		hotline.Member{Party: s.observer.Code, Root: s.observer.Root().Public(), Observer: true})
	raw, err := s.signTogether(ctx, next, before)
	if err != nil {
		return err
	}
	if err := s.learns(ctx, "amendment", func() ([]byte, error) { return raw, s.us.AddDocument(raw) }); err != nil {
		return err
	}
	err = s.retry(ctx, func(ctx context.Context) error { // the peer's clock may be behind
		reply, err := s.testLine(ctx)
		if err != nil {
			return err
		}
		return same("a line reply under the version", before.Version+1, reply.Header.ConventionVersion)
	})
	if err != nil {
		return err
	}
	for _, p := range []*light.Party{s.third, s.observer} {
		directory := p.SignDirectory(s.us.Documents().Convention(), nil)
		if err := s.us.AddDocument(directory); err != nil {
			return err
		}
		if err := s.expectCode(ctx, "the directory of a new member", &link.Question{Document: directory}, ""); err != nil {
			return err
		}
	}
	s.third.Join(s.us.Documents())
	s.observer.Join(s.us.Documents())
	return within("it was logged before the amendment", s.accepts(ctx, inFlight))
}

// overlap sends an alert that was signed before the amendment, and logged after it.
func (s *session) overlap(ctx context.Context) error {
	if err := s.amendment(ctx); err != nil {
		return err
	}
	f := s.forge(anAlert(s))
	f.header.ConventionVersion--
	return within("its header names the version before its entry's", s.accepts(ctx, f.tender(s.us.NextSequence(s.peer))))
}

func (s *session) loneFlash(ctx context.Context) error {
	if err := s.amendment(ctx); err != nil {
		return err
	}
	return s.acceptsNone(ctx, []fault{{"a FLASH of one releaser", anAlert, flashBy("R1")}})
}

// restart keeps delivering while the node is killed, so that the last receipt is only a moment old.
func (s *session) restart(ctx context.Context) error {
	return s.outlives(ctx, "a restart", func(*light.Exchange) error {
		list, open, err := s.deliverDuring(ctx, s.kill)
		if err != nil {
			return err
		}
		if err := s.startAgain(ctx); err != nil {
			return err
		}
		if err := s.keepsReceipts(ctx, list...); err != nil {
			return within("after a restart, which must lose no receipted entry", err)
		}
		if err := s.accepts(ctx, open...); err != nil {
			return err
		}
		return s.lineReply(ctx) // under a sequence that it has not used before
	})
}

// maxDuring limits the statements that wait for a person to kill the node.
const maxDuring = 600

// deliverDuring delivers a statement, and then one after another until an event is over. It returns
// those with a receipt, and those without.
func (s *session) deliverDuring(ctx context.Context, event func(context.Context) error) (list []receipted,
	open []*light.Delivery, err error) {
	first := s.us.Tender(s.text())
	r, err := s.deliver(ctx, first)
	if err != nil {
		return nil, nil, err
	}
	list = []receipted{{first, r}}
	during, end := context.WithCancel(ctx)
	var sender sync.WaitGroup
	sender.Go(func() {
		for len(list) < maxDuring && open == nil && timing.Sleep(during, light.RetryPause) {
			d := s.us.Tender(aService(s))
			if r, err := s.us.Deliver(during, d); err == nil {
				list = append(list, receipted{d, r})
			} else {
				open = append(open, d)
			}
		}
	})
	err = event(ctx)
	end()
	sender.Wait()
	return list, open, err
}

func (s *session) kill(ctx context.Context) error {
	defer s.hangUp() // or the connections would seem open until they time out
	return s.operator.do(ctx, askStop)
}

func (s *session) startAgain(ctx context.Context) error {
	if err := s.operator.do(ctx, askStart, s.path("documents")); err != nil {
		return err
	}
	return s.listens(ctx)
}

// killAndStart makes the requests while the node is stopped.
func (s *session) killAndStart(ctx context.Context, requests ...request) error {
	err := s.kill(ctx)
	if err != nil {
		return err
	}
	for _, r := range requests {
		err = errors.Join(err, s.operator.do(ctx, r))
	}
	return cmp.Or(err, s.startAgain(ctx)) // later checks need the node
}
