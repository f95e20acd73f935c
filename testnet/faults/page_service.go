package faults

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/party/config"
	"example.org/hotline/testnet/network"
)

// liaisons are the officers of XB who can acknowledge a FLASH.
var liaisons = []string{"XB-L1", "XB-L2"}

// maxPages limits the pages that a pageService keeps. It refuses further ones.
const maxPages = 1024

// pageService is the provider behind XB's channels, on loopback. The channel "phone" reaches
// each officer, whose name is their number. The channel "spare" reaches only the technician.
type pageService struct {
	url    string
	server *http.Server
	served chan error

	mu            sync.Mutex
	failingNode   string // whose requests on "phone" fail
	refusedNumber string
	taken         []takenPage
}

type takenPage struct {
	at       time.Time
	to, text string
}

func startPageService() (*pageService, error) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	p := &pageService{url: "http://" + l.Addr().String(), served: make(chan error, 1)}
	routes := http.NewServeMux()
	routes.HandleFunc("/{node}/{channel}", p.take)
	p.server = &http.Server{Handler: routes, ReadTimeout: time.Minute}
	go func() { p.served <- p.server.Serve(l) }() // close waits for this goroutine.
	return p, nil
}

func (p *pageService) close() error {
	err := p.server.Close()
	<-p.served
	return err
}

// configure gives a node of XB its channels.
func (p *pageService) configure(c *config.Config, spare bool) {
	if c.Party != "XB" {
		return
	}
	channel := func(name string, to ...string) config.Page {
		return config.Page{Name: name, Kind: "http", Method: http.MethodGet, To: to,
			URL: fmt.Sprintf("%s/%s/%s?to={address}&text={text}", p.url, c.Node, name)}
	}
	const technician = "XB-T1" // listed first, and so gets the tests of the channel
	c.Pages = []config.Page{channel("phone")}
	if spare {
		c.Pages = append(c.Pages, channel("spare", technician))
	}
	for _, name := range append([]string{technician}, liaisons...) {
		c.Officers = append(c.Officers, config.Officer{Name: name, Addresses: map[string]string{"phone": name}})
	}
}

func (p *pageService) take(w http.ResponseWriter, r *http.Request) {
	page := takenPage{at: time.Now(), to: r.FormValue("to"), text: r.FormValue("text")}
	p.mu.Lock()
	defer p.mu.Unlock()
	switch {
	case r.PathValue("node") == p.failingNode && r.PathValue("channel") == "phone", len(p.taken) == maxPages:
		w.WriteHeader(http.StatusServiceUnavailable)
	case page.to == p.refusedNumber:
		w.WriteHeader(http.StatusUnprocessableEntity)
	default:
		p.taken = append(p.taken, page)
	}
}

// failPhoneOf makes the channel "phone" fail for one node.
func (p *pageService) failPhoneOf(node string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.failingNode = node
}

// refuseNumberOf makes the service refuse one officer's number, whichever node asks.
func (p *pageService) refuseNumberOf(officer string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.refusedNumber = officer
}

// awaitLiaison returns the time at which the service took the first page to a liaison that names
// the statement.
func (p *pageService) awaitLiaison(ctx context.Context, id hotline.ID) (at time.Time, err error) {
	err = network.PollUntil(ctx, "a liaison of XB is paged for "+id.Short(), func() error {
		p.mu.Lock()
		defer p.mu.Unlock()
		for _, page := range p.taken {
			if slices.Contains(liaisons, page.to) && strings.Contains(page.text, id.Short()) {
				at = page.at
				return nil
			}
		}
		return errors.New("the service has taken no such page")
	})
	return at, err
}
