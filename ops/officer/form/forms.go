// Package form holds the table of forms, and is the edge at which an officer's text becomes values.
// Start at [Forms], and at [Parse], which turns the [Answers] of a command, a page or a program
// into an [Input].
//
//	forms.go         the table, and the fields of each form
//	answers.go       reads single answers and fills a body; requests.go reads requests and outcomes
//	input.go         reads a whole form
//	observations.go  reads pasted traffic; settle.go asks about what is uncertain in it
//	ends*.go         which end of that traffic is the attacker's
package form

import (
	"reflect"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/prose"
)

// Form describes the answers that make a statement of one kind.
type Form struct {
	Kind hotline.Kind
	// placeholder for the form's subject in usage text, such as ALERT; "" if it has none
	About string
	Short string
	Long  string
	To    Addressing
}

// Addressing is the rule for the addressees of a form.
type Addressing uint8

// The ways in which a form chooses its addressees.
const (
	Chosen Addressing = iota // the officer names the addressees
	Same                     // the addressees of the statement that the form is about
	Sender                   // the statement goes to the sender of the one it answers
	// the sender and addressees of the statement that the form is about, by default
	Everyone
	// the parties that the assessment of the case notifies, unless the officer names others
	Assessed
	OwnLog // the statement has no addressee and stays in our log
)

// Forms lists the statements that an officer composes from answers.
var Forms = []Form{
	{hotline.KindDetection, "KEY", "Sign a detection: a case is open and the duty to assess begins",
		"KEY is that of a sensor's hit, or the id of another party's inquiry: its addresses and indicators become the detection. The detection is\n" +
			"sealed to your own party and is in your own log only.", OwnLog},
	{hotline.KindAssessment, "CASE", "Judge a case: NOTIFIABLE, with the parties to tell, or BELOW-THRESHOLD",
		"Signs an assessment of the case of any statement CASE. NOTIFIABLE begins the duty to alert. The assessment holds the coded facts and is\n" +
			"sealed to the parties to notify, since the group may send it to them if no alert is released in time. Each decision question of the\n" +
			"convention needs one answer; hotline documents shows the questions. Where the answers or an always-notifiable item make a case\n" +
			"notifiable by the terms, no verdict says otherwise.", OwnLog},
	{hotline.KindAlert, "CASE", "The obligatory first notice: coded facts and at most 200 words",
		"Signs an alert for a case that was assessed NOTIFIABLE. Addressees, precedence and coded facts are those of the assessment unless\n" +
			"you give others. An ACTUAL alert needs a second officer, the releaser, who signs the draft with hotline release. A\n" +
			"releaser may send an ACTUAL FLASH alert alone, to be ratified, if the terms say so; EXERCISE and TEST need one officer.",
		Assessed},
	{hotline.KindText, "", "Free text in your own language; the other side acknowledges it", "", Chosen},
	{hotline.KindRatification, "ALERT", "Confirm, as an authority, a FLASH alert that one officer released", "", Same},
	{hotline.KindSupplement, "ALERT", "More about an alert: the second of the staged reports",
		"The coded facts are those that the addressees were told last, unless you give others.\n\n" +
			"As a victim or a third state, name any statement of the attack. --observation then sends an information. --wrong retracts\n" +
			"what lists the value, and says the rest anew; for a request, the deadline of the reply begins again.", Same},
	{hotline.KindProgress, "ALERT", "The state of a case, periodically or when asked",
		"The state is the one that the addressees were told last, unless you give another.", Same},
	{hotline.KindFinal, "ALERT", "The known facts at the end of a case",
		"The coded facts are those that the addressees were told last, unless you give others. A final report closes the case, so it never\n" +
			"assumes that the event goes on: give --state, or --ended, which means the state ended.\n" +
			"--measures replaces the measures taken, and also stands as the measures against a recurrence.", Same},
	{hotline.KindInformation, "", "A notice without obligation; opens a case, or says more in one", "", Chosen},
	{hotline.KindAdvanceNotice, "",
		"Announce an activity that looks like an attack: a scan, a takedown, an exercise, with its window", "", Chosen},
	{hotline.KindThirdPartyReport, "", "Report an observation that concerns others", "It needs --state.", Chosen},
	{hotline.KindAssistanceRequest, "", "Ask for technical, legal or financial help, or for training", "", Chosen},
	{hotline.KindAssistanceResponse, "REQUEST", "Approve or deny a request for assistance, or say that it is pending",
		"The disposition is approved, denied or pending; after pending another term begins.", Sender},
	{hotline.KindAssistanceDelivered, "REQUEST", "Report the help that was given on an approved request", "", Sender},
	{hotline.KindConsult, "", "Call for consultations, as an authority", "", Chosen},
	{hotline.KindDispute, "STATEMENT", "Object, as an authority, to a statement of another party",
		"It changes no clock. Retracting it ends it.", Sender},
	{hotline.KindSuspension, "", "Suspend, as an authority, your party's part in a case or on a line, or resume it",
		"The disposition is suspended or resumed; with a case it concerns that case alone. It stops no clock: the record goes on.",
		Chosen},
	{hotline.KindLateReason, "STATEMENT", "Say why a duty about a statement was overdue; it stays overdue",
		"It covers only the first duty without a reason, so send one for each. " +
			"hotline show of any statement of the case lists those that are left.", OwnLog},
	{hotline.KindHandover, "",
		"Pass the desk, or a case to the other seat, with another liaison or operator as releaser",
		"With a case, the open and later duties of this case wake the officers of the seat that takes the case. No deadline moves.",
		OwnLog},
	{hotline.KindInquiry, "", "Ask another party to explain or to confirm; it owes a reply",
		"KEY is that of a hit that hotline triage shows as seen from a party. The inquiry then goes to this party, with the addresses, the rules that\n" +
			"matched and a question; your answers replace these. KEY may also be the id of a third state's report. The request then goes to the\n" +
			"state that it names, with its addresses and its label, and does not name the reporter. With the id of a reply that says\n" +
			"not-our-network, it takes our addresses to the state in --to.\n\nUse it when we are attacked. If the attack comes from our networks, use hotline warn.", Chosen},
	{hotline.KindReply, "REQUEST", "Reply to an inquiry or a consult",
		"The disposition is interim or final; after interim another term begins. A final reply has an outcome for each\n" +
			"request of the inquiry. With outcomes, you need no text, and the reply is final unless a trail leads on.\n\n" +
			"To a consult, --attendance puts one of these lines before your text. A script may also write the line itself:\n" +
			"  We will take part in the consultations.\n" +
			"  We will not take part in the consultations.\n" +
			"  We propose another time for the consultations.",
		Sender},
	{hotline.KindQuestion, "", "Ask parties, as an authority, for their position",
		"The first option is the proposal, and the share is the share of all parties that it needs. No log holds an outcome: hotline question\n" +
			"show counts the positions. A question about the repeated lapses of one party takes the record of its duties from our log.",
		Chosen},
	{hotline.KindPosition, "QUESTION", "Give, as an authority, the position of your party on a question",
		"The position goes to every party that has the question, or to the asker alone if it asked more than 24.\n" +
			"Your party may give another position later; the last one before the question\n" +
			"closes counts.", Everyone},
	{hotline.KindTally, "QUESTION", "Tell all parties, as an authority, the result of your question to all",
		"Positions on a question to more than 24 parties go to your party alone. After the question has\n" +
			"closed, the tally lists the option of each party. Each party checks it against its own position.", Same},
	{hotline.KindEvidence, "STATEMENT",
		"Show facts, indicators or the hash of a file to the parties that have a statement",
		"The evidence names a file by its SHA-256, its size and its TLP label. An attached file follows, sealed to the\n" +
			"readers of the evidence: hotline file list shows the arrived part. A file under --named stays on this machine.\n" +
			"An attached text file is searched like typed text, for victims' addresses and stricter values, also in gzip, ZIP or tar.",
		Everyone},
	{hotline.KindAdmission, "STATEMENT", "Let an adviser read one case and give a finding on it",
		"The adviser gets the statements of the case that all parties of STATEMENT have read, without their observations unless\n" +
			"--withhold says otherwise. Those parties are told, and see what was passed on. Another party's statement labelled RED or\n" +
			"AMBER+STRICT is never passed on. Run the command again to pass on later statements. Nothing can be taken back.",
		Everyone},
	{hotline.KindFinding, "ADMISSION", "Give, as the authority of an adviser, your finding on a case",
		"The finding goes to every party that has the admission. It binds no one.", Everyone},
	{hotline.KindRetract, "STATEMENT",
		"Take back one of our statements, towards all of its addressees; it stays in every log",
		"A party that the assessment names and that was not told yet must still be told, if need be by the automatic alert. To end that duty,\n" +
			"assess the case below the threshold.", Same},
}

// Of returns the form for a kind of statement, or nil.
func Of(k hotline.Kind) *Form {
	if i := slices.IndexFunc(Forms, func(f Form) bool { return f.Kind == k }); i >= 0 {
		return &Forms[i]
	}
	return nil
}

// Field is one input of a form.
type Field struct {
	Name    string // the field's key in Answers
	Help    string
	Default string // shown in help; the caller need not pass it as an answer
	Many    bool   // the field takes several answers
	Commas  bool   // one text may hold several answers, separated by commas
	Switch  bool   // the answer is yes or no
	Body    bool   // the field belongs to the statement's body, not to its header
}

// Fields lists the answers of the form: those of the header, then those of the body.
func (f *Form) Fields() []Field {
	rules := f.Kind.Rules()
	var list []Field
	add := func(when bool, name, usual, help string) {
		if when {
			many := name == schema.To && f.Kind != hotline.KindText || name == schema.Notify || name == schema.Answer ||
				name == schema.Withhold
			list = append(list, Field{Name: name, Default: usual, Help: help, Many: many, Commas: many})
		}
	}
	const status, precedence = "ACTUAL, EXERCISE or TEST", "FLASH, IMMEDIATE, PRIORITY or ROUTINE"
	chosen, judges := f.To == Chosen, f.Kind == hotline.KindAssessment
	add(f.Kind == hotline.KindText, schema.To, "", "addressee")
	add(chosen && f.Kind != hotline.KindText, schema.To, "", "addressee, may be given again")
	add(f.To == Assessed, schema.To, "", "other addressees than the assessment names")
	add(f.Kind == hotline.KindEvidence, schema.To, "", "other addressees than the parties that have the statement")
	add(f.Kind == hotline.KindEvidence, schema.Named, "",
		"file that stays on this machine: the evidence names it by its hash")
	add(f.Kind == hotline.KindAdmission, schema.Withhold, "",
		"parts that the adviser does not get: observations (the default), text, both, or nothing")
	add(chosen, schema.Status, "", status+"; default: that of the case, or ACTUAL")
	add(f.To != OwnLog, schema.TLP, "AMBER",
		"RED, AMBER+STRICT, AMBER, GREEN or CLEAR; a stricter label of the case or of a value replaces the default")
	switch {
	case f.Kind == hotline.KindDetection:
		add(true, schema.Status, "ACTUAL", status)
		add(true, schema.Precedence, "IMMEDIATE", precedence)
		add(true, schema.TLP, "AMBER",
			"label of the case: RED, AMBER+STRICT or AMBER; a stricter label of the hit or inquiry replaces the default")
		add(true, schema.Detected, "",
			"time of the first sight, as 2026-01-31T12:00:00Z; default: the earliest observation, or now")
	case judges:
		add(true, schema.Precedence, "", precedence+"; default: "+f.describeDefaultPrecedence())
		add(true, schema.TLP, "AMBER",
			"RED, AMBER+STRICT or AMBER, also for an automatic alert; a stricter label of the case or of a value replaces the default")
	case f.Kind == hotline.KindHandover:
		add(true, schema.TLP, "AMBER", "RED, AMBER+STRICT or AMBER; a stricter label of a value in the text replaces the default")
	case f.Kind == hotline.KindText:
		add(true, schema.Precedence, "PRIORITY", precedence+"; a phrase that asks for action is as urgent as the attack")
	case f.To != OwnLog:
		add(true, schema.Precedence, "", precedence+"; default: "+f.describeDefaultPrecedence())
	}
	add(chosen && rules.Case == hotline.May, schema.Case, "", "id of any statement of the case it belongs to")
	add(f.Kind == hotline.KindHandover, schema.Case, "",
		"id of any statement of the case to pass to the other seat; default: none, the desk passes")
	add(f.Kind == hotline.KindHandover, schema.Seat, "", "seat that takes the case: diplomatic, technical or both")
	add(f.Kind != hotline.KindHandover && rules.Seats != hotline.Never, schema.Seat, "",
		"seat that it addresses: diplomatic, technical or both; default: the party as a whole")
	add(chosen && rules.Re == hotline.May, schema.Re, "", "id of the statement it answers")
	add(len(rules.Authors) == 2, schema.Releaser, "", "role name of the officer who signs after you; default: the only one, if one is needed")
	add(rules.Reason == hotline.Must, schema.Reason, "", "one of "+strings.Join(ReasonChoices(f.Kind), ", "))
	list = append(list, requestFields(f.Kind)...)
	if f.Kind == hotline.KindReply {
		list = append(list, Field{Name: prose.AttendanceField, Body: true,
			Help: "in the reply to a consult: " + strings.Join(AttendanceWords, ", ")},
			Field{Name: prose.OtherTimeField, Body: true, Help: "with --attendance another-time: the time that you propose"})
	}
	add(rules.Dispositions != nil, schema.Disposition, "", "one of "+strings.Join(DispositionChoices(rules), ", "))
	add(judges, schema.Answer, "", "yes or no to each decision question, in order: yes,no,yes")
	add(judges, schema.Always, "", "item of the convention's list that is always notifiable")
	add(judges, schema.Verdict, "", strings.Join(VerdictWords, " or "))
	add(judges, schema.Notify, "", "party that must be told, may be given again; or all")
	return append(appendBodyFields(rules.Body(), list), observationFormFields(f.Kind)...)
}

// appendBodyFields appends the form fields of a body: those of its facts, then its own, skipping
// duplicates.
func appendBodyFields(body hotline.Body, list []Field) []Field {
	if FactsField(body).IsValid() {
		list = appendBodyFields(new(hotline.Facts), list)
	}
	for _, v := range schema.Values(body) {
		if v.Asked() && !slices.ContainsFunc(list, func(have Field) bool { return have.Name == v.Flag }) {
			help := v.Help + strings.Join(v.Codes, ", ")
			if v.Neutral != "" && !v.Decisive {
				help += " (default " + v.Neutral + ")"
			}
			list = append(list, Field{Name: v.Flag, Help: help, Many: v.Many(), Commas: v.Many() && !v.Phrases,
				Body: true})
		}
		if v.Flag == schema.Question {
			list = append(list, Field{Name: schema.Text, Help: "another question", Body: true})
		}
	}
	return list
}

// FactsField returns the field of a body that holds its facts or points to them. It is not valid
// if the body has none.
func FactsField(body hotline.Body) reflect.Value {
	return reflect.ValueOf(body).Elem().FieldByName("Facts")
}

// describeDefaultPrecedence describes the precedence of a statement whose author chooses none.
func (f *Form) describeDefaultPrecedence() string {
	switch usual := hotline.UsualPrecedence(f.Kind, hotline.Flash); {
	case f.Kind == hotline.KindAssessment:
		return "that of the detection"
	case f.Kind == hotline.KindAlert:
		return "that of the assessment"
	case f.Kind == hotline.KindReply, f.Kind == hotline.KindAssistanceResponse:
		return "that of the request"
	case f.Kind == hotline.KindInquiry, f.Kind == hotline.KindAssistanceRequest:
		return "PRIORITY, or that of the attack if higher"
	case f.Kind == hotline.KindInformation:
		return "PRIORITY, or with news of traffic that of the attack if higher"
	case f.Kind == hotline.KindSupplement:
		return "PRIORITY, or that of the statement named if lower; with new traffic, that of the attack"
	case f.Kind == hotline.KindFinal:
		return "ROUTINE; with new traffic, that of the attack"
	case f.To == Chosen:
		return hotline.Priority.String()
	case usual == hotline.Flash:
		return "that of the statement named"
	case usual == hotline.Routine:
		return usual.String()
	default:
		return usual.String() + ", or that of the statement named if lower"
	}
}

// ReasonChoices returns the reasons that a retraction, or a late reason, can give.
func ReasonChoices(k hotline.Kind) []string {
	if k == hotline.KindRetract {
		return hotline.Strings(hotline.RetractReasons)
	}
	return hotline.Strings(hotline.LateReasons)
}

// DispositionChoices returns the words of a kind's dispositions.
func DispositionChoices(r *hotline.Rules) (words []string) {
	for _, d := range r.Dispositions {
		words = append(words, strings.ToLower(d.String()))
	}
	return words
}

// For returns the form that fulfils a duty, or nil.
func For(d hotline.Duty) *Form { return Of(d.FulfilledBy()) }

// Choice is one possible answer of a question.
type Choice struct {
	Answer string
	Text   codebook.Key // label to display; if "", display Answer itself
	Words  string       // another party's text, shown after the answer, or ""
}

// Everybody is the answer to the questions "to" and "notify" that names every other party.
const Everybody = "all"

// IsAnswer reports whether a kind answers a request, which takes only one last answer.
func IsAnswer(k hotline.Kind) bool {
	return k == hotline.KindReply || k == hotline.KindAssistanceResponse
}

// IsFollowUp reports whether a kind is one of the reports that follow an alert.
func IsFollowUp(k hotline.Kind) bool { return casefile.IsReport(k) && !casefile.IsAlert(k) }

// followUpFields returns the form fields that take values out of a report, or add to a request.
func followUpFields(k hotline.Kind) (list []Field) {
	if k == hotline.KindSupplement {
		list = append(list, Field{Name: schema.Wrong, Many: true,
			Help: "address or indicator that was wrong, may be given again: retracts each report that lists it, " +
				"and sends the rest again"},
			Field{Name: schema.Traffic, Help: "as a victim that adds something, what we see now: " + strings.Join(TrafficWords, " or ")})
	}
	if k == hotline.KindSupplement || k == hotline.KindFinal {
		list = append(list, Field{Name: schema.Remove, Many: true,
			Help: "address or indicator that is no longer listed, may be given again; readers keep it, marked so"})
	}
	return list
}

// HasTrafficField reports whether the body of a kind can hold observations.
func HasTrafficField(k hotline.Kind) bool {
	_, ok := reflect.TypeOf(k.Rules().Body()).Elem().FieldByName("Traffic")
	return ok
}

// observationFormFields returns the form fields about observations for a kind of statement.
func observationFormFields(k hotline.Kind) []Field {
	if !HasTrafficField(k) {
		return nil
	}
	list := []Field{{Name: schema.Observation, Many: true, Body: true,
		Help: "traffic, as '2026-01-31 03:31:07 TCP 198.51.100.77:51877 -> 203.0.113.60:443', an address, log lines or a table; " +
			"may be given again; default: the addressee's rows of the hit or case; none: no rows"}}
	for i, help := range []string{
		"address that is the attacker's end although it was called, as a control server: turns its rows",
		"address that is the attacked end: keeps or turns its rows, and ends the doubt about them",
		"address of a sinkhole, a resolver or a proxy: its rows keep only the caller, as a victim",
	} {
		list = append(list, Field{Name: EndFields[i], Help: help, Many: true, Commas: true})
	}
	if k != hotline.KindDetection {
		list = append(list, Field{Name: schema.Target, Many: true, Commas: true,
			Help: "address or network of targets that is the addressee's, whatever the lists of networks say"})
	}
	if k == hotline.KindInformation {
		list = append(list, Field{Name: schema.StillSeen, Many: true, Commas: true,
			Help: "if the traffic continues: address that the other party has taken back and that we still see, or none"})
	}
	return append(list, followUpFields(k)...)
}

// FieldsRequiredIfNotifiable lists the form fields describing the incident that a NOTIFIABLE
// verdict requires.
var FieldsRequiredIfNotifiable = slices.Clip(flagsWhere(func(f *schema.Field) bool { return f.Decisive }))

// IsFieldRequired reports whether a form field is required for a kind of statement.
func IsFieldRequired(k hotline.Kind, fieldName string) bool {
	switch fieldName {
	case schema.Reason, schema.Disposition, schema.Verdict:
		return true
	case schema.Text:
		if k == hotline.KindText {
			return true
		}
	case schema.State:
		if k == hotline.KindFinal || k == hotline.KindThirdPartyReport {
			return true
		}
	}
	return slices.ContainsFunc(schema.Values(k.Rules().Body()),
		func(v schema.Value) bool { return v.Flag == fieldName && v.Required })
}

// CanReferTo reports whether a form can be about a statement.
func CanReferTo(f *Form, statement *desk.InboxItem, sentByUs bool) bool {
	switch f.Kind {
	case hotline.KindAssessment:
		return sentByUs && statement.Kind == hotline.KindDetection
	case hotline.KindAlert:
		return sentByUs && statement.Verdict == hotline.Notifiable
	case hotline.KindSupplement, hotline.KindProgress, hotline.KindFinal:
		return sentByUs && casefile.IsAlert(statement.Kind)
	case hotline.KindReply:
		return !sentByUs && (statement.Kind == hotline.KindInquiry || statement.Kind == hotline.KindConsult)
	case hotline.KindAssistanceResponse, hotline.KindAssistanceDelivered:
		return !sentByUs && statement.Kind == hotline.KindAssistanceRequest
	case hotline.KindPosition:
		return statement.Kind == hotline.KindQuestion
	case hotline.KindTally:
		// A question to all is recognized by a part with the maximum number of addressees.
		return sentByUs && statement.Kind == hotline.KindQuestion && len(statement.To) == hotline.MaxAddressees
	case hotline.KindFinding:
		return statement.Kind == hotline.KindAdmission
	case hotline.KindEvidence, hotline.KindAdmission:
		return statement.Case != nil && statement.Kind.Rules().Delivered && statement.Kind.Rules().OpensAck ||
			statement.Kind == hotline.KindAdmission
	case hotline.KindDispute:
		return !sentByUs && statement.Case != nil && statement.Kind.Rules().OpensAck
	case hotline.KindRetract:
		return sentByUs && MayBeRetracted(statement) &&
			(statement.Kind.Rules().Class == hotline.ByOfficers || casefile.IsAlert(statement.Kind))
	}
	return false
}

// MayBeRetracted reports whether a retraction can refer to a statement.
func MayBeRetracted(it *desk.InboxItem) bool {
	return it.Case != nil && casefile.Retractable(it.Kind)
}

// WarningKinds lists the statements of a warning in their order.
var WarningKinds = []hotline.Kind{hotline.KindDetection, hotline.KindAssessment, hotline.KindAlert}

// CheckOwnSubject refuses a subject that is not ours to ratify or to retract.
func CheckOwnSubject(f *Form, st *hotline.Statement, it *desk.InboxItem, sentByUs bool) error {
	switch h := &st.Header; {
	case f.Kind == hotline.KindRatification && (h.Kind != hotline.KindAlert || !sentByUs):
		return fault.Say(hotline.CodeReference, "hotline inbox --kind alert lists the alerts",
			"not-own-alert", "id", st.ID.Short(), "kind", h.Kind, "party", h.From)
	case f.Kind == hotline.KindRetract && st.InCase() != nil && !CanReferTo(f, it, sentByUs):
		return fault.Say(hotline.CodeReference, "hotline send text says it in your words", "not-retractable",
			"id", st.ID.Short(), "kind", h.Kind, "party", h.From)
	}
	return nil
}
