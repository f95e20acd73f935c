package home

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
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
