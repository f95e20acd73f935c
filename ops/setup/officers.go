package setup

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/ops/party/ceremony"
)

const (
	// pendingDir holds officers' new keys until a signed directory lists them. So a job that is
	// given up overwrites no key in use.
	pendingDir = "pending"
	// replacedDir holds superseded key files, by the number of the directory that replaced them.
	replacedDir = "replaced"
	// renewal is how long a renewed key is valid by default.
	renewal = 5 * 365 * 24 * time.Hour
)

// officerJobs add, remove and renew officers.
type officerJobs struct{ *editor }

// AddOfficer adds an officer, given as NAME=ROLE,ROLE[@SEAT], or sets the roles of one who is
// listed. publicKeyFile is the public file of a key that the officer has made; without it, one is
// made.
func (c *Ceremony) AddOfficer(nameAndRoles, publicKeyFile string) (*Changed, error) {
	j := &officerJobs{newEditor(c)}
	nameAndRoles = strings.Join(strings.Fields(nameAndRoles), "")
	name, duties, _ := strings.Cut(nameAndRoles, "=")
	name = strict.Party(name)
	edit := func() error {
		if err := j.maker.checkOfficers(nameAndRoles); err != nil {
			return fault.Wrong("", "%v", err)
		}
		roles, seat, err := ceremony.ParseDuties(duties)
		if err != nil {
			return err
		}
		o := j.findOfficer(name)
		if o == nil {
			if err := j.refuseKeyOverwrite(name, publicKeyFile); err != nil {
				return err
			}
			j.directoryFile.Officers = append(j.directoryFile.Officers, ceremony.PageOfficer{Roles: roles, Seat: seat})
			return j.assignNewKey(&j.directoryFile.Officers[len(j.directoryFile.Officers)-1], name, publicKeyFile)
		}
		if o.Roles, o.Seat = roles, seat; publicKeyFile != "" {
			k, err := ceremony.LoadPublicKey(publicKeyFile, keys.PurposeOfficer)
			if err != nil {
				return err
			}
			if j.ourDirectory().Officer(k.Signing.ID()) == nil {
				return fault.Refuse(hotline.CodeDuplicate, "run hotline officer renew "+name+" --public FILE",
					"%s is listed already, with another key", name)
			}
		}
		return j.rejectUnchangedDirectory()
	}
	r, err := j.runDirectoryChange(job{name: "hotline officer add " + name + "=" + duties, edit: edit,
		signed: j.installPendingOfficerKeys})
	if err != nil {
		return nil, err
	}
	if j.directoryFile.Post == "" && !j.cannotAnswerPages(name) {
		r.Next = append(r.Next, Step{Text: "On the same node, say how " + name + " is woken, unless that stays as it " +
			"is. Name a page channel, such as phone. Every node takes it over, without a restart:",
			Command: j.sudoHotlined("address " + name + " CHANNEL=ADDRESS --language en")})
	}
	r.Next = append(r.Next, j.officerFolderHandoverSteps(name)...)
	if j.directoryFile.Post == "" && !j.cannotAnswerPages(name) {
		r.Next = append(r.Next, Step{Text: "If the party has a ladder of its own, " + name +
			" is paged only once it names them. An authority puts them on the rota at the desk, or into the file, and runs:",
			Command: j.hotline("ladder submit FILE")})
	}
	return r, nil
}

// refuseKeyOverwrite refuses to generate a key in an officer's home that already has one: only a
// person knows whether the same officer is returning, or the name passes to someone else.
func (j *officerJobs) refuseKeyOverwrite(officerName, publicKeyPath string) error {
	file := j.pathInFolder(officerPublicKeyPath(officerName))
	if there, err := exists(file); err != nil || !there || publicKeyPath != "" {
		return err
	}
	return fault.Refuse(hotline.CodeDuplicate, "to list that key again, add --public "+strict.Shell(file)+
		"; for a new key, move the folder away first", "%s holds a key of %s already",
		j.pathInFolder(officerName), officerName)
}

// RemoveOfficers takes officers out of the directory.
func (c *Ceremony) RemoveOfficers(names []string) (*Changed, error) {
	j := &officerJobs{newEditor(c)}
	names = normalizeRoleNames(names)
	edit := func() error {
		for _, name := range names {
			listed := func(d *hotline.SignedDirectory) bool { return d.OfficerByName(name) != nil }
			if j.findOfficer(name) == nil && !slices.ContainsFunc(j.docs.Of(j.party), listed) {
				return j.unknownOfficerError(name)
			}
		}
		j.directoryFile.Officers = slices.DeleteFunc(j.directoryFile.Officers, func(o ceremony.PageOfficer) bool {
			return slices.Contains(names, roleNameFromPath(o.Key))
		})
		return j.rejectUnchangedDirectory()
	}
	r, err := j.runDirectoryChange(job{name: "hotline officer remove " + strings.Join(names, " "), edit: edit})
	if err != nil {
		return nil, err
	}
	if j.directoryFile.Post == "" {
		r.Next = append(r.Next, Step{Text: "The import says if the ladder still names " + strings.Join(names, ", ") +
			". Until it is corrected, a rung without anybody pages all who can act. " +
			"An authority changes the rota at the desk, or the ladder's file, and runs:", Command: j.hotline("ladder submit FILE")})
	}
	for _, name := range names {
		r.Next = append(r.Next, j.stepsInOtherConventions(name, "remove", "")...)
	}
	return r, nil
}

// Renewal says which officers' keys are renewed, and how.
type Renewal struct {
	Names  []string // officers to renew; empty means all whose keys are not revoked
	Until  string   // new expiry, as ceremony.ParseTime reads it; empty means in five years
	NewKey bool     // replace the keys instead of extending them
	Public string   // the public file of a new key that the one named officer has made
}

// RenewOfficers extends officers' keys, or replaces them.
func (c *Ceremony) RenewOfficers(given Renewal) (*Changed, error) {
	j := &officerJobs{newEditor(c)}
	given.Names = normalizeRoleNames(given.Names)
	given.NewKey = given.NewKey || given.Public != ""
	name := strings.Join(append([]string{"hotline officer renew"}, given.Names...), " ")
	if given.NewKey {
		name += " --new-key"
	}
	r, err := j.runDirectoryChange(job{name: name, edit: func() error { return j.renewOfficerKeys(given) },
		signed: j.installPendingOfficerKeys})
	if err != nil || !given.NewKey {
		return r, err
	}
	option := " --new-key"
	if given.Public != "" {
		option = " --public " + strict.Shell(given.Public)
	}
	var elsewhere []Step
	for _, o := range j.directoryFile.Officers {
		if name := roleNameFromPath(o.Key); given.includesOfficer(&o) {
			r.Next = append(r.Next, j.officerFolderHandoverSteps(name)...)
			elsewhere = append(elsewhere, j.stepsInOtherConventions(name, "renew", option)...)
		}
	}
	r.Next = append(r.Next, elsewhere...)
	return r, nil
}

func (r *Renewal) includesOfficer(o *ceremony.PageOfficer) bool {
	return slices.Contains(r.Names, roleNameFromPath(o.Key)) || len(r.Names) == 0 && o.Revoked.IsZero()
}

func (j *officerJobs) renewOfficerKeys(request Renewal) error {
	until := j.Now().Add(renewal).Truncate(time.Minute).UTC()
	if request.Until != "" {
		t, err := ceremony.ParseTime(request.Until)
		if err != nil {
			return fault.Wrong("until", "%v", err)
		}
		if until = t.Std(); !until.After(j.Now()) {
			return fault.Wrong("until", "%s is past by this machine's clock, which says %s", formatTime(t),
				formatTime(j.currentTime()))
		}
	}
	for _, name := range request.Names {
		if j.findOfficer(name) == nil {
			return j.unknownOfficerError(name)
		}
	}
	for i := range j.directoryFile.Officers {
		o := &j.directoryFile.Officers[i]
		name := roleNameFromPath(o.Key)
		switch was := j.ourDirectory().OfficerByName(name); {
		case !request.includesOfficer(o):
		case request.NewKey:
			o.From, o.Until, o.Revoked = time.Time{}, until, time.Time{}
			if request.Public == "" {
				j.tellThatKeyIsAFile(name)
			}
			if err := j.assignNewKey(o, name, request.Public); err != nil {
				return err
			}
		case !o.Revoked.IsZero():
			return fault.Refuse(hotline.CodeRevoked, "add --new-key", "the key of %s is revoked", name)
		case was != nil:
			// The default never shortens a key, and a second run on the same day changes nothing.
			if request.Until != "" || until.Sub(was.Until.Std()) > 24*time.Hour {
				o.Until = until
			}
			// An earlier release took the start date from this machine's clock, even if it was
			// ahead.
			if early := j.Now().AddDate(0, 0, -2); o.From.IsZero() && int64(was.From) > early.UnixMilli() {
				o.From = j.Now().AddDate(0, 0, -7).Truncate(time.Minute).UTC()
			}
		}
	}
	return j.rejectUnchangedDirectory()
}

// normalizeRoleNames returns names as a directory writes them, sorted and without doubles.
func normalizeRoleNames(given []string) (names []string) {
	for _, name := range splitList(strings.Join(given, " ")) {
		names = append(names, strict.Party(name))
	}
	slices.Sort(names)
	return slices.Compact(names)
}

func (j *officerJobs) findOfficer(name string) *ceremony.PageOfficer {
	i := slices.IndexFunc(j.directoryFile.Officers,
		func(o ceremony.PageOfficer) bool { return roleNameFromPath(o.Key) == name })
	if i < 0 {
		return nil
	}
	return &j.directoryFile.Officers[i]
}

func (j *officerJobs) unknownOfficerError(name string) error {
	var names []string
	for _, o := range j.directoryFile.Officers {
		names = append(names, roleNameFromPath(o.Key))
	}
	return fault.Refuse(hotline.CodeNotFound, "name one of "+strings.Join(names, ", "),
		"%s has no officer %s", j.party, name)
}

// rejectUnchangedDirectory returns errNoChange if j.directoryFile lists the nodes and officers of
// the signed directory.
func (j *officerJobs) rejectUnchangedDirectory() error {
	held := j.ourDirectory()
	d, err := ceremony.DraftNextDirectory(held, j.directoryFile, j.currentTime())
	if err != nil || !slices.Equal(describeNodesAndOfficers(d), describeNodesAndOfficers(&held.Directory)) {
		return err
	}
	j.People.Tell("    Directory %d of %s says so already. This machine's clock says %s.", held.Number,
		j.party, formatTime(j.currentTime()))
	return errNoChange
}

// assignNewKey gives an officer in j.directoryFile a new key, from the given public file or freshly
// generated.
func (j *officerJobs) assignNewKey(o *ceremony.PageOfficer, name, publicKeyPath string) error {
	dir := j.pathInFolder(pendingDir, fmt.Sprint(j.directoryFile.Number))
	if publicKeyPath != "" {
		o.Key = filepath.Join(dir, "brought", name+ceremony.PublicExt)
		return j.importOfficerKey(publicKeyPath, name, o.Key)
	}
	o.Key = filepath.Join(dir, name+ceremony.PublicExt)
	return j.maker.makeOfficerKey(dir, name)
}

func (j *officerJobs) importOfficerKey(sourcePath, officerName, destPath string) error {
	k, err := ceremony.LoadPublicKey(sourcePath, keys.PurposeOfficer)
	if err != nil {
		return err
	}
	if k.Name != officerName {
		return hotline.Refuse(hotline.CodeDocument, "%s holds the key of %s, not of %s", sourcePath, k.Name, officerName)
	}
	if err := savePublicKey(k, destPath, 0o700, ceremony.ReplaceDraft); err != nil {
		return err
	}
	return j.importTokenAddress(sourcePath, officerName, filepath.Dir(destPath))
}

// installPendingOfficerKeys moves the new keys of the signed directory to their officers' homes.
func (j *officerJobs) installPendingOfficerKeys() error {
	moved := false
	for i := range j.directoryFile.Officers {
		o := &j.directoryFile.Officers[i]
		if !strings.HasPrefix(o.Key, j.pathInFolder(pendingDir)+string(filepath.Separator)) {
			continue
		}
		name := roleNameFromPath(o.Key)
		if err := j.copyKeyToHome(filepath.Dir(o.Key), name); err != nil {
			return err
		}
		o.Key, moved = j.pathInFolder(officerPublicKeyPath(name)), true
		delete(j.away, name)
	}
	if moved {
		if err := j.writePartyFile(); err != nil {
			return err
		}
	}
	return os.RemoveAll(j.pathInFolder(pendingDir))
}

// copyKeyToHome copies an officer's key files to their home. A key that the officer has made has
// only its public file here, and perhaps the address of its token.
func (j *officerJobs) copyKeyToHome(sourceDir, name string) error {
	home := j.pathInFolder(name)
	if err := keys.MkdirAll(home, 0o700); err != nil {
		return err
	}
	public, err := os.ReadFile(filepath.Join(sourceDir, name+ceremony.PublicExt))
	if err != nil {
		return err
	}
	keyFile, publicFile := filepath.Join(home, name+ceremony.KeyExt), filepath.Join(home, name+ceremony.PublicExt)
	old, err := os.ReadFile(publicFile)
	isSameKey := err == nil && string(old) == string(public)
	if err := j.updateKeyLocation(sourceDir, name, isSameKey); err != nil || isSameKey {
		return err
	}
	private, err := os.ReadFile(filepath.Join(sourceDir, name+ceremony.KeyExt))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if err := errors.Join(j.archiveKeyIfDifferent(keyFile, private),
		j.archiveKeyIfDifferent(publicFile, public)); err != nil {
		return err
	}
	if private != nil {
		if err := keys.Replace(keyFile, private, 0o600); err != nil {
			return err
		}
	}
	return ceremony.ReplaceDraft(publicFile, public)
}

// archiveKeyIfDifferent moves a key file to replacedDir, unless its content already equals
// newContent. The old key is kept because it is in force until the new directory is imported, which
// may never happen.
func (j *officerJobs) archiveKeyIfDifferent(keyPath string, newContent []byte) error {
	old, err := os.ReadFile(keyPath)
	if errors.Is(err, fs.ErrNotExist) || err == nil && string(old) == string(newContent) {
		return nil
	}
	dir := j.pathInFolder(replacedDir, fmt.Sprint(j.directoryFile.Number))
	if err := errors.Join(err, keys.MkdirAll(dir, 0o700)); err != nil {
		return err
	}
	j.People.Tell("    The earlier %s is kept in %s. Delete it after the import.", filepath.Base(keyPath), dir)
	return os.Rename(keyPath, filepath.Join(dir, filepath.Base(keyPath)))
}

// officerFolderHandoverSteps returns the instruction to hand an officer their home folder, if it is
// on this machine.
func (j *officerJobs) officerFolderHandoverSteps(officerName string) []Step {
	if j.away[officerName] {
		return nil
	}
	text := "After the import, give the folder " + j.pathInFolder(officerName) + " to that officer, and keep no copy."
	if held, err := homeHasKey(j.pathInFolder(officerName)); err != nil || !held {
		text += " The officer puts their own key into it as " + officerName + ceremony.KeyExt +
			", or names its location in " + home.SettingsFile + "."
	}
	if !j.cannotAnswerPages(officerName) {
		text += " The officer installs it with hotline console " + officerName + "."
	}
	verb := "status"
	if j.hasOnlyReaderRole(officerName) {
		verb = "events"
	}
	return []Step{{Text: text + " This tries it where it lies:", Command: "hotline --home " + officerName + " " + verb}}
}

// cannotAnswerPages reports whether an officer in j.directoryFile has only the roles of a
// reader or a reporter, and so cannot answer a page.
func (j *officerJobs) cannotAnswerPages(officerName string) bool {
	o := j.findOfficer(officerName)
	return o != nil && !slices.ContainsFunc(o.Roles, func(role string) bool {
		return hotline.Role(role) != hotline.Reporter && hotline.Role(role).Ceiling() == 0
	})
}

// hasOnlyReaderRole reports whether an officer in j.directoryFile is a program that only reads.
func (j *officerJobs) hasOnlyReaderRole(name string) bool {
	o := j.findOfficer(name)
	return o != nil && len(o.Roles) == 1 && hotline.Role(o.Roles[0]).Ceiling() != 0
}
