package history

import (
	"reflect"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer/prose"
)

// CarriedBody is the body of an automatic alert, with the facts and the note of the assessment that
// the alert carries.
type CarriedBody struct {
	Facts hotline.Facts `json:"facts"`
	Note  string        `json:"note,omitempty"`
	Raw   []byte        `json:"assessment"` // the signed assessment

	// Traffic is nil before suite 3, which stores observations among the indicators or in the note.
	// TrafficOf finds them under every suite.
	Traffic *hotline.Traffic `json:"observations,omitempty"`
}

// Validate checks the facts, the note and the observations by the rules for an assessment's body.
func (b *CarriedBody) Validate() error {
	return b.AsAssessment().Validate()
}

// OpenBody returns the body of a statement, checked against the hash that its author signed. For a
// sealed body, plaintext and salt are what our group decrypted. Without
// them the result is nil, and the body of an automatic alert has no facts.
func OpenBody(st *hotline.Statement, plaintext, salt []byte) (hotline.Body, error) {
	shown := len(salt) == len([32]byte{})
	carries := st.Header.Kind == hotline.KindAutomaticAlert
	switch {
	case !st.Header.Kind.Rules().Sealed && (!carries || !shown):
		return st.OpenBody()
	case !shown:
		return nil, nil
	case !carries:
		return st.Disclose([32]byte(salt), plaintext)
	}
	alert, err := st.OpenBody()
	if err != nil {
		return nil, err
	}
	assessment, err := st.Carried().Disclose([32]byte(salt), plaintext)
	if err != nil {
		return nil, err
	}
	a := assessment.(*hotline.Assessment)
	return &CarriedBody{Facts: a.Facts, Note: a.Note, Traffic: a.Traffic,
		Raw: alert.(*hotline.AutomaticAlert).Assessment}, nil
}

// FactsOf returns the coded facts of a body, or nil. Their indicators hold no observations.
func FactsOf(b hotline.Body) *hotline.Facts {
	if b == nil {
		return nil
	}
	f := reflect.ValueOf(CopyWithoutObservations(b)).Elem().FieldByName("Facts")
	if !f.IsValid() {
		return nil
	}
	switch facts := f.Interface().(type) {
	case hotline.Facts:
		return &facts
	case *hotline.Facts:
		return facts
	}
	return nil
}

// TextOf returns the free text of a body: its text, note or subject, or else its questions.
func TextOf(b hotline.Body) string {
	if b == nil {
		return ""
	}
	v := reflect.ValueOf(CopyWithoutObservations(b)).Elem()
	for _, name := range []string{"Text", "Note", "Subject"} {
		if f := v.FieldByName(name); f.IsValid() && f.Kind() == reflect.String && f.String() != "" {
			return f.String()
		}
	}
	if q, ok := b.(*hotline.Inquiry); ok {
		return strings.Join(q.Questions, "\n")
	}
	return ""
}

// LanguageOf returns the language of the free text of a body, as its author named it. It returns
// "" if the author named none, or one with another script.
func LanguageOf(b hotline.Body) string {
	if b == nil {
		return ""
	}
	if f := reflect.ValueOf(b).Elem().FieldByName("Language"); f.IsValid() {
		return prose.LanguageOf(TextOf(b), f.String())
	}
	return ""
}

// HasID reports whether the id of a statement, or of the assessment that the statement carries,
// begins with idPrefix.
func HasID(st *hotline.Statement, idPrefix string) bool {
	in := st.Carried()
	return strings.HasPrefix(st.ID.String(), idPrefix) || in != nil && strings.HasPrefix(in.ID.String(), idPrefix)
}

// IncidentFactsOf returns the coded facts of a body. For an inquiry it returns facts made from the
// fields that both types share. It returns nil for other bodies.
func IncidentFactsOf(b hotline.Body) *hotline.Facts {
	if q, ok := b.(*hotline.Inquiry); ok {
		shared := new(hotline.Facts)
		schema.Copy(shared, q)
		return shared
	}
	return FactsOf(b)
}

// TitleOf returns the title of a body as one line, or "".
func TitleOf(b hotline.Body) string {
	if f := IncidentFactsOf(b); f != nil {
		return prose.OneLine(f.Title)
	}
	return ""
}

// TrafficOf is like hotline.TrafficOf, and also reads the body of an automatic alert.
func TrafficOf(b hotline.Body) hotline.Traffic {
	if carried, ok := b.(*CarriedBody); ok {
		b = carried.AsAssessment()
	}
	return hotline.TrafficOf(b)
}

func (b *CarriedBody) AsAssessment() *hotline.Assessment {
	return &hotline.Assessment{Facts: b.Facts, Note: b.Note, Traffic: b.Traffic}
}

// CopyWithoutObservations returns a body without its observations. Before suite 3 these are stored
// among the indicators or in the text, where a reader or a tool would misread them.
func CopyWithoutObservations(b hotline.Body) hotline.Body {
	if t := TrafficOf(b); len(t.Rows) == 0 && t.Omitted == 0 {
		return b
	}
	v := reflect.New(reflect.TypeOf(b).Elem())
	v.Elem().Set(reflect.ValueOf(b).Elem())
	rest := v.Interface().(hotline.Body)
	if typed := v.Elem().FieldByName("Traffic"); !typed.IsNil() {
		typed.SetZero()
		return rest
	}
	switch x := rest.(type) {
	case *CarriedBody:
		_, x.Facts.Indicators = hotline.SplitTraffic(x.Facts.Indicators)
		return x
	case *hotline.Information:
		if x.Facts != nil {
			x.Facts = new(*x.Facts)
		}
	}
	// Setting an empty list of observations cannot fail.
	_ = new(hotline.Convention).SetTraffic(rest, hotline.Traffic{}, nil)
	return rest
}
