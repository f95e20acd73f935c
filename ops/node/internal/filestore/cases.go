package filestore

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/store"
)

// caseRank says how late the files of a case yield.
type caseRank uint8

// A peer can move a case out of open, by its word or by its silence. But only our own officers can
// move one of ours, or an attack on us, to closed.
const (
	closed caseRank = iota
	closedByOthers
	unconfirmed // it fell silent while it was open, or this node cannot tell
	open
)

func (r caseRank) String() string {
	return [...]string{"closed", "closed by others", "end not confirmed", "open"}[r]
}

const (
	// maxCaseStatements limits the statements of a case that are read.
	maxCaseStatements = 1 << 16
	// maxPeerBodies limits the bytes of the peers' statements in a case that are decrypted. The
	// newest come first.
	maxPeerBodies = 16 << 20
	// A verdict on a case is good for verdictLife, unless the case changes. Each change keeps it in
	// the ledger for hotline.SettledMemory, so one that the ledger has forgotten needs a new
	// verdict only before a whole such stay could have been missed.
	verdictLife          = time.Hour
	forgottenVerdictLife = hotline.SettledMemory / 2
)

// verdicts remembers the ranks of cases. It has at most one for each statement in the catalog.
type verdicts struct {
	mu     sync.Mutex
	byCase map[hotline.CaseID]verdict
}

type verdict struct {
	rank    caseRank
	version caseVersion
	at      hotline.Time
}

// caseVersion changes with a case in the ledger. It is zero for a forgotten case.
type caseVersion struct {
	touched            hotline.Time
	statements, duties int
}

// judgeCases ranks the files, which also fills the cache of verdicts.
func (s *Store) judgeCases(ctx context.Context, old []oldFile) {
	var failed error
	for i := range old {
		if ctx.Err() != nil {
			return
		}
		if err := s.rankFile(ctx, &old[i]); err != nil {
			failed = err
			old[i].rank = unconfirmed
		}
	}
	if failed != nil {
		s.Log.Warn("the case of an old sealed file cannot be read", "why", failed)
	}
}

// rankFile sets the ranks of a file.
func (s *Store) rankFile(ctx context.Context, f *oldFile) error {
	for i, m := range f.mentions {
		rank, err := s.rankCase(ctx, m.Case)
		if err != nil {
			return err
		}
		f.rank = max(f.rank, rank)
		if i == 0 || m.From == s.Party {
			f.firstRank = max(f.firstRank, rank)
		}
	}
	return nil
}

// rankCase judges a case from the log as a desk does, also one that the ledger has forgotten.
func (s *Store) rankCase(ctx context.Context, id hotline.CaseID) (caseRank, error) {
	v := casefile.Viewpoint{Self: s.Party}
	var version caseVersion
	var running []hotline.Duty
	s.Ledger.View(func(st *ledger.State) {
		v.Now = max(st.Time(), s.Now())
		v.Convention = st.Convention(st.Time())
		if k := st.Case(id); k != nil {
			version = caseVersion{k.Touched, len(k.Known), len(k.Duties)}
			for _, d := range k.Duties {
				running = append(running, d.Class)
			}
		}
	})

	s.verdicts.mu.Lock()
	last, known := s.verdicts.byCase[id]
	s.verdicts.mu.Unlock()
	life := verdictLife
	if version == (caseVersion{}) {
		life = forgottenVerdictLife
	}
	if known && last.version == version && v.Now.Std().Sub(last.at.Std()).Abs() < life {
		return last.rank, nil
	}

	f, whole, err := s.readCase(ctx, id)
	if err != nil {
		return 0, err
	}
	rank := rankOf(f, v, running)
	if !whole {
		rank = max(rank, unconfirmed)
	}
	s.verdicts.mu.Lock()
	defer s.verdicts.mu.Unlock()
	s.verdicts.byCase[id] = verdict{rank, version, v.Now}
	return rank, nil
}

func rankOf(f *casefile.File, v casefile.Viewpoint, running []hotline.Duty) caseRank {
	if len(f.Statements) == 0 {
		return closed // the evidence is in no case
	}
	stage := f.Stage(v, running)
	switch stage {
	case casefile.Open:
		return open
	case casefile.Unconfirmed:
		return unconfirmed
	}

	endedByUs := stage == casefile.Below || stage == casefile.Retracted && f.Subject().From == v.Self ||
		slices.ContainsFunc(f.Standing(hotline.KindFinal), func(x *casefile.Statement) bool { return x.From == v.Self })
	for _, a := range f.Attacks() {
		switch {
		case a.Victim != v.Self:
		case a.Traffic == casefile.Ended:
			endedByUs = true
		case a.Traffic != casefile.TakenBack || a.Began.From != v.Self:
			return closedByOthers
		}
	}
	if f.ID.Party == v.Self && !endedByUs {
		return closedByOthers
	}
	return closed
}

// readCase reads the accepted statements of a case. whole is false if there are too many, or this
// node lacks the key of one of ours, which may say that the attack goes on.
func (s *Store) readCase(ctx context.Context, id hotline.CaseID) (_ *casefile.File, whole bool, _ error) {
	log := &store.Cursor{Store: s.Ledger}
	var list []casefile.Statement
	peerBytes := 0
	whole = true
	rest := s.Ledger.Size()
	for rest > 0 && len(list) < maxCaseStatements {
		entries, below, err := s.Ledger.NewestInCase(id.ID, rest)
		if err != nil {
			return nil, false, err
		}
		rest = below

		for _, i := range entries {
			st, at, err := readAccepted(log, i)
			if err = errors.Join(err, ctx.Err()); err != nil {
				return nil, false, err
			}
			if st == nil || st.InCase() == nil || *st.InCase() != id {
				continue
			}
			ours := st.Header.From == s.Party
			if !ours {
				peerBytes += len(st.Raw)
			}
			var body hotline.Body
			if sealed := st.SealedPart(); sealed != nil && (ours || peerBytes <= maxPeerBodies) {
				body, _ = s.Keys.OpenBody(sealed) // casefile allows for bodies that were not read
				whole = whole && !(ours && body == nil && s.lacksKeyOf(st))
			}
			x := casefile.Of(st, at, body)
			x.Index = i
			list = append(list, x)
		}
	}
	slices.Reverse(list)
	return casefile.New(id, list), whole && rest == 0, nil
}
