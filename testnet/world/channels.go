package world

import (
	"bufio"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/party/config"
)

// The nodes of the virtual network page over the real channels, whose servers are here.

const (
	PhoneChannel = "phone" // a webhook, which wakes people
	SpareChannel = "spare" // another
	LogChannel   = "log"   // syslog, which only informs
	// WorkshopChannel is a webhook that takes every page, and wakes only the technician. Beside it,
	// each officer has an address on PhoneChannel.
	WorkshopChannel = "workshop"
)

// ChannelServers holds each channel's address. Nothing can listen on port 0.
var ChannelServers = map[string]string{PhoneChannel: "127.0.0.1:0", SpareChannel: "127.0.0.2:0",
	LogChannel: "127.0.0.3:0", WorkshopChannel: "127.0.0.4:0"}

// Breakage is the way in which a channel fails.
type Breakage string

const (
	Works   Breakage = ""
	Refuses Breakage = "refuses connections"
	Errs    Breakage = "answers with errors"
	Hangs   Breakage = "hangs"
	Drops   Breakage = "accepts pages and drops them"
)

// SentPage is what a webhook was told.
type SentPage struct {
	At     hotline.Time `json:"-"`
	Server string       `json:"-"`
	Body   []byte       `json:"-"`

	Event, Key, Summary, Node string
	Status, Precedence, Duty  string
	Statement, Office         string
	Peer                      hotline.Party
	Targets                   []string
	Repeat                    uint64
	Waiting                   int
	Overdue                   bool
	Due                       time.Time
}

// Wire gives each node of a party the named channels, in this order. Call it before they start.
func (p *Party) Wire(channels ...string) {
	secret := filepath.Join(p.World.Dir, "webhook.secret")
	p.World.Must(os.WriteFile(secret, []byte("whsec_"+base64.StdEncoding.EncodeToString(Passphrase)), 0o600))
	for _, s := range p.Seats {
		s.broken = map[string]Breakage{}
		for _, name := range channels {
			c := config.Page{Name: name, Kind: "webhook", URL: "http://" + ChannelServers[name], Secret: "file:" + secret}
			if name == LogChannel {
				c = config.Page{Name: name, Kind: "syslog", Server: ChannelServers[name], TLS: "none"}
			}
			c.Timeout.Duration = time.Second
			s.Config.Pages = append(s.Config.Pages, c)
		}
		if slices.Contains(channels, WorkshopChannel) {
			for _, o := range p.Page(1).Officers {
				s.Config.Officers = append(s.Config.Officers,
					config.Officer{Name: o.Name, Addresses: map[string]string{PhoneChannel: o.Name}})
			}
		}
	}
}

// BreakChannel makes one channel of a node fail, or work again.
func (s *Seat) BreakChannel(channel string, how Breakage) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.broken[channel] = how
}

// RefuseOfficer makes PhoneChannel refuse this node's pages for one officer, or for none if the
// name is "".
func (s *Seat) RefuseOfficer(name string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.refused = name
}

func (s *Seat) refuses(page *SentPage) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return page.Server == ChannelServers[PhoneChannel] && slices.Contains(page.Targets, s.refused)
}

func (s *Seat) BreakageAt(server string) Breakage {
	s.mu.Lock()
	defer s.mu.Unlock()
	for channel, how := range s.broken {
		if ChannelServers[channel] == server {
			return how
		}
	}
	return Works
}

// dialPages implements DialPages of node.Options.
func (p *Party) dialPages(s *Seat) func(context.Context, string, string) (net.Conn, error) {
	return func(_ context.Context, _, server string) (net.Conn, error) {
		how := s.BreakageAt(server)
		if how != Works {
			p.holdForFollowers(s)
		}
		if how == Refuses {
			return nil, errors.New("connection refused")
		}
		near, far := net.Pipe()
		p.World.busy.Add(1) // a skip would stretch the channel's timeout
		go func() {         // ends when the channel closes its end
			defer p.World.busy.Add(-1)
			defer far.Close()
			if how == Hangs || server == ChannelServers[LogChannel] {
				_, _ = io.Copy(io.Discard, far)
				return
			}
			p.serveWebhook(s, far, how)
		}()
		return halfClosing{near, far}, nil
	}
}

// holdForFollowers skips no time while the followers take their turns for a page that has failed
// at the leader. Each of their pauses of seconds would become minutes.
func (p *Party) holdForFollowers(failing *Seat) {
	if leader, _ := p.newestLeader(); leader == failing && len(p.Seats) > 1 {
		p.World.hold(2 * time.Second)
	}
}

// halfClosing is one end of a pipe whose other end closes as soon as it has read everything.
type halfClosing struct {
	net.Conn
	far net.Conn
}

func (c halfClosing) CloseWrite() error { return c.far.Close() }

func (p *Party) serveWebhook(s *Seat, conn net.Conn, how Breakage) {
	r, err := http.ReadRequest(bufio.NewReader(conn))
	if err != nil {
		return // the attempt was cancelled
	}
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return
	}
	page := SentPage{At: p.World.Now(), Server: r.Host, Body: body}
	if err := json.Unmarshal(body, &page); err != nil {
		p.World.T.Errorf("a page of %s: %v", p.Code, err)
	}
	if s.refuses(&page) {
		how = Errs
		p.holdForFollowers(s)
	}
	status := "503 Service Unavailable"
	if how != Errs {
		status = "204 No Content"
	}
	if how == Works && (page.Server != ChannelServers[WorkshopChannel] || page.Event == "not-ready") {
		p.mu.Lock()
		p.Pages = append(p.Pages, page)
		p.mu.Unlock()
	}
	_, _ = io.WriteString(conn, "HTTP/1.1 "+status+"\r\nContent-Length: 0\r\n\r\n")
}

// PagesSoFar returns a copy of Pages, for a caller that runs while the nodes do.
func (p *Party) PagesSoFar() []SentPage {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Clone(p.Pages)
}
