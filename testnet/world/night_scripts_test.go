package world

import (
	"context"
	"fmt"
	"io"
	"maps"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/flood"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/review"
	"example.org/hotline/ops/officer/words"
	"example.org/hotline/testnet/long"
)

// stage is for a short story without faults, in which scripts act for three parties. Unlike a night, it
// plays each of its acts, so it fails if a branch was not reached.
type stage struct {
	*night
	us      *Party
	desks   map[string]*officer.Session // by officer
	reached map[string]bool
}

const (
	quickStories, longStories = 1, 2
	assessWithin              = 2 * minute
	alertWithin               = 20 * second
	// crowd is more than a desk reads of the newest statements.
	crowd = 70
)

// playStories plays one story for each seed, from that of -night.first on.
func playStories(t *testing.T, play func(*stage)) {
	count := uint64(quickStories)
	if long.Asked() {
		count = longStories
	}
	for seed := *nightFirst; seed < *nightFirst+count; seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			dir := t.TempDir()
			synctest.Test(t, func(t *testing.T) {
				s := startStory(t, dir, seed)
				defer s.end()
				play(s)
			})
		})
	}
}

func startStory(t *testing.T, dir string, seed uint64) *stage {
	terms := hotlinetest.Terms("crisis")
	terms.LineTest, terms.WatchTest, terms.Assess = 0, 0, int64(assessWithin)
	terms.Automatic = true
	for i := range terms.Alert {
		terms.Alert[i] = min(terms.Alert[i], int64(alertWithin))
	}
	n := &night{World: New(t, dir, seed, terms, hotline.MaxSuite, false, 1, 1, 1), seed: seed, terms: terms,
		contents: map[hotline.ID]content{}, chosenLabels: map[hotline.ID]bool{}}
	n.start()
	return &stage{night: n, us: n.Parties[0], desks: map[string]*officer.Session{}, reached: map[string]bool{}}
}

func (s *stage) end() {
	if s.T.Failed() || *nightStory {
		s.T.Logf("-night.first %d plays this story:\n%s", s.seed, s.tell(s.Parties[:1], forever))
	}
	for _, d := range s.desks {
		d.Close()
	}
	s.Close()
}

func (s *stage) reach(branch ...string) { s.reached[strings.Join(branch, ": ")] = true }

func (s *stage) mustHaveReached(branch ...string) {
	if name := strings.Join(branch, ": "); !s.reached[name] {
		s.T.Errorf("the story never reached this: %s", name)
	}
}

// shuffled returns the names in a table, in a random order.
func shuffled[T any](w *World, table map[string]T) []string {
	names := slices.Sorted(maps.Keys(table))
	for i := range names {
		j := w.Roll(int64(i + 1))
		names[i], names[j] = names[j], names[i]
	}
	return names
}

func (s *stage) desk(p *Party, post string) *officer.Session {
	if s.desks[p.Name(post)] == nil {
		d, err := p.OpenDesk(post)
		s.Must(err)
		s.desks[p.Name(post)] = d
	}
	return s.desks[p.Name(post)]
}

// script runs the commands of one party. The author passes the doubts in despite, and so does the
// releaser if both is set.
type script struct {
	*stage
	p       *Party
	despite []review.Code
	both    bool
}

func (s *stage) ours() script { return script{stage: s, p: s.us} }

// theirs returns the script of another party, which stops at no doubt.
func (s *stage) theirs(p *Party) script { return script{s, p, allDoubts(), true} }

func allDoubts() (codes []review.Code) {
	for _, code := range officer.Doubts() {
		codes = append(codes, review.Code(code))
	}
	return codes
}

// outcome is what a command and the release of its drafts have logged, and why they stopped.
type outcome struct {
	logged []*hotline.Statement
	err    error
}

// last returns the last statement of a command that had to succeed.
func (x script) last(o outcome) *hotline.Statement {
	x.T.Helper()
	if o.err != nil || len(o.logged) == 0 {
		x.T.Fatalf("%s has logged %d statements: %v", x.p.Code, len(o.logged), o.err)
	}
	return o.logged[len(o.logged)-1]
}

// with joins answers. The later ones prevail.
func with(list ...form.Answers) form.Answers {
	all := form.Answers{}
	for _, a := range list {
		maps.Copy(all, a)
	}
	return all
}

func to(p *Party) form.Answers { return form.Answers{"to": {string(p.Code)}} }

// send does what hotline send does. subject may be nil.
func (x script) send(kind hotline.Kind, subject *hotline.Statement, a form.Answers) outcome {
	id := ""
	if subject != nil {
		id = subject.ID.String()
	}
	switch {
	case kind == hotline.KindHandover:
		a = with(a, form.Answers{"releaser": {x.p.Name("O2")}})
	case len(kind.Rules().Authors) == 2:
		a = with(a, form.Answers{"releaser": {x.p.Name("R1")}})
	}
	act, err := x.desk(x.p, "O1").Prepare(context.Background(), form.Of(kind), id, a)
	return x.sign(kind.String(), a, act, err)
}

// acknowledge does what hotline ack --text does.
func (x script) acknowledge(of *hotline.Statement, text string) outcome {
	ctx, d := context.Background(), x.desk(x.p, "L1")
	v, st, err := d.Connection().Find(ctx, of.ID.String())
	x.Must(err)
	m, err := d.Composer().Acknowledge(v, st, &hotline.Note{Text: text})
	x.Must(err)
	act, err := d.PrepareMessages(ctx, m)
	return x.sign("acknowledgement", form.Answers{"text": {text}}, act, err)
}

var notifiable = form.Answers{"answer": {"yes", "yes", "yes", "yes"}, "nature": {"attack"}, "category": {"other"},
	"relation": {"origin"}, "state": {"ongoing"}}

// warn does what hotline warn does. source is the key of a hit, or "".
func (x script) warn(source string, a form.Answers) outcome {
	a = with(notifiable, form.Answers{"releaser": {x.p.Name("R1")}}, a)
	w, err := x.desk(x.p, "O1").Composer().PlanWarning(context.Background(), source, a)
	return x.sign("warn", a, w.Act, err)
}

// sign signs an act unless preparing it has failed, and releases its drafts.
func (x script) sign(what string, a form.Answers, act *officer.Act, err error) outcome {
	x.note("%s runs %s with %v", x.p.Code, what, a)
	if err != nil {
		return x.finish(nil, err)
	}
	err = act.Sign(context.Background(), review.Consent{Despite: x.despite})
	if sent := act.Sent(); sent != nil {
		return x.finish(append([]*words.Sent{sent}, sent.Further...), err)
	}
	return x.finish(nil, err)
}

// flood does what hotline inquire --by-state does.
func (x script) flood(log string, target *mark, a form.Answers) outcome {
	ctx, d := context.Background(), x.desk(x.p, "O1")
	x.note("%s runs a flood with %v and the log %q", x.p.Code, a, log)
	l, err := flood.Read(ctx, d, flood.Reading{Open: func() (io.ReadCloser, error) {
		return io.NopCloser(strings.NewReader(log)), nil
	}})
	x.Must(err)
	plan, err := flood.Prepare(ctx, d, &words.Formatter{Book: codebook.Open(codebook.English)}, l,
		flood.Choice{Targets: flood.Targets{Chosen: []string{target.String()}}, Least: 1,
			Answers: with(a, form.Answers{"releaser": {x.p.Name("R1")}})})
	if err == nil {
		err = plan.Send(ctx, d, review.Consent{Despite: x.despite})
	}
	if err != nil {
		return x.finish(nil, err)
	}

	var sent []*words.Sent
	for _, line := range plan.Lines {
		if line.Sent != nil {
			sent = append(sent, line.Sent)
		}
	}
	return x.finish(sent, plan.Err())
}

// finish releases the drafts among what was sent, and waits for the delivery.
func (x script) finish(sent []*words.Sent, err error) outcome {
	o := outcome{err: err}
	for _, part := range sent {
		st := part.Statement
		if part.WaitsFor != nil {
			if st, o.err = x.release(part); o.err != nil {
				break
			}
		}
		x.note("    it logs %s %s %v", describe(st), st.Label(), x.contentOf(st).marks)
		o.logged = append(o.logged, st)
	}
	if o.err != nil {
		x.note("    it stops: %v", o.err)
	}
	time.Sleep(time.Second)
	return o
}

func (x script) release(drafted *words.Sent) (*hotline.Statement, error) {
	ctx, d := context.Background(), x.desk(x.p, drafted.WaitsFor.Name[len("XA-"):])
	draft, err := d.Reader().Draft(ctx, drafted.Statement.ID.String())
	x.Must(err)
	var given review.Consent
	if x.both {
		given.Despite = x.despite
	}
	act := d.PrepareRelease(draft)
	if err := act.Sign(ctx, given); err != nil {
		return nil, err
	}
	return act.Sent().Statement, nil
}

// submit gives a statement that a program has made to the group of its sender.
func (s *stage) submit(st *hotline.Statement) {
	_, err := s.Party(st.Header.From).Ask(&desk.Request{Submit: &desk.SubmitRequest{Statement: st.Raw}})
	s.Must(err)
}

// crowdOut lets a party send us a crowd of messages, some of them RED.
func (s *stage) crowdOut(p *Party) {
	s.note("%s sends %d messages", p.Code, crowd)
	for i := range crowd {
		label := func(h *hotline.Header) {
			if i%10 == 0 {
				h.TLP = hotline.TLPRed
			}
		}
		s.submit(p.Text(s.Now(), s.us.Code, fmt.Sprint("Notice ", i), label, hotlinetest.Precedence(hotline.Routine)))
	}
	time.Sleep(Settle)
}

// typedRow returns an observation as an officer types it.
func (s *stage) typedRow(source, target *mark) string {
	return fmt.Sprintf("%s TCP %s -> %s", s.Clock().UTC().Format(time.DateTime),
		netip.AddrPortFrom(addrOf(source), 51877), netip.AddrPortFrom(addrOf(target), 443))
}

// logLine returns an observation as a firewall writes it.
func (s *stage) logLine(source, target *mark) string {
	return fmt.Sprintf("%s fw kernel: IN=eth0 OUT= SRC=%s DST=%s PROTO=TCP SPT=51877 DPT=443\n",
		s.Clock().UTC().Format(time.RFC3339), source, target)
}

func addrOf(m *mark) netip.Addr { return netip.MustParseAddr(m.String()) }

func (s *stage) writeFile(content string) string {
	path := filepath.Join(s.Dir, fmt.Sprintf("file%d", len(s.story)))
	s.Must(os.WriteFile(path, []byte(content), 0o600))
	return path
}
