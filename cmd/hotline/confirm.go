package main

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/terminal"
	"example.org/hotline/ops/officer/view"
)

// newConfirmCmd returns the command that tells a party whether the traffic has ended.
func newConfirmCmd(a *app) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "confirm WARNING|INQUIRY --traffic ended|continues",
		Short: "Tell the party that warned you, or replied to your inquiry, whether the traffic has ended",
		Long: "An auditor counts your confirmation beside the outcomes that the party stated. Both are claims.\n" +
			"You may confirm again; the newest word counts. Until an inquiry of yours has a reply, name the warning:\n" +
			"your word then goes as a fixed phrase, which both desks understand and no auditor can read.",
		Args: cobra.ExactArgs(1), PreRunE: normalizeAndCheckIDs,
	}
	cmd.ValidArgsFunction = a.newIDCompleter(newestIDs)
	a.addAllowFlag(cmd)
	flags := cmd.Flags()
	flags.String(schema.Traffic, "", "what you see now: ended or continues")
	flags.String(schema.To, "", "the party to tell, if the case has several")
	flags.String(schema.Text, "", "your words; default: the confirmation as a sentence")
	flags.String(schema.Language, "", "language of the text, as en or fr-CA")
	flags.String(schema.Precedence, "", "FLASH, IMMEDIATE, PRIORITY or ROUTINE; default: PRIORITY, "+
		"or that of a more urgent inquiry or warning if the traffic continues")
	flags.String(schema.TLP, "", "RED, AMBER+STRICT, AMBER, GREEN or CLEAR; default: AMBER, or the stricter label of the case")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		given := answersFromFlags(cmd)
		if given.Text(schema.Traffic) == "" {
			return newUsageError("give --traffic ended or --traffic continues")
		}
		return a.withSession(func(ctx context.Context, s *session, args []string) error {
			return s.sendForm(ctx, officer.FormOf(hotline.KindInformation), args[0], given)
		})(cmd, args)
	}
	return cmd
}

// inquiryProgressTimeout limits the lookup of how far an inquiry has been answered, which is
// printed after a statement that belongs to the inquiry.
const inquiryProgressTimeout = 10 * time.Second

// fetchInquiryProgress returns the progress of the requests in the inquiry that st belongs to, or
// nil. If the lookup fails it only warns, because the statement itself has been shown or sent.
func (s *session) fetchInquiryProgress(st *hotline.Statement) *view.Requests {
	ctx, cancel := context.WithTimeout(context.Background(), inquiryProgressTimeout)
	defer cancel()
	r, err := s.Reader().InquiryRequestProgress(ctx, st)
	if err != nil {
		fmt.Fprintf(s.err, "hotline: the state of the requests is not shown: %s\n", officer.Explain(err).Text)
		return nil
	}
	return r
}

// writeInquiryProgress prints the progress of an inquiry's requests. It does not wrap the suggested
// command, so that the officer can copy it.
func writeInquiryProgress(p *terminal.Sheet, r *view.Requests) {
	if r == nil {
		return
	}
	fmt.Fprintln(p)
	p.WriteRows(p.Formatter().Fields().AddRequests(r).Rows...)
	if r.Next != nil {
		fmt.Fprintln(p, "  "+r.Next.Command)
	}
}

// isRequestOutcomeField reports whether a form field, such as "outcome-stop", holds the result of
// one request of an inquiry.
func isRequestOutcomeField(name string) bool { return strings.HasPrefix(name, "outcome-") }
