package firstday

import (
	"fmt"

	"golang.org/x/sys/windows"
)

// loginDir returns the folder for LoginFiles. In a domain, a policy may have moved it anywhere.
func loginDir() (string, error) {
	dir, err := windows.KnownFolderPath(windows.FOLDERID_Startup, windows.KF_FLAG_DONT_VERIFY)
	if err != nil {
		return "", fmt.Errorf("the folder Startup cannot be found: %w", err)
	}
	return dir, nil
}
