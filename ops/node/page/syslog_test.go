package page

import (
	"bufio"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/party/config"
)

// logged is one message as rsyslog parsed it.
type logged struct{ App, Host, ID, Facility, Severity, Stamp, Text string }

// syslogServer runs Debian's rsyslogd on loopback and returns its address and its parsed messages
// as lines. security is none, tls, or mutual, which demands the certificate id from clients.
func syslogServer(t *testing.T, id identity, security string) (addr string, lines *bufio.Reader) {
	t.Helper()
	dir := t.TempDir()
	program := copied(t, need(t, "/usr/sbin/rsyslogd"), dir)
	pipe, port := filepath.Join(dir, "pipe"), filepath.Join(dir, "port")
	if err := syscall.Mkfifo(pipe, 0o600); err != nil {
		t.Fatal(err)
	}
	f, err := os.OpenFile(pipe, os.O_RDWR|syscall.O_NONBLOCK, 0)
	if err != nil {
		t.Fatal(err)
	}
	if err := f.SetReadDeadline(time.Now().Add(patience)); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = f.Close() })
	global, driver := fmt.Sprintf("workDirectory=%q", dir), ""
	if security != "none" {
		if found, err := filepath.Glob("/usr/lib/*/rsyslog/lmnsd_gtls.so"); err != nil || len(found) == 0 {
			missing(t, "rsyslog-gnutls")
		}
		global += fmt.Sprintf(" defaultNetstreamDriverCAFile=%q defaultNetstreamDriverCertFile=%q defaultNetstreamDriverKeyFile=%q",
			id.cert, id.cert, id.key)
		driver = `streamDriver.name="gtls" streamDriver.mode="1" streamDriver.authMode="anon"`
		if security == "mutual" {
			driver = strings.Replace(driver, "anon", "x509/certvalid", 1)
		}
	}
	conf := write(t, "rsyslog.conf", fmt.Appendf(nil, `global(%s)
module(load="imtcp" %s)
module(load="builtin:ompipe")
input(type="imtcp" address="127.0.0.1" port="0" listenPortFileName=%q)
template(name="parsed" type="list" option.jsonf="on") {
  property(outname="App" name="app-name" format="jsonf")
  property(outname="Host" name="hostname" format="jsonf")
  property(outname="ID" name="msgid" format="jsonf")
  property(outname="Facility" name="syslogfacility" format="jsonf")
  property(outname="Severity" name="syslogseverity" format="jsonf")
  property(outname="Stamp" name="timereported" dateFormat="rfc3339" format="jsonf")
  property(outname="Text" name="msg" format="jsonf")
}
action(type="ompipe" pipe=%q template="parsed")
`, global, driver, port, pipe))
	serve(t, program, "-n", "-i", "NONE", "-f", conf)
	return awaitListener(t, port), bufio.NewReader(f)
}

// copied returns the path of a copy of a program: the AppArmor profile of rsyslogd applies by path
// and permits only the machine's log directories.
func copied(t *testing.T, program, dir string) string {
	t.Helper()
	b, err := os.ReadFile(program)
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(dir, filepath.Base(program))
	if err := os.WriteFile(path, b, 0o700); err != nil {
		t.Fatal(err)
	}
	return path
}

// awaitListener returns rsyslog's address once it takes connections. rsyslog writes the file with
// its port before it listens.
func awaitListener(t *testing.T, portFile string) string {
	t.Helper()
	for end := time.Now().Add(patience); time.Now().Before(end); <-time.After(10 * time.Millisecond) {
		port, err := os.ReadFile(portFile)
		if err != nil || len(port) == 0 {
			continue
		}
		addr := "127.0.0.1:" + strings.TrimSpace(string(port))
		if conn, err := net.Dial("tcp", addr); err == nil {
			_ = conn.Close()
			return addr
		}
	}
	t.Fatal("rsyslogd does not come up")
	return ""
}

// Promise: a real receiver parses the message as RFC 5424 with every fact, over TCP and over TLS.
// An attempt counts as delivered only after the receiver has read the stream to its end.
func TestSyslogReachesARealReceiver(t *testing.T) {
	id := newIdentity(t)
	for _, security := range []string{"none", "tls"} {
		t.Run(security, func(t *testing.T) {
			addr, lines := syslogServer(t, id, security)
			c := config.Page{Kind: "syslog", Server: addr, TLS: security, Timeout: config.Duration{Duration: config.MaxPageTimeout}}
			if security == "tls" {
				c.CA = id.cert
			}
			p := openOne(t, c)
			n := alarm()
			n.Office = `a "b" \ c` + "\n" + "ü"
			test := alarm()
			test.Event = Test
			for _, x := range []Notice{n, test} {
				try(t, p, x, hotline.PageTaken)
			}
			var got [2]logged
			for i := range got {
				line, err := lines.ReadString('\n')
				if err != nil {
					t.Fatal(err)
				}
				if err := json.Unmarshal([]byte(line), &got[i]); err != nil {
					t.Fatalf("%q: %v", line, err)
				}
			}
			g := got[0]
			if g.App != "hotlined" || g.Host != "XB-1" || g.ID != "page" || g.Facility != "14" || g.Severity != "1" {
				t.Errorf("the receiver saw %+v", g)
			}
			if at, err := time.Parse(time.RFC3339, g.Stamp); err != nil || time.Since(at) > patience {
				t.Errorf("stamp %q, %v", g.Stamp, err)
			}
			for _, fact := range []string{`status="ACTUAL"`, `precedence="FLASH"`, `peer="XA"`, `targets="XB-A1 XB-A2"`, `key="` + n.Key + `"`,
				`office="a \"b\" \\ c??"`} {
				if !strings.Contains(g.Text, fact) {
					t.Errorf("%s is not in %q", fact, g.Text)
				}
			}
			if got[1].ID != "channel-test" || got[1].Severity != "6" {
				t.Errorf("the test is %+v", got[1])
			}
		})
	}
}

// Promise: a real receiver that demands a client certificate gets the page with the right one. With
// none or another, the attempt has failed.
func TestSyslogShowsAClientCertificate(t *testing.T) {
	id := newIdentity(t)
	addr, lines := syslogServer(t, id, "mutual")
	secret := func(files ...string) string {
		// Text around the blocks, as openssl writes it, makes the secret as long as one of RSA.
		text := []byte(strings.Repeat("Bag Attributes\n", 300))
		for _, file := range files {
			b, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			text = append(text, b...)
		}
		return "file:" + write(t, "client.pem", text)
	}
	c, other := config.Page{Kind: "syslog", Server: addr, TLS: "tls", CA: id.cert}, newIdentity(t)
	for _, c.Secret = range []string{"", secret(other.cert, other.key)} {
		try(t, openOne(t, c), alarm(), hotline.PageRefused)
	}
	c.Secret = secret(id.cert, id.key)
	try(t, openOne(t, c), alarm(), hotline.PageTaken)
	for line := ""; !strings.Contains(line, alarm().Key); { // rsyslog also logs its refusals
		var err error
		if line, err = lines.ReadString('\n'); err != nil {
			t.Fatal(err)
		}
	}
	c.Secret = secret(id.cert)
	if _, err := Open(&config.Config{Pages: []config.Page{c}}); err == nil || !strings.Contains(err.Error(), "its unencrypted key") {
		t.Errorf("without the key: %v", err)
	}
}

// Promise: a page is not delivered to an absent receiver, to one with an untrusted certificate, or
// to one that never reads.
func TestSyslogThatIsNotReadHasFailed(t *testing.T) {
	t.Parallel()
	id := newIdentity(t)
	addr, _ := syslogServer(t, id, "tls")
	try(t, openOne(t, config.Page{Kind: "syslog", Server: addr, TLS: "tls", CA: newIdentity(t).cert}), alarm(), hotline.PageRefused)
	try(t, openOne(t, config.Page{Kind: "syslog", Server: freeAddr(t), TLS: "none"}), alarm(), hotline.PageRefused)
	for _, security := range []string{"none", "tls"} {
		c := config.Page{Kind: "syslog", Server: silent(t), TLS: security, Timeout: config.Duration{Duration: time.Second}}
		try(t, openOne(t, c), alarm(), hotline.PageTimedOut)
	}
}

// Promise: a page is not delivered to the port of another service, which reads it and closes too.
func TestServerThatAnswersIsNoSyslogReceiver(t *testing.T) {
	web := httptest.NewServer(http.NotFoundHandler())
	defer web.Close()
	for _, server := range []string{web.Listener.Addr().String(), flooding(t, "", false)} {
		p := openOne(t, config.Page{Kind: "syslog", Server: server, TLS: "none"})
		failsWith(t, p, alarm(), hotline.PageRefused, "no syslog receiver")
	}
}
