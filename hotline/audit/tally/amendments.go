package tally

import (
	"cmp"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/codebook"
)

// Amendment is a version of the convention after the first.
type Amendment struct {
	Version uint64          `json:"version"`
	From    string          `json:"from,omitempty"`  // the UTC day on which it comes into force
	Later   bool            `json:"later,omitempty"` // that is after the end of the logs
	Signers []hotline.Party `json:"signers"`
	// Unsigned holds the members of the version before that did not sign, and Outvoted those of
	// them that had a say in it.
	Unsigned []hotline.Party `json:"unsigned,omitempty"`
	Outvoted []hotline.Party `json:"outvoted,omitempty"`
	// Removed holds the parties that it removes, or makes observers.
	Removed []hotline.Party `json:"removed,omitempty"`
	// Changes has a sentence for each article that differs, in English. Statistics have none.
	Changes []string `json:"changes,omitempty"`

	previous, next *hotline.Convention
}

// ChangesOf returns a.Changes in the language of b, unless a was read from JSON.
func ChangesOf(a *Amendment, b *codebook.Book) []string {
	if a.next == nil || b.Language() == codebook.English {
		return a.Changes
	}
	return codebook.ChangedArticles(b, a.previous, a.next)
}

// RelaxedBy returns the deadlines that a has lengthened or abolished, unless a was read from JSON.
func RelaxedBy(a *Amendment) []audit.Relaxation {
	if a.next == nil {
		return nil
	}
	return audit.Relaxations(&a.previous.Terms, &a.next.Terms)
}

// ShortenedCount counts the missed deadlines of a finding that one amendment had shortened alike.
type ShortenedCount struct {
	audit.Shortening
	Count uint64 `json:"count"`
}

func (f *Finding) addShortened(s audit.Shortening) {
	i := slices.IndexFunc(f.Shortened, func(x ShortenedCount) bool { return x.Shortening == s })
	if i < 0 {
		i = len(f.Shortened)
		f.Shortened = append(f.Shortened, ShortenedCount{Shortening: s})
	}
	f.Shortened[i].Count++
}

// leaversOf returns those parties to a duty that have left by its deadline.
func leaversOf(r *audit.Report, v *audit.Verdict) (left []hotline.Party) {
	for _, p := range []hotline.Party{v.Party, v.Peer} {
		if r.LeftBy(p, v.Due) != nil {
			left = append(left, p)
		}
	}
	return left
}

// addAfterLeaving counts a deadline, if any of its parties had left by then.
func (f *Finding) addAfterLeaving(left []hotline.Party) {
	if left != nil {
		f.AfterLeaving++
	}
	for _, p := range left {
		f.Left = withParty(f.Left, p)
	}
}

// EndOfSelection returns the first moment after what a report covers.
func EndOfSelection(r *audit.Report) hotline.Time {
	_, last := r.TimeSpan()
	return min(cmp.Or(r.Selection().Until, last+1), last+1)
}

// countAmendments describes each amendment of the period, and notes who signed it and each root key
// that it changed.
func (c *conductCounter) countAmendments() {
	versions := c.report.ConventionVersions()
	_, last := c.report.TimeSpan()
	for i, v := range versions {
		if i == 0 || !c.selection.Overlaps(v.ValidFrom, v.ValidFrom) {
			continue
		}
		a := describeAmendment(versions[i-1], v, c.report.Signers(i))
		a.Later = v.ValidFrom > last
		c.Amendments = append(c.Amendments, a)
		for _, p := range a.Signers {
			c.noteAmendment(p, Amended, v.Version)
		}
		for _, m := range v.Parties {
			switch hasNewRoot, _ := v.RootChange(m.Party, versions[:i], nil); {
			case !hasNewRoot:
			case slices.Contains(a.Signers, m.Party):
				c.noteAmendment(m.Party, RootChanged, v.Version)
			default:
				c.noteAmendment(m.Party, RootUnconfirmed, v.Version, a.Signers...)
			}
		}
	}
}

func describeAmendment(previous, next *hotline.SignedConvention, signers []hotline.Party) Amendment {
	a := Amendment{Version: next.Version, From: audit.FormatDay(next.ValidFrom), Signers: signers,
		previous: &previous.Convention, next: &next.Convention}
	a.Changes = codebook.ChangedArticles(codebook.Open(codebook.English), a.previous, a.next)
	deciders, _ := previous.Deciders(a.next)
	for _, m := range previous.Parties {
		p := m.Party
		if previous.May(p, hotline.ActSpeak) && !next.May(p, hotline.ActSpeak) {
			a.Removed = append(a.Removed, p)
		}
		if slices.Contains(signers, p) {
			continue
		}
		a.Unsigned = append(a.Unsigned, p)
		if slices.Contains(deciders, p) {
			a.Outvoted = append(a.Outvoted, p)
		}
	}
	return a
}

func (c *conductCounter) noteAmendment(p hotline.Party, code FindingCode, version uint64,
	others ...hotline.Party) {
	if c.selection.Case != "" && !c.concerned[p] {
		return
	}
	f := c.add(p, findingKey{code: code}, "", "")
	f.Versions = append(f.Versions, version)
	for _, other := range others {
		f.Others = withParty(f.Others, other)
	}
}
