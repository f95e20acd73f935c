package viewing

import (
	"context"
	"fmt"
	"time"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/terminal"
	"example.org/hotline/ops/officer/words"
)

// inquiryProgressTimeout limits the lookup of how far an inquiry has been answered, which is
// printed after a statement that belongs to the inquiry.
const inquiryProgressTimeout = 10 * time.Second

// fetchInquiryProgress returns the progress of the requests in the inquiry that st belongs to, or
// nil. If the lookup fails it only warns, because the statement itself has been shown or sent.
func fetchInquiryProgress(s *cli.Session, st *hotline.Statement) *words.Requests {
	ctx, cancel := context.WithTimeout(context.Background(), inquiryProgressTimeout)
	defer cancel()
	r, err := s.Reader().InquiryRequestProgress(ctx, st)
	if err != nil {
		fmt.Fprintf(s.Err, "hotline: the state of the requests is not shown: %s\n", fault.Explain(err).Text)
		return nil
	}
	return r
}

// writeInquiryProgress prints the progress of an inquiry's requests. It does not wrap the suggested
// command, so that the officer can copy it.
func writeInquiryProgress(p *terminal.Sheet, r *words.Requests) {
	if r == nil {
		return
	}
	fmt.Fprintln(p)
	p.WriteRows(p.Formatter().Fields().AddRequests(r).Rows...)
	if r.Next != nil {
		fmt.Fprintln(p, "  "+codebook.Command(p.Book, r.Next.Command))
	}
}
