package compose

import (
	"net/netip"
	"regexp"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/ipaddr"
	"example.org/hotline/ops/input/reading/values"
	"example.org/hotline/ops/officer/history"
)

const (
	wrongMark = "[wrong]" // stands for a wrong value in words that are said again
	cutMark   = " […]"    // ends a text that did not fit
	// maxRestatedText leaves room for the rows, which older suites may keep in the text.
	maxRestatedText = hotline.MaxText * 3 / 4
)

// HasWords reports whether any of the retracted reports has words.
func (r *Restatement) HasWords() bool { return len(r.worded) > 0 }

// Text returns heading, which is English, and then the words of the retracted reports with the
// wrong values marked. Their readers are those of the restatement, so it tells nobody anything new.
// language is "" if the reports have different ones.
func (r *Restatement) Text(heading string, wrong TypedValues) (text, language string) {
	var words []string
	language = "en"
	for _, b := range r.worded {
		// The report may be the restatement of an earlier correction.
		lines := strings.Split(strings.TrimPrefix(history.TextOf(b), heading), "\n")
		w := wrong.Mark(strings.TrimSpace(strings.Join(slices.DeleteFunc(lines, values.IsUndatedNote), "\n")), hotline.MaxText)
		if w == "" {
			continue
		}
		if len(words) == 0 {
			language = history.LanguageOf(b)
		} else if language != history.LanguageOf(b) {
			language = ""
		}
		words = append(slices.DeleteFunc(words, func(earlier string) bool {
			begin, cut := strings.CutSuffix(earlier, cutMark)
			return earlier == w || cut && strings.HasPrefix(w, begin)
		}), w)
	}
	return firstBytes(strings.Join(slices.Insert(words, 0, heading), "\n\n"), maxRestatedText), language
}

// A value next to one of these is part of a longer name.
var (
	nameBefore = regexp.MustCompile(`[\w-]\.?$`)
	nameAfter  = regexp.MustCompile(`^\.?[\w-]`)
)

// Mark returns a text with a mark in place of each of the values, in at most limit bytes.
func (v TypedValues) Mark(text string, limit int) string {
	return firstBytes(v.replace(text, wrongMark), limit)
}

func (v TypedValues) replace(text, mark string) string {
	for _, typed := range v {
		value := ipaddr.Refang(typed)
		if addr, err := netip.ParseAddr(value); err == nil {
			text = ipaddr.Replace(text, mark, func(a netip.Addr) bool { return a == addr.Unmap() })
			continue
		}
		spellings, err := ipaddr.DefangedPattern(value)
		if err != nil || value == "" {
			continue // not text, so no report has it among its words
		}
		for _, at := range slices.Backward(spellings.FindAllStringIndex(text, -1)) {
			before, after := text[:at[0]], text[at[1]:]
			if !nameBefore.MatchString(before[max(0, len(before)-2):]) && !nameAfter.MatchString(after) {
				text = before + mark + after
			}
		}
	}
	return text
}

func firstBytes(text string, limit int) string {
	if len(text) <= limit {
		return text
	}
	return strings.ToValidUTF8(text[:limit-len(cutMark)], "") + cutMark
}

// firstWords returns a text in at most limit words. If it is cut, the last word says so.
func firstWords(text string, limit int) string {
	words := strings.Fields(text)
	if len(words) <= limit {
		return text
	}
	end := 0
	for _, word := range words[:limit-1] {
		end += strings.Index(text[end:], word) + len(word)
	}
	return text[:end] + cutMark
}
