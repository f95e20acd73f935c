package pager

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/store"
	"example.org/hotline/ops/page"
)

// failingFile, in the data directory, names the channels whose last attempt failed, one on a line.
// Without it a restart would clear the alarm of a channel that is still dead.
const failingFile = "page-channels.failing"

// loadFailingChannels returns the channels that were failing when the node last ran. If the file
// cannot be read, any of them may have been.
func (pg *Pager) loadFailingChannels() []string {
	b, err := os.ReadFile(filepath.Join(pg.DataDir, failingFile))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		pg.Log.Error("the list of failing page channels cannot be read, so all are tested", "why", err)
		return pg.Channels.Names()
	}
	return strings.Fields(string(b))
}

// FailingChannels returns the channels whose last attempt failed, even if that was before a restart
// or a technician's test.
func (pg *Pager) FailingChannels() []string {
	last := pg.Channels.Last()
	pg.mu.Lock()
	defer pg.mu.Unlock()
	return slices.DeleteFunc(pg.Channels.Names(), func(name string) bool {
		failedAt, failedTest := pg.failedTests[name]
		if i := slices.IndexFunc(last, func(a page.Attempt) bool { return a.Channel == name }); i >= 0 {
			return last[i].Result == hotline.PageTaken && last[i].At.After(failedAt)
		}
		return !failedTest && !slices.Contains(pg.failingAtStart, name)
	})
}

// RecordTest notes the result of a test that a technician's command has made. A success only undoes
// an earlier test, because the command may have rights that the node lacks.
func (pg *Pager) RecordTest(channel string, passed bool) {
	pg.mu.Lock()
	defer pg.mu.Unlock()
	if delete(pg.failedTests, channel); !passed && slices.Contains(pg.Channels.Names(), channel) {
		pg.failedTests[channel] = time.Now()
	}
	signal(pg.attempted)
}

// SaveFailingChannels keeps failingFile up to date until ctx ends. It has its own goroutine, so
// that a page never waits for the disk on its way to the next channel.
func (pg *Pager) SaveFailingChannels(ctx context.Context) {
	saved := pg.failingAtStart
	for running := true; running; {
		select {
		case <-pg.attempted:
		case <-ctx.Done():
			running = false
		}
		failing := pg.FailingChannels()
		if slices.Equal(failing, saved) {
			continue
		}
		err := store.Replace(filepath.Join(pg.DataDir, failingFile), []byte(strings.Join(failing, "\n")), true)
		if err != nil {
			pg.Log.Error("the list of failing page channels cannot be saved", "why", err)
			continue
		}
		saved = failing
	}
}
