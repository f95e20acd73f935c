package node

import (
	"example.org/hotline/ops/node/page"
	"example.org/hotline/ops/party/config"
)

// ReloadPages has the node page with the channels and officers of cfg, and reads their secrets and
// certificates. Open pages go on. It also takes the limit on the age of files. After an error
// nothing has changed.
func (n *Node) ReloadPages(cfg *config.Config) error {
	n.local.reloading.Lock()
	defer n.local.reloading.Unlock()
	channels, err := page.Open(cfg)
	if err != nil {
		return err
	}
	useMail, err := n.peers.gateway.OpenMail(cfg.Pages)
	if err != nil {
		return err
	}
	if err := n.local.addresses.Reload(cfg, channels); err != nil {
		return err
	}
	useMail()
	n.local.pager.Reloaded(cfg.Pages)
	n.peers.files.SetLimit(cfg.DeleteFilesAfter.Duration)
	return nil
}
