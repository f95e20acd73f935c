package technician

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"

	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/bridge"
	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/cmd/internal/tty"
	"example.org/hotline/hotline"
	"example.org/hotline/ops/node/logqueue"
	"example.org/hotline/ops/officer/prose"
)

const bridgeHelp = `Copies statements to the targets in bridge.toml, in the home directory of a reader's key. Each target
has its own cursor: one that is down delays no other, and gets everything once it is back. After a
crash a statement may arrive twice, with the same id. The bridge never acknowledges.
--status also counts the statements that the key may read and a target's tlp withholds.

Add a feed to MISP by importing bridge/NAME/misp-feed.json, which each start writes. MISP's form
"Add Feed" proposes a distribution under which every organisation reads it.

  [[target]]
  name = "misp"
  kind = "misp"            # a feed directory with one event for each case
  tlp = "AMBER"            # the strictest label that this target may get
  dir = "feed"
  url = "https://feeds.example.org/hotline"   # optional: where MISP fetches dir from your web server
  publish = false          # true: MISP hands the indicators to its sensors without review
  spared = "spared.txt"    # optional: values that are never flagged; default: as in profile.toml

  [[target]]
  name = "tickets"
  kind = "smtp"            # one mail for each statement, threaded by case, in the language of --lang
  tlp = "AMBER+STRICT"
  since = "2026-01-31"     # optional, for any kind: leave out older statements
  server = "mail.example.org:587"
  tls = "starttls"         # or tls; optional: user, password = "file:PATH", ca, timeout
  from = "hotline@example.org"
  to = ["incidents@example.org"]

  [[target]]
  name = "siem"
  kind = "webhook"         # JSON, signed as Standard Webhooks says
  tlp = "GREEN"
  url = "https://siem.example.org/hotline"
  secret = "file:siem.secret"   # whsec_ and 24 to 64 random bytes in base64`

func newBridgeCmd(a *cli.App) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "bridge",
		Short: "Copy statements to a MISP feed, a ticket queue or a webhook",
		Long:  bridgeHelp,
		Args:  cobra.NoArgs,
	}
	once := cmd.Flags().Bool("once", false, "stop at the end of the log; exit with 1 if a target fails")
	status := cmd.Flags().Bool("status", false,
		"deliver nothing: show what waits; exit with 1 if a target or its list fails, or it is over a minute behind")
	cmd.PreRunE = func(*cobra.Command, []string) error {
		if *once && *status {
			return cli.NewUsageError("--once and --status: give one of them")
		}
		return nil
	}
	cmd.RunE = a.WithSession(func(ctx context.Context, s *cli.Session, _ []string) error {
		log, queue := logqueue.New(slog.New(slog.NewTextHandler(s.Err, nil)))
		defer queue.Close()
		b, err := bridge.Open(s.Session, s.Lang, log)
		switch {
		case err != nil:
			return err
		case *status:
			return showBridgeStatus(ctx, s, b)
		case *once:
			return b.RunOnce(ctx)
		}
		tty.OutliveReader()
		if !s.Self.IsReader() {
			log.Warn("this key can also sign; under suite 3, give the bridge a reader's key", "officer", s.Self.Name)
		}
		log.Info("the bridge runs", "officer", s.Self.Name)
		return b.Run(ctx)
	})
	return cmd
}

func showBridgeStatus(ctx context.Context, s *cli.Session, b *bridge.Bridge) error {
	list, err := b.Status(ctx)
	if err != nil {
		return err
	}
	err = s.PrintJSONOrText(map[string]any{"targets": list, "ceiling": b.Ceiling.String()}, func(w io.Writer) {
		for _, t := range list {
			fmt.Fprintf(w, "%s: statements waiting: %d", t.Target, t.Waiting)
			if t.Waiting > 0 {
				fmt.Fprintf(w, ", since %s", prose.Clock(t.Oldest))
			}
			if t.Withheld > 0 {
				fmt.Fprintf(w, "; withheld as stricter than %s: %d", t.TLP, t.Withheld)
			}
			if t.Error != "" {
				fmt.Fprintf(w, "; FAILS: %s", prose.OneLine(t.Error))
			}
			if t.Refused != "" {
				fmt.Fprintf(w, "; NOT TO ALL: %s", prose.OneLine(t.Refused))
			}
			switch {
			case t.SparedError != "":
				fmt.Fprintf(w, "; NEW LIST NOT USED: %s", prose.OneLine(t.SparedError))
			case t.Skipped > 0:
				fmt.Fprintf(w, "; spares %s (entries skipped: %d)", prose.OneLine(t.Spared), t.Skipped)
			case t.Spared != "":
				fmt.Fprintf(w, "; spares %s", prose.OneLine(t.Spared))
			}
			fmt.Fprintln(w)
		}
		if b.Ceiling != hotline.TLPRed {
			fmt.Fprintf(w, "%s reads up to %s. Stricter statements are not delivered, and not counted.\n",
				s.Self.Name, b.Ceiling)
		}
	})
	for _, t := range list {
		err = errors.Join(err, t.CheckHealth(s.Time()))
	}
	return err
}
