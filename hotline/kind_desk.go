package hotline

import (
	"cmp"
	"strings"
	"unicode/utf8"
)

// This file defines the kinds with which an officer acknowledges, explains a delay or hands over
// work, and the bodies that hold only text.

// KindText is free text in the officer's own language (CORE §4.5).
var KindText = registerKind(Rules{
	Kind: 5, Name: "text", Class: ByOfficers, Act: ActAsk,
	Authors:   [][]Role{{Operator, Releaser, Liaison, Authority, Technician}},
	Delivered: true, Sealed: true, OpensAck: true, Undeliver: true, Rejects: true,
	Case: May, Re: May,
	Body: newBody[Note],
})

// KindAcknowledgement is a liaison officer's personal signature over the id of one statement (CORE
// §4.6). It proves that this person has the statement, and never means agreement or admission.
var KindAcknowledgement = registerKind(Rules{
	Kind: 6, Name: "acknowledgement", Class: ByOfficers,
	Authors:   [][]Role{{Liaison}},
	Delivered: true, Sealed: true, Undeliver: true, Rejects: true,
	Case: May, Re: Must, Seats: May,
	Body: newBody[Note],
})

// KindHandover passes the desk from its first author to the second: two liaisons or two operators
// (SPEC §4.31). With a case, it passes that case to the seat of the second author. It stays in the
// party's own ledger.
var KindHandover = registerKind(Rules{
	Kind: 31, Name: "handover", Class: ByOfficers,
	Authors: [][]Role{{Operator, Liaison}, {Operator, Liaison}}, SameRole: true,
	Sealed: true, ActualOnly: true, Case: May, Seats: May,
	Check: func(h *Header) error {
		if (h.Case == nil) != (h.Seats == 0) {
			return Refuse(CodeHeader, "a handover names both a case and the seat that takes the case, or neither")
		}
		return nil
	},
	Body: newBody[Note],
})

// KindLateReason explains an overdue duty (SPEC §4.32). An operator signs it; it stays in the
// party's own ledger. Cause refers to the entry that recorded the missed deadline, which no
// statement can undo.
var KindLateReason = registerKind(Rules{
	Kind: 32, Name: "late-reason", Class: ByOfficers,
	Authors: [][]Role{{Operator}},
	Sealed:  true, Case: May, Re: Must, Cause: Must, Reason: Must,
	Check: func(h *Header) error { return checkReasonCode(h, LateReasons) },
	Body:  newBody[Words],
})

// LateReasons lists the reasons for a duty done late or not at all (CORE §10.3).
var LateReasons = []Code{"facts-unclear", "staff", "technical", "legal", "overload", "oversight", "other"}

// KindSuspension suspends or resumes a party's participation in a case or its dealings with one
// party (SPEC §4.34). An authority signs it. Deadlines keep running, so it cannot be used to keep
// lapses off the record.
var KindSuspension = registerKind(Rules{
	Kind: 34, Name: "suspension", Class: ByOfficers,
	Authors:   [][]Role{{Authority}},
	Delivered: true, Sealed: true, OpensAck: true, Undeliver: true, Rejects: true,
	Case: May, Dispositions: []Disposition{Suspended, Resumed},
	Body: newBody[Words],
})

// Note is a body of free text, which may be empty.
type Note struct {
	Language string `cbor:"1,keyasint,omitempty" json:"language,omitempty"`
	Text     string `cbor:"2,keyasint,omitempty" json:"text,omitempty"`
}

// Validate checks the text.
func (n *Note) Validate() error {
	return cmp.Or(checkLanguage(n.Language), checkText("text", n.Text, MaxText))
}

// Words is a body of free text, which must not be empty.
type Words struct {
	Language string `cbor:"1,keyasint,omitempty" json:"language,omitempty"` // BCP 47 tag of Text
	Text     string `cbor:"2,keyasint" json:"text"`
}

// Validate checks the text and refuses an empty one.
func (w *Words) Validate() error {
	if w.Text == "" {
		return Refuse(CodeMalformed, "the text is empty")
	}
	return checkTexts(w.Language, field{"text", w.Text})
}

// field is one text of a body, with the name of its field.
type field struct{ name, text string }

// checkTexts checks a language tag and texts of at most MaxText.
func checkTexts(language string, fields ...field) error {
	for _, f := range fields {
		if err := checkText(f.name, f.text, MaxText); err != nil {
			return err
		}
	}
	return checkLanguage(language)
}

// checkLanguage accepts nothing, or the form of a BCP 47 tag: subtags of 1 to 8 letters and digits,
// 35 bytes in all. It does not check that the language exists.
func checkLanguage(tag string) error {
	if tag == "" {
		return nil
	}
	if len(tag) > 35 {
		return Refuse(CodeTooLarge, "language tag of %d bytes, at most 35", len(tag))
	}
	for part := range strings.SplitSeq(tag, "-") {
		if len(part) < 1 || len(part) > 8 || strings.ContainsFunc(part, func(r rune) bool {
			return (r < 'a' || r > 'z') && (r < 'A' || r > 'Z') && (r < '0' || r > '9')
		}) {
			return Refuse(CodeMalformed, "language %q does not have the form of a BCP 47 tag", tag)
		}
	}
	return nil
}

// checkText refuses text over max bytes, invalid UTF-8, and control characters that could rewrite a
// terminal: everything below U+0020 but tab and newline, DEL, C1, and the bidirectional controls.
func checkText(field, s string, max int) error {
	if len(s) > max {
		return Refuse(CodeTooLarge, "%s of %d bytes, at most %d", field, len(s), max)
	}
	if !utf8.ValidString(s) {
		return Refuse(CodeMalformed, "%s is not utf-8", field)
	}
	for _, r := range s {
		if (r < 0x20 && r != '\n' && r != '\t') || (r >= 0x7f && r < 0xa0) || (r >= 0x202a && r <= 0x202e) ||
			(r >= 0x2066 && r <= 0x2069) {
			return Refuse(CodeMalformed, "%s holds the control character U+%04X", field, r)
		}
	}
	return nil
}
