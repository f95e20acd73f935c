package setup

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/ops/party/ceremony"
	"example.org/hotline/testnet/quick"
)

func newestOf(t *testing.T, dir string) *hotline.SignedDirectory {
	t.Helper()
	docs, err := ceremony.LoadDocuments(filepath.Join(dir, PublicDir), hotline.ID{})
	if err != nil {
		t.Fatal(err)
	}
	return docs.Directory("XA")
}

func staying(t *testing.T, dir string, given Answers) *Ceremony {
	return &Ceremony{Dir: dir, Given: given, People: &fakePeople{t: t}, Now: time.Now, Cost: keys.TestnetCost()}
}

// Promise: each job on officers signs one directory however often it is run, and a ceremony clock
// that is a day fast locks out neither old officers nor new ones.
func TestOfficersComeAndGo(t *testing.T) {
	quick.Omit(t, "runs setup or its jobs many times")
	a, _ := setUp(t, false)
	first, fast := newestOf(t, a), time.Now().Add(24*time.Hour)
	now := hotline.Time(time.Now().UnixMilli())
	twice := func(at time.Time, number uint64, do func(*Ceremony) (*Changed, error)) *hotline.SignedDirectory {
		t.Helper()
		doJob(t, a, at, do)
		if r := doJob(t, a, at, do); r.Number != number {
			t.Fatalf("directory %d, want %d", r.Number, number)
		}
		return newestOf(t, a)
	}
	d := twice(fast, 2, func(c *Ceremony) (*Changed, error) { return c.AddOfficer("xa-l2 = Liaison, operator", "") })
	if o, was := d.OfficerByName("XA-O1"), first.OfficerByName("XA-O1"); o.From != was.From || o.Until != was.Until {
		t.Errorf("dates %d to %d, were %d to %d", o.From, o.Until, was.From, was.Until)
	}
	added := d.OfficerByName("XA-L2")
	if !added.InForce(now) {
		t.Errorf("the new officer is valid from %s", formatTime(added.From))
	}
	later := time.Now().AddDate(6, 0, 0)
	d = twice(later, 3, func(c *Ceremony) (*Changed, error) { return c.RenewOfficers(Renewal{}) })
	for _, o := range d.Officers {
		if !o.InForce(now) || !o.InForce(hotline.Time(later.AddDate(4, 0, 0).UnixMilli())) {
			t.Errorf("%s is renewed from %s until %s", o.Name, formatTime(o.From), formatTime(o.Until))
		}
	}
	twice(later, 4, func(c *Ceremony) (*Changed, error) { return c.RemoveOfficers([]string{"XA-L2"}) })
	if err := os.RemoveAll(filepath.Join(a, "XA-L2")); err != nil {
		t.Fatal(err)
	}
	d = twice(later, 5, func(c *Ceremony) (*Changed, error) { return c.AddOfficer("XA-L2=liaison", "") })
	key, err := keys.Load(filepath.Join(a, "XA-L2", "XA-L2.key"), keys.PurposeOfficer, []byte("secret"))
	if err != nil || key.Public() == added.Key || key.Public() != d.OfficerByName("XA-L2").Key {
		t.Errorf("a name that returns must have a new key, in its home: %v", err)
	}
	r := doJob(t, a, later, func(c *Ceremony) (*Changed, error) { return c.AddOfficer("XA-P1=reader-amber", "") })
	if last := r.Next[len(r.Next)-1].Command; last != "hotline --home XA-P1 events" {
		t.Errorf("a reader has no status and no rung, but its last step is %q", last)
	}
	r = doJob(t, a, later, func(c *Ceremony) (*Changed, error) { return c.AddOfficer("XA-P2=reporter", "") })
	if last := r.Next[len(r.Next)-1].Command; last == "hotline ladder submit FILE" {
		t.Error("a reporter is to be put on the ladder")
	}
	run(t, a, Answers{}, false)
}

// Promise: a job that would lock everyone out is refused and leaves no trace, unless that is meant.
func TestLockOutNeedsTheOverride(t *testing.T) {
	a, _ := setUp(t, false)
	all := []string{"XA-O1", "XA-R1"}
	if _, err := staying(t, a, Answers{}).RemoveOfficers(all); err == nil || !strings.Contains(err.Error(), "--lock-out") {
		t.Fatalf("removing everyone: %v", err)
	}
	if run(t, a, Answers{}, false); newestOf(t, a).Number != 1 {
		t.Fatal("the refused job has changed the page file")
	}
	r, err := staying(t, a, Answers{LockOut: true}).RemoveOfficers(all)
	if err != nil || !strings.HasSuffix(r.Next[0].Command, " --lock-out") {
		t.Fatalf("%+v, %v", r, err)
	}
	if _, err := staying(t, a, Answers{}).AddOfficer("XA-O2=operator,liaison", ""); err != nil {
		t.Errorf("the way back: %v", err)
	}
}

// Promise: the spare root key signs when the first is lost, and a bad spare is found by its test.
func TestSpareRootKey(t *testing.T) {
	a, b := setUp(t, false)
	if err := os.Remove(filepath.Join(a, ceremony.RootKeyFile)); err != nil {
		t.Fatal(err)
	}
	spare := filepath.Join(a, spareDir, ceremony.RootKeyFile)
	if _, err := staying(t, a, Answers{RootKey: spare}).AddOfficer("XA-L2=liaison", ""); err != nil {
		t.Fatal(err)
	}
	c, people := heard(t, a, Answers{RootKey: spare, Spare: t.TempDir(), NoStart: true})
	if _, err := c.Run(t.Context()); err != nil || len(people.told) != 2 || !strings.Contains(people.told[1], "tested") {
		t.Errorf("the test of both copies says %q, %v", people.told, err)
	}
	for name, main := range map[string]string{"missing": filepath.Join(a, "lost.key"),
		"of another party": filepath.Join(b, ceremony.RootKeyFile)} {
		given := Answers{RootKey: main, Spare: filepath.Dir(spare), NoStart: true}
		if _, err := staying(t, a, given).Run(t.Context()); err == nil {
			t.Errorf("a main copy that is %s passes beside a good spare", name)
		}
	}
	_, err := staying(t, a, Answers{Spare: filepath.Join(b, spareDir), NoStart: true}).Run(t.Context())
	if err == nil || !strings.Contains(err.Error(), "is not the root key of XA") {
		t.Errorf("the spare of another party: %v", err)
	}
}

// Promise: the public folder says which program its party uses, and the other party keeps that.
func TestPublicFolderNamesTheProgram(t *testing.T) {
	a, _ := setUp(t, false)
	v, err := opened(t, a).peerProgram("XB")
	if err != nil || v.Party != "XB" || v.Build != hotline.ThisBuild() || v.Suite != hotline.MaxSuite {
		t.Errorf("%+v, %v", v, err)
	}
}

// listeners records what the ceremony prints, and answers every question with no.
type listeners struct {
	fakePeople
	told []string
}

func (p *listeners) Agree(string) (bool, error) { return false, nil }

func (p *listeners) Tell(format string, args ...any) {
	p.told = append(p.told, fmt.Sprintf(format, args...))
}

func heard(t *testing.T, dir string, given Answers) (*Ceremony, *listeners) {
	c, people := staying(t, dir, given), &listeners{fakePeople: fakePeople{t: t}}
	c.People = people
	return c, people
}

// Promise: no job takes away the last liaison, by removal or by new roles, unless that is meant.
// A gap that exists already stops no job.
func TestLastLiaisonNeedsTheOverride(t *testing.T) {
	quick.Omit(t, "runs setup or its jobs many times")
	a, _ := setUp(t, false)
	for _, given := range []string{"XA-L1=liaison", "XA-O1=operator", "XA-R1=releaser,authority"} {
		if _, err := staying(t, a, Answers{}).AddOfficer(given, ""); err != nil {
			t.Fatal(err)
		}
	}
	before := newestOf(t, a).Number
	_, removed := staying(t, a, Answers{}).RemoveOfficers([]string{"XA-L1"})
	_, changed := staying(t, a, Answers{}).AddOfficer("XA-L1=operator", "")
	for _, err := range []error{removed, changed} {
		if err == nil || !strings.Contains(err.Error(), "can acknowledge") || newestOf(t, a).Number != before {
			t.Fatalf("without a liaison: %v", err)
		}
	}
	if _, err := staying(t, a, Answers{LockOut: true}).RemoveOfficers([]string{"XA-L1"}); err != nil {
		t.Fatal(err)
	}
	if _, err := staying(t, a, Answers{}).AddOfficer("XA-T1=technician", ""); err != nil {
		t.Error(err)
	}
}

// Promise: no job overwrites an officer's key, and a removal by mistake can be undone.
func TestNoKeyIsOverwritten(t *testing.T) {
	a, _ := setUp(t, false)
	add := func(public string) error {
		_, err := staying(t, a, Answers{}).AddOfficer("XA-A1=authority", public)
		return err
	}
	if err := add(""); err != nil {
		t.Fatal(err)
	}
	key := newestOf(t, a).OfficerByName("XA-A1").Key
	keptIn := func(dir string) {
		t.Helper()
		k, err := keys.Load(filepath.Join(a, dir, "XA-A1.key"), keys.PurposeOfficer, []byte("secret"))
		if err != nil || k.Public() != key {
			t.Fatalf("%s does not hold the first key: %v", dir, err)
		}
	}
	doJob(t, a, time.Now(), func(c *Ceremony) (*Changed, error) { return c.RemoveOfficers([]string{"XA-A1"}) })
	if err := add(""); err == nil || !strings.Contains(err.Error(), "--public") {
		t.Fatalf("a home with a key: %v", err)
	}
	if err := add(filepath.Join(a, officerPublicKeyPath("XA-A1"))); err != nil || newestOf(t, a).OfficerByName("XA-A1").Key != key {
		t.Fatalf("the old key is not listed again: %v", err)
	}
	keptIn("XA-A1")
	r := doJob(t, a, time.Now(), func(c *Ceremony) (*Changed, error) {
		return c.RenewOfficers(Renewal{Names: []string{"XA-A1"}, NewKey: true})
	})
	keptIn(filepath.Join(replacedDir, fmt.Sprint(r.Number)))
}

// signers record what the ceremony prints, and agree to all.
type signers struct{ listeners }

func (p *signers) Agree(string) (bool, error) { return true, nil }

// warningsOf does a job to its end, and returns the warnings that it printed.
func warningsOf(t *testing.T, dir string, do func(*Ceremony) (*Changed, error)) []string {
	t.Helper()
	c, people := staying(t, dir, Answers{}), &signers{listeners{fakePeople: fakePeople{t: t}}}
	c.People = people
	if _, err := do(c); err != nil {
		t.Fatal(err)
	}
	return slices.DeleteFunc(people.told, func(line string) bool { return !strings.Contains(line, "WARNING") })
}

// Promise: after each new key, the officer's folder leads to that key and never to the lost token,
// and keeps its other settings. Nobody's key moves from a token into a file without a warning.
func TestFolderFollowsTheKey(t *testing.T) {
	quick.Omit(t, "runs setup or its jobs many times")
	a, _ := setUp(t, false)
	homeDir := filepath.Join(a, "XA-O1")
	path := filepath.Join(homeDir, home.SettingsFile)
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	const remark = "# our own remark\n"
	if err := os.WriteFile(path, append(text, remark...), 0o600); err != nil {
		t.Fatal(err)
	}
	address := func(label string) string { return "pkcs11:token=" + label + ";object=key?module-path=none.so" }
	for n, step := range []struct {
		isBrought bool
		address   string // in the file beside the public one; "" means no such file
		isAway    bool   // the folder has left the machine
		warnings  int
	}{
		{isBrought: true, address: address("first")},
		{isBrought: true, address: address("second")},
		{warnings: 1},
		{},
		{isBrought: true, address: address("third")},
		{isBrought: true},
		{isBrought: true, address: address("fourth"), isAway: true},
	} {
		given := Renewal{Names: []string{"XA-O1"}, NewKey: true}
		if step.isBrought {
			dir := t.TempDir()
			given.Public = filepath.Join(dir, "XA-O1.pub")
			_, err = ceremony.NewOfficer(dir, "XA-O1", keys.ES256, []byte("secret"), keys.TestnetCost())
		}
		if err == nil && step.address != "" {
			err = WritePKCS11URI(filepath.Dir(given.Public), "XA-O1", step.address)
		}
		if err == nil && step.isAway {
			err = os.RemoveAll(homeDir)
		}
		if err != nil {
			t.Fatal(err)
		}
		warnings := warningsOf(t, a, func(c *Ceremony) (*Changed, error) { return c.RenewOfficers(given) })
		settings, _, err := officer.Load(homeDir)
		if err != nil {
			t.Fatal(err)
		}
		want := cmp.Or(step.address, filepath.Join(homeDir, "XA-O1.key"))
		if settings.Key != want || len(warnings) != step.warnings {
			t.Errorf("step %d: the folder names %s, want %s; warnings %q", n, settings.Key, want, warnings)
		}
		if kept, _ := os.ReadFile(filepath.Join(homeDir, "XA-O1.token")); strings.TrimSpace(string(kept)) != step.address {
			t.Errorf("step %d: the folder keeps the address %q", n, kept)
		}
		if text, _ := os.ReadFile(path); !step.isAway && !strings.HasSuffix(string(text), remark) {
			t.Errorf("step %d: the settings have lost a line:\n%s", n, text)
		}
	}
}

// Promise: new roles without a seat sign what they always did, but people are warned of the lost
// seat, with the command that keeps it.
func TestLostSeatIsWarnedOf(t *testing.T) {
	quick.Omit(t, "runs setup or its jobs many times")
	a, _ := setUp(t, false)
	for _, step := range []struct {
		duties  string
		seat    hotline.Seats
		command string
	}{
		{"liaison@technical", hotline.Technical, ""},
		{"liaison,operator@diplomatic", hotline.Diplomatic, ""},
		{"liaison,releaser", 0, "hotline officer add XA-L2=releaser,liaison@diplomatic --dir "},
		{"liaison", 0, ""},
	} {
		warnings := strings.Join(warningsOf(t, a, func(c *Ceremony) (*Changed, error) {
			return c.AddOfficer("XA-L2="+step.duties, "")
		}), "")
		seat := newestOf(t, a).OfficerByName("XA-L2").Seat
		if seat != step.seat || !strings.Contains(warnings, step.command) || step.command == "" && warnings != "" {
			t.Errorf("%s: %s, warnings %q", step.duties, seat.InWords(), warnings)
		}
	}
}
