package hotline

import (
	"cmp"
	"net/netip"
	"slices"
	"strings"
)

// This file defines the kinds of statement that lead from a detection to an alert.

// KindDetection fixes T0, the time of detection: an operator adopts a sensor's hit or enters an
// observation (CORE §4.1 and SPEC §4.1). It is sealed to the party itself and stays in the party's
// own ledger.
var KindDetection = registerKind(Rules{
	Kind: 1, Name: "detection", Class: ByOfficers, Act: ActAlert,
	Authors: [][]Role{{Operator}},
	Opens:   true, Sealed: true, Detected: Must,
	Body: newBody[Detection],
})

// Detection holds the operator's words, the sensor's hit, or both.
type Detection struct {
	Text string `cbor:"1,keyasint,omitempty" json:"text,omitempty"`
	Hit  *Hit   `cbor:"2,keyasint,omitempty" json:"hit,omitempty"`

	// Traffic holds observed network traffic, from suite 3 on. Read it with TrafficOf.
	Traffic *Traffic `cbor:"10,keyasint,omitempty" json:"observations,omitempty"`
}

// Validate checks the text and the hit, and refuses a detection without either.
func (d *Detection) Validate() error {
	if err := d.Traffic.Validate(); err != nil {
		return err
	}
	if d.Text == "" && d.Hit == nil && d.Traffic == nil {
		return Refuse(CodeMalformed, "the detection is empty: give a text or a hit")
	}
	if err := checkText("text", d.Text, MaxText); err != nil {
		return err
	}
	if d.Hit != nil {
		if err := d.Hit.Validate(); err != nil {
			return Refuse(CodeMalformed, "hit: %v", err)
		}
	}
	return nil
}

// ticketPrefix begins the first line of a detection that has a ticket (SPEC §12.2 rule 2).
const ticketPrefix = "Ticket: "

// maxDetectionTicket limits the ticket of a detection, in bytes.
const maxDetectionTicket = 200

// Ticket returns the event's ticket number in another system, or "". It is stored in the first line
// of the text, so that officers see it and no suite needs a new field.
func (d *Detection) Ticket() string {
	line, _, _ := strings.Cut(d.Text, "\n")
	if ticket, ok := strings.CutPrefix(line, ticketPrefix); ok {
		return ticket
	}
	return ""
}

// SetTicket puts a ticket in front of the text.
func (d *Detection) SetTicket(ticket string) error {
	if ticket == "" || strings.ContainsAny(ticket, "\n\t") {
		return Refuse(CodeMalformed, "a ticket is one line of text that is not empty, such as RT-4711")
	}
	if err := checkText("ticket", ticket, maxDetectionTicket); err != nil {
		return err
	}
	d.Text = strings.TrimSuffix(ticketPrefix+ticket+"\n"+d.Text, "\n")
	return nil
}

// KindAssessment answers the decision questions with NOTIFIABLE or BELOW-THRESHOLD (CORE §4.2). It
// stays in the party's own ledger. Its body is sealed to the parties in Notify all the same,
// because an automatic alert carries the whole assessment to them.
var KindAssessment = registerKind(Rules{
	Kind: 2, Name: "assessment", Class: ByOfficers, Act: ActAlert,
	Authors: [][]Role{{Operator}},
	Sealed:  true, Case: Must, Re: Must, Verdict: Must, Notify: May, Assessed: Must, Answers: May,
	MaxSize: MaxAssessment,
	Check:   checkAssessmentVerdict,
	Body:    newBody[Assessment],
})

// checkAssessmentVerdict requires parties to notify with NOTIFIABLE, and none with BELOW-THRESHOLD.
func checkAssessmentVerdict(h *Header) error {
	switch {
	case h.Verdict == Notifiable && len(h.Notify) == 0:
		return Refuse(CodeHeader, "a NOTIFIABLE assessment names no party to notify: add one")
	case h.Verdict == BelowThreshold && len(h.Notify) > 0:
		return Refuse(CodeHeader, "a BELOW-THRESHOLD assessment notifies no party: remove the parties")
	case h.Verdict > BelowThreshold:
		return Refuse(CodeHeader, "verdict %d", h.Verdict)
	}
	return nil
}

// Assessment holds the facts for the alert. The answers are in the header, because the ledger needs
// them and cannot read sealed bodies.
type Assessment struct {
	Facts Facts  `cbor:"1,keyasint" json:"facts"`
	Note  string `cbor:"2,keyasint,omitempty" json:"note,omitempty"`

	// Traffic holds observed network traffic, from suite 3 on. Read it with TrafficOf.
	Traffic *Traffic `cbor:"10,keyasint,omitempty" json:"observations,omitempty"`
}

// Validate checks the note and the facts.
func (a *Assessment) Validate() error {
	return cmp.Or(a.Traffic.Validate(), checkText("note", a.Note, MaxText), a.Facts.Validate())
}

// KindAlert is the obligatory first notice: coded facts and at most 200 words (CORE §4.3). An
// ACTUAL alert needs two officers. One releaser is enough for a FLASH alert if the terms allow it;
// an authority ratifies it later.
var KindAlert = registerKind(Rules{
	Kind: 3, Name: "alert", Class: ByOfficers, Act: ActAlert,
	Authors:    drafterAndReleaser,
	OneOfficer: func(h *Header) bool { return h.Status != Actual || h.Precedence == Flash },
	Delivered:  true, Sealed: true, OpensAck: true, Undeliver: true, Rejects: true,
	Case: Must, Re: May, Detected: May, Assessed: May,
	Body: newBody[Alert],
})

// Alert is the body of a statement that warns another party: the facts of an attack, and a text.
type Alert struct {
	Facts    Facts  `cbor:"1,keyasint" json:"facts"`
	Language string `cbor:"2,keyasint,omitempty" json:"language,omitempty"` // BCP 47 tag of Text
	Text     string `cbor:"3,keyasint,omitempty" json:"text,omitempty"`

	// Traffic holds observed network traffic, from suite 3 on. Read it with TrafficOf.
	Traffic *Traffic `cbor:"10,keyasint,omitempty" json:"observations,omitempty"`
}

// Validate checks the facts and the text, with the word limit of ACP 121.
func (a *Alert) Validate() error {
	if err := a.Traffic.Validate(); err != nil {
		return err
	}
	if err := checkText("text", a.Text, MaxText); err != nil {
		return err
	}
	if n := len(strings.Fields(a.Text)); n > MaxAlertWords {
		return Refuse(CodeTooLarge, "alert text of %d words, at most %d: send the rest as a supplement",
			n, MaxAlertWords)
	}
	return cmp.Or(checkLanguage(a.Language), a.Facts.Validate())
}

// KindRatification confirms an ACTUAL FLASH alert that one officer released alone (CORE §4.4). An
// authority signs it. It goes to the alert's addressees.
var KindRatification = registerKind(Rules{
	Kind: 4, Name: "ratification", Class: ByOfficers, Act: ActAlert,
	Authors:   [][]Role{{Authority}},
	Delivered: true, Sealed: true, Undeliver: true, Rejects: true,
	Case: Must, Re: Must,
	Body: newBody[Note],
})

// KindAutomaticAlert is sent when an officer has signed NOTIFIABLE and no alert was released in
// time (CORE §4.8). It carries only the officer's signed assessment. The group signs it, so it
// cannot be mistaken for an alert that an officer released.
var KindAutomaticAlert = registerKind(Rules{
	Kind: 8, Name: "automatic-alert", Class: ByGroup, Act: ActAlert,
	Delivered: true, OpensAck: true, Undeliver: true, Rejects: true,
	Case: Must, Re: Must, Cause: Must,
	Body: newBody[AutomaticAlert], CheckBody: checkAutomaticAlert,
})

// checkAutomaticAlert makes sure that an automatic alert says no more than the assessment that the
// officer signed. The ledgers of both sides know the officer's key and verify the signature.
func checkAutomaticAlert(h *Header, body Body) error {
	st, err := body.(*AutomaticAlert).Open()
	if err != nil {
		return err
	}
	a := &st.Header
	if *h.Re != st.ID || a.From != h.From || a.Convention != h.Convention || a.Status != h.Status ||
		*a.Case != *h.Case {
		return Refuse(CodeReference,
			"the embedded assessment and the header differ in id, party, convention, status or case")
	}
	for _, p := range h.To {
		if !slices.Contains(a.Notify, p) {
			return Refuse(CodeWrongAddressee, "the officer's assessment does not notify %s", p)
		}
	}
	return nil
}

// AutomaticAlert is the body of an automatic alert: the officer's whole signed assessment.
type AutomaticAlert struct {
	Assessment []byte `cbor:"1,keyasint" json:"assessment"`
}

// Open parses the embedded statement. It refuses everything but a NOTIFIABLE assessment with all
// signatures, and verifies no signature.
func (a *AutomaticAlert) Open() (*Statement, error) {
	s, err := Parse(a.Assessment)
	if err != nil {
		return nil, prefixError(err, "embedded assessment")
	}
	if s.Header.Kind != KindAssessment || s.Header.Verdict != Notifiable || !s.Complete() {
		return nil, Refuse(CodeMalformed, "the embedded statement is no signed NOTIFIABLE assessment")
	}
	return s, nil
}

// Validate checks that the embedded statement is a fully signed NOTIFIABLE assessment; see Open.
func (a *AutomaticAlert) Validate() error {
	_, err := a.Open()
	return err
}

// Facts are the coded facts of an event. The codes are signed; each reader displays them in its own
// language.
type Facts struct {
	Nature     uint8    `cbor:"1,keyasint" json:"nature"`
	Category   uint8    `cbor:"2,keyasint" json:"category"`
	Relation   uint8    `cbor:"3,keyasint" json:"relation"`
	Sectors    []uint16 `cbor:"4,keyasint,omitempty" json:"sectors,omitempty"`
	Actor      uint8    `cbor:"5,keyasint" json:"actor"`
	State      uint8    `cbor:"6,keyasint" json:"state"`
	Indicators []string `cbor:"7,keyasint,omitempty" json:"indicators,omitempty"`
	// networks where the traffic originates, in CIDR notation
	Networks []string `cbor:"8,keyasint,omitempty" json:"networks,omitempty"`
	Measures string   `cbor:"9,keyasint,omitempty" json:"measures,omitempty"`
	Help     string   `cbor:"10,keyasint,omitempty" json:"help,omitempty"`

	// The fields below belong to suite 3. FactCodes has the words of the codes; lists of codes are
	// sorted.
	Title    string `cbor:"11,keyasint,omitempty" json:"title,omitempty"`
	Incident uint8  `cbor:"12,keyasint,omitempty" json:"incident,omitempty"`
	Severity uint8  `cbor:"13,keyasint,omitempty" json:"severity,omitempty"`
	// the sender's own ticket number for the case
	Ticket string      `cbor:"14,keyasint,omitempty" json:"ticket,omitempty"`
	Typed  []Indicator `cbor:"15,keyasint,omitempty" json:"typed_indicators,omitempty"`
	Advice []uint16    `cbor:"16,keyasint,omitempty" json:"advice,omitempty"`
	// codes of the measures already taken
	Taken []uint16 `cbor:"17,keyasint,omitempty" json:"taken,omitempty"`
}

var maxSector = len(FactCodes["sector"])

// Validate refuses unknown codes, unsorted sectors, and lists and texts over their limits. It
// accepts nil, since the facts of some bodies are optional.
func (f *Facts) Validate() error {
	if f == nil {
		return nil
	}
	if len(f.Sectors) > maxSector {
		return Refuse(CodeTooLarge, "%d sectors, at most %d", len(f.Sectors), maxSector)
	}
	return cmp.Or(
		checkCodes(f),
		checkIncidentDetails(f.Title, f.Ticket, f.Typed),
		checkNetworks(f.Networks),
		checkIndicators(f.Indicators),
		checkText("measures", f.Measures, MaxText),
		checkText("help", f.Help, MaxText),
	)
}

// checkNetworks accepts at most MaxNetworks prefixes without host bits.
func checkNetworks(list []string) error {
	if len(list) > MaxNetworks {
		return Refuse(CodeTooLarge, "%d networks, at most %d", len(list), MaxNetworks)
	}
	for _, n := range list {
		if p, err := netip.ParsePrefix(n); err != nil || p.Masked().String() != n {
			return Refuse(CodeMalformed, "network %q is not a masked prefix", n)
		}
	}
	return nil
}

// checkIndicators accepts at most MaxIndicators texts of at most 512 bytes.
func checkIndicators(list []string) error {
	if len(list) > MaxIndicators {
		return Refuse(CodeTooLarge, "%d indicators, at most %d", len(list), MaxIndicators)
	}
	for _, s := range list {
		if err := checkText("indicator", s, 512); err != nil {
			return err
		}
	}
	return nil
}
