package network

import (
	"errors"
	"os"
	"path/filepath"
	"strings"

	"example.org/hotline/ops/party/ceremony"
	"example.org/hotline/ops/setup"
)

// writeFilesForJobs adds to a party's folder what hotline setup would have left there, so that jobs
// such as hotline officer add can be practised in it.
func (w *Network) writeFilesForJobs(p *Party) error {
	type officerText struct {
		Key   string   `toml:"key"`
		Roles []string `toml:"roles"`
	}
	draft := DirectoryDraft(p, 1)
	text := struct {
		Party    string        `toml:"party"`
		Number   uint64        `toml:"number"`
		Group    string        `toml:"group"`
		Nodes    []string      `toml:"nodes,omitempty"`
		Post     string        `toml:"post,omitempty"`
		Officers []officerText `toml:"officers"`
	}{Party: draft.Party, Number: draft.Number, Group: draft.Group, Nodes: draft.Nodes, Post: draft.Post}
	for _, o := range draft.Officers {
		text.Officers = append(text.Officers, officerText{o.Key, o.Roles})
	}
	public := filepath.Join(p.dir, setup.PublicDir)
	return errors.Join(writeTOML(filepath.Join(p.dir, setup.PageFile), text), os.RemoveAll(public),
		w.Documents.Store(public),
		os.WriteFile(filepath.Join(p.dir, setup.NetworksFile), []byte(strings.Join(p.territory, "\n")+"\n"), 0o600),
		os.WriteFile(filepath.Join(p.dir, ceremony.GroupDir, "passphrase"), []byte(Passphrase+"\n"), 0o600))
}
