package ready

// Code names a kind of finding. Codes are stable: programs may match on them.
type Code string

// The codes of readiness findings. Each comment is Markdown: TestGeneratedFindings copies it into
// the table of RUNBOOK.md.
const (
	// No officer has a valid key for one of these tasks: acknowledge, report, release, set the
	// ladder. See [Renew keys](KEYS.md#renew-the-officers-keys).
	NoOfficer Code = "no-officer"
	// Officers' [keys expire](KEYS.md#renew-the-officers-keys) within 90 days.
	KeysEnd Code = "keys-end"
	// Officers' [keys expired](KEYS.md#renew-the-officers-keys) in the last 90 days.
	KeysEnded Code = "keys-ended"
	// An authority has [suspended a key](KEYS.md#a-key-is-lost-or-stolen).
	KeySuspended Code = "key-suspended"
	// The [ladder](PAGING.md#ladder) or its [rota](ROTA.md) names an officer who cannot act, or who
	// belongs to your party's other office (*seat*).
	LadderStale Code = "ladder-stale"
	// The [rotas](ROTA.md) end within 14 days, or have ended.
	RotasEnd Code = "rotas-end"
	// Another party has no officer with a valid key for acknowledging.
	PeerNoLiaison Code = "peer-no-liaison"
	// A party's directory is missing.
	NoDirectory Code = "no-directory"
	// The telephone numbers were not [confirmed](#confirm-the-contacts) in time.
	ContactsOld Code = "contacts-old"
	// A new party lacks your telephone numbers or networks. If it must not get them, send them
	// again to all other parties, which ends the finding.
	ListsUnsent Code = "lists-unsent"
	// The command cannot reach the node. If you also see `disk-full`, make room first.
	NotRunning Code = "not-running"
	// This node sees [no leader](#the-group-has-no-leader), or [no leader
	// lasts](MACHINES.md#nodes-at-other-sites).
	NoLeader Code = "no-leader"
	// A node has not answered for about 20 seconds. If it runs, check its `listen` and the
	// firewalls.
	NodeSilent Code = "node-silent"
	// A node is in the directory, but has not [joined the group](MACHINES.md#replace-a-machine).
	NodeNotVoting Code = "node-not-voting"
	// A node has fewer log entries than its group.
	NodeLags Code = "node-lags"
	// The nodes run different [versions](UPGRADING.md#update-the-nodes).
	MixedVersions Code = "mixed-versions"
	// A node has no [channel](PAGING.md#wake-people) for sending pages.
	NoChannel Code = "no-channel"
	// A node lacks a [channel](PAGING.md#wake-people) that the ladder names.
	ChannelMissing Code = "channel-missing"
	// A [channel failed](PAGING.md#a-channel-fails) at its last attempt, or failed for one officer.
	ChannelFails Code = "channel-fails"
	// A node lacks an [address](PAGING.md#change-an-officers-address) for an officer who would be
	// paged.
	NoAddress Code = "no-address"
	// The nodes have different [addresses](PAGING.md#change-an-officers-address) for an officer, so
	// a page may go to an old telephone.
	AddressDiffers Code = "address-differs"
	// `hotlined.toml`, or a file with a secret, has changed since the node [read
	// it](PAGING.md#reload-the-channels).
	ConfigChanged Code = "config-changed"
	// Free space is below both 10 % and 20 GiB, or free inodes are below both 10 % and 10,000. For
	// the severity `broken`, the limits are 2 % and 256 MiB, or 2 % and 100 inodes.
	DiskFull Code = "disk-full"
	// The [clocks](#clocks) of two nodes differ by more than 2 seconds.
	ClockWrong Code = "clock-wrong"
	// A machine's [clock](#clocks) jumped.
	ClockJumped Code = "clock-jumped"
	// The log's time is more than 5 minutes ahead of the [clock](#clocks).
	LogTimeAhead Code = "log-time-ahead"
	// A line is [`down`](#a-line-is-down) or [`silent`](#a-line-is-silent). Or an amendment removed
	// our party while our nodes were offline.
	LineDown Code = "line-down"
	// A node waits for an answer from the other parties, or has lost log entries that it signed.
	// Look for [an old disk](#a-node-has-an-old-or-empty-disk) first. If no node can sign, see [A
	// snapshot was reverted](#a-snapshot-was-reverted).
	CannotSign Code = "cannot-sign"
	// A [recovery](RECOVERY.md#recover-from-total-loss) from total loss is not finished.
	Recovering Code = "recovering"
	// The ladder was not set again after a [recovery](RECOVERY.md#recover-from-total-loss).
	LadderLost Code = "ladder-lost"
	// Our recovery closed the old log, but another party has seen later entries of that log. See
	// [An absent party](RECOVERY.md#an-absent-party).
	ClosedEarly Code = "closed-early"
	// Another party lost its log; our warnings are being delivered again.
	PeerLostLog Code = "peer-lost-log"
	// Another party lost its log, and refused a statement that we delivered again. Or [our nodes
	// have lost a statement](OUTAGES.md#after-our-nodes-lost-a-statement) of this desk.
	SendAgain Code = "send-again"
	// A node lacks the [group keys](KEYS.md#rotate-the-groups-keys) that the directory lists.
	// Another node leads instead.
	WrongKeys Code = "wrong-keys"
	// A document's file is damaged or refused. Or the node cannot store a document.
	BadDocument Code = "bad-document"
	// A node has had no good [backup](RECOVERY.md#back-up) for two days.
	BackupOld Code = "backup-old"
	// A node is missing some or all of a [sensor's reports](SENSORS.md#sensor-faults).
	SensorDeaf Code = "sensor-deaf"
	// The node cannot send or receive statements through its
	// [gateway](GATEWAY.md#envelopes-through-a-gateway).
	GatewayFails Code = "gateway-fails"
	// The node cannot reach its [proxy](NETWORK.md#use-a-proxy). Or the proxy refuses the login, or
	// cannot connect to another node.
	ProxyFails Code = "proxy-fails"
	// No witness adds its signature to our new log entries.
	NotWitnessed Code = "not-witnessed"
	// Another party has shown [two different histories](#another-party-shows-two-histories) of its
	// log.
	PeerForked Code = "peer-forked"
	// A party [floods us](#a-party-floods-us): 50 or more of its statements wait for an
	// acknowledgement.
	Flood Code = "flood"
	// A node of an old version reports an alarm without a code.
	Alarm Code = "alarm"
	// The list shows only the first 100 findings.
	More Code = "more"
	// A node lacks a key that your party used before it [changed its
	// keys](KEYS.md#rotate-the-groups-keys). So the node cannot decrypt or deliver statements from
	// that time.
	RetiredKeyMissing Code = "retired-key-missing"
	// A key is [ordered destroyed](KEYS.md#destroy-a-retired-key), but it is still needed, or the
	// node cannot remove its file.
	KeyNotDestroyed Code = "key-not-destroyed"
	// The convention was amended, but some nodes are too old for the amendment. Their party,
	// perhaps ours, must [update them](UPGRADING.md#update-the-nodes). If the finding says that our
	// nodes have lost the amendment, import it again.
	AmendmentWaits Code = "amendment-waits"
	// An officer's desk is too old for the amended convention.
	DeskOutdated Code = "desk-outdated"
	// The leader's [heartbeat](PAGING.md#heartbeat) has failed three times in a row, or another
	// fault stops it.
	HeartbeatFails Code = "heartbeat-fails"
	// The [heartbeat](PAGING.md#heartbeat) is configured on only some of the nodes.
	HeartbeatMissing Code = "heartbeat-missing"
	// An amendment gives our party a new [root key](KEYS.md#root-key), but our old root key has not
	// signed this change.
	RootKeyReplaced Code = "root-key-replaced"
	// An outside witness [does not know our log or its
	// key](WITNESSES.md#if-a-witness-does-not-cosign). If the finding says `forked or restored`,
	// our warnings may be missing: see [A snapshot was reverted](#a-snapshot-was-reverted).
	WitnessRefuses Code = "witness-refuses"
	// A party cannot verify our statements, because it [holds another version of our
	// directory](RECOVERY.md#a-party-holds-another-directory).
	directoryDiffers Code = "directory-differs"
	// Another party has signed a new directory, and we have it, but that party has not [imported
	// it](KEYS.md#change-the-directory). Its officers may be unable to read our statements.
	peerDirectoryUnused Code = "peer-directory-unused"
	// Another party has a new directory of ours, which [we have not
	// imported](KEYS.md#a-directory-was-sent-but-not-imported). The severity is `broken` if that
	// directory changes the key with which our nodes decrypt.
	directoryNotImported Code = "directory-not-imported"
	// The [clock](#clocks) of one of our nodes differs from all connected parties' clocks by more
	// than 5 minutes.
	clockContradicted Code = "clock-contradicted"
	// Some parties' [clocks](#clocks) differ from ours by more than 5 minutes, but others agree
	// with ours. Nobody is paged.
	peerClock Code = "peer-clock"
	// Your party has never sent its [telephone numbers or
	// networks](INSTALL.md#numbers-and-networks), or has destroyed their key. Nobody is paged.
	noLists Code = "no-lists"
	// A [channel's certificate](PAGING.md#a-channel-fails) expires within 14 days, or has expired.
	certificateEnds Code = "certificate-ends"
	// The node will not be able to restart. Its systemd unit is not enabled, or the file with its
	// passphrase or a credential is missing. Copy that file from the
	// [kit](RECOVERY.md#the-recovery-kit).
	noRestart Code = "no-restart"
	// Somebody has signed in our name with a copy of an old key. See [If the thief came
	// first](KEYS.md#if-the-thief-came-first).
	retiredKeyUsed Code = "retired-key-used"
	// The directory lists a new TLS key for a node, but the node still uses the old key. Restart
	// it, [unless the finding says to wait](KEYS.md#a-nodes-disk-is-in-other-hands).
	nodeKeyReplaced Code = "node-key-replaced"
	// Another party cannot read our statements, because its encryption key is unusable. It must
	// [rotate its keys](KEYS.md#rotate-the-groups-keys).
	badSealingKey Code = "bad-sealing-key"
	// Our party [joins](CONVENTION.md#join) on the day that is shown. Until then we cannot warn or
	// be warned. Nobody is paged.
	notJoined Code = "not-joined"
	// A node is [stuck](MONITORING.md#a-stuck-node): some part of its work has made no progress for
	// 30 seconds.
	nodeStuck Code = "node-stuck"
	// Nobody reads what a node writes to its terminal or journal. The node keeps working.
	logUnread Code = "log-unread"
	// A node does not answer at its [new address](MACHINES.md#change-a-nodes-address). Old
	// connections work only until a restart.
	nodeNotMoved Code = "node-not-moved"
	// An amendment [removes our party](CONVENTION.md#leave) within 90 days. Nobody is paged.
	partyLeaving Code = "leaving"
	// Our party has [left the convention](CONVENTION.md#leave). We cannot warn or be warned. Nobody
	// is paged.
	partyLeft Code = "left"
	// The [addresses or keys of all our nodes have changed](MACHINES.md#change-a-nodes-address),
	// and no operator, no releaser or no liaison has connected since.
	deskNotSeen Code = "desk-not-seen"
	// A removed officer's name is in use again, so pages may go to the predecessor. [Set the
	// address](PAGING.md#change-an-officers-address), even if it is the same.
	addressUnconfirmed Code = "address-unconfirmed"
	// A write to a node's [disk](MONITORING.md#a-stalled-disk) takes more than 3 seconds. This can
	// also cause `cannot-sign`.
	diskSlow Code = "disk-slow"
	// A node's disk is filling up. To store new [attached files](MACHINES.md#files), the node will
	// delete files that are over 90 days old. Enlarge the disk.
	filesYield Code = "files-yield"
	// A node's list of [attached files](MACHINES.md#files) is full. It stores further files, but
	// programs with a reader's key cannot fetch them. After 90 days, it neither deletes them nor
	// copies them between nodes.
	filesUnlisted Code = "files-unlisted"
	// The nodes have different values of [`delete_files_after`](MACHINES.md#files).
	fileLimitDiffers Code = "file-limit-differs"
	// Two of your nodes are [too far apart](MACHINES.md#nodes-at-other-sites) for the group's
	// settings. If another node fails, the group may not keep a leader.
	nodeFar Code = "node-far"
	// The nodes will soon have no room for officers' internal notes. They take 100,000, but only
	// 4,096 until all [run 0.14 or later](UPGRADING.md#update-the-nodes).
	notesFill Code = "notes-fill"
	// The nodes have no room for more of the officers' internal notes. Calling the director from a
	// desk may fail too, so officers must telephone instead.
	notesFull Code = "notes-full"
	// Another party claims, without proof, to hold another history of our log. See [A snapshot was
	// reverted](#a-snapshot-was-reverted).
	LogDisputed Code = "log-disputed"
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
	peerDirectoryUnused: {Severity: Degraded,
		Fix: "telephone them: their technician must import that directory; hotline card PARTY has the numbers"},
	directoryNotImported: {Severity: Degraded,
		Fix: "carry that directory from the party's folder to a node, and run sudo hotlined import FILE; " +
			"if it is wrong or is not there, see KEYS.md, A directory was sent but not imported"},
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
