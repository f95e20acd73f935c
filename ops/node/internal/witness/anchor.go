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
	"example.org/hotline/ops/node/internal/group"
)

// Our statements carry an anchor: the newest checkpoint of our log that other parties have
// cosigned. It proves that the statement was made after that time (SPEC §7.13). If no anchor is
// available, a statement is sent without one.

// anchorPause is the minimum time between two commands with an anchor. In a burst of statements,
// only the first needs one.
const anchorPause = time.Second

// ed25519LineSize is the decoded size of an Ed25519 cosignature: key hash, timestamp and signature.
const ed25519LineSize = 4 + 8 + 64

// cosignatureLine is a witness's Ed25519 cosignature line with its timestamp.
type cosignatureLine struct {
	party   hotline.Party
	seconds uint64
	line    string
}

// updateAnchor builds an anchor from a round's cosignatures, and keeps it if it is newer than the
// current one. It drops cosignatures dated in the future: the ledger ignores those (SPEC §7.13 rule
// 3), and they would displace valid anchors.
func (co *Collector) updateAnchor(r *cosigningRound, now hotline.Time) {
	latest := now + group.Millis(hotline.SkewMark)
	var list []cosignatureLine
	for p, lines := range r.lines {
		if s, ok := findEd25519Signature(r, p, lines); ok && s.seconds <= uint64(latest)/1000 {
			list = append(list, s)
		}
	}
	if len(list) == 0 {
		return
	}
	note := slices.Clone(r.note)
	for _, s := range selectAnchorSignatures(list, uint64(now)/1000) {
		note = append(note, s.line...)
	}
	a, err := hotline.ParseAnchor(note)
	if err != nil {
		return // a timestamp is out of range, or a witness's name is too long
	}
	co.mu.Lock()
	defer co.mu.Unlock()
	if co.anchor == nil || a.Time > co.anchor.Time || co.anchor.Time > latest {
		co.anchor = a
	}
}

// findEd25519Signature returns the Ed25519 line among the verified lines of a witness.
func findEd25519Signature(r *cosigningRound, p hotline.Party, lines []byte) (s cosignatureLine, ok bool) {
	_, all, err := tlog.SplitNote(slices.Concat(r.note, lines))
	if err != nil {
		return s, false
	}
	for _, line := range all {
		b, err := base64.StdEncoding.DecodeString(line.Base64)
		if err == nil && line.Name == tlog.WitnessName(string(p)) && len(b) == ed25519LineSize {
			return cosignatureLine{p, binary.BigEndian.Uint64(b[4:]),
				"\u2014 " + line.Name + " " + line.Base64 + "\n"}, true
		}
	}
	return s, false
}

// selectAnchorSignatures picks the newest cosignatures for an anchor, sorted by party. It drops
// outliers from the median time: an early one proves nothing new, and a late one would block later
// anchors. With an even count, the median is the middle value nearer to our clock; otherwise one of
// two witnesses could exclude the other.
func selectAnchorSignatures(list []cosignatureLine, nowSeconds uint64) []cosignatureLine {
	slices.SortFunc(list, func(a, b cosignatureLine) int {
		return cmp.Or(cmp.Compare(a.seconds, b.seconds), cmp.Compare(a.party, b.party))
	})
	median, pause := list[(len(list)-1)/2].seconds, uint64(hotline.AnchorPause/time.Second)
	if other := list[len(list)/2].seconds; absDiff(other, nowSeconds) < absDiff(median, nowSeconds) {
		median = other
	}
	list = slices.DeleteFunc(list, func(s cosignatureLine) bool {
		return s.seconds+pause < median || s.seconds > median+pause
	})
	list = list[max(0, len(list)-hotline.MaxAnchorLines):]
	slices.SortFunc(list, func(a, b cosignatureLine) int { return cmp.Compare(a.party, b.party) })
	return list
}

func absDiff(a, b uint64) uint64 { return max(a, b) - min(a, b) }

// takeAnchorIfDue returns the newest anchor, or nil if it is older than earliest or an anchor was
// handed out within the last anchorPause.
func (co *Collector) takeAnchorIfDue(earliest hotline.Time) *hotline.Anchor {
	co.mu.Lock()
	defer co.mu.Unlock()
	if co.anchor == nil || co.anchor.Time < earliest || time.Since(co.offered) < anchorPause {
		return nil
	}
	co.offered = time.Now()
	return co.anchor
}

// AnchorForNextStatement returns the anchor to attach to our next statement. It returns nil if
// there is none, or if it is not much newer than the last one in the log.
func (co *Collector) AnchorForNextStatement() []byte {
	var earliest hotline.Time
	co.Store.View(func(s *ledger.State) { earliest = s.NextAnchor() })
	a := co.takeAnchorIfDue(earliest)
	if a == nil {
		return nil
	}
	if err := co.Store.Judge().VerifyAnchor(a); err != nil {
		co.Log.Warn("an anchor is left out: it does not verify with the documents in force", "why", err)
		return nil
	}
	return a.Raw
}
