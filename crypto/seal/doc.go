// Package seal makes and checks three protected forms: messages signed by one or more keys
// (COSE_Sign), receipts that prove an entry of a log (COSE Receipt), and bodies sealed to their
// addressees. Start with Sign, SignReceipt and SealBody, and with Parse, ParseReceipt and OpenBody
// for the way back.
//
// Each form has one encoding. Parsing is strict, and Verify uses the received bytes, never a new
// encoding. The package checks only the form of protected headers: the caller decides which keys
// must sign and which labels a header may have. An error refuses one input, and is never a reason
// to stop the process.
package seal
