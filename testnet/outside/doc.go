// Package outside lets tests hold Hotline against programs and schemas that share no code with it.
// Each has one file:
//
//   - [StartWitness] runs the real litewitness on loopback (litewitness.go).
//   - [NewTokens] makes tokens in software (softhsm.go).
//   - [VerifierCommand] runs the verifier in JavaScript (verifier.go).
//   - [ValidateXARF] checks an abuse report against the published schema of XARF 4 (xarf.go).
package outside
