package history

import (
	"slices"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
)

// Draft is a statement that waits for another signature.
type Draft struct {
	Statement *hotline.Statement
	Since     hotline.Time
	Body      hotline.Body // the statement's body; nil if the group withheld it
	Further   []*Draft     // the copies for further addressees, or the retractions of a correction
}

// Next returns the key that must sign next.
func (d *Draft) Next() keys.ID { return d.Statement.Header.Authors[d.Statement.Signed] }

// Expired reports whether a draft is too old at t to be released: its log refuses the statement.
func (d *Draft) Expired(t hotline.Time) bool {
	return d.Statement.Header.Issued < t-hotline.Time(hotline.SubmitWindow.Milliseconds())
}

// Whole returns a draft's statement with all its addressees, including those of the further copies.
func (d *Draft) Whole() *hotline.Statement {
	st := *d.Statement
	for _, part := range d.Further {
		if h := &part.Statement.Header; h.Kind == st.Header.Kind && h.Issued == st.Header.Issued {
			st.Header.To = slices.Concat(st.Header.To, part.Statement.Header.To)
		}
	}
	return &st
}
