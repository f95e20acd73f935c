package setup

import (
	"errors"
	"fmt"
	"io/fs"
	"slices"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/chain"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/party/ceremony"
)

// notesFile lies outside the public folder, so that no other party's file can take its place.
const notesFile = "exchange.toml"

const notesHead = "# What this party has compared and signed. Setup writes this file: do not edit or send it.\n\n"

// notes is what a party must remember of the exchange, and cannot learn from the documents. The
// folder of an earlier release has none.
type notes struct {
	// Version is that of the last draft here. Drafter has written it, or has sent it to us; it is
	// empty if that is not known.
	Version uint64        `toml:"version,omitempty"`
	Drafter hotline.Party `toml:"drafter,omitempty"`

	SignedVersion uint64   `toml:"signed_version,omitempty"`
	SignedHash    string   `toml:"signed_hash,omitempty"`
	GivenUp       []string `toml:"given_up,omitempty"` // hashes of drafts that were replaced

	// These hold root keys, as ownedKey writes them. The owner has read out either the fingerprint,
	// or the hash of a draft that names the key.
	ComparedKeys   []string `toml:"compared_keys,multiline,omitempty"`
	ComparedByHash []string `toml:"compared_by_hash,multiline,omitempty"`

	// SignedEarly is set from the signing of an early directory until the convention is complete,
	// and party.toml has been compared with that directory.
	SignedEarly bool `toml:"signed_early,omitempty"`
	// FirstDirectory is the number of the directory with which the nodes first start; 0 means 1.
	FirstDirectory uint64 `toml:"first_directory,omitempty"`

	// Served records what we need not send again, because a party's own parcel has shown that it
	// has it. It maps each party to a digest that identifies either this round's documents or the
	// draft that we have signed.
	Served map[string]string `toml:"served,omitempty"`
}

func ownedKey(owner hotline.Party, root keys.Public) string {
	return string(owner) + " " + fingerprintOnOneLine(root)
}

// signedAnother reports whether we last signed a different draft of this version.
func (n *notes) signedAnother(version uint64, hash hotline.ID) bool {
	return n.SignedVersion == version && n.SignedHash != hash.String()
}

func (n *notes) gaveUp(d *ceremony.ConventionDraft) bool {
	return slices.Contains(n.GivenUp, hashOf(d).String())
}

// drafterOf returns the party that collects the signatures for a version, or "".
func (n *notes) drafterOf(version uint64) hotline.Party {
	if n.Version != version {
		return ""
	}
	return n.Drafter
}

func (f *folder) loadNotes() error {
	path := f.pathInFolder(notesFile)
	f.notes = notes{Served: map[string]string{}}
	text, err := chain.ReadFile(path, maxCopied)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}
	if _, err := strict.Read(text, maxCopied, &f.notes); err != nil {
		return fmt.Errorf("%s: %w: copy it from the recovery kit, or from another copy of this folder", path, err)
	}
	return nil
}

func (f *folder) saveNotes() error {
	return writeTOML(f.pathInFolder(notesFile), notesHead, f.notes, replaceIfChanged)
}

// hasLaterDirectory reports whether the party has signed a directory since its setup.
func (f *folder) hasLaterDirectory() bool {
	return f.ourDirectory().Number > max(1, f.notes.FirstDirectory)
}
