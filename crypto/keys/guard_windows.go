package keys

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"unsafe"

	"golang.org/x/sys/windows"
)

// Windows ignores file modes and uses access control lists instead.

// ownerOnly is the ACL of a private file: its owner, the system, and the administrators, whom no
// ACL can keep out.
const ownerOnly = "D:P(A;;FA;;;OW)(A;;FA;;;SY)(A;;FA;;;BA)"

// restrictToOwner restricts a file to its owner.
func restrictToOwner(path string) error {
	sd, err := windows.SecurityDescriptorFromString(ownerOnly)
	if err != nil {
		return err
	}
	list, _, err := sd.DACL()
	if err != nil {
		return err
	}
	return windows.SetNamedSecurityInfo(path, windows.SE_FILE_OBJECT,
		windows.DACL_SECURITY_INFORMATION|windows.PROTECTED_DACL_SECURITY_INFORMATION, nil, nil, list, nil)
}

// checkOwnerOnlyAccess returns an error if other users may read a file.
func checkOwnerOnlyAccess(path string, _ fs.FileInfo) error {
	sd, err := windows.GetNamedSecurityInfo(path, windows.SE_FILE_OBJECT,
		windows.OWNER_SECURITY_INFORMATION|windows.DACL_SECURITY_INFORMATION)
	if err != nil {
		return fmt.Errorf("access list of %s: %w", path, err)
	}
	owner, _, err := sd.Owner()
	if err != nil {
		return err
	}
	list, _, err := sd.DACL()
	if errors.Is(err, windows.ERROR_OBJECT_NOT_FOUND) || err == nil && list == nil {
		return openToOthersError(path, "everyone")
	}
	if err != nil {
		return err
	}
	for i := range uint32(list.AceCount) {
		var entry *windows.ACCESS_ALLOWED_ACE
		if err := windows.GetAce(list, i, &entry); err != nil {
			return err
		}
		who := (*windows.SID)(unsafe.Pointer(&entry.SidStart))
		if entry.Header.AceType == windows.ACCESS_ALLOWED_ACE_TYPE && !who.Equals(owner) && !isTrustedSID(who) {
			name := who.String()
			if account, _, _, err := who.LookupAccount(""); err == nil {
				name = account
			}
			return openToOthersError(path, name)
		}
	}
	return nil
}

// isTrustedSID reports whether an entry of an access list is for the owner, the system or the
// administrators.
func isTrustedSID(who *windows.SID) bool {
	return who.IsWellKnown(windows.WinCreatorOwnerRightsSid) || who.IsWellKnown(windows.WinLocalSystemSid) ||
		who.IsWellKnown(windows.WinBuiltinAdministratorsSid)
}

func openToOthersError(path, who string) error {
	return fmt.Errorf("%s is open to %s: run icacls %q /inheritance:r /grant:r \"%%USERNAME%%:F\"", path, who, path)
}

// SyncPath flushes a file to disk. A directory needs no sync, because the file system journals its
// entries.
func SyncPath(path string) error {
	info, err := os.Stat(path)
	if err != nil || info.IsDir() {
		return err
	}
	// Open the file for writing, because Windows cannot sync a read-only handle.
	f, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return err
	}
	return errors.Join(f.Sync(), f.Close())
}
