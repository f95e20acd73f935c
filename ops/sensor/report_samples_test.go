package sensor

import (
	"fmt"
	"strings"
)

// The ids that STIX 2.1 gives to TLP labels.
const (
	redMarking   = "marking-definition--5e57c739-391a-4eb3-b6be-7d15ca92d5ed"
	amberMarking = "marking-definition--f88d31f6-486f-44da-b317-01333bde0b82"
	greenMarking = "marking-definition--34098fce-860f-48ae-8e50-ebd3cc5e41da"
)

// sampleReports returns small reports by name, each with one way to state a label, a role or an
// address.
func sampleReports() map[string]string {
	join := func(parts ...string) string { return strings.Join(parts, ",") }
	marked := func(ids ...string) string { return `,"object_marking_refs":["` + strings.Join(ids, `","`) + `"]` }
	listed := func(address, more string) string {
		return fmt.Sprintf(`{"type":"indicator","id":"indicator--%s","created":"2026-03-02T10:00:00Z",`+
			`"pattern":"[ipv4-addr:value = '%[1]s']"%s}`, address, more)
	}
	tags := func(names ...string) string { return `"Tag":[{"name":"` + strings.Join(names, `"},{"name":"`) + `"}]` }
	value := func(kind, relation, v, more string) string {
		return fmt.Sprintf(`{"type":%q,"object_relation":%q,"value":%q,"to_ids":true%s}`, kind, relation, v, more)
	}
	source := func(address string) string { return value("ip-src", "ip-src", address, "") }
	target := func(address string) string { return value("ip-dst", "ip-dst", address, "") }
	port := func(relation, n string) string { return value("port", relation, n, "") }
	attributes := func(list ...string) string { return `"Attribute":[` + join(list...) + `]` }
	object := func(name string, list ...string) string { return `{"name":"` + name + `",` + attributes(list...) + `}` }
	amberEvent := func(objects ...string) string {
		return mispEvent(tags("tlp:amber") + `,"Object":[` + join(objects...) + `]`)
	}
	const strict = "marking-definition--strict"
	return map[string]string{
		"stix-tlp-by-id": bundle(listed("own.11", marked(redMarking)), listed("own.12", marked(amberMarking))),
		"stix-tlp-as-statement": bundle(`{"type":"marking-definition","id":"`+strict+`",`+
			`"definition_type":"statement","definition":{"statement":"TLP:AMBER+STRICT"}}`,
			listed("own.14", marked(strict)), listed("own.15", marked(amberMarking, strict))),
		"stix-tlp-two": bundle(listed("own.13", marked(greenMarking, redMarking))),
		"misp-tlp-two": mispEvent(join(tags("tlp:red", "tlp:green"), attributes(source("own.18")))),
		"misp-tlp-of-attribute": mispEvent(join(tags("tlp:green"),
			attributes(value("ip-src", "", "own.16", ","+tags("tlp:red")), source("own.17")))),
		"misp-attribute-search": `{"response":{` + attributes(value("ip-src", "", "own.19", ","+tags("tlp:amber+strict")+
			`,"timestamp":"1772445600","Event":{"uuid":"e","info":"Servers of a loader","Orgc":{"name":"Team of XB"}}`)) + `}}`,
		"misp-victim": amberEvent(object("victim", value("ip-dst", "ip-address", "own.21", "")),
			object("ip-port", source("far.21"))),
		"misp-network-traffic": amberEvent(object("network-traffic", value("ip-src", "src_ip", "far.24", ""),
			value("ip-dst", "dst_ip", "own.24", ""), port("dst_port", "22"))),
		"stix-two-sources-one-target": bundle(indicator("[(network-traffic:src_ref.value = 'far.22' OR "+
			"network-traffic:src_ref.value = 'far.23') AND network-traffic:dst_ref.value = 'own.22']", "")),
		"misp-ddos-three-sources": amberEvent(object("ddos", source("own.25"), source("own.26"), source("192.0.2.27"),
			target("far.25"), port("dst-port", "443"))),
		"misp-domain-ip": mispEvent(join(tags("tlp:amber"), attributes(value("domain|ip", "", "loader.example|own.28", "")))),
		"stix-resolves-to": bundle(indicator("[domain-name:resolves_to_refs[*].value = 'own.29' OR "+
			"domain-name:resolves_to_refs[*].value = 'own.30']", "")),
		"stix-addresses-alone": bundle(`{"type":"ipv4-addr","id":"ipv4-addr--1","value":"own.31"` + marked(amberMarking) + `}`),
		"misp-time-in-object": amberEvent(object("network-connection", source("own.34"), target("far.34"),
			port("dst-port", "502"), value("datetime", "first-packet-seen", "2026-03-01T22:15:00Z", ""))),
		"stix-withdrawn": bundle(listed("own.35", `,"revoked":true`),
			listed("own.36", `,"valid_from":"2019-01-01T00:00:00Z","valid_until":"2019-02-01T00:00:00Z"`)),
		"misp-exercise":      mispEvent(join(tags("exercise:generic=\\\"comcheck\\\""), attributes(source("own.37")))),
		"stix-network":       bundle(listed("own.32/28", "")),
		"misp-object-search": `{"response":[{"Object":` + object("ip-port", value("ip-src", "ip-src", "own.33", `,"timestamp":"1772445600"`)) + `}]}`,
		"misp-nothing-found": `{"response":[]}`,
		"stix-comma-at-end":  "{\"type\": \"bundle\",\n\"objects\": [\n{\"type\": \"indicator\"},]}\n",
		"stix-1":             `<?xml version="1.0"?><stix:STIX_Package xmlns:stix="http://stix.mitre.org/stix-1" version="1.2"/>`,
	}
}
