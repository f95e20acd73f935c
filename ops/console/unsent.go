package console

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/ceremony"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/view"
)

const (
	unsentDir = "unsent" // folder for unsent forms, under the officer's home directory
	maxUnsent = 32       // most unsent forms kept; a new one evicts the oldest

	maxUnsentFile = 8 * maxForm // JSON escaping can turn one byte into six

	abandonedAfter = hotline.Time(5 * 60 * 1000) // without a change, a form then counts as left open
)

// unsentForm is a form that an officer has started. It is stored once per kind and subject, so that
// it survives a restart.
type unsentForm struct {
	Instrument string            `json:"instrument"`
	Kind       string            `json:"kind"`
	About      string            `json:"about,omitempty"`
	Answers    officer.Answers   `json:"answers"`
	Preview    codebook.Language `json:"preview,omitempty"`
	At         hotline.Time      `json:"at"`
	// Hit is the encoded hit that a warning is about, kept in case a colleague dismisses it.
	Hit []byte `json:"hit,omitempty"`

	dismissed *hotline.Hit // the hit no longer waits, so the warning is planned from this copy
	hitGone   bool         // the hit no longer waits, and there is no copy
}

// URL returns the relative URL at which the console shows the form.
func (u *unsentForm) URL() string {
	path := "/write/" + u.Instrument + "/" + u.Kind
	if u.Kind == warningForm {
		path = "/warn/" + u.Instrument
	}
	if u.About != "" || u.Kind == hotline.KindDetection.String() {
		// A detection without a hit needs an empty "about", or its path would open the list of hits
		// to choose from.
		path += "?about=" + u.About
	}
	return path
}

// Excerpt returns the first words of the form, or "".
func (u *unsentForm) Excerpt() string { return view.Cut(view.OneLine(u.typedText()), 60) }

// Status returns the status that the officer has chosen.
func (u *unsentForm) Status() hotline.Status { return statusNamed(u.Answers.Text(schema.Status)) }

// statusNamed returns the status with this name, or else ACTUAL.
func statusNamed(name string) hotline.Status {
	return cmp.Or(hotline.StatusByName(name), hotline.Actual)
}

// typedText returns the free text that the officer has typed into the form.
func (u *unsentForm) typedText() string {
	return cmp.Or(u.Answers.Text(schema.Text), u.Answers.Text(schema.Question))
}

// unsentForms stores the forms that the officer has started, in files that only the officer can
// read.
type unsentForms struct {
	dir string
	mu  sync.Mutex // guards the files
	// hidden reports whether the forms of a convention may not be shown now. They stay on disk.
	hidden func(instrument string) bool
}

func newUnsentForms(home string) *unsentForms {
	return &unsentForms{dir: filepath.Join(home, unsentDir), hidden: func(string) bool { return false }}
}

func (l *unsentForms) filePath(u *unsentForm) string {
	sum := sha256.Sum256([]byte(u.URL()))
	return filepath.Join(l.dir, hex.EncodeToString(sum[:16])+".json")
}

// filesDir returns the directory for the files that the officer has picked in a form.
func (l *unsentForms) filesDir(u *unsentForm) string { return l.filePath(u) + ".files" }

// findSavedVersion returns the stored form with the same kind and subject, or nil.
func (l *unsentForms) findSavedVersion(u *unsentForm) *unsentForm {
	l.mu.Lock()
	defer l.mu.Unlock()
	found, err := readUnsentForm(l.filePath(u))
	if err != nil || found.URL() != u.URL() || l.hidden(u.Instrument) {
		return nil
	}
	return found
}

func readUnsentForm(path string) (*unsentForm, error) {
	b, err := ceremony.ReadFile(path, maxUnsentFile)
	if err != nil {
		return nil, err
	}
	u := new(unsentForm)
	return u, json.Unmarshal(b, u)
}

// put stores a form durably.
func (l *unsentForms) put(u *unsentForm) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	b, err := json.Marshal(u)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(l.dir, 0o700); err != nil {
		return err
	}
	if err := keys.Replace(l.filePath(u), b, 0o600); err != nil {
		return fmt.Errorf("keep the form: %w", err)
	}
	list := l.listLocked()
	for _, old := range list[min(len(list), maxUnsent):] {
		err = errors.Join(err, os.Remove(l.filePath(old)), os.RemoveAll(l.filesDir(old)))
	}
	return err
}

// remove deletes a form with its files, if it is stored.
func (l *unsentForms) remove(u *unsentForm) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if err := os.RemoveAll(l.filesDir(u)); err != nil {
		return err
	}
	if err := os.Remove(l.filePath(u)); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// savedNewestFirst returns the forms that this officer has begun to fill in and not sent.
func (l *unsentForms) savedNewestFirst() []*unsentForm {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.DeleteFunc(l.listLocked(), func(u *unsentForm) bool { return l.hidden(u.Instrument) })
}

// listLocked reads every stored form. It leaves out files that hold none. The caller holds mu.
func (l *unsentForms) listLocked() (list []*unsentForm) {
	entries, _ := os.ReadDir(l.dir) // a missing directory means that there are no forms
	for _, e := range entries {
		if strings.HasPrefix(e.Name(), ".") {
			continue // a temporary file left by an interrupted write
		}
		path := filepath.Join(l.dir, e.Name())
		if u, err := readUnsentForm(path); err == nil && l.filePath(u) == path {
			list = append(list, u)
		}
	}
	slices.SortStableFunc(list, func(a, b *unsentForm) int { return cmp.Compare(b.At, a.At) })
	return list
}

// warningForm is the value of unsent.Kind for the form "Warn a state", which makes several
// statements.
const warningForm = "warning"

// hitOrStatementID returns the hit or statement from which a warning is planned, or "".
func (u *unsentForm) hitOrStatementID() string {
	if u.hitGone {
		return ""
	}
	return u.About
}
