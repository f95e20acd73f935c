package home

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/pelletier/go-toml/v2"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/chain"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/party/instrument"
)

// Folder is the folder of an officer for one convention.
type Folder struct {
	Dir   string
	Name  string // what --instrument takes; "" if it has none
	Party hotline.Party

	convention hotline.ID
}

// Label names the convention for a person.
func (h Folder) Label() string { return cmp.Or(h.Name, filepath.Base(h.Dir)) }

// Option chooses the convention on a command line. Unlike --instrument, it works wherever the
// folder lies.
func (h Folder) Option() string { return "--home " + strict.Shell(h.Dir) }

// read reads only what tells a folder from others. officer.Load would also verify its documents,
// for each folder at each command.
func read(dir string) (Folder, error) {
	const maxSettings = 8 << 20
	text, err := chain.ReadFile(filepath.Join(dir, SettingsFile), maxSettings)
	if err == nil {
		text, err = strict.Text(text)
	}
	if err != nil {
		return Folder{}, err
	}
	var settings struct{ Party, Convention, Instrument string }
	if err := toml.Unmarshal(text, &settings); err != nil {
		return Folder{}, err
	}
	id, err := strict.ID(settings.Convention)
	return Folder{dir, settings.Instrument, hotline.Party(strict.Party(settings.Party)), id}, err
}

// FoldersIn returns the homes in an absolute path, by the names that the console gives them.
// Settings that cannot be read are skipped: the command that uses them reports why.
func FoldersIn(root string) (list []Folder) {
	dirs, _ := Homes(root)
	for _, dir := range dirs {
		h, err := read(dir)
		if err != nil {
			continue
		}
		if h.Name == "" && dir != root {
			h.Name = instrument.OfFolder(dir)
		}
		list = append(list, h)
	}
	return list
}

// FoldersAround returns the home in dir, and one for each of the officer's other conventions. Those
// lie in dir, beside it, or in its parent. own is nil if dir itself has no settings.
func FoldersAround(dir string) (own *Folder, others []Folder) {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return nil, nil
	}
	all := FoldersIn(dir)
	if len(all) == 1 && all[0].Dir == dir {
		all = FoldersIn(filepath.Dir(dir))
	}
	seen := map[hotline.ID]bool{} // the folders of colleagues may lie there too
	for _, h := range all {
		if h.Dir == dir {
			own = &h
			seen[h.convention] = true
		}
	}
	for _, h := range all {
		if !seen[h.convention] {
			seen[h.convention] = true
			others = append(others, h)
		}
	}
	return own, others
}

// OthersOfParty returns the other homes around dir that are of the same party.
func OthersOfParty(dir string) (list []Folder) {
	if dir == "" { // a session that was not read from a folder
		return nil
	}
	own, others := FoldersAround(dir)
	for _, h := range others {
		if own != nil && h.Party == own.Party {
			list = append(list, h)
		}
	}
	return list
}

// Homes returns rootDir and each directory in it, as far as they have an officer's settings.
func Homes(rootDir string) (list []string, _ error) {
	entries, err := os.ReadDir(rootDir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	for _, e := range entries {
		dir := rootDir
		if e.Name() != SettingsFile {
			dir = filepath.Join(rootDir, e.Name())
		}
		if _, err := os.Stat(filepath.Join(dir, SettingsFile)); err == nil {
			list = append(list, dir)
		}
	}
	return list, nil
}
