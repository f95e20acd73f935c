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

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/node/page"
)

// failingFile, in the data directory, names the channels whose last attempt failed, and each
// unreached address as CHANNEL/OFFICER, one on a line. Without it a restart would clear the alarm of
// a channel that is still dead.
const failingFile = "page-channels.failing"

// address is that of an officer on a channel. One that the service has refused stays unreached
// until a page or test for that officer is delivered: other successes say nothing about it.
type address struct{ channel, officer string }

// everybody stands for the officer in an address. It is unreached from a new refusal until any
// officer is reached, because the cause, such as a dead outside line, may concern them all.
const everybody = "*"

// loadFailing reads what was failing when the node last ran. If the file cannot be read, any
// channel may have been.
func (pg *Pager) loadFailing() {
	b, err := os.ReadFile(filepath.Join(pg.DataDir, failingFile))
	if pg.failingAtStart = strings.Fields(string(b)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		pg.Log.Error("the list of failing page channels cannot be read, so all are tested", "why", err)
		pg.failingAtStart = pg.Channels.Names()
	}
	for _, line := range pg.failingAtStart {
		if channel, officer, ok := strings.Cut(line, "/"); ok {
			pg.unreached[address{channel, officer}] = true
		}
	}
}

// failures returns the channels whose last attempt failed for another cause than an address, and
// the unreached addresses. Both may date from before a restart, or from a technician's test.
func (pg *Pager) failures() (down []string, unreached map[address]bool) {
	last := pg.Channels.Last()
	pg.mu.Lock()
	defer pg.mu.Unlock()
	down = slices.DeleteFunc(pg.Channels.Names(), func(name string) bool {
		failedAt, failedTest := pg.failedTests[name]
		if i := slices.IndexFunc(last, func(a page.Attempt) bool { return a.Channel == name }); i >= 0 {
			answers := last[i].Result == hotline.PageTaken || unreachedOfficers(last[i].Err) != nil
			return answers && last[i].At.After(failedAt)
		}
		return !failedTest && !slices.Contains(pg.failingAtStart, name)
	})
	unreached = map[address]bool{}
	for a := range pg.unreached {
		if all := (address{a.channel, everybody}); pg.Channels.HasAddress(a.channel, a.officer) {
			if unreached[a] = true; pg.unreached[all] {
				unreached[all] = true
			}
		}
	}
	return down, unreached
}

// FailingChannels returns the channels that fail for some officer, or for all.
func (pg *Pager) FailingChannels() []string {
	down, unreached := pg.failures()
	for a := range unreached {
		down = append(down, a.channel)
	}
	return slices.DeleteFunc(pg.Channels.Names(), func(name string) bool { return !slices.Contains(down, name) })
}

// DeadChannels returns the channels that have reached nobody since they failed.
func (pg *Pager) DeadChannels() []string {
	return slices.DeleteFunc(pg.Channels.Names(), func(name string) bool { return !pg.Fails(name, everybody) })
}

// Alarms reports for each channel whether it is dead, or has failed the node's own test and taken
// no message since. A test also fails if it has no address to go to.
func (pg *Pager) Alarms() map[string]bool {
	dead := pg.DeadChannels()
	pg.mu.Lock()
	defer pg.mu.Unlock()
	alarms := map[string]bool{}
	for _, name := range pg.Channels.Names() {
		alarms[name] = pg.failedOwnTest[name] || slices.Contains(dead, name)
	}
	return alarms
}

func (pg *Pager) setFailedOwnTest(channel string, failed bool) {
	pg.mu.Lock()
	defer pg.mu.Unlock()
	pg.failedOwnTest[channel] = failed
}

// Fails reports whether a channel is dead, or does not reach this officer.
func (pg *Pager) Fails(channel, officer string) bool {
	down, unreached := pg.failures()
	return slices.Contains(down, channel) || unreached[address{channel, everybody}] || unreached[address{channel, officer}]
}

// unreachedOfficers returns the officers whose addresses the error of an attempt blames.
func unreachedOfficers(err error) (officers []string) {
	for _, r := range addressRefusals(err) {
		officers = append(officers, r.Unreached()...)
	}
	return officers
}

// addressRefusal is the error of a service that does not reach the address of some officers.
type addressRefusal interface {
	error
	Unreached() []string
}

// pause is the error of a channel that leaves a refused address alone for a while.
type pause interface {
	error
	EndPause()
}

func addressRefusals(err error) (list []addressRefusal) {
	if r, ok := err.(addressRefusal); ok {
		list = append(list, r)
	}
	switch e := err.(type) {
	case interface{ Unwrap() error }:
		list = append(list, addressRefusals(e.Unwrap())...)
	case interface{ Unwrap() []error }:
		for _, part := range e.Unwrap() {
			list = append(list, addressRefusals(part)...)
		}
	}
	return list
}

// recordPage notes and logs an attempt to page the targets.
func (pg *Pager) recordPage(a *page.Attempt, targets []string) {
	if a.Result == hotline.PageTaken {
		pg.recordAddresses(a.Channel, targets, true)
	} else {
		pg.recordPauses(a)
		pg.recordAddresses(a.Channel, unreachedOfficers(a.Err), false)
	}
	pg.logAttempt(a)
}

func (pg *Pager) recordPauses(a *page.Attempt) {
	pg.mu.Lock()
	defer pg.mu.Unlock()
	for _, r := range addressRefusals(a.Err) {
		if p, ok := errors.AsType[pause](r); ok {
			for _, officer := range r.Unreached() {
				pg.pauses[address{a.Channel, officer}] = p
			}
		}
	}
}

func (pg *Pager) recordAddresses(channel string, officers []string, reached bool) {
	pg.mu.Lock()
	defer pg.mu.Unlock()
	for _, officer := range officers {
		if !pg.Channels.HasAddress(channel, officer) {
			continue
		}
		if a := (address{channel, officer}); reached && pg.pauses[a] != nil {
			// A technician's test runs in another process, and so has passed in spite of the pause.
			pg.pauses[a].EndPause()
			delete(pg.pauses, a)
		}
		if !reached && pg.unreached[address{channel, officer}] {
			continue // a known refusal says nothing new about the other officers
		}
		for _, a := range []address{{channel, officer}, {channel, everybody}} {
			if delete(pg.unreached, a); !reached {
				pg.unreached[a] = true
			}
		}
	}
}

// RecordTest notes the result of a test that a technician's command has made: of an officer's
// address, or of the whole channel if officer is "". The channel's success only undoes an earlier
// test, because the command may have rights that the node lacks. So if the channel is down, the
// node tests it at once: it may have no page to send that would show the repair.
func (pg *Pager) RecordTest(channel, officer string, passed bool) {
	defer timing.Wake(pg.attempted)
	if passed {
		pg.successes.noteTest(address{channel, officer})
	}
	if officer != "" {
		pg.recordAddresses(channel, []string{officer}, passed)
		return
	}
	pg.mu.Lock()
	if delete(pg.failedTests, channel); !passed && slices.Contains(pg.Channels.Names(), channel) {
		pg.failedTests[channel] = time.Now()
	}
	pg.mu.Unlock()
	if down, _ := pg.failures(); passed && slices.Contains(down, channel) {
		timing.Wake(pg.retest)
	}
}

// Save keeps failingFile and IncidentsFile up to date until ctx ends. It has its own goroutine, so
// that a page never waits for the disk on its way to the next channel.
func (pg *Pager) Save(ctx context.Context) {
	saved := map[string]string{failingFile: strings.Join(pg.failingAtStart, "\n"), IncidentsFile: pg.incidentsAtStart}
	save := func(file, content string) {
		if content == saved[file] {
			return
		}
		if err := keys.Replace(filepath.Join(pg.DataDir, file), []byte(content), 0o600); err != nil {
			pg.Log.Error("the state of the page channels cannot be saved", "file", file, "why", err)
			return
		}
		saved[file] = content
	}
	for running := true; running; {
		select {
		case <-pg.attempted:
		case <-ctx.Done():
			running = false
		}
		failing, unreached := pg.failures()
		for a := range unreached {
			failing = append(failing, a.channel+"/"+a.officer)
		}
		slices.Sort(failing)
		save(failingFile, strings.Join(failing, "\n"))
		save(IncidentsFile, string(pg.incidents.encodeAll()))
	}
}
