package keys

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"unsafe"

	"golang.org/x/sys/windows"
)

// Windows ignores file modes and uses access control lists instead.

// currentUser returns the account that runs this process. That is not always the owner of its new
// files: those of an elevated process belong to the administrators.
func currentUser() (*windows.SID, error) {
	user, err := windows.GetCurrentProcessToken().GetTokenUser()
	if err != nil {
		return nil, err
	}
	return user.User.Sid, nil
}

// createWithPrivateACL calls create with an ACL for this user, the system, and the administrators,
// whom no ACL can keep out. Setting it afterwards would not take away a handle that another user
// has opened meanwhile. inherit holds the flags of the entries, in SDDL.
func createWithPrivateACL(path, inherit string, create func(*uint16, *windows.SecurityAttributes) error) error {
	user, err := currentUser()
	if err != nil {
		return err
	}
	sd, err := windows.SecurityDescriptorFromString(
		fmt.Sprintf("D:P(A;%[1]s;FA;;;%[2]s)(A;%[1]s;FA;;;SY)(A;%[1]s;FA;;;BA)", inherit, user))
	if err != nil {
		return err
	}
	name, err := extendedPath(path)
	if err == nil {
		err = create(name, &windows.SecurityAttributes{
			Length: uint32(unsafe.Sizeof(windows.SecurityAttributes{})), SecurityDescriptor: sd})
	}
	if err != nil {
		return &fs.PathError{Op: "create", Path: path, Err: err}
	}
	return nil
}

// extendedPath returns path in the form that may be longer than 260 characters.
func extendedPath(path string) (*uint16, error) {
	full, err := filepath.Abs(path)
	if err != nil {
		return nil, err
	}
	switch {
	case strings.HasPrefix(full, `\\?\`), strings.HasPrefix(full, `\\.\`):
	case strings.HasPrefix(full, `\\`):
		full = `\\?\UNC` + full[1:]
	default:
		full = `\\?\` + full
	}
	return windows.UTF16PtrFromString(full)
}

func createPrivate(path string) (f *os.File, err error) {
	err = createWithPrivateACL(path, "", func(name *uint16, acl *windows.SecurityAttributes) error {
		h, err := windows.CreateFile(name, windows.GENERIC_READ|windows.GENERIC_WRITE,
			windows.FILE_SHARE_READ|windows.FILE_SHARE_WRITE, acl, windows.CREATE_NEW,
			windows.FILE_ATTRIBUTE_NORMAL|windows.FILE_FLAG_OPEN_REPARSE_POINT, 0)
		if err == nil {
			f = os.NewFile(uintptr(h), path)
		}
		return err
	})
	return f, err
}

func mkdirPrivate(path string) error {
	const toFilesAndDirectories = "OICI"
	return createWithPrivateACL(path, toFilesAndDirectories, windows.CreateDirectory)
}

// isHeldOpen reports whether a rename may have failed because a program has a file open.
func isHeldOpen(err error) bool {
	return errors.Is(err, windows.ERROR_SHARING_VIOLATION) || errors.Is(err, windows.ERROR_ACCESS_DENIED)
}

// checkOwnerOnlyAccess returns an error if other users may read a file.
func checkOwnerOnlyAccess(path string, _ fs.FileInfo) error {
	sd, err := windows.GetNamedSecurityInfo(path, windows.SE_FILE_OBJECT,
		windows.DACL_SECURITY_INFORMATION)
	if err != nil {
		return fmt.Errorf("access list of %s: %w", path, err)
	}
	user, err := currentUser()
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
		if entry.Header.AceType == windows.ACCESS_ALLOWED_ACE_TYPE && !who.Equals(user) && !isTrustedSID(who) {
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
	return fmt.Errorf("%s is open to %s: under Properties, Security, leave access only to yourself", path, who)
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
