// Package firstday installs an officer's folder on their machine, and asks the questions of their
// first day. Only hotline console FOLDER uses it: a desk that waits for an answer does not ring, so
// the daily command must ask none of them. Start at [Install] and [Day.Finish].
package firstday

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/home"
)

// unfinishedFile is in an installed home until every offer has been answered, so that a run after
// an interrupt or a failure makes the offers again.
const unfinishedFile = "first-day"

// attempts is how often an officer may mistype a passphrase.
const attempts = 3

var errSamePassphrase = errors.New("others know the passphrase that you were given: choose a different one")

// Day is an officer's first day, after the folder has been installed.
type Day struct {
	app    *cli.App
	source *folder
	home   string // absolute
	// installed holds the officer's settings that were in home before, or nil.
	installed *home.Settings
}

// Install copies the officer's folder at path to o.Home, unless it is there already. Of a folder
// with a new key for the officer in o.Home, it takes only the key and its documents. If the officer
// chooses a passphrase, it changes o so that opening the key does not ask for it again.
func Install(a *cli.App, path string, o *officer.Options) (*Day, error) {
	path, pathErr := filepath.Abs(path)
	home, homeErr := filepath.Abs(o.Home)
	if err := errors.Join(pathErr, homeErr); err != nil {
		return nil, err
	}
	d := &Day{app: a, home: home}
	files, err := d.readSource(path)
	switch {
	case err != nil || files == nil:
		return d, err
	case !a.IsInteractive():
		return d, fault.Refuse(fault.CodeStopped, "run it at a terminal, or "+d.source.openInPlace(),
			"installing a folder asks questions")
	case d.installed != nil:
		return d, d.replaceKey(files, o)
	}
	return d, d.install(files, o)
}

// readSource finds the officer's folder, and returns its files unless it is installed already. An
// unpacked copy of the key is gone before the first question, at which the program may be ended.
func (d *Day) readSource(path string) (files map[string][]byte, err error) {
	if info, statErr := os.Stat(path); statErr == nil && info.Mode().IsRegular() {
		temp, tempErr := keys.MkdirPrivateTemp(os.TempDir(), "hotline-")
		if tempErr != nil {
			return nil, tempErr
		}
		defer os.RemoveAll(temp)
		d.source, err = findInZIP(path, info.Size(), temp)
	} else {
		d.source, err = findFolder(path)
	}
	if err != nil {
		return nil, err
	}
	f := d.source
	if d.installed, err = f.findInstalled(d.home); err != nil {
		return nil, err
	}
	if d.installed != nil {
		d.home = d.installed.Home
		if isNew, err := d.bringsNewKey(); err != nil || !isNew {
			return nil, err
		}
	}
	if !f.isKeyAt(f.Key) {
		return nil, fault.Refuse(fault.CodeKey, "put your key there, or ask your technician",
			"the key of %s is not in %s", f.Officer, cmp.Or(f.zip, f.Key))
	}
	return f.read()
}

// install writes only after the last question, because an interrupt there ends the program at once.
func (d *Day) install(files map[string][]byte, o *officer.Options) (err error) {
	f := d.source
	files[unfinishedFile] = nil
	if files[home.SettingsFile], err = f.movedSettings(files[home.SettingsFile]); err != nil {
		return err
	}
	if name, inside := f.nameOf(f.Key); inside { // a token keeps its PIN
		if files[name], err = d.relock(files[name], o); err != nil {
			return err
		}
	}
	if err := writeHome(d.home, files); err != nil {
		return err
	}
	d.say("terminal.first-installed", "folder", d.home)
	if _, inside := f.nameOf(f.Archive); !inside {
		d.say("terminal.first-archive", "folder", f.Archive)
	}
	return nil
}

// relock returns the key file under a passphrase that the officer chooses, and hands that to o.
func (d *Day) relock(file []byte, o *officer.Options) ([]byte, error) {
	d.say("terminal.first-passphrase", "officer", d.source.Officer)
	key, given, err := d.openKey(file)
	defer clear(given)
	if err != nil {
		return nil, err
	}
	if d.installed != nil {
		if err := d.checkGroupAccepts(key); err != nil {
			return nil, err
		}
	}
	var chosen []byte
	err = d.retryTypos(func() (err error) {
		chosen, err = d.app.ReadNewPassphrase("prompt", "passphrase")
		if err == nil && bytes.Equal(chosen, given) {
			return errSamePassphrase
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	o.Passphrase = ""
	o.Ask = func(label string) ([]byte, error) {
		if chosen == nil || label != "passphrase" { // a token must not get it as a PIN
			return d.app.AskSecret(label)
		}
		once := chosen
		chosen = nil
		return once, nil
	}
	return key.Encrypt(keys.PurposeOfficer, chosen, keys.DefaultCost())
}

// openKey opens the delivered key. It asks even if the settings name a passphrase file, since that
// file usually stayed on the machine that made the folder.
func (d *Day) openKey(file []byte) (key *keys.Private, pass []byte, err error) {
	err = d.retryTypos(func() (err error) {
		clear(pass)
		pass, err = d.app.ReadExistingPassphrase()
		if err != nil {
			return err
		}
		opened, err := keys.Decrypt(file, pass)
		key = opened.Signing // readSource has checked whose key it is
		return err
	})
	return key, pass, err
}

func (d *Day) retryTypos(ask func() error) error {
	for try := 1; ; try++ {
		err := ask()
		typo := errors.Is(err, cli.ErrDiffer) || errors.Is(err, cli.ErrEmpty) || errors.Is(err, errSamePassphrase) ||
			errors.Is(err, keys.ErrDecrypt) && d.app.Passphrase == "prompt"
		if !typo || try == attempts {
			return err
		}
		d.app.PrintWarning(err)
	}
}

// Finish makes the first day's offers, if the installed key is among those that have opened. flags
// are for the desk at each login. A failure only warns, because the desk must open all the same.
func (d *Day) Finish(ctx context.Context, open []*officer.Session, flags []string) {
	unfinished := filepath.Join(d.home, unfinishedFile)
	i := slices.IndexFunc(open, func(s *officer.Session) bool { return s.Key.Public() == d.source.public })
	if i < 0 || ctx.Err() != nil || !d.app.IsInteractive() {
		return
	}
	finished := true
	check := func(err error) {
		if err != nil {
			d.app.PrintWarning(fault.Explain(err))
			finished = false
		}
	}
	if _, err := os.Stat(unfinished); err != nil {
		check(d.offerLogin(flags, false))
		return
	}
	check(d.offerToDeleteKey(open[i].Settings.Key))
	check(d.offerToDeleteSealingKeys(open[i].Settings.Home))
	check(d.offerLogin(flags, true))
	check(d.offerToAnnounce(ctx, open[i]))
	if finished {
		check(os.Remove(unfinished))
	} else {
		d.say("terminal.first-unfinished")
	}
}

func (d *Day) offerToDeleteKey(installed string) error {
	path := d.source.Key
	holdsKey := d.source.isKeyAt(path)
	if _, inside := d.source.nameOf(path); inside && d.source.zip != "" {
		path = d.source.zip
		holdsKey = true
	}
	delivered, deliveredErr := os.Stat(path)
	kept, keptErr := os.Stat(installed)
	if deliveredErr != nil || keptErr != nil || os.SameFile(delivered, kept) || !holdsKey {
		return nil // there is no second copy
	}
	if yes, err := d.agree("terminal.first-delete", "file", path); !yes {
		return err
	}
	if err := os.Remove(path); err != nil {
		return err
	}
	return keys.SyncDir(filepath.Dir(path)) // the stick may be pulled out next
}

// offerToDeleteSealingKeys offers to delete the party's sealing keys from the folder that the
// officer was given. Only in a party without nodes does that folder hold them, together with their
// passphrase.
func (d *Day) offerToDeleteSealingKeys(home string) error {
	f := d.source
	if f.zip != "" { // offerToDeleteKey has offered the whole archive
		return nil
	}
	names := slices.DeleteFunc(f.sealingFiles(), func(name string) bool {
		return !isCopyOf(filepath.Join(f.Home, name), filepath.Join(home, name))
	})
	if len(names) == 0 {
		return nil
	}
	if yes, err := d.agree("terminal.first-delete-sealing", "folder", f.Home, "files", strings.Join(names, ", ")); !yes {
		return err
	}
	for _, name := range names {
		path := filepath.Join(f.Home, name)
		if err := errors.Join(os.Remove(path), keys.SyncDir(filepath.Dir(path))); err != nil {
			return err
		}
	}
	return nil
}

func (d *Day) say(text codebook.Key, args ...string) {
	p := d.app.NewPrinter(d.app.Err)
	cli.WriteWrappedText(p, p.Text(text, args...))
}

// agree asks until the answer is yes or no.
func (d *Day) agree(question codebook.Key, args ...string) (bool, error) {
	d.say(question, args...)
	defer fmt.Fprintln(d.app.Err)
	for {
		line, err := d.app.PromptLine(d.app.ReaderCodebook().Text("terminal.yes-no") + " ")
		if answer := cli.YesOrNo[strings.ToLower(line)]; err != nil || answer != "" {
			return answer == "yes", err
		}
	}
}
