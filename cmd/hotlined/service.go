package main

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/user"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/party/ceremony"
	"example.org/hotline/ops/party/config"
	"example.org/hotline/ops/party/instrument"
)

// A technician runs check, found and restore from a shell, usually as root, on a node that
// otherwise runs as a service with its own user and credentials. This file bridges the two.

const defaultConfig = "/etc/hotline/hotlined.toml"

// systemdLayout holds the paths that the systemd unit hotlined@.service uses.
type systemdLayout struct {
	config string // path of the default configuration; each node has a folder next to it
	data   string // holds the data directory of each node
	user   string
}

var packaged = systemdLayout{config: defaultConfig, data: "/var/lib/hotline", user: "hotline"}

// owner is the Unix user and group of a file.
type owner struct{ uid, gid int }

// findAndLoadConfig reads a configuration and returns it with its path. If the default file does
// not exist, it uses that of the machine's only node.
func (l systemdLayout) findAndLoadConfig(path string) (*config.Config, string, error) {
	found := l.configsAt(path)
	if len(found) > 1 {
		return nil, "", fmt.Errorf("this machine has several nodes: add --config with one of %s",
			strings.Join(found, ", "))
	}
	path = found[0]
	cfg, err := l.loadConfigAt(path)
	if errors.Is(err, fs.ErrPermission) {
		err = fmt.Errorf("%w: run this command with sudo", err)
	}
	return cfg, path, err
}

// configsAt returns the configurations of the machine's packaged nodes if path is the default file
// and that does not exist. Otherwise, or if there are none, it returns path.
func (l systemdLayout) configsAt(path string) (found []string) {
	if path == l.config && isFileMissing(path) {
		// if no node is found, config.Load reports the missing file
		nodes, _ := os.ReadDir(filepath.Dir(path))
		for _, e := range nodes {
			file := filepath.Join(filepath.Dir(path), e.Name(), filepath.Base(path))
			if e.IsDir() && !isFileMissing(file) {
				found = append(found, file)
			}
		}
	}
	if len(found) == 0 {
		return []string{path}
	}
	return found
}

// loadConfigAt reads a configuration. If the default file is missing, the error suggests --config.
func (l systemdLayout) loadConfigAt(path string) (*config.Config, error) {
	cfg, err := config.Load(path)
	if err != nil && path == l.config && isFileMissing(path) {
		err = fmt.Errorf("%w: add --config with the hotlined.toml in the node's folder", err)
	}
	return cfg, err
}

// chooseConfig returns the configuration, among those at path, of the convention with a short name.
func (l systemdLayout) chooseConfig(path, name string) (string, error) {
	var named []string
	for _, file := range l.configsAt(path) {
		cfg, _, err := l.findAndLoadConfig(file)
		if errors.Is(err, fs.ErrPermission) || err != nil && file == path {
			return "", err
		}
		if err == nil && cfg.Instrument == name {
			named = append(named, file)
		}
	}
	switch len(named) {
	case 0:
		return "", fmt.Errorf("--instrument: no valid configuration has instrument = %q: leave out the option, "+
			"and add --config with one of %s", name, strings.Join(l.configsAt(path), ", "))
	case 1:
		return named[0], nil
	}
	return "", fmt.Errorf("this machine has several nodes: add --config with one of %s", strings.Join(named, ", "))
}

// serviceOf returns the name of a node's systemd unit and of its folders.
func serviceOf(cfg *config.Config) string {
	return instrument.InstalledService(cfg.Node, cfg.Instrument, cfg.Data)
}

// configOfService returns the path that a node's configuration has as a service.
func (l systemdLayout) configOfService(cfg *config.Config) string {
	return filepath.Join(filepath.Dir(l.config), serviceOf(cfg), filepath.Base(l.config))
}

// warningsOfCopy returns a warning if the node of the configuration at path is installed as a
// service with another one, as when the folder that it was started from is still there.
func (l systemdLayout) warningsOfCopy(cfg *config.Config, path string) []string {
	installed := l.configOfService(cfg)
	theirs, err := os.Stat(installed)
	if ours, _ := os.Stat(path); err != nil || os.SameFile(ours, theirs) {
		return nil
	}
	other, err := config.Load(installed)
	if err == nil && other.Convention != "" && cfg.Convention != "" && other.Convention != cfg.Convention {
		return []string{fmt.Sprintf("the service hotlined@%s belongs to another convention: see INSTALL.md, "+
			"A second convention", serviceOf(cfg))}
	}
	return []string{fmt.Sprintf("the service hotlined@%s uses %s, not %s: name that file, and do not run this copy",
		serviceOf(cfg), installed, path)}
}

func isFileMissing(path string) bool {
	_, err := os.Stat(path)
	return errors.Is(err, fs.ErrNotExist)
}

// redirectCredentialsToFiles redirects each credential:NAME in the configuration to the file NAME
// in the configuration's folder, where the systemd unit also finds it. Under systemd it changes
// nothing.
func redirectCredentialsToFiles(cfg *config.Config, configPath string) error {
	if os.Getenv("CREDENTIALS_DIRECTORY") != "" || insideService() {
		return nil
	}
	for _, secret := range secretsOf(cfg) {
		source := secret.source
		name, ok := strings.CutPrefix(*source, "credential:")
		if !ok {
			continue
		}
		file, err := filepath.Abs(filepath.Join(filepath.Dir(configPath), name))
		if err != nil {
			return err
		}
		if isFileMissing(file) {
			return fmt.Errorf("outside the service, %s is read from %s, which does not exist: "+
				"put the secret there with mode 600, or set CREDENTIALS_DIRECTORY", *source, file)
		}
		*source = "file:" + file
	}
	return nil
}

// serviceUser returns the user that the systemd unit runs as. It returns false unless the
// configuration belongs to a packaged node.
func (l systemdLayout) serviceUser(cfg *config.Config) (owner, bool) {
	if filepath.Dir(filepath.Clean(cfg.Data)) != l.data {
		return owner{}, false
	}
	u, err := user.Lookup(l.user)
	if err != nil {
		return owner{}, false
	}
	uid, errUser := strconv.Atoi(u.Uid)
	gid, errGroup := strconv.Atoi(u.Gid)
	return owner{uid, gid}, errUser == nil && errGroup == nil
}

// dataOwner returns who should own the data directory: its present owner unless that is root, or
// else the systemd unit's user, or for a new directory the owner of its parent. The configuration
// cannot name the owner: the service can write that file, and could use it to take over any
// directory of root.
func (l systemdLayout) dataOwner(cfg *config.Config) owner {
	info, err := os.Stat(cfg.Data)
	if err == nil && ownerOf(info).uid != 0 {
		return ownerOf(info)
	}
	if o, ok := l.serviceUser(cfg); ok {
		return o
	}
	for dir := cfg.Data; errors.Is(err, fs.ErrNotExist) && dir != filepath.Dir(dir); {
		dir = filepath.Dir(dir)
		info, err = os.Stat(dir)
	}
	if err != nil {
		return owner{}
	}
	return ownerOf(info)
}

// writeDataAndChown runs write, which changes the data directory. If root runs it, root's files
// there are then given to the node's user, who could not open them otherwise.
func (l systemdLayout) writeDataAndChown(cfg *config.Config, write func(*config.Config) error) error {
	o := l.dataOwner(cfg)
	if os.Geteuid() != 0 || o.uid == 0 {
		return write(cfg)
	}
	made := filepath.Clean(cfg.Data) // the topmost data directory that may have to be created
	for isFileMissing(filepath.Dir(made)) {
		made = filepath.Dir(made)
	}
	if err := write(cfg); err != nil {
		return err
	}
	if err := chownFilesOwnedByRoot(made, o); err != nil {
		return fmt.Errorf("%s is written, but not given to the node's user: %w: run chown -R %d:%d %s",
			cfg.Data, err, o.uid, o.gid, strict.Shell(made))
	}
	return nil
}

// chownFilesOwnedByRoot changes the owner of root's files in dir to o. It follows no symlink out of
// dir.
func chownFilesOwnedByRoot(dir string, o owner) error {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer root.Close()
	return fs.WalkDir(root.FS(), ".", func(name string, _ fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		info, err := root.Lstat(name)
		if err != nil || ownerOf(info).uid != 0 {
			return err
		}
		return root.Lchown(name, o.uid, o.gid)
	})
}

// The permissions that a node needs, as the bits of one digit of a file's mode.
const read, readWrite = 4, 6

// warnAboutServiceAccess prints which of a node's own files have an owner or a mode that shuts its
// user out. Without the packaged service, it knows that only of files that root has left.
func (l systemdLayout) warnAboutServiceAccess(out io.Writer, cfg *config.Config, path string) {
	leftByRoot := warningsOfFilesLeftByRoot(cfg, path, l.nodeUser(cfg))
	printWarnings(out, leftByRoot)
	o, ok := l.serviceUser(cfg)
	if !ok {
		return
	}
	report := func(top string, need fs.FileMode) {
		if name := firstInaccessibleFile(top, o, need); name != "" {
			fmt.Fprintf(out, "warning: the service cannot use %s: run chown -R %s: %s\n",
				name, l.user, strict.Shell(top))
		}
	}
	if folder := filepath.Dir(path); folder != filepath.Dir(l.config) {
		if info, err := os.Stat(folder); err == nil && !hasFilePermission(info, o, 0) {
			report(folder, read)
			return
		}
	}
	for _, top := range []string{path, cfg.Keys.Dir, cfg.Documents} {
		report(top, read)
	}
	if leftByRoot == nil {
		report(cfg.Data, readWrite)
	}
}

// warnAboutOpenSecrets names the keys and credentials to which other users have access. The node
// starts with them all the same: systemd hands it a closed copy of each credential.
func warnAboutOpenSecrets(out io.Writer, cfg *config.Config, path string) {
	var open []string
	note := func(name string) {
		if info, err := os.Stat(name); err == nil && info.Mode().Perm()&0o077 != 0 && !slices.Contains(open, name) {
			open = append(open, name)
		}
	}
	folder, _ := filepath.Abs(filepath.Dir(path)) // the configuration was read from there
	for _, n := range credentialNeeds(secretsOf(cfg), folder) {
		note(n.Path)
	}
	_ = fs.WalkDir(os.DirFS(cfg.Keys.Dir), ".", func(name string, _ fs.DirEntry, _ error) error {
		if filepath.Ext(name) == ceremony.KeyExt {
			note(filepath.Join(cfg.Keys.Dir, name))
		}
		return nil // the check of the keys reports files that it cannot read
	})
	if len(open) > 0 {
		fmt.Fprintf(out, "warning: secrets are open to other users of this machine: %s: "+
			"run chmod 600 on them, or hotline node start %s\n", strings.Join(open, ", "), strict.Shell(folder))
	}
}

// firstInaccessibleFile returns the first file in a tree whose mode denies the user the needed
// permissions, or "".
func firstInaccessibleFile(rootDir string, account owner, need fs.FileMode) string {
	return firstFile(rootDir, func(info fs.FileInfo) bool { return !hasFilePermission(info, account, need) })
}

// firstFile returns the first file in a tree that matches, or "".
func firstFile(rootDir string, matches func(fs.FileInfo) bool) (found string) {
	_ = filepath.WalkDir(rootDir, func(name string, _ fs.DirEntry, _ error) error {
		if info, err := os.Stat(name); err == nil && matches(info) {
			found = name
			return fs.SkipAll
		}
		return nil // the commands themselves report files that they cannot read
	})
	return found
}

// hasFilePermission reports whether a file's mode gives the user the needed permissions and, for a
// directory, the right to enter it.
func hasFilePermission(info fs.FileInfo, account owner, need fs.FileMode) bool {
	mode := info.Mode().Perm()
	if info.IsDir() {
		need |= 1
	}
	switch has := ownerOf(info); {
	case has.uid == account.uid:
		mode >>= 6
	case has.gid == account.gid:
		mode >>= 3
	}
	return mode&need == need
}

func ownerOf(info fs.FileInfo) owner {
	stat := info.Sys().(*syscall.Stat_t)
	return owner{int(stat.Uid), int(stat.Gid)}
}
