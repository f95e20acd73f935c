package schema

// Table has a row for each field of a body that an officer gives. Exports list labels and
// paragraphs in this order.
var Table = withDefaults([]*Field{
	// The facts of an event.
	{Name: Nature, Codes: []string{"attack", "accident", "not-assessed"}, Neutral: "not-assessed", Decisive: true},
	{Name: Category, Codes: []string{"terrorist-use", "cybercrime", "critical-information-infrastructure",
		"critical-infrastructure", "other"}, Neutral: "other", Decisive: true},
	{Name: Relation, Help: "of our territory: ", Codes: []string{"origin", "transit", "hosting", "unknown"},
		Neutral: "unknown", Decisive: true},
	{Name: Actor, Codes: []string{"not-assessed", "non-state", "state-organ"}, Neutral: "not-assessed"},
	{Name: State, Codes: []string{"ongoing", "contained", "ended"}, Decisive: true},
	{Name: Title, Help: "the event in one line (suite 3)", Suite: 3, Feature: "title"},
	{Name: Incident, Help: "incident type (suite 3): ", Codes: incidentTypes, Suite: 3, Feature: "incident type"},
	{Name: Severity, Help: "severity of the event (suite 3): ", Codes: []string{"low", "medium", "high", "critical"},
		Suite: 3, Feature: "severity"},
	{Name: Ticket, Help: "your own ticket number (suite 3)", Suite: 3, Feature: "ticket number"},
	{Name: "sectors", Flag: "sector", Help: "target sector, may be given again: ", Codes: []string{"health",
		"emergency-response", "humanitarian", "civil", "energy", "nuclear", "water", "finance", "transport",
		"communications-internet-core", "elections", "government", "military"}},
	{Name: "indicators", Flag: Indicator, Help: "indicator, may be given again", Phrases: true},
	{Name: "typed_indicators", Suite: 3, Feature: "typed indicators"}, // derived from the indicators
	{Name: "networks", Flag: Network, Help: "origin network in CIDR notation, may be given again"},
	{Name: Measures, Help: "measures taken; in a final report, also against a recurrence", Heading: "Measures"},
	{Name: "help", Flag: HelpOffered, Help: "help offered", Heading: "Help"},
	{Name: Advice, Help: "what the reader should do (suite 3), may be given again: ", Codes: []string{
		"block-source", "check-targets", "patch", "change-credentials", "isolate", "preserve-logs",
		"search-indicators", "warn-operators"}, Suite: 3, Feature: "coded advice", Heading: "Advice"},
	{Name: Taken, Help: "what you have done (suite 3), may be given again: ", Codes: []string{"provider-told",
		"owner-told", "host-isolated", "traffic-blocked", "logs-preserved", "investigation-opened",
		"service-restored"}, Suite: 3, Feature: "coded measures", Heading: "Already done"},

	// Words.
	{Name: Text, Help: "your words"},
	{Name: "subject", Flag: Text, Help: "your words"},
	{Name: Note, Help: "words for the parties to notify: an automatic alert carries them"},
	{Name: Language, Help: "language of the text, as en or fr-CA"},

	// Reports and notices.
	{Name: "began", Help: "when the event began, as 2026-03-01T12:00:00Z", When: Past},
	{Name: "impact", Help: "effects of the event"},
	{Name: "outlook", Help: "assumed cause and foreseeable development"},
	{Name: Ended, Help: "when the event ended, as 2026-03-01T12:00:00Z", When: Past},
	{Name: "cause", Help: "cause of the event"},
	{Name: Activity, Codes: []string{"scan", "takedown", "exercise", "maintenance", "other"}},
	{Name: "from", Flag: "begins", Help: "when it begins, as 2026-03-01T12:00:00Z", When: AnyTime},
	{Name: "until", Help: "when it ends; a date alone includes that day, in UTC", When: Coming, IsEnd: true},
	{Name: Concerned, Help: "party that it concerns, may be given again"},

	// Requests and replies. A reply's details are asked for together with its outcomes.
	{Name: "questions", Flag: Question, Help: "a question, may be given again", Phrases: true},
	{Name: "preserved", Flag: PreservedUntil, When: Coming, IsEnd: true},
	{Name: Ground, Codes: []string{"needs-legal-request", "law-forbids", "too-little-information", "no-capacity",
		"other"}},
	{Name: "forms", Flag: "form", Help: "may be given again: ", Group: "assistance",
		Codes: []string{"technical", "legal", "financial", "training"}},
	{Name: "wanted", Help: "latest time at which help is useful; a date alone includes that day, in UTC", When: Coming, IsEnd: true},
	{Name: "means", Help: "voice line, or place of a meeting"},
	{Name: "proposed", Help: "time that you propose", When: Coming},

	// Questions, evidence and findings.
	{Name: "matter", Codes: []string{"joint-assessment", "repeated-lapses", "authorisation", "other"}},
	{Name: "options", Flag: Option, Help: "a possible answer, may be given again; the first one is the proposal",
		Phrases: true},
	{Name: "closes", Help: "latest time of a position that counts, as 2026-03-01T12:00:00Z; a date alone includes that day, in UTC", When: Coming, IsEnd: true},
	{Name: Share, Help: "share of all parties that the proposal needs, as 2/3"},
	{Name: Record, Help: "begin of the record of duties, as 2026-01-31T12:00:00Z; default: 90 days ago",
		When: AnyTime},
	{Name: Choice, Help: "option that your party chooses: its number or its words"},
	{Name: "confidence", Codes: []string{"low", "moderate", "high"}},
	{Name: "obtained", Codes: []string{"sensors", "examination", "affected", "third-party", "public", "other"}},
	{Name: "file", Flag: Attached, Help: "file on this machine that follows the evidence, sealed to its readers"},
	{Name: Adviser, Help: "code of the adviser: hotline documents lists the members"},
})

// numeric lists the coded fields that released programs print as numbers, on which scripts rely. It
// never grows.
var numeric = []string{"Progress.State", "AdvanceNotice.Activity", "AssistanceRequest.Forms", "Question.Matter",
	"Position.Confidence", "Evidence.Obtained", "Finding.Confidence"}

// namesakes lists the fields that have the JSON name of a row, but another meaning.
var namesakes = []string{"Tally.Rows"}

// incidentTypes are the types of the Reference Security Incident Taxonomy, version 1003, in its
// order. The class abusive-content is left out: states disagree on the control of content.
var incidentTypes = []string{
	"infected-system", "c2-server", "malware-distribution", "malware-configuration",
	"scanner", "sniffing", "social-engineering",
	"ids-alert", "brute-force", "exploit",
	"privileged-account-compromise", "unprivileged-account-compromise", "application-compromise",
	"system-compromise", "burglary",
	"dos", "ddos", "misconfiguration", "sabotage", "outage",
	"unauthorised-information-access", "unauthorised-information-modification", "data-loss", "data-leak",
	"unauthorised-use-of-resources", "copyright", "masquerade", "phishing",
	"weak-crypto", "ddos-amplifier", "potentially-unwanted-accessible", "information-disclosure",
	"vulnerable-system",
	"other", "undetermined",
	"test",
}
