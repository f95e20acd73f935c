package cases

import (
	"cmp"
	"context"
	"slices"

	"golang.org/x/sync/errgroup"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/officer/seq"
	"example.org/hotline/ops/officer/words"
)

// readConversation fetches one page of a case's statements, after skipping the newest skip
// statements.
func (s *Reader) readConversation(ctx context.Context, file *CaseFile, past *history.Case,
	skip int) (words.Conversation, error) {
	end := len(file.Entries) - min(max(skip, 0), max(len(file.Entries)-1, 0))
	start := max(0, end-query.ConversationPage)
	c := words.Conversation{Size: query.ConversationPage, Older: start, Newer: len(file.Entries) - end,
		Incomplete: !file.Complete}
	entries, err := s.readAndLinkEntries(ctx, file, past, file.Entries[start:end])
	c.Entries, c.Incomplete = entries, c.Incomplete || len(entries) < end-start
	return c, err
}

// readAndLinkEntries reads the indexed statements that past lacks, and links all to each other. It
// leaves out those that the group does not show.
func (s *Reader) readAndLinkEntries(ctx context.Context, file *CaseFile, past *history.Case,
	indexed []CaseEntry) ([]*words.Entry, error) {
	list := make([]*words.Entry, len(indexed))
	g, reading := errgroup.WithContext(ctx)
	g.SetLimit(query.ReadsAtOnce)
	for n := 0; n < len(indexed) && reading.Err() == nil; n++ {
		// Read gives a position the words of its option.
		if e := past.Find(indexed[n].ID); e != nil && e.Statement != nil && history.Decides(e.Kind) {
			list[n] = viewEntry(past, e)
			continue
		}
		g.Go(func() error {
			v, st, body, err := s.Read(reading, indexed[n].ID.String())
			if st == nil && fault.IsSingleStatementError(err) {
				return nil
			} else if st == nil {
				return err
			}
			if err != nil {
				body, v.Unreadable = nil, err.Error()
			}
			list[n] = &words.Entry{Statement: st, Body: body, Record: v, Ours: st.Header.From == s.Party(),
				Retracted: file.Retracted(st.Header.From, st.ID)}
			return nil
		})
	}
	err := g.Wait()
	list = seq.Without(list, nil)
	linkRepliesAndAcks(list)
	return list, cmp.Or(context.Cause(ctx), err)
}

// linkRepliesAndAcks points each entry to the statement that it answers, and lists each statement's
// acknowledgements in ReadBy.
func linkRepliesAndAcks(list []*words.Entry) {
	byID := map[hotline.ID]*words.Entry{}
	for _, e := range list {
		byID[e.ID] = e
	}
	for _, e := range list {
		if e.Header.Re == nil {
			continue
		}
		if e.Answers = byID[*e.Header.Re]; e.Answers != nil && e.Header.Kind == hotline.KindAcknowledgement {
			e.Answers.ReadBy = append(e.Answers.ReadBy, e)
		}
	}
}

// peerFile indexes what we exchanged with one party outside any case.
type peerFile struct {
	texts    []CaseEntry
	acks     []CaseEntry // acknowledgements of any statement outside a case, such as a watch test
	contacts []CaseEntry // the lists of contacts that the party has sent us
}

// indexCaselessStatement indexes a statement that belongs to no case. The caller holds c.mu.
func (c *Index) indexCaselessStatement(it *desk.InboxItem) {
	peer, received := it.From, it.Direction == desk.Received
	if !received && len(it.To) > 0 {
		peer = it.To[0] // texts and acknowledgements have one addressee
	}
	if c.peers == nil {
		c.peers = map[hotline.Party]*peerFile{}
	}
	f := c.peers[peer]
	if f == nil {
		f = new(peerFile)
	}
	if it.Kind == hotline.KindText && insertEntry(&f.texts, it) ||
		it.Kind == hotline.KindAcknowledgement && insertEntry(&f.acks, it) ||
		it.Kind == hotline.KindContacts && received && insertEntry(&f.contacts, it) {
		c.peers[peer] = f
		c.size++
	}
}

// Peers summarizes our exchanges with each other party, in the order of status.Peers. It reads only
// the in-memory index. It leaves out the texts for which any of omit is true.
func (c *Index) Peers(v casefile.Viewpoint, status *desk.StatusView, omit ...func(hotline.ID) bool) []words.Peer {
	owed := dutiesByCase(status.Duties)
	c.mu.Lock()
	defer c.mu.Unlock()
	open := map[hotline.Party]int{}
	for _, f := range c.files {
		if c.isOpen(f, v, owed[f.ID]) {
			for _, p := range f.parties {
				open[p]++
			}
		}
	}
	list := make([]words.Peer, len(status.Peers))
	for n, line := range status.Peers {
		x := &list[n]
		x.PeerView, x.OpenCases = line, open[line.Party]
		f := c.peers[line.Party]
		if f == nil || len(f.texts) == 0 {
			continue
		}
		texts := f.texts
		for _, isOmitted := range omit {
			texts = slices.DeleteFunc(slices.Clone(texts), func(e CaseEntry) bool { return isOmitted(e.ID) })
		}
		for _, e := range slices.Backward(texts) {
			// A test of the line that went well is no conversation.
			if e.Status != hotline.Test || slices.ContainsFunc(status.Duties, func(d desk.DutyView) bool { return d.Subject == e.ID }) {
				x.LastText, x.LastWritten, x.WroteLast = e.ID, e.Time, e.from == line.Party
				break
			}
		}
		for _, d := range status.Duties {
			if d.Peer != line.Party || d.Case != nil ||
				!slices.ContainsFunc(texts, func(e CaseEntry) bool { return e.ID == d.Subject }) {
				continue
			}
			x.Unread = x.Unread || history.WhoOwes(d.Class) == history.OwedByUs
			x.Awaited = x.Awaited || history.WhoOwes(d.Class) == history.OwedByThem
		}
	}
	return list
}

// textsPerPage limits the texts on one page of the conversation with a party outside any case.
const textsPerPage = 30

// Conversation reads a page of the texts exchanged with a party outside any case, with their
// acknowledgements. It leaves out the newest skip texts.
func (s *Reader) Conversation(ctx context.Context, c *Index, p hotline.Party, skip int) (*words.Conversation, error) {
	if err := c.indexNewStatements(ctx, s.Conn); err != nil {
		return nil, err
	}
	page, indexed := c.selectConversationPage(p, skip)
	var err error
	page.Entries, err = s.readAndLinkEntries(ctx, new(CaseFile), new(history.Case), indexed)
	page.Incomplete = page.Incomplete || len(page.Entries) < len(indexed)
	return page, err
}

// selectConversationPage selects one page of the texts exchanged with a party outside any case. It
// returns the page without its entries, and the statements that the caller must fetch to fill it.
func (c *Index) selectConversationPage(p hotline.Party, skip int) (page *words.Conversation, indexed []CaseEntry) {
	c.mu.Lock()
	defer c.mu.Unlock()
	f := c.peers[p]
	if f == nil || len(f.texts) == 0 {
		return &words.Conversation{Incomplete: c.from != 0}, nil
	}
	end := len(f.texts) - min(max(skip, 0), len(f.texts)-1)
	start := max(0, end-textsPerPage)
	texts := f.texts[start:end]
	indexed = slices.Clone(texts)
	for _, ack := range f.acks {
		if slices.ContainsFunc(texts, func(e CaseEntry) bool { return e.ID == ack.re }) {
			indexed = append(indexed, ack)
		}
	}
	return &words.Conversation{Size: textsPerPage, Older: start, Newer: len(f.texts) - end,
		Incomplete: c.from != 0}, indexed
}

// contactListsRead limits how many of a party's lists of contacts ContactsOf compares. The last in
// the log need not be the newest, because an envelope can deliver an old list late.
const contactListsRead = 8

// ContactsOf returns the newest contact points that a party has sent with a valid signature, and
// their label.
func (s *Reader) ContactsOf(ctx context.Context, c *Index, p hotline.Party) ([]hotline.ContactPoint, hotline.TLP, error) {
	var indexed []CaseEntry
	c.mu.Lock()
	if f := c.peers[p]; f != nil {
		indexed = slices.Clone(f.contacts[max(0, len(f.contacts)-contactListsRead):])
	}
	c.mu.Unlock()
	list, err := s.readAndLinkEntries(ctx, new(CaseFile), new(history.Case), indexed)
	var points []hotline.ContactPoint
	var signed hotline.Time
	var label hotline.TLP
	for _, e := range list {
		if body, ok := e.Body.(*hotline.Contacts); ok && e.Header.Issued >= signed && s.Verify(e.Statement) == nil {
			points, signed, label = body.Points, e.Header.Issued, e.Label()
		}
	}
	return points, label, err
}
