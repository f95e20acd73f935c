package rootkey

import (
	"cmp"
	"context"
	"io"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/ops/officer/prose"
)

func newOfficerListCmd(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "list",
		Short: "Show each officer's roles, key, page channels, and last connection",
		Long: "Lists the officers of our directory. A key is valid, not-yet-valid, ended, revoked or suspended.\n\n" +
			"The channels are those of the node that answers; hotline ready says if the nodes differ. The\n" +
			"ladder decides which of them a page uses. Addresses are never shown. A channel may be marked:\n\n" +
			"    shared  the officer has no address of their own there\n" +
			"    quiet   a chat or syslog, which wakes nobody\n" +
			"    fails   its last page or test has failed\n\n" +
			"LAST CONNECTED is when a desk last used the officer's present key. What the node does not say is\n" +
			"unknown, or null with --json. There, 0 means that no connection is on record.",
		Example: "  hotline officer list\n  hotline officer list --json",
		Args:    cobra.NoArgs,
		RunE: a.WithSession(func(ctx context.Context, s *cli.Session, _ []string) error {
			g, err := fetchGroupFacts(ctx, s)
			if err != nil {
				return err
			}
			list := g.listOfficers(s.Time())
			return s.PrintJSONOrText(list, func(w io.Writer) {
				list.write(w, g.explainUnknown(), describeWaitingDirectory(s, g))
			})
		}),
	}
}

// officerList is the result of hotline officer list.
type officerList struct {
	listSource
	Officers []officerRow `json:"officers"`
}

// officerRow describes one officer. A nil value is unknown.
type officerRow struct {
	Name          string          `json:"name"`
	Roles         []hotline.Role  `json:"roles"`
	Seat          hotline.Seats   `json:"seat,omitempty"`
	Key           *string         `json:"key"`
	Until         hotline.Time    `json:"until"`
	Channels      *[]channelEntry `json:"channels"`
	LastConnected *hotline.Time   `json:"last_connected"`
}

// channelEntry is a page channel as it serves one officer.
type channelEntry struct {
	Name     string `json:"name"`
	Personal bool   `json:"personal"`
	Wakes    bool   `json:"wakes"`
	Fails    bool   `json:"fails"`
}

func (g *groupFacts) listOfficers(now hotline.Time) officerList {
	list := officerList{listSource: g.source(), Officers: []officerRow{}}
	for _, o := range g.directory.Officers {
		list.Officers = append(list.Officers, officerRow{
			Name:          o.Name,
			Roles:         o.Roles,
			Seat:          o.Seat,
			Key:           g.stateOfKey(&o, now),
			Until:         o.Until,
			Channels:      g.channelsOf(o.Name),
			LastConnected: g.lastConnectionOf(o.Name),
		})
	}
	return list
}

func (g *groupFacts) stateOfKey(o *hotline.Officer, now hotline.Time) *string {
	switch {
	case o.Revoked != 0:
		return new("revoked")
	case now >= o.Until:
		return new("ended")
	case g.report == nil: // the directory does not show a suspension
		return nil
	case g.hasFinding(ready.KeySuspended, o.Name):
		return new("suspended")
	case now < o.From:
		return new("not-yet-valid")
	}
	return new("valid")
}

func (g *groupFacts) channelsOf(officer string) *[]channelEntry {
	channels := []channelEntry{}
	if !g.directory.KeepsLog() {
		return &channels // only nodes page
	}
	if g.report == nil || g.report.Listing == nil {
		return nil
	}
	for _, c := range g.report.Listing.Channels[officer] {
		channels = append(channels, channelEntry(c))
	}
	return &channels
}

func (g *groupFacts) lastConnectionOf(officer string) *hotline.Time {
	if g.report == nil {
		return nil
	}
	for _, d := range g.report.Desks {
		if d.Officer == officer {
			return &d.LastConnected
		}
	}
	return nil
}

func (l officerList) write(w io.Writer, notes ...string) {
	rows := [][]string{{"NAME", "ROLES", "KEY", "KEY ENDS", "CHANNELS", "LAST CONNECTED"}}
	for _, o := range l.Officers {
		roles := strings.Join(hotline.Strings(o.Roles), ",")
		if o.Seat != 0 {
			roles += "@" + o.Seat.String()
		}
		rows = append(rows, []string{
			o.Name,
			roles,
			cellOf(o.Key, strings.Clone),
			o.Until.Std().Format(time.DateOnly),
			cellOf(o.Channels, describeChannels),
			cellOf(o.LastConnected, describeConnection),
		})
	}
	writeTable(w, rows, notes...)
}

func describeChannels(channels []channelEntry) string {
	var words []string
	for _, c := range channels {
		switch {
		case c.Fails:
			words = append(words, c.Name+"(fails)")
		case !c.Wakes:
			words = append(words, c.Name+"(quiet)")
		case !c.Personal:
			words = append(words, c.Name+"(shared)")
		default:
			words = append(words, c.Name)
		}
	}
	return cmp.Or(strings.Join(words, ","), "none")
}

func describeConnection(at hotline.Time) string {
	if at == 0 {
		return "not on record"
	}
	return prose.Clock(at)
}
