package desktop

import "golang.org/x/sys/windows"

// OpenBrowser asks the desktop to show a file or an address. If that fails, the officer opens it by
// hand.
func OpenBrowser(place string) {
	if name, err := windows.UTF16PtrFromString(place); err == nil {
		// The call may wait for the officer to choose a program, and can't be cancelled.
		go windows.ShellExecute(0, nil, name, nil, nil, windows.SW_SHOWNORMAL)
	}
}
