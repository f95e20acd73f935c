package main

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"sync"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/ops/party/config"
)

// configWatch knows which settings and secrets a node runs with. Comments and layout do not count.
type configWatch struct {
	path        string
	credentials credentialFiles

	mu      sync.Mutex
	running *config.Config // nil if the file is a pipe, and so cannot be read again
	// secrets of the page channels as last reloaded, and of the rest as at the start
	pageSecrets, otherSecrets secretDigests
	equal                     fs.FileInfo // the file when it last matched; saves parsing it for each report
}

// watchConfig begins to watch the file from which cfg has just been loaded.
func watchConfig(cfg *config.Config, path string) *configWatch {
	w := &configWatch{path: path}
	if isRegularFile(path) {
		w.running, w.credentials = new(*cfg), watchCredentials(filepath.Dir(path))
		w.pageSecrets, w.otherSecrets = digestSecretFiles(pageSecrets(cfg)), digestSecretFiles(otherSecrets(cfg))
	}
	return w
}

// changed reports whether the file's settings, or the secrets that it names, differ from those that
// the node runs with. A configuration that is gone or is a pipe leaves nothing to compare.
func (w *configWatch) changed() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.running == nil {
		return false
	}
	if len(w.changedSecrets(pageSecrets(w.running), w.pageSecrets)) > 0 ||
		len(w.changedSecrets(otherSecrets(w.running), w.otherSecrets)) > 0 {
		return true
	}
	info, err := os.Stat(w.path)
	if err != nil || w.equal != nil && isUnchanged(w.equal, info) {
		return false
	}
	if cfg, err := config.Load(w.path); err != nil || !reflect.DeepEqual(cfg, w.running) {
		return true
	}
	w.equal = info
	return false
}

// changedSecrets returns the settings whose secret is no longer the one that was read.
func (w *configWatch) changedSecrets(secrets []secretSetting, read secretDigests) (settings []string) {
	now := digestSecretFiles(secrets)
	for _, s := range secrets {
		if now[*s.source] != read[*s.source] || w.credentials.isNewer(*s.source) {
			settings = append(settings, s.of)
		}
	}
	return settings
}

// secretDigests holds a digest of each secret that is in a readable file or credential, by source.
type secretDigests map[string][sha256.Size]byte

func digestSecretFiles(secrets []secretSetting) secretDigests {
	digests := secretDigests{}
	for _, s := range secrets {
		path, isFile := strings.CutPrefix(*s.source, "file:")
		if isFile && isRegularFile(path) || strings.HasPrefix(*s.source, "credential:") {
			if secret, err := keys.ReadSecret(*s.source); err == nil {
				digests[*s.source] = sha256.Sum256(secret)
			}
		}
	}
	return digests
}

// credentialFiles has an entry for each credential that systemd has handed over, by source. A
// service gets copies, which stay as they were at its start unless its unit has RefreshOnReload.
type credentialFiles map[string]credentialFile

// credentialFile is the file from which the manual has a credential loaded.
type credentialFile struct {
	path    string
	atStart fs.FileInfo // nil if there was none: the credential came in another way
}

func watchCredentials(folder string) credentialFiles {
	files := credentialFiles{}
	handed, _ := os.ReadDir(os.Getenv("CREDENTIALS_DIRECTORY")) // none outside systemd
	for _, e := range handed {
		path := filepath.Join(folder, e.Name())
		info, _ := os.Stat(path)
		files["credential:"+e.Name()] = credentialFile{path, info}
	}
	return files
}

// gone returns the files of these secrets' credentials that were there at the start, and no longer
// are. systemd does not start a unit without them.
func (c credentialFiles) gone(secrets []secretSetting) (paths []string) {
	for _, s := range secrets {
		if f := c[*s.source]; f.atStart != nil && isFileMissing(f.path) && !slices.Contains(paths, f.path) {
			paths = append(paths, f.path)
		}
	}
	return paths
}

// isNewer reports whether the file of a credential has got another secret since the start. The
// service may be unable to read it, and then any change of the file counts.
func (c credentialFiles) isNewer(source string) bool {
	f := c[source]
	info, err := os.Stat(f.path)
	if err != nil || f.atStart == nil || isUnchanged(f.atStart, info) {
		return false
	}
	secret, err := keys.ReadSecret("file:" + f.path)
	handed, _ := keys.ReadSecret(source) // none differs from any secret
	return err != nil || !bytes.Equal(secret, handed)
}

func isUnchanged(before, now fs.FileInfo) bool {
	return os.SameFile(before, now) && now.ModTime().Equal(before.ModTime()) && now.Size() == before.Size()
}

func isRegularFile(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular()
}

// changeQueryTimeout limits the wait for a running node in commands that work without one.
const changeQueryTimeout = 5 * time.Second

// reportOfRunningNode returns an empty report if the node cannot be asked.
func reportOfRunningNode(ctx context.Context, cfg *config.Config) *ready.Report {
	ctx, cancel := context.WithTimeout(ctx, changeQueryTimeout)
	defer cancel()
	report := new(ready.Report)
	if askRunningNode(ctx, cfg.Data, http.MethodGet, "/ready", nil, report) != nil {
		return new(ready.Report)
	}
	return report
}

// runsWithOtherSettings reports whether the node runs, and not with what its file now says.
func runsWithOtherSettings(ctx context.Context, cfg *config.Config) bool {
	return slices.ContainsFunc(reportOfRunningNode(ctx, cfg).Findings, func(f ready.Finding) bool {
		return f.Code == ready.ConfigChanged && slices.Contains(f.About, cfg.Node)
	})
}

// warnAboutRunningNode prints a warning if the node runs and its file has changed since it was
// read, and one for each of its findings with one of these codes. A check sees the files as they
// are now, and must not pass in silence over what the node still reports.
func warnAboutRunningNode(ctx context.Context, out io.Writer, cfg *config.Config, codes ...ready.Code) {
	report := reportOfRunningNode(ctx, cfg)
	printWarnings(out, warningsOfOtherProgram(report))
	for _, f := range report.Findings {
		switch {
		case !slices.Contains(f.About, cfg.Node):
		case f.Code == ready.ConfigChanged:
			fmt.Fprintf(out, "warning: node %s still runs with its old settings and addresses: "+
				"run hotlined reload, but only once check and test-page pass\n", cfg.Node)
		case f.Code == ready.ChannelFails && slices.Contains(codes, f.Code):
			fmt.Fprintf(out, "warning: %s\n", hotline.Printable(f.String()))
		case slices.Contains(codes, f.Code):
			fmt.Fprintf(out, "warning: the running node reports %s: %s\n  if you have corrected that, restart the node\n",
				f.Code, hotline.Printable(f.Text))
		}
	}
}
