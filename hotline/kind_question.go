package hotline

import (
	"cmp"
	"slices"
)

// The kinds for joint decisions: a question, the parties' positions on it, and evidence. No
// statement holds the outcome; CountPositions computes it from the positions.

// KindQuestion asks parties for a position (SPEC §4.36). An authority signs it.
var KindQuestion = registerKind(Rules{
	Kind: 36, Name: "question", Class: ByOfficers, Suite: Suite2, Act: ActAsk,
	Authors: [][]Role{{Authority}},
	Opens:   true, Delivered: true, Sealed: true, OpensAck: true, Undeliver: true, Rejects: true,
	Case: May, Digest: May,
	Check: checkAskerOpenedCase, CheckBody: checkQuestionDigest,
	Body: newBody[Question],
})

// KindPosition is the position of a party on a question (SPEC §4.37). An authority signs it.
var KindPosition = registerKind(Rules{
	Kind: 37, Name: "position", Class: ByOfficers, Suite: Suite2, Act: ActAsk,
	Authors:   [][]Role{{Authority}},
	Delivered: true, Sealed: true, OpensAck: true, Undeliver: true, Rejects: true,
	Case: Must, Re: Must,
	Body: newBody[Position],
})

// KindEvidence shows facts, indicators or the hash of a file to the parties of a case (CORE §4.38).
var KindEvidence = registerKind(Rules{
	Kind: 38, Name: "evidence", Class: ByOfficers, Suite: Suite2, Act: ActInform,
	Authors: drafterAndReleaser, OneOfficer: isExerciseOrTest,
	Delivered: true, Sealed: true, OpensAck: true, Undeliver: true, Rejects: true,
	Case: Must, Re: May,
	Body: newBody[Evidence],
})

// RepeatedLapses is the matter code of a question that cites a Record of missed duties.
const RepeatedLapses = 2

// Question is the body of a question put to a vote. The first option is the proposal, and Share is
// the fraction of the parties that must vote for it.
type Question struct {
	Matter    uint8    `cbor:"1,keyasint" json:"matter"`
	Language  string   `cbor:"2,keyasint,omitempty" json:"language,omitempty"`
	Text      string   `cbor:"3,keyasint" json:"text"`
	Options   []string `cbor:"4,keyasint" json:"options"`
	Closes    Time     `cbor:"5,keyasint" json:"closes"`
	Share     Share    `cbor:"6,keyasint" json:"share"`
	Concerned []Party  `cbor:"7,keyasint,omitempty" json:"concerned,omitempty"`
	Record    *Record  `cbor:"8,keyasint,omitempty" json:"record,omitempty"`
	// Salt is set only in a question to all parties. It is random, so that the text cannot be
	// guessed from the digest in the header.
	Salt *ID `cbor:"9,keyasint,omitempty" json:"-"`
}

// Validate checks a question put to a vote: its text, the options, the majority needed, the parties
// concerned and any cited list of their missed duties.
func (q *Question) Validate() error {
	if q.Text == "" || q.Closes < 1 {
		return Refuse(CodeMalformed, "a question needs a text and a closing time")
	}
	if err := checkCodes(q); err != nil {
		return err
	}
	if q.Salt != nil && q.Salt.IsZero() {
		return Refuse(CodeMalformed, "the salt is zero")
	}
	if len(q.Options) < 2 || len(q.Options) > MaxOptions {
		return Refuse(CodeMalformed, "%d options, 2 to %d are allowed", len(q.Options), MaxOptions)
	}
	for i, o := range q.Options {
		if o == "" || slices.Contains(q.Options[:i], o) {
			return Refuse(CodeMalformed, "option %d is empty or repeated", i+1)
		}
		if err := checkText("option", o, MaxName); err != nil {
			return err
		}
	}
	if s := q.Share; s.Num == 0 || s.Num > s.Den || s.Den > MaxParties {
		return Refuse(CodeMalformed, "share %d/%d is not above 0 and at most 1", s.Num, s.Den)
	}
	if err := malformedError(checkParties("concerned", q.Concerned, MaxAddressees)); err != nil {
		return err
	}
	if q.Record != nil {
		if q.Matter != RepeatedLapses || len(q.Concerned) != 1 {
			return Refuse(CodeMalformed, "only a question about repeated lapses of one party has a record")
		}
		if err := q.Record.validateDutyHistory(); err != nil {
			return err
		}
	}
	return checkTexts(q.Language, field{"text", q.Text})
}

// Record is the evidence in a question about repeated lapses. It lists the duties of the party
// concerned that were due in a period, according to the asking party's log.
type Record struct {
	From   Time       `cbor:"1,keyasint" json:"from"`
	Until  Time       `cbor:"2,keyasint" json:"until"`
	Duties []Recorded `cbor:"3,keyasint" json:"duties"`
	// Requests counts the requests made to the party in the period, by outcome. Suite 3 adds it.
	Requests []RequestCountRow `cbor:"4,keyasint,omitempty" json:"requests,omitempty"`
}

// Recorded is one duty in a Record, with its deadline and the time when it was done.
type Recorded struct {
	_       struct{} `cbor:",toarray"`
	Duty    Duty     `json:"duty"`
	Subject ID       `json:"subject"` // the statement that opened the duty
	Due     Time     `json:"due"`
	// when the duty was done; 0 if still open when the question was asked
	Done   Time `json:"done"`
	Reason Code `json:"reason"` // why the duty was late; empty if unknown
}

// LateBy returns how late the duty was done, in milliseconds. It returns 0 for a duty done in time,
// and for one not done.
func (r *Recorded) LateBy() int64 { return max(0, int64(r.Done-r.Due)) }

func (r *Record) validateDutyHistory() error {
	if r.From < 1 || r.Until <= r.From || r.Until > LastTime {
		return Refuse(CodeMalformed, "the period of the record ends before it begins")
	}
	if err := checkRequestCountRows(r.Requests); err != nil {
		return err
	}
	if len(r.Duties) > MaxRecorded {
		return Refuse(CodeMalformed, "%d duties in a record, at most %d: choose a shorter period",
			len(r.Duties), MaxRecorded)
	}
	for i := range r.Duties {
		d := &r.Duties[i]
		if !d.Duty.Recorded() || d.Due < r.From || d.Due >= r.Until || d.Done < 0 {
			return Refuse(CodeMalformed,
				"duty %d of the record is not owed to another party, or due outside the period", i+1)
		}
		if d.Reason != "" && !slices.Contains(LateReasons, d.Reason) {
			return Refuse(CodeMalformed, "duty %d of the record has the unknown reason %q", i+1, d.Reason)
		}
	}
	return nil
}

// Position is a party's vote on a question: the option that it chooses, and its reasons.
type Position struct {
	Choice     uint8  `cbor:"1,keyasint" json:"choice"` // number of the option, from 1
	Confidence uint8  `cbor:"2,keyasint" json:"confidence"`
	Language   string `cbor:"3,keyasint,omitempty" json:"language,omitempty"`
	Text       string `cbor:"4,keyasint,omitempty" json:"text,omitempty"`
}

// Validate checks the codes and the text.
func (p *Position) Validate() error {
	if p.Choice < 1 || p.Choice > MaxOptions {
		return Refuse(CodeMalformed, "option %d, 1 to %d are possible", p.Choice, MaxOptions)
	}
	return cmp.Or(
		checkCodes(p),
		checkTexts(p.Language, field{"text", p.Text}),
	)
}

// Evidence holds facts or describes a file, with a code that says how the party obtained them.
type Evidence struct {
	Facts    *Facts `cbor:"1,keyasint,omitempty" json:"facts,omitempty"`
	Obtained uint8  `cbor:"2,keyasint" json:"obtained"`
	Language string `cbor:"3,keyasint,omitempty" json:"language,omitempty"`
	Text     string `cbor:"4,keyasint" json:"text"`
	File     *File  `cbor:"5,keyasint,omitempty" json:"file,omitempty"`
}

// Validate checks the facts, the code, the file and the text, and refuses an empty text.
func (e *Evidence) Validate() error {
	if e.Text == "" {
		return Refuse(CodeMalformed, "the evidence has no text: say what it shows")
	}
	return cmp.Or(
		checkCodes(e),
		e.Facts.Validate(),
		e.File.validate(),
		checkTexts(e.Language, field{"text", e.Text}),
	)
}

// File describes an attachment. If Sealed is set, the file is transferred after the statement;
// otherwise it stays with its author.
type File struct {
	Name   string      `cbor:"1,keyasint" json:"name"`
	Hash   ID          `cbor:"2,keyasint" json:"hash"` // SHA-256 of the file
	Size   uint64      `cbor:"3,keyasint" json:"size"`
	TLP    TLP         `cbor:"4,keyasint" json:"tlp"`
	Sealed *SealedFile `cbor:"5,keyasint,omitempty" json:"sealed,omitempty"`
}

// SealedFile identifies an encrypted attachment and holds the key that decrypts it (CORE §9.9).
type SealedFile struct {
	Hash ID     `cbor:"1,keyasint" json:"hash"` // SHA-256 of the sealed bytes
	Size uint64 `cbor:"2,keyasint" json:"size"`
	Key  string `cbor:"3,keyasint" json:"key"`
}

func (f *File) validate() error {
	if f == nil { // evidence need not have a file
		return nil
	}
	if f.Name == "" || f.Hash.IsZero() || f.Size < 1 || f.Size > MaxFile || f.TLP < TLPRed || f.TLP > TLPClear {
		return Refuse(CodeMalformed, "a file needs a name, a hash, a size of 1 to %d bytes and a TLP label", MaxFile)
	}
	if s := f.Sealed; s != nil {
		if s.Hash.IsZero() || s.Size <= f.Size || s.Size > MaxSealedFile || s.Key == "" {
			return Refuse(CodeMalformed,
				"a sealed file needs a hash, a key, and a size above that of the file and at most %d bytes",
				MaxSealedFile)
		}
		if err := checkText("key", s.Key, MaxName); err != nil {
			return err
		}
	}
	return checkText("name", f.Name, MaxName)
}
