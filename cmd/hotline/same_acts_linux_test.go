package main

import (
	"fmt"
	"log/slog"
	"os"
	"strings"
	"testing"
	"time"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/ops/node"
	"example.org/hotline/testnet/network"
)

// This file has the story and the acts of TestSameAnswersSignTheSameAtEachDoor. We are XA, XD is an
// adviser, and each state lists one network.

const (
	fromUsToXB   = "198.51.100.7:40001 -> 203.0.113.1:443"
	moreToXB     = "198.51.100.8:40002 -> 203.0.113.2:22"
	fromUsToXC   = "198.51.100.9:40003 -> 192.0.2.1:443"
	fromXBToUs   = "203.0.113.9:50731 -> 198.51.100.66:22"
	fromXCToUs   = "192.0.2.9:50732 -> 198.51.100.67:22"
	fromXBToXC   = "203.0.113.20:50733 -> 192.0.2.20:22"
	toNobody     = "198.51.100.7:40004 -> 198.18.0.1:443"
	callToServer = "203.0.113.31:50001 -> 198.51.100.30:443"
	secretHost   = "pump-gw.example" // XB has told us under RED
)

// signingStory is a network in which XA has something to answer, follow up or release for each act.
type signingStory struct {
	*openDesk
	ids   map[string]string
	seats map[string]*seat
}

func (s *signingStory) expand(text string) string {
	return os.Expand(text, func(name string) string {
		if s.ids[name] == "" {
			panic("the story has no " + name)
		}
		return s.ids[name]
	})
}

// seatOf returns the seat of a trial's officer, for the subtest t.
func (s *signingStory) seatOf(t *testing.T, x *trial) *seat {
	at, desk := *s.seats[x.officer], *s.openDesk
	desk.T, at.openDesk = t, &desk
	return &at
}

// say has an officer sign a statement or a draft, and keeps its id under a name.
func (s *signingStory) say(name, by, command string, more ...string) string {
	s.Helper()
	s.ids[name] = s.sign(by, append(strings.Fields(s.expand(command)), more...)...)
	return s.ids[name]
}

// draft is say for a draft of a party's operator.
func (s *signingStory) draft(name, party, command string, more ...string) string {
	s.Helper()
	return s.say(name, party+"-O1", command, append(more, "--releaser", party+"-R1")...)
}

func (s *signingStory) sayByTwo(name, party, command string, more ...string) string {
	s.Helper()
	id := s.draft(name, party, command, more...)
	s.run(party+"-R1", "release", id, "--yes")
	return id
}

// queueHit has XA's sensor see an attack, and returns the key of the hit.
func (s *signingStory) queueHit(source, target string) string {
	s.Helper()
	line := fmt.Sprintf(`{"timestamp":%q,"event_type":"alert","src_ip":%q,"dest_ip":%q,"proto":"TCP","alert":{"signature":"Scan"}}`,
		time.Now().UTC().Format("2006-01-02T15:04:05.000000-0700"), source, target)
	return s.sign("XA-O1", "detect", "--all", "--from", "suricata", s.writeFile("eve.json", line+"\n"))
}

const notifiable = " --verdict notifiable --answer yes,yes,yes,yes --nature attack --category other --relation origin --state ongoing"

func tellStory(t *testing.T, d dice) *signingStory {
	s := &signingStory{ids: map[string]string{}, seats: map[string]*seat{}}
	s.openDesk = newOpenDesk(t, func(o *network.Options) {
		o.Parties, o.Terms, o.Territory = 4, patientTerms(), []string{"198.51.100.0/24"}
		o.Members = func(m []hotline.Member) { m[3].Adviser = true }
		lateAtOnce(o)
	})
	for party, network := range map[string]string{"XA": "198.51.100.0/24", "XB": "203.0.113.0/24", "XC": "192.0.2.0/24"} {
		s.run(party+"-O1", "networks", "send", s.writeFile("networks.txt", network+"\n"))
	}
	s.say("late", "XB-L1", "send text --to XA --precedence ROUTINE --text Late.")
	label := func() string { return "--tlp=" + d.pick("RED", "AMBER+STRICT", "AMBER") }
	urgency := func() string { return "--precedence=" + d.pick("FLASH", "IMMEDIATE", "PRIORITY") }

	// What we have seen and said.
	s.say("detected", "XA-O1", "adopt --text Scans.", "--observation", fromUsToXB, label(), urgency())
	s.say("detectedTwo", "XA-O1", "adopt --text Two.", "--observation", moreToXB, "--observation", fromUsToXC)
	s.say("detectedOnUs", "XA-O1", "adopt --text Inbound.", "--observation", fromXBToUs)
	for _, name := range []string{"assessed", "warned", "drafted"} {
		s.say(name, "XA-O1", "adopt --text "+name, "--observation", fromUsToXB, "--observation", moreToXB, label(), urgency())
		s.say("assessment", "XA-O1", "assess $"+name+" --notify XB --note Look. --title Scans --indicator bad.example"+notifiable)
	}
	s.sayByTwo("alert", "XA", "send alert $warned --text Scans.")
	s.say("server", "XA-O1", "adopt --text Calls. --precedence FLASH --attacker 198.51.100.30", "--observation", callToServer)
	s.say("assessment", "XA-O1", "assess $server --notify XB --incident c2-server"+notifiable)
	s.say("alertAlone", "XA-R1", "send alert $server --text Calls.")
	s.say("ourText", "XA-L1", "send text --to XB --text Hello.", label(), urgency())
	s.sayByTwo("ourRequest", "XA", "inquire --to XB --request stop --question Yours?", "--observation", fromXBToUs, urgency())
	s.arrives("XD", s.sayByTwo("admission", "XA", "admit $alert --adviser XD --text Well? --precedence PRIORITY"))
	s.ids["hit"] = s.queueHit("198.51.100.12", "203.0.113.12")
	s.ids["hitOnUs"] = s.queueHit("203.0.113.13", "198.51.100.13")

	// What XB has said.
	s.sayByTwo("request", "XB", "inquire --to XA --request stop,trace --pass-on --question Yours? --precedence FLASH",
		"--question", casefile.PhraseLives, "--observation", "198.51.100.40:40040 -> 203.0.113.40:443")
	s.sayByTwo("forwarded", "XB", "inquire --to XA --request stop --question Yours? --precedence FLASH",
		"--question", casefile.PhraseLives, "--observation", "198.51.100.41:40041 -> 203.0.113.41:443")
	s.sayByTwo("secret", "XB", "inquire --to XA --tlp RED --question Whose? --indicator "+secretHost, urgency())
	s.say("theirCase", "XB-O1", "adopt --text Bots.", "--observation", "203.0.113.50:50050 -> 198.51.100.50:22", label(), urgency())
	s.say("assessment", "XB-O1", "assess $theirCase --notify XA"+notifiable)
	s.sayByTwo("theirAlert", "XB", "send alert $theirCase --text Bots.")
	s.say("consult", "XB-A1", "send consult --to XA --text Talk.", label(), urgency())
	s.say("help", "XB-O1", "send assistance-request --to XA --form legal --text Help.", label(), urgency())
	s.say("helped", "XB-O1", "send assistance-request --to XA --form training --text Teach.", label(), urgency())
	s.ids["question"] = s.ask("XB", "XA", label(), urgency())
	s.arrives("XA", s.ids["question"])
	s.say("approval", "XA-A1", "send assistance-response $helped --disposition approved --text Yes.")
	s.sayByTwo("leadsOn", "XA", "reply $forwarded --outcome stop=leads-on --leads-to XC")
	s.newest("XB", hotline.KindEscalation)
	s.acknowledge("XA", s.ids["late"])

	// What waits for a release.
	s.draft("draftAlert", "XA", "send alert $drafted --text Scans.")
	s.draft("draftReply", "XA", "reply $secret --disposition interim --text Soon.")
	s.draft("draftDoubt", "XA", "inquire --to XC --question Yours? --tlp AMBER --despite passed-on,stricter-value --indicator "+secretHost)

	s.ids["log"] = s.writeFile("flood.log", floodLog())

	end := time.Now()
	for _, a := range drawnActs {
		if s.seats[a.by] == nil {
			s.seats[a.by] = s.sit(a.by, end)
		}
	}
	return s
}

// floodLog returns an access log with more sources in XB than fit a request, and a few in XC.
func floodLog() string {
	var log strings.Builder
	at := time.Now().Add(-time.Minute).UTC().Format("02/Jan/2006:15:04:05 -0700")
	for network, sources := range map[string]int{"203.0.113": 90, "192.0.2": 5} {
		for n := range sources {
			line := fmt.Sprintf("%s.%d - - [%s] \"GET / HTTP/1.1\" 200 512\n", network, 100+n, at)
			log.WriteString(strings.Repeat(line, 1+n%4))
		}
	}
	return log.String()
}

// tellOfQuestionToAll makes the story of a tally, which needs more parties than one statement can
// address. Only the asker's node runs.
func tellOfQuestionToAll(t *testing.T) *signingStory {
	s := &signingStory{openDesk: &openDesk{T: t, scene: new(scene)}, ids: map[string]string{}}
	dir := t.TempDir()
	t.Cleanup(func() { s.must(s.close()) })
	net, err := network.New(network.Options{Dir: dir, Parties: hotline.MaxAddressees + 2, Nodes: 1, Terms: patientTerms(),
		Suite: hotline.Suite3})
	s.must(err)
	s.net = net

	asker := net.Party("XA")
	n, err := node.Open(s.nodeConfig(asker.Code), node.Options{Passphrase: []byte(network.Passphrase),
		Logger: slog.New(slog.DiscardHandler), Fatal: func(err error) { t.Error(err) }})
	s.must(err)
	s.nodes = map[hotline.Party]*node.Node{asker.Code: n}
	s.await("the documents in XA's log", func() (string, bool) {
		v, err := asker.Officer("L1").Status(t.Context())
		return fmt.Sprint(err), err == nil && len(v.Peers) == len(net.Parties)-1
	})

	s.ids["question"] = s.ask("XA", "all")
	s.seats = map[string]*seat{"XA-A1": s.sit("XA-A1", time.Now().Add(2*time.Hour))} // it has closed
	return s
}

func verbOf(k hotline.Kind) []string {
	switch verb := cli.TopLevelCommands[k]; {
	case k == hotline.KindQuestion:
		return []string{"question", verb}
	case verb != "":
		return []string{verb}
	}
	return []string{"send", k.String()}
}

// commonAnswers are drawn for each form that has the field.
var commonAnswers = choices{
	"precedence": {"FLASH", "IMMEDIATE", "PRIORITY", "ROUTINE"},
	"tlp":        {"RED", "AMBER+STRICT", "AMBER", "GREEN"},
	"seat":       {"", "", "technical", "both"},
	"text":       someTexts,
	"title":      {"Scans of controllers"},
	"severity":   {"low", "critical"},
	"sector":     {"health", "energy|water"},
	"advice":     {"patch", "block-source|isolate"},
	"indicator":  {"worse.example", "198.51.100.99", secretHost},
	"measures":   {"The host is isolated."},
}

var (
	someTexts   = []string{"Please look.", "Please look.", "Veuillez vérifier.", "Проверьте, пожалуйста.", "It is about " + secretHost + "."}
	addressee   = []string{"XB", "XB", "XB", "XC", "XC", ""}
	ourReleaser = []string{"XA-R1", "XA-R1", "XA-R1", ""}
	anyState    = []string{"ongoing", "contained", "ended", ""}
	anyStatus   = []string{"ACTUAL", "EXERCISE"}
	outbound    = []string{fromUsToXB, fromUsToXB + "|" + moreToXB, fromUsToXB + "|" + fromUsToXC, fromXBToUs, toNobody}
	furtherRows = []string{"198.51.100.77:40077 -> 203.0.113.1:443", "203.0.113.32:50002 -> 198.51.100.30:443", fromUsToXC}
	ourAlerts   = []string{"$alert", "$alertAlone"}
	inSomeCase  = choices{"case": {"$alert", "$secret", "$theirAlert", "$request"}}

	aQuestion = choices{"about": {""}, "to": {"XB"}, "question": {"Is it yours?"}, "releaser": {"XA-R1"}}
	aWarning  = choices{"answer": {"yes,yes,yes,yes"}, "state": {"ongoing"}, "releaser": {"XA-R1"}}
	noFacts   = choices{"title": nil, "severity": nil, "sector": nil, "advice": nil, "indicator": nil, "measures": nil}

	judgement = choices{"answer": {"yes,yes,yes,yes", "yes,yes,yes,yes", "yes,no,yes,yes", "no,no,no,no"},
		"nature": {"attack", "accident"}, "category": {"other", "critical-infrastructure"}, "relation": {"origin", "transit"},
		"state": {"ongoing", "ongoing", "contained", "ended", ""}}
)

var drawnTally = drawnAct{kind: hotline.KindTally, by: "XA-A1", about: []string{"$question"}}

var drawnActs = []drawnAct{
	{kind: hotline.KindDetection, by: "XA-O1", about: []string{"", "", "$hit", "$request", "$secret"},
		always: choices{"text": someTexts}, often: choices{"observation": outbound, "status": anyStatus}},
	{kind: hotline.KindAssessment, by: "XA-O1", about: []string{"$detected", "$detectedTwo", "$detectedOnUs"},
		always: judgement.and(choices{"verdict": {"notifiable"}, "notify": {"XB", "XB", "XC", "XB|XC", ""}}),
		often:  choices{"note": someTexts},
		stops:  map[string]choices{"we-are-attacked": {"about": {"$detectedOnUs"}, "notify": {"XB"}, "state": {"ongoing"}}}},
	{kind: hotline.KindAlert, by: "XA-O1", about: []string{"$assessed"},
		always: choices{"releaser": ourReleaser}, often: choices{"to": {"XB", "XC"}, "state": anyState},
		stops: map[string]choices{"misdirected": {"to": {"XC"}}}},
	{kind: hotline.KindText, by: "XA-L1", always: choices{"to": addressee, "text": someTexts},
		often: inSomeCase.and(choices{"status": anyStatus}),
		stops: map[string]choices{"passed-on": {"to": {"XC"}, "text": {"Is " + secretHost + " yours?"}, "case": nil},
			"stricter-value": {"to": {"XB"}, "text": {"It is " + secretHost}, "tlp": {"GREEN"}},
			"wider-label":    {"to": {"XB"}, "case": {"$secret"}, "tlp": {"AMBER"}}}},
	{kind: hotline.KindText, name: "phrase", by: "XA-L1",
		always: choices{"to": {"XB"}, "case": {"$theirAlert", "$ourRequest"},
			"text": {casefile.Phrase(hotline.TrafficContinues), casefile.Phrase(hotline.TrafficEnded), casefile.PhraseLives}}},
	{kind: hotline.KindRatification, by: "XA-A1", about: []string{"$alertAlone"}},
	{kind: hotline.KindSupplement, by: "XA-O1", about: ourAlerts, always: choices{"releaser": ourReleaser, "text": someTexts},
		often: choices{"observation": furtherRows, "state": anyState, "impact": {"Two pumps stood still."}},
		stops: map[string]choices{"attacker-end": {"about": {"$alertAlone"}, "observation": furtherRows[:1]}}},
	{kind: hotline.KindSupplement, name: "correction", by: "XA-O1", about: []string{"$alert"},
		always: choices{"releaser": ourReleaser, "text": someTexts, "wrong": {"198.51.100.8", "bad.example"}}},
	{kind: hotline.KindProgress, by: "XA-O1", about: ourAlerts, always: choices{"releaser": ourReleaser, "text": someTexts},
		often: choices{"observation": furtherRows, "state": anyState}},
	{kind: hotline.KindFinal, by: "XA-O1", about: ourAlerts, always: choices{"releaser": ourReleaser, "text": someTexts, "state": anyState},
		often: choices{"observation": furtherRows, "ended": {inUTC(-time.Hour)}, "cause": {"A weak password."}}},
	{kind: hotline.KindInformation, by: "XA-O1", always: choices{"to": addressee, "text": someTexts, "state": anyState},
		often: inSomeCase.and(choices{"observation": {fromUsToXB, fromXBToUs}})},
	{kind: hotline.KindInformation, name: "word of a victim", by: "XA-O1",
		always: choices{"to": {"XB"}, "case": {"$theirAlert", "$ourRequest"}, "traffic": {"ended", "continues"}},
		often:  noFacts},
	{kind: hotline.KindAdvanceNotice, by: "XA-O1",
		always: choices{"to": addressee, "activity": {"scan", "takedown"}, "begins": {inDays(1), inUTC(time.Hour)},
			"until": {inDays(2), inUTC(72 * time.Hour)}}, often: choices{"network": {"198.51.100.64/28"}, "status": anyStatus}},
	{kind: hotline.KindThirdPartyReport, by: "XA-O1",
		always: choices{"to": {"XC", "XC", "XB", ""}, "concerned": {"XB"}, "text": someTexts, "observation": {fromXBToXC, fromXBToUs, ""},
			"state": anyState}},
	{kind: hotline.KindAssistanceRequest, by: "XA-O1",
		always: choices{"to": addressee, "form": {"legal", "technical|training"}, "text": someTexts}, often: inSomeCase},
	{kind: hotline.KindAssistanceResponse, by: "XA-A1", about: []string{"$help"},
		always: choices{"disposition": {"approved", "denied", "pending"}, "text": someTexts}},
	{kind: hotline.KindAssistanceDelivered, by: "XA-O1", about: []string{"$helped"}, always: choices{"text": someTexts}},
	{kind: hotline.KindConsult, by: "XA-A1", always: choices{"to": addressee, "text": someTexts},
		often: inSomeCase.and(choices{"means": {"The voice line"}, "proposed": {inUTC(5 * time.Hour)}})},
	{kind: hotline.KindDispute, by: "XA-A1", about: []string{"$theirAlert", "$secret", "$request"}, always: choices{"text": someTexts}},
	{kind: hotline.KindSuspension, by: "XA-A1",
		always: choices{"to": addressee, "disposition": {"suspended", "resumed"}, "text": someTexts}, often: inSomeCase},
	{kind: hotline.KindLateReason, by: "XA-O1", about: []string{"$late"},
		always: choices{"reason": {"staff", "technical"}, "text": someTexts}, often: choices{"tell": {"true"}}},
	{kind: hotline.KindHandover, by: "XA-L1", always: choices{"releaser": {"XA-L2", "XA-O1", ""}, "text": someTexts},
		often: choices{"seat": nil}},
	{kind: hotline.KindInquiry, by: "XA-O1", about: []string{"", "", "$hitOnUs"},
		always: choices{"to": addressee, "releaser": ourReleaser, "question": {"Is it yours?", "Is it yours?", ""},
			"observation": {fromXBToUs, fromXBToUs + "|" + fromXCToUs, fromUsToXB, ""}},
		often: choices{"request": {"stop", "stop|preserve-logs"}, "pass-on": {"true"}, "text": nil, "status": anyStatus},
		stops: map[string]choices{"we-are-origin": aQuestion.and(choices{"observation": {fromUsToXB}}),
			"not-blocked":   aQuestion.and(choices{"observation": {fromXBToUs}, "indicator": {"198.51.100.64/28"}}),
			"other-sources": aQuestion.and(choices{"observation": {fromXBToUs + "|" + fromXCToUs}, "to": {"XB|XC"}})}},
	{kind: hotline.KindInquiry, name: "request about a break-in and a call", by: "XA-O1",
		always: choices{"to": {"XB"}, "releaser": ourReleaser, "question": {"Is it yours?"}, "attacker": {"203.0.113.80"},
			"observation": {"203.0.113.77:51877 -> 198.51.100.60:443|198.51.100.60:49822 -> 203.0.113.80:8443"},
			"incident":    {"c2-server"}}},
	{kind: hotline.KindInquiry, name: "forwarded request", by: "XA-O1", page: "write/hotline/inquiry?about=$leadsOn",
		always: choices{"to": {"XC"}, "releaser": ourReleaser, "onward": {"$forwarded"}}, often: choices{"text": nil}},
	{kind: hotline.KindReply, by: "XA-O1", about: []string{"$request"},
		always: choices{"releaser": ourReleaser, "outcome": {"stop=done|trace=not-found", "stop=working|trace=done", "stop=done|trace=done"}}},
	{kind: hotline.KindReply, name: "reply in words", by: "XA-O1", about: []string{"$consult"},
		always: choices{"releaser": ourReleaser, "disposition": {"interim", "final"}, "text": someTexts},
		often:  choices{"attendance": {"take-part", "another-time"}}},
	{kind: hotline.KindQuestion, by: "XA-A1",
		always: choices{"to": {"XB", "XB|XC", "all", "all"}, "matter": {"joint-assessment", "other"}, "text": someTexts,
			"closes": {inDays(2), inUTC(5 * time.Hour)}, "option": {"Now|Later|Never", ""}, "share": {"2/3", "1/2", ""}}},
	{kind: hotline.KindPosition, by: "XA-A1", about: []string{"$question"},
		always: choices{"choice": {"1", "2"}, "confidence": {"low", "high"}}},
	{kind: hotline.KindEvidence, by: "XA-O1", about: []string{"$alert", "$theirAlert", "$secret"},
		always: choices{"releaser": ourReleaser, "obtained": {"sensors", "public"}, "text": someTexts, "state": anyState},
		often:  choices{"to": {"XB", "XC"}}},
	{kind: hotline.KindAdmission, by: "XA-O1", about: []string{"$alertAlone", "$admission", "$request"},
		always: choices{"releaser": ourReleaser, "adviser": {"XD", "XD", ""}, "text": someTexts},
		often:  choices{"withhold": {"text", "nothing"}}},
	{kind: hotline.KindFinding, by: "XD-A1", about: []string{"$admission"},
		always: choices{"confidence": {"low", "high"}, "text": someTexts, "state": anyState}},
	{kind: hotline.KindRetract, by: "XA-O1", about: []string{"$alert", "$ourText", "$ourRequest"},
		always: choices{"releaser": ourReleaser, "reason": {"mistaken", "twice"}, "text": someTexts}},

	{kind: hotline.KindAlert, name: "warn", by: "XA-O1", verb: "warn", page: "warn/hotline?about=",
		always: judgement.and(choices{"observation": outbound, "to": {"", "", "XB", "XB", "XC"}, "text": someTexts}),
		often:  choices{"releaser": ourReleaser, "status": anyStatus},
		stops: map[string]choices{"misdirected": aWarning.and(choices{"observation": {fromUsToXB}, "to": {"XC"}}),
			"we-are-attacked": aWarning.and(choices{"observation": {fromXBToUs}, "to": {"XB"}})}},
	{kind: hotline.KindAlert, name: "warn of a subject", by: "XA-O1", verb: "warn", page: "warn/hotline?about=",
		about:  []string{"$hit", "$request", "$secret", "$detected", "$detectedTwo"},
		always: judgement, often: choices{"to": addressee, "releaser": ourReleaser}},
	{kind: hotline.KindAlert, name: "warn of a server", by: "XA-O1", verb: "warn", page: "warn/hotline?about=",
		always: judgement.and(aWarning).and(choices{"observation": {callToServer}, "incident": {"c2-server"}, "to": {"XB"},
			"attacker": {"198.51.100.30"}}),
		stops: map[string]choices{"attacker-end": {"attacker": nil}}},
	{kind: hotline.KindInquiry, name: "flood", by: "XA-O1", verb: "inquire --by-state", page: "flood/hotline",
		always: choices{"observations": {"$log"}, "server": {"198.51.100.80"}, "min-count": {"1", "1", "3"}, "releaser": ourReleaser},
		often: choices{"precedence": commonAnswers["precedence"], "tlp": commonAnswers["tlp"], "title": {"A flood"},
			"status": anyStatus, "request": {"stop", "stop|preserve-logs"}, "question": {"Is it yours?"}}},
	{kind: hotline.KindAlert, name: "release", by: "XA-R1", verb: "release", page: "release/hotline/",
		about: []string{"$draftAlert", "$draftAlert", "$draftReply"}, stops: map[string]choices{"passed-on": {"about": {"$draftDoubt"}}}},
	{kind: hotline.KindAcknowledgement, name: "acknowledgement", by: "XA-L1", verb: "ack", page: "acknowledge/hotline/",
		about: []string{"$theirAlert", "$secret", "$request", "$consult"}},
	{kind: hotline.KindAcknowledgement, name: "acknowledgement in bulk", by: "XA-L1", verb: "ack --from", page: "review/hotline/",
		about: []string{"XB"}},
	{kind: hotline.KindAcknowledgement, name: "acknowledgement of a case", by: "XA-L1", verb: "ack --case", page: "review/hotline/XB/",
		about: []string{"$secret", "$request"}},
}
