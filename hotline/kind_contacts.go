package hotline

import "unicode/utf8"

// KindContacts tells other parties how to reach the party by voice when its line is dead (CORE
// §4.40). It is sealed, and no person acknowledges it.
var KindContacts = registerKind(Rules{
	Kind: 40, Name: "contacts", Class: ByOfficers, Suite: Suite2,
	Authors:   [][]Role{{Liaison, Authority, Technician}},
	Delivered: true, Sealed: true, Undeliver: true, Rejects: true,
	Body: newBody[Contacts],
})

// Contacts lists contact points in calling order. A party's newest list replaces its earlier ones.
type Contacts struct {
	Points []ContactPoint `cbor:"1,keyasint" json:"points"`
}

// ContactPoint is one office with its number.
type ContactPoint struct {
	Office string `cbor:"1,keyasint" json:"office"` // name of the office, never of a person
	Number string `cbor:"2,keyasint" json:"number"`
	// hours when the office is reachable; empty means always
	Hours string `cbor:"3,keyasint,omitempty" json:"hours,omitempty"`
	// spoken languages as BCP 47 tags, the best first
	Languages []string `cbor:"4,keyasint,omitempty" json:"spoken,omitempty"`
	// time of the last successful test call; 0 if never
	Tried Time `cbor:"5,keyasint,omitempty" json:"last_reached,omitempty"`
	// the seat of this contact point; 0 means both
	Seat Seats `cbor:"6,keyasint,omitempty" json:"seat,omitempty"`
}

// Validate checks the number of points and each point.
func (c *Contacts) Validate() error {
	if len(c.Points) == 0 || len(c.Points) > MaxContactPoints {
		return Refuse(CodeMalformed, "%d contact points, 1 to %d are allowed", len(c.Points), MaxContactPoints)
	}
	for i := range c.Points {
		if err := c.Points[i].validate(); err != nil {
			return prefixError(err, "contact point %d", i+1)
		}
	}
	return nil
}

func (p *ContactPoint) validate() error {
	if p.Office == "" || p.Number == "" || p.Tried < 0 || p.Tried > LastTime {
		return Refuse(CodeMalformed, "an office and a number must be there, and the last try has a time")
	}
	if p.Seat > Technical {
		return Refuse(CodeMalformed,
			"a number belongs to the diplomatic or the technical seat, or to both without a seat")
	}
	if len(p.Languages) > MaxSpoken {
		return Refuse(CodeMalformed, "%d languages, at most %d", len(p.Languages), MaxSpoken)
	}
	for _, tag := range p.Languages {
		if tag == "" {
			return Refuse(CodeMalformed, "a language is empty")
		}
		if err := checkLanguage(tag); err != nil {
			return err
		}
	}
	for _, f := range []field{{"office", p.Office}, {"number", p.Number}, {"hours", p.Hours}} {
		if utf8.RuneCountInString(f.text) > MaxContactText {
			return Refuse(CodeTooLarge, "%s of over %d characters", f.name, MaxContactText)
		}
		if err := checkText(f.name, f.text, 4*MaxContactText); err != nil {
			return err
		}
	}
	return nil
}
