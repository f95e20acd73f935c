package hotline

import "time"

// This file lists the limits of the protocol and the program, grouped as in SPEC §11. Sizes are in
// bytes.

// Limits of the protocol, equal for all parties.
const (
	MaxStatement = 40 << 10     // bytes of a statement, including its signatures
	MaxDocument  = MaxStatement // bytes of a convention or a directory; both are statements
	MaxEntry     = 60 << 10     // bytes of one log entry; a C2SP entry bundle allows at most 65535
	// bytes of an assessment, which must fit inside an automatic alert
	MaxAssessment    = MaxStatement - 1<<10
	MaxReceipt       = 4 << 10 // bytes of a tender or a receipt
	MaxOwnCheckpoint = 512     // bytes of a checkpoint without cosignatures
	// bytes of an anchor: a checkpoint with its log's signature and MaxAnchorLines cosignatures
	MaxAnchor     = 1 << 10
	MaxFrame      = 56 << 10 // bytes of one message between parties, including padding
	MaxNesting    = 8
	MaxArrayItems = 1024
	MaxMapPairs   = 64
	MaxAuthors    = MaxParties // most signers of one statement; a convention has one per party
	// most addressees of one statement; each adds about 1.2 KiB to a sealed body
	MaxAddressees = 24
	MaxOfficers   = 128 // most officers in one directory
	MaxNodes      = 5
	// most members of a convention. Their signatures must fit seal.MaxSignatures and, together with
	// 4 KiB of texts, MaxDocument.
	MaxParties = 193
	MaxText    = 16 << 10 // bytes of free text in a statement's body
	// most words in an alert's text, as ACP 121 sets for FLASH and IMMEDIATE messages
	MaxAlertWords  = 200
	MaxRungs       = 16
	MaxTargets     = 16
	MaxRotas       = 16
	MaxWatches     = MaxArrayItems // most watches in one rota
	MaxChannels    = 8             // most paging channels per officer in a ladder
	MaxZoneName    = 64
	MaxIndicators  = 64
	MaxNetworks    = 64
	MaxTrafficRows = 64 // most rows of observed traffic in one body
	MaxTicket      = 64 // length of the sender's own ticket number for a case
	MaxRoleName    = 32
	MaxOptions     = 8 // most options that one question may offer
	// most duties in the record of a question, so that it fits MaxStatement with 24 addressees
	MaxRecorded      = 128
	MaxContactPoints = 4  // most contact points per party, as many as fit on an outage card
	MaxContactText   = 40 // most characters in a contact point's office, number or hours
	MaxSpoken        = 6  // most languages listed for one contact point
	MaxNetworkParts  = 64 // most statements for one list of networks; each holds about 900 networks
	// smallest event count in a shared weekly picture; a smaller one could identify a single victim
	LeastSeen        = 5
	MaxSeen          = 10_000_000      // largest event count in a shared weekly picture
	MaxName          = 200             // longest option of a question, and longest name of a file
	MaxFile          = 1 << 30         // bytes of a file attached as evidence
	MaxSealedFile    = MaxFile + 1<<20 // bytes of an evidence file after sealing
	MaxPiece         = 48 << 10        // piece of a sealed file in one answer on a link (CORE §9.9)
	MaxPost          = 200             // longest address for envelopes to a party without a log
	MaxForkProof     = 4 << 20         // bytes of a fork proof (SPEC §7.11)
	MaxForkDocuments = 256             // most convention versions and directories in a fork proof
	// most cosignatures in an anchor, so that at least two are by parties other than the addressee
	MaxAnchorLines   = 3
	MaxEnvelope      = 194 << 10 // bytes of an envelope (SPEC §9.7)
	EnvelopeReceipts = 24        // most receipts in one envelope
	// how far a sequence number may run ahead of the last one received without a gap; beyond that
	// the receiver answers busy
	MaxSequenceGap = 4096
)

// Rules of time (SPEC §6.1).
const (
	// the end of the year 9999 in Unix milliseconds; sums of later times could overflow
	LastTime = 253_402_300_799_999
	// how far committed time may run ahead of the last time that a quorum confirmed
	MaxClockStep = 30 * time.Second
	MaxClockSkew = 2 * time.Second // largest difference between the clock readings of a quorum
	// a statement issued further than this from the time of its entry gets MarkSkewed
	SkewMark       = 5 * time.Minute
	SubmitWindow   = 24 * time.Hour       // a ledger refuses local statements older than this
	MaxRotaSpan    = 366 * 24 * time.Hour // longest time that the rotas of a ladder may cover
	MinRepeatPause = 10 * time.Second     // shortest interval between repeated pages of a rung
	// interval between entries that list cosigned checkpoints
	WitnessInterval = time.Hour
	AnchorPause     = 5 * time.Second // shortest interval between two anchors in one log
	// interval between cosignatures while statements are being made
	AnchorRefresh = 10 * time.Second
	// how many of a party's newest directories the ledger keeps, to verify statements in flight
	DirectoryMemory = 64
	// most directories accepted from another party in one burst
	DirectoryBurst = 2 * DirectoryMemory
	DirectoryPace  = 10 * time.Minute // minimum interval between directories after a burst
	// usual time from drafting an amendment until it becomes valid
	AmendmentLead = 14 * 24 * time.Hour
)

// Limits on the working state of one group.
const (
	MaxTriage      = 1024 // most sensor hits waiting for triage
	MaxTriageOfOne = 128  // most hits of one reporter waiting for triage
	// most keys of adopted and dismissed hits that are remembered; the oldest is forgotten first
	MaxSettledHits = 1024
	MaxDrafts      = 256 // most statements waiting for a second signature
	MaxDraftsOfOne = 64  // most waiting drafts that one officer may have begun
	// most statements to one peer that may lack a receipt; FlashReserve of these slots are for
	// FLASH only
	MaxOutbox     = 8192
	MaxAwaiting   = 65536 // statements per peer without a receipt or without an acknowledgement
	FlashReserve  = 1024
	MaxOpenCases  = 65536
	MaxCasesOfOne = 2048 // most cases that one peer may have open
	MaxInCase     = 4096 // most statements of one peer in one case
	// unacknowledged statements from one peer; FlashReserve slots are reserved for FLASH
	MaxUnanswered = 4096
	AnswerPlaces  = 2048 // slots of MaxOutbox that the group's automatic answers may use
	// most rejects and line replies to one peer that may wait for a slot in its outbox
	MaxGroupAnswers = 1024
	// most overdue duties that are remembered per case or line, so that an officer can explain them
	MaxLate       = 4096
	SettledMemory = 30 * 24 * time.Hour // time until a closed case is forgotten
	MaxOwnCommand = MaxStatement + MaxReceipt + 8<<10
)

// Limits of the link between parties and of the officers' desk connections.
const (
	// most frames per second from one peer, counted before any signature is checked
	LinkRate     = 200
	DocumentRate = 2 // documents per second and node, counted within LinkRate
	// most documents in one burst; a new member needs every directory and convention version
	DocumentBurst = 256
	// most passed-on statements that a node makes in one burst for one sender of envelopes
	PassedOnBurst = 64
	// minimum interval between records of forwarded envelopes after a burst
	PassedOnPause  = 10 * time.Minute
	LinkBurst      = 1000 // only for a link without its own; the daemon sets peer_burst
	LinkStreams    = 256  // most concurrent streams per connection to a peer
	LinkInFlight   = 64   // deliveries to one peer at a time; FLASH has FlashInFlight more
	FlashInFlight  = 16   // deliveries in flight that are reserved for FLASH
	LinkKeepAlive  = 10 * time.Second
	LinkIdle       = 35 * time.Second // idle timeout of a connection to a peer
	LinkExchange   = 10 * time.Second // timeout of one request and its answer
	LinkRedialMax  = 15 * time.Second
	DeskStreams    = 64
	DeskExchange   = 30 * time.Second
	MaxDeskMessage = 256 << 10
	MaxWatchers    = 64
	MaxDeskInbox   = 100 // most inbox items in one reply
	MaxDeskDuties  = 200 // most duties in one status reply, the most urgent first
	// hexadecimal digits in the shortest id prefix that may name a statement
	MinIDDigits   = 8
	DeskHandshake = 5 * time.Second
	// idle timeout of a desk connection
	DeskIdle      = 20 * time.Second
	DeskKeepAlive = 5 * time.Second
	// time without an acknowledged packet after which a client tries the next node
	DeskDeaf = 2 * time.Second
	// pause between retries while the group has no leader
	DeskRetry          = 500 * time.Millisecond
	MaxDeskConnections = 256
	ExportChunk        = 128 << 10
	GroupExchange      = 10 * time.Second
	HistoryChunk       = 256 << 10
)

// Limits on sealed files, per node. They are stored outside the log (SPEC §9.9).
const (
	// most bytes of files per second that a node exchanges with other parties, in each direction
	FileRate   = 2 << 20
	FilesOfOne = 4 << 30 // bytes of sealed files in the recent statements of one party
	FileSpare  = 2 << 30 // disk space that must stay free after a file is stored
	FilePieces = 8       // concurrent requests for pieces of one file
	// time from logging a statement in which its file is recent: always kept, and given to peers
	FileMemory = 90 * 24 * time.Hour
	// how long file transfers pause for a FLASH or IMMEDIATE statement without a receipt
	FileYield  = time.Minute
	FileOrphan = 24 * time.Hour // time until a file that no statement or draft refers to is removed
	// most bytes of a sealed file in one message to a desk or within the group
	DeskPiece   = 128 << 10
	MaxFileTags = 4096 // most recent files of one party that a node takes
)

// Limits of the record service (SPEC §7.9).
const (
	RecordRate           = 50 // requests per second of all clients together
	RecordBurst          = 400
	MaxRecordConnections = 64
	MaxRecordHeader      = 4 << 10
	RecordExchange       = 10 * time.Second // timeout of one request and its answer
	RecordIdle           = 30 * time.Second // idle timeout of a connection
	// how long the record service serves a checkpoint before it looks for a newer one
	RecordFresh = 2 * time.Second
	RecordKept  = 365 * 24 * time.Hour // life in a cache of a tile below its log's origin
)
