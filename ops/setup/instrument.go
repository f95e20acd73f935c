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
	"example.org/hotline/ops/ceremony"
	"example.org/hotline/ops/instrument"
)

// instrumentFile holds the convention's short name, if it has one. That is no key of notesFile,
// because earlier releases refuse a key that they do not know.
const instrumentFile = "instrument.txt"

func (f *folder) loadInstrument() error {
	path := f.pathInFolder(instrumentFile)
	text, err := ceremony.ReadFile(path, maxCopied)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	f.instrument = strings.TrimSpace(string(text))
	if err := instrument.Check(f.instrument); err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	return nil
}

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
	f.instrument = name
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
	siblings, _ := os.ReadDir(f.pathInFolder("..")) // without them, setup only proposes nothing
	return slices.ContainsFunc(siblings, func(e fs.DirEntry) bool {
		dir := f.pathInFolder("..", e.Name())
		root, err := ceremony.LoadPublicKey(filepath.Join(dir, "root"+ceremony.PublicExt), keys.PurposeRoot)
		return err == nil && root.Name == string(f.party) && !isSameFile(dir, f.Dir)
	})
}
