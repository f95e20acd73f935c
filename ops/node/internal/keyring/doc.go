// Package keyring holds a node's private keys, and the documents that say which keys are in force.
// It never holds an officer's key. Start with [Keyring].
//
//   - [Documents] tells which convention and directories apply (documents*.go).
//   - A [Keyring] picks the keys that our directory names, and signs and decrypts with them
//     (keyring.go).
//   - [Rotation] guards a change of keys (rotation.go), and destroys the retired ones (destroy.go).
//
// # Documents
//
// A node copies accepted documents and suspensions to its data directory ([DocumentCache]). After a
// start, its ledger is not up to date until the group has a leader. But to elect one, the node must
// already know the other nodes from the newest directory.
//
// # Rotation
//
//   - A node holds retired, current and next keys, and finds each by its id. The directory in the
//     log selects among them, so all nodes change over at one entry and none restarts.
//   - The leader asks every node whether it holds the new keys, before it proposes a directory that
//     names them.
//   - A key is decrypted at its first use, so years of rotation do not slow a start.
//   - A party erases old bodies by destroying the key that opens them. The order to do so is a
//     special value in an existing field of the directory (SPEC §5.3 rule 16). So it needs no new
//     format, and reaches every node, also one that joins later.
//   - The group refuses that order while it still needs the key, for example to open a draft. But
//     it accepts a directory that also changes something else, because that change may revoke a
//     stolen key. The destruction then waits.
package keyring
