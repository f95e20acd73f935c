package officer

import (
	"slices"

	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/hotline/rota"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/guide"
)

// Suspended holds the names of the officers whom an authority has suspended.
//
// It keeps them out of the choices that a desk offers. The directory still lists them, and only the
// group's findings say that they can no longer sign.
type Suspended []string

// SuspendedIn returns the officers whom a group's findings call suspended.
func SuspendedIn(findings []ready.Finding) (o Suspended) {
	for _, f := range findings {
		if f.Code == ready.KeySuspended {
			o = append(o, f.About...)
		}
	}
	return o
}

// Has reports whether an officer is suspended.
func (o Suspended) Has(name string) bool { return slices.Contains(o, name) }

// OnCall lists the officers of one rung, and marks the suspended. If none is left, it says whom the
// group pages instead (SPEC §6.10).
func (o Suspended) OnCall(b *codebook.Book, names []string) string {
	marked := slices.Clone(names)
	for i, name := range names {
		if o.Has(name) {
			marked[i] = b.Text("attention.on-call-suspended", "officer", name)
		}
	}
	if len(names) > 0 && len(rota.Without(names, o...)) == 0 {
		return b.Text("attention.on-call-instead", "officers", b.List(marked))
	}
	return b.List(marked)
}

// Others returns the choices of the officers who can still sign.
func (o Suspended) Others(choices []form.Choice) []form.Choice {
	return slices.DeleteFunc(slices.Clone(choices), func(c form.Choice) bool { return o.Has(c.Answer) })
}

// DropFrom takes the officers out of the choices and defaults of q, if q asks for a releaser.
func (o Suspended) DropFrom(q *guide.Question) {
	if q.Name == schema.Releaser {
		q.Choices = o.Others(q.Choices)
		q.Usual = slices.DeleteFunc(slices.Clone(q.Usual), o.Has)
	}
}
