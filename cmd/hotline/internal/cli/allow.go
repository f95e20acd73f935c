package cli

import (
	"fmt"
	"net/netip"
	"strings"

	"github.com/spf13/cobra"

	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/officer"
)

// AllowFlag names the option by which a script answers the check before signing.
const AllowFlag = schema.AllowAddress

// addressList is the value of an option that takes IP addresses.
type addressList []netip.Addr

func (l *addressList) Type() string { return "strings" }

func (l *addressList) String() string { return strings.Trim(fmt.Sprint([]netip.Addr(*l)), "[]") }

func (l *addressList) Set(text string) error {
	for word := range strings.SplitSeq(text, ",") {
		addr, err := netip.ParseAddr(indicators.Refang(strings.TrimSpace(word)))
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

// AllowingSigner returns the signer for a statement that may show the addresses of the command
// line, and those that the officer has seen and confirmed.
func (s *Session) AllowingSigner(confirmed ...netip.Addr) *officer.Signer {
	return s.Signer().Allowing(s.Allowed...).Allowing(confirmed...)
}
