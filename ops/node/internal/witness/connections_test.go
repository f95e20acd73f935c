package witness

import (
	"net"
	"net/http"
	"testing"
	"time"

	"example.org/hotline/hotline"
)

// Promise: the service keeps as many connections as its limit names, and closes the next.
func TestConnectionsEndAtTheirLimit(t *testing.T) {
	var s PublicRecord
	for open := range hotline.MaxRecordConnections + 1 {
		c, _ := net.Pipe()
		s.limitConnections(c, http.StateNew)
		if closed := c.SetDeadline(time.Time{}) != nil; closed != (open == hotline.MaxRecordConnections) {
			t.Fatalf("beside %d others, closed is %v", open, closed)
		}
	}
}
