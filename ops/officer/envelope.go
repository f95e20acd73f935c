package officer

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
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/enclosed"
)

// Envelopes carry statements and receipts where no line does (SPEC §9.7). The group seals and opens
// them; the officer's machine only moves files.

// maxEnvelopes bounds the files that one command reads.
const maxEnvelopes = 4096

// WrittenEnvelope is a file with an envelope for one statement.
type WrittenEnvelope struct {
	File string `json:"file,omitempty"`
	// path of the sealed file that the statement names
	Sealed string        `json:"sealed,omitempty"`
	To     hotline.Party `json:"to,omitempty"`
	// address for envelopes, "" if the directory names none; nil: a receipt follows
	Post *string `json:"post,omitempty"`
	desk.OutgoingView
}

// WriteEnvelopes writes an envelope to dir for each statement without a receipt of party to. An id,
// or its first digits, limits this to one statement. An older envelope with the same name is
// replaced: the content is the same.
func (s *Session) WriteEnvelopes(ctx context.Context, to hotline.Party,
	id, dir string) (list []WrittenEnvelope, err error) {
	if info, err := os.Stat(dir); err != nil || !info.IsDir() {
		return nil, Refuse(CodeFile, "hotline envelope write PARTY DIR needs a directory that exists",
			"there is no directory %s", dir)
	}
	err = s.outgoing(ctx, &desk.OutgoingRequest{To: to, ID: id}, func(v *desk.OutgoingView) error {
		e, err := hotline.ParseEnvelope(v.Envelope)
		if err != nil {
			return fmt.Errorf("%w: %w", desk.ErrAnswer, err)
		}
		path, err := writeEnvelope(dir, e.Head.FileOf(v.Statement.ID.Short(), v.Envelope))
		if err == nil {
			list = append(list, WrittenEnvelope{File: path, To: to, Post: s.postOf(to), OutgoingView: *v})
		}
		return err
	})
	for i := range list {
		if w := &list[i]; err == nil && w.Statement.Kind == hotline.KindEvidence {
			w.Sealed, err = s.writeSealed(ctx, w.Statement.ID, dir)
		}
	}
	if s.postOf(to) == nil || s.Offline() {
		return list, err
	}
	for i := range list { // only a written file is on its way
		left := &desk.OutgoingRequest{To: to, ID: list[i].Statement.ID.String(), Left: true}
		err = cmp.Or(err, s.outgoing(ctx, left, func(*desk.OutgoingView) error { return nil }))
	}
	return list, err
}

// WaitingFor returns the statements that wait for a party's receipt and may travel in an envelope,
// the most urgent first. It writes no file.
func (s *Session) WaitingFor(ctx context.Context, p hotline.Party) (list []WrittenEnvelope, err error) {
	err = s.outgoing(ctx, &desk.OutgoingRequest{To: p, List: true}, func(v *desk.OutgoingView) error {
		list = append(list, WrittenEnvelope{Post: s.postOf(p), OutgoingView: *v})
		return nil
	})
	return list, err
}

// postOf returns the address for envelopes to a party, or nil if the group of the party gives
// receipts for them.
func (s *Session) postOf(p hotline.Party) *string {
	d := s.Documents.Directory(p)
	if d == nil || d.KeepsLog() && !s.Offline() {
		return nil
	}
	return &d.Post
}

func (s *Session) outgoing(ctx context.Context, r *desk.OutgoingRequest, take func(*desk.OutgoingView) error) error {
	err := s.Client.Stream(ctx, &desk.Request{Outgoing: r}, func(reply *desk.Reply) error {
		if reply.Outgoing == nil {
			return fmt.Errorf("%w: no envelope", desk.ErrAnswer)
		}
		return take(reply.Outgoing)
	})
	return tooOld(err)
}

// tooOld explains the refusal of a node that does not know a request, or a part of one.
func tooOld(err error) error {
	var r *hotline.Refusal
	if !errors.As(err, &r) || r.Code != hotline.CodeMalformed || !strings.HasPrefix(r.Text, "not strict cbor") {
		return err
	}
	return Refuse(hotline.CodeVersion, "update hotlined on the nodes of your group",
		"the program of the node that answers is too old for this request")
}

func writeEnvelope(dir string, f hotline.EnvelopeFile) (string, error) {
	path := filepath.Join(dir, f.Name)
	return path, keys.Replace(path, f.Raw, 0o644)
}

// EnvelopeOutcome holds the result for one statement or receipt in an envelope.
type EnvelopeOutcome struct {
	File   string        `json:"file"`
	Result string        `json:"result"` // one of the constants below
	Party  hotline.Party `json:"party,omitempty"`
	desk.EnvelopeItem
}

// The results of an envelope.
const (
	EnvelopeTaken = "taken" // the log holds the statement now
	EnvelopeKnown = "known" // the log held the statement or the receipt before
	// the log holds the statement with the code of its rejection; a signed reject goes back
	EnvelopeRejected  = "rejected"
	EnvelopeReceipted = "receipted" // the delivery of an own statement is over
	EnvelopeRefused   = "refused"   // nothing was logged
	// the log may hold the statement: the same envelope may be read again
	EnvelopeUnknown = "unknown"
	EnvelopeFile    = "file"  // the group holds the sealed file now
	EnvelopeOther   = "other" // the envelope is for Party: the file was left alone
	// a file or an attachment that is no envelope by name or content
	EnvelopeSkipped = "skipped"
)

// envelopeWords holds the sentence for each result.
var envelopeWords = map[string]string{EnvelopeTaken: "envelope-taken", EnvelopeKnown: "envelope-known",
	EnvelopeRejected:  "envelope-rejected",
	EnvelopeReceipted: "envelope-receipted", EnvelopeRefused: "envelope-refused",
	EnvelopeFile: "envelope-file", EnvelopeUnknown: "envelope-unknown", EnvelopeOther: "envelope-other",
	EnvelopeSkipped: "envelope-skipped"}

// openedFile is an envelope in a file that ReadEnvelopes reads, or a fault of that file.
type openedFile struct {
	path string
	at   int                  // place among the envelopes of the file
	head hotline.EnvelopeHead // empty for a file without an envelope
	view *desk.IncomingView
	err  error
	// skipped means that err only says why an entry of a directory, a mail or an archive was not
	// read.
	skipped bool
}

// ReadEnvelopes hands envelopes to the group, the most urgent first, and writes the receipts for
// their senders to the directory answers. A path is a file, or a directory that is searched for
// envelopes. A file that fails keeps no other back. files holds the paths of the answers.
func (s *Session) ReadEnvelopes(ctx context.Context, paths []string,
	answers string) (list []EnvelopeOutcome, files []string, err error) {
	opened, err := openFiles(paths)
	if err != nil {
		return nil, nil, err
	}
	handErr := s.handIn(ctx, opened)
	if handErr == nil {
		// the receipts need the sealing keys of directories that came in the envelopes
		handErr = s.Update(ctx)
	}
	for _, f := range opened {
		list = append(list, s.outcomes(f)...)
	}
	for _, path := range sealedIn(paths) {
		if handErr == nil {
			list = append(list, s.bring(ctx, path))
		}
	}
	files, err = s.answer(opened, answers)
	return list, files, cmp.Or(handErr, err)
}

// handIn gives each envelope to the group. It ends early if no node can take any.
func (s *Session) handIn(ctx context.Context, opened []*openedFile) error {
	// the file whose envelopes are in list: all files together could fill the memory
	var path string
	var list [][]byte
	for round := range 2 {
		// the second round takes the statements that needed documents of a later envelope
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
			f.view, f.err = ask(ctx, s, r, func(r *desk.Reply) *desk.IncomingView { return r.Incoming })
			if err := f.err; err != nil && !desk.Decided(err) && hotline.CodeOf(err) != hotline.CodeBusy {
				return halted(err)
			}
		}
	}
	return nil
}

// halted returns the failure after which no further envelope is handed in. The group may have taken
// earlier ones.
func halted(err error) error {
	f := Explain(err)
	if f.Effect == Unreachable || f.Effect == Unknown {
		return follow(f, "check the network, then run hotline envelope read DIR again: the log takes each statement once")
	}
	return f
}

// openFiles reads envelopes and sorts them by precedence. Faults and other files come last.
func openFiles(paths []string) (list []*openedFile, err error) {
	var names []string
	for _, path := range paths {
		if isSealed(path) {
			continue
		}
		found, err := filesAt(path)
		if err != nil {
			return nil, err
		}
		names = append(names, found...)
	}
	if len(names) > maxEnvelopes {
		return nil, Refuse(hotline.CodeTooLarge,
			"move half of them to another directory and run hotline envelope read DIR for each",
			"%d files, at most %d at once", len(names), maxEnvelopes)
	}
	for _, name := range names {
		expected := slices.Contains(paths, name) ||
			strings.Contains(strings.ToLower(filepath.Base(name)), hotline.EnvelopeSuffix)
		list = append(list, openFile(name, expected)...)
	}
	place := func(f *openedFile) hotline.Precedence { return cmp.Or(f.head.Precedence, hotline.Routine+1) }
	slices.SortStableFunc(list, func(a, b *openedFile) int { return cmp.Compare(place(a), place(b)) })
	return list, nil
}

// openFile returns the envelopes and the faults of a file. A file without either is a failure only
// if an envelope is expected in it: a memory stick holds other files too.
func openFile(path string, expected bool) (list []*openedFile) {
	if info, err := os.Stat(path); err == nil && !expected {
		switch {
		case info.IsDir():
			return []*openedFile{{path: path, skipped: true, err: errors.New("a directory: name it to read its files")}}
		case !info.Mode().IsRegular():
			return []*openedFile{{path: path, skipped: true, err: errors.New("not a regular file")}}
		case info.Size() > enclosed.MaxFile:
			return []*openedFile{{path: path, skipped: true,
				err: fmt.Errorf("larger than %d MiB", enclosed.MaxFile>>20)}}
		}
	}
	c := enclosed.Read(path)
	if c.None != nil {
		return []*openedFile{{path: path, skipped: !expected, err: c.None}}
	}
	for i, raw := range c.Envelopes {
		f := &openedFile{path: path, at: i}
		e, err := hotline.ParseEnvelope(raw)
		if f.err = err; err == nil {
			f.head = e.Head
		}
		list = append(list, f)
	}
	for _, fault := range c.Faults {
		list = append(list, &openedFile{path: path, err: fault})
	}
	for _, part := range c.Skipped {
		list = append(list, &openedFile{path: path, skipped: true, err: part})
	}
	return list
}

// filesAt returns the path of a file, or the entries of a directory that are neither hidden nor
// sealed files. Mail programs rename attachments, so a name does not rule out an envelope.
func filesAt(path string) (names []string, err error) {
	info, err := os.Stat(path)
	if err != nil || !info.IsDir() {
		return []string{path}, err
	}
	found, err := os.ReadDir(path)
	for _, f := range found {
		if !strings.HasPrefix(f.Name(), ".") && !isSealed(f.Name()) {
			names = append(names, filepath.Join(path, f.Name()))
		}
	}
	return names, err
}

// outcomes returns a line for the statement, or for each receipt, of a file.
func (s *Session) outcomes(f *openedFile) (list []EnvelopeOutcome) {
	o := EnvelopeOutcome{File: f.path, Party: f.head.From}
	switch {
	case f.skipped:
		o.Result, o.Text = EnvelopeSkipped, Explain(f.err).Text
	case f.err != nil:
		why := Explain(f.err)
		o.Result, o.Code, o.Text = EnvelopeRefused, hotline.Code(why.Code), why.Text
		if why.Effect == Unknown {
			o.Result = EnvelopeUnknown
		}
	case f.head.To != s.Party():
		o.Result, o.Party = EnvelopeOther, f.head.To
	case f.view == nil:
		o.Result, o.Code, o.Text = EnvelopeRefused, hotline.CodeBusy, "not handed in: the group did not answer before"
	case f.view.Statement != nil:
		o.EnvelopeItem, o.Result = *f.view.Statement, EnvelopeTaken
		if o.Code != "" {
			o.Result = EnvelopeRejected
		} else if o.Known {
			o.Result = EnvelopeKnown
		}
	default:
		for _, r := range f.view.Receipted {
			o.EnvelopeItem, o.Result = r, EnvelopeReceipted
			if r.Code != "" {
				o.Result = EnvelopeRefused
			} else if r.Known {
				o.Result = EnvelopeKnown
			}
			list = append(list, o)
		}
		return list
	}
	return []EnvelopeOutcome{o}
}

// answer writes the receipts of the group for each sender.
func (s *Session) answer(opened []*openedFile, dir string) (paths []string, err error) {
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
		if err != nil {
			return paths, err
		}
		for _, f := range files {
			path, err := writeEnvelope(dir, f)
			if err != nil {
				return paths, err
			}
			paths = append(paths, path)
		}
	}
	return paths, nil
}

// envelopeLine returns a statement of an envelope as one line.
func (p *Sheet) envelopeLine(it *desk.EnvelopeItem) string {
	if it.Kind == 0 {
		return p.Isolate(it.ID.Short())
	}
	return p.Sign(it.Status) + " " + p.Isolate(it.ID.Short()) + "  " +
		p.Column("precedence", p.Precedence(it.Precedence)) + " " +
		p.Column("status", p.Status(it.Status)) + " " + p.Column("kind", p.Kind(it.Kind))
}

// WriteOutgoing prints the statements that wait for a party's receipt, with the file for each.
func (p *Sheet) WriteOutgoing(to hotline.Party, list []WrittenEnvelope, now hotline.Time) {
	if len(list) == 0 {
		p.Line(p.Say("envelope-none", "party", string(to)))
		return
	}
	for i := range list {
		v := &list[i]
		line := p.envelopeLine(&v.Statement) + " " + p.Say("envelope-since", "time", p.Clock(v.Tendered),
			"span", Span(time.Duration(now-v.Tendered)*time.Millisecond))
		if v.File != "" {
			line += "  " + p.Isolate(OneLine(v.File))
		}
		if v.Sealed != "" {
			line += "  " + p.Isolate(OneLine(v.Sealed))
		}
		p.Line(line)
	}
	if post := list[0].Post; post != nil {
		p.Line(strings.TrimSpace(p.Say("envelope-hand", "party", string(to)) + "  " + p.Isolate(OneLine(*post))))
		return
	}
	p.Line(p.Say("envelope-until", "party", string(to)))
}

// WriteIncoming prints the outcome of each envelope, and the answers to bring back.
func (p *Sheet) WriteIncoming(list []EnvelopeOutcome, answers []string) {
	for i := range list {
		o := &list[i]
		line := p.Say(envelopeWords[o.Result], "party", string(o.Party))
		if !o.ID.IsZero() {
			line += "  " + p.envelopeLine(&o.EnvelopeItem)
		}
		if o.Code != "" {
			line += "  " + p.Isolate(string(o.Code)+": "+OneLine(o.Text))
		} else if o.Result == EnvelopeSkipped {
			line += "  " + p.Isolate(OneLine(o.Text))
		}
		p.Line(line + "  " + p.Isolate(OneLine(o.File)))
	}
	if len(answers) > 0 {
		p.Line(p.Say("envelope-answers"))
	}
	for _, path := range answers {
		p.Line("  " + p.Isolate(OneLine(path)))
	}
}
