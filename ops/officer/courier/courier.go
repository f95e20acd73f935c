// Package courier moves envelopes and sealed files between an officer's machine and our group.
// Start at [Courier]: courier.go has the envelopes, file.go the files, and outbox.go what is still
// to be carried.
package courier

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/input/enclosed"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/officer/words"
)

// Courier moves envelopes and sealed files between this machine and our group.
type Courier struct {
	*query.Log
	Update func(context.Context) error // fetches newer documents
	// MarkSpared adds to another party's list of sources which of them we must not block.
	MarkSpared func(ctx context.Context, st *hotline.Statement, list []byte) ([]byte, error)
}

// Envelopes carry statements and receipts when there is no network line (SPEC §9.7). The group
// seals and opens them; the officer's machine only moves files.

// maxEnvelopes limits the files that one command reads.
const maxEnvelopes = 4096

// WriteEnvelopes writes an envelope to dir for each statement without a receipt of party to. An id,
// or its first digits, limits this to one statement. An older envelope with the same name is
// replaced: the content is the same.
func (s *Courier) WriteEnvelopes(ctx context.Context, to hotline.Party,
	id, dir string) (list []words.WrittenEnvelope, err error) {
	if info, err := os.Stat(dir); err != nil || !info.IsDir() {
		return nil, fault.Refuse(fault.CodeFile, "hotline envelope write PARTY DIR needs a directory that exists",
			"there is no directory %s", dir)
	}
	err = s.Conn.StreamOutgoingEnvelopes(ctx, &desk.OutgoingRequest{To: to, ID: id}, func(v *desk.OutgoingView) error {
		e, err := hotline.ParseEnvelope(v.Envelope)
		if err != nil {
			return fault.BadAnswer("%w", err)
		}
		f := e.Head.FileOf(v.Statement.ID.Short(), v.Envelope)
		if post := s.envelopeAddress(to); post != nil {
			f = f.WithAddressInName(*post)
		}
		path, err := writeEnvelope(dir, f)
		if err == nil {
			list = append(list, words.WrittenEnvelope{File: path, To: to, Post: s.envelopeAddress(to), OutgoingView: *v})
		}
		return err
	})
	for i := range list {
		if w := &list[i]; err == nil && w.Statement.Kind == hotline.KindEvidence {
			w.Sealed, err = s.writeSealedFile(ctx, w.Statement.ID, dir)
		}
	}
	if s.envelopeAddress(to) == nil || s.Offline() {
		return list, err
	}
	for i := range list { // tell the group which envelopes were actually written
		left := &desk.OutgoingRequest{To: to, ID: list[i].Statement.ID.String(), Left: true}
		err = cmp.Or(err, s.Conn.StreamOutgoingEnvelopes(ctx, left, func(*desk.OutgoingView) error { return nil }))
	}
	return list, err
}

// WaitingFor returns the statements that wait for a party's receipt and may travel in an envelope,
// the most urgent first. It writes no file.
func (s *Courier) WaitingFor(ctx context.Context, p hotline.Party) (list []words.WrittenEnvelope, err error) {
	err = s.Conn.StreamOutgoingEnvelopes(ctx, &desk.OutgoingRequest{To: p, List: true},
		func(v *desk.OutgoingView) error {
			list = append(list, words.WrittenEnvelope{Post: s.envelopeAddress(p), OutgoingView: *v})
			return nil
		})
	return list, err
}

func writeEnvelope(dir string, f hotline.EnvelopeFile) (string, error) {
	path := filepath.Join(dir, f.Name)
	return path, keys.Replace(path, f.Raw, 0o644)
}

// envelopeSource locates one envelope in a file that ReadEnvelopes reads, or holds the error from
// reading that file.
type envelopeSource struct {
	path string
	at   int                  // position of the envelope within its file
	head hotline.EnvelopeHead // the envelope's header; empty if the file holds no envelope
	view *desk.IncomingView
	err  error
	// skipped means that err only says why an entry of a directory, a mail or an archive was not
	// read.
	skipped bool
}

// ReadEnvelopes submits envelopes to the group, the most urgent first, and writes the receipts for
// their senders into the folder named by answers. Each path is a file, or a folder to search. A bad
// file does not stop the others. files lists the receipt files written.
func (s *Courier) ReadEnvelopes(ctx context.Context, paths []string,
	answers string) (list []words.EnvelopeOutcome, files []string, err error) {
	opened, err := scanEnvelopeFiles(paths)
	if err != nil {
		return nil, nil, err
	}
	handErr := s.submitEnvelopes(ctx, opened)
	if handErr == nil {
		// the receipts need the sealing keys of directories that came in the envelopes
		handErr = s.Update(ctx)
	}
	for _, f := range opened {
		list = append(list, s.envelopeOutcomes(f)...)
	}
	for _, path := range findSealedFiles(paths) {
		if handErr == nil {
			list = append(list, s.uploadSealedFile(ctx, path))
		}
	}
	files, err = s.writeReceipts(opened, answers)
	return list, files, cmp.Or(handErr, err)
}

// submitEnvelopes gives each envelope to the group. It ends early if no node can take any.
func (s *Courier) submitEnvelopes(ctx context.Context, opened []*envelopeSource) error {
	// Keep one file's envelopes at a time: all files together could exhaust memory.
	var path string
	var list [][]byte
	for round := range 2 {
		// The second round retries the envelopes that failed because they needed documents from a
		// later one or had to follow it, or because the group was busy.
		for _, f := range opened {
			if f.head.To != s.Party() || round > 0 && hotline.CodeOf(f.err) != hotline.CodeNeed &&
				hotline.CodeOf(f.err) != hotline.CodeBusy {
				continue
			}
			if f.path != path {
				path, list = f.path, enclosed.Read(f.path).Envelopes
			}
			if f.at >= len(list) {
				f.err = fmt.Errorf("%s has changed meanwhile: read the file again", f.path)
				continue
			}
			r := &desk.Request{Incoming: &desk.IncomingRequest{Envelope: list[f.at]}}
			f.view, f.err = query.SendRequest(ctx, s.Conn, r, func(r *desk.Reply) *desk.IncomingView { return r.Incoming })
			if err := f.err; err != nil && !desk.Decided(err) && hotline.CodeOf(err) != hotline.CodeBusy {
				return explainEnvelopeFailure(err)
			}
		}
	}
	return nil
}

// explainEnvelopeFailure explains an error that stops the reading of envelopes. The group may have
// accepted earlier ones.
func explainEnvelopeFailure(err error) error {
	f := fault.Explain(err)
	if f.Effect == fault.Unreachable || f.Effect == fault.Unknown {
		return fault.WithHint(f, "check the network, then run hotline envelope read DIR again: the log takes each statement once")
	}
	return f
}

// scanEnvelopeFiles reads envelopes and sorts them by precedence. Faults and other files come last.
func scanEnvelopeFiles(paths []string) (list []*envelopeSource, err error) {
	var names []string
	for _, path := range paths {
		if isSealedFileName(path) {
			continue
		}
		found, err := listFilesAt(path)
		if err != nil {
			return nil, err
		}
		names = append(names, found...)
	}
	if len(names) > maxEnvelopes {
		return nil, fault.Refuse(hotline.CodeTooLarge,
			"move half of them to another directory and run hotline envelope read DIR for each",
			"%d files, at most %d at once", len(names), maxEnvelopes)
	}
	for _, name := range names {
		expected := slices.Contains(paths, name) ||
			strings.Contains(strings.ToLower(filepath.Base(name)), hotline.EnvelopeSuffix)
		list = append(list, scanEnvelopeFile(name, expected)...)
	}
	place := func(f *envelopeSource) hotline.Precedence { return cmp.Or(f.head.Precedence, hotline.Routine+1) }
	slices.SortStableFunc(list, func(a, b *envelopeSource) int { return cmp.Compare(place(a), place(b)) })
	return list, nil
}

// scanEnvelopeFile returns the envelopes in a file, and the errors from reading it. A file with
// neither is an error only if mustHoldEnvelope is set, because a memory stick holds
// other files too.
func scanEnvelopeFile(path string, mustHoldEnvelope bool) (list []*envelopeSource) {
	if info, err := os.Stat(path); err == nil && !mustHoldEnvelope {
		switch {
		case info.IsDir():
			return []*envelopeSource{{path: path, skipped: true,
				err: errors.New("a directory: name it to read its files")}}
		case !info.Mode().IsRegular():
			return []*envelopeSource{{path: path, skipped: true, err: errors.New("not a regular file")}}
		case info.Size() > enclosed.MaxFile:
			return []*envelopeSource{{path: path, skipped: true,
				err: fmt.Errorf("larger than %d MiB", enclosed.MaxFile>>20)}}
		}
	}
	c := enclosed.Read(path)
	if c.None != nil {
		return []*envelopeSource{{path: path, skipped: !mustHoldEnvelope, err: c.None}}
	}
	for i, raw := range c.Envelopes {
		f := &envelopeSource{path: path, at: i}
		e, err := hotline.ParseEnvelope(raw)
		if f.err = err; err == nil {
			f.head = e.Head
		}
		list = append(list, f)
	}
	for _, fault := range c.Faults {
		list = append(list, &envelopeSource{path: path, err: fault})
	}
	for _, part := range c.Skipped {
		list = append(list, &envelopeSource{path: path, skipped: true, err: part})
	}
	return list
}

// listFilesAt returns the path of a file, or the entries of a directory that are neither hidden nor
// sealed files. Mail programs rename attachments, so a name does not rule out an envelope.
func listFilesAt(path string) (names []string, err error) {
	info, err := os.Stat(path)
	if err != nil || !info.IsDir() {
		return []string{path}, err
	}
	found, err := os.ReadDir(path)
	for _, f := range found {
		if !strings.HasPrefix(f.Name(), ".") && !isSealedFileName(f.Name()) {
			names = append(names, filepath.Join(path, f.Name()))
		}
	}
	return names, err
}

// envelopeOutcomes returns the result for the statement, or for each receipt, in one envelope.
func (s *Courier) envelopeOutcomes(f *envelopeSource) (list []words.EnvelopeOutcome) {
	o := words.EnvelopeOutcome{File: f.path, Party: f.head.From}
	switch {
	case f.skipped:
		o.Result, o.Text = words.EnvelopeSkipped, fault.Explain(f.err).Text
	case f.err != nil:
		why := fault.Explain(f.err)
		o.Result, o.Code, o.Text = words.EnvelopeRefused, hotline.Code(why.Code), why.Text
		if why.Effect == fault.Unknown {
			o.Result = words.EnvelopeUnknown
		}
	case f.head.To != s.Party():
		o.Result, o.Party = words.EnvelopeOther, f.head.To
	case f.view == nil:
		o.Result, o.Code, o.Text = words.EnvelopeRefused, hotline.CodeBusy,
			"not handed in: the group did not answer before"
	case f.view.Statement != nil:
		o.EnvelopeItem, o.Result = *f.view.Statement, words.EnvelopeTaken
		if o.Code != "" {
			o.Result = words.EnvelopeRejected
		} else if o.Known {
			o.Result = words.EnvelopeKnown
		}
	default:
		for _, r := range f.view.Receipted {
			o.EnvelopeItem, o.Result = r, words.EnvelopeReceipted
			if r.Code != "" {
				o.Result = words.EnvelopeRefused
			} else if r.Known {
				o.Result = words.EnvelopeKnown
			}
			list = append(list, o)
		}
		return list
	}
	return []words.EnvelopeOutcome{o}
}

// writeReceipts writes the receipts of the group for each sender. One sender's unusable key keeps
// no other from its receipts.
func (s *Courier) writeReceipts(opened []*envelopeSource, dir string) (paths []string, failed error) {
	receipts, highest := map[hotline.Party][][]byte{}, map[hotline.Party]hotline.Precedence{}
	for _, f := range opened {
		from := f.head.From
		if f.view == nil || len(f.view.Receipt) == 0 ||
			slices.ContainsFunc(receipts[from], func(r []byte) bool { return bytes.Equal(r, f.view.Receipt) }) {
			continue
		}
		receipts[from] = append(receipts[from], f.view.Receipt)
		highest[from] = min(cmp.Or(highest[from], hotline.Routine), f.head.Precedence)
	}
	for _, p := range s.Documents.Parties() {
		files, err := hotline.SealReceipts(s.Directory(), s.Documents.Directory(p), s.Convention().ID,
			highest[p], receipts[p])
		failed = cmp.Or(failed, err)
		for _, f := range files {
			path, err := writeEnvelope(dir, f)
			if err != nil {
				return paths, err
			}
			paths = append(paths, path)
		}
	}
	return paths, failed
}

// outDir is the subdirectory of home for envelopes that wait to be handed to a courier.
const outDir = "out"

// WriteToOutbox writes an envelope with a signed statement for each of its addressees. The
// statement is kept already, so a failure says how to write the envelopes again.
func (s *Courier) WriteToOutbox(ctx context.Context, st *hotline.Statement) (files []words.WrittenEnvelope, failed error) {
	dir := filepath.Join(s.Settings.Home, outDir)
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}
	for _, p := range st.Header.To {
		list, err := s.WriteEnvelopes(ctx, p, st.ID.String(), dir)
		if err != nil && failed == nil { // the other addressees still get theirs
			failed = fault.WithHint(fault.Explain(err),
				"the statement is signed and kept here: hotline envelope write "+string(p)+" DIR writes its file")
		}
		files = append(files, list...)
	}
	return files, failed
}

// envelopeAddress returns the address for envelopes to a party. It returns nil if both that party
// and ours keep a log, or if the party is unknown.
func (s *Courier) envelopeAddress(p hotline.Party) (addressOrNil *string) {
	d := s.Documents.Directory(p)
	if d == nil || d.KeepsLog() && !s.Offline() {
		return nil
	}
	return new(cmp.Or(d.Post, s.Settings.SendTo[string(p)]))
}
