package node

import (
	"cmp"
	"context"
	"time"

	"example.org/hotline/ops/node/internal/confine"
	"example.org/hotline/ops/node/internal/gateway"
	"example.org/hotline/ops/node/internal/sensors"
	"example.org/hotline/ops/sensor"
)

// parseLimit is how long a confined parser may take for one mail, or for 8 MiB of a feed.
const parseLimit = 20 * time.Second

func parsers() map[string]confine.Parser {
	return map[string]confine.Parser{sensors.Parser: sensor.NewParser(), gateway.Parser: gateway.Parse}
}

// ServeParser returns at once, unless a node has started this process for
// [Options.ConfineParsers]. Then it parses for that node, and never returns.
func ServeParser() { confine.Serve(parsers()) }

// CheckParsers returns an error if this machine cannot confine a parser. A node runs all the same.
// The program must call ServeParser.
func CheckParsers(ctx context.Context) error { return confine.Check(ctx, sensors.Parser) }

// confinement returns the maker of confined parsers, or nil.
func (n *Node) confinement() func(parser string) *confine.Child {
	if !n.opt.ConfineParsers {
		return nil
	}
	return func(parser string) *confine.Child {
		return &confine.Child{Parser: parser, Limit: cmp.Or(n.opt.parseLimit, parseLimit), Log: n.log}
	}
}
