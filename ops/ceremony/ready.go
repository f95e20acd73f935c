package ceremony

import (
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ready"
)

// Facts returns what the documents alone say about the readiness of a party.
func (d *Documents) Facts(p hotline.Party, now hotline.Time) *ready.Facts {
	f := &ready.Facts{Now: now}
	if c := d.ConventionAt(now); c != nil {
		f.Convention = &c.Convention
	}
	for _, party := range d.Parties() {
		switch newest := d.Directory(party); {
		case newest == nil:
		case party == p:
			f.Directory = &newest.Directory
		default:
			f.Others = append(f.Others, &newest.Directory)
		}
	}
	return f
}

// Preview reports what would change if next became its party's directory, judging by the documents
// and the given ladders alone.
func (d *Documents) Preview(next *hotline.Directory, now hotline.Time, ladders ...*hotline.Ladder) ready.Preview {
	f := &ready.Facts{Now: now, Ladders: ladders}
	if c := hotline.NewestNaming(next.Party, d.Conventions); c != nil {
		f.Convention = &c.Convention
	}
	for _, before := range d.Of(next.Party) {
		if before.Number < next.Number {
			f.Directory = &before.Directory
		}
	}
	return f.Preview(next)
}
