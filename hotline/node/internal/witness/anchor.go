package witness

import (
	"cmp"
	"encoding/base64"
	"encoding/binary"
	"slices"
	"time"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/node/internal/group"
)

// An own statement carries an anchor: the newest checkpoint of the own log that other parties have
// Fetch (SPEC §7.13). No statement waits for an anchor.

// anchorPause is the shortest time between two commands with an anchor. Of several statements at
// once, only one needs an anchor.
const anchorPause = time.Second

// ed25519LineSize is the length in bytes of the base64 part of an Ed25519 cosignature line: key hash,
// time, signature.
const ed25519LineSize = 4 + 8 + 64

// timedLine is one Ed25519 cosignature line.
type timedLine struct {
	party   hotline.Party
	seconds uint64
	line    string
}

// updateAnchor makes an anchor from the cosignatures of a round, and keeps a newer one than before. Apply
// leaves out lines with a time in the future (SPEC §7.13 rule 3): offer drops them first, or they
// would keep good anchors away.
func (co *Collector) updateAnchor(r *round, now hotline.Time) {
	latest := now + group.Millis(hotline.SkewMark)
	var list []timedLine
	for p, lines := range r.lines {
		if s, ok := ed25519LineOf(r, p, lines); ok && s.seconds <= uint64(latest)/1000 {
			list = append(list, s)
		}
	}
	if len(list) == 0 {
		return
	}
	note := slices.Clone(r.note)
	for _, s := range selectAnchorLines(list, uint64(now)/1000) {
		note = append(note, s.line...)
	}
	a, err := hotline.ParseAnchor(note)
	if err != nil {
		return // a line has an impossible time, or the name of a witness is too long
	}
	co.mu.Lock()
	defer co.mu.Unlock()
	if co.anchor == nil || a.Time > co.anchor.Time || co.anchor.Time > latest {
		co.anchor = a
	}
}

// ed25519LineOf returns the Ed25519 line among the verified lines of a witness.
func ed25519LineOf(r *round, p hotline.Party, lines []byte) (s timedLine, ok bool) {
	_, all, err := tlog.SplitNote(slices.Concat(r.note, lines))
	if err != nil {
		return s, false
	}
	for _, line := range all {
		b, err := base64.StdEncoding.DecodeString(line.Base64)
		if err == nil && line.Name == tlog.WitnessName(string(p)) && len(b) == ed25519LineSize {
			return timedLine{p, binary.BigEndian.Uint64(b[4:]), "\u2014 " + line.Name + " " + line.Base64 + "\n"}, true
		}
	}
	return s, false
}

// selectAnchorLines returns the newest lines, sorted by party. It drops lines that are far from the median
// time: a wrong early time says nothing new, and a wrong late time would keep later anchors away.
// Of two middle times, the one nearer to this node's clock counts, or one of two witnesses could
// keep out the other.
func selectAnchorLines(list []timedLine, here uint64) []timedLine {
	slices.SortFunc(list, func(a, b timedLine) int {
		if a.seconds != b.seconds {
			return cmp.Compare(a.seconds, b.seconds)
		}
		return cmp.Compare(a.party, b.party)
	})
	median, pause := list[(len(list)-1)/2].seconds, uint64(hotline.AnchorPause/time.Second)
	if other := list[len(list)/2].seconds; absDiff(other, here) < absDiff(median, here) {
		median = other
	}
	list = slices.DeleteFunc(list, func(s timedLine) bool { return s.seconds+pause < median || s.seconds > median+pause })
	list = list[max(0, len(list)-hotline.MaxAnchorLines):]
	slices.SortFunc(list, func(a, b timedLine) int { return cmp.Compare(a.party, b.party) })
	return list
}

func absDiff(a, b uint64) uint64 { return max(a, b) - min(a, b) }

// takeAnchor returns the newest anchor, or nil if the anchor is older than earliest or was offered a
// moment ago.
func (co *Collector) takeAnchor(earliest hotline.Time) *hotline.Anchor {
	co.mu.Lock()
	defer co.mu.Unlock()
	if co.anchor == nil || co.anchor.Time < earliest || time.Since(co.offered) < anchorPause {
		return nil
	}
	co.offered = time.Now()
	return co.anchor
}

// Anchor returns the anchor for an own statement. It returns nil if no anchor is known, or if the
// last one in the log is hardly older.
func (co *Collector) Anchor() []byte {
	var earliest hotline.Time
	co.Store.View(func(s *ledger.State) { earliest = s.NextAnchor() })
	a := co.takeAnchor(earliest)
	if a == nil {
		return nil
	}
	if err := co.Store.Judge().VerifyAnchor(a); err != nil {
		co.Log.Warn("an anchor is left out: it does not verify with the documents in force", "why", err)
		return nil
	}
	return a.Raw
}
