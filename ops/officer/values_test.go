package officer_test

import (
	"archive/zip"
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/review"
)

const (
	secretHash    = "9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08"
	secretAddress = "198.18.8.4"
)

// labelOfText returns the default label of a message to XC, and whether it would pass a value on.
func (d *memoryDesk) labelOfText(text string) (label hotline.TLP, isPassedOn bool) {
	d.Helper()
	m := d.fillForm(hotline.KindText, nil, form.Answers{schema.To: {"XC"}, schema.Text: {text}})
	isPassedOn = d.review(m).Texts(review.PassedOn) != nil
	return m.TLP, isPassedOn
}

// Promise: a value keeps its label whatever is attached to it, where we get it and where we use it.
func TestValueIsFoundWhateverTouchesIt(t *testing.T) {
	for value, spellings := range map[string][]string{
		secretHash: {"@.exe", "sha256_@", "sample-@-1.bin", "0x@", "%2F@"},
		secretHost: {"@.pcap", "@.pcap.gz", "@.zip", "@-based", "@.It is bad", "_@_", "dns_@_1.log", "сервер-@", "%2F%2F@",
			"%252F@", `lookup\n@`, "so...@", "@.443", "\u200b@"},
		secretAddress: {"@.4444", "20270108.@.log", "to%20@"},
	} {
		for _, spelling := range spellings {
			text := strings.ReplaceAll(spelling, "@", value)
			for _, story := range [][2]string{{value, text}, {text, value}} {
				d := newMemoryDesk(t)
				d.receiveText("XB", hotline.TLPRed, "Watch "+story[0])
				if label, isPassedOn := d.labelOfText("Seen " + story[1]); label != hotline.TLPRed || !isPassedOn {
					t.Errorf("we have %q as RED, and %q leaves as %v", story[0], story[1], label)
				}
			}
		}
	}
}

// Promise: a value that only looks like a strict one raises no label, and stops nothing.
func TestSimilarValueIsAnother(t *testing.T) {
	for _, pair := range [][2]string{
		{secretHost, "sump" + secretHost}, {secretHost, "heat-" + secretHost}, {secretHost, secretHost + ".uk"},
		{secretHost, secretHost + "-login.net"}, {secretHost, secretHost + ".uk.pcap"}, {secretHost, secretHost + "anic"},
		{secretHost, "Pump.Example.Org.Uk"}, {secretHost, "ü" + secretHost}, {secretHash[:32], secretHash},
		{secretHash, secretHash + "0"}, {secretAddress, secretAddress + "1"}, {secretAddress, "1" + secretAddress},
		{"smith@example.org", "john_smith@example.org"}, {"report.pdf", "my_report.pdf"},
	} {
		for _, story := range [][2]string{pair, {pair[1], pair[0]}} {
			d := newMemoryDesk(t)
			d.receiveText("XB", hotline.TLPRed, "Watch "+story[0])
			if label, isPassedOn := d.labelOfText("Seen " + story[1]); label != hotline.TLPAmber || isPassedOn {
				t.Errorf("we have %q as RED, and %q gets %v", story[0], story[1], label)
			}
		}
	}
}

func gzipped(text string) string {
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	w.Write([]byte(strings.Repeat(text+"\n", 20))) // or gzip would store the line as it is
	w.Close()
	return packed.String()
}

func zipped(name, text string) string {
	var packed bytes.Buffer
	w := zip.NewWriter(&packed)
	f, _ := w.Create(name)
	f.Write([]byte(text))
	w.Close()
	return packed.String()
}

func mailWith(encoding, body string) string {
	return "MIME-Version: 1.0\r\nContent-Transfer-Encoding: " + encoding + "\r\n\r\n" + body + "\r\n"
}

func base64Lines(text string) (lines string) {
	for line := range slices.Chunk([]byte(text), 57) {
		lines += base64.StdEncoding.EncodeToString(line) + "\r\n"
	}
	return lines
}

// Promise: a file's values are found however it is packed or encoded, or else it counts as unread.
func TestFileIsReadInAnyEncoding(t *testing.T) {
	const line = "The beacon of that night went, as before, to " + secretHost + " at " + secretAddress
	encode := base64.StdEncoding.EncodeToString
	utf16 := strings.Join(strings.Split(line, ""), "\x00") + "\x00"
	d := newMemoryDesk(t)
	read := func(content string) (isFound, isPartial bool) {
		path := filepath.Join(t.TempDir(), "file")
		d.must(os.WriteFile(path, []byte(content), 0o600))
		a := d.session.Log().ReadAttachment(t.Context(), &hotline.File{Size: uint64(len(content))}, path)
		return a.Words[secretHost] && a.Words[secretAddress], a.Partial
	}
	for name, content := range map[string]string{
		"JSON":             `{"msg":"lookup\n` + secretHost + `","to":"\u003e` + secretAddress + `"}`,
		"coloured":         "\x1b[31m" + secretHost + "\x1b[0m " + secretAddress,
		"defanged":         "pump [dot] example[.]org 198.18.8[.]4",
		"UTF-16":           "\xff\xfe" + utf16,
		"base64 mail":      mailWith("base64", base64Lines(line)),
		"packed in a mail": mailWith("base64", base64Lines(gzipped(line))),
		"quoted mail":      mailWith("quoted-printable", "to=20pump.exam=\r\nple.org=20198.18.=\r\n8.4"),
		"subject":          "Subject: =?utf-8?B?" + encode([]byte(line[:50])) + "?=\r\n =?utf-8?B?" + encode([]byte(line[50:])) + "?=\r\n",
		"command":          "powershell -enc " + encode([]byte(utf16)),
		"name in archive":  zipped(secretHost+".log", secretAddress),
		"index in archive": zipped("hashes.csv", line),
		"list of hashes":   strings.Repeat(secretHash+"\n", 3) + line,
	} {
		if isFound, isPartial := read(content); !isFound || isPartial {
			t.Errorf("%s: found: %v, in part: %v", name, isFound, isPartial)
		}
	}
	const picture = "\x89PNG\r\n\x1a\n\x00\x00\x00\rIHDR"
	for _, content := range []string{picture, mailWith("base64", base64Lines(picture)), gzipped(line)[:30]} {
		if _, isPartial := read(content); !isPartial {
			t.Errorf("%q counts as read", content)
		}
	}
}

// Promise: a record of ours that is RED for one value does not make RED what we have under AMBER.
// What we have nowhere else keeps the record's label.
func TestMixedRecordRaisesOnlyItsOwnValues(t *testing.T) {
	const all = "Open: " + firstSource + ", " + secondSource + ", " + thirdSource + ", " + secretHost
	for kind, to := range map[hotline.Kind][]hotline.Party{hotline.KindHandover: nil, hotline.KindText: {"XB"}} {
		d := newMemoryDesk(t)
		d.say("XA", "XB", hotline.KindText, &hotline.Note{Text: "Ours is " + firstSource}, withLabel(hotline.TLPAmber))
		d.receiveText("XC", hotline.TLPAmber, "We see "+secondSource)
		d.receiveMany("XB", hotline.TLPAmber, 70)
		d.receiveText("XB", hotline.TLPRed, "Watch "+secretHost)
		d.say("XA", "XB", kind, &hotline.Note{Text: all}, withLabel(hotline.TLPRed), hotlinetest.To(to...))

		for value, want := range map[string]hotline.TLP{firstSource: hotline.TLPAmber, secondSource: hotline.TLPAmber,
			thirdSource: hotline.TLPRed, secretHost: hotline.TLPRed} {
			if label, _ := d.labelOfText("About " + value); label != want {
				t.Errorf("after a RED %v, %s gets %v", kind, value, label)
			}
		}
	}
}

// Promise: the next handover may repeat a line on an AMBER attack from one that was RED for
// another.
func TestRaisedHandoverMakesNoSecretOfItsLines(t *testing.T) {
	const line = "The attack on the harbour goes on."
	for red, wantsDoubt := range map[string]bool{"Watch " + secretHost: false, "Watch the informant": true} {
		d := newMemoryDesk(t)
		d.receiveText("XB", hotline.TLPRed, "It is "+secretHost)
		d.say("XA", "XB", hotline.KindHandover, &hotline.Note{Text: line + "\n" + red}, withLabel(hotline.TLPRed), hotlinetest.To())
		m := d.fillForm(hotline.KindHandover, nil, form.Answers{schema.Text: {line}, schema.Releaser: {"XA-O2"}})
		if got := d.review(m).Texts(review.StricterValue); (got != nil) != wantsDoubt {
			t.Errorf("after a handover with %q: %q", red, got)
		}
	}
}
