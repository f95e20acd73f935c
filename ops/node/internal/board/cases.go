package board

import (
	"cmp"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/store"
	"example.org/hotline/ops/node/internal/attention"
	"example.org/hotline/ops/node/internal/keyring"
)

// cases follows the remembered cases that can have a next step. The ledger's state lacks some
// fields of their statements, so it reads those from the log, each once.
type cases struct {
	store *store.Store
	keys  *keyring.Keyring
	size  uint64 // of the log at the last read
	files map[hotline.CaseID]*casefile.File
	steps []attention.CaseStep
	fault error // of the last read
}

// read takes in the new entries. After an error the steps follow from what could be read, and it
// tries again with the next entry.
func (c *cases) read() (failed error) {
	if c.store.Complete() != nil {
		return nil // a node that lacks history has the finding node-lags
	}
	var v casefile.Viewpoint
	var list []ledger.Case
	c.store.View(func(s *ledger.State) {
		if s.Size() == c.size {
			return
		}
		directories := map[hotline.Party][]*hotline.SignedDirectory{} // v outlives this view of the state
		for _, p := range s.Peers() {
			if d := attention.Recovery(s, p); d != nil {
				directories[p] = []*hotline.SignedDirectory{d}
			}
		}
		c.size, v = s.Size(), casefile.Viewpoint{Self: s.Self(), Now: s.Time(), Convention: s.Convention(s.Time()),
			Directories: func(p hotline.Party) []*hotline.SignedDirectory { return directories[p] }}
		for _, k := range slices.Backward(s.Cases()) {
			if mayHaveSteps(k.Known) {
				list = append(list, ledger.Case{ID: k.ID, Status: k.Status, Known: remembered(k.Known, v.Self)})
			}
		}
	})
	if v.Convention == nil {
		return c.fault
	}
	files, ordered := map[hotline.CaseID]*casefile.File{}, []*casefile.File{}
	for i := range list {
		f, err := c.fileOf(&list[i], v.Self)
		files[f.ID], ordered, failed = f, append(ordered, f), cmp.Or(failed, err)
	}
	c.files, c.steps, c.fault = files, nil, failed
	links := casefile.Link(ordered, v.Self)
	for _, f := range ordered {
		v.Linked = links[f]
		for _, s := range f.Steps(v) {
			c.steps = append(c.steps, attention.CaseStep{Step: s, In: f})
		}
	}
	return failed
}

// mayHaveSteps reports whether a case has an inquiry, a retraction, or a warning with words that
// may be its victim's.
func mayHaveSteps(known []ledger.Known) bool {
	has := func(is func(hotline.Kind) bool) bool {
		return slices.ContainsFunc(known, func(x ledger.Known) bool { return is(x.Kind) })
	}
	return has(func(k hotline.Kind) bool { return k == hotline.KindInquiry || k == hotline.KindRetract }) ||
		has(casefile.IsAlert) && has(casefile.MayHoldPhrase)
}

// remembered returns a copy of the statements, with the addressees for which they still count.
func remembered(known []ledger.Known, self hotline.Party) []ledger.Known {
	known = slices.Clone(known)
	for i, x := range known {
		known[i].To = slices.DeleteFunc(slices.Clone(x.To), func(p hotline.Party) bool {
			return slices.Contains(x.Past, p) || p != self && x.From != self
		})
	}
	return known
}

// describe returns what the ledger remembers of a statement.
func describe(y *ledger.Known, status hotline.Status) casefile.Statement {
	return casefile.Statement{ID: y.ID, Re: y.Re, Kind: y.Kind, From: y.From, To: y.To, Time: y.Time, Status: status,
		Precedence: y.Precedence, Disposition: y.Disposition, Requests: y.Requests}
}

func (c *cases) fileOf(k *ledger.Case, self hotline.Party) (_ *casefile.File, failed error) {
	old := cmp.Or(c.files[k.ID], new(casefile.File))
	if n := len(k.Known); c.fault == nil && len(old.Statements) == n && old.Statements[n-1].ID == k.Known[n-1].ID {
		return old, nil
	}
	var list []casefile.Statement
	for _, y := range k.Known {
		x := describe(&y, k.Status)
		if before := old.Find(y.ID); before != nil && before.Issued != 0 {
			x = *before
		} else if y.Kind.Rules().OpensAck {
			st, _, _, err := c.store.Statement(y.Index)
			if failed = cmp.Or(failed, err); err == nil {
				if x = casefile.Of(st, y.Time, c.bodyOf(st, self)); casefile.MayHoldPhrase(x.Kind) && x.From != self {
					x.Body = nil // only its phrase matters, and a peer decides how many there are
				}
			}
		}
		x.Index, x.To = y.Index, y.To
		list = append(list, x)
	}
	return casefile.New(k.ID, list), failed
}

// wholeFile reads a case with all its bodies. A peer can make them large, so the caller must not
// keep the result in memory.
func (c *cases) wholeFile(k *ledger.Case) (*casefile.File, error) {
	var list []casefile.Statement
	for _, y := range k.Known {
		x := describe(&y, k.Status)
		if y.Kind.Rules().OpensAck {
			st, _, _, err := c.store.Statement(y.Index)
			if err != nil {
				return nil, err
			}
			x = casefile.Of(st, y.Time, c.open(st))
		}
		x.Index, x.To = y.Index, y.To
		list = append(list, x)
	}
	return casefile.New(k.ID, list), nil
}

// bodyOf opens our own reports and replies, which say what we have listed and where a trail leads,
// and those in which a victim may say whether the traffic continues.
func (c *cases) bodyOf(st *hotline.Statement, self hotline.Party) hotline.Body {
	h := &st.Header
	ours := h.From == self && (casefile.IsReport(h.Kind) || len(h.Outcomes) > 0)
	if !ours && !casefile.MayHoldPhrase(h.Kind) {
		return nil
	}
	return c.open(st)
}

// open decrypts the body of st. It returns nil if st has no sealed body or this node cannot open
// it. A missing key is reported elsewhere.
func (c *cases) open(st *hotline.Statement) hotline.Body {
	sealed := st.SealedPart()
	if sealed == nil {
		return nil
	}
	blind, plain, err := c.keys.OpenStatement(sealed)
	if err != nil {
		return nil
	}
	body, _ := sealed.Disclose(blind, plain) // OpenStatement has checked it
	return body
}
