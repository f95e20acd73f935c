package bridge

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/ops/client"
	"example.org/hotline/ops/indicators"
)

// feed keeps a MISP feed directory with one event for each case. The directory is derived from the
// records of the cases, so a start repairs it unless it is as the bridge left it (stamp.go). An
// event never leaves it, because MISP would keep its copy: each version withdraws what the one
// before had and it lacks. Both the record and the directory hold that version, so either may be
// lost.
type feed struct {
	dir     string // the feed, for a web server or a MISP on this machine
	cases   string // directory with one caseRecord for each case
	ceiling tlpCeiling
	publish bool
	list    *sparedList
	// confirmationsOfEnd is the target's method of that name.
	confirmationsOfEnd func(context.Context, hotline.CaseID) ([]string, error)

	// staged holds the records that have been read since the last flush, by path.
	staged map[string]stagedRecord
	stamp  stamp
	// manifest holds the feed's manifest entries, and hashes its lines of hashes.csv, by event
	// UUID. They are nil until they are needed. unlisted counts the changes that their files lack.
	manifest map[string]json.RawMessage
	hashes   map[string][]byte
	unlisted int
	// inherited has the UUIDs of the events that were published from records since removed. They
	// stay as they are until the log has been read, or MISP could fetch a retracted value anew.
	inherited map[string]bool
}

type stagedRecord struct {
	caseRecord
	changed bool
	// endChecked is set once EndConfirmedIn follows the log. One check serves a whole batch,
	// because the log already has all its statements.
	endChecked bool
}

const (
	manifestFile = "manifest.json"
	hashesFile   = "hashes.csv"
)

// accepts selects the statements that parties have sent each other in a case. Our detections and
// assessments are left out.
func (f *feed) accepts(e *client.Event) bool {
	return e.Case != nil && len(e.To) > 0 &&
		(e.Kind.Rules().Class == hotline.ByOfficers || e.Kind == hotline.KindAutomaticAlert)
}

func (f *feed) initStorage() error {
	f.staged, f.unlisted = map[string]stagedRecord{}, 0
	f.manifest, f.hashes, f.inherited = nil, nil, nil
	f.stamp = newStamp(f)
	if f.stamp.holds() {
		return nil
	}
	return f.repair()
}

// repair brings every file of the feed up to date, except the inherited events.
func (f *feed) repair() error {
	if err := errors.Join(makeDir(f.cases, 0o700), makeDir(f.dir, 0o750), f.stamp.remove()); err != nil {
		return err
	}
	f.loadManifest()
	if err := f.publishRecords(false); err != nil {
		return err
	}
	return f.writeManifest()
}

// prepareChange loads the manifest, if the stamp has made that needless so far.
func (f *feed) prepareChange() error {
	if f.manifest == nil {
		f.loadManifest()
		clear(f.inherited)
		if !f.stamp.holds() { // somebody has changed the feed since the start
			if err := f.repair(); err != nil {
				return err
			}
			if err := f.publishInherited(); err != nil {
				return err
			}
		}
	}
	return f.stamp.remove()
}

// loadManifest takes over the entries of the events that the directory has. What cannot be read is
// rebuilt from the records.
func (f *feed) loadManifest() {
	f.manifest, f.hashes, f.inherited = map[string]json.RawMessage{}, map[string][]byte{}, map[string]bool{}
	var listed map[string]json.RawMessage
	_ = readJSON(filepath.Join(f.dir, manifestFile), &listed)
	names, _ := fs.Glob(os.DirFS(f.dir), "*-*.json")
	for _, name := range names {
		uuid := strings.TrimSuffix(name, ".json")
		if f.inherited[uuid] = true; listed[uuid] != nil {
			f.manifest[uuid] = listed[uuid]
		}
	}
	hashes, _ := os.ReadFile(filepath.Join(f.dir, hashesFile))
	for line := range strings.Lines(string(hashes)) {
		if _, uuid, _ := strings.Cut(strings.TrimSpace(line), ","); f.manifest[uuid] != nil {
			f.hashes[uuid] = append(f.hashes[uuid], line...)
		}
	}
}

// publishRecords brings the event of each record up to date.
func (f *feed) publishRecords(logIsRead bool) error {
	files, err := os.ReadDir(f.cases)
	if err != nil {
		return err
	}
	for _, file := range files {
		var r caseRecord
		path := filepath.Join(f.cases, file.Name())
		if err := readJSON(path, &r); err != nil {
			return err
		}
		if logIsRead || r.Modified != 0 {
			delete(f.inherited, indicators.CaseUUID(r.Case))
		}
		if err := f.storeAndPublish(path, &r, false); err != nil {
			return err
		}
	}
	return nil
}

func (f *feed) caughtUp() error {
	if err := f.publishInherited(); err != nil {
		return err
	}
	return f.stamp.write()
}

// publishInherited publishes the inherited events anew. One of which the log gave nothing is
// withdrawn if it is above the ceiling. Otherwise it stays: a recovered log may lack old cases.
func (f *feed) publishInherited() error {
	if len(f.inherited) == 0 {
		return nil
	}
	if err := f.publishRecords(true); err != nil {
		return err
	}
	for uuid := range f.inherited {
		p, err := f.readEvent(uuid)
		if err == nil && p.file != nil && !f.ceiling.allows(p.label) {
			var e *indicators.FeedEvent
			if e, err = f.nextVersion(&caseRecord{Case: p.caseKey, Modified: p.timestamp}); err == nil {
				err = f.writeEvent(e)
			}
		}
		if err != nil {
			return err
		}
	}
	clear(f.inherited)
	return f.writeManifest()
}

func (f *feed) deliver(ctx context.Context, it *outgoingStatement) error {
	return f.changeCase(it.event.Case, func(r *stagedRecord) (bool, error) {
		changed := r.addStatement(it)
		if r.endChecked || !r.mentionsEnd() {
			return changed, nil
		}
		ids, err := f.confirmationsOfEnd(ctx, *it.event.Case)
		changed = changed || !slices.Equal(ids, r.EndConfirmedIn)
		r.EndConfirmedIn, r.endChecked = ids, true
		return changed, err
	})
}

// retractWithdrawn applies the retraction of a statement that the feed has had, although both are
// above its ceiling by now.
func (f *feed) retractWithdrawn(e *client.Event) error {
	return f.changeCase(e.Case, func(r *stagedRecord) (bool, error) {
		return slices.Contains(r.Withdrawn, e.Re.String()) && r.addRetraction(e, e.Time.Std()), nil
	})
}

// changeCase changes the record of a case in memory. It keeps nothing of a change that fails.
func (f *feed) changeCase(c *hotline.CaseID, change func(*stagedRecord) (changed bool, _ error)) error {
	path := filepath.Join(f.cases, caseFileName(c))
	r, ok := f.staged[path]
	if !ok {
		r.Case = c.Key()
		if err := readJSON(path, &r.caseRecord); err != nil {
			return err
		}
	}
	changed, err := change(&r)
	if err != nil {
		return err
	}
	r.changed = r.changed || changed
	f.staged[path] = r
	return nil
}

// flush stores the changed records and publishes their events. It reports whether all statements
// so far are safe, which they are once the manifest lists them.
//
// The manifest has every case. So while more statements follow, it waits until a quarter of it has
// changed, or copying a log would take quadratic time.
func (f *feed) flush(more bool) (safe bool, err error) {
	maps.DeleteFunc(f.staged, func(_ string, r stagedRecord) bool { return !r.changed })
	if len(f.staged) > 0 {
		if err := f.prepareChange(); err != nil {
			return false, err
		}
	}
	for path, r := range f.staged {
		if err := f.storeAndPublish(path, &r.caseRecord, true); err != nil {
			return false, err
		}
	}
	clear(f.staged)

	if f.unlisted > 0 {
		if more && f.unlisted < len(f.manifest)/4 {
			return false, nil
		}
		// Write the manifest last, so that it never announces an event version whose file is
		// missing.
		if err := f.writeManifest(); err != nil {
			return false, err
		}
	}
	if !more && len(f.inherited) == 0 {
		err = f.stamp.write()
	}
	return err == nil, err
}

// storeAndPublish stores a record at path if it changes or has changed, and then updates its event.
func (f *feed) storeAndPublish(path string, r *caseRecord, changed bool) (err error) {
	if r.Event == "" && r.Modified != 0 && len(r.Reports) > 0 {
		// Older versions kept no copy, and may have published every report of the record.
		all, err := indicators.MergeCase(r.Case, r.currentReports(), time.Unix(r.Modified, 0))
		if err != nil {
			return err
		}
		r.Event, changed = string(all.File), true
	}
	changed = r.withdrawAbove(f.ceiling) || changed
	var e *indicators.FeedEvent
	if !f.inherited[indicators.CaseUUID(r.Case)] {
		if e, err = f.nextVersion(r); err != nil {
			return err
		}
	}
	if e != nil && r.Event != string(e.File) {
		r.Event, changed = string(e.File), true
	}
	if changed {
		if err := writeJSON(path, r); err != nil {
			return err
		}
	}
	return f.writeEvent(e)
}

// nextVersion returns the event of a case, or nil if it never had one, and sets r.Modified.
//
// MISP fetches an event only if it is newer than its own copy, which an analyst's edit makes new.
// So every change of the file gets the time of writing, also one that comes from the target's
// settings or from a new version of Hotline.
func (f *feed) nextVersion(r *caseRecord) (*indicators.FeedEvent, error) {
	p, err := f.readEvent(indicators.CaseUUID(r.Case))
	if err != nil {
		return nil, err
	}
	options := indicators.FeedOptions{Published: f.publish}
	if p.file != nil {
		options.Earlier = append(options.Earlier, p.file)
	}
	if r.Event != "" && r.Event != string(p.file) {
		options.Earlier = append(options.Earlier, []byte(r.Event))
	}
	reports := r.currentReports()
	options.EndConfirmed = r.isEndConfirmed(reports)
	for i := range reports {
		reports[i].Spared = f.list.good
	}
	if len(reports)+len(options.Earlier) == 0 {
		return nil, nil
	}
	if len(options.Earlier) > 0 {
		e, err := options.MergeCase(r.Case, reports, time.Unix(r.Modified, 0))
		if err != nil || bytes.Equal(e.File, options.Earlier[0]) {
			return e, err
		}
	}
	r.Modified = 1 + max(r.Modified, p.timestamp, time.Now().Unix())
	return options.MergeCase(r.Case, reports, time.Unix(r.Modified, 0))
}

// publishedEvent is the file of an event in the feed's directory.
type publishedEvent struct {
	file      []byte
	caseKey   string
	timestamp int64
	label     hotline.TLP
}

// readEvent returns the zero value for a file that is missing, damaged or not the event of a case.
func (f *feed) readEvent(uuid string) (p publishedEvent, err error) {
	if p.file, err = os.ReadFile(filepath.Join(f.dir, uuid+".json")); errors.Is(err, fs.ErrNotExist) {
		return p, nil
	}
	var d struct {
		Event struct {
			Timestamp int64 `json:",string"`
			Tag       []struct{ Name string }
		}
	}
	if err != nil || json.Unmarshal(p.file, &d) != nil {
		return publishedEvent{}, err
	}
	p.timestamp, p.label = d.Event.Timestamp, hotline.TLPClear
	for _, tag := range d.Event.Tag {
		var c tlpCeiling
		if key, ok := strings.CutPrefix(tag.Name, "hotline:case="); ok {
			p.caseKey = strings.Trim(key, `"`)
		} else if c.UnmarshalText([]byte(tag.Name)) == nil {
			p.label = hotline.StrictestTLP(p.label, c.TLP)
		}
	}
	if indicators.CaseUUID(p.caseKey) != uuid {
		return publishedEvent{}, nil
	}
	return p, nil
}

// writeEvent writes the file of e, unless e is nil.
func (f *feed) writeEvent(e *indicators.FeedEvent) error {
	if e == nil {
		return nil
	}
	if err := f.writeFile(e.UUID+".json", e.File); err != nil {
		return err
	}
	f.manifest[e.UUID], f.hashes[e.UUID] = e.Manifest, e.Hashes
	f.unlisted++
	return nil
}

func (f *feed) writeManifest() error {
	var hashes []byte
	for _, uuid := range slices.Sorted(maps.Keys(f.hashes)) {
		hashes = append(hashes, f.hashes[uuid]...)
	}
	if err := f.writeFile(hashesFile, hashes); err != nil {
		return err
	}
	data, err := json.Marshal(f.manifest)
	if err != nil {
		return err
	}
	f.unlisted = 0
	return f.writeFile(manifestFile, data)
}

func (f *feed) writeFile(name string, data []byte) error {
	if err := writeIfChanged(filepath.Join(f.dir, name), data); err != nil {
		return err
	}
	return f.stamp.note(name)
}

// writeIfChanged replaces a file of the feed atomically, unless it has this content already.
func writeIfChanged(path string, data []byte) error {
	if old, err := os.ReadFile(path); err == nil && bytes.Equal(old, data) {
		return nil
	}
	return keys.Replace(path, data, 0o640)
}
