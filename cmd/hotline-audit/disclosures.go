package main

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
)

// disclosures holds the files given with --disclose. A folder expands to the JSON files in it.
type disclosures []string

const disclosuresHelp = "file of a disclosed body, or a folder of them; may be given several times"

func (d *disclosures) Type() string   { return "stringArray" }
func (d *disclosures) String() string { return strings.Join(*d, ", ") }

func (d *disclosures) Set(path string) error {
	if info, err := os.Stat(path); err != nil || !info.IsDir() {
		// The path is not a folder. If it is missing, the error is reported when the file is read.
		*d = append(*d, path)
		return nil
	}
	entries, err := os.ReadDir(path)
	before := len(*d)
	for _, e := range entries {
		if filepath.Ext(e.Name()) == ".json" && !strings.HasPrefix(e.Name(), ".") {
			*d = append(*d, filepath.Join(path, e.Name()))
		}
	}
	if err == nil && len(*d) == before {
		err = fmt.Errorf("%s holds no .json file: hotline question show --disclose DIR writes them", path)
	}
	return err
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
		_, st, _, err := audit.ParseDisclosure(data)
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
