package page

import (
	"example.org/hotline/ops/party/config"
)

// Informs reports whether the named channel only informs, as syslog and chats do: a page that it
// has taken may have woken nobody. It is false for a channel that this node lacks.
func (p *Pager) Informs(channel string) bool {
	l := p.findChannel(channel)
	return l != nil && l.informs
}

func onlyInforms(c *config.Page) bool {
	return config.KindInforms(c.Kind) || config.IsChatPreset(c.Preset)
}
