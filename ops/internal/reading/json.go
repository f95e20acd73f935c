package reading

import (
	"encoding/json"
	"io"
	"regexp"
	"slices"
	"strings"
)

// maxDepth limits the nesting of pasted JSON.
const maxDepth = 16

// maxJSONName limits the joined names of a member, in bytes.
const maxJSONName = 256

// member is a value of a JSON object, with the names that lead to it joined by dots.
type member struct{ name, value string }

// readJSON reads a JSON object or array that starts in the first line, and returns how many lines
// it has. It returns 0 if there is none.
func (d *document) readJSON(lines []string) (n int, wrong *Problem) {
	if start := strings.TrimSpace(lines[0]); d.notJSON > maxDepth || start != "[" && start != "{" &&
		!strings.HasPrefix(strings.TrimLeft(start, "[ "), `{"`) && !strings.HasPrefix(strings.TrimLeft(start, "[ "), `{ "`) {
		return 0, nil
	}
	var raw json.RawMessage
	in := &lineReader{lines: lines}
	dec := json.NewDecoder(in)
	if dec.Decode(&raw) != nil {
		d.notJSON++ // Each attempt may read to the end of the text.
		return 0, nil
	}
	if rest, _ := io.ReadAll(dec.Buffered()); strings.Trim(string(rest)+in.rest, ", \t\n") != "" {
		return 0, nil
	}
	d.ReadRecord(raw)
	dec = json.NewDecoder(strings.NewReader(string(raw)))
	dec.UseNumber()
	objects := [][]member{nil}
	flatten(dec, "", 0, &objects)
	before := len(d.records)
	for _, members := range objects {
		if wrong := d.readMembers(members); wrong != nil {
			return in.taken, wrong
		}
	}
	if len(d.records) == before {
		d.Skipped = append(d.Skipped, d.line)
	}
	return in.taken, nil
}

var nestedObject = regexp.MustCompile(`"(\w+)"\s*:\s*\{`)

// opensObjectOfEnd reports whether a line of damaged JSON has an object such as "source". Read line
// by line, its "ip" and "port" would lose their role.
func (d *document) opensObjectOfEnd(line string) bool {
	return strings.Contains(line, "{") && slices.ContainsFunc(nestedObject.FindAllStringSubmatch(line, -1), func(m []string) bool {
		return d.fieldNamed(m[1]).isAddress()
	})
}

// lineReader hands out one line at a time, so that its user knows where a JSON value ended.
type lineReader struct {
	lines []string
	taken int
	rest  string
}

func (r *lineReader) Read(p []byte) (int, error) {
	if r.rest == "" {
		if r.taken == len(r.lines) {
			return 0, io.EOF
		}
		r.rest, r.taken = r.lines[r.taken]+"\n", r.taken+1
	}
	n := copy(p, r.rest)
	r.rest = r.rest[n:]
	return n, nil
}

// flatten adds the members of the next value, which is valid JSON, to the last of objects. Each
// element of the outermost array, or of a search result's "hits", is an object of its own.
func flatten(dec *json.Decoder, name string, depth int, objects *[][]member) {
	if depth > maxDepth {
		_ = dec.Decode(new(json.RawMessage))
		return
	}
	token, _ := dec.Token()
	add := func(value string) {
		last := &(*objects)[len(*objects)-1]
		*last = append(*last, member{name, value})
	}
	switch token := token.(type) {
	case string:
		add(token)
	case json.Number:
		add(token.String())
	case json.Delim:
		for dec.More() {
			inner := name
			if token == '{' {
				key, _ := dec.Token()
				if text, _ := key.(string); name == "" || hasWord("_source fields Report", name) {
					inner = text
				} else {
					inner += "." + text
				}
				// Each member repeats the names around it, and no name that long has a meaning.
				inner = strings.ToValidUTF8(inner[:min(len(inner), maxJSONName)], "")
			} else if name == "" || name == "hits.hits" {
				inner, *objects = "", append(*objects, nil)
			}
			flatten(dec, inner, depth+1, objects)
		}
		_, _ = dec.Token() // the closing bracket
	}
}

var alertFields = &Columns{From: []string{"src_ip"}, To: []string{"dest_ip"}}

func (d *document) readMembers(members []member) *Problem {
	var r record
	var all, rest []string
	has := func(name string) bool {
		return slices.ContainsFunc(members, func(m member) bool { return m.name == name })
	}
	// Suricata's src_ip and dest_ip are those of the packet, which may be the victim's answer. Some
	// rules name attacker and target themselves.
	byRule, transip := has("alert.source.ip") && has("alert.target.ip"), has("transip")
	if v := namedValues(members); !byRule && (v.get("alert.signature", "alert.signature_id") != "" || v.get("direction") == "to_client") {
		r.packet.setAlert(v.get("direction"), v.get("flow.src_ip"), v.ends(alertFields))
	}
	hasFirst, hasLast := has("first_seen"), has("last_seen")
	d.readFormat(&r, members)
	for _, m := range members {
		f, value := d.fieldAmong(m.name, transip), Cell(m.value)
		if byRule && (f.isAddress() || f.isPort()) {
			f = otherField
		} else if name, ok := strings.CutPrefix(m.name, "alert."); byRule && ok && strings.Contains(name, ".") {
			f = d.fieldNamed(name)
		}
		if m.name == "timestamp" && hasFirst { // XARF has both, and the period counts.
			if f = lastField; hasLast {
				f = otherField
			}
		}
		if byRule && m.name == "direction" {
			continue
		}
		all = append(all, value)
		used, wrong := value == "", (*Problem)(nil)
		if !used {
			f, used = r.fieldBesideFormat(f, value)
		}
		if !used && (!r.has(f) || f.isAddress() && len(all) > 1 && members[len(all)-2].name == m.name) {
			if used, wrong = r.set(f, value, &d.Marks); wrong != nil && (f.isAddress() || wrong.Cause != Unreadable) {
				return wrong
			}
		}
		if !used {
			rest = append(rest, value)
			addName(&d.Fields, m.name)
		}
	}
	if r.hasAddress() {
		for _, value := range rest {
			if _, isAddress := Address(value); !isAddress {
				r.takeUnnamed(value)
			}
		}
		d.add(r, strings.Join(all, " "))
	}
	d.noteUnusedAddresses(strings.Join(rest, " "))
	return nil
}
