package reading

import (
	"encoding/base64"
	"net/url"
	"strings"
	"testing"
)

// Promise: a link is offered whole, and its host apart. Of a link that a mail filter has rewritten,
// only the inner one is offered, or nothing.
func TestLinksAreOfferedWhole(t *testing.T) {
	const (
		link     = "https://forms.shared.example/Bank-Login?id=7"
		escaped  = "https%3A%2F%2Fforms.shared.example%2FBank-Login%3Fid%3D7"
		both     = link + " forms.shared.example"
		safe     = "https://eur03.safelinks.protection.outlook.com/?url="
		oneSlash = "https:/forms.shared.example/Bank-Login?id=7"
		gateway  = "https://mail.ministry.example:8443/fmlurlsvc/?fewReq=:B:Ab+c/d=="
		clerk    = "&data=05%7C02%7Cclerk%40ministry.example%7C0123456789abcdef0123456789abcdef&reserved=0"
	)
	for text, want := range map[string]string{
		"Open " + link + ".":                                      both,
		"(see <" + link + ">)":                                    both,
		"hxxps://forms.shared[.]example/Bank-Login?id=7":          both,
		"Open forms.shared.example/a.b.example now":               "forms.shared.example/a.b.example forms.shared.example",
		"https://bank.example@Bad.example:8443/":                  "https://bank.example@Bad.example:8443/ bad.example",
		"https://bad.example/?to=" + escaped:                      "https://bad.example/?to=" + escaped + " bad.example",
		"https://bad.example/" + strings.Repeat("x", maxLink):     "bad.example",
		"time,url,ip\n" + at + "," + link + ",$A":                 both,
		"mx.example/$A":                                           "mx.example",
		`<p><a href="` + link + `&amp;x=1">Your bank</a></p>`:     link + "&x=1 forms.shared.example",
		`<p><a href="mailto:clerk@ministry.example">Mail</a></p>`: "",

		safe + escaped + clerk: both,
		safe + "https%3A%2F%2Furldefense.com%2Fv3%2F__" + escaped + "__%3B!!Ab" + clerk:                          both,
		"https://urldefense.proofpoint.com/v2/url?u=https-3A__forms.shared.example_Bank-2DLogin-3Fid-3D7&d=Dw":   both,
		"https://secure-web.cisco.com/1AbC/" + escaped:                                                           both,
		"https://www.google.com/url?q=" + escaped + "&source=gmail":                                              both,
		"https://eu.protection.sophos.com?d=shared.example&u=" + base64.URLEncoding.EncodeToString([]byte(link)): both,
		"https://urldefense.com/v3/__https://bad.example/*a__;Iw!!Ab$":                                           "",
		"https://protect-eu.mimecast.com/s/AbC?domain=bad.example":                                               "",
		safe + "%ZZ" + clerk:          "",
		safe + "\n" + escaped + clerk: "",

		gateway + "&url=" + escaped: both,
		gateway + "&url=" + link:    both,
		gateway:                     "",
		safe + url.QueryEscape(gateway+"&url="+escaped):                 both,
		"https://bad.example/a/fmlurlsvc/?url=" + escaped:               "https://bad.example/a/fmlurlsvc/?url=" + escaped + " bad.example",
		"https://urldefense.com/v3/__" + oneSlash + "__;!!Ab$":          both,
		"https://protect.checkpoint.com/v2/___" + oneSlash + "___.YzJ1": both,
		safe + url.QueryEscape(oneSlash) + clerk:                        both,
	} {
		if got := strings.Join(boxOf(t, expand.Replace(text)).Names, " "); got != want {
			t.Errorf("%s\n got %s\nwant %s", text, got, want)
		}
	}
}

// Promise: a terminal does not ask about the links in a web server's log.
func TestLinksInALogAreNoQuestion(t *testing.T) {
	const line = `$A - - [14/Mar/2026:09:26:53 +0000] "GET / HTTP/1.1" 200 5 "https://shop.example/" "curl"`
	read, err := Read(desk, expand.Replace(line+"\nIt came by https://bad.example/a"))
	if err != nil || strings.Join(Links(read), " ") != "https://bad.example/a bad.example" {
		t.Errorf("got %q, %v", Links(read), err)
	}
}

// Promise: a hash or a domain is offered wherever its line stands, also after a row is corrected,
// and at a terminal too. The name of a column is not.
func TestNamesOnTheirOwnLinesAreOffered(t *testing.T) {
	const (
		hash  = "ad41402abc4b2a76b9719d911017c592"
		row   = at + " fw kernel: ACCEPT IN=eth0 OUT= SRC=$A DST=$B PROTO=TCP SPT=40111 DPT=443\n"
		alone = "cdn[.]bad[.]example\n" + hash + "\n"
		named = "C2 domain: cdn[.]bad[.]example\nEncryptor MD5: " + hash + "\n"
		want  = "cdn.bad.example " + hash
	)
	for _, text := range []string{
		row + alone,
		alone + row,
		named + row,
		row + named + "#! direction $B -> $A",
		row + "- cdn.bad.example\n" + hash + "  locker",
		"source.ip,destination.ip,event.action\n$A,$B,deny\n\n" + alone,
	} {
		text = expand.Replace(text)
		read, err := Read(desk, text)
		if err != nil {
			t.Fatal(err)
		}
		inBox, atTerminal := strings.Join(NewBox(read, text).Names, " "), strings.Join(Links(read), " ")
		if inBox != want || atTerminal != want {
			t.Errorf("%s\nthe box offers %q, and a terminal %q", text, inBox, atTerminal)
		}
	}
}
