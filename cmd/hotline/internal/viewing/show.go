package viewing

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/officer/terminal"
	"example.org/hotline/ops/officer/words"
)

const showHelp = "ID is the whole id, or at least 8 of its first digits if no other statement's id begins so; the group resolves it.\n" +
	"The id of a case in which another party warns us stands for its warning.\n\n" +
	"--report writes a report about the statement's case for a director: what happened, who said what, what is disputed or\n" +
	"late, and what must be decided. Each sheet bears the strictest label of the case.\n\n" +
	"--save writes the whole case into a new or empty folder, which a browser opens without Hotline: every\n" +
	"text, file and note that you may read. It names what is missing, and then fails with incomplete.\n\n" +
	"--disclose writes the opened body with its blind to a file, which proves the text of this one statement to a reader without a\n" +
	"key. It names the author and the label first, and asks at a terminal. Elsewhere, another party's RED or\n" +
	"AMBER+STRICT statement needs --yes. With --case it writes every text of the case into a folder, but no notes and\n" +
	"no files. That includes texts that no other state has seen: our detection, assessment, handovers of the case and\n" +
	"reasons for being late. It fails with incomplete if a text stays sealed.\n" +
	"--disclosed checks such a file: that this is the body that the author committed to, and, if there are documents, that\n" +
	"the author signed it. It asks no node and needs no key. Under suite 3, --withhold leaves parts out of the file: the\n" +
	"observations (traffic, indicators, networks, files), the text (with title and ticket number), or both.\n\n" +
	"--format prints the indicators, facts and text of an alert as a STIX 2.1 bundle or a MISP event, with its TLP label.\n" +
	"A retracted alert is printed as a newer, revoked version: import it to end the detection.\n" +
	"With --case, and as csv, it prints all addresses of the case: added, no longer listed, or retracted.\n\n" +
	"--format xarf prints an abuse report in XARF 4 for the provider of each observed source, one on each line. It names\n" +
	"targets only if the inquiry allows passing them on, and is refused under TLP:RED and TLP:AMBER+STRICT."

func newShowCmd(a *cli.App) *cobra.Command {
	var save, disclose, disclosed, documents, format string
	var wholeCase, yes bool
	var abuse abuseOptions
	var withhold redactionFlags
	var printed reportFlags
	cmd := &cobra.Command{
		Use:   "show ID | show --disclosed FILE",
		Short: "Show a statement, its place in the log, and its receipts",
		Long:  showHelp,
		Args:  cobra.MaximumNArgs(1),
	}
	cmd.PreRunE = cli.NormalizeAndCheckIDs
	cmd.ValidArgsFunction = a.NewIDCompleter(cli.NewestIDs)
	cmd.Flags().StringVar(&save, "save", "", "write the whole case, with its files and notes, into this folder")
	cmd.Flags().StringVar(&disclose, "disclose", "",
		"write the body and its proof to this file; with --case, to this folder")
	cmd.Flags().BoolVar(&yes, "yes", false, "with --disclose: do not ask")
	withhold.register(cmd)
	printed.register(cmd, "the case")
	cmd.Flags().StringVar(&disclosed, "disclosed", "", "check the body in this file")
	cmd.Flags().StringVar(&documents, "documents", "", "with --disclosed: directory of the convention and directories")
	cmd.Flags().StringVar(&format, "format", "", "print an alert or an inquiry for another tool: stix, misp, xarf or csv")
	cmd.Flags().BoolVar(&wholeCase, "case", false, "with --disclose, or --format stix or misp: the whole case")
	cmd.Flags().StringVar(&abuse.reporter, "reporter", "",
		`with --format xarf: your team, as "CERT XA <abuse@cert.example>"; default: reporter in profile.toml`)
	cmd.Flags().StringVar(&abuse.source, "source", "", "with --format xarf: only the report on this address")
	needs := func(args []string) query.Needs { return query.Needs{Cases: args, Notes: args, Origins: true} }
	inLog := a.WithAct(needs, func(ctx context.Context, s *cli.Session, args []string) error {
		switch {
		case printed.file != "":
			return writeCaseReport(ctx, s, args[0], &printed)
		case save != "":
			return saveCase(ctx, s, args[0], save)
		case disclose != "" && wholeCase:
			return discloseCase(ctx, s, args[0], disclose, yes, &withhold)
		}
		v, st, err := s.Log().FindNamed(ctx, args[0])
		if err != nil {
			return err
		}
		if !history.HasID(st, args[0]) { // the officer has named its case
			args = []string{st.ID.String()}
		}
		if disclose != "" {
			return writeDisclosure(s, v, st, disclose, yes, &withhold)
		}
		if wholeCase || format == indicators.CSV {
			return writeCaseExport(ctx, s, st, format)
		}
		if format != "" {
			return writeInExportFormat(ctx, s, v, st, format, abuse)
		}
		markRetracted(ctx, s, &v.Item)
		s.CompareClocks(max(v.Item.Time, s.Time())) // an entry may be old, but not from the future
		notes, stands, addresses := fetchNotebook(ctx, s, args[0]), fetchStanding(ctx, s, st), fetchAddresses(ctx, s, st)
		stands.stages = CaseStages(ctx, s, v.Case)
		if !s.JSON {
			stands.elsewhere = fetchElsewhere(ctx, s, st, addresses)
			stands.votes = fetchVotes(ctx, s, st)
		}
		return ShowStatement(s, v, st, notes, stands, addresses...)
	})
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if (disclosed != "") == (len(args) == 1) || disclosed != "" && disclose != "" {
			return cli.NewUsageError("give either an id or --disclosed FILE")
		}
		if format != "" && (!slices.Contains(formats, format) || disclose+disclosed != "") {
			return cli.NewUsageError("--format: write stix, misp, xarf or csv, without --disclose and --disclosed")
		}
		if cmd.Flags().Changed("save") && (save == "" || printed.file+format+disclose+disclosed != "") {
			return cli.NewUsageError("--save: name a folder, and ask for any other output separately")
		}
		if wholeCase && (format+disclose+save == "" || format == indicators.XARF) {
			return cli.NewUsageError("--case applies only to --disclose, and to --format stix, misp and csv")
		}
		if format != indicators.XARF && abuse != (abuseOptions{}) {
			return cli.NewUsageError("--reporter and --source apply only to --format xarf: leave them out")
		}
		if err := cmp.Or(printed.check(cmd, format+disclose+disclosed != ""), withhold.parse(disclose != "")); err != nil {
			return err
		}
		if documents != "" && disclosed == "" {
			return cli.NewUsageError("--documents applies only to --disclosed FILE: leave it out")
		}
		if disclosed != "" {
			return checkDisclosure(a, disclosed, documents)
		}
		return inLog(cmd, args)
	}
	return cmd
}

// markRetracted flags the retracted statements among items. If the lookup fails, it prints a
// warning and leaves the items unflagged.
func markRetracted(ctx context.Context, s *cli.Session, items ...*desk.InboxItem) {
	if err := s.Reader().MarkRetracted(ctx, items...); err != nil {
		fmt.Fprintf(s.Err, "hotline: a retraction may not be shown: %s\n", fault.Explain(err).Text)
	}
}

// pointersToInboxItems returns the address of each item.
func pointersToInboxItems(items []desk.InboxItem) (list []*desk.InboxItem) {
	for i := range items {
		list = append(list, &items[i])
	}
	return list
}

// ShowStatement prints a statement, and the addresses and notes of its case. notes may be nil.
func ShowStatement(s *cli.Session, v *desk.ShowView, st *hotline.Statement, notes *words.Notebook,
	stands Standing, addresses ...indicators.Listing) error {
	body, err := history.OpenBody(st, v.Body, v.Blind)
	if err != nil {
		return err
	}
	result := map[string]any{"item": words.JSONValue(v.Item), "header": words.JSONValue(st.Header),
		"signatures": s.Profile().SignatureStatus(st), "scope": words.JSONValue(v.Scope), "marks": uint64(v.Marks),
		"tender": words.JSONValue(v.Tender), "receipts": words.JSONValue(v.Receipts), "body": words.BodyJSONValue(body),
		"unreadable": v.Unreadable, "raw": words.JSONValue(st.Raw),
		"case": words.JSONValue(v.Case), "late": words.JSONValue(v.Late)}
	if len(v.Handed) > 0 {
		result["handed"] = words.JSONValue(v.Handed)
	}
	if v.Brought != "" {
		result["brought"] = v.Brought
	}
	if len(v.PassedOn) > 0 {
		result["passed_on"] = words.JSONValue(v.PassedOn)
	}
	if a, ok := body.(*hotline.Admission); ok {
		proofs := map[string]string{}
		for _, e := range a.Excerpts {
			if in, err := hotline.Parse(e.Statement); err == nil {
				proofs[in.ID.String()] = s.Profile().SignatureStatus(in)
			}
		}
		result["excerpt_signatures"] = proofs
	}
	if in := st.Carried(); in != nil {
		header := words.JSONValue(in.Header).(map[string]any)
		delete(header, "disposition") // an assessment has no disposition
		result["carries"] = map[string]any{"id": in.ID.String(), "header": header,
			"signatures": s.Profile().SignatureStatus(in)}
	}
	requests := fetchInquiryProgress(s, st)
	if requests != nil {
		result["requests"] = words.JSONValue(requests)
	}
	if len(stands.words) > 0 {
		result["traffic"] = wordsJSON(stands.words)
	}
	if attacks := stands.attacksJSON(s.Party()); attacks != nil {
		result["attacks"] = attacks
	}
	if c := stands.correction; c != nil {
		result["corrected_by"] = c.Main.ID.String()
	}
	for _, x := range stands.samples {
		if x.Of == st.ID {
			result["list"] = x.List.String()
		}
	}
	if len(addresses) > 0 {
		result["addresses"] = addressesJSON(addresses)
	}
	if notes != nil {
		result["notebook"] = notebookJSON(notes)
	}
	return s.PrintJSONOrSheet(result, func(p *terminal.Sheet) {
		p.NoAck = v.Item.Ack != nil && s.Self != nil && !s.Profile().MayAcknowledge(v.Item.Ack.Seats)
		p.Brief = !p.Verbose
		p.Heading = st.Label()
		stands.writeCorrection(p)
		p.WriteEntry(s.Documents, stands.apply(*v), st, body)
		writeVotes(p, stands.votes)
		// Under a retracted statement, the list of another round would pass for its own.
		if len(stands.samples) > 0 && stands.apply(*v).Item.Retracted == nil {
			p.Line()
			stands.writeLists(p, st.ID)
		}
		stands.writeTakenOffLists(p, stands.correctionsSince()...)
		writeVictimsWords(s, p, stands.words)
		writeAddresses(p, st.ID, addresses, &stands)
		writeInquiryProgress(p, requests)
		stands.writeForwardRest(p, s.Party())
		if notes != nil {
			p.Line()
			writeNotebooks(p, *notes)
		}
	})
}
