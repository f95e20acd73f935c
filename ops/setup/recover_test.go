package setup

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/chain"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/party/ceremony"
	"example.org/hotline/ops/party/recovery"
	"example.org/hotline/testnet/quick"
)

// signedHead returns a head of XA's first log, signed with the log key in a folder of group keys.
func signedHead(t *testing.T, dir, group string, size uint64) *recovery.Head {
	t.Helper()
	pass, err := newFolder(&Ceremony{Dir: dir}).groupPassphrase()
	if err != nil {
		t.Fatal(err)
	}
	log, err := keys.Load(filepath.Join(dir, group, "log.key"), "log", pass)
	if err != nil {
		t.Fatal(err)
	}
	c := tlog.Checkpoint{Origin: tlog.Origin("XA", 1), Size: size, Root: tlog.Hash{byte(size)}}
	note, err := tlog.SignCheckpoint(c, log)
	if err != nil {
		t.Fatal(err)
	}
	return &recovery.Head{Generation: 1, Size: size, Root: c.Root[:], Checkpoint: note}
}

// Promise: the root key closes a log only at a head that the log key signed, only when each absent
// party is named, and once, unless a larger head turns up.
func TestCloseLog(t *testing.T) {
	a, _ := setUp(t, false)
	head := func(size uint64) *recovery.Head { return signedHead(t, a, ceremony.GroupDir, size) }
	forged := head(12)
	forged.Size++
	type heads = map[hotline.Party]*recovery.Head
	for _, step := range []struct {
		name         string
		heads        heads
		absent       []hotline.Party
		code         hotline.Code
		number, size uint64
	}{
		{"nothing lost", heads{"XB": head(9)}, nil, hotline.CodeNotOwed, 1, 0},
		{"forged", heads{"XB": forged}, nil, hotline.CodeBadSignature, 1, 0},
		{"absent", heads{}, nil, hotline.CodeNeed, 1, 0},
		{"wrong party confirmed", heads{}, []hotline.Party{"XC"}, hotline.CodeNotFound, 1, 0},
		{"confirmed", heads{}, []hotline.Party{"XB"}, "", 101, 10},
		{"again", heads{}, []hotline.Party{"XB"}, "", 101, 10},
		{"it answers after all", heads{"XB": head(12)}, nil, "", 201, 12},
	} {
		file := filepath.Join(t.TempDir(), "recovery-XA.json")
		r := &recovery.Record{Party: "XA", Generation: 1, Backup: head(10), Heads: step.heads}
		if err := r.Write(file); err != nil {
			t.Fatal(err)
		}
		c := &Ceremony{Dir: a, People: &fakePeople{t: t}, Now: time.Now, Cost: keys.TestnetCost()}
		_, err := c.CloseLog(file, step.absent)
		if err != nil && fault.Explain(err).Code != string(step.code) || err == nil && step.code != "" {
			t.Errorf("%s: %v, want %q", step.name, err, step.code)
		}
		d := opened(t, a).ourDirectory()
		if d.Number != step.number || step.size > 0 && (d.Generation != 2 || d.Closed.Size != step.size) {
			t.Errorf("%s: directory %d of generation %d closes at %+v", step.name, d.Number, d.Generation, d.Closed)
		}
	}
}

// Promise: the next command works in the kit, where hotlined finds no configuration by itself.
func TestCloseLogNamesTheConfiguration(t *testing.T) {
	a, _ := setUp(t, false)
	if got := closeFirstLog(t, a).Next[0].Command; !strings.Contains(got, " --config XA-1/hotlined.toml ") {
		t.Error(got)
	}
}

// Promise: in an old copy of the party's folder, the new generation goes on from the newest
// directory that the node knows, under a number that no lost job has used.
func TestCloseLogInAnOldFolder(t *testing.T) {
	current, _ := setUp(t, false)
	doJob(t, current, time.Now(), func(c *Ceremony) (*Changed, error) { return c.AddOfficer("XA-L2=liaison", "") })
	old := filepath.Join(t.TempDir(), "XA")
	if err := copyTree(current, old); err != nil {
		t.Fatal(err)
	}
	doJob(t, current, time.Now(), func(c *Ceremony) (*Changed, error) { return c.RemoveOfficers([]string{"XA-L2"}) })
	doJob(t, current, time.Now(), (*Ceremony).RotateKeys)
	known, err := ceremony.LoadDocuments(filepath.Join(current, PublicDir), hotline.ID{})
	if err != nil {
		t.Fatal(err)
	}
	rotated, file := filepath.Join(ceremony.GroupDir, "4"), filepath.Join(t.TempDir(), "recovery-XA.json")
	r := &recovery.Record{Party: "XA", Generation: 1,
		Heads: map[hotline.Party]*recovery.Head{"XB": signedHead(t, current, rotated, 12)}}
	closeLog := func(c *Ceremony) (*Changed, error) {
		if err := r.Write(file); err != nil {
			t.Fatal(err)
		}
		return c.CloseLog(file, nil)
	}
	_, err = closeLog(&Ceremony{Dir: old, People: &fakePeople{t: t}, Now: time.Now})
	if err == nil || !strings.Contains(fault.Explain(err).Next, "hotline directory update") {
		t.Errorf("with a file that has no documents: %v", err)
	}

	r.Documents = known.Raw()
	doJob(t, old, time.Now(), closeLog)
	signed, err := ceremony.LoadDocuments(filepath.Join(old, PublicDir), hotline.ID{})
	if err != nil {
		t.Fatal(err)
	}
	d := signed.Directory("XA")
	if back := ceremony.ReturningKeys(known.Of("XA"), &d.Directory); d.Number != 104 || d.Generation != 2 || back != nil {
		t.Errorf("directory %d of generation %d brings back %q", d.Number, d.Generation, back)
	}
}

// Promise: another directory under a skipped number, which an older node may have taken, costs the
// party's folder none of its later directories.
func TestUpdateKeepsWhatFollowsTheDirectoryInForce(t *testing.T) {
	quick.Omit(t, "runs setup or its jobs many times")
	current, _ := setUp(t, false)
	old := filepath.Join(t.TempDir(), "XA")
	if err := copyTree(current, old); err != nil {
		t.Fatal(err)
	}
	add := func(dir, name string) []byte {
		r := doJob(t, dir, time.Now(), func(c *Ceremony) (*Changed, error) { return c.AddOfficer(name+"=liaison", "") })
		raw, err := chain.ReadFile(r.File, hotline.MaxDocument)
		if err != nil {
			t.Fatal(err)
		}
		return raw
	}
	add(old, "XA-L9")
	add(current, "XA-L2")
	accepted := filepath.Join(old, PublicDir)
	if _, err := ceremony.StoreDocument(accepted, add(current, "XA-L3")); err != nil {
		t.Fatal(err)
	}
	add(current, "XA-L4")
	if r := doJob(t, current, time.Now(), func(c *Ceremony) (*Changed, error) { return c.UpdateFolder(accepted) }); r.Number != 4 {
		t.Errorf("the folder goes on from directory %d", r.Number)
	}
}

// Promise: if a newer backup saves a log that the root key has closed already, the party's folder
// and its kit can return to that log. They do so only on request: the recovery may be under way.
func TestUnusedGenerationCanBeDropped(t *testing.T) {
	a, _ := setUp(t, false)
	copyOfPublic := func() string {
		dir := t.TempDir()
		if err := os.CopyFS(dir, os.DirFS(filepath.Join(a, PublicDir))); err != nil {
			t.Fatal(err)
		}
		return dir
	}
	accepted := copyOfPublic()
	file := filepath.Join(t.TempDir(), "recovery-XA.json")
	record := &recovery.Record{Party: "XA", Generation: 1, Backup: signedHead(t, a, ceremony.GroupDir, 10),
		Heads: map[hotline.Party]*recovery.Head{"XB": signedHead(t, a, ceremony.GroupDir, 12)}}
	if err := record.Write(file); err != nil {
		t.Fatal(err)
	}
	addOfficer := func(c *Ceremony) (*Changed, error) { return c.AddOfficer("XA-L2=liaison", "") }
	doJob(t, a, time.Now(), func(c *Ceremony) (*Changed, error) { return c.CloseLog(file, nil) })
	begun := copyOfPublic()
	refused := doJob(t, a, time.Now(), addOfficer)

	r := doJob(t, a, time.Now(), func(c *Ceremony) (*Changed, error) { return c.UpdateFolder(accepted) })
	if r.Number != refused.Number || !strings.Contains(r.Next[0].Command, "--keep-generation") {
		t.Errorf("a plain update goes on from directory %d with %v", r.Number, r.Next)
	}
	if _, err := staying(t, a, Answers{KeepGeneration: true}).UpdateFolder(accepted); err != nil {
		t.Fatal(err)
	}
	if d := newestOf(t, filepath.Join(a, kitDir)); d.Generation != 1 {
		t.Errorf("the kit has generation %d", d.Generation)
	}
	doJob(t, a, time.Now(), addOfficer)
	if d := newestOf(t, a); d.Generation != 1 || d.Number <= refused.Number {
		t.Errorf("the next directory is %d, of generation %d", d.Number, d.Generation)
	}

	// If the group has begun the new generation after all, a plain update follows it again.
	mistaken := newestOf(t, a)
	doJob(t, a, time.Now(), func(c *Ceremony) (*Changed, error) { return c.UpdateFolder(begun) })
	doJob(t, a, time.Now(), addOfficer)
	if d := newestOf(t, a); d.Generation != 2 || d.Number <= mistaken.Number {
		t.Errorf("after the mistake, the next directory is %d, of generation %d", d.Number, d.Generation)
	}
}

// closeFirstLog signs a recovery of XA's first log.
func closeFirstLog(t *testing.T, dir string) *Changed {
	t.Helper()
	file := filepath.Join(t.TempDir(), "recovery-XA.json")
	r := &recovery.Record{Party: "XA", Generation: 1,
		Heads: map[hotline.Party]*recovery.Head{"XB": signedHead(t, dir, ceremony.GroupDir, 12)}}
	if err := r.Write(file); err != nil {
		t.Fatal(err)
	}
	return doJob(t, dir, time.Now(), func(c *Ceremony) (*Changed, error) { return c.CloseLog(file, nil) })
}

// Promise: a new generation repeats an order to destroy a key only if people have confirmed that
// the nodes accepted it. Any other order is named, and can be given again.
func TestRecoveryRepeatsOnlyFinishedDestructions(t *testing.T) {
	a, _ := setUp(t, false)
	destroy := func(number uint64) {
		doJob(t, a, time.Now(), func(c *Ceremony) (*Changed, error) { return c.OrderSealingKeyDestroyed(number) })
	}
	ordered := func(number int) bool {
		f := opened(t, a)
		return f.ourDirectory().Destroys(f.docs.Of("XA")[number-1].Sealing.ID())
	}
	for range 2 {
		doJob(t, a, time.Now(), (*Ceremony).RotateKeys)
	}
	destroy(1)
	doJob(t, a, time.Now(), func(c *Ceremony) (*Changed, error) { return c.DeleteSealingKeyCopies(1) })
	destroy(2)
	for range 2 {
		next := closeFirstLog(t, a).Next
		if !ordered(1) || ordered(2) || len(next) != 2 || !strings.HasPrefix(next[1].Command, "hotline key destroy 2 ") {
			t.Fatalf("finished order repeated: %v; unfinished: %v; next: %v", ordered(1), ordered(2), next)
		}
	}
	destroy(2)
	if !ordered(2) {
		t.Error("the order cannot be given again")
	}
}

// Promise: a recovery names a party that it has not asked, if this folder has signed its admission.
func TestCloseLogNamesAPartyOfASignedDraft(t *testing.T) {
	a, _ := setUp(t, false)
	must(runWithYes(t, a, Answers{Admit: []string{"XC"}, From: []string{impostor(t, "XC")}}))
	file := filepath.Join(t.TempDir(), "recovery-XA.json")
	r := &recovery.Record{Party: "XA", Generation: 1,
		Heads: map[hotline.Party]*recovery.Head{"XB": signedHead(t, a, ceremony.GroupDir, 12)}}
	if err := r.Write(file); err != nil {
		t.Fatal(err)
	}
	people := &listeners{fakePeople: fakePeople{t: t}}
	c := &Ceremony{Dir: a, People: people, Now: time.Now, Cost: keys.TestnetCost()}
	_, err := c.CloseLog(file, nil) // these people answer no, so the warning must come before that
	if told := strings.Join(people.told, "\n"); !strings.Contains(told, "admits XC") {
		t.Errorf("%v after:\n%s", err, told)
	}
}
