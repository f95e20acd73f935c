package signing

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/cmd/hotline/internal/viewing"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/client"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/terminal"
	"example.org/hotline/ops/officer/words"
	"example.org/hotline/ops/sensor"
)

// feedMemoryTarget is the memory that reading a feed aims to stay within, in bytes.
const feedMemoryTarget = 64 << 20

// reportMemoryTarget is the same for STIX and MISP, which are held whole. It is near what their
// reader may hold: far below that, the garbage collector would run without pause.
const reportMemoryTarget = 128 << 20

// newDetectCmd returns the command that enters a detection by hand, or imports hits from a sensor's
// file.
func newDetectCmd(a *cli.App) *cobra.Command {
	form := form.Of(hotline.KindDetection)
	var f sensorFileFlags
	cmd := &cobra.Command{
		Use:   "detect --text TEXT | detect --from KIND FILE|-",
		Short: "Enter a detection, or put a sensor's hits into the triage queue",
		Long: "With --text, an operator enters an observation: this opens a case, fixes its first time and starts the duty to assess.\n\n" +
			"With --from, a sensor's feed is gathered into hits, which wait in the group's triage queue: no duty begins before an operator\n" +
			"adopts one. Feeds are Suricata's EVE JSON, Zeek's notice.log, IntelMQ events, the output of nfdump -o json, and reports\n" +
			"of other teams: Shadowserver's CSV, XARF 4, STIX 2 bundles and MISP events. Each may be packed with gzip, ZIP or tar.\n" +
			"An address that a report names without traffic is weak evidence.\n\n" +
			"The prefixes of the settings alone decide on which side of the border an address is. A table of countries (--countries, MaxMind\n" +
			"DB format) gives a hint that is written beside the hit. Reflectors that were abused, hosts that called a sinkhole and exposed\n" +
			"services are no attacks and say so. Attacks that left the territory, or may have, are put into the queue; --nature and --all add\n" +
			"others. The group answers with a receipt that its service key has signed. A reporter is told nothing else.",
		Args: cobra.MaximumNArgs(1),
	}
	addFieldFlags(cmd, form.Fields())
	key := cmd.Flags().String("key", "",
		"the event's name in your own system, such as a ticket number: the same key opens no second case")
	ofText := map[string]bool{}
	cmd.Flags().VisitAll(func(x *pflag.Flag) { ofText[x.Name] = true })
	f.register(cmd)
	cmd.PreRunE = func(_ *cobra.Command, args []string) (err error) {
		given := answersFromFlags(cmd)
		for name := range given {
			switch own := cmd.LocalFlags().Lookup(name) != nil; {
			case own && !ofText[name] && name != "from" && f.from == "":
				return cli.NewUsageError("--%s applies only to a feed: leave it out, or give --from and a file", name)
			case name == "key" && f.from != "":
				return cli.NewUsageError("--key does not apply to a feed, whose hits have keys of their own: leave it out")
			case ofText[name] && name != schema.Text && f.from != "":
				return cli.NewUsageError("--%s does not apply to a feed: give it to hotline adopt KEY", name)
			}
		}
		switch {
		case f.from == "" && len(args) == 0 && given.Text(schema.Text)+given.Text(schema.Observation) != "":
			return form.Check("", given)
		case f.from == "" || given.Text(schema.Text) != "" || len(args) != 1:
			return cli.NewUsageError("give either --text, or --from and a file")
		}
		return f.validate()
	}
	cmd.RunE = a.WithSession(func(ctx context.Context, s *cli.Session, args []string) error {
		if cmd.Flags().Changed("key") {
			return submitDetectionOnce(ctx, s, *key, answersFromFlags(cmd))
		}
		if f.from == "" {
			return sendOrPrompt(ctx, s, form, "", answersFromFlags(cmd), s.IsInteractive())
		}
		return importSensorFile(ctx, s, args[0], &f)
	})
	return cmd
}

// submitDetectionOnce enters a detection, unless one with the same key is in the log.
func submitDetectionOnce(ctx context.Context, s *cli.Session, idempotencyKey string, answers form.Answers) error {
	if s.IsInteractive() {
		if err := settleObservations(s, hotline.KindDetection, answers); err != nil {
			return err
		}
	}
	prepare := func() (*officer.Act, error) { return s.PrepareDetection(ctx, answers, idempotencyKey) }
	asks := showsPastedRows(s, form.Of(hotline.KindDetection), answers)
	a, r, err := consent{prepare: prepare, confirm: confirmStatement(ctx, s), alwaysAsks: asks}.sign(ctx, s)
	if err != nil {
		return err
	}

	sent := a.Sent()
	if sent.Place.Existing {
		p := s.NewPrinter(s.Err)
		if r = a.ReviewOfEarlier(p.Book); !s.JSON {
			fmt.Fprintln(s.Err, "hotline: this key has a case already, and nothing was added to it")
		}
		writeCautions(p, r)
	}
	return viewing.ShowSentStatements(s, sent, r)
}

// sensorFileFlags holds the flags that control how a sensor's file is imported.
type sensorFileFlags struct {
	from, place, countries, zone string
	natures                      []string
	all                          bool
	opt                          sensor.Options
}

func (f *sensorFileFlags) register(cmd *cobra.Command) {
	set := cmd.Flags()
	set.StringVar(&f.from, "from", "", "kind of feed: "+strings.Join(sensor.Sources(), ", "))
	set.StringVar(&f.place, "private", "", "private addresses in the feed are inside or outside the territory")
	set.StringVar(&f.zone, "zone", "",
		"zone of times without an offset, as UTC or Europe/Zurich (nfdump: this machine's zone; others: UTC)")
	set.StringVar(&f.countries, "countries", "",
		"table of countries in the MaxMind DB format: a hint, never a decision")
	set.StringSliceVar(&f.natures, "nature", []string{"attack"},
		"natures that go into the queue: attack, reflector, infected, exposure, other")
	set.IntVar(&f.opt.Sweep, "sweep", sensor.DefaultSweep, "targets on one port from which flow records are a sweep")
	set.IntVar(&f.opt.Reflectors, "reflectors", sensor.DefaultReflectors,
		"answering services from which flow records are abused reflectors")
	set.BoolVar(&f.all, "all", false, "put hits of every direction and nature into the queue")
}

// belongsInTriage reports whether a hit goes into the triage queue.
func (f *sensorFileFlags) belongsInTriage(h *hotline.Hit) bool { return f.all || f.opt.Rings(h) }

// validate checks the flags and derives the sensor options from them.
func (f *sensorFileFlags) validate() error {
	if !slices.Contains(sensor.Sources(), f.from) {
		return cli.NewUsageError("--from: %q is no feed that is known; known are %s", f.from,
			strings.Join(sensor.Sources(), ", "))
	}
	var ok bool
	if f.opt.Place, ok = sensor.PlaceByName(f.place); !ok {
		return cli.NewUsageError("--private: %q is neither inside nor outside", f.place)
	}
	if f.from == sensor.SourceNfdump {
		f.opt.Zone = time.Local // nfdump writes the local time of its machine
	}
	if f.zone != "" {
		var err error
		if f.opt.Zone, err = time.LoadLocation(f.zone); err != nil {
			return cli.NewUsageError("--zone: %q is no zone: write UTC, or a name such as Europe/Zurich", f.zone)
		}
	}
	for _, word := range f.natures {
		n, ok := hotline.HitNatureByName(word)
		if !ok {
			return cli.NewUsageError("--nature: %q is none of attack, reflector, infected, exposure, other", word)
		}
		f.opt.Natures = append(f.opt.Natures, n)
	}
	if f.countries != "" {
		var err error
		if f.opt.Countries, err = sensor.OpenCountries(f.countries); err != nil {
			return err
		}
	}
	if err := f.opt.Settle(); err != nil {
		return cli.NewUsageError("%v", err)
	}
	return nil
}

// readSensorFile turns a sensor's file, or standard input, into hits.
func readSensorFile(s *cli.Session, path string, flags *sensorFileFlags) (sensor.Report, error) {
	territory, err := sensor.NewPrefixes(s.Settings.Prefixes)
	if err != nil {
		return sensor.Report{}, err
	}
	in := s.In
	if path != "-" {
		f, err := os.Open(path)
		if err != nil {
			return sensor.Report{}, err
		}
		defer f.Close()
		in = f
	}
	// Without a memory limit, the garbage collector lets the heap grow to twice the size of the
	// hits.
	target := int64(feedMemoryTarget)
	if flags.from == sensor.SourceSTIX || flags.from == sensor.SourceMISP {
		target = reportMemoryTarget
	}
	if s.LimitMemory != nil {
		defer s.LimitMemory(s.LimitMemory(target))
	}
	return sensor.Read(flags.from, in, territory, flags.opt)
}

// findSettledHits returns those of the submitted keys that do not wait in triage. The group takes
// a hit that was adopted or dismissed before, and ignores it. A reporter may not learn that.
func findSettledHits(ctx context.Context, s *cli.Session, submitted []string) (keys []string, err error) {
	if len(submitted) == 0 || !s.Profile().MayTriage() {
		return nil, nil
	}
	waiting, _, err := s.Reader().Hits(ctx)
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(slices.Clone(submitted), func(key string) bool {
		return slices.ContainsFunc(waiting, func(h hotline.Hit) bool { return h.Key == key })
	}), nil
}

// importSensorFile reads a sensor's file and queues its hits.
func importSensorFile(ctx context.Context, s *cli.Session, path string, flags *sensorFileFlags) error {
	flags.opt.PartiesOf = readPartyNetworks(ctx, s).Codes
	report, err := cli.ReadInterruptibly(func() { fmt.Fprintln(s.Err, "hotline: interrupted: nothing was queued") },
		func() (sensor.Report, error) { return readSensorFile(s, path, flags) })
	if err != nil {
		return err
	}
	var list []hotline.Hit
	for _, h := range report.Hits {
		if flags.belongsInTriage(&h) {
			list = append(list, h)
		}
	}
	receipts, sendErr := client.New(s.Session).SubmitHits(ctx, list)
	var queued []string // keys that the group assigned to the hits
	for i := range receipts {
		queued = append(queued, receipts[i].Keys...)
	}
	sendErr = explainFullQueue(s, sendErr, len(list)-len(queued), len(list))
	settled, err := findSettledHits(ctx, s, queued)
	if err != nil {
		s.PrintWarning(fmt.Errorf("cannot tell whether any of these hits was adopted or dismissed before: %w", err))
		err = nil
	}
	if s.JSON {
		err = s.PrintJSONOrText(map[string]any{
			"lines": report.Lines, "alerts": report.Events, "merged": report.Merged, "skipped": report.Skipped,
			"broken": report.Broken, "refused": report.Refused, "below": report.Below,
			"hits": words.JSONValue(report.Hits), "queued": len(queued), "left_out": len(report.Hits) - len(list),
			"no_offset": report.NoOffset, "zone": flags.opt.Zone.String(), "problems": words.JSONValue(report.Problems),
			"receipts": words.JSONValue(receipts), "omitted": words.JSONValue(report.Omitted),
			"no_seconds": report.NoSeconds, "settled": words.JSONValue(settled),
		}, nil)
	} else {
		writeSensorReport(s.NewPrinter(s.Out), &report, flags, list, queued, settled, receipts)
	}
	if sendErr == nil && err == nil {
		return checkSensorFileReadable(&report, flags.from)
	}
	return errors.Join(sendErr, err)
}

// explainFullQueue adds to the refusal of a busy group how many hits are left, and how to reach
// them. It returns any other error as it is.
func explainFullQueue(s *cli.Session, err error, left, total int) error {
	if err == nil {
		return nil
	}
	f := *fault.Explain(err)
	if f.Code != string(hotline.CodeBusy) {
		return err
	}
	room := hotline.MaxTriageOfOne
	if s.Self.Has(hotline.Operator, hotline.Technician) {
		room = hotline.MaxTriage
	}
	f.Next = fmt.Sprintf("%d of %d hits are not queued. If the queue is full, have it sorted and repeat this; "+
		"but that reaches no more than the first %d hits of a file, because the group remembers only %d sorted hits. "+
		"So keep only the records that need an officer, such as those of one network or one kind of attack, "+
		"and leave out --all. Or hand in the file in parts of at most %d hits",
		left, total, room+hotline.MaxSettledHits, hotline.MaxSettledHits, room)
	return &f
}

// checkSensorFileReadable returns an error if a file has no events and more invalid lines than
// valid ones. Such a file is damaged or in another format.
func checkSensorFileReadable(r *sensor.Report, kind string) error {
	if r.Events > 0 || r.Broken <= r.Skipped {
		return nil
	}
	cause := ""
	if len(r.Problems) > 0 {
		if cause = "; "; r.Problems[0].Line > 0 {
			cause = fmt.Sprintf("; line %d: ", r.Problems[0].Line)
		}
		cause += r.Problems[0].Text
	}
	return fault.Refuse(hotline.CodeMalformed, "name the right kind with --from, or correct the file",
		"%d of %d lines cannot be read as %s%s", r.Broken, r.Lines, kind, cause)
}

func writeSensorReport(p *terminal.Sheet, r *sensor.Report, flags *sensorFileFlags, selected []hotline.Hit,
	triageKeys, settledKeys []string, triageReceipts []client.Receipt) {
	for i := range selected {
		key, mark := selected[i].Key, "NOT QUEUED"
		if i < len(triageKeys) {
			key, mark = triageKeys[i], "queued"
		}
		if slices.Contains(settledKeys, key) {
			mark = "ADOPTED OR DISMISSED BEFORE"
		}
		p.Line(key[:12], mark, p.Formatter().HitLine(&selected[i]))
	}
	if len(settledKeys) > 0 {
		fmt.Fprintf(p, "hits that do not wait again: %d; if the file has grown since, hand in only the new lines\n",
			len(settledKeys))
	}
	writeFilteredOutHits(p, r.Hits, flags)
	printOmittedAddresses(p, r.Omitted)
	for _, broken := range r.Problems {
		if broken.Line > 0 { // errors in a report's sections have no line number
			fmt.Fprintf(p, "line %d: ", broken.Line)
		}
		fmt.Fprintln(p, prose.OneLine(broken.Text))
	}
	if r.NoOffset > 0 {
		fmt.Fprintf(p, "times without an offset: %d, read in %s: choose another with --zone\n",
			r.NoOffset, describeTimeZone(flags.opt.Zone))
	}
	if r.NoSeconds > 0 {
		fmt.Fprintf(p, "times without seconds: %d, as a spreadsheet saves them: "+
			"a provider needs those of the original file\n", r.NoSeconds)
	}
	switch {
	case r.Lines > 0:
	case flags.from == sensor.SourceSTIX || flags.from == sensor.SourceMISP:
		fmt.Fprintln(p, "the report is valid and names no address")
	default:
		fmt.Fprintln(p, "the feed is empty: look whether its export failed")
	}
	if r.Below > 0 {
		fmt.Fprintf(p, "events of kinds too rare for a hit: %d\n", r.Below)
	}
	for i := range triageReceipts {
		fmt.Fprintf(p, "receipt: hits that wait at %s since %s: %d, signed by the group\n",
			triageReceipts[i].Node, prose.Clock(triageReceipts[i].Time), len(triageReceipts[i].Keys))
	}
	fmt.Fprintf(p, "lines: %d; alerts: %d, merged: %d, skipped: %d, broken: %d; hits: %d, queued: %d, left out: %d\n",
		r.Lines, r.Events, r.Merged, r.Skipped, r.Broken, len(r.Hits), len(triageKeys), len(r.Hits)-len(selected))
}

// omittedShown limits how many skipped addresses are listed.
const omittedShown = 40

// writeFilteredOutHits names the hits that do not go into the queue, each with its reason.
func writeFilteredOutHits(p *terminal.Sheet, hits []hotline.Hit, flags *sensorFileFlags) {
	hits = slices.DeleteFunc(slices.Clone(hits), func(h hotline.Hit) bool { return flags.belongsInTriage(&h) })
	for _, h := range hits[:min(len(hits), omittedShown)] {
		reason := "it did not leave your territory"
		if !flags.belongsInTriage(&hotline.Hit{Direction: hotline.HitOutbound, Nature: h.Nature}) {
			reason = "--nature does not name " + h.Nature.String()
		}
		p.Line("left out ("+reason+")", p.Formatter().HitLine(&h))
	}
	if more := len(hits) - omittedShown; more > 0 {
		fmt.Fprintf(p, "more hits that are left out: %d; --json lists all\n", more)
	}
	if len(hits) > 0 {
		fmt.Fprintln(p, "to queue the hits that are left out, run the command again with --all")
	}
}

// printOmittedAddresses lists the addresses in an imported report for which no hit was made, each
// with the reason.
func printOmittedAddresses(w io.Writer, list []sensor.Omission) {
	for _, o := range list[:min(len(list), omittedShown)] {
		where := ""
		if o.Own {
			where = " IN YOUR TERRITORY"
		}
		fmt.Fprintf(w, "no hit for %s%s: %s (%s)\n", o.Address, where, o.Reason, prose.OneLine(o.Report))
	}
	if more := len(list) - omittedShown; more > 0 {
		fmt.Fprintf(w, "no hit for %d more addresses: --json lists all\n", more)
	}
}

// describeTimeZone returns the name of a time zone for a person.
func describeTimeZone(zone *time.Location) string {
	if zone == time.Local {
		return "the zone of this machine (now UTC" + time.Now().Format("-07:00") + ")"
	}
	if zone == time.UTC {
		return "zone UTC"
	}
	// The machine's rules for the zone may be out of date, and a technician can see that from this.
	return "zone " + zone.String() + " (now UTC" + time.Now().In(zone).Format("-07:00") + " by this machine's rules)"
}
