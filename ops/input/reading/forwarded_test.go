package reading

import (
	"net/netip"
	"strconv"
	"strings"
	"testing"

	"example.org/hotline/ops/input/reading/assign"
	"example.org/hotline/ops/input/reading/correction"
)

const accessLine = `$A - - [14/Mar/2026:09:26:53 +0000] "GET / HTTP/1.1" 200 5 `

// Promise: a client cannot raise a question with its Referer or its User-Agent.
func TestClientsFieldsAreNotForwarded(t *testing.T) {
	for _, rest := range []string{`"$C" "curl"`, `"-" "$C"`, `"$C" "$C, $D"`, `"a\" \"b" "$C"`} {
		check(t, desk, [][2]string{{accessLine + rest, "03-14T09:26:53 A>*"}})
	}
	check(t, desk, [][2]string{{accessLine + `"-" "curl" "$C"`, "line 1 asked: fields"}})
}

// Promise: wherever a pasted line has a forwarded address, a person chooses the source, and can
// choose any address of the chain.
func TestPastedChainIsAskedAbout(t *testing.T) {
	for _, line := range []string{
		accessLine + `"-" "curl" $B, $C, $D`,
		accessLine + `"-" "curl" xff="$B, $C, $D"`,
		`{"timestamp":"2026-03-14T09:26:53Z","event_type":"alert","src_ip":"$A","dest_ip":"203.0.113.60",` +
			`"http":{"xff":"$B, $C, $D"}}`,
	} {
		text := expand.Replace(line)
		asked, err := Read(desk, text)
		if err != nil || asked.Unassigned == nil {
			t.Fatalf("%s: got %s", line, summary(desk, text))
		}
		sources := map[string]bool{}
		for _, f := range asked.Unassigned.For("source") {
			if read, err := Read(desk, correction.Correct(text, asked.Unassigned.Answer(assign.Assignment{"source": f.Name}))); err == nil && len(read.Rows) == 1 {
				sources[contract.Replace(read.Rows[0].Source)] = true
			}
		}
		if !sources["A"] || !sources["C"] {
			t.Errorf("%s: the source can be %v", line, sources)
		}
	}
}

// Promise: no offered reading of a web request turns it round, or makes a forwarded address the
// target, whichever form is filled in. There is only one if the layout and our networks settle it.
func TestOffersForWebRequests(t *testing.T) {
	const (
		request = ` - - [14/Mar/2026:09:26:53 +0000] "GET / HTTP/1.1" 401 5 "-" "curl/8.5"`
		iis     = "#Fields: date time s-ip cs-method s-port c-ip c-port X-Forwarded-For\n2026-03-14 09:26:53 $C GET 443 "
		json    = `{"time":"2026-03-14T09:26:53Z","request":"GET /","remote_addr":`
	)
	inquiry := Context{Now: desk.Now, Inbound: true, IsSource: func(a netip.Addr) bool { return !isOurs(a) }}
	for _, x := range [][2]string{
		{`$A` + request + ` "$B"`, "B>"},
		{`10.0.0.2` + request + ` "$B"`, "B>"},
		{`$D` + request + ` "$B"`, "B> D>"},
		{`$D` + request + ` "$A"`, "A> D>"},
		{`$A` + request + ` "$B, $D"`, "D> B> A>"},
		{`$A` + request + ` xff=$B`, "B>"},
		{`$A:443 $B` + request, "B>A"},
		{`$B:443 $A` + request, "A>B"},
		{`$A $B` + request, "B>A"},
		{`$B $A` + request, "A>B B>"},
		{`$B, $A` + request, "B>"},
		{`$C:443 $A` + request + ` "$B"`, "B>C"},
		{iis + "$A 40112 $B", "B>C"},
		{iis + "$D 40112 $B", "B>C D:40112>C"},
		{json + `"$A","http_x_forwarded_for":"$B"}`, "B>"},
		{json + `"$A","http_x_forwarded_for":"$B, $D"}`, "D> B> A>"},
	} {
		text := expand.Replace(x[0])
		for _, c := range []Context{desk, inquiry} {
			var got []string
			for _, offer := range Offers(c, text) {
				row := offer.Rows[0]
				if row.SourcePort != 0 {
					row.Source += ":" + strconv.Itoa(int(row.SourcePort))
				}
				got = append(got, contract.Replace(row.Source+">"+row.Target))
			}
			if strings.Join(got, " ") != x[1] {
				t.Errorf("%s\ninbound %v: got %v, want %s", x[0], c.Inbound, got, x[1])
			}
		}
	}
}

// Promise: no series of clicks makes a forwarded address the target.
func TestNoClickMakesForwardedTheTarget(t *testing.T) {
	texts := []string{expand.Replace(accessLine + `"-" "curl" "$B"`)}
	for range 3 {
		var next []string
		for _, text := range texts {
			read, err := Read(desk, text)
			if err != nil {
				t.Fatal(text, err)
			}
			if len(read.Rows) > 0 && read.Rows[0].Target == expand.Replace("$B") {
				t.Fatal(text)
			}
			for _, piece := range NewBox(read, text).Samples[0].Pieces {
				for _, c := range piece.Choices {
					next = append(next, correction.Correct(text, c.Correction))
				}
			}
		}
		texts = next
	}
}

// Promise: a client cannot mark a log as an exercise, and so stop the script that reports it.
func TestClientCannotMarkExercise(t *testing.T) {
	check(t, desk, [][2]string{
		{strings.Replace(accessLine, "GET /", "GET /EXERCISE/", 1) + `"-" "curl"`, "03-14T09:26:53 A>*"},
		{accessLine + `"-" "this is a test"`, "03-14T09:26:53 A>*"},
		{`{"time":"2026-03-14T09:26:53Z","src_ip":"$A","request":"GET /EXERCISE"}`, "03-14T09:26:53 A>*"},
		{"EXERCISE\n" + accessLine + `"-" "curl"`, "03-14T09:26:53 A>* | EXERCISE"},
		{accessLine + `"-" "curl" EXERCISE`, "03-14T09:26:53 A>* | EXERCISE"},
	})
}

// Promise: one answer serves each text of a server, whatever chains it has, and the requests that a
// proxy makes itself accuse nobody.
func TestOneAnswerForForwardedAddresses(t *testing.T) {
	const (
		request = `$D - - [14/Mar/2026:09:26:53 +0000] "GET / HTTP/1.1" 200 5 "-" "curl" `
		iis     = "#Fields: date time cs-method c-ip X-Forwarded-For\n2026-03-14 09:26:53 GET $D $A\n2026-03-14 09:26:53 GET $D "
		log     = request + `"$A"` + "\n" + request + `"$B, $C"` + "\n" + request + `"-"` + "\n#! "
		when    = "03-14T09:26:53 "
	)
	check(t, desk, [][2]string{
		{log + "last forwarded", when + "A>* | " + when + "C>*"},
		{log + "second-last forwarded", when + "A>* | " + when + "B>* ?a"},
		{log + "count forwarded", when + "D>* ?a | " + when + "D>* ?a | " + when + "D>* ?a"},
		{log + "leave-out forwarded\n" + accessLine, when + "A>*"},
		{accessLine + "\n#! last forwarded", when + "A>*"},
		{request + `"$A"` + "\n" + request + `"-"` + "\n#! map source=3,time=2", when + "A>*"},
		{iis + "-\n#! map source=X-Forwarded-For,time=date_time", when + "A>* ?z"},
		{`{"ts":"` + at + `","src_ip":"$D","xff":"$B, $A"}` + "\n#! map source=xff,time=ts", askedFields},
		{`{"ts":"` + at + `","src_ip":"$D","xff":"$B, $A"}` + "\n#! map source=xff,time=ts\n#! last forwarded", when + "A>*"},
	})
}

// Promise: an unsent form of release 0.13 still reads.
func TestStoredLineAskIsRead(t *testing.T) {
	check(t, desk, [][2]string{{phishingHead + "\nHello\n#! ask\n#! direction $A -> *", "03-14T09:26:53 A>*"}})
}

// Promise: a forwarded address is found behind its name in a quoted field, in a pasted text and in
// a stream. The same words in a client's own fields stop nothing.
func TestForwardedAddressInQuotedField(t *testing.T) {
	const when = "03-14T09:26:53 "
	for _, text := range []string{
		`xff=$C`, `X-Forwarded-For: $C`, `X-Real-IP:$C`, `for=$C;proto=https`, `proto=https;for=$C;by=$D`,
		`for=$B;proto=http, for=$C;proto=https`, `for=\x22$C\x22`, `/x, for=$C;proto=https`,
		`rt=0.1 xff=$B, $C host=example.org`, `xff=$B;proxy=x, $C`,
	} {
		line := accessLine + `"-" "curl" "` + text + `"`
		check(t, desk, [][2]string{
			{line, "line 1 asked: fields"},
			{line + "\n#! last forwarded", when + "C>*"},
		})

		// The harmless lines come first, so that the stream has their layout.
		log := strings.Repeat(accessLine+`"-" "curl" "rt=none"`+"\n", 3) + strings.Repeat(line+"\n", 3)
		_, s, err := streamOf(t.Context(), strings.NewReader(expand.Replace(log)))
		if err != nil || s.Held != 3 {
			t.Errorf("%s: the stream gives %+v, %v", text, s, err)
		}
	}
	for _, line := range []string{
		accessLine + `"xff=$C" "for=$C;proto=https"`,
		accessLine + `"-" "X-Forwarded-For: $C" "upstream=$D:443"`,
		strings.Replace(accessLine, "GET /", "GET /?a;xff=$C", 1),
	} {
		rows, s, err := streamOf(t.Context(), strings.NewReader(expand.Replace(line)))
		if err != nil || s.Held != 0 || len(rows) != 1 || strings.Contains(summary(desk, expand.Replace(line)), "asked") {
			t.Errorf("%s: the stream gives %+v, %v", line, s, err)
		}
	}
}
