package node

import (
	"cmp"
	"encoding/base64"
	"encoding/binary"
	"slices"
	"time"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
)

// An own statement carries an anchor: the newest checkpoint of the own log that other parties have
// cosigned (SPEC §7.13). No statement waits for an anchor.

// anchorPause is the shortest time between two commands with an anchor. Of several statements at
// once, only one needs an anchor.
const anchorPause = time.Second

// ed25519Line is the length in bytes of the base64 part of an Ed25519 cosignature line: key hash,
// time, signature.
const ed25519Line = 4 + 8 + 64

// stamped is one Ed25519 cosignature line.
type stamped struct {
	party   hotline.Party
	seconds uint64
	line    string
}

// offer makes an anchor from the cosignatures of a round, and keeps a newer one than before. Apply
// leaves out lines with a time in the future (SPEC §7.13 rule 3): offer drops them first, or they
// would keep good anchors away.
func (g *gathered) offer(r *round, now hotline.Time) {
	latest := now + millis(hotline.SkewMark)
	var list []stamped
	for p, lines := range r.lines {
		if s, ok := ed25519Of(r, p, lines); ok && s.seconds <= uint64(latest)/1000 {
			list = append(list, s)
		}
	}
	if len(list) == 0 {
		return
	}
	note := slices.Clone(r.note)
	for _, s := range chosen(list, uint64(now)/1000) {
		note = append(note, s.line...)
	}
	a, err := hotline.ParseAnchor(note)
	if err != nil {
		return // a line has an impossible time, or the name of a witness is too long
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.anchor == nil || a.Time > g.anchor.Time || g.anchor.Time > latest {
		g.anchor = a
	}
}

// ed25519Of returns the Ed25519 line among the verified lines of a witness.
func ed25519Of(r *round, p hotline.Party, lines []byte) (s stamped, ok bool) {
	_, all, err := tlog.SplitNote(slices.Concat(r.note, lines))
	if err != nil {
		return s, false
	}
	for _, line := range all {
		b, err := base64.StdEncoding.DecodeString(line.Base64)
		if err == nil && line.Name == tlog.WitnessName(string(p)) && len(b) == ed25519Line {
			return stamped{p, binary.BigEndian.Uint64(b[4:]), "\u2014 " + line.Name + " " + line.Base64 + "\n"}, true
		}
	}
	return s, false
}

// chosen returns the newest lines, sorted by party. It drops lines that are far from the median
// time: a wrong early time says nothing new, and a wrong late time would keep later anchors away.
// Of two middle times, the one nearer to this node's clock counts, or one of two witnesses could
// keep out the other.
func chosen(list []stamped, here uint64) []stamped {
	slices.SortFunc(list, func(a, b stamped) int {
		if a.seconds != b.seconds {
			return cmp.Compare(a.seconds, b.seconds)
		}
		return cmp.Compare(a.party, b.party)
	})
	median, pause := list[(len(list)-1)/2].seconds, uint64(hotline.AnchorPause/time.Second)
	if other := list[len(list)/2].seconds; apart(other, here) < apart(median, here) {
		median = other
	}
	list = slices.DeleteFunc(list, func(s stamped) bool { return s.seconds+pause < median || s.seconds > median+pause })
	list = list[max(0, len(list)-hotline.MaxAnchorLines):]
	slices.SortFunc(list, func(a, b stamped) int { return cmp.Compare(a.party, b.party) })
	return list
}

func apart(a, b uint64) uint64 { return max(a, b) - min(a, b) }

// toOffer returns the newest anchor, or nil if the anchor is older than earliest or was offered a
// moment ago.
func (g *gathered) toOffer(earliest hotline.Time) *hotline.Anchor {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.anchor == nil || g.anchor.Time < earliest || time.Since(g.offered) < anchorPause {
		return nil
	}
	g.offered = time.Now()
	return g.anchor
}

// anchor returns the anchor for an own statement. It returns nil if no anchor is known, or if the
// last one in the log is hardly older.
func (n *Node) anchor() []byte {
	var earliest hotline.Time
	n.store.View(func(s *ledger.State) { earliest = s.NextAnchor() })
	a := n.gathered.toOffer(earliest)
	if a == nil {
		return nil
	}
	if err := n.store.Judge().VerifyAnchor(a); err != nil {
		n.log.Warn("an anchor is left out: it does not verify with the documents in force", "why", err)
		return nil
	}
	return a.Raw
}
