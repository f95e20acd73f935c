package signing

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/crypto/token"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/party/instrument"
)

// openAll is [officer.OpenAll], with a second chance for a PIN that was mistyped at a terminal.
// There is no third, because many cards lock themselves at the third wrong PIN. If no convention
// opens, the program ends, and the officer starts it again.
func openAll(ctx context.Context, a *cli.App, o officer.Options) ([]*officer.Session, []error, error) {
	open, failed, err := officer.OpenAll(ctx, o)
	if err != nil {
		return nil, nil, err
	}
	homes, _ := officer.Homes(o.Home) // OpenAll has just read them
	var closed []error
	for _, fault := range failed {
		c, ok := errors.AsType[*officer.Closed](fault)
		if !ok || !errors.Is(fault, token.ErrPIN) {
			closed = append(closed, fault)
			continue
		}
		at := slices.IndexFunc(homes, func(home string) bool {
			isOpen := func(s *officer.Session) bool { return s.Settings.Home == home }
			return filepath.Base(home) == c.Name && !slices.ContainsFunc(open, isOpen)
		})
		if at >= 0 && a.IsInteractive() && isPINTyped(o, homes[at]) {
			o.Warn(c.Err)
			var s *officer.Session
			if s, c.Err = openAgain(ctx, o, homes[at]); c.Err == nil {
				open = slices.Insert(open, min(at, len(open)), s)
				continue
			}
		}
		fmt.Fprintf(a.Err, "To open %s, end hotline console and start it again.\n", c.Name)
		closed = append(closed, c)
	}
	return open, closed, nil
}

// isPINTyped reports whether a person gives the PIN for a home. A stored PIN would be wrong again.
func isPINTyped(o officer.Options, home string) bool {
	settings, _, err := officer.Load(home)
	return err == nil && cmp.Or(o.Passphrase, settings.Passphrase) == "prompt"
}

// openAgain opens one of the conventions in o.Home, under the name that OpenAll would give it.
func openAgain(ctx context.Context, o officer.Options, home string) (*officer.Session, error) {
	one := o
	one.Home = home
	one.Ask = func(label string) ([]byte, error) { return o.Ask(label + " for " + filepath.Base(home)) }
	s, err := officer.Open(ctx, one)
	if err == nil && s.Settings.Name == "" && home != o.Home {
		s.Settings.Name = instrument.OfFolder(home)
	}
	return s, err
}
