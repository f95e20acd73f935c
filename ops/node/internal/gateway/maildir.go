package gateway

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
)

// maildir is the mailbox for replies (https://cr.yp.to/proto/maildir.html), which the node shares
// with people's mail programs. Neither a mail's folder nor its flags say whether the node has read
// it: an IMAP server moves unread mail to cur, and a person may open, file or delete a mail first.
// So the node reads every mail once, and records which ones it is done with.
//
// A mail whose envelopes were imported is marked as seen. Any other stays unread and raises an
// alarm until a person opens it: an automatic reply or a bounce means that nobody has read our
// envelope.
type maildir struct {
	dir    string
	record string          // path of the file that lists the processed mails
	done   map[string]bool // keys of the processed mails; nil until loaded
	dirty  bool            // the set of processed mails has unsaved changes
}

// mailName is the path of a mail within a Maildir, such as "cur/UNIQUE:2,FLAGS".
type mailName string

// Maildir flags, which are part of a mail's file name.
const (
	flagSeen    = "S"
	flagTrashed = "T"
)

func (m mailName) uniqueNameAndFlags() (unique, flags string) {
	unique, info, _ := strings.Cut(filepath.Base(string(m)), ":")
	return unique, strings.TrimPrefix(info, "2,")
}

// folderAndUniqueName identifies the mail. It includes the folder, because a copy may keep the
// unique name.
func (m mailName) folderAndUniqueName() string {
	unique, _ := m.uniqueNameAndFlags()
	return filepath.Join(filepath.Dir(filepath.Dir(string(m))), unique)
}

// isTrashedOrMoved reports whether the mail is deleted, or in a folder other than the inbox.
func (m mailName) isTrashedOrMoved() bool {
	_, flags := m.uniqueNameAndFlags()
	return strings.HasPrefix(string(m), ".") || strings.Contains(flags, flagTrashed)
}

// isUnread reports whether the mail is in the inbox and no person has opened it.
func (m mailName) isUnread() bool {
	_, flags := m.uniqueNameAndFlags()
	return !m.isTrashedOrMoved() && !strings.Contains(flags, flagSeen)
}

// list returns the mails that no person has opened, and those that the node has not processed.
func (m *maildir) list(now time.Time) (list []inboundFile, err error) {
	loadErr := m.loadProcessedList()
	names, err := m.listMailFiles()
	present := make(map[string]bool, len(names))
	for _, name := range names {
		key := name.folderAndUniqueName()
		if present[key] = true; m.done[key] && !name.isUnread() {
			continue
		}
		info, err := os.Stat(filepath.Join(m.dir, string(name)))
		if err != nil { // the mail was just renamed; the next poll finds it
			continue
		}
		list = append(list, inboundFile{key: key, name: string(name), info: info})
		if m.done[key] {
			delete(m.done, key)
			m.dirty = true
		}
	}
	if before := len(m.done); err == nil {
		maps.DeleteFunc(m.done, func(key string, _ bool) bool { return !present[key] })
		m.dirty = m.dirty || len(m.done) < before
	}
	return m.skipOldMail(list, now), errors.Join(loadErr, err)
}

// skipOldMail marks old, opened mails as done and removes them from the list: the ledger has
// forgotten the statements that they could answer. Age is measured against the newest mail, because
// the mail server's clock may be behind ours. A time in the future is wrong, and is no measure.
func (m *maildir) skipOldMail(list []inboundFile, now time.Time) []inboundFile {
	var newest time.Time
	for _, f := range list {
		if t := f.info.ModTime(); t.After(newest) && !t.After(now) {
			newest = t
		}
	}
	return slices.DeleteFunc(list, func(f inboundFile) bool {
		old := !mailName(f.name).isUnread() && newest.Sub(f.info.ModTime()) > hotline.SettledMemory
		if old {
			m.addToProcessedList(f.key)
		}
		return old
	})
}

// listMailFiles returns the mails of the inbox, then those of the Maildir++ folders.
func (m *maildir) listMailFiles() (names []mailName, failed error) {
	entries, err := os.ReadDir(m.dir)
	if err != nil {
		return nil, err
	}
	folders := []string{""}
	for _, e := range entries {
		if e.IsDir() && strings.HasPrefix(e.Name(), ".") {
			folders = append(folders, e.Name())
		}
	}
	for _, folder := range folders {
		for _, part := range []string{"new", "cur"} {
			// Read "new" before "cur": mails move in that direction, so none is missed.
			files, err := os.ReadDir(filepath.Join(m.dir, folder, part))
			if folder == "" || !errors.Is(err, fs.ErrNotExist) {
				failed = errors.Join(failed, err)
			}
			for _, f := range files {
				if !strings.HasPrefix(f.Name(), ".") {
					names = append(names, mailName(filepath.Join(folder, part, f.Name())))
				}
			}
		}
	}
	return names, failed
}

func (m *maildir) markImported(f inboundFile) error {
	if name := mailName(f.name); name.isUnread() {
		if _, err := m.setSeenFlag(name, true); err != nil {
			return err
		}
	}
	m.addToProcessedList(f.key)
	return nil
}

// stopTrackingIfRead reports whether a person has dealt with a mail that failed to import.
// Someone who opened the mail before the alarm could not know that an envelope in it was refused,
// so such a mail is marked unread again.
func (m *maildir) stopTrackingIfRead(a *fileImport) bool {
	name := mailName(a.name)
	if name.isUnread() {
		return false
	}
	if a.alarmed || a.content.None != nil || name.isTrashedOrMoved() {
		m.addToProcessedList(a.key)
		return true
	}
	if renamed, err := m.setSeenFlag(name, false); err == nil {
		// If the mail cannot be marked unread, its failed import still raises the alarm.
		a.name = renamed
	}
	return false
}

// setSeenFlag sets or clears the seen flag of a mail in the inbox, and returns its new name.
func (m *maildir) setSeenFlag(name mailName, seen bool) (string, error) {
	unique, old := name.uniqueNameAndFlags()
	flags := []byte(strings.ReplaceAll(old, flagSeen, ""))
	if seen {
		flags = append(flags, flagSeen...)
		slices.Sort(flags)
	}
	renamed := filepath.Join("cur", unique+":2,"+string(flags))
	return renamed, os.Rename(filepath.Join(m.dir, string(name)), filepath.Join(m.dir, renamed))
}

func (m *maildir) addToProcessedList(key string) { m.done[key], m.dirty = true, true }

// loadProcessedList reads the list of processed mails on first use. If the list is lost, mails are
// imported again, which is idempotent.
func (m *maildir) loadProcessedList() error {
	if m.done != nil {
		return nil
	}
	m.done = map[string]bool{}
	text, err := os.ReadFile(m.record)
	for key := range strings.Lines(string(text)) {
		m.done[strings.TrimSuffix(key, "\n")] = true
	}
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

func (m *maildir) saveProcessedFileKeys() error {
	if !m.dirty {
		return nil
	}
	text := strings.Join(slices.Sorted(maps.Keys(m.done)), "\n")
	if err := keys.Replace(m.record, []byte(text), 0o600); err != nil {
		return fmt.Errorf("list of mails that were read: %w", err)
	}
	m.dirty = false
	return nil
}
