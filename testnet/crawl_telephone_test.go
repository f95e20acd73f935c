package testnet

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"net"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"golang.org/x/net/html"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/testnet/desktest"
	"example.org/hotline/testnet/network"
)

// telephoneLabel is the strictest label that the telephones may show.
const telephoneLabel = hotline.TLPAmber

// telephone is an officer's telephone, with a passkey in software.
type telephone struct {
	c      *crawl
	name   string
	site   *desktest.MobileSite
	key    desktest.Passkey
	client *http.Client
	token  string
	parts  map[string]bool // the ids of the elements that its screens have had
}

// newTelephone gives an officer's desk a site for a telephone. Call it before that desk starts.
func (c *crawl) newTelephone(name string) *telephone {
	site := desktest.NewMobileSite(c, time.Now())
	path := filepath.Join(c.home(name), home.SettingsFile)
	settings, err := os.ReadFile(path)
	c.must(err)
	c.must(os.WriteFile(path, append([]byte(site.Settings), settings...), 0o600))
	transport := &http.Transport{TLSClientConfig: &tls.Config{RootCAs: site.Roots},
		DialContext: func(ctx context.Context, network, _ string) (net.Conn, error) {
			return new(net.Dialer).DialContext(ctx, network, site.Listen)
		}}
	c.Cleanup(transport.CloseIdleConnections)
	return &telephone{c: c, name: name, site: site, key: desktest.NewPasskey(site),
		client: &http.Client{Transport: transport, Timeout: patience}, parts: map[string]bool{}}
}

func (p *telephone) pair() {
	form := url.Values{"do": {"pair"}, "passphrase": {network.Passphrase}}
	page := p.c.desk(p.name).open("/mobile/"+p.c.session(p.name).Settings.Instrument(), form)
	code := regexp.MustCompile(`#([A-Z2-7]{26})<`).FindStringSubmatch(page.text)[1]
	challenge := p.call("/pairing", desktest.Object{"code": code}).Challenge
	p.call("/pair", desktest.Object{"code": code, "answer": p.key.Create(challenge)})
}

// call sends what the script of the page sends, and checks the screen that it gets.
func (p *telephone) call(path string, body desktest.Object) (reply struct{ Challenge, Token, HTML string }) {
	raw, err := json.Marshal(body)
	p.c.must(err)
	p.c.await("an answer to "+path, func() bool {
		q, err := http.NewRequestWithContext(p.c.Context(), http.MethodPost, p.site.Address+path, bytes.NewReader(raw))
		p.c.must(err)
		q.Header.Set("Authorization", "Bearer "+p.token)
		r, err := p.client.Do(q)
		if err != nil {
			return false // the port opens after the console has started
		}
		defer r.Body.Close()
		if r.StatusCode == http.StatusTooManyRequests {
			time.Sleep(time.Second)
			return false
		}
		p.c.must(json.NewDecoder(r.Body).Decode(&reply))
		return true
	})
	if marker, label := strictestMarker(reply.HTML); label < telephoneLabel {
		p.c.Errorf("the telephone of %s shows %s of %s:\n%s", p.name, marker, label, reply.HTML)
	}
	root, err := html.Parse(strings.NewReader(reply.HTML))
	p.c.must(err)
	p.c.checkPage("the telephone", root)
	for n := range root.Descendants() {
		p.parts[attribute(n, "id")] = true
	}
	return reply
}

var (
	screenKeys = regexp.MustCompile(`data-screen="([^"]+)"`)
	buttons    = regexp.MustCompile(`id="(?:acknowledge|director)"[^>]* data-challenge="([^"]+)"`)
)

// crawl opens each screen that a list leads to. If acts is set, it also acknowledges what it can,
// and calls the director to the attacks.
func (p *telephone) crawl(acts bool) {
	p.token = p.call("/open", p.key.Assert(p.call("/challenge", nil).Challenge)).Token
	view := func(key string) string { return p.call("/view", desktest.Object{"screen": key}).HTML }
	for _, list := range []string{"list", "again"} {
		for _, key := range screenKeys.FindAllStringSubmatch(view(list), -1) {
			if list == "again" && !strings.HasPrefix(key[1], "again-") {
				continue // It would leave the list that these keys belong to.
			}
			if button := buttons.FindStringSubmatch(view(key[1])); acts && button != nil {
				p.call("/act", p.key.Assert(button[1]))
			}
		}
	}
}

// checkHadParts fails the test unless the screens have had elements with these ids.
func (p *telephone) checkHadParts(ids ...string) {
	for _, id := range ids {
		if !p.parts[id] {
			p.c.Errorf("no screen of the telephone of %s had the part %s", p.name, id)
		}
	}
}
