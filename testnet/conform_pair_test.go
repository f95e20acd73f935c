package testnet

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/fxamacker/cbor/v2"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/export"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/party/ceremony"
	"example.org/hotline/ops/party/recovery"
	"example.org/hotline/testnet/invariants"
	"example.org/hotline/testnet/network"
)

// Promise: hotlined and the peer warn each other, and the audit of both logs is clean.
func (bin programFolder) exchangeFlashes(t *testing.T) {
	xa, xb := bin.joinBoth(t, time.Hour)
	xa.do(t, "alert", "XB")
	xb.do(t, "alert", "XA")
	for _, p := range []drivenParty{xa, xb} {
		alert := p.awaitEntry(t, accepts(hotline.KindAlert)).Statement
		if h := alert.Header; h.Precedence != hotline.Flash || h.Status != hotline.Actual {
			t.Errorf("the alert of %s is %s %s", h.From, h.Status, h.Precedence)
		}
		p.do(t, "acknowledge", alert.ID.String())
	}
	xa.awaitEntry(t, accepts(hotline.KindAcknowledgement))
	xb.awaitEntry(t, accepts(hotline.KindAcknowledgement))
	if found, exit := bin.auditBoth(t, xa, xb); exit != audit.ExitClean || len(found) > 0 {
		t.Errorf("exit code %d: %+v", exit, found)
	}
}

// Promise: the audit finds a missing and a late acknowledgement in a log that has no deadlines.
func (bin programFolder) missDeadline(t *testing.T) {
	xa, xb := bin.joinBoth(t, time.Second)
	lapse := func() audit.Observation {
		found, exit := bin.auditBoth(t, xa, xb)
		if exit != audit.ExitTerms || len(found) != 1 || found[0].Code != audit.AcknowledgeOverdue || found[0].Party != "XB" {
			t.Fatalf("exit code %d: %+v", exit, found)
		}
		return found[0]
	}
	xa.do(t, "alert", "XB")
	alert := xb.awaitEntry(t, accepts(hotline.KindAlert))
	due := alert.Entry.Time + hotline.Time(time.Second.Milliseconds())
	xa.awaitEntry(t, func(e invariants.Logged) bool { return e.Entry.Time >= due })
	if missing := lapse(); missing.Due != due || missing.Done != 0 {
		t.Errorf("without an acknowledgement, due at %d: %+v", due, missing)
	}
	xb.do(t, "acknowledge", alert.Statement.ID.String())
	xa.awaitEntry(t, accepts(hotline.KindAcknowledgement))
	if late := lapse(); late.Due != due || late.Done < due {
		t.Errorf("after a late acknowledgement, due at %d: %+v", due, late)
	}
	if slices.ContainsFunc(xb.log(t), func(e invariants.Logged) bool { return e.Entry.Type == hotline.EntryDue }) {
		t.Error("the peer has recorded a deadline, so the test shows nothing")
	}
}

// Promise: a party that has lost its log recovers beside a peer that names no heads. It does not
// wait for one, and closes its log where the peer accepts that.
func (bin programFolder) recoverBesidePeer(t *testing.T) {
	xa, xb := bin.joinBoth(t, time.Hour)
	xa.do(t, "alert", "XB")
	xb.do(t, "alert", "XA")
	xb.awaitEntry(t, accepts(hotline.KindAlert))
	xb.awaitEntry(t, func(e invariants.Logged) bool { return e.Entry.Type == hotline.EntryReceipted })
	witnessed := filepath.Join(xb.dir, "peer-state/witnessed")
	noError(t, network.PollUntil(t.Context(), "the peer has cosigned", func() error { _, err := os.Stat(witnessed); return err }))
	xa.do(t, "stop")
	noError(t, os.RemoveAll(filepath.Join(xa.dir, "XA/XA-1/data")))
	recoverXA := []string{"recover", "--config", filepath.Join(xa.dir, "XA/XA-1/hotlined.toml"),
		"--out", filepath.Join(xa.dir, "recovery.json"), "--wait", "1h"}
	advance := func(want recovery.Stage, args ...string) *recovery.Record {
		t.Helper()
		var result struct {
			Stage  recovery.Stage
			Record *recovery.Record
		}
		bin.runJSON(t, &result, "hotlined", slices.Concat(recoverXA, args)...)
		if result.Stage != want {
			t.Fatalf("recover %v: stage %s, want %s: %v", args, result.Stage, want, result.Record)
		}
		return result.Record
	}
	if r := advance(recovery.Waiting, "--no-backup"); !slices.Equal(r.NoHead, []hotline.Party{"XB"}) {
		t.Fatalf("the running peer is reported as: %v", r)
	}
	if r := advance(recovery.NeedsRoot, "--held", "XB="+xb.export(t)); r.LargestHead().Receipt == nil {
		t.Errorf("the export has proven no tender or receipt: %+v", r.LargestHead())
	}
	// The peer's people would take the checkpoint from this file.
	var cosigned map[string]struct{ Note string }
	raw, err := os.ReadFile(witnessed)
	noError(t, err)
	noError(t, cbor.Unmarshal(raw, &cosigned))
	note, text := filepath.Join(t.TempDir(), "checkpoint"), cosigned["hotline/XA/1"].Note
	for _, bad := range []string{"", strings.Replace(text, "\n", "\n9", 1), strings.ReplaceAll(text, "XA", "XB")} {
		noError(t, os.WriteFile(note, []byte(bad), 0o600))
		cmd := exec.Command(bin.path("hotlined"), slices.Concat(recoverXA, []string{"--held", "XB=" + note})...)
		if out, _ := cmd.CombinedOutput(); cmd.ProcessState.ExitCode() != 2 {
			t.Errorf("the checkpoint %q was not refused: %s", bad, out)
		}
	}
	noError(t, os.WriteFile(note, []byte(text), 0o600))
	advance(recovery.NeedsRoot, "--held", "XB="+note)
	sign := exec.Command(bin.path("hotline"), "--passphrase", "file:pass", "recover", "sign", "recovery.json", "--dir", "XA", "--yes")
	sign.Dir = xa.dir
	if out, err := sign.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	advance(recovery.Opened, "--documents", filepath.Join(xa.dir, "XA/public"))
	xa.do(t, "start", "")
	xb.do(t, "alert", "XA")
	xb.awaitEntry(t, func(e invariants.Logged) bool {
		return e.Entry.Type == hotline.EntryReceipted && e.Entry.Parts.Receipt.Generation == 2
	})
}

// joinBoth starts hotlined as XA and the peer as XB, with this term to acknowledge a FLASH. The
// terms have no tests, so that no statement falls between two exports.
func (bin programFolder) joinBoth(t *testing.T, acknowledge time.Duration) (xa, xb drivenParty) {
	parties, folder := []drivenParty{bin.hotlined(t), bin.peer(t)}, t.TempDir()
	c := hotlinetest.Draft(hotlinetest.Terms("crisis"))
	c.Suite, c.ValidFrom = hotline.Suite3, network.Now()
	c.Terms.LineTest, c.Terms.LineAlarm, c.Terms.WatchTest = 0, 0, 0
	c.Terms.Acknowledge[0] = acknowledge.Milliseconds()
	for _, p := range parties {
		file := filepath.Join(t.TempDir(), "root.pub")
		p.do(t, "root", file)
		key, err := ceremony.LoadPublicKey(file, keys.PurposeRoot)
		noError(t, err)
		c.Parties = append(c.Parties, hotline.Member{Party: hotline.Party(key.Name), Root: key.Signing})
	}
	draft, err := ceremony.DraftConvention(*c, nil, nil, network.Now())
	noError(t, err)
	file := filepath.Join(folder, "draft.toml")
	noError(t, draft.Save(file, ceremony.WriteDraft))
	for _, p := range slices.Backward(parties) { // hotline signs last, and writes the document
		p.do(t, "sign", file)
	}
	for i, p := range parties {
		p.do(t, "directory", filepath.Join(folder, "convention-1.cbor"), p.address,
			filepath.Join(folder, "directory-"+string(c.Parties[i].Party)+"-1.cbor"))
	}
	for _, p := range parties {
		p.do(t, "start", folder)
		t.Cleanup(func() { p.do(t, "stop") })
		noError(t, network.PollUntil(t.Context(), "the node has begun its log", func() error {
			return exec.Command(p.command, "export", filepath.Join(t.TempDir(), "log")).Run()
		}))
	}
	parties[0].awaitEntry(t, func(e invariants.Logged) bool {
		d, ok := e.Content.(*hotline.Document)
		if !ok {
			return false
		}
		name, _ := ceremony.DocumentName(d.Raw)
		return name == "directory-XB-1.cbor"
	})
	return parties[0], parties[1]
}

func (bin programFolder) auditBoth(t *testing.T, xa, xb drivenParty) (found []audit.Observation, exit int) {
	var report struct{ Observations []audit.Observation }
	exit = bin.runJSON(t, &report, "hotline-audit", "replay", "--own-program", "XB", xa.export(t), xb.export(t))
	return report.Observations, exit
}

func (p drivenParty) do(t *testing.T, args ...string) {
	t.Helper()
	if out, err := exec.Command(p.command, args...).CombinedOutput(); err != nil {
		t.Fatalf("%v: %v\n%s", args, err, out)
	}
}

func (p drivenParty) export(t *testing.T) string {
	dir := filepath.Join(t.TempDir(), "log")
	p.do(t, "export", dir)
	return dir
}

func (p drivenParty) log(t *testing.T) []invariants.Logged {
	dir := p.export(t)
	note, err := os.ReadFile(filepath.Join(dir, export.FileCheckpoint))
	noError(t, err)
	head, err := tlog.ClaimedCheckpoint(note)
	noError(t, err)
	archive, err := tlog.OpenArchive(os.DirFS(dir), head.Size)
	noError(t, err)
	var entries [][]byte
	for entry, err := range archive.Entries(0, head.Size) {
		noError(t, err)
		entries = append(entries, slices.Clone(entry))
	}
	log, err := invariants.ReadLog(entries)
	noError(t, err)
	return log
}

func (p drivenParty) awaitEntry(t *testing.T, matches func(invariants.Logged) bool) (found invariants.Logged) {
	t.Helper()
	noError(t, network.PollEvery(t.Context(), time.Second/4, "the log has an entry", func() error {
		log := p.log(t)
		i := slices.IndexFunc(log, matches)
		if i < 0 {
			return errors.New("none matches")
		}
		found = log[i]
		return nil
	}))
	return found
}

// accepts matches the entry of an accepted statement of a kind.
func accepts(kind hotline.Kind) func(invariants.Logged) bool {
	return func(e invariants.Logged) bool {
		r, ok := e.Content.(*hotline.Received)
		return ok && r.Code == "" && e.Statement.Header.Kind == kind
	}
}
