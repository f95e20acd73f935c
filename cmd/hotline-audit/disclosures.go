package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/export"
)

// disclosures holds the files given with --disclose. A folder expands to the disclosed bodies in
// it.
type disclosures struct {
	files []string
	// unasked counts the first of files, which were recognized only by their content. One of them
	// that does not fit is skipped, and fails no command.
	unasked int
	skipped []string // what was not read, each with its reason
}

const disclosuresHelp = "file of a disclosed body, or a folder of them; may be given several times"

func (d *disclosures) Type() string   { return "stringArray" }
func (d *disclosures) String() string { return strings.Join(d.files, ", ") }

func (d *disclosures) Set(path string) error {
	if info, err := os.Stat(path); err != nil || !info.IsDir() {
		// The path is not a folder. If it is missing, the error is reported when the file is read.
		d.files = append(d.files, path)
		return nil
	}
	entries, err := os.ReadDir(path)
	before := len(d.files)
	for _, e := range entries {
		name := filepath.Join(path, e.Name())
		if filepath.Ext(name) == ".json" && !strings.HasPrefix(e.Name(), ".") {
			d.files = append(d.files, name)
		} else {
			d.addIfDisclosure(name)
		}
	}
	if err == nil && len(d.files) == before {
		err = fmt.Errorf("%s holds no disclosed body: hotline question show --disclose DIR writes them", path)
	}
	return err
}

func (d *disclosures) addIfDisclosure(name string) {
	if err := checkDisclosure(name); err != nil {
		d.skipped = append(d.skipped, fmt.Sprintf("%s: %v", name, err))
		return
	}
	d.unasked++
	// Of two files for one statement the later counts. That must be the one that was asked for,
	// which may withhold more.
	d.files = slices.Insert(d.files, 0, name)
}

// checkDisclosure returns why a file is no disclosed body, or nil.
func checkDisclosure(name string) error {
	info, err := os.Stat(name)
	switch {
	case err != nil:
		return err
	case info.IsDir():
		return errors.New("a folder; give it with a --disclose of its own")
	case !info.Mode().IsRegular() || info.Size() > export.MaxDisclosure:
		return errors.New("no disclosed statement")
	}
	data, err := os.ReadFile(name)
	if err != nil {
		return err
	}
	_, _, _, err = export.ParseDisclosure(data)
	return err
}

// dropKeptBack leaves out the files of a folder that are hidden, or have something after ".json". A
// dossier goes to outsiders, and people rename a file like that to keep it back.
func (d *disclosures) dropKeptBack() {
	var taken []string
	asked := d.files[d.unasked:]
	for _, name := range d.files[:d.unasked] {
		base := strings.ToLower(filepath.Base(name))
		_, suffix, _ := strings.Cut(base, ".json")
		switch {
		case suffix == "" && !strings.HasPrefix(base, "."):
			taken = append(taken, name)
		case !slices.Contains(asked, name):
			d.skipped = append(d.skipped, name+": hidden or renamed; to disclose it, give it with a --disclose of its own")
		}
	}
	d.files, d.unasked = append(taken, asked...), len(taken)
}

// skip implements audit.Options.SkipDisclosure.
func (d *disclosures) skip(name string, why error) bool {
	optional := slices.Contains(d.files[:d.unasked], name)
	if optional {
		d.skipped = append(d.skipped, why.Error())
	}
	return optional
}

// writeSkipped names what the folders hold beside the bodies that were read.
func (d *disclosures) writeSkipped(w io.Writer) {
	if len(d.skipped) == 0 {
		return
	}
	fmt.Fprintln(w, "NOT READ: --disclose skipped these files. The result does not cover what they say.")
	for _, text := range d.skipped[:min(len(d.skipped), maxNamedSkipped)] {
		fmt.Fprintf(w, "  %s\n", strings.ReplaceAll(hotline.Printable(text), "\n", " "))
	}
	if more := len(d.skipped) - maxNamedSkipped; more > 0 {
		fmt.Fprintf(w, "  and %d more\n", more)
	}
}

// writeLabel prints the strictest label of some disclosed bodies, above a text that quotes them.
// The audit has read the files, and checked their size.
func writeLabel(w io.Writer, files []string) error {
	var label hotline.TLP
	for _, name := range files {
		data, err := os.ReadFile(name)
		if err != nil {
			return err
		}
		_, st, _, err := export.ParseDisclosure(data)
		if err != nil {
			return err
		}
		label = hotline.StrictestTLP(label, st.Label())
	}
	if label == 0 {
		return nil
	}
	_, err := fmt.Fprintf(w, "%s\n\n", label)
	return err
}
