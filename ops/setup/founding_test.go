package setup

import (
	"archive/zip"
	"bytes"
	"cmp"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"math/rand/v2"
	"os"
	"path"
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
	"example.org/hotline/testnet/long"
	"example.org/hotline/testnet/quick"
)

// world holds states whose people sit at terminals, and the mail between them.
type world struct {
	t      *testing.T
	states map[string]*state
	random *rand.Rand
	post   []letter // not yet delivered
	seen   []letter // delivered, and may come again
	clock  time.Time

	mails, sittings, prompts int
}

type letter struct {
	to   string
	data []byte
}

// state is a party with its people. They compare honestly, and say yes to all else.
type state struct {
	*world
	code, dir string
	screen    string
	hash      string // the last one on their screen, which they read out when called
	next      string // the last lines of their last run
	declines  string // a part of a question that they answer with no
	dateError error  // their answer to the date of a draft
	typos     int    // how many of their next passphrases are wrong

	share, warnings string // their answers about the terms, if they draft
	beforeSigning   string // their screen when they were asked to sign a convention
}

var (
	hashOnScreen = regexp.MustCompile(`(?:this hash|Yours is):\s+((?:[0-9a-f]{8} ?){8})`)
	keyOnScreen  = regexp.MustCompile(`(?s).*as the root key of (\w+):\s+([^\n]+)`)
	sendOnScreen = regexp.MustCompile(`Send (.*\.zip) to ([A-Z, ]+)\.`)
)

func newWorld(t *testing.T, n int) (*world, []*state) {
	w := &world{t: t, states: map[string]*state{}, random: rand.New(rand.NewPCG(1, uint64(n))), clock: time.Now()}
	var list []*state
	for i := range n {
		s := &state{world: w, code: fmt.Sprintf("X%c", 'A'+i), share: "two-thirds"}
		s.dir = filepath.Join(t.TempDir(), s.code)
		w.states[s.code] = s
		list = append(list, s)
	}
	return w, list
}

func (s *state) AtTerminal() bool { return true }

func (s *state) ConfirmDate(*hotline.Convention, string) error { return s.dateError }

func (s *state) Tell(format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	s.screen += text + "\n"
	if m := hashOnScreen.FindStringSubmatch(text); m != nil {
		s.hash = m[1]
	}
}

func (s *state) Answer(q Question) (string, error) {
	s.prompts++
	answers := map[string]string{"party": s.code, "node": fmt.Sprint("192.0.2.", s.code[1]), "wake": "ntfy",
		"wake-set ntfy.url": "https://ntfy.example.org", "telephone": "+00 0 0100"}
	switch {
	case strings.HasPrefix(q.Text, "Who must sign"):
		return cmp.Or(s.share, q.Usual), nil
	case strings.HasPrefix(q.Text, "Keep these two terms"):
		return cmp.Or(s.warnings, q.Usual), nil
	}
	return cmp.Or(answers[q.Flag], q.Usual), nil
}

func (s *state) Secret(label string, fresh bool) ([]byte, error) {
	s.prompts++
	if fresh {
		s.prompts++ // it is typed twice
	}
	if strings.Contains(label, "root key") {
		s.sittings++
	}
	if s.typos > 0 {
		s.typos--
		return []byte("a typo"), nil
	}
	return []byte("secret"), nil
}

func (s *state) Agree(question string) (bool, error) {
	s.prompts++
	if readers, ok := strings.CutPrefix(question, "Did you hear the same hash from "); ok {
		heard := 0
		for _, code := range splitList(strings.TrimSuffix(readers, "?")) {
			if theirs := s.states[code].hash; theirs == s.hash {
				heard++
			} else if theirs != "" {
				return false, nil
			}
		}
		return heard > 0, nil
	}
	if strings.Contains(question, "sign the convention") {
		s.beforeSigning = s.screen
	}
	if question == "Are all groups the same?" {
		m := keyOnScreen.FindStringSubmatch(s.screen)
		return s.states[m[1]].root().Fingerprint() == m[2], nil
	}
	return s.declines == "" || !strings.Contains(question, s.declines), nil
}

func (s *state) root() *ceremony.PublicKey {
	return must(ceremony.LoadPublicKey(filepath.Join(s.dir, "root.pub"), keys.PurposeRoot))
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// try runs setup, and posts what its last lines say to send.
func (s *state) try(from ...string) error {
	s.screen = ""
	s.clock = s.clock.Add(time.Second)
	c := Ceremony{Dir: s.dir, Given: Answers{From: from, NoStart: true}, People: s, Now: func() time.Time { return s.clock },
		Cost: keys.TestnetCost()}
	r, err := c.Run(s.t.Context())
	if err != nil {
		return err
	}
	s.next = r.Next
	s.Tell("%s", r.Next)
	if m := sendOnScreen.FindStringSubmatch(r.Next); m != nil {
		data := must(os.ReadFile(m[1]))
		s.checkNoSecret(data)
		for _, to := range splitList(m[2]) {
			s.post = append(s.post, letter{to, data})
			s.mails++
		}
	}
	return nil
}

// run is try without failure. It returns a copy of the file that the state has packed.
func (s *state) run(from ...string) string {
	s.t.Helper()
	if err := s.try(from...); err != nil {
		s.t.Fatalf("%s: %v\n%s", s.code, err, s.screen)
	}
	files := names(s.t, filepath.Join(s.dir, sendDir))
	if len(files) != 1 {
		s.t.Fatalf("%s must choose from %v", s.code, files)
	}
	return s.saved(must(os.ReadFile(filepath.Join(s.dir, sendDir, files[0]))))
}

// refuses expects setup to fail with code, and to leave the public folder as it was.
func (s *state) refuses(code hotline.Code, from ...string) {
	s.t.Helper()
	public := os.DirFS(filepath.Join(s.dir, PublicDir))
	before := filesOf(public)
	if err := s.try(from...); err == nil || fault.Explain(err).Code != string(code) {
		s.t.Fatalf("%s: got %v, want %s\n%s", s.code, err, code, s.screen)
	}
	if !maps.Equal(before, filesOf(public)) {
		s.t.Errorf("%s has kept something of what it refused", s.code)
	}
}

func (s *state) checkNoSecret(archive []byte) {
	pass := strings.TrimSpace(string(must(os.ReadFile(filepath.Join(s.dir, "group", "passphrase")))))
	allowed := regexp.MustCompile(`^(X.\.pub|sender-key\.txt|version\.json|convention\.toml|convention-\d\.cbor|(pending/)?directory-X.-\d\.cbor)$`)
	for name, text := range unzip(archive) {
		if !allowed.MatchString(name) || strings.Contains(text, "-----BEGIN") || strings.Contains(text, pass) {
			s.t.Errorf("%s mails %s", s.code, name)
		}
	}
}

func filesOf(fsys fs.FS) map[string]string {
	files := map[string]string{}
	fs.WalkDir(fsys, ".", func(name string, e fs.DirEntry, err error) error {
		if err == nil && !e.IsDir() {
			files[name] = string(must(fs.ReadFile(fsys, name)))
		}
		return nil
	})
	return files
}

func unzip(data []byte) map[string]string {
	return filesOf(must(zip.NewReader(bytes.NewReader(data), int64(len(data)))))
}

func zipOf(files map[string]string) []byte {
	var b bytes.Buffer
	w := zip.NewWriter(&b)
	for _, name := range slices.Sorted(maps.Keys(files)) {
		must(io.WriteString(must(w.Create(name)), files[name]))
	}
	w.Close()
	return b.Bytes()
}

func (w *world) saved(data []byte) string {
	dir := w.t.TempDir()
	writeFiles(w.t, dir, map[string]string{"mail (1).zip": string(data)})
	return filepath.Join(dir, "mail (1).zip")
}

// repacked returns a letter as somebody may have packed it again on the way.
func (w *world) repacked(data []byte) []byte {
	files := map[string]string{}
	switch w.random.IntN(4) {
	case 0:
		return data
	case 1: // all attachments of a mail
		files["letter.txt"], files["a.ZIP"] = "Dear colleagues", string(data)
	case 2: // Windows, in a Russian code page
		const folder = "\x8f\xa0\xaf\xaa\xa0\\"
		files[folder], files[folder+"desktop.ini"] = "", "[.ShellClassInfo]"
		for name, text := range unzip(data) {
			if !strings.HasSuffix(name, ".cbor") {
				text = "\ufeff" + strings.ReplaceAll(text, "\n", "\r\n")
			}
			files[folder+strings.ReplaceAll(name, "/", `\`)] = text
		}
	case 3: // macOS
		files["mail/.DS_Store"] = "\x00"
		for name, text := range unzip(data) {
			files["mail/"+name] = text
			files[path.Join("__MACOSX/mail", path.Dir(name), "._"+path.Base(name))] = "\x00\x05\x16\x07"
		}
	}
	return zipOf(files)
}

// deliver empties the post in any order. Now and then an old letter comes once more.
func (w *world) deliver() {
	for len(w.post) > 0 {
		i := w.random.IntN(len(w.post))
		l := w.post[i]
		w.post = slices.Delete(w.post, i, i+1)
		w.seen = append(w.seen, l)
		for _, l := range []letter{l, w.seen[w.random.IntN(len(w.seen))]}[:1+w.random.IntN(2)] {
			w.states[l.to].run(w.saved(w.repacked(l.data)))
		}
	}
}

// mailKeys has states make their keys for a drafter, who saves their mails in one folder.
func (w *world) mailKeys(drafter *state, states ...*state) (inbox string) {
	inbox = w.t.TempDir()
	for _, s := range states {
		data := must(os.ReadFile(s.run()))
		s.checkNoSecret(data)
		writeFiles(w.t, inbox, map[string]string{s.code + ".zip": string(w.repacked(data))})
		// A slip that must not reach the next mail.
		writeFiles(w.t, s.dir, map[string]string{"public/root.key": string(must(os.ReadFile(filepath.Join(s.dir, "root.key"))))})
		w.seen = append(w.seen, letter{drafter.code, data})
		w.mails++
	}
	for _, s := range w.states {
		s.hash = ""
	}
	return inbox
}

// checkAgreed expects every node to have one convention, with the true keys and all directories.
func (w *world) checkAgreed(version uint64, states []*state) {
	w.t.Helper()
	hashes := map[hotline.ID]bool{}
	for _, s := range states {
		docs := must(ceremony.LoadDocuments(filepath.Join(s.dir, s.code+"-1", documentsDir), hotline.ID{}))
		v := docs.Convention()
		hashes[v.Hash] = true
		if v.Version != version || len(docs.AllDirectories()) != len(states) || strings.Contains(s.next, "--from") {
			w.t.Errorf("%s has version %d and the directories of %v:\n%s", s.code, v.Version, docs.Parties(), s.next)
		}
		for _, other := range states {
			if !namesKey(&v.Convention, other.root()) {
				w.t.Errorf("%s has a false key of %s", s.code, other.code)
			}
		}
	}
	if len(hashes) != 1 {
		w.t.Errorf("there are %d conventions", len(hashes))
	}
}

// Promise: states found a convention, and admit another, by doing what the last lines of each
// screen say, however the mail treats their files. Nobody mails a secret.
func TestStatesFollowTheirScreens(t *testing.T) {
	for _, c := range []struct{ states, mails, sittings int }{{2, 3, 3}, {5, 16, 9}, {20, 76, 39}} {
		t.Run(fmt.Sprint(c.states), func(t *testing.T) {
			if c.states > 5 {
				long.Test(t, "runs setup some hundred times")
			} else if c.states > 2 {
				quick.Omit(t, "runs setup many times for each state")
			}
			w, all := newWorld(t, c.states+1)
			founders, newcomer := all[:c.states], all[c.states]
			all[0].run(w.mailKeys(all[0], founders[1:]...))
			if slices.Contains(names(t, all[0].dir), kitDir) || slices.Contains(names(t, filepath.Join(all[0].dir, "group")), servesFile) {
				t.Error("the keys are bound to a convention that is not complete")
			}
			w.deliver()
			w.checkAgreed(1, founders)
			if w.mails != c.mails || w.sittings != c.sittings || w.prompts > 14*c.states+3*(c.states-2)+2 {
				t.Errorf("%d mails, %d sittings, %d prompts", w.mails, w.sittings, w.prompts)
			}

			w.mails, w.sittings = 0, 0
			all[1].run(w.mailKeys(all[1], newcomer))
			w.deliver()
			w.checkAgreed(2, all)
			if w.mails != 1+3*c.states || w.sittings != c.states+2 ||
				!strings.Contains(all[1].next, "import convention-2.cbor directory-"+newcomer.code+"-1.cbor") {
				t.Errorf("joining took %d mails and %d sittings, and ends with:\n%s", w.mails, w.sittings, all[1].next)
			}
			for _, s := range founders {
				if list := filesOf(os.DirFS(s.dir))[ChecklistFile]; !strings.Contains(list, "read to us by "+newcomer.code) ||
					strings.Contains(list, "NOT COMPARED") {
					t.Errorf("the checklist of %s:\n%s", s.code, list)
				}
			}
		})
	}
}

// runAs08 does what setup of 0.8 does with a mail, and returns the state's public folder. That
// release needs the mail unpacked, knows no early directories, and signs as a piped run does today.
func (s *state) runAs08(mails ...string) (public string) {
	given := Answers{Party: s.code}
	for _, mail := range mails {
		files, dir := unzip(must(os.ReadFile(mail))), s.t.TempDir()
		maps.DeleteFunc(files, func(name string, _ string) bool { return strings.Contains(name, "/") })
		writeFiles(s.t, dir, files)
		given.From = append(given.From, dir)
	}
	run(s.t, s.dir, given, false)
	public = filepath.Join(s.dir, PublicDir)
	writeFiles(s.t, public, map[string]string{"version.json": `{"party":"` + s.code + `","version":"0.8.0","suite":3}`})
	if d, err := loadDraft(filepath.Join(public, DraftFile)); err == nil {
		s.hash = inGroups(hashOf(d))
	}
	return public
}

// Promise: a state founds a convention with one that has 0.8, whichever drafts. Its screen names
// each mail that the other still needs.
func TestFoundingWithRelease08(t *testing.T) {
	quick.Omit(t, "runs setup or its jobs many times")
	for _, weDraft := range []bool{true, false} {
		w, all := newWorld(t, 2)
		a, old := all[0], all[1]
		if weDraft {
			a.run(old.runAs08())
		} else {
			a.run(old.runAs08(a.run()))
		}
		if !strings.Contains(a.next, "Tell XB that Hotline 0.8") {
			t.Errorf("the screen lacks the steps for 0.8:\n%s", a.next)
		}
		for i := 0; i < min(2, len(w.post)); i++ {
			a.run(old.runAs08(w.saved(w.post[i].data)))
		}
		w.checkAgreed(1, all)
	}
}

// Promise: setup asks for no mail that brings its reader nothing: neither a signature that the
// drafter has, nor the reader's own directory.
func TestNoMailForWhatTheReaderHas(t *testing.T) {
	quick.Omit(t, "runs setup or its jobs many times")
	w, all := newWorld(t, 3)
	a, b := all[0], all[1]
	withSignature := a.run(b.run(a.run(w.mailKeys(a, all[1:]...))))
	if !strings.Contains(b.next, ".zip to XA") {
		t.Errorf("the drafter lacks the signature of XB, which is told:\n%s", b.next)
	}
	for _, from := range [][]string{{withSignature}, nil} {
		b.run(from...)
		if strings.Contains(b.next, ".zip") {
			t.Errorf("the drafter has the signature of XB, which is told:\n%s", b.next)
		}
	}

	w, all = newWorld(t, 2)
	a, b = all[0], all[1]
	a.run(b.run(a.run(w.mailKeys(a, b))))
	added := doJob(t, b.dir, w.clock, func(c *Ceremony) (*Changed, error) { return c.AddOfficer("XB-L3=liaison", "") })
	a.run(added.File)
	if strings.Contains(a.next, ".zip") {
		t.Errorf("XB has signed the new directory itself, but XA is told:\n%s", a.next)
	}
}

// Promise: a complete amendment is mailed to those who wait for it. A party with nodes that had no
// part in it gets it over the line.
func TestNoMailForWhatTheLineBrings(t *testing.T) {
	quick.Omit(t, "runs setup or its jobs many times")
	w, all := newWorld(t, 4)
	a, b, newcomer := all[0], all[1], all[3]
	a.run(w.mailKeys(a, all[1:3]...))
	w.deliver()
	a.declines = "sign the convention"
	if err := a.try(newcomer.run()); err == nil {
		t.Fatal("XA has signed")
	}
	path := filepath.Join(a.dir, PublicDir, DraftFile)
	d := must(loadDraft(path))
	d.Signers = slices.DeleteFunc(d.Signers, func(s ceremony.ConventionSigner) bool { return s.Party == "XC" })
	if err := d.Save(path, ceremony.ReplaceDraft); err != nil {
		t.Fatal(err)
	}
	must(runWithYes(t, a.dir, Answers{}))
	must(runWithYes(t, b.dir, from(a.dir)))
	must(runWithYes(t, newcomer.dir, from(a.dir)))
	next := must(runWithYes(t, a.dir, Answers{From: []string{b.dir, newcomer.dir}})).Next
	if !strings.Contains(next, "XA-convention-2.zip to XB, XD.") {
		t.Errorf("the drafter is told:\n%s", next)
	}
}

// Promise: a party's key arrives although a mail filter removes files that end in .pub. If it does
// not, setup says so, and does not wait for it.
func TestMailFilterRemovesTheKey(t *testing.T) {
	w, all := newWorld(t, 2)
	a, b := all[0], all[1]
	filtered := func(mail string) map[string]string {
		files := unzip(must(os.ReadFile(mail)))
		maps.DeleteFunc(files, func(name, _ string) bool { return path.Ext(name) == ".pub" })
		return files
	}
	a.run()
	keys := filtered(b.run())
	ofOlderProgram := w.saved(zipOf(map[string]string{"version.json": keys["version.json"]}))
	a.refusesAll(hotline.CodeNeed, ofOlderProgram)
	draft := filtered(a.run(w.saved(zipOf(keys))))
	signed := filtered(b.run(w.saved(zipOf(draft))))
	a.run(w.saved(zipOf(signed)))
	w.checkAgreed(1, all)
}

// Promise: the last signer has the file for the drafter before it starts a node or waits for a
// line, which cannot work until the drafter has that file.
func TestLastSignerPacksBeforeItStarts(t *testing.T) {
	a, b := filepath.Join(t.TempDir(), "XA"), filepath.Join(t.TempDir(), "XB")
	run(t, b, Answers{Party: "XB", Nodes: []string{"127.0.0.1:4872"}}, false)
	drafter := Ceremony{Dir: a, People: &typists{fakePeople: fakePeople{t: t}, terminal: true}, Now: time.Now,
		Given: Answers{Party: "XA", Nodes: []string{"127.0.0.1:4871"}, From: []string{filepath.Join(b, sendDir)}, NoStart: true},
		Cost:  keys.TestnetCost()}
	must(drafter.Run(t.Context()))

	signer := Ceremony{Dir: b, Given: Answers{From: []string{filepath.Join(a, sendDir)}}, People: &fakePeople{t: t},
		Now: time.Now, Cost: keys.TestnetCost(), Program: filepath.Join(b, "no-such-program")}
	if _, err := signer.Run(t.Context()); err == nil {
		t.Fatal("setup did not try to start the node")
	}
	if got := names(t, filepath.Join(b, sendDir)); !slices.Equal(got, []string{"XB-signed.zip"}) {
		t.Errorf("the files to send are %q", got)
	}
}
