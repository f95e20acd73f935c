package technician

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/cmd/hotline/internal/signing"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/chain"
	"example.org/hotline/hotline/rota"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/words"
	"example.org/hotline/ops/party/ladder"
)

// newLadderCmd returns the commands that show and change who is paged when a duty is overdue.
func newLadderCmd(a *cli.App) *cobra.Command {
	cmd := cli.NewParentCmd("ladder", "Show, check and submit the escalation of duties", newLadderShowCmd(a),
		newLadderCheckCmd(a), newLadderSubmitCmd(a))
	cmd.Long = `Shows, checks and submits the party's own ladder: the people to wake when a duty is late, on both sides.

An authority can plan watches and covers at the desk, under Shift. Rungs and channels need a file.

A ladder's file is TOML. It names
  channels   ways to reach people, by name and type; the daemon's own configuration holds their addresses
  officer    each person in the ladder, with their channels in order
  rota       shifts in the local time of a zone, with handovers, that begin again after one or more weeks, and covers for leave
  owing      the rungs for a detection not assessed, an alert not released
  receiving  the rungs for a statement not acknowledged

A cover runs between two local times, or over whole days, the last one included. Two covers in which officers name each other are a
swap. In any other case an absent officer is never on call: a stand-in who is absent too passes the watch on.

A rung stands at a part of the duty's term: in permille, where 1000 is the deadline itself, or by a delay after the rung before,
measured against one term that the file names. So one ladder serves every precedence. It may repeat until the next rung.

A rung that would wake no one, or the wrong person, is refused here with its line and not discovered at night. Local time is turned into
minutes in UTC for so many days as the file says: these an authority signs. After the last day, every person in a rota is woken;
hotline status warns two weeks before.

Auditors will read the ladder: every export holds it, with all watches and leave. To show less of the future, give the file
fewer days, and submit it more often.

Each rung up to the deadline must add an officer to the rung before, so two officers need two rungs on each side. This ladder fits the
officers and the channel of hotline setup --wake ntfy. Its repeats are those of a FLASH; a duty with a longer term
repeats more slowly. ops/deploy/ladder.example.toml shows rotas and delays.

` + SmallLadder
	return cmd
}

// SmallLadder is a complete ladder for the two officers that setup proposes.
const SmallLadder = `  party = "XA"

  [channels.ntfy]
  type = "http"

  [[officer]]
  name = "XA-O1"
  channels = ["ntfy"]

  [[officer]]
  name = "XA-R1"
  channels = ["ntfy"]

  [term.owing]
  duty = "alert"
  precedence = "FLASH"
  is = "15m"   # under standard terms: "24h"

  [term.receiving]
  duty = "acknowledge"
  precedence = "FLASH"
  is = "10m"   # under standard terms: "30m"

  [[owing]]
  permille = 500
  office = "desk"
  targets = ["XA-O1"]

  [[owing]]
  permille = 1000
  repeat = "15m"
  office = "director"
  targets = ["XA-O1", "XA-R1"]

  [[receiving]]
  permille = 0
  repeat = "2m"
  office = "desk"
  targets = ["XA-O1"]

  [[receiving]]
  permille = 1000
  repeat = "5m"
  office = "director"
  targets = ["XA-O1", "XA-R1"]`

// loadDirectoryAndTerms returns our directory and the convention's terms, against which a ladder
// file is checked. It returns the zero value on a machine without a profile.
func loadDirectoryAndTerms(a *cli.App, seat string) (in ladder.Setting, err error) {
	in = ladder.Setting{Now: a.NowMillis(), Seat: hotline.SeatsByName(seat), CheckOnly: true}
	if _, err := os.Stat(filepath.Join(a.Home, home.SettingsFile)); errors.Is(err, fs.ErrNotExist) {
		return in, nil // a ladder can be checked without settings
	}
	settings, docs, err := officer.Load(a.Home)
	if err != nil {
		return in, err
	}
	if d := docs.Directory(hotline.Party(settings.Party)); d != nil {
		in.Directory = &d.Directory
	}
	in.Terms = &docs.ConventionAt(in.Now).Terms
	return in, nil
}

// LoadLadder reads an escalation ladder from a file. Its error names the file and the faulty line.
// Several faults are printed before the error, one on each line.
func LoadLadder(a *cli.App, path string, compileContext ladder.Setting) (*hotline.Ladder, error) {
	text, err := chain.ReadFile(path, ladder.MaxFile)
	if err != nil {
		return nil, err
	}
	l, err := ladder.Compile(text, compileContext)
	var faults strict.Faults
	if errors.As(err, &faults) && len(faults) > 1 && !a.JSON {
		for _, f := range faults {
			fmt.Fprint(a.Err, hotline.ErrorLine("hotline", fmt.Sprintf("%s: line %d: %s", path, f.Line, f.Text)))
		}
		err = fmt.Errorf("%d faults", len(faults))
	}
	if err != nil {
		return nil, fault.Refuse(hotline.CodeLadder, "correct the ladder: hotline ladder --help shows its form",
			"%s: %v", path, err)
	}
	if l.From > compileContext.Now && !a.JSON {
		fmt.Fprintf(a.Err, "the file's watches begin at %s: submit keeps those in force until then, "+
			"but changes rungs and channels at once\n", prose.Clock(l.From))
	}
	return l, nil
}

func newLadderCheckCmd(a *cli.App) *cobra.Command {
	cmd := &cobra.Command{
		Use: "check FILE", Short: "Check a ladder's file, and its officers and terms if there are documents",
		Args: cobra.ExactArgs(1),
		Long: "Refuses an empty rung, a person without a channel, a hole or an overlap in a rota, delays longer than the term that\n" +
			"they serve, and more, each with its line. Shows the ladder that an authority would sign.",
	}
	watches := addListShiftsFlag(cmd)
	seat := addSeatFlag(cmd, "the seat that the ladder serves: diplomatic or technical")
	cmd.RunE = func(_ *cobra.Command, args []string) error {
		in, err := loadDirectoryAndTerms(a, *seat)
		if err != nil {
			return err
		}
		l, err := LoadLadder(a, args[0], in)
		if err != nil {
			return err
		}
		return a.PrintJSONOrText(words.JSONValue(l), func(w io.Writer) {
			WriteLadder(w, l, *watches)
			if in.Directory == nil {
				fmt.Fprintln(w, "officers and terms were not checked: there are no settings here")
			}
		})
	}
	return cmd
}

func addListShiftsFlag(cmd *cobra.Command) *bool {
	return cmd.Flags().Bool("watches", false, "list every watch of every rota, in UTC")
}

func newLadderShowCmd(a *cli.App) *cobra.Command {
	cmd := &cobra.Command{
		Use: "show [FILE]", Short: "Show the ladder in force, or that of a file, and the pages that it would cause",
		Args: cobra.MaximumNArgs(1),
		Long: "Shows the ladder in force, or the one that a file means. With --at it lists the people who would be woken, with time and channels, for\n" +
			"each duty and precedence on both sides, if the duty opened at that time and stayed undone. A statement without a receipt wakes\n" +
			"the operators of the directory, with any ladder. For a past time before the ladder's first watch, it names nobody.",
	}
	watches := addListShiftsFlag(cmd)
	seat := addSeatFlag(cmd, "the ladder of this seat: diplomatic or technical")
	at := cmd.Flags().String("at", "", "the time at which the duties open, as 2026-12-24T22:00:00Z, or now")
	ical := cmd.Flags().Bool("ical", false, "print the watches as an iCalendar file; import it into an empty calendar")
	desked := a.WithSession(func(ctx context.Context, s *cli.Session, _ []string) error {
		l, err := s.Connection().LadderOf(ctx, hotline.SeatsByName(*seat))
		if err != nil {
			return err
		}
		if *ical {
			return printCalendar(a, l, *seat)
		}
		warnOfSuspended(ctx, s)
		return showLadder(s.App, l, &s.Convention().Terms, *at, *watches)
	})
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		opened, err := a.ParseTime(*at)
		if err != nil {
			return cli.NewUsageError("--at %q is no time as 2026-12-24T22:00:00Z", *at)
		}
		if *ical && (*at != "" || *watches || a.JSON) {
			return cli.NewUsageError("--ical prints a calendar: leave out --at, --watches and --json")
		}
		if len(args) == 0 {
			return desked(cmd, args)
		}
		in, err := loadDirectoryAndTerms(a, *seat)
		if err != nil {
			return err
		}
		if *at != "" && in.Terms == nil {
			return fault.Refuse(hotline.CodeNeed, "give the settings of an officer with --home",
				"the terms are in the convention, and there are no settings here")
		}
		l, err := LoadLadder(a, args[0], in)
		if err != nil {
			return err
		}
		if *ical {
			return printCalendar(a, l, *seat)
		}
		if *at != "" && l.From > max(in.Now, opened) {
			return fault.Refuse(hotline.CodeLadder, "give a later --at, or run hotline ladder show without the file for the watches in force",
				"the file has no watches before %s", prose.Clock(l.From))
		}
		return showLadder(a, l, in.Terms, *at, *watches)
	}
	return cmd
}

// warnOfSuspended names the officers whom the ladder still lists, and whom the group does not page.
func warnOfSuspended(ctx context.Context, s *cli.Session) {
	report, err := s.Client.Ready(ctx)
	if err != nil { // the ladder is right without it
		return
	}
	for _, name := range officer.SuspendedIn(report.Findings) {
		fmt.Fprintf(s.Err, "The key of %s is suspended, so the group does not page this officer. "+
			"A rung without anybody else pages all who can act.\n", hotline.Printable(name))
	}
}

func printCalendar(a *cli.App, l *hotline.Ladder, seat string) error {
	if len(l.Rotas) == 0 {
		return fault.Refuse(hotline.CodeNotFound,
			"add a [[rota]] to the ladder: hotline ladder --help shows its form",
			"the ladder has no rota, and so no watches")
	}
	party, _, _ := strings.Cut(l.Rotas[0].People[0], "-") // a role name begins with its party
	owner := strings.ToLower(strings.TrimSuffix(party+"."+seat, "."))
	_, err := a.Out.Write(ladder.Calendar(l, owner, "", a.NowMillis()))
	return err
}

func showLadder(a *cli.App, l *hotline.Ladder, terms *hotline.Terms, previewTime string, listShifts bool) error {
	if previewTime == "" {
		return a.PrintJSONOrText(words.JSONValue(l), func(w io.Writer) { WriteLadder(w, l, listShifts) })
	}
	t, err := a.ParseTime(previewTime)
	if err != nil {
		return err
	}
	climbs := ladder.Preview(l, terms, t)
	now := a.NowMillis()
	forgetEarlierWatches(climbs, min(l.From, now))
	return a.PrintJSONOrText(words.JSONValue(climbs), func(w io.Writer) {
		fmt.Fprintf(w, "duties that open at %s and stay undone\n", prose.Clock(t))
		if t < now-hotline.Time(time.Minute.Milliseconds()) {
			fmt.Fprintln(w, "that time is past, and another ladder may have been in force: this does not show who was paged")
		}
		for i := range climbs {
			writeEscalationPreview(w, &climbs[i])
		}
	})
}

// forgetEarlierWatches removes the officers from the steps that are due before the given time. A
// ladder does not know who was on call before it began, and would name everybody in its rotas.
func forgetEarlierWatches(climbs []ladder.Climb, before hotline.Time) {
	for _, c := range climbs {
		for i, step := range c.Steps {
			if step.Due < before {
				c.Steps[i].Wakes = []hotline.Reach{}
			}
		}
	}
}

func newLadderSubmitCmd(a *cli.App) *cobra.Command {
	cmd := &cobra.Command{
		Use: "submit FILE", Short: "Sign a ladder, as an authority, and put it in force",
		Args: cobra.ExactArgs(1),
		Long: "Signs a ladder, as an authority, and puts it in force. A seat without a ladder of its own wakes all officers of the seat.\n\n" +
			"The file replaces all watches, also covers that were entered at the desk. With a later from, it replaces only the\n" +
			"watches of its own days; rungs and channels still change at once. Without --json, the changes are listed on standard error.\n" +
			"If you type your passphrase, the command lists them first, and asks before it signs. Otherwise it needs --yes to\n" +
			"undo a cover.",
	}
	name := addSeatFlag(cmd, "the ladder of this seat alone: diplomatic or technical")
	yes := cmd.Flags().Bool("yes", false, "do not ask, even if the file undoes a cover")
	cmd.RunE = a.WithSession(func(ctx context.Context, s *cli.Session, args []string) error {
		seat := hotline.SeatsByName(*name)
		now := s.Time()
		before, errBefore := s.Connection().LadderOf(ctx, seat)
		l, err := LoadLadder(a, args[0],
			ladder.Setting{Now: now, Directory: &s.Directory().Directory, Terms: &s.Convention().Terms,
				Seat: seat, InForce: before, CheckOnly: errBefore != nil})
		if err != nil {
			return err
		}
		// A file that has its own number and begins now can do without the ladder in force.
		if errBefore != nil && (l.Number == 0 || l.From > now) {
			return errBefore
		}
		if l.Number == 0 {
			l.Number = before.Number + 1
		}
		var changes strings.Builder
		if errBefore == nil {
			writeLadderChanges(&changes, before, l, now)
		}
		if changes.Len() > 0 && len(l.Rotas) > 0 {
			fmt.Fprintf(&changes, "every export of our log will show who is on call, and when, up to %s\n", prose.Clock(l.Until))
		}
		mayAsk := !*yes && a.IsAttended()
		if !*yes && !mayAsk && errBefore == nil {
			if err := checkCoversStay(before, l, now); err != nil {
				return err
			}
		}
		if changes.Len() > 0 && mayAsk {
			if err := a.PromptForYes(changes.String() + "Sign this ladder? [y/N] "); err != nil {
				return err
			}
		}
		err = signing.SignAndSend(ctx, s, &compose.Message{Kind: hotline.KindLadder, Status: hotline.Actual,
			Precedence: hotline.Routine, Seats: seat, Body: l})
		if err == nil && !mayAsk && !a.JSON { // for a script, a refusal stays one line
			fmt.Fprint(a.Err, changes.String())
		}
		return err
	})
	return cmd
}

// addSeatFlag adds a --seat flag, which is validated before the command runs.
func addSeatFlag(cmd *cobra.Command, help string) *string {
	name := cmd.Flags().String("seat", "", help)
	cmd.PreRunE = func(*cobra.Command, []string) error {
		if seat := hotline.SeatsByName(*name); *name != "" && seat != hotline.Diplomatic && seat != hotline.Technical {
			return cli.NewUsageError("--seat: %q is no seat: choose diplomatic or technical", *name)
		}
		return nil
	}
	return name
}

// WriteLadder prints the rungs and the rota of a ladder.
func WriteLadder(w io.Writer, l *hotline.Ladder, listShifts bool) {
	if l.Number > 0 {
		fmt.Fprintf(w, "ladder %d\n", l.Number)
	}
	for _, side := range []struct {
		name  string
		duty  []hotline.Duty
		rungs []hotline.Rung
	}{{"owing", ladder.Owing(), l.Owing}, {"receiving", ladder.Receiving(), l.Receiving}} {
		var names []string
		for _, d := range side.duty {
			names = append(names, d.String())
		}
		fmt.Fprintf(w, "%s: %s\n", side.name, strings.Join(names, ", "))
		for _, r := range side.rungs {
			fmt.Fprintf(w, "  %5.1f %%  %-12s %s", float64(r.Permille)/10, prose.OneLine(r.Office),
				prose.OneLine(strings.Join(r.Targets, " ")))
			if r.Repeat > 0 {
				fmt.Fprintf(w, "  again after %.1f %%", float64(r.Repeat)/10)
			}
			if r.Permille == hotline.Deadline {
				fmt.Fprint(w, "  OVERDUE")
			}
			fmt.Fprintln(w)
		}
	}
	if len(l.Rotas) > 0 {
		fmt.Fprintf(w, "rotas from %s until %s; after that every person in them is woken\n",
			prose.Clock(l.From), prose.Clock(l.Until))
		fmt.Fprintln(w, "auditors will read these watches in every export; fewer days in the file show less of the future")
	}
	for _, r := range rota.Unpack(l, 0) {
		writeRota(w, l, r, listShifts)
	}
	if len(l.Contacts) > 0 {
		fmt.Fprintln(w, "channels")
	}
	for _, c := range l.Contacts {
		fmt.Fprintf(w, "  %-12s %s\n", c.Officer, strings.Join(c.Channels, " "))
	}
}

func writeRota(w io.Writer, l *hotline.Ladder, r *rota.Rota, listShifts bool) {
	fmt.Fprintf(w, "  %-12s %s, %d watches: %s\n", prose.OneLine(r.Name), prose.OneLine(r.Zone),
		len(r.Watches), strings.Join(r.People, " "))
	if !listShifts {
		return
	}
	for _, x := range r.Watches {
		names := strings.Join(l.OnCall([]string{r.Name}, x.From), " ")
		if x.Unplanned {
			names += " (unplanned)"
		}
		fmt.Fprintf(w, "    %s  %s  %s\n", prose.Clock(x.From), prose.Clock(x.Until), names)
	}
}

func writeEscalationPreview(w io.Writer, c *ladder.Climb) {
	side, of := "owing", "any precedence"
	if c.Receiving {
		side = "receiving"
	}
	if c.Precedence != 0 {
		of = c.Precedence.String()
	}
	fmt.Fprintf(w, "%s: %s, %s, within %s\n", side, c.Duty, of,
		words.FormatDuration(time.Duration(c.Term)*time.Millisecond))
	for _, s := range c.Steps {
		var people []string
		for _, x := range s.Wakes {
			name := x.Officer
			if len(x.Channels) > 0 {
				name += " (" + strings.Join(x.Channels, ", ") + ")"
			}
			people = append(people, name)
		}
		if len(people) == 0 {
			people = []string{"not known"}
		}
		fmt.Fprintf(w, "  %s  %-12s %s", prose.Clock(s.Due), prose.OneLine(s.Office), strings.Join(people, ", "))
		if s.Again > 0 {
			fmt.Fprintf(w, "  again every %s", words.FormatDuration(time.Duration(s.Again)*time.Millisecond))
		}
		if s.Overdue {
			fmt.Fprint(w, "  OVERDUE")
		}
		fmt.Fprintln(w)
	}
}
