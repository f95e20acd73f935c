package words

import (
	"strconv"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/seq"
)

// PartyName returns the code of a state, after its name if the book has one; see
// [codebook.Book.WithNames].
func (p *Formatter) PartyName(party hotline.Party) string { return p.Named(string(party)) }

// PartyNames lists states by name. Beyond three, it gives only the number of the others.
func (p *Formatter) PartyNames(list []hotline.Party) string {
	const most = 3
	names := seq.Map(list[:min(most, len(list))], p.PartyName)
	if len(list) > most {
		return p.List(names) + " (+" + strconv.Itoa(len(list)-most) + ")"
	}
	return p.List(names)
}
