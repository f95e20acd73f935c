package main

import (
	"bufio"
	"bytes"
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

// app holds the global flags, the clock and the standard streams. Commands use no others, so that
// tests can replace them.
type app struct {
	allowed addressList // see allowFlag

	brought [][]byte // documents being imported, for officer.Options.Brought
	// staleAnswer returns the oldest stale answer to the running command. It is nil without a
	// session.
	staleAnswer func() *desk.Stale
	// act keeps the group's answers for the running command; nil if it keeps none.
	act    *desk.Act
	dialer desk.Dialer
	// opened is a session that commands use instead of opening their own, or nil.
	opened *officer.Session
	book   *codebook.Book // see readerCodebook

	in         io.Reader
	lines      *bufio.Reader // buffered standard input, created at the first prompt
	out        io.Writer
	err        io.Writer
	now        func() time.Time
	secret     func(label string) ([]byte, error) // prompts for a passphrase with echo off
	json       bool
	verbose    bool
	home       string
	lang       string
	passphrase string
}

func newApp(in io.Reader, out, err io.Writer) *app {
	return &app{in: in, out: out, err: err, now: time.Now, secret: promptPassphrase}
}

// printJSONOrText prints v as JSON, or calls text.
func (a *app) printJSONOrText(v any, text func(w io.Writer)) error {
	if !a.json {
		text(a.out)
		return nil
	}
	e := json.NewEncoder(a.out)
	e.SetIndent("", "  ")
	if err := e.Encode(a.withStaleField(v)); err != nil {
		return fmt.Errorf("print: %w", err)
	}
	return nil
}

// withStaleField adds the field "stale" to a JSON object that rests on a stale answer. Any other
// value keeps its form, and has only the warning on standard error.
func (a *app) withStaleField(v any) any {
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

// printJSONOrSheet prints v as JSON, or calls text with a printer for the standard output.
func (a *app) printJSONOrSheet(v any, text func(p *terminal.Sheet)) error {
	return a.printJSONOrText(v, func(w io.Writer) { text(a.newPrinter(w)) })
}

// printJSONOrTextf prints v as JSON, or else the formatted text.
func (a *app) printJSONOrTextf(v any, format string, args ...any) error {
	return a.printJSONOrText(v, func(w io.Writer) { fmt.Fprintf(w, format, args...) })
}

// nowMillis returns the current time as statements and documents hold it.
func (a *app) nowMillis() hotline.Time { return hotline.Time(a.now().UnixMilli()) }

// readExistingPassphrase returns the passphrase that unlocks existing keys.
func (a *app) readExistingPassphrase() ([]byte, error) {
	return keys.Passphrase(a.passphrase, a.secret)
}

var (
	errDiffer = errors.New("the two differ")
	errEmpty  = errors.New("the passphrase is empty")
)

// readNewPassphrase returns the passphrase for new keys. At a terminal it prompts twice, with
// label.
func (a *app) readNewPassphrase(source, label string) ([]byte, error) {
	pass, err := keys.Passphrase(source, func(string) ([]byte, error) {
		first, err := a.secret("new " + label)
		if err != nil {
			return nil, err
		}
		if len(first) == 0 {
			return nil, errEmpty
		}
		again, err := a.secret("the same again")
		if err != nil {
			return nil, err
		}
		if !bytes.Equal(first, again) {
			return nil, errDiffer
		}
		return first, nil
	})
	if err == nil {
		a.cautionIfWeak(label, pass)
	}
	return pass, err
}
