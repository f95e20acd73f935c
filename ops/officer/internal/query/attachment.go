package query

import (
	"bytes"
	"context"
	"io"
	"strings"
	"unicode"
	"unicode/utf8"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/officer/internal/form"
	"example.org/hotline/ops/officer/internal/history"
	"example.org/hotline/ops/strict"
)

// maxSearchedFile limits the bytes of an attached file that the check before signing reads.
const maxSearchedFile = 64 << 20

// ReadAttachment returns what the file of some evidence names. It reads path on this machine, or
// else fetches the file from our group. It never fails: the review says what was not read.
func (s *Log) ReadAttachment(ctx context.Context, f *hotline.File, path string) *history.Attachment {
	var content []byte
	var err error
	switch {
	case path != "":
		content, err = readBeginning(path)
	case f.Size <= maxSearchedFile:
		content, err = s.fetchFile(ctx, f)
	}
	a := &history.Attachment{Words: map[string]bool{}, Partial: err != nil || f.Size > maxSearchedFile}
	files, err := indicators.Unpack(bytes.NewReader(content))
	if err != nil {
		files, a.Partial = append(files, content), true
	}
	for _, file := range files {
		searchFile(a, file)
	}
	return a
}

func searchFile(a *history.Attachment, content []byte) {
	// A log in an older encoding still spells its addresses in ASCII.
	text, err := strict.Text(content)
	if err != nil {
		text, a.Partial = content, true
	}
	a.Partial = a.Partial || bytes.IndexByte(text, 0) >= 0 // valid UTF-8, but no text has it

	searched := map[string]bool{}
	for word := range strings.FieldsFuncSeq(string(text), endsWord) {
		mayBeValue := len(word) >= shortestValue && strings.ContainsAny(word, ".:-_") || len(word) >= shortestHash
		if !mayBeValue || searched[word] {
			continue
		}
		searched[word] = true
		for _, found := range history.Words(&hotline.Note{Text: word}) {
			a.Words[found] = true
		}
	}
}

const (
	shortestValue = len("a.b.cd")
	shortestHash  = 32 // an MD5 in hexadecimal
)

// endsWord is also true of what is no text, so that little of a binary file is worth a search.
func endsWord(r rune) bool { return unicode.IsSpace(r) || unicode.IsControl(r) || r == utf8.RuneError }

func readBeginning(path string) ([]byte, error) {
	file, err := form.OpenRegularFile(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	return io.ReadAll(io.LimitReader(file, maxSearchedFile))
}
