package profile

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/pelletier/go-toml/v2"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/ceremony"
	"example.org/hotline/ops/instrument"
	"example.org/hotline/ops/strict"
)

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

// OtherHome is the officer's folder for a further convention.
type OtherHome struct {
	Dir  string
	Name string // what --instrument takes; "" if it has none
}

// OtherHomes returns the folders of our party's other conventions. They lie in the folder of s,
// beside it, or in its parent. It skips settings that it cannot read.
func OtherHomes(s *Settings) (list []OtherHome) {
	const maxSettings = 8 << 20
	root, err := filepath.Abs(s.Home)
	if s.Home == "" || err != nil {
		return nil
	}
	homes, _ := Homes(root)
	if len(homes) == 1 {
		root = filepath.Dir(root)
		homes, _ = Homes(root)
	}
	seen := map[hotline.ID]bool{s.Pin: true} // the folders of colleagues may lie there too
	for _, dir := range homes {
		var other struct{ Party, Convention, Instrument string }
		text, err := ceremony.ReadFile(filepath.Join(dir, SettingsFile), maxSettings)
		if err == nil {
			text, err = strict.Text(text)
		}
		if err != nil || toml.Unmarshal(text, &other) != nil || other.Party != s.Party {
			continue
		}
		id, err := strict.ID(other.Convention)
		if err != nil || seen[id] {
			continue
		}
		seen[id] = true
		if other.Instrument == "" && dir != root {
			other.Instrument = instrument.OfFolder(dir)
		}
		list = append(list, OtherHome{dir, other.Instrument})
	}
	return list
}
