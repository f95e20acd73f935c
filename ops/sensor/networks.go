package sensor

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"go4.org/netipx"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/ipaddr"
	"example.org/hotline/ops/input/strict"
)

// maxNetworkFile limits a file of networks, in bytes. It is large enough for a regional Internet
// registry's statistics file.
const maxNetworkFile = 64 << 20

// maxNetworkLine limits a line of such a file, in bytes.
const maxNetworkLine = 64 << 10

// ReadNetworksOf reads a party's networks from a file. Each line is an entry for [strict.Networks],
// or a row of a regional Internet registry's statistics; rows of other countries are skipped. # or
// ; starts a comment. The error names the line.
func ReadNetworksOf(name string, party hotline.Party) (list []netip.Prefix, err error) {
	err = forEachNetwork(name, party, func(network netip.Prefix) error {
		if list = append(list, network); len(list) > MaxPartyPrefixes {
			return fmt.Errorf("more than %d networks: summarise them", MaxPartyPrefixes)
		}
		return nil
	})
	return list, err
}

// forEachNetwork calls visit for each network of a party in a file.
func forEachNetwork(name string, party hotline.Party, visit func(netip.Prefix) error) error {
	f, err := os.Open(name)
	if err != nil {
		return err
	}
	defer f.Close()
	text, err := io.ReadAll(io.LimitReader(f, maxNetworkFile+1))
	if err != nil {
		return err
	}
	if len(text) > maxNetworkFile {
		return fmt.Errorf("larger than %d bytes: summarise its networks", maxNetworkFile)
	}
	if text, err = strict.Text(text); err != nil {
		return err
	}
	at := 0
	for line := range bytes.Lines(text) {
		if at++; len(line) > maxNetworkLine {
			return fmt.Errorf("line %d: longer than %d bytes: write one network a line", at, maxNetworkLine)
		}
		networks, err := parseNetworkLine(string(line), party)
		for i := 0; err == nil && i < len(networks); i++ {
			err = visit(networks[i])
		}
		if err != nil {
			return fmt.Errorf("line %d: %w", at, err)
		}
	}
	return nil
}

func parseNetworkLine(line string, party hotline.Party) ([]netip.Prefix, error) {
	line, _, _ = strings.Cut(line, "#")
	if row := strings.Split(line, "|"); len(row) >= 6 && !strings.Contains(line, ";") {
		return parseRIRRow(row, party)
	}
	line, comment, _ := strings.Cut(line, ";")
	if line = strings.Trim(strict.Bare(line), `"', `); line == "" {
		// the line is blank, or an empty cell saved by a spreadsheet
		return nil, nil
	}
	second, _, _ := strings.Cut(comment, ";")
	if _, err := strict.Networks(strings.Trim(second, "\"' \n")); err == nil {
		return nil, fmt.Errorf("%q follows a semicolon, which starts a comment: "+
			"give each network its own line, or write # before a comment", strings.TrimSpace(second))
	}
	return strict.Networks(line)
}

// parseRIRRow reads a row of the RIR statistics exchange format, plain or extended:
// registry|country|type|start|value|date|status. The value is a number of addresses for IPv4, and a
// prefix length for IPv6.
func parseRIRRow(row []string, party hotline.Party) ([]netip.Prefix, error) {
	for i := range row {
		row[i] = strings.ToLower(strings.TrimSpace(row[i]))
	}
	country, kind, start, value := strict.Party(row[1]), row[2], row[3], row[4]
	_, notVersion := strconv.ParseFloat(row[0], 64)
	switch {
	case notVersion == nil || row[5] == "summary" || kind == "asn":
		return nil, nil
	case len(row) < 7 || kind != "ipv4" && kind != "ipv6":
		return nil, errors.New("not a row of a registry's statistics: write it like ripencc|XB|ipv4|203.0.113.0|256|20100512|assigned")
	case party == "":
		return nil, errors.New("the statistics of a registry cannot be used here: write one network a line")
	case country != string(party) || row[6] == "available" || row[6] == "reserved":
		return nil, nil
	case kind == "ipv6":
		return strict.Networks(start + "/" + value)
	}
	first, err := netip.ParseAddr(start)
	count, _ := strconv.ParseUint(value, 10, 32)
	if err == nil && first.Is4() && count > 0 {
		if last := uint64(binary.BigEndian.Uint32(first.AsSlice())) + count - 1; last <= math.MaxUint32 {
			end, _ := netip.AddrFromSlice(binary.BigEndian.AppendUint32(nil, uint32(last)))
			return netipx.IPRangeFrom(first, end).Prefixes(), nil
		}
	}
	return nil, fmt.Errorf("%q and %q are not an IPv4 address and a number of addresses: download the statistics again",
		start, value)
}

// Summarise returns the shortest sorted list of networks that covers the same public addresses.
// Private ranges are dropped, since they mean something different at every site.
func Summarise(list []netip.Prefix) (out []netip.Prefix) {
	list = slices.DeleteFunc(slices.Clone(list), func(p netip.Prefix) bool { return !ipaddr.IsPublic(p.Addr()) })
	slices.SortFunc(list, netip.Prefix.Compare)
	for _, p := range list {
		if n := len(out); n > 0 && out[n-1].Overlaps(p) {
			continue // covered by a larger network, which sorts first
		}
		for out = append(out, p); len(out) > 1; out = out[:len(out)-1] {
			a, b := out[len(out)-2], out[len(out)-1]
			if a.Bits() != b.Bits() || parentPrefix(a) != parentPrefix(b) {
				break
			}
			out[len(out)-2] = parentPrefix(a)
		}
	}
	return out
}

// parentPrefix returns the prefix one bit shorter than p, or an invalid prefix.
func parentPrefix(p netip.Prefix) netip.Prefix {
	return netip.PrefixFrom(p.Addr(), p.Bits()-1).Masked()
}

// receivedMark begins each file that KeepNetworks writes, which tells it from a list that a
// technician made.
const receivedMark = "# sent by "

// KeepNetworks stores the networks that a party has sent in dir, in the format that OpenParties
// reads. If it stores nothing, as when a technician's own list is in the way, left says why.
func KeepNetworks(dir string, p hotline.Party, sentAt string, list hotline.NetworkText) (left string, err error) {
	if !isCountryCode(string(p)) {
		return "only a party with a code of two letters can have a list", nil
	}
	name := filepath.Join(dir, string(p)+partyExt)
	before, err := os.ReadFile(name)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return "", err
	}
	if err == nil && !bytes.HasPrefix(before, []byte(receivedMark)) {
		return name + " is a list of your own: move the file away to take theirs", nil
	}
	text := fmt.Sprintf("%s%s %s: hotline networks fetch replaces this file\n%s", receivedMark, p, sentAt, list)
	return "", keys.Replace(name, []byte(text), 0o644)
}
