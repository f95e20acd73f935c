package assign

import (
	"regexp"
	"strings"
	"sync"

	"example.org/hotline/hotline/lazy"
	"example.org/hotline/ops/input/reading/field"
	"example.org/hotline/ops/input/reading/split"
	"example.org/hotline/ops/input/reading/values"
)

// namedFormat is a format whose records have named fields.
type namedFormat struct {
	name string
	// marks are the fields that show the format. In JSON they may all lie within another object.
	marks string
	// roles is a mapping as a person writes it. Of "a|b", the first that has a value counts.
	roles string
	// eitherWay is set if the format logs requests and answers alike.
	eitherWay bool
	// utcField is the exact Name of a field that is defined to be in UTC. An export with another
	// name may have local times.
	utcField string
	// unless reports whether another field of a record puts its roles in doubt. A person is then
	// asked, and likely has the ends and ports to propose, if any.
	unless func(get lookup) bool
	likely string
	// byAddresses is set if unless only asks whether two addresses are equal, which a skeleton
	// tells.
	byAddresses bool
}

// lookup returns the value of a record's field, or "".
type lookup func(name string) string

// fieldIs returns the test whether a field has a value.
func fieldIs(name, value string) func(lookup) bool {
	return func(get lookup) bool { return strings.EqualFold(get(name), value) }
}

// addressesDiffer returns the test whether two fields have different addresses.
func addressesDiffer(name, other string) func(lookup) bool {
	return func(get lookup) bool {
		a, _ := values.FindAddresses(get(name))
		b, _ := values.FindAddresses(get(other))
		return len(a) > 0 && len(b) > 0 && a[0].Addr != b[0].Addr
	}
}

// isOutgoingLogon recognises event 4648 for a logon to another machine, whose address it then has.
func isOutgoingLogon(get lookup) bool {
	server := get("TargetServerName")
	return (server != "" || get("EventID") == "4648") && !strings.EqualFold(server, "localhost")
}

// mayBeReversed recognises a connection that Sysmon's machine has accepted. Older versions call
// that machine the source, and only a client's port that calls a service's rules this out.
func mayBeReversed(get lookup) bool {
	from, to := values.Number(get("SourcePort")), values.Number(get("DestinationPort"))
	return strings.EqualFold(get("Initiated"), "false") && (from < values.FirstEphemeralPort || to == 0 || to >= values.FirstClientPort)
}

const (
	cefEnds       = "source=src|c6a2,source-port=spt,target=dst|c6a3,target-port=dpt,protocol=proto,count=cnt,zone=dtz,"
	fortiGateEnds = "source=srcip,target=dstip,protocol=proto,nat-source=transip,nat-source-port=transport," +
		"nat-target=tranip,nat-target-port=tranport,"
)

// namedFormats is searched in order. The splitters of CEF and LEEF add a field with that name.
var namedFormats = []namedFormat{
	{name: "FortiGate's IPS in CEF", marks: "CEF FTNTFGTattackid", roles: cefEnds + "time=FTNTFGTeventtime|rt"},
	{name: "CEF", marks: "CEF", roles: cefEnds + "time=FTNTFGTeventtime|rt|start|end,direction="},
	{name: "LEEF", marks: "LEEF", roles: "source=src,source-port=srcPort,target=dst,target-port=dstPort,time=devTime," +
		"nat-source=srcPostNAT,nat-source-port=srcPostNATPort,nat-target=dstPostNAT,nat-target-port=dstPostNATPort"},
	{name: "Check Point", marks: "origin src dst", roles: "source=src,source-port=s_port|spt,target=dst," +
		"target-port=service|dpt,protocol=proto,time=time,direction=,flags="},
	{name: "conntrack", marks: "src dst sport src+2 dst+2", roles: "source=src,source-port=sport,target=dst,target-port=dport"},
	{name: "netfilter's ICMP", marks: "SRC DST PROTO TYPE CODE", roles: "source=SRC,target=DST,protocol=PROTO,icmp-type=TYPE"},
	{name: "netfilter", marks: "SRC DST IN OUT", roles: "source=SRC,source-port=SPT,target=DST,target-port=DPT,protocol=PROTO"},
	{name: "FortiGate", marks: "srcip logid", roles: fortiGateEnds + "time=eventtime|time"},
	{name: "FortiGate's NAT", marks: "srcip transip", roles: fortiGateEnds + "time=eventtime|time"},
	{name: "Palo Alto's export", marks: "Source_address Destination_address Generate_Time",
		roles: "source=Source_address,target=Destination_address,time=Generate_Time,flags="},
	// Here s-ip is the proxy itself.
	{name: "ProxySG", marks: "c-ip s-action", roles: "source=c-ip,source-port=c-port,target=r-ip,target-port=cs-uri-port"},
	{name: "W3C", marks: "c-ip cs-method", roles: "source=c-ip,source-port=c-port,target=s-ip,target-port=s-port", utcField: "date_time"},
	{name: "Dovecot", marks: "rip lip", roles: "source=rip,source-port=rport,target=lip,target-port=lport"},
	{name: "SiLK", marks: "sIP dIP", roles: "source=sIP,source-port=sPort,target=dIP,target-port=dPort"},
	// src_ip and dest_ip are those of the packet, which may be the victim's answer.
	{name: "Suricata's rule with a target", marks: "alert.source.ip alert.target.ip", roles: "source=alert.source.ip," +
		"source-port=alert.source.port,target=alert.target.ip,target-port=alert.target.port,protocol=proto,time=timestamp,direction="},
	{name: "Suricata", marks: "event_type src_ip dest_ip timestamp",
		roles: "source=src_ip,source-port=src_port,target=dest_ip,target-port=dest_port,protocol=proto,time=timestamp"},
	{name: "Zeek", marks: "id.orig_h id.resp_h", roles: "source=id.orig_h,target=id.resp_h,time=ts"},
	{name: "IntelMQ", marks: "classification.type", roles: "source=source.ip,target=destination.ip,time=time.source"},
	{name: "XARF's period", marks: "source_identifier first_seen",
		roles: "source=source_identifier,target=destination_ip,time=first_seen,end=last_seen|timestamp"},
	{name: "XARF", marks: "source_identifier", roles: "source=source_identifier,target=destination_ip,time=timestamp"},
	{name: "Wazuh", marks: "data.srcip rule.level", roles: "source=data.srcip,target=data.dstip,time=timestamp"},
	{name: "Elastic Common Schema", marks: "source.ip destination.ip @timestamp",
		roles: "source=source.ip,target=destination.ip,time=@timestamp"},
	{name: "AWS flow log", marks: "srcaddr dstaddr start", eitherWay: true,
		roles: "source=pkt-srcaddr|srcaddr,source-port=srcport,target=pkt-dstaddr|dstaddr,target-port=dstport," +
			"time=start,end=end,direction=,tcp-flags="},
	{name: "Google Cloud's flow log", marks: "connection.src_ip connection.dest_ip start_time", eitherWay: true,
		roles: "source=connection.src_ip,target=connection.dest_ip,time=start_time,end=end_time"},
	{name: "GoFlow", marks: "src_addr dst_addr sampler_address",
		roles: "source=src_addr,target=dst_addr,time=time_flow_start_ns|time_flow_start|time_received"},
	{name: "pmacct", marks: "ip_src ip_dst ip_proto",
		roles: "source=ip_src,target=ip_dst,time=timestamp_start|stamp_inserted"},
	{name: "nfdump's JSON", marks: "src4_addr dst4_addr", roles: "source=src4_addr,target=dst4_addr,time=first|t_first"},
	// Its dir says on which side of a router the flow was seen, and nothing about the ends.
	{name: "nfdump's CSV", marks: "ts te td sa da", roles: "source=sa,target=da,time=ts,end=te,direction="},

	{name: "FortiGate's VPN", marks: "remip logid",
		roles: "source=remip,source-port=remport,target=locip,target-port=locport,time=eventtime|time"},
	{name: "Zscaler", marks: "ClientIP serverip urlcategory", roles: "source=clientpublicIP|ClientIP,target=serverip,time=datetime"},
	{name: "Caddy", marks: "request.remote_ip request.method",
		roles:  "source=request.remote_ip,source-port=request.remote_port,time=ts",
		unless: addressesDiffer("request.remote_ip", "request.client_ip"), likely: "source=request.client_ip", byAddresses: true},
	{name: "Traefik", marks: "ClientHost RequestMethod", roles: "source=ClientHost,source-port=ClientPort,time=StartUTC|time",
		unless: addressesDiffer("ClientHost", "ClientAddr"), likely: "source=ClientHost", byAddresses: true},
	{name: "Cloudflare", marks: "ClientIP RayID", roles: "source=ClientIP,source-port=ClientSrcPort,time=EdgeStartTimestamp|Datetime"},
	{name: "AWS WAF", marks: "httpRequest.clientIp webaclId", roles: "source=httpRequest.clientIp,time=timestamp"},
	{name: "Cowrie", marks: "src_ip eventid session sensor", roles: "source=src_ip,time=timestamp"},

	{name: "Entra ID", marks: "ipAddress userPrincipalName", roles: "source=ipAddress,time=createdDateTime"},
	{name: "Entra ID's export", marks: "callerIpAddress operationName", roles: "source=callerIpAddress,time=time"},
	{name: "Microsoft 365", marks: "ClientIP CreationTime Operation", roles: "source=ClientIP,time=CreationTime"},
	{name: "Microsoft Sentinel", marks: "SourceIP ReceiptTime", roles: "source=SourceIP,target=DestinationIP,time=ReceiptTime"},
	{name: "AWS CloudTrail", marks: "sourceIPAddress eventTime", roles: "source=sourceIPAddress,time=eventTime"},
	{name: "Google Cloud's audit log", marks: "protoPayload.requestMetadata.callerIp",
		roles: "source=protoPayload.requestMetadata.callerIp,time=timestamp"},
	{name: "Google Workspace", marks: "ipAddress id.time", roles: "source=ipAddress,time=id.time"},
	{name: "Okta", marks: "client.ipAddress published", roles: "source=client.ipAddress,time=published"},
	{name: "Duo", marks: "access_device.ip factor", roles: "source=access_device.ip,time=isotimestamp|timestamp"},

	{name: "Windows logons", marks: "IpAddress IpPort", roles: "source=IpAddress,source-port=IpPort",
		unless: isOutgoingLogon, likely: "target=IpAddress,target-port=IpPort"},
	{name: "Sysmon", marks: "SourceIp DestinationIp UtcTime", roles: "source=SourceIp,target=DestinationIp,time=UtcTime",
		unless: mayBeReversed},

	{name: "CERT-Bund", marks: "ip asn malware timestamp",
		roles: "source=ip,source-port=src_port,target=dst_ip,target-port=dst_port,time=timestamp"},
	{name: "IDEA", marks: "Source.IP4 DetectTime", roles: "source=Source.IP4,target=Target.IP4,time=EventTime|DetectTime",
		unless: fieldIs("Source.Spoofed", "true"), likely: "target=Target.IP4,target-port=Target.Port"},
	{name: "CERT Polska's n6", marks: "address.ip category confidence",
		roles:  "source=address.ip,source-port=sport,target=dip,target-port=dport,time=time",
		unless: fieldIs("category", "dos-victim"), likely: "target=address.ip,target-port=dport"},
}

var namedMappings = sync.OnceValue(func() (list []*mapping) {
	for _, f := range namedFormats {
		m, wrong := parseMapping(f.roles)
		if wrong != nil {
			panic(f.name + ": " + wrong.Error())
		}
		m.marks = strings.Fields(split.KeyOf(f.marks))
		list = append(list, m)
	}
	return list
})

// wrappers are the fields in which shippers of logs, and Azure, keep whole records as text.
var wrappers = []string{"event.original", "message", "log", "raw", "flowtuples", "flow.0"}

// lineFormat is a format without names. Only a header of syslog may come before its pattern.
type lineFormat struct {
	name string
	sign string // a text that each such line has, which spares the others the pattern
	// pattern has a group for each role. The group "packet" holds words about the packet's kind.
	// The rest is not read, since a client may have written it, but addresses in "aside" are named.
	// The group "connection" has the number that joins the start of one with its end.
	pattern    lazy.Pattern
	eitherWay  bool
	inUTC      bool // its times name no zone, and are defined to be in UTC
	mayForward bool // a forwarded address may follow the source
}

const forwardedRequest = "forwarded request"

const (
	// These formats always write a port, and put no brackets around IPv6.
	sourceAndPort = `(?:{source}:(?P<source_port>\d+)|{source})`
	targetAndPort = `(?:{target}:(?P<target_port>\d+)|{target}|-)`

	filterlog = `\b\d*,\d*,[^,\s]*,\w*,[\w.-]+,[\w-]+,\w+,(?:in|out),(?:4,(?:[^,]*,){6}{protocol},[^,]*|6,(?:[^,]*,){4}{protocol}),` +
		`\d+,{source},{target}`
	paloAlto = `,[^,]*,[^,]*,(?P<time>[^,]+),{source},{target},{nat_source}?,{nat_target}?,(?:{cell},){11}\d+,\d+,` +
		`{source_port},{target_port},{nat_source_port},{nat_target_port},\w*,(?P<protocol>[A-Za-z][\w-]*),`
	asaSource = `[\w-]+:{source}/{source_port} \({nat_source}/{nat_source_port}\)(?: ?\([^)]*\))?`
	asaTarget = `[\w-]+:{target}/{target_port} \({nat_target}/{nat_target_port}\)(?: ?\([^)]*\))?`
	sshClient = `{source}(?: port {source_port})?`
)

// lineFormats is searched in order. Those with a client's text come first, and reach to the last
// address in it, because that text may imitate anything.
var lineFormats = []lineFormat{
	// Only a person knows whether the first address is a proxy, or the client has made up the last.
	{name: forwardedRequest, mayForward: true, sign: `" "`, pattern: groups(`(?:^|[ :]){source} - [^"]+ \[(?P<time>[^\]]+)\] ".*" "{source}(?:,(?P<aside>[^"]*))?"`)},
	{name: "access log", mayForward: true, sign: `] "`, pattern: groups(`(?:^|[ :]){source} [\pL-]+ [^"]+ \[(?P<time>\d\d/\w+/\d{4}:[^\]]+)\] "`)},
	{name: "nginx's errors", sign: ", client: ", pattern: groups(`\[\w+\] \d+#\d+: (?P<aside>(?:[^"]|"[^"]*")*?), client: {source}(?:,|$)`)},
	{name: "Apache's errors", sign: "[client ", pattern: groups(`\[client {source}\] `)},
	{name: "sshd's farewell", sign: "Received disconnect", pattern: groups(`Received disconnect from ` + sshClient + `:`)},
	{name: "sshd's offer", sign: "Unable to negotiate", pattern: groups(`Unable to negotiate with ` + sshClient + `:`)},
	{name: "sshd's login", sign: " from ", pattern: groups(`(?:(?:Invalid|Illegal) user|(?:Failed|Accepted|Postponed) \S+ for|` +
		`exceeded for|Bad protocol version identification) .* from {source}(?: port {source_port}|$)`)},
	{name: "sshd's end", sign: " user ", pattern: groups(`(?:by|from|Disconnecting) (?:invalid|authenticating) user .* {source} port {source_port}`)},
	{name: "sshd's other lines", sign: "sshd", pattern: groups(`sshd\S*: [\w :]* (?:by|from) {source} port {source_port}(?:$|:| \[)`)},
	{name: "sshd's start", sign: "Server listening", pattern: groups(`Server listening on \S+ port \d+\.$`)},
	{name: "postscreen", sign: "PREGREET ", pattern: groups(`PREGREET \d+ after \S+ from {source}: `)},
	{name: "Exim", sign: " authenticator failed", pattern: groups(`authenticator failed for (?:\S+ )?(?:\(\S*\) )?{source}: 535 `)},
	{name: "AWS load balancer", sign: " app/", pattern: groups(`^\w+ (?P<time>\S+Z) app/\S+ ` + sourceAndPort + ` ` + targetAndPort + ` `)},
	{name: "AWS load balancer's classic log", sign: "Z ", pattern: groups(`^(?P<time>\S+Z) [\w-]+ ` + sourceAndPort + ` ` + targetAndPort +
		` -?[\d.]+ -?[\d.]+ -?[\d.]+ `)},
	{name: "AWS CloudFront", inUTC: true, mayForward: true, sign: "\t", pattern: groups(`^(?P<time>\d{4}-\d\d-\d\d\t[\d:]+)\t[A-Z]{3}[\w-]+\t\d+\t{source}\t[A-Z]+\t` +
		`(?:(?:[^\t]*\t){20}(?P<source_port>\d+)\t)?`)},
	{name: "Squid", sign: "/", pattern: groups(`\b(?P<time>\d{10}\.\d{3}) +\d+ {source} [A-Z_]+/\d{3} \d+ \S+ \S+ \S+ ` +
		`(?:(?:HIER_DIRECT|DIRECT|ORIGINAL_DST)/{target} |[A-Z_]+/(?P<aside>\S+))`)},
	{name: "HAProxy", mayForward: true, sign: "] ", pattern: groups(`(?:^| )` + sourceAndPort +
		` \[(?P<time>\d\d/\w+/\d{4}:[\d:.]+)\] [\w.~-]+(?:/\S+:| \S+/\S+) `)},
	{name: "Cisco Umbrella", sign: `ed","`, pattern: groups(`^"(?P<time>\d{4}-[^"]+)",{cell},{cell},"(?P<aside>[^"]*)","{source}","(?:Allowed|Blocked)",`)},
	{name: "OpenVPN", sign: " TLS", pattern: groups(`(?:^|[ /]){source} TLS(?: Error| Auth Error|): `)},
	{name: "ASA's VPN login", sign: "user IP = ", pattern: groups(`AAA user \w+ Rejected : (?P<aside>.*) user IP = {source}`)},
	{name: "ASA's VPN session", sign: "> IP <", pattern: groups(`Group <[^>]*> User <.*> IP <{source}>(?P<aside>.*)`)},
	{name: "Ivanti Connect Secure", sign: " - [", pattern: groups(`(?P<time>\d{4}-\d\d-\d\d [\d:]+) - [\w.-]+ - \[{source}\] .*\)\[[^\]]*\]`)},
	{name: "NetScaler", sign: "Client_ip ", pattern: groups(`(?:AAA|SSLVPN) LOG\w+ .* - Client_ip {source} - (?:Nat_ip [^-]* - Vserver {target} )?`)},
	{name: "Palo Alto's GlobalProtect", sign: ",GLOBALPROTECT,", pattern: groups(`,GLOBALPROTECT,[^,]*,[^,]*,(?P<time>[^,]+),(?:{cell},){8}(?:(?:0\.0\.0\.0)?,)?{source},`)},
	{name: "Juniper SRX", sign: "RT_FLOW_SESSION_", pattern: groups(`RT_FLOW_SESSION_\w+: session \D*{source}/{source_port}->{target}/{target_port} ` +
		`(?:0x\w+ )?(?:(?P<protocol>icmp6?)|\S+) (?:{nat_source}/{nat_source_port}->{nat_target}/{nat_target_port} ` +
		`(?:(?:0x\w+ )?(?:(?:N/A N/A |\w+ rule \S+ ){2}|\S+ \S+ )(?P<protocol>\d{1,3}) )?|(?P<protocol>\d+)\()`)},
	{name: "Barracuda", sign: "|", pattern: groups(`: [A-Z]+\|{protocol}\|[^|]*\|{source}\|{source_port}\|[^|]*\|{target}\|{target_port}\|`)},
	{name: "PortSentry", sign: " Host: ", pattern: groups(`^\s*(?P<time>\d{10}) - [\d/: ]+ Host: [^\s/]+/{source} Port: {target_port} {protocol} `)},
	{name: "Cowrie's text", sign: "New connection: ", pattern: groups(`New connection: {source} \({target}\) \[session`)},
	{name: "fail2ban", sign: "fail2ban.", pattern: groups(`\[[\w-]+\] (?:Restore Ban|Ban|Found) {source}(?: - (?P<time>[\d :-]+))?$`)},
	{name: "fast.log", sign: "[**]", eitherWay: true, pattern: groups(`\[\*\*\].*\{(?P<protocol>[\w-]+)\} {source} -> {target}$`)},
	{name: "psad", sign: "scan detected", pattern: groups(`: {source} -> {target} {protocol}: \[{target_port}\](?P<packet>[^\[]*)$`)},
	{name: "filterlog", sign: ",0x", pattern: groups(filterlog + `(?:,(?P<source_port>\d+),(?P<target_port>\d+),\d+(?:,(?P<flags>[A-Z]+))?|` +
		`,(?P<icmp_type>[a-z]+)|,|$)`)},
	{name: "Palo Alto's traffic", sign: ",TRAFFIC,", pattern: groups(`,TRAFFIC` + paloAlto)},
	{name: "Palo Alto's threat", sign: ",THREAT,", pattern: groups(`,THREAT` + paloAlto + `(?:{cell},){5}(?P<direction>[^,]*)`)},
	{name: "AWS flow log", sign: " eni-", eitherWay: true, pattern: groups(`\b\d \w+ eni-\w+ {source} {target} {source_port} {target_port} ` +
		`{protocol} \d+ \d+ (?P<time>\d{10}) (?P<end>\d{10}) (?:ACCEPT|REJECT) OK`)},
	{name: "Azure's flow log", sign: ",", pattern: groups(`^(?P<time>\d{10,13}),{source},{target},{source_port},{target_port},{protocol},[IO],[A-E]\b`)},
	{name: "Zeek's conn.log", sign: "\tC", pattern: groups(`^(?P<time>\d{10}\.\d+)\tC\w+\t{source}\t(?P<icmp_type>{source_port})\t{target}\t` +
		`{target_port}\t{protocol}\t(?:\S+\t){4}{zeek_state}\t(?:[TF-]\t){1,2}\d+\t(?P<zeek_history>\S+)`)},
	{name: "Windows firewall", sign: " - ", pattern: groups(` (?:ALLOW|DROP) {protocol} {source} {target} (?:{source_port} {target_port}|- -) ` +
		`\d+ (?P<flags>\S+) \S+ \S+ \S+ (?P<icmp_type>\S+) `)},
	{name: "ASA's inbound connection", sign: "Built in", pattern: groups(`Built inbound {protocol} connection (?P<connection>\d+) for ` + asaSource + ` to ` + asaTarget)},
	{name: "ASA's outbound connection", sign: "Built out", pattern: groups(`Built outbound {protocol} connection (?P<connection>\d+) for ` + asaTarget + ` to ` + asaSource)},
	{name: "ASA's ICMP", sign: " faddr ", pattern: groups(`Built (?P<packet>(?:inbound {protocol} connection for faddr {source}/\S+ gaddr {target}|` +
		`outbound {protocol} connection for faddr {target}/\S+ gaddr {source})/.*)`)},
	{name: "ASA's ICMP error", sign: "ICMP error", pattern: groups(`ICMP error message: {protocol} src [\w-]+:{source} dst [\w-]+:{target} ` +
		`\(type (?P<icmp_type>\d+)`)},
	// This line has the outer end first, whichever began the connection.
	{name: "ASA's teardown", sign: "Teardown ", pattern: groups(`Teardown {protocol} connection (?P<connection>\d+) for [\w-]+:{address}/{port}\S* to [\w-]+:{address}/{port}`)},
	{name: "ASA's translation", sign: " translation from ", pattern: groups(`(?:Built|Teardown) (?:dynamic|static) (?:\w+ )?translation from `)},
	{name: "Cisco IOS", sign: "ACCESSLOG", pattern: groups(`list \S+ \w+ {protocol} {source}(?:\({source_port}\))? (?:\([^)]*\) )?-> ` +
		`{target}(?:\({target_port}\)| \((?P<icmp_type>\d+)/\d+\))?, (?P<count>\d+) packet`)},
	{name: "MikroTik's NAT", sign: ", NAT ", pattern: groups(`proto (?P<packet>{protocol}(?: \([^)]*\))?), {source}->{target}, NAT ` +
		`(?:\({nat_source}->{nat_source}\)|[^\s>]+)->(?:\({nat_target}->{nat_target}\))?`)},
	{name: "Team Cymru", sign: "|", pattern: groups(`^\w+\|{source}\|\d+\|(?P<time>\d{4}-[^|]+)\|(?: ?(?:port: {source_port}|protocol: {protocol}|` +
		`dest_addr: {target}|(?:dest_port|destination_port_numbers): {target_port}|[^;|]*);)*`)},
}

// groups returns a pattern in which {ROLE} stands for a group with that role's kind of value, and
// {cell} for any cell of CSV.
func groups(expr string) lazy.Pattern {
	return sync.OnceValue(func() *regexp.Regexp {
		for role, f := range roleNames {
			name, value := strings.ReplaceAll(role, "-", "_"), `\w+`
			if f.IsAddress() || f == field.NATSource || f == field.NATTarget {
				value = `(?:\[[\da-fA-F.:]+\]|\d+\.\d+\.\d+\.\d+)(?::\d+)?|[\da-fA-F]*:[\da-fA-F]*:[\da-fA-F.:]*`
			}
			expr = strings.ReplaceAll(expr, "{"+name+"}", "(?P<"+name+">"+value+")")
		}
		return regexp.MustCompile(strings.ReplaceAll(expr, "{cell}", `(?:"[^"]*"|[^,"]*)`))
	})
}

// splitFormat returns the fields of a line in one of lineFormats, each with its role, or nil.
func splitFormat(line string) (*split.Record, *lineFormat) {
	for i := range lineFormats {
		f := &lineFormats[i]
		if !strings.Contains(line, f.sign) {
			continue
		}
		m := f.pattern().FindStringSubmatchIndex(line)
		if m == nil || !split.IsHeader(line[:m[0]]+" ") {
			continue
		}
		if f.name == forwardedRequest && m[1] <= endOfUserAgent(line) {
			continue
		}
		v := &split.Record{Text: line, Around: line[:m[0]]}
		for n, name := range f.pattern().SubexpNames() {
			if name != "" && m[2*n] >= 0 {
				v.Fields = append(v.Fields, split.Field{Key: name, Value: values.Cell(line[m[2*n]:m[2*n+1]]),
					Kind: roleNames[strings.ReplaceAll(name, "_", "-")]})
			}
		}
		return v, f
	}
	return nil, nil
}
