// Package seal implements three cryptographic containers: messages signed by one or more keys
// (COSE_Sign), receipts that prove a log entry (COSE Receipt), and bodies encrypted to their
// addressees. [Sign], [SignReceipt] and [SealBody] create them; [Parse], [ParseReceipt] and
// [OpenBody] read them.
//
// Each has exactly one encoding. Parsing is strict, and Verify works on the received bytes, never
// on a re-encoding. Protected headers are checked only for well-formedness: the caller decides
// which keys must sign and which labels are allowed. An error concerns only one input, and is never
// a reason to stop the process.
package seal
