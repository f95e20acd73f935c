package render

import (
	"bufio"
	"fmt"
	"io"

	"example.org/hotline/hotline/audit"
)

// WriteCrossCheck writes the exchanges and gaps as text.
func WriteCrossCheck(r *audit.Report, w io.Writer, options TextOptions) error {
	b := bufio.NewWriter(w)
	lead, err := writeHeadline(r, b)
	if err != nil {
		return err
	}
	fmt.Fprintf(b, "\nWhat passed between two parties, held against the logs of both (CORE §8): found / all\n")
	if len(r.Exchanges) == 0 {
		fmt.Fprintln(b, "  nothing: the logs of two parties are needed")
	}
	for i := range r.Exchanges {
		e := &r.Exchanges[i]
		fmt.Fprintf(b, "  %s to %s\n", e.From, e.To)
		for _, line := range []struct {
			what       string
			found, all uint64
		}{
			{fmt.Sprintf("sent by the log of %s", e.From), e.SentFound, e.Sent},
			{fmt.Sprintf("tenders of %s in the log of %s", e.From, e.To), e.TenderedFound, e.Tendered},
			{fmt.Sprintf("receipts of %s in the log of %s", e.To, e.From), e.ReceiptedFound, e.Receipted},
			{fmt.Sprintf("acknowledgements of %s in the log of %s", e.To, e.From), e.AcknowledgedFound, e.Acknowledged},
			{fmt.Sprintf("rejects of %s in the log of %s", e.To, e.From), e.RejectedFound, e.Rejected},
		} {
			fmt.Fprintf(b, "      %8d / %-8d  %s\n", line.found, line.all, line.what)
		}
		fmt.Fprintf(b, "      left out %d, not yet shown %d, not shown %d, no proof %d\n", e.LeftOut,
			e.NotYet, e.NotShown, e.NoProof)
	}
	if err := writeGaps(r, b); err != nil {
		return err
	}
	writeObservations(r, b, lead, options)
	writeCaveats(r, b)
	return b.Flush()
}

func writeGaps(r *audit.Report, b *bufio.Writer) error {
	fmt.Fprintf(b, "\nWhat one side shows and the other does not\n")
	none := true
	for g, err := range r.Gaps() {
		if err != nil {
			return err
		}
		none = false
		code := ""
		if g.Code != "" {
			code = fmt.Sprintf(" (%s, SPEC §%s)", g.Code, g.Section)
		}
		fmt.Fprintf(b, "  %s to %s: %s of %s%s, by %s %s%s: %s\n", g.From, g.To, g.What, appendSpaceIfNonEmpty(g.Kind),
			g.Statement[:12], g.Missing, g.State, code, g.Text)
	}
	if none {
		fmt.Fprintln(b, "  nothing")
	}
	return nil
}

// WriteCrossCheckJSON writes one JSON object: the fields of Report, then the array gaps.
func WriteCrossCheckJSON(r *audit.Report, w io.Writer) error {
	return writeReportAsJSONObject(r, w, func(b *bufio.Writer) error { return writeJSONArray(b, "gaps", r.Gaps()) })
}
