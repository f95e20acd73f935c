package console

// option is one choice of a field.
type option struct {
	Value, Text, Note string
	Chosen            bool
}
