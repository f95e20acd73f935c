package reading

import "testing"

// Promise: what a client or an attacker wrote into a log gives a row no count, protocol or port.
func TestTextOfOthersStaysText(t *testing.T) {
	const (
		web    = `$A - - [14/Mar/2026:09:26:53 +0000] `
		sshd   = at + "host sshd[7]: "
		client = "03-14T09:26:53 A>*"
		login  = "03-14T09:26:53 A:40112>*"
	)
	for _, text := range []string{"x11", "(X11; Linux)", `\x16\x03`, "/tags/icmp", "esp", "a 500 times", "a dport=22", "a count=9 proto=udp",
		"to port 22", "23/tcp", "SYN ACK", "port 51,234"} {
		check(t, desk, [][2]string{
			{web + `"GET / HTTP/1.1" 200 5 "-" "` + text + `"`, client},
			{web + `"` + text + `" 400 5 "-" "a \" ` + text + `"`, client},
			{`$A - ` + text + ` [14/Mar/2026:09:26:53 +0000] "GET / HTTP/1.1" 401 5`, client},
			{at + `[error] 7#7: *5 open() "/www/` + text + `" failed, client: $A, request: "GET /` + text + `"`, client},
			{at + "[core:error] [client $A:40112] AH00126: Invalid URI in request " + text, login},
			{sshd + "Invalid user " + text + " from $A port 40112", login},
			{sshd + "Failed password for invalid user " + text + " from $A port 40112 ssh2", login},
			{sshd + "Connection closed by invalid user " + text + " $A port 40112 [preauth]", login},
			{sshd + "Received disconnect from $A port 40112:11: " + text, login},
			{sshd + "Bad protocol version identification '" + text + "' from $A port 40112", login},
		})
	}
	check(t, desk, [][2]string{
		{web + `"GET /udp/$D:1234 HTTP/1.1" 400 5`, client},
		{sshd + "Invalid user a from $D port 22 from $A port 40112", login},
		{at + `ftpd: unknown command "udp 500 times dport=22" from $A`, client},
		{at + `login from $A agent="Mozilla/5.0 (X11; udp)"`, client},
		{at + "x230 sshd[7]: Failed password for root from $A port 40112 ssh2", login},
		{at + "gre dovecot: login failed for user esp from $A port 40112", login},
		{at + "$A -> $B GET /tags/icmp/x11", "03-14T09:26:53 A>B"},
		{at + "$A -> $B http://a.example/udp", "03-14T09:26:53 A>B"},
		// The writer's own words still count.
		{at + "tcp scan: $A:40112 -> $B:22 (x40)", ssh + " x40"},
		{at + `$A:40112 -> $B port "22" protocol "TCP"`, ssh},
		{at + `$B logged "TCP $A:40112 -> $B:22"`, ssh},
	})
}

// Promise: a port with a thousands comma is read whole, or refused where it may be a list.
func TestPortsWithCommas(t *testing.T) {
	const kibana, row = "Mar 14, 2026 @ 09:26:53.000", "03-14T09:26:53 A:40112>B:8443"
	check(t, desk, [][2]string{
		{kibana + " source.ip: $A source.port: 40,112 destination.ip: $B destination.port: 8,443", row + " ?z"},
		{kibana + " $A:40,112 -> $B:8,443", row + " ?z"},
		{at + "\t$A\t40,112\t$B\t8,443", row + " ?r"},
		{"@timestamp " + kibana + "\nsource.ip $A\nsource.port 40,112\ndestination.ip $B\ndestination.port 8,443", row + " ?z"},
		{at + "$A -> $B:8,080", "03-14T09:26:53 A>B:8080"},
		{at + "$A -> $B port 22,443", "line 1 refused: unreadable"},
		{at + "$A -> $B 12,345 attempts", "03-14T09:26:53 A>B x12345"},
	})
}

// Promise: the number of an autonomous system is no port.
func TestTeamCymru(t *testing.T) {
	const start = "bruteforce|$A|64500|2026-03-14 09:26:53|"
	check(t, desk, [][2]string{
		{start + "destination_port_numbers: 22;port: 40112;protocol: 6;|EXAMPLE, XA", "03-14T09:26:53 TCP A:40112>*:22 ?z"},
		{start + "ssh;|ESP, XA", "03-14T09:26:53 A>* ?z"},
	})
}
