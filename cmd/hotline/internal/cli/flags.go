package cli

import (
	"strings"
	"time"

	"github.com/spf13/cobra"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/party/ceremony"
)

// NewUsageError returns an error that makes the program exit with code 2.
func NewUsageError(format string, args ...any) error { return fault.Wrong("", format, args...) }

// NewParentCmd returns a command that only groups subcommands.
func NewParentCmd(use, short string, verbs ...*cobra.Command) *cobra.Command {
	cmd := &cobra.Command{
		Use: use, Short: short, Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	cmd.AddCommand(verbs...)
	return cmd
}

// FlagValueNormalizer returns the function that normalises a flag's value by the same rules as
// values in files, or nil if the flag is taken verbatim.
func FlagValueNormalizer(flagName string) func(string) (string, error) {
	switch flagName {
	case schema.To, schema.Notify:
		return func(s string) (string, error) {
			if strings.EqualFold(strings.TrimSpace(s), form.Everybody) {
				return form.Everybody, nil
			}
			return strict.Party(s), nil
		}
	case schema.Releaser, schema.Concerned, schema.Remove, "observer", "full-party", "secretariat", "depositary", "signers",
		schema.LeadsTo, "ignore-list":
		return func(s string) (string, error) { return strict.Party(s), nil }
	case schema.Case, schema.Re:
		return func(s string) (string, error) { return form.PlainID(s), nil }
	case schema.Detected, "from", "until", "at", "valid-from", "confirmed", "began", schema.Ended, "begins",
		"closes", "proposed", "wanted", schema.Record, schema.PreservedUntil:
		return func(s string) (string, error) {
			t, _, err := strict.Time(s)
			if err != nil {
				// Not a time: the command will refuse the value, or accept it as a keyword.
				return s, nil
			}
			return t.Format(time.RFC3339Nano), nil
		}
	case schema.Network:
		return func(s string) (string, error) {
			p, err := strict.Network(s)
			if err != nil {
				return s, nil // the command itself reports the invalid network
			}
			return p.String(), nil
		}
	case schema.Text, schema.Note, schema.Question, schema.Measures, schema.HelpOffered:
		return func(s string) (string, error) {
			text, err := strict.Text([]byte(s))
			return strings.TrimRight(string(text), "\n"), err
		}
	}
	return nil
}

// NormalizeAndCheckIDs reads the arguments of a command as ids or cases, and refuses others.
func NormalizeAndCheckIDs(_ *cobra.Command, args []string) error {
	for i := range args {
		args[i] = form.PlainID(args[i]) // in place, so that the command sees the normalised ids
		if err := form.CheckID(args[i]); err != nil {
			return err
		}
	}
	return nil
}

// PartyCodes converts the words of a command line to party codes, without checking them.
func PartyCodes(list []string) []hotline.Party {
	var codes []hotline.Party
	for _, code := range list {
		codes = append(codes, hotline.Party(code))
	}
	return codes
}

// ParseTime parses a time, absolute or in words. The empty string means now.
func (a *App) ParseTime(text string) (hotline.Time, error) {
	if text == "" || text == "now" {
		return a.NowMillis(), nil
	}
	return ceremony.ParseTime(text)
}

// TopLevelCommands names the kinds that have a top-level command. All other kinds are subcommands
// of send.
var TopLevelCommands = map[hotline.Kind]string{hotline.KindDetection: "adopt", hotline.KindAssessment: "assess",
	hotline.KindInquiry: "inquire",
	hotline.KindReply:   "reply", hotline.KindRetract: "retract", hotline.KindQuestion: "ask",
	hotline.KindPosition: "position", hotline.KindAdmission: "admit", hotline.KindFinding: "finding"}
