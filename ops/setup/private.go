package setup

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"strings"

	"example.org/hotline/ops/ceremony"
	"example.org/hotline/ops/config"
)

// closeSecrets takes other users' access away from the secrets in the node's folder. A folder that
// came on a stick with FAT has lost its permissions, and the node refuses a secret that is open.
func (n *Node) closeSecrets(cfg *config.Config) error {
	if runtime.GOOS == "windows" {
		return nil // modes mean nothing there
	}
	sources := []string{cfg.Keys.Passphrase, cfg.Proxy.Password, cfg.Heartbeat.URL}
	for _, p := range cfg.Pages {
		sources = append(sources, p.Password, p.Secret)
	}
	secrets := map[string]bool{}
	for _, source := range sources {
		if file, ok := strings.CutPrefix(source, "file:"); ok {
			file, _ = filepath.Abs(file) // after an error, hotlined check names the file
			secrets[file] = true
		}
	}
	root, err := filepath.Abs(n.Dir)
	if err != nil {
		return err
	}
	closed := 0
	err = filepath.WalkDir(root, func(path string, e fs.DirEntry, err error) error {
		if err != nil || !e.Type().IsRegular() || !secrets[path] && filepath.Ext(path) != ceremony.KeyExt {
			return err
		}
		if !isOpenToOthers(path) {
			return nil
		}
		if err := os.Chmod(path, 0o600); err != nil || isOpenToOthers(path) {
			return fmt.Errorf("%s is open to other users, and that cannot be changed here, as on a stick with FAT: "+
				"copy %s to this machine's disk, and start it there", path, n.Dir)
		}
		closed++
		return nil
	})
	if closed > 0 {
		n.Tell("    %d secret files in %s were open to other users of this machine; they now have mode 600", closed, n.Dir)
	}
	return err
}

func isOpenToOthers(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().Perm()&0o077 != 0
}
