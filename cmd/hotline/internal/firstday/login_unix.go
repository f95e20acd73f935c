//go:build !windows

package firstday

import "os"

// loginDir returns the folder for LoginFiles.
func loginDir() (string, error) { return os.UserConfigDir() }
