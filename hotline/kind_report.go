package hotline

import (
	"cmp"
	"slices"
)

// This file defines the reports that follow an alert, and the reports that a party sends
// voluntarily.

// isExerciseOrTest lets one officer release an exercise or a test of a kind that otherwise needs
// two.
func isExerciseOrTest(h *Header) bool { return h.Status != Actual }

// KindSupplement is the second of the staged reports: course, impact and outlook of the event (CORE
// §4.18).
var KindSupplement = registerKind(Rules{
	Kind: 18, Name: "supplement", Class: ByOfficers, Act: ActAlert,
	Authors: drafterAndReleaser, OneOfficer: isExerciseOrTest,
	Delivered: true, Sealed: true, OpensAck: true, Undeliver: true, Rejects: true,
	Case: Must, Re: May, Detected: May, Assessed: May,
	Body: newBody[Supplement],
})

// Supplement is the body of a supplement. Its fields follow Article 5 of the Convention on Early
// Notification.
type Supplement struct {
	Facts    Facts  `cbor:"1,keyasint" json:"facts"`
	Language string `cbor:"2,keyasint,omitempty" json:"language,omitempty"`
	Text     string `cbor:"3,keyasint,omitempty" json:"text,omitempty"`
	// when the event began, not when it was detected
	Began  Time   `cbor:"4,keyasint,omitempty" json:"began,omitempty"`
	Impact string `cbor:"5,keyasint,omitempty" json:"impact,omitempty"`
	// assumed cause and foreseeable development
	Outlook string `cbor:"6,keyasint,omitempty" json:"outlook,omitempty"`

	// Traffic holds observed network traffic, from suite 3 on. Read it with TrafficOf.
	Traffic *Traffic `cbor:"10,keyasint,omitempty" json:"observations,omitempty"`
}

// Validate checks the facts, the time and the texts.
func (s *Supplement) Validate() error {
	if err := s.Traffic.Validate(); err != nil {
		return err
	}
	if s.Began < 0 {
		return Refuse(CodeMalformed, "began must be positive")
	}
	return cmp.Or(
		checkTexts(s.Language, field{"text", s.Text}, field{"impact", s.Impact}, field{"outlook", s.Outlook}),
		s.Facts.Validate(),
	)
}

// KindProgress reports the state of a case: periodically while a FLASH case is open, or on request
// (CORE §4.19).
var KindProgress = registerKind(Rules{
	Kind: 19, Name: "progress", Class: ByOfficers, Act: ActAlert,
	Authors: drafterAndReleaser, OneOfficer: isExerciseOrTest,
	Delivered: true, Sealed: true, OpensAck: true, Undeliver: true, Rejects: true,
	Case: Must, Re: May,
	Body: newBody[Progress],
})

// Progress is the body of a progress report: the state of the event and the news since the last
// report.
type Progress struct {
	State    uint8  `cbor:"1,keyasint" json:"state"` // state of the incident, coded as in Facts
	Language string `cbor:"2,keyasint,omitempty" json:"language,omitempty"`
	Text     string `cbor:"3,keyasint" json:"text"`
	Measures string `cbor:"4,keyasint,omitempty" json:"measures,omitempty"`

	// Traffic holds observed network traffic, from suite 3 on. Read it with TrafficOf.
	Traffic *Traffic `cbor:"10,keyasint,omitempty" json:"observations,omitempty"`
}

// Validate checks a progress report's traffic rows, incident status code and texts. Text must not
// be empty.
func (p *Progress) Validate() error {
	if err := p.Traffic.Validate(); err != nil {
		return err
	}
	if err := checkCodes(p); err != nil {
		return err
	}
	if p.Text == "" {
		return Refuse(CodeMalformed, "the progress report has no text: say what is new")
	}
	return checkTexts(p.Language, field{"text", p.Text}, field{"measures", p.Measures})
}

// KindFinal ends the staged reports of a case (CORE §4.20).
var KindFinal = registerKind(Rules{
	Kind: 20, Name: "final", Class: ByOfficers, Act: ActAlert,
	Authors: drafterAndReleaser, OneOfficer: isExerciseOrTest,
	Delivered: true, Sealed: true, OpensAck: true, Undeliver: true, Rejects: true,
	Case: Must, Re: May, Detected: May, Assessed: May,
	Body: newBody[Final],
})

// Final is the body of a final report: the facts, the cause and the measures taken.
type Final struct {
	Facts    Facts  `cbor:"1,keyasint" json:"facts"`
	Language string `cbor:"2,keyasint,omitempty" json:"language,omitempty"`
	Text     string `cbor:"3,keyasint" json:"text"`
	Ended    Time   `cbor:"4,keyasint,omitempty" json:"ended,omitempty"`
	Cause    string `cbor:"5,keyasint,omitempty" json:"cause,omitempty"`
	// measures taken to prevent a recurrence
	Measures string `cbor:"6,keyasint,omitempty" json:"measures,omitempty"`

	// Traffic holds observed network traffic, from suite 3 on. Read it with TrafficOf.
	Traffic *Traffic `cbor:"10,keyasint,omitempty" json:"observations,omitempty"`
}

// Validate checks the facts, the time and the texts, and refuses an empty text.
func (f *Final) Validate() error {
	if err := f.Traffic.Validate(); err != nil {
		return err
	}
	if f.Ended < 0 {
		return Refuse(CodeMalformed, "ended must be positive")
	}
	if f.Text == "" {
		return Refuse(CodeMalformed, "the final report has no text: say what is known at the end")
	}
	return cmp.Or(
		checkTexts(f.Language, field{"text", f.Text}, field{"cause", f.Cause}, field{"measures", f.Measures}),
		f.Facts.Validate(),
	)
}

// KindRetract withdraws an earlier statement, which nevertheless stays in every log (CORE §4.21).
// Only the original sender can retract, and must address all the original addressees. They
// acknowledge the retraction.
var KindRetract = registerKind(Rules{
	Kind: 21, Name: "retract", Class: ByOfficers,
	Authors: drafterAndReleaser, OneOfficer: isExerciseOrTest,
	Delivered: true, Sealed: true, OpensAck: true, Undeliver: true, Rejects: true,
	Case: Must, Re: Must, Reason: Must,
	Check: func(h *Header) error { return checkReasonCode(h, RetractReasons) },
	Body:  newBody[Words],
})

// RetractReasons lists the reasons of a retraction (CORE §10.3).
var RetractReasons = []Code{"unfounded", "mistaken", "not-concerned", "twice", "other"}

func checkReasonCode(h *Header, allowed []Code) error {
	if !slices.Contains(allowed, h.Reason) {
		return Refuse(CodeHeader, "reason %q of a %s; known are %v", h.Reason, h.Kind, allowed)
	}
	return nil
}

// KindDispute objects to a statement of another party (SPEC §4.33). An authority signs it. It
// changes no clock; its retraction ends it.
var KindDispute = registerKind(Rules{
	Kind: 33, Name: "dispute", Class: ByOfficers, Act: ActAsk,
	Authors:   [][]Role{{Authority}},
	Delivered: true, Sealed: true, OpensAck: true, Undeliver: true, Rejects: true,
	Case: Must, Re: Must,
	Body: newBody[Words],
})

// KindInformation reports something without an obligation to report (SPEC §4.22).
var KindInformation = registerKind(Rules{
	Kind: 22, Name: "information", Class: ByOfficers, Act: ActInform,
	Authors: [][]Role{{Operator}},
	Opens:   true, Delivered: true, Sealed: true, OpensAck: true, Undeliver: true, Rejects: true,
	Case: May, Re: May, Detected: May, Confirms: May,
	Check: checkTrafficEndConfirmation,
	Body:  newBody[Information],
})

// Information holds a text, and coded facts if there are any.
type Information struct {
	Facts    *Facts `cbor:"1,keyasint,omitempty" json:"facts,omitempty"`
	Language string `cbor:"2,keyasint,omitempty" json:"language,omitempty"`
	Text     string `cbor:"3,keyasint" json:"text"`

	// Traffic holds observed network traffic, from suite 3 on. Read it with TrafficOf.
	Traffic *Traffic `cbor:"10,keyasint,omitempty" json:"observations,omitempty"`
}

// Validate checks the text and the facts, and refuses an empty text.
func (i *Information) Validate() error {
	if err := i.Traffic.Validate(); err != nil {
		return err
	}
	if i.Text == "" {
		return Refuse(CodeMalformed, "the information has no text")
	}
	return cmp.Or(checkTexts(i.Language, field{"text", i.Text}), i.Facts.Validate())
}

// KindAdvanceNotice announces an activity that could be mistaken for an attack: a scan, a takedown,
// an exercise (SPEC §4.23).
var KindAdvanceNotice = registerKind(Rules{
	Kind: 23, Name: "advance-notice", Class: ByOfficers, Act: ActAlert,
	Authors: [][]Role{{Operator}},
	Opens:   true, Delivered: true, Sealed: true, OpensAck: true, Undeliver: true, Rejects: true,
	Body: newBody[AdvanceNotice],
})

// Activities lists the activities of an advance notice, by number from 1.
var Activities = FactCodes["activity"]

// AdvanceNotice holds the activity, its time window and the networks that it comes from.
type AdvanceNotice struct {
	// the announced activity: its position in Activities, from 1
	Activity uint8 `cbor:"1,keyasint" json:"activity"`
	From     Time  `cbor:"2,keyasint" json:"from"`
	// end of the activity; must be after From
	Until Time `cbor:"3,keyasint" json:"until"`
	// networks in CIDR notation
	Networks []string `cbor:"4,keyasint,omitempty" json:"networks,omitempty"`
	Language string   `cbor:"5,keyasint,omitempty" json:"language,omitempty"`
	Text     string   `cbor:"6,keyasint,omitempty" json:"text,omitempty"`
}

// Validate checks the activity, the window, the networks and the text.
func (a *AdvanceNotice) Validate() error {
	if err := checkCodes(a); err != nil {
		return err
	}
	if a.From <= 0 || a.Until <= a.From {
		return Refuse(CodeMalformed, "the window must end after it begins")
	}
	return cmp.Or(checkNetworks(a.Networks), checkTexts(a.Language, field{"text", a.Text}))
}

// KindThirdPartyReport reports an observation that concerns others: from the territory of one
// against another (SPEC §4.26).
var KindThirdPartyReport = registerKind(Rules{
	Kind: 26, Name: "third-party-report", Class: ByOfficers, Act: ActInform,
	Authors: [][]Role{{Operator}},
	Opens:   true, Delivered: true, Sealed: true, OpensAck: true, Undeliver: true, Rejects: true,
	Case: May, Re: May, Detected: May,
	Body: newBody[ThirdPartyReport],
})

// ThirdPartyReport is the body of a report on an attack that involves other states: its facts, and
// which states.
type ThirdPartyReport struct {
	// In Facts, Relation is the attack's relation to the territory of the states in Concerned.
	Facts Facts `cbor:"1,keyasint" json:"facts"`
	// Concerned lists the states concerned, sorted and without duplicates. They need not be parties
	// to the convention.
	Concerned []Party `cbor:"2,keyasint" json:"concerned"`
	Language  string  `cbor:"3,keyasint,omitempty" json:"language,omitempty"`
	Text      string  `cbor:"4,keyasint,omitempty" json:"text,omitempty"`

	// Traffic holds observed network traffic, from suite 3 on. Read it with TrafficOf.
	Traffic *Traffic `cbor:"10,keyasint,omitempty" json:"observations,omitempty"`
}

// Validate checks the facts, the states and the text, and refuses a report that concerns no state.
func (r *ThirdPartyReport) Validate() error {
	if err := r.Traffic.Validate(); err != nil {
		return err
	}
	if len(r.Concerned) == 0 {
		return Refuse(CodeMalformed, "the third-party report names no state that it concerns: add one")
	}
	return cmp.Or(
		malformedError(checkParties("concerned", r.Concerned, MaxAddressees)),
		checkTexts(r.Language, field{"text", r.Text}),
		r.Facts.Validate(),
	)
}
