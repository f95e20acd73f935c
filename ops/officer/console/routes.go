package console

import (
	"maps"

	"example.org/hotline/ops/officer/console/internal/read"
	"example.org/hotline/ops/officer/console/internal/web"
)

// routes lists the function of each view by its pattern.
func (c *Console) routes() map[string]web.View {
	routes := map[string]web.View{
		"POST /language":            handleSetLanguage,
		"POST /lock":                handleLockNow,
		"POST /unlock/{instrument}": handleUnlock,
	}
	maps.Copy(routes, read.Routes())
	maps.Copy(routes, c.signing.Routes())
	return routes
}
