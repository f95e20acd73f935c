package mobile

import (
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"image"
	"image/draw"
	"maps"
	"net/netip"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	qr "github.com/piglig/go-qr"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/testnet/desktest"
	_ "example.org/hotline/testnet/quick"
)

// Promise: a route gets onto the network only by a decision. TestStrangerAtTheMobilePort in package
// console shows that none of the desk's is there.
func TestEveryRouteIsListed(t *testing.T) {
	want := []string{"GET /icon.png", "GET /manifest.json", "GET /mobile.css", "GET /mobile.js", "GET /{$}",
		"POST /act", "POST /challenge", "POST /open", "POST /pair", "POST /pairing", "POST /view"}
	if got := slices.Sorted(maps.Keys(new(Site).routes())); !slices.Equal(got, want) {
		t.Errorf("routes: %q", got)
	}
}

func parse(t *testing.T, text string) (*config, error) {
	t.Helper()
	s := new(home.Settings)
	if _, err := strict.Read([]byte(text), 1<<16, s); err != nil {
		t.Fatal(err)
	}
	return parseConfig(s)
}

// Promise: an address is taken as a browser spells it, and a wrong setting is refused by its name.
func TestSettings(t *testing.T) {
	const good = "[mobile]\naddress = 'https://desk.example'\ncertificate = 'c'\nkey = 'k'\nnetworks = ['10.8.0.0/24']\n"
	for address, origin := range map[string]string{
		" HTTPS://Desk.Example:443/ ": "https://desk.example", "https://desk.example:8443": "https://desk.example:8443",
		"https://пульт.example": "https://xn--k1ahkc0c.example",
	} {
		c, err := parse(t, strings.Replace(good, "https://desk.example", address, 1))
		if err != nil || c.origin != origin || c.label != hotline.TLPAmber {
			t.Errorf("%q: %+v, %v", address, c, err)
		}
	}
	for _, c := range []struct{ old, new, names string }{
		{"https://", "http://", "address"}, {"https://", "", "address"}, {"desk.example", "10.8.0.7", "DNS name"},
		{"desk.example", "desk.example/night", "address"}, {"desk.example", "desk.example:0", "address"},
		{"key = 'k'", "", "key"}, {"'10.8.0.0/24'", "", "networks"}, {"10.8.0.0/24", "vpn", "networks"},
		{"key =", "label = 'orange'\nkey =", "label"}, {"key =", "listen = '8443'\nkey =", "listen"},
	} {
		if _, err := parse(t, strings.Replace(good, c.old, c.new, 1)); err == nil || !strings.Contains(err.Error(), c.names) {
			t.Errorf("%q for %q: %v", c.new, c.old, err)
		}
	}
}

// Promise: only the listed networks connect. One address cannot take the officer's slots or rate,
// and many cannot take more than the limits.
func TestGate(t *testing.T) {
	now := time.Unix(0, 0)
	clock := func() time.Time { return now }
	g := newGate([]netip.Prefix{netip.MustParsePrefix("10.8.0.0/16")}, clock, newRejections(clock, func() {}))
	for _, remote := range []string{"10.9.0.1:1", "[2001:db8::1]:1", "nonsense"} {
		if g.connect(addressOf(remote)) != nil {
			t.Errorf("%s may connect", remote)
		}
	}
	admitted := func(tries int, from func(int) netip.Addr, hold bool) (n int) {
		for i := range tries {
			if release := g.connect(from(i)); release != nil {
				n++
				if !hold {
					release()
					release() // net/http may close twice
				}
			}
		}
		return n
	}
	one := func(int) netip.Addr { return addressOf("10.8.255.1:1") }
	many := func(i int) netip.Addr { return netip.AddrFrom4([4]byte{10, 8, byte(i >> 8), byte(i)}) }
	if n := admitted(1000, one, false); n != addressBurst || g.connect(addressOf("[::ffff:10.8.255.2]:1")) == nil {
		t.Errorf("one address connected %d times, or kept another out", n)
	}
	now = now.Add(time.Minute)
	if n := admitted(5000, many, false); n != maxConnections || len(g.callers) > maxAddresses {
		t.Errorf("%d handshakes at once, %d addresses in memory", n, len(g.callers))
	}
	now = now.Add(time.Minute)
	if n := admitted(1000, one, true); n != maxAddressConnections {
		t.Errorf("one address holds %d connections", n)
	}
	now = now.Add(time.Minute)
	if admitted(1000, many, true); g.open != maxConnections {
		t.Errorf("%d connections are open", g.open)
	}
	if rows, more := g.rejected.recent(); len(rows) != maxRejections || !more || rows[0].Cause != overLimit {
		t.Errorf("the desk is told of %v, and of more: %v", rows, more)
	}
	now = now.Add(rejectionLifetime + time.Second)
	if rows, more := g.rejected.recent(); len(rows) != 0 || more {
		t.Errorf("a day later the desk is told of %v, and of more: %v", rows, more)
	}
}

// Promise: the end of a certificate is announced, then reported once, and a renewed one is served
// without a restart.
func TestCertificateIsRenewed(t *testing.T) {
	begin := time.Now()
	site := desktest.NewMobileSite(t, begin)
	c, err := parse(t, site.Settings)
	if err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(c.certificate)
	if err == nil { // as Notepad saves it
		err = os.WriteFile(c.certificate, []byte("\ufeff"+strings.ReplaceAll(string(text), "\n", "\r\n")), 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	synctest.Test(t, func(t *testing.T) {
		var days, reports atomic.Int64
		now := func() time.Time { return begin.AddDate(0, 0, int(days.Load())) }
		p := newPort(c, now, nil)
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		go p.reloadLoop(ctx, func(error) { reports.Add(1) })
		check := func(day int64, warns, fails bool) {
			t.Helper()
			days.Store(day)
			time.Sleep(3 * retryPause)
			synctest.Wait()
			if h := p.health(); (h.CertificateEnds != 0) != warns || (h.Fault != nil) != fails || h.Doubts != nil {
				t.Errorf("day %d: %+v", day, h)
			}
		}
		check(1, false, false)
		check(80, true, false)
		check(91, true, true)
		site.Renew(t, now())
		check(91, false, false)
		served, err := p.currentCertificate(new(tls.ClientHelloInfo))
		if err != nil || served.Leaf.NotAfter.Before(now()) || reports.Load() != 2 {
			t.Errorf("%d reports; the renewed certificate is not served: %v", reports.Load(), err)
		}
	})
}

// Promise: the picture on the desk is the link, for a reader of QR codes.
func TestQRCodeReadsAsTheLink(t *testing.T) {
	p := &Pairing{origin: "https://desk7.example.org:8443", code: "ABCDEFGHIJKLMNOPQRSTUVWXYZ"}
	code, err := p.QR(codebook.Arabic)
	if err != nil {
		t.Fatal(err)
	}
	const scale = 4
	picture := image.NewGray(image.Rect(0, 0, code.Size*scale, code.Size*scale))
	draw.Draw(picture, picture.Rect, image.White, image.Point{}, draw.Src)
	for square := range strings.SplitSeq(strings.TrimSuffix(code.Path, "z"), "z") {
		var x, y int
		if _, err := fmt.Sscanf(square, "M%d %dh1v1h-1", &x, &y); err != nil {
			t.Fatal(err)
		}
		draw.Draw(picture, image.Rect(x*scale, y*scale, (x+1)*scale, (y+1)*scale), image.Black, image.Point{}, draw.Src)
	}
	if got, err := qr.Decode(picture); err != nil || got != p.Link(codebook.Arabic) {
		t.Errorf("%q, %v", got, err)
	}
}

// Promise: the list of a telephone's acts has a limit, and says how many it leaves out.
func TestListOfActsSaysWhatItDrops(t *testing.T) {
	l := &List{Telephones: []Telephone{{ID: "a"}}}
	for n := range maxActs + 3 {
		l.record("a", []Act{{At: hotline.Time(n)}})
	}
	if got := l.Telephones[0]; len(got.Acts) != maxActs || got.Earlier != 3 || got.Acts[0].At != maxActs+2 {
		t.Errorf("%d acts, %d earlier, the first at %d", len(got.Acts), got.Earlier, got.Acts[0].At)
	}
}

// Promise: the screens name only texts that the codebook has, and its group "mobile" has no other.
func TestEveryTextIsThereAndShown(t *testing.T) {
	named := map[codebook.Key]bool{}
	key := regexp.MustCompile(`"((?:mobile|console|attention|notes|card|say|stage|write)\.[a-z-]+)"|word "mobile" "([a-z-]+)"`)
	for _, pattern := range []string{"*.go", "files/*.html", "../../mobile.go", "../*/*mobile*.go", "../web/html/*/mobile.html"} {
		names, _ := filepath.Glob(pattern)
		for _, name := range names {
			text, err := os.ReadFile(name)
			if err != nil {
				t.Fatal(err)
			}
			for _, m := range key.FindAllStringSubmatch(string(text), -1) {
				named[codebook.Key(cmp.Or(m[1], "mobile."+m[2]))] = true
			}
		}
	}
	for _, k := range codebook.Open(codebook.English).Keys() {
		if strings.HasPrefix(string(k), "mobile.") && !named[k] {
			t.Errorf("no screen shows %s", k)
		}
		delete(named, k)
	}
	for k := range named {
		t.Errorf("the codebook lacks %s", k)
	}
}
