package page

import (
	"net/url"
	"os"
	"regexp"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/party/config"
)

// Promise: a real Kannel hands the whole page to its SMS centre, for the number of the right
// officer and in that officer's language. An SMS that Kannel only queues does not count as
// delivered.
func TestPageReachesARealKannel(t *testing.T) {
	bearerbox, smsbox := need(t, "/usr/sbin/bearerbox"), need(t, "/usr/sbin/smsbox")
	fakesmsc := need(t, "/usr/lib/kannel/test/fakesmsc")
	text, err := os.ReadFile("testdata/kannel.conf")
	if err != nil {
		t.Fatal(err)
	}
	ports := map[string]string{}
	file := write(t, "kannel.conf", regexp.MustCompile(`\w+_PORT`).ReplaceAllFunc(text, func(name []byte) []byte {
		ports[string(name)] = strings.TrimPrefix(freeAddr(t), "127.0.0.1:")
		return []byte(ports[string(name)])
	}))
	awaitStatus := func(want string) {
		t.Helper()
		await(t, func() bool {
			status, _ := get("http://127.0.0.1:" + ports["ADMIN_PORT"] + "/status.txt?password=test")
			return strings.Contains(status, want)
		})
	}
	// Kannel takes seconds to stop gracefully, so the shell kills it when the test ends.
	start := func(args ...string) *server {
		return serve(t, "sh", append([]string{"-c", `trap 'kill -9 $!' TERM; "$@" 2>&1 & wait`, "sh"}, args...)...)
	}
	start(bearerbox, "-v", "3", file)
	awaitStatus("Status: running")
	start(smsbox, "-v", "3", file)
	// The status lists smsbox a moment before it can take a request, and such a request crashes it.
	// Its id shows only when it is ready.
	awaitStatus("smsbox:pages")
	p := openForOfficers(t, config.Page{Kind: "http", Preset: "kannel", URL: "http://127.0.0.1:" + ports["SEND_PORT"],
		User: "hotline", Password: "file:" + write(t, "password", []byte("p&ss word\n"))},
		"+999 555 0101", "+999 555 0102")
	if a := try(t, p, alarmFor("XB-L1"), hotline.PageRefused); !strings.Contains(a.Err.Error(), "queued") {
		t.Errorf("without an SMS centre: %v", a.Err)
	}
	centre := start(fakesmsc, "-H", "127.0.0.1", "-r", ports["CENTRE_PORT"], "-m", "0", "1 2 text unused")
	awaitStatus("(online ")
	try(t, p, alarmFor("XB-L2"), hotline.PageTaken)

	got := map[string]string{} // by number; the queued SMS arrives too, now that there is a centre
	part := regexp.MustCompile(`Got message \d+: <100 (\S+) udh \S+ data (\S+)>`)
	for range 4 { // each sentence takes two parts
		var m []string
		for m == nil {
			m = part.FindStringSubmatch(centre.line(t))
		}
		data, _ := url.QueryUnescape(m[2])
		text, _ := unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM).NewDecoder().String(data)
		got[m[1]] += text
	}
	if got["+9995550101"] != inFrench || got["+9995550102"] != inRussian {
		t.Errorf("the SMS centre got %q", got)
	}
}
