package session

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/chain"
	"example.org/hotline/ops/officer/console/internal/auth"
	"example.org/hotline/ops/officer/home"
)

const MaxFormFile = 11 * auth.MaxForm // JSON can turn each byte of a request into six, and sealing adds a third

// formFile is the content of the file of a form. Earlier releases wrote the form itself, whose
// fields have these names too.
type formFile struct {
	Instrument string       `json:"instrument"`
	At         hotline.Time `json:"at"`
	Sealed     []byte       `json:"sealed,omitempty"` // the form as JSON

	plain []byte // the form as JSON, if the file is not sealed
	held  bool   // it is only in memory, until there is a key
}

// FormsKey seals the forms of one convention.
type FormsKey struct {
	Secret home.SealingKey
	None   bool // the officer reads no bodies, so a form holds only their own words
}

// formFiles is the folder of the forms.
type formFiles struct {
	dir string

	mu   sync.Mutex           // guards the files, and the fields below
	keys map[string]FormsKey  // by convention
	held map[string]*formFile // by path, the forms that wait for their key
}

// SetKey seals all forms of a convention under a key: those in memory, those that an earlier
// release left unsealed, and those under the key before or under one of earlier.
func (l *formFiles) SetKey(instrument string, key FormsKey, earlier ...home.SealingKey) (err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	old, had := l.keys[instrument]
	if had && old == key {
		return nil
	}
	l.keys[instrument] = key
	for path, f := range l.filesLocked() {
		if f.Instrument != instrument || f.Sealed != nil && f.open(path, key.Secret) != nil {
			continue
		}
		text := f.open(path, append([]home.SealingKey{old.Secret}, earlier...)...)
		switch {
		case text == nil:
			err = errors.Join(err, fmt.Errorf("an unsent form does not open, as after a change of keys: write it again, "+
				"and remove %s", path))
		case !key.None || f.held:
			err = errors.Join(err, l.writeLocked(path, &formFile{Instrument: instrument, At: f.At, plain: text}))
		}
	}
	return err
}

// open returns the form as JSON, or nil if it is sealed under none of the keys.
func (f *formFile) open(path string, candidates ...home.SealingKey) []byte {
	if f.Sealed == nil {
		return f.plain
	}
	return home.Unseal(filepath.Base(path), f.Sealed, candidates...)
}

// writeLocked seals a form and stores it. Without a key it keeps the form in memory.
func (l *formFiles) writeLocked(path string, f *formFile) (err error) {
	key, known := l.keys[f.Instrument]
	if !known {
		f.held, l.held[path] = true, f
		return nil
	}
	content := f.plain
	if !key.None {
		f.Sealed = key.Secret.Seal(filepath.Base(path), f.plain)
		content, err = json.Marshal(f)
	}
	if err = errors.Join(err, os.MkdirAll(l.dir, 0o700)); err == nil {
		err = keys.Replace(path, content, 0o600)
	}
	if err != nil {
		return fmt.Errorf("keep the form: %w", err)
	}
	delete(l.held, path)
	return nil
}

// fileLocked returns the file at a path, or nil if that holds no form.
func (l *formFiles) fileLocked(path string) *formFile {
	if f := l.held[path]; f != nil {
		return f
	}
	f := new(formFile)
	text, err := chain.ReadFile(path, MaxFormFile)
	if err != nil || json.Unmarshal(text, f) != nil {
		return nil
	}
	if f.Sealed == nil {
		f.plain = text
	}
	return f
}

// filesLocked returns the files of all forms, by path.
func (l *formFiles) filesLocked() map[string]*formFile {
	files := maps.Clone(l.held)
	entries, _ := os.ReadDir(l.dir) // a missing directory means that there are no forms
	// A name with a dot in front is that of a temporary file, left by an interrupted write.
	for _, e := range slices.DeleteFunc(entries, func(e os.DirEntry) bool { return e.Name()[0] == '.' }) {
		path := filepath.Join(l.dir, e.Name())
		if f := l.fileLocked(path); f != nil {
			files[path] = f
		}
	}
	return files
}
