// Package fault gives every error of the officer's side a code for programs and a hint for people,
// in the officer's language. Start at [Explain], which turns any error into a [Failure]. [Refuse],
// [Say] and [Wrong] make errors.
package fault

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"strings"
	"unicode"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/token"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer/prose"
)

// Effect says whether a failed request may have changed anything.
type Effect uint8

// These values say whether a failed request may have taken effect, and if not, why.
const (
	Refused     Effect = iota // the request was understood, and refused
	Invalid                   // the request cannot be understood: an answer must change
	Unreachable               // no node was reached, so nothing was done
	Unknown                   // something may have been done: ask again with the same id
)

// Failure is an error with a code for programs and a hint (Next) for people.
type Failure struct {
	Effect Effect `json:"-"`
	Field  string `json:"-"` // name of the answer that must change; "" means none
	Code   string `json:"code"`
	Text   string `json:"text"`
	Next   string `json:"next,omitempty"`
	// Despite holds the codes of all doubts that have stopped an act. Code is the first.
	Despite []string `json:"despite,omitempty"`
	// Case is the id of the case that a stopped warning has opened all the same.
	Case string `json:"case,omitempty"`

	name string // key in the codebook's group "failure"; if "", the text of Code is used
	args []any
	// plain is set if Text uses protocol terms. The console then shows the codebook's simpler text,
	// even in English.
	plain bool
	cause error // the group's refusal or the token's fault that this failure explains, or nil
}

// Unwrap returns the refusal or fault that the failure explains, if it keeps one.
func (f *Failure) Unwrap() error { return f.cause }

func (f *Failure) Error() string {
	line := f.Code + ": " + f.Text
	if f.Next != "" {
		line += "; " + f.Next
	}
	return line
}

// Write prints the failure as one line of printable text, or as one JSON object.
func (f *Failure) Write(w io.Writer, asJSON bool) {
	if asJSON {
		line, err := json.Marshal(map[string]*Failure{"error": {Code: f.Code, Text: hotline.Printable(f.Text),
			Next: hotline.Printable(f.Next), Despite: f.Despite, Case: f.Case}})
		if err == nil {
			fmt.Fprintf(w, "%s\n", line)
			return
		}
	}
	io.WriteString(w, hotline.ErrorLine("hotline", f.Error()))
}

// Refuse returns a failure for a well-formed request that is not allowed. hint says what to do. The
// text is English only; see Say.
func Refuse(code hotline.Code, hint, format string, args ...any) error {
	return &Failure{Code: string(code), Text: fmt.Sprintf(format, args...), Next: hint}
}

// Say is like Refuse, but its text is "failure." + textKey in the codebook, so it can be
// translated. args alternate between placeholder names and values. A value that is a codebook.Key,
// a list of keys or a kind is translated too. A [hotline.Time] is laid out by the screen.
func Say(code hotline.Code, hint, textKey string, args ...any) error {
	f := &Failure{Code: string(code), Next: hint, name: textKey, args: args}
	f.Text = f.inEnglish()
	return f
}

// SayWrong is like Wrong, but takes its text from the codebook as Say does.
func SayWrong(formField, textKey string, args ...any) error {
	f := &Failure{Effect: Invalid, Field: formField, Code: CodeUsage, name: textKey, args: args}
	f.Text = f.inEnglish()
	return f
}

// Stop returns the failure of an act that has doubts with these codes. text tells of them all. A
// person meets it only for a doubt that has come since the review, and then sees the new review.
func Stop(codes []string, text, hint string) error {
	return &Failure{Code: codes[0], Text: text, Next: hint, Despite: codes, name: "new-doubt"}
}

// InOpenCase returns the failure of a warning that was stopped after its detection.
func InOpenCase(stop error, in hotline.CaseID) error {
	f, id := *Explain(stop), in.ID.Short()
	f.Effect, f.Case = Refused, in.ID.String()
	f.Text = "case " + id + " is open, but the warning has stopped: " + f.Text
	return &f
}

// WithHint returns err as a failure whose hint is next.
func WithHint(err error, hint string) error {
	f := *Explain(err)
	f.Next = hint
	return &f
}

// ReasonAndID returns the key of a failure's text, and the value of its placeholder "id" or "".
func ReasonAndID(err error) (textKey, id string) {
	f := Explain(err)
	for n := 0; n+1 < len(f.args); n += 2 {
		if f.args[n] == "id" {
			id = fmt.Sprint(f.args[n+1])
		}
	}
	return f.name, id
}

// SetInvalidField records which form field made a body invalid, and selects the codebook text that
// explains the cause to an officer.
func SetInvalidField(f *Failure, field string, rejectedInput []string) {
	f.Field, f.name, f.plain = field, "unfit", true
	text := strings.Join(rejectedInput, "")
	hidden := strings.IndexFunc(text, func(r rune) bool {
		return r != '\n' && r != '\t' && unicode.IsControl(r) || r > '\u2029' && unicode.Is(unicode.Bidi_Control, r)
	})
	switch {
	case field == schema.Language:
		f.name = "no-language"
	case f.Code == string(hotline.CodeTooLarge):
		f.name = "too-long"
	case hidden >= 0:
		before := []rune(text[:hidden])
		f.name, f.args = "hidden-character", []any{"text", prose.OneLine(string(before[max(0, len(before)-20):]))}
	case field == schema.Option:
		f.name = "few-options"
	}
}

// SetMissingField records that a body is invalid for want of a form field.
func SetMissingField(f *Failure, field string) { f.Field, f.name, f.plain = field, "needed", true }

// WithCause returns err as a failure that explains a refusal of the group.
func WithCause(err, refusal error) error {
	f := *Explain(err)
	f.cause = refusal
	return &f
}

// maxQuoted limits the width of a value quoted in a failure.
const maxQuoted = 200

// localize renders the failure's codebook text in the language of b.
func (f *Failure) localize(b *codebook.Book, clock func(hotline.Time) string) string {
	texts := make([]string, len(f.args))
	for i, arg := range f.args {
		switch arg := arg.(type) {
		case codebook.Key:
			texts[i] = b.Text(arg)
		case []codebook.Key:
			var list []string
			for _, k := range arg {
				list = append(list, b.Text(k))
			}
			texts[i] = b.List(list)
		case hotline.Kind:
			texts[i] = b.Kind(arg)
		case hotline.Time:
			texts[i] = clock(arg)
		default:
			texts[i] = prose.Cut(fmt.Sprint(arg), maxQuoted)
		}
	}
	return b.Text(codebook.Key("failure."+f.name), texts...)
}

func (f *Failure) inEnglish() string { return f.localize(codebook.Open(codebook.English), prose.Clock) }

// In returns the failure and its hint in the language of b, for the console. A failure without its
// own translation gets the generic text of its code, and detail holds the English original. In
// English, text is the original, unless only a technician needs it.
func (f *Failure) In(b *codebook.Book) (text, next, detail string) {
	return f.InWithClock(b, prose.Clock)
}

// InWithClock is In for a screen that has its own way of writing a time.
func (f *Failure) InWithClock(b *codebook.Book, clock func(hotline.Time) string) (text, next, detail string) {
	switch {
	case f.name != "":
		if text = f.localize(b, clock); f.Despite == nil && f.Text != f.inEnglish() {
			detail = f.Text
		}
	case f.Field != "" && f.Code == string(hotline.CodeMalformed):
		text, detail = b.First("failure.usage"), f.Text
	default:
		text, detail = b.First(codebook.Key("refusal."+f.Code), codebook.Key("failure."+f.Code),
			"failure.other"), f.Text
	}
	technical := f.plain || f.Effect >= Unreachable || f.Code == string(CodePassphrase)
	if detail != "" && b.Language() == codebook.English && !technical {
		text, detail = detail, ""
	}
	if !strings.HasPrefix(b.Text(codebook.Key("failure."+f.name)), "{") {
		// Do not capitalize a text that begins with a placeholder, such as an id or an address.
		text = codebook.Sentence(text)
	}
	return text, b.First(codebook.Key("next."+f.name), codebook.Key("next."+f.Code), "next.other"), detail
}

// Wrong returns a failure for invalid input. field names the answer at fault, or is "" for the
// whole request.
func Wrong(field, format string, args ...any) error {
	return &Failure{Effect: Invalid, Field: field, Code: CodeUsage, Text: fmt.Sprintf(format, args...)}
}

// Codes of failures on the officer's own machine. The other codes are those of CORE §10.
const (
	CodeUsage                    = "usage"
	CodeFile        hotline.Code = "file"
	CodeKey         hotline.Code = "key"
	CodeStopped     hotline.Code = "stopped"
	CodeRepeated    hotline.Code = "repeated"   // a likely duplicate; asking again sends it anyway
	CodeLocked      hotline.Code = "locked"     // the sitting is over, so the agent signs no statement
	CodeIncomplete  hotline.Code = "incomplete" // only a part was done, and that part stands
	CodeExists      hotline.Code = "exists"
	CodePassphrase  hotline.Code = "passphrase"
	CodeUnreachable hotline.Code = "unreachable"
	codeAnswer      hotline.Code = "bad-answer"
)

// fileHints maps the code of a refused file to a hint. Other codes need none.
var fileHints = map[hotline.Code]string{
	hotline.CodeMalformed:     "get the file again from its author",
	hotline.CodeTooLarge:      "send less",
	hotline.CodeBadSignature:  "get the file again from its signers, and compare the fingerprints of the root keys",
	hotline.CodeMissingAuthor: "have everyone sign, then try again",
	hotline.CodeExtraAuthor:   "draft it anew with the right signers",
	hotline.CodeSameOfficer:   "name each signer once",
	hotline.CodeConvention:    "use the documents of one convention only",
	hotline.CodeObserver:      "leave the observer out",
	hotline.CodeNoPart:        "leave this member out",
	hotline.CodeWrongSender:   "draft it anew with the right signers",
	hotline.CodeDocument:      "correct the document as the text says",
	hotline.CodeOldNumber:     "draft it anew with the next number; in an old copy of the party's folder, first run hotline directory update FOLDER",
	hotline.CodeNeed:          "put the documents before it beside it, then try again",
	hotline.CodeHeader:        "correct the field that the text names",
}

// SecondOfficer is the hint for a statement that lacks its releaser.
const SecondOfficer = "name a second officer with --releaser: hotline documents lists the officers"

// GroupHints maps the code of a refusal by our group to a hint.
var GroupHints = map[hotline.Code]string{
	hotline.CodeDenied:         "ask an officer who has the right; a new directory can give it to you: see hotline directory --help",
	hotline.CodeNotLeader:      "try again in a few seconds; hotline status shows the group",
	hotline.CodeBusy:           "try again in a minute",
	hotline.CodeBehind:         "tell a technician at once: the node's log is older than the party's newest signature",
	hotline.CodeStale:          "this machine's time or the group's is wrong: hotline ready says which",
	hotline.CodeNotFound:       "hotline inbox lists the statements",
	hotline.CodeReference:      "hotline inbox lists the ids: give more digits if several begin so",
	hotline.CodeNotOwed:        "hotline status lists the open duties",
	hotline.CodeMissingAuthor:  SecondOfficer,
	hotline.CodeRole:           "ask an officer with that role to sign: hotline documents lists the roles",
	hotline.CodeExpired:        "publish a new directory that lists your key: see hotline directory --help",
	hotline.CodeRevoked:        "name the key that took its place in profile.toml: see hotline help profile",
	hotline.CodeUnknownKey:     "publish a directory that lists the key: see hotline directory --help",
	hotline.CodeCase:           "hotline inbox lists the statements of cases; hotline inquire --onward ID passes a request on",
	hotline.CodeWrongAddressee: "hotline documents lists the parties: correct the addressees",
	hotline.CodeInternal:       "tell a technician: the node's log says more",
	hotline.CodeLadder:         "correct the ladder: see hotline ladder --help",
	hotline.CodeDuplicate:      "nothing more is to be done: hotline inbox lists the statement",
	hotline.CodeStatus:         "a case keeps its status: for a new one, leave out --case and --re, or run hotline warn",
	hotline.CodeNeed:           "publish the missing document: hotline documents import FILE",
}

// Explain returns the failure for an error of a session: of the connection, of our group, or of a
// local file.
func Explain(err error) *Failure {
	var f *Failure
	if errors.As(err, &f) {
		return f
	}
	var r *hotline.Refusal
	switch refused := errors.As(err, &r); {
	case refused && r.Code == hotline.CodeUnknown:
		return &Failure{Effect: Unknown, Code: string(r.Code), Text: prose.OneLine(r.Text),
			Next: "look whether it was done; for a statement run hotline retry: it asks again with the same id"}
	case errors.Is(err, desk.ErrKeyRefused):
		return KeyRefused("the group does not accept this key: it was suspended, removed or replaced, has ended, " +
			"or its directory is not imported yet; or the node's clock is wrong")
	case errors.Is(err, context.Canceled): // A request that was stopped reached no node either.
		return &Failure{Code: string(CodeStopped), Text: "stopped",
			Next: "hotline inbox shows the statements that were entered"}
	case errors.Is(err, desk.ErrNoAnswer):
		return &Failure{Effect: Unreachable, Code: string(CodeUnreachable), Text: prose.OneLine(err.Error()),
			name: "no-answer",
			Next: "nothing was changed: try again in a minute; hotline card has the numbers to call meanwhile"}
	case errors.Is(err, desk.ErrUnreachable) && token.Caused(err):
		return &Failure{Effect: Unreachable, Code: string(CodeUnreachable), Text: prose.OneLine(err.Error()),
			name: tokenTextKey(err), cause: err,
			Next: "nothing was done; hotline card has the numbers to call meanwhile"}
	case errors.Is(err, desk.ErrUnreachable):
		return &Failure{Effect: Unreachable, Code: string(CodeUnreachable), Text: prose.OneLine(err.Error()),
			Next: "nothing was done: check the network, then try again; hotline card has the numbers to call meanwhile"}
	case errors.Is(err, desk.ErrAnswer):
		return &Failure{Effect: Unreachable, Code: string(codeAnswer), Text: prose.OneLine(err.Error()),
			Next: "tell a technician"}
	case refused && GroupHints[r.Code] != "":
		return &Failure{Code: string(r.Code), Text: prose.OneLine(strings.Replace(err.Error(), r.Error(), r.Text, 1)),
			Next: GroupHints[r.Code]}
	}
	return ExplainFile(err)
}

// ExplainFile returns the failure for an error of a local file: a key, a document, the settings.
func ExplainFile(err error) *Failure {
	var f *Failure
	if errors.As(err, &f) {
		return f
	}
	f = &Failure{Text: err.Error()}
	add := func(code hotline.Code, next string) { f.Code, f.Next = string(code), next }
	var r *hotline.Refusal
	switch {
	case errors.As(err, &r):
		add(r.Code, fileHints[r.Code])
		f.Text = strings.Replace(f.Text, r.Error(), r.Text, 1)
	case token.Caused(err):
		add(CodeKey, "") // A token's error text already ends with a hint.
		f.name = tokenTextKey(err)
	case errors.Is(err, keys.ErrDecrypt):
		add(CodePassphrase, "try again with the passphrase of this key")
	case errors.Is(err, keys.ErrPassphraseSource):
		add(CodePassphrase, "see --passphrase")
	case errors.Is(err, fs.ErrExist):
		add(CodeExists, "nothing is ever overwritten: choose another place, or move the old file away")
	case errors.Is(err, keys.ErrPurpose), errors.Is(err, keys.ErrFile), errors.Is(err, keys.ErrKey),
		errors.Is(err, keys.ErrCost):
		add(CodeKey, "name the right key file")
	case errors.Is(err, fs.ErrNotExist):
		add(CodeFile, "check the name")
	case errors.Is(err, fs.ErrPermission):
		add(CodeFile, "check the permissions of the file")
	default:
		add(CodeFile, "correct the cause that the text names, then try again")
	}
	// Some error texts already end with the hint; do not print it twice.
	f.Text = strings.TrimSuffix(f.Text, "; "+f.Next)
	return f
}

// tokenTextKey returns the key of the codebook's text for the fault of a token, or "".
func tokenTextKey(err error) string {
	switch {
	case errors.Is(err, token.ErrPIN):
		return "token-pin"
	case errors.Is(err, token.ErrGone):
		return "token-gone"
	case errors.Is(err, token.ErrTouch):
		return "token-touch"
	}
	return ""
}

// IsNotFound reports whether err has the code not-found.
func IsNotFound(err error) bool {
	return err != nil && Explain(err).Code == string(hotline.CodeNotFound)
}

// IsSingleStatementError reports whether an error is the fault of one statement, so that a list
// continues without it. Other errors concern the group or the line.
func IsSingleStatementError(err error) bool {
	var own *Failure // a local check failed
	var r *hotline.Refusal
	return errors.As(err, &own) || desk.Decided(err) || errors.Is(err, desk.ErrAnswer) ||
		errors.As(err, new(aboveCeiling)) || errors.As(err, &r) && r.Code == hotline.CodeInternal
}

// aboveCeiling is the refusal to show a reader one statement, because of its label.
type aboveCeiling struct{ error }

func (e aboveCeiling) Unwrap() error { return e.error }

// OfShow classifies the error of a request for one statement. If the group accepts our key but
// denies access to that statement, the error is marked as concerning only that statement. This
// happens, for example, when a retraction has a stricter TLP label than the reader may see: the
// reader can list it, but not open it (SPEC §12.2).
func OfShow(err error) error {
	if hotline.CodeOf(err) == hotline.CodeDenied && !errors.Is(err, desk.ErrKeyRefused) {
		return aboveCeiling{err}
	}
	return err
}

// BadAnswer returns the error for a reply that breaks the desk protocol.
func BadAnswer(format string, args ...any) error {
	return fmt.Errorf("%w: %w", desk.ErrAnswer, fmt.Errorf(format, args...))
}

// KeyRefused returns the failure of a key that the group does not accept.
func KeyRefused(text string) *Failure {
	return &Failure{Code: string(hotline.CodeDenied), Text: text,
		Next: "tell a technician: hotlined ready on a node shows ended and suspended keys, and " +
			"hotline officer renew or add, with the root key, restores access"}
}

// InvalidChoice refuses an answer that is none of the choices. A console shows the choices
// next to the question.
func InvalidChoice(name, answer string, choices []string) error {
	text := fmt.Sprintf("%q is not one of ", answer)
	if answer == "" {
		text = "an answer is needed: give one of "
	}
	return &Failure{Effect: Invalid, Field: name, Code: CodeUsage, Text: text + strings.Join(choices, ", "), name: "choose"}
}

// InvalidBody is the failure of a body that this officer has written.
func InvalidBody(err error) *Failure {
	f := *ExplainFile(err)
	if f.Code == string(hotline.CodeMalformed) {
		f.Next = "correct your answers and try again"
	}
	return &f
}

// Skipped returns the warning that a list omits a statement, or nil if cause is
// nil.
func Skipped(k hotline.Kind, id hotline.ID, from hotline.Party, cause error) error {
	if cause == nil {
		return nil
	}
	return fmt.Errorf("%s %s of %s is left out: %w", k, id.Short(), from, cause)
}

// NotAdoptable refuses to open a case from a statement.
func NotAdoptable(st *hotline.Statement) error {
	return Say(hotline.CodeReference, "hotline triage lists the hits", "not-adoptable", "kind",
		st.Header.Kind, "id", st.ID.Short())
}
