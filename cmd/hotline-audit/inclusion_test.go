package main

import (
	"encoding/hex"
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	formats "github.com/transparency-dev/formats/note"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/render"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/hotlinetest"
)

// inclusionFixture holds the files of an outsider, in one directory.
type inclusionFixture struct {
	t          *testing.T
	dir        string
	convention hotline.ID
	leaf       string
	outside    string // the verifier key of the witness that has cosigned the file "outside"
}

func (o *inclusionFixture) put(name string, b []byte) {
	o.t.Helper()
	if err := os.MkdirAll(filepath.Dir(filepath.Join(o.dir, name)), 0o700); err != nil {
		o.t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(o.dir, name), b, 0o600); err != nil {
		o.t.Fatal(err)
	}
}

// newInclusionFixture returns a text from XA to XB with its proof: entry 1 of 2, under a checkpoint
// that all other parties have cosigned.
func newInclusionFixture(t *testing.T, codes ...hotline.Party) *inclusionFixture {
	t.Helper()
	return newInclusionFixtureWithScope(t, hotline.PairScope("XA", "XB"), codes...)
}

// newInclusionFixtureWithScope is newInclusionFixture with the scope under which XA logs the text.
func newInclusionFixtureWithScope(t *testing.T, scope hotline.Scope, codes ...hotline.Party) *inclusionFixture {
	t.Helper()
	o := &inclusionFixture{t: t, dir: t.TempDir()}
	var list []*hotlinetest.Party
	for _, c := range codes {
		list = append(list, hotlinetest.NewParty(c, "inclusion"))
	}
	convention := hotlinetest.Convention(hotlinetest.Terms("crisis"), list...)
	o.convention = convention.ID
	o.put("documents/convention.cbor", convention.Raw)
	for _, p := range list {
		o.put("documents/"+string(p.Code)+".cbor", p.Directory(1).Raw)
	}
	a := list[0]
	j := hotlinetest.NewJournal(a, hotlinetest.Epoch)
	j.Append(hotline.EntrySent, hotlinetest.Epoch, scope, hotline.Outside, &hotline.Sent{Sequences: []hotline.Sequence{{To: "XB", N: 1}},
		Directory: 1, Convention: 1, Voters: 1, Statement: a.Text(hotlinetest.Epoch, "XB", "words").Raw})
	genesis, leaf := tlog.LeafHash(j.Entries[0]), tlog.LeafHash(j.Entries[1])
	var tree tlog.Frontier
	tree.Append(genesis)
	tree.Append(leaf)
	head := tlog.Checkpoint{Origin: tlog.Origin("XA", 1), Size: 2, Root: tree.Root()}
	note, err := tlog.SignCheckpoint(head, a.Log)
	if err != nil {
		t.Fatal(err)
	}
	o.putOutsideProofs(a.Key(keys.Ed25519, "outside"), head, &tlog.Proof{Index: 1, Path: []tlog.Hash{genesis}, Checkpoint: note})
	for _, p := range list[1:] {
		for _, k := range []*keys.Private{p.Witness, p.WitnessPQ} {
			line, err := tlog.Cosign(head, tlog.WitnessName(string(p.Code)), 1_800_000_000, k)
			if err != nil {
				t.Fatal(err)
			}
			note = append(note, line...)
		}
	}
	proof := &tlog.Proof{Index: 1, Path: []tlog.Hash{genesis}, Checkpoint: note}
	o.put("good", proof.Encode())
	o.put("entry", j.Entries[1])
	o.put("other", j.Entries[0])
	proof.Index = 0
	o.put("place", proof.Encode())
	proof.Index, proof.Checkpoint = 1, []byte(strings.Replace(string(note), "hotline/XA/1\n2\n", "hotline/XA/1\n3\n", 1))
	o.put("forged", proof.Encode())
	o.leaf = hex.EncodeToString(leaf[:])
	return o
}

// putOutsideProofs writes p with the line of an outside witness, and with a line for another tree.
func (o *inclusionFixture) putOutsideProofs(key *keys.Private, head tlog.Checkpoint, p *tlog.Proof) {
	o.outside = outsideKey(o.t, "witness.example", key)
	note := p.Checkpoint
	for name, root := range map[string]tlog.Hash{"outside": head.Root, "outside-forged": {1}} {
		head.Root = root
		line, err := tlog.Cosign(head, "witness.example", 1_800_000_001, key)
		if err != nil {
			o.t.Fatal(err)
		}
		p.Checkpoint = slices.Concat(note, line)
		o.put(name, p.Encode())
	}
}

func outsideKey(t *testing.T, name string, key *keys.Private) string {
	text, err := formats.VKeyToCosignatureV1(tlog.VerifierKey(name, key.Public()))
	if err != nil {
		t.Fatal(err)
	}
	return text
}

// Promise: an outside witness counts only by the key that the reader gives, and only under a
// convention that the reader knows. The page's verdict blames the files only if they are at fault.
func TestInclusionWithAnOutsideWitness(t *testing.T) {
	o := newInclusionFixture(t, "XA", "XB")
	t.Chdir(o.dir)
	pin, key := " --convention "+o.convention.String(), " --witness "+o.outside
	impostor := " --witness " + outsideKey(t, "witness.example", hotlinetest.NewParty("XB", "impostor").Witness)
	o.put("empty/letter", nil)
	for _, c := range []struct {
		args, banner string
		code         int
		says, omits  string
	}{
		{"outside" + pin + key, "witnessed", 0, "by witness.example no later than 2027-01-15 08:00:01.000Z", "independent witness"},
		{"outside" + pin + key + key + " --json", "witnessed", 0,
			`"outside_witnesses":[{"name":"witness.example","seconds":1800000001}],"others":0`, "unmatched"},
		{"outside --json" + pin + key, "witnessed", 0, `"status":`, `"status":0`},
		{"outside" + pin, "unwitnessed", 0, "--witness", "NOT PROVEN"},
		{"outside" + pin + impostor, "unwitnessed", 0, "matches no signature", "witnessed: by"},
		{"good" + pin + key, "unwitnessed", 0, "matches no signature", "by witness.example"},
		{"outside" + key, "unproven", 0, "NOT PROVEN", "not judged"},
		{"outside --json", "unproven", 0, `"pinned":false`, "NOT PROVEN"},
		{"outside" + pin, "unwitnessed", 0, "addressed: to XB; the proof does not show that it arrived", "NOT PROVEN"},
		{"forged" + pin, "refused", 2, "checkpoint refused", "missing"},
		{"outside-forged" + pin + key, "refused", 2, "cosignature refused", "logged"},
		{"outside --convention " + strings.Repeat("ab", 32), "foreign", 2, "convention", "logged"},
		{"outside --documents empty" + pin, "unchecked", 2, "no convention", "logged"},
	} {
		code, out, errs := runCommand(strings.Fields("inclusion --documents documents --entry entry --banner banner " + c.args)...)
		if out += errs; code != c.code || !strings.Contains(out, c.says) || strings.Contains(out, c.omits) {
			t.Errorf("%s: exit %d, %s", c.args, code, out)
		}
		var got banner
		raw, err := os.ReadFile("banner")
		if err != nil || json.Unmarshal(raw, &got) != nil || got.Code != c.banner || strings.Contains(string(raw), "dossier.") {
			t.Errorf("%s: %s, %v", c.args, raw, err)
		}
	}
	runCommand("report", ".", "--banner", "banner")
	if raw, err := os.ReadFile("banner"); !strings.Contains(string(raw), `"code":"unchecked"`) {
		t.Errorf("a proof that was given as exports: %s, %v", raw, err)
	}
}

// Promise: an outsider with a proof, the entry or its leaf hash, and the documents learns the
// statement's place, its witnesses, and their independence. A proof of another entry, a forged one,
// and missing documents end with 2.
func TestInclusionForAnOutsider(t *testing.T) {
	three, two := newInclusionFixture(t, "XA", "XB", "XC"), newInclusionFixture(t, "XA", "XB")
	for _, c := range []struct {
		of   *inclusionFixture
		args string
		code int
		want string
	}{
		{three, "good --entry entry", 0, "logged: entry 1 of the log of XA, generation 1, under its checkpoint of 2 entries"},
		{three, "good --entry entry", 0, "witnessed: by XC no later than 2027-01-15 08:00:00.000Z by its clock (independent)"},
		{three, "good --entry entry", 0,
			"witnessed: by XB no later than 2027-01-15 08:00:00.000Z by its clock (not independent: it is concerned)"},
		{three, "good --entry entry", 0, "holds: text "},
		{three, "good --entry entry --convention " + three.convention.String(), 0, "logged: "},
		{three, "good --leaf " + three.leaf, 0,
			"by XC no later than 2027-01-15 08:00:00.000Z by its clock (whether it is independent cannot be said without the entry)"},
		{three, "good --entry entry --json", 0, `{"party":"XC","seconds":1800000000,"independent":true}`},
		{two, "good --entry entry", 0, "no independent witness exists"},
		{two, "good --entry entry", 0, "by its clock (not independent: one of two parties)"},
		{three, "good --entry other", 2, "proof does not hold"},
		{three, "good --leaf " + strings.Repeat("ab", 32), 2, "proof does not hold"},
		{three, "place --entry entry", 2, "proof does not hold"},
		{three, "forged --entry entry", 2, "checkpoint refused"},
		{three, "entry --entry entry", 2, "proof does not hold"},
		{three, "good --entry good", 2, "the entry cannot be read"},
		{three, "good --entry entry --convention " + strings.Repeat("ab", 32), 2, "convention"},
		{three, "good --entry entry --leaf " + three.leaf, 2, "either --entry or --leaf"},
		{three, "good", 2, "either --entry or --leaf"},
	} {
		t.Chdir(c.of.dir)
		code, out, errs := runCommand(append([]string{"inclusion", "--documents", "documents"}, strings.Fields(c.args)...)...)
		if code != c.code || !strings.Contains(out+errs, c.want) || strings.Count(errs, "\n") > 1 ||
			(code != audit.ExitClean) != (out == "") {
			t.Errorf("%s: exit %d, %s%s; want %d, %s", c.args, code, out, errs, c.code, c.want)
		}
	}
	if err := os.Remove(filepath.Join(three.dir, "documents", "XA.cbor")); err != nil {
		t.Fatal(err)
	}
	t.Chdir(three.dir)
	if code, _, errs := runCommand("inclusion", "--documents", "documents", "good", "--entry", "entry"); code != audit.ExitUnusable ||
		!strings.Contains(errs, "no directory of XA") {
		t.Errorf("without XA's directory: exit %d, %s", code, errs)
	}
}

// Promise: the sender's signature covers the parties that a statement concerns. If a log files the
// statement under other parties, its addressee still does not count as an independent witness.
func TestInclusionUnderAnotherScope(t *testing.T) {
	for _, scope := range []hotline.Scope{hotline.Common(), hotline.PairScope("XA", "XC")} {
		o := newInclusionFixtureWithScope(t, scope, "XA", "XB", "XC", "XD")
		t.Chdir(o.dir)
		_, out, errs := runCommand("inclusion", "--documents", "documents", "good", "--entry", "entry")
		for party, want := range map[string]string{"XB": "not independent: it is concerned", "XD": "independent"} {
			if line := "witnessed: by " + party + " no later than 2027-01-15 08:00:00.000Z by its clock (" +
				want + ")"; !strings.Contains(out, line) {
				t.Errorf("%v: want %s\n%s%s", scope, line, out, errs)
			}
		}
	}
}

// Promise: the proof of an exercise's warning cannot pass for that of a real one.
func TestInclusionMarksAnExercise(t *testing.T) {
	for _, status := range []hotline.Status{hotline.Actual, hotline.Exercise} {
		x := &audit.Inclusion{Party: "XA", Statement: &audit.Shown{Kind: "alert", From: "XA", Status: status}}
		var text strings.Builder
		if err := render.WriteInclusion(x, &text); err != nil {
			t.Fatal(err)
		}
		for _, shown := range []string{text.String(), describeInclusion(codebook.Open(codebook.English), x)[0]} {
			if strings.Contains(shown, "EXERCISE") != (status == hotline.Exercise) {
				t.Errorf("%v: %s", status, shown)
			}
		}
	}
}

// Promise: a proof under a log key that no given directory has is not called forged: the reader is
// sent for the newer directory. With that, a forged signature is refused as one.
func TestInclusionAfterANewLogKey(t *testing.T) {
	o := newInclusionFixture(t, "XA", "XB")
	t.Chdir(o.dir)
	a := hotlinetest.NewParty("XA", "inclusion")
	hotlinetest.Convention(hotlinetest.Terms("crisis"), a, hotlinetest.NewParty("XB", "inclusion"))
	key, directory := a.Key(keys.Ed25519, "second log"), a.Page(2)
	directory.Log = key.Public()
	leaf := tlog.LeafHash([]byte("entry"))
	note, err := tlog.SignCheckpoint(tlog.Checkpoint{Origin: tlog.Origin("XA", 1), Size: 1, Root: leaf}, key)
	if err != nil {
		t.Fatal(err)
	}
	o.put("rotated", (&tlog.Proof{Checkpoint: note}).Encode())
	o.put("forged", (&tlog.Proof{Checkpoint: []byte(strings.Replace(string(note), "\n1\n", "\n2\n", 1))}).Encode())
	check := func(file string, wantExit int, wantBanner string, asksForDirectory bool) {
		t.Helper()
		code, _, errs := runCommand("inclusion", file, "--documents", "documents", "--leaf", hex.EncodeToString(leaf[:]),
			"--convention", o.convention.String(), "--banner", "banner")
		var got banner
		raw, err := os.ReadFile("banner")
		if err != nil || json.Unmarshal(raw, &got) != nil {
			t.Fatalf("%s: %s, %v", file, raw, err)
		}
		advised := slices.Contains(got.Advice, codebook.Open(codebook.English).Text("dossier.advice-no-directory"))
		if code != wantExit || got.Code != wantBanner || advised != asksForDirectory ||
			strings.Contains(errs, "folder documents") != asksForDirectory {
			t.Errorf("%s: exit %d, %s%s", file, code, errs, raw)
		}
	}
	check("rotated", audit.ExitUnusable, "unchecked", true)
	o.put("documents/XA-2.cbor", a.SignDirectory(directory))
	check("rotated", audit.ExitClean, "unwitnessed", false)
	check("forged", audit.ExitUnusable, "refused", false)
}
