package desks

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"sync"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/node/internal/keyring"
)

const (
	visitsFile = "desks.json"
	// visitsSyncInterval is the pause between two merges of the other nodes' records.
	visitsSyncInterval = 5 * time.Second
	// openVisitAge is how old the time of a desk that stays connected may get, in milliseconds.
	// Each renewal makes every node write its file.
	openVisitAge hotline.Time = 60_000
)

// Visitors keeps this node's record of when officers' desks connected. Set the exported fields, and
// then call Load. It is safe for concurrent use.
type Visitors struct {
	Node    string
	Docs    *keyring.Documents
	Now     func() hotline.Time
	Log     *slog.Logger
	Reports func() []ready.Node // of the group's nodes

	path   string
	mu     sync.Mutex
	record ready.Visits
	open   map[string]int // connections, by officer
}

// Load reads the record from the data directory. Without one, it assumes that all desks hold our
// newest directory, so that neither an installation nor an upgrade raises a finding. A node that is
// joining a group assumes nothing, or it would end the findings of that group.
func (v *Visitors) Load(dataDir string, joining bool) {
	v.path = filepath.Join(dataDir, visitsFile)
	v.open = map[string]int{}
	text, err := os.ReadFile(v.path)
	if err == nil {
		err = json.Unmarshal(text, &v.record)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		v.Log.Warn("the times at which desks connected cannot be read", "file", v.path, "why", err)
	}
	if v.record.Assumed == 0 && !joining {
		v.record.Assumed = v.Docs.NewestOwnDirectory().Number
	}
}

// note records that an officer's desk can fetch the directory in force now.
func (v *Visitors) note(officer string) {
	visit := ready.Visit{At: v.Now()}
	if d := v.Docs.OwnDirectoryInLedger(); d != nil {
		visit.Directory = d.Number
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	v.record.Add(officer, visit)
}

// enter records a new connection. The caller must call leave when that ends.
func (v *Visitors) enter(officer string) (leave func()) {
	v.note(officer)
	v.mu.Lock()
	defer v.mu.Unlock()
	v.open[officer]++
	return func() {
		v.mu.Lock()
		defer v.mu.Unlock()
		v.open[officer]--
		if v.open[officer] == 0 {
			delete(v.open, officer)
		}
	}
}

// Report returns the value of ready.Node.Visits.
func (v *Visitors) Report() *ready.Visits {
	v.mu.Lock()
	defer v.mu.Unlock()
	return &ready.Visits{Assumed: v.record.Assumed, Last: maps.Clone(v.record.Last)}
}

// Run merges the records of the other nodes, and saves each change, until ctx ends. It saves once
// more then.
func (v *Visitors) Run(ctx context.Context) {
	var attempted []byte
	save := func() {
		text, _ := json.Marshal(v.Report()) // numbers and strings always encode
		if bytes.Equal(text, attempted) {
			return
		}
		attempted = text
		if err := keys.Replace(v.path, text, 0o600); err != nil {
			v.Log.Warn("the times at which desks connected cannot be saved", "why", err)
		}
	}
	for save(); timing.Sleep(ctx, visitsSyncInterval); save() {
		v.update(v.Reports(), &v.Docs.NewestOwnDirectory().Directory, v.Now())
	}
	save()
}

// update merges the other nodes' records, renews the times of open connections, and forgets the
// officers whom our newest directory does not list.
func (v *Visitors) update(nodes []ready.Node, newest *hotline.Directory, now hotline.Time) {
	v.mu.Lock()
	defer v.mu.Unlock()
	for _, n := range nodes {
		switch {
		case n.Visits != nil:
			v.record.Merge(n.Visits)
		case n.Name != v.Node && n.Silent == 0: // an older release, to which any desk may have connected
			v.record.Assumed = max(v.record.Assumed, newest.Number)
		}
	}
	for officer, last := range v.record.Last {
		switch {
		case newest.OfficerByName(officer) == nil:
			delete(v.record.Last, officer)
			continue
		case last.At > now+hotline.Time(hotline.SkewMark.Milliseconds()):
			last.At = 0 // it comes from a wrong clock, and would hide every later visit
		}
		if v.open[officer] > 0 && now-last.At >= openVisitAge {
			last.At = now
		}
		v.record.Last[officer] = last
	}
}
