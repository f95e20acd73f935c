package sensor

import (
	"errors"
	"strings"
	"time"

	"example.org/hotline/hotline"
)

// zeekNotices gives the incident type of the notices whose "src" is known to be the host at fault,
// by the start of their name. Sites define further notices; those count as alerts with unconfirmed
// roles.
var zeekNotices = []struct{ prefix, incident string }{
	{"Scan::", "scanner"},
	{"Traceroute::", "scanner"},
	{"SSH::Password_Guessing", "brute-force"},
	{"SSH::Login_By_Password_Guesser", "brute-force"},
	{"FTP::Bruteforcing", "brute-force"},
	{"FTP::Site_Exec_Success", "exploit"},
	{"HTTP::SQL_Injection_Attacker", "exploit"},
	{"Software::Vulnerable_Version", "vulnerable-system"},
	{"TeamCymruMalwareHashRegistry::", "infected-system"},
	{"Intel::", "blacklist"},
	{"SSL::", "other"},
	{"HTTP::SQL_Injection_Victim", "other"}, // "src" is the victim; the attacker has its own notice
}

// zeekDecoder decodes Zeek's notice.log, as tab-separated values or as JSON.
type zeekDecoder struct {
	*tableReader
	opt  *Options
	seen observation
}

func newZeekDecoder(opt *Options) *zeekDecoder {
	return &zeekDecoder{opt: opt, tableReader: newTable([][]string{{"note"}, {"ts"}},
		"id.orig_h", "id.orig_p", "id.resp_h", "id.resp_p", "proto", "src", "dst", "p")}
}

// decode reads one notice. It returns errNothing for one without an address, such as Zeek's reports
// of lost packets.
func (d *zeekDecoder) decode(raw []byte) (*observation, error) {
	if err := d.parseRecord(raw); err != nil {
		return nil, err
	}
	note := sanitizeForDisplay(d.cellText("note"), hotline.MaxHitName)
	if note == "" {
		return nil, errors.New("note is missing: give Zeek's notice.log, not another of its logs")
	}
	o := &d.seen
	*o = observation{sensor: d.opt.Sensor}
	err := o.readEndpoints(d.tableReader, []string{"src", "id.orig_h"}, []string{"id.orig_p"},
		[]string{"dst", "id.resp_h"}, []string{"p", "id.resp_p"})
	if err != nil {
		return nil, err
	}
	if !o.from.IsValid() {
		return nil, errNothing
	}
	if d.cellText("src", "id.orig_h") != d.cellText("id.orig_h") {
		// The notice blames a host ("src") other than the one that opened the connection, so
		// id.orig_p is not that host's port.
		o.fromPort, o.sourcePort = 0, 0
	}
	if err := o.setCellTime(d.cellText("ts"), d.opt.Zone, time.Time{}); err != nil {
		return nil, err
	}
	o.setProtocol(d.cellText("proto"))
	for _, n := range zeekNotices {
		if strings.HasPrefix(note, n.prefix) {
			o.named = n.incident != "blacklist" && n.incident != "other"
			return o, o.setSignatureAndNature(d.opt, n.incident, note, note)
		}
	}
	o.notes |= noteRoles
	err = o.setSignatureAndNature(d.opt, "ids-alert", note, note)
	o.family = note
	return o, err
}
