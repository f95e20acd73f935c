package enclosed

import (
	"archive/zip"
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"math/rand/v2"
	"mime/quotedprintable"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
)

func encoded(name string, file []byte) string {
	var b strings.Builder
	if name == "quoted-printable" {
		w := quotedprintable.NewWriter(&b)
		w.Binary = true
		_, _ = w.Write(file) // a strings.Builder takes all
		_ = w.Close()
		return b.String()
	}
	text := base64.StdEncoding.EncodeToString(file)
	for len(text) > 76 {
		b.WriteString(text[:76] + "\r\n")
		text = text[76:]
	}
	return b.String() + text
}

func attachment(kind, encoding, disposition string, file []byte) string {
	return fmt.Sprintf("Content-Type: %s\r\nContent-Transfer-Encoding: %s\r\nContent-Disposition: %s\r\n\r\n%s",
		kind, encoding, disposition, encoded(encoding, file))
}

func multipart(kind, border string, parts ...string) string {
	text := "Content-Type: multipart/" + kind + "; boundary=\"" + border + "\"\r\n\r\npreamble\r\n"
	for _, p := range parts {
		text += "--" + border + "\r\n" + p + "\r\n"
	}
	return text + "--" + border + "--\r\n"
}

// envelope returns a file with the form of an envelope. Only the addressee could open the content.
func envelope(fill byte) []byte {
	sealed := make([]byte, keys.SealOverhead+16<<10)
	_, _ = rand.NewChaCha8([32]byte{fill}).Read(sealed) // like ciphertext, it must not compress
	return hotline.MustMarshal([]any{"hotline-envelope/1", []any{"XD", "XA", hotline.ID{1}, hotline.Flash}, sealed})
}

func zipped(t *testing.T, file []byte) []byte {
	t.Helper()
	var b bytes.Buffer
	w := zip.NewWriter(&b)
	f, err := w.Create("a folder/answer.envelope")
	if err == nil {
		_, err = f.Write(file)
	}
	if err = errors.Join(err, w.Close()); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

// winmail returns the winmail.dat of a mail program with one attached file: a signature, a key, and
// attributes with level, name, length and sum.
func winmail(file []byte) []byte {
	b := []byte{0x78, 0x9f, 0x3e, 0x22, 1, 0}
	for _, x := range []struct {
		name  uint32
		bytes []byte
	}{{0x00069002, make([]byte, 14)}, {0x00018010, []byte("answer.envelope\x00")}, {0x0006800f, file}} {
		b = binary.LittleEndian.AppendUint32(append(b, 2), x.name)
		b = append(binary.LittleEndian.AppendUint32(b, uint32(len(x.bytes))), x.bytes...)
		sum := uint16(0)
		for _, c := range x.bytes {
			sum += uint16(c)
		}
		b = binary.LittleEndian.AppendUint16(b, sum)
	}
	return b
}

const (
	head = "From: Duty <duty@xd.test>\r\nTo: b@xa.test\r\nSubject: =?utf-8?q?r=C3=A9ponse?=\r\nMIME-Version: 1.0\r\n"
	text = "Content-Type: text/plain; charset=x-unknown\r\n\r\nwords\r\n"
	bin  = "application/octet-stream"
)

func fileOf(t *testing.T, content []byte) (path string) {
	t.Helper()
	path = filepath.Join(t.TempDir(), "1.mail")
	if err := os.WriteFile(path, content, 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// Promise: an envelope comes out of a file unchanged, with any name, type, encoding, place and
// surrounding that a mail program or a person gave to it.
func TestEnvelopesComeOutUnchanged(t *testing.T) {
	one, two := envelope(0), envelope(1)
	plain := attachment(bin, "base64", `attachment; filename="a.envelope"`, one)
	mixed := func(parts ...string) string { return head + multipart("mixed", "one", parts...) }
	signed := mixed(text, plain)
	for name, content := range map[string]string{
		"the envelope alone":    string(one),
		"a line end behind it":  string(one) + "\r\n",
		"a zip archive":         string(zipped(t, one)),
		"base64":                mixed(text, plain),
		"quoted-printable":      mixed(text, attachment(bin, "quoted-printable", "attachment", one)),
		"another name and type": mixed(text, attachment(`image/jpeg; name="photo.jpg"`, "base64", "inline", one)),
		"a name that is not ASCII": mixed(text,
			attachment(bin, "base64", "attachment; filename*=utf-8''r%C3%A9ponse; filename=\"r\xc3\xa9ponse\"", one)),
		"nested parts":            mixed(multipart("alternative", "two", text, multipart("related", "three", text, plain))),
		"a forwarded mail":        mixed(text, "Content-Type: message/rfc822\r\n\r\n"+head+multipart("mixed", "two", text, plain)),
		"a mail saved as a file":  mixed(text, attachment(bin, "base64", "attachment; filename=a.eml", []byte(mixed(text, plain)))),
		"the footer of a list":    mixed(text, plain, text),
		"nothing but the file":    head + plain,
		"a mailbox of one mail":   "From duty@xd.test Thu Dec 24 03:40:00 2026\r\n" + mixed(text, plain),
		"a part cut off at last":  strings.TrimSuffix(mixed(text, plain, text), "words\r\n\r\n--one--\r\n"),
		"a zip archive in a mail": mixed(text, attachment("application/zip", "base64", "attachment; filename=a.zip", zipped(t, one))),
		"winmail.dat": mixed(text,
			attachment("application/ms-tnef", "base64", "attachment; filename=winmail.dat", winmail(one))),
		"a signature around a mail": head + attachment("application/pkcs7-mime; smime-type=signed-data",
			"base64", "attachment; filename=smime.p7m",
			signedInPieces([]byte(signed))),
		"an unknown wrapper": "\x01\x02" + signed[strings.Index(signed, "Content-Type:"):] + "\x00\x00signature",
		"two envelopes":      mixed(text, plain, attachment(bin, "base64", "attachment", two)),
		"two in a row":       string(one) + string(two),
	} {
		t.Run(name, func(t *testing.T) {
			want := [][]byte{one}
			if strings.HasPrefix(name, "two") {
				want = append(want, two)
			}
			if c := Read(fileOf(t, []byte(content))); !slices.EqualFunc(c.Envelopes, want, bytes.Equal) {
				t.Errorf("%d envelopes, want %d; %v", len(c.Envelopes), len(want), c.None)
			}
			if c := Find([]byte(content)); len(c.Faults) > 0 != strings.Contains(name, "cut off") {
				t.Errorf("faults %v", c.Faults)
			}
		})
	}
}

// Promise: the refusal of a file without a whole envelope says the file's content, so that an
// officer can answer the sender.
func TestRefusalNamesTheContent(t *testing.T) {
	half := envelope(0)[:9000]
	for want, content := range map[string]string{
		`the mail from "Duty <duty@xd.test>", "réponse"`: head + "Auto-Submitted: auto-replied\r\n" + text,
		`"réponse", but "encrypted.p7m"`:                 head + multipart("mixed", "one", text, attachment(bin, "base64", "attachment; filename=encrypted.p7m", []byte("0\x80"))),
		"no envelope in the file":                        "",
		"an envelope is incomplete or damaged": head + multipart("mixed", "one", text,
			attachment(bin, "base64", "attachment", half)),
	} {
		c := Read(fileOf(t, []byte(content)))
		if err := errors.Join(append(c.Faults, c.None)...); len(c.Envelopes) > 0 || !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%d envelopes, %v, want %s", len(c.Envelopes), err, want)
		}
	}
}
