package audit

import (
	"testing"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/export"
	"example.org/hotline/hotline/audit/internal/spill"
)

// The root of the tree that ends with XA's statement: as XA has exported it, and in a second
// history.
var exportedRoot, forkedRoot = tlog.Hash{1}, tlog.Hash{2}

func noError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// logWithAReceipt returns a log of XA whose entry 0 stands for a statement, and entry 1 for its
// receipt.
func logWithAReceipt(t *testing.T) *logAudit {
	dir := t.TempDir()
	j := &logAudit{logID: logID{"XA", 1}, export: new(export.Dir), docs: newDocuments("XA"),
		leaves: newLeafInfoArray(dir), proofs: spill.NewSpool[proof](dir, "proofs")}
	t.Cleanup(j.leaves.Close)
	noError(t, j.leaves.Add(leafInfo{root: exportedRoot}))
	noError(t, j.leaves.Add(leafInfo{root: tlog.Hash{3}}))
	return j
}

// Promise: a party's own tender is evidence of a fork only if its log key has signed a tree other
// than the exported one.
func TestOwnTenderIsEvidenceOnlyOfAnotherTree(t *testing.T) {
	logKey, err := keys.FromSeed(keys.Ed25519, [keys.SeedSize]byte{1})
	noError(t, err)
	otherKey, err := keys.FromSeed(keys.Ed25519, [keys.SeedSize]byte{2})
	noError(t, err)
	for name, c := range map[string]struct {
		root   tlog.Hash
		signer keys.Signer
		proofs int
	}{
		"the exported tree": {exportedRoot, logKey, 0},
		"another tree":      {forkedRoot, logKey, 1},
		"another key":       {forkedRoot, otherKey, 0},
	} {
		j := logWithAReceipt(t)
		j.docs.directories["XA"] = []*hotline.SignedDirectory{{Directory: hotline.Directory{Log: logKey.Public()}}}
		claims := hotline.Claims{Party: "XA", Generation: 1, Time: 1, Voters: 1}
		raw, err := hotline.SignReceipt(claims, j.export.Convention, c.root, nil, c.signer)
		noError(t, err)
		tender, err := hotline.ParseReceipt(raw)
		noError(t, err)
		text := &hotline.Statement{Header: hotline.Header{Kind: hotline.KindText}}
		receipt := &hotline.Receipt{Claims: hotline.Claims{Of: &hotline.Of{Index: 0}}}
		noError(t, j.collectTenderFromFork(&decodedLeaf{
			entry:       &hotline.Entry{Parts: hotline.Parts{Tender: tender}},
			preverified: preverification{proof: receipt, own: text, tendered: c.root},
		}))
		noError(t, j.proofs.Finish())
		proofs := 0
		for _, err := range j.proofs.All() {
			noError(t, err)
			proofs++
		}
		if proofs != c.proofs {
			t.Errorf("%s: %d proofs, want %d", name, proofs, c.proofs)
		}
	}
}

// Promise: a receipt proves the age of an entry only in the tree that was tendered. A party that
// rewrites the entry cannot use the old receipt to back-date the new one.
func TestReceiptDatesOnlyTheTenderedTree(t *testing.T) {
	const receipted hotline.Time = 1000
	for name, c := range map[string]struct {
		tendered tlog.Hash
		before   hotline.Time
	}{
		"the exported tree": {exportedRoot, receipted},
		"another tree":      {forkedRoot, 0},
	} {
		logs := []*logAudit{logWithAReceipt(t)}
		check := &crossCheck{logs: logs, bounds: newTimeBounds(t.TempDir(), logs)}
		t.Cleanup(check.bounds.close)
		receipt := &proof{Kind: receiptProof, Party: "XB", Own: 1, Stated: 0, Time: receipted, Tendered: c.tendered}
		noError(t, check.setLowerTimeBound(0, receipt))
		bounds, err := check.bounds.tables[0].At(0)
		if err != nil || bounds.Before != c.before {
			t.Errorf("%s: %+v, %v", name, bounds, err)
		}
	}
}
