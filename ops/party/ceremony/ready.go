package ceremony

import (
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ready"
)

// Facts returns the inputs to party p's readiness check that need no running node: the convention
// in force and each party's newest directory.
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

// Preview reports what would change if proposed became its party's directory, judging by the
// documents and the given ladders alone.
func (d *Documents) Preview(proposed *hotline.Directory, now hotline.Time, ladders ...*hotline.Ladder) ready.Preview {
	f := &ready.Facts{Now: now, Ladders: ladders}
	if c := hotline.NewestNaming(proposed.Party, d.Conventions); c != nil {
		f.Convention = &c.Convention
	}
	for _, before := range d.Of(proposed.Party) {
		if before.Number < proposed.Number {
			f.Directory = &before.Directory
		}
	}
	return f.Preview(proposed)
}
