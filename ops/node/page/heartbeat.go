package page

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"example.org/hotline/ops/party/config"
)

// OpenHeartbeat returns the function that sends one heartbeat, or nil if cfg has none. It reads the
// secrets, and makes no connection. No error holds more of the address than its host.
func OpenHeartbeat(cfg *config.Config) (send func(context.Context) error, err error) {
	if cfg.Heartbeat.URL == "" {
		return nil, nil
	}
	address, err := heartbeatAddress(*cfg)
	if err != nil {
		return nil, err
	}
	client, err := OpenClient(cfg, cfg.Heartbeat.CA, cfg.Heartbeat.Proxy)
	if err != nil {
		return nil, fmt.Errorf("heartbeat: %w", err)
	}
	return func(ctx context.Context) error { return sendHeartbeat(ctx, client, address) }, nil
}

// heartbeatAddress returns the address, and holds one from a file to the rules of the
// configuration.
func heartbeatAddress(cfg config.Config) (string, error) {
	if !cfg.Heartbeat.IsSecret() {
		return cfg.Heartbeat.URL, nil
	}
	text, err := readSecret("heartbeat: url", cfg.Heartbeat.URL)
	if err != nil {
		return "", err
	}
	source := cfg.Heartbeat.URL
	if cfg.Heartbeat.URL = strings.TrimSpace(text); !strings.HasPrefix(cfg.Heartbeat.URL, "http") {
		return "", fmt.Errorf("heartbeat: url: %s holds no address: save the whole address in it, with https://", source)
	}
	if err := cfg.CheckHeartbeat(); err != nil {
		return "", fmt.Errorf("%w (the address is in %s)", err, source)
	}
	return cfg.Heartbeat.URL, nil
}

func sendHeartbeat(ctx context.Context, client *http.Client, address string) error {
	ctx, cancel := context.WithTimeout(ctx, config.DefaultPageTimeout)
	defer cancel()
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return redactTransportError(err)
	}
	r.Header.Set("User-Agent", "hotlined")
	answer, err := client.Do(r)
	if err != nil {
		return redactTransportError(err)
	}
	defer answer.Body.Close()
	if code := answer.StatusCode; code < 200 || code > 299 {
		return fmt.Errorf("the server answers %d %s", code, http.StatusText(code))
	}
	// Healthchecks answers 200 even for a check that it lacks. Nobody would ever be alarmed then.
	switch body, _ := readAnswer(answer); {
	case strings.HasPrefix(string(body), "OK (not found)"):
		return errors.New("the server has no check with this address")
	case strings.HasPrefix(string(body), "OK (rate limited)"):
		return errors.New("the server ignores this heartbeat, because it gets too many: " +
			"send them less often, and give each group its own check")
	case strings.HasPrefix(http.DetectContentType(body), "text/html"):
		return errors.New("a web page answers, such as a login or a dashboard: use the address that the check gives for pings")
	}
	return nil
}
