package setup

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/token"
	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/party/ceremony"
)

// signer holds the root key, and signs the party's directories.
type signer struct {
	*folder
	root         keys.Signer               // opened once per run
	newAddresses map[string]netip.AddrPort // of the nodes that this run moves
}

func (s *signer) rootKeyPath() string {
	return cmp.Or(s.Given.RootKey, s.pathInFolder(ceremony.RootKeyFile))
}

// checkRootKeyIsHere says how to bring a root key whose file is missing.
func (s *signer) checkRootKeyIsHere() error {
	path := s.rootKeyPath()
	if there, err := exists(path); s.root == nil && !token.IsAddress(path) && !there {
		return errors.Join(err, fmt.Errorf("%s is not here, and the next step needs a signature of the root key: "+
			"bring its medium, and name the file or token with --root-key", path))
	}
	return nil
}

// openRootKey returns the root key. It is opened once a run. People may mistype a passphrase twice,
// because failing would cost them another call. A token counts wrong PINs, so it gets one try.
func (s *signer) openRootKey() (keys.Signer, error) {
	if err := s.checkRootKeyIsHere(); err != nil || s.root != nil {
		return s.root, err
	}
	const tries = 3
	path := s.rootKeyPath()
	label := token.SecretName(path, "passphrase of the root key")
	for try := 1; ; try++ {
		pass, err := s.askSecret(label, false)
		if err != nil {
			return nil, err
		}
		s.root, err = ceremony.OpenKey(path, keys.PurposeRoot, pass)
		clear(pass)
		if !errors.Is(err, keys.ErrDecrypt) || token.IsAddress(path) || !s.asksBriefly() || try == tries {
			return s.root, err
		}
		s.forgetSecret(label)
		s.People.Tell("    That passphrase does not open %s.", path)
	}
}

// signDirectory signs the directory that party.toml describes, if its number is above the newest
// signed one.
func (s *signer) signDirectory() error {
	held := s.ourDirectory()
	if s.notes.SignedEarly {
		if err := s.catchUpWithEdits(held); err != nil {
			return err
		}
	}
	if held != nil && held.Number == s.directoryFile.Number {
		if err := s.rejectEditWithOldNumber(held); err != nil {
			return err
		}
	}
	if held == nil || held.Number < s.directoryFile.Number {
		signed, err := s.confirmAndSign()
		if err != nil {
			return err
		}
		if err := s.storeDocument(signed.Raw); err != nil {
			return err
		}
	}
	s.People.Tell("    directory %d of %s is signed", s.ourDirectory().Number, s.party)
	return s.markKeysUsed()
}

// catchUpWithEdits raises the number in party.toml if people have changed that file since they
// signed an early directory. No node has run yet, so the nodes will begin with that number.
func (s *signer) catchUpWithEdits(early *hotline.SignedDirectory) error {
	if early != nil && early.Number == s.directoryFile.Number {
		wanted, err := s.draftDirectory(early.Issued)
		if err != nil {
			return err
		}
		a, errA := hotline.Marshal(wanted)
		b, errB := hotline.Marshal(&early.Directory)
		if err := cmp.Or(errA, errB); err != nil {
			return err
		}
		if !bytes.Equal(a, b) {
			s.People.Tell("    %s has changed since directory %d was signed.", s.pathInFolder(PageFile), early.Number)
			s.directoryFile.Number++
			if err := s.backUpAndWritePartyFile(); err != nil {
				return err
			}
		}
	}
	s.notes.SignedEarly = false
	s.notes.FirstDirectory = s.directoryFile.Number
	return s.saveNotes()
}

// draftDirectory returns the directory that s.directoryFile describes at a time.
func (s *signer) draftDirectory(now hotline.Time) (*hotline.Directory, error) {
	d, err := ceremony.DraftNextDirectory(s.ourDirectory(), s.directoryFile, now)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", s.pathInFolder(PageFile), err)
	}
	s.applyNewAddresses(d)
	return d, nil
}

// applyNewAddresses gives the nodes of a draft their new addresses. The public files get them only
// after signing, so that a "no" leaves nothing that another job would sign.
func (s *signer) applyNewAddresses(d *hotline.Directory) {
	for i, n := range d.Nodes {
		if addr, moves := s.newAddresses[n.Name]; moves {
			d.Nodes[i].Addr = addr.String()
		}
	}
}

// confirmAndSign drafts the directory of s.directoryFile, shows what it changes, and signs it.
func (s *signer) confirmAndSign() (*hotline.SignedDirectory, error) {
	d, err := s.previewDirectory(s.docs)
	if err != nil {
		return nil, err
	}
	if err := s.requireConsent(fmt.Sprintf("These are the keys of directory %d. Does %s sign it?", d.Number,
		s.party)); err != nil {
		return nil, err
	}
	return s.sign(d, s.docs)
}

// previewDirectory drafts the next directory, and shows what it would change in docs.
func (s *signer) previewDirectory(docs *ceremony.Documents) (*hotline.Directory, error) {
	held := s.ourDirectory()
	d, err := s.draftDirectory(s.currentTime())
	if err != nil {
		return nil, err
	}
	preview := docs.Preview(d, s.currentTime())
	s.People.Tell("    Directory %d of %s. This machine's clock says %s.\n%s", d.Number, s.party,
		formatTime(s.currentTime()), preview)
	if err := preview.Err(); err != nil && !s.Given.LockOut {
		return nil, err
	}
	if held != nil && held.Issued > s.currentTime() {
		s.People.Tell("    WARNING: directory %d was issued later, on %s: check this clock.",
			held.Number, formatTime(held.Issued))
	}
	for _, k := range d.ListedKeys() {
		if held == nil || len(held.Uses()[k.Key.ID()]) == 0 {
			s.People.Tell("    %s\n        %s", k.Place, fingerprintOnOneLine(k.Key))
		}
	}
	for _, holder := range ceremony.ReturningKeys(docs.Of(s.party), d) {
		s.People.Tell("    WARNING: this brings back a key that was taken out of use: %s.", holder)
	}
	if held != nil {
		s.warnOfLostSeats(&held.Directory, d)
	}
	if fault := ceremony.Warning(d); fault != "" {
		s.People.Tell("    WARNING: %s.", fault)
	}
	return d, nil
}

// warnOfLostSeats warns of each officer who had a seat and would have none. People who add a role
// easily forget to repeat the seat.
func (s *signer) warnOfLostSeats(held, next *hotline.Directory) {
	for _, o := range next.Officers {
		was := held.OfficerByName(o.Name)
		if was == nil || was.Seat == 0 || o.Seat != 0 {
			continue
		}
		s.People.Tell("    WARNING: %[1]s no longer belongs to %[2]s alone, and will act for both seats. "+
			"To keep the seat, run: hotline officer add %[1]s=%[3]s@%[4]s --dir %[5]s",
			o.Name, was.Seat.InWords(), strings.Join(hotline.Strings(o.Roles), ","), was.Seat,
			strict.Shell(s.Dir))
	}
}

func (s *signer) sign(d *hotline.Directory, docs *ceremony.Documents) (*hotline.SignedDirectory, error) {
	root, err := s.openRootKey()
	if err != nil {
		return nil, err
	}
	signed, err := ceremony.SignDirectory(d, docs, root)
	if r, ok := errors.AsType[*hotline.Refusal](err); ok && r.Code == hotline.CodeExtraAuthor {
		return nil, fault.Refuse(r.Code, "name the right key with --root-key", "%s: %s", s.rootKeyPath(), r.Text)
	}
	return signed, err
}

// rejectEditWithOldNumber refuses a party.toml that was edited without raising its number, since
// the edit would never take effect.
func (s *signer) rejectEditWithOldNumber(held *hotline.SignedDirectory) error {
	page, err := s.draftDirectory(held.Issued)
	if err != nil {
		return err
	}
	if slices.Equal(describeNodesAndOfficers(page), describeNodesAndOfficers(&held.Directory)) {
		return nil
	}
	return fault.Refuse(hotline.CodeOldNumber,
		fmt.Sprintf("write number = %d in the file, and run the same command again", held.Number+1),
		"%s was changed, but directory %d is signed already", s.pathInFolder(PageFile), held.Number)
}

// describeNodesAndOfficers returns a line for each node and officer of a directory, with the fields
// that people edit in party.toml.
func describeNodesAndOfficers(d *hotline.Directory) (list []string) {
	for _, n := range d.Nodes {
		list = append(list, fmt.Sprint(n.Name, n.Addr, n.Key.ID()))
	}
	for _, o := range d.Officers {
		list = append(list, fmt.Sprint(o.Name, o.Key.ID(), o.Roles, o.Seat, o.From, o.Until, o.Revoked))
	}
	return append(list, d.Post)
}

func formatTime(t hotline.Time) string {
	return t.Std().Format("2006-01-02 15:04 UTC")
}
