package officer

import (
	"strconv"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
)

// Successors returns the officers that can take over the desk from this one.
func (s *Session) Successors() []Choice { return s.releasers(hotline.KindHandover.Rules()) }

// OpenWork returns the open duties as text for a handover, a line each, the most urgent first:
// those of the own party, then those of others. Duties that the groups fulfil by themselves are
// left out. The text ends with the number of duties that do not fit.
func OpenWork(b *codebook.Book, v *desk.StatusView) string {
	var lines []string
	size, omitted := 0, v.MoreDuties
	for _, side := range []Side{Ours, Theirs} {
		heading := map[Side]codebook.Key{Ours: "console.we-owe", Theirs: "console.owed-to-us"}[side]
		for i := range v.Duties {
			d := &v.Duties[i]
			if SideOf(d.Class) != side {
				continue
			}
			parts := []string{b.Status(d.Status), b.Precedence(d.Precedence), b.Duty(d.Class),
				string(d.Peer), d.Subject.Short(),
				b.Say("by", "time", time.UnixMilli(int64(d.Deadline)).UTC().Format("2006-01-02 15:04")+" UTC")}
			line := "- " + strings.Join(strings.Fields(strings.Join(parts, " ")), " ")
			if size += len(line) + 1; size > maxOpenWork {
				omitted++
				continue
			}
			if heading != "" {
				lines, heading = append(lines, b.Text(heading)+":"), ""
			}
			lines = append(lines, line)
		}
	}
	if omitted > 0 {
		more := b.Say("more-duties", "count", strconv.FormatUint(omitted, 10))
		lines = append(lines, codebook.WithoutIsolates(more))
	}
	return strings.Join(lines, "\n")
}

// Typed returns the text that an officer has typed into a form, with the line ends of the protocol.
func Typed(text string) string { return strings.TrimSpace(strings.ReplaceAll(text, "\r\n", "\n")) }

// maxOpenWork bounds the text of OpenWork in bytes, and leaves room for the officer's own words.
const maxOpenWork = 4000
