package page

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"time"

	"example.org/hotline/ops/party/config"
)

// Alertmanager resolves an alert that is not posted again within alertLife, so the pages of a dead
// node expire. An open page is posted again every alertAgain.
const (
	alertLife  = 10 * time.Minute
	alertAgain = 2 * time.Minute
	// alertBehind is how far Alertmanager's clock may lag ours. End times are backdated by this
	// much, because one that lies in Alertmanager's future would not resolve the alert.
	alertBehind = time.Minute
)

// earlierRings is how many earlier repetitions of a page each post to Alertmanager resolves. Older
// ones expire there after alertLife.
const earlierRings = 3

// alertmanager posts pages to Prometheus Alertmanager's API v2. Alertmanager deduplicates alerts by
// their labels and notifies only once for each. The labels therefore include the repetition number
// as well as the page's key: each repetition is a new alert, and its post resolves the earlier
// ones. A route that groups by the label incident makes one incident of all alerts of a duty,
// and one that also groups by rung makes one of each rung.
type alertmanager struct {
	url      string
	client   *http.Client
	user     string
	password string

	mu     sync.Mutex
	firing map[string]firingAlert // by key
}

// firingAlert is the last post of an alert that is still to be resolved.
type firingAlert struct {
	event  Event
	repeat uint64
	at     time.Time
}

// alert is one element of POST /api/v2/alerts.
type alert struct {
	Labels      map[string]string `json:"labels"`
	Annotations map[string]string `json:"annotations"`
	StartsAt    string            `json:"startsAt"`
	EndsAt      string            `json:"endsAt"`
}

func newAlertmanager(c *config.Page, client *http.Client) (Channel, error) {
	a := &alertmanager{url: strings.TrimSuffix(c.URL, "/") + "/api/v2/alerts", client: client, user: c.User,
		firing: map[string]firingAlert{}}
	if c.User != "" {
		var err error
		if a.password, err = readSecret("password", c.Password); err != nil {
			return nil, err
		}
	}
	return a, nil
}

func (a *alertmanager) Lasting() (bool, time.Duration) { return true, alertAgain }

func (a *alertmanager) Send(ctx context.Context, n *Notice) error {
	body, err := json.Marshal(alertsForNotice(a.withFiredEvent(*n)))
	if err != nil {
		return err
	}
	answer, err := postJSON(ctx, a.client, a.url, body, func(r *http.Request) {
		if a.user != "" {
			r.SetBasicAuth(a.user, a.password)
		}
	})
	// Alertmanager's answer is empty. Other servers with its API may answer in JSON.
	if err == nil && len(bytes.TrimSpace(answer)) > 0 && !json.Valid(answer) {
		return errors.New("something other than Alertmanager answered, such as a login page: check the channel's url")
	}
	return err
}

// withFiredEvent adds to a notice what was last posted for its page: an Over notice does not say
// the event, and a spare channel gets only some of the repetitions.
func (a *alertmanager) withFiredEvent(n Notice) *Notice {
	a.mu.Lock()
	defer a.mu.Unlock()
	maps.DeleteFunc(a.firing, func(_ string, f firingAlert) bool { return n.At.Sub(f.at) > alertLife })
	if n.posted = a.firing[n.Key].repeat; n.Event != Over {
		a.firing[n.Key] = firingAlert{n.Event, n.Repeat, n.At}
	}
	n.fired = a.firing[n.Key].event
	return &n
}

// alertsForNotice returns the alert of a notice, and the ended alerts of the same page's earlier
// repetitions.
func alertsForNotice(n *Notice) []alert {
	list := []alert{alertForNotice(n)}
	for i := range min(n.Repeat, earlierRings+1) {
		before := *n
		before.Event, before.Repeat = Over, n.Repeat-1-i
		if i == earlierRings {
			before.Repeat = 0
		}
		list = append(list, alertForNotice(&before))
	}
	if before := *n; n.posted > 0 && n.posted+earlierRings < n.Repeat {
		before.Event, before.Repeat = Over, n.posted
		list = append(list, alertForNotice(&before))
	}
	return list
}

// incidentOf returns a name that all pages of one duty share. Their keys differ, since each rung
// and each route has its own.
func incidentOf(n *Notice) string {
	if n.Channel != "" && n.Event != Test { // the key of a fault changes when the node restarts
		return toPrintableASCII(strings.Join([]string{string(Fault), n.Node, n.Channel}, "-"))
	}
	if n.Statement == "" && n.Case == "" && n.Peer == "" {
		return toPrintableASCII(n.Key)
	}
	sum := sha256.Sum256(fmt.Appendf(nil, "%q", []string{string(n.Party), n.Status.String(), n.Duty,
		n.dutySeatName(), string(n.Peer), n.Case, n.Statement}))
	return hex.EncodeToString(sum[:16])
}

// alertForNotice returns the alert of a notice. Labels hold the facts that identify the page and
// never change; annotations hold the other facts.
func alertForNotice(n *Notice) alert {
	begins, ends := n.Since, n.At.Add(alertLife)
	if begins.IsZero() || begins.After(n.At) {
		begins = n.At
	}
	switch n.Event {
	case Over:
		ends = n.At.Add(-alertBehind)
		if begins.After(ends) {
			begins = ends
		}
	case Test:
		ends = n.At.Add(time.Second) // a test opens no lasting alert: it must wake no person
	}
	x := alert{Labels: map[string]string{"alertname": "Hotline"}, Annotations: map[string]string{},
		StartsAt: formatUTC(begins), EndsAt: formatUTC(ends)}
	if n.Event == Test {
		x.Labels["alertname"] = "HotlineChannelTest"
	}
	x.Labels["incident"] = incidentOf(n)
	if n.Rung > 0 {
		x.Labels["rung"] = strconv.Itoa(n.Rung)
	}
	if n.Repeat > 0 {
		x.Labels["repeat"] = strconv.FormatUint(n.Repeat, 10)
	}
	for _, f := range n.displayFields() {
		switch f.name {
		case "key", "status", "precedence", "party", "duty", "peer", "office", "channel":
			x.Labels[f.name] = f.value
		case "sign", "colour", "due", "case", "statement", "targets", "waiting", "instrument":
			x.Annotations[f.name] = f.value
		}
	}
	// A resolved alert keeps the summary that it had while firing, not the text of an Over notice.
	due := *n
	if n.Event == Over {
		due.Event = cmp.Or(n.fired, Due)
	}
	x.Annotations["summary"] = due.Line()
	return x
}
