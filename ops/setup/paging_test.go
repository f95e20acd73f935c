package setup

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/ops/node/page"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/party/config"
	"example.org/hotline/testnet/quick"
)

// Promise: the answers on waking people give every node working channels, and the first node the
// mail gateway. A wrong answer is refused with its cause and changes nothing.
func TestSetupConfiguresPagesAndMail(t *testing.T) {
	quick.Omit(t, "runs setup or its jobs many times")
	_, b := setUp(t, false)
	secret := filepath.Join(t.TempDir(), "password.txt")
	if err := os.WriteFile(secret, []byte("secret\r\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	given := Answers{NoStart: true, Wake: []string{"Kannel", "mail", "pagerduty"}, WakeSet: []string{
		"pagerduty.url=http://127.0.0.1:1", "pagerduty.secret=" + secret,
		"kannel.url=http://127.0.0.1:13013", "kannel.user=hotline", "kannel.password=" + secret,
		"mail.server=127.0.0.1:25", "mail.from=hotline@xb.test", "mail.to=duty@xb.test",
		"xb-o1.language=ru", "XB-O1.kannel=+999 555 0101"}}
	for wrong, want := range map[string]string{"XB-O9.kannel=555": "belongs to no officer",
		"XB-R1.kannel=ask the desk": "one telephone number", "kannel.url=sms.xb.test": "url: ",
		"kannel.password=tr0ub4dor": "save the value in a file"} {
		c := Ceremony{Dir: b, Given: given, People: &fakePeople{t: t}, Now: time.Now, Cost: keys.TestnetCost()}
		c.Given.WakeSet = append(c.Given.WakeSet, wrong)
		if _, err := c.Run(t.Context()); err == nil || !strings.Contains(err.Error(), want) ||
			strings.Contains(err.Error(), "tr0ub4dor") {
			t.Errorf("%s: %v", wrong, err)
		}
	}
	run(t, b, given, true)
	run(t, b, given, false)
	service := filepath.Join(t.TempDir(), "XB-1")
	if err := installNodeFolder(filepath.Join(b, "XB-1"), service, "/var/lib/hotline/XB-1"); err != nil {
		t.Fatal(err)
	}
	for dir, envelopes := range map[string]string{service: "/var/lib/hotline/XB-1/envelopes", filepath.Join(b, "XB-3"): ""} {
		cfg, err := config.Load(filepath.Join(dir, ConfigFile))
		if err != nil {
			t.Fatal(err)
		}
		channels, err := page.Open(&config.Config{Pages: cfg.Pages, Officers: cfg.Officers})
		if err != nil {
			t.Fatal(err)
		}
		if strings.Join(channels.Names(), " ") != "kannel mail pagerduty" || !channels.HasAddress("kannel", "XB-O1") ||
			channels.Reaches("kannel", "XB-R1") || cfg.Officers[0].Language != "ru" || cfg.Envelopes.Dir != envelopes {
			t.Errorf("%s: %+v", dir, cfg)
		}
	}
}

// Promise: setup gives every node the telephone and the heartbeat, with their secrets, and the same
// command can be repeated.
func TestSetupConfiguresCallsAndHeartbeat(t *testing.T) {
	_, b := setUp(t, false)
	file := func(text string) string {
		path := filepath.Join(t.TempDir(), "secret.txt")
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
		return path
	}
	given := Answers{NoStart: true, Wake: []string{"phone", "heartbeat"}, WakeSet: []string{
		"phone.server=pbx.xb.test:5060", "phone.transport=udp", "phone.user=hotline", "phone.password=" + file("secret"),
		"phone.from=48 70", "XB-O1.phone=47 11", "heartbeat.url=" + file("https://watch.example.org/tr0ub4dor\r\n")}}
	refused := func(wrong, want string) {
		t.Helper()
		c := Ceremony{Dir: b, Given: given, People: &fakePeople{t: t}, Now: time.Now, Cost: keys.TestnetCost()}
		c.Given.WakeSet = append(c.Given.WakeSet, wrong)
		if _, err := c.Run(t.Context()); err == nil || !strings.Contains(err.Error(), want) ||
			strings.Contains(err.Error(), "tr0ub4dor") {
			t.Errorf("%s: %v", wrong, err)
		}
	}
	refused("phone.server=pbx.xb.test", "no host with a port")
	refused("phone.transport=isdn", "tls, tcp, udp")
	refused("heartbeat.url=https://watch.example.org/tr0ub4dor", "save the value in a file")
	refused("heartbeat.url="+file("http://watch.example.org/tr0ub4dor"), "write https")
	run(t, b, given, true)
	run(t, b, given, false)
	refused("heartbeat.url="+file("https://watch.example.org/other"), "does not overwrite")
	service := filepath.Join(t.TempDir(), "XB-1")
	if err := installNodeFolder(filepath.Join(b, "XB-1"), service, "/var/lib/hotline/XB-1"); err != nil {
		t.Fatal(err)
	}
	for _, dir := range []string{service, filepath.Join(b, "XB-3")} {
		cfg, err := config.Load(filepath.Join(dir, ConfigFile))
		if err != nil {
			t.Fatal(err)
		}
		channels, err := page.Open(cfg)
		if err != nil || !channels.HasAddress("phone", "XB-O1") || cfg.Pages[0].From != "4870" {
			t.Errorf("%s: %+v, %v", dir, cfg.Pages, err)
		}
		if send, err := page.OpenHeartbeat(cfg); send == nil || cfg.Heartbeat.URL != "file:"+filepath.Join(dir, "heartbeat.url") {
			t.Errorf("%s: %+v, %v", dir, cfg.Heartbeat, err)
		}
	}
}

// Promise: the officers of a party without nodes learn where their envelopes go.
func TestSetupRecordsWhereEnvelopesGo(t *testing.T) {
	a, d := filepath.Join(t.TempDir(), "XA"), filepath.Join(t.TempDir(), "XD")
	run(t, a, Answers{Party: "XA", Nodes: []string{"192.0.2.1"}}, false)
	given := Answers{Party: "XD", Post: "desk@xd.test", From: []string{filepath.Join(a, PublicDir)},
		SendTo: []string{"xa=hotline@xa.test"}}
	run(t, d, given, false)
	run(t, a, Answers{From: []string{filepath.Join(d, PublicDir)}}, false)
	run(t, d, given, false)
	if settings, _, err := officer.Load(filepath.Join(d, "XD-O1")); err != nil || settings.SendTo["XA"] != "hotline@xa.test" {
		t.Errorf("%+v, %v", settings, err)
	}
}

// Promise: setup can configure each service that has a preset.
func TestSetupConfiguresPagesOfEveryPreset(t *testing.T) {
	for _, preset := range config.Presets() {
		if services[preset] == nil {
			t.Errorf("add the questions for %s to services", preset)
		}
	}
}
