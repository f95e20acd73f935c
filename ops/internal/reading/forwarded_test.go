package reading

import "testing"

const accessLine = `$A - - [14/Mar/2026:09:26:53 +0000] "GET / HTTP/1.1" 200 5 `

// Promise: a client cannot raise a question with its Referer or its User-Agent.
func TestClientsFieldsAreNotForwarded(t *testing.T) {
	for _, rest := range []string{`"$C" "curl"`, `"-" "$C"`, `"$C" "$C, $D"`, `"a\" \"b" "$C"`} {
		check(t, desk, [][2]string{{ForPerson(expand.Replace(accessLine + rest)), "03-14T09:26:53 A>*"}})
	}
	check(t, desk, [][2]string{{accessLine + `"-" "curl" "$C"`, "line 1 asked: fields"}})
}

// Promise: wherever a pasted line has a forwarded address, a person chooses the source, and can
// choose any address of the chain. A script keeps the address that connected.
func TestPastedChainIsAskedAbout(t *testing.T) {
	for _, line := range []string{
		accessLine + `"-" "curl" $B, $C, $D`,
		accessLine + `"-" "curl" xff="$B, $C, $D"`,
		`{"timestamp":"2026-03-14T09:26:53Z","event_type":"alert","src_ip":"$A","dest_ip":"203.0.113.60",` +
			`"http":{"xff":"$B, $C, $D"}}`,
	} {
		text := expand.Replace(line)
		script, err := Read(desk, text)
		if err != nil || len(script.Rows) != 1 || script.Rows[0].Source != expand.Replace("$A") {
			t.Fatalf("%s: a script gets %s", line, summary(desk, text))
		}
		text = ForPerson(text)
		asked, err := Read(desk, text)
		if err != nil || asked.Unassigned == nil {
			t.Fatalf("%s: a person gets %s", line, summary(desk, text))
		}
		sources := map[string]bool{}
		for _, f := range asked.Unassigned.For("source") {
			if read, err := Read(desk, Correct(text, asked.Unassigned.Answer(Assignment{"source": f.Name}))); err == nil && len(read.Rows) == 1 {
				sources[contract.Replace(read.Rows[0].Source)] = true
			}
		}
		if !sources["A"] || !sources["C"] {
			t.Errorf("%s: the source can be %v", line, sources)
		}
	}
}
