package casefile

import "example.org/hotline/hotline"

// VoteBar divides the votes of a convention by what they say of a proposal. Draw them in the order
// For, None, Other, so that votes against the proposal never seem to fill the needed share.
type VoteBar struct {
	Proposal         string
	Parties, Needed  int
	For, None, Other int
}

// NewVoteBar returns the bar of a question, or nil if there is no count to draw.
func NewVoteBar(n *hotline.Count, now hotline.Time) *VoteBar {
	options := n.Options
	switch {
	case VoteOn(n, now).Result == VoteRetracted || n.Partial && len(n.Tallies) != 1:
		return nil
	case n.Partial: // the verdict beside the bar says that this is the asker's word
		options = n.Tallies[0].Options
	}
	b := &VoteBar{Proposal: options[0].Text, Parties: n.Parties, Needed: n.Needed, For: len(options[0].Parties)}
	for _, o := range options[1:] {
		b.Other += len(o.Parties)
	}
	b.None = max(0, b.Parties-b.For-b.Other)
	return b
}

// OtherBegins returns how many votes are drawn before those for another option.
func (b *VoteBar) OtherBegins() int { return b.For + b.None }
