package words

import (
	"cmp"
	"strconv"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/seq"
)

// NoticeRemark is what an officer is told of advance notices.
type NoticeRemark struct {
	Text   string
	Notice hotline.ID // zero unless it is about a single one
}

// maxNotices limits the notices that get a remark of their own.
const maxNotices = 3

// NoticeRemarks words the notices for a screen with a label. It quotes nothing of a stricter
// notice: any party could otherwise keep a review from the telephones of our releasers.
func NoticeRemarks(f *Formatter, a *history.Announced, label hotline.TLP) (list []NoticeRemark) {
	notices := a.InTurns()
	for _, n := range notices[:min(len(notices), maxNotices)] {
		list = append(list, NoticeRemark{describeNotice(f, n, label, a.IsSample), n.ID})
	}
	if rest := notices[len(list):]; len(rest) > 0 {
		authors := history.SortedParties(seq.Map(rest, func(n history.Notice) hotline.Party { return n.From }))
		list = append(list, NoticeRemark{Text: f.Text("write.notice-further", "count", strconv.Itoa(len(rest)),
			"parties", f.List(hotline.Strings(authors)))})
	}
	if a.Older != nil {
		list = append(list, NoticeRemark{Text: f.Text("write.notice-older", "parties", f.List(hotline.Strings(a.Older)))})
	}
	if a.Unread {
		list = append(list, NoticeRemark{Text: f.Text("write.notice-unread")})
	}
	return list
}

func describeNotice(f *Formatter, n history.Notice, label hotline.TLP, isSample bool) string {
	b, own := n.Body.(*hotline.AdvanceNotice), cmp.Or(n.Label(), hotline.TLPAmber)
	slots := []string{"party", string(n.From), "time", f.UTC(n.Time), "tlp", own.String(),
		"activity", f.Fact("activity", int(b.Activity)), "from", f.UTC(b.From), "until", f.UTC(b.Until),
		"count", strconv.Itoa(n.Matching), "total", strconv.Itoa(n.Sources)}
	keys := []codebook.Key{"write.notice-matches"}
	if own < label {
		keys[0] = "write.notice-stricter"
	} else if isSample {
		keys = append(keys, "write.notice-sample")
	}
	if n.IsLate {
		keys = append(keys, "write.notice-late")
	}
	if n.IsForeign {
		keys = append(keys, "write.notice-foreign")
	}
	keys = append(keys, "write.notice-no-proof")
	return strings.Join(seq.Map(keys, func(k codebook.Key) string { return f.Text(k, slots...) }), " ")
}
