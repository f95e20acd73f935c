package officer

import (
	"cmp"
	"context"
	"crypto/sha256"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/view"
)

// optionNumbers lists the valid answers when an officer chooses one of a question's options.
var optionNumbers = []string{"1", "2", "3", "4", "5", "6", "7", "8"}

// questionOptions returns the options of a question as choices.
func questionOptions(q *hotline.Question) (list []Choice) {
	for i, words := range q.Options {
		list = append(list, Choice{Answer: strconv.Itoa(i + 1), Words: words})
	}
	return list
}

// replaceOptionWithNumber replaces the text of a chosen option by its number. If the question is
// unknown, text cannot be checked and is dropped.
func (a Answers) replaceOptionWithNumber(question hotline.Body) (Answers, error) {
	answer := a.Text("choice")
	if answer == "" || question == nil && slices.Contains(optionNumbers, answer) {
		return a, nil
	}
	numbered := maps.Clone(a)
	delete(numbered, "choice")
	of, ok := question.(*hotline.Question)
	if !ok {
		return numbered, nil
	}
	var options []string
	for _, c := range questionOptions(of) {
		if answer == c.Answer || strings.EqualFold(answer, c.Words) {
			numbered["choice"] = []string{c.Answer}
			return numbered, nil
		}
		options = append(options, c.Answer+" ("+c.Words+")")
	}
	return nil, invalidChoiceError("choice", answer, options)
}

// recordPeriod is the default period, in milliseconds, that a question's record of a party's duties
// covers.
const recordPeriod = 90 * 86400_000

// addDerivedBodyFields adds the parts of a body that do not come from answers, such as a question's
// record of duties and a file's TLP label. It refuses a position on an option that does not exist,
// and a question that fails checkAndSaltQuestion.
func (s *Composer) addDerivedBodyFields(ctx context.Context, m *Message, subject hotline.Body) error {
	switch b := m.Body.(type) {
	case *hotline.Question:
		if err := s.checkAndSaltQuestion(m, b); err != nil {
			return err
		}
		return s.attachComplianceHistory(ctx, b)
	case *hotline.Position:
		if of, ok := subject.(*hotline.Question); ok && int(b.Choice) > len(of.Options) {
			return SayWrong("choice", "no-option", "most", len(of.Options))
		}
		if s.Convention().Suite >= hotline.Suite3 && m.Seats == 0 {
			m.Kind = hotline.KindQuietPosition
		}
	case *hotline.Tally:
		return s.countAndAddressTally(ctx, m)
	case *hotline.Evidence:
		if b.File != nil && b.File.TLP == 0 {
			b.File.TLP = cmp.Or(m.TLP, hotline.TLPAmber)
		}
	}
	return nil
}

// attachComplianceHistory adds to a question about a party's repeated lapses the record of that
// party's duties, from our log.
func (s *Composer) attachComplianceHistory(ctx context.Context, q *hotline.Question) (err error) {
	if q.Matter != hotline.RepeatedLapses || len(q.Concerned) != 1 || s.record == nil ||
		q.Record != nil && len(q.Record.Duties) > 0 {
		return nil
	}
	until := s.Time()
	from := until - recordPeriod
	if q.Record != nil {
		from = q.Record.From
	}
	if from >= until {
		return SayWrong("record", "future", "time", view.Clock(from))
	}
	q.Record, err = s.record(ctx, q.Concerned[0], from, until)
	return err
}

// parseDutyRecordStart parses the time from which a question's record of duties begins. Fill
// computes the record itself.
func (a Answers) parseDutyRecordStart(name string) (*hotline.Record, error) {
	from, err := a.parseTime(name)
	return &hotline.Record{From: from, Until: from + 1}, err
}

// parseFraction parses a fraction of the parties, such as 2/3.
func parseFraction(text string) (s hotline.Share, err error) {
	num, den, ok := strings.Cut(strings.TrimSpace(text), "/")
	if s.Num, err = strconv.ParseUint(num, 10, 8); err == nil && ok {
		s.Den, err = strconv.ParseUint(den, 10, 8)
	}
	if err != nil || s.Num == 0 || s.Num > s.Den || s.Den > hotline.MaxParties {
		return s, SayWrong("share", "no-share", "answer", text)
	}
	return s, nil
}

// hashLocalFile returns the name, the hash and the size of a file on this machine.
func hashLocalFile(formField, path string) (*hotline.File, error) {
	f, err := openRegularFile(path)
	if err != nil {
		return nil, SayWrong(formField, "no-file", "file", path)
	}
	defer f.Close()
	h := sha256.New()
	size, err := io.Copy(h, io.LimitReader(f, hotline.MaxFile+1))
	switch {
	case err != nil:
		return nil, SayWrong(formField, "no-file", "file", path)
	case size == 0 || size > hotline.MaxFile:
		return nil, SayWrong(formField, "file-size", "file", path, "most", view.Bytes(hotline.MaxFile))
	}
	return &hotline.File{Name: sanitizeFileName(path), Hash: hotline.ID(h.Sum(nil)), Size: uint64(size)}, nil
}

// openRegularFile opens a file of a disk. A pipe or a device could make the officer wait for ever.
func openRegularFile(path string) (*os.File, error) {
	if about, err := os.Stat(path); err != nil {
		return nil, err
	} else if !about.Mode().IsRegular() {
		return nil, &fs.PathError{Op: "open", Path: path, Err: fs.ErrInvalid}
	}
	return os.Open(path)
}

// sanitizeFileName returns a file's base name as a statement may hold it: one line of visible
// characters, truncated at the front if it is too long.
func sanitizeFileName(path string) string {
	name := []rune(view.OneLine(filepath.Base(path)))
	for len(string(name)) > hotline.MaxName {
		name = name[1:]
	}
	return string(name)
}
