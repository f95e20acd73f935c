package rootkey

import (
	"context"
	"slices"
	"strings"
	"time"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/prose"
)

// codeNewKey refuses a suspension that may be meant for the key before.
const codeNewKey = "new-key"

// newKeyPeriod is how long a key that replaces another counts as new. It runs from the signing of
// the directory, which may be imported days later.
const newKeyPeriod = 30 * 24 * time.Hour

// checkKeyToSuspend refuses to suspend another key than the given one, or a new key that nobody has
// named or is asked about. It returns when a new key replaced the one before, or 0.
func checkKeyToSuspend(ctx context.Context, s *cli.Session, name, given string, isAsked bool) (replaced hotline.Time, _ error) {
	given = strings.ToLower(strings.Join(strings.Fields(given), ""))
	if given != "" && len(given) < hotline.MinIDDigits {
		return 0, cli.NewUsageError("--key needs at least 8 digits of the id of a key")
	}
	// The group suspends the key in its own directory, which may be newer than ours.
	if err := s.Update(ctx); err != nil {
		return 0, err
	}
	o := s.Directory().OfficerByName(name)
	if o == nil {
		return 0, nil // the group refuses that
	}

	id := hotline.ID(o.Key.ID())
	if !strings.HasPrefix(id.String(), given) {
		return 0, fault.Refuse(hotline.CodeNotFound, "hotline key show --json FILE prints the key_id of a key file",
			"nothing is suspended: the key of %s is now %s, and no earlier key of that officer works", name, id)
	}

	replaced = whenKeyWasReplaced(s.Documents.Of(s.Party()), o)
	if replaced == 0 || s.Time().Std().Sub(replaced.Std()) > newKeyPeriod {
		return 0, nil
	}
	if given == "" && !isAsked {
		return 0, fault.Refuse(codeNewKey,
			"if the new key is lost too, run hotline officer suspend "+name+" --key "+id.Short(),
			"nothing is suspended: %s got a new key at %s, and the old one no longer works", name, prose.Clock(replaced))
	}
	return replaced, nil
}

// whenKeyWasReplaced returns the time of the directory with which an officer's key took the place of
// another, or 0. directories has the oldest first.
func whenKeyWasReplaced(directories []*hotline.SignedDirectory, o *hotline.Officer) (since hotline.Time) {
	for _, d := range slices.Backward(directories) {
		switch listed := d.OfficerByName(o.Name); {
		case listed == nil:
		case listed.Key == o.Key:
			since = d.Issued
		default:
			return since
		}
	}
	return 0
}
