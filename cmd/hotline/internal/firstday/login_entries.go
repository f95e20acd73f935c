package firstday

import (
	"cmp"
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/fault"
)

// maxEntries limits the entries of one officer.
const maxEntries = 16

// Login holds the entries that open an officer's desks at each login. One entry serves all
// conventions whose folders lie side by side. A folder elsewhere has an entry of its own.
type Login struct {
	System, Dir string // as for LoginFiles
	Officer     string
}

// loginEntry is an entry that exists.
type loginEntry struct {
	name    string
	command LoginFile // the file with the command line
	home    string    // the home in that line, or "" if it cannot be read
}

func (e loginEntry) opens(home string) bool {
	return e.home != "" && slices.Contains(homesIn(e.home), home)
}

// isDead reports whether the entry's home is gone. A home on a disk that is not mounted is not: the
// directory above it is missing too, or empty.
func (e loginEntry) isDead() bool {
	_, err := os.Stat(e.home)
	others, _ := os.ReadDir(filepath.Dir(e.home))
	return e.home != "" && errors.Is(err, os.ErrNotExist) && len(others) > 0
}

// homesIn returns the folders that a console opens for a home.
func homesIn(home string) []string {
	homes, _ := officer.Homes(filepath.Clean(home)) // a console would open none either
	return homes
}

func (l Login) hasDesktopEntries() bool { return l.System != "windows" && l.System != "darwin" }

// names returns the names that the officer's entries can have. Releases up to 0.12 know the first.
func (l Login) names() []string {
	names := []string{"hotline-" + l.Officer}
	for n := 2; n <= maxEntries; n++ {
		names = append(names, names[0]+"_"+strconv.Itoa(n))
	}
	return names
}

// commandIndex returns which of the LoginFiles has the command line.
func (l Login) commandIndex() int {
	if l.hasDesktopEntries() {
		return 1
	}
	return 0
}

func (l Login) entries() (list []loginEntry) {
	for _, name := range l.names() {
		files := LoginFiles(l.System, l.Dir, name, nil)
		f := files[l.commandIndex()]
		text, err := os.ReadFile(f.Path)
		// On macOS the script stays when the officer deletes the entry.
		if _, statErr := os.Stat(files[len(files)-1].Path); err == nil && statErr == nil {
			f.Text = string(text)
			list = append(list, loginEntry{name, f, homeIn(l.System, f.Text)})
		}
	}
	return list
}

// Add returns the files to write so that each login opens home, and all that it has opened so far.
// The system reads the last one. An entry that gains a folder keeps its flags and people's changes.
func (l Login) Add(program, home string, flags []string) ([]LoginFile, error) {
	entries := slices.DeleteFunc(l.entries(), loginEntry.isDead)
	newEntry := func(name, opens string) []LoginFile {
		return LoginFiles(l.System, l.Dir, name, append([]string{program, "console", "--home", opens}, flags...))
	}
	if n := slices.IndexFunc(entries, func(e loginEntry) bool { return e.opens(home) }); n >= 0 {
		if entries[n].home != home {
			return nil, nil
		}
		return newEntry(entries[n].name, home), nil
	}
	parent := filepath.Dir(home)
	siblings := slices.DeleteFunc(slices.Clone(entries), func(e loginEntry) bool {
		return !slices.ContainsFunc(homesIn(parent), e.opens)
	})
	switch {
	case len(siblings) == 0 && (isHome(parent) || l.canOpenTogether(parent)):
		home = parent
	case len(siblings) == 1 && l.canOpenTogether(parent):
		return l.moveEntry(siblings[0], parent), nil
	}
	for _, name := range l.names() {
		if !slices.ContainsFunc(entries, func(e loginEntry) bool { return e.name == name }) {
			return newEntry(name, home), nil
		}
	}
	return nil, fault.Refuse(hotline.CodeTooLarge, "delete those that you no longer need, beside "+entries[0].command.Path,
		"each login opens %d desks of %s already", maxEntries, l.Officer)
}

// moveEntry returns the files of an entry with another home.
func (l Login) moveEntry(e loginEntry, home string) []LoginFile {
	files := LoginFiles(l.System, l.Dir, e.name, nil)[l.commandIndex():]
	files[0].Text = strings.Replace(e.command.Text, quoteAll(l.System, "--home", e.home), quoteAll(l.System, "--home", home), 1)
	for n := 1; n < len(files); n++ {
		if text, err := os.ReadFile(files[n].Path); err == nil {
			files[n].Text = string(text)
		}
	}
	return files
}

// plainName matches the folders whose name a console takes unchanged for that of the convention.
var plainName = regexp.MustCompile(`^[a-z0-9-]{1,24}$`)

// canOpenTogether reports whether a console for parent serves as well as one for each folder in it.
// There must be several, all of this officer, and each of another convention and name.
func (l Login) canOpenTogether(parent string) bool {
	info, err := os.Stat(parent)
	if err != nil || runtime.GOOS != "windows" && info.Mode().Perm()&0o022 != 0 {
		return false // others could put settings there
	}
	homes := homesIn(parent)
	names, conventions := map[string]bool{}, map[hotline.ID]bool{}
	for _, home := range homes {
		s, _, _ := officer.Load(home)
		if s == nil || s.Officer != l.Officer {
			return false
		}
		name := s.Instrument()
		if home != parent {
			name = cmp.Or(s.Name, strings.ToLower(filepath.Base(home)))
			if !plainName.MatchString(name) || len(homesIn(home)) > 1 {
				return false
			}
		}
		names[name], conventions[s.Pin] = true, true
	}
	return len(homes) > 1 && len(names) == len(homes) && len(conventions) == len(homes)
}

// LeftOut returns the officer's folders in parent that no login opens, although it opens another of
// them. Release 0.12 left the first folder out when it installed a second.
func (l Login) LeftOut(parent string) []string {
	entries, homes := l.entries(), homesIn(parent)
	closed := slices.DeleteFunc(slices.Clone(homes), func(home string) bool {
		return slices.ContainsFunc(entries, func(e loginEntry) bool { return e.opens(home) })
	})
	if len(closed) == len(homes) || isHome(parent) || !l.canOpenTogether(parent) {
		return nil
	}
	return closed
}

// ClosedAtLogin returns an [officer.Closed] for each folder beside home that stays closed when a
// login opens home. Without them the desk would look calm, whatever waits there.
func ClosedAtLogin(name, home string) (closed []error) {
	dir, dirErr := loginDir()
	home, homeErr := filepath.Abs(home)
	if errors.Join(dirErr, homeErr) != nil {
		return nil // without these paths, no autostart file can have been written
	}
	leftOut := Login{System: runtime.GOOS, Dir: dir, Officer: name}.LeftOut(filepath.Dir(home))
	if !isHome(home) || slices.Contains(leftOut, home) {
		return nil // a login does not open home either
	}
	for _, other := range leftOut {
		command := "hotline console " + strict.Shell(other) + " --home " + strict.Shell(other)
		closed = append(closed, &officer.Closed{Name: filepath.Base(other), Err: fault.Refuse(fault.CodeFile,
			"run "+command+" and answer yes, or move that folder away if you no longer need it",
			"no login opens %s", other)})
	}
	return closed
}
