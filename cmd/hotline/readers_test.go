package main

import (
	"context"
	"os"
	"path/filepath"
	"testing"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/testnet/desktest"
	"example.org/hotline/testnet/network"
	"example.org/hotline/testnet/quick"
)

// TestReaders defends that a response team gets all that its key may read, and takes no part for
// the whole. The key P1 of each party reads up to AMBER.
func TestReaders(t *testing.T) {
	quick.Omit(t, "a network for each script")
	runScenes(t, "readers", patientTerms(), func(o *network.Options) {
		o.Suite, o.Reader, o.Sensor = hotline.Suite3, hotline.ReaderAmber, false
	})
}

// Promise: a node that refuses the list of files, as older ones do to a reader, ends the wait for a
// file. A node that is only busy does not.
func TestRefusalEndsTheWaitForAFile(t *testing.T) {
	a, b := hotlinetest.NewParty("XA", "seat"), hotlinetest.NewParty("XB", "seat")
	desktest.Convene(hotline.Suite2, a, b)
	file := &hotline.File{Name: "log", Hash: hotline.ID{1}, Size: 1, TLP: hotline.TLPAmber,
		Sealed: &hotline.SealedFile{Hash: hotline.ID{2}, Size: 2, Key: "key"}}
	in := hotlinetest.In(hotlinetest.CaseOf(b.Detection(hotlinetest.Epoch)))
	h := b.Header(hotline.KindEvidence, hotlinetest.Epoch, hotlinetest.To("XA"), in)
	st := b.By(h, &hotline.Evidence{Obtained: 1, Text: "A log.", File: file}, "O1", "R1")
	blind, body, err := st.OpenSealed(a.Sealing)
	if err != nil {
		t.Fatal(err)
	}
	refusals := make(chan hotline.Code, 2)
	refusals <- hotline.CodeInternal
	refusals <- hotline.CodeDenied
	ctx, stop := context.WithTimeout(t.Context(), patience)
	defer stop()
	s := sessionAt(t, hostFunc(func(_ context.Context, req *desk.Request, send func(*desk.Reply) error) error {
		if req.Files == nil {
			v := &desk.ShowView{Item: desk.InboxItem{ID: st.ID}, Raw: st.Raw, Body: body, Blind: blind[:]}
			return send(&desk.Reply{Show: v})
		}
		select {
		case code := <-refusals:
			return hotline.Refuse(code, "no list")
		default:
			stop()
			return nil
		}
	}))
	err = s.Courier().AwaitFile(ctx, st.ID.String())
	if ctx.Err() != nil || len(refusals) > 0 || fault.Explain(err).Code != string(hotline.CodeDenied) {
		t.Errorf("the wait ends with %v, and %d refusals are left", err, len(refusals))
	}
}

// Promise: a desk asks a node of 0.13, which knows only the plain list of files, for that.
func TestFilesOfAnOlderNode(t *testing.T) {
	s := sessionAt(t, hostFunc(func(_ context.Context, req *desk.Request, send func(*desk.Reply) error) error {
		if err := hotline.Unmarshal(hotline.MustMarshal(req.Files), new(struct{}), hotline.MaxDeskMessage); err != nil {
			return err
		}
		return send(&desk.Reply{File: &desk.FileView{Sealed: hotline.ID{1}, Whole: true}})
	}))
	one, err := s.Connection().File(t.Context(), hotline.ID{1})
	if one == nil || err != nil {
		t.Errorf("one file: %v, %v", one, err)
	}
	if all, err := s.Connection().AllFiles(t.Context()); len(all) != 1 || err != nil {
		t.Errorf("all files: %v, %v", all, err)
	}
}

// Promise: a reader is refused a file whose label is stricter than that of its statement, also if
// it waits.
func TestReaderIsRefusedAStricterFile(t *testing.T) {
	quick.Omit(t, "a network")
	d := newOpenDesk(t, func(o *network.Options) { o.Reader = hotline.ReaderAmber })
	asked := d.release("XA", "XB", "inquire", "--to", "XB", "--question", "Yours?")
	path := filepath.Join(t.TempDir(), "secret.log")
	d.must(os.WriteFile(path, []byte("a line"), 0o600))
	var id string
	_, err := d.execute(t.Context(), "XA-O1", func(ctx context.Context, s *cli.Session) {
		m, err := s.Composer().Fill(ctx, form.Of(hotline.KindEvidence), asked, form.Answers{
			"text": {"Our log."}, "obtained": {"sensors"}, "attached": {path}, "releaser": {"XA-R1"}})
		d.must(err)
		m.Body.(*hotline.Evidence).File.TLP = hotline.TLPRed
		sent, err := s.Signer().Deliver(ctx, m)
		d.must(err)
		id = sent.Statement.ID.String()
	}, "look")
	d.must(err)
	d.run("XA-R1", "release", id, "--yes")
	d.run("XA-P1", "show", id)
	ctx, stop := context.WithTimeout(t.Context(), patience)
	defer stop()
	dir := t.TempDir()
	for _, wait := range []string{"--wait=false", "--wait"} {
		_, err := d.execute(ctx, "XA-P1", nil, "file", "save", id, dir, wait)
		if err == nil || fault.Explain(err).Code != string(hotline.CodeDenied) {
			t.Errorf("with %s: %v", wait, err)
		}
	}
	d.run("XA-L1", "file", "save", id, dir, "--wait")
}
