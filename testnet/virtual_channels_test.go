package testnet_test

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
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/config"
)

// The nodes of the virtual network page over the real channels, whose servers are here.

const (
	phoneChannel = "phone" // a webhook, which wakes people
	spareChannel = "spare" // another
	logChannel   = "log"   // syslog, which only informs
)

// channelServers holds each channel's address. Nothing can listen on port 0.
var channelServers = map[string]string{phoneChannel: "127.0.0.1:0", spareChannel: "127.0.0.2:0",
	logChannel: "127.0.0.3:0"}

// breakage is the way in which a channel fails.
type breakage string

const (
	works   breakage = ""
	refuses breakage = "refuses connections"
	errs    breakage = "answers with errors"
	hangs   breakage = "hangs"
	drops   breakage = "accepts pages and drops them"
)

// sentPage is what a webhook was told.
type sentPage struct {
	at                        hotline.Time
	server                    string
	body                      []byte
	Event, Key, Summary, Node string
	Status, Precedence, Duty  string
	Statement                 string
	Peer                      hotline.Party
	Targets                   []string
	Repeat                    uint64
	Overdue                   bool
	Due                       time.Time
}

// wire gives each node of a party the named channels, in this order. Call it before they start.
func (p *party) wire(channels ...string) {
	secret := filepath.Join(p.w.dir, "webhook.secret")
	p.w.must(os.WriteFile(secret, []byte("whsec_"+base64.StdEncoding.EncodeToString(virtualPassphrase)), 0o600))
	for _, s := range p.seats {
		s.broken = map[string]breakage{}
		for _, name := range channels {
			c := config.Page{Name: name, Kind: "webhook", URL: "http://" + channelServers[name], Secret: "file:" + secret}
			if name == logChannel {
				c = config.Page{Name: name, Kind: "syslog", Server: channelServers[name], TLS: "none"}
			}
			c.Timeout.Duration = time.Second
			s.cfg.Pages = append(s.cfg.Pages, c)
		}
	}
}

// breakChannel makes one channel of a node fail, or work again.
func (s *seat) breakChannel(channel string, how breakage) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.broken[channel] = how
}

func (s *seat) breakageAt(server string) breakage {
	s.mu.Lock()
	defer s.mu.Unlock()
	for channel, how := range s.broken {
		if channelServers[channel] == server {
			return how
		}
	}
	return works
}

// dialPages implements DialPages of node.Options.
func (p *party) dialPages(s *seat) func(context.Context, string, string) (net.Conn, error) {
	return func(_ context.Context, _, server string) (net.Conn, error) {
		how := s.breakageAt(server)
		if how == refuses {
			return nil, errors.New("connection refused")
		}
		near, far := net.Pipe()
		p.w.busy.Add(1) // a skip would stretch the channel's timeout
		go func() {     // ends when the channel closes its end
			defer p.w.busy.Add(-1)
			defer far.Close()
			if how == hangs || server == channelServers[logChannel] {
				_, _ = io.Copy(io.Discard, far)
				return
			}
			p.serveWebhook(far, how)
		}()
		return halfClosing{near, far}, nil
	}
}

// halfClosing is one end of a pipe whose other end closes as soon as it has read everything.
type halfClosing struct {
	net.Conn
	far net.Conn
}

func (c halfClosing) CloseWrite() error { return c.far.Close() }

func (p *party) serveWebhook(conn net.Conn, how breakage) {
	r, err := http.ReadRequest(bufio.NewReader(conn))
	if err != nil {
		return // the attempt was cancelled
	}
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return
	}
	status := "503 Service Unavailable"
	if how != errs {
		status = "204 No Content"
	}
	if how == works {
		page := sentPage{at: p.w.now(), server: r.Host, body: body}
		if err := json.Unmarshal(body, &page); err != nil {
			p.w.t.Errorf("a page of %s: %v", p.Code, err)
		}
		p.mu.Lock()
		p.pages = append(p.pages, page)
		p.mu.Unlock()
	}
	_, _ = io.WriteString(conn, "HTTP/1.1 "+status+"\r\nContent-Length: 0\r\n\r\n")
}
