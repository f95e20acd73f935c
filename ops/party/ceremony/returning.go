package ceremony

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/chain"
)

// OldFolderHint says what to do about a directory that was signed in an old copy of the party's
// folder.
const OldFolderHint = "if it was signed in an old copy of the party's folder, carry the folder accepted from a " +
	"node's data directory there, run hotline directory update accepted, and repeat the job"

// maxReturningNamed limits the keys that a refusal names, so that it fits a desk message.
const maxReturningNamed = 6

// CheckReturningKeys refuses a directory that brings back a key which was removed, replaced or
// revoked (SPEC §5.3 rule 17). history holds the party's directories in ascending order; only those
// before next count. A directory does not name its predecessor, so only its keys can show that it
// was made from an old copy of the party's folder.
func CheckReturningKeys(history []*hotline.SignedDirectory, next *hotline.Directory) error {
	holders := ReturningKeys(history, next)
	if len(holders) == 0 {
		return nil
	}
	text := strings.Join(holders[:min(len(holders), maxReturningNamed)], ", ")
	if more := len(holders) - maxReturningNamed; more > 0 {
		text += fmt.Sprintf(" and %d more", more)
	}
	return hotline.Refuse(hotline.CodeDocument,
		"directory %d brings back keys that were taken out of use (%s): %s; if they are meant to return, give --reinstate",
		next.Number, text, OldFolderHint)
}

// ReturningKeys returns the holder of each key that next puts back into use, such as "officer
// XA-L2". A suspended key that is still listed is not among them, because it stays suspended.
func ReturningKeys(history []*hotline.SignedDirectory, next *hotline.Directory) (holders []string) {
	if i := slices.IndexFunc(history, func(d *hotline.SignedDirectory) bool { return d.Number >= next.Number }); i >= 0 {
		history = history[:i]
	}
	if len(history) == 0 {
		return nil
	}
	returns := func(lists func(*hotline.SignedDirectory) bool) bool {
		return !lists(history[len(history)-1]) && slices.ContainsFunc(history, lists)
	}
	group := returns(func(d *hotline.SignedDirectory) bool { return d.Sealing == next.Sealing })
	for _, k := range GroupKeysIn(next) {
		group = group || !k.Signing.IsZero() && returns(func(d *hotline.SignedDirectory) bool {
			return k.Signing == d.Log || k.Signing == d.Service || k.Signing == d.Witness || k.Signing == d.WitnessPQ
		})
	}
	if group {
		holders = append(holders, "the group's retired keys")
	}
	for _, n := range next.Nodes {
		if returns(func(d *hotline.SignedDirectory) bool { return d.Node(n.Name) != nil && d.Node(n.Name).Key == n.Key }) {
			holders = append(holders, "node "+n.Name)
		}
	}
	for _, o := range next.Officers {
		id := o.Key.ID()
		was := history[len(history)-1].Officer(id)
		if was != nil && was.Revoked != 0 && (o.Revoked == 0 || o.Revoked > was.Revoked) ||
			returns(func(d *hotline.SignedDirectory) bool { return d.Officer(id) != nil }) &&
				(o.Revoked == 0 || o.Revoked > next.Issued) {
			holders = append(holders, "officer "+o.Name)
		}
	}
	return holders
}

// WithoutDirectories returns d without those directories of p for which refuse returns an error.
// The errors are added to Refused.
func (d *Documents) WithoutDirectories(p hotline.Party, refuse func(*hotline.SignedDirectory) error) *Documents {
	if len(d.Directories[p]) == 0 {
		return d
	}
	rest := d.clone()
	rest.Directories[p] = slices.DeleteFunc(rest.Directories[p], func(x *hotline.SignedDirectory) bool {
		err := refuse(x)
		if err != nil {
			name, _ := DocumentName(x.Raw) // a verified directory has a name
			rest.Refused = append(slices.Clip(rest.Refused), fmt.Errorf("%s: %w", name, err))
		}
		return err != nil
	})
	return rest
}

// Reconcile merges d with the verified documents that the group of party p has accepted. The group
// is the authority: a document of d is dropped if the group has another of that number. So is a
// directory of p that the group lacks, if it brings back a key or a closed log, or follows a
// dropped one with none of the group's between them. What does not fit for another reason is in
// merged.Refused.
func (d *Documents) Reconcile(p hotline.Party, accepted [][]byte) (merged *Documents, dropped [][]byte) {
	var found []chain.File
	payloads := map[string]string{}
	for _, raw := range accepted {
		f := verifiedFile(raw)
		found, payloads[f.Path] = append(found, f), string(f.Statement.Payload)
	}
	history := documentsOf(chain.Verify(slices.Clone(found), d.bounds.Pin)).Of(p)
	diverged := false
	for _, raw := range d.Raw() {
		f := verifiedFile(raw)
		payload, drop := payloads[f.Path]
		i := slices.IndexFunc(d.Of(p), func(x *hotline.SignedDirectory) bool { return bytes.Equal(x.Raw, raw) })
		if payload == string(f.Statement.Payload) {
			diverged = diverged && i < 0
			continue
		}
		if i >= 0 {
			ours := &d.Of(p)[i].Directory
			diverged = diverged || drop || len(ReturningKeys(history, ours)) > 0 || reopensLog(history, ours)
			drop = diverged
		}
		if drop {
			dropped = append(dropped, raw)
		} else {
			found = append(found, f)
		}
	}
	return documentsOf(chain.Verify(found, d.bounds.Pin)), dropped
}

// reopensLog reports whether d is for a generation that an earlier directory has closed.
func reopensLog(history []*hotline.SignedDirectory, d *hotline.Directory) bool {
	return slices.ContainsFunc(history, func(h *hotline.SignedDirectory) bool {
		return h.Number < d.Number && h.Generation > d.Generation
	})
}

// verifiedFile parses a verified document, which cannot fail, and names it by DocumentName.
func verifiedFile(raw []byte) chain.File {
	name, _ := DocumentName(raw)
	st, _ := hotline.Parse(raw)
	return chain.File{Path: name, Statement: st}
}

// RemoveDocuments deletes the files in dir that hold one of these documents, whatever their names.
func RemoveDocuments(dir string, documents [][]byte) error {
	found, _, err := chain.ReadDir(dir)
	for _, f := range found {
		if slices.ContainsFunc(documents, func(raw []byte) bool { return bytes.Equal(raw, f.Statement.Raw) }) {
			err = errors.Join(err, os.Remove(f.Path))
		}
	}
	return err
}
