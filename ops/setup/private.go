package setup

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"strings"

	"example.org/hotline/ops/party/ceremony"
	"example.org/hotline/ops/party/config"
)

// openSecrets returns the keys and other secrets in a node's folder to which other users have
// access. A folder that came on a stick with FAT has lost its permissions.
func openSecrets(dir string, cfg *config.Config) (open []string, err error) {
	if runtime.GOOS == "windows" {
		return nil, nil // modes mean nothing there
	}
	root, err := filepath.Abs(dir)
	if err != nil {
		return nil, err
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
		} else if name, ok := strings.CutPrefix(source, "credential:"); ok {
			secrets[filepath.Join(root, name)] = true
		}
	}
	// The separator makes the walk enter a folder that is a symbolic link.
	err = filepath.WalkDir(root+string(filepath.Separator), func(path string, e fs.DirEntry, err error) error {
		if err == nil && e.Type().IsRegular() && (secrets[path] || filepath.Ext(path) == ceremony.KeyExt) &&
			isOpenToOthers(path) {
			open = append(open, path)
		}
		return nil // hotlined check names what the node needs and cannot read
	})
	return open, err
}

// closeSecrets takes other users' access away from the secrets in a node's folder. If one was open,
// the rest has lost its permissions too, so it also closes the folder and the data directory.
func (n *Node) closeSecrets(dir string, cfg *config.Config) error {
	open, err := openSecrets(dir, cfg)
	if len(open) == 0 {
		return err
	}
	for _, path := range open {
		if err := os.Chmod(path, 0o600); err != nil || isOpenToOthers(path) {
			return fmt.Errorf("%s is open to other users, and that cannot be changed here, as on a stick with FAT: "+
				"copy %s to this machine's disk, and start it there", path, dir)
		}
	}
	n.Tell("    %d secret files in %s were open to other users of this machine; they now have mode 600. "+
		"If others use this machine, replace the keys with hotline key rotate", len(open), dir)
	for _, folder := range []string{dir, cfg.Data} {
		if isOpenToOthers(folder) {
			n.warnOf(os.Chmod(folder, 0o700))
		}
	}
	return nil
}

// closeSecretsOfRunningNode closes the secrets in the folder from which a node runs.
func (n *Node) closeSecretsOfRunningNode(cfg *config.Config) error {
	dir := filepath.Join(packaged.folders, n.service)
	if managed, _ := exists(packaged.systemd); !managed {
		return n.closeSecrets(n.Dir, cfg)
	}
	installed, err := config.Load(filepath.Join(dir, ConfigFile))
	if err != nil { // it is no packaged service, or this user has no access to it
		return nil
	}
	if open, err := openSecrets(dir, installed); len(open) == 0 {
		return err
	}
	// The service may have read a file only because everybody could.
	for _, owned := range []string{dir, filepath.Join(packaged.data, n.service)} {
		if err := chownTree(owned, packaged.user); err != nil {
			return fmt.Errorf("secrets in %s are open to other users: %w: run this command with sudo", dir, err)
		}
	}
	return n.closeSecrets(dir, installed)
}

// warnOf reports an error that must not keep a node from receiving warnings.
func (n *Node) warnOf(err error) {
	if err != nil {
		n.Tell("    WARNING: %v", err)
	}
}

func isOpenToOthers(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().Perm()&0o077 != 0
}
