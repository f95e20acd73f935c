package testnet

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/render"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/party/ceremony"
	"example.org/hotline/testnet/faults"
	"example.org/hotline/testnet/long"
	"example.org/hotline/testnet/network"
)

// release09 is the last release that said nothing of what a majority does to a party.
const release09 = "aae2a2d6"

// outvoted is a network of three parties, in which XA and XB amend the convention without XC.
type outvoted struct {
	*amendment
	xc     *network.Party
	xcDesk string
}

// Promise: a state learns what it gives away before it signs, and what the others have done with it
// afterwards, also if it still runs release 0.9. Nobody is accused of what another may have signed.
func TestOutvotedState(t *testing.T) {
	long.Test(t, "builds the released version and starts networks of processes")
	needCommit(t, release09)
	old, current := t.TempDir(), t.TempDir()
	programs := amendment{t: t, oldNode: []string{filepath.Join(old, "testnet"), "node"},
		oldDesk: filepath.Join(old, "hotline"), newDesk: filepath.Join(current, "hotline")}
	programs.must(network.BuildCommit(t.Context(), old, release09, "testnet", "hotline"))
	programs.must(network.BuildWithEdits(t.Context(), current, nil, "hotline"))
	t.Run("scripts", func(t *testing.T) { foundByScripts(t, programs) })
	for _, c := range []struct {
		name  string
		oldXC bool
		play  func(*outvoted)
	}{
		{"root key", false, (*outvoted).replaceRootKey},
		{"root key of 0.9", true, (*outvoted).replaceRootKey},
		{"reservation", false, (*outvoted).strikeReservation},
		{"expulsion", false, (*outvoted).expel},
		{"expulsion of 0.9", true, (*outvoted).expel},
		{"withdrawal", false, (*outvoted).withdrawWarning},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			c.play(startOutvoted(t, programs, c.oldXC))
		})
	}
}

// foundByScripts founds conventions of three with --yes, and with answers through a pipe.
func foundByScripts(t *testing.T, a amendment) {
	a.t = t
	dir := t.TempDir()
	pass := filepath.Join(dir, "pass")
	a.must(os.WriteFile(pass, []byte("secret\n"), 0o600))
	setUp := func(program, folder, input string, args ...string) (stdout, stderr string) {
		var out, complaints strings.Builder
		code := filepath.Base(folder)
		cmd := exec.CommandContext(t.Context(), program, append([]string{"setup", folder, "--party", code, "--no-start",
			"--node", "192.0.2." + map[string]string{"XA": "1", "XB": "2", "XC": "3"}[code], "--kdf", "testnet",
			"--passphrase", "file:" + pass}, args...)...)
		cmd.Dir, cmd.Stdin, cmd.Stdout, cmd.Stderr = dir, strings.NewReader(input), &out, &complaints
		if err := cmd.Run(); err != nil {
			t.Fatalf("%v: %v\n%s%s", cmd.Args, err, &out, &complaints)
		}
		return out.String(), complaints.String()
	}
	setUp(a.newDesk, "XB", "", "--yes")
	setUp(a.newDesk, "XC", "", "--yes")
	setUp(a.oldDesk, "XA", "", "--yes")
	draft := func(program, name, input string, args ...string) (file string, d *ceremony.ConventionDraft) {
		folder := filepath.Join(name, "XA")
		a.must(os.CopyFS(filepath.Join(dir, folder), os.DirFS(filepath.Join(dir, "XA"))))
		a.must(exec.Command("chmod", "-R", "go=", filepath.Join(dir, folder)).Run())
		setUp(program, folder, input, append(args, "--from", "XB/public", "--from", "XC/public")...)
		file = filepath.Join(dir, folder, "public", "convention.toml")
		text, err := os.ReadFile(file)
		a.must(err)
		d, err = ceremony.ParseConventionDraft(text)
		a.must(err)
		return file, d
	}
	const answers = "yes\nyes\nA name\nstandard\nyes\n"
	for name, c := range map[string]struct {
		input string
		args  []string
	}{"yes": {"", []string{"--yes"}}, "pipe": {answers, nil}} {
		_, was := draft(a.oldDesk, name+"-old", c.input, c.args...)
		_, is := draft(a.newDesk, name+"-new", c.input, c.args...)
		is.Convention.ValidFrom = was.Convention.ValidFrom
		if !slices.Equal(hotline.MustMarshal(&is.Convention), hotline.MustMarshal(&was.Convention)) || len(is.Missing()) != 2 {
			t.Errorf("%s: setup has signed\n%+v\nand release 0.9\n%+v", name, is.Convention, was.Convention)
		}
	}

	file, d := draft(a.newDesk, "alone", "", "--yes")
	d.Convention.Amend, d.Signers[0].Signature = hotline.Share{Num: 1, Den: 3}, nil
	a.must(d.Save(file, ceremony.ReplaceDraft))
	for _, code := range []string{"XB", "XC"} {
		const warning = "WARNING: one party alone meets the share of 1/3"
		stdout, stderr := setUp(a.newDesk, code, "", "--yes", "--from", filepath.Dir(file))
		if !strings.Contains(stderr, warning) || strings.Contains(stdout, warning) {
			t.Errorf("%s prints\n%s\nand on standard error\n%s", code, stdout, stderr)
		}
	}
}

func startOutvoted(t *testing.T, a amendment, oldXC bool) *outvoted {
	a.t = t
	terms := network.FaultTerms()
	terms.LineTest, terms.Alert[hotline.Priority-1] = 0, (45 * time.Second).Milliseconds()
	w, err := network.New(network.Options{Dir: filepath.Join(t.TempDir(), "net"), Parties: 3, Nodes: 1, Terms: terms,
		Suite:   hotline.Suite3,
		Members: func(m []hotline.Member) { m[2].Reservations = []string{hotline.ReserveAutomaticAlert} }})
	a.must(err)
	a.closeAtEnd(w)
	a.Trial = &faults.Trial{Net: w, XA: w.Parties[0], XB: w.Parties[1]}
	x := &outvoted{amendment: &a, xc: w.Parties[2], xcDesk: a.newDesk}
	if oldXC {
		x.xcDesk = a.oldDesk
		network.SetProgram(x.xc.Nodes[0], a.oldNode)
		a.must(network.WriteBackwardCompatibleConfig(x.xc.Nodes[0]))
	}
	a.must(w.StartAndAwaitReady(t.Context()))
	return x
}

func (a *amendment) closeAtEnd(w *network.Network) {
	a.t.Cleanup(func() {
		if a.t.Failed() {
			a.t.Log(w.Tails())
		}
		a.must(w.Close())
	})
}

// publishAtXA hands a document to XA, whose nodes pass it on.
func (x *outvoted) publishAtXA(raw []byte) {
	_, err := x.XA.Officer("T1").Ask(x.t.Context(), &desk.Request{Publish: &desk.PublishRequest{Document: raw}})
	x.must(err)
}

// amend has XA and XB change the convention at once, and returns the item that XC's nodes then
// list.
func (x *outvoted) amend(edit func(*hotline.Convention)) desk.Item {
	c, err := x.Net.SignAmendment(edit, x.XA, x.XB)
	x.must(err)
	x.publishAtXA(c.Raw)
	return x.awaitAmendmentAtXC()
}

func (x *outvoted) awaitAmendmentAtXC() (item desk.Item) {
	x.until("XC lists the amendment", func() error {
		r, err := x.xc.Officer("A1").Ask(x.t.Context(), &desk.Request{Status: &desk.StatusRequest{Attention: true}})
		if err != nil {
			return err
		}
		i := slices.IndexFunc(r.Attention.Items, func(it desk.Item) bool { return it.Version == 2 })
		if i < 0 {
			return os.ErrNotExist
		}
		item = r.Attention.Items[i]
		return nil
	})
	return item
}

func (x *outvoted) replaceRootKey() {
	ctx := x.t.Context()
	earlier, _, err := x.xc.Officer("O1").Say(ctx, network.UnsignedText(hotline.Routine, "XA", "True words."))
	x.must(err)
	x.read(x.newDesk, x.XA, earlier.ID.String())
	for range 8 { // so that the true log reaches the place of the false words
		_, _, err := x.xc.Officer("O1").Say(ctx, network.UnsignedDetection(hotline.Routine, "Seen."))
		x.must(err)
	}
	impostor, err := x.Net.Impostor(filepath.Join(x.t.TempDir(), "false"), x.xc, x.XA, x.XB)
	x.must(err)
	x.closeAtEnd(impostor)
	x.publishAtXA(impostor.Documents.Convention().Raw)
	if item := x.awaitAmendmentAtXC(); item.Cause != desk.CauseRootKey {
		x.t.Errorf("XC lists %+v", item)
	}
	x.publishAtXA(impostor.Documents.Directory("XC").Raw)
	x.must(impostor.Start(ctx))
	var words *hotline.Statement
	x.until("the false XC writes", func() (err error) {
		words, _, err = impostor.Parties[0].Officer("O1").Say(ctx, network.UnsignedText(hotline.Immediate, "XB", "False words."))
		return err
	})

	const notice = "root key that XA, XB named for XC"
	oneLine := func(p *network.Party, args ...string) string {
		return strings.Join(strings.Fields(x.run(x.newDesk, p.Officer("L1"), args...)), " ")
	}
	x.read(x.newDesk, x.XB, words.ID.String(), "False words.")
	x.must(contains(oneLine(x.XB, "show", words.ID.String()), notice))
	x.must(contains(oneLine(x.XB, "status"), notice))
	if shown := oneLine(x.XA, "show", earlier.ID.String()); strings.Contains(shown, notice) {
		x.t.Errorf("what XC signed before is marked: %s", shown)
	}
	r, err := x.XB.Officer("L1").Ask(ctx, &desk.Request{Documents: &desk.DocumentsRequest{LongKnown: true}})
	if x.must(err); len(r.Documents.LongKnown) > 0 {
		x.t.Errorf("long known are %v", r.Documents.LongKnown)
	}

	var exports []string
	for _, p := range x.Net.Parties {
		exports = append(exports, filepath.Join(x.t.TempDir(), string(p.Code)))
		_, err := p.Export(ctx, exports[len(exports)-1])
		x.must(err)
	}
	report, err := audit.Replay(ctx, exports, audit.Options{TempDir: x.t.TempDir()})
	x.must(err)
	defer report.Close()
	var text strings.Builder
	x.must(render.WriteReport(report, &text, render.TextOptions{}))
	x.t.Log(&text)
	for _, o := range report.Observations {
		if o.Party != "XC" || o.KeyNamedIn != 2 {
			x.t.Errorf("the audit accuses: %+v", o)
		}
	}
	if report.ExitCode() != audit.ExitProtocol || strings.Contains(text.String(), "concerning XC") {
		x.t.Errorf("the audit ends with %d", report.ExitCode())
	}
	x.must(contains(text.String(), "either XC broke the rule, or the holder of the key that XA and XB named"))
}

func (x *outvoted) strikeReservation() {
	item := x.amend(func(c *hotline.Convention) { c.Member("XC").Reservations = nil })
	status := x.run(x.xcDesk, x.xc.Officer("A1"), "status")
	if item.Duty.Precedence != hotline.Immediate || !strings.Contains(status, "We have not signed it") ||
		strings.Contains(status, "Nothing needs you") {
		x.t.Errorf("XC lists %+v, and shows\n%s", item, status)
	}
}

func (x *outvoted) expel() {
	item := x.amend(func(c *hotline.Convention) { c.Parties = c.Parties[:2] })
	if x.xcDesk == x.newDesk && item.Duty.Precedence != hotline.Immediate {
		x.t.Errorf("XC lists %+v", item)
	}
	x.until("XC knows that it has left", func() error {
		out, _ := x.try(x.xcDesk, x.xc.Officer("A1"), "ready") // it fails, because XC is not ready
		return contains(out, "has not listed us")
	})
	x.must(network.AwaitStatus(x.t.Context(), x.XA, "XA closes the line", func(v *desk.StatusView) error {
		if slices.ContainsFunc(v.Peers, func(p desk.PeerView) bool { return p.Party == "XC" && p.Link == desk.LinkUp }) {
			return os.ErrExist
		}
		return nil
	}))
}

func (x *outvoted) withdrawWarning() {
	const note = "Words of one operator."
	detection := x.send(x.newDesk, x.XA, "adopt", "--text", "Told by telephone.", "--precedence", "PRIORITY")
	x.send(x.newDesk, x.XA, "assess", detection, "--verdict", "notifiable", "--notify", "XB", "--nature", "attack",
		"--category", "other", "--relation", "origin", "--state", "ongoing", "--answer", "yes,yes,no,yes", "--note", note)
	draft := x.send(x.newDesk, x.XA, "send", "alert", detection, "--releaser", "XA-R1", "--text", "It must not leave.")
	out := strings.Join(strings.Fields(x.run(x.newDesk, x.XA.Officer("R1"), "withdraw", draft)), " ")
	if x.t.Log(out); strings.Contains(out, "nothing was sent") {
		x.t.Error("the desk says that nothing was sent")
	}
	x.must(contains(out, note))
	x.must(contains(out, "If no warning is released by about 20"))
	x.must(contains(out, "our group sends this assessment to XB"))
	x.until("the words reach XB", func() error {
		out, err := x.try(x.newDesk, x.XB.Officer("L1"), "status")
		if err != nil {
			return err
		}
		return contains(out, note)
	})
}
