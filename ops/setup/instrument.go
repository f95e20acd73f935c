package setup

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/chain"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/party/ceremony"
	"example.org/hotline/ops/party/instrument"
)

// instrumentFile holds the convention's short name, if it has one. That is no key of notesFile,
// because earlier releases refuse a key that they do not know.
const instrumentFile = "instrument.txt"

func (f *folder) loadInstrument() error {
	path := f.pathInFolder(instrumentFile)
	text, err := chain.ReadFile(path, maxCopied)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	name := strings.TrimSpace(string(text))
	if err := instrument.Check(name); err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	f.useInstrument(name)
	return nil
}

// instrumentUser is implemented by People who add the short name to the commands that they show.
type instrumentUser interface{ UseInstrument(name string) }

func (f *folder) useInstrument(name string) {
	f.instrument = name
	if p, ok := f.People.(instrumentUser); ok {
		p.UseInstrument(name)
	}
}

// command returns a command that our own people run under this convention. Commands of the root
// key need no name, since they work on the party's folder.
func (f *folder) command(program, arguments string) string {
	name := cmp.Or(f.instrument, f.Given.Instrument)
	if name == none {
		name = ""
	}
	return instrument.Command(program, name, arguments)
}

func (f *folder) hotline(arguments string) string  { return f.command("hotline", arguments) }
func (f *folder) hotlined(arguments string) string { return f.command("hotlined", arguments) }

func (f *folder) sudoHotlined(arguments string) string { return "sudo " + f.hotlined(arguments) }

// serviceOf returns the name under which hotline node start installs one of our nodes.
func (f *folder) serviceOf(node string) string { return instrument.Service(node, f.instrument) }

// settleInstrument stores the short name that is given. At the start of a second convention, it
// proposes one to people at a terminal.
func (f *folder) settleInstrument() error {
	if err := f.loadInstrument(); err != nil {
		return err
	}
	begun, err := exists(f.pathInFolder(PageFile))
	if err != nil {
		return err
	}
	q := Question{Flag: "instrument", Text: "Short name of this convention in your pages and commands, or " + none,
		Check: instrument.Check}
	if f.Given.Instrument == "" {
		if begun || f.instrument != "" || !f.asksBriefly() || !f.hasAnotherConvention() {
			return nil
		}
		f.People.Tell("    %s has another convention on this machine. A short name tells the two apart. Paging services "+
			"can read it.\n    Nodes that share a machine also need different ports, such as %d and %d.",
			f.party, defaultPort, defaultPort+1)
		q.Usual = f.proposeInstrument()
	}
	name, err := f.givenAnswerOrAsk(f.Given.Instrument, q)
	if name == none {
		name = ""
	}
	switch {
	case err != nil || name == f.instrument:
		return err
	case f.instrument != "":
		return fmt.Errorf("--instrument: this convention is named %s: leave out the option, or edit %s",
			f.instrument, f.pathInFolder(instrumentFile))
	}
	if filled, _ := exists(f.pathInFolder(ChecklistFile)); filled {
		f.People.Tell("    WARNING: settings that exist stay as they are. Add instrument = %q as the first line of each "+
			"%s and profile.toml, also in the recovery kit.", name, ConfigFile)
	}
	f.useInstrument(name)
	return replaceIfChanged(f.pathInFolder(instrumentFile), []byte(name+"\n"))
}

// proposeInstrument returns "nuclear" for the folder XA-nuclear.
func (f *folder) proposeInstrument() string {
	name := strings.TrimPrefix(instrument.OfFolder(f.Dir), strings.ToLower(string(f.party)))
	return cmp.Or(strings.Trim(name, "-"), "second")
}

// hasAnotherConvention reports whether our party has a folder beside this one, or a service.
func (f *folder) hasAnotherConvention() bool {
	services, _ := os.ReadDir(packaged.folders) // most machines have none
	if slices.ContainsFunc(services, func(e fs.DirEntry) bool { return strings.HasPrefix(e.Name(), string(f.party)+"-") }) {
		return true
	}
	return len(f.siblingFolders()) > 0
}

// siblingFolders returns our party's other folders beside this one.
func (f *folder) siblingFolders() (dirs []string) {
	entries, _ := os.ReadDir(f.pathInFolder("..")) // without them, people only lack some advice
	for _, e := range entries {
		dir := f.pathInFolder("..", e.Name())
		root, err := ceremony.LoadPublicKey(filepath.Join(dir, "root"+ceremony.PublicExt), keys.PurposeRoot)
		if err == nil && root.Name == string(f.party) && !isSameFile(dir, f.Dir) {
			dirs = append(dirs, dir)
		}
	}
	return dirs
}

// stepsInOtherConventions says where an officer whose key we have withdrawn is still listed, by
// name or by an earlier key. The verb and the options repeat the job there.
func (f *folder) stepsInOtherConventions(name, verb, options string) (steps []Step) {
	for _, dir := range f.siblingFolders() {
		docs, err := ceremony.LoadDocuments(filepath.Join(dir, PublicDir), hotline.ID{})
		if err != nil || docs.Directory(f.party) == nil || docs.Convention().ID == f.docs.Convention().ID {
			continue // an unfinished setup, or a copy of this folder
		}
		for _, o := range docs.Directory(f.party).Officers {
			hadKey := slices.ContainsFunc(f.docs.Of(f.party), func(d *hotline.SignedDirectory) bool {
				was := d.Officer(o.Key.ID())
				return was != nil && was.Name == name
			})
			ours := f.ourDirectory().Officer(o.Key.ID())
			hasNewKey := ours != nil && ours.Name == name
			if o.Revoked != 0 || hasNewKey || o.Name != name && !hadKey {
				continue
			}
			text := "The convention in %s lists %s with a key of its own, which still works there. " +
				"If that key must end too, run:"
			if hadKey {
				text = "The convention in %s lists %s with the old key, which still works there. Run:"
			}
			steps = append(steps, Step{Text: fmt.Sprintf(text, dir, o.Name),
				Command: "hotline officer " + verb + " " + o.Name + options + " --dir " + strict.Shell(dir)})
		}
	}
	return steps
}
