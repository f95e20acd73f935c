package main

import (
	"context"
	"crypto/sha256"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"net/http"
	"os"
	"reflect"
	"slices"
	"strings"
	"sync"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/ops/config"
)

// watchConfig returns a function that reports whether the file's settings, or the secrets that it
// names, have changed since this call. Comments and layout do not count. Nor does a configuration
// that is gone or is a pipe, since there is nothing to compare.
func watchConfig(path string) (changed func() bool) {
	if !isRegularFile(path) {
		return nil
	}
	// The node may modify its own copy. After an error running is nil, and counts as changed.
	running, _ := config.Load(path)
	secrets := digestSecretFiles(running)
	var mu sync.Mutex
	var equal fs.FileInfo // the file when it last matched; saves parsing it for each report
	return func() bool {
		if !maps.Equal(digestSecretFiles(running), secrets) {
			return true
		}
		mu.Lock()
		defer mu.Unlock()
		info, err := os.Stat(path)
		if err != nil || equal != nil && info.ModTime().Equal(equal.ModTime()) && info.Size() == equal.Size() {
			return false
		}
		if cfg, err := config.Load(path); err != nil || !reflect.DeepEqual(cfg, running) {
			return true
		}
		equal = info
		return false
	}
}

// digestSecretFiles returns a digest of each readable file that holds a secret of the proxy, the
// heartbeat or a page channel, by source. The node reads them only when it starts.
func digestSecretFiles(cfg *config.Config) map[string][sha256.Size]byte {
	if cfg == nil {
		return nil
	}
	sources := []string{cfg.Proxy.Password, cfg.Heartbeat.URL}
	for _, p := range cfg.Pages {
		sources = append(sources, p.Password, p.Secret)
	}
	digests := map[string][sha256.Size]byte{}
	for _, source := range sources {
		if path, isFile := strings.CutPrefix(source, "file:"); isFile && isRegularFile(path) {
			if secret, err := keys.ReadSecret(source); err == nil {
				digests[source] = sha256.Sum256(secret)
			}
		}
	}
	return digests
}

func isRegularFile(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular()
}

// changeQueryTimeout limits the wait for a running node in commands that work without one.
const changeQueryTimeout = 5 * time.Second

// warnAboutRunningNode prints a warning if the node runs and its file has changed since it started,
// and one for each of its findings with one of these codes. A check sees the files as they are now,
// and must not pass in silence over what the node still reports.
func warnAboutRunningNode(ctx context.Context, out io.Writer, cfg *config.Config, codes ...ready.Code) {
	ctx, cancel := context.WithTimeout(ctx, changeQueryTimeout)
	defer cancel()
	var report ready.Report
	if askRunningNode(ctx, cfg.Data, http.MethodGet, "/ready", nil, &report) != nil {
		return
	}
	for _, f := range report.Findings {
		switch {
		case !slices.Contains(f.About, cfg.Node):
		case f.Code == ready.ConfigChanged:
			fmt.Fprintf(out, "warning: node %s still runs with its old settings and addresses: "+
				"restart it, but only once check and test-page pass\n", cfg.Node)
		case slices.Contains(codes, f.Code):
			fmt.Fprintf(out, "warning: the running node reports %s: %s\n  if you have corrected that, restart the node\n",
				f.Code, hotline.Printable(f.Text))
		}
	}
}
