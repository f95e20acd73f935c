package prose

import (
	"cmp"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
)

// Phrases lists the crisis phrases, in the order in which a desk offers them. An officer signs the
// English wording, which therefore never changes. No phrase admits or denies responsibility.
var Phrases = []codebook.Key{
	"phrase.investigating", "phrase.need-time", "phrase.within-hour", "phrase.leadership-informed",
	"phrase.acting", "phrase.nothing-found", "phrase.late",
	"phrase.continues", "phrase.stopped", "phrase.lives",
	"phrase.ask-continues", "phrase.ask-details", "phrase.ask-logs", "phrase.ask-simpler",
	"phrase.ask-call", "phrase.call-now", "phrase.no-countermeasures", "phrase.not-public",
	"phrase.disagree", "phrase.thanks", "phrase.we-stopped",
}

// AsksForAction reports whether a line of a text is a phrase on which its reader must act at once.
func AsksForAction(text string) bool {
	for line := range strings.Lines(text) {
		for _, k := range []codebook.Key{"phrase.continues", "phrase.lives", "phrase.ask-logs"} {
			if strings.TrimSpace(line) == English(k) {
				return true
			}
		}
	}
	return false
}

// English returns the signed wording of a phrase, or of another text that is always signed in
// English. args are those of [codebook.Book.Text].
func English(k codebook.Key, args ...string) string {
	return codebook.WithoutIsolates(codebook.Open(codebook.English).Text(k, args...))
}

// IsStock reports whether a text is one of the sentences that a desk proposes, and that say nothing
// of their own.
func IsStock(text, tag string) bool {
	b := codebook.Open(cmp.Or(deskLanguage(tag), codebook.English))
	stock := []codebook.Key{"write.stop-question", "write.onward-question", "write.adds-traffic", "write.passes-sources",
		"write.replaces-ours", "write.final-words", "write.flood-forged", "write.flood-sample", "write.flood-list",
		"write.lists-again"}
	return slices.ContainsFunc(stock, func(k codebook.Key) bool { return text == codebook.WithoutIsolates(b.Text(k)) })
}

// PassesRefusalBack reports whether a reply has the fixed sentence by which its author says that
// the refusal is a further state's.
func PassesRefusalBack(r hotline.Reply) bool { return hasSentence(r, "write.refused-further") }

// PassesNotFoundBack is like [PassesRefusalBack], for the outcome "not found".
func PassesNotFoundBack(r hotline.Reply) bool {
	return hasSentence(r, "write.not-found-further") || hasSentence(r, "write.disowned-further")
}

// hasSentence reports whether a reply has a fixed sentence. Like a phrase, that counts only as a
// line of its own.
func hasSentence(r hotline.Reply, sentence codebook.Key) bool {
	b := codebook.Open(cmp.Or(deskLanguage(r.Language), codebook.English))
	for line := range strings.Lines(r.Text) {
		if strings.TrimSpace(line) == b.Text(sentence) {
			return true
		}
	}
	return false
}

// OutcomesAsText returns outcomes and a confirmation in words. It is the text of a statement to
// which the officer added no words.
func OutcomesAsText(b *codebook.Book, outcomes []hotline.Outcome, confirmationCode hotline.Confirmation) string {
	var lines []string
	for _, o := range outcomes {
		lines = append(lines, b.Say("outcome", "request", b.Fact("request", int(o.Request)), "result", Result(b, o.Result)))
	}
	if confirmationCode != 0 {
		lines = append(lines, b.Fact("confirmation", int(confirmationCode)))
	}
	return codebook.WithoutIsolates(strings.Join(lines, "\n"))
}

// Result words the result of one thing asked. Zero stands for an interim reply that gives none yet.
func Result(b *codebook.Book, result hotline.Result) string {
	if result == 0 {
		return b.Text("write.reply-working")
	}
	return b.Fact("result", int(result))
}

// RepeatsCodes reports whether a text only says what the codes of its header say, in the words that
// the author's desk has proposed.
func RepeatsCodes(h *hotline.Header, text, language string) bool {
	l, ok := codebook.ParseLanguage(language)
	if !ok {
		return false
	}
	b := codebook.Open(l)
	return slices.Contains(h.Requests, hotline.RequestStop) && text == codebook.WithoutIsolates(b.Text("write.stop-question")) ||
		(len(h.Outcomes) > 0 || h.Confirms != 0) && text == OutcomesAsText(b, h.Outcomes, h.Confirms)
}
