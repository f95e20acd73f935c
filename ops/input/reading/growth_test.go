package reading

import (
	"fmt"
	"runtime"
	"strings"
	"testing"

	"example.org/hotline/testnet/hazard"
)

// syntaxes has a text for each way in which one can grow. The middle is repeated, with a new number
// for each "§".
var syntaxes = map[string][3]string{
	"typed rows":      {"", at + "TCP $A:4§ -> $B:22\n", ""},
	"free line":       {at + "from $A to $B", " word§", ""},
	"known lines":     {"", at + "h sshd[§]: Invalid user x from $A port 40112\n", ""},
	"lines of pairs":  {"", at + "src=$A dst=$B id=§\n", ""},
	"pairs":           {"src=$A dst=$B", " n§=$C", ""},
	"CEF":             {"CEF:0|V|P|1|1|x|5|src=$A dst=$B", " n§=a b", ""},
	"rows":            {"time,src,dst,id\n", at + ",$A,$B,§\n", ""},
	"aligned rows":    {"src   dst   id\n", "$A   $B   §\n", ""},
	"cells":           {"$A,$B", ",§", ""},
	"forms":           {"", "Source: $A\nTarget: $B\nPort: §\n\n", ""},
	"lines of a form": {"Source: $A\n", "Hop §: $C\n", ""},
	"JSON lines":      {"", `{"src":"$A","id":§}` + "\n", ""},
	"JSON members":    {`{"src":"$A"`, ",\n" + `"n§":"$C"`, "}"},
	"JSON list":       {`{"time":1773480413,"list":[{}`, ",\n" + `{"src":"$A","sport":§}`, "]}"},
	"XML events":      {"", `<Event><Data Name="src">$A</Data><Data Name="id">§</Data></Event>` + "\n", ""},
	"XML on one line": {"", `<Event><src>$A</src></Event>`, ""},
	"XML elements":    {"<a><src>$A</src>\n", "<n§>x</n§>\n", "</a>"},
	"XML attributes":  {`<a src="$A"` + "\n", ` n§="1"` + "\n", "/>"},
	"XML addresses":   {`<a n="1"` + "\n", ` n§="$C"` + "\n", ` src="$A"/>`},
	"HTML":            {"<table><tr><th>src<th>dst<th>id", "<tr><td>$A<td>$B<td>§", "</table>"},
	"mail":            {"MIME-Version: 1.0\n", "X-Hop: §\n", "\n$A -> $B"},
	"mailbox":         {"", "From a@example Sat Mar 14 09:26:53 2026\nMIME-Version: 1.0\n\n$A -> $B:§\n", ""},
	"prose":           {"$A -> $B\n", "We wrote to you about the case §, and the time has come.\n", ""},
}

func grown(parts [3]string, n int) string {
	var text strings.Builder
	for i := range n {
		text.WriteString(strings.ReplaceAll(parts[1], "§", fmt.Sprint(1000+i)))
	}
	return expand.Replace(parts[0] + text.String() + parts[2])
}

// Promise: ten times the input takes about ten times the allocations, in each syntax.
func TestWorkGrowsWithTheText(t *testing.T) {
	hazard.SkipUnderRace(t)
	for name, parts := range syntaxes {
		cost := func(n int) (count, bytes float64) {
			text := grown(parts, n)
			var before, after runtime.MemStats
			runtime.ReadMemStats(&before)
			read, err := Read(desk, text)
			if err != nil || len(read.Rows) == 0 && read.Unassigned == nil {
				t.Fatalf("%s: %d parts were not read: %v", name, n, err)
			}
			runtime.ReadMemStats(&after)
			return float64(after.Mallocs - before.Mallocs), float64(after.TotalAlloc - before.TotalAlloc)
		}
		usual := 100
		if name == "mailbox" {
			usual = 10 // A text has at most 100 mails.
		}
		cost(usual) // compiles the patterns
		count, bytes := cost(usual)
		moreCount, moreBytes := cost(10 * usual)
		t.Logf("%s: %.1f times the allocations, %.1f times the bytes", name, moreCount/count, moreBytes/bytes)
		if moreCount > 15*count || moreBytes > 25*bytes { // Lists and maps grow in steps.
			t.Errorf("%s: the work grows faster than the text", name)
		}
	}
}

// BenchmarkGrowth shows the work that allocates nothing. Compare the two sizes of each syntax.
func BenchmarkGrowth(b *testing.B) {
	for name, parts := range syntaxes {
		for _, n := range []int{1500, 15_000} {
			text := grown(parts, n)
			b.Run(fmt.Sprint(name, "/", n), func(b *testing.B) {
				for b.Loop() {
					_, _ = Read(desk, text) // Some are too long, and a refusal must be quick too.
				}
			})
		}
	}
}
