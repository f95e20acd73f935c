package node

import (
	"context"
	"sync"
	"time"

	"github.com/quic-go/quic-go"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
)

// serveDesk answers an officer until the key expires. A directory that revokes the key ends the
// connection at once (endpoint.follow).
func (n *Node) serveDesk(conn *quic.Conn, of *hotline.Officer) {
	o, until := n.officer(of)
	if o == nil {
		_ = conn.CloseWithError(desk.CloseDenied, "no officer in force")
		return
	}
	if !n.desks.enter(o.Key) {
		_ = conn.CloseWithError(desk.CloseBusy, "too many desks")
		return
	}
	defer n.desks.leave(o.Key)
	ctx, cancel := context.WithTimeout(n.ctx, time.Duration(min(until-n.now(), maxDeskTime))*time.Millisecond)
	defer cancel()
	desk.Serve(ctx, conn, *o, n)
}

// maxDeskTime bounds a connection, in milliseconds: a key that is valid for centuries would
// overflow time.Duration.
const maxDeskTime hotline.Time = 365 * 24 * 3600 * 1000

// maxDesksOfOne bounds the connections of one officer's key, so that one key cannot take the places
// of the others.
const maxDesksOfOne = 16

// desks counts the open connections of officers.
type desks struct {
	mu   sync.Mutex
	all  int
	byID map[keys.ID]int
}

// enter takes a place, and returns false if none is free.
func (d *desks) enter(key keys.ID) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.all >= hotline.MaxDeskConnections || d.byID[key] >= maxDesksOfOne {
		return false
	}
	if d.byID == nil {
		d.byID = map[keys.ID]int{}
	}
	d.all++
	d.byID[key]++
	return true
}

func (d *desks) leave(key keys.ID) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.all--
	if d.byID[key]--; d.byID[key] == 0 {
		delete(d.byID, key)
	}
}
