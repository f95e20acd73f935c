package hotline

import (
	"errors"
	"fmt"
	"strings"
)

// Code is the reason of a refusal, on the wire and in entries. A published code keeps its meaning
// forever (CORE §10).
type Code string

// The refusal codes. In each comment, the text after the colon says what the refused side should
// do.
const (
	// the input is not strict, canonical CBOR: fix the encoder
	CodeMalformed Code = "malformed"
	CodeTooLarge  Code = "too-large" // over a limit of CORE §11: send less
	// the statement's kind is unknown: update the program of one of the two parties
	CodeUnknownKind Code = "unknown-kind"
	// unknown protocol version: update one of the two sides
	CodeVersion Code = "version"
	// a signature does not verify: never resend the same bytes
	CodeBadSignature Code = "bad-signature"
	// a required signature is missing: let the officer sign
	CodeMissingAuthor Code = "missing-author"
	// more signatures than authors, or more authors than the kind allows
	CodeExtraAuthor Code = "extra-author"
	// one officer signed twice, but two officers are needed
	CodeSameOfficer Code = "same-officer"
	// no directory of the sender lists the author's key: publish one
	CodeUnknownKey Code = "unknown-key"
	CodeRole       Code = "role"    // the officer lacks the role that the kind needs
	CodeExpired    Code = "expired" // the officer's key is outside its validity
	// the officer's key was revoked before the statement was logged
	CodeRevoked        Code = "revoked"
	CodeWrongAddressee Code = "wrong-addressee" // the statement is addressed to other parties
	// the sender or an addressee is an observer, which neither sends nor receives statements
	CodeObserver Code = "observer"
	// the member type of the sender or an addressee may not exchange this kind of statement
	CodeNoPart Code = "no-part"
	// the statement's sender is not the party at the other end of the connection
	CodeWrongSender Code = "wrong-sender"
	CodeConvention  Code = "convention" // the statement names another convention
	CodeStatus      Code = "status"     // ACTUAL, EXERCISE and TEST do not mix
	// a header field is missing, superfluous or out of range for its kind
	CodeHeader Code = "header"
	CodeCase   Code = "case" // unknown case, or a party outside it
	// the statement referred to in Header.Re is unknown or of the wrong kind
	CodeReference Code = "reference"
	// an assessment's answers do not fit the questions or the verdict
	CodeAnswers Code = "answers"
	CodeNotOwed Code = "not-owed" // no open duty needs this statement
	// the statement was issued too long ago for duplicates to be detected
	CodeStale Code = "stale"
	// another statement has used the sequence number, or the same thing was already done
	CodeDuplicate Code = "duplicate"
	// tender does not prove the statement in the sender's log
	CodeTender Code = "tender"
	// receipt does not prove the statement in the receiver's log
	CodeReceipt Code = "receipt"
	// the receiver lacks a directory or convention version: send it, then retry
	CodeNeed      Code = "need"
	CodeBusy      Code = "busy"            // a limit is reached: retry later
	CodeNotLeader Code = "not-leader"      // the group has no leader at present: retry
	CodeUnknown   Code = "unknown-outcome" // the outcome is unknown: retry with the same id
	CodeDenied    Code = "denied"          // this key may not make this request
	CodeNotFound  Code = "not-found"       // no item has this id
	// a convention or directory is invalid; the error text names the rule
	CodeDocument Code = "document"
	// the number of a document goes back or is not the next
	CodeOldNumber Code = "old-number"
	CodeLadder    Code = "ladder" // a ladder is invalid; the error text names the rule
	// a party's reservation to the convention rules out this statement
	CodeReserved   Code = "reserved"
	CodeUnreadable Code = "unreadable" // the addressee cannot open the sealed body
	CodeNoReceipt  Code = "no-receipt" // no receipt arrived in time
	// the party has signed a newer log than this node has: call a technician
	CodeBehind Code = "behind"
	// the witness last cosigned another size: send a proof from the size in its answer
	CodeConflict Code = "conflict"
	// the checkpoint does not extend the one that the witness cosigned
	CodeInconsistent Code = "inconsistent"
	CodeInternal     Code = "internal" // internal error of this node: see its log
)

// isWellFormed reports whether c consists of 1 to 32 characters from a-z, 0-9 and hyphen. A newer
// peer may send an unknown code, but never one with terminal control characters.
func (c Code) isWellFormed() bool {
	return len(c) >= 1 && len(c) <= 32 &&
		strings.Trim(string(c), "abcdefghijklmnopqrstuvwxyz0123456789-") == ""
}

// Refusal is an error that fails one request and leaves the node running. It always has a code.
type Refusal struct {
	Code Code
	Text string
}

func (r *Refusal) Error() string {
	if r.Text == "" {
		return string(r.Code)
	}
	return string(r.Code) + ": " + r.Text
}

// Refuse returns a Refusal with the given code and a formatted message.
func Refuse(code Code, format string, args ...any) error {
	return &Refusal{Code: code, Text: fmt.Sprintf(format, args...)}
}

// CodeOf returns the code of err, CodeInternal for an error without one, and "" for nil.
func CodeOf(err error) Code {
	if err == nil {
		return ""
	}
	var r *Refusal
	if errors.As(err, &r) {
		return r.Code
	}
	return CodeInternal
}
