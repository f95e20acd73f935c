package setup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"example.org/hotline/crypto/keys"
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
}

// tools are the parts of a run that setup and the later jobs both use.
type tools struct {
	*folder
	signer  *signer
	maker   *keyMaker
	paging  *paging
	handout *handout
}

func newTools(c *Ceremony) tools {
	f := newFolder(c)
	s, p := &signer{folder: f}, &paging{f}
	return tools{folder: f, signer: s, maker: &keyMaker{f, s}, paging: p, handout: &handout{folder: f, paging: p}}
}

// wizard leads through the steps of hotline setup.
type wizard struct {
	tools
	exchange *exchange
	launch   *launch
}

func newWizard(c *Ceremony) *wizard {
	t := newTools(c)
	x := &exchange{folder: t.folder, signer: t.signer}
	return &wizard{tools: t, exchange: x, launch: &launch{t.folder, x}}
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
	w := newWizard(c)
	if w.asksBriefly() {
		w.passphrases = map[string][]byte{}
		defer w.forgetSecrets()
	}
	return w.runSteps(ctx)
}

func (w *wizard) runSteps(ctx context.Context) (*Result, error) {
	r := &Result{Started: []string{}, Tested: []string{}}
	if there, err := exists(w.Dir); err == nil && !there {
		w.People.Tell("%s", welcome)
	}
	if len(w.Given.Nodes) > 0 && !equalOrBothNone(w.Given.Post, "") {
		return r, errors.New("--post is for a party without nodes: leave out --post or --node")
	}
	if w.Dir == "" {
		var err error
		if w.Given.Party, err = w.givenAnswerOrAsk(w.Given.Party, partyQuestion); err != nil {
			return r, err
		}
		w.Dir = strict.Party(w.Given.Party)
	}
	if there, err := exists(w.Dir); err == nil && !there {
		if err := w.checkNotInsideAParty(); err != nil {
			return r, err
		}
		if err := os.MkdirAll(w.Dir, 0o700); err != nil { // only a folder that exists can be locked
			return r, err
		}
		defer os.Remove(w.Dir) // succeeds only if the run has written nothing
	}
	unlock, err := w.lock()
	if err != nil {
		return r, err
	}
	defer unlock()
	if party := w.maker.partyAwaitingKeyBackup(); party != "" {
		r.Party, r.Next = string(party), "Return each copy of the root key to its safe."
		return r, w.maker.ensureRootKeyBackup()
	}
	steps := []struct {
		title string
		do    func() error
	}{
		{"Keys of the party", w.maker.makeRootAndGroupKeys},
		{"Officers and nodes", func() error {
			if err := w.maker.makeOfficersAndNodes(); err != nil {
				return err
			}
			return w.launch.saveTelephone(w.Given.Telephone)
		}},
		{"Other parties", w.exchange.importPeerPublicFolders},
		{"Convention", func() error {
			err := w.exchange.agreeOnConvention()
			if errors.As(err, new(waiting)) {
				return cmp.Or(w.paging.savePagingFlags(), err)
			}
			return err
		}},
		{"Directory", w.signer.signDirectory},
		{"Waking people", func() error {
			if err := w.paging.planPaging(); err != nil || len(w.directoryFile.Nodes) > 0 {
				return err
			}
			return w.handout.askEnvelopeDestinations()
		}},
		{"Folders of nodes and officers", w.handout.writeFolders},
		{"Checklist", w.handout.writeChecklist},
		{"Start", func() error { return w.launch.startSingleNode(ctx, r) }},
		{"Line test", func() error { return w.launch.testLines(ctx, r) }},
		{"Numbers and networks", func() error { return w.launch.sendLists(ctx, r) }},
	}
	for i, step := range steps {
		w.People.Tell("\n%d/%d %s", i+1, len(steps), step.title)
		err := step.do()
		r.Party = string(w.party)
		if wait, ok := errors.AsType[waiting](err); ok {
			r.Waits, r.Next = wait.reason, wait.next
			return r, nil
		}
		if err != nil {
			return r, err
		}
	}
	joining, err := w.exchange.stepsToJoin()
	r.Next = joining + w.exchange.stepsToHandOver(r.Tested) + r.Next
	return r, err
}

// checkNotInsideAParty stops people who mean to go on with a party, but run setup inside its
// folder, from making a second root key. A script is only warned, because it may rely on such a
// folder.
func (w *wizard) checkNotInsideAParty() error {
	dir, err := filepath.Abs(w.Dir)
	for ; err == nil && dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		root, noKey := ceremony.LoadPublicKey(filepath.Join(dir, "root"+ceremony.PublicExt), keys.PurposeRoot)
		if public, _ := exists(filepath.Join(dir, PublicDir)); noKey != nil || !public {
			continue
		}
		fault := fmt.Sprintf("%s would be a new party inside the folder of %s", w.Dir, root.Name)
		next := "to go on with " + root.Name + ", run hotline setup " + strict.Shell(dir)
		if w.asksBriefly() {
			return officer.Refuse(hotline.CodeDuplicate, next+"; a new party needs a folder outside it", "%s", fault)
		}
		w.People.Tell("    WARNING: %s: %s", fault, next)
		break
	}
	return err
}
