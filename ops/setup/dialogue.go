package setup

import (
	"bytes"
	"fmt"

	"example.org/hotline/ops/officer/fault"
)

// options is a Ceremony without its methods, so that no part of a job can start another job.
type options Ceremony

// dialogue gets the answers of one run, from its options or from the people.
type dialogue struct {
	*options
	// the passphrases that this run has had, by label; nil if it asks each time
	passphrases map[string][]byte
}

// terminalPeople is implemented by People who may sit at a terminal. Those who do are asked less,
// and shown proposals. All others get every question, because scripts answer by position.
type terminalPeople interface{ AtTerminal() bool }

// asksBriefly reports whether this run proposes what it can, and asks for the rest.
func (d *dialogue) asksBriefly() bool {
	p, ok := d.People.(terminalPeople)
	return ok && p.AtTerminal()
}

// asksNothing reports whether every question gets a yes unseen, as with --yes.
func (d *dialogue) asksNothing() bool {
	p, ok := d.People.(interface{ AgreesToAll() bool })
	return ok && p.AgreesToAll()
}

// givenAnswerOrAsk returns the given answer, or asks.
func (d *dialogue) givenAnswerOrAsk(given string, q Question) (string, error) {
	if given == "" {
		return d.People.Answer(q)
	}
	if q.Check != nil {
		if err := q.Check(given); err != nil {
			return "", fmt.Errorf("--%s: %w", q.Flag, err)
		}
	}
	return given, nil
}

// requireConsent asks a yes-or-no question, and returns an error unless the answer is yes.
func (d *dialogue) requireConsent(text string) error {
	yes, err := d.People.Agree(text)
	if err == nil && !yes {
		err = fault.Refuse(fault.CodeStopped, "run the same command again to go on from here", "not confirmed")
	}
	return err
}

// askSecret asks for a passphrase or PIN, unless this run remembers it. The caller may clear the
// result.
func (d *dialogue) askSecret(label string, fresh bool) ([]byte, error) {
	if known := d.passphrases[label]; known != nil && !fresh {
		return bytes.Clone(known), nil
	}
	pass, err := d.People.Secret(label, fresh)
	if err == nil && d.passphrases != nil {
		d.passphrases[label] = bytes.Clone(pass)
	}
	return pass, err
}

func (d *dialogue) forgetSecret(label string) {
	clear(d.passphrases[label])
	delete(d.passphrases, label)
}

func (d *dialogue) forgetSecrets() {
	for label := range d.passphrases {
		d.forgetSecret(label)
	}
	d.passphrases = nil
}
