package hotline

import "cmp"

// The kinds that ask another party for something, and their answers.

// KindInquiry asks another party to explain or to confirm (CORE §4.24). It opens that party's duty
// to reply.
var KindInquiry = registerKind(Rules{
	Kind: 24, Name: "inquiry", Class: ByOfficers, Act: ActAsk,
	Authors: drafterAndReleaser, OneOfficer: isExerciseOrTest,
	Opens: true, Delivered: true, Sealed: true, OpensAck: true, Undeliver: true, Rejects: true,
	Case: May, Re: May, Requests: May,
	Body: newBody[Inquiry],
})

// KindReply answers an inquiry or a consult: INTERIM or FINAL (CORE §4.25).
var KindReply = registerKind(Rules{
	Kind: 25, Name: "reply", Class: ByOfficers, Act: ActAsk,
	Authors: [][]Role{{Operator, Releaser, Authority}, {Releaser, Authority}}, OneOfficer: isExerciseOrTest,
	Delivered: true, Sealed: true, OpensAck: true, Undeliver: true, Rejects: true,
	Case: Must, Re: Must, Dispositions: []Disposition{Interim, Conclusive}, Outcomes: May,
	Body: newBody[Words], CheckBody: checkReplyDetails,
	extended: newBody[Reply],
})

// maxQuestions limits the questions of an inquiry, and those of a convention.
const maxQuestions = 16

// Inquiry holds the questions and the indicators and networks that they are about.
type Inquiry struct {
	Questions  []string `cbor:"1,keyasint" json:"questions"`
	Language   string   `cbor:"2,keyasint,omitempty" json:"language,omitempty"`
	Indicators []string `cbor:"3,keyasint,omitempty" json:"indicators,omitempty"`
	// networks in CIDR notation
	Networks []string `cbor:"4,keyasint,omitempty" json:"networks,omitempty"`

	// PassOn allows the asked party to pass the targets' addresses on to a further party. Suite 3
	// adds it and the fields below, of which the last five mean the same as in Facts.
	PassOn bool `cbor:"5,keyasint,omitempty" json:"pass_on,omitempty"`

	// observed network traffic, from suite 3 on; see TrafficOf
	Traffic *Traffic `cbor:"10,keyasint,omitempty" json:"observations,omitempty"`

	Title    string `cbor:"11,keyasint,omitempty" json:"title,omitempty"`
	Incident uint8  `cbor:"12,keyasint,omitempty" json:"incident,omitempty"`
	Severity uint8  `cbor:"13,keyasint,omitempty" json:"severity,omitempty"`
	// the sender's own ticket number for the case
	Ticket string      `cbor:"14,keyasint,omitempty" json:"ticket,omitempty"`
	Typed  []Indicator `cbor:"15,keyasint,omitempty" json:"typed_indicators,omitempty"`
}

// Validate checks all fields, and refuses an inquiry without a question.
func (i *Inquiry) Validate() error {
	if err := cmp.Or(checkCodes(i), checkIncidentDetails(i.Title, i.Ticket, i.Typed)); err != nil {
		return err
	}
	if err := i.Traffic.Validate(); err != nil {
		return err
	}
	if len(i.Questions) < 1 || len(i.Questions) > maxQuestions {
		return Refuse(CodeMalformed, "%d questions, 1 to %d are allowed", len(i.Questions), maxQuestions)
	}
	for _, q := range i.Questions {
		if q == "" {
			return Refuse(CodeMalformed, "a question is empty")
		}
		if err := checkText("question", q, 2000); err != nil {
			return err
		}
	}
	return cmp.Or(
		checkIndicators(i.Indicators),
		checkNetworks(i.Networks),
		checkLanguage(i.Language),
	)
}

// KindConsult calls for a meeting (CORE §4.30). It opens the other side's duty to reply.
var KindConsult = registerKind(Rules{
	Kind: 30, Name: "consult", Class: ByOfficers, Act: ActAsk,
	Authors: [][]Role{{Authority}},
	Opens:   true, Delivered: true, Sealed: true, OpensAck: true, Undeliver: true, Rejects: true,
	Case: May, Re: May,
	Body: newBody[Consult],
})

// Consult is the body of a call for a meeting: its subject, how to meet, and a proposed time.
type Consult struct {
	Language string `cbor:"1,keyasint,omitempty" json:"language,omitempty"`
	Subject  string `cbor:"2,keyasint" json:"subject"`
	// how to consult, such as a voice line or a meeting place
	Means    string `cbor:"3,keyasint,omitempty" json:"means,omitempty"`
	Proposed Time   `cbor:"4,keyasint,omitempty" json:"proposed,omitempty"`
}

// Validate checks the time and the texts, and refuses an empty subject.
func (c *Consult) Validate() error {
	if c.Subject == "" || c.Proposed < 0 {
		return Refuse(CodeMalformed, "a consult needs a subject, and a proposed time must be positive")
	}
	return checkTexts(c.Language, field{"subject", c.Subject}, field{"means", c.Means})
}

// KindAssistanceRequest asks for help (CORE §4.27). It opens the other side's duty to respond.
var KindAssistanceRequest = registerKind(Rules{
	Kind: 27, Name: "assistance-request", Class: ByOfficers, Act: ActAsk,
	Authors: [][]Role{{Operator, Authority}},
	Opens:   true, Delivered: true, Sealed: true, OpensAck: true, Undeliver: true, Rejects: true,
	Case: May, Re: May,
	Body: newBody[AssistanceRequest],
})

// KindAssistanceResponse answers an assistance request: APPROVED, DENIED or PENDING, with the
// reason as text (CORE §4.28).
var KindAssistanceResponse = registerKind(Rules{
	Kind: 28, Name: "assistance-response", Class: ByOfficers, Act: ActAsk,
	Authors:   [][]Role{{Operator, Authority}},
	Delivered: true, Sealed: true, OpensAck: true, Undeliver: true, Rejects: true,
	Case: Must, Re: Must, Dispositions: []Disposition{Approved, Denied, Pending},
	Body: newBody[Words],
})

// KindAssistanceDelivered describes the help given on an approved request (SPEC §4.29).
var KindAssistanceDelivered = registerKind(Rules{
	Kind: 29, Name: "assistance-delivered", Class: ByOfficers, Act: ActAsk,
	Authors:   [][]Role{{Operator, Authority}},
	Delivered: true, Sealed: true, OpensAck: true, Undeliver: true, Rejects: true,
	Case: Must, Re: Must,
	Body: newBody[Words],
})

// AssistanceRequest is the body of a request for help: the kinds of help wanted, and a text.
type AssistanceRequest struct {
	// codes from FactCodes["assistance"], sorted, without duplicates
	Forms    []uint16 `cbor:"1,keyasint" json:"forms"`
	Language string   `cbor:"2,keyasint,omitempty" json:"language,omitempty"`
	Text     string   `cbor:"3,keyasint" json:"text"`
	// Wanted is the time after which help would come too late.
	Wanted Time `cbor:"4,keyasint,omitempty" json:"wanted,omitempty"`
}

// Validate checks the forms, the time and the text, and refuses an empty text.
func (a *AssistanceRequest) Validate() error {
	if err := checkCodes(a); err != nil {
		return err
	}
	if a.Text == "" || a.Wanted < 0 {
		return Refuse(CodeMalformed, "an assistance request needs a text, and its time must be positive")
	}
	return checkTexts(a.Language, field{"text", a.Text})
}
