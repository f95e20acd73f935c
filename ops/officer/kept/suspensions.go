package kept

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ready"
)

// A suspension is in no entry, so no other party misses it when our nodes go back to a snapshot.
// The authority's desk remembers it instead. Unlike a statement it cannot have been taken back, so
// the desk repeats it unasked.

// suspensionsDir is the place in a home with an empty file for each key that this desk has
// suspended.
const suspensionsDir = "suspended"

// RememberSuspension notes in an authority's home that a key is suspended.
func RememberSuspension(home string, key keys.ID) error {
	dir := filepath.Join(home, suspensionsDir)
	if err := keys.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	return keys.Replace(filepath.Join(dir, key.String()), nil, 0o600)
}

// RepeatSuspensions suspends again each remembered key that works in the group. It returns an error
// that names them, because people must know that they have worked meanwhile.
func RepeatSuspensions(ctx context.Context, g *desk.Client, home string, own *hotline.SignedDirectory) error {
	names, err := suspendedAtDesk(home, own)
	if err != nil || len(names) == 0 {
		return err
	}
	ctx = desk.TrackStale(ctx)
	report, err := g.Ready(ctx)
	if err != nil {
		return nil // the command itself says that the nodes cannot answer
	}

	var errs []error
	for _, name := range names {
		isBarred := func(f ready.Finding) bool { return f.Code == ready.KeySuspended && slices.Contains(f.About, name) }
		if slices.ContainsFunc(report.Findings, isBarred) {
			continue
		}
		if desk.StaleAnswer(ctx) != nil {
			errs = append(errs, fmt.Errorf("our nodes do not show the suspension of %s, and cannot take it now: "+
				"if they report cannot-sign, have a technician stop them, because that key can read there", name))
			continue
		}
		result := "and this desk has repeated it: check what that key has done meanwhile"
		if _, err := g.Do(ctx, &desk.Request{Suspend: &desk.SuspendRequest{Officer: name}}); err != nil {
			result = fmt.Sprintf("and the key works again: remove it with the root key (%v)", err)
		}
		errs = append(errs, fmt.Errorf("our nodes had lost the suspension of %s, %s", name, result))
	}
	return errors.Join(errs...)
}

// suspendedAtDesk returns the officers whose present key is noted in a home.
func suspendedAtDesk(home string, own *hotline.SignedDirectory) (names []string, _ error) {
	notes, err := os.ReadDir(filepath.Join(home, suspensionsDir))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	for _, o := range own.Officers {
		isNoted := slices.ContainsFunc(notes, func(e fs.DirEntry) bool { return e.Name() == o.Key.ID().String() })
		if isNoted && o.Revoked == 0 {
			names = append(names, o.Name)
		}
	}
	return names, err
}
