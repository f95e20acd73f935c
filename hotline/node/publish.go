package node

import (
	"bytes"
	"context"
	"sync"

	"golang.org/x/time/rate"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/link"
)

// Documents prove themselves, so they travel without sequence and receipt. The leader offers new
// documents to all peers, and sends more to a peer that asks for them.

// intake bounds the rate of documents or envelopes from each peer.
type intake struct {
	pace  rate.Limit
	burst int

	mu sync.Mutex
	by map[hotline.Party]*rate.Limiter // for each party with a line
}

// admit reports whether a peer may send one more (SPEC §9.5).
func (i *intake) admit(p hotline.Party) bool {
	i.mu.Lock()
	defer i.mu.Unlock()
	if i.by == nil {
		i.by = map[hotline.Party]*rate.Limiter{}
	}
	if i.by[p] == nil {
		i.by[p] = rate.NewLimiter(i.pace, i.burst)
	}
	return i.by[p].Allow()
}

// Document takes a document from a peer. The document may belong to any party: only its signature
// by the root key counts.
func (n *Node) Document(ctx context.Context, from hotline.Party, raw []byte) *link.Answer {
	if !n.intake.admit(from) {
		// only the metric counts these: a flood must not fill the daemon's log
		n.metrics.refused.WithLabelValues(string(from), string(hotline.CodeBusy)).Inc()
		return &link.Answer{Code: hotline.CodeBusy, Text: "documents come too fast: send this one again later",
			Time: n.now()}
	}
	t := n.askLeader(ctx, &groupRequest{Command: &ledger.Command{Type: ledger.Document, Document: raw}})
	if t.Code == hotline.CodeOldNumber {
		return &link.Answer{Time: n.now()} // known: the peer need not send it again
	}
	if t.Code != "" {
		n.metrics.refused.WithLabelValues(string(from), string(t.Code)).Inc()
		n.log.Warn("document refused", "from", from, "code", t.Code, "why", t.Text)
	}
	t = forPeer(t)
	a := &link.Answer{Code: t.Code, Text: t.Text, Time: n.now()}
	if t.Code == hotline.CodeNeed {
		a.Need = newestDocuments(n.store, from, t)
	}
	return a
}

// checkDocument refuses a document that Apply would refuse, before it costs the group a commit:
// otherwise each peer could fill the Raft log. A known document is refused without a check of
// signatures. The check runs without a lock, because a large directory takes a while.
func (n *Node) checkDocument(raw []byte) (err error) {
	st, err := hotline.Parse(raw)
	if err != nil {
		return err
	}
	var versions []*hotline.SignedConvention
	n.store.View(func(s *ledger.State) {
		versions = s.Conventions()
		err = knownDocument(s, st)
	})
	if err != nil {
		return err
	}
	switch st.Header.Kind {
	case hotline.KindConvention:
		var before *hotline.SignedConvention
		if len(versions) > 0 {
			before = versions[len(versions)-1]
		}
		_, err = hotline.ParseConvention(raw, before)
	case hotline.KindDirectory:
		if len(versions) == 0 {
			return nil // Apply answers with the documents that it needs first
		}
		var d *hotline.SignedDirectory
		if d, err = hotline.ProveDirectory(raw, versions); err == nil {
			n.store.View(func(s *ledger.State) { err = s.TakesDirectory(d, n.now()) })
		}
	default:
		err = hotline.Refuse(hotline.CodeDocument, "kind %s is no document", st.Header.Kind)
	}
	return err
}

// knownDocument refuses a document if the state has the same bytes.
func knownDocument(s *ledger.State, st *hotline.Statement) error {
	switch st.Header.Kind {
	case hotline.KindConvention:
		for _, c := range s.Conventions() {
			if bytes.Equal(c.Raw, st.Raw) {
				return hotline.Refuse(hotline.CodeOldNumber, "version %d of the convention is known", c.Version)
			}
		}
	case hotline.KindDirectory:
		for _, d := range s.Directories(st.Header.From) {
			if bytes.Equal(d.Raw, st.Raw) {
				return hotline.Refuse(hotline.CodeOldNumber, "directory %d of %s is known", d.Number, d.Party)
			}
		}
	}
	return nil
}

// Hello answers a peer's greeting. It refuses a peer with another convention, since the peer
// belongs to another network.
func (n *Node) Hello(from hotline.Party, _ string, h *link.Hello) *link.Answer {
	var id hotline.ID
	n.store.View(func(s *ledger.State) { id = s.ConventionID() })
	if id.IsZero() {
		id = n.docs.Conventions[0].ID
	}
	if h.Convention != id {
		return &link.Answer{Code: hotline.CodeConvention, Text: "the peer has another convention"}
	}
	n.noteHead(from, h)
	var held link.Hello
	n.addPeerHead(from, &held)
	return &link.Answer{Time: n.now(), Head: held.Head}
}

// Greeting returns this node's hello for a new connection. Until the ledger holds documents, the
// hello names those of the documents folder.
func (n *Node) Greeting(ctx context.Context, to hotline.Party) *link.Hello {
	h := &link.Hello{Nonce: n.nonce, ConventionVersion: uint64(len(n.docs.Conventions)),
		Directory: n.docs.Directory(hotline.Party(n.cfg.Party)).Number}
	n.store.View(func(s *ledger.State) {
		h.Convention = s.ConventionID()
		if v := len(s.Conventions()); v > 0 {
			h.ConventionVersion = uint64(v)
		}
		if d := s.Directory(s.Self()); d != nil {
			h.Directory = d.Number
		}
	})
	if h.Convention.IsZero() {
		h.Convention = n.docs.Conventions[0].ID
	}
	whole := n.holdsAll(ctx)
	sure := n.addPeerHead(to, h)
	h.Unsure = !whole || !sure
	return h
}

// Count counts an event on a peer's line.
func (n *Node) Count(event string, from hotline.Party) {
	n.metrics.events.WithLabelValues(event, string(from)).Inc()
}

// publishFiles proposes the documents of the documents folder that the ledger lacks. A refused
// document is logged and left out, so that the node can work.
func (n *Node) publishFiles(ctx context.Context) error {
	var versions int
	known := map[hotline.Party]uint64{}
	n.store.View(func(s *ledger.State) {
		versions = len(s.Conventions())
		for _, d := range directoriesOf(s) {
			known[d.Party] = d.Number
		}
	})
	var raws [][]byte
	for _, c := range n.docs.Conventions[min(versions, len(n.docs.Conventions)):] {
		raws = append(raws, c.Raw)
	}
	for _, of := range n.docs.Directories {
		for _, d := range n.publishable(of) {
			if d.Number > known[d.Party] {
				raws = append(raws, d.Raw)
			}
		}
	}
	for _, raw := range raws {
		err := n.checker.CheckLockOut(raw)
		if err == nil {
			err = n.group.Ensure(ctx, &ledger.Command{Type: ledger.Document, Document: raw})
		}
		if err != nil && (transient(err) || ctx.Err() != nil) {
			return err
		}
		if err != nil {
			n.log.Error("a document in the documents directory is refused", "why", err)
		}
	}
	return nil
}
