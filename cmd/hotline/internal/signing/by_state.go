package signing

import (
	"bytes"
	"cmp"
	"compress/flate"
	"context"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/flood"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/guide"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/terminal"
)

// This file is inquire --by-state up to its review, which by_state_review.go shows.

const byStateFlag = "by-state"

const byStateHelp = `

With --by-state, --observations names the log of a flood, of up to a million lines. Each state gets a request of its own,
with only its own sources, and their list if they do not all fit. One hotline release sends them all.

    hotline inquire --by-state --observations access.log --victim 203.0.113.60 --min-count 100 --releaser XB-R1

--victim chooses the targets, and --to limits the states. At a terminal it asks for what is missing, and shows a review.
If it is interrupted, run it again: it asks nobody twice. With a later log, it tells the states that we have asked of newer
traffic. Without a log, it signs the lists for which the drafts had no room.

It fails with the code incomplete if a part is not drafted. Without a terminal, it leaves out each kind of line that is in
doubt, drafts the rest, and fails in that way. Run it again with the --lines that it shows.`

// byStateOptions holds the flags that only inquire --by-state has.
type byStateOptions struct {
	flags *pflag.FlagSet

	isSet, newCases, discard bool
	least                    uint64
	from, until              string
	server, notSent          string
	ignore                   []string
}

// addByState gives the command inquire its second form.
func addByState(a *cli.App, cmd *cobra.Command) {
	o := &byStateOptions{flags: pflag.NewFlagSet("", pflag.ContinueOnError)}
	o.flags.Uint64Var(&o.least, flood.FieldLeast, 0, "the count that a source must reach; no ordinary visitor should")
	o.flags.StringVar(&o.from, "from", "", "count only the lines from this time on; 18:04 is on the day of the log, in UTC")
	o.flags.StringVar(&o.until, "until", "", "count only the lines up to this time")
	o.flags.StringVar(&o.server, flood.FieldServer, "", "the public address of private targets, and of the lines that name none")
	o.flags.StringSliceVar(&o.ignore, flood.FieldIgnore, nil, "a party whose list of networks counts for nothing")
	o.flags.BoolVar(&o.newCases, "new-cases", false, "this is another attack than the one on the same targets before")
	o.flags.StringVar(&o.notSent, "not-sent", "", "new file for the sources that reach the count and go to no state")
	o.flags.BoolVar(&o.discard, "discard", false, "forget the unsent lists instead of signing them")
	o.flags.VisitAll(func(f *pflag.Flag) { f.Usage = "with --by-state: " + f.Usage })
	cmd.Flags().BoolVar(&o.isSet, byStateFlag, false, "divide the sources of a log by state, and ask each about its own")
	cmd.Flags().AddFlagSet(o.flags)
	cmd.Use += " | inquire --by-state"
	cmd.Long += byStateHelp

	single := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, args []string) (err error) {
		if o.isSet {
			return o.run(a, cmd, args)
		}
		o.flags.VisitAll(func(f *pflag.Flag) {
			if f.Changed {
				err = cli.NewUsageError("--%s needs --%s", f.Name, byStateFlag)
			}
		})
		if err != nil {
			return err
		}
		return single(cmd, args)
	}
}

// isByState reports whether --observations names a log, which is too large to be read as a text.
func isByState(cmd *cobra.Command) bool {
	set, _ := cmd.Flags().GetBool(byStateFlag) // other commands lack the flag
	return set
}

func (o *byStateOptions) run(a *cli.App, cmd *cobra.Command, args []string) (err error) {
	path := cmd.Flags().Lookup(TrafficFileFlag).Value.String()
	switch {
	case len(args) > 0 || cmd.Flags().Changed("file") || cmd.Flags().Changed(schema.Observation):
		return cli.NewUsageError("--%s takes its sources only from --%s FILE", byStateFlag, TrafficFileFlag)
	case !cmd.Flags().Changed(TrafficFileFlag):
		return a.WithSession(o.completeUnsent)(cmd, args)
	case o.discard:
		return cli.NewUsageError("--discard takes no log")
	}
	r := flood.Reading{Open: openLog(path, a.In), Answers: readerAnswers(cmd)}
	if r.From, err = parseEnd(a, "from", o.from); err != nil {
		return err
	}
	if r.To, err = parseEnd(a, "until", o.until); err != nil {
		return err
	}
	if _, err := os.Stat(path); err != nil && path != "-" {
		return cli.NewUsageError("--%s: %v", TrafficFileFlag, err)
	}
	choice := o.choiceFrom(answersFromFlags(cmd))
	return a.WithSession(func(ctx context.Context, s *cli.Session, _ []string) error {
		d := &floodDialogue{Session: s, p: s.NewPrinter(s.Err), reading: r, choice: choice, mayAsk: s.IsInteractive() && path != "-"}
		return d.run(ctx, o.notSent)
	})(cmd, args)
}

// parseEnd parses one end of the period. The empty text leaves it open.
func parseEnd(a *cli.App, flag, text string) (flood.End, error) {
	if text == "" {
		return flood.End{}, nil
	}
	if clock, ok := flood.ParseClock(text); ok {
		return clock, nil
	}
	t, err := a.ParseTime(text)
	if err != nil {
		return flood.End{}, fault.Wrong(flag, "%v", err)
	}
	return flood.End{Time: t}, nil
}

func (o *byStateOptions) choiceFrom(answers form.Answers) flood.Choice {
	c := flood.Choice{Targets: flood.Targets{Chosen: answers[schema.Victim], Server: o.server}, Least: o.least,
		Ignore: cli.PartyCodes(o.ignore), NewCases: o.newCases, Answers: answers}
	if !slices.Contains(answers[schema.To], form.Everybody) {
		c.To = cli.PartyCodes(answers[schema.To])
	}
	maps.DeleteFunc(answers, func(name string, _ []string) bool {
		return o.flags.Lookup(name) != nil || slices.Contains([]string{byStateFlag, schema.To, schema.Victim}, name)
	})
	return c
}

// openLog returns the Open of a log in a file, or on the standard input for "-".
func openLog(path string, stdin io.Reader) func() (io.ReadCloser, error) {
	var packed *bytes.Buffer
	return func() (io.ReadCloser, error) {
		if packed != nil {
			return flate.NewReader(bytes.NewReader(packed.Bytes())), nil
		}
		pipe := io.NopCloser(stdin)
		if path != "-" {
			f, err := os.Open(path)
			if err != nil {
				return nil, err
			}
			if info, err := f.Stat(); err == nil && info.Mode().IsRegular() {
				return f, nil
			}
			pipe = f
		}
		// A pipe can be read only once, and a log must not reach the disk unsealed.
		packed = new(bytes.Buffer)
		packer, err := flate.NewWriter(packed, flate.BestSpeed)
		return &packingReader{io.TeeReader(pipe, packer), pipe, packer}, err
	}
}

// packingReader keeps a packed copy of what it reads.
type packingReader struct {
	io.Reader
	pipe, packer io.Closer
}

func (r *packingReader) Close() error {
	_ = r.pipe.Close() // it was only read
	return r.packer.Close()
}

// floodDialogue takes an officer, or a script, from a log to the signature.
type floodDialogue struct {
	*cli.Session
	p       *terminal.Sheet
	mayAsk  bool
	reading flood.Reading
	choice  flood.Choice
	log     *flood.Log
}

func (d *floodDialogue) run(ctx context.Context, notSentPath string) error {
	if err := d.read(ctx); err != nil {
		return err
	}
	for d.mayAsk && len(d.log.Doubts) > 0 {
		if err := d.askAboutLines(ctx); err != nil {
			return err
		}
	}
	if d.mayAsk {
		cli.WriteWrappedText(d.p, d.log.Describe(d.p.Formatter())...)
	}
	d.log.SetDoubtsAside() // A person has answered all of them.
	if d.choice.Least == 0 && len(d.log.Doubts) == 0 {
		if err := d.choose(ctx); err != nil {
			return err
		}
	}
	plan, err := d.prepare(ctx)
	if err != nil {
		return err
	}
	if !d.mayAsk {
		isNoted := func(text string) bool { return slices.Contains(plan.Notes, text) }
		plan.Notes = append(slices.DeleteFunc(d.log.Describe(d.p.Formatter()), isNoted), plan.Notes...)
	}
	if file := plan.NotSent.File(); file != nil && notSentPath != "" {
		if err := keys.Write(notSentPath, file); err != nil {
			return err
		}
	} else if file != nil {
		plan.Notes = append(plan.Notes, "--not-sent FILE saves the sources that reach the count and go to no state")
	}
	return signPlan(ctx, d.Session, plan, d.mayAsk, func(ticked []hotline.Party) (*flood.Plan, error) {
		d.choice.To = ticked
		return d.prepare(ctx)
	})
}

// progressAfter is how long a read may take before its progress is shown, and how often that is.
const progressAfter = 500 * time.Millisecond

// interruptibly runs work that reads the log. An interrupt ends the program even if a pipe blocks.
func (d *floodDialogue) interruptibly(work func() error) error {
	_, err := cli.ReadInterruptibly(func() { fmt.Fprintln(d.Err) }, func() (struct{}, error) { return struct{}{}, work() })
	return err
}

func (d *floodDialogue) read(ctx context.Context) error {
	shown := time.Now()
	d.reading.Progress = func(lines int, _ int64) {
		if d.p.Columns > 0 && time.Since(shown) > progressAfter {
			shown = time.Now()
			// The next line overwrites it, as each is longer.
			fmt.Fprint(d.Err, d.p.Text("write.flood-progress", "count", strconv.Itoa(lines)), "\r")
		}
	}
	return d.interruptibly(func() error {
		// The interrupt must end the program with its own exit code, not fail the read first.
		log, err := flood.Read(context.WithoutCancel(ctx), d.Session.Session, d.reading)
		d.log = cmp.Or(log, d.log)
		return err
	})
}

// askAboutLines asks the open questions about the log's lines, and reads it again.
func (d *floodDialogue) askAboutLines(ctx context.Context) error {
	for _, q := range d.log.Questions(d.p.Formatter()) {
		d.p.Line()
		cli.WriteWrappedText(d.p, q.Text, q.Example)
		for i, way := range q.Ways {
			fmt.Fprintf(d.p, "  %2d  %s\n", i+1, way.Words)
		}
		err := d.askUntilValid("", "", func(text string) error {
			answer := ""
			if n, err := strconv.ParseUint(strict.Plain(text), 10, 8); err == nil && n >= 1 && int(n) <= len(q.Ways) {
				answer = q.Ways[n-1].Answer
			} else if q.Typed != nil {
				answer = q.Typed(text)
			}
			if answer == "" {
				return d.noAnswer(text)
			}
			d.reading.Answers = append(d.reading.Answers, answer)
			return nil
		})
		if err != nil {
			return err
		}
	}
	return d.read(ctx)
}

func (d *floodDialogue) noAnswer(text string) error {
	return fault.Wrong("", "%s", d.p.Text("terminal.no-answer", "answer", prose.OneLine(text)))
}

// askUntilValid asks a question until take accepts the answer. It shows usual as what an empty
// answer means.
func (d *floodDialogue) askUntilValid(question codebook.Key, usual string, take func(answer string) error) error {
	if question != "" {
		d.p.Line()
		cli.WriteWrappedText(d.p, d.p.Text(question))
	}
	if usual != "" {
		usual = "[" + usual + "] "
	}
	for {
		answer, err := d.PromptLine(usual + "> ")
		if err != nil {
			return err
		}
		if err = take(answer); err == nil {
			return nil
		}
		text, _, _ := fault.Explain(err).In(d.p.Book)
		cli.WriteWrappedText(d.p, text)
	}
}

// choose asks for the period, the targets and the least count.
func (d *floodDialogue) choose(ctx context.Context) error {
	if !d.mayAsk {
		d.showCounts(ctx)
		return nil
	}
	if d.log.Counted > 0 && !d.reading.HasPeriod() {
		if err := d.askPeriod(ctx); err != nil {
			return err
		}
	}
	if err := d.askTargets(); err != nil {
		return err
	}
	var spread *flood.Spread
	err := d.interruptibly(func() (err error) {
		spread, err = d.log.Spread(context.WithoutCancel(ctx), d.Session.Session, d.p.Formatter(), d.choice)
		return err
	})
	if err != nil {
		return err
	}
	writeSpread(d.p, spread)
	return d.askUntilValid("write.flood-ask-least", "", func(text string) (err error) {
		if d.choice.Least, err = strconv.ParseUint(strict.Plain(text), 10, 64); err != nil || d.choice.Least == 0 {
			return d.noAnswer(text)
		}
		return nil
	})
}

// showCounts prints what a script's author needs to choose the targets and the least count.
func (d *floodDialogue) showCounts(ctx context.Context) {
	if d.JSON {
		return // the refusal is the one value
	}
	targets := d.log.BusiestTargets(d.p.Book)
	spread, _ := d.log.Spread(ctx, d.Session.Session, d.p.Formatter(), d.choice) // Prepare refuses the same targets
	p := d.NewPrinter(d.Out)
	cli.WriteWrappedText(p, d.log.Describe(p.Formatter())...)
	writeGrid(p, targets)
	if spread != nil {
		writeSpread(p, spread)
	}
}

func writeSpread(p *terminal.Sheet, spread *flood.Spread) {
	writeGrid(p, spread.Busiest)
	writeGrid(p, spread.Ranges)
	p.Line()
	cli.WriteWrappedText(p, spread.Advice)
}

func (d *floodDialogue) askPeriod(ctx context.Context) error {
	const mostBars = 24 // as fit a screen
	writeGrid(d.p, d.log.Picture(d.p.Formatter(), mostBars).Grid(d.p.Book))
	ask := func(question codebook.Key, usual hotline.Time, end *flood.End) error {
		return d.askUntilValid(question, prose.Clock(usual), func(text string) (err error) {
			text, _ = cli.FlagValueNormalizer("from")(text) // it leaves what is no time as it is
			*end, err = parseEnd(d.App, "", text)
			return err
		})
	}
	for {
		if err := ask("write.flood-ask-from", d.log.First, &d.reading.From); err != nil {
			return err
		}
		if err := ask("write.flood-ask-until", d.log.Last, &d.reading.To); err != nil {
			return err
		}
		if !d.reading.HasPeriod() {
			return nil
		}
		err := d.read(ctx)
		if err == nil {
			return nil
		}
		f := fault.Explain(err)
		if f.Field != flood.FieldFrom && f.Field != flood.FieldUntil {
			return err
		}
		text, _, _ := f.In(d.p.Book)
		cli.WriteWrappedText(d.p, text)
	}
}

// askTargets asks for the targets and their public address, unless the command line has them.
func (d *floodDialogue) askTargets() error {
	t := &d.choice.Targets
	if t.Server != "" {
		return nil
	}
	check := func() error { return d.log.CheckTargets(*t) }
	isNamed := t.Chosen != nil
	if !isNamed && len(d.log.Targets) > 0 {
		writeGrid(d.p, d.log.BusiestTargets(d.p.Book))
		err := d.askUntilValid("write.flood-ask-targets", "", func(text string) error {
			t.Chosen = strings.Fields(strings.ReplaceAll(text, ",", " "))
			return check()
		})
		if err != nil {
			return err
		}
	}
	question := d.p.Text("write.flood-ask-server")
	if private := d.log.AskPublic(d.p.Book, *t); private != "" {
		question = private
	} else if isNamed || d.log.Untargeted == 0 {
		return nil
	}
	d.p.Line()
	cli.WriteWrappedText(d.p, question)
	return d.askUntilValid("", "", func(text string) error {
		t.Server = text
		return check()
	})
}

// prepare plans the act, and asks for each answer that it lacks.
func (d *floodDialogue) prepare(ctx context.Context) (*flood.Plan, error) {
	for {
		var plan *flood.Plan
		err := d.interruptibly(func() (err error) {
			plan, err = flood.Prepare(context.WithoutCancel(ctx), d.Session.Session, d.p.Formatter(), d.log, d.choice)
			return err
		})
		if err == nil || !d.mayAsk {
			return plan, err
		}
		lacksTargets := d.choice.Targets.Chosen == nil && d.choice.Targets.Server == ""
		switch f := fault.Explain(err); {
		case f.Field == flood.FieldTargets && lacksTargets && len(d.log.Targets)+int(d.log.Untargeted) > 0:
			err = d.askTargets()
		case f.Code == string(hotline.CodeMissingAuthor) && d.choice.Answers.Text(schema.Releaser) == "":
			err = d.askReleaser(ctx)
		}
		if err != nil {
			return nil, err
		}
	}
}

func (d *floodDialogue) askReleaser(ctx context.Context) (err error) {
	questions := d.Composer().Choices(form.Of(hotline.KindInquiry), d.choice.Answers)
	q := &questions[slices.IndexFunc(questions, func(q guide.Question) bool { return q.Name == schema.Releaser })]
	q.Must = true
	describeReleasers(ctx, d.Session, q)
	d.choice.Answers[schema.Releaser], err = promptQuestion(d.Session, d.p, q)
	return err
}

// completeUnsent signs what earlier acts have left unsent, the oldest act first.
func (o *byStateOptions) completeUnsent(ctx context.Context, s *cli.Session, _ []string) error {
	if err := flood.CheckSuite(s.Session); err != nil {
		return err
	}
	unsent, err := flood.Unsent(ctx, s.Session)
	if err != nil {
		return err
	}
	if len(unsent) == 0 {
		return cli.NewUsageError("nothing is unsent on this machine: give the log with --%s FILE", TrafficFileFlag)
	}
	p, w := s.NewPrinter(s.Err), unsent[0]
	cli.WriteWrappedText(p, w.Text(p.Formatter()))
	if len(unsent) > 1 {
		defer fmt.Fprintln(s.Err, "hotline: another log has unsent lists too: run the same command again")
	}
	if o.discard {
		if err := flood.Discard(s.Session, w.Name); err != nil {
			return err
		}
		return s.PrintJSONOrTextf(map[string]string{"discarded": w.Name}, "discarded\n")
	}
	plan, err := flood.Resume(ctx, s.Session, p.Formatter(), w.Name)
	if err != nil {
		return err
	}
	return signPlan(ctx, s, plan, s.IsInteractive(), nil)
}
