package review

import (
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/home"
)

// readers returns the sentences that say who may be able to read the content, and when.
func (x *adviser) readers() []string {
	h, rules, s := &x.Header, x.Header.Kind.Rules(), x.signer
	if !rules.Sealed {
		return []string{x.Text("write.readers-unsealed")}
	}
	var abroad string
	switch last := len(h.Authors) - 1; {
	case len(h.Notify) > 0:
		abroad = x.whenAssessmentLeaves()
	case !rules.Delivered:
		abroad = x.Text("write.readers-none")
	case last > 0 && h.Authors[last] != s.Self.Key.ID():
		abroad = x.Text("write.readers-draft", "parties", x.List(hotline.Strings(h.To)),
			"releaser", s.Author(x.Book, s.Party(), h.Authors[last]))
	default:
		abroad = x.Text("write.readers-send", "parties", x.List(hotline.Strings(h.To)))
	}
	list := append([]string{abroad}, OwnReaders(s, x.Book, x.label(), x.label())...)
	hasCodes := len(h.Requests)+len(h.Outcomes) > 0 || h.Confirms != 0
	if hasCodes && !x.label().MayPassOn() { // a missing label is the default there
		list = append(list, x.Text("write.readers-codes"))
	}
	return list
}

// OwnReaders says who in our party can read statements that are signed together. label is that of
// the main one, and widest the least strict of all. A program whose key begins later counts,
// because it reads past statements too.
func OwnReaders(s *home.Profile, b *codebook.Book, label, widest hotline.TLP) (sentences []string) {
	var programs []string
	for _, o := range s.Directory().Officers {
		if o.IsReader() && o.Revoked == 0 && s.Time() < o.Until && widest >= o.Roles[0].Ceiling() {
			programs = append(programs, o.Name)
		}
	}
	if len(programs) > 0 {
		sentences = append(sentences, b.Text("write.readers-programs", "programs", b.List(programs)))
	}
	return append(sentences, b.Text("write.readers-own", "tlp", label.String()))
}

// whenAssessmentLeaves says when the parties to notify get a NOTIFIABLE assessment (CORE §4.8).
func (x *adviser) whenAssessmentLeaves() string {
	s, c, parties := x.signer, x.Around.Case, x.List(hotline.Strings(x.Header.Notify))
	if !s.SendsAutomaticAlerts() {
		return x.Text("write.readers-sealed", "parties", parties)
	}
	detection := c.Find(c.ID.ID)
	if detection == nil {
		return x.Text("write.readers-automatic-undated", "parties", parties)
	}
	due := s.AlertDeadline(x.Header.Precedence, detection.Time)
	if due <= s.Time() {
		return x.Text("write.readers-automatic-now", "parties", parties)
	}
	return x.Text("write.readers-automatic", "parties", parties, "time", x.format.UTC(due))
}
