package node_test

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	formats "github.com/transparency-dev/formats/note"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/export"
	"example.org/hotline/hotline/audit/render"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/ops/party/config"
	"example.org/hotline/testnet/long"
	"example.org/hotline/testnet/outside"
	"example.org/hotline/testnet/quick"
)

// writeExport writes a node's export to a new directory.
func (p *party) writeExport(t *testing.T, i int) string {
	log, err := tlog.Open(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	defer log.Close()
	var last *desk.ExportChunk
	dir := filepath.Join(t.TempDir(), "export")
	err = p.nodes[i].Handle(t.Context(), desk.Officer{Name: p.Name("A1"), Roles: hotline.Roles},
		&desk.Request{Export: &desk.ExportRequest{}}, func(r *desk.Reply) error {
			last = r.Export
			return log.Append(last.Entries...)
		})
	if err == nil {
		err = export.WriteFullExport(dir, log, last.Checkpoint, last.Cosigned)
	}
	if err != nil {
		t.Fatal(err)
	}
	return dir
}

// untilOutsideCosigned waits until the node exports a line of witness.example for at least size
// entries.
func (p *party) untilOutsideCosigned(t *testing.T, i int, size uint64) {
	t.Helper()
	until(t, "the outside witness cosigns "+string(p.Code), func() bool {
		_, note, _ := p.exported(t, i)
		c, err := tlog.ClaimedCheckpoint(note)
		return err == nil && c.Size >= size && bytes.Contains(note, []byte("— witness.example "))
	})
}

// Promise: a real witness cosigns both logs of two parties once it knows their keys, which ready
// names. The report names the witness if the auditor gives its key, and only then. When it refuses
// another history of a log, ready says so.
func TestRealOutsideWitness(t *testing.T) {
	long.Test(t, "it starts a witness's process")
	t.Parallel()
	witness := outside.StartWitness(t)
	w := prepare(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
	a, b := w.parties["XA"], w.parties["XB"]
	for _, p := range w.parties {
		p.cfgs[0].Witnesses = []config.Witness{{URL: witness.URL, Key: witness.Key}}
		w.startAll(p)
	}
	w.ready()
	for _, p := range w.parties {
		awaitFindingText(t, p.nodes[0], ready.WitnessRefuses, "give its operator ")
		witness.Learn(t, regexp.MustCompile(`hotline/[^\s;]+`).FindString(finding(p.nodes[0], ready.WitnessRefuses).Text))
		p.untilOutsideCosigned(t, 0, 1)
	}
	a.untilOutsideCosigned(t, 0, a.submit(t, 0, a.Text(now(), "XB", "the first history")).Index+1)
	checkReportOnWitness(t, witness.Key, a.writeExport(t, 0), b.writeExport(t, 0))
	if f := finding(a.nodes[0], ready.WitnessRefuses); f != nil {
		t.Errorf("the finding stays: %v", f)
	}

	// XA begins its log again with the same keys, and without XB, which would stop that.
	size := a.status(t).Size
	a.stop(t, 0)
	b.stop(t, 0)
	a.cfgs[0].Data = t.TempDir()
	removeHasRunMark(t, a.cfgs[0])
	a.nodes[0] = w.start(a.cfgs[0])
	awaitFindingText(t, a.nodes[0], ready.WitnessRefuses, "our log has been forked")
	for n := 0; a.status(t).Size <= size; n++ {
		a.submit(t, 0, a.Text(now(), "XB", fmt.Sprint("another history ", n)))
	}
	awaitFindingText(t, a.nodes[0], ready.WitnessRefuses, "does not extend the one that it has cosigned")
}

func checkReportOnWitness(t *testing.T, verifierKey string, exports ...string) {
	key, err := tlog.ParseCosigner(verifierKey)
	if err != nil {
		t.Fatal(err)
	}
	for _, given := range [][]tlog.Cosigner{nil, {key, key}} {
		r, err := audit.Replay(t.Context(), exports, audit.Options{TempDir: t.TempDir(), Witnesses: given})
		if err != nil {
			t.Fatal(err)
		}
		var page, text, conclusion bytes.Buffer
		if err := errors.Join(render.WriteHTMLReport(r, &page, codebook.English), render.WriteReport(r, &text, render.TextOptions{}),
			render.WriteConclusion(r, &conclusion, codebook.English), r.Close()); err != nil {
			t.Fatal(err)
		}
		if r.ExitCode() != audit.ExitClean || strings.Count(page.String(), "witness.example") != len(given) ||
			strings.Count(text.String(), "witness.example") != len(given) ||
			strings.Count(conclusion.String(), "witness.example") != len(given) ||
			strings.Contains(text.String(), "cosignature by an unknown key") != (given == nil) {
			t.Errorf("with %d keys:\n%s%s", len(given), &text, &conclusion)
		}
	}
}

// Promise: every node of a group exports the line of an outside witness, also while another witness
// hangs and a third answers with a key that is not its own. That one is a finding. A line that a
// witness adds under a party's name is dropped.
func TestOutsideWitnessesThatFail(t *testing.T) {
	quick.Omit(t, "a long story of several nodes")
	t.Parallel()
	w := prepare(t, hotlinetest.Terms("crisis"), 3, "XA", "XB")
	a := w.parties["XA"]
	serve := func(name string, answer func(tlog.Checkpoint, *keys.Private) []byte) config.Witness {
		key := a.Key(keys.Ed25519, name)
		s := httptest.NewServer(http.HandlerFunc(func(out http.ResponseWriter, r *http.Request) {
			body, _ := io.ReadAll(r.Body) // a short body does not parse
			if x, err := tlog.ParseExtension(body); err == nil && answer != nil {
				c, _ := tlog.ClaimedCheckpoint(x.Note)
				out.Write(answer(c, key))
				return
			}
			<-r.Context().Done()
		}))
		t.Cleanup(s.Close)
		verifierKey, err := formats.VKeyToCosignatureV1(tlog.VerifierKey(name, key.Public()))
		if err != nil {
			t.Fatal(err)
		}
		return config.Witness{URL: s.URL, Key: verifierKey}
	}
	line := func(c tlog.Checkpoint, name string, key *keys.Private) []byte {
		b, _ := tlog.Cosign(c, name, 1, key) // no line is a refusal
		return b
	}
	witnesses := []config.Witness{serve("hangs.example", nil),
		serve("witness.example", func(c tlog.Checkpoint, key *keys.Private) []byte {
			return slices.Concat(line(c, "hotline/XC/witness", key), line(c, "witness.example", key))
		}),
		serve("lies.example", func(c tlog.Checkpoint, _ *keys.Private) []byte { return line(c, "lies.example", a.Witness) })}
	for _, c := range a.cfgs {
		c.Witnesses = witnesses
	}
	for _, p := range w.parties {
		w.startAll(p)
	}
	w.ready()
	for i := range a.nodes {
		a.untilOutsideCosigned(t, i, 1)
		awaitFindingText(t, a.nodes[i], ready.WitnessRefuses, "lies.example does not cosign our log: its answer has no cosignature")
		if _, note, _ := a.exported(t, i); bytes.Contains(note, []byte("hotline/XC")) {
			t.Errorf("node %d exports:\n%s", i, note)
		}
	}
}
