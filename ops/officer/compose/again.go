package compose

import "example.org/hotline/hotline"

// Again returns the message of a statement that was signed before, with its times of detection and
// assessment. If it is sealed anew, it names the statement supersedes, unless that is nil. The
// caller sets its second author.
func Again(h *hotline.Header, body hotline.Body, supersedes *hotline.ID) *Message {
	return &Message{Kind: h.Kind, Status: h.Status, Precedence: h.Precedence, TLP: h.TLP, To: h.To, Notify: h.Notify,
		Case: h.Case, Re: h.Re, Detected: h.Detected, Assessed: h.Assessed, Verdict: h.Verdict, Answers: h.Answers,
		Always: h.Always, Reason: h.Reason, Disposition: h.Disposition, Seats: h.Seats, Cause: h.Cause, Body: body,
		Requests: h.Requests, Outcomes: h.Outcomes, Confirms: h.Confirms, Duty: h.Duty, digest: h.Digest,
		supersedes: supersedes}
}
