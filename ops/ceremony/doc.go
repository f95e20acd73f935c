// Package ceremony holds the offline work of parties and officers: making keys, drafting, signing
// and verifying the convention and directories. InitParty, NewOfficer and NewNode make keys. A
// Proposal begins a convention, DraftDirectory a directory. LoadDocuments verifies signed
// documents. The command hotline is the face of this package; test networks call it directly.
//
// Private keys are written encrypted, never overwritten, and each beside a public key file to hand
// on. Drafts are text (TOML) that people read and compare; signed documents are the CBOR of SPEC
// §5, one a file.
//
// After an error the request has failed and no file has changed. A broken rule of documents carries
// a code of SPEC §10.
package ceremony
