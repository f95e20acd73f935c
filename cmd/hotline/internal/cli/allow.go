package cli

import (
	"fmt"
	"net/netip"
	"os"
	"strings"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/input/ipaddr"
	"example.org/hotline/ops/officer/review"
)

// AllowFlag names the option by which a script answers the check before signing.
const AllowFlag = schema.AllowAddress

// addressList is the value of an option that takes IP addresses.
type addressList []netip.Addr

func (l *addressList) Type() string { return "strings" }

func (l *addressList) String() string { return strings.Trim(fmt.Sprint([]netip.Addr(*l)), "[]") }

func (l *addressList) Set(text string) error {
	for word := range strings.SplitSeq(text, ",") {
		addr, err := netip.ParseAddr(ipaddr.Refang(strings.TrimSpace(word)))
		if err != nil {
			return fmt.Errorf("%q is not an IP address", word)
		}
		*l = append(*l, addr.Unmap())
	}
	return nil
}

// AddAllowFlag gives a command that signs for other parties the option AllowFlag.
func (a *App) AddAllowFlag(cmd *cobra.Command) {
	cmd.Flags().Var(&a.Allowed, AllowFlag,
		"address of a victim, or under another party's strict label, that others may read here; may be given again")
}

// Consent returns what the command line agrees to.
func (a *App) Consent() review.Consent {
	given := review.Consent{Addresses: a.Allowed}
	for _, code := range a.Despite {
		given.Despite = append(given.Despite, review.Code(code))
	}
	return given
}

// ConsentAfter is Consent once a question about a review has got a yes. Only a yes from a keyboard
// passes the doubts: a script that pipes one has read nothing.
func (a *App) ConsentAfter(shown *review.Review) review.Consent {
	given := a.Consent()
	if f, ok := a.In.(*os.File); ok && term.IsTerminal(int(f.Fd())) {
		given.Shown = shown
	}
	return given
}
