package reading

import (
	"encoding/base64"
	"fmt"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/ops/input/reading/correction"
	"example.org/hotline/ops/input/reading/values"
)

const (
	sshLine   = at + "TCP $A:40112 -> $B:22\n"
	mailHead  = "Received: from mx.example\n\t(mx.example [192.0.2.25])\nFrom: desk@cert.example\n"
	printable = "Content-Transfer-Encoding: quoted-printable\n"
)

func inBase64(kind, text string) string {
	return "Content-Type: " + kind + "\nContent-Transfer-Encoding: base64\n\n" +
		base64.StdEncoding.EncodeToString([]byte(expand.Replace(text))) + "\n"
}

func inParts(kind, boundary string, parts ...string) string {
	return fmt.Sprintf("Content-Type: multipart/%s;\n boundary=%s\n\n--%[2]s\n%s\n--%[2]s--\n", kind, boundary,
		strings.Join(parts, "\n--"+boundary+"\n"))
}

// Promise: a saved mail gives the rows and the marks that a mail program shows, or is refused with
// the cause.
func TestSavedMails(t *testing.T) {
	const maxMailDepth, maxMailParts = 8, 100
	const cut = at + "TCP 198.51.100.=\n7:40112 -> $B:22\n"
	deep := "\n" + sshLine
	for i := range maxMailDepth + 1 {
		deep = inParts("mixed", fmt.Sprint("b", i), deep)
	}
	check(t, desk, [][2]string{
		{"Subject: =?utf-8?Q?=5BTLP=3A?=\n =?utf-8?Q?RED=5D?=\n\n" + sshLine, ssh + " | TLP:RED"},
		{"Subject: =?koi8-r?B?RVhFUkNJU0U=?=\n\n" + sshLine, ssh + " | EXERCISE"},
		{"Subject: =?utf-8?Q?EXER?=\u00a0\n =?utf-8?Q?CISE?=\n\n" + sshLine, ssh + " | EXERCISE"},
		{"Subject: =?x-none?B?RVhFUkNJU0U=?=\n\n" + sshLine, "line 1 refused: mail"},
		{mailHead + printable + "\n" + cut, ssh + " | unused 192.0.2.25"},
		{"See below.\n" + printable + cut, ssh},
		{"> " + printable + ">\n> " + strings.Replace(cut, "\n", "\n> ", 1), ssh},
		{printable + "\nSRC=$B DST=$D", "line 1 refused: mail"},
		{inBase64("text/plain", sshLine+"#! direction $B -> $A"), ssh},
		{cut, "line 1 refused: mail"},
		{inBase64("text/plain; charset=iso-8859-1", "Gr\xfc\xdfe\r\n"+sshLine), ssh},
		{inBase64("text/plain", at+"$B <-> $A") + "#! direction $A -> $B", "03-14T09:26:53 A>B"},
		{inBase64("text/plain; charset=x-none", sshLine), "line 1 refused: mail"},
		{"Content-Transfer-Encoding: base64\n\nMjAy\nN!!!\n", "line 1 refused: mail"},
		{"Content-Transfer-Encoding: x-uuencode\n\n" + sshLine, "line 1 refused: mail"},
		{"<b>TLP:</b><i>RED</i>\n" + sshLine, ssh + " | TLP:RED"},
		{inBase64("text/html", "<p>TLP:</p><p>&#82;ED</p><table><tr><th>Time<th>Target<th>Source</tr>\n<tr><td><p>"+at+
			"</p></td>\n<td><p>$B</p></td><td>$A</td></table>"), "03-14T09:26:53 A>B | TLP:RED"},
		{inParts("alternative", "b", "\n"+sshLine, inBase64("text/html", "<b>EXER</b>CISE<br>"+sshLine)), ssh + " | EXERCISE"},
		{inParts("mixed", "b", "\nSee the file.", inBase64("application/octet-stream", "time,src,dst,tlp\n"+at+",$A,$B,red")),
			"03-14T09:26:53 A>B | TLP:RED"},
		{inParts("mixed", "b", "Content-Type: message/rfc822\n\n"+printable+"\n"+cut) + at + "$C -> $D", ssh + " | 03-14T09:26:53 C>D"},
		{strings.TrimSuffix(inParts("mixed", "b", "\n"+sshLine), "--b--\n"), "line 1 refused: mail"},
		{inParts("mixed", "b", inParts("alternative", "b-1", "\n"+sshLine)), ssh},
		{"Content-Type: text/plain; charset=koi8-r\nContent-Transfer-Encoding: x-uuencode\n\n" + sshLine, "line 1 refused: mail"},
		{printable + "Content-Transfer-Encoding: 7bit\n\n" + cut, ssh},
		{deep, "line 1 refused: parts"},
		{inParts("mixed", "b", slices.Repeat([]string{"\nx"}, maxMailParts)...), "line 1 refused: parts"},
	})
	read, err := Read(desk, expand.Replace(inParts("mixed", "b", "\n"+sshLine, inBase64("application/zip; name=log.zip", "PK\x03\x04\x00"))))
	if err != nil || len(read.Rows) != 1 || !slices.Equal(read.Attached, []string{"log.zip"}) {
		t.Errorf("an attachment that is not text is not named: %+v, %v", read, err)
	}
}

const phishingHead = "Received: from relay.example (relay.example [10.0.0.3]) by inbox.example; Sat, 14 Mar 2026 09:26:55 +0000\n" +
	"Received: from mx.example ([$A])\n\tby relay.example ($D) id 14.3.123.4\n\tfor <clerk@ministry.example>; " +
	"Sat, 14 Mar 2026 12:26:53 +0300 (MSK)\nFrom: bank@bank.example\nSubject: Your account\n"

// answerAll gives one answer to each open row of a text, and returns the rows that were asked
// about.
func answerAll(t *testing.T, text *string, answer func(*Row) string) (asked []string) {
	t.Helper()
	for range 8 {
		read, err := Read(desk, *text)
		if err != nil {
			t.Fatal(err)
		}
		row := read.FirstOpen()
		if row == nil {
			break
		}
		if row.Open.Cause != values.InMail || row.Guessed&values.GuessedRoles == 0 {
			t.Fatalf("asked about %+v", row)
		}
		asked = append(asked, contract.Replace(row.Source+row.Target))
		*text = correction.Correct(*text, answer(row))
	}
	return asked
}

// Promise: an address in a mail's sentence or in a header Received is signed only if a person keeps
// it.
func TestMailsAreQuestioned(t *testing.T) {
	keepSender := func(row *Row) string {
		if row.Source == expand.Replace("$A") {
			return row.Confirm()
		}
		return row.Drop()
	}
	for _, head := range []string{phishingHead, phishingHead + "MIME-Version: 1.0\n"} {
		for body, want := range map[string]string{
			"Please confirm your account.":                                       "A",
			"We have seen a login from $C at 2026-03-14 08:00 UTC.":              "A C",
			"Login from $C at 2026-03-14 08:00 UTC":                              "A C",
			"New sign-in\nIP address: $C\nTime: 2026-03-14 08:00:00 UTC":         "A C",
			"Please confirm your account at http://$C/login as soon as you can.": "A C",
		} {
			text := expand.Replace(head + "\n" + body)
			if got := strings.Join(answerAll(t, &text, keepSender), " "); got != want {
				t.Errorf("%s: asked about %s, want %s", body, got, want)
			}
			check(t, desk, [][2]string{{text, "03-14T09:26:53 A>*"}})
		}
	}
}

// Promise: a mail that brings a log or a list is read without a question about who has sent it.
func TestReportsByMailNeedNoAnswer(t *testing.T) {
	for _, body := range []string{sshLine, at + "gw sshd[7]: Failed password for root from $C port 40112 ssh2",
		"time,src_ip\n" + strings.Repeat(at+",$C\n", 20)} {
		text := expand.Replace(phishingHead + "\nDear colleagues, we have seen this from your network:\n\n" + body)
		if got := summary(desk, text); strings.Contains(got, "asked") || !strings.HasPrefix(got, "03-14T09:26:53 ") {
			t.Errorf("%s: got %s", body, got)
		}
	}
	if got := summary(desk, "X-Request-Id: 7\nWe have seen a scan from $A."); strings.Contains(got, "asked") {
		t.Errorf("taken for a mail: %s", got)
	}
}
