package config

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"unicode"

	"example.org/hotline/hotline/lazy"
	"example.org/hotline/ops/input/strict"
)

// AddressForm describes the addresses of a service. The zero value accepts any line of text.
type AddressForm struct {
	Like    string // describes a valid address in words, with an example
	pattern lazy.Pattern
	ignored lazy.Pattern // separators that people write and the service does not accept
	// mention matches the person to mention, who may follow the address after a space. It is nil if
	// the service has no mentions.
	mention lazy.Pattern
}

// maxAddress limits an address, in bytes.
const maxAddress = 255

// Normalize returns an address as the service needs it. The error does not quote the address,
// because anyone who knows a topic or number can wake its owner.
func (f AddressForm) Normalize(address string) (string, error) {
	address = strict.Bare(address)
	if f.ignored != nil {
		// "(0)" is dialled only within the country, so it is refused instead of being guessed at.
		address = f.ignored().ReplaceAllString(strings.ReplaceAll(address, "(0)", "?"), "")
	}
	address, person := f.Split(address)
	// An address of dots alone would name another directory in the path of a URL.
	if strings.Trim(address, ".") == "" || len(address) > maxAddress ||
		strings.ContainsFunc(address, unicode.IsControl) || f.pattern != nil && !f.pattern().MatchString(address) {
		return "", fmt.Errorf("write %s", cmp.Or(f.Like, "one line of text"))
	}
	if person != "" {
		address += " " + person
	}
	return address, nil
}

// Split separates an address from the person to mention there, who is "" if it names none.
func (f AddressForm) Split(text string) (address, person string) {
	if words := strings.Fields(text); f.mention != nil && len(words) == 2 &&
		len(words[1]) <= maxAddress && f.mention().MatchString(words[1]) {
		return words[0], words[1]
	}
	return text, ""
}

const (
	jsonType    = "application/json"
	notAWebhook = "something other than the webhook answered: check the channel's url and secret"
)

// presets holds the templates of known services. Their URL is a path only: the party always names
// the server itself.
var presets = map[string]PageRequest{
	// If the server's URL ends in a topic, ntfy publishes there and takes the address as a sequence
	// id. Only its answer tells such a URL from the path of a reverse proxy.
	"ntfy": {Method: http.MethodPost, URL: "/{address}", Body: "{text}", Confirmation: "topic", ConfirmsAddress: true,
		Headers: map[string]string{"Content-Type": "text/plain; charset=utf-8", "X-Title": "Hotline",
			"X-Priority": "{priority}"},
		Address: AddressForm{Like: "a topic of up to 64 letters, digits, - and _",
			pattern: lazy.Regexp(`^[\w-]{1,64}$`)}},
	"kannel": {Method: http.MethodGet,
		URL: "/cgi-bin/sendsms?username={user}&password={password}&from={from}&to={address}" +
			"&charset=UTF-8&coding=2&text={text}",
		Expect: "0:", Queued: "3:", ShortLived: "&validity=1",
		Unexpected: "Kannel has at most queued the SMS: check its link to the SMS centre",
		Address: AddressForm{Like: "one telephone number, like +999 555 0101",
			pattern: lazy.Regexp(`^\+?\d{3,15}$`), ignored: lazy.Regexp(`[\p{Zs}\p{Pd}.()]`)}},
	// Priority 2 sounds again until the officer confirms it in the app, or its tag is cancelled.
	"pushover": {Method: http.MethodPost, URL: "/1/messages.json", Confirmation: "request", Unreached: "no active devices",
		Headers:    map[string]string{"Content-Type": "application/x-www-form-urlencoded"},
		Body:       "token={secret}&user={address}&message={text}&priority={priority}&retry=60&expire=300&tags={key}",
		priorities: [5]string{"-2", "-1", "0", "1", "2"},
		AtOnce:     2, BansRepeats: true,
		Limited: "the applications of this account have used up their messages for this month: buy more, or use another channel",
		End:     &PageRequest{URL: "/1/receipts/cancel_by_tag/{key}.json", Body: "token={secret}"},
		Address: AddressForm{Like: "a user or group key of 30 letters and digits",
			pattern: lazy.Regexp(`^[A-Za-z0-9]{30}$`)}},
	"opsgenie": {Method: http.MethodPost, URL: "/v2/alerts", Confirmation: "requestId", OnCall: true,
		Headers:    map[string]string{"Content-Type": jsonType, "Authorization": "GenieKey {secret}"},
		Body:       `{"message": "{title}", "description": "{text}", "alias": "{key}", "priority": "{priority}"}`,
		priorities: [5]string{"P5", "P4", "P3", "P2", "P1"},
		End:        &PageRequest{URL: "/v2/alerts/{key}/close?identifierType=alias", Body: "{}"}},
	"pagerduty": {Method: http.MethodPost, URL: "/v2/enqueue", Confirmation: "dedup_key", OnCall: true,
		Limited: "the integration key gets too many events a minute: give Hotline a key of its own",
		Headers: map[string]string{"Content-Type": jsonType},
		Body: `{"routing_key": "{secret}", "event_action": "trigger", "dedup_key": "{key}", ` +
			`"payload": {"summary": "{text}", "source": "Hotline", "severity": "{priority}"}}`,
		priorities: [5]string{"info", "info", "warning", "error", "critical"},
		End: &PageRequest{URL: "/v2/enqueue",
			Body: `{"routing_key": "{secret}", "event_action": "resolve", "dedup_key": "{key}"}`}},
	// By default Mattermost pushes only direct messages and mentions to a telephone.
	"mattermost": {Method: http.MethodPost, URL: "/hooks/{secret}", chat: true,
		Expect: "ok", ExpectWhole: true, Unexpected: notAWebhook,
		Headers: map[string]string{"Content-Type": jsonType}, Body: `{"channel": "{address}", "text": "{text}"}`,
		mentionBody: `{"channel": "{address}", "text": "{text} {mention}"}`,
		Address: AddressForm{Like: "@user, or the name of a channel and then @user",
			pattern: lazy.Regexp(`^[@#]?[\w.-]+$`), mention: lazy.Regexp(`^@[\w.-]+$`)}},
	// A Slack webhook belongs to one channel, so the page mentions the officer there.
	"slack": {Method: http.MethodPost, URL: "/services/{secret}", chat: true,
		Expect: "ok", ExpectWhole: true, Unexpected: notAWebhook,
		Headers: map[string]string{"Content-Type": jsonType}, Body: `{"text": "{text} <@{address}>"}`,
		Address: AddressForm{Like: "a member ID, like U0123ABCD", pattern: lazy.Regexp(`^[UW][A-Z0-9]+$`)}},
	// In a room of more than two, Matrix's default push rules sound only for a mention. Servers
	// before Matrix 1.7 look for it in the body.
	"matrix": {Method: http.MethodPut, URL: "/_matrix/client/v3/rooms/{address}/send/m.room.message/{id}", chat: true,
		Headers: map[string]string{"Content-Type": jsonType, "Authorization": "Bearer {secret}"},
		Body:    `{"msgtype": "m.text", "body": "{text}"}`, Confirmation: "event_id",
		Expired: "the token of a login may expire within hours: " +
			"get a lasting one, as with mas-cli manage issue-compatibility-token",
		mentionBody: `{"msgtype": "m.text", "body": "{text} {mention}", "m.mentions": {"user_ids": ["{mention}"]}}`,
		Address: AddressForm{Like: "a room ID, like !abc:example.org, and then the user to mention, like @o1:example.org",
			pattern: lazy.Regexp(`^!\S+$`), mention: lazy.Regexp(`^@[!-9;-~]+:[\w.:\[\]-]+$`)}},
}

// IsChatPreset reports whether a preset is that of a chat service.
func IsChatPreset(preset string) bool { return presets[preset].chat }

// Presets returns the names of the presets, sorted.
func Presets() []string { return slices.Sorted(maps.Keys(presets)) }

// NewPageRequest returns the template of a preset with the settings of overrides on top. With a
// preset, overrides.URL is the server, to which the preset's path is appended. An empty preset
// starts from a plain POST.
func NewPageRequest(preset string, overrides PageRequest) (*PageRequest, error) {
	t, known := presets[preset]
	switch {
	case preset == "":
		t.URL = overrides.URL
	case !known:
		return nil, fmt.Errorf("preset: %q is not known: write %s", preset, strings.Join(Presets(), ", "))
	default:
		fixed, _, _ := strings.Cut(t.URL, "{")
		fixed, _, _ = strings.Cut(fixed, "?")
		_, server, _ := strings.Cut(overrides.URL, "//") // so that no host is taken for the path
		if strings.Contains(overrides.URL, "?") || fixed != "/" && strings.Contains(server+"/", fixed) {
			return nil, fmt.Errorf("url: the preset appends %s: write only the server, like https://%s.example.org",
				fixed, preset)
		}
		t.URL = strings.TrimRight(overrides.URL, "/") + t.URL
	}
	t.Method = strings.ToUpper(cmp.Or(overrides.Method, t.Method, http.MethodPost))
	t.Body, t.Expect = cmp.Or(overrides.Body, t.Body), cmp.Or(overrides.Expect, t.Expect)
	if overrides.Body != "" {
		t.mentionBody = ""
	}
	t.ExpectWhole = t.ExpectWhole && overrides.Expect == ""
	headers := map[string]string{}
	maps.Copy(headers, t.Headers)
	for name, value := range overrides.Headers {
		headers[http.CanonicalHeaderKey(name)] = value
	}
	t.Headers = headers
	err := t.Check()
	if err == nil && t.End != nil {
		t.End, err = t.Over(PageRequest{URL: strings.TrimRight(overrides.URL, "/") + t.End.URL, Body: t.End.Body})
	}
	return &t, err
}
