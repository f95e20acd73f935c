package main

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"example.org/hotline/ops/party/config"
)

// enabledUnits is where systemctl enable makes its links.
const enabledUnits = "/etc/systemd/system"

// watchRestart returns a function that says what would keep the node from starting after a reboot.
// It only looks at files, since it runs for each report and within the service's limits.
func watchRestart(cfg *config.Config, path, units string) (faults func() []string) {
	folder, _ := filepath.Abs(filepath.Dir(path)) // the configuration was read from there
	var files []string
	if file, ok := strings.CutPrefix(cfg.Keys.Passphrase, "file:"); ok {
		files = append(files, file)
	}
	for _, need := range credentialNeeds(secretsOf(cfg), folder) {
		files = append(files, need.Path)
	}
	for _, f := range watchCredentials(folder) { // the unit loads these, even if no setting names them yet
		files = append(files, f.path)
	}
	files = slices.Compact(slices.Sorted(slices.Values(files)))
	// A secret that is not in its file now has come in another way, such as a pipe or a TPM.
	files = slices.DeleteFunc(files, func(file string) bool { return !isRegularFile(file) })
	// systemd names this directory after the unit, and the packaged unit always has one.
	unit := filepath.Base(os.Getenv("CREDENTIALS_DIRECTORY"))
	return func() (list []string) {
		for _, file := range files {
			if isFileMissing(file) {
				list = append(list, file+" is gone, and the next start needs it: copy it from the recovery kit")
			}
		}
		if strings.HasPrefix(unit, "hotlined@") {
			if links, _ := filepath.Glob(filepath.Join(units, "*", unit)); len(links) == 0 {
				list = append(list, fmt.Sprintf("%s does not start at boot: run systemctl enable %[1]s", unit))
			}
		}
		return list
	}
}
