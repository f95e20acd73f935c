package hotline

// Exports for the tests that compare the generated codec with the reflection-based one.

type Protected = protected

var UnmarshalAny = unmarshalByReflection

// MarshalAny is the reflection-based encoder.
func MarshalAny(v any) ([]byte, error) { return encoder.Marshal(v) }

var ReceiptAAD = receiptAAD
