package network

import "example.org/hotline/hotline"

// SampleFacts are the facts of a case whose content does not matter.
var SampleFacts = hotline.Facts{Nature: 3, Category: 5, Relation: 1, Actor: 1, State: 1}

// UnsignedText returns a free text to one party.
func UnsignedText(p hotline.Precedence, to hotline.Party, text string) Letter {
	return Letter{Kind: hotline.KindText, Precedence: p, To: []hotline.Party{to},
		Body: &hotline.Note{Text: text}}
}

// UnsignedDetection returns a statement that opens a case about something that is detected now.
func UnsignedDetection(p hotline.Precedence, text string) Letter {
	return Letter{Kind: hotline.KindDetection, Precedence: p, Detected: Now(),
		Body: &hotline.Detection{Text: text}}
}

// UnsignedAssessment returns an assessment of the detection with the verdict NOTIFIABLE. It answers
// the questions in DemoQuestions.
func UnsignedAssessment(detection *hotline.Statement, facts hotline.Facts, note string,
	notify ...hotline.Party) Letter {
	return Letter{Kind: hotline.KindAssessment, Precedence: detection.Header.Precedence,
		Case: detection.InCase(), Re: &detection.ID, Assessed: Now(),
		Verdict: hotline.Notifiable, Notify: notify, Answers: []bool{true, true, false, true},
		Body: &hotline.Assessment{Facts: facts, Note: note}}
}

// UnsignedAlert returns an alert to the parties that the assessment names.
func UnsignedAlert(detection, assessment *hotline.Statement, releaser *Officer, facts hotline.Facts,
	text string) Letter {
	h := &assessment.Header
	return Letter{Kind: hotline.KindAlert, Precedence: h.Precedence, To: h.Notify,
		Case: h.Case, Re: &assessment.ID, Detected: detection.Header.Detected, Assessed: h.Assessed,
		With: releaser, Body: &hotline.Alert{Facts: facts, Language: "en", Text: text}}
}

// UnsignedAcknowledgement returns the acknowledgement of a received statement.
func UnsignedAcknowledgement(received *hotline.Statement) Letter {
	return Letter{Kind: hotline.KindAcknowledgement, Precedence: received.Header.Precedence,
		To: []hotline.Party{received.Header.From}, Case: received.InCase(), Re: &received.ID, Body: &hotline.Note{}}
}
