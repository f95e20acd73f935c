package page

import (
	"context"
	"net"
)

type dialFunc = func(ctx context.Context, network, server string) (net.Conn, error)

// dialKey is the context key under which an attempt carries its pager's dialFunc.
type dialKey struct{}

// DialWith makes the channels open their direct TCP connections with dial, as on a simulated
// network; nil means real ones. A connection to a syslog receiver must have the method CloseWrite.
// Call DialWith before the first attempt.
func (p *Pager) DialWith(dial func(ctx context.Context, network, server string) (net.Conn, error)) {
	p.dial = dial
}

func dialerOf(ctx context.Context) dialFunc {
	if dial, _ := ctx.Value(dialKey{}).(dialFunc); dial != nil {
		return dial
	}
	return new(net.Dialer).DialContext
}
