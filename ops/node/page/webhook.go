package page

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"

	"example.org/hotline/ops/party/config"
)

// webhook posts the JSON of a page with the signature headers of the Standard Webhooks
// specification, v1 (HMAC-SHA256), or v1a and v2a (Ed25519). A page is delivered if the answer is
// 2xx.
type webhook struct {
	url    string
	client *http.Client
	sign   func(content []byte) string
}

// Limits of a symmetric secret in bytes (Standard Webhooks, "Symmetric signatures").
const (
	minHookSecret = 24
	maxHookSecret = 64
)

func newWebhook(c *config.Page, client *http.Client) (Channel, error) {
	text, err := readSecret("secret", c.Secret)
	if err != nil {
		return nil, err
	}
	w := &webhook{url: c.URL, client: client}
	w.sign, err = webhookSigner(text, c.EndpointID)
	return w, err
}

// ed25519Signatures adds the form v2a only if the endpoint has an id, because a receiver that was
// written for v1a may expect exactly one signature.
func ed25519Signatures(key ed25519.PrivateKey, endpointID string, content []byte) string {
	encode := base64.StdEncoding.EncodeToString
	signatures := "v1a," + encode(ed25519.Sign(key, content))
	if endpointID != "" {
		digest := sha256.Sum256(append([]byte(endpointID+"."), content...))
		signatures += " v2a," + encode(ed25519.Sign(key, digest[:]))
	}
	return signatures
}

func webhookSigner(text, endpointID string) (func([]byte) string, error) {
	if strings.Contains(endpointID, ".") {
		return nil, errors.New("endpoint_id: Standard Webhooks allows no dot in it: agree on another id with the receiver")
	}
	if raw, ok := strings.CutPrefix(text, "whsk_"); ok {
		b, err := base64.StdEncoding.DecodeString(raw)
		if err == nil && len(b) == ed25519.SeedSize {
			b = ed25519.NewKeyFromSeed(b)
		}
		if err != nil || len(b) != ed25519.PrivateKeySize {
			return nil, errors.New("secret: whsk_ is to be followed by base64 of an Ed25519 secret key of 32 or 64 bytes")
		}
		return func(content []byte) string { return ed25519Signatures(b, endpointID, content) }, nil
	}
	if endpointID != "" {
		return nil, errors.New("endpoint_id: has a meaning only if the secret begins with whsk_: remove it")
	}
	raw, ok := strings.CutPrefix(text, "whsec_")
	key, err := base64.StdEncoding.DecodeString(raw)
	if !ok || err != nil || len(key) < minHookSecret || len(key) > maxHookSecret {
		return nil, fmt.Errorf("secret: write whsec_ and base64 of %d to %d random bytes, or whsk_ and base64 of an Ed25519 secret key",
			minHookSecret, maxHookSecret)
	}
	return func(content []byte) string {
		m := hmac.New(sha256.New, key)
		m.Write(content)
		return "v1," + base64.StdEncoding.EncodeToString(m.Sum(nil))
	}, nil
}

func (w *webhook) Lasting() (bool, time.Duration) { return true, 0 }

func (w *webhook) Send(ctx context.Context, n *Notice) error {
	return w.post(ctx, n.ID(), n.At, n.JSON())
}

// post signs and sends one message.
func (w *webhook) post(ctx context.Context, id string, at time.Time, body []byte) error {
	stamp := strconv.FormatInt(at.Unix(), 10)
	_, err := postJSON(ctx, w.client, w.url, body, func(r *http.Request) {
		r.Header.Set("Webhook-Id", id)
		r.Header.Set("Webhook-Timestamp", stamp)
		r.Header.Set("Webhook-Signature", w.sign([]byte(id+"."+stamp+"."+string(body))))
	})
	return err
}

// postJSON sends JSON and returns the body of the answer, or an error unless that is 2xx.
func postJSON(ctx context.Context, client *http.Client, url string, body []byte,
	head func(*http.Request)) ([]byte, error) {
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, url, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	r.Header.Set("Content-Type", "application/json")
	r.Header.Set("User-Agent", "hotlined")
	head(r)
	answer, err := sendRequest(client, r)
	if err != nil {
		return nil, err
	}
	defer answer.Body.Close()
	text, _ := readAnswer(answer)
	if answer.StatusCode < 200 || answer.StatusCode > 299 {
		return nil, statusError{code: answer.StatusCode, status: answer.Status}.unsureIfLate()
	}
	return text, nil
}
