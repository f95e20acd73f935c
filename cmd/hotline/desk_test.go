package main

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/testscript"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/node"
	"example.org/hotline/ops/party/config"
	"example.org/hotline/testnet/network"
	"example.org/hotline/testnet/quick"
	"example.org/hotline/testnet/story"
)

// init turns the test program into the process of a node if its arguments say so.
func init() {
	if len(os.Args) == 3 && os.Args[1] == "node" {
		if err := network.RunNode(os.Args[2]); err != nil {
			os.Stderr.WriteString(err.Error() + "\n")
			os.Exit(1)
		}
		os.Exit(0)
	}
}

// patience ends a test that hangs. No test measures it.
const patience = 3 * time.Minute

// scene is a running network of two parties, with the events that the scripts have received.
type scene struct {
	net     *network.Network
	nodes   map[hotline.Party]*node.Node
	watches map[string]*network.Watch
	ctx     context.Context // ends with the script
	log     stream          // of all nodes

	instrument string // of all nodes
}

// TestDesk runs the scripts in testdata/desk against two parties of one node each: the
// commands of officers, their output, and the effect on the other side.
func TestDesk(t *testing.T) {
	terms, _ := hotline.Profile("crisis")
	runScenes(t, "desk", terms)
}

// TestExampleDrill runs the shipped example of an exercise, with each officer at their own machine.
func TestExampleDrill(t *testing.T) {
	quick.Omit(t, "a whole exercise between real groups")
	terms := patientTerms()
	// The last warning is left until this is over. The script's own marks judge the first.
	terms.Acknowledge[hotline.Flash-1] = 1000
	runScenes(t, "drill", terms)
}

// Promise: at the terminal, each kind of member can do its part, and is told why it cannot do more.
func TestMembers(t *testing.T) {
	quick.Omit(t, "five real groups")
	runScenes(t, "members", patientTerms(), func(o *network.Options) {
		o.Parties, o.Suite, o.Sensor = 5, hotline.Suite3, false
		o.Members = func(m []hotline.Member) { m[2].Secretariat, m[3].Technical, m[4].Adviser = true, true, true }
	})
}

// patientTerms returns the demonstration's terms with deadlines that no script misses, however busy
// the machine is. A test shortens the one that it waits for.
func patientTerms() hotline.Terms {
	hour := time.Hour.Milliseconds()
	all := hotline.Durations{hour, hour, hour, hour}
	t := network.DemoTerms()
	t.Assess, t.AlertCap, t.Ratify, t.LineTest, t.LineReply = hour, hour, hour, hour, hour
	t.Alert, t.NextPath, t.NonDelivery, t.Acknowledge = all, all, all, all
	return t
}

// runScenes runs each script in a directory below testdata on a network of its own.
func runScenes(t *testing.T, dir string, terms hotline.Terms, changes ...func(*network.Options)) {
	options := network.Options{Parties: 2, Nodes: 1, Terms: terms, Suite: hotline.Suite2,
		Territory: []string{"198.51.100.0/24", "2001:db8:a::/48"}, Sensor: true}
	for _, change := range changes {
		change(&options)
	}
	runScripts(t, dir, testscript.Params{
		Setup: func(env *testscript.Env) error {
			options := options
			options.Dir = filepath.Join(env.WorkDir, "net")
			ctx, cancel := context.WithCancel(context.Background())
			s := &scene{watches: map[string]*network.Watch{}, ctx: ctx}
			env.Values["scene"] = s
			env.Defer(func() {
				cancel()
				if err := s.close(); err != nil {
					t.Error(err)
				}
			})
			if err := s.start(t, options); err != nil {
				return err
			}
			return s.setup(env)
		},
		Condition: func(name string) (bool, error) { return name == fmt.Sprint("suite", options.Suite), nil },
		Cmds: map[string]func(*testscript.TestScript, bool, []string){"capture": capture,
			"await": await, "next": awaitKind, "decrypt": decryptAll, "halt": halt, "shorten": shorten,
			"follow": follow, "attack": attack, "proposed": proposedReply, "manual": typeManual, "typed": typedAll,
			"cautioned": cautioned, "down": awaitDown, "served": appendAccessLog, "lists": listsExactly, "rerun": rerun,
			"drafts": makeDrafts, "sealed": keepsNoTrace, "unread": unread, "filed": awaitFileListed},
	})
}

// start makes a network with one node for each party, and runs the nodes in this process.
func (s *scene) start(t *testing.T, options network.Options) (err error) {
	if s.net, err = network.New(options); err != nil {
		return err
	}
	s.nodes = map[hotline.Party]*node.Node{}
	for _, p := range s.net.Parties {
		c, err := config.Load(filepath.Join(filepath.Dir(p.Nodes[0].Log), "hotlined.toml"))
		if err != nil {
			return err
		}
		c.Instrument = s.instrument
		n, err := node.Open(c, node.Options{Passphrase: []byte(network.Passphrase),
			Logger: slog.New(slog.NewTextHandler(&s.log, nil)), Fatal: func(err error) { t.Error(err) }})
		if err != nil {
			return err
		}
		s.nodes[p.Code] = n
	}
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	return s.net.Ready(ctx)
}

func (s *scene) close() (err error) {
	for _, w := range s.watches {
		w.Close()
	}
	if s.net != nil {
		err = s.net.Close()
	}
	for _, n := range s.nodes {
		err = errors.Join(err, n.Close())
	}
	return err
}

// setup names the officers to a script, and watches each party so that no event is missed.
func (s *scene) setup(env *testscript.Env) error {
	env.Setenv("EXAMPLE", filepath.Join(packageDir, "../../ops/deploy/drill.example.toml"))
	env.Setenv("NOW", time.Now().UTC().Format(time.RFC3339))
	if err := copyManuals(env); err != nil {
		return err
	}
	for _, p := range s.net.Parties {
		for _, o := range p.Officers {
			env.Setenv(strings.ReplaceAll(o.Name, "-", "_"), "--home="+o.Home)
		}
		w, err := p.Officer("L2").Watch(s.ctx)
		if err != nil {
			return err
		}
		s.watches[string(p.Code)] = w
	}
	return nil
}

// capture NAME REGEXP sets a variable to the first group of a match in the last output.
func capture(ts *testscript.TestScript, _ bool, args []string) {
	if len(args) != 2 {
		ts.Fatalf("usage: capture NAME REGEXP")
	}
	m := regexp.MustCompile(args[1]).FindStringSubmatch(ts.ReadFile("stdout") + ts.ReadFile("stderr"))
	if len(m) != 2 {
		ts.Fatalf("no match of %s in the output", args[1])
	}
	ts.Setenv(args[0], m[1])
}

// await PARTY EVENT ID waits until the party's desk has heard of the statement. The event
// "overdue" is a missed deadline towards another party.
func await(ts *testscript.TestScript, _ bool, args []string) {
	if len(args) != 3 {
		ts.Fatalf("usage: await PARTY EVENT ID")
	}
	ts.Value("scene").(*scene).awaitEvent(ts, args[0], strings.Join(args, " "), func(e *desk.Event) bool {
		missed := args[1] == "overdue" && e.Overdue && e.Duty.Recorded()
		return (missed || e.Type == desk.EventType(args[1])) && strings.HasPrefix(e.ID.String(), args[2])
	})
}

// attack lets XB's sensor see an attack, and waits until XB's group has its hit.
func attack(ts *testscript.TestScript, _ bool, _ []string) {
	s := ts.Value("scene").(*scene)
	ts.Check(story.Attack(s.net))
	s.awaitEvent(ts, "XB", "a hit waits", func(e *desk.Event) bool {
		return e.Type == desk.EventWake && e.Office == "operator"
	})
}

// halt PARTY ends the party's node. "stop" is taken: it ends the script as passed.
func halt(ts *testscript.TestScript, _ bool, args []string) {
	s, party := ts.Value("scene").(*scene), hotline.Party(args[0])
	ts.Check(s.nodes[party].Close())
	delete(s.nodes, party)
}

// shorten FILE writes the example drill, in which each minute of the timeline takes 50 ms.
func shorten(ts *testscript.TestScript, _ bool, args []string) {
	text, err := os.ReadFile(ts.Getenv("EXAMPLE"))
	ts.Check(err)
	short := regexp.MustCompile(`(?m)^at = "([0-9]+)m"$`).ReplaceAllStringFunc(string(text), func(line string) string {
		minutes, err := strconv.Atoi(strings.Trim(line, `at ="m`))
		ts.Check(err)
		return fmt.Sprintf("at = %q", (time.Duration(minutes) * 50 * time.Millisecond).String())
	})
	ts.Check(os.WriteFile(ts.MkAbs(args[0]), []byte(short), 0o600))
}
