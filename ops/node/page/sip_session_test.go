package page

import (
	"net"
	"testing"
)

type panickingConn struct{ net.Conn }

func (panickingConn) Read([]byte) (int, error) { panic("unreadable") }

// Promise: a panic while reading the exchange's answer ends the call, and not the process.
func TestPanicWhileReadingEndsTheSession(t *testing.T) {
	s := &session{Conn: panickingConn{}, exchange: new(sipExchange), ended: make(chan struct{})}
	s.startReading()
	<-s.ended
	if s.err == nil {
		t.Error("the session has ended without an error")
	}
}
