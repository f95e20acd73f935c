package officer_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/input/reading"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
)

// pastedSample is a kind of text. $A is an attacker, $V the victim, and $P a bystander, such as a
// proxy or a mail server.
type pastedSample struct {
	head, line string
	isPlain    bool // no script may be refused
}

const (
	pastedRequest = ` - - [14/Mar/2026:09:26:53 +0000] "GET / HTTP/1.1" 503 5 "-" "curl"`
	pastedIIS     = "#Fields: date time s-ip cs-method s-port c-ip X-Forwarded-For\n"
	pastedMail    = "Received: from mx.example ([$P]) by inbox.example; Sat, 14 Mar 2026 09:26:55 +0000\nSubject: Notice\n\n"
)

var pastedSamples = []pastedSample{
	{"", "2026-03-14 09:26:53Z TCP $A:40112 -> $V:22", true},
	{"", "$A" + pastedRequest, true},
	{"", "$A" + pastedRequest + ` "-"`, true},
	{pastedIIS, "2026-03-14 09:26:53 $V GET 443 $A -", true},
	{pastedMail, "2026-03-14T09:26:53Z gw sshd[7]: Failed password for root from $A port 40112 ssh2", true},
	{pastedMail, "2026-03-14 09:26:53Z IP $A.40112 > $V.22: Flags [S], seq 1:21, win 502, length 20", true},
	{"", "09 Mar 26 09:26 UTC $A -> $V", true},
	{"", "$P" + pastedRequest + ` "$A"`, false},
	{"", "$P" + pastedRequest + ` $A`, false},
	{"", "$P" + pastedRequest + ` rt=0.1 xff="$A"`, false},
	{pastedIIS, "2026-03-14 09:26:53 $V GET 443 $P $A", false},
	{"", `{"timestamp":"2026-03-14T09:26:53Z","event_type":"alert","src_ip":"$P","dest_ip":"$V","http":{"xff":"$A"}}`, false},
	{"", `Mar 14 09:26:53 lb haproxy[7]: $P:5940 [14/Mar/2026:09:26:53.120] web app/a 0/0/1/2/3 503 1 - - ---- 1/1/0/0/0 0/0 {$A} "GET /"`, false},
	{pastedMail, "We have seen a login from $P at 2026-03-14 08:00 UTC.", false},
	{pastedMail, "IP address: $P", false},
	{"", "2026-03-14 09:26:53Z $A <-> $V", false},
	{"", "03/02/2026 09:26:53 UTC $A -> $V", false},
	{"", "2026-03-14 09:26:53 IST $A -> $V", false},
	{"", "near=$V far=$A", false},
}

// Promise: a script gets the rows that a person gets, or it is refused where the person is asked,
// and the options in the refusal lead to rows. Unasked, nobody accuses a bystander.
func TestScriptReadsAsPersonOrIsRefused(t *testing.T) {
	const bystander = "192.0.2.80"
	ours := netip.MustParsePrefix("203.0.113.0/24")
	c := reading.Context{Now: time.Date(2026, 3, 20, 12, 0, 0, 0, time.UTC), Inbound: true,
		IsSource: func(a netip.Addr) bool { return !ours.Contains(a) }}
	for seed := range 8 * len(pastedSamples) {
		r := rand.New(rand.NewPCG(uint64(seed), 0))
		sample := pastedSamples[seed%len(pastedSamples)]
		text := sample.head
		for range 1 + r.IntN(3) {
			text += strings.ReplaceAll(sample.line, "$A", fmt.Sprint("198.51.100.", 1+r.IntN(254))) + "\n"
		}
		if r.IntN(2) == 0 {
			text += "\n2026-03-14 09:27:00Z TCP 198.51.100.9:40113 -> $V:22\n"
		}
		text = strings.NewReplacer("$P", bystander, "$V", "203.0.113.60").Replace(text)

		settled, wasAsked := settleAsPerson(r, c, text)
		script, refusal := form.ReadCertainObservations([]string{text}, c)
		if refusal != nil {
			if sample.isPlain || !wasAsked {
				t.Errorf("seed %d: only a script is stopped: %v\n%s", seed, refusal, text)
			} else if err := followRefusals(r, c, text); err != nil {
				t.Errorf("seed %d: %v\n%s", seed, err, text)
			}
			continue
		}

		person, err := form.ReadCertainObservations([]string{settled}, c)
		if wasAsked || err != nil || !slices.Equal(person.Traffic().Rows, script.Traffic().Rows) {
			t.Errorf("seed %d: a script goes on with %s; a person: asked %v, %v\n%s", seed, script.Traffic(), wasAsked, err, settled)
		}
		if strings.Contains(script.Traffic().String(), bystander) {
			t.Errorf("seed %d: the bystander is accused:\n%s", seed, text)
		}
	}
}

// settleAsPerson answers each question at random. It adds no time that the reader has left out,
// which is no question: the row is true without it.
func settleAsPerson(r *rand.Rand, c reading.Context, text string) (settled string, wasAsked bool) {
	book, questions := codebook.Open(codebook.English), 0
	d := form.PasteDialogue{Book: book, Context: c, Ask: func(question string, options []form.Choice) (string, error) {
		if strings.HasSuffix(question, book.Text("write.row-no-time")) {
			return "", nil
		}
		if questions++; questions > 40 {
			return "", errors.New("the officer gives up")
		}
		if options == nil {
			return "+02:00", nil
		}
		return options[r.IntN(len(options))].Answer, nil
	}}
	_ = d.Settle(&text) // The caller reads the text.
	return text, questions > 0
}

var offeredOption = regexp.MustCompile(`--lines '([^']+)'|--(map \S+)`)

// followRefusals gives one of the options of each refusal, as a script's author would.
func followRefusals(r *rand.Rand, c reading.Context, text string) (err error) {
	for range 8 {
		if _, err = form.ReadCertainObservations([]string{text}, c); err == nil {
			return nil
		}
		ways := strings.Split(fault.Explain(err).Next, "; or ")
		way := ways[r.IntN(len(ways))]
		if strings.Contains(way, "'drop ") {
			way = ways[0] // Without any row, the text would be refused for that.
		}
		options := offeredOption.FindAllStringSubmatch(way, -1)
		if options == nil {
			break
		}
		for _, m := range options {
			text += "\n#! " + m[1] + m[2]
		}
	}
	return err
}
