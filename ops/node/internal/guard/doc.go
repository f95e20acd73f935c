// Package guard keeps a node from signing or trusting a false history of a log. Start with
// [Heads.MaySign].
//
//   - [Heads] forbids the node to sign if its log lacks entries that our party has signed, as after
//     a restore from an old backup. That would fork the log. heads.go explains how peers prove it.
//   - A [Hold] delays signatures while the node may have gone back in time and has not heard its
//     peers yet (hold.go).
//   - [RetiredKeys] refuses tenders and receipts that were signed with a peer's old log key after
//     the peer had replaced it (retired_keys.go).
//   - A [Verifier] checks the signatures in the committed log (verify.go), and a [Scrubber] its
//     files (scrub.go). Both run in the background, and stop the process if they find a bad
//     signature or a damaged file.
package guard
