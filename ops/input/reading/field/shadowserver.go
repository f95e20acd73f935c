package field

import (
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline/lazy"
)

// Columns names the columns that hold the two ends of a report's rows.
type Columns struct{ From, FromPort, To, ToPort []string }

// MayLackAttacker reports whether a row with only a victim still describes an attack.
func (c *Columns) MayLackAttacker() bool { return c == victimColumns || c == targetColumns }

var (
	// EventColumns serve reports of traffic, and those of an unknown type.
	EventColumns = &Columns{[]string{"src_ip", "ip"}, []string{"src_port", "port"},
		[]string{"dst_ip"}, []string{"dst_port"}}
	// HostColumns serve reports about one host. In spam_url, src_ip is another: the mail's sender.
	HostColumns = &Columns{From: []string{"ip"}, FromPort: []string{"port"}}
	// RefererColumns serve reports of web servers that sent their visitors to a sinkhole.
	RefererColumns = &Columns{From: []string{"http_referer_ip"}, FromPort: []string{"http_referer_port"}}
	// victimColumns serve reports of amplification, which have the victim as the forged source.
	victimColumns = &Columns{To: []string{"src_ip", "ip"}}
	// targetColumns serve reports to the target of a flood, which may not name its source.
	targetColumns = &Columns{[]string{"src_ip"}, []string{"src_port"}, []string{"dst_ip"}, []string{"dst_port"}}
)

// ShadowserverType is the meaning of some types of report.
type ShadowserverType struct {
	Incident string
	Columns  *Columns // nil if the reports hold no addresses
	Names    string
}

// ShadowserverTypes has every type in reports.json of
// github.com/The-Shadowserver-Foundation/report_schema at 8e06fb9, with the class that it has
// there. A type without a class has that of its IPv4 twin, and an open service that is classed as
// "other" is potentially unwanted.
var ShadowserverTypes = []ShadowserverType{
	{"blacklist", HostColumns, `blocklist`},
	{"brute-force", EventColumns, `event4_honeypot_brute_force`},
	{"data-leak", nil, `compromised_account`},
	{"ddos", EventColumns, `event4_ddos_participant event4_honeypot_ddos`},
	{"ddos", targetColumns, `event4_honeypot_ddos_target`},
	{"ddos", victimColumns, `event4_honeypot_ddos_amp`},
	{"infected-system", EventColumns, `event4_microsoft_sinkhole event4_microsoft_sinkhole_http
		event4_sinkhole event4_sinkhole_http event6_sinkhole event6_sinkhole_http`},
	{"infected-system", HostColumns, `scan_post_exploitation_framework`},
	{"infected-system", RefererColumns, `event4_sinkhole_http_referer event6_sinkhole_http_referer`},
	{"malware-distribution", HostColumns, `malware_url sandbox_conn sandbox_url`},
	{"masquerade", EventColumns, `event4_ip_spoofer`},
	{"other", EventColumns, `event4_honeypot_darknet event4_sinkhole_dns`},
	{"other", nil, `sandbox_dns`},
	{"potentially-unwanted-accessible", HostColumns, `device_id device_id6 population6_http_proxy
		population6_isakmp population_http_proxy population_isakmp population_ntrip scan6_http scan6_imap
		scan6_msrpc scan6_pop3 scan6_smtp scan6_ssh scan6_ssl scan6_stun scan_gtp scan_http scan_imap
		scan_msrpc scan_pop3 scan_quic scan_smtp scan_ssh scan_ssl scan_stun`},
	{"scanner", EventColumns, `event4_honeypot_adb_scan event4_honeypot_http_scan event4_honeypot_ics_scan
		event4_honeypot_ikev2_scan event4_honeypot_rdp_scan event4_honeypot_rocketmq_scan
		event4_honeypot_smb_scan`},
	{"spam", HostColumns, `spam_url`},
	{"system-compromise", HostColumns, `compromised_iot compromised_iot6 compromised_website
		compromised_website6`},
	{"system-compromise", nil, `ransomware_victim`},
	{"vulnerable-system", HostColumns, `population6_bgp population6_msmq population_bgp population_msmq
		scan6_activemq scan6_bgp scan6_cwmp scan6_dns scan6_elasticsearch scan6_exchange scan6_ftp
		scan6_http_proxy scan6_http_vulnerable scan6_imap_vulnerable scan6_ip_tunnel scan6_ipp scan6_isakmp
		scan6_ldap_tcp scan6_mongodb scan6_mqtt scan6_mqtt_anon scan6_mysql scan6_ntp scan6_ntpmonitor
		scan6_pop3_vulnerable scan6_postgres scan6_rdp scan6_rsync scan6_slp scan6_smb scan6_smtp_vulnerable
		scan6_snmp scan6_telnet scan6_vnc scan_activemq scan_adb scan_afp scan_amqp scan_ard scan_bgp
		scan_chargen scan_cisco_smart_install scan_coap scan_couchdb scan_cwmp scan_db2 scan_ddos_middlebox
		scan_dns scan_docker scan_dvr_dhcpdiscover scan_elasticsearch scan_epmd scan_exchange scan_ftp
		scan_hadoop scan_http_proxy scan_http_vulnerable scan_ics scan_imap_vulnerable scan_ip_tunnel
		scan_ipmi scan_ipp scan_isakmp scan_kubernetes scan_ldap_tcp scan_ldap_udp scan_loop_dos scan_mdns
		scan_memcached scan_mongodb scan_mqtt scan_mqtt_anon scan_mssql scan_mysql scan_nat_pmp scan_netbios
		scan_netis_router scan_ntp scan_ntpmonitor scan_pop3_vulnerable scan_portmapper scan_postgres
		scan_qotd scan_radmin scan_rdp scan_rdpeudp scan_redis scan_rsync scan_sip scan_slp scan_smb
		scan_smtp_vulnerable scan_snmp scan_socks scan_ssdp scan_synfulknock scan_telnet scan_tftp
		scan_ubiquiti scan_vnc scan_ws_discovery scan_xdmcp special`},
	{"weak-crypto", HostColumns, `scan6_badsecrets scan6_ssl_freak scan6_ssl_poodle scan_badsecrets
		scan_ssl_freak scan_ssl_poodle`},
}

// shadowserverTypeNamed returns the type with exactly this name, or nil.
func shadowserverTypeNamed(name string) *ShadowserverType {
	for i, t := range ShadowserverTypes {
		if slices.Contains(strings.Fields(t.Names), name) {
			return &ShadowserverTypes[i]
		}
	}
	return nil
}

// shadowserverName matches the date and the type in a name such as
// 2026-01-31-event4_ddos_participant-xa-geo.csv.
var shadowserverName = lazy.Regexp(`(\d{4}-\d\d-\d\d)-([a-z0-9_]+)`)

// ShadowserverFile is what the name of a report's file says. Only that tells what the rows mean: a
// host that called a sinkhole and one that attacked have the same columns.
type ShadowserverFile struct {
	Date   time.Time         // zero if the name has no valid date
	Report string            // the type in the name, or empty
	Type   *ShadowserverType // the meaning of Report, or nil
}

// ShadowserverFileNamed reads the name of a file.
func ShadowserverFileNamed(name string) (f ShadowserverFile) {
	if m := shadowserverName().FindStringSubmatch(strings.ToLower(name)); m != nil {
		f.Date, _ = time.Parse(time.DateOnly, m[1])
		f.Report, f.Type = m[2], shadowserverTypeNamed(m[2])
	}
	return f
}

// IsRenamed reports whether the name is not Shadowserver's own, which has an underscore.
func (f *ShadowserverFile) IsRenamed() bool { return !strings.Contains(f.Report, "_") }

// infectionTypes finds the type of a renamed file by the end of its column "infection", such as
// "ssh-brute-force".
var infectionTypes = []struct {
	suffix string
	*ShadowserverType
}{
	{"ddos_participant", shadowserverTypeNamed("event4_ddos_participant")},
	{"ddos_amp", shadowserverTypeNamed("event4_honeypot_ddos_amp")},
	{"ddos_amplification", shadowserverTypeNamed("event4_honeypot_ddos_amp")},
	{"brute_force", shadowserverTypeNamed("event4_honeypot_brute_force")},
	{"_scan", shadowserverTypeNamed("event4_honeypot_http_scan")},
}

// TypeOfRow returns the name and the meaning of the report that has a row with this "infection".
// The meaning is nil if it is unknown.
func (f *ShadowserverFile) TypeOfRow(infection string) (string, *ShadowserverType) {
	if f.Type == nil && f.IsRenamed() {
		infection = strings.ReplaceAll(strings.ToLower(infection), "-", "_")
		for _, t := range infectionTypes {
			if strings.HasSuffix(infection, t.suffix) {
				return infection, t.ShadowserverType
			}
		}
	}
	return f.Report, f.Type
}
