package testnet

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/party/ceremony"
	"example.org/hotline/testnet/faults"
	"example.org/hotline/testnet/long"
	"example.org/hotline/testnet/network"
	"example.org/hotline/testnet/story"
)

// amendment is a network of two parties, with the programs of an older release beside these.
type amendment struct {
	*faults.Trial
	t                *testing.T
	oldNode          []string
	oldDesk, newDesk string
}

// Promise: an amendment to suite 3 loses nothing under traffic, and open cases end under the new
// suite, also while the groups and desks are half-way through an update.
func TestAmendmentToSuite3UnderTraffic(t *testing.T) {
	long.Test(t, "builds the released version and starts six processes")
	a := startMixed(t, hotline.Suite2, network.FaultTerms())
	xa, xb := a.XA, a.XB
	stop := a.traffic()
	inquiry, alert, unalerted := a.openCases()

	next, file := a.signAmendment()
	a.leadWith(xb, true)
	a.importAt(xb, file)
	a.update(xa.Nodes[0])
	a.leadWith(xa, false)
	a.importAt(xa, file)
	a.until("the amendment is in force", func() error {
		s, err := xa.Officer("U1").Status(t.Context())
		if err == nil && s.ConventionVersion != 2 || network.Now() < next.ValidFrom {
			err = fmt.Errorf("not before %s", story.FormatTime(next.ValidFrom))
		}
		return err
	})
	a.finishCases(inquiry, alert, unalerted)
	stop()
	for _, p := range a.Net.Parties {
		a.until("no amendment waits at "+string(p.Code), func() error {
			text, err := a.amendmentFindings(p)
			if text != "" {
				err = fmt.Errorf("still found: %s", text)
			}
			return err
		})
	}
	a.must(a.CheckInvariants(t.Context()))
}

// traffic sends a few alerts a second from XA to XB until the result is called. They name version 1
// throughout, as a desk does that has not heard of the amendment.
func (a *amendment) traffic() (stop func()) {
	running, cancel := context.WithCancel(a.t.Context())
	done := make(chan struct{})
	go func() {
		defer close(done)
		for ctx := a.t.Context(); timing.Sleep(running, 300*time.Millisecond); {
			st, err := a.PrepareAlert(ctx, hotline.Priority)
			if err == nil {
				err = network.SubmitWithRetry(ctx, a.XA.Officer("O1"), st)
			}
			if err != nil && ctx.Err() == nil {
				a.t.Errorf("traffic: %v", err)
				return
			}
		}
	}()
	stop = func() { cancel(); <-done }
	a.t.Cleanup(stop)
	return stop
}

var pastedRow = time.Now().UTC().Format(time.RFC3339) + " tcp 198.51.100.77:51877 -> 203.0.113.60:443"

// openCases leaves an unanswered inquiry, a case with an alert and one without. New desks write the
// observations, and released desks release and read them.
func (a *amendment) openCases() (inquiry, alert, unalerted string) {
	xa, xb := a.XA, a.XB
	a.must(story.Attack(a.Net))
	var triage struct {
		Hits []struct {
			Key string
		}
	}
	a.until("an old node has the hit", func() error {
		o := network.CloneConnectedTo(xb.Officer("O1"), xb.Nodes[2])
		defer network.Disconnect(o)
		if s, err := o.Status(a.t.Context()); err != nil || s.Triage == 0 {
			return fmt.Errorf("no hit yet: %v", err)
		}
		return nil
	})
	listed := a.run(a.oldDesk, xb.Officer("O1"), "triage", "--json")
	a.must(json.Unmarshal([]byte(listed), &triage))
	hits := triage.Hits
	if len(hits) != 1 {
		a.t.Fatalf("hits %+v, want one", hits)
	}
	a.must(contains(listed, "198.51.100.20:40000"))
	inquiry = a.send(a.newDesk, xb, "inquire", hits[0].Key, "--releaser", "XB-R1")
	a.run(a.oldDesk, xb.Officer("R1"), "release", "--yes", inquiry)
	a.read(a.oldDesk, xa, inquiry, "198.51.100.20:40000")
	a.run(a.oldDesk, xa.Officer("L1"), "ack", inquiry)

	assess := func(program, id string, more ...string) {
		a.send(program, xa, append([]string{"assess", id, "--verdict", "notifiable", "--notify", "XB", "--nature", "attack",
			"--category", "other", "--relation", "origin", "--state", "ongoing", "--answer", "yes,yes,no,yes"}, more...)...)
	}
	told := a.send(a.newDesk, xa, "adopt", "--text", "Told by telephone.", "--precedence", "PRIORITY")
	assess(a.newDesk, told, "--observation", pastedRow)
	alert = a.send(a.newDesk, xa, "send", "alert", told, "--releaser", "XA-R1", "--text", "We look into it.")
	a.run(a.oldDesk, xa.Officer("R1"), "release", "--yes", alert)
	a.read(a.oldDesk, xb, alert, "198.51.100.77:51877")
	a.run(a.oldDesk, xb.Officer("L1"), "ack", alert)

	unalerted = a.send(a.oldDesk, xa, "adopt", inquiry, "--precedence", "PRIORITY")
	assess(a.oldDesk, unalerted)
	return inquiry, alert, unalerted
}

// finishCases ends what openCases began, and asks with a request, which only suite 3 has.
func (a *amendment) finishCases(inquiry, alert, unalerted string) {
	xa, xb := a.XA, a.XB
	deliver := func(from, to *network.Party, args ...string) *hotline.Statement {
		a.t.Helper()
		a.run(a.newDesk, from.Officer("O1"), "documents")
		id := a.send(a.newDesk, from, append(args, "--releaser", string(from.Code)+"-R1")...)
		a.run(a.newDesk, from.Officer("R1"), "release", "--yes", id)
		a.read(a.newDesk, to, id)
		parsed, err := ceremony.ParseID(id)
		a.must(err)
		_, st, err := to.Officer("U1").Show(a.t.Context(), parsed)
		if a.must(err); st.Header.ConventionVersion != 2 {
			a.t.Errorf("%s names version %d of the convention, want 2", st.Header.Kind, st.Header.ConventionVersion)
		}
		return st
	}
	deliver(xa, xb, "send", "alert", unalerted, "--text", "We have found the hosts.")
	deliver(xa, xb, "reply", inquiry, "--disposition", "final", "--text", "The hosts are shut off.")
	deliver(xa, xb, "send", "final", alert, "--state", "ended", "--text", "It has ended.")
	s, err := xa.Officer("U1").Status(a.t.Context())
	a.must(err)
	for _, d := range s.Duties {
		if d.Subject.String() == inquiry {
			a.t.Errorf("XA still owes %s on the inquiry", d.Class)
		}
	}
	asked := deliver(xb, xa, "inquire", "--to", "XA", "--request", "stop", "--observation", pastedRow, "--text", "Stop it.")
	reply := deliver(xa, xb, "reply", asked.ID.String(), "--disposition", "final", "--outcome", "stop=done", "--text", "Done.")
	if len(reply.Header.Outcomes) != 1 {
		a.t.Errorf("the reply has the outcomes %v, want one", reply.Header.Outcomes)
	}
}

// signAmendment returns version 2 of the convention, which only raises the suite, and its file.
func (a *amendment) signAmendment() (*hotline.SignedConvention, string) {
	before := a.Net.Documents.Convention()
	c := before.Convention
	c.Suite, c.ValidFrom = hotline.Suite3, network.Now()+hotline.Time((30*time.Second).Milliseconds())
	draft, err := ceremony.DraftConvention(c, before, nil, network.Now())
	a.must(err)
	for _, p := range a.Net.Parties {
		a.must(ceremony.SignConvention(draft, network.RootKeyOf(p)))
	}
	signed, err := draft.Finish(before)
	a.must(err)
	file := filepath.Join(a.t.TempDir(), "convention-2.cbor")
	a.must(os.WriteFile(file, signed.Raw, 0o600))
	return signed, file
}

// importAt imports a document as soon as the group's nodes have heard of each other's versions.
func (a *amendment) importAt(p *network.Party, file string) {
	a.until(string(p.Code)+" takes the amendment", func() error {
		_, err := a.try(a.newDesk, p.Officer("T1"), "documents", "import", file)
		return err
	})
}

// amendmentFindings returns the texts of a party's findings about amendments, as its leader has
// them.
func (a *amendment) amendmentFindings(p *network.Party) (text string, err error) {
	leader, err := p.Leader(a.t.Context(), nil)
	if err != nil {
		return "", err
	}
	o := network.CloneConnectedTo(p.Officer("T1"), leader)
	defer network.Disconnect(o)
	r, err := o.Ask(a.t.Context(), &desk.Request{Ready: &desk.ReadyRequest{}})
	if err != nil {
		return "", err
	}
	for _, f := range r.Ready.Findings {
		if f.Code == ready.AmendmentWaits {
			text += f.String() + "\n"
		}
	}
	return text, nil
}

// read waits until a party's liaison is shown a statement with these texts.
func (a *amendment) read(program string, p *network.Party, id string, want ...string) {
	a.t.Helper()
	var out string
	a.until(string(p.Code)+" has "+id, func() (err error) {
		out, err = a.try(program, p.Officer("L1"), "show", id)
		return err
	})
	for _, text := range want {
		a.must(contains(out, text))
	}
}

// send runs a command of a party's operator that signs a statement, and returns its id.
func (a *amendment) send(program string, p *network.Party, args ...string) string {
	a.t.Helper()
	var sent struct{ ID, Draft string }
	out := a.run(program, p.Officer("O1"), append(args, "--json")...)
	if err := json.Unmarshal([]byte(out), &sent); err != nil || sent.ID+sent.Draft == "" {
		a.t.Fatalf("%s prints no id: %v: %s", args[0], err, out)
	}
	return cmp.Or(sent.Draft, sent.ID)
}

func (a *amendment) run(program string, o *network.Officer, args ...string) string {
	a.t.Helper()
	out, err := a.try(program, o, args...)
	a.must(err)
	return out
}

func (a *amendment) try(program string, o *network.Officer, args ...string) (string, error) {
	var complaints strings.Builder
	cmd := exec.CommandContext(a.t.Context(), program, append([]string{"--home", o.Home}, args...)...)
	cmd.Stderr = &complaints
	out, err := cmd.Output()
	if err != nil {
		err = fmt.Errorf("%s %s: %w\n%s%s", program, strings.Join(args, " "), err, out, &complaints)
	}
	return string(out), err
}

func (a *amendment) until(what string, ask func() error) {
	a.t.Helper()
	a.must(network.PollEvery(a.t.Context(), 200*time.Millisecond, what, ask))
}

func (a *amendment) must(err error) {
	if a.t.Helper(); err != nil {
		a.t.Fatal(err)
	}
}

func contains(text, want string) error {
	if !strings.Contains(text, want) {
		return fmt.Errorf("%q is missing in: %s", want, text)
	}
	return nil
}
