package hotline

// KindExplanation is a late reason that goes to the party to which the duty was owed, so that this
// party can show it in a record of lapses (SPEC §4.43). It wakes no one.
var KindExplanation = registerKind(Rules{
	Kind: 43, Name: "explanation", Class: ByOfficers, Suite: Suite3,
	Authors:   [][]Role{{Operator}},
	Delivered: true, Sealed: true, Undeliver: true, Rejects: true,
	Case: May, Re: Must, Cause: Must, Reason: Must, Duty: Must,
	Check: func(h *Header) error {
		if len(h.To) != 1 {
			return Refuse(CodeHeader, "an explanation goes to one party: the one to which the duty was owed")
		}
		return checkReasonCode(h, LateReasons)
	},
	Body: newBody[Words],
})
