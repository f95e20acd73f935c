package packed

import "bytes"

// Format names the way in which a file is packed, as people know it.
type Format string

// The formats that [Walk] opens.
const (
	Gzip Format = "gzip"
	ZIP  Format = "ZIP"
	Tar  Format = "tar"
)

// The formats that are only recognised, so that a refusal can name them.
const (
	Bzip2    Format = "bzip2"
	XZ       Format = "xz"
	Zstd     Format = "zstd"
	SevenZip Format = "7z"
	RAR      Format = "RAR"
	LZ4      Format = "LZ4"
	Lzip     Format = "lzip"
	CAB      Format = "CAB"
)

// Plain is the format of any other file.
const Plain Format = ""

// CanWalk reports whether [Walk] opens the format.
func (f Format) CanWalk() bool { return f == Gzip || f == ZIP || f == Tar }

// HeadSize is how many of a file's first bytes [FormatOf] needs.
const HeadSize = 512

// FormatOf tells by its first bytes how a file is packed, because names get lost on the way.
func FormatOf(head []byte) Format {
	has := func(offset int, magic string) bool {
		return bytes.HasPrefix(head[min(offset, len(head)):], []byte(magic))
	}
	const tarMagicAt = 257
	switch {
	case has(0, "\x1f\x8b"):
		return Gzip
	case has(0, "PK\x03\x04"), has(0, "PK\x05\x06"): // the latter is empty
		return ZIP
	case has(tarMagicAt, "ustar") && bytes.IndexByte(head[:tarMagicAt], 0) >= 0: // no text has zeros
		return Tar
	case has(0, "BZh") && len(head) > 3 && '1' <= head[3] && head[3] <= '9':
		return Bzip2
	case has(0, "\xfd7zXZ"):
		return XZ
	case has(0, "\x28\xb5\x2f\xfd"):
		return Zstd
	case has(0, "7z\xbc\xaf"):
		return SevenZip
	case has(0, "Rar!\x1a"):
		return RAR
	case has(0, "\x04\x22\x4d\x18"):
		return LZ4
	case has(0, "LZIP\x01"):
		return Lzip
	case has(0, "MSCF\x00\x00\x00\x00"):
		return CAB
	}
	return Plain
}
