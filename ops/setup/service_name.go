package setup

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/party/ceremony"
	"example.org/hotline/ops/party/config"
	"example.org/hotline/ops/party/instrument"
)

// installedService is a node that is installed on this machine.
type installedService struct {
	name string
	cfg  *config.Config
}

// installed returns the services whose settings this user can read.
func (p servicePaths) installed() (list []installedService) {
	entries, _ := os.ReadDir(p.folders) // it is missing before the first installation
	for _, e := range entries {
		if cfg, err := config.Load(filepath.Join(p.folders, e.Name(), ConfigFile)); err == nil {
			list = append(list, installedService{e.Name(), cfg})
		}
	}
	return list
}

// conventionOf returns the id of a node's convention, or zero if that cannot be read.
func conventionOf(cfg *config.Config) hotline.ID {
	if pin := cfg.Pin(); !pin.IsZero() {
		return pin
	}
	docs, err := ceremony.OpenDocuments(cfg.Documents, hotline.ID{})
	if err != nil || docs.Convention() == nil {
		return hotline.ID{}
	}
	return docs.Convention().ID
}

// servesAnother reports whether the service is known to belong to another convention than cfg.
func (s installedService) servesAnother(cfg *config.Config) bool {
	theirs, ours := conventionOf(s.cfg), conventionOf(cfg)
	return theirs != ours && !theirs.IsZero() && !ours.IsZero()
}

// chooseService returns the name of the node's service: the one that it has, or else a new one.
// Setup names the nodes of each convention alike, so the node's name alone proves nothing.
func (n *Node) chooseService(cfg *config.Config, places servicePaths) (string, error) {
	name, taken := instrument.Service(cfg.Node, cfg.Instrument), false
	for _, s := range places.installed() {
		if instrument.IsServiceOf(s.name, cfg.Node) && !s.servesAnother(cfg) {
			return s.name, nil
		}
		taken = taken || s.name == name
	}
	dir := filepath.Join(places.folders, name)
	if taken {
		return "", hotline.Refuse(hotline.CodeDuplicate, "the service hotlined@%[1]s belongs to another convention, so "+
			"nothing was installed: to run both, give this one a short name of its own, with a first line such as "+
			`instrument = "second" in %[2]s; if the other was only a practice run, run systemctl disable --now `+
			"hotlined@%[1]s, and move %[3]s, %[4]s and its backups to another folder; then run this command again",
			name, filepath.Join(n.Dir, ConfigFile), dir, filepath.Join(places.data, name))
	}
	if _, err := os.Stat(filepath.Join(dir, ConfigFile)); errors.Is(err, fs.ErrPermission) {
		n.warnOf(fmt.Errorf("only root can see whether hotlined@%s belongs to this convention: run this command with sudo",
			name))
	}
	return name, nil
}

// refuseSharedPort refuses to take the answer at a node's address for health as its own, if the
// service of another convention has the same address, and the node's own is stopped.
func refuseSharedPort(ctx context.Context, cfg *config.Config, service string) error {
	for _, s := range packaged.installed() {
		if s.cfg.Metrics.Listen != cfg.Metrics.Listen || !s.servesAnother(cfg) {
			continue
		}
		if exec.CommandContext(ctx, "systemctl", "is-active", "--quiet", "hotlined@"+service).Run() == nil {
			return nil
		}
		return fmt.Errorf("hotlined@%s of another convention answers on %s, and each convention needs its own ports: "+
			"change [metrics] listen; if the two also share the port in listen, give this node another with "+
			"hotline node replace --move %s=IP:PORT where the root key is", s.name, cfg.Metrics.Listen, cfg.Node)
	}
	return nil
}
