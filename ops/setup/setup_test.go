package setup

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/card"
	"example.org/hotline/ops/party/ceremony"
	"example.org/hotline/ops/party/config"
	"example.org/hotline/testnet/quick"
)

// fakePeople accepts the default answer to every question, and can abort at one of them.
type fakePeople struct {
	t     *testing.T
	leave int // questions until the people leave; 0: they stay
}

var errLeft = errors.New("left")

func (p *fakePeople) ask() error {
	if p.leave--; p.leave == 0 {
		return errLeft
	}
	return nil
}

func (p *fakePeople) Answer(q Question) (string, error) {
	if q.Check != nil && q.Usual != "" {
		if err := q.Check(q.Usual); err != nil {
			p.t.Errorf("the usual answer to %q is refused: %v", q.Text, err)
		}
	}
	return q.Usual, p.ask()
}

func (p *fakePeople) Agree(string) (bool, error) { return true, p.ask() }

func (p *fakePeople) Secret(string, bool) ([]byte, error) { return []byte("secret"), p.ask() }

func (p *fakePeople) Tell(format string, args ...any) { p.t.Logf(format, args...) }

// run continues a party's ceremony until nothing more can be done. With leaves, it is interrupted
// once at each question.
func run(t *testing.T, dir string, given Answers, leaves bool) *Result {
	t.Helper()
	given.NoStart = true
	for leave := 1; ; leave++ {
		people := &fakePeople{t: t}
		if leaves {
			people.leave = leave
		}
		c := Ceremony{Dir: dir, Given: given, People: people, Now: time.Now, Cost: keys.TestnetCost()}
		r, err := c.Run(t.Context())
		if errors.Is(err, errLeft) {
			continue
		}
		if err != nil {
			t.Fatal(err)
		}
		return r
	}
}

// setUp returns the folders of two parties that have exchanged their public folders. The path
// contains glob and shell metacharacters.
func setUp(t *testing.T, leaves bool) (a, b string) {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "USB stick [1]")
	if err := os.Mkdir(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	a, b = filepath.Join(dir, "XA"), filepath.Join(dir, "XB")
	if leaves || !founded.copyTo(t, dir) {
		found(t, a, b, leaves)
		founded.keep(t, dir)
	}
	return a, b
}

func found(t *testing.T, a, b string, leaves bool) {
	t.Helper()
	publicA, publicB := []string{filepath.Join(a, PublicDir)}, []string{filepath.Join(b, PublicDir)}
	r := run(t, a, Answers{Party: "xa", Nodes: []string{"192.0.2.1"}, Networks: []string{"198.51.100.0/24"}}, leaves)
	if r.Waits == "" || !strings.Contains(r.Next, "\n    hotline setup '"+a+"' --from FILE") {
		t.Errorf("one party alone waits for %q, and goes on with %q", r.Waits, r.Next)
	}
	run(t, b, Answers{Party: "XB", Nodes: []string{"192.0.2.2:4000", "192.0.2.3:4000", "192.0.2.4:4000"}, From: publicA}, leaves)
	if r := run(t, a, Answers{From: publicB}, leaves); !strings.Contains(r.Next, "--from FILE") {
		t.Errorf("before XB has signed its directory, XA goes on with %q", r.Next)
	}
	for _, r := range []*Result{run(t, b, Answers{From: publicA}, leaves), run(t, a, Answers{From: publicB}, leaves)} {
		if r.Waits != "" {
			t.Errorf("%s still waits: %s", r.Party, r.Waits)
		}
	}
}

// Promise: two parties that follow the steps get folders that their nodes and officers accept, even
// if the ceremony is interrupted and resumed at every question.
func TestEachStepCanBeLeftAndTakenUp(t *testing.T) {
	quick.Omit(t, "runs setup or its jobs many times")
	for _, leaves := range []bool{false, true} {
		t.Run(fmt.Sprintf("leaves=%v", leaves), func(t *testing.T) {
			a, b := setUp(t, leaves)
			for _, node := range []string{filepath.Join(a, "XA-1"), filepath.Join(b, "XB-1"), filepath.Join(b, "XB-3")} {
				cfg, err := config.Load(filepath.Join(node, ConfigFile))
				if err != nil {
					t.Fatal(err)
				}
				if own := cfg.Territory.Prefixes; len(own) > 0 != (cfg.Party == "XA") {
					t.Errorf("%s: own networks %v", node, own)
				}
				docs, err := ceremony.LoadDocuments(cfg.Documents, cfg.Pin())
				if err != nil || !slices.Equal(docs.Parties(), []hotline.Party{"XA", "XB"}) {
					t.Errorf("%s: documents of %v, %v", node, docs.Parties(), err)
				}
				pass, err := keys.Passphrase(cfg.Keys.Passphrase, nil)
				if err != nil {
					t.Fatal(err)
				}
				if _, err := keys.Load(filepath.Join(cfg.Keys.Dir, "log.key"), keys.PurposeLog, pass); err != nil {
					t.Error(err)
				}
			}
			settings, _, err := officer.Load(filepath.Join(a, "XA-O1"))
			if err != nil {
				t.Fatal(err)
			}
			if _, err := keys.Load(settings.Key, keys.PurposeOfficer, []byte("secret")); err != nil {
				t.Error(err)
			}
		})
	}
}

// Promise: a party whose nodes start elsewhere gets its number into each home, is told to send its
// lists, and is not ready until then. A second number is not silently dropped.
func TestSetupPreparesTheLists(t *testing.T) {
	a, _ := setUp(t, false)
	if r := run(t, a, Answers{Telephone: "+00 0 0100"}, false); !strings.Contains(r.Next, "hotline console FOLDER") {
		t.Errorf("setup goes on with %q", r.Next)
	}
	if points, err := card.OwnPoints(filepath.Join(a, "XA-O1"), "XA"); err != nil || points[0].Number != "+00 0 0100" {
		t.Errorf("%v, %v", points, err)
	}
	doJob(t, a, time.Now(), func(c *Ceremony) (*Changed, error) { return c.AddOfficer("XA-L2=liaison", "") })
	if points, err := card.OwnPoints(filepath.Join(a, "XA-L2"), "XA"); err != nil || len(points) != 1 {
		t.Errorf("a later officer has the numbers %v, %v", points, err)
	}
	if cfg, err := config.Load(filepath.Join(a, "XA-1", ConfigFile)); err != nil || len(cfg.MustSend) != 2 {
		t.Errorf("%+v, %v", cfg, err)
	}
	if _, err := staying(t, a, Answers{Telephone: "+00 0 0199", NoStart: true}).Run(t.Context()); err == nil {
		t.Error("another number is taken, and not used")
	}
}

// Promise: the checklist holds every fingerprint that the two people must compare.
func TestChecklistHoldsEveryFingerprint(t *testing.T) {
	a, _ := setUp(t, false)
	text, err := os.ReadFile(filepath.Join(a, ChecklistFile))
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range []string{"public/XA.pub", "public/XB.pub", "XA-1/keys/XA-1.pub", "XA-O1/XA-O1.pub", "XA-R1/XA-R1.pub"} {
		k, _, err := ceremony.InspectKey(filepath.Join(a, file))
		if err != nil {
			t.Fatal(err)
		}
		if !strings.Contains(string(text), k.Fingerprint()) {
			t.Errorf("%s is not on the checklist:\n%s", file, text)
		}
	}
}

// Promise: a public folder with a forged or foreign document changes nothing, and two different
// drafts are not mixed.
func TestWrongFolderChangesNothing(t *testing.T) {
	a, b := setUp(t, false)
	other, _ := setUp(t, false)
	before := names(t, filepath.Join(a, PublicDir))
	c := Ceremony{Dir: a, Given: Answers{From: []string{filepath.Join(other, PublicDir)}, NoStart: true},
		People: &fakePeople{t: t}, Now: time.Now, Cost: keys.TestnetCost()}
	if _, err := c.Run(t.Context()); hotline.CodeOf(err) != hotline.CodeConvention {
		t.Errorf("documents of another convention: %v", err)
	}
	if after := names(t, filepath.Join(a, PublicDir)); !slices.Equal(before, after) {
		t.Errorf("%v became %v", before, after)
	}
	if r := run(t, a, Answers{From: []string{filepath.Join(b, PublicDir)}}, false); r.Waits != "" {
		t.Errorf("the right folder is refused afterwards: %s", r.Waits)
	}
}

func names(t *testing.T, dir string) (list []string) {
	t.Helper()
	entries, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range entries {
		list = append(list, e.Name())
	}
	return list
}

// changePage replaces texts in party.toml of a party.
func changePage(t *testing.T, dir string, oldnew ...string) {
	t.Helper()
	path := filepath.Join(dir, PageFile)
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	changed := strings.NewReplacer(oldnew...).Replace(string(text))
	if changed == string(text) {
		t.Fatalf("%s lacks %q", path, oldnew[0])
	}
	if err := os.WriteFile(path, []byte(changed), 0o600); err != nil {
		t.Fatal(err)
	}
}

// Promise: an edited party.toml with the next number becomes the next directory, even after the
// folders of nodes and officers were moved away. New nodes and officers get keys and folders, and a
// new node joins its group. An edit without a new number is refused.
func TestNextDirectoryFollowsThePageFile(t *testing.T) {
	_, b := setUp(t, false)
	for _, gone := range []string{"XB-1", "XB-2", "XB-3", "XB-O1", "XB-R1"} {
		if err := os.RemoveAll(filepath.Join(b, gone)); err != nil {
			t.Fatal(err)
		}
	}
	changePage(t, b, "XB-2/keys/XB-2.pub", "XB-4/keys/XB-4.pub", "XB-O1/XB-O1.pub", "XB-O2/XB-O2.pub")
	old := Ceremony{Dir: b, People: &fakePeople{t: t}, Now: time.Now, Cost: keys.TestnetCost()}
	if _, err := old.Run(t.Context()); err == nil || !strings.Contains(err.Error(), "write number = 2") {
		t.Errorf("nodes and officers were replaced under the old number: %v", err)
	}
	changePage(t, b, "number = 1", "number = 2")
	run(t, b, Answers{}, false)
	docs, err := ceremony.LoadDocuments(filepath.Join(b, PublicDir), hotline.ID{})
	if err != nil {
		t.Fatal(err)
	}
	first, d := docs.Directories["XB"][0], docs.Directory("XB")
	if d.Number != 2 || d.Node("XB-2") != nil || d.Node("XB-4") == nil || d.OfficerByName("XB-O1") != nil ||
		d.OfficerByName("XB-O2") == nil {
		t.Errorf("directory %d: nodes %v, officers %v", d.Number, d.Nodes, d.Officers)
	}
	if d.Node("XB-1").Key != first.Node("XB-1").Key || d.OfficerByName("XB-R1").Key != first.OfficerByName("XB-R1").Key {
		t.Error("a node or officer that stays has another key")
	}
	cfg, err := config.Load(filepath.Join(b, "XB-4", ConfigFile))
	if err != nil || !cfg.Group.Join {
		t.Errorf("the new node does not join the group: %v", err)
	}
	if there, err := exists(filepath.Join(b, "XB-1")); err != nil || there {
		t.Errorf("half a folder stands in the place of one that has left: %v", err)
	}
}

// Promise: lists are read as people type them, and the address of a node is no address for
// envelopes.
func TestAnswersAreReadAsPeopleTypeThem(t *testing.T) {
	c := keyMaker{folder: &folder{party: "XA"}}
	for name, err := range map[string]error{
		"nodes":    checkNodeAddressList("192.0.2.1, 192.0.2.2;192.0.2.3:4000"),
		"networks": checkNetworks("198.51.100.0/24, 2001:DB8:a::/48"),
		"officers": c.checkOfficers("xa-o1=operator, liaison XA-R1=Releaser,authority"),
		"post":     rejectNodeAddress("duty@xa.example"),
	} {
		if err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
	if rejectNodeAddress("192.0.2.1:4870 192.0.2.2 192.0.2.3") == nil {
		t.Error("three nodes are taken for an address for envelopes")
	}
}

// Promise: a service's folder uses the paths of the packaged unit, is private to its owner, and has
// no data from an earlier run.
func TestServiceHasThePlacesOfItsUnit(t *testing.T) {
	a, _ := setUp(t, false)
	from, to := filepath.Join(a, "XA-1"), filepath.Join(t.TempDir(), "XA-1")
	if err := os.MkdirAll(filepath.Join(from, folderData, "raft"), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := installNodeFolder(from, to, "/var/lib/hotline/XA-1"); err != nil {
		t.Fatal(err)
	}
	cfg, err := config.Load(filepath.Join(to, ConfigFile))
	if err != nil {
		t.Fatal(err)
	}
	if cfg.Data != "/var/lib/hotline/XA-1" || cfg.Keys.Passphrase != "credential:passphrase" {
		t.Errorf("data %s, passphrase %s", cfg.Data, cfg.Keys.Passphrase)
	}
	if got := names(t, to); !slices.Equal(got, []string{documentsDir, ConfigFile, kitMark, keysDir, passphraseFile}) {
		t.Errorf("the folder holds %v", got)
	}
	info, err := os.Stat(filepath.Join(to, passphraseFile))
	if err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("passphrase has mode %v, %v", info.Mode(), err)
	}
}

// Promise: a party joins an existing convention: the others and the new party sign the amendment
// that names it, each from the public folder of the one before.
func TestPartyJoinsAConvention(t *testing.T) {
	a, b := setUp(t, false)
	c := filepath.Join(filepath.Dir(a), "XC")
	public := func(dir string) Answers { return Answers{From: []string{filepath.Join(dir, PublicDir)}} }
	given := public(a)
	given.Party, given.Nodes = "XC", []string{"192.0.2.9"}
	if r := run(t, c, given, false); !strings.Contains(r.Waits, "does not name XC") {
		t.Errorf("without an amendment: %q", r.Waits)
	}
	docs, err := ceremony.LoadDocuments(filepath.Join(a, PublicDir), hotline.ID{})
	if err != nil {
		t.Fatal(err)
	}
	root, err := ceremony.LoadPartyRoot("XC=" + filepath.Join(c, PublicDir, "XC.pub"))
	if err != nil {
		t.Fatal(err)
	}
	p := ceremony.Proposal{Parties: []ceremony.PartyRoot{root}}
	now := hotline.Time(time.Now().UnixMilli())
	p.Begin(docs.Convention(), now)
	version, err := p.Version(docs.Convention())
	if err != nil {
		t.Fatal(err)
	}
	draft, err := ceremony.DraftConvention(version, docs.Convention(), nil, now)
	if err != nil {
		t.Fatal(err)
	}
	if err := draft.Save(filepath.Join(a, PublicDir, DraftFile), ceremony.WriteDraft); err != nil {
		t.Fatal(err)
	}
	run(t, a, Answers{}, false)
	run(t, b, public(a), false)
	// The draft may have any name, and other TOML files do no harm.
	if err := os.Rename(filepath.Join(b, PublicDir, DraftFile), filepath.Join(b, PublicDir, "c2.toml")); err != nil {
		t.Fatal(err)
	}
	writeFiles(t, filepath.Join(b, PublicDir), map[string]string{"ladder.toml": `party = "XB"`})
	if r := run(t, c, public(b), false); r.Waits != "" ||
		!strings.Contains(r.Next, "documents import convention-2.cbor directory-XC-1.cbor") ||
		!strings.Contains(r.Next, "XC takes part from "+formatTime(p.ValidFrom)) {
		t.Errorf("XC waits for %q, and goes on with %q", r.Waits, r.Next)
	}
	if r := run(t, a, public(c), false); r.Waits != "" {
		t.Errorf("XA waits: %s", r.Waits)
	}
	if docs, err = ceremony.LoadDocuments(filepath.Join(a, "XA-1", documentsDir), hotline.ID{}); err != nil ||
		docs.Convention().Version != 2 || docs.Directory("XC") == nil {
		t.Errorf("the folder of XA's node lacks version 2 or the directory of XC: %v", err)
	}
}

// Promise: a mail does not bring other parties a directory of ours before our own nodes have it.
// They would seal their warnings to keys that our nodes lack.
func TestOurDirectoryIsImportedBeforeItIsMailed(t *testing.T) {
	a, _ := setUp(t, false)
	c := filepath.Join(filepath.Dir(a), "XC")
	run(t, c, Answers{Party: "XC", Nodes: []string{"192.0.2.9"}}, false)
	doJob(t, a, time.Now(), func(c *Ceremony) (*Changed, error) { return c.AddOfficer("XA-L2=liaison", "") })

	next := must(runWithYes(t, a, Answers{From: []string{filepath.Join(c, PublicDir)}, Admit: []string{"XC"}})).Next
	imports, sends := strings.Index(next, "documents import directory-XA-2.cbor"), strings.Index(next, ".zip")
	if imports < 0 || sends < imports {
		t.Errorf("the import does not come before the mail:\n%s", next)
	}
}

// Promise: setup asks for an adviser's directory only until it has arrived.
func TestAdviserWithDirectoryIsNotMissing(t *testing.T) {
	members := []hotline.Member{{Party: "XA"}, {Party: "XB", Adviser: true}, {Party: "XC", Adviser: true}}
	c := launch{folder: &folder{party: "XA", docs: &ceremony.Documents{
		Conventions: []*hotline.SignedConvention{{Convention: hotline.Convention{Parties: members}}},
		Directories: map[hotline.Party][]*hotline.SignedDirectory{"XB": {{}}},
	}}}
	if got, want := c.partiesWithoutDirectory(), []string{"XC (adviser)"}; !slices.Equal(got, want) {
		t.Errorf("parties without a directory: %q, want %q", got, want)
	}
}

// Promise: keys that have served one convention serve no other, even if its documents are removed.
// A peer could otherwise replay a checkpoint of the first, and stop the node.
func TestKeysServeOneConvention(t *testing.T) {
	a, b := setUp(t, false)
	other := filepath.Join(t.TempDir(), "XC")
	run(t, other, Answers{Party: "XC", Nodes: []string{"192.0.2.9"}}, false)
	// XA's nodes and officers have left with their settings. XB's folder is an older release's.
	for dir, gone := range map[string]string{a: "XA-*/*.toml", b: "group/*.toml"} {
		files, _ := fs.Glob(os.DirFS(dir), gone)
		for _, name := range append(files, PublicDir) {
			if err := os.RemoveAll(filepath.Join(dir, name)); err != nil {
				t.Fatal(err)
			}
		}
		c := Ceremony{Dir: dir, Given: Answers{From: []string{other}, NoStart: true}, People: &fakePeople{t: t},
			Now: time.Now, Cost: keys.TestnetCost()}
		if _, err := c.Run(t.Context()); hotline.CodeOf(err) != hotline.CodeConvention {
			t.Errorf("without %s: %v", gone, err)
		}
	}
}
