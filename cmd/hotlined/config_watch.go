package main

import (
	"context"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"reflect"
	"slices"
	"sync"
	"time"

	"example.org/hotline/hotline/ready"
	"example.org/hotline/ops/config"
)

// watchConfig returns a function that reports whether the file's settings have changed since this
// call. Comments and layout do not count. Nor does a file that is gone or is a pipe, since there is
// nothing to compare.
func watchConfig(path string) (changed func() bool) {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return nil
	}
	// The node may modify its own copy. After an error running is nil, and counts as changed.
	running, _ := config.Load(path)
	var mu sync.Mutex
	var equal fs.FileInfo // the file when it last matched; saves parsing it for each report
	return func() bool {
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

// changeQueryTimeout limits the wait for a running node in commands that work without one.
const changeQueryTimeout = 5 * time.Second

// warnIfRestartNeeded prints a warning if the node runs, and its file has changed since it started.
func warnIfRestartNeeded(ctx context.Context, out io.Writer, cfg *config.Config) {
	ctx, cancel := context.WithTimeout(ctx, changeQueryTimeout)
	defer cancel()
	var report ready.Report
	if askRunningNode(ctx, cfg.Data, http.MethodGet, "/ready", nil, &report) == nil &&
		slices.ContainsFunc(report.Findings, func(f ready.Finding) bool {
			return f.Code == ready.ConfigChanged && slices.Contains(f.About, cfg.Node)
		}) {
		fmt.Fprintf(out, "warning: node %s still runs with its old settings and addresses: restart it\n", cfg.Node)
	}
}
