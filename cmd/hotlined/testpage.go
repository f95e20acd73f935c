package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"example.org/hotline/cmd/internal/tty"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/node"
	"example.org/hotline/ops/node/page"
	"example.org/hotline/ops/party/config"
)

func newTestPageCmd(path *string) *cobra.Command {
	return &cobra.Command{
		Use:   "test-page [OFFICER...]",
		Short: "send a TEST to the officers over each page channel",
		Long: "Sends a TEST to each address of these officers, in their language, and prints each result. Without names it\n" +
			"tests every [[officer]], and each channel's own destination, and sends one heartbeat. A channel of kind sip\n" +
			"really calls. An on-call service rings only for a named officer, and its incident is ended after a minute.\n" +
			"The node need not run; if it does, ready shows a failure. On a packaged node it runs as the service, as\n" +
			"check does. Exit code 1: a test failed.",
		RunE: func(c *cobra.Command, names []string) error {
			cfg, file, err := packaged.findAndLoadConfig(*path)
			if err != nil {
				return err
			}
			if !insideService() {
				printWarnings(c.OutOrStdout(), packaged.warningsOfCopy(cfg, file))
			}
			// The test opens no key, so the systemd credential with the passphrase need not exist.
			cfg.Keys.Passphrase = ""
			if done, err := packaged.runAsService(c, cfg, file, serviceRun{args: append([]string{"test-page", "--"}, names...),
				needs: pagingNeeds, needsAfterFailure: needsOfFailedCommands}); done {
				return err
			}
			if err := redirectCredentialsToFiles(cfg, file); err != nil {
				return err
			}
			ctx, stop := signal.NotifyContext(c.Context(), os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
			defer stop()
			err = sendTestPages(ctx, c.OutOrStdout(), cfg, names)
			warnAboutRunningNode(c.Context(), c.OutOrStdout(), cfg)
			return err
		},
	}
}

// testPage is one test message on a page channel. If officer is empty, it goes to the channel's
// default destination.
type testPage struct{ channel, officer string }

// addressRefusal is the error of a channel whose service does not reach an officer's address.
type addressRefusal interface {
	error
	Unreached() []string
}

// opensIncidents reports whether a TEST for an officer stays open on a channel until it is ended.
// At Pushover it expires.
func opensIncidents(cfg *config.Config, channels *page.Pager, name string) bool {
	lasting, _ := channels.Lasting(name)
	return lasting && slices.ContainsFunc(cfg.Pages, func(p config.Page) bool {
		return p.Name == name && p.Kind == "http" && p.Preset != "pushover"
	})
}

// checkOfficer keeps a mistyped name from ringing a service that takes any.
func checkOfficer(cfg *config.Config, name string) error {
	docs, err := node.OpenDocuments(cfg)
	if err != nil {
		return err
	}
	if d := docs.Directory(hotline.Party(cfg.Party)); d == nil || d.OfficerByName(name) == nil {
		return fmt.Errorf("the directory has no officer %q: check the name", name)
	}
	return nil
}

func planTestPages(cfg *config.Config, channels *page.Pager, officerNames []string) (list []testPage, err error) {
	for _, name := range officerNames {
		name, before := strict.Party(name), len(list)
		for _, p := range cfg.Pages {
			if channels.HasAddress(p.Name, name) {
				list = append(list, testPage{p.Name, name})
			} else if opensIncidents(cfg, channels, p.Name) && channels.Reaches(p.Name, name) {
				if err := checkOfficer(cfg, name); err != nil {
					return nil, err
				}
				list = append(list, testPage{p.Name, name})
			}
		}
		if len(list) == before {
			return nil, fmt.Errorf("%q has no address: set one with hotlined address", name)
		}
	}
	if len(officerNames) > 0 {
		return list, nil
	}
	for _, p := range cfg.Pages {
		for _, o := range cfg.Officers {
			if channels.HasAddress(p.Name, o.Name) {
				list = append(list, testPage{p.Name, o.Name})
			}
		}
		if len(p.To) > 0 || !slices.ContainsFunc(list, func(t testPage) bool { return t.channel == p.Name }) {
			list = append(list, testPage{channel: p.Name})
		}
	}
	if len(list) == 0 {
		return nil, fmt.Errorf("node %s has no page channel: add a [[page]] table to the configuration", cfg.Node)
	}
	return list, nil
}

func sendTestPages(ctx context.Context, out io.Writer, cfg *config.Config, names []string) error {
	usePagedOfficers(out, cfg)
	channels, err := page.Open(cfg)
	if err != nil {
		return err
	}
	defer channels.Close()
	tests, err := planTestPages(cfg, channels, names)
	if err != nil {
		return err
	}
	heartbeat, err := page.OpenHeartbeat(cfg)
	if err != nil {
		return err
	}
	failed, count := 0, len(tests)
	report := func(what string, err error) {
		result := "sent"
		if err != nil {
			failed++
			// a mail server's answer may hold control characters
			result = fmt.Sprintf("FAILED: %+q", err)
		}
		fmt.Fprintf(out, "%s: %s\n", what, result)
		if failure, ok := errors.AsType[*page.CommandError](err); ok {
			for line := range strings.Lines(failure.Stderr) {
				fmt.Fprintln(out, "  |", hotline.Printable(strings.TrimRight(line, "\r\n")))
			}
		}
	}
	passed := map[testPage]bool{} // without an officer: all tests of the channel
	var incidents []page.Notice
	for i, t := range tests {
		n := page.Notice{Event: page.Test,
			Key:   fmt.Sprintf("%s-%s-%d-%d", page.Test, cfg.Node, time.Now().UnixMilli(), i),
			Party: hotline.Party(cfg.Party), Node: cfg.Node, Status: hotline.Test, Precedence: hotline.Routine,
			Duty: string(page.Test), Channel: t.channel}
		if t.officer != "" {
			n.Targets = []string{t.officer}
		}
		a := channels.Try(ctx, n, t.channel)
		if t.officer != "" && a.Result != hotline.PageRefused && opensIncidents(cfg, channels, t.channel) {
			incidents = append(incidents, n)
		}
		err := a.Err
		report(fmt.Sprintf("TEST by %s to %s", t.channel, cmp.Or(t.officer, "the channel's own destination")), err)
		if ctx.Err() != nil {
			break // an interrupted test says nothing about the channel
		}
		if err == nil {
			explainSilentTest(out, cfg, channels, t)
		}
		if _, refused := errors.AsType[addressRefusal](err); t.officer != "" && (refused || err == nil) {
			passed[t] = err == nil
		}
		whole := testPage{channel: t.channel}
		soFar, tested := passed[whole]
		passed[whole] = err == nil && (soFar || !tested)
	}
	tellRunningNode(ctx, out, cfg, passed)
	if heartbeat != nil && len(names) == 0 {
		count++
		report("heartbeat", heartbeat(ctx))
	}
	count += len(incidents)
	endTestIncidents(ctx, out, channels, incidents, report)
	if failed > 0 {
		return runFailure{fmt.Errorf("%d of %d tests failed: check the channel's server, its secret and the address",
			failed, count)}
	}
	fmt.Fprintln(out, "ask each officer whether the TEST has arrived, and would wake them")
	return nil
}

// explainSilentTest says if a delivered TEST wakes nobody, and what would.
func explainSilentTest(out io.Writer, cfg *config.Config, channels *page.Pager, t testPage) {
	switch p := cfg.Pages[slices.Index(channels.Names(), t.channel)]; {
	case p.Kind == "alertmanager":
		fmt.Fprintln(out, "  Alertmanager usually tells nobody of a TEST: try its route with an EXERCISE")
	case t.officer == "" && opensIncidents(cfg, channels, t.channel):
		fmt.Fprintln(out, "  a TEST to no officer is ended at once: make it ring with hotlined test-page OFFICER")
	case t.officer == "" && p.Preset != "":
		fmt.Fprintln(out, "  a TEST to no officer has the lowest priority: try with an EXERCISE FLASH that somebody wakes")
	}
}

// endTestIncidents gives on-call services the time to ring, and ends the incidents before they
// escalate, also if ctx has ended.
func endTestIncidents(ctx context.Context, out io.Writer, channels *page.Pager, list []page.Notice,
	report func(string, error)) {
	if len(list) > 0 {
		tty.OutliveReader() // Ctrl-C may end the reader of our output too
		fmt.Fprintln(out, "the on-call service rings whoever is on call there: its incident ends in a minute, or with Ctrl-C")
		timing.Sleep(ctx, time.Minute)
	}
	for _, n := range list {
		n.Event = page.Over
		report("end of the TEST by "+n.Channel, channels.Try(context.WithoutCancel(ctx), n, n.Channel).Err)
	}
}

// tellRunningNode passes on which channels and addresses have passed their tests, so that ready
// shows a failure.
func tellRunningNode(ctx context.Context, out io.Writer, cfg *config.Config, passed map[testPage]bool) {
	if runsWithOtherSettings(ctx, cfg) {
		fmt.Fprintln(out, "note: ready does not count these results, because the node runs with other settings")
		return
	}
	ctx, cancel := context.WithTimeout(ctx, changeQueryTimeout)
	defer cancel()
	// Successes go last: one shows that a refused address is not the fault of the whole channel.
	for _, ok := range []bool{false, true} {
		for t := range passed {
			if passed[t] != ok {
				continue
			}
			route := fmt.Sprintf("/tested/%s/%t?officer=%s", url.PathEscape(t.channel), ok, url.QueryEscape(t.officer))
			err := askRunningNode(ctx, cfg.Data, http.MethodPost, route, nil, new(bool))
			if err != nil && !ok && t.officer == "" && !errors.Is(err, errNotRunning) {
				fmt.Fprintf(out, "warning: ready may not show that %s fails, because the node could not be told: %v\n",
					t.channel, err)
			}
		}
	}
}
