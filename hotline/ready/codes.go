package ready

// Code names a kind of finding. Codes are stable: programs may match on them.
type Code string

// The codes of readiness findings. RUNBOOK explains each.
const (
	NoOfficer      Code = "no-officer"
	KeysEnd        Code = "keys-end"
	KeysEnded      Code = "keys-ended"
	KeySuspended   Code = "key-suspended"
	LadderStale    Code = "ladder-stale"
	RotasEnd       Code = "rotas-end"
	PeerNoLiaison  Code = "peer-no-liaison"
	NoDirectory    Code = "no-directory"
	ContactsOld    Code = "contacts-old"
	ListsUnsent    Code = "lists-unsent"
	NotRunning     Code = "not-running"
	NoLeader       Code = "no-leader"
	NodeSilent     Code = "node-silent"
	NodeNotVoting  Code = "node-not-voting"
	NodeLags       Code = "node-lags"
	MixedVersions  Code = "mixed-versions"
	NoChannel      Code = "no-channel"
	ChannelMissing Code = "channel-missing"
	ChannelFails   Code = "channel-fails"
	NoAddress      Code = "no-address"
	AddressDiffers Code = "address-differs"
	ConfigChanged  Code = "config-changed"
	DiskFull       Code = "disk-full"
	ClockWrong     Code = "clock-wrong"
	ClockJumped    Code = "clock-jumped"
	LogTimeAhead   Code = "log-time-ahead"
	LineDown       Code = "line-down"
	CannotSign     Code = "cannot-sign"
	Recovering     Code = "recovering"
	LadderLost     Code = "ladder-lost"
	ClosedEarly    Code = "closed-early"
	PeerLostLog    Code = "peer-lost-log"
	SendAgain      Code = "send-again"
	WrongKeys      Code = "wrong-keys"
	BadDocument    Code = "bad-document"
	BackupOld      Code = "backup-old"
	SensorDeaf     Code = "sensor-deaf"
	GatewayFails   Code = "gateway-fails"
	ProxyFails     Code = "proxy-fails"
	NotWitnessed   Code = "not-witnessed"
	PeerForked     Code = "peer-forked"
	Flood          Code = "flood"
	Alarm          Code = "alarm" // an alarm from a node too old to report codes
	More           Code = "more"

	RetiredKeyMissing Code = "retired-key-missing"
	KeyNotDestroyed   Code = "key-not-destroyed"
	AmendmentWaits    Code = "amendment-waits"
	DeskOutdated      Code = "desk-outdated"
	HeartbeatFails    Code = "heartbeat-fails"
	HeartbeatMissing  Code = "heartbeat-missing"
	RootKeyReplaced   Code = "root-key-replaced"
	WitnessRefuses    Code = "witness-refuses"
	directoryDiffers  Code = "directory-differs"
	clockContradicted Code = "clock-contradicted"
	peerClock         Code = "peer-clock"
	noLists           Code = "no-lists"
	certificateEnds   Code = "certificate-ends"
	noRestart         Code = "no-restart"
	retiredKeyUsed    Code = "retired-key-used"
	nodeKeyReplaced   Code = "node-key-replaced"
	badSealingKey     Code = "bad-sealing-key"
	notJoined         Code = "not-joined"
	nodeStuck         Code = "node-stuck"
	logUnread         Code = "log-unread"
	nodeNotMoved      Code = "node-not-moved"
	partyLeaving      Code = "leaving"
	partyLeft         Code = "left"
	deskNotSeen       Code = "desk-not-seen"

	addressUnconfirmed Code = "address-unconfirmed"
	diskSlow           Code = "disk-slow"
	filesYield         Code = "files-yield"
	filesUnlisted      Code = "files-unlisted"
	fileLimitDiffers   Code = "file-limit-differs"
	nodeFar            Code = "node-far"
	notesFill          Code = "notes-fill"
	notesFull          Code = "notes-full"
	LogDisputed        Code = "log-disputed"
)

const (
	renew     = "renew the keys with hotline officer renew, where the root key is"
	newLadder = "have an authority change the rota at the desk, under Shift, or run hotline ladder submit FILE"
	addKeys   = "carry the folder group from the party's folder to that node, and run sudo hotlined keys add group"
	addPages  = "give every node the same [[page]] tables in hotlined.toml, then run sudo hotlined reload there"

	fewerNotes = "tell the authority and the officers; no note can be removed, so ask the maintainers for a higher limit"
)

// clockCodes doubt the time of our group, by which keys and rotas are judged. The gravest is last.
var clockCodes = []Code{ClockWrong, ClockJumped, clockContradicted, LogTimeAhead}

// usual holds the default severity and fix for each finding code.
var usual = map[Code]Finding{
	NoOfficer: {Severity: Broken,
		Fix: "run hotline officer renew or hotline officer add where the root key is, then hotlined import FILE on a node"},
	KeysEnd:   {Severity: Soon, Fix: renew},
	KeysEnded: {Severity: Degraded, Fix: renew + ", or run hotline officer remove"},
	KeySuspended: {Severity: Degraded,
		Fix: "run hotline officer renew NAME --new-key or hotline officer remove NAME where the root key is"},
	LadderStale:   {Severity: Degraded, Fix: newLadder},
	RotasEnd:      {Severity: Soon, Fix: newLadder},
	PeerNoLiaison: {Severity: Broken, Fix: "call them: hotline card PARTY has the numbers"},
	NoDirectory:   {Severity: Broken, Fix: "get it from that party and run hotline documents import FILE"},
	ContactsOld:   {Severity: Degraded, Fix: "call the numbers; the party's next directory confirms them"},
	ListsUnsent:   {Severity: Degraded, Fix: "have a liaison or an authority run hotline resend PARTY"},
	NotRunning: {Severity: Broken,
		Fix: "start it, unless it was removed or replaced and no longer votes; if it does not start, " +
			"run hotlined check and read its log"},
	NoLeader: {Severity: Broken,
		Fix: "start the nodes that are down, and check the network between them; if another node has a leader, this one is cut off or was replaced"},
	NodeSilent: {Severity: Degraded,
		Fix: "start this node or read its log; if it is lost, run hotline node replace"},
	NodeNotVoting: {Severity: Degraded,
		Fix: "run hotline node start FOLDER on its machine, or wait until it has caught up; " +
			"after a recovery, first run hotlined recover --join there"},
	nodeStuck: {Severity: Degraded,
		Fix: "check its disk and its network to the other nodes; if those run, stop it with kill -QUIT, keep its log, " +
			"and start it again"},
	diskSlow: {Severity: Degraded,
		Fix: "check that disk, and what else uses it, such as a backup; if that node leads and the others are sound, stop it"},
	filesYield: {Severity: Degraded,
		Fix: "enlarge the disk; until then, have an authority save the files with hotline backup DIR --files"},
	filesUnlisted: {Severity: Degraded,
		Fix: "see with hotline file list --all which party sends so many, and ask it to stop (MACHINES.md, Files)"},
	fileLimitDiffers: {Severity: Degraded,
		Fix: "give every node the same delete_files_after in hotlined.toml, then run sudo hotlined reload there"},
	nodeFar: {Severity: Degraded,
		Fix: "check the network between these nodes; if the distance is real, see MACHINES.md, Nodes at other sites"},
	LogDisputed: {Severity: Degraded,
		Fix: "telephone that party, and pass on what it has refused; see RUNBOOK.md, A snapshot was reverted"},
	nodeNotMoved: {Severity: Degraded,
		Fix: "give that machine the address, correct listen and listen_tcp, open the firewalls, and restart that node; " +
			"if the address is wrong, run hotline node replace --move again; until then, restart no other node"},
	logUnread: {Severity: Degraded,
		Fix: "press Ctrl-Q in its terminal, or restart the program that reads its log, such as systemd-journald; " +
			"if the reader of a pipe has ended, restart the node"},
	NodeLags:       {Severity: Degraded, Fix: "check its disk and network, and read its log"},
	MixedVersions:  {Severity: Degraded, Fix: "install the same version on every node, the leader last"},
	NoChannel:      {Severity: Degraded, Fix: addPages},
	ChannelMissing: {Severity: Degraded, Fix: addPages},
	ChannelFails: {Severity: Degraded,
		Fix: "read the cause in that node's log, repair it, and run hotlined test-page and hotlined reload there; " +
			"without a reload, the node tests the channel again after 1, 2, 4 ... minutes"},
	NoAddress: {Severity: Degraded,
		Fix: "run sudo hotlined address NAME CHANNEL=ADDRESS on a node, with a channel that the ladder names for them"},
	AddressDiffers: {Severity: Degraded,
		Fix: "run sudo hotlined address NAME CHANNEL=ADDRESS on a node, and upgrade each node that it names as older"},
	addressUnconfirmed: {Severity: Degraded,
		Fix: "ask the officer, then run sudo hotlined address NAME CHANNEL=ADDRESS on a node, even if the address is the same"},
	ConfigChanged: {Severity: Degraded,
		Fix: "run hotlined check and hotlined test-page, then hotlined reload: it says if the node needs a restart"},
	notesFill:  {Severity: Degraded, Fix: fewerNotes},
	notesFull:  {Severity: Degraded, Fix: fewerNotes},
	DiskFull:   {Severity: Degraded, Fix: "free space or enlarge the disk: a node that cannot write stops"},
	ClockWrong: {Severity: Degraded, Fix: "check the time service (timedatectl) of these machines"},
	ClockJumped: {Severity: Degraded,
		Fix: "correct the machine's clock; if its new time is right, restart the node"},
	clockContradicted: {Severity: Degraded,
		Fix: "compare it with a clock that you trust; if it is wrong, correct it and restart the node; " +
			"in either case telephone them (RUNBOOK.md, Clocks)"},
	peerClock: {Severity: Degraded, Fix: "tell them: hotline card PARTY has the numbers (RUNBOOK.md, Clocks)"},
	LogTimeAhead: {Severity: Broken,
		Fix: "if that clock is behind, correct it and restart the node before any other fix; if it is right, " +
			"deadlines are shown too late: tell the officers to act at once; beyond a day the group refuses " +
			"their statements, so they must telephone (RUNBOOK.md, Clocks)"},
	LineDown: {Severity: Broken,
		Fix: "hotline line shows each path; hotline card PARTY has the telephone numbers"},
	CannotSign: {Severity: Broken,
		Fix: "first check that the volume with the node's data is mounted, and that no old copy of its folder " +
			"was started: if either is wrong, stop the node, correct it and start again; " +
			"if it was started with --new-group after a recovery, stop it and run hotlined recover --join; " +
			"otherwise, if this lasts and a majority of the nodes can sign, stop this node and run hotline node replace; " +
			"only if none can, stop all nodes, and run hotlined recover on one (RUNBOOK.md, A snapshot was reverted)"},
	Recovering: {Severity: Broken,
		Fix: "stop the node if it runs, then run hotlined recover: it prints the next step"},
	LadderLost: {Severity: Degraded, Fix: "run hotlined recover on that node: it prints the next step"},
	ClosedEarly: {Severity: Broken, Fix: "see RECOVERY.md, Recover from total loss: an absent party returns; " +
		"if none was absent, see KEYS.md, If the thief came first"},
	PeerLostLog: {Severity: Broken, Fix: "if this lasts, call them: hotline card PARTY has the numbers"},
	SendAgain: {Severity: Degraded,
		Fix: "read each with hotline show ID, and send it again outside its case with hotline send text; this finding ends after 7 days"},
	WrongKeys:    {Severity: Broken, Fix: addKeys},
	BadDocument:  {Severity: Degraded, Fix: "copy the file again or remove it, and check the disk"},
	SensorDeaf:   {Severity: Degraded, Fix: "each cause has its steps in SENSORS.md, Sensor faults"},
	GatewayFails: {Severity: Degraded, Fix: "the node's log has each cause"},
	ProxyFails: {Severity: Degraded,
		Fix: "repair the proxy, or correct [proxy] in hotlined.toml or its password file and restart " +
			"the node; hotline line PARTY --test tests it again"},
	NotWitnessed: {Severity: Degraded, Fix: "ask the witnesses' watch centres"},
	PeerForked: {Severity: Degraded, Fix: "keep the files and tell the authority; telephone that party, which may " +
		"take no statements until it has recovered (RUNBOOK.md, Another party shows two histories)"},
	Flood: {Severity: Degraded, Fix: "a liaison reads them together with hotline ack --from PARTY"},
	BackupOld: {Severity: Degraded,
		Fix: "run sudo hotlined backup on that node, and check systemctl status hotlined-backup.timer"},
	Alarm: {Severity: Degraded},
	More:  {Severity: Degraded, Fix: "fix those above first"},

	RetiredKeyMissing: {Severity: Degraded,
		Fix: addKeys + "; if the key is lost, record that with hotline key destroy, and ask the senders of open " +
			"statements to send them again"},
	retiredKeyUsed: {Severity: Degraded,
		Fix: "tell the authority, and telephone that party; see KEYS.md, If the thief came first"},
	nodeKeyReplaced: {Severity: Broken,
		Fix: "restart that node; then send the directory by hand to each party that line-down names"},
	badSealingKey: {Severity: Broken,
		Fix: "telephone them: they need a directory with a new sealing key; hotline card PARTY has the numbers"},
	HeartbeatFails: {Severity: Degraded,
		Fix: "remove the cause; hotlined test-page on that node tries the channels and [heartbeat] of hotlined.toml"},
	HeartbeatMissing: {Severity: Degraded,
		Fix: "give every node the same [heartbeat] table in hotlined.toml, then restart it"},
	WitnessRefuses: {Severity: Degraded,
		Fix: "if it holds another history of our log, tell the officers and the authority now, and see RUNBOOK.md, " +
			"A snapshot was reverted; otherwise see WITNESSES.md, If a witness does not cosign"},
	RootKeyReplaced: {Severity: Degraded,
		Fix: "compare the key in hotline documents with ours; if we asked for it, sign and import a directory with it; " +
			"if not, the authority telephones every party now (KEYS.md, Root key)"},
	DeskOutdated: {Severity: Degraded,
		Fix: "install the new version of hotline at these desks, and run hotline status twice at each"},
	directoryDiffers: {Severity: Broken,
		Fix: "telephone them, and compare hotline documents; see RECOVERY.md, A party holds another directory"},
	noLists: {Severity: Degraded}, // the fix depends on the list
	certificateEnds: {Severity: Soon,
		Fix: "renew it; the node sees a server's new certificate at its daily test, and any after hotlined reload"},
	notJoined: {Severity: Broken,
		Fix: "nothing is to be repaired: until then, telephone other parties (CONVENTION.md, Join)"},
	partyLeaving: {Severity: Soon,
		Fix: "tell the authority, and finish the open duties before that day (CONVENTION.md, Leave)"},
	partyLeft: {Severity: Broken,
		Fix: "nothing is to be repaired: telephone other parties (CONVENTION.md, Leave)"},
	deskNotSeen: {Severity: Broken,
		Fix: "have them run hotline status; if that reaches no node, copy our newest directory into that desk's folder " +
			"of documents, and check its firewall (MACHINES.md, Change a node's address)"},
	noRestart:       {Severity: Degraded, Fix: "do not stop this node until that is done and sudo hotlined check passes"},
	KeyNotDestroyed: {Severity: Degraded, Fix: "remove the cause; the node then destroys the key by itself"},
	AmendmentWaits: {Severity: Degraded,
		Fix: "before that time, have every node of that party updated, then run hotline documents import FILE there"},
}

// Finding returns a finding of this code with its usual severity and fix.
func (c Code) Finding(text string) Finding {
	f, ok := usual[c]
	if !ok { // an unknown code comes from a node with a newer release
		f.Severity = Degraded
	}
	f.Code, f.Text = c, text
	return f
}
