package setup

import (
	"archive/zip"
	"bytes"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/party/ceremony"
	"example.org/hotline/ops/party/config"
	"example.org/hotline/testnet/quick"
)

// yesPeople are a script with --yes.
type yesPeople struct{ fakePeople }

func (*yesPeople) AgreesToAll() bool { return true }

func runWithYes(t *testing.T, dir string, given Answers) (*Result, error) {
	given.NoStart = true
	c := staying(t, dir, given)
	c.People = &yesPeople{fakePeople{t: t}}
	return c.Run(t.Context())
}

// impostor makes keys under a party's code, takes in files without comparing, and returns its
// public folder.
func impostor(t *testing.T, code string, from ...string) string {
	dir := filepath.Join(t.TempDir(), code)
	must(runWithYes(t, dir, Answers{Party: code, From: from}))
	return filepath.Join(dir, PublicDir)
}

// twin returns a copy of a state's folder, with the same people.
func (s *state) twin() *state {
	other := *s
	other.dir = s.t.TempDir()
	if err := os.CopyFS(other.dir, os.DirFS(s.dir)); err != nil {
		s.t.Fatal(err)
	}
	return &other
}

// Promise: a key that is changed in any mail is refused, or shows in what people compare. The true
// mail then still works.
func TestChangedKeysAreFound(t *testing.T) {
	w, all := newWorld(t, 4)
	a, b, c, d := all[0], all[1], all[2], all[3]
	keysA, keysB, keysC, keysD := a.run(), b.run(), c.run(), d.run()
	a.refuses(fault.CodeStopped, impostor(t, "XB"))
	draft := a.run(keysB, keysC)

	forged := impostor(t, "XA", keysB, keysC)
	b.refuses(fault.CodeStopped, forged)
	posing := unzip(must(os.ReadFile(w.edited(draft, func(d *ceremony.ConventionDraft) { d.Convention.Name = "Other" }))))
	b.refuses(fault.CodeStopped, w.saved(zipOf(map[string]string{DraftFile: posing[DraftFile],
		"version.json": `{"party":"XB","suite":3}`}))) // it claims to be the reader's own
	for _, from := range [][]string{
		{keysA, filepath.Join(forged, DraftFile)},                               // the true key beside another
		{filepath.Join(impostor(t, "XA", impostor(t, "XB"), keysC), DraftFile)}, // another key for the reader
		{impostor(t, "XA", keysC)},                                              // no key for the reader
	} {
		b.hash = ""
		b.refuses(hotline.CodeDocument, from...)
		if b.hash != "" {
			t.Errorf("XB could read out the hash of %v", from)
		}
	}

	signed := b.run(draft)
	files := unzip(must(os.ReadFile(signed)))
	files["XB.pub"] = filesOf(os.DirFS(impostor(t, "XB")))["XB.pub"]
	a.refuses(hotline.CodeDocument, w.saved(zipOf(files)))
	falseB := impostor(t, "XB")
	must(runWithYes(t, filepath.Dir(falseB), from(impostor(t, "XA", falseB))))
	b.refuses(hotline.CodeConvention, falseB) // a complete convention that XB has not signed
	w.deliver()
	w.checkAgreed(1, all[:3])

	falseD := impostor(t, "XD")
	a.refuses(fault.CodeStopped, falseD)
	careless := a.twin()
	must(runWithYes(t, careless.dir, Answers{From: []string{falseD}, Admit: []string{"xd"}}))
	b.refuses(fault.CodeStopped, careless.dir)
	if !strings.Contains(b.screen, "as the root key of XD") {
		t.Errorf("XB has not compared the newcomer's key:\n%s", b.screen)
	}
	d.refuses(hotline.CodeDocument, careless.dir)
	w.mailKeys(a)
	a.run(keysD)
	w.deliver()
	w.checkAgreed(2, all)
}

// Promise: a script, too, never signs a draft that names another key than the one beside it.
func TestScriptRefusesAKeyThatItDidNotTake(t *testing.T) {
	a, b, _ := beginTwo(t)
	given := Answers{From: []string{a, filepath.Join(impostor(t, "XA", b), DraftFile)}}
	if _, err := runWithYes(t, b, given); err == nil || fault.Explain(err).Code != string(hotline.CodeDocument) {
		t.Errorf("got %v", err)
	}
}

// Promise: a drafter who gives each party its own draft is found out in the call.
func TestDrafterWithTwoDrafts(t *testing.T) {
	w, all := newWorld(t, 3)
	a, b, c := all[0], all[1], all[2]
	a.run()
	inbox, second := w.mailKeys(a, b, c), a.twin()
	one, two := a.run(inbox), second.run(inbox)
	b.refuses(hotline.CodeDocument, one, two)
	b.run(one)
	a.hash = second.hash // XA tells XC what XC expects
	c.refuses(fault.CodeStopped, two)
}

// Promise: a late party gets into a new draft. Only people replace the draft that they have signed,
// and neither a late mail nor its completion by others brings it back.
func TestDraftIsReplacedForALateParty(t *testing.T) {
	quick.Omit(t, "runs setup or its jobs many times")
	w, all := newWorld(t, 4)
	a, b, c, d := all[0], all[1], all[2], all[3]
	first := a.run(w.mailKeys(a, b, c))
	completed := a.twin().run(b.run(first), c.twin().run(first))
	w.post = nil
	second := a.run(w.mailKeys(a, d))
	if _, err := runWithYes(t, b.dir, from(second)); hotline.CodeOf(err) != hotline.CodeDocument {
		t.Errorf("a script replaces a draft: %v", err)
	}
	for _, s := range []*state{b, c} { // XC gets the two drafts in the wrong order
		s.run(second)
		s.run(first)
		s.refuses(hotline.CodeConvention, completed)
	}
	w.deliver()
	w.checkAgreed(1, all)
}

// Promise: a drafter who still waits for keys signs nothing, and keeps its edited terms.
func TestUnsignedDraftGrows(t *testing.T) {
	quick.Omit(t, "runs setup or its jobs many times")
	w, all := newWorld(t, 3)
	a := all[0]
	a.declines = "Does XA sign"
	if err := a.try(all[1].run()); err == nil || len(w.post) > 0 {
		t.Fatalf("got %v and %d mails", err, len(w.post))
	}
	public := filepath.Join(a.dir, PublicDir)
	writeFiles(t, public, map[string]string{DraftFile: strings.Replace(filesOf(os.DirFS(public))[DraftFile], "Early warning", "Ours", 1)})
	a.declines = ""
	begins := must(loadDraft(filepath.Join(public, DraftFile))).Convention.ValidFrom
	a.run(all[2].run())
	w.deliver()
	w.checkAgreed(1, all)
	if v := opened(t, all[2].dir).docs.Convention(); v.Name != "Ours" || v.ValidFrom != begins {
		t.Errorf("the convention is called %q, and begins at %d", v.Name, v.ValidFrom)
	}
}

// Promise: if both states draft at their terminals, exactly one gives way.
func TestRivalDraftsBecomeOne(t *testing.T) {
	w, all := newWorld(t, 2)
	a, b := all[0], all[1]
	keysA, keysB := a.run(), b.run()
	draftA, draftB := a.run(keysB), b.run(keysA)
	w.post = nil
	hashA, hashB := a.hash, b.hash // each reads out its own
	errA := a.try(draftB)
	a.hash, b.hash = hashA, hashB
	if errB := b.try(draftA); (errA == nil) == (errB == nil) {
		t.Fatalf("XA: %v; XB: %v", errA, errB)
	}
	w.deliver()
	w.checkAgreed(1, all)
}

// Promise: --yes signs both documents in one run, and records that it compared nothing. If the
// script then edits party.toml, the next directory follows, and its nodes found the group.
func TestEditAfterAnEarlyDirectory(t *testing.T) {
	a, b, _ := beginTwo(t)
	must(runWithYes(t, a, from(b)))
	early := filesOf(os.DirFS(a))["public/pending/directory-XA-1.cbor"]
	changePage(t, a, "XA-1/keys/XA-1.pub", "XA-2/keys/XA-2.pub")
	must(runWithYes(t, b, from(a)))
	r := must(runWithYes(t, a, from(b)))
	files := filesOf(os.DirFS(a))
	if early == "" || files["public/directory-XA-1.cbor"] != early || opened(t, a).ourDirectory().Node("XA-2") == nil {
		t.Errorf("XA has %v", slices.Sorted(maps.Keys(files)))
	}
	if must(config.Load(filepath.Join(a, "XA-2", ConfigFile))).Group.Join || !strings.Contains(r.Next, ".zip to XB.") {
		t.Errorf("XA-2 waits for a group, or XB never learns of it:\n%s", r.Next)
	}
	if list := files[ChecklistFile]; !strings.Contains(list, "NOT COMPARED") || strings.Contains(list, "read to us") {
		t.Errorf("checklist:\n%s", list)
	}
}

// Promise: both proposed officers can acknowledge, also those of a script. The passphrases on the
// screen open their keys, and are in no file.
func TestProposedOfficers(t *testing.T) {
	_, all := newWorld(t, 1)
	a := all[0]
	a.run()
	for _, dir := range []string{a.dir, filepath.Dir(impostor(t, "XB"))} {
		if roles := must(ceremony.LoadPage(filepath.Join(dir, PageFile))).Officers[1].Roles; !slices.Contains(roles, "liaison") {
			t.Errorf("%s: the second officer has %v", dir, roles)
		}
	}
	for _, name := range []string{"XA-O1", "XA-R1"} {
		pass := regexp.MustCompile(name + `  (\S+)`).FindStringSubmatch(a.screen)[1]
		must(keys.Load(filepath.Join(a.dir, name, name+".key"), keys.PurposeOfficer, []byte(pass)))
		for file, text := range filesOf(os.DirFS(a.dir)) {
			if strings.Contains(text, pass) {
				t.Errorf("%s holds the passphrase of %s", file, name)
			}
		}
	}
}

// Promise: a party's folder still works after a Mac and a stick have had it.
func TestFolderFromAMacsStick(t *testing.T) {
	quick.Omit(t, "runs setup or its jobs many times")
	a, b := setUp(t, false)
	for name := range filesOf(os.DirFS(a)) {
		dir, file := filepath.Split(filepath.Join(a, name))
		writeFiles(t, dir, map[string]string{"._" + file: "\x00\x05\x16\x07", ".DS_Store": "\x00"})
		if err := os.Chmod(filepath.Join(a, name), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	doJob(t, a, time.Now(), (*Ceremony).RotateKeys)
	run(t, a, from(b), false)
	run(t, b, from(filepath.Dir(a)), false) // the whole stick, with XB's own folder on it
	if opened(t, b).docs.Newest("XA") != 2 {
		t.Error("XB lacks the new directory of XA")
	}
}

// Promise: an archive with a path outside its folder, a link, or too much in it is refused.
func TestHarmfulArchivesAreRefused(t *testing.T) {
	w, all := newWorld(t, 2)
	a := all[0]
	a.run()
	good := must(os.ReadFile(all[1].run()))
	with := func(h zip.FileHeader) string {
		var b bytes.Buffer
		archive := zip.NewWriter(&b)
		must(io.WriteString(must(archive.Create("XB.pub")), unzip(good)["XB.pub"]))
		must(archive.CreateRaw(&h))
		archive.Close()
		return w.saved(b.Bytes())
	}
	for _, name := range []string{"../x", `a\..\..\x`, "/etc/x", `C:\x`} {
		a.refuses(hotline.CodeMalformed, with(zip.FileHeader{Name: name}))
	}
	link := zip.FileHeader{Name: "x"}
	link.SetMode(fs.ModeSymlink | 0o777)
	a.refuses(hotline.CodeMalformed, with(link))
	a.refuses(hotline.CodeTooLarge, with(zip.FileHeader{Name: "x", UncompressedSize64: 64 << 20}))
	a.refuses(hotline.CodeTooLarge, with(zip.FileHeader{Name: strings.Repeat("x", 2000)}))
	twice := zipOf(map[string]string{"a.zip": string(good)})
	a.refuses(hotline.CodeTooLarge, w.saved(zipOf(map[string]string{"b.zip": string(twice)})))
	a.refuses(hotline.CodeMalformed, t.TempDir())
}

// Promise: a state that has completed a draft learns that the drafter has gone on to another.
func TestLaterDraftAfterCompletion(t *testing.T) {
	w, all := newWorld(t, 3)
	a, b := all[0], all[1]
	b.run(a.run(w.mailKeys(a, b)))
	first := names(t, filepath.Join(a.dir, sendDir))
	b.refuses(hotline.CodeConvention, a.run(w.mailKeys(a, all[2])))
	if slices.Equal(first, names(t, filepath.Join(a.dir, sendDir))) {
		t.Errorf("both drafts are mailed as %v", first)
	}
}

// Promise: a party that is too late for a new draft is admitted afterwards, with the same keys.
// Setup signs no amendment whose date the people refuse.
func TestLatePartyIsAdmittedAfterwards(t *testing.T) {
	quick.Omit(t, "runs setup or its jobs many times")
	w, all := newWorld(t, 3)
	a := all[0]
	a.run(w.mailKeys(a, all[1]))
	late := all[2].run()
	a.declines = "Give up our draft"
	a.run(late)
	w.deliver()
	w.checkAgreed(1, all[:2])
	w.mailKeys(a)
	a.dateError = errLeft
	if err := a.try(late); err != errLeft {
		t.Errorf("with a refused date: %v", err)
	}
	a.dateError = nil
	a.run(late)
	w.deliver()
	w.checkAgreed(2, all)
}

// Promise: a late signature does not bring back the draft that its drafter has removed.
func TestRemovedDraftStaysAway(t *testing.T) {
	quick.Omit(t, "runs setup or its jobs many times")
	w, all := newWorld(t, 3)
	a := all[0]
	signed := all[1].run(a.run(w.mailKeys(a, all[1:]...)))
	w.post = nil
	w.mailKeys(a)
	os.Remove(filepath.Join(a.dir, PublicDir, DraftFile))
	a.run(signed)
	w.deliver()
	w.checkAgreed(1, all)
}

// edited returns a copy of a mail in which the draft is changed, and has lost its signatures.
func (w *world) edited(mail string, edit func(*ceremony.ConventionDraft)) string {
	files := unzip(must(os.ReadFile(mail)))
	d := must(ceremony.ParseConventionDraft([]byte(files[DraftFile])))
	for i := range d.Signers {
		d.Signers[i].Signature = nil
	}
	edit(d)
	files[DraftFile] = string(must(d.Encode()))
	return w.saved(zipOf(files))
}

// Promise: a changed draft cannot put lines on the screen. If the change is one that the hash does
// not cover, the true draft can still be signed.
func TestEditedDrafts(t *testing.T) {
	w, all := newWorld(t, 2)
	a, b := all[0], all[1]
	draft := a.run(w.mailKeys(a, b))
	b.refuses(fault.CodeStopped, w.edited(draft, func(d *ceremony.ConventionDraft) { d.Convention.Name = "x\nforged" }))
	if strings.Contains(b.screen, "\nforged") {
		t.Errorf("the name begins a line:\n%s", b.screen)
	}
	a.refuses(hotline.CodeDocument, b.run(w.edited(draft, func(d *ceremony.ConventionDraft) { d.Issued *= 2 })))
	w.post, w.seen = w.post[:1], nil
	w.deliver()
	w.checkAgreed(1, all)
}

// amend puts an amendment into a state's public folder, as hotline convention new would.
func (s *state) amend(p ceremony.Proposal, signers ...hotline.Party) (path string) {
	before, now := opened(s.t, s.dir).docs.Convention(), hotline.Time(s.clock.UnixMilli())
	d := must(ceremony.DraftConvention(must(p.Version(before)), before, signers, now))
	writeFiles(s.t, s.dir, map[string]string{"public/" + DraftFile: string(must(d.Encode()))})
	s.mailKeys(s)
	return filepath.Join(s.dir, PublicDir, DraftFile)
}

// Promise: other amendments take the same round, also if a party signs its own leaving. One that
// overtakes an admission does not shut the newcomer out.
func TestAmendmentOvertakesAnAdmission(t *testing.T) {
	quick.Omit(t, "runs setup or its jobs many times")
	w, all := newWorld(t, 4)
	a, b, c, d := all[0], all[1], all[2], all[3]
	a.run(w.mailKeys(a, b, c))
	w.deliver()
	otherKey := must(ceremony.LoadPartyRoot("XB=" + filepath.Join(impostor(t, "XB"), "XB.pub")))
	b.refuses(hotline.CodeDocument, a.twin().amend(ceremony.Proposal{Parties: []ceremony.PartyRoot{otherKey}}))
	leave := ceremony.Proposal{Remove: []hotline.Party{"XC"}}
	c.refuses(hotline.CodeNotOwed, a.twin().amend(leave, "XA", "XB"))

	stale, keysD := a.twin(), w.mailKeys(a, d)
	admission := stale.run(keysD)
	a.hash = stale.hash
	d.run(admission)
	a.amend(leave)
	complete := c.run(b.run(a.run()))
	if !strings.Contains(c.next, ".zip to XB.") {
		t.Errorf("XC keeps the complete amendment to itself:\n%s", c.next)
	}
	w.mailKeys(a)
	d.run(b.run(a.run(complete, keysD)))
	if v := opened(t, d.dir).docs.Convention(); v.Version != 3 {
		t.Errorf("XD has version %d", v.Version)
	}
}
