// Package departures lets one party violate the protocol, and checks what the auditor observes.
// edits.go makes the cheating daemon, and scenario.go is the day that every run plays.
package departures

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/testnet/network"
)

// Departure is one way in which a party's officers and node violate the protocol, with the
// observations that the auditor should make. The violator is XB, or XD, which keeps no log; XA and
// XC are honest.
type Departure struct {
	Name string
	By   hotline.Party // the party that breaks the protocol; empty means XB
	Did  string        // describes how the party breaks the protocol
	// Proof names the signatures that prove the protocol violation.
	Proof string
	// Others lists the audit codes expected from the exports of XA and XC alone; it may be empty.
	Others []audit.Code
	// Shown lists the codes that the audit must report when it is given the exports of all three
	// parties, including the one that XB chooses to show.
	Shown []audit.Code
	// ownProgram replaces Shown, where it differs, in an audit with --own-program XB.
	ownProgram []audit.Code
}

// All lists all simulated protocol violations. The environment variable violationEnv selects
// one by name.
var All = []Departure{
	{Name: "rewrite", Did: "dates an old entry of its log anew and makes the whole tree again before it shows its log",
		Proof: "XB's log key, under the receipts and tenders in the other logs: each is for the tree as it was",
		Shown: []audit.Code{audit.Fork}},
	{Name: "two-logs", Did: "keeps two logs that differ in one entry, one for XA and one for XC",
		Proof:  "XB's log key, twice over one size: under the tender in XA's log and under that in XC's",
		Others: []audit.Code{audit.Fork}, Shown: []audit.Code{audit.Fork}},
	{Name: "backdate", Did: "logs an alert with a time an hour before it was sent",
		Proof:  "XB's log key: the alert's tender has an earlier time than receipts and tenders for earlier entries",
		Others: []audit.Code{audit.TimeContradiction}, Shown: []audit.Code{audit.DecisionDiffers},
		ownProgram: []audit.Code{audit.TimeContradiction}},
	{Name: "unlogged", Did: "receipts a statement of XA and leaves it out of its log",
		Proof: "XB's log key, under the receipt in XA's log",
		Shown: []audit.Code{audit.ReceiptNotInLog, audit.Fork}},
	{Name: "silent", Did: "leaves out that its duty to acknowledge was overdue, and every rung behind that",
		Proof: "XB's log key, under its own checkpoint: the convention's terms make the entries, and they are not there",
		Shown: []audit.Code{audit.DeadlineOmitted}, ownProgram: []audit.Code{audit.AcknowledgeOverdue}},
	{Name: "undetected", Did: "leaves its detection out of its log, and answers XA's inquiry about the case",
		Proof: "XB's log key, under the receipt in XA's log for an inquiry in a case that XB's log never opens",
		Shown: []audit.Code{audit.OpeningNotInLog, audit.DecisionDiffers}, ownProgram: []audit.Code{audit.OpeningNotInLog}},
	{Name: "forge", Did: "presents an acknowledgement in the name of XB-L1, who never signed it",
		Proof:      "XB's log key, under its own checkpoint, beside XB-L1's key in its directory, under which the signature does not verify",
		Shown:      []audit.Code{audit.SignatureInvalid},
		ownProgram: []audit.Code{audit.SignatureInvalid, audit.AcknowledgeOverdue}},
	{Name: "revoked", Did: "sends a statement that XB-L2 signed with a key that its own directory has revoked",
		Proof:  "XB's log key, under the tender in XA's log, and XB's root key, under the directory that the tendered entry names",
		Others: []audit.Code{audit.KeyNotInForce}, Shown: []audit.Code{audit.KeyNotInForce, audit.DecisionDiffers},
		ownProgram: []audit.Code{audit.KeyNotInForce}},
	{Name: "carrier", Did: "claims to XA that its log holds the record of an envelope that it passed on to XC",
		Proof:  "XB's log key: the tender of the claim in XA's log, and the receipt in XC's log for the entry at that index",
		Others: []audit.Code{audit.Fork}, Shown: []audit.Code{audit.TenderNotInLog, audit.Fork}},
	{Name: "denied", By: "XD", Did: "keeps no log, and shows an archive without the acknowledgement that XD-L1 signed",
		Proof:  "the signature of XD-L1 in XA's log, and XD's root key, under the directory with the key of XD-L1",
		Others: []audit.Code{audit.NotInArchive}, Shown: []audit.Code{audit.NotInArchive}},
}

// Control is the same scenario with the same program, but no violation.
var Control = Departure{Name: "control", Did: "keeps to the protocol, as XA and XC do",
	Proof: "nothing: no rule and no proof is broken"}

// Run holds the options of a run in which one party breaks the protocol.
type Run struct {
	Dir     string // directory of the network; must be empty or not exist
	Program string // path of the program that Build built
	// Tell receives a line of text for each observation. It must not be nil.
	Tell func(string, ...any)
}

// Build builds the daemon with all violations into daemonOutputDir and returns its path.
// It needs the go command and the sources of this module, and does not change them.
func Build(ctx context.Context, daemonOutputDir string) (string, error) {
	if err := network.BuildWithEdits(ctx, daemonOutputDir, Edits, "hotlined"); err != nil {
		return "", err
	}
	return filepath.Join(daemonOutputDir, "hotlined"), nil
}

// violatingParty is the party that runs the modified daemon which violates the protocol.
const violatingParty hotline.Party = "XB"

// Party returns the party that breaks the protocol.
func (d *Departure) Party() hotline.Party { return cmp.Or(d.By, violatingParty) }

// ackTerm is the time limit for acknowledging a FLASH statement in this scenario.
const ackTerm = 2 * time.Second

// termsForViolationScenario returns terms in which only the acknowledgement of a FLASH statement
// can become overdue.
func termsForViolationScenario() hotline.Terms {
	t := network.FaultTerms()
	t.Profile, t.LineTest = "departures", (10 * time.Minute).Milliseconds()
	t.Acknowledge[0] = ackTerm.Milliseconds()
	// NextPath is the time after which a delivery is retried over another path.
	t.NextPath = hotline.Durations{1000, 1000, 1000, 1000}
	return t
}

// Try plays the scenario with the violation and audits the exports. It fails if the observations
// differ from the expected ones or accuse an honest party.
func (d *Departure) Try(ctx context.Context, violationRun Run) (err error) {
	w, err := network.New(network.Options{Dir: violationRun.Dir, Parties: 3, Nodes: 1,
		Terms: termsForViolationScenario(),
		Suite: hotline.Suite2, Offline: true, Relay: true, Age: 2 * time.Hour})
	if err != nil {
		return err
	}
	defer func() {
		if err != nil {
			err = fmt.Errorf("%s: %w", d.Name, err)
		}
		err = w.CloseAndAttachLogTails(err)
	}()
	for _, n := range w.Party(violatingParty).Nodes {
		network.SetProgram(n, []string{violationRun.Program, "run", "--config"})
		if d.Name != Control.Name && d.Party() == violatingParty {
			network.SetEnv(n, violationEnv+"="+d.Name)
		}
	}
	if err := w.StartAndAwaitReady(ctx); err != nil {
		return err
	}
	if err := w.RunWhileNodesUp(ctx,
		func(ctx context.Context) error { return playProtocolViolation(ctx, w, d.Name) }); err != nil {
		return err
	}
	return d.auditExports(ctx, w, violationRun.Tell)
}

// loglessArchiveForAudit returns the archive that XD, the party without a log, hands to the
// auditor.
func (d *Departure) loglessArchiveForAudit(w *network.Network) (archiveDir string, err error) {
	whole, shown, number := network.ArchiveDir(w.Offline), filepath.Join(w.Dir, "exports", "XD"), 0
	files, err := filepath.Glob(filepath.Join(whole, "[0-9]*"))
	if err != nil || d.Party() != w.Offline.Code {
		return whole, err
	}
	for _, name := range files {
		raw, err := os.ReadFile(name)
		if err != nil {
			return "", err
		}
		var x hotline.Archived
		if err := hotline.Unmarshal(raw, &x, len(raw)); err != nil {
			return "", err
		}
		if st, err := hotline.Parse(x.Statement); err != nil || st.Header.Kind == hotline.KindAcknowledgement {
			continue
		}
		number++
		if err := errors.Join(os.MkdirAll(shown, 0o700),
			os.WriteFile(filepath.Join(shown, fmt.Sprintf("%08d", number)), raw, 0o600)); err != nil {
			return "", err
		}
	}
	return shown, nil
}

// auditExports audits the exports of XA and XC, then the exports of all three parties, with and
// without a replay of XB's.
func (d *Departure) auditExports(ctx context.Context, w *network.Network, logf func(string, ...any)) error {
	var others, shown []string
	for _, p := range w.Parties {
		dir := filepath.Join(w.Dir, "exports", string(p.Code))
		if _, err := p.Export(ctx, dir); err != nil {
			return err
		}
		if p.Code != violatingParty {
			others = append(others, dir)
		}
		shown = append(shown, dir)
	}
	if d.Name == "two-logs" { // XB keeps a second log, which it shows to XC. Export that one too.
		dir := filepath.Join(w.Dir, "exports", "XB-second")
		if _, err := network.ExportLogAs(ctx, w.Party(violatingParty), w.Party(violatingParty).Officer("A1"),
			dir); err != nil {
			return err
		}
		shown = append(shown, dir)
	}
	unreplayed := d.ownProgram
	if unreplayed == nil {
		unreplayed = d.Shown
	}
	return errors.Join(
		d.auditAndExpectCodes(ctx, w, logf, "the exports of XA and XC alone", others, d.Others),
		d.auditAndExpectCodes(ctx, w, logf, "with what XB shows", shown, d.Shown),
		d.auditAndExpectCodes(ctx, w, logf, "with --own-program XB", shown, unreplayed, violatingParty))
}

// auditAndExpectCodes audits exports and returns an error unless the observed codes are the
// expected ones.
func (d *Departure) auditAndExpectCodes(ctx context.Context, w *network.Network, logf func(string, ...any),
	label string,
	dirs []string, want []audit.Code, ownProgram ...hotline.Party) error {
	archive, err := d.loglessArchiveForAudit(w)
	if err != nil {
		return err
	}
	convention, proofs := w.Documents.Convention().ID, filepath.Join(w.Dir, "proofs")
	found, err := audit.Replay(ctx, dirs, audit.Options{Convention: convention, TempDir: w.Dir, Proofs: proofs,
		Archives: map[hotline.Party][]string{w.Offline.Code: {archive}}, OwnProgram: ownProgram})
	if err != nil {
		return fmt.Errorf("%s: audit: %w", label, err)
	}
	defer found.Close()
	var errs []error
	var codes []audit.Code
	for _, o := range found.Observations {
		if o.Class != audit.Protocol && (o.Party != d.Party() || !slices.Contains(want, o.Code)) {
			continue
		}
		codes = append(codes, o.Code)
		logf("%s: %s in entry %d of %s: %s", label, o.Code, o.Entry, o.Party, o.Text)
		if o.Code == audit.Fork {
			p, err := audit.ReadForkProof(filepath.Join(proofs, o.Proof), convention)
			if err != nil || p.Party != o.Party {
				errs = append(errs, fmt.Errorf("%s: the proof of %s to anybody else: %+v, %w", label, o.Code, p, err))
				continue
			}
			logf("    proven to anybody by %s: %s signed heads of size %d and %d that are not of one log",
				o.Proof, p.Party, p.Older.Size, p.Newer.Size)
		}
		if o.Party != d.Party() && o.Other != d.Party() {
			errs = append(errs, fmt.Errorf("%s: %s is observed of %s, which kept to the protocol: %s",
				label, o.Code, o.Party, o.Text))
		}
	}
	for _, code := range want {
		if !slices.Contains(codes, code) {
			errs = append(errs, fmt.Errorf("%s: %s is not observed, but %v", label, code, codes))
		}
	}
	if d.Name == Control.Name && len(codes) > 0 {
		errs = append(errs, fmt.Errorf("%s: %v is observed, though nobody departs", label, codes))
	}
	if len(codes) == 0 {
		logf("%s: no rule and no proof is seen to be broken", label)
	}
	return errors.Join(errs...)
}
