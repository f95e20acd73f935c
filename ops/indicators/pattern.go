package indicators

import (
	"fmt"
	"slices"
	"strings"
)

// This file parses the patterns of STIX 2.0 and 2.1 indicators.
//
// It also accepts three common deviations from the grammar: keywords in lower case, strings in
// double quotes, and a comparison without its square brackets.

// maxDepth limits nested brackets, and so the recursion.
const maxDepth = 64

// maxTokens limits the words, strings and symbols of a pattern, and so the size of its tree.
const maxTokens = 1_000_000

// patternOp is the way in which a patternNode combines its children.
type patternOp int

const (
	patternCompare  patternOp = iota // a single comparison, which is a leaf of the pattern
	patternOr                        // true if any child matches
	patternAnd                       // true if all children match one observation
	patternSequence                  // true if each child matches a separate observation (AND or FOLLOWEDBY)
)

// patternNode is a pattern or a part of it. Qualifiers such as WITHIN are checked and not kept.
type patternNode struct {
	Op         patternOp
	Children   []*patternNode
	Comparison patternComparison // set only if Op is patternCompare
}

// patternComparison tests one property of an object.
type patternComparison struct {
	// object path in lower case, without indexes and quotes: "network-traffic:src_ref.value"
	Path     string
	Operator string // the operator in upper case; "!=" becomes a negated "="
	Negated  bool
	Values   []string // the compared values, without quotes and escapes
}

// parsePattern returns the syntax tree of a pattern.
func parsePattern(pattern string) (*patternNode, error) {
	p := &patternParser{text: pattern}
	p.nextToken()
	n := p.parseExpression(false, 0)
	if p.kind != end {
		p.fail("an operator or the end")
	}
	if p.err != nil {
		return nil, p.err
	}
	return n, nil
}

type tokenKind int

const (
	end tokenKind = iota
	wordToken
	quoted
	symbol
)

// patternParser is a recursive descent parser with one token of lookahead. After an error it sees
// only the end of input, which stops all loops.
type patternParser struct {
	text       string
	start, pos int // offsets of the current token and of the unread input
	kind       tokenKind
	token      string
	tokens     int
	err        error
}

func (p *patternParser) fail(want string) {
	if p.err == nil {
		p.err = fmt.Errorf("byte %d: expected %s", p.start+1, want)
	}
	p.kind, p.token, p.pos = end, "", len(p.text)
}

const (
	blanks  = " \t\r\n\v\f"
	symbols = "[](),:.*=!<>"
	quotes  = `'"`
)

func (p *patternParser) nextToken() {
	if p.tokens++; p.tokens > maxTokens {
		p.fail(fmt.Sprintf("at most %d words and symbols", maxTokens))
		return
	}
	rest := strings.TrimLeft(p.text[p.pos:], blanks)
	p.start = len(p.text) - len(rest)
	n := strings.IndexAny(rest, blanks+symbols+quotes)
	switch {
	case n < 0:
		n = len(rest)
		if p.kind = wordToken; n == 0 {
			p.kind = end
		}
	case n == 0 && strings.IndexByte(quotes, rest[0]) >= 0:
		p.scanString(p.start)
		return
	case n == 1 && rest[1] == '\'' && strings.IndexByte("thb", rest[0]) >= 0:
		// A prefix t, h or b marks a timestamp, hexadecimal or binary literal.
		p.scanString(p.start + 1)
		return
	case n > 0:
		p.kind = wordToken
	default:
		p.kind, n = symbol, 1
		if len(rest) > 1 && slices.Contains([]string{"!=", "<>", "<=", ">=", "=="}, rest[:2]) {
			n = 2
		}
	}
	p.token, p.pos = rest[:n], p.start+n
}

// scanString reads the string whose opening quote is at quoteOffset.
func (p *patternParser) scanString(quoteOffset int) {
	var b strings.Builder
	mark := p.text[quoteOffset]
	for i := quoteOffset + 1; i < len(p.text); i++ {
		switch c := p.text[i]; {
		case c == mark:
			p.kind, p.token, p.pos = quoted, b.String(), i+1
			return
		case c == '\\' && i+1 < len(p.text) && (p.text[i+1] == mark || p.text[i+1] == '\\'):
			i++
		}
		b.WriteByte(p.text[i])
	}
	p.fail("a closing quote")
}

// accept consumes the token if it is the given keyword or symbol.
func (p *patternParser) accept(token string) bool {
	if p.kind == quoted || !strings.EqualFold(p.token, token) {
		return false
	}
	p.nextToken()
	return true
}

func (p *patternParser) expect(token string) {
	if !p.accept(token) {
		p.fail(token)
	}
}

// parseList parses operands with a keyword between them.
func (p *patternParser) parseList(op patternOp, keyword string, operand func() *patternNode) *patternNode {
	children := []*patternNode{operand()}
	for p.accept(keyword) {
		children = append(children, operand())
	}
	if len(children) == 1 {
		return children[0]
	}
	return &patternNode{Op: op, Children: children}
}

// parseExpression parses comparisons (inside square brackets) or observations (outside). AND binds
// tighter than OR, and OR tighter than FOLLOWEDBY.
func (p *patternParser) parseExpression(inSquareBrackets bool, depth int) *patternNode {
	if depth > maxDepth {
		p.fail(fmt.Sprintf("at most %d nested brackets", maxDepth))
		return nil
	}
	and := patternSequence
	if inSquareBrackets {
		and = patternAnd
	}
	operand := func() *patternNode { return p.parseOperand(inSquareBrackets, depth) }
	all := func() *patternNode { return p.parseList(and, "AND", operand) }
	oneOf := func() *patternNode { return p.parseList(patternOr, "OR", all) }
	if inSquareBrackets {
		return oneOf()
	}
	return p.parseList(patternSequence, "FOLLOWEDBY", oneOf)
}

func (p *patternParser) parseOperand(inSquareBrackets bool, depth int) (n *patternNode) {
	switch {
	case p.accept("("):
		n = p.parseExpression(inSquareBrackets, depth+1)
		p.expect(")")
	case inSquareBrackets:
		return p.parseComparison()
	case p.accept("["):
		n = p.parseExpression(true, depth+1)
		p.expect("]")
	default:
		n = p.parseExpression(true, depth+1)
	}
	for !inSquareBrackets && p.parseQualifier() {
	}
	return n
}

func (p *patternParser) parseQualifier() bool {
	switch {
	case p.accept("WITHIN"):
		p.parseLiteral()
		p.expect("SECONDS")
	case p.accept("REPEATS"):
		p.parseLiteral()
		p.expect("TIMES")
	case p.accept("START"):
		p.parseLiteral()
		p.expect("STOP")
		p.parseLiteral()
	default:
		return false
	}
	return true
}

var operators = []string{
	"=", "<", ">", "<=", ">=", "IN", "LIKE", "MATCHES", "ISSUBSET", "ISSUPERSET",
}

func (p *patternParser) parseComparison() *patternNode {
	c := patternComparison{Negated: p.accept("NOT")}
	if p.accept("EXISTS") {
		c.Operator, c.Path = "EXISTS", p.parsePath()
		return &patternNode{Comparison: c}
	}
	c.Path = p.parsePath()
	c.Negated = c.Negated != p.accept("NOT")
	switch c.Operator = strings.ToUpper(p.token); c.Operator {
	case "!=", "<>":
		c.Operator, c.Negated = "=", !c.Negated
	case "==":
		c.Operator = "="
	}
	if p.kind == quoted || !slices.Contains(operators, c.Operator) {
		p.fail("an operator")
	}
	p.nextToken()
	if c.Operator != "IN" {
		c.Values = []string{p.parseLiteral()}
		return &patternNode{Comparison: c}
	}
	p.expect("(")
	for p.err == nil && !p.accept(")") {
		if len(c.Values) > 0 {
			p.expect(",")
		}
		c.Values = append(c.Values, p.parseLiteral())
	}
	return &patternNode{Comparison: c}
}

func (p *patternParser) parsePath() string {
	var b strings.Builder
	b.WriteString(p.takeWordOrString("an object type"))
	p.expect(":")
	b.WriteString(":" + p.takeWordOrString("a property"))
	for {
		switch {
		case p.accept("."):
			b.WriteString("." + p.takeWordOrString("a property"))
		case p.accept("["):
			if !p.accept("*") {
				p.takeWordOrString("an index")
			}
			p.expect("]")
		default:
			return strings.ToLower(b.String())
		}
	}
}

func (p *patternParser) parseLiteral() string {
	bare := p.kind == wordToken
	text := p.takeWordOrString("a value")
	if bare && p.accept(".") {
		text += "." + p.takeWordOrString("a fraction")
	}
	return text
}

// takeWordOrString consumes a word or a string.
func (p *patternParser) takeWordOrString(expectedForError string) (tokenText string) {
	if p.kind != wordToken && p.kind != quoted {
		p.fail(expectedForError)
	}
	text := p.token
	p.nextToken()
	return text
}
