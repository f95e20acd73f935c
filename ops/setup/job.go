package setup

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/party/ceremony"
)

// jobFile names the job that was confirmed but has not finished, and the number of its directory.
const jobFile = "unfinished.txt"

// editor carries out guided changes of the party's directory.
type editor struct{ tools }

func newEditor(c *Ceremony) *editor { return &editor{newTools(c)} }

// job is a guided change of the party's directory.
type job struct {
	// name is the command with the arguments that tell this job from another one, such as "hotline
	// officer add XA-L3". An interrupted job continues when the same name is run again.
	name string
	// edit changes directoryFile in memory, and may make keys. directoryFile.Number is already
	// the new number. Until the people confirm, nothing else is saved and every run calls edit
	// again, so it must reuse the files of an earlier run and destroy none. It makes a new node in
	// newNodeFolder. errNoChange ends the job without a new directory.
	edit func() error
	// signed, if set, runs once the directory is stored and before the folders are filled. It must
	// be idempotent.
	signed func() error
}

// errNoChange is returned by a job's edit if the signed directory already says what the job wants.
var errNoChange = errors.New("nothing to change")

// Changed is the result of a guided job.
type Changed struct {
	Party   string   `json:"party"`
	Number  uint64   `json:"number"`  // number of the newest directory
	File    string   `json:"file"`    // the file that holds the newest directory
	Changes []string `json:"changes"` // what changed since the previous directory
	Next    []Step   `json:"next"`
	// Unreadable is set if a sealing key was ordered destroyed, and a backup has told its cases.
	Unreadable *ready.Unreadable `json:"unreadable,omitempty"`
}

// Step is an instruction for the people to follow after a job.
type Step struct {
	Text    string `json:"text"`
	Command string `json:"command,omitempty"`
}

// runDirectoryChange carries out a guided change of the directory: it edits, previews, confirms and
// signs the directory, then refreshes the folders. The result's Next says how to import the
// directory; callers add their own steps.
func (e *editor) runDirectoryChange(j job) (*Changed, error) {
	unlock, err := e.lock()
	if err != nil {
		return nil, err
	}
	defer unlock()
	if err := e.openPartyFolder(); err != nil {
		return nil, err
	}
	resumed, err := e.isJobEditSaved(j)
	if err != nil {
		return nil, err
	}
	if resumed {
		e.People.Tell("Going on with directory %d.", e.directoryFile.Number)
		err = e.signer.signDirectory()
	} else {
		err = e.editAndSignDirectory(j)
	}
	if err == nil && j.signed != nil {
		err = j.signed()
	}
	unchanged := errors.Is(err, errNoChange)
	if err != nil && !unchanged {
		return nil, err
	}
	if err := errors.Join(e.writeBuildInfo(), e.handout.writeFolders()); err != nil {
		return nil, err
	}
	if err := e.handout.writeKit(); err != nil {
		return nil, err
	}
	if err := ceremony.ReplaceDraft(e.pathInFolder(ChecklistFile), []byte(e.handout.checklistText())); err != nil {
		return nil, err
	}
	if err := os.Remove(e.pathInFolder(jobFile)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	r := e.summarizeSignedDirectory()
	if unchanged {
		r.Next[0].Text = fmt.Sprintf("Nothing new was signed, so there is nothing to do unless directory %d has not "+
			"been imported yet. If it has not: %s", r.Number, r.Next[0].Text)
	}
	return r, nil
}

// isJobEditSaved reports whether an earlier run of j has saved its edit.
func (e *editor) isJobEditSaved(j job) (bool, error) {
	text, err := os.ReadFile(e.pathInFolder(jobFile))
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	number, name, _ := strings.Cut(strings.TrimSpace(string(text)), " ")
	switch {
	case number != fmt.Sprint(e.directoryFile.Number):
		return false, nil
	case name != j.name:
		return false, fault.Refuse(fault.CodeStopped, "run it again first: "+name,
			"the command that makes directory %s was interrupted", number)
	}
	return true, nil
}

// editAndSignDirectory saves nothing before the root key has signed, so that a "no" leaves no
// trace.
func (e *editor) editAndSignDirectory(j job) error {
	e.directoryFile.Number = max(e.directoryFile.Number, e.ourDirectory().Number+1)
	if !e.asksNothing() {
		e.People.Tell("    You may leave with Ctrl-C. To go on, run the same command again.")
	}
	var signed *hotline.SignedDirectory
	err := e.stageNodes(func() (err error) {
		if err := j.edit(); err != nil {
			return err
		}
		if err := e.checkRolesStaffed(); err != nil {
			return err
		}
		signed, err = e.signer.confirmAndSign()
		return err
	})
	if err != nil {
		return err
	}
	if err := ceremony.ReplaceDraft(e.pathInFolder(jobFile),
		fmt.Appendf(nil, "%d %s\n", e.directoryFile.Number, j.name)); err != nil {
		return err
	}
	if err := e.backUpAndWritePartyFile(); err != nil {
		return err
	}
	return e.storeDocument(signed.Raw)
}

// checkRolesStaffed refuses an edit that removes the last officer able to perform some step of a
// warning. Gaps that the signed directory already has are allowed, so that they can be closed one
// at a time.
func (e *editor) checkRolesStaffed() error {
	d, err := e.signer.draftDirectory(e.currentTime())
	if err != nil {
		return err
	}
	preview := e.docs.Preview(d, e.currentTime())
	if e.Given.LockOut || preview.LocksOut {
		// a directory that locks the officers out is refused at signing
		return nil
	}
	before := describeMissingRoles(e.docs.Preview(&e.ourDirectory().Directory, e.currentTime()))
	gaps := slices.DeleteFunc(describeMissingRoles(preview),
		func(gap string) bool { return slices.Contains(before, gap) })
	if len(gaps) == 0 {
		return nil
	}
	return fault.Refuse(hotline.CodeDocument,
		"first give the role to another officer with hotline officer add; if you mean it, give --lock-out",
		"nothing was signed: afterwards %s", strings.Join(gaps, ", and "))
}

// describeMissingRoles returns what no officer would have the role to do after a directory
// change. Each item is the text of a readiness finding up to its colon.
func describeMissingRoles(directoryChange ready.Preview) (gaps []string) {
	for _, f := range directoryChange.Findings {
		if f.Code == ready.NoOfficer && f.Severity == ready.Broken {
			gap, _, _ := strings.Cut(f.Text, ": ")
			gaps = append(gaps, gap)
		}
	}
	return gaps
}

// summarizeSignedDirectory describes the party's newest directory, with the instructions for
// importing it into the group.
func (f *folder) summarizeSignedDirectory() *Changed {
	d := f.ourDirectory()
	name := documentName(d.Raw)
	preview := f.docs.Preview(&d.Directory, f.currentTime())
	r := &Changed{Party: string(f.party), Number: d.Number, File: f.pathInFolder(PublicDir, name),
		Changes: preview.Changes}
	file := name
	if preview.LocksOut {
		file += " --lock-out"
	}
	if d.KeepsLog() && len(ceremony.ReturningKeys(f.docs.Of(f.party), &d.Directory)) > 0 {
		file += " --reinstate"
	}
	if !d.KeepsLog() {
		r.Next = []Step{{Text: "Carry " + r.File + " to the officers' machine, and send it to the other parties. " +
			"Each of them runs:", Command: f.hotline("documents import " + file)}}
		if f.instrument != "" {
			r.Next[0].Text = "The option --instrument below is only for your own officers. " + r.Next[0].Text
		}
		return r
	}
	r.Next = []Step{{Text: "Carry " + r.File + " to the machine of a running node. The group passes it on to " +
		"the other parties and to the desks. A technician's desk takes it too, with " + f.hotline("documents import") +
		", which is the only way in a network of testnet. On the node, run:",
		Command: f.sudoHotlined("import " + file)}}
	return r
}
