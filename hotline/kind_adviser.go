package hotline

import (
	"cmp"
	"slices"
)

// KindAdmission lets an adviser into one case, and passes earlier statements of the case on to it
// (SPEC §4.44). It also goes to the parties whose words it holds, and wakes no one.
var KindAdmission = registerKind(Rules{
	Kind: 44, Name: "admission", Class: ByOfficers, Suite: Suite3, Act: ActAsk,
	Authors: drafterAndReleaser, OneOfficer: isExerciseOrTest,
	Delivered: true, Sealed: true, Undeliver: true, Rejects: true,
	Case: Must, Re: May,
	Body: newBody[Admission],
})

// KindFinding is the signed opinion of an adviser on a case (SPEC §4.45). It binds no one.
var KindFinding = registerKind(Rules{
	Kind: 45, Name: "finding", Class: ByOfficers, Suite: Suite3, Act: ActInform,
	Authors:   [][]Role{{Authority}},
	Delivered: true, Sealed: true, OpensAck: true, Undeliver: true, Rejects: true,
	Case: Must, Re: May,
	Body: newBody[Finding],
})

// adviserSends and adviserReceives list the only kinds that an adviser may send and receive (SPEC
// §5.1 rule 15). No kind that it receives opens a duty. The lists name what is allowed, so that a
// kind which is added later stays closed to advisers.
var (
	adviserSends = []Kind{KindEvidence, KindFinding, KindRetract, KindReject, KindUnreadable, KindNonDelivery,
		KindLadder, KindHandover, KindDirectory, KindConvention}
	adviserReceives = []Kind{KindAdmission, KindAcknowledgement, KindEscalation, KindExplanation, KindReject,
		KindUnreadable}
)

// IsAdviser reports whether member p is an adviser.
func (c *Convention) IsAdviser(p Party) bool {
	m := c.Member(p)
	return m != nil && m.Adviser
}

// maxExcerpts limits the excerpts in one admission. The size limit MaxStatement is usually reached
// first.
const maxExcerpts = 32

// Admission is the body of a statement that brings an adviser into a case: what the party asks, and
// the excerpts that the adviser may read.
type Admission struct {
	Adviser  Party     `cbor:"1,keyasint" json:"adviser"`
	Language string    `cbor:"2,keyasint,omitempty" json:"language,omitempty"`
	Text     string    `cbor:"3,keyasint" json:"text"`
	Excerpts []Excerpt `cbor:"4,keyasint,omitempty" json:"excerpts,omitempty"`
}

// Validate checks the text and the form of the excerpts. Convention.CheckBody opens them.
func (a *Admission) Validate() error {
	if !a.Adviser.Valid() || a.Text == "" || len(a.Excerpts) > maxExcerpts {
		return Refuse(CodeMalformed, "an admission needs an adviser, a text and at most %d excerpts", maxExcerpts)
	}
	for i := range a.Excerpts {
		if err := a.Excerpts[i].checkWholeOrPartial(); err != nil {
			return err
		}
	}
	return checkTexts(a.Language, field{"text", a.Text})
}

func (a *Admission) checkAdviserAndExcerpts(h *Header) error {
	if !slices.Contains(h.To, a.Adviser) {
		return Refuse(CodeWrongAddressee, "the adviser %s is no addressee", a.Adviser)
	}
	for i := range a.Excerpts {
		// Check the excerpt's header before opening its body, so that a nested admission is never
		// opened.
		st, err := Parse(a.Excerpts[i].Statement)
		if err == nil {
			err = a.CheckDisclosable(h, st)
		}
		if err == nil {
			_, _, err = a.Excerpts[i].Open()
		}
		if err != nil {
			return prefixError(err, "excerpt %d", i+1)
		}
	}
	return nil
}

// CheckDisclosable returns an error if the admission must not disclose statement st to the
// adviser.
func (a *Admission) CheckDisclosable(admissionHeader *Header, st *Statement) error {
	of, in := &st.Header, st.InCase()
	if in == nil || *in != *admissionHeader.Case || of.Convention != admissionHeader.Convention ||
		of.Status != admissionHeader.Status || of.Kind == KindAdmission || !st.Complete() {
		return Refuse(CodeReference, "%s %s is no signed statement of this case that can be passed on",
			of.Kind, st.ID.Short())
	}
	told := append(slices.Clone(admissionHeader.To), admissionHeader.From)
	readers := slices.Concat(of.To, of.Notify, []Party{of.From, a.Adviser})
	if !slices.Contains(told, of.From) {
		return Refuse(CodeWrongAddressee, "%s wrote %s %s, and must be told", of.From, of.Kind, st.ID.Short())
	}
	for _, p := range told {
		if !slices.Contains(readers, p) {
			return Refuse(CodeWrongAddressee, "%s is no reader of %s %s", p, of.Kind, st.ID.Short())
		}
	}
	if of.TLP < admissionHeader.TLP || of.TLP <= TLPAmberStrict && of.From != admissionHeader.From {
		return Refuse(CodeWrongAddressee, "%s %s of %s has the label %s", of.Kind, st.ID.Short(), of.From, of.TLP)
	}
	return nil
}

// Finding holds the opinion of an adviser, and how sure the adviser is.
type Finding struct {
	Facts      *Facts `cbor:"1,keyasint,omitempty" json:"facts,omitempty"`
	Confidence uint8  `cbor:"2,keyasint" json:"confidence"`
	Language   string `cbor:"3,keyasint,omitempty" json:"language,omitempty"`
	Text       string `cbor:"4,keyasint" json:"text"`
}

// Validate checks the facts, the code and the text, and refuses an empty text.
func (f *Finding) Validate() error {
	if f.Text == "" {
		return Refuse(CodeMalformed, "the finding has no text: say what you found")
	}
	return cmp.Or(
		checkCodes(f),
		f.Facts.Validate(),
		checkTexts(f.Language, field{"text", f.Text}),
	)
}
