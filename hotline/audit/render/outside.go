package render

import (
	"fmt"
	"io"

	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/codebook"
)

// writeOutsideWitnesses says how far each witness outside the convention has confirmed each log,
// and names those that have confirmed none.
func (w translator) writeOutsideWitnesses(out io.Writer, r *audit.Report) {
	gap := "\n"
	for _, l := range r.Logs {
		key := codebook.Key("audit.outside-witness")
		if audit.HasBegunAnew(r, l.Party) {
			key = "audit.outside-witness-generation"
		}
		for _, x := range l.Outside {
			fmt.Fprintln(out, gap+w.book.Text(key, "name", x.Name, "party", string(l.Party),
				"generation", fmt.Sprint(l.Generation), "count", fmt.Sprint(l.Cosigned), "total", fmt.Sprint(l.Size)))
			gap = ""
		}
	}
	for _, name := range r.UnmatchedWitnesses() {
		fmt.Fprintln(out, gap+w.book.Text("audit.outside-unmatched", "name", name))
		gap = ""
	}
}
