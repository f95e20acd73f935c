package main

import "strings"

// The kinds that this program treats by name.
const (
	kindDetection       = 1
	kindAssessment      = 2
	kindAlert           = 3
	kindAcknowledgement = 6
	kindAutomaticAlert  = 8
	kindEscalation      = 9
	kindLineTest        = 11
	kindLineReply       = 12
	kindReject          = 13
	kindUnreadable      = 14
	kindDirectory       = 16
	kindConvention      = 17
	kindRetract         = 21
	kindReply           = 25
	kindResponse        = 28
	kindSuspension      = 34
	kindWatchTest       = 35
	kindPassedOn        = 39
	kindExplanation     = 43
)

// The letters of kind.traits.
const (
	opensCase    = 'o'
	delivered    = 'd'
	sealed       = 's'
	acknowledged = 'a'
	rejectable   = 'r'
)

// The letters of kind.authors.
var roleLetters = map[string]string{
	"operator": "O", "releaser": "R", "liaison": "L", "authority": "A", "technician": "T",
}

type keys []uint64

// A kind is a row of the table in CORE §4.
type kind struct {
	name      string
	authors   string // "group", "roots", or the roles of each author, with a comma between authors
	traits    string
	act       string
	must, may keys // header fields (CORE §3.2)
}

func (k kind) is(trait rune) bool { return strings.ContainsRune(k.traits, trait) }

func (k kind) roles() []string { return strings.Split(k.authors, ",") }

var kinds = map[uint64]kind{
	1:  {"detection", "O", "os", "alert", keys{16}, keys{30}},
	2:  {"assessment", "O", "s", "alert", keys{11, 12, 20, 17}, keys{21, 24, 25, 30}},
	3:  {"alert", "OR,R", "dsar", "alert", keys{11}, keys{12, 16, 17, 26, 30}},
	4:  {"ratification", "A", "dsr", "alert", keys{11, 12}, nil},
	5:  {"text", "ORLAT", "dsar", "ask", nil, keys{11, 12, 26}},
	6:  {"acknowledgement", "L", "dsr", "speak", keys{12}, keys{11, 26}},
	7:  {"ladder", "A", "", "speak", nil, keys{26}},
	8:  {"automatic-alert", "group", "dar", "alert", keys{11, 12, 14}, nil},
	9:  {"escalation", "group", "dr", "speak", keys{12, 14}, keys{11, 26}},
	10: {"non-delivery", "group", "", "speak", keys{12, 14, 22}, keys{11}},
	11: {"line-test", "group", "dr", "speak", keys{14}, nil},
	12: {"line-reply", "group", "dr", "speak", keys{12, 14}, nil},
	13: {"reject", "group", "d", "speak", keys{12, 14, 22}, keys{11}},
	14: {"unreadable", "group", "d", "speak", keys{12, 14, 22}, keys{11}},
	15: {"service", "group", "dr", "speak", nil, keys{12, 22}},
	16: {"directory", "roots", "", "speak", nil, nil},
	17: {"convention", "roots", "", "speak", nil, nil},
	18: {"supplement", "OR,R", "dsar", "alert", keys{11}, keys{12, 16, 17, 26, 30}},
	19: {"progress", "OR,R", "dsar", "alert", keys{11}, keys{12, 26, 30}},
	20: {"final", "OR,R", "dsar", "alert", keys{11}, keys{12, 16, 17, 26, 30}},
	21: {"retract", "OR,R", "dsar", "speak", keys{11, 12, 22}, keys{26}},
	22: {"information", "O", "odsar", "inform", nil, keys{11, 12, 16, 26, 29, 30}},
	23: {"advance-notice", "O", "odsar", "alert", nil, keys{26, 30}},
	24: {"inquiry", "OR,R", "odsar", "ask", nil, keys{11, 12, 26, 27, 30}},
	25: {"reply", "ORA,RA", "dsar", "ask", keys{11, 12, 23}, keys{26, 28, 30}},
	26: {"third-party-report", "O", "odsar", "inform", nil, keys{11, 12, 16, 26, 30}},
	27: {"assistance-request", "OA", "odsar", "ask", nil, keys{11, 12, 26}},
	28: {"assistance-response", "OA", "dsar", "ask", keys{11, 12, 23}, keys{26}},
	29: {"assistance-delivered", "OA", "dsar", "ask", keys{11, 12}, keys{26}},
	30: {"consult", "A", "odsar", "ask", nil, keys{11, 12, 26}},
	31: {"handover", "OL,OL", "s", "speak", nil, keys{11, 26}},
	32: {"late-reason", "O", "s", "speak", keys{12, 14, 22}, keys{11}},
	33: {"dispute", "A", "dsar", "ask", keys{11, 12}, keys{26}},
	34: {"suspension", "A", "dsar", "speak", keys{23}, keys{11, 26}},
	35: {"watch-test", "group", "dar", "speak", keys{14}, nil},
	36: {"question", "A", "odsar", "ask", nil, keys{11, 26, 32}},
	37: {"position", "A", "dsar", "ask", keys{11, 12}, keys{26}},
	38: {"evidence", "OR,R", "dsar", "inform", keys{11}, keys{12, 26, 30}},
	39: {"passed-on", "group", "dr", "speak", nil, nil},
	40: {"contacts", "LAT", "dsr", "speak", nil, nil},
	41: {"networks", "OLAT", "dsr", "speak", nil, nil},
	42: {"picture", "RA", "dsr", "inform", nil, nil},
	43: {"explanation", "O", "dsr", "speak", keys{12, 14, 22, 34}, keys{11}},
	44: {"admission", "OR,R", "dsr", "ask", keys{11}, keys{12}},
	45: {"finding", "A", "dsar", "inform", keys{11}, keys{12, 26, 30}},
	46: {"quiet-position", "A", "dsr", "ask", keys{11, 12}, nil},
	47: {"tally", "A", "dsr", "ask", keys{11, 32}, nil},
}
