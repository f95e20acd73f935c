// Package ceremony implements the offline key ceremony: generating keys, and drafting, signing and
// verifying the convention and the parties' directories.
//
// [InitParty], [NewOfficer] and [NewNode] generate keys. A [Proposal] starts a convention and
// [DraftDirectory] a directory. [SummaryOfTerms] tells signers what they agree to, and [OpenZIP]
// opens an archive in which documents are carried. [LoadDocuments] verifies signed documents. The
// hotline command is the front end; test networks call the package directly.
//
// Private keys are written encrypted and never overwritten, each with a public key file to hand
// out. Drafts are TOML for people to read and compare. Signed documents are CBOR (CORE §5), one per
// file.
//
// A call that fails changes no file. A violation of the document rules carries a code from CORE
// §10.
package ceremony
