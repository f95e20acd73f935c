package signing

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer/flood"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/guide"
)

// TrafficFileFlag is the name of the flag that takes a file of observed attack traffic.
const TrafficFileFlag = "observations"

const maxRowsText = guide.MaxRowsText

// RefusesContentLater reports whether a command takes a text that is too long, or in no known
// encoding, as it is. A script's warning refuses it only after it has logged a detection.
func RefusesContentLater(cmd *cobra.Command) bool {
	yes, _ := cmd.Flags().GetBool("yes")
	return cmd.Name() == "warn" && yes
}

// ReadObservationsFile reads the file that --observations names, and adds its text to the values of
// --observation.
func ReadObservationsFile(cmd *cobra.Command, in io.Reader) error {
	flag := cmd.Flags().Lookup(TrafficFileFlag)
	if flag == nil || !flag.Changed || isByState(cmd) {
		return nil
	}
	path := flag.Value.String()
	if text := cmd.Flags().Lookup(schema.Text); path == "-" && text != nil && text.Value.String() == "-" {
		return errors.New("--text and --observations cannot both read standard input: name a file for the rows")
	}
	if path != "-" {
		f, err := os.Open(path)
		if err != nil {
			return fmt.Errorf("--observations: %w", err)
		}
		defer f.Close()
		in = f
	}
	text, err := io.ReadAll(io.LimitReader(in, maxRowsText+1))
	switch {
	case err != nil:
		return fmt.Errorf("--observations: %w", err)
	case len(text) == 0:
		return fmt.Errorf("--observations: %s is empty", path)
	case len(text) > maxRowsText && RefusesContentLater(cmd):
		return cmd.Flags().Set(schema.Observation, string(text))
	case len(text) > maxRowsText && cmd.Name() == "inquire":
		return fmt.Errorf("--observations: %s is larger than %d bytes: keep only the rows that matter, or add --%s",
			path, maxRowsText, byStateFlag)
	case len(text) > maxRowsText:
		return fmt.Errorf("--observations: %s is larger than %d bytes: keep only the rows that matter", path, maxRowsText)
	}
	return cmd.Flags().Set(schema.Observation, withFileName(text, path))
}

// The flags that answer the reader's questions. mapFlag gives roles to the fields of observations,
// and linesFlag takes any answer.
const (
	mapFlag   = "map"
	linesFlag = flood.FieldLines
)

// readerAnswers returns the values of those flags, as the reader's corrections without their "#!".
func readerAnswers(cmd *cobra.Command) (answers []string) {
	given := func(name string) []string {
		if !cmd.Flags().Changed(name) {
			return nil
		}
		return cmd.Flags().Lookup(name).Value.(pflag.SliceValue).GetSlice()
	}
	for _, mapping := range given(mapFlag) {
		answers = append(answers, "map "+mapping)
	}
	for _, answer := range given(linesFlag) {
		answers = append(answers, strings.TrimPrefix(answer, "#!"))
	}
	return answers
}

// AddMappings adds each --map and --lines to the texts of --observation, as the line that a desk
// would add.
func AddMappings(cmd *cobra.Command) error {
	if cmd.Flags().Lookup(TrafficFileFlag) == nil || isByState(cmd) {
		return nil
	}
	var lines strings.Builder
	for _, answer := range readerAnswers(cmd) {
		lines.WriteString("\n#! " + strings.Join(strings.Fields(answer), " "))
	}
	if lines.Len() == 0 {
		return nil
	}
	given := cmd.Flags().Lookup(schema.Observation).Value.(pflag.SliceValue)
	texts := given.GetSlice()
	if len(texts) == 0 {
		return errors.New("--map and --lines apply to observations: give --observations FILE")
	}
	for i := range texts {
		plain, err := strict.Text([]byte(texts[i]))
		if err != nil || len(texts[i]) > maxRowsText && RefusesContentLater(cmd) {
			continue // The reader of the rows refuses it.
		}
		texts[i] = strings.TrimRight(string(plain), "\n") + lines.String()
	}
	return given.Replace(texts)
}

// withFileName adds its name to the text of a table, because only the name of a Shadowserver report
// says which column is the victim.
func withFileName(text []byte, path string) string {
	name := strings.Join(strings.Fields(filepath.Base(path)), " ")
	plain, err := strict.Text(text)
	if err != nil || !datedReport.MatchString(name) {
		return string(text) // The reader of the rows reports a wrong encoding.
	}
	return strings.TrimRight(string(plain), "\n") + "\n#! file " + name
}

var datedReport = regexp.MustCompile(`(?i)\d{4}-\d\d-\d\d-\w.*\.[ct]sv$`)

// promptObservations reads pasted lines up to an empty one, so that none of them is taken as the
// answer to the next question.
func promptObservations(s *cli.Session, first string) ([]string, error) {
	var text strings.Builder
	for line := first; line != ""; {
		if text.WriteString(line + "\n"); text.Len() > maxRowsText {
			return nil, cli.NewUsageError("more than %d bytes of observations: keep only the rows that matter", maxRowsText)
		}
		var err error
		if line, err = s.PromptLine("> "); err != nil {
			return nil, err
		}
	}
	return []string{text.String()}, nil
}

// settleObservations asks about each pasted row that could be read in two ways.
func settleObservations(s *cli.Session, k hotline.Kind, answers form.Answers) error {
	p := s.NewPrinter(s.Err)
	return s.Composer().SettleObservations(p.Book, k, answers, func(question string, choices []form.Choice) (string, error) {
		if choices == nil {
			fmt.Fprintln(p)
			cli.WriteWrappedText(p, strings.Split(question, "\n")...)
			line, err := s.PromptLine("> ")
			return strings.TrimSpace(line), err
		}
		var labels []string
		for _, c := range choices {
			labels = append(labels, choiceLabel(p, c))
		}
		n, err := promptNumber(s, question, labels)
		return choices[n].Answer, err
	})
}
