package sensor

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/reading/field"
	"example.org/hotline/ops/input/reading/values"
)

// zeekNotice is the meaning of some of Zeek's notices.
type zeekNotice struct {
	incident string
	named    bool // "src" is known to be the host at fault
	names    string
}

// zeekNotices has every notice of the scripts that come with Zeek 7 and 8, and those of the scan
// detection that came with earlier versions.
var zeekNotices = []zeekNotice{
	{"scanner", true, "Scan::Address_Scan Scan::Port_Scan Scan::Random_Scan Traceroute::Detected"},
	{"brute-force", true, "SSH::Password_Guessing SSH::Login_By_Password_Guesser FTP::Bruteforcing"},
	{"exploit", true, "FTP::Site_Exec_Success HTTP::SQL_Injection_Attacker HTTP::SQL_Injection_Victim"},
	// These name the end that opened the connection or sent the packet, which may be the victim.
	{"exploit", false, `Heartbleed::SSL_Heartbeat_Attack Heartbleed::SSL_Heartbeat_Attack_Success
		Heartbleed::SSL_Heartbeat_Odd_Length Heartbleed::SSL_Heartbeat_Many_Requests`},
	{"ids-alert", false, `Signatures::Sensitive_Signature Signatures::Multiple_Signatures
		Signatures::Multiple_Sig_Responders Signatures::Count_Signature Signatures::Signature_Summary`},
	{"vulnerable-system", true, "Software::Vulnerable_Version"},
	{"infected-system", true, "TeamCymruMalwareHashRegistry::Match"},
	{"blacklist", false, "Intel::Notice"},
	{"other", false, `CaptureLoss::Too_Much_Loss CaptureLoss::Too_Little_Traffic Conn::Content_Gap
		Conn::Retransmission_Inconsistency DNS::External_Name Notice::Tally PacketFilter::Compile_Failure
		PacketFilter::Install_Failure PacketFilter::Too_Long_To_Compile_Filter PacketFilter::Dropped_Packets
		PacketFilter::No_More_Conn_Shunts_Available PacketFilter::Cannot_BPF_Shunt_Conn
		ProtocolDetector::Protocol_Found ProtocolDetector::Server_Found SMTP::Blocklist_Error_Message
		SMTP::Blocklist_Blocked_Host SMTP::Suspicious_Origination SSH::Watched_Country_Login
		SSH::Interesting_Hostname_Login SSL::Certificate_Expired SSL::Certificate_Expires_Soon
		SSL::Certificate_Not_Valid_Yet SSL::Invalid_Server_Cert SSL::Invalid_Ocsp_Response SSL::Weak_Key
		SSL::Old_Version SSL::Weak_Cipher Software::Software_Version_Change
		Spicy::Spicy_Max_File_Depth_Exceeded Weird::Activity`},
}

var zeekNoticeByName = func() map[string]zeekNotice {
	byName := map[string]zeekNotice{}
	for _, n := range zeekNotices {
		for name := range strings.FieldsSeq(n.names) {
			byName[name] = n
		}
	}
	return byName
}()

// zeekDecoder decodes Zeek's notice.log, as tab-separated values or as JSON.
type zeekDecoder struct {
	*tableReader
	opt  *Options
	seen observation
}

func newZeekDecoder(opt *Options) *zeekDecoder {
	return &zeekDecoder{opt: opt, tableReader: newTable([][]string{{"note"}, {"ts"}},
		"id.orig_h", "id.orig_p", "id.resp_h", "id.resp_p", "id_orig_h", "id_orig_p", "id_resp_h", "id_resp_p",
		"proto", "src", "dst", "p", "sub")}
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
	if err := d.readEnds(o, note); err != nil {
		return nil, err
	}
	if !o.from.IsValid() {
		return nil, errNothing
	}
	if err := d.readSampledServers(o); err != nil {
		return nil, err
	}
	if err := o.readTime(d.tableReader, "ts", d.opt.Zone, time.Time{}); err != nil {
		return nil, err
	}
	o.readMarks(d.tableReader)
	o.setProtocol(d.cellText("proto"))
	n, known := zeekNoticeByName[note]
	if !known {
		n.incident = unknownIncident
		o.notes |= noteUnknownType
	}
	o.named = n.named
	err := o.setSignatureAndNature(d.opt, n.incident, note, note)
	if !n.named && o.nature == hotline.HitAttack {
		o.family = note
		o.notes |= noteRoles
	}
	return o, err
}

// readSampledServers adds the victims of password guessing, which stand only in a sentence.
func (d *zeekDecoder) readSampledServers(o *observation) error {
	list, err := values.SampledServers(d.cellText("sub"))
	if err != nil {
		return fmt.Errorf("sub: %w", err)
	}
	for _, addr := range list {
		if o.notes |= noteSampled; !o.to.IsValid() {
			o.to = addr
		} else if addr != o.to {
			o.moreTargets = append(o.moreTargets, addr)
		}
	}
	return nil
}

// readEnds sets the addresses and ports of a notice.
func (d *zeekDecoder) readEnds(o *observation, note string) error {
	var conn observation
	id, hosts := field.NoticeConnection, field.NoticeHosts
	if err := cmp.Or(conn.readEndpoints(d.tableReader, id.From, id.FromPort, id.To, id.ToPort),
		o.readEndpoints(d.tableReader, hosts.From, nil, hosts.To, hosts.ToPort)); err != nil {
		return err
	}
	o.setEnds(field.NoticeEnds(note, conn.ends(), o.ends()))
	return nil
}
