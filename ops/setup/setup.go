package setup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net/netip"
	"os"
	"path/filepath"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/token"
	"example.org/hotline/hotline"
	"example.org/hotline/ops/ceremony"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/strict"
)

// Names of files and subfolders in a party's folder.
const (
	PageFile       = "party.toml"
	NetworksFile   = "networks.txt"
	PublicDir      = "public"
	DraftFile      = "convention.toml"
	ChecklistFile  = "checklist.txt"
	keysDir        = "keys"
	documentsDir   = "documents"
	passphraseFile = "passphrase"
)

// Question is one question to the people at the ceremony.
type Question struct {
	Flag  string // option of the command that answers the question beforehand
	Text  string
	Usual string                    // the default answer; if empty, an answer is required
	Check func(answer string) error // validates the answer; nil accepts any
	// Optional means that Usual applies when the input has ended, so that a script written before
	// the question existed still works.
	Optional bool
}

// People is the ceremony's user interface: it asks questions and shows progress.
type People interface {
	Answer(q Question) (string, error)
	// Agree asks a yes-or-no question, and reports whether the answer is yes.
	Agree(text string) (bool, error)
	// Secret asks for a key's passphrase. fresh is set if the key is being created.
	Secret(label string, fresh bool) ([]byte, error)
	Tell(format string, args ...any)
}

// Answers holds the answers given in advance. An empty one is asked for when a step needs it.
type Answers struct {
	Party string
	Nodes []string // the nodes' addresses, as IP:port
	// Post is the address for envelopes to a party without nodes. "none" means that the party has
	// nodes.
	Post     string
	Networks []string // the party's networks, in CIDR notation
	Officers []string // the officers, each as NAME=ROLE,ROLE
	From     []string // public folders of other parties
	Name     string   // name of the convention, if a new one is made
	Profile  string   // profile of the convention, if a new one is made
	Advisers []string // members that only advise, if a new convention is made
	Suite    uint64   // suite of a new convention; 0 selects the newest that all parties support
	// path or token address of the root key; defaults to root.key in the party's folder
	RootKey string
	Source  string // source of officers' passphrases, as in their settings; defaults to a prompt
	// folder for the spare copy of the root key; defaults to spare in the party's folder
	Spare   string
	LockOut bool     // allow a directory that leaves no officer able to act
	NodeKey bool     // a rotation also replaces the TLS key of the party's only node
	NoStart bool     // do not start any node
	Wake    []string // the services that wake people, in the order to try them
	SendTo  []string // for a party without nodes, where its envelopes go, each as PARTY=ADDRESS
	WakeSet []string // answers about these services and the officers' addresses, each as KEY=VALUE

	Telephone string // the number at which other parties reach the duty desk
	// KeepGeneration makes UpdateFolder drop the directories of a generation that never began.
	KeepGeneration bool
}

// Ceremony is the setup of one party.
type Ceremony struct {
	Dir     string // the party's folder; defaults to the party's code, in the working directory
	Given   Answers
	People  People
	Now     func() time.Time
	Cost    keys.Cost
	Program string // path of hotlined

	party         hotline.Party
	root          keys.Signer // the root key, opened once per run
	directoryFile *ceremony.Page
	docs          *ceremony.Documents
	away          map[string]bool           // nodes and officers whose folders were moved off this machine
	newAddresses  map[string]netip.AddrPort // of the nodes that this run moves
	// for a party without nodes, the address to which each party's envelopes go
	sendTo map[string]string
	locked bool // this run holds the folder's lock
	// the passphrases that this run has had, by label; nil if it asks each time
	passphrases map[string][]byte
}

// Result is the state of a party after a run.
type Result struct {
	Party string `json:"party"`
	// what other people must do first; empty if setup is complete
	Waits   string   `json:"waits,omitempty"`
	Next    string   `json:"next,omitempty"` // what the user should do next
	Started []string `json:"started"`        // nodes that run on this machine
	Tested  []string `json:"tested"`         // parties that gave a receipt for a test
}

// waiting is the error that ends a run early because other people must act first.
type waiting struct{ reason, next string }

func (w waiting) Error() string { return w.reason }

const welcome = `This sets up a party, in steps. Two people do it together: one types, the other reads along and compares.
You may leave at any question with Ctrl-C. The same command goes on from there. An empty line takes the answer in brackets.`

// Run does every step that can be done now. A step that needs other people ends the run without an
// error.
func (c *Ceremony) Run(ctx context.Context) (*Result, error) {
	if c.asksBriefly() {
		c.passphrases = map[string][]byte{}
		defer c.forgetSecrets()
	}
	return c.runSteps(ctx)
}

func (c *Ceremony) runSteps(ctx context.Context) (*Result, error) {
	r := &Result{Started: []string{}, Tested: []string{}}
	if there, err := exists(c.Dir); err == nil && !there {
		c.People.Tell("%s", welcome)
	}
	if len(c.Given.Nodes) > 0 && !equalOrBothNone(c.Given.Post, "") {
		return r, errors.New("--post is for a party without nodes: leave out --post or --node")
	}
	if c.Dir == "" {
		var err error
		if c.Given.Party, err = c.givenAnswerOrAsk(c.Given.Party, partyQuestion); err != nil {
			return r, err
		}
		c.Dir = strict.Party(c.Given.Party)
	}
	if there, err := exists(c.Dir); err == nil && !there {
		if err := c.checkNotInsideAParty(); err != nil {
			return r, err
		}
		if err := os.MkdirAll(c.Dir, 0o700); err != nil { // only a folder that exists can be locked
			return r, err
		}
		defer os.Remove(c.Dir) // succeeds only if the run has written nothing
	}
	unlock, err := c.lock()
	if err != nil {
		return r, err
	}
	defer unlock()
	if party := c.partyAwaitingKeyBackup(); party != "" {
		r.Party, r.Next = string(party), "Return each copy of the root key to its safe."
		return r, c.ensureRootKeyBackup()
	}
	steps := []struct {
		title string
		do    func() error
	}{
		{"Keys of the party", c.makeRootAndGroupKeys},
		{"Officers and nodes", func() error {
			if err := c.makeOfficersAndNodes(); err != nil {
				return err
			}
			return c.saveTelephone(c.Given.Telephone)
		}},
		{"Other parties", c.importPeerPublicFolders},
		{"Convention", func() error {
			err := c.agreeOnConvention()
			if errors.As(err, new(waiting)) {
				return cmp.Or(c.savePagingFlags(), err)
			}
			return err
		}},
		{"Directory", c.signDirectory},
		{"Waking people", c.planPaging},
		{"Folders of nodes and officers", c.writeFolders},
		{"Checklist", c.writeChecklist},
		{"Start", func() error { return c.startSingleNode(ctx, r) }},
		{"Line test", func() error { return c.testLines(ctx, r) }},
		{"Numbers and networks", func() error { return c.sendLists(ctx, r) }},
	}
	for i, step := range steps {
		c.People.Tell("\n%d/%d %s", i+1, len(steps), step.title)
		err := step.do()
		r.Party = string(c.party)
		var w waiting
		if errors.As(err, &w) {
			r.Waits, r.Next = w.reason, w.next
			return r, nil
		}
		if err != nil {
			return r, err
		}
	}
	joining, err := c.stepsToJoin()
	r.Next = joining + c.stepsToHandOver(r.Tested) + r.Next
	return r, err
}

// checkNotInsideAParty stops people who mean to go on with a party, but run setup inside its
// folder, from making a second root key. A script is only warned, because it may rely on such a
// folder.
func (c *Ceremony) checkNotInsideAParty() error {
	dir, err := filepath.Abs(c.Dir)
	for ; err == nil && dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		root, noKey := ceremony.LoadPublicKey(filepath.Join(dir, "root"+ceremony.PublicExt), keys.PurposeRoot)
		if public, _ := exists(filepath.Join(dir, PublicDir)); noKey != nil || !public {
			continue
		}
		fault := fmt.Sprintf("%s would be a new party inside the folder of %s", c.Dir, root.Name)
		next := "to go on with " + root.Name + ", run hotline setup " + strict.Shell(dir)
		if c.asksBriefly() {
			return officer.Refuse(hotline.CodeDuplicate, next+"; a new party needs a folder outside it", "%s", fault)
		}
		c.People.Tell("    WARNING: %s: %s", fault, next)
		break
	}
	return err
}

func (c *Ceremony) pathInFolder(names ...string) string {
	return filepath.Join(append([]string{c.Dir}, names...)...)
}

func (c *Ceremony) currentTime() hotline.Time { return hotline.Time(c.Now().UnixMilli()) }

// ourDirectory returns the party's newest signed directory, or nil.
func (c *Ceremony) ourDirectory() *hotline.SignedDirectory { return c.docs.Directory(c.party) }

func exists(path string) (bool, error) {
	_, err := os.Stat(path)
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	return err == nil, err
}

// givenAnswerOrAsk returns the given answer, or asks.
func (c *Ceremony) givenAnswerOrAsk(given string, q Question) (string, error) {
	if given == "" {
		return c.People.Answer(q)
	}
	if q.Check != nil {
		if err := q.Check(given); err != nil {
			return "", fmt.Errorf("--%s: %w", q.Flag, err)
		}
	}
	return given, nil
}

// requireConsent asks a yes-or-no question, and returns an error unless the answer is yes.
func (c *Ceremony) requireConsent(text string) error {
	yes, err := c.People.Agree(text)
	if err == nil && !yes {
		err = officer.Refuse(officer.CodeStopped, "run the same command again to go on from here", "not confirmed")
	}
	return err
}

func (c *Ceremony) rootKeyPath() string {
	return cmp.Or(c.Given.RootKey, c.pathInFolder(ceremony.RootKeyFile))
}

// openRootKey returns the root key. It is opened once a run.
func (c *Ceremony) openRootKey() (keys.Signer, error) {
	if c.root != nil {
		return c.root, nil
	}
	path := c.rootKeyPath()
	if there, err := exists(path); !token.IsAddress(path) && (err != nil || !there) {
		return nil, errors.Join(err,
			fmt.Errorf("%s is not here, and the next step needs a signature of the root key: bring its medium, and name the file or token with --root-key", path))
	}
	pass, err := c.askSecret("passphrase of the root key", false)
	if err != nil {
		return nil, err
	}
	defer clear(pass)
	c.root, err = ceremony.OpenKey(path, keys.PurposeRoot, pass)
	return c.root, err
}
