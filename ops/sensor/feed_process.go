package sensor

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"time"

	"example.org/hotline/hotline"
)

// A Process parses the lines of a Feed where they can do no harm.
type Process interface {
	// Call sends the parts as one request to a function made by NewParser, and returns the reply.
	// After any error the next call may reach a new function. crashed is set if the request may be
	// the cause.
	Call(parts ...[]byte) (reply []byte, crashed bool, err error)
	// SetAside keeps lines that crash the parser, each ended by a line feed.
	SetAside(lines []byte, cause error)
}

// parserRequest is one step of a parser in another process. Its lines follow its JSON.
type parserRequest struct {
	Start   *parserStart `json:",omitempty"` // begins anew
	Parse   bool         `json:",omitempty"`
	Confirm bool         `json:",omitempty"` // after Parse, if both are set
	State   bool         `json:",omitempty"`
	Now     time.Time

	lines lineBatch
}

// parserStart holds all that a parser needs, since its process can open no file.
type parserStart struct {
	Source    string
	Options   Options // without its tables and its zone
	Zone      string
	Territory []string
	Parties   map[netip.Prefix][]hotline.Party
	State     parserState
}

type parserReply struct {
	parsed
	State parserState
}

// NewParser returns the function that answers the requests of one Feed's [Process]. It panics on a
// request that no Feed sends.
func NewParser() func(request []byte) (reply []byte) {
	var p *lineParser
	must := func(err error) {
		if err != nil {
			panic(err)
		}
	}
	return func(request []byte) []byte {
		head, lines, _ := bytes.Cut(request, []byte{'\n'})
		var r parserRequest
		var reply parserReply
		err := json.Unmarshal(head, &r)
		if must(err); r.Start != nil {
			p, err = r.Start.open()
			must(err)
		}
		if r.Parse {
			reply.parsed, _ = p.parse(lines, r.Now)
		}
		if r.Confirm {
			p.confirm(r.Now)
		}
		if r.State {
			reply.State, _ = p.state()
		}
		data, err := json.Marshal(&reply)
		must(err)
		return data
	}
}

func (s *parserStart) open() (_ *lineParser, err error) {
	c := FeedConfig{Source: s.Source, Options: s.Options}
	if c.Territory, err = NewPrefixes(s.Territory); err != nil {
		return nil, err
	}
	if c.Options.Zone, err = time.LoadLocation(s.Zone); err != nil {
		return nil, err
	}
	c.Options.Parties = new(Parties)
	for network, parties := range s.Parties {
		c.Options.Parties.table.Add(network, parties...)
	}
	p, err := newLineParser(&c)
	if err != nil {
		return nil, err
	}
	return p, p.restore(s.State)
}

const (
	// A crash that no single line explains is put down to the input after this many attempts.
	maxAttempts = 3
	// The journal begins anew when it has this many requests, or bytes of lines.
	maxJournal      = 64
	maxJournalBytes = 4 * pollBytes
)

// remoteParser is a parser in a Process. It keeps a journal of its requests, and so can bring a new
// process to where a crashed one was.
type remoteParser struct {
	cfg     *FeedConfig
	journal []parserRequest // the first has Start
	lines   lineBatch       // of all of them
	known   int             // how many of them the process has had
}

func newRemoteParser(c *FeedConfig) *remoteParser {
	s := &parserStart{Source: c.Source, Options: c.Options, Zone: c.Options.Zone.String()}
	s.Options.Countries, s.Options.Parties, s.Options.Zone = nil, nil, nil
	if c.Territory != nil {
		for network := range c.Territory.table.All() {
			s.Territory = append(s.Territory, network.String())
		}
	}
	if c.Options.Parties != nil {
		s.Parties = maps.Collect(c.Options.Parties.table.All())
	}
	return &remoteParser{cfg: c, journal: []parserRequest{{Start: s}}}
}

func (p *remoteParser) restore(s parserState) error {
	// Only the hits are tried here. The tables hold lines of the feed.
	trial, err := newLineParser(p.cfg)
	if err == nil {
		err = trial.restore(parserState{Hits: s.Hits})
	}
	if err == nil {
		p.beginJournal(s, 0)
	}
	return err
}

func (p *remoteParser) beginJournal(s parserState, known int) {
	start := p.journal[0].Start
	start.State = s
	p.journal, p.known = []parserRequest{{Start: start}}, known
	if len(p.lines) < pollBytes/2 {
		p.lines = nil // a quiet feed keeps no large buffer
	}
	p.lines = p.lines[:0]
}

func (p *remoteParser) confirm(now time.Time) {
	p.journal = append(p.journal, parserRequest{Confirm: true, Now: now})
}

func (p *remoteParser) state() (parserState, error) {
	reply, crash, err := p.callTwice(&parserRequest{State: true})
	if crash != nil {
		err = p.forgetHits(crash)
	}
	if err != nil {
		return parserState{}, err
	}
	p.beginJournal(reply.State, 1)
	return reply.State, nil
}

// parse sets aside the lines that crash the process, and parses the others as if those were not
// there.
func (p *remoteParser) parse(lines lineBatch, now time.Time) (parsed, error) {
	if len(p.journal) > maxJournal || len(p.lines) > maxJournalBytes {
		if _, err := p.state(); err != nil {
			return parsed{}, err
		}
	}
	var aside Stats
	for attempt := 1; ; {
		r := parserRequest{Parse: true, Now: now, lines: lines}
		reply, crash, err := p.call(&r)
		if err != nil {
			return parsed{}, err
		}
		if crash == nil {
			p.lines = append(p.lines, lines...)
			r.lines = p.lines[len(p.lines)-len(lines):]
			p.journal, p.known = append(p.journal, r), p.known+1
			reply.Stats.add(aside)
			return reply.parsed, nil
		}
		rest, culprits, err := p.findCulprits(lines, now)
		switch {
		case err != nil:
			return parsed{}, err
		case len(culprits) > 0:
		case attempt < maxAttempts:
			attempt++
			continue
		case len(lines) == 0:
			return parsed{}, p.forgetHits(crash)
		default:
			rest, culprits = nil, lines
		}
		text, count := culprits.text()
		p.cfg.Process.SetAside(text, crash)
		aside.add(Stats{Lines: count, Broken: count, Problem: crash.Error()})
		lines = rest
	}
}

// findCulprits tries the lines one at a time, and returns those that crash the process apart from
// the rest. It leaves no trace in the hits.
func (p *remoteParser) findCulprits(lines lineBatch, now time.Time) (rest, culprits lineBatch, err error) {
	defer func() { p.known = 0 }()
	var mark lineBatch // names the file of the line
	for kind, line := range lines.all {
		if kind.isMark() {
			rest.add(kind, line)
			if mark = mark[:0]; kind == fileBegins {
				kind = fileContinues // or each line would be the first
			}
			mark.add(kind, line)
			continue
		}
		now = now.Add(updateInterval) // so that each line's hit is built
		r := parserRequest{Parse: true, Confirm: true, Now: now, lines: slices.Clone(mark)}
		r.lines.add(kind, line)
		if _, crash, err := p.callTwice(&r); err != nil {
			return nil, nil, err
		} else if crash != nil {
			culprits.add(kind, line)
		} else {
			rest.add(kind, line)
		}
	}
	return rest, culprits, nil
}

// callTwice repeats a request after a crash, which may have been a kill from outside.
func (p *remoteParser) callTwice(r *parserRequest) (reply *parserReply, crash, err error) {
	if reply, crash, err = p.call(r); crash != nil {
		return p.call(r)
	}
	return reply, nil, err
}

// call brings the process up to date, and sends a request. crash is set if that request crashed it.
func (p *remoteParser) call(r *parserRequest) (reply *parserReply, crash, err error) {
	for attempt := 1; p.known < len(p.journal); {
		switch _, crash, err := p.send(&p.journal[p.known]); {
		case err != nil:
			return nil, nil, err
		case crash == nil:
			p.known++
		case attempt == maxAttempts:
			return nil, nil, p.forgetHits(crash)
		default:
			attempt++
		}
	}
	return p.send(r)
}

// forgetHits gives up the open hits, if they are what crashes the process. The group has those that
// ring, except for their newest events.
func (p *remoteParser) forgetHits(crash error) error {
	p.beginJournal(parserState{Tables: p.journal[0].Start.State.Tables}, 0)
	return fmt.Errorf("%w; the counts of its open hits begin anew", crash)
}

func (p *remoteParser) send(r *parserRequest) (reply *parserReply, crash, err error) {
	head, err := json.Marshal(r)
	if err != nil {
		return nil, nil, err
	}
	data, crashed, err := p.cfg.Process.Call(append(head, '\n'), r.lines)
	if err == nil {
		reply, err = p.readReply(data)
		crashed = true
	}
	switch {
	case err == nil:
		return reply, nil, nil
	case crashed:
		crash, err = err, nil
	}
	p.known = 0
	return nil, crash, err
}

// readReply takes nothing on trust: a line may have taken over the process.
func (p *remoteParser) readReply(data []byte) (*parserReply, error) {
	r := new(parserReply)
	if err := json.Unmarshal(data, r); err != nil {
		return nil, errors.New("the parser's reply cannot be read")
	}
	r.Stats.Problem = sanitizeForDisplay(r.Stats.Problem, hotline.MaxHitText)
	for i := range r.Hits {
		h, opt := &r.Hits[i], &p.cfg.Options
		if h.Source != p.cfg.Source || h.Sensor != cmp.Or(opt.Sensor, h.Sensor) {
			return nil, errors.New("the parser has returned a hit of another sensor")
		}
		if opt.Countries != nil && (h.Hint == nil || h.Hint.Table != hotline.HitParties) {
			h.Hint = opt.Countries.countryHint(h, nil) // the table is too large to be handed over
		}
	}
	return r, nil
}
