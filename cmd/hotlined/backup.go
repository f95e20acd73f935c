package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/gofrs/flock"
	"github.com/spf13/cobra"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/ops/node"
	"example.org/hotline/ops/party/config"
)

const backupHelp = `backup fetches the log and its state from the node that runs on this machine, restores them
as a test, and removes the oldest backups. It needs no key. hotlined-backup.timer runs it daily.
Without --config it backs up every packaged node that runs.

Each backup is a directory DIR/NODE/TIME, or DIR/NODE_INSTRUMENT/TIME for a second convention.
Copy DIR to another machine: on the node's disk it is lost with the node. Two days without a good
backup are a finding, unless hotlined.toml says backups = "elsewhere".

After a recovery or a reverted snapshot a new chain of backups begins, and the old one stays.
A node that cannot sign, or has no leader, gives a backup too. It is kept, but is no good one.

Exit codes: 0 the backup is good; 1 it is not; 2 an error in the options or the configuration.`

const (
	// packagedBackups is the state directory of hotlined-backup.service.
	packagedBackups = "/var/lib/hotline-backups"
	// backupTimeout ends a backup from a node that hangs, well before the next one is due.
	backupTimeout = 6 * time.Hour
)

// backupRun is one run of hotlined backup.
type backupRun struct {
	to     string
	keep   int
	asJSON bool
}

// backupResult is what hotlined backup --json prints for a node.
type backupResult struct {
	Node string       `json:"node"`
	Dir  string       `json:"dir"`
	Size uint64       `json:"size"`
	AsOf hotline.Time `json:"as_of"`
}

func newBackupCmd(path *string) *cobra.Command {
	cmd := &cobra.Command{Use: "backup", Short: "take a backup of the running node, and test its restore",
		Long: backupHelp, Args: cobra.NoArgs}
	r := new(backupRun)
	cmd.Flags().StringVar(&r.to, "to", packagedBackups, "directory for the backups")
	cmd.Flags().IntVar(&r.keep, "keep", 14, "how many backups of each node to keep")
	cmd.Flags().BoolVar(&r.asJSON, "json", false, "print one JSON value for each node instead of text")
	cmd.RunE = func(c *cobra.Command, _ []string) error {
		if r.keep < 1 || r.to == "" {
			return errors.New("--keep must be at least 1, and --to must name a directory")
		}
		ctx, stop := signal.NotifyContext(c.Context(), os.Interrupt, syscall.SIGTERM)
		defer stop()
		return r.backUpAll(ctx, c.OutOrStdout(), c.ErrOrStderr(), packaged.configsAt(*path))
	}
	return cmd
}

// backUpAll goes on after a failure. A stopped node is no failure beside one that runs, because the
// folder of a replaced node may remain.
func (r *backupRun) backUpAll(ctx context.Context, out, notes io.Writer, configs []string) error {
	var errs, stopped []error
	for _, path := range configs {
		cfg, _, err := packaged.findAndLoadConfig(path)
		if err != nil {
			errs = append(errs, err)
			continue
		}
		b, err := r.backUpAndRecord(ctx, cfg)
		if err == nil {
			errs = append(errs, r.print(out, cfg, b))
			continue
		}
		err = runFailure{fmt.Errorf("no good backup of %s: %w", cfg.Node, err)}
		if errors.Is(err, errNotRunning) {
			stopped = append(stopped, err)
		} else {
			errs = append(errs, err)
		}
	}
	if len(stopped) == len(configs) {
		return errors.Join(stopped...)
	}
	for _, err := range stopped {
		fmt.Fprintln(notes, err)
	}
	return errors.Join(errs...)
}

// backUpAndRecord takes a backup, and tells the node how that ended.
func (r *backupRun) backUpAndRecord(ctx context.Context, cfg *config.Config) (*node.BackupInfo, error) {
	if err := askRunningNode(ctx, cfg.Data, http.MethodGet, "/ready", nil, new(json.RawMessage)); err != nil {
		return nil, err
	}
	b, err := r.backUp(ctx, cfg)
	route, failure := "/backed-up", ""
	if err != nil {
		failure = err.Error()
	} else if shareFileSystem(b.Dir, cfg.Data) {
		route += "?own_disk"
	}
	told := askRunningNode(context.WithoutCancel(ctx), cfg.Data, http.MethodPost, route, strings.NewReader(failure), new(bool))
	if err == nil && told != nil {
		err = fmt.Errorf("%s is good, but the node has not noted that: %v", b.Dir, told)
	}
	return b, err
}

// shareFileSystem reports whether two paths are known to lie on the same file system.
func shareFileSystem(a, b string) bool {
	var ofA, ofB syscall.Stat_t
	return syscall.Stat(a, &ofA) == nil && syscall.Stat(b, &ofB) == nil && ofA.Dev == ofB.Dev
}

func (r *backupRun) backUp(ctx context.Context, cfg *config.Config) (_ *node.BackupInfo, err error) {
	ctx, cancel := context.WithTimeout(ctx, backupTimeout)
	defer cancel()
	folder := filepath.Join(r.to, serviceOf(cfg))
	if err := keys.MkdirAll(folder, 0o700); err != nil {
		return nil, fmt.Errorf("%w: name another directory with --to", err)
	}
	lock, err := lockBackups(folder)
	if err != nil {
		return nil, err
	}
	defer lock.Unlock()
	if o, ok := packaged.serviceUser(cfg); ok && os.Geteuid() == 0 && filepath.Clean(r.to) == packagedBackups {
		// The timer could neither reuse nor remove root's files.
		defer func() { err = errors.Join(err, chownFilesOwnedByRoot(packagedBackups, o)) }()
	}
	job := node.BackupJob{Config: cfg, Folder: folder, Keep: r.keep, Log: newLogger(cfg.Log),
		Ask: func(ctx context.Context, request []byte) (io.ReadCloser, error) {
			return streamFromRunningNode(ctx, cfg.Data, http.MethodPost, "/backup", bytes.NewReader(request))
		}}
	return job.Run(ctx)
}

// lockBackups keeps other backups out of a folder. Some network file systems have no locks. There
// it succeeds without one, because a backup matters more.
func lockBackups(folder string) (*flock.Flock, error) {
	lock := flock.New(folder, flock.SetFlag(os.O_RDONLY))
	locked, err := lock.TryLock()
	if err == nil && !locked {
		return nil, fmt.Errorf("another backup is being written to %s: wait for it", folder)
	}

	// EISDIR is also a refused lock: the library then tries to open the folder for writing.
	if _, cannotOpen := errors.AsType[*fs.PathError](err); cannotOpen && !errors.Is(err, syscall.EISDIR) {
		return nil, err
	}
	return lock, nil
}

func (r *backupRun) print(out io.Writer, cfg *config.Config, b *node.BackupInfo) error {
	if r.asJSON {
		return json.NewEncoder(out).Encode(backupResult{cfg.Node, b.Dir, b.Manifest.Size, b.AsOf})
	}
	_, err := fmt.Fprintf(out, "%s holds %d entries of %s as of %s; the restore is tested\n", b.Dir, b.Manifest.Size,
		cfg.Party, formatBackupTime(b.AsOf))
	return err
}

func formatBackupTime(t hotline.Time) string {
	return t.Std().Format("2006-01-02 15:04 UTC")
}

// warnOfLaterSuspensions says what a restore undoes without a trace: nobody else knows of a
// suspension until a directory follows it.
func warnOfLaterSuspensions(out io.Writer, asOf hotline.Time) {
	fmt.Fprintf(out, "The backup holds the log as of %s. A key that was suspended later works again: "+
		"an authority must repeat each such suspension with hotline officer suspend NAME.\n", formatBackupTime(asOf))
	fmt.Fprintln(out, "Covers and watches that were entered later are lost, so an absent officer may be on call again: "+
		"an authority must enter them again at the desk, under Shift.")
}

// handleBackups adds the routes of hotlined backup to the control socket.
func handleBackups(mux *http.ServeMux, n *node.Node) {
	mux.HandleFunc("POST /backup", func(w http.ResponseWriter, r *http.Request) {
		request, err := io.ReadAll(r.Body)
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		_ = n.ServeBackup(r.Context(), request, w) // the client notices an answer that breaks off
	})
	mux.HandleFunc("POST /backed-up", func(w http.ResponseWriter, r *http.Request) {
		failure, err := io.ReadAll(r.Body)
		if err == nil {
			err = n.RecordBackup(node.BackupAttempt{Failure: string(failure), OwnDisk: r.URL.Query().Has("own_disk")})
		}
		if err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}
		_ = json.NewEncoder(w).Encode(true)
	})
}
