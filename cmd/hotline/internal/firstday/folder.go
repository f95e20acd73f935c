package firstday

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/token"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/chain"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/ops/party/ceremony"
)

// Limits of an officer's folder, which is read into memory.
const (
	maxFiles = 10_000
	maxBytes = 64 << 20
)

// folder is an officer's folder where it was delivered. Its paths are absolute.
type folder struct {
	*home.Settings
	documents *ceremony.Documents
	public    keys.Public // the officer's key, by the folder's signed directory
	zip       string      // the archive in which it came, or ""; the paths then lead into a temporary copy
}

// findFolder opens the officer's folder at path, or the only one directly below it.
func findFolder(path string) (*folder, error) {
	const hint = "name your own folder or its ZIP file; once it is installed, run hotline console without it"
	homes, err := officer.Homes(path)
	switch {
	case errors.Is(err, fs.ErrPermission):
		return nil, err
	case err != nil || !isHome(homes[0]):
		return nil, fault.Refuse(fault.CodeFile, hint, "%s is no folder with a %s", path, home.SettingsFile)
	case len(homes) == 1:
		path = homes[0]
	case !isHome(path):
		return nil, fault.Refuse(fault.CodeFile, "name your own, such as "+homes[0],
			"%s holds the folders of %d officers", path, len(homes))
	}
	s, err := officer.Local(path, nil)
	if err != nil {
		return nil, err
	}
	return &folder{Settings: s.Settings, documents: s.Documents, public: s.Self.Key}, nil
}

func isHome(dir string) bool {
	_, err := os.Stat(filepath.Join(dir, home.SettingsFile))
	return err == nil
}

// nameOf returns the name of an absolute path in the folder, and whether it lies inside.
func (f *folder) nameOf(path string) (name string, inside bool) {
	name, err := filepath.Rel(f.Home, path)
	return name, err == nil && filepath.IsLocal(name)
}

// isKeyAt reports whether a file, or the address of a token, is that of the officer's key.
func (f *folder) isKeyAt(place string) bool {
	if token.IsAddress(place) {
		return place == f.Key
	}
	k, private, err := ceremony.InspectKey(place)
	return err == nil && private && k.Signing == f.public
}

// sealingFiles returns the names in the folder of the party's sealing keys, and of their
// passphrase.
func (f *folder) sealingFiles() (names []string) {
	if f.Sealing == "" {
		return nil
	}
	paths := []string{f.Sealing}
	if file, ok := strings.CutPrefix(f.SealingPassphrase, "file:"); ok {
		paths = append(paths, file)
	}
	keyring := filepath.Join(filepath.Dir(f.Sealing), ceremony.KeyringDir)
	older, _ := os.ReadDir(keyring) // there is none before the first rotation
	for _, e := range older {
		paths = append(paths, filepath.Join(keyring, e.Name()))
	}
	for _, path := range paths {
		if name, inside := f.nameOf(path); inside {
			names = append(names, name)
		}
	}
	return names
}

// isCopyOf reports whether two key files have the same content, and are not one file.
func isCopyOf(a, b string) bool {
	infoA, errA := os.Stat(a)
	infoB, errB := os.Stat(b)
	if errA != nil || errB != nil || os.SameFile(infoA, infoB) {
		return false
	}
	dataA, errA := chain.ReadFile(a, keys.MaxFile)
	dataB, errB := chain.ReadFile(b, keys.MaxFile)
	return errA == nil && errB == nil && bytes.Equal(dataA, dataB)
}

// findInstalled returns the settings of the same officer and convention in home, or nil if home is
// empty. It refuses a home that holds only something else.
func (f *folder) findInstalled(home string) (*home.Settings, error) {
	entries, err := os.ReadDir(home)
	if errors.Is(err, fs.ErrNotExist) || err == nil && len(entries) == 0 {
		return nil, nil
	}
	homes, err := officer.Homes(home)
	if err != nil {
		return nil, err
	}
	holds, hint := "other files", "name an empty directory with --home, or "+f.openInPlace()
	for _, dir := range homes {
		switch there, _, _ := officer.Load(dir); {
		case there == nil:
		case there.Officer != f.Officer:
			holds = "the folder of " + there.Officer
		case there.Pin != f.Pin:
			holds = "your folder for another convention"
			hint = "to serve both, add --home " + strict.Shell(filepath.Join(home, "NAME"))
		default:
			return there, nil
		}
	}
	return nil, fault.Refuse(hotline.CodeDuplicate, hint, "%s holds %s, and stays as it is", home, holds)
}

func (f *folder) openInPlace() string {
	if f.zip != "" {
		return "unpack it, and use the folder where it is: hotline --home FOLDER console"
	}
	return "use the folder where it is: hotline --home " + strict.Shell(f.Home) + " console"
}

// read returns the folder's files by name, without hidden ones and the socket of a key's agent.
func (f *folder) read() (map[string][]byte, error) {
	files := map[string][]byte{}
	seen, size := 0, 0
	err := fs.WalkDir(os.DirFS(f.Home), ".", func(name string, e fs.DirEntry, err error) error {
		seen++
		if err != nil || name == "." {
			return err
		}
		hidden := strings.HasPrefix(e.Name(), ".")
		switch {
		case seen > maxFiles || size > maxBytes:
			return fault.Refuse(hotline.CodeTooLarge, f.openInPlace(),
				"%s holds more than %d files or %d MiB", f.Home, maxFiles, maxBytes>>20)
		case hidden && e.IsDir():
			return fs.SkipDir
		case hidden || e.IsDir() || e.Type() == fs.ModeSocket:
			return nil
		case !e.Type().IsRegular():
			return fault.Refuse(fault.CodeFile, f.openInPlace(), "%s is a link or a device", name)
		}
		data, err := chain.ReadFile(filepath.Join(f.Home, name), maxBytes)
		files[filepath.FromSlash(name)] = data
		size += len(data)
		return err
	})
	if name, inside := f.nameOf(f.Key); inside && err == nil { // the key may be hidden
		files[name], err = chain.ReadFile(f.Key, keys.MaxFile)
	}
	return files, err
}

// movedSettings returns the text of the settings for a copy of the folder. What lies outside, such
// as a shared archive, is still found there. It edits single lines, to keep people's comments.
func (f *folder) movedSettings(text []byte) ([]byte, error) {
	text, err := strict.Text(text)
	if err != nil {
		return nil, err
	}
	lines := slices.Collect(strings.Lines(string(text)))
	for i, line := range lines {
		key, rest, _ := strings.Cut(line, "=")
		var old struct {
			Value string `toml:"value"`
		}
		if _, err := strict.Read([]byte("value ="+rest), maxBytes, &old); err != nil {
			continue // the line sets no string
		}
		value := f.movedValue(old.Value)
		if strings.TrimSpace(key) == "passphrase" {
			value = "prompt" // a file that setup named has neither the new passphrase nor a PIN
		}
		if value != old.Value {
			lines[i] = key + "= " + strconv.Quote(value) + "\n"
		}
	}
	return []byte(strings.Join(lines, "")), nil
}

// movedValue makes a path into the folder relative, and one that leaves it absolute.
func (f *folder) movedValue(value string) string {
	if path, ok := strings.CutPrefix(value, "file:"); ok {
		return "file:" + f.movedValue(path)
	}
	if strings.HasPrefix(filepath.Clean(value), "..") {
		value = filepath.Join(f.Home, value)
	}
	if name, inside := f.nameOf(value); inside {
		return name
	}
	return value
}

// writeHome makes home with all the files or none, for this user alone. It fails if home has any
// content.
func writeHome(home string, files map[string][]byte) error {
	if target, err := filepath.EvalSymlinks(home); err == nil {
		home = target
	}
	parent := filepath.Dir(home)
	if err := keys.MkdirAll(parent, 0o700); err != nil {
		return err
	}
	temp, err := keys.MkdirPrivateTemp(parent, ".hotline-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(temp)
	// One level deeper, so that no console takes the remains of a crash for a convention's folder.
	staged := filepath.Join(temp, "home")
	for name, data := range files {
		path := filepath.Join(staged, name)
		if err := errors.Join(keys.MkdirAll(filepath.Dir(path), 0o700), keys.Write(path, data)); err != nil {
			return err
		}
	}
	if _, err := officer.Local(staged, nil); err != nil {
		return err
	}
	_ = os.Remove(home) // an empty directory; with any other, Rename fails
	return errors.Join(keys.SyncDir(staged), keys.Rename(staged, home), keys.SyncDir(parent))
}
