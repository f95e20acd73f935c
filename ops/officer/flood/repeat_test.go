package flood_test

import (
	"context"
	"fmt"
	"io"
	"maps"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/flood"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/ops/officer/review"
	"example.org/hotline/ops/officer/words"
	"example.org/hotline/testnet/far"
	"example.org/hotline/testnet/long"
)

// networks holds the network of each asked state. XB is the victim.
var networks = map[hotline.Party]string{"XA": "100.20.0", "XC": "100.30.0"}

const sourcesOfEach = hotline.MaxTrafficRows + 2 // so each state gets a list

// flooded is a network in which XB asks the others to stop floods, each on a target of its own.
type flooded struct {
	*testing.T
	drafter, releaser *officer.Session
	states            map[hotline.Party]*officer.Session
	format            *words.Formatter

	floods int
	seen   map[hotline.Party]uint64 // the last entry that wantEachGot has read at each state
}

func withFloods(t *testing.T, test func(*flooded)) {
	long.Test(t, "three real groups")
	t.Parallel()
	far.TestOf(t, 3, 1, func(t *testing.T, w *far.Network) {
		b := &flooded{T: t, format: &words.Formatter{Book: codebook.Open(codebook.English)},
			states: map[hotline.Party]*officer.Session{}, seen: map[hotline.Party]uint64{}}
		open := func(p hotline.Party, post string) *officer.Session {
			s, err := officer.Open(t.Context(), officer.Options{Home: w.Party(p).Officer(post).Home, Dialer: w.Dialer})
			b.must(err)
			t.Cleanup(s.Close)
			return s
		}
		b.drafter, b.releaser = open("XB", "O1"), open("XB", "R1")
		for p, network := range networks {
			b.states[p] = open(p, "O1")
			list := []netip.Prefix{netip.MustParsePrefix(network + ".0/24")}
			_, err := b.states[p].Signer().SendNetworks(t.Context(), list, []hotline.Party{"XB"})
			b.must(err)
		}
		time.Sleep(10 * time.Second)
		test(b)
	})
}

func (b *flooded) must(err error) {
	b.Helper()
	if err != nil {
		b.Fatal(err)
	}
}

func (b *flooded) newTarget() string {
	b.floods++
	return fmt.Sprint("203.0.113.", b.floods)
}

// logOfNow returns a log in which all sources of both states attack at this moment.
func logOfNow() string {
	var log strings.Builder
	at := time.Now().UTC().Format("02/Jan/2006:15:04:05 -0700")
	for _, p := range slices.Sorted(maps.Keys(networks)) {
		for host := range sourcesOfEach {
			fmt.Fprintf(&log, "%s.%d - - [%s] \"GET / HTTP/1.1\" 200 5 \"-\" \"curl\"\n", networks[p], host+1, at)
		}
	}
	return log.String()
}

func (b *flooded) prepare(s *officer.Session, target, log string) *flood.Plan {
	b.Helper()
	open := func() (io.ReadCloser, error) { return io.NopCloser(strings.NewReader(log)), nil }
	counts, err := flood.Read(b.Context(), s, flood.Reading{Open: open})
	b.must(err)
	plan, err := flood.Prepare(b.Context(), s, b.format, counts, flood.Choice{Least: 1,
		Targets: flood.Targets{Server: target}, Answers: form.Answers{schema.Releaser: {"XB-R1"}}})
	b.must(err)
	return plan
}

func (b *flooded) send(plan *flood.Plan) {
	b.Helper()
	b.must(plan.Send(b.Context(), b.drafter, review.Consent{}))
	b.must(plan.Err())
}

func (b *flooded) drafts() []history.Draft {
	b.Helper()
	list, err := b.releaser.Reader().Drafts(b.Context())
	b.must(err)
	return list
}

// release releases the flood that has the statement with an id, if anything of it waits.
func (b *flooded) release(id hotline.ID) {
	b.Helper()
	r, err := flood.FindRelease(b.Context(), b.releaser, b.format, id.String())
	b.must(err)
	if r != nil {
		b.must(r.Send(b.Context(), b.releaser, review.Consent{}))
		b.must(r.Err())
	}
}

func (b *flooded) releaseOnce() {
	b.Helper()
	if drafts := b.drafts(); len(drafts) > 0 {
		b.release(drafts[0].Statement.ID)
	}
}

// wantEachGot checks that each state has got one statement of a kind, and one whole list that
// follows it, since the last call. Nothing may be left at XB.
func (b *flooded) wantEachGot(kind hotline.Kind, when string) {
	b.Helper()
	time.Sleep(10 * time.Second)
	for p, s := range b.states {
		reply, err := s.Client.Do(b.Context(), &desk.Request{Inbox: &desk.InboxRequest{Limit: 20}})
		b.must(err)
		got := slices.DeleteFunc(reply.Inbox.Items, func(it desk.InboxItem) bool {
			return it.Index <= b.seen[p] || it.From != "XB" || it.Case == nil
		})
		var kinds []hotline.Kind
		for _, it := range slices.Backward(got) {
			kinds, b.seen[p] = append(kinds, it.Kind), it.Index
		}
		if !slices.Equal(kinds, []hotline.Kind{kind, hotline.KindEvidence}) || *got[0].Re != got[1].ID {
			b.Errorf("%s: %s has got %v", when, p, kinds)
			continue
		}
		saved, err := s.Courier().SaveFile(b.Context(), got[0].ID.String(), b.TempDir())
		b.must(err)
		list, err := os.ReadFile(saved.Path)
		b.must(err)
		if n := strings.Count(string(list), ","+networks[p]+"."); n != sourcesOfEach || saved.Name != history.ListFileName {
			b.Errorf("%s: the list of %s has %d sources", when, p, n)
		}
	}
	unsent, err := flood.Unsent(b.Context(), b.drafter)
	b.must(err)
	if drafts := b.drafts(); len(drafts)+len(unsent) > 0 {
		b.Fatalf("%s: %d drafts and %d unsent acts are left", when, len(drafts), len(unsent))
	}
}

// stop is the way in which an act stops at one of its writes to the group.
type stop struct {
	at       int  // counts the writes from 0
	arrives  bool // the group takes the write, but its answer is lost
	kills    bool // the program ends there, and so stores nothing more
	recovers bool // the later writes succeed

	happened bool
}

// ways holds an outage, a crash just after a write, and a single lost answer.
var ways = []stop{{}, {kills: true, arrives: true}, {recovers: true, arrives: true}}

// eachStop calls try with each way, at one write after another, until the act has no such write.
func eachStop(ways []stop, try func(*stop)) {
	for _, how := range ways {
		for how.happened = true; how.happened; how.at++ {
			how.happened = false
			try(&how)
		}
	}
}

type host func(context.Context, *desk.Request, func(*desk.Reply) error) error

func (h host) Handle(ctx context.Context, _ desk.Officer, r *desk.Request, send func(*desk.Reply) error) error {
	return h(ctx, r, send)
}

// interrupt runs an act in a copy of a session, whose line to the group fails as how says.
func (b *flooded) interrupt(s *officer.Session, how *stop, act func(*officer.Session)) {
	writes, atDeath := 0, b.TempDir()
	stored := []string{"floods", "pending"}
	failing := *s
	failing.Client = desk.Local(desk.Officer{Name: s.Self.Name, Roles: s.Self.Roles, Key: s.Key.Public().ID()},
		host(func(ctx context.Context, r *desk.Request, send func(*desk.Reply) error) error {
			if how.happened && !how.recovers {
				return desk.ErrUnreachable
			}
			if r.Changes() {
				writes++
			}
			if !r.Changes() || writes-1 != how.at {
				return s.Client.Stream(ctx, r, send)
			}
			how.happened = true
			b.copyFolders(s.Settings.Home, atDeath, stored)
			if how.arrives {
				_, err := s.Client.Do(ctx, r)
				b.must(err)
			}
			return hotline.Refuse(hotline.CodeUnknown, "no answer")
		}))
	act(&failing)
	failing.Client.Close()
	if how.happened && how.kills {
		b.copyFolders(atDeath, s.Settings.Home, stored)
	}
}

func (b *flooded) copyFolders(from, to string, names []string) {
	for _, name := range names {
		b.must(os.MkdirAll(filepath.Join(from, name), 0o700))
		b.must(os.RemoveAll(filepath.Join(to, name)))
		b.must(os.CopyFS(filepath.Join(to, name), os.DirFS(filepath.Join(from, name))))
	}
}

// Promise: wherever the drafter's act stops, the same log or the unsent act completes it. Each
// state gets one request or word, and one list, with one release.
func TestRepeatedActCompletesTheFirst(t *testing.T) {
	t.Run("a request, by the log", func(t *testing.T) {
		withFloods(t, func(b *flooded) { b.repeatAtEachStop(hotline.KindInquiry, true) })
	})
	t.Run("a later round, by the unsent act", func(t *testing.T) {
		withFloods(t, func(b *flooded) { b.repeatAtEachStop(hotline.KindInformation, false) })
	})
}

func (b *flooded) repeatAtEachStop(kind hotline.Kind, hasLog bool) {
	eachStop(ways, func(how *stop) {
		target := b.newTarget()
		if kind == hotline.KindInformation { // a second round
			b.send(b.prepare(b.drafter, target, logOfNow()))
			b.releaseOnce()
			b.wantEachGot(hotline.KindInquiry, "the first round")
		}
		log := logOfNow()
		b.interrupt(b.drafter, how, func(s *officer.Session) {
			plan := b.prepare(s, target, log)
			b.must(plan.Send(b.Context(), s, review.Consent{}))
			if failed := plan.Err() != nil; failed != how.happened {
				b.Errorf("%+v: the act reports %v", *how, plan.Err())
			}
		})
		time.Sleep(time.Second)
		unsent, err := flood.Unsent(b.Context(), b.drafter)
		b.must(err)
		if (len(unsent) == 1) != how.happened {
			b.Fatalf("%+v: %d acts are unsent", *how, len(unsent))
		}
		if hasLog {
			b.send(b.prepare(b.drafter, target, log))
		} else if how.happened {
			plan, err := flood.Resume(b.Context(), b.drafter, b.format, unsent[0].Name)
			b.must(err)
			b.send(plan)
		}
		b.releaseOnce()
		b.wantEachGot(kind, fmt.Sprintf("%+v", *how))
	})
}

// Promise: wherever a release stops, the same id releases the rest. The drafter may repeat the act
// in between, and nothing is signed twice.
func TestActIsRepeatedDuringItsRelease(t *testing.T) {
	withFloods(t, func(b *flooded) {
		eachStop(ways, func(how *stop) {
			target, log := b.newTarget(), logOfNow()
			plan := b.prepare(b.drafter, target, log)
			b.send(plan)
			id := plan.Lines[0].Sent.Statement.ID
			b.interrupt(b.releaser, how, func(s *officer.Session) {
				r, err := flood.FindRelease(b.Context(), s, b.format, id.String())
				b.must(err)
				b.must(r.Send(b.Context(), s, review.Consent{}))
				if failed := r.Err() != nil; failed != how.happened {
					b.Errorf("%+v: the release reports %v", *how, r.Err())
				}
			})
			b.send(b.prepare(b.drafter, target, log))
			b.release(id)
			b.wantEachGot(hotline.KindInquiry, fmt.Sprintf("%+v", *how))
		})
	})
}

// Promise: a release of the first attempt's drafts, while the drafter reads the review of the
// second, costs no state its list and brings none a second one.
func TestReleaseOvertakesARepeatedAct(t *testing.T) {
	withFloods(t, func(b *flooded) {
		eachStop(ways[:1], func(how *stop) {
			target, log := b.newTarget(), logOfNow()
			b.interrupt(b.drafter, how, func(s *officer.Session) {
				b.must(b.prepare(s, target, log).Send(b.Context(), s, review.Consent{}))
			})
			again := b.prepare(b.drafter, target, log)
			b.releaseOnce()
			b.send(again)
			b.releaseOnce()
			b.wantEachGot(hotline.KindInquiry, fmt.Sprintf("%+v", *how))
		})
	})
}

// Promise: of two reviews of what is missing, as in two windows, only the first signs it.
func TestTwoRepetitionsSignOnce(t *testing.T) {
	withFloods(t, func(b *flooded) {
		eachStop(ways[:1], func(how *stop) {
			target := b.newTarget()
			b.send(b.prepare(b.drafter, target, logOfNow()))
			b.releaseOnce()
			b.wantEachGot(hotline.KindInquiry, "the first round")
			log := logOfNow()
			b.interrupt(b.drafter, how, func(s *officer.Session) {
				b.must(b.prepare(s, target, log).Send(b.Context(), s, review.Consent{}))
			})
			first, second := b.prepare(b.drafter, target, log), b.prepare(b.drafter, target, log)
			b.send(first)
			if err := second.Send(b.Context(), b.drafter, review.Consent{}); err != nil && fault.Explain(err).Code != string(hotline.CodeDuplicate) {
				b.Fatal(err)
			}
			b.releaseOnce()
			b.wantEachGot(hotline.KindInformation, fmt.Sprintf("%+v", *how))
		})
	})
}

// Promise: the sources of a state in another convention of ours are not passed off as nobody's.
func TestFloodNamesTheStateOfAnotherConvention(t *testing.T) {
	withFloods(t, func(b *flooded) {
		other := filepath.Join(b.drafter.Settings.Home, "nuclear")
		b.must(os.Mkdir(other, 0o700))
		b.must(os.WriteFile(filepath.Join(other, home.SettingsFile),
			fmt.Appendf(nil, "party = 'XB'\nconvention = '%s'\n", hotline.ID{1}), 0o600))
		b.must(os.WriteFile(filepath.Join(other, "networks-received.json"), []byte(`{"XD": "100.40.0.0/24\n"}`), 0o600))
		log := strings.ReplaceAll(logOfNow(), networks["XC"], "100.40.0")
		notes := b.prepare(b.drafter, b.newTarget(), log).Notes
		count := strconv.Itoa(sourcesOfEach)
		there := b.format.Text("write.flood-other-convention", "instrument", "nuclear", "parties", b.format.PartyName("XD"), "count", count)
		if !slices.Contains(notes, there) || slices.Contains(notes, b.format.Text("write.flood-unlisted", "count", count)) {
			b.Errorf("the notes are %q", notes)
		}
	})
}
