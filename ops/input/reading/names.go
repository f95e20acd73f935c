package reading

import (
	"bufio"
	"compress/gzip"
	"io"
	"net/netip"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/reading/assign"
	"example.org/hotline/ops/input/reading/correction"
	"example.org/hotline/ops/input/reading/field"
	"example.org/hotline/ops/input/reading/judge"
	"example.org/hotline/ops/input/reading/split"
	"example.org/hotline/ops/input/reading/values"
)

// This file has the names that other packages need from those below internal/, where each is
// explained.

// What [Read] takes and returns.
type (
	Context    = judge.Context
	Row        = judge.Row
	Guess      = values.Guess
	Problem    = values.Problem
	Cause      = values.Cause
	Marks      = values.Marks
	Question   = assign.Question
	Field      = assign.Field
	Role       = assign.Role
	Assignment = assign.Assignment
	Sample     = assign.Sample
	Choice     = assign.Choice
)

// Roles are those that a person is asked about.
var Roles = assign.Roles

// GzipMembers reads all members of a gzip file, and ignores the padding after them.
func GzipMembers(z *gzip.Reader, packed *bufio.Reader) io.Reader { return split.GzipMembers(z, packed) }

// The guesses, and the causes of problems.
const (
	GuessedRoles  = values.GuessedRoles
	GuessedPort   = values.GuessedPort
	GuessedZone   = values.GuessedZone
	GuessedDay    = values.GuessedDay
	NoTime        = values.NoTime
	NoSeconds     = values.NoSeconds
	AgainstBorder = values.AgainstBorder

	Unreadable     = values.Unreadable
	DayOrMonth     = values.DayOrMonth
	Direction      = values.Direction
	UnknownZone    = values.UnknownZone
	PeriodOrOffset = values.PeriodOrOffset
	EndBeforeStart = values.EndBeforeStart
	Misaligned     = values.Misaligned
	MailEncoding   = values.MailEncoding
	MailParts      = values.MailParts
	TooManyRows    = values.TooManyRows
	UnknownDate    = values.UnknownDate
	TimeElsewhere  = values.TimeElsewhere
	WrongMapping   = values.WrongMapping
	PortSide       = values.PortSide
	InMail         = values.InMail
)

// DoubtKind says why [Stream] holds lines back.
type DoubtKind = judge.DoubtKind

// The kinds of doubt, and the limits of a log.
const (
	DoubtRoles     = judge.DoubtRoles
	DoubtAnswers   = judge.DoubtAnswers
	DoubtDirection = judge.DoubtDirection
	DoubtOutgoing  = judge.DoubtOutgoing
	DoubtZone      = judge.DoubtZone
	DoubtDayOrder  = judge.DoubtDayOrder
	DoubtDay       = judge.DoubtDay

	MaxLogLines = split.MaxLogLines
	MaxLogBytes = split.MaxLogBytes
)

// The reasons for which [Stream] refuses a whole log.
var (
	ErrTooManyLines = split.ErrTooManyLines
	ErrTooLarge     = split.ErrTooLarge
	ErrNotText      = split.ErrNotText
	ErrDamaged      = split.ErrDamaged
)

// The corrections.
const (
	DayFirst     = correction.DayFirst
	MonthFirst   = correction.MonthFirst
	PortOfSource = correction.PortOfSource
	PortOfTarget = correction.PortOfTarget
	WithoutPort  = correction.WithoutPort
	WithoutTime  = correction.WithoutTime
	LinksOffered = correction.LinksOffered
)

func Correct(text, added string) string { return correction.Correct(text, added) }
func SetDate(day string) string         { return correction.SetDate(day) }
func SetZone(zone string) string        { return correction.SetZone(zone) }
func IsDate(text string) bool           { return correction.IsDate(text) }
func IsZone(text string) bool           { return values.IsZone(text) }

// The notes about the rows of a statement.
const (
	AnswerNote = values.AnswerNote
	SampleNote = values.SampleNote
)

type Undated = values.Undated

func IsRowNote(line string) bool                         { return values.IsRowNote(line) }
func IsUndatedNote(line string) bool                     { return values.IsUndatedNote(line) }
func UndatedNote(at hotline.Time) string                 { return values.UndatedNote(at) }
func AddRowNote(b hotline.Body, note string)             { values.AddRowNote(b, note) }
func SetUndatedNotes(b hotline.Body, notes []string)     { values.SetUndatedNotes(b, notes) }
func HasNote(note string, in []string, text string) bool { return values.HasNote(note, in, text) }

// Tables and single values.
type Table = split.Table

func FindHeader(line string, score func([]string) int) *Table { return split.FindHeader(line, score) }

func IsRule(line string) bool                { return split.IsRule(line) }
func WithoutColours(text string) string      { return split.WithoutColours(text) }
func Header(text string) string              { return field.Header(text) }
func IsLabelColumn(header string) bool       { return field.IsLabelColumn(header) }
func Cell(text string) string                { return values.Cell(text) }
func Address(text string) (netip.Addr, bool) { return values.Address(text) }
func Port(text string) (uint16, bool)        { return values.Port(text) }
func Count(text string) (uint32, bool)       { return values.Count(text) }
func Protocol(text string) string            { return values.Protocol(text) }
func Label(texts ...string) hotline.TLP      { return values.Label(texts...) }
func StatusOfTitle(text string) string       { return values.StatusOfTitle(text) }
func IsExerciseTag(tag string) bool          { return values.IsExerciseTag(tag) }
func IsBenignTag(tag string) bool            { return values.IsBenignTag(tag) }
func ZoneAtStart(text string) values.Zone    { return values.ZoneAtStart(text) }
func ZoneOfTitle(text string) *time.Location { return values.ZoneOfTitle(text) }

func MachineTime(text string, fallback *time.Location) (time.Time, Guess, error) {
	return values.MachineTime(text, fallback)
}

func CellTime(text string, fallback *time.Location, near time.Time) (time.Time, Guess, error) {
	return values.CellTime(text, fallback, near)
}

// The formats of sensors and reports.
type (
	Ends             = field.Ends
	Packet           = field.AlertPacket
	ShadowserverFile = field.ShadowserverFile
	ShadowserverType = field.ShadowserverType
)

var (
	EventColumns      = field.EventColumns
	NoticeConnection  = field.NoticeConnection
	NoticeHosts       = field.NoticeHosts
	ShadowserverTypes = field.ShadowserverTypes
)

func NoticeEnds(note string, conn, named Ends) Ends      { return field.NoticeEnds(note, conn, named) }
func EventEnds(kind, id string, named Ends) Ends         { return field.EventEnds(kind, id, named) }
func StatusOfEvent(kind string) string                   { return field.StatusOfEvent(kind) }
func StatusOfTag(tag string) string                      { return field.StatusOfTag(tag) }
func SampledServers(text string) ([]netip.Addr, error)   { return values.SampledServers(text) }
func ShadowserverFileNamed(name string) ShadowserverFile { return field.ShadowserverFileNamed(name) }
