package audit

import (
	"errors"
	"fmt"
	"slices"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/export"
)

// A case export hides the entries that prove another export to be old. So a dossier holds one
// signed head of each such log instead (SPEC §7.12 rule 6).

// longerLog is a party's signature for more entries than its exports have.
type longerLog struct {
	end      logEnd
	business bool // as in UnshownEntries
	head     func() (hotline.SignedHead, error)
}

// noteLongerLog keeps the strongest signature: the furthest one, preferring those about business.
func (c *crossCheck) noteLongerLog(p hotline.Party, l longerLog) {
	old := c.longer[p]
	if l.business && !old.business || l.business == old.business && l.end.compare(old.end) > 0 {
		c.longer[p] = l
	}
}

// storeLongerLogs copies the signatures into the report, while the exports are open.
func (c *crossCheck) storeLongerLogs() error {
	for p, l := range c.longer {
		head, err := l.head()
		if err != nil {
			return fmt.Errorf("the signature of %s for a longer log: %w", p, err)
		}
		u := c.report.unshown[p]
		u.Head = hotline.MustMarshal(&head)
		c.report.unshown[p] = u
	}
	return nil
}

// readHeadsOfDossiers takes in the signed heads that lie beside the exports of a dossier, and the
// notes on forks.
func (c *crossCheck) readHeadsOfDossiers() error {
	for _, j := range c.logs {
		c.report.readsDossier = c.report.readsDossier || j.export.LiesInDossier()
		if j.export.HasForkLeftOut() && !slices.Contains(c.report.forksLeftOut, j.Party) {
			c.report.forksLeftOut = append(c.report.forksLeftOut, j.Party)
		}
		raw, err := j.export.ReadLongerHead()
		if err != nil {
			return err
		}
		if raw == nil {
			continue
		}
		var head hotline.SignedHead
		end, at, err := c.verifyHead(j, raw, &head)
		if err != nil {
			return export.UnusableErrorf(j.export.Path, "", "its file in %s/ is no head that %s has signed: %v",
				export.DirLonger, j.Party, err)
		}
		if g := c.given[j.Party]; end.compare(g.end) > 0 {
			u := c.report.unshown[j.Party]
			if u.note(at, true); end.generation == g.newest {
				u.Size = max(u.Size, end.size)
			}
			c.report.unshown[j.Party] = u
			c.noteLongerLog(j.Party, longerLog{end, true, func() (hotline.SignedHead, error) { return head, nil }})
		}
	}
	return nil
}

// verifyHead decodes a head of j's party into h, and returns how far it reaches and its time. A
// checkpoint has no time, and gets that of the end of j.
func (c *crossCheck) verifyHead(j *logAudit, raw []byte, h *hotline.SignedHead) (end logEnd, at hotline.Time, err error) {
	if err := hotline.Unmarshal(raw, h, export.MaxLongerHead); err != nil {
		return end, 0, err
	}
	var party hotline.Party
	var verify func(keys.Public) error
	if len(h.Receipt) > 0 {
		r, err := hotline.ParseReceipt(h.Receipt)
		if err != nil {
			return end, 0, err
		}
		root, err := r.Root(h.Leaf)
		if err != nil {
			return end, 0, err
		}
		party, end, at = r.Party, logEnd{r.Generation, r.Index + 1}, r.Time
		verify = func(k keys.Public) error { return r.VerifyRoot(root, j.export.Convention, k) }
	} else {
		claimed, err := tlog.ClaimedCheckpoint(h.Note)
		if err != nil {
			return end, 0, err
		}
		party, end.generation, _ = hotline.SplitOrigin(claimed.Origin)
		end.size, at = claimed.Size, j.log.Last
		verify = func(k keys.Public) error { _, err := tlog.ParseCheckpoint(h.Note, claimed.Origin, k); return err }
	}
	for _, holder := range c.logs {
		for _, d := range holder.docs.directories[j.Party] {
			if party == j.Party && d.KeepsLog() && verify(d.Log) == nil {
				return end, at, nil
			}
		}
	}
	return end, 0, errors.New("no log key in these exports verifies it")
}
