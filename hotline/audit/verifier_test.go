package audit_test

import (
	"bytes"
	"context"
	"crypto/sha512"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"filippo.io/edwards25519"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/export"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/testnet/long"
)

// The verifier in testdata/verifier shares no code with this package: it was written in another
// language, with other libraries, from SPEC. Both must judge alike.

const verifierDir = "../testdata/verifier"

// otherVerifier is a running process of the verifier, which judges one export at a time. The end of
// the tests closes its input and ends the process.
type otherVerifier struct {
	sync.Mutex
	ask   *json.Encoder
	reply *json.Decoder
}

var startVerifier = sync.OnceValues(func() (*otherVerifier, error) {
	node, err := exec.LookPath("node")
	if err != nil {
		return nil, err
	}
	if _, err := os.Stat(filepath.Join(verifierDir, "node_modules", "cbor2")); err != nil {
		return nil, err
	}
	cmd := exec.Command(node, filepath.Join(verifierDir, "verify.mjs"), "exports")
	in, err := cmd.StdinPipe()
	if err != nil {
		return nil, err
	}
	out, err := cmd.StdoutPipe()
	if err != nil {
		return nil, err
	}
	return &otherVerifier{ask: json.NewEncoder(in), reply: json.NewDecoder(out)}, cmd.Start()
})

// verifier returns the other verifier. It skips the test if the other verifier cannot run, unless
// the environment requires it.
func verifier(t *testing.T) *otherVerifier {
	t.Helper()
	long.Test(t, "the other verifier is slow")
	v, err := startVerifier()
	if err != nil && os.Getenv("HOTLINE_VERIFIER_REQUIRED") != "" {
		t.Fatalf("%v: install node and run npm ci in hotline/testdata/verifier", err)
	}
	if err != nil {
		t.Skipf("%v: install node and run npm ci in hotline/testdata/verifier", err)
	}
	return v
}

// seen is the other verifier's judgement of an export.
type seen struct {
	Exit         int                 `json:"exit"`
	Error        string              `json:"error"` // of an unusable export
	Root         string              `json:"root"`
	Checked      map[string]uint64   `json:"checked"`
	Observations []audit.Observation `json:"observations"`
}

// first returns the code of the first observation of class protocol, or "".
func first(list []audit.Observation) audit.Code {
	for _, o := range list {
		if o.Class == audit.Protocol {
			return o.Code
		}
	}
	return ""
}

// lapsesOf returns the codes of the lapses, by party and entry.
func lapsesOf(list []audit.Observation) map[string]audit.Code {
	m := map[string]audit.Code{}
	for _, o := range list {
		if o.Class == audit.Terms {
			m[fmt.Sprint(o.Party, " ", o.Entry)] = o.Code
		}
	}
	return m
}

// judge returns the other verifier's judgement of an export. The zero convention means the one in
// the log.
func (v *otherVerifier) judge(t *testing.T, dir string, convention hotline.ID) *seen {
	t.Helper()
	return v.judgeWith(t, dir, convention, nil)
}

// judgeWith is judge with the archives of parties without a log.
func (v *otherVerifier) judgeWith(t *testing.T, dir string, convention hotline.ID, archives map[hotline.Party][]string) *seen {
	t.Helper()
	dir, err := filepath.Abs(dir)
	if err != nil {
		t.Fatal(err)
	}
	request := map[string]any{"dir": dir, "archives": archives}
	if archives == nil {
		delete(request, "archives")
	}
	if !convention.IsZero() {
		request["convention"] = convention.String()
	}
	v.Lock()
	defer v.Unlock()
	s := new(seen)
	if err := errors.Join(v.ask.Encode(request), v.reply.Decode(s)); err != nil {
		t.Fatalf("the verifier gives no judgement: %v", err)
	}
	if s.Exit == audit.ExitUnusable && !strings.HasPrefix(s.Error, "unusable: ") {
		t.Errorf("the verifier broke down: %s", s.Error)
	}
	return s
}

// bothJudge fails unless both verifiers give the same exit code, root, lapses and first broken rule
// for an export.
func bothJudge(t *testing.T, other *otherVerifier, dir string) *seen {
	t.Helper()
	theirs := other.judge(t, dir, hotline.ID{})
	r, err := audit.Replay(context.Background(), []string{dir}, audit.Options{TempDir: t.TempDir()})
	if err != nil {
		if !errors.Is(err, export.ErrUnusable) {
			t.Fatal(err)
		}
		if theirs.Exit != audit.ExitUnusable {
			t.Errorf("exit code %d for what cannot be judged: %v", theirs.Exit, err)
		}
		return theirs
	}
	defer r.Close()
	if theirs.Exit != r.ExitCode() {
		t.Errorf("exit code %d, the auditor %d\n%+v\n%+v", theirs.Exit, r.ExitCode(), theirs.Observations, r.Observations)
	}
	if theirs.Exit != audit.ExitUnusable && theirs.Root != r.Logs[0].Root {
		t.Errorf("root %s, the auditor %s", theirs.Root, r.Logs[0].Root)
	}
	if got, want := first(theirs.Observations), first(r.Observations); got != want {
		t.Errorf("first %q, the auditor %q\n%+v\n%+v", got, want, theirs.Observations, r.Observations)
	}
	if got, want := lapsesOf(theirs.Observations), lapsesOf(r.Observations); !maps.Equal(got, want) {
		t.Errorf("lapses %v, the auditor %v", got, want)
	}
	return theirs
}

// Promise: both verifiers find the same root and lapses in an honest log, and every proof in it is
// valid for both.
func TestTheOtherVerifierAgreesOnHonestExports(t *testing.T) {
	t.Parallel()
	node := verifier(t)
	w := lateStory(t)
	for _, code := range []hotline.Party{"XA", "XB"} {
		full := w.at(code).export()
		s := bothJudge(t, node, full)
		for _, what := range []string{"documents", "statements", "signatures", "tenders", "receipts"} {
			if s.Checked[what] == 0 {
				t.Errorf("%s: no %s were checked: %v", code, what, s.Checked)
			}
		}
		for _, with := range []hotline.Party{"XA", "XB"} {
			if with != code {
				pair := pairOf(t, full, with)
				bothJudge(t, node, pair)
				bothJudge(t, node, caseExport(t, pair, w.at(code).cases()[0]))
			}
		}
		for _, id := range w.at(code).cases() {
			bothJudge(t, node, caseExport(t, full, id))
		}
	}
	_, st := shortStory(t, "one")
	three := newWorld(t, terms(), "XA", "XB", "XC")
	a := three.at("XA")
	a.send(a.submit(a.Text(three.now, "XC", string(st.Header.From))), "XC")
	hidden := bothJudge(t, node, pairOf(t, a.export(), "XB"))
	if hidden.Checked["hidden leaves"] == 0 {
		t.Error("nothing was hidden from the third party")
	}
}

// Promise: both refuse a log of another convention than the one that the caller names.
func TestTheOtherVerifierHoldsAnExportToTheConvention(t *testing.T) {
	t.Parallel()
	node := verifier(t)
	w, _ := shortStory(t, "one")
	a := w.at("XA")
	dir := a.export()
	if s := node.judge(t, dir, a.Convention.ID); s.Exit != audit.ExitClean {
		t.Errorf("exit code %d: %+v", s.Exit, s.Observations)
	}
	if s := node.judge(t, dir, hotline.ID{1}); s.Exit != audit.ExitUnusable {
		t.Errorf("exit code %d under another convention", s.Exit)
	}
}

// Promise: both read a log of several tiles.
func TestTheOtherVerifierReadsEveryTile(t *testing.T) {
	t.Parallel()
	node := verifier(t)
	w := newWorld(t, terms(), "XA", "XB")
	a := w.at("XA")
	for range 300 {
		a.submit(a.Text(w.now, "XB", "one of many"))
	}
	dir := a.export()
	bothJudge(t, node, dir)
	for _, name := range []string{"tile/0/000", "tile/1/000.p/1", "tile/entries/000"} {
		damaged := copyDir(t, dir)
		flip(t, filepath.Join(damaged, name), 40)
		if s := bothJudge(t, node, damaged); s.Exit != audit.ExitUnusable {
			t.Errorf("%s: exit code %d", name, s.Exit)
		}
	}
}

// flip changes one bit of a file.
func flip(t *testing.T, name string, at int) {
	t.Helper()
	b, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	if at >= len(b) {
		at = len(b) - 1
	}
	b[at] ^= 1
	if err := os.WriteFile(name, b, 0o600); err != nil {
		t.Fatal(err)
	}
}

// Promise: both refuse an export with a damaged file.
func TestTheOtherVerifierRefusesDamagedFiles(t *testing.T) {
	t.Parallel()
	node := verifier(t)
	w, _ := shortStory(t, "one")
	alert := w.alertTo("XA", []hotline.Party{"XB"}, []hotline.Party{"XB"})
	full := w.at("XA").export()
	pair, one := pairOf(t, full, "XB"), caseOf(t, full, alert)
	tile, err := filepath.Glob(filepath.Join(full, "tile", "entries", "000.p", "*"))
	if err != nil || len(tile) != 1 {
		t.Fatalf("%v %v", tile, err)
	}
	entries, err := filepath.Rel(full, tile[0])
	if err != nil {
		t.Fatal(err)
	}
	hashes := filepath.Join("tile", "0", "000.p", filepath.Base(entries))
	stranger := w.at("XB").checkpoint(w.at("XA").entries)
	write := func(name string, b []byte) func(string) error {
		return func(dir string) error { return os.WriteFile(filepath.Join(dir, name), b, 0o600) }
	}
	bit := func(name string, at int) func(string) error {
		return func(dir string) error { flip(t, filepath.Join(dir, name), at); return nil }
	}
	remove := func(name string) func(string) error {
		return func(dir string) error { return os.RemoveAll(filepath.Join(dir, name)) }
	}
	for _, d := range []struct {
		name   string
		of     string
		damage func(dir string) error
	}{
		{"a bit of an entry", full, bit(entries, 400)},
		{"the length of an entry", full, bit(entries, 1)},
		{"a bit of a hash tile", full, bit(hashes, 9)},
		{"no hash tile", full, remove(hashes)},
		{"no tiles", full, remove("tile")},
		{"a file too many", full, write("notes.txt", []byte("x"))},
		{"a tile too many", full, write("tile/0/001", make([]byte, 32))},
		{"no checkpoint", full, remove(export.FileCheckpoint)},
		{"another party's checkpoint", full, write(export.FileCheckpoint, stranger)},
		{"a bit of the checkpoint's root", full, bit(export.FileCheckpoint, 30)},
		{"a bit of the checkpoint's signature", full, bit(export.FileCheckpoint, 140)},
		{"no head", full, remove(export.FileHead)},
		{"a bit of the head", full, bit(export.FileHead, 20)},
		{"a head with a byte after it", full, func(dir string) error {
			b, err := os.ReadFile(filepath.Join(dir, export.FileHead))
			if err != nil {
				return err
			}
			return os.WriteFile(filepath.Join(dir, export.FileHead), append(b, '\n'), 0o600)
		}},
		{"a bit of the bundle's header", pair, bit(export.FilePair, 12)},
		{"a bit of the last record", pair, bit(export.FilePair, 1<<30)},
		{"a bundle cut short", pair, func(dir string) error {
			name := filepath.Join(dir, export.FilePair)
			info, err := os.Stat(name)
			if err != nil {
				return err
			}
			return os.Truncate(name, info.Size()-5)
		}},
		{"no bundle", pair, remove(export.FilePair)},
		{"a bit of the header's case", one, bit(export.FileCase, 60)},
		{"a bit of the last record of a case", one, bit(export.FileCase, 1<<30)},
		{"a pair's bundle for a case", one, func(dir string) error {
			return os.Rename(filepath.Join(dir, export.FileCase), filepath.Join(dir, export.FilePair))
		}},
	} {
		t.Run(d.name, func(t *testing.T) {
			dir := copyDir(t, d.of)
			if err := d.damage(dir); err != nil {
				t.Fatal(err)
			}
			if s := bothJudge(t, node, dir); s.Exit != audit.ExitUnusable {
				t.Errorf("exit code %d", s.Exit)
			}
		})
	}
}

// Promise: both verifiers judge an export's cosigned checkpoint alike.
func TestTheOtherVerifierJudgesCosignatures(t *testing.T) {
	t.Parallel()
	node := verifier(t)
	w, _ := shortStory(t, "one")
	a, b := w.at("XA"), w.at("XB")
	full := a.export()
	older := a.checkpoint(a.entries[:len(a.entries)-2])
	c, err := tlog.ParseCheckpoint(older, "hotline/XA/1", a.Log.Public())
	if err != nil {
		t.Fatal(err)
	}
	note := slices.Clone(older)
	for _, key := range []*keys.Private{b.Witness, b.WitnessPQ} {
		line, err := tlog.Cosign(c, tlog.WitnessName("XB"), uint64(w.now/1000), key)
		if err != nil {
			t.Fatal(err)
		}
		note = append(note, line...)
	}
	name := filepath.Join(full, export.FileCosigned)
	if err := os.WriteFile(name, note, 0o600); err != nil {
		t.Fatal(err)
	}
	if s := bothJudge(t, node, full); s.Exit != audit.ExitClean || s.Checked["cosignatures"] != 2 {
		t.Errorf("exit code %d, %v", s.Exit, s.Checked)
	}
	bothJudge(t, node, pairOf(t, full, "XB"))
	flipped := slices.Clone(note)
	flipped[len(flipped)-100] ^= 1
	other := newWorld(t, terms(), "XA", "XB").at("XA")
	other.submit(other.Detection(other.w.now))
	for what, b := range map[string][]byte{
		"a bit of the last cosignature":   flipped,
		"a checkpoint of other leaves":    other.checkpoint(other.entries[:len(a.entries)-2]),
		"a checkpoint of another party":   b.checkpoint(a.entries[:3]),
		"a checkpoint of too many leaves": a.checkpoint(append(slices.Clone(a.entries), a.entries[1])),
	} {
		if err := os.WriteFile(name, b, 0o600); err != nil {
			t.Fatal(err)
		}
		if s := bothJudge(t, node, full); s.Exit != audit.ExitUnusable {
			t.Errorf("%s: exit code %d", what, s.Exit)
		}
	}
}

// Promise: both find the forgeries of a party that signs its tree again, with the same codes.
func TestTheOtherVerifierFindsForgeries(t *testing.T) {
	t.Parallel()
	node := verifier(t)
	w, _ := shortStory(t, "one")
	a, b := w.at("XA"), w.at("XB")
	stranger := a.Key(keys.Ed25519, "stranger")
	unknown := a.Make(a.Header(hotline.KindText, w.now, hotlinetest.To("XB")), &hotline.Note{Text: "x"}, stranger)
	bad := slices.Clone(a.Text(w.now, "XB", "two").Raw)
	bad[len(bad)-1] ^= 1
	next := hotline.Sequence{To: "XB", N: 2}
	change := func(p *peer, kind hotline.EntryType, change func(any)) string {
		entries := slices.Clone(p.entries)
		i := last(t, entries, kind)
		entries[i] = editEntry(t, entries[i], func(_ *hotline.Entry, c any) { change(c) })
		return p.exportOf(entries)
	}
	cut := slices.Clone(a.entries)
	cut[len(cut)-1] = append(slices.Clone(cut[len(cut)-1]), 0)
	lastBit := func(raw []byte) []byte { raw = slices.Clone(raw); raw[len(raw)-1] ^= 1; return raw }
	for _, f := range []struct {
		name string
		dir  string
		code audit.Code
	}{
		{"unknown key", a.exportOf(a.forge(a.entries, unknown.Raw, next)), audit.SignatureInvalid},
		{"bit of a signature", a.exportOf(a.forge(a.entries, bad, next)), audit.SignatureInvalid},
		{"bytes after an entry", a.exportOf(cut), audit.EntryMalformed},
		{"sequence left out", a.exportOf(a.forge(a.entries, a.Text(w.now, "XB", "2").Raw, hotline.Sequence{To: "XB", N: 3})),
			audit.DecisionDiffers},
		{"tender", change(b, hotline.EntryReceived, func(c any) {
			r := c.(*hotline.Received)
			r.Tender = lastBit(r.Tender)
		}), audit.TenderInvalid},
		{"receipt", change(a, hotline.EntryReceipted, func(c any) {
			r := c.(*hotline.Receipted)
			r.Receipt = lastBit(r.Receipt)
		}), audit.ReceiptInvalid},
	} {
		t.Run(f.name, func(t *testing.T) {
			if s := bothJudge(t, node, f.dir); first(s.Observations) != f.code {
				t.Errorf("observed %+v, want %s", s.Observations, f.code)
			}
		})
	}
}

// Promise: if a sender signed another tree than the shown one, in a tender next to a receipt or in
// an anchor, both report the same code at the same place. If the tender is not the receipted one,
// the receipt is invalid.
func TestTheOtherVerifierFindsForksInOneLog(t *testing.T) {
	t.Parallel()
	node := verifier(t)
	w, st := shortStory(t, "one")
	a := w.at("XA")
	w.pass(minute)
	next := a.submit(a.Text(w.now, "XB", "two"))
	a.send(next, "XB")
	rewrite := func(entries [][]byte) [][]byte {
		entries = slices.Clone(entries)
		entries[1] = editEntry(t, entries[1], func(e *hotline.Entry, _ any) { e.Salt[0] ^= 1 })
		return entries
	}
	// contradicts two statements; the lower index is reported
	tender := a.exportOf(rewrite(a.entries))
	entries := slices.Clone(a.entries)
	i := last(t, entries, hotline.EntryReceipted)
	entries[i] = editEntry(t, entries[i], func(_ *hotline.Entry, c any) {
		r := c.(*hotline.Receipted)
		r.Tender = slices.Clone(r.Tender)
		r.Tender[len(r.Tender)-1] ^= 1
	})
	unsigned := accompliceExport(t)
	three := newWorld(t, terms(), "XA", "XB", "XC")
	c := three.at("XA")
	size := uint64(len(c.entries))
	three.pass(second)
	c.anchored("XB", c.anchor("XB", "XC"))
	for _, f := range []struct {
		name, dir string
		code      audit.Code
		at        uint64
	}{
		{"tender", tender, audit.Fork, a.results[st.ID].Index},
		{"tender, pair export", pairOf(t, tender, "XB"), audit.Fork, a.results[st.ID].Index},
		{"anchor", c.exportOf(rewrite(c.entries)), audit.Fork, size - 1},
		{"tender that was not receipted", a.exportOf(entries), audit.ReceiptInvalid, uint64(i)},
	} {
		t.Run(f.name, func(t *testing.T) {
			s := bothJudge(t, node, f.dir)
			if len(s.Observations) != 1 || s.Observations[0].Code != f.code || s.Observations[0].Entry != f.at ||
				s.Observations[0].Party != "XA" {
				t.Errorf("observed %+v, want %s in entry %d alone", s.Observations, f.code, f.at)
			}
			if o := audited(t, f.dir).Observations[0]; o.Code != f.code || o.Entry != f.at {
				t.Errorf("the auditor observed %+v, want %s in entry %d", o, f.code, f.at)
			}
		})
	}
	if s := bothJudge(t, node, unsigned); s.Exit != audit.ExitClean { // no signature contradicts this log
		t.Errorf("observed %+v", s.Observations)
	}
}

// Promise: both find a false head of its own log in a statement.
func TestTheOtherVerifierFindsFalseHeads(t *testing.T) {
	t.Parallel()
	node := verifier(t)
	for what, beyond := range map[string]int{"another root": 0, "the entry itself": 1, "beyond the end": 1000} {
		w := newWorld(t, terms(), "XA", "XB")
		a, b := w.at("XA"), w.at("XB")
		st := a.submit(textWithHead(a, uint64(len(b.entries)+beyond), tlog.Hash{1}))
		b.submit(b.Detection(w.now))
		a.deliver(st, "XB")
		s := bothJudge(t, node, b.export())
		if o := s.Observations; len(o) != 1 || o[0].Code != audit.HeadNotInLog || o[0].Party != "XA" || o[0].Entry != a.results[st.ID].Index {
			t.Errorf("%s: observed %+v", what, o)
		}
	}
}

// Promise: both find a closing head that a tender of the closed log contradicts.
func TestTheOtherVerifierHoldsClosingsToWhatWasSigned(t *testing.T) {
	t.Parallel()
	node := verifier(t)
	for _, signed := range []bool{true, false} {
		w := newWorld(t, terms(), "XA", "XB")
		a, b := w.at("XA"), w.at("XB")
		a.deliver(a.submit(a.Text(w.now, "XB", "words")), "XB")
		root, want := rootOf(a.entries), audit.Code("")
		if !signed {
			root, want = hotline.ID{1}, audit.ClosedOtherwise
		}
		b.do(closingCommand(a, len(a.entries), root))
		s := bothJudge(t, node, b.export())
		if first(s.Observations) != want ||
			want != "" && (s.Observations[0].Party != "XA" || s.Observations[0].Entry != uint64(len(a.entries)-1)) {
			t.Errorf("observed %+v, want %q of XA", s.Observations, want)
		}
	}
}

// addTorsionPoint returns an Ed25519 signature with a point of order 2 added to R. It is valid only
// by the equation with the cofactor.
func addTorsionPoint(t *testing.T, seed [32]byte, msg []byte) []byte {
	t.Helper()
	scalar := func(parts ...[]byte) *edwards25519.Scalar {
		h := sha512.Sum512(bytes.Join(parts, nil))
		s, err := edwards25519.NewScalar().SetUniformBytes(h[:])
		if err != nil {
			t.Fatal(err)
		}
		return s
	}
	h := sha512.Sum512(seed[:])
	secret, err := edwards25519.NewScalar().SetBytesWithClamping(h[:32])
	if err != nil {
		t.Fatal(err)
	}
	minusOne := append(append([]byte{0xec}, bytes.Repeat([]byte{0xff}, 30)...), 0x7f) // y = -1
	two, err := new(edwards25519.Point).SetBytes(minusOne)
	if err != nil {
		t.Fatal(err)
	}
	nonce := scalar(h[32:], msg)
	point := new(edwards25519.Point).ScalarBaseMult(nonce)
	point.Add(point, two)
	k := scalar(point.Bytes(), new(edwards25519.Point).ScalarBaseMult(secret).Bytes(), msg)
	return append(point.Bytes(), edwards25519.NewScalar().MultiplyAdd(k, secret, nonce).Bytes()...)
}

// Promise: each signature is valid for both verifiers or for neither, since both use the same
// equation of RFC 8032 (CORE §3.1).
func TestBothVerifiersKnowOneEquation(t *testing.T) {
	t.Parallel()
	node := verifier(t)
	a := promptStory(t, "XA", "XB").at("XA")
	dir := a.export()
	note := mustRead(t, dir, export.FileCheckpoint)
	text, lines, err := tlog.SplitNote(note)
	if err != nil {
		t.Fatal(err)
	}
	line, err := base64.StdEncoding.DecodeString(lines[0].Base64)
	if err != nil {
		t.Fatal(err)
	}
	sig := addTorsionPoint(t, a.Seed("log"), []byte(text))
	again := text + "\n\u2014 " + lines[0].Name + " " + base64.StdEncoding.EncodeToString(append(line[:4], sig...)) + "\n"
	if err := os.WriteFile(filepath.Join(dir, export.FileCheckpoint), []byte(again), 0o600); err != nil {
		t.Fatal(err)
	}
	if s := bothJudge(t, node, dir); s.Exit != audit.ExitUnusable {
		t.Errorf("exit code %d", s.Exit)
	}
}
