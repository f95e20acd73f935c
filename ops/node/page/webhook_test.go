package page

import (
	"bytes"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"encoding/base64"
	"encoding/json"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"reflect"
	"strings"
	"testing"
	"time"

	standardwebhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/party/config"
	"example.org/hotline/testnet/hazard"
)

// received is one request at the test's server.
type received struct {
	head http.Header
	body []byte
}

// receiver starts a TLS web server that answers every request with the given status and passes it
// to got.
func receiver(t *testing.T, id identity, status int) (url string, got chan received) {
	t.Helper()
	got = make(chan received, 8)
	s := httptest.NewUnstartedServer(hazard.WholeRequest(func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		if err != nil || r.Method != http.MethodPost {
			t.Errorf("%s: %v", r.Method, err)
		}
		got <- received{r.Header, body}
		w.Header().Set("Location", "/elsewhere")
		w.WriteHeader(status)
	}))
	cert, err := tls.LoadX509KeyPair(id.cert, id.key)
	if err != nil {
		t.Fatal(err)
	}
	// drops the errors of clients that refuse the certificate
	s.Config.ErrorLog = log.New(io.Discard, "", 0)
	s.TLS = &tls.Config{Certificates: []tls.Certificate{cert}}
	s.StartTLS()
	t.Cleanup(s.Close)
	return s.URL + "/page", got
}

func hook(url string, id identity, source string) config.Page {
	return config.Page{Kind: "webhook", URL: url, CA: id.cert, Secret: source}
}

// Promise: the specification's own library accepts our webhooks. The same page sent again has the
// same id, so that a receiver can merge copies; a repeated alarm and the end of an alarm are new
// messages under the same key.
func TestWebhookIsBelievedByTheReferenceLibrary(t *testing.T) {
	id := newIdentity(t)
	key := make([]byte, 32)
	_, _ = rand.Read(key)
	text := "whsec_" + base64.StdEncoding.EncodeToString(key)
	verifier, err := standardwebhooks.NewWebhook(text)
	if err != nil {
		t.Fatal(err)
	}
	url, got := receiver(t, id, http.StatusNoContent)
	p := openOne(t, hook(url, id, "file:"+write(t, "secret", []byte(text+"\n"))))
	first, again, repeat, over := alarm(), alarm(), alarm(), alarm()
	repeat.Repeat, over.Event = 1, Over
	var ids, keys []string
	for _, n := range []Notice{first, again, repeat, over} {
		try(t, p, n, hotline.PageTaken)
		r := <-got
		if err := verifier.Verify(r.body, r.head); err != nil {
			t.Errorf("the reference library does not believe it: %v", err)
		}
		if err := verifier.Verify(append(bytes.Clone(r.body), ' '), r.head); err == nil {
			t.Error("the signature does not cover the body")
		}
		var w struct{ ID, Key string }
		if err := json.Unmarshal(r.body, &w); err != nil || w.ID != r.head.Get("webhook-id") {
			t.Errorf("id %q in the body, %q in the header: %v", w.ID, r.head.Get("webhook-id"), err)
		}
		ids, keys = append(ids, w.ID), append(keys, w.Key)
	}
	if k := first.Key; !reflect.DeepEqual(ids, []string{k, k, k + ".1", k + ".over"}) || !reflect.DeepEqual(keys, []string{k, k, k, k}) {
		t.Errorf("ids %v of keys %v", ids, keys)
	}
}

// Promise: a receiver that refuses the ids of repetitions, which hold a dot, fails the daily test.
func TestChannelTestHasTheIDOfARepetition(t *testing.T) {
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.Contains(r.Header.Get("Webhook-Id"), ".") {
			w.WriteHeader(http.StatusBadRequest)
		}
	}))
	defer s.Close()
	p := openOne(t, hook(s.URL, identity{}, "file:"+write(t, "secret", []byte("whsec_"+strings.Repeat("A", 32)))))
	try(t, p, Notice{Key: "key", Event: Due, Repeat: 1}, hotline.PageRefused)
	try(t, p, Notice{Key: "key", Event: Test}, hotline.PageRefused)
}

// Promise: with an asymmetric secret the receiver needs only our public key (Standard Webhooks,
// v1a).
func TestWebhookAsymmetricSignatureVerifies(t *testing.T) {
	id := newIdentity(t)
	public, private, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	for _, b := range [][]byte{private, private.Seed()} {
		url, got := receiver(t, id, http.StatusOK)
		p := openOne(t, hook(url, id, "file:"+write(t, "secret", []byte("whsk_"+base64.StdEncoding.EncodeToString(b)))))
		try(t, p, alarm(), hotline.PageTaken)
		r := <-got
		text, ok := strings.CutPrefix(r.head.Get("webhook-signature"), "v1a,")
		sig, err := base64.StdEncoding.DecodeString(text)
		content := r.head.Get("webhook-id") + "." + r.head.Get("webhook-timestamp") + "." + string(r.body)
		if !ok || err != nil || !ed25519.Verify(public, []byte(content), sig) {
			t.Errorf("signature %q does not verify", r.head.Get("webhook-signature"))
		}
	}
}

// Promise: with an endpoint's id, the library of Standard Webhooks accepts an asymmetric signature,
// and only at that endpoint.
func TestWebhookLibraryVerifiesAsymmetricSignature(t *testing.T) {
	id := newIdentity(t)
	public, private, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	encode := base64.StdEncoding.EncodeToString
	url, got := receiver(t, id, http.StatusOK)
	c := hook(url, id, "file:"+write(t, "secret", []byte("whsk_"+encode(private.Seed()))))
	c.EndpointID = "duty"
	try(t, openOne(t, c), alarm(), hotline.PageTaken)
	r := <-got
	for endpoint, valid := range map[string]bool{"duty": true, "other": false} {
		library, err := standardwebhooks.NewWebhookAsymmetric(endpoint, []string{"whpk_" + encode(public)})
		if err != nil {
			t.Fatal(err)
		}
		if err := library.Verify(r.body, r.head); (err == nil) != valid {
			t.Errorf("endpoint %s: %v", endpoint, err)
		}
	}
}

// Promise: an endpoint's id that no receiver could check is refused before the first page.
func TestWebhookRefusesUselessEndpointID(t *testing.T) {
	key := base64.StdEncoding.EncodeToString(make([]byte, 32))
	for secret, id := range map[string]string{"whsk_" + key: "a.b", "whsec_" + key: "duty"} {
		if _, err := webhookSigner(secret, id); err == nil || !strings.HasPrefix(err.Error(), "endpoint_id:") {
			t.Errorf("%s with %s: %v", id, secret, err)
		}
	}
}

// Promise: a page holds these members and no others, so the text of a statement never leaves the
// party.
func TestPageTellsNothingButItsFacts(t *testing.T) {
	n := alarm()
	n.At, n.Channel = time.Now(), "mail"
	var members map[string]any
	if err := json.Unmarshal(n.JSON(), &members); err != nil {
		t.Fatal(err)
	}
	want := map[string]any{"event": "page", "id": n.Key, "key": n.Key, "repeat": 0.0, "party": "XB", "node": "XB-1", "status": "ACTUAL",
		"precedence": "FLASH", "duty": "acknowledge", "peer": "XA", "case": "XA/1234", "statement": "abcd", "office": "director",
		"targets": []any{"XB-A1", "XB-A2"}, "due": formatUTC(n.Due), "overdue": true, "channel": "mail", "at": formatUTC(n.At),
		"sign": "[!]", "colour": "red", "summary": "ACTUAL [!] FLASH hotline XB: acknowledge, peer XA, OVERDUE [director] (id abcd)"}
	if !reflect.DeepEqual(members, want) {
		t.Errorf("got  %v\nwant %v", members, want)
	}
}

// Promise: only 2xx counts as delivered, redirects are not followed, and a server needs a
// certificate of the configured authority.
func TestWebhookThatIsNotTakenHasFailed(t *testing.T) {
	t.Parallel()
	id := newIdentity(t)
	source := "file:" + write(t, "secret", []byte("whsec_"+base64.StdEncoding.EncodeToString(make([]byte, 24))))
	for _, status := range []int{http.StatusTemporaryRedirect, http.StatusBadRequest, http.StatusInternalServerError} {
		url, got := receiver(t, id, status)
		try(t, openOne(t, hook(url, id, source)), alarm(), hotline.PageRefused)
		if <-got; len(got) != 0 {
			t.Errorf("after %d the page was sent again elsewhere", status)
		}
	}
	url, _ := receiver(t, id, http.StatusOK)
	try(t, openOne(t, hook(url, newIdentity(t), source)), alarm(), hotline.PageRefused)
	gone := hook("https://"+freeAddr(t)+"/token-in-the-path", id, source)
	if a := try(t, openOne(t, gone), alarm(), hotline.PageRefused); strings.Contains(a.Err.Error(), "token") {
		t.Errorf("the log would hold the address: %v", a.Err)
	}
	slow := hook("https://"+hanging(t), id, source)
	slow.Timeout.Duration = time.Second
	try(t, openOne(t, slow), alarm(), hotline.PageTimedOut)
}

// Promise: a secret that cannot sign is an error at the start of the node, not at the first page.
func TestBadSecretsAreFoundAtTheStart(t *testing.T) {
	for _, text := range []string{"word", "whsec_short", "whsec_" + base64.StdEncoding.EncodeToString(make([]byte, 23)),
		"whsec_" + base64.StdEncoding.EncodeToString(make([]byte, 65)),
		"whsk_" + base64.StdEncoding.EncodeToString(make([]byte, 33)), "whsk_%%"} {
		c := config.Page{Name: "hook", Kind: "webhook", URL: "https://127.0.0.1:1", Secret: "file:" + write(t, "secret", []byte(text))}
		if _, err := Open(&config.Config{Pages: []config.Page{c}}); err == nil || !strings.Contains(err.Error(), "page channel hook: secret: ") {
			t.Errorf("%q: %v", text, err)
		}
	}
	c := config.Page{Name: "hook", Kind: "webhook", URL: "https://127.0.0.1:1", Secret: "file:/nowhere/at/all"}
	if _, err := Open(&config.Config{Pages: []config.Page{c, {Name: "log", Kind: "syslog", Server: "127.0.0.1:1", TLS: "tls", CA: c.Secret}}}); err == nil ||
		!strings.Contains(err.Error(), "channel hook") || !strings.Contains(err.Error(), "channel log: ca") {
		t.Errorf("not both channels are told: %v", err)
	}
}
