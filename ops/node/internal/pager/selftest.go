package pager

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"hash/fnv"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/store"
	"example.org/hotline/ops/node/page"
	"example.org/hotline/ops/party/config"
)

// TestChannels tests each page channel once a day until ctx ends, and saves the times in the data
// directory. Followers test too; otherwise a dead channel would be noticed only when it is needed.
// After a start or a reload, a channel is tested at once if it is failing, its settings have
// changed since its last test, or its certificate may have been renewed.
func (pg *Pager) TestChannels(ctx context.Context, fatal func(error)) {
	for ctx.Err() == nil {
		pg.mu.Lock()
		digests := pg.settingsDigests
		pg.mu.Unlock()
		untilRetest, stop := context.WithCancel(ctx)
		var tests sync.WaitGroup
		tests.Go(func() { pg.keepTesting(untilRetest, digests, fatal) })
		select {
		case <-pg.retest:
		case <-ctx.Done():
		}
		stop()
		tests.Wait()
		for channel := range digests {
			if !slices.Contains(pg.Channels.Names(), channel) { // no later test would end its alarms
				pg.incidents.setFault(pg.faultKey(channel), false)
				pg.setFailedOwnTest(channel, false)
			}
		}
	}
}

// faultKey returns the key of the page which says that a channel fails.
func (pg *Pager) faultKey(channel string) hotline.PageKey { return pageKeyOf(pg.Node + " " + channel) }

func (pg *Pager) keepTesting(ctx context.Context, digests map[string]uint64, fatal func(error)) {
	last := func(channel string) *store.Number {
		return store.OpenNumber(filepath.Join(pg.DataDir, "page-"+channel+".tested"))
	}
	testedSettings := func(channel string) *store.Number {
		return store.OpenNumber(filepath.Join(pg.DataDir, "page-"+channel+".settings"))
	}
	down, _ := pg.failures()
	pg.Channels.KeepTesting(ctx, page.Tests{
		Notice: pg.newTestNotice,
		Last: func(channel string) time.Time {
			digest := testedSettings(channel).Load() // 0 after an update from a version that kept none
			due := digest != 0 && digest != digests[channel] || pg.certificateOf(channel).endsSoon()
			if ms := last(channel).Load(); ms > 0 && !due && !slices.Contains(down, channel) {
				return time.UnixMilli(int64(ms))
			}
			return time.Time{}
		},
		Tested: func(a page.Attempt) {
			pg.logAttempt(&a)
			pg.incidents.setFault(pg.faultKey(a.Channel), a.Result != hotline.PageTaken)
			if a.Result != hotline.PageTaken {
				pg.setFailedOwnTest(a.Channel, true)
				pg.Log.Error("a page channel fails its test", "channel", a.Channel, "result", a.Result, "why", a.Err)
				return
			}
			tested, settings := last(a.Channel), testedSettings(a.Channel)
			settings.Store(digests[a.Channel])
			tested.Store(uint64(a.At.UnixMilli()))
			if err := errors.Join(pg.saveCertificate(&a), settings.Save(), tested.Save()); err != nil {
				fatal(err)
			}
		},
		Reported: func(n page.Notice, a page.Attempt) { pg.recordIncident(pg.faultKey(n.Channel), n, &a) },
		Tried:    func(a page.Attempt) { pg.logAttempt(&a) },
	})
}

// digestSettings returns, for each channel, a number that changes with its settings, secrets and
// authorities.
func digestSettings(channels []config.Page) map[string]uint64 {
	digests := map[string]uint64{}
	for _, c := range channels {
		h := fnv.New64a()
		_ = json.NewEncoder(h).Encode(c) // plain data, and a hash takes every write
		for _, source := range []string{c.Password, c.Secret} {
			// An error means that none is set: an unreadable secret stops the node's start.
			if secret, err := keys.ReadSecret(source); err == nil {
				// The number is saved, so it reveals only 16 bits of the secret's hash.
				sum := sha256.Sum256(secret)
				_, _ = h.Write(sum[:2])
			}
		}
		if authorities, err := os.ReadFile(c.CA); err == nil { // likewise
			_, _ = h.Write(authorities)
		}
		digests[c.Name] = h.Sum64()
	}
	return digests
}

func (pg *Pager) newTestNotice(e page.Event, channel string) page.Notice {
	x := page.Notice{Event: e, Party: pg.Party, Node: pg.Node, Status: hotline.Test,
		Precedence: hotline.Routine, Channel: channel,
		Duty: string(e)}
	period := "20060102"
	if e == page.Fault {
		// A fault may come back on the same day, and a receiver may drop an id that it has seen.
		x.Status, x.Precedence, period = hotline.Actual, hotline.Priority, "2006010215"
	}
	x.Key = fmt.Sprintf("%s-%s-%s-%s", e, pg.Node, channel, pg.Now().Std().Format(period))
	return x
}
