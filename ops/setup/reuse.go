package setup

import (
	"errors"
	"fmt"
	"io/fs"
	"os"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/chain"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/ops/party/ceremony"
)

// servesFile names the convention of the group's keys. It lies beside them, to be copied with them.
const servesFile = "serves.toml"

// markKeysUsed writes servesFile, unless the group's keys have left this machine.
func (f *folder) markKeysUsed() error {
	err := writeTOML(f.pathInFolder(ceremony.GroupDir, servesFile), "# These keys serve only this convention.\n",
		table{"convention": f.docs.Convention().ID.String()}, createIfMissing)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

// refuseUsedKeys refuses keys of the group, a node or an officer that have served another
// convention. A checkpoint names no convention, so a peer could replay one and stop the node.
func (f *folder) refuseUsedKeys() error {
	for _, pattern := range []string{"*/" + servesFile, "*/" + ConfigFile, "*/" + home.SettingsFile,
		kitDir + "/*/" + ConfigFile} {
		files, _ := fs.Glob(os.DirFS(f.Dir), pattern) // the pattern is valid
		for _, file := range files {
			path, settings := f.pathInFolder(file), table{}
			text, err := chain.ReadFile(path, maxCopied)
			if err == nil {
				_, err = strict.Read(text, maxCopied, &settings)
			}
			if err != nil {
				return fmt.Errorf("%s: %w", path, err)
			}
			id, err := ceremony.ParseID(fmt.Sprint(settings["convention"])) // settings need not name one
			if held := f.docs.Convention(); err == nil && (held == nil || held.ID != id) {
				return hotline.Refuse(hotline.CodeConvention, "%s: these keys have served the convention %s: "+
					"put its documents back into %s, or set up another convention in a new, empty folder",
					path, id.Short(), f.pathInFolder(PublicDir))
			}
		}
	}
	return nil
}
