package config

import (
	"cmp"
	"errors"
	"time"
)

// defaultBeatInterval is the time between two heartbeats unless one is configured.
const defaultBeatInterval = time.Minute

// Heartbeat is the outside address that a working group calls regularly. An empty URL means none.
type Heartbeat struct {
	URL   string   `toml:"url"` // the address, or its source: file:PATH or credential:NAME
	Every Duration `toml:"every"`
	CA    string   `toml:"ca"`
	Proxy bool     `toml:"proxy"`
}

// Interval returns the time between two heartbeats.
func (h Heartbeat) Interval() time.Duration { return cmp.Or(h.Every.Duration, defaultBeatInterval) }

// IsSecret reports whether URL names the source of the address.
func (h Heartbeat) IsSecret() bool { return isFileOrCredentialRef(h.URL) }

// CheckHeartbeat is Validate for the heartbeat alone.
func (c *Config) CheckHeartbeat() error {
	if text := checkHeartbeat(c); text != "" {
		return errors.New("heartbeat: " + text)
	}
	return nil
}

// checkHeartbeat never quotes the address: whoever knows it can hide that the group is dead.
func checkHeartbeat(c *Config) (errText string) {
	h := c.Heartbeat
	if h.URL == "" && h != (Heartbeat{}) {
		return "url: missing: write the address, or file:PATH or credential:NAME"
	}
	if text := checkRange(h.Interval(), time.Second, time.Hour); text != "" {
		return "every: " + text
	}
	channel := Page{URL: h.URL, Proxy: h.Proxy}
	if h.URL != "" && !h.IsSecret() {
		errText = channel.checkURL()
	}
	return cmp.Or(errText, channel.checkProxy(c.Proxy))
}
