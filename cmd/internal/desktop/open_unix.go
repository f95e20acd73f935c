//go:build !windows

package desktop

import (
	"os"
	"os/exec"
	"runtime"
)

// OpenBrowser asks the desktop to show a file or an address. Without a desktop nothing happens: the
// officer opens it by hand.
func OpenBrowser(place string) {
	var cmd *exec.Cmd
	switch {
	case runtime.GOOS == "darwin":
		cmd = exec.Command("open", place)
	case os.Getenv("DISPLAY")+os.Getenv("WAYLAND_DISPLAY") != "":
		cmd = exec.Command("xdg-open", place)
	default:
		return
	}
	if cmd.Start() == nil {
		go cmd.Wait() // the browser may outlive this program
	}
}
