package cli

import (
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/party/ceremony"
	"example.org/hotline/ops/sensor"
	"example.org/hotline/ops/setup"
)

// choices returns the words that the shell offers. It reads only public files of this machine.
type choices func(*App, *cobra.Command) []cobra.Completion

// flagChoices has the choices of flags by name. A key that begins with a verb counts only for that
// verb, and comes first. Coded fields of a body need no row: package schema has their codes.
var flagChoices = map[string]choices{
	"lang":          fixed(hotline.Strings(codebook.Languages)...),
	schema.Language: fixed(hotline.Strings(codebook.Languages)...),
	DespiteFlag:     fixed(DespiteCodes...),
	"kdf":           fixed("standard", "testnet"),
	"alg":           fixed("ed25519", "es256"),
	"profile":       fixed("crisis", "standard"),
	"suite":         suites,
	"wake": fixed("phone", "ntfy", "pushover", "kannel", "opsgenie", "pagerduty", "mattermost", "slack",
		"matrix", "mail", "none", "heartbeat"),

	schema.Status:     upTo(hotline.Test),
	schema.Precedence: upTo(hotline.Routine),
	schema.TLP:        upTo(hotline.TLPClear),
	"adopt tlp":       upTo(hotline.TLPAmber),
	"detect tlp":      upTo(hotline.TLPAmber),
	schema.Verdict:    fixed("notifiable", "below-threshold"),
	schema.Traffic:    fixed("ended", "continues"),
	schema.Withhold:   fixed("observations", "text", "both"),

	schema.Seat:          fixed("diplomatic", "technical", "both"),
	"ladder check seat":  fixed("diplomatic", "technical"),
	"ladder show seat":   fixed("diplomatic", "technical"),
	"ladder submit seat": fixed("diplomatic", "technical"),

	"detect from":    fixed(sensor.Sources()...),
	"detect nature":  fixed("attack", "reflector", "infected", "exposure", "other"),
	"detect private": fixed("inside", "outside"),
	"show format":    fixed("stix", "misp", "xarf", "csv"),
	"inbox kind":     kinds,

	schema.To:                   otherParties,
	schema.Notify:               otherParties,
	schema.LeadsTo:              otherParties,
	schema.Concerned:            parties,
	"ack from":                  otherParties,
	"export pair":               otherParties,
	"inbox party":               parties,
	"inquire ignore-list":       parties,
	"status telephoned":         otherParties,
	"recover sign absent":       otherParties,
	"convention new remove":     parties,
	"convention new signers":    parties,
	"convention new full-party": parties,

	schema.Releaser: officersWith(hotline.Releaser),
	"note owner":    owners,
}

// argumentChoices has the choices of a verb's arguments.
var argumentChoices = map[string]choices{
	"card":            otherParties,
	"envelope status": otherParties,
	"line":            otherParties,
	"resend":          otherParties,
	"officer remove":  officersWith(""),
	"officer renew":   officersWith(""),
	"officer suspend": officersWith(""),
}

// verbOf returns the words that name a command, without the program.
func verbOf(cmd *cobra.Command) string {
	_, verb, _ := strings.Cut(cmd.CommandPath(), " ")
	return verb
}

// choicesOfFlag returns nil for a flag that takes any value.
func choicesOfFlag(cmd *cobra.Command, flag string) choices {
	for _, key := range []string{verbOf(cmd) + " " + flag, flag} {
		if list := flagChoices[key]; list != nil {
			return list
		}
	}
	if field := schema.ByFlag(flag); field != nil && field.Codes != nil {
		return fixed(field.Codes...)
	}
	return nil
}

func fixed(words ...string) choices {
	return func(*App, *cobra.Command) []cobra.Completion { return words }
}

// upTo offers the names of an enumeration, from its first value to last.
func upTo[N interface {
	~uint | ~uint8 | ~uint64
	String() string
}](last N) choices {
	var names []string
	for n := N(1); n <= last; n++ {
		names = append(names, strings.TrimPrefix(n.String(), "TLP:"))
	}
	return fixed(names...)
}

func suites(*App, *cobra.Command) (list []cobra.Completion) {
	for n := range uint64(hotline.MaxSuite) {
		list = append(list, strconv.FormatUint(n+1, 10))
	}
	return list
}

func kinds(*App, *cobra.Command) (list []cobra.Completion) {
	for i := range form.Forms {
		list = append(list, form.Forms[i].Kind.String())
	}
	return list
}

// localDocuments returns our party and its documents: those of the party's folder for a command
// that works in one, and otherwise those of the officer's home. They are empty after any failure.
func (a *App) localDocuments(cmd *cobra.Command) (hotline.Party, *ceremony.Documents) {
	if dir := cmd.Flag("dir"); dir != nil {
		page, pageErr := ceremony.LoadPage(filepath.Join(dir.Value.String(), setup.PageFile))
		docs, err := ceremony.OpenDocuments(filepath.Join(dir.Value.String(), setup.PublicDir), hotline.ID{})
		if pageErr == nil && err == nil {
			return hotline.Party(page.Party), docs
		}
	}
	if settings, docs, err := officer.Load(a.Home); err == nil {
		return hotline.Party(settings.Party), docs
	}
	return "", new(ceremony.Documents)
}

func parties(a *App, cmd *cobra.Command) []cobra.Completion {
	_, docs := a.localDocuments(cmd)
	return hotline.Strings(docs.Parties())
}

func otherParties(a *App, cmd *cobra.Command) []cobra.Completion {
	ours, docs := a.localDocuments(cmd)
	return hotline.Strings(slices.DeleteFunc(docs.Parties(), func(p hotline.Party) bool { return p == ours }))
}

// officersWith offers our officers who have a role, or all of them for "".
func officersWith(role hotline.Role) choices {
	return func(a *App, cmd *cobra.Command) (names []cobra.Completion) {
		ours, docs := a.localDocuments(cmd)
		own := docs.Directory(ours)
		if own == nil {
			return nil
		}
		for _, o := range own.Officers {
			if role == "" || o.Has(role) {
				names = append(names, o.Name)
			}
		}
		return names
	}
}

func owners(a *App, cmd *cobra.Command) []cobra.Completion {
	return append(officersWith("")(a, cmd), "me", "nobody")
}
