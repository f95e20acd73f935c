// Package setup guides two people through setting up a party: keys, convention, directory, the
// folders of nodes and officers, the first start of a node, and a line test. The entry point is
// [Ceremony.Run].
//
// All state is in the party's folder, and every step is idempotent. A run can therefore stop
// anywhere and be resumed, even on another machine:
//
//	root.key, root.pub   the root key
//	spare/               its spare copy, until it is moved to a second medium
//	group/               the group's keys, their passphrase, and the id of their convention
//	party.toml           the nodes and officers of the next directory
//	listed/              public files of nodes and officers whose folders were moved away
//	networks.txt         the party's networks
//	contacts.toml        its telephone numbers; lists-sent says that setup has sent both
//	pages.toml           how people are woken; page-* hold the secrets of the channels
//	public/              what the parties exchange; see package parcel
//	send/                the same as one ZIP archive, named after the step
//	exchange.toml        what the party has compared and signed
//	XA-1/                everything that a node's machine needs
//	.new-nodes/          such folders while the step that makes them can still fail
//	XA-O1/               an officer's home
//	recovery-kit/        a copy of this folder without the root key and the officers
//	checklist.txt        the record that both people sign
//
// A Ceremony holds only options. Each type below has one job, and uses only those above it:
//
//	dialogue   gets answers, from the options or from people
//	folder     reads and locks the party's folder
//	signer     holds the root key, and signs directories
//	keyMaker   makes keys
//	paging     asks how officers are woken
//	handout    writes the folders of nodes and officers, the kit and the checklist
//	exchange   drafts, compares and signs the convention; progress.next says who sends what
//	launch     starts a node, and tests the lines
//	wizard     runs the steps of setup
//	editor     runs a later job; officerJobs, nodeJobs, keyJobs and recoveryJobs define them
//
// A directory names the convention's id, which is the hash of the first draft. So a party can sign
// both in one sitting. Such an early directory waits in public/pending, where no node looks, until
// the convention is complete.
//
// The recovery kit (kit.go) is a party's folder without root key and officers, so every command of
// a recovery runs in it unchanged.
//
// A guided job (job.go) edits the directory's draft in memory and saves nothing before the root key
// has signed. So a "no" leaves no trace, and one file tells a resumed job from a repeated one.
package setup
