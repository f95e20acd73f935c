package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer"
)

// session is an officer's session with the streams and options of one command.
type session struct {
	*app
	*officer.Session
}

// withSession makes a command that needs a session. An interrupt ends ctx.
func (a *app) withSession(run func(ctx context.Context, s *session,
	args []string) error) func(*cobra.Command, []string) error {
	return func(cmd *cobra.Command, args []string) error {
		ctx, stop := commandContext(cmd)
		defer stop()
		o := officer.Options{Home: a.home, Known: true, Brought: a.brought, Ask: a.secret, Keep: a.keepKey,
			Now: a.now, Warn: func(err error) { fmt.Fprintf(a.err, "hotline: %v\n", err) }}
		if f := cmd.Flags().Lookup("passphrase"); f != nil && f.Changed {
			o.Passphrase = a.passphrase
		}
		s, err := officer.Open(ctx, o)
		if err != nil {
			return officer.Explain(err)
		}
		defer s.Close()
		own := &session{a, s}
		s.Record = own.record
		if err := run(ctx, own, args); err != nil {
			return officer.Explain(err)
		}
		return nil
	}
}

// deliver signs and sends a message, and prints the outcome.
func (s *session) deliver(ctx context.Context, m *officer.Message) error {
	sent, err := s.Deliver(ctx, m)
	if err != nil {
		return err
	}
	return s.showSent(sent)
}

// agreeToRepeat names an earlier report of the same event before a statement leaves. With asks, the
// officer signs only after another yes.
func (s *session) agreeToRepeat(ctx context.Context, h *hotline.Header, body hotline.Body, hit *hotline.Hit,
	asks bool) error {
	first := s.Reported(ctx, h, body)
	if first == nil {
		return nil
	}
	if !asks {
		fmt.Fprintf(s.err, "hotline: %v\n", first)
		return nil
	}
	p := s.sheet(s.err)
	text, _, _ := officer.Explain(first).In(p.Book)
	fmt.Fprintln(p, text)
	return s.confirm(ctx, p, h, hit)
}

// agreeToLabel says if the TLP label of a statement is wider than that of its material. At a
// terminal the officer must then agree.
func (s *session) agreeToLabel(ctx context.Context, h *hotline.Header, hit *hotline.Hit) error {
	p := s.sheet(s.err)
	wider := s.WiderLabel(ctx, p.Book, h, hit)
	if wider != "" && s.asks() {
		return s.confirm(ctx, p, h, hit)
	}
	writeSentence(p, wider)
	return nil
}

func (s *session) showSent(x *officer.Sent) error {
	all := append([]*officer.Sent{x}, x.Further...)
	var views []any
	for _, part := range all {
		view := placeOf(part)
		views = append(views, view)
	}
	view := any(views[0])
	if len(views) > 1 { // more addressees than one statement can have
		view = map[string]any{"statements": views}
	}
	return s.show(view, func(w io.Writer) {
		p := s.sheet(w)
		for _, part := range all {
			p.WriteSent(part)
		}
	})
}

// placeOf returns the place of a sent statement as an object. A draft has the next signer, and a
// statement of a party without a log has its files.
func placeOf(x *officer.Sent) map[string]any {
	if x.Place == nil {
		return map[string]any{"draft": x.Statement.ID.String(), "waits_for": x.WaitsFor.Name}
	}
	view := officer.Plain(x.Place).(map[string]any)
	if x.Kept {
		view["files"] = officer.Plain(x.Files)
	}
	return view
}

// languageVariable names the environment variable with the reader's language. --lang overrides it.
const languageVariable = "HOTLINE_LANG"

// book returns the texts in the reader's language.
func (a *app) book() *codebook.Book {
	if l, ok := codebook.ParseLanguage(a.lang); ok {
		return codebook.Open(l)
	}
	return codebook.Open(codebook.English)
}

// checkLanguage refuses a language without a book.
func (a *app) checkLanguage() error {
	if _, ok := codebook.ParseLanguage(a.lang); ok {
		return nil
	}
	return &officer.Failure{Effect: officer.Invalid, Field: "lang", Code: officer.CodeUsage,
		Text: fmt.Sprintf("%q is not one of %s", a.lang, languageList()),
		Next: "give one of them, or correct " + languageVariable}
}

func languageList() string { return strings.Join(hotline.Strings(codebook.Languages), ", ") }

// sheet returns a sheet on w. A terminal gets colours, unless NO_COLOR is set.
func (a *app) sheet(w io.Writer) *officer.Sheet {
	p := officer.NewSheet(w, a.book())
	if f, ok := w.(*os.File); ok && term.IsTerminal(int(f.Fd())) {
		p.Colour = os.Getenv("NO_COLOR") == ""
		p.Columns, _, _ = term.GetSize(int(f.Fd())) // 0 if the terminal does not say
		p.Zone = time.Local
	}
	return p
}
