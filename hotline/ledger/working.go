package ledger

import (
	"slices"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
)

// Working is the working state: the group replicates it, but no entry depends on it and a replay
// does not have it.
type Working struct {
	Hits   []hotline.Hit // triage queue, oldest first
	Drafts []DraftItem   // statements that wait for a signature, oldest first
	Lost   uint64        // hits refused because the queue was full
	// Settled holds the keys of adopted and dismissed hits, oldest first, so that a sensor that
	// reports one again wakes nobody.
	Settled []string
	// Cosigned holds the newest cosigned checkpoint of each peer, by party.
	Cosigned []Cosigned
	// Suspensions is omitted from a snapshot while it is empty, so that older nodes can still read
	// the snapshot.
	Suspensions []Suspension `cbor:",omitempty"`
	// Notebooks is ordered by their newest notes. Only a snapshot has it: a State has a noteIndex.
	// It and the following fields are omitted likewise.
	Notebooks     []Notebook `cbor:",omitempty"`
	NoteNodes     []string   `cbor:",omitempty"` // see State.NodesKnowingNotes
	KeepsAllNotes bool       `cbor:",omitempty"` // see State.KeepsAllNotes
}

// DraftItem is a statement that waits for its next author.
type DraftItem struct {
	ID    hotline.ID
	Raw   []byte
	Since hotline.Time
}

// Expired reports whether a draft is too old to be submitted at t. Expired drafts are removed when
// the next draft arrives.
func (d *DraftItem) Expired(t hotline.Time) bool { return d.Since < t-window }

// Triage returns the hits that wait for an operator, oldest first.
func (s *State) Triage() []hotline.Hit { return slices.Clone(s.working.Hits) }

// IsHitSettled reports whether a hit of this key was adopted or dismissed, and is now ignored.
func (s *State) IsHitSettled(hitKey string) bool { return slices.Contains(s.working.Settled, hitKey) }

// InTriage reports whether a hit of this key waits for an operator.
func (s *State) InTriage(hitKey string) bool {
	return slices.ContainsFunc(s.working.Hits, func(h hotline.Hit) bool { return h.Key == hitKey })
}

// Lost returns how many hits were refused because the triage queue was full.
func (s *State) Lost() uint64 { return s.working.Lost }

// Drafts returns the statements that wait for a signature, oldest first.
func (s *State) Drafts() []DraftItem { return slices.Clone(s.working.Drafts) }

// applyDismissal drops a draft or a hit.
func (r *commandRun) applyDismissal() error {
	if r.c.By != "" {
		return r.withdrawDraft()
	}
	if !r.s.dropHit(r.c.Key) {
		return hotline.Refuse(hotline.CodeNotFound, "triage has no hit %q", r.c.Key)
	}
	return nil
}

// queueHitForTriage queues a sensor hit. It replaces a waiting hit with the same key.
func (r *commandRun) queueHitForTriage() error {
	h := r.c.Hit
	if h == nil {
		return hotline.Refuse(hotline.CodeMalformed, "the command carries no hit")
	}
	if err := h.Validate(); err != nil {
		return hotline.Refuse(hotline.CodeMalformed, "hit: %v", err)
	}
	if c := r.s.Convention(r.t); c != nil {
		if code := c.Excludes(r.s.self, &hotline.Header{Kind: hotline.KindDetection, From: r.s.self}); code != "" {
			return hotline.Refuse(code, "this party has no part in alerts and cannot adopt a hit: remove the sensor")
		}
	}
	w := &r.s.working
	if i := slices.IndexFunc(w.Hits, func(x hotline.Hit) bool { return x.Key == h.Key }); i >= 0 {
		w.Hits[i] = *h
		return nil
	}
	if slices.Contains(w.Settled, h.Key) {
		return nil
	}
	if h.Reporter != "" && w.countHitsFrom(h.Reporter) >= hotline.MaxTriageOfOne {
		return hotline.Refuse(hotline.CodeBusy, "%d hits of %s wait in triage: adopt or dismiss some first",
			hotline.MaxTriageOfOne, h.Reporter)
	}
	if len(w.Hits) >= hotline.MaxTriage {
		w.Lost++
		return hotline.Refuse(hotline.CodeBusy, "%d hits wait in triage: adopt or dismiss some first", len(w.Hits))
	}
	w.Hits = append(w.Hits, *h)
	r.addEffect(Effect{Type: Wake, Time: r.c.Time, Office: "operator", Targets: r.s.officersToPage(hotline.Operator),
		Text: h.Key})
	return nil
}

// withdrawDraft drops the draft that the command names, and notifies the officers on watch.
func (r *commandRun) withdrawDraft() error {
	i := slices.IndexFunc(r.s.working.Drafts, func(d DraftItem) bool { return d.ID.String() == r.c.Key })
	if i < 0 {
		return hotline.Refuse(hotline.CodeNotFound, "no draft waits with id %q", r.c.Key)
	}
	id := r.s.working.Drafts[i].ID
	r.s.dropDraft(id)
	r.addEffect(Effect{Type: Wake, ID: id, Time: r.c.Time, Text: "draft withdrawn by " + r.c.By})
	return nil
}

func (s *State) dropHit(key string) (found bool) {
	if key == "" || !s.InTriage(key) {
		return false
	}
	w := &s.working
	w.Hits = slices.DeleteFunc(w.Hits, func(h hotline.Hit) bool { return h.Key == key })
	if w.Settled = append(w.Settled, key); len(w.Settled) > hotline.MaxSettledHits {
		w.Settled = slices.Delete(w.Settled, 0, 1)
	}
	return true
}

// countHitsFrom counts the waiting hits from one reporter.
func (w *Working) countHitsFrom(reporter string) (n int) {
	for i := range w.Hits {
		if w.Hits[i].Reporter == reporter {
			n++
		}
	}
	return n
}

// storeDraft keeps a statement that lacks a signature. A copy with more signatures replaces one
// with fewer.
func (r *commandRun) storeDraft() error {
	st, err := r.c.ParseStatement()
	if err != nil {
		return err
	}
	s := r.s
	switch {
	case st.Header.From != s.self || st.Header.Convention != s.convention:
		return hotline.Refuse(hotline.CodeWrongSender, "the draft belongs to another party or convention")
	case st.Complete():
		return hotline.Refuse(hotline.CodeHeader, "every author has signed: submit the statement")
	}
	// Check the authors now (CORE §3.1 rule 5). Submission checks them again, because roles and
	// keys may change while the draft waits.
	if d := s.Directory(s.self); d != nil {
		if err := d.CheckAuthors(st, r.t); err != nil {
			return err
		}
	}
	w := &s.working
	w.Drafts = slices.DeleteFunc(w.Drafts, func(d DraftItem) bool { return d.Expired(r.t) })
	if i := slices.IndexFunc(w.Drafts, func(d DraftItem) bool { return d.ID == st.ID }); i >= 0 {
		if old, err := hotline.Parse(w.Drafts[i].Raw); err != nil || old.Signed < st.Signed {
			w.Drafts[i].Raw = st.Raw
		}
		return nil
	}
	if len(w.Drafts) >= hotline.MaxDraftsOfOne && w.countDraftsBy(st.Header.Authors[0]) >= hotline.MaxDraftsOfOne {
		// one officer's machine must not fill the queue and block the others
		return hotline.Refuse(hotline.CodeBusy, "%d drafts of this officer wait: release some, or let them expire",
			hotline.MaxDraftsOfOne)
	}
	if len(w.Drafts) >= hotline.MaxDrafts {
		return hotline.Refuse(hotline.CodeBusy, "%d drafts wait: release some, or let them expire", len(w.Drafts))
	}
	w.Drafts = append(w.Drafts, DraftItem{ID: st.ID, Raw: st.Raw, Since: r.t})
	r.addEffect(Effect{Type: Wake, ID: st.ID, Kind: st.Header.Kind, Time: r.c.Time, Office: "releaser", Text: "draft"})
	return nil
}

// countDraftsBy counts the waiting drafts with this first author.
func (w *Working) countDraftsBy(author keys.ID) (n int) {
	for i := range w.Drafts {
		if st, err := hotline.Parse(w.Drafts[i].Raw); err == nil && st.Header.Authors[0] == author {
			n++
		}
	}
	return n
}

func (s *State) dropDraft(id hotline.ID) {
	s.working.Drafts = slices.DeleteFunc(s.working.Drafts, func(d DraftItem) bool { return d.ID == id })
}
