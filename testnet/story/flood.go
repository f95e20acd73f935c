package story

import (
	"context"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// The flood that a newcomer can report. Each network has more bots than one request can name, and
// some visitors, whom a least count above 1 keeps out.
const (
	floodFile     = "flood.log"
	floodTarget   = "203.0.113.80"
	floodBots     = 150
	floodVisitors = 30
	floodRounds   = 20 // the lines of each bot
	floodLength   = 10 * time.Minute
)

// writeFloodLog writes the access log of a web server of XB, as nginx does. The flood comes from
// the first network of each other party, and from one that nobody lists.
func (s *scenario) writeFloodLog(context.Context) error {
	networks := []netip.Prefix{netip.MustParsePrefix("2001:db8:ffff::/48")}
	for n, p := range s.w.Parties {
		if listed := s.listedBy(n); p != s.xb && len(listed) > 0 {
			first, err := netip.ParsePrefix(listed[0])
			if err != nil {
				return err
			}
			networks = append(networks, first.Masked())
		}
	}
	var log strings.Builder
	began := time.Now().UTC().Add(-floodLength)
	for round := range floodRounds {
		at := began.Add(floodLength * time.Duration(round) / floodRounds).Format("02/Jan/2006:15:04:05 -0700")
		for _, network := range networks {
			source := network.Addr().Next()
			for host := 0; host < floodBots+floodVisitors && network.Contains(source); host++ {
				if host < floodBots || host%floodRounds == round {
					fmt.Fprintf(&log, "%s - - [%s] \"GET /search?q=%d HTTP/1.1\" 503 190 \"-\" \"Mozilla/5.0\"\n", source, at, host*round)
				}
				source = source.Next()
			}
		}
	}
	path := filepath.Join(s.w.Dir, floodFile)
	s.addStep(s.xb, fmt.Sprintf("has the log of a flood on its web server %s in %s", floodTarget, path),
		fmt.Sprintf("each bot has %d lines, and each visitor one", floodRounds),
		"nothing yet: an officer chooses what is sent, and to whom")
	return os.WriteFile(path, []byte(log.String()), 0o600)
}
