//go:build unix

package setup

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// Promise: a node's folder that has lost its permissions on a stick has closed secrets before it is
// checked.
func TestFolderFromAStick(t *testing.T) {
	a, _ := setUp(t, false)
	dir := filepath.Join(a, "XA-1")
	if err := filepath.WalkDir(dir, func(path string, _ fs.DirEntry, _ error) error { return os.Chmod(path, 0o755) }); err != nil {
		t.Fatal(err)
	}
	if managed, _ := exists(packaged.systemd); managed {
		t.Skip("with systemd the folder is copied, with new permissions")
	}
	var told []string
	refusing := filepath.Join(t.TempDir(), "hotlined")
	if err := os.WriteFile(refusing, []byte("#!/bin/sh\nexit 2\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	n := Node{Dir: dir, Program: refusing, Tell: func(format string, _ ...any) { told = append(told, format) }}
	if err := n.Start(t.Context()); err == nil || !strings.HasPrefix(err.Error(), "hotlined check") || len(told) != 1 {
		t.Fatalf("%v after %q", err, told)
	}
	for file, open := range map[string]bool{passphraseFile: false, "keys/log.key": false, ConfigFile: true} {
		if _, err := os.Stat(filepath.Join(dir, file)); err != nil || isOpenToOthers(filepath.Join(dir, file)) != open {
			t.Errorf("%s: want open %t: %v", file, open, err)
		}
	}
}
