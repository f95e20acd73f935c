package setup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/party/ceremony"
)

// wizard leads through the steps of hotline setup.
type wizard struct {
	tools
	exchange *exchange
	launch   *launch
}

func newWizard(c *Ceremony) *wizard {
	t := newTools(c)
	x := &exchange{folder: t.folder, signer: t.signer}
	return &wizard{tools: t, exchange: x, launch: &launch{folder: t.folder}}
}

// waiting is the error that ends a run early because other people must act first.
type waiting string

func (w waiting) Error() string { return string(w) }

const welcome = `This sets up a new party, with new keys. If you have begun before, leave, and name that folder.
Two people do it together: one types, the other reads along and compares.
You may leave at any question with Ctrl-C. The same command goes on from there. An empty line takes the answer in brackets.`

func (w *wizard) run(ctx context.Context) (*Result, error) {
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
		if err := keys.MkdirAll(w.Dir, 0o700); err != nil { // only a folder that exists can be locked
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
	err = w.runSteps(ctx, r)
	if reason, ok := errors.AsType[waiting](err); ok {
		r.Waits = string(reason)
	} else if err != nil {
		return r, err
	}
	next, err := w.exchange.nextSteps(r.Tested)
	r.Next = formatSteps(append(next, w.launch.next...))
	return r, err
}

// formatSteps numbers the steps, and sets each command apart so that it can be copied.
func formatSteps(steps []Step) string {
	var parts []string
	for i, step := range steps {
		parts = append(parts, fmt.Sprintf("%d. %s", i+1, step.Text))
		if step.Command != "" {
			parts = append(parts, "    "+strings.ReplaceAll(step.Command, "\n", "\n    "))
		}
	}
	return strings.Join(parts, "\n\n")
}

func (w *wizard) runSteps(ctx context.Context, r *Result) error {
	w.exchange.wasSetUp, _ = exists(w.pathInFolder(ChecklistFile))
	// A party that only takes part in an amendment has started its nodes long ago.
	unlessRunning := func(step func(context.Context, *Result) error) func() error {
		return func() error {
			if w.exchange.wasSetUp && len(w.Given.From) > 0 && !w.isNewMember(w.party) {
				w.People.Tell("    An amendment changes nothing here.")
				return nil
			}
			return step(ctx, r)
		}
	}
	steps := []struct {
		title string
		do    func() error
	}{
		{"Keys of the party", w.maker.makeRootAndGroupKeys},
		{"Officers and nodes", func() error {
			if err := w.settleInstrument(); err != nil {
				return err
			}
			if err := w.maker.makeOfficersAndNodes(); err != nil {
				return err
			}
			return w.launch.saveTelephone(w.Given.Telephone)
		}},
		{"Other parties", w.exchange.receive},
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
		{"Folders of nodes and officers", func() error {
			if err := w.handout.writeFolders(); err != nil {
				return err
			}
			return w.handout.updateCopies()
		}},
		{"Checklist", w.handout.writeChecklist},
		{"Start", unlessRunning(func(ctx context.Context, r *Result) (err error) {
			// Others wait for our file, so it comes before all that can fail or take time.
			if w.launch.unaware, err = w.exchange.packBeforeStart(); err != nil {
				return err
			}
			return w.launch.startSingleNode(ctx, r)
		})},
		{"Line test", unlessRunning(w.launch.testLines)},
		{"Numbers and networks", unlessRunning(w.launch.sendLists)},
	}
	for i, step := range steps {
		w.People.Tell("\n%d/%d %s", i+1, len(steps), step.title)
		err := step.do()
		r.Party = string(w.party)
		if err != nil {
			return err
		}
	}
	return nil
}

// checkNotInsideAParty stops people who mean to go on with a party, but run setup inside its
// folder, from making a second root key.
func (w *wizard) checkNotInsideAParty() error {
	dir, err := filepath.Abs(w.Dir)
	for ; err == nil && dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		root, noKey := ceremony.LoadPublicKey(filepath.Join(dir, "root"+ceremony.PublicExt), keys.PurposeRoot)
		if public, _ := exists(filepath.Join(dir, PublicDir)); noKey != nil || !public {
			continue
		}
		return fault.Refuse(hotline.CodeDuplicate,
			"to go on with "+root.Name+", run hotline setup "+strict.Shell(dir)+"; a new party needs a folder outside it",
			"%s would be a new party inside the folder of %s", w.Dir, root.Name)
	}
	return err
}
