package viewing

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/officer/terminal"
	"example.org/hotline/ops/officer/words"
)

// noteOptions are the flags of hotline note.
type noteOptions struct {
	text, owner   string
	call, endCall bool
}

func newNoteCmd(a *cli.App) *cobra.Command {
	var o noteOptions
	cmd := &cobra.Command{
		Use:   "note [ID]",
		Short: "Read or write our internal notes on a case, name its owner, or call the duty director",
		Long: "ID names the case, or any statement in it. Notes are signed, and sealed to our own party. They go to no other party,\n" +
			"and are in no log entry and no export. A note cannot be changed or taken back.\n\n" +
			"Without options, it prints the owner and the notes. Without ID, it prints each case's owner and newest note.\n\n" +
			"--call-director pages the officers on call at the ladder's rung \"director\", once a FLASH's term, until one answers\n" +
			"or you withdraw the call, both with --end-call. --text may go with each of the other options.",
		Args: cobra.MaximumNArgs(1),
	}
	cmd.ValidArgsFunction = a.NewIDCompleter(cli.NewestIDs)
	f := cmd.Flags()
	f.StringVar(&o.text, "text", "", "write this note")
	f.StringVar(&o.owner, "owner", "", "give the case to this officer, to me, or to nobody")
	f.BoolVar(&o.call, "call-director", false, "call the duty director to the case")
	f.BoolVar(&o.endCall, "end-call", false, "answer the call for the duty director, or withdraw your own")
	cmd.PreRunE = func(cmd *cobra.Command, args []string) error {
		switch {
		case f.Changed("text") && strings.TrimSpace(o.text) == "", f.Changed("owner") && o.owner == "":
			return cli.NewUsageError("--text and --owner cannot be empty")
		case o.call && o.endCall, o.owner != "" && (o.call || o.endCall):
			return cli.NewUsageError("give only one of --owner, --call-director and --end-call")
		case len(args) == 0 && o != noteOptions{}:
			return cli.NewUsageError("name the case: hotline note ID")
		}
		return cli.NormalizeAndCheckIDs(cmd, args)
	}
	needs := func(args []string) query.Needs {
		return query.Needs{Statements: args, Notes: args}
	}
	cmd.RunE = a.WithAct(needs, func(ctx context.Context, s *cli.Session, args []string) error {
		if err := checkKeepsNotes(s); err != nil {
			return err
		}
		if len(args) == 0 {
			return printNewestNotes(ctx, s)
		}
		return noteCase(ctx, s, args[0], &o)
	})
	return cmd
}

// checkKeepsNotes refuses an officer who gets no notes, because an empty list would mislead.
func checkKeepsNotes(s *cli.Session) error {
	switch {
	case !s.Directory().KeepsLog():
		return fault.Say(hotline.CodeDenied, "", "notes-no-nodes")
	case !s.Profile().MayKeepNotes():
		return fault.Refuse(hotline.CodeDenied, "ask an operator, releaser, liaison or authority",
			"the roles of %s do not read or write notes", s.Self.Name)
	}
	return nil
}

func printNewestNotes(ctx context.Context, s *cli.Session) error {
	list, err := s.Reader().Notebooks(ctx, &desk.NotesRequest{Newest: true})
	if err != nil {
		return err
	}
	result := make([]notebookOutput, len(list))
	for i := range list {
		result[i] = notebookJSON(&list[i])
	}
	return s.PrintJSONOrSheet(result, func(p *terminal.Sheet) { writeNotebooks(p, list...) })
}

// noteCase prints the notebook of a statement's case, or adds the note that the options describe.
func noteCase(ctx context.Context, s *cli.Session, id string, o *noteOptions) error {
	st, in, err := s.Reader().FindCase(ctx, id)
	if err != nil {
		return err
	}
	b, err := s.Reader().NotebookOf(ctx, id)
	if hotline.CodeOf(err) == hotline.CodeNotFound { // a peer's case is named by a statement that we lack
		b, err = s.Reader().Notebook(ctx, *in)
	}
	if err != nil {
		return err
	}
	if b.Case = *in; *o != (noteOptions{}) {
		n, err := o.newNote(&b, st.Header.Status, s.Self.Name)
		if err != nil {
			return err
		}
		after, err := s.Signer().Note(ctx, n)
		if err != nil {
			return err
		}
		if o.endCall && b.Call == nil {
			fmt.Fprintln(s.Err, "hotline: nobody is calling the duty director any more; your text is kept as a note")
		}
		if after == nil {
			fmt.Fprintln(s.Err, "hotline: the note is kept, but the node lost its leader; what follows is from before")
			after = &b
		}
		b = *after
	}
	return s.PrintJSONOrSheet(notebookJSON(&b), func(p *terminal.Sheet) { writeNotebooks(p, b) })
}

func (o *noteOptions) newNote(b *words.Notebook, status hotline.Status, self string) (officer.NewNote, error) {
	n := officer.NewNote{Case: b.Case, Status: status, Act: hotline.NoteWrites, Text: officer.Typed(o.text)}
	switch {
	case o.call:
		n.Act = hotline.NoteCalls
	case o.endCall && b.Call == nil && n.Text != "": // the answer is worth keeping, however late
	case o.endCall && b.Call == nil:
		return n, fault.Refuse(hotline.CodeNotOwed, "", "nobody is calling the duty director to case %s", b.Case)
	case o.endCall:
		n.Act, n.Call = hotline.NoteEndsCall, b.Call.Note
	case strings.EqualFold(o.owner, "nobody"):
		n.Act = hotline.NoteAssigns
	case strings.EqualFold(o.owner, "me"):
		n.Act, n.Owner = hotline.NoteAssigns, self
	case o.owner != "":
		n.Act, n.Owner = hotline.NoteAssigns, strings.ToUpper(o.owner)
	}
	return n, nil
}

// fetchNotebook returns the notebook of a statement's case, or nil if it is empty. A failure is
// only a warning, because the statement matters more.
func fetchNotebook(ctx context.Context, s *cli.Session, id string) *words.Notebook {
	b, err := s.Reader().NotebookOf(ctx, id)
	if err != nil {
		fmt.Fprintf(s.Err, "hotline: the notes of the case may not be shown: %s\n", fault.Explain(err).Text)
	}
	if b.Empty() {
		return nil
	}
	return &b
}

// writeNotebooks prints notebooks under a heading that says who can read them.
func writeNotebooks(p *terminal.Sheet, list ...words.Notebook) {
	f := p.Formatter()
	p.Line(p.Text("notes.heading"))
	p.WriteRows(words.Row{Value: p.Text("notes.private")})
	if len(list) == 0 {
		p.WriteRows(words.Row{Value: p.Text("notes.none")})
	}
	for _, b := range list {
		head := []string{p.Isolate(prose.OneLine(b.Case.String())), f.OwnerLine(b.Owner)}
		if b.Count != len(b.Notes) || b.Empty() {
			head = append(head, p.Text("notes.count", "count", fmt.Sprint(b.Count)))
		}
		p.Line(head...)
		for _, n := range b.Notes {
			p.Line(append([]string{"", p.Isolate(prose.OneLine(n.By)), p.Clock(n.At)}, f.NoteRemarks(&n)...)...)
			writeNoteText(p, n.Text)
		}
		if b.Call != nil {
			for _, line := range f.CallLines(b.Call) {
				p.WriteRows(words.Row{Value: line})
			}
		}
	}
}

// writeNoteText marks each line, so that a text cannot pass for a colleague's note or for this
// program's output.
func writeNoteText(p *terminal.Sheet, text string) {
	if text == "" {
		return
	}
	var lines []string
	for line := range strings.SplitSeq(strings.ReplaceAll(text, "\t", "    "), "\n") {
		lines = append(lines, prose.OneLine(line))
	}
	const margin, unlimited = "    | ", 1 << 20
	room := unlimited
	if p.Columns > 0 {
		room = max(10, p.Columns-prose.Width(margin))
	}
	for _, line := range terminal.Wrap(strings.Join(lines, "\n"), room) {
		p.Line(margin + p.Isolate(line))
	}
}

// notebookOutput is the JSON form of a notebook.
type notebookOutput struct {
	Case  string       `json:"case"`
	Owner string       `json:"owner"`
	Call  *callOutput  `json:"call"`
	Count int          `json:"count"`
	Notes []noteOutput `json:"notes"`
}

type callOutput struct {
	By      string       `json:"by"`
	At      hotline.Time `json:"at"`
	Who     []string     `json:"who"`
	Unpaged []string     `json:"unpaged,omitempty"`
}

type noteOutput struct {
	ID       string       `json:"id"`
	By       string       `json:"by"`
	At       hotline.Time `json:"at"`
	Act      string       `json:"act"`
	Owner    string       `json:"owner,omitempty"`
	Text     string       `json:"text"`
	Unread   words.Unread `json:"unread,omitempty"`
	Verified bool         `json:"verified"`
}

func notebookJSON(b *words.Notebook) notebookOutput {
	out := notebookOutput{Case: b.Case.Key(), Owner: b.Owner, Count: b.Count, Notes: make([]noteOutput, len(b.Notes))}
	if c := b.Call; c != nil {
		out.Call = &callOutput{c.By, c.At, c.Who, c.Unpaged}
	}
	for i, n := range b.Notes {
		out.Notes[i] = noteOutput{n.ID.String(), n.By, n.At, n.Act.String(), n.Owner, n.Text, n.Unread, !n.Unproven}
	}
	return out
}

// maxHandoverNotebooks limits the cases whose notes are shown with a handover.
const maxHandoverNotebooks = 20

// WriteHandoverNotes shows the officer who takes over the owners and newest notes. They stand
// beside the handover and not in it, because that becomes an entry of the log.
func WriteHandoverNotes(ctx context.Context, s *cli.Session, p *terminal.Sheet, h *hotline.Header) {
	if h.Kind != hotline.KindHandover {
		return
	}
	list, err := s.Reader().NewestNotes(ctx)
	if err != nil {
		s.Warn(err)
	}
	if h.Case != nil {
		list = slices.DeleteFunc(list, func(b words.Notebook) bool { return b.Case != *h.Case })
	}
	if len(list) > 0 {
		writeNotebooks(p, list[:min(len(list), maxHandoverNotebooks)]...)
	}
	switch more := len(list) - maxHandoverNotebooks; {
	case len(list) >= query.RecentNotebooks: // the list is cut, so the number is not known
		p.Line(codebook.Command(p.Book, "+…: hotline note"))
	case more > 0:
		p.Line(codebook.Command(p.Book, fmt.Sprintf("+%d: hotline note", more)))
	}
}
