package render

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"iter"

	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/tally"
)

// WriteCaseJSON writes one JSON object: the case, and a list of facts about it.
func WriteCaseJSON[T any](w io.Writer, id, name string, list iter.Seq2[T, error]) error {
	b := bufio.NewWriter(w)
	fmt.Fprintf(b, "{%q:%q", "case", id)
	if err := writeJSONArray(b, name, list); err != nil {
		return err
	}
	fmt.Fprintln(b, "}")
	return b.Flush()
}

// writeReportAsJSONObject writes one JSON object: the report's fields, followed by the members that
// the given functions write.
func writeReportAsJSONObject(r *audit.Report, w io.Writer, more ...func(*bufio.Writer) error) error {
	if err := r.ComputeVerdicts(); err != nil { // computing the verdicts also detects floods
		return err
	}
	b := bufio.NewWriter(w)
	head, err := json.Marshal(r)
	if err != nil {
		return err
	}
	if _, err := b.Write(head[:len(head)-1]); err != nil {
		return err
	}
	for _, f := range more {
		if err := f(b); err != nil {
			return err
		}
	}
	fmt.Fprintln(b, "}")
	return b.Flush()
}

// WriteJSON writes one JSON object: the fields of Report, its conduct, and then the arrays
// statements (of Statement) and chronology (of Event).
func WriteJSON(r *audit.Report, w io.Writer) error {
	conduct, err := tally.NewConduct(r)
	if err != nil {
		return err
	}
	return writeReportAsJSONObject(r, w,
		func(b *bufio.Writer) error {
			b.WriteString(",\n\"conduct\":")
			return json.NewEncoder(b).Encode(conduct)
		},
		func(b *bufio.Writer) error { return writeJSONArray(b, "statements", r.Statements()) },
		func(b *bufio.Writer) error { return writeJSONArray(b, "chronology", r.Chronology()) })
}

func writeJSONArray[T any](b *bufio.Writer, name string, all iter.Seq2[T, error]) error {
	fmt.Fprintf(b, ",\n%q:[", name)
	sep := "\n"
	for v, err := range all {
		if err != nil {
			return err
		}
		line, err := json.Marshal(v)
		if err != nil {
			return err
		}
		b.WriteString(sep)
		if _, err := b.Write(line); err != nil {
			return err
		}
		sep = ",\n"
	}
	b.WriteString("]")
	return nil
}
