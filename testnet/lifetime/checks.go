package lifetime

import (
	"crypto/rand"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"

	"example.org/hotline/hotline/ready"
	"example.org/hotline/ops/node/page"
	"example.org/hotline/testnet/network"
)

// pageInbox is the paging provider of all parties: a webhook on loopback.
type pageInbox struct {
	server      *http.Server
	url, secret string

	mu    sync.Mutex
	pages []receivedPage
}

type receivedPage struct {
	Event                        page.Event
	Party, Node, Peer, Statement string
	Targets                      []string
}

func newPageInbox() (*pageInbox, error) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	p := &pageInbox{url: "http://" + listener.Addr().String(),
		secret: "whsec_" + base64.StdEncoding.EncodeToString([]byte(rand.Text()))}
	p.server = &http.Server{Handler: p, ReadTimeout: network.WaitLimit}
	go p.server.Serve(listener) // the goroutine ends when the server is closed
	return p, nil
}

func (p *pageInbox) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var got receivedPage
	if err := json.NewDecoder(r.Body).Decode(&got); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.pages = append(p.pages, got)
}

// reset drops the pages that have come so far.
func (p *pageInbox) reset() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.pages = nil
}

// find returns the received pages for an event and an officer that satisfy match, oldest first.
func (p *pageInbox) find(event page.Event, officer string, match func(receivedPage) bool) []receivedPage {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(p.pages), func(x receivedPage) bool {
		return x.Event != event || !slices.Contains(x.Targets, officer) || !match(x)
	})
}

// awaitPage waits for a page to an officer, and returns the node that sent it. statement may be "".
func (l *scenario) awaitPage(event page.Event, officer, statement string) (node string) {
	l.awaitCondition(officer+" is paged", func() error {
		list := l.pager.find(event, officer, func(x receivedPage) bool { return x.Statement == statement })
		if len(list) == 0 {
			return fmt.Errorf("no event %s about statement %q", event, statement)
		}
		node = list[len(list)-1].Node
		return nil
	})
	return node
}

// warning records a FLASH message that one party sent to another.
type warning struct{ id, from, to, text string }

// sendFlashWarning has the operator of a party send a FLASH.
func (l *scenario) sendFlashWarning(from, to string) warning {
	w := warning{from: from, to: to, text: "Warning-" + rand.Text()[:8]}
	sent, err := runForJSON[struct{ ID string }](l.command(from+"-O1",
		"hotline send text --precedence FLASH --language en",
		"--to", to, "--text", w.text))
	l.failOnError(err)
	w.id = sent.ID
	return w
}

// awaitStatementAtDesk waits until a desk shows a statement with the given words.
func (l *scenario) awaitStatementAtDesk(officer, id string, wantText ...string) {
	l.awaitCondition(officer+" sees a statement", func() error {
		return l.command(officer, "hotline show", id).runAndCheck(true, wantText...)
	})
}

// answerWarning checks that an officer is paged about a warning, has the officer read and
// acknowledge it, and waits until the sender has the acknowledgement. It returns the node that
// paged.
func (l *scenario) answerWarning(w warning, officer string) (node string) {
	node = l.awaitPage(page.Due, officer, w.id)
	l.awaitStatementAtDesk(officer, w.id, w.text)
	l.command(officer, "hotline ack", w.id).runWithoutEcho()
	l.awaitStatementAtDesk(w.from+"-O1", w.id, "ACKNOWLEDGED")
	return node
}

// playFlashWarning plays a FLASH from XB to an officer of XA, and returns it.
func (l *scenario) playFlashWarning(officer string) warning {
	w := l.sendFlashWarning("XB", "XA")
	node := l.answerWarning(w, officer)
	l.printStep("FLASH from XB: %s pages %s, who reads and acknowledges it", node, officer)
	return w
}

func (l *scenario) exchangeFlashWarnings() {
	l.answerWarning(l.sendFlashWarning("XA", "XB"), "XB-O1")
	node := l.answerWarning(l.sendFlashWarning("XB", "XA"), "XA-O1")
	l.printStep("a FLASH each way is paged, read and acknowledged; %s pages for XA", node)
}

// readinessReport returns what hotlined ready says on a node's machine.
func (l *scenario) readinessReport(node string) (ready.Report, error) {
	r, err := runForJSON[ready.Report](l.runbookCommand(node, "sudo hotlined ready"))
	switch {
	case r.Party == "":
		return r, err
	case r.Ready != (err == nil) || r.Ready != (len(r.Findings) == 0):
		l.fail(fmt.Errorf("hotlined ready on %s contradicts its exit code: %+v, %v", node, r, err))
	}
	return r, nil
}

// awaitFinding waits until a node has a finding whose text has all the words.
func (l *scenario) awaitFinding(node string, code ready.Code, wantText ...string) {
	l.awaitFindingFunc(node, fmt.Sprintf("%s finds %s %q", node, code, wantText), func(f ready.Finding) bool {
		return f.Code == code && !slices.ContainsFunc(wantText, func(w string) bool { return !strings.Contains(f.Text, w) })
	})
}

func (l *scenario) awaitFindingFunc(node, description string, matches func(ready.Finding) bool) {
	l.awaitCondition(description, func() error {
		r, err := l.readinessReport(node)
		i := slices.IndexFunc(r.Findings, matches)
		if i < 0 {
			return errors.Join(err, fmt.Errorf("it finds %v", r.Findings))
		}
		l.printStep("%s is not ready: %s (%s)", node, r.Findings[i].Code, r.Findings[i].Severity)
		return nil
	})
}

// awaitAllReady waits until no node of any party has a finding, and asks at a desk too.
func (l *scenario) awaitAllReady() {
	for _, node := range l.allNodeNames() {
		l.awaitCondition(node+" is ready", func() error {
			r, err := l.readinessReport(node)
			if err == nil && !r.Ready {
				err = fmt.Errorf("it finds %v", r.Findings)
			}
			return err
		})
	}
	l.awaitCondition("XA's desk sees no finding", func() error {
		return l.runbookCommand("XA-O1", "hotline ready").runAndCheck(true, "XA is ready")
	})
	l.printStep("all nodes are ready")
}

// awaitLeaderAndVoters waits until XA has a leader and exactly its nodes vote. It returns the
// leader.
func (l *scenario) awaitLeaderAndVoters() (leader string) {
	l.awaitCondition("XA has a leader, and its nodes vote", func() error {
		status, err := runForJSON[struct {
			Leader string
			Voters []string
		}](l.command("XA-O1", "hotline status"))
		if slices.Sort(status.Voters); err == nil &&
			(!slices.Contains(l.xa, status.Leader) || !slices.Equal(status.Voters, l.xa)) {
			err = fmt.Errorf("%+v, want the voters %v", status, l.xa)
		}
		leader = status.Leader
		return err
	})
	return leader
}
