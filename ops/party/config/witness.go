package config

import (
	"cmp"
	"fmt"
	"strings"

	"example.org/hotline/crypto/tlog"
)

// maxWitnesses limits the outside witnesses of a node.
const maxWitnesses = 8

// Witness is a server outside the convention that cosigns our checkpoints (C2SP tlog-witness).
type Witness struct {
	URL   string `toml:"url"` // the address, without /add-checkpoint
	Key   string `toml:"key"` // its verifier key, NAME+HASH+KEY
	CA    string `toml:"ca,omitempty"`
	Proxy bool   `toml:"proxy,omitempty"`
}

func checkWitnesses(c *Config) (errText string) {
	if len(c.Witnesses) > maxWitnesses {
		return fmt.Sprintf("%d tables: write at most %d", len(c.Witnesses), maxWitnesses)
	}
	seen := map[string]bool{}
	for i, w := range c.Witnesses {
		server := Page{URL: w.URL, Proxy: w.Proxy}
		errText = cmp.Or(server.checkURL(), server.checkProxy(c.Proxy))
		switch key, err := tlog.ParseCosigner(w.Key); {
		case err != nil:
			errText = "key: " + err.Error()
		case seen[key.Name]:
			errText = fmt.Sprintf("key: %s has a table already: remove one", key.Name)
		case strings.Contains(w.URL, "?") || strings.HasSuffix(strings.TrimRight(w.URL, "/"), "/add-checkpoint"):
			errText = "url: write the witness's address without /add-checkpoint and without a query"
		default:
			seen[key.Name] = true
		}
		if errText != "" {
			return fmt.Sprintf("table %d: %s", i+1, errText)
		}
	}
	return ""
}
