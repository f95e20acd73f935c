package schema

// The names of the form fields that code treats singly. Each is at once a flag, an input of the
// desk and a key of an officer's answers, and is spelled only here.
const (
	// The header.
	To          = "to"
	Notify      = "notify"
	Status      = "status"
	Precedence  = "precedence"
	TLP         = "tlp"
	Seat        = "seat"
	Case        = "case"
	Re          = "re"
	Releaser    = "releaser"
	Reason      = "reason"
	Disposition = "disposition"
	Verdict     = "verdict"
	Answer      = "answer"
	Always      = "always"
	Detected    = "detected"

	// Observations, and what a follow-up takes out.
	Observation = "observation"
	Target      = "target"
	Attacker    = "attacker"
	Victim      = "victim"
	Bystander   = "bystander"
	Wrong       = "wrong"
	Remove      = "remove"
	StillSeen   = "still-seen"

	// Requests and their outcomes.
	Request             = "request"
	PassOn              = "pass-on"
	Onward              = "onward"
	ReplaceObservations = "replace-observations"
	Outcome             = "outcome"
	PreservedUntil      = "preserved-until"
	LeadsTo             = "leads-to"
	Ground              = "ground"
	Traffic             = "traffic"
	Tell                = "tell"

	// Rows of [Table].
	Nature      = "nature"
	Category    = "category"
	Relation    = "relation"
	Actor       = "actor"
	State       = "state"
	Title       = "title"
	Incident    = "incident"
	Severity    = "severity"
	Ticket      = "ticket"
	Indicator   = "indicator"
	Network     = "network"
	Measures    = "measures"
	HelpOffered = "help-offered"
	Advice      = "advice"
	Taken       = "taken"
	Text        = "text"
	Note        = "note"
	Language    = "language"
	Ended       = "ended"
	Activity    = "activity"
	Concerned   = "concerned"
	Question    = "question"
	Option      = "option"
	Closes      = "closes"
	Until       = "until"
	Share       = "share"
	Record      = "record"
	Choice      = "choice"
	Attached    = "attached"
	Adviser     = "adviser"

	// What else shapes a body. WholeBody is one in JSON, and replaces all other answers about it.
	Named     = "named"
	Withhold  = "withhold"
	WholeBody = "body"

	// What a desk says about the other answers. Own names those that the officer has typed whole.
	// Quoted is the label of what a desk has shown or proposed, which no default is wider than.
	// AllowAddress lists what others may read.
	Own          = "own"
	Quoted       = "quoted"
	AllowAddress = "allow-address"
	// LogFile says that the observations are a file of a log, and so were not typed. RolesShown says
	// that the officer has seen which end of each is the attacker's. OfAttack says that a message is
	// a step in an attack.
	LogFile    = "log-file"
	RolesShown = "roles-shown"
	OfAttack   = "of-attack"
	// Pasted holds the text from which an earlier statement of the same act has taken its rows.
	Pasted = "pasted"
)
