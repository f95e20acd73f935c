package viewing

import (
	"bytes"
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/hotline"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/officer/cases"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/home"
)

// abuseOptions are the options of show that apply only to --format xarf.
type abuseOptions struct{ reporter, source string }

// writeAbuseReports prints an XARF report for each source that a statement has observed.
func writeAbuseReports(s *cli.Session, r *indicators.Report, o abuseOptions) error {
	if err := cases.CheckShareableWithISP(r); err != nil {
		return err
	}
	if r.Reporter = cmp.Or(o.reporter, s.Settings.Reporter); r.Reporter == "" {
		return cli.NewUsageError(`the provider must know who reports: give --reporter "TEAM <MAIL ADDRESS>", or set reporter in %s`,
			home.SettingsFile)
	}
	if err := filterRowsBySource(&r.Traffic, o.source); err != nil {
		return err
	}
	data, err := indicators.Write(indicators.XARF, r)
	if err != nil {
		return cli.NewUsageError("%v", err)
	}
	if n := bytes.Count(data, []byte("\n")); n > 1 {
		fmt.Fprintf(s.Err, "hotline: %d reports, one on each line: give each provider only its own; "+
			"--source ADDRESS prints one\n", n)
	}
	if r.Traffic.Omitted > 0 {
		fmt.Fprintf(s.Err, "hotline: %s left out %d observations, which may name other sources\n",
			r.Party, r.Traffic.Omitted)
	}
	_, err = s.Out.Write(data)
	return err
}

// filterRowsBySource keeps only the observations with the given source address. An empty source
// keeps all.
func filterRowsBySource(t *hotline.Traffic, source string) error {
	if source == "" {
		return nil
	}
	addr, err := netip.ParseAddr(strings.Trim(source, " []"))
	if err != nil {
		return cli.NewUsageError("--source %q is not an IP address", source)
	}
	t.Rows = slices.DeleteFunc(t.Rows, func(row hotline.TrafficRow) bool { return row.Source != addr.Unmap().String() })
	if len(t.Rows) == 0 {
		return fault.Refuse(hotline.CodeNotFound, "leave out --source to see all sources",
			"no observation has the source %s", addr)
	}
	return nil
}
