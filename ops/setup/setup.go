package setup

import (
	"context"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/ops/setup/internal/parcel"
)

// Names of files and subfolders in a party's folder.
const (
	PageFile       = "party.toml"
	NetworksFile   = "networks.txt"
	PublicDir      = parcel.PublicDir
	DraftFile      = parcel.DraftFile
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
	From     []string // what other parties have sent: files, ZIP archives or folders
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
	Backup  string   // a backup, in which the cases under a sealing key are counted
	NoStart bool     // do not start any node
	Wake    []string // the services that wake people, in the order to try them
	SendTo  []string // for a party without nodes, where its envelopes go, each as PARTY=ADDRESS
	WakeSet []string // answers about these services and the officers' addresses, each as KEY=VALUE

	// Instrument is the short name of the convention, for a party that has several. A later job
	// uses it only in the commands that it gives, and only if the folder has none.
	Instrument string

	Telephone string // the number at which other parties reach the duty desk
	// KeepGeneration makes UpdateFolder drop the directories of a generation that never began.
	KeepGeneration bool

	Admit     []string // parties for which to draft an amendment; From brings their keys
	ValidFrom string   // their first day; defaults to 14 days from now. A signer confirms it so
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
	return tools{folder: f, signer: s, maker: &keyMaker{folder: f, signer: s}, paging: p, handout: &handout{folder: f, paging: p}}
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

// Run does every step that can be done now. A step that needs other people ends the run without an
// error.
func (c *Ceremony) Run(ctx context.Context) (*Result, error) {
	w := newWizard(c)
	if w.asksBriefly() {
		w.passphrases = map[string][]byte{}
		defer w.forgetSecrets()
	}
	return w.run(ctx)
}
