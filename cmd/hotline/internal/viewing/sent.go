package viewing

import (
	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/ops/officer/review"
	"example.org/hotline/ops/officer/terminal"
	"example.org/hotline/ops/officer/words"
)

// ShowSentStatements prints where a sent statement now is, and what follows for its case. The
// JSON also has the cautions of the reviews that were shown.
func ShowSentStatements(s *cli.Session, x *words.Sent, shown ...*review.Review) error {
	all := append([]*words.Sent{x}, x.Further...)
	s.CompareClocksAfter(all)
	var views []map[string]any
	for _, part := range all {
		views = append(views, SentStatementJSON(part))
	}
	result := views[0]
	if len(views) > 1 { // the addressees did not fit into one statement
		result = map[string]any{"statements": views}
	}
	result["cautions"] = CautionsJSON(shown...)
	var requests *words.Requests
	var lastWords []casefile.Attack
	if x.Place != nil {
		requests, lastWords = fetchInquiryProgress(s, x.Statement), fetchWordsAfterPhrase(s, x.Statement)
	}
	if requests != nil {
		result["requests"] = words.JSONValue(requests)
	}
	return s.PrintJSONOrSheet(result, func(p *terminal.Sheet) {
		for _, part := range all {
			p.WriteSent(part)
		}
		writeInquiryProgress(p, requests)
		writeVictimsWords(s, p, lastWords)
	})
}

// SentStatementJSON returns the JSON fields that say where a sent statement now is: its log entry,
// the next signer of a draft, or the envelope files of a party without a log.
func SentStatementJSON(x *words.Sent) map[string]any {
	if x.Place == nil {
		return map[string]any{"draft": x.Statement.ID.String(), "waits_for": x.WaitsFor.Name}
	}
	result := words.JSONValue(x.Place).(map[string]any)
	if x.Kept {
		result["files"] = words.JSONValue(x.Files)
	}
	return result
}

// CautionsJSON returns the value of the field "cautions", which is never null.
func CautionsJSON(reviews ...*review.Review) []review.Caution {
	list := []review.Caution{}
	for _, r := range reviews {
		list = append(list, r.Cautions...)
	}
	return list
}
