package officer

import (
	"context"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/officer/agenda"
	"example.org/hotline/ops/officer/agent"
	"example.org/hotline/ops/officer/cases"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/courier"
	"example.org/hotline/ops/officer/draft"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/group"
	"example.org/hotline/ops/officer/guide"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/needs"
	"example.org/hotline/ops/officer/picture"
	"example.org/hotline/ops/officer/profile"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/officer/review"
	"example.org/hotline/ops/officer/sign"
	"example.org/hotline/ops/officer/unlock"
	"example.org/hotline/ops/officer/view"
)

// These types are documented where they are defined.
type (
	CaseEntry     = cases.CaseEntry
	CaseFile      = cases.CaseFile
	CaseFilter    = cases.CaseFilter
	CaseList      = cases.CaseList
	Subject       = cases.Subject
	Check         = review.Check
	Message       = compose.Message
	SavedFile     = courier.SavedFile
	Effect        = fault.Effect
	Failure       = fault.Failure
	Addressing    = form.Addressing
	Answers       = form.Answers
	Choice        = form.Choice
	Field         = form.Field
	Form          = form.Form
	Filter        = group.Filter
	Guide         = guide.Guide
	Question      = guide.Question
	UnassignedRow = guide.UnassignedRow
	Victim        = guide.Victim
	Victims       = guide.Victims
	WarningStep   = guide.WarningStep
	Needs         = needs.Needs
	Settings      = profile.Settings
	BadDraft      = query.BadDraft
	NetworkList   = query.NetworkList
	NewNote       = sign.NewNote
	Unsigned      = sign.Unsigned
)

// These constants are documented where they are defined.
const (
	CodeFile         = fault.CodeFile
	CodeKey          = fault.CodeKey
	CodeLocked       = fault.CodeLocked
	CodeRepeated     = fault.CodeRepeated
	CodeStopped      = fault.CodeStopped
	CodeUsage        = fault.CodeUsage
	Invalid          = fault.Invalid
	Refused          = fault.Refused
	Unknown          = fault.Unknown
	Unreachable      = fault.Unreachable
	Assessed         = form.Assessed
	Chosen           = form.Chosen
	Everybody        = form.Everybody
	Everyone         = form.Everyone
	OwnLog           = form.OwnLog
	Same             = form.Same
	Sender           = form.Sender
	ConversationPage = needs.ConversationPage
	SettingsFile     = profile.SettingsFile
)

// These tables are documented where they are defined.
var (
	Forms         = form.Forms
	WarningTopics = guide.WarningTopics
)

// NeedsOfAgenda calls [agenda.Needs].
func NeedsOfAgenda(status *desk.StatusView) (n Needs) { return agenda.Needs(status) }

// NeedsOfFirstWords calls [agenda.NeedsOfFirstWords].
func NeedsOfFirstWords(items []desk.InboxItem) (n Needs) { return agenda.NeedsOfFirstWords(items) }

// CheckShareableWithISP calls [cases.CheckShareableWithISP].
func CheckShareableWithISP(r *indicators.Report) error { return cases.CheckShareableWithISP(r) }

// IndicatorReportOf calls [history.ReportOf].
func IndicatorReportOf(st *hotline.Statement, body hotline.Body) *indicators.Report {
	return history.ReportOf(st, body)
}

// SafeName calls [courier.SafeName].
func SafeName(st *hotline.Statement, f *hotline.File) string { return courier.SafeName(st, f) }

// CorrectionParts calls [draft.CorrectionParts].
func CorrectionParts(d *view.Draft) []*view.Draft { return draft.CorrectionParts(d) }

// Explain calls [fault.Explain].
func Explain(err error) *Failure { return fault.Explain(err) }

// ExplainFile calls [fault.ExplainFile].
func ExplainFile(err error) *Failure { return fault.ExplainFile(err) }

// Refuse calls [fault.Refuse].
func Refuse(code hotline.Code, hint, format string, args ...any) error {
	return fault.Refuse(code, hint, format, args...)
}

// Say calls [fault.Say].
func Say(code hotline.Code, hint, textKey string, args ...any) error {
	return fault.Say(code, hint, textKey, args...)
}

// SayWrong calls [fault.SayWrong].
func SayWrong(formField, textKey string, args ...any) error {
	return fault.SayWrong(formField, textKey, args...)
}

// Wrong calls [fault.Wrong].
func Wrong(field, format string, args ...any) error { return fault.Wrong(field, format, args...) }

// FormFor calls [form.For].
func FormFor(d hotline.Duty) *Form { return form.For(d) }

// FormOf calls [form.Of].
func FormOf(k hotline.Kind) *Form { return form.Of(k) }

// ParsePartsToWithhold calls [form.ParsePartsToWithhold].
func ParsePartsToWithhold(partNames []string) (parts []hotline.BodyPart, err error) {
	return form.ParsePartsToWithhold(partNames)
}

// ParsePrecedence calls [form.ParsePrecedence].
func ParsePrecedence(word string) (hotline.Precedence, error) { return form.ParsePrecedence(word) }

// FieldsAfterDetection calls [guide.FieldsAfterDetection].
func FieldsAfterDetection() []string { return guide.FieldsAfterDetection() }

// WarningFields calls [guide.WarningFields].
func WarningFields() (list []Field) { return guide.WarningFields() }

// WarningFormSection calls [guide.WarningFormSection].
func WarningFormSection(fieldName string) (heading codebook.Key) {
	return guide.WarningFormSection(fieldName)
}

// CheckID calls [needs.CheckID].
func CheckID(text string) error { return needs.CheckID(text) }

// NeedsToSign calls [needs.ToSign].
func NeedsToSign(h *hotline.Header, body hotline.Body) Needs { return needs.ToSign(h, body) }

// PlainID calls [needs.PlainID].
func PlainID(typedID string) string { return needs.PlainID(typedID) }

// WeekOf calls [picture.WeekOf].
func WeekOf(day string, now hotline.Time) (hotline.Time, error) { return picture.WeekOf(day, now) }

// CheckCurrent calls [query.CheckCurrent].
func CheckCurrent(ctx context.Context) error { return query.CheckCurrent(ctx) }

// DoubtIfStale calls [query.DoubtIfStale].
func DoubtIfStale(ctx context.Context, err error) error { return query.DoubtIfStale(ctx, err) }

// TakesSides calls [query.TakesSides].
func TakesSides(k hotline.Kind) bool { return query.TakesSides(k) }

// HoldKey calls [unlock.HoldKey].
func HoldKey(ctx context.Context, home string, passphrase []byte, ready func()) error {
	return unlock.HoldKey(ctx, home, passphrase, ready)
}

// Lock calls [agent.StopSigning].
func Lock(home string) (bool, error) { return agent.StopSigning(home) }
