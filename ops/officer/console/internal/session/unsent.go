package session

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/prose"
)

const (
	unsentDir    = "unsent" // folder for unsent forms, under the officer's home directory
	pickedSuffix = ".files" // after the name of a form: the folder of the files picked in it
	MaxForms     = 32       // most unsent forms kept; a new one evicts the oldest

	AbandonedAfter = hotline.Time(5 * 60 * 1000) // without a change, a form then counts as left open
)

// UnsentForm is a form that an officer has started. It is saved so that it survives a restart.
// Saving it replaces any earlier form with the same [UnsentForm.URL].
type UnsentForm struct {
	Instrument string            `json:"instrument"`
	Kind       string            `json:"kind"`
	About      string            `json:"about,omitempty"`
	Change     Change            `json:"change,omitempty"`
	Answers    form.Answers      `json:"answers"`
	Preview    codebook.Language `json:"preview,omitempty"`
	At         hotline.Time      `json:"at"`
	// Hit is the encoded hit that a warning is about, kept in case a colleague dismisses it.
	Hit []byte `json:"hit,omitempty"`

	Dismissed *hotline.Hit `json:"-"` // the hit no longer waits, so the warning is planned from this copy
	HitGone   bool         `json:"-"` // the hit no longer waits, and there is no copy
	Outdated  bool         `json:"-"` // a further state has answered since this reply was saved
}

// Change says whether a follow-up form was opened with the button AddForm, with CorrectForm, or
// neither. The three forms have the same kind and subject, but must be saved separately.
type Change string

// The changes. A plain follow-up has the zero value.
const (
	AddForm     Change = "add"
	CorrectForm Change = "correct"
)

// ChangeNamed returns the change with this name, or else zero.
func ChangeNamed(name string) Change {
	if c := Change(name); c == AddForm || c == CorrectForm {
		return c
	}
	return ""
}

// URL returns the relative URL at which the console shows the form.
func (u *UnsentForm) URL() string {
	path := "/write/" + u.Instrument + "/" + u.Kind
	switch u.Kind {
	case WarningForm:
		path = "/warn/" + u.Instrument
	case DoorForm:
		path = "/report/" + u.Instrument
	}
	if u.About != "" || u.Kind == hotline.KindDetection.String() {
		// A detection without a hit needs an empty "about", or its path would open the list of hits
		// to choose from.
		path += "?about=" + u.About
		if u.Change != "" {
			path += "&change=" + string(u.Change)
		}
	}
	return path
}

// Excerpt returns the first words of the form, or "".
func (u *UnsentForm) Excerpt() string { return prose.Cut(prose.OneLine(u.TypedText()), 60) }

// Status returns the status that the officer has chosen.
func (u *UnsentForm) Status() hotline.Status { return StatusNamed(u.Answers.Text(schema.Status)) }

// StatusNamed returns the status with this name, or else ACTUAL.
func StatusNamed(name string) hotline.Status {
	return cmp.Or(hotline.StatusByName(name), hotline.Actual)
}

// TypedText returns the free text that the officer has typed into the form.
func (u *UnsentForm) TypedText() string {
	return cmp.Or(u.Answers.Text(schema.Text), u.Answers.Text(schema.Question))
}

// UnsentForms stores the forms that the officer has started, in sealed files that only the officer
// can read.
type UnsentForms struct {
	formFiles
	// Hidden reports whether the forms of a convention may not be shown now. They stay on disk.
	Hidden func(instrument string) bool
}

// NewUnsentForms returns the store in an officer's directory. It opens no sealed form before
// SetKey.
func NewUnsentForms(home string) *UnsentForms {
	return &UnsentForms{Hidden: func(string) bool { return false },
		formFiles: formFiles{dir: filepath.Join(home, unsentDir), keys: map[string]FormsKey{}, held: map[string]*formFile{}}}
}

func (l *UnsentForms) filePath(u *UnsentForm) string {
	sum := sha256.Sum256([]byte(u.URL()))
	return filepath.Join(l.dir, hex.EncodeToString(sum[:16])+".json")
}

// FilesDir returns the directory for the files that the officer has picked in a form.
func (l *UnsentForms) FilesDir(u *UnsentForm) string { return l.filePath(u) + pickedSuffix }

// FindSavedVersion returns the stored form with the same kind and subject, or nil.
func (l *UnsentForms) FindSavedVersion(u *UnsentForm) *UnsentForm {
	l.mu.Lock()
	defer l.mu.Unlock()
	path := l.filePath(u)
	return l.openLocked(path, l.fileLocked(path))
}

// openLocked returns the form in a file, which may be nil. It returns nil if that cannot be shown.
func (l *UnsentForms) openLocked(path string, f *formFile) *UnsentForm {
	u := new(UnsentForm)
	if f == nil || l.Hidden(f.Instrument) || json.Unmarshal(f.open(path, l.keys[f.Instrument].Secret), u) != nil ||
		l.filePath(u) != path {
		return nil
	}
	return u
}

// Put stores a form durably, once the group has given the key.
func (l *UnsentForms) Put(u *UnsentForm) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	text, err := json.Marshal(u)
	if err == nil {
		err = l.writeLocked(l.filePath(u), &formFile{Instrument: u.Instrument, At: u.At, plain: text})
	}
	if err != nil {
		return err
	}
	paths := newestFirst(l.filesLocked())
	for _, old := range paths[min(len(paths), MaxForms):] {
		err = errors.Join(err, l.removeLocked(old))
	}
	return err
}

// Remove deletes a form with its files, if it is stored.
func (l *UnsentForms) Remove(u *UnsentForm) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.removeLocked(l.filePath(u))
}

func (l *UnsentForms) removeLocked(path string) error {
	delete(l.held, path)
	return errors.Join(os.RemoveAll(path+pickedSuffix), os.RemoveAll(path))
}

// SavedNewestFirst returns the forms that this officer has begun to fill in and not sent.
func (l *UnsentForms) SavedNewestFirst() (list []*UnsentForm) {
	l.mu.Lock()
	defer l.mu.Unlock()
	files := l.filesLocked()
	for _, path := range newestFirst(files) {
		if u := l.openLocked(path, files[path]); u != nil {
			list = append(list, u)
		}
	}
	return list
}

func newestFirst(files map[string]*formFile) (paths []string) {
	return slices.SortedFunc(maps.Keys(files), func(a, b string) int {
		return cmp.Or(cmp.Compare(files[b].At, files[a].At), cmp.Compare(a, b))
	})
}

// The values of UnsentForm.Kind that are no kind of statement.
const (
	WarningForm = "warning" // "Warn a state", which makes several statements
	DoorForm    = "attack"  // "Report an attack", which leads to another form
)

// HitOrStatementID returns the hit or statement from which a warning is planned, or "".
func (u *UnsentForm) HitOrStatementID() string {
	if u.HitGone {
		return ""
	}
	return u.About
}
