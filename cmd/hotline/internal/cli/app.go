// Package cli holds what all verbs of hotline share. [App] has the global flags and the standard
// streams; it prints results and asks questions. [Session] adds the officer's connection to the
// group. The rest are flags and completions that several verbs have, and the agent that keeps the
// unlocked key.
package cli

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/terminal"
)

// App holds the global flags, the clock and the standard streams. Commands use no others, so that
// tests can replace them.
type App struct {
	In         io.Reader
	Out        io.Writer
	Err        io.Writer
	Clock      func() time.Time
	AskSecret  func(label string) ([]byte, error) // prompts for a passphrase with echo off
	JSON       bool
	Verbose    bool
	Home       string
	Instrument string // see [App.ChooseConvention]
	Lang       string
	Passphrase string
	Allowed    addressList // see AllowFlag
	Despite    []string    // the codes of the doubts to pass; see DespiteCodes

	// LimitMemory is debug.SetMemoryLimit, or nil where several commands share one process.
	LimitMemory func(limit int64) (previous int64)

	Dialer  desk.Dialer
	Brought [][]byte // documents being imported, for officer.Options.Brought
	// Opened is a session that commands use instead of opening their own, or nil.
	Opened *officer.Session
	// AuditDuties makes the record of a party's duties; see [App.SetRecord].
	AuditDuties func(ctx context.Context, s *Session, of hotline.Party, from, until hotline.Time) (*hotline.Record, error)

	// staleAnswer returns the oldest stale answer to the running command. It is nil without a
	// session.
	staleAnswer func() *desk.Stale
	// act keeps the group's answers for the running command; nil if it keeps none.
	act   *desk.Act
	book  *codebook.Book // see ReaderCodebook
	lines *bufio.Reader  // buffered standard input, created at the first prompt

	hasSession bool // a session has opened the officer's key
	hasAsked   bool // somebody has typed a passphrase or PIN for that session
}

// NewApp returns an App with the real clock, which asks for passphrases at the terminal.
func NewApp(in io.Reader, out, err io.Writer) *App {
	return &App{In: in, Out: out, Err: err, Clock: time.Now, AskSecret: promptPassphrase}
}

// PrintJSONOrText prints v as JSON, or calls text.
func (a *App) PrintJSONOrText(v any, text func(w io.Writer)) error {
	if !a.JSON {
		text(a.Out)
		return nil
	}
	e := json.NewEncoder(a.Out)
	e.SetIndent("", "  ")
	if err := e.Encode(a.withStaleField(v)); err != nil {
		return fmt.Errorf("print: %w", err)
	}
	return nil
}

// withStaleField adds the field "stale" to a JSON object that rests on a stale answer. Any other
// value keeps its form, and has only the warning on standard error.
func (a *App) withStaleField(v any) any {
	if a.staleAnswer == nil || a.staleAnswer() == nil {
		return v
	}
	var object map[string]json.RawMessage
	raw, err := json.Marshal(v)
	if err != nil || json.Unmarshal(raw, &object) != nil || object == nil {
		return v
	}
	object["stale"], _ = json.Marshal(a.staleAnswer()) // a struct of strings and numbers
	return object
}

// PrintJSONOrSheet prints v as JSON, or calls text with a printer for the standard output.
func (a *App) PrintJSONOrSheet(v any, text func(p *terminal.Sheet)) error {
	return a.PrintJSONOrText(v, func(w io.Writer) { text(a.NewPrinter(w)) })
}

// PrintJSONOrTextf prints v as JSON, or else the formatted text.
func (a *App) PrintJSONOrTextf(v any, format string, args ...any) error {
	return a.PrintJSONOrText(v, func(w io.Writer) { fmt.Fprintf(w, format, args...) })
}

// NowMillis returns the current time as statements and documents hold it.
func (a *App) NowMillis() hotline.Time { return hotline.TimeOf(a.Clock()) }

// ReadExistingPassphrase returns the passphrase that unlocks existing keys.
func (a *App) ReadExistingPassphrase() ([]byte, error) {
	return keys.Passphrase(a.Passphrase, a.AskSecret)
}

// The faults of a new passphrase that was typed.
var (
	ErrDiffer = errors.New("the two differ")
	ErrEmpty  = errors.New("the passphrase is empty")
)

// ReadNewPassphrase returns the passphrase for new keys. At a terminal it prompts twice, with
// label.
func (a *App) ReadNewPassphrase(source, label string) ([]byte, error) {
	pass, err := keys.Passphrase(source, func(string) ([]byte, error) {
		first, err := a.AskSecret("new " + label)
		if err != nil {
			return nil, err
		}
		if len(first) == 0 {
			return nil, ErrEmpty
		}
		again, err := a.AskSecret("the same again")
		if err != nil {
			return nil, err
		}
		if !bytes.Equal(first, again) {
			return nil, ErrDiffer
		}
		return first, nil
	})
	if err == nil {
		a.cautionIfWeak(label, pass)
	}
	return pass, err
}
