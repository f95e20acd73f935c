package rootkey

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/party/ceremony"
)

// findEarlierVersions returns documents with the predecessor of c, from before or from near one of
// the files, or else none. c names its predecessor by hash, so any place will do.
func findEarlierVersions(c *hotline.Convention, before []string, files ...string) *ceremony.Documents {
	places := [][]string{before}
	for _, file := range files {
		for _, below := range []string{".", "documents", "public"} {
			dir := filepath.Join(filepath.Dir(file), below)
			var versions []string
			for n := uint64(1); n < c.Version; n++ {
				name := filepath.Join(dir, fmt.Sprintf("convention-%d.cbor", n))
				if _, err := os.Stat(name); err != nil {
					break
				}
				versions = append(versions, name)
			}
			places = append(places, versions)
		}
	}
	for _, paths := range places {
		found, err := ceremony.LoadChain(paths, hotline.ID{})
		if err == nil && ceremony.UnverifiedAmendment(found.Conventions, c, nil) != nil {
			return found
		}
	}
	return new(ceremony.Documents)
}

// writeChanges prints the heading of an amendment, and what it changes.
func writeChanges(w io.Writer, b *codebook.Book, a *ceremony.Amendment) {
	fmt.Fprintln(w, codebook.ConventionHeading(b, a.Convention))
	for _, text := range a.Changes(b) {
		fmt.Fprintln(w, "  "+text)
	}
}

// writeTerms prints what a version agrees: its summary, its changes if a is not nil, and its
// articles if all is set or the changes are not known.
func writeTerms(w io.Writer, b *codebook.Book, c *hotline.Convention, a *ceremony.Amendment, all bool) {
	fmt.Fprintf(w, "%s\n\n", strings.Join(ceremony.SummaryOfTerms(b, c), "\n"))
	switch {
	case a != nil:
		writeChanges(w, b, a)
	case c.Version > 1:
		fmt.Fprintf(w, "%s\n  %s\n", codebook.ConventionHeading(b, c), b.Text("convention.no-previous"))
	default:
		fmt.Fprintln(w, codebook.ConventionHeading(b, c))
	}
	if all || a == nil {
		for _, x := range codebook.Articles(b, c) {
			if strings.Contains(x.Number, ".") {
				fmt.Fprintf(w, "    %s  %s\n", x.Number, x.Text)
			} else {
				fmt.Fprintf(w, "\n%2s. %s\n", x.Number, x.Text)
			}
		}
	}
	fmt.Fprintln(w)
	for _, text := range b.Notice() {
		fmt.Fprintln(w, b.Isolate(text))
	}
}
