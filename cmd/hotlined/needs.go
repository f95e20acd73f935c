package main

import (
	"net"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"example.org/hotline/ops/party/config"
	"example.org/hotline/ops/sensor"
)

// secretSetting is a setting that names the source of a secret.
type secretSetting struct {
	of     string
	source *string
}

// secretsOf returns the settings of a configuration that may name a secret.
func secretsOf(cfg *config.Config) []secretSetting {
	return slices.Concat([]secretSetting{{"keys", &cfg.Keys.Passphrase}}, otherSecrets(cfg), pageSecrets(cfg))
}

// otherSecrets returns the secrets that a node reads only at its start, and goes on using.
func otherSecrets(cfg *config.Config) []secretSetting {
	return []secretSetting{{"proxy", &cfg.Proxy.Password}, {"heartbeat", &cfg.Heartbeat.URL}}
}

func pageSecrets(cfg *config.Config) (list []secretSetting) {
	for i := range cfg.Pages {
		p := &cfg.Pages[i]
		list = append(list, secretSetting{"page channel " + p.Name, &p.Password}, secretSetting{"page channel " + p.Name, &p.Secret})
	}
	return list
}

func credentialNeeds(secrets []secretSetting, folder string) (list needList) {
	for _, s := range secrets {
		if name, ok := strings.CutPrefix(*s.source, "credential:"); ok {
			list.add(s.of, needsCredential, filepath.Join(folder, name))
		}
	}
	return list
}

type needList []serviceNeed

// add adds a need for each path that is absolute. An empty one is a setting that is off.
func (l *needList) add(of string, access probeAccess, paths ...string) {
	for _, path := range paths {
		if filepath.IsAbs(path) {
			*l = append(*l, serviceNeed{For: of, Access: access, Path: path})
		}
	}
}

// pagingNeeds returns the secrets, certificates and programs that pages and the heartbeat need.
func pagingNeeds(cfg *config.Config, folder string) []serviceNeed {
	secrets := secretsOf(cfg)
	list := credentialNeeds(secrets, folder)
	for _, s := range secrets {
		if file, ok := strings.CutPrefix(*s.source, "file:"); ok {
			list.add(s.of, needsRead, file)
		}
	}
	list.add("heartbeat", needsRead, cfg.Heartbeat.CA)
	for _, p := range cfg.Pages {
		list.add("page channel "+p.Name, needsRead, p.CA)
		if len(p.Argv) > 0 {
			list.add("page channel "+p.Name, needsExecute, p.Argv[0])
		}
	}
	return list
}

// nodeNeeds returns all that a running node needs from its machine.
func nodeNeeds(cfg *config.Config, folder string) []serviceNeed {
	list := needList(pagingNeeds(cfg, folder))
	list.add("keys", needsRead, cfg.Keys.Dir)
	list.add("documents", needsRead, cfg.Documents)
	list.add("data", needsWrite, nearestExisting(cfg.Data))
	if cfg.Envelopes.Dir != "" {
		list.add("envelopes", needsWrite, nearestExisting(cfg.Envelopes.Dir), cfg.Envelopes.Maildir)
	}
	list.add("territory", needsRead, cfg.Territory.Countries, cfg.Territory.Parties)
	for _, w := range cfg.Witnesses {
		list.add("witness", needsRead, w.CA)
	}
	for _, s := range cfg.Sensors {
		// The node lists the directory to find the next file.
		if file, _ := sensor.NewestFile(s.File); file != "" {
			list.add("sensor "+s.Name, needsRead, file, filepath.Dir(file))
		} else {
			list.add("sensor "+s.Name, needsRead, filepath.Dir(s.File))
		}
	}
	for _, x := range [][2]string{{"listen", cfg.Listen}, {"listen_tcp", cfg.ListenTCP}, {"metrics", cfg.Metrics.Listen},
		{"record", cfg.Record.Listen}} {
		_, text, _ := net.SplitHostPort(x[1]) // an empty address is off
		if port, _ := strconv.Atoi(text); port > 0 && port < firstUnprivilegedPort {
			list = append(list, serviceNeed{For: x[0], Access: needsListen, Port: port})
		}
	}
	return list
}

const firstUnprivilegedPort = 1024

// nearestExisting returns path if it exists, or else the directory in which it would be made.
func nearestExisting(path string) string {
	for isFileMissing(path) && path != filepath.Dir(path) {
		path = filepath.Dir(path)
	}
	return path
}

// refusedPath matches how shells, coreutils and Go report a path that they may not use, and then
// how Python does.
var refusedPath = regexp.MustCompile(`(?i)(/[^\s'":]+)['"]?: (?:read-only file system|permission denied)|` +
	`(?:read-only file system|permission denied): ['"]?(/[^\s'":]+)`)

// needsOfFailedCommands returns what, by the output of test-page, the program of a page channel
// could not use. The configuration does not name it.
func needsOfFailedCommands(output string) []serviceNeed {
	const of = "a page channel's command"
	var list needList
	for _, match := range refusedPath.FindAllStringSubmatch(output, -1) {
		switch path := match[1] + match[2]; {
		case isFileMissing(path):
			list.add(of, needsWrite, nearestExisting(path))
		case strings.Contains(strings.ToLower(match[0]), "read-only file system"):
			list.add(of, needsWrite, path)
		default: // the words do not say whether it was a read or a write: ask for the lesser right
			list.add(of, needsRead, path)
		}
	}
	return list
}
