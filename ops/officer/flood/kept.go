package flood

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/chain"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/home"
)

const (
	keptDir = "floods" // in the officer's home directory
	// unsentSuffix ends the name of an act that is not complete, so that a desk opens no other.
	unsentSuffix = ".unsent"
	maxKeptBytes = 256 << 20
	// keptFor is how long a complete act is remembered. An unsent one stays until it is discarded.
	keptFor = 7 * 24 * time.Hour
)

// act is what the drafter's machine keeps of an act. It holds no line of the log.
type act struct {
	Issued   hotline.Time    `json:"issued"`
	Status   hotline.Status  `json:"status"`
	Releaser string          `json:"releaser,omitempty"`
	Ignored  []hotline.Party `json:"ignored,omitempty"`
	NewCases bool            `json:"new_cases,omitempty"`
	Targets  []string        `json:"targets"`
	Jobs     []*job          `json:"jobs"`
	// Aliases are other addresses of the targets. If Public is set, they are those that it renames.
	Aliases []string `json:"aliases,omitempty"`
	Public  string   `json:"public,omitempty"`
	// Told is only in the file with nameOfPartial.
	Told []*told `json:"told,omitempty"`

	name string // the hash of the status and the chosen rows, in hexadecimal
}

// job is what an act does for one state.
type job struct {
	Party hotline.Party `json:"party"`
	Step  Step          `json:"step"`
	// Answers fill the form of the step.
	Answers   form.Answers `json:"answers"`
	List      string       `json:"list"`                 // all rows, as CSV
	NeedsList bool         `json:"needs_list,omitempty"` // the request holds only a sample of them
	// FloodLabel is the widest label that a request in a new case may get by default, or 0.
	FloodLabel hotline.TLP `json:"flood_label,omitempty"`
	// Replaces is the draft of a partial act that is withdrawn for this request.
	Replaces hotline.ID `json:"replaces,omitzero"`

	// Request and ListID are set before the statement is submitted. Submitted says that the group
	// has taken the request, and Done that nothing is left to sign.
	Request   hotline.ID `json:"request"`
	ListID    hotline.ID `json:"list_id"`
	Submitted bool       `json:"submitted,omitempty"`
	Done      bool       `json:"done,omitempty"`
}

func (a *act) jobOf(p hotline.Party) *job {
	if i := slices.IndexFunc(a.Jobs, func(j *job) bool { return j.Party == p }); i >= 0 {
		return a.Jobs[i]
	}
	return nil
}

// store holds the acts of one officer, sealed.
type store struct {
	dir     string
	key     *home.SealingKey  // nil if the group gives no key; nothing is kept then
	earlier []home.SealingKey // these only open
	loaded  map[string][]byte // the files that load has read, by name
}

func openStore(ctx context.Context, s *officer.Session) (st *store, err error) {
	st = &store{dir: filepath.Join(s.Settings.Home, keptDir), loaded: map[string][]byte{}}
	if st.key, err = home.FetchKey(ctx, s.Log().HomeKeys(), home.ForFloods); st.key == nil {
		return st, err
	}
	st.earlier, err = home.FetchEarlierKeys(ctx, s.Log().HomeKeys(), home.ForFloods)
	return st, err
}

func (st *store) read(name string) ([]byte, error) {
	path := filepath.Join(st.dir, name)
	sealed, err := chain.ReadFile(path+unsentSuffix, maxKeptBytes)
	if errors.Is(err, fs.ErrNotExist) {
		return chain.ReadFile(path, maxKeptBytes)
	}
	return sealed, err
}

// hasChanged reports whether another attempt has stored an act since it was loaded.
func (st *store) hasChanged(a *act) bool {
	sealed, err := st.read(a.name)
	return err == nil && !bytes.Equal(sealed, st.loaded[a.name])
}

// load returns the act with a name, or nil if there is none.
func (st *store) load(name string) (*act, error) {
	sealed, err := st.read(name)
	st.loaded[name] = sealed
	if errors.Is(err, fs.ErrNotExist) || st.key == nil {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	text := home.Unseal(name, sealed, append([]home.SealingKey{*st.key}, st.earlier...)...)
	if text == nil {
		return nil, fault.Say(hotline.CodeUnreadable, "give the log again", "flood-kept-unread")
	}
	a := &act{name: name}
	return a, json.Unmarshal(text, a)
}

func (st *store) save(a *act) error {
	if st.key == nil {
		return nil
	}
	text, err := json.Marshal(a)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(st.dir, 0o700); err != nil {
		return err
	}
	path, other := filepath.Join(st.dir, a.name), filepath.Join(st.dir, a.name+unsentSuffix)
	if slices.ContainsFunc(a.Jobs, func(j *job) bool { return !j.Done }) {
		path, other = other, path
	}
	if err := keys.Replace(path, st.key.Seal(a.name, text), 0o600); err != nil {
		return err
	}
	// removeOld goes by this time, which must not depend on the clock of a file server.
	if err := os.Chtimes(path, time.Time{}, a.Issued.Std()); err != nil {
		return err
	}
	return os.RemoveAll(other)
}

// removeOld removes the complete acts that are too old to be repeated.
func (st *store) removeOld(now time.Time) (err error) {
	entries, _ := os.ReadDir(st.dir) // there may be none
	for _, e := range entries {
		info, failed := e.Info()
		if failed == nil && !strings.HasSuffix(e.Name(), unsentSuffix) && now.Sub(info.ModTime()) > keptFor {
			err = errors.Join(err, os.Remove(filepath.Join(st.dir, e.Name())))
		}
	}
	return err
}

// UnsentOf returns [Unsent] for a cases.BoardRequest.
func UnsentOf(s *officer.Session) func(context.Context) ([]board.UnsentList, error) {
	return func(ctx context.Context) ([]board.UnsentList, error) { return Unsent(ctx, s) }
}

// Unsent returns the acts that this machine has not completed, the oldest first. If there are none,
// it sends no request.
func Unsent(ctx context.Context, s *officer.Session) (list []board.UnsentList, err error) {
	entries, _ := os.ReadDir(filepath.Join(s.Settings.Home, keptDir)) // there may be none
	var st *store
	for _, e := range entries {
		name, isUnsent := strings.CutSuffix(e.Name(), unsentSuffix)
		if !isUnsent || !isName(name) {
			continue
		}
		if st == nil {
			if st, err = openStore(ctx, s); err != nil {
				return nil, err
			}
		}
		if a, err := st.load(name); err != nil {
			list = append(list, board.UnsentList{Name: name, Status: hotline.Actual, Err: fault.Explain(err)})
		} else if a != nil {
			list = append(list, a.waiting())
		}
	}
	slices.SortFunc(list, func(a, b board.UnsentList) int { return cmp.Compare(a.Issued, b.Issued) })
	return list, nil
}

func (a *act) waiting() board.UnsentList {
	w := board.UnsentList{Name: a.name, Issued: a.Issued, Status: a.Status}
	for _, j := range a.Jobs {
		if !j.Done {
			w.Parties = append(w.Parties, j.Party)
		}
	}
	return w
}

func isName(name string) bool { return len(name) == 2*sha256.Size && form.IsLowerHex(name) }

func errNoSuchAct() error {
	return fault.Say(hotline.CodeNotFound, "give the log again", "flood-gone")
}

// Discard forgets what an act has not drafted.
func Discard(s *officer.Session, name string) error {
	if !isName(name) {
		return errNoSuchAct()
	}
	return os.RemoveAll(filepath.Join(s.Settings.Home, keptDir, name+unsentSuffix))
}
