package audit

import (
	"cmp"
	"slices"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/chain"
)

// documents holds the convention versions and directories of one log that were verified against
// root keys. It is separate from the ledger's state, so that signatures can still be checked after
// the replay has stopped.
type documents struct {
	self        hotline.Party
	conventions []*hotline.SignedConvention
	// each party's directories, ordered by number
	directories map[hotline.Party][]*hotline.SignedDirectory
	loggedAt    map[*hotline.SignedDirectory]uint64 // the entry of each of them
	// closings holds the final head declared for each closed generation, and at most one more that
	// contradicts it.
	closings     map[logID][]generationEnd
	moreClosings uint64 // closing heads dropped because of maxClosings
	doubts       keyDoubts
}

func newDocuments(self hotline.Party) *documents {
	return &documents{self: self, directories: map[hotline.Party][]*hotline.SignedDirectory{},
		loggedAt: map[*hotline.SignedDirectory]uint64{}, closings: map[logID][]generationEnd{},
		doubts: keyDoubts{map[partyKey]uint64{}, map[hotline.Party][]doubtSince{}}}
}

// add verifies a convention or directory against the root keys and stores it. An invalid document
// changes nothing.
func (c *documents) add(entry uint64, raw []byte) error {
	st, err := hotline.Parse(raw)
	if err != nil {
		return err
	}
	if st.Header.Kind == hotline.KindConvention {
		var before *hotline.SignedConvention
		if n := len(c.conventions); n > 0 {
			before = c.conventions[n-1]
		}
		v, err := hotline.ParseConvention(raw, before)
		if err != nil {
			return err
		}
		c.conventions = append(c.conventions, v)
		return nil
	}
	d, err := hotline.ProveDirectory(raw, c.conventions)
	if err != nil {
		return err
	}
	doubt := chain.LastReplacement(c.conventions, d.Party).Version
	c.doubts.add(entry, d, doubt)
	c.recordGenerationEnd(d, doubt)
	list := c.directories[d.Party]
	if slices.ContainsFunc(list, func(x *hotline.SignedDirectory) bool { return x.Number == d.Number }) {
		return nil
	}
	list = append(list, d)
	c.loggedAt[d] = entry
	slices.SortFunc(list, func(a, b *hotline.SignedDirectory) int { return cmp.Compare(a.Number, b.Number) })
	if len(list) > hotline.DirectoryMemory {
		delete(c.loggedAt, list[0])
		list = list[1:]
	}
	c.directories[d.Party] = list
	return nil
}

// isMember reports whether a convention in the log names p.
func (c *documents) isMember(p hotline.Party) bool {
	return slices.ContainsFunc(c.conventions, func(v *hotline.SignedConvention) bool { return v.Member(p) != nil })
}

// newestDirectory returns the newest directory of p, or nil.
func (c *documents) newestDirectory(p hotline.Party) *hotline.SignedDirectory {
	if list := c.directories[p]; len(list) > 0 {
		return list[len(list)-1]
	}
	return nil
}

func (c *documents) directoryByNumber(p hotline.Party, n uint64) *hotline.SignedDirectory {
	for _, d := range c.directories[p] {
		if d.Number == n {
			return d
		}
	}
	return nil
}

// signerKeyFinder returns a function that finds p's officer and service keys by ID.
func (c *documents) signerKeyFinder(p hotline.Party) func(keys.ID) (keys.Public, bool) {
	return func(id keys.ID) (keys.Public, bool) {
		for _, d := range c.directories[p] {
			if d.Service.ID() == id {
				return d.Service, true
			}
			if o := d.Officer(id); o != nil {
				return o.Key, true
			}
		}
		return keys.Public{}, false
	}
}

// verifyEntrySignatures checks the signatures of one entry against the proven documents alone,
// without the ledger's decisions. CodeNeed means that the log lacks a directory that the entry
// names.
func (c *documents) verifyEntrySignatures(x *preverifier, it *decodedLeaf) error {
	switch content := it.content.(type) {
	case *hotline.Sent:
		st, err := hotline.Parse(content.Statement)
		if err == nil {
			err = c.verifyStatement(st)
		}
		if err == nil && st.Header.From != c.self {
			err = hotline.Refuse(hotline.CodeWrongSender, "a local statement of %s is signed by %s",
				c.self, st.Header.From)
		}
		if d := c.directoryByNumber(c.self, content.Directory); err == nil && d != nil {
			_, err = c.verifyAnchor(content.Anchor, c.self, x.generation, it.Index, d.Log)
		}
		return err
	case *hotline.Received:
		return c.verifyReceived(x, it.entry, content)
	case *hotline.Brought:
		st, err := hotline.Parse(content.Statement)
		if err != nil {
			return err
		}
		return c.verifyStatement(st)
	case *hotline.Receipted:
		return c.verifyReceipted(x, it, content)
	case *hotline.Witnessed:
		return c.verifyWitnessedCheckpoints(content)
	}
	return nil
}

func (c *documents) verifyReceived(x *preverifier, e *hotline.Entry, content *hotline.Received) error {
	st, err := hotline.Parse(content.Statement)
	if err != nil {
		return err
	}
	sender, tender := e.Parts.Sender, e.Parts.Tender
	d := c.directoryByNumber(st.Header.From, sender.Sent.Directory)
	if d == nil {
		return hotline.Refuse(hotline.CodeNeed, "directory %d of %s is not in the log",
			sender.Sent.Directory, st.Header.From)
	}
	if tender.Generation != d.Generation {
		return hotline.Refuse(hotline.CodeTender, "tender of generation %d, its directory is of %d",
			tender.Generation, d.Generation)
	}
	if err := hotline.VerifyTender(tender, st, sender, x.convention, d.Log); err != nil {
		return err
	}
	if _, err := c.verifyAnchor(sender.Sent.Anchor, tender.Party, tender.Generation, tender.Index, d.Log); err != nil {
		return hotline.Refuse(hotline.CodeTender, "%v", err)
	}
	return c.verifyStatement(st)
}

// verifyAnchor verifies the anchor in an entry of a party: a checkpoint of that party's own log
// from before the entry (SPEC §7.13). It returns the cosignatures by keys in the log's directories,
// and none for an entry without an anchor. The anchor must name the party's own log, since
// otherwise one party's key could vouch for another party's log.
func (c *documents) verifyAnchor(raw []byte, party hotline.Party, generation, index uint64,
	log keys.Public) ([]tlog.Cosignature, error) {
	if len(raw) == 0 {
		return nil, nil
	}
	a, err := hotline.ParseAnchor(raw)
	if err != nil {
		return nil, err
	}
	if a.Party != party || a.Generation != generation || a.Checkpoint.Size > index {
		return nil, hotline.Refuse(hotline.CodeCase,
			"the anchor is of %s at size %d, the entry is %d of %s, generation %d",
			a.Checkpoint.Origin, a.Checkpoint.Size, index, party, generation)
	}
	if err := a.Signed(log); err != nil {
		return nil, err
	}
	pages := func(p hotline.Party) []*hotline.SignedDirectory { return c.directories[p] }
	if party != c.self {
		return a.ValidCosignatures(pages), nil
	}
	return a.Cosigned(pages)
}

// verifyStatement verifies a statement, and in an automatic alert the embedded assessment.
func (c *documents) verifyStatement(st *hotline.Statement) error {
	if err := st.Verify(c.signerKeyFinder(st.Header.From)); err != nil || st.Header.Kind != hotline.KindAutomaticAlert {
		return err
	}
	body, err := st.OpenBody()
	if err != nil {
		return err
	}
	inner, err := body.(*hotline.AutomaticAlert).Open()
	if err != nil {
		return err
	}
	return inner.Verify(c.signerKeyFinder(st.Header.From))
}

func (c *documents) verifyReceipted(x *preverifier, it *decodedLeaf, content *hotline.Receipted) error {
	r := it.entry.Parts.Receipt
	if r.Of == nil {
		return hotline.Refuse(hotline.CodeReceipt, "a tender where a receipt belongs")
	}
	own, err := x.sentEntryLookup(it.Index)(r.Of.Index)
	if err != nil {
		return hotline.Refuse(hotline.CodeReceipt, "own entry %d: %v", r.Of.Index, err)
	}
	var last error = hotline.Refuse(hotline.CodeNeed, "no directory of %s is in the log", r.Party)
	list := c.directories[r.Party]
	if len(list) > 0 {
		last = hotline.Refuse(hotline.CodeReceipt, "no directory of %s in the log opens generation %d",
			r.Party, r.Generation)
	}
	for _, d := range slices.Backward(list) {
		if d.Generation != r.Generation {
			continue
		}
		last = hotline.VerifyReceipt(r, r.Party, own.Statement, r.Of.Index, x.generation, own.Sender,
			content.Tender, x.convention, d.Log)
		if last == nil {
			return nil
		}
	}
	return last
}
