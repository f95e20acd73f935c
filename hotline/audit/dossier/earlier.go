package dossier

import (
	"crypto/sha256"
	"fmt"
	"regexp"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/export"
	"example.org/hotline/hotline/audit/render"
)

// addresseeLine matches the field "to" in the text of a body. No line of a typed text can match,
// because those are indented.
var addresseeLine = regexp.MustCompile(`(?m)^to: (\S+)$`)

// hashEarlierBodyTexts returns the SHA-256, in hexadecimal, of each text that an earlier release
// wrote for a body. withheld is the note on its withheld parts, or "". A check accepts no other
// text, so a change to render.BodyText, or to the English word of a code or of a row's label, must
// add the former text here.
func hashEarlierBodyTexts(p export.OfficerNames, st *hotline.Statement, body hotline.Body,
	withheld string) (hashes []string) {
	third := render.BodyTextWithJSONRows(p, st, body)
	texts := []string{third + withheld, render.BodyText(p, st, body) + withheld} // the fourth had no label
	if withheld == "" {                                                          // the first two releases withheld nothing
		texts = append(texts, string(export.IndentedJSON(body)), addresseeLine.ReplaceAllString(third, `to: "$1"`))
	}
	for _, text := range texts {
		hashes = append(hashes, fmt.Sprintf("%x", sha256.Sum256([]byte(text))))
	}
	return hashes
}
