package casefile

import (
	"slices"

	"example.org/hotline/hotline"
)

// VoteResult says how a question to several parties stands.
type VoteResult string

// The results of a vote.
const (
	VoteOpen      VoteResult = "open"      // positions can still come
	VoteRetracted VoteResult = "retracted" // before it closed, so it has no result
	VoteAwaited   VoteResult = "awaited"   // it has closed, and only the asker holds the positions
	VoteReached   VoteResult = "reached"
	VoteMissed    VoteResult = "missed"
	VoteUncertain VoteResult = "uncertain" // see [Vote.Deciding]
)

// Vote is the verdict on a question. Desks, reports and the audit all take it from [VoteOn].
//
// [hotline.Count.Reached] says only what the reader's statements add up to. A position also counts
// if it reached nobody but a third party, so a count that falls short does not prove a failure.
// The verdict allows for a party's missing position. It cannot allow for a missing change of a
// counted one: any party could have made one, so no vote would ever have a result.
type Vote struct {
	Result VoteResult
	// Logs are the parties on whose logs the result rests.
	Logs []hotline.Party
	// Deciding are the parties whose positions could change an uncertain result, sorted.
	Deciding []hotline.Party
	// Retracted is the time of issue of the asker's retraction, or 0. Unless the result is
	// VoteRetracted, nothing proves that the retraction came before the question closed.
	Retracted hotline.Time
}

// VoteOn returns the verdict on a counted question at the time now.
func VoteOn(n *hotline.Count, now hotline.Time) Vote {
	v := Vote{Logs: n.Basis.Logs, Retracted: n.Basis.Retracted}
	if n.Partial {
		v.Logs = []hotline.Party{n.From}
	}
	isOpen := now < n.Closes
	switch {
	// The asker signs the time of issue, so it must not erase a result by an early one.
	case n.Basis.RetractedInTime || isOpen && v.Retracted != 0:
		v.Result = VoteRetracted
	case isOpen:
		v.Result = VoteOpen
	case n.Partial && len(n.Tallies) == 0:
		v.Result = VoteAwaited
	default:
		v.Result, v.Deciding = resultOfClosed(n)
	}
	return v
}

func resultOfClosed(n *hotline.Count) (_ VoteResult, deciding []hotline.Party) {
	supportOf := supportByPositions
	if n.Partial {
		supportOf = supportByTallies
	}
	sure := 0
	for _, p := range append([]hotline.Party{n.From}, n.Asked...) {
		switch isFor, isKnown := supportOf(n, p); {
		case slices.Contains(n.Basis.Voteless, p):
		case !isKnown:
			deciding = append(deciding, p)
		case isFor:
			sure++
		}
	}
	switch {
	case sure >= n.Needed:
		return VoteReached, nil
	case sure+len(deciding) < n.Needed:
		return VoteMissed, nil
	}
	slices.Sort(deciding)
	return VoteUncertain, deciding
}

// supportByPositions reports whether a party is for the proposal, and whether the reader can know.
func supportByPositions(n *hotline.Count, p hotline.Party) (isFor, isKnown bool) {
	// A party's own log has all its positions. On a question to all, the asker's has all that
	// count.
	isKnown = slices.Contains(n.Basis.Complete, p) || n.Digest != "" && slices.Contains(n.Basis.Complete, n.From)
	for i := range n.Positions { // a party's later position replaces its earlier one
		x := &n.Positions[i]
		forProposal := x.Position != nil && x.Position.Choice == 1
		switch {
		case x.Party != p:
		case x.State == hotline.StandCounted:
			isFor, isKnown = forProposal, true
		case x.State == hotline.StandUnread:
			isKnown = false
		case x.Unproven() && (x.Position == nil || forProposal != isFor):
			isKnown = false
		}
	}
	return isFor, isKnown
}

// supportByTallies is supportByPositions for a reader who has only the asker's word. That settles
// nothing where two tallies differ, or where one contradicts a position that the reader holds.
func supportByTallies(n *hotline.Count, p hotline.Party) (isFor, isKnown bool) {
	isFor = slices.Contains(n.Tallies[0].Options[0].Parties, p)
	isDisputed := slices.ContainsFunc(n.Tallies, func(t hotline.TallyCheck) bool {
		return slices.Contains(t.Options[0].Parties, p) != isFor || slices.Contains(t.LeftOut, p)
	})
	return isFor, !isDisputed
}
