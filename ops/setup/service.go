package setup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline/chain"
	"example.org/hotline/hotline/packed"
	"example.org/hotline/ops/party/ceremony"
	"example.org/hotline/ops/party/config"
	"example.org/hotline/ops/party/recovery"
)

// servicePaths holds the paths that the packaged systemd unit hotlined@NAME uses.
type servicePaths struct {
	systemd string // a path that exists only where systemd runs
	folders string // parent of each service's folder
	data    string // parent of each service's data
	user    string // the system user that runs the services
}

var packaged = servicePaths{systemd: "/run/systemd/system", folders: "/etc/hotline", data: "/var/lib/hotline",
	user: "hotline"}

// startService installs the node's folder as a systemd service and starts hotlined@NAME.
func (n *Node) startService(ctx context.Context, cfg *config.Config, places servicePaths) error {
	unit := "hotlined@" + n.service
	if os.Geteuid() != 0 {
		return fmt.Errorf("only root starts the service %s: run this command with sudo", unit)
	}
	dir, data := filepath.Join(places.folders, n.service), filepath.Join(places.data, n.service)
	// Without the Debian package these may be missing, and the service's user must pass through
	// them.
	for _, parent := range []string{places.folders, places.data} {
		if err := os.Mkdir(parent, 0o755); err != nil && !errors.Is(err, fs.ErrExist) {
			return err
		}
	}
	first := n.hasNeverRun(cfg)
	joins := n.isAboutToJoin(cfg)
	there, err := exists(filepath.Join(dir, ConfigFile))
	if err == nil && there && recovery.IsRecoveredOrRestored(cfg.Data) {
		err = addDocumentsOfRecovery(cfg, dir)
	}
	if err != nil {
		return err
	}
	if err := moveRecoveredData(cfg.Data, data); err != nil {
		return err
	}
	if there {
		err = n.checkServiceFolder(ctx, dir, data, places.user)
	} else {
		err = n.installService(ctx, dir, data, places.user)
	}
	if err != nil {
		return err
	}
	if first && !joins {
		n.sendTestPages(ctx, cfg, dir)
	}
	began := time.Now()
	if out, err := exec.CommandContext(ctx, "systemctl", "enable", "--now", unit).CombinedOutput(); ctx.Err() != nil {
		return errStartInterrupted
	} else if err != nil {
		return fmt.Errorf("systemctl enable --now %s: %s", unit,
			cmp.Or(lastErrorInJournal(ctx, unit, began), strings.TrimSpace(string(out))))
	}
	if cfg, err = config.Load(filepath.Join(dir, ConfigFile)); err != nil {
		return err
	}
	if err := n.awaitHealthy(ctx, cfg, nil); err != nil {
		return fmt.Errorf("node %s does not start: %w: see journalctl -u %s", cfg.Node, err, unit)
	}
	if joins {
		n.sendTestPagesOnceJoined(ctx, cfg, dir)
	}
	n.Tell("    node %s runs as the service %s: systemctl status %s, journalctl -u %s", cfg.Node, unit, unit, unit)
	return nil
}

// installService copies the node's folder to dir, and checks it there. After a failure it takes the
// copy away again: otherwise the next start would use that, and not the corrected folder.
func (n *Node) installService(ctx context.Context, dir, data, owner string) error {
	// If dir exists, it may hold other people's files, so a failure removes only the configuration.
	made := filepath.Join(dir, ConfigFile)
	if _, err := os.Lstat(dir); errors.Is(err, fs.ErrNotExist) {
		made = dir
	}
	_, noData := os.Lstat(data)
	err := installNodeFolder(n.Dir, dir, data)
	if err == nil {
		err = n.checkServiceFolder(ctx, dir, data, owner)
	}
	if err == nil {
		n.Tell("    %s is the folder of the service; remove %s", dir, n.Dir)
		return nil
	}
	if noData != nil {
		_ = os.Remove(data) // only if it is still empty
	}
	if failure := os.RemoveAll(made); failure != nil {
		return errors.Join(err, failure)
	}
	n.Tell("    The node is not installed. Correct its files in %s, and run the same command again.", n.Dir)
	return err
}

// checkServiceFolder gives a service's folder and data to its user, and has hotlined check them.
func (n *Node) checkServiceFolder(ctx context.Context, dir, data, owner string) error {
	for _, owned := range []string{dir, data} {
		if err := chownTree(owned, owner); err != nil {
			return err
		}
	}
	if cfg, err := config.Load(filepath.Join(dir, ConfigFile)); err == nil { // or else hotlined check says why
		n.warnOf(n.closeSecrets(dir, cfg))
	}
	// No second chown is needed: hotlined makes the service user the owner of what it writes.
	return n.checkFolderAndInitGroup(ctx, dir)
}

// lastErrorInJournal returns the error with which hotlined has ended since a time, or "". systemctl
// itself only says that the unit failed.
func lastErrorInJournal(ctx context.Context, unit string, since time.Time) string {
	ctx, cancel := context.WithTimeout(ctx, journalTimeout)
	defer cancel()
	_ = exec.CommandContext(ctx, "journalctl", "--sync").Run() // without it the line may only be missing
	out, _ := exec.CommandContext(ctx, "journalctl", "--quiet", "--unit", unit, "--identifier", "hotlined",
		"--priority", "err", "--since", fmt.Sprintf("@%d", since.Unix()), "--output", "cat").Output()
	lines := strings.Split(strings.TrimSpace(string(out)), "\n")
	return lines[len(lines)-1]
}

const journalTimeout = 30 * time.Second

// addDocumentsOfRecovery gives a service whose folder has outlived its data the documents with
// which the data was recovered. Without them it would not know its own new generation.
func addDocumentsOfRecovery(recovered *config.Config, serviceDir string) error {
	service, err := config.Load(filepath.Join(serviceDir, ConfigFile))
	if err != nil {
		return err
	}
	all, err := ceremony.LoadChain([]string{recovered.Documents, service.Documents}, recovered.Pin())
	if err != nil {
		return fmt.Errorf("the documents of the recovery do not fit those in %s: %w: "+
			"recover again, and add --documents %[1]s", service.Documents, err)
	}
	return all.Store(service.Documents)
}

// installNodeFolder copies a node's folder to the service's location, and rewrites the data and
// passphrase paths in its configuration. That file comes last, because it is taken as proof of a
// whole copy. Without it, the next call goes on where this one ended.
func installNodeFolder(srcDir, destDir, dataDir string) error {
	// Do not copy the files that a node left when it ran in this folder.
	own := []string{folderData, logFile, pidFile}
	err := filepath.WalkDir(srcDir, func(path string, e fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		name, err := filepath.Rel(srcDir, path)
		if err != nil {
			return err
		}
		target := filepath.Join(destDir, name)
		if e.IsDir() {
			if name == folderData || strings.HasPrefix(name, folderData+".") { // a recovery sets data aside
				return fs.SkipDir
			}
			return keys.MkdirAll(target, 0o700)
		}
		if slices.Contains(own, name) || name == ConfigFile || packed.IsLitter(name) {
			return nil
		}
		text, err := chain.ReadFile(path, maxCopied)
		if err != nil {
			return err
		}
		return writeNewOrIdentical(target, text, 0o600)
	})
	if err != nil {
		return err
	}
	text, err := chain.ReadFile(filepath.Join(srcDir, ConfigFile), maxCopied)
	if err != nil {
		return err
	}
	text = []byte(strings.NewReplacer("data = '"+folderData+"'", "data = '"+dataDir+"'",
		"dir = '"+folderEnvelopes+"'", "dir = '"+dataDir+strings.TrimPrefix(folderEnvelopes, folderData)+"'",
		"passphrase = '"+folderPassphrase+"'",
		"passphrase = 'credential:"+passphraseFile+"'").Replace(string(text)))
	return keys.Create(filepath.Join(destDir, ConfigFile), text, 0o600)
}

// maxCopied limits the size of a file in a node's folder. The largest is the GeoIP database.
const maxCopied = 128 << 20

// chownTree recursively makes a user the owner of dir, creating it if necessary.
func chownTree(dir, name string) error {
	u, err := user.Lookup(name)
	if err != nil {
		return fmt.Errorf("%w: install the package hotlined, which makes the user", err)
	}
	uid, errU := strconv.Atoi(u.Uid)
	gid, errG := strconv.Atoi(u.Gid)
	if errU != nil || errG != nil {
		return fmt.Errorf("user %s has no numbers: %s, %s", name, u.Uid, u.Gid)
	}
	if err := keys.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	return filepath.WalkDir(dir, func(path string, _ fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		return os.Lchown(path, uid, gid)
	})
}
